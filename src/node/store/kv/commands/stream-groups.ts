import { itemAt, itemsOf, lengthOf, type Sequence } from '../data/sequence.ts';
import type { Consumer, Group, Pending, Stream, StreamId } from '../data/types.ts';
import {
  byId,
  compareIds,
  found,
  NO_ID,
  oneMore,
  placed,
  removed,
  type Side,
} from './stream-ids.ts';

/** Immutable consumer groups, which track delivered and unacknowledged entries. */

const byName =
  (name: string): Side<{ readonly name: string }> =>
  (item) =>
    item.name < name ? -1 : item.name > name ? 1 : 0;

export const groupOf = (stream: Stream | undefined, name: string): Group | undefined =>
  found(stream?.groups, byName(name));
export const consumerOf = (group: Group, name: string): Consumer | undefined =>
  found(group.consumers, byName(name));

function withGroups({ groups: _, ...stream }: Stream, groups: Sequence<Group>): Stream {
  return groups === undefined ? stream : { ...stream, groups };
}

export const withGroup = (stream: Stream, group: Group): Stream =>
  withGroups(stream, placed(stream.groups, byName(group.name), group));
export const withoutGroup = (stream: Stream, name: string): Stream =>
  withGroups(stream, removed(stream.groups, byName(name)));

const withConsumer = (group: Group, consumer: Consumer): Group => ({
  ...group,
  consumers: placed(group.consumers, byName(consumer.name), consumer),
});

/** Records that a consumer was seen, and creates it if it is new. */
export function seen(group: Group, name: string, now: number): Group {
  return withConsumer(group, { name, pending: consumerOf(group, name)?.pending, seen: now });
}

export const pendingAt = (group: Group, id: StreamId): Pending | undefined =>
  found(group.pending, byId(id));

/** Removes an entry from the pending lists. */
export function settled(group: Group, id: StreamId): Group {
  const pending = pendingAt(group, id);
  const owner = pending && consumerOf(group, pending.consumer);
  if (owner === undefined) return group;
  return {
    ...withConsumer(group, { ...owner, pending: removed(owner.pending, byId(id)) }),
    pending: removed(group.pending, byId(id)),
  };
}

/**
 * Makes an entry pending for its consumer, which must exist, and removes it from any previous
 * consumer.
 */
export function owed(group: Group, one: Pending): Group {
  const before = pendingAt(group, one.id);
  const rest =
    before === undefined || before.consumer === one.consumer ? group : settled(group, one.id);
  const more = { ...rest, pending: placed(rest.pending, byId(one.id), one) };
  const owner = consumerOf(rest, one.consumer);
  if (owner === undefined || before?.consumer === one.consumer) return more;
  return withConsumer(more, {
    ...owner,
    pending: placed(owner.pending, byId(one.id), { id: one.id }),
  });
}

/** Removes a consumer and its pending entries. */
export function withoutConsumer(group: Group, name: string): Group {
  let rest = group;
  for (const { id } of itemsOf(consumerOf(group, name)?.pending)) rest = settled(rest, id);
  return { ...rest, consumers: removed(rest.consumers, byName(name)) };
}

/** Whether an entry after the stream's first one has been deleted. */
function isBroken({ entries, removed: gone }: Stream): boolean {
  const first = itemAt(entries, 0)?.id;
  return first !== undefined && compareIds(gone, NO_ID) !== 0 && compareIds(gone, first) >= 0;
}

/**
 * Whether an entry at or after `from` has been deleted, in which case the remaining entries cannot
 * be counted.
 */
const hasGap = (stream: Stream, from: StreamId): boolean =>
  isBroken(stream) && compareIds(from, stream.removed) <= 0;

/** Counts the entries ever added up to an ID. Returns `undefined` if that is unknown. */
function countTo(stream: Stream, id: StreamId): number | undefined {
  const { entries, last, added } = stream;
  if (added === 0) return 0;
  const isLast = compareIds(id, last);
  if (isLast === 0 || (entries === undefined && isLast < 0)) return added;
  if (isLast > 0 || isBroken(stream)) return undefined;
  const side = compareIds(id, itemAt(entries, 0)?.id ?? NO_ID);
  return side > 0 ? undefined : added - lengthOf(entries) + (side === 0 ? 1 : 0);
}

/** Advances a group past an entry that it has read. */
export function advanced(stream: Stream, group: Group, id: StreamId): Group {
  if (compareIds(id, group.last) <= 0) return group;
  return {
    ...group,
    last: id,
    read:
      group.read !== undefined && !hasGap(stream, id) ? oneMore(group.read) : countTo(stream, id),
  };
}

/** Counts the entries that a group has not read yet. Returns `undefined` if that is unknown. */
export function lagOf(stream: Stream, { last, read }: Group): number | undefined {
  if (stream.added === 0) return 0;
  const count = read !== undefined && !hasGap(stream, last) ? read : countTo(stream, last);
  return count === undefined ? undefined : stream.added - count;
}
