import { NUMBER, numberAt, packedNumber } from './bytes.ts';
import type { HashTable } from './hash-table.ts';
import {
  type Entry,
  entryAt,
  firstCodeAt,
  MAX_PACKED_VALUE,
  type Page,
  packedPage,
  pageAt,
} from './page.ts';
import { weightOf } from './sequence.ts';
import type { Structure, StructureType } from './types.ts';

/** The expiry time of a key that does not expire. */
export const NEVER: number = Number.POSITIVE_INFINITY;

/** The value of a key. */
export type Value = string | Structure;

/**
 * A key's value, expiry time and revision, as the store's table holds them. Short strings, small
 * hashes and small sets are packed into a string:
 *
 *     tag [expiry time] value                      a string
 *     tag [expiry time] revision page              a hash or a set whose table is one page
 *
 * Snapshots contain the first form (../pieces.ts).
 */
export type Stored = string | Boxed;

export interface Boxed {
  readonly value: Value;
  /**
   * The expiry time in milliseconds since 1970, or `undefined`, which unlike `NEVER` needs no
   * object.
   */
  readonly due: number | undefined;
  /**
   * The store's revision at the last change of a structure. It identifies this state of the key.
   */
  readonly revision: number;
  readonly weight: number;
}

/** A tag is the digit 0, which JSON need not escape, plus these bits. */
const TAG = 0x30;
const EXPIRES = 1;
const HASH = 2;
const SET = 4;

/** The longest value or page that is packed. */
const ROOM = MAX_PACKED_VALUE - 2 * NUMBER - 1;

function headOf(kind: number, due: number): string {
  return due === NEVER
    ? String.fromCharCode(TAG | kind)
    : String.fromCharCode(TAG | kind | EXPIRES) + packedNumber(due);
}

const headLength = (stored: string): number => (stored.charCodeAt(0) & EXPIRES ? 1 + NUMBER : 1);

function packedTable(
  kind: number,
  table: HashTable,
  due: number,
  revision: number,
): string | undefined {
  const page =
    table === undefined || table.nodes !== undefined ? undefined : packedPage(table, ROOM);
  return page && headOf(kind, due) + packedNumber(revision) + page;
}

function packedStructure(value: Structure, due: number, revision: number): string | undefined {
  if (value.type === 'hash') return packedTable(HASH, value.fields, due, revision);
  return value.type === 'set' ? packedTable(SET, value.members, due, revision) : undefined;
}

/** The approximate size of a structure, in bytes. It leaves out the consumer groups of a stream. */
function weightOfStructure(value: Structure): number {
  switch (value.type) {
    case 'list':
      return weightOf(value.items);
    case 'hash':
      return value.fields?.weight ?? 0;
    case 'stream':
      return weightOf(value.entries);
    default:
      return value.members?.weight ?? 0;
  }
}

export function storedOf(value: Value, due: number, revision: number): Stored {
  const time = due === NEVER ? undefined : due;
  if (typeof value !== 'string')
    return (
      packedStructure(value, due, revision) ?? {
        value,
        due: time,
        revision,
        weight: weightOfStructure(value),
      }
    );
  return value.length <= ROOM
    ? headOf(0, due) + value
    : { value, due: time, revision: 0, weight: value.length };
}

export function dueIn(stored: Stored): number {
  if (typeof stored !== 'string') return stored.due ?? NEVER;
  return stored.charCodeAt(0) & EXPIRES ? numberAt(stored, 1) : NEVER;
}

export function typeIn(stored: Stored): StructureType | 'string' {
  if (typeof stored !== 'string')
    return typeof stored.value === 'string' ? 'string' : stored.value.type;
  const tag = stored.charCodeAt(0);
  return tag & HASH ? 'hash' : tag & SET ? 'set' : 'string';
}

/** For a packed hash or set, each call returns a new object. */
export function valueIn(stored: Stored): Value {
  if (typeof stored !== 'string') return stored.value;
  const type = typeIn(stored);
  const at = headLength(stored);
  if (type === 'string') return stored.slice(at);
  const page = pageAt(stored, at + NUMBER);
  return type === 'hash' ? { type, fields: page } : { type: 'set', members: page };
}

/** Whether all values in the page are packed strings. */
export function hasOnlyStrings(page: Page<Boxed>): boolean {
  for (let place = 0; place < page.count; place++)
    if ((firstCodeAt(page, place) & ~EXPIRES) !== TAG) return false;
  return true;
}

/**
 * Returns the entries that expire, in a page that `hasOnlyStrings`. Returns `undefined` if one of
 * them has no valid time.
 */
export function expiringIn(page: Page<never>): readonly Entry[] | undefined {
  const entries: Entry[] = [];
  for (let place = 0; place < page.count; place++)
    if (firstCodeAt(page, place) & EXPIRES) entries.push(entryAt(page, place));
  return entries.every(({ value }) => value.length > NUMBER && Number.isFinite(dueIn(value)))
    ? entries
    : undefined;
}

/** A key as the store shows it. Only structures have a `revision`. */
export type Row = readonly [key: string, value: Value, due: number, revision?: number];

export function rowOf({ key, value: stored }: Entry<Boxed>): Row {
  const value = valueIn(stored);
  return typeof value === 'string'
    ? [key, value, dueIn(stored)]
    : [key, value, dueIn(stored), revisionIn(stored)];
}

/** Only a structure has a revision. */
export function revisionIn(stored: Stored): number {
  return typeof stored === 'string' ? numberAt(stored, headLength(stored)) : stored.revision;
}
