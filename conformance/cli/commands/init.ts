/**
 * `lockstep init` writes a small example project, or a skeleton for the user's own specification.
 */

import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import { joinBlocks } from '../../support/index.ts';
import {
  APPLICATION,
  EXAMPLES,
  type Example,
  filesOf,
  LANGUAGES,
  type Language,
  libraryFor,
  PROPOSAL_KINDS,
  type ProjectFile,
  projectFrom,
  raftProject,
  writeProject,
} from '../../workflows/index.ts';
import type { Host } from '../shared/host.ts';
import { naturalNumber } from '../shared/options.ts';
import { prepareCi, type TrialFlags } from './init-ci.ts';
import { acceptances } from './init-confirm.ts';

interface InitFlags extends TrialFlags {
  readonly example: Example;
  readonly from?: string;
  readonly live?: boolean;
  readonly raft?: boolean;
  readonly ci?: boolean;
  readonly language?: Language | 'typescript';
}

export function registerInit(program: Command, host: Host): void {
  const examples = Object.entries(EXAMPLES).map(([name, what]) => `  ${name.padEnd(18)}${what}`);
  program
    .command('init')
    .description(
      [
        'Creates a small working project: a specification, its code, a binding between them, and a vitest test.',
        'The replicated-list example is different: it is an application built on the library.',
        'With --from, the project is a skeleton for your own specification, and you write the code.',
        'With --raft, the project is a plain Raft under test, which you replace with your own. It needs no TLA+.',
        'With --language alone, it only copies the adapter library for Go, Rust or Python into your project.',
        'With --ci, it writes a GitHub workflow for an existing repository, tries each model briefly, and proposes the settings that it needs.',
      ].join(' '),
    )
    .argument('[dir]', 'the project folder; existing files are never overwritten', '.')
    .addOption(
      new Option('--example <name>', 'the example to create')
        .choices(Object.keys(EXAMPLES))
        .default('two-phase-commit'),
    )
    .addOption(
      new Option(
        '--from <spec>',
        'start from your own SPEC.tla and the configurations beside it, or from a shipped specification such as Raft',
      ).conflicts('example'),
    )
    .addOption(
      new Option(
        '--live',
        'with --from: write a class and a stateful binding, for code that is an object with state',
      ),
    )
    .addOption(
      new Option('--raft', 'start a project that tests your own Raft').conflicts([
        'example',
        'from',
      ]),
    )
    .addOption(
      new Option('--language <name>', 'the language of --raft, or of the adapter library to copy')
        .choices([...LANGUAGES, 'typescript'])
        .conflicts(['example', 'from']),
    )
    .addOption(
      new Option(
        '--ci',
        'write .github/workflows/lockstep.yml for the specifications and bindings in the folder',
      ).conflicts(['example', 'from', 'raft', 'language']),
    )
    .option(
      '--accept <kinds>',
      `with --ci: confirm proposals, as KIND,KIND or KIND=FILE.cfg; repeatable; the kinds are ${PROPOSAL_KINDS.join(', ')} and all`,
      acceptances,
    )
    .option(
      '--trial-seconds <n>',
      'with --ci: the time for the trial of each model, or 0 for no trials',
      naturalNumber('--trial-seconds'),
      10,
    )
    .addHelpText('after', ['', 'The projects of --example:', ...examples].join('\n'))
    .action(async (dir: string, flags: InitFlags, command: Command) => {
      const hasSeconds = command.getOptionValueSource('trialSeconds') === 'cli';
      if (flags.ci !== true && (flags.accept !== undefined || hasSeconds))
        throw usageError('--accept and --trial-seconds need --ci');
      host.io.out(await init(host, dir, flags));
    });
}

/** Writes the files. @returns the text that lists them */
async function init(host: Host, dir: string, flags: InitFlags): Promise<string> {
  const { io } = host;
  const { example, from, live, raft, language, ci } = flags;
  if (live === true && from === undefined) throw usageError('--live needs --from SPEC');
  const folder = resolve(io.cwd, dir);
  const shown = dir === '.' ? 'this folder' : dir;
  const enter =
    folder === io.cwd ? [] : [`cd ${/^[\w./-]+$/.test(dir) ? dir : JSON.stringify(dir)}`];
  const write = (
    { title, files, steps }: ReturnType<typeof libraryFor>,
    ...notes: readonly string[]
  ): string => {
    writeProject(folder, shown, files);
    return written(title, files, notes, [...enter, ...steps]);
  };
  if (ci === true) {
    const workflow = await prepareCi(host, folder, flags);
    if (workflow === undefined) return '';
    const { root, title, files, notes, steps } = workflow;
    writeProject(root, root, files);
    return written(title, files, notes, steps);
  }
  if (raft === true)
    return write(
      raftProject(language ?? 'typescript', folder),
      'README.md suggests a bug to try. The manual has the rest: docs/raft-kit.md',
    );
  if (language === 'typescript')
    throw usageError('TypeScript needs no adapter library. Leave out --language, or add --raft');
  if (language !== undefined)
    return write(
      libraryFor(language, folder),
      'The manual has a complete example: docs/other-languages.md',
    );
  if (from === undefined) {
    const start =
      example === APPLICATION
        ? ['npm start a bootstrap   # and b and c, each in its own terminal; then type: add milk']
        : [];
    return write({
      title: EXAMPLES[example],
      files: filesOf(example, folder),
      steps: ['npm install', 'npm test', ...start],
    });
  }
  const { title, files, kept, notes, install } = await projectFrom(io.cwd, from, folder, live);
  const left = kept.length === 0 ? [] : [`Left unchanged: ${kept.join(', ')}`];
  return write(
    {
      title,
      files,
      steps: [install, 'npx vitest run   # fails, and names the code to write first'],
    },
    ...left,
    ...notes,
  );
}

function written(
  title: string,
  files: readonly Pick<ProjectFile, 'path'>[],
  notes: readonly string[],
  steps: readonly string[],
): string {
  const list = files.map(({ path }) => `  ${path}`).sort();
  return joinBlocks([
    [`Written: ${title}`, ...list],
    notes,
    ['Next:', ...steps.map((step) => `  ${step}`)],
  ]);
}
