import { items, type Reader, read } from '../core/index.ts';
import { Base } from './log.ts';
import type { Entry, Members, MultiPaxosDurable, MultiPaxosMessage, Snapshot, Vote } from './types.ts';

/**
 * Decoders for untrusted data, such as the result of `JSON.parse`. A decoder returns a copy that shares nothing with its input, or
 * `undefined` if a field is missing, unknown or invalid.
 */

const { all, either, fieldsOf, index, list, name, names, object, peek, text, where } = read;

/** A number from 1: of a ballot, or of a slot. */
export const positive: Reader<number> = (x) => {
  const n = index(x);
  return n === 0 ? undefined : n;
};

/** Who takes part: somebody votes, and nobody is there twice. */
export const members: Reader<Members> = where(
  object<Members>({ voters: names, learners: names }),
  ({ voters, learners }) => voters.length > 0 && !learners.some((name) => voters.includes(name)),
);

const entry: Reader<Entry> = (x) => {
  const type = peek(x, 'type');
  if (type === 'noop') return fieldsOf(x, ['type']) && { type };
  if (type !== 'value') return undefined;
  const plain = text(fieldsOf(x, ['type', 'value'])?.[1]);
  if (plain !== undefined) return { type, value: plain };
  const fields = fieldsOf(x, ['type', 'value', 'members']) ?? [];
  const read = [text(fields[1]), members(fields[2])] as const;
  return all(read) ? { type, value: read[0], members: read[1] } : undefined;
};

/** A gap has no value, and a vote has one. */
const vote: Reader<Vote> = (x) => {
  if (peek(x, 'bal') === 0) return fieldsOf(x, ['bal']) && { bal: 0 };
  const fields = fieldsOf(x, ['bal', 'val']);
  const bal = positive(fields?.[0]);
  const val = entry(fields?.[1]);
  return bal === undefined || val === undefined ? undefined : { bal, val };
};

/** A log of votes ends with a vote, if it has any. */
const votes: Reader<readonly Vote[]> = (x) => {
  const found = list(vote)(x);
  return found?.at(-1)?.bal === 0 ? undefined : found;
};

const snapshot = either<Snapshot>(
  object<Omit<Snapshot, 'members'>>({ slot: positive, machine: list(text) }),
  object<Required<Snapshot>>({ slot: positive, machine: list(text), members }),
);

const durable = either<MultiPaxosDurable>(
  object<MultiPaxosDurable>({ maxBal: index, votes, commit: index }),
  object<Required<MultiPaxosDurable>>({ maxBal: index, votes, commit: index, snapshot }),
);

/**
 * Checks and copies the result of `protocol.durable`, either as it is or after JSON or `structuredClone`. Pass the copy to
 * `protocol.restart`. Returns `undefined` if the data is not a valid durable state. In a valid state, no vote has a ballot
 * above `maxBal`, and every committed slot has a vote or is in the snapshot.
 */
export const decodeDurable: Reader<MultiPaxosDurable> = where(durable, (d) => {
  const known = d.commit - Base(d);
  return known >= 0 && known <= d.votes.length && items(d.votes).every((v, n) => v.bal <= d.maxBal && (v.bal > 0 || n >= known));
});

function msg1a(x: unknown): MultiPaxosMessage | undefined {
  const fields = fieldsOf(x, ['type', 'to', 'bal', 'first']) ?? [];
  const read = [name(fields[1]), positive(fields[2]), positive(fields[3])] as const;
  if (!all(read)) return undefined;
  const [to, bal, first] = read;
  return { type: '1a', to, bal, first };
}

function msg1b(x: unknown): MultiPaxosMessage | undefined {
  const fields = fieldsOf(x, ['type', 'to', 'from', 'bal', 'first', 'votes']) ?? [];
  const read = [name(fields[1]), name(fields[2]), positive(fields[3]), positive(fields[4]), votes(fields[5])] as const;
  if (!all(read)) return undefined;
  const [to, from, bal, first, reported] = read;
  return { type: '1b', to, from, bal, first, votes: reported };
}

function msg2a(x: unknown): MultiPaxosMessage | undefined {
  const fields = fieldsOf(x, ['type', 'to', 'bal', 'slot', 'val']) ?? [];
  const read = [name(fields[1]), positive(fields[2]), positive(fields[3]), entry(fields[4])] as const;
  if (!all(read)) return undefined;
  const [to, bal, slot, val] = read;
  return { type: '2a', to, bal, slot, val };
}

function msg2b(x: unknown): MultiPaxosMessage | undefined {
  const fields = fieldsOf(x, ['type', 'to', 'from', 'bal', 'slot']) ?? [];
  const read = [name(fields[1]), name(fields[2]), positive(fields[3]), positive(fields[4])] as const;
  if (!all(read)) return undefined;
  const [to, from, bal, slot] = read;
  return { type: '2b', to, from, bal, slot };
}

function heartbeat(x: unknown): MultiPaxosMessage | undefined {
  const fields = fieldsOf(x, ['type', 'to', 'bal', 'commit', 'round']) ?? [];
  const read = [name(fields[1]), positive(fields[2]), index(fields[3]), index(fields[4])] as const;
  if (!all(read)) return undefined;
  const [to, bal, commit, round] = read;
  return { type: 'Heartbeat', to, bal, commit, round };
}

function heartbeatReply(x: unknown): MultiPaxosMessage | undefined {
  const fields = fieldsOf(x, ['type', 'to', 'from', 'bal', 'round', 'missing']) ?? [];
  const read = [name(fields[1]), name(fields[2]), positive(fields[3]), index(fields[4]), index(fields[5])] as const;
  if (!all(read)) return undefined;
  const [to, from, bal, round, missing] = read;
  return { type: 'HeartbeatReply', to, from, bal, round, missing };
}

function readResponse(x: unknown): MultiPaxosMessage | undefined {
  const fields = fieldsOf(x, ['type', 'bal', 'read', 'index']) ?? [];
  const read = [text(fields[2]), index(fields[3])] as const;
  if (!all(read) || fields[1] !== 0) return undefined;
  return { type: 'ReadResponse', bal: 0, read: read[0], index: read[1] };
}

/**
 * Checks and copies a message, either as it was sent or after JSON or `structuredClone`. Returns `undefined` if the data is not a valid
 * message. `snapshots.decode` also accepts `Snapshot`, and `members.decode` accepts both `Snapshot` and `HandOver`.
 */
export function decode(x: unknown): MultiPaxosMessage | undefined {
  switch (peek(x, 'type')) {
    case '1a':
      return msg1a(x);
    case '1b':
      return msg1b(x);
    case '2a':
      return msg2a(x);
    case '2b':
      return msg2b(x);
    case 'Heartbeat':
      return heartbeat(x);
    case 'HeartbeatReply':
      return heartbeatReply(x);
    case 'ReadResponse':
      return readResponse(x);
    default:
      return undefined;
  }
}
