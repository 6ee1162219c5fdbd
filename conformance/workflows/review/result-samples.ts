/**
 * Decides whether two versions return different results, from several runs of the same calls. A
 * part has changed if the versions never give it the same value, unless it is random in both.
 */
import { type Part, type Parts, WHOLE } from './result-parts.ts';

/** What one system has returned, by the position of the call in its path. */
export interface Sample {
  readonly results: ReadonlyMap<number, Parts>;
  /** The position of a call that threw. No later call was made. */
  readonly failedAt: number | undefined;
  /** True if `Math.random` gave other numbers than in a check. */
  readonly isReseeded: boolean;
}

/** The samples of one version. The first is not reseeded. */
export type Samples = readonly Sample[];

export interface PartChange {
  readonly place: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/**
 * With other random numbers the code may take another branch, and that must not excuse a changed
 * flag or status. So only a part with this many values counts as a random number.
 */
const VALUES_OF_RANDOM_NUMBER = 4;

export function changedParts(old: Samples, now: Samples, call: number): readonly PartChange[] {
  const was = firstResult(old, call);
  const is = firstResult(now, call);
  const changes: PartChange[] = [];
  const excused: string[] = [];
  for (const place of new Set([...was.keys(), ...is.keys()])) {
    const before = was.get(place);
    const after = is.get(place);
    if (before?.text === after?.text || isInside(place, excused)) continue;

    const { owner = '' } = before ?? after ?? {};
    const isOwnField =
      !(before && after) && was.get(owner)?.hasMethods && is.get(owner)?.hasMethods;
    if (isOwnField) excused.push(place);
    else if (differ(valuesAt(old, call, place), valuesAt(now, call, place)))
      changes.push({ place, before: before?.text, after: after?.text });
  }
  return changes;
}

/** Whether the results of a call have a part that `changedParts` cannot judge. */
export function hasUncomparedPart(samples: Samples, call: number): boolean {
  return [...firstResult(samples, call)].some(
    ([place, { isOpaque }]) => isOpaque === true || valuesAt(samples, call, place).isRandom,
  );
}

const NO_RESULT: Parts = new Map([[WHOLE, { text: 'none yet', type: 'none' }]]);

function firstResult([first]: Samples, call: number): Parts {
  return first?.results.get(call) ?? NO_RESULT;
}

function isInside(place: string, others: readonly string[]): boolean {
  return others.some((other) => place.startsWith(`${other}.`) || place.startsWith(`${other}[`));
}

/** The values that one version has given a part. */
interface Values {
  readonly parts: readonly (Part | undefined)[];
  readonly isRandom: boolean;
}

function valuesAt(samples: Samples, call: number, place: string): Values {
  const partIn = ({ results }: Sample): Part | undefined =>
    (results.get(call) ?? NO_RESULT).get(place);
  const count = (some: readonly (Part | undefined)[]): number =>
    new Set(some.map((part) => part?.text)).size;
  const parts = samples.filter(({ isReseeded }) => !isReseeded).map(partIn);
  const isRandom = count(parts) > 1 || count(samples.map(partIn)) >= VALUES_OF_RANDOM_NUMBER;
  return { parts, isRandom };
}

function differ(old: Values, now: Values): boolean {
  const field = old.isRandom && now.isRandom ? 'type' : 'text';
  return !old.parts.some((a) => now.parts.some((b) => a?.[field] === b?.[field]));
}
