/** Records the projects that a release's `init` writes, with the commands of their README. */
import { LANGUAGES, type Language } from '../../../conformance/workflows/init/language.ts';
import { pageCommands } from '../../../scripts/site/commands.ts';
import { FILES } from '../lock.ts';
import type { Clone } from './clone.ts';
import type { Example, Files, LeftOut, Recorded, Step } from './example.ts';

const NOT_RUN: readonly (readonly [line: RegExp, why: string])[] = [
  [/^npm install$/, "needs a network; the test links today's build instead"],
  [/^java /, 'runs TLC, not Lockstep'],
];

/** The README states the result in prose: the model shows that a participant can wait forever. */
const BLOCKS = /TwoPhaseCommit_blocked_bug\.cfg$/;

const TYPES: Step = { line: 'npm run types', exit: 0 };

function project(
  clone: Clone,
  args: readonly string[],
  kind: Example['kind'],
  language?: Language,
): Recorded {
  const name = `init ${args.join(' ')}`;
  const files = clone.init(args);
  const { commands } = pageCommands(files['README.md'] ?? '');
  const leftOut = commands.flatMap(({ line }): readonly LeftOut[] =>
    NOT_RUN.filter(([pattern]) => pattern.test(line)).map(([, why]) => ({ line, why })),
  );
  const run = commands.filter(
    ({ line }) => !line.startsWith('npm start ') && !leftOut.some((one) => one.line === line),
  );
  if (run.length === 0) throw new Error(`The README of "${name}" has no commands`);
  const steps = run.map(({ line, exit }): Step => ({ line, exit: BLOCKS.test(line) ? 13 : exit }));
  const sources: Files = Object.fromEntries(
    Object.entries(files).filter(([path]) => path.startsWith('src/')),
  );
  return {
    examples: [
      {
        name,
        kind,
        files,
        ...(language === undefined ? { steps: [...steps, TYPES] } : { steps, language }),
      },
    ],
    applications: commands.some(({ line }) => line.startsWith('npm start '))
      ? [{ name, main: 'src/main.ts', files: sources }]
      : [],
    leftOut,
  };
}

/**
 * A skeleton lacks the user's code. So it must compile, and its test must name the first missing
 * action.
 */
function skeleton(clone: Clone, options: readonly string[]): Recorded {
  const files = clone.init(['--from', '../FairLock.tla', ...options], FILES);
  const steps = [TYPES, { line: 'npm test', exit: 1, prints: 'Acquire is not written yet' }];
  return {
    examples: [{ name: ['init --from', ...options].join(' '), kind: 'template', files, steps }],
    applications: [],
    leftOut: [],
  };
}

export function templatesOf(clone: Clone): readonly Recorded[] {
  const help = clone.initHelp();
  const [, choices = ''] = /--example <name>.*?choices:(.*?)default/s.exec(help) ?? [];
  const examples = [...choices.matchAll(/"(.*?)"/g)].map(([, name = '']) => name);
  if (examples.length === 0) throw new Error('The help of init lists no examples');
  const offers = (option: string): boolean => help.includes(`\n  ${option} `);
  const workflow: LeftOut = { line: 'the workflow of init --ci', why: 'runs on GitHub' };
  return [
    ...examples.map((name) => project(clone, ['--example', name], 'template')),
    ...(offers('--from') ? [skeleton(clone, [])] : []),
    ...(offers('--live') ? [skeleton(clone, ['--live'])] : []),
    ...(offers('--raft') ? [project(clone, ['--raft'], 'kit')] : []),
    ...(offers('--raft')
      ? LANGUAGES.map((language) =>
          project(clone, ['--raft', '--language', language], 'kit', language),
        )
      : []),
    ...(offers('--ci') ? [{ examples: [], applications: [], leftOut: [workflow] }] : []),
  ];
}
