import { countWhile, itemAt, lengthOf, replaced, type Sequence, withItem, without } from '../data/sequence.ts';
import type { StreamId } from '../data/types.ts';
import { Refusal } from './keys.ts';

/** The numbers of entries in streams, as texts and in their order. */

export const NO_ID: StreamId = [0, 0];

/** Numbers in texts have 64 bits. Those above 2^53 - 1 are not exact here, but greater than all that a stream has: so they do as ends of ranges. */
const MOST = 2n ** 64n - 1n;
const HIGHEST: StreamId = [Number(MOST), Number(MOST)];

/** Counts end at 2^53 - 1: beyond that they would not be exact, nor be read again. */
export const oneMore = (count: number): number => Math.min(count + 1, Number.MAX_SAFE_INTEGER);

export const compareIds = (a: StreamId, b: StreamId): number => a[0] - b[0] || a[1] - b[1];
export const idText = ([time, n]: StreamId): string => `${time}-${n}`;

export const byId =
  (id: StreamId): Side<{ readonly id: StreamId }> =>
  (item) =>
    compareIds(item.id, id);

/** How many items have an ID that is less. */
export function placeOf<T extends { readonly id: StreamId }>(items: Sequence<T>, id: StreamId): number {
  return countWhile(items, (item) => compareIds(item.id, id) < 0);
}

/** As in Redis, blanks, a plus and zeros may stand before it. */
function numberIn(text: string): number | undefined {
  const digits = /^[\t-\r ]*\+?(\d{1,127})$/.exec(text)?.[1];
  return digits === undefined || BigInt(digits) > MOST ? undefined : Number(digits);
}

const INVALID = 'Invalid stream ID specified as stream command argument';

/** @param n the second number where the text has none @throws Refusal */
export function idIn(text: string, n: number = 0): StreamId {
  const dash = text.indexOf('-');
  const [time, own] = dash < 0 ? [numberIn(text), n] : [numberIn(text.slice(0, dash)), numberIn(text.slice(dash + 1))];
  if (text.length > 127 || time === undefined || own === undefined) throw new Refusal(INVALID);
  return [time, own];
}

/** @throws Refusal where a stream cannot have this ID */
export function exact(id: StreamId): StreamId {
  if (!id.every(Number.isSafeInteger)) throw new Refusal('the numbers of a stream ID are at most 2^53 - 1 here');
  return id;
}

/** One end of a range, with the ID itself or without it. */
interface End {
  readonly id: StreamId;
  readonly isOut: boolean;
}

/** A bracket before an ID leaves it out. @throws Refusal */
function endIn(text: string, n: number): End {
  if (text.length > 1 && text.startsWith('(')) return { id: idIn(text.slice(1), n), isOut: true };
  if (text === '-') return { id: NO_ID, isOut: false };
  return { id: text === '+' ? HIGHEST : idIn(text, n), isOut: false };
}

/** From which ID to which. */
export interface IdRange {
  readonly from: End;
  readonly to: End;
}

/** @throws Refusal */
export function rangeIn(first: string, last: string): IdRange {
  const from = endIn(first, 0);
  if (from.isOut && compareIds(from.id, HIGHEST) === 0) throw new Refusal('invalid start ID for the interval');
  const to = endIn(last, HIGHEST[1]);
  if (to.isOut && compareIds(to.id, NO_ID) === 0) throw new Refusal('invalid end ID for the interval');
  return { from, to };
}

/** The places of the items in a range: from the first up to, but without, the second. */
export function placesIn<T extends { readonly id: StreamId }>(
  items: Sequence<T>,
  { from, to }: IdRange,
): readonly [from: number, to: number] {
  const first = countWhile(items, ({ id }) => compareIds(id, from.id) < (from.isOut ? 1 : 0));
  const last = countWhile(items, ({ id }) => compareIds(id, to.id) < (to.isOut ? 0 : 1));
  return [first, Math.max(first, last)];
}

/** The places of the first items after an ID. */
export function placesAfter<T extends { readonly id: StreamId }>(
  items: Sequence<T>,
  id: StreamId,
  count: number,
): readonly [from: number, to: number] {
  const from = countWhile(items, (item) => compareIds(item.id, id) <= 0);
  return [from, Math.min(lengthOf(items), from + count)];
}

/** What an ID is to be: without the second number, or without both, it is the next one. */
export type WantedId = readonly [time?: number, n?: number];

/** @throws Refusal */
export function wantedIn(text: string): WantedId {
  if (text === '*') return [];
  return text.endsWith('-*') ? [idIn(text.slice(0, -2))[0]] : idIn(text);
}

const TOO_LOW = 'The ID specified in XADD is equal or smaller than the target stream top item';

/** The ID of an entry that is added now, which is above the last one. @throws Refusal */
export function addedId([time, n]: WantedId, last: StreamId, now: number): StreamId {
  const [end, top] = last;
  if (time === undefined) {
    if (now > end) return [now, 0];
    if (top < Number.MAX_SAFE_INTEGER) return [end, top + 1];
    if (end < Number.MAX_SAFE_INTEGER) return [end + 1, 0];
    throw new Refusal('The stream has exhausted the last possible ID, unable to add more items');
  }
  const id = exact([time, n ?? (time === end ? top + 1 : 0)]);
  if (compareIds(id, last) <= 0) throw new Refusal(TOO_LOW);
  return id;
}

// Items in an order of their own, such as that of their IDs or names, where none is twice. Each is found in a time that grows with the logarithm of their number.

/** On which side of what is looked for an item stands: before it (negative), after it, or it is the one. */
export type Side<T> = (item: T) => number;

const firstAfter = <T>(items: Sequence<T>, side: Side<T>): number => countWhile(items, (item) => side(item) < 0);

export function found<T>(items: Sequence<T>, side: Side<T>): T | undefined {
  const item = itemAt(items, firstAfter(items, side));
  return item !== undefined && side(item) === 0 ? item : undefined;
}

/** With an item, which takes the place of the one that is found. */
export function placed<T>(items: Sequence<T>, side: Side<T>, item: T): Sequence<T> {
  return (found(items, side) === undefined ? withItem : replaced)(items, firstAfter(items, side), item);
}

export function removed<T>(items: Sequence<T>, side: Side<T>): Sequence<T> {
  return found(items, side) === undefined ? items : without(items, firstAfter(items, side));
}
