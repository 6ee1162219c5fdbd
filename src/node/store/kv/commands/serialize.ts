import { propertiesOf } from '../../../../core/assert.ts';
import { countOf, entriesOf, hashOf, withEntries } from '../data/hash-table.ts';
import type { Entry } from '../data/page.ts';
import {
  concat,
  itemAt,
  itemsOf,
  lengthOf,
  type Sequence,
  sequenceOf,
  slice,
} from '../data/sequence.ts';
import {
  type Group,
  type Of,
  type Pending,
  type Scored,
  type SortedSet,
  type Stream,
  type StreamEntry,
  type StreamId,
  type Structure,
  type StructureType,
  streamEntry,
} from '../data/types.ts';
import { indexed, isBefore, withScore } from './sorted-set.ts';
import { groupOf, owed, pendingAt, seen, withGroup } from './stream-groups.ts';

/**
 * A structure as plain data, for snapshots and backups. A long structure is split into parts. Each
 * part gives the index of its first item in `from`, so writing a part twice is harmless.
 */
export interface Part {
  readonly type: StructureType;
  readonly from: number;
  readonly items: readonly unknown[];
  /** A stream's metadata. */
  readonly head?: unknown;
}

/**
 * Serializes one type of structure. `add` gets untrusted data, and returns `undefined` if it is
 * invalid.
 */
interface Form<T> {
  items(value: T): Iterable<unknown>;
  head?(value: T): unknown;
  /** @param before the structure built from the earlier parts */
  add(before: T | undefined, part: Part): T | undefined;
}

const isText = (x: unknown): x is string => typeof x === 'string';

function entryIn(x: unknown): StreamEntry | undefined {
  const [id, ...fields]: readonly unknown[] = Array.isArray(x) ? x : [];
  const found = idIn(id);
  return found !== undefined && fields.length > 0 && fields.length % 2 === 0 && fields.every(isText)
    ? streamEntry(found, fields)
    : undefined;
}

/** Decodes all items. Returns `undefined` if any is invalid. */
export function all<T>(
  items: readonly unknown[],
  read: (x: unknown) => T | undefined,
): readonly T[] | undefined {
  const found: T[] = [];
  for (const x of items) {
    const item = read(x);
    if (item === undefined) return undefined;
    found.push(item);
  }
  return found;
}

/** Keeps the first `from` items, and appends the new ones. */
const extended = <T>(before: Sequence<T>, from: number, items: readonly T[]): Sequence<T> =>
  concat(slice(before, 0, from), sequenceOf(items));

const textIn = (x: unknown): string | undefined => (isText(x) ? x : undefined);
const fieldIn = (x: unknown): Entry | undefined =>
  Array.isArray(x) && x.length === 2 && isText(x[0]) && isText(x[1])
    ? { hash: hashOf(x[0]), key: x[0], value: x[1] }
    : undefined;
const memberIn = (x: unknown): Entry | undefined =>
  isText(x) ? { hash: hashOf(x), key: x, value: '' } : undefined;

/** JSON cannot represent infinity. */
const scoreOut = (score: number): number | string =>
  Number.isFinite(score) ? score : score > 0 ? 'inf' : '-inf';

function scoredIn(x: unknown): Scored | undefined {
  const [key, text, ...more]: readonly unknown[] = Array.isArray(x) ? x : [];
  const score =
    text === 'inf' ? Number.POSITIVE_INFINITY : text === '-inf' ? Number.NEGATIVE_INFINITY : text;
  return isText(key) && typeof score === 'number' && more.length === 0
    ? { key, score: score + 0 }
    : undefined;
}

/**
 * Adds members to a sorted set. New members that continue its order are appended at once, which is
 * much faster.
 */
function withScores(
  before: SortedSet | undefined,
  added: readonly Scored[],
): SortedSet | undefined {
  const last = itemAt(before?.order, lengthOf(before?.order) - 1);
  const isSorted = added.every((one, n) => {
    const previous = n === 0 ? last : added[n - 1];
    return previous === undefined || isBefore(previous, one);
  });
  const members = isSorted ? indexed(before?.members, added) : undefined;
  if (members !== undefined && countOf(members) === countOf(before?.members) + added.length)
    return { type: 'zset', members, order: concat(before?.order, sequenceOf(added)) };
  return added.reduce((set, { key, score }) => withScore(set, key, score), before);
}

const FORMS: { readonly [T in StructureType]: Form<Of<T>> } = {
  list: {
    items: ({ items }) => itemsOf(items),
    add: (before, { from, items }) => {
      const found = all(items, textIn);
      return found && { type: 'list', items: extended(before?.items, from, found) };
    },
  },
  hash: {
    *items({ fields }) {
      for (const { key, value } of entriesOf(fields)) yield [key, value];
    },
    add: (before, { items }) => {
      const found = all(items, fieldIn);
      const fields = found && withEntries(before?.fields, found);
      return fields && { type: 'hash', fields };
    },
  },
  set: {
    *items({ members }) {
      for (const { key } of entriesOf(members)) yield key;
    },
    add: (before, { items }) => {
      const found = all(items, memberIn);
      const members = found && withEntries(before?.members, found);
      return members && { type: 'set', members };
    },
  },
  zset: {
    *items({ order }) {
      for (const { key, score } of itemsOf(order)) yield [key, scoreOut(score)];
    },
    add: (before, { items }) => {
      const found = all(items, scoredIn);
      return found && withScores(before, found);
    },
  },
  stream: {
    *items(stream) {
      for (const { id, fields } of itemsOf(stream.entries)) yield [id, ...fields];
      yield* groupItems(stream);
    },
    head: ({ last, removed, added }) => [last, removed, added],
    add: (before, { from, items, head }) => {
      const [last, removed, added]: readonly unknown[] = Array.isArray(head)
        ? head
        : [before?.last, before?.removed, before?.added];
      const end = idIn(last);
      const gone = idIn(removed);
      const own = items.filter((x) => !isGroupItem(x));
      const entries = all(own, entryIn);
      if (end === undefined || gone === undefined || !isCount(added) || entries === undefined)
        return undefined;
      const longer = extended(before?.entries, from, entries);
      const stream: Stream = {
        ...before,
        type: 'stream',
        entries: longer,
        last: end,
        removed: gone,
        added,
      };
      return items
        .filter(isGroupItem)
        .reduce<Stream | undefined>((one, item) => one && withGroupItem(one, item), stream);
    },
  },
};

