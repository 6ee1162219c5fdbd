/** Records the commands and the code of a page of a release's manual. */
import {
  argumentsOf,
  type Block,
  blocksOf,
  type Command,
  pageCommands,
} from '../../../scripts/site/commands.ts';
import type { Clone } from './clone.ts';
import type { Application, Example, Files, LeftOut, Recorded, Step } from './example.ts';

/**
 * The pages start these programs, which become applications. The test of raw-todo.ts also validates
 * its trace logs.
 */
const OF_APPLICATIONS =
  /^node --import tsx (raw-)?todo\.ts |^npx lockstep validate a\.ndjson b\.ndjson c\.ndjson$/;

/** Matches a first line that contains only the file's name. */
const NAMED = /^\/\/ ([\w.-]+\.ts)\n/;

const TEST_RUNNERS = 'docs/test-runners.md';

/** These pages continue with some files of docs/bindings.md. */
const BORROWED: Readonly<Record<string, RegExp>> = {
  'docs/pure-bindings.md': /^FairLock\./,
  [TEST_RUNNERS]: /^(FairLock|lock|binding)\./,
};

const isCode = ({ language }: Block): boolean => /^(?:ts|js|typescript|javascript)$/.test(language);
const nameOf = (block: Block): string | undefined => block.file ?? NAMED.exec(block.text)?.[1];

function whyNot({ line, why, test }: Command): string | undefined {
  if (test !== undefined) return `needs the setup in ${test.replace(/^.*\//, '')}`;
  if (why === undefined && argumentsOf(line) === line)
    throw new Error(`The manual does not say why "${line}" cannot be run`);
  return why;
}

/** The steps that a page describes in prose. */
function stepsInProse(path: string, files: Files): readonly Step[] {
  if (path === 'docs/pure-bindings.md') return [{ line: 'lockstep conform binding.ts', exit: 0 }];
  return Object.keys(files)
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => ({
      line: `npx vitest run ${name}`,
      ...(name === 'lock.test.ts' && path !== TEST_RUNNERS
        ? { exit: 1, prints: 'The code takes Acquire(c1) here, the specification does not' }
        : { exit: 0 }),
    }));
}

function filesOf(clone: Clone, path: string): Files {
  const named = blocksOf(clone.read(path)).flatMap((block) => {
    const name = nameOf(block);
    return name === undefined ? [] : [[name, block.text] as const];
  });
  const wanted = BORROWED[path];
  if (wanted === undefined) return Object.fromEntries(named);
  const borrowed = Object.entries(filesOf(clone, 'docs/bindings.md'));
  return Object.fromEntries([...borrowed.filter(([name]) => wanted.test(name)), ...named]);
}

function applicationsOf(
  clone: Clone,
  path: string,
  files: Files,
  commands: readonly Command[],
): readonly Application[] {
  const isRaw = commands.some(({ line }) => line.includes(' raw-todo.ts '));
  const all = {
    ...files,
    ...(isRaw && { 'raw-todo.ts': clone.read('docs/examples/raw-todo.ts') }),
  };
  return Object.entries(all)
    .filter(([, text]) => /\b7001\b/.test(text))
    .map(([main, text]) => {
      const inProse = new RegExp(`prints (\\w+):\\s+<!-- file: ${main} -->`).exec(clone.read(path));
      const [, prints] = /^console\.log.* \/\/ (.*)/m.exec(text) ?? inProse ?? [];
      return {
        name: `${main} of ${path}`,
        main,
        files: { [main]: text },
        ...(prints !== undefined && { prints: `${prints}\n` }),
      };
    });
}

/** @param templates the release's projects, because a page may quote their files */
export function pageOf(clone: Clone, path: string, templates: readonly Example[]): Recorded {
  const text = clone.read(path);
  const all = pageCommands(text).commands;
  const files = filesOf(clone, path);
  const inProse = stepsInProse(path, files);
  const commands = all
    .filter(
      ({ line }) => !OF_APPLICATIONS.test(line) && !inProse.some((step) => step.line === line),
    )
    .map((command) => ({ ...command, why: whyNot(command) }));
  const steps = [
    ...commands.filter(({ why }) => why === undefined).map(({ line, exit }) => ({ line, exit })),
    ...inProse,
  ];
  // Without files and projects, no command needs another, and a command that several pages share
  // can run once.
  const areIndependent =
    Object.keys(files).length === 0 &&
    !steps.some(({ line }) => argumentsOf(line).startsWith('init '));
  const examples: readonly Example[] = areIndependent
    ? steps.map((step) => ({ name: argumentsOf(step.line), kind: 'command', files, steps: [step] }))
    : [{ name: path, kind: 'page', files, steps }];
  const isQuoted = (block: Block): boolean =>
    templates.some((one) => Object.values(one.files).some((file) => file.includes(block.text)));
  const fragments = blocksOf(text)
    .filter((block) => isCode(block) && nameOf(block) === undefined && !isQuoted(block))
    .map(
      (block): LeftOut => ({
        line: `${path}: ${block.text.split('\n')[0]}`,
        why: 'is code that the page does not give as a file',
      }),
    );
  return {
    examples: examples.filter((example) => example.steps.length > 0),
    applications: applicationsOf(clone, path, files, all),
    leftOut: [
      ...commands.flatMap(({ line, why }) => (why === undefined ? [] : [{ line, why }])),
      ...fragments,
    ],
  };
}
