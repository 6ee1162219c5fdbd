/** Holds the branches that `conform` has not reached against the list of known ones. */
import type { Branch } from './instrument.ts';

/** Branches that `conform` does not reach, for one reason. */
export interface Unreached {
  readonly reason: string;
  /** The beginnings of their names. */
  readonly branches: readonly string[];
  /** The test files that take them all. It is empty only if no server or program can take them. */
  readonly tests: readonly string[];
}

/** The counters that have counted. */
export type Reached = ReadonlySet<string>;

export function isReached({ file, counter }: Branch, reached: Reached): boolean {
  return reached.has(`${file} ${counter}`);
}

/** The first entry that lists a branch. */
export function entryOf({ name }: Branch, list: readonly Unreached[]): Unreached | undefined {
  return list.find(({ branches }) => branches.some((start) => name.startsWith(start)));
}

/** @param byTest what each listed test file has reached */
export function problemsOf(
  all: readonly Branch[],
  list: readonly Unreached[],
  byModels: Reached,
  byTest: ReadonlyMap<string, Reached>,
): readonly string[] {
  const gone = list
    .flatMap(({ branches }) => branches)
    .filter((start) => !all.some(({ name }) => name.startsWith(start)))
    .map((start) => `The list names no branch of the code with: ${start}`);

  const open = all
    .filter((branch) => !isReached(branch, byModels))
    .flatMap((branch) => {
      const place = `line ${branch.line} of ${branch.name}`;
      const entry = entryOf(branch, list);
      if (entry === undefined) return `Not reached, and not listed: ${place}`;
      const isTested = entry.tests.some((test) => isReached(branch, byTest.get(test) ?? new Set()));
      return isTested || entry.tests.length === 0 ? [] : `Not reached by its tests: ${place}`;
    });
  return [...gone, ...open];
}