function sizeOf(x: unknown): number {
  if (Array.isArray(x)) return x.reduce<number>((sum, one) => sum + sizeOf(one), 0);
  if (typeof x === 'object' && x !== null)
    return Object.values(x).reduce<number>((sum, one) => sum + sizeOf(one), 0);
  return isText(x) ? x.length : 8;
}

/** Splits a structure into parts of about `length` characters. */
export function* splitStructure(value: Structure, length: number): Generator<Part> {
  const { items, head }: Form<Structure> = FORMS[value.type];
  let part: unknown[] = [];
  let from: number = 0;
  let size: number = 0;
  const about = head === undefined ? {} : { head: head(value) };
  for (const item of items(value)) {
    if (size >= length) {
      yield { type: value.type, from, items: part, ...about };
      [part, from, size] = [[], from + part.length, 0];
    }
    part.push(item);
    size += sizeOf(item);
  }
  yield { type: value.type, from, items: part, ...about };
}

const isType = (x: unknown): x is StructureType => isText(x) && Object.hasOwn(FORMS, x);

/** Validates untrusted data as a part. Its items are validated when they are added. */
export function decodePart(x: unknown): Part | undefined {
  const { type, from, items, head } = propertiesOf(x);
  if (!isType(type) || !isCount(from) || !Array.isArray(items)) return undefined;
  return { type, from, items, ...(head !== undefined && { head }) };
}

/**
 * Adds a part to a structure. Returns `undefined` if its items are invalid, or the earlier parts
 * are missing.
 */
export function withPart(before: Structure | undefined, part: Part): Structure | undefined {
  const form: Form<Structure> = FORMS[part.type];
  if (part.from === 0) return form.add(undefined, part);
  return before?.type === part.type ? form.add(before, part) : undefined;
}

/**
 * A consumer with more pending entries than this is split into several items, so that no item is
 * long.
 */
const SOME = 100;

function* groupItems({ groups }: Stream): Generator<unknown> {
  for (const group of itemsOf(groups)) {
    const { name, last, read, consumers } = group;
    yield { group: name, last, ...(read !== undefined && { read }) };
    for (const consumer of itemsOf(consumers)) {
      const about = { group: name, consumer: consumer.name, seen: consumer.seen };
      let pending: unknown[] = [];
      for (const { id } of itemsOf(consumer.pending)) {
        const one = pendingAt(group, id);
        if (one !== undefined) pending.push([id, one.at, one.count]);
        if (pending.length < SOME) continue;
        yield { ...about, pending };
        pending = [];
      }
      yield { ...about, pending };
    }
  }
}

/** Whether an item describes a group or a consumer rather than an entry. */
const isGroupItem = (x: unknown): boolean => !Array.isArray(x);

const isCount = (x: unknown): x is number =>
  typeof x === 'number' && Number.isSafeInteger(x) && x >= 0;

export function idIn(x: unknown): StreamId | undefined {
  const [time, n, ...more]: readonly unknown[] = Array.isArray(x) ? x : [];
  return isCount(time) && isCount(n) && more.length === 0 ? [time, n] : undefined;
}

function pendingIn(x: unknown, consumer: string): Pending | undefined {
  const [first, at, count, ...more]: readonly unknown[] = Array.isArray(x) ? x : [];
  const id = idIn(first);
  return id !== undefined && isCount(at) && isCount(count) && more.length === 0
    ? { id, consumer, at, count }
    : undefined;
}

/** Adds an untrusted group or consumer item to a stream. Returns `undefined` if it is invalid. */
function withGroupItem(stream: Stream, x: unknown): Stream | undefined {
  const { group: name, last, read, consumer, seen: time, pending } = propertiesOf(x);
  if (typeof name !== 'string') return undefined;
  const before = groupOf(stream, name);
  if (consumer === undefined) {
    const id = idIn(last);
    if (id === undefined || (read !== undefined && !isCount(read))) return undefined;
    return withGroup(stream, {
      name,
      last: id,
      read,
      pending: before?.pending,
      consumers: before?.consumers,
    });
  }
  if (
    before === undefined ||
    typeof consumer !== 'string' ||
    !isCount(time) ||
    !Array.isArray(pending)
  )
    return undefined;
  let group: Group = seen(before, consumer, time);
  for (const item of pending) {
    const one = pendingIn(item, consumer);
    if (one === undefined) return undefined;
    group = owed(group, one);
  }
  return withGroup(stream, group);
}
