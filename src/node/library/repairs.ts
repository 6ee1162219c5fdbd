import { asGiven } from '../../core/assert.ts';
import { read } from '../../core/index.ts';
import { oneOf, withFields } from '../server/world/fields.ts';
import { withKnownValues } from './known-values.ts';
import { formOf, isObject } from './parts.ts';
import type { Overlap } from './views.ts';

/**
 * A codec may restore every value of a state and still change its layout: the order of its maps,
 * sets and keys, which references lead to one object, the class of its bytes, what is frozen, the
 * presence of defaults, and the sign of a zero. Nobody can tell whether a later command will depend
 * on that. So the encoded state is stored with repairs, which give the decoded copy the layout of
 * the original.
 *
 * Snapshots and logs store this format, so it must not change.
 */

export type PrototypeName = 'none' | 'Object' | 'Buffer' | 'Uint8Array';

export const PROTOTYPES: Readonly<Record<PrototypeName, object | null>> = {
  none: null,
  Object: Object.prototype,
  Buffer: Buffer.prototype,
  Uint8Array: Uint8Array.prototype,
};

/** The changes to one object of the copy. */
export interface Fix {
  /** The object also stands for another one, or is a constant, so this place gets a copy of it. */
  readonly isSplit?: boolean;
  /** The object is replaced everywhere by the object at the place with this number. */
  readonly sameAs?: number;
  /** The labels of a map's or a set's items, in their right order. */
  readonly items?: readonly string[];
  /** The properties to delete. */
  readonly absent?: readonly string[];
  /** The properties whose value is `undefined`. */
  readonly unset?: readonly string[];
  /** The properties in their right order. */
  readonly keys?: readonly string[];
  readonly prototype?: PrototypeName;
  /** The object is replaced by one that is not frozen. */
  readonly isThawed?: boolean;
  readonly overlap?: Overlap;
  /** The position of a regular expression. */
  readonly lastIndex?: number;
  /** The steps to the zeros whose sign is wrong, because JSON has no -0. */
  readonly negated?: readonly string[];
}

/**
 * An object of the copy, which is one step from an earlier place. Place 0 is the whole state. Steps
 * use names wherever they can, so that they still fit after a correction of `decode`.
 */
export interface Place {
  readonly parent: number;
  /** A piece of a path, such as `.jobs`, `[3]` or `["tea"]`. */
  readonly step: string;
  readonly fix: Fix | undefined;
}

/** Places as three columns, in which equal fixes are stored once. -1 stands for no fix. */
export interface Round {
  readonly parents: readonly number[];
  readonly steps: readonly string[];
  readonly fixAt: readonly number[];
  readonly fixes: readonly Fix[];
}

/** A round applies to the result of the round before. */
export type Repairs = readonly Round[];

/** The step from an object to the result of `Codec.contents`. */
export const CONTENTS = '.contents()';

const texts = read.list(read.text);
const integers = read.list((x) => (Number.isSafeInteger(x) ? asGiven<number>(x) : undefined));
const readFix = withFields(
  {},
  {
    isSplit: read.flag,
    sameAs: read.index,
    isThawed: read.flag,
    overlap: withFields({ block: read.index, size: read.index, offset: read.index }),
    lastIndex: read.index,
    items: texts,
    absent: texts,
    unset: texts,
    keys: texts,
    negated: texts,
    prototype: oneOf(asGiven<PrototypeName[]>(Object.keys(PROTOTYPES))),
  },
);

export const readRepairs: read.Reader<Repairs> = read.list(
  withFields({ parents: integers, steps: texts, fixAt: integers, fixes: read.list(readFix) }),
);

const known = withKnownValues(undefined);

/** The object whose items and properties count as the parts of `x`. */
export function viewOf(x: object): object {
  const view = known(x);
  return isObject(view) ? view : {};
}

/** Names the item of a map or a set that has this key and position. */
export function labelOf(key: unknown, position: number): string {
  if (isObject(key)) return `#${position}`;
  if (typeof key === 'string') return JSON.stringify(key);
  return typeof key === 'bigint' ? `${key}n` : String(key);
}

/**
 * The keys of a map, or the members of a set.
 * @param items its items, if the caller has listed them already
 */
export function keysIn(
  view: object,
  items: readonly unknown[] = formOf(view).items(view),
): readonly unknown[] {
  return formOf(view).kind === 'map' ? items.map((entry) => asGiven<unknown[]>(entry)[0]) : items;
}

export const stepTo = {
  property: (key: string | symbol): string => `.${String(key)}`,
  /** An item of a list, or a value of a map. */
  value: (label: string | number): string => `[${label}]`,
  /** A member of a set, or a key of a map. */
  key: (position: number): string => `.keys()[${position}]`,
} as const;

export function placeAt({ parents, steps, fixAt, fixes }: Round, n: number): Place {
  return { parent: parents[n] ?? 0, step: steps[n] ?? '', fix: fixes[fixAt[n] ?? -1] };
}

export function pathTo(round: Round, n: number, root: string): string {
  let path = '';
  for (let at = n; at > 0; at = placeAt(round, at).parent) path = placeAt(round, at).step + path;
  return root + path;
}
