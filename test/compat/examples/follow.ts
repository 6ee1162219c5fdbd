/**
 * Follows a recorded example against today's build. Each command is a process, because that is how
 * Lockstep loads a user's files.
 */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { movedConfig } from '../../../conformance/engines/config-files.ts';
import { codeInCi } from '../../../scripts/site/checked-in-ci.ts';
import { argumentsOf } from '../../../scripts/site/commands.ts';
import { type Finished, runIn } from '../../conformance/runner/adapters/toolchains.ts';
import { Project } from '../../docs/project.ts';
import { LOCKSTEP } from '../../processes.ts';
import type { Example } from './example.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/**
 * Vitest's default of 5 seconds would make an old test depend on the speed of the host. And vitest
 * would compile a linked package, whereas it leaves an installed package to Node.js.
 */
const VITEST_CONFIG =
  'export default { test: { testTimeout: 0, server: { deps: { external: [/\\/dist\\//] } } } };\n';

/**
 * TypeScript 7 stands in for the version that a project names, because it is several times faster.
 */
const LINKS: Readonly<Record<string, string>> = {
  'node_modules/@types': 'node_modules/@types',
  'node_modules/.bin/tsc': 'node_modules/typescript-7/bin/tsc',
  'node_modules/.bin/vitest': 'node_modules/vitest/vitest.mjs',
};

function install(project: Project, { kind, language, files }: Example): void {
  if (language !== undefined) return;
  project.install();
  project.write({ 'vitest.config.mjs': VITEST_CONFIG });
  mkdirSync(join(project.path, 'node_modules/.bin'));
  // The readers of the manual may work in a clone. An example's own specifications must not be
  // written through that link.
  const hasOwnSpecs = Object.keys(files).some((path) => path.startsWith('spec/'));
  const links =
    (kind === 'page' || kind === 'command') && !hasOwnSpecs ? { ...LINKS, spec: 'spec' } : LINKS;
  for (const [path, target] of Object.entries(links))
    symlinkSync(join(root, target), join(project.path, path));
}

function wordsOf(command: string): readonly string[] {
  const words = argumentsOf(command).split(/ +/);
  return argumentsOf(command) === command ? words : [process.execPath, ...LOCKSTEP, ...words];
}

/** Runs the commands of a line until one fails. */
function runLine(cwd: string, line: string): Finished {
  const [first = '', ...rest] = line.split(' && ');
  const finished = runIn(cwd, wordsOf(first), '', {
    npm_config_update_notifier: 'false',
    NO_COLOR: '1',
  });
  return finished.code === 0 && rest.length > 0 ? runLine(cwd, rest.join(' && ')) : finished;
}

/**
 * The exit code that CI demands of the same command. A model's file may have moved, and
 * manual-paths.test.ts tests that it is found.
 */
function knownCode(line: string): number | undefined {
  return codeInCi(line.replace(/(?<=--config )spec\/\S+/, (path) => movedConfig(root, path)));
}

export function follow(example: Example): void {
  const project = new Project();
  try {
    install(project, example);
    project.write(example.files);
    for (const { files = {}, line, exit, prints = '' } of example.steps) {
      project.write(files);
      const known =
        example.kind === 'page' || example.kind === 'command' ? knownCode(line) : undefined;
      const { code, out, err } =
        known === undefined ? runLine(project.path, line) : { code: known, out: '', err: '' };
      expect(code, `${line}\n${out}${err}`).toBe(exit);
      expect(out + err, line).toContain(prints);
    }
  } finally {
    project.remove();
  }
}
