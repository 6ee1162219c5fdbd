/** Runs commands in a small project, and compares all that it prints with a file. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { threadProgram } from '../../conformance/support/threads.ts';
import { Folder } from '../conformance/cli/support.ts';
import { laidOut } from './json.ts';
import { masked } from './masks.ts';

export type Files = Readonly<Record<string, string>>;

/** Replaces the first occurrence of a text in a file. */
export type Edit = readonly [file: string, before: string, after: string];

/** The arguments of `lockstep` with spaces between them, an edit, or files to write. */
export type Step = string | Edit | { readonly write: Files };

export interface Scenario {
  /** They are committed first if a step is a review. */
  readonly files: Files;
  /** Edit code before the first command, because this process loads each module only once. */
  readonly steps: readonly Step[];
}

const ROOT = realpathSync(fileURLToPath(new URL('../..', import.meta.url)));

/** A binding imports the built package, whose errors the sources would not recognise. */
const BUILT: typeof import('../../conformance/cli/run.ts') = await import(
  threadProgram(new URL('../../conformance/cli/run.ts', import.meta.url)).href
);

/** One test for each scenario. Its transcript is `GROUP/NAME.txt`, beside this file. */
export function transcripts(group: string, scenarios: Readonly<Record<string, Scenario>>): void {
  const folder = join(ROOT, 'test/transcripts', group);
  for (const [name, scenario] of Object.entries(scenarios))
    it(`${group}/${name}`, async () =>
      expect(await record(scenario)).toMatchFileSnapshot(join(folder, `${name}.txt`)));

  // Vitest does not report a file snapshot that no test uses.
  it(`every file in ${group}/ has a scenario`, () => {
    const names = (existsSync(folder) ? readdirSync(folder) : []).map((file) =>
      file.replace(/\.txt$/, ''),
    );
    expect(names.filter((name) => !(name in scenarios))).toEqual([]);
  });
}

async function record({ files, steps }: Scenario): Promise<string> {
  const outer = new Folder();
  onTestFinished(() => outer.remove());
  const top = realpathSync(outer.path);
  const project = new Folder(join(top, 'project'));
  project.write({ '.gitignore': 'node_modules\n', ...files });
  mkdirSync(join(top, 'tmp'));
  isolate(top);
  if (steps.some((step) => typeof step === 'string' && step.startsWith('review')))
    for (const args of [
      ['init', '-b', 'main'],
      ['add', '.'],
      ['commit', '-m', 'Base'],
    ])
      execFileSync('git', args, { cwd: project.path, stdio: 'ignore' });

  const mask = (text: string): string => masked(text, top, ROOT);
  const parts: string[] = [];
  for (const step of steps)
    if (typeof step === 'string') parts.push(await run(project, step, mask));
    else parts.push('write' in step ? write(project, step.write) : edit(project, step));
  return parts.join('\n');
}

/** Hides the settings of the host, and gives a commit the same hash in every run. */
function isolate(top: string): void {
  vi.stubEnv('TMPDIR', join(top, 'tmp'));
  vi.stubEnv('GIT_CONFIG_GLOBAL', '/dev/null');
  vi.stubEnv('GIT_CONFIG_NOSYSTEM', '1');
  for (const name of ['LOCKSTEP_EXPLORER', 'GITHUB_WORKSPACE', 'GITHUB_STEP_SUMMARY'])
    vi.stubEnv(name, undefined);
  for (const role of ['AUTHOR', 'COMMITTER']) {
    vi.stubEnv(`GIT_${role}_NAME`, 'A');
    vi.stubEnv(`GIT_${role}_EMAIL`, 'a@example.org');
    vi.stubEnv(`GIT_${role}_DATE`, '2020-01-01T00:00:00Z');
  }
  onTestFinished(() => void vi.unstubAllEnvs());
}

async function run(
  project: Folder,
  command: string,
  mask: (text: string) => string,
): Promise<string> {
  const { code, out, err } = await project.run(command.split(' '), { program: BUILT.run });
  // The layout of a document depends on its length, so it is masked first.
  const stdout = command.includes('--json') ? laidOut(mask(out)) : mask(out);
  return `$ lockstep ${command}\n${stdout}${err && `[stderr]\n${mask(err)}`}[exit ${code}]\n`;
}

function write(project: Folder, files: Files): string {
  project.write(files);
  return `# Write ${Object.keys(files).join(', ')}\n`;
}

function edit(project: Folder, [file, before, after]: Edit): string {
  const text = project.read(file);
  expect(text).toContain(before);
  project.write({ [file]: text.replace(before, () => after) });
  const lines = (sign: string, part: string): string =>
    (part.match(/.+/g) ?? []).map((line) => `# ${sign} ${line.trimEnd()}\n`).join('');
  return `# Edit ${file}\n${lines('-', before)}${lines('+', after)}`;
}
