/** Reads the records of all releases, and selects the examples that the tests run. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { argumentsOf } from '../../../scripts/site/commands.ts';
import { RELEASES } from '../releases.ts';
import type { Application, Example, Files, LeftOut, Recorded, Step } from './example.ts';

/** An example with the releases that contain it. */
export type Released<T> = T & { readonly releases: string };

export const RECORDS: ReadonlyMap<string, Recorded> = new Map(
  RELEASES.map((release) => [
    release,
    JSON.parse(gunzipSync(readFileSync(new URL(`${release}.gz`, import.meta.url))).toString()),
  ]),
);

/** Lists each item once, with all its releases. Items with equal keys count as the same. */
function distinct<T>(
  itemsOf: (record: Recorded) => readonly T[],
  keyOf: (item: T) => unknown,
): readonly Released<T>[] {
  const found = new Map<string, { readonly item: T; readonly releases: ReadonlySet<string> }>();
  for (const [release, record] of RECORDS) {
    for (const item of itemsOf(record)) {
      const key = JSON.stringify(keyOf(item));
      found.set(key, { item, releases: new Set([...(found.get(key)?.releases ?? []), release]) });
    }
  }
  return [...found.values()].map(({ item, releases }) => ({
    ...item,
    releases: [...releases].join(' '),
  }));
}

/**
 * No command reads the README or the versions of the dependencies, because the tests link today's
 * packages.
 */
function inputsOf(files: Files): unknown {
  const manifest: object = JSON.parse(files['package.json'] ?? '{}');
  return {
    ...files,
    'README.md': undefined,
    'package.json': { ...manifest, dependencies: undefined, devDependencies: undefined },
  };
}

/** Steps that the releases ran, but that cost too much here. */
const TOO_LONG: readonly {
  readonly example: RegExp;
  readonly line: RegExp;
  readonly why: string;
}[] = [
  { example: /^init --raft$/, line: /conform$/, why: 'repeats the 2,000 schedules of npm test' },
  {
    example: /^explore --out site$/,
    line: /./,
    why: "takes half a minute, and today's manual runs the same command",
  },
  {
    example: /^simulate raft --seeds 10$/,
    line: /./,
    why: 'takes 20 seconds, and CI simulates Raft with at least as many seeds',
  },
];

function whyNot({ name }: Example, { line }: Step): string | undefined {
  return TOO_LONG.find((rule) => rule.example.test(name) && rule.line.test(line))?.why;
}

export const EXAMPLES: readonly Released<Example>[] = distinct(
  ({ examples }) =>
    examples
      .map((example) => ({
        ...example,
        steps: example.steps.filter((step) => whyNot(example, step) === undefined),
      }))
      .filter(({ steps }) => steps.length > 0),
  ({ files, steps }) => [
    inputsOf(files),
    steps.map((step) => ({ ...step, line: argumentsOf(step.line) })),
  ],
);

export const APPLICATIONS: readonly Released<Application>[] = distinct(
  ({ applications }) => applications,
  ({ files }) => files,
);

/**
 * The default of 2,000 schedules takes too long with a child process, so kit-templates.slow.test.ts
 * sets `runs` to this number.
 */
export const SCHEDULES = 30;

function tooLongIn(example: Example): readonly LeftOut[] {
  if (example.kind === 'kit' && example.language !== undefined)
    return [
      { line: `${example.name}: all schedules but the first ${SCHEDULES}`, why: 'takes too long' },
    ];
  return example.steps.flatMap((step) => {
    const why = whyNot(example, step);
    return why === undefined
      ? []
      : [{ line: example.kind === 'command' ? step.line : `${example.name}: ${step.line}`, why }];
  });
}

export const LEFT_OUT: readonly Released<LeftOut>[] = distinct(
  ({ examples, leftOut }) => [...leftOut, ...examples.flatMap(tooLongIn)],
  (one) => one,
);

export const examplesOf = (...kinds: readonly Example['kind'][]): readonly Released<Example>[] =>
  EXAMPLES.filter(({ kind }) => kinds.includes(kind));

/** Whether no earlier release has an example of this name. */
export const isOldest = (example: Example): boolean =>
  EXAMPLES.find(({ name }) => name === example.name) === example;

/** Pairs each item with a title for `%s`, because vitest shortens a `$name` to 40 characters. */
export function titled<T extends Released<{ readonly name: string }>>(
  items: readonly T[],
): readonly (readonly [title: string, item: T])[] {
  return items.map((item) => [`${item.name} (${item.releases})`, item]);
}
