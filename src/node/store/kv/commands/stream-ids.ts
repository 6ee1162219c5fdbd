import {
  countWhile,
  itemAt,
  lengthOf,
  replaced,
  type Sequence,
  withItem,
  without,
} from '../data/sequence.ts';
import type { StreamId } from '../data/types.ts';
import { CommandError } from './keys.ts';

/** Parses and compares stream IDs, and searches sorted sequences. */

export const NO_ID: StreamId = [0, 0];

/**
 * Both parts of an ID may have 64 bits. Values above 2^53 - 1 are inexact, but exceed every stored
 * ID, so they still work as range bounds.
 */
const MOST = 2n ** 64n - 1n;
const HIGHEST: StreamId = [Number(MOST), Number(MOST)];

/**
 * Increments a count up to 2^53 - 1, because a larger count would be inexact and could not be
 * loaded again.
 */
export const oneMore = (count: number): number => Math.min(count + 1, Number.MAX_SAFE_INTEGER);

export const compareIds = (a: StreamId, b: StreamId): number => a[0] - b[0] || a[1] - b[1];
export const idText = ([time, n]: StreamId): string => `${time}-${n}`;

export const byId =
  (id: StreamId): Side<{ readonly id: StreamId }> =>
  (item) =>
    compareIds(item.id, id);

/** Counts the items with a lower ID. */
export function countBelowId<T extends { readonly id: StreamId }>(
  items: Sequence<T>,
  id: StreamId,
): number {
  return countWhile(items, (item) => compareIds(item.id, id) < 0);
}

/** As in Redis, leading blanks, a plus sign and zeros are allowed. */
function numberIn(text: string): number | undefined {
  const digits = /^[\t-\r ]*\+?(\d{1,127})$/.exec(text)?.[1];
  return digits === undefined || BigInt(digits) > MOST ? undefined : Number(digits);
}

const INVALID = 'Invalid stream ID specified as stream command argument';

/** Parses an ID. @param n the default for its second number @throws CommandError */
export function idIn(text: string, n: number = 0): StreamId {
  const dash = text.indexOf('-');
  const [time, own] =
    dash < 0
      ? [numberIn(text), n]
      : [numberIn(text.slice(0, dash)), numberIn(text.slice(dash + 1))];
  if (text.length > 127 || time === undefined || own === undefined) throw new CommandError(INVALID);
  return [time, own];
}

/** @throws CommandError if the ID is too large to store */
export function exact(id: StreamId): StreamId {
  if (!id.every(Number.isSafeInteger))
    throw new CommandError('the numbers of a stream ID are at most 2^53 - 1 here');
  return id;
}

/** One bound of a range. `isOut` makes it exclusive. */
interface End {
  readonly id: StreamId;
  readonly isOut: boolean;
}

/** A leading `(` makes the bound exclusive. @throws CommandError */
function endIn(text: string, n: number): End {
  if (text.length > 1 && text.startsWith('(')) return { id: idIn(text.slice(1), n), isOut: true };
  if (text === '-') return { id: NO_ID, isOut: false };
  return { id: text === '+' ? HIGHEST : idIn(text, n), isOut: false };
}

export interface IdRange {
  readonly from: End;
  readonly to: End;
}

/** @throws CommandError */
export function rangeIn(first: string, last: string): IdRange {
  const from = endIn(first, 0);
  if (from.isOut && compareIds(from.id, HIGHEST) === 0)
    throw new CommandError('invalid start ID for the interval');
  const to = endIn(last, HIGHEST[1]);
  if (to.isOut && compareIds(to.id, NO_ID) === 0)
    throw new CommandError('invalid end ID for the interval');
  return { from, to };
}

/** Returns the half-open range of indices of the items in an ID range. */
export function placesIn<T extends { readonly id: StreamId }>(
  items: Sequence<T>,
  { from, to }: IdRange,
): readonly [from: number, to: number] {
  const first = countWhile(items, ({ id }) => compareIds(id, from.id) < (from.isOut ? 1 : 0));
  const last = countWhile(items, ({ id }) => compareIds(id, to.id) < (to.isOut ? 0 : 1));
  return [first, Math.max(first, last)];
}

/** Returns the half-open range of indices of the first `count` items after an ID. */
export function placesAfter<T extends { readonly id: StreamId }>(
  items: Sequence<T>,
  id: StreamId,
  count: number,
): readonly [from: number, to: number] {
  const from = countWhile(items, (item) => compareIds(item.id, id) <= 0);
  return [from, Math.min(lengthOf(items), from + count)];
}

/** The ID argument of XADD. Omitted parts are generated. */
export type WantedId = readonly [time?: number, n?: number];

/** @throws CommandError */
export function wantedIn(text: string): WantedId {
  if (text === '*') return [];
  return text.endsWith('-*') ? [idIn(text.slice(0, -2))[0]] : idIn(text);
}

const TOO_LOW = 'The ID specified in XADD is equal or smaller than the target stream top item';

/** Returns the ID for a new entry, which must be above the last one. @throws CommandError */
export function addedId([time, n]: WantedId, last: StreamId, now: number): StreamId {
  const [end, top] = last;
  if (time === undefined) {
    if (now > end) return [now, 0];
    if (top < Number.MAX_SAFE_INTEGER) return [end, top + 1];
    if (end < Number.MAX_SAFE_INTEGER) return [end + 1, 0];
    throw new CommandError(
      'The stream has exhausted the last possible ID, unable to add more items',
    );
  }
  const id = exact([time, n ?? (time === end ? top + 1 : 0)]);
  if (compareIds(id, last) <= 0) throw new CommandError(TOO_LOW);
  return id;
}

/**
 * Compares an item of a sorted sequence with the item to find: negative if it comes before,
 * positive if after, and 0 if it matches.
 */
export type Side<T> = (item: T) => number;

const firstAfter = <T>(items: Sequence<T>, side: Side<T>): number =>
  countWhile(items, (item) => side(item) < 0);

export function found<T>(items: Sequence<T>, side: Side<T>): T | undefined {
  const item = itemAt(items, firstAfter(items, side));
  return item !== undefined && side(item) === 0 ? item : undefined;
}

/** Inserts an item in order, or replaces the matching item. */
export function placed<T>(items: Sequence<T>, side: Side<T>, item: T): Sequence<T> {
  return (found(items, side) === undefined ? withItem : replaced)(
    items,
    firstAfter(items, side),
    item,
  );
}

export function removed<T>(items: Sequence<T>, side: Side<T>): Sequence<T> {
  return found(items, side) === undefined ? items : without(items, firstAfter(items, side));
}
