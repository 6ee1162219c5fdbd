import type { Codec } from './machine.ts';
import { formOf, isObject } from './parts.ts';

/**
 * Pairs the members of a set, or the keys of a map, with their copies in another order. The pairs
 * are only candidates: a wrong pair makes the comparison fail, and can never make it pass.
 */

type Contents = Codec<unknown>['contents'];

/** An object is recognized by its scalars down to this level, and by this many items of a list. */
const LEVELS = 4;
const ITEMS = 16;

/** Returns the scalars near the top of an object, by their paths. */
function scalarsOf(top: object, contents: Contents): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const visit = (part: unknown, path: string, level: number): void => {
    const x = isObject(part) ? (contents?.(part) ?? part) : part;
    if (!isObject(x)) {
      if (x !== undefined) found.set(path, `${typeof x} ${String(x)}`);
      return;
    }
    if (level === LEVELS) return;
    const { kind, items, keys } = formOf(x);
    for (const key of keys(x)) visit(Reflect.get(x, key), `${path}.${String(key)}`, level + 1);
    if (kind === 'list')
      for (const [n, item] of items(x).slice(0, ITEMS).entries())
        visit(item, `${path}.${n}`, level + 1);
  };
  visit(top, '', 0);
  return found;
}

/** Returns the index in `theirs` for each of `ours`, or `undefined` if it has no partner. */
function pairedByContents(
  ours: readonly unknown[],
  theirs: readonly unknown[],
  contents: Contents,
): readonly (number | undefined)[] {
  const scalars = new Map<unknown, ReadonlyMap<string, string>>();
  for (const x of [...ours, ...theirs]) if (isObject(x)) scalars.set(x, scalarsOf(x, contents));
  // A copy may have a default where the original has nothing, so such paths do not count.
  const total = (list: readonly unknown[]): ReadonlyMap<string, number> => {
    const counts = new Map<string, number>();
    for (const x of list)
      for (const path of scalars.get(x)?.keys() ?? [])
        counts.set(path, (counts.get(path) ?? 0) + 1);
    return counts;
  };
  const before = total(ours);
  const after = total(theirs);
  const labelOf = (x: unknown): unknown => {
    const own = scalars.get(x);
    if (own === undefined) return typeof x === 'string' ? `"${x}` : x;
    return `{${[...own].filter(([path]) => before.get(path) === after.get(path)).toSorted()}`;
  };
  const waiting = new Map<unknown, number[]>();
  for (let n = theirs.length - 1; n >= 0; n--) {
    const label = labelOf(theirs[n]);
    const same = waiting.get(label);
    if (same === undefined) waiting.set(label, [n]);
    else same.push(n);
  }
  return ours.map((x) => waiting.get(labelOf(x))?.pop());
}

/**
 * Like `pairedByContents`, but returns `undefined` if both lists are in the same order.
 * @param byPosition whether two objects at the same position are taken to be a pair
 */
export function partnersOf(
  ours: readonly unknown[],
  theirs: readonly unknown[],
  contents: Contents,
  byPosition: boolean,
): readonly (number | undefined)[] | undefined {
  const isInOrder = ours.every((key, n) =>
    isObject(key) ? byPosition && isObject(theirs[n]) : key === theirs[n],
  );
  return isInOrder ? undefined : pairedByContents(ours, theirs, contents);
}
