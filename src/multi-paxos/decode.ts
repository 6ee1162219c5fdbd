import { items, type Reader, read } from '../core/index.ts';
import { Base } from './log.ts';
import type {
  Entry,
  Members,
  MultiPaxosDurable,
  MultiPaxosMessage,
  Snapshot,
  SnapshotChunk,
  SnapshotMessage,
  Vote,
} from './types.ts';

/**
 * Decoders for untrusted data, such as the result of `JSON.parse`. A decoder returns a copy that
 * shares nothing with its input, or `undefined` if a field is missing, unknown or invalid.
 */

const { either, flag, index, is, list, name, names, object, tagged, text, where } = read;

/** Ballots and slots count from 1. */
const positive: Reader<number> = (x) => {
  const n = index(x);
  return n === 0 ? undefined : n;
};

/** There must be at least one voter, and no server may be both a voter and a learner. */
const members: Reader<Members> = where(
  object<Members>({ voters: names, learners: names }),
  ({ voters, learners }) => voters.length > 0 && !learners.some((name) => voters.includes(name)),
);

const entry = either<Entry>(
  object<Entry>({ type: is('value'), value: text }),
  object<Required<Extract<Entry, { readonly type: 'value' }>>>({
    type: is('value'),
    value: text,
    members,
  }),
  object<Entry>({ type: is('noop') }),
);

/** A vote has a ballot and a value, and a gap has neither. */
const vote = either<Vote>(
  object<Required<Vote>>({ bal: positive, val: entry }),
  object<Vote>({ bal: is(0) }),
);

/** A log of votes never ends with a gap. */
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
 * Checks and copies the result of `protocol.durable`, either as it is or after JSON or
 * `structuredClone`. Pass the copy to `protocol.restart`. Returns `undefined` if the data is not a
 * valid durable state. In a valid state, no vote has a ballot above `maxBal`, and every committed
 * slot has a vote or is in the snapshot.
 */
export const decodeDurable: Reader<MultiPaxosDurable> = where(durable, (d) => {
  const known = d.commit - Base(d);
  return (
    known >= 0 &&
    known <= d.votes.length &&
    items(d.votes).every((v, n) => v.bal <= d.maxBal && (v.bal > 0 || n >= known))
  );
});

const snapshotMessage = {
  type: is('Snapshot'),
  to: name,
  from: name,
  slot: positive,
  machine: list(text),
} as const;
const chunk = {
  type: is('SnapshotChunk'),
  to: name,
  from: name,
  slot: positive,
  offset: index,
  data: list(text),
  done: flag,
} as const;

/**
 * Checks and copies a message, either as it was sent or after JSON or `structuredClone`. Returns
 * `undefined` if the data is not a valid message.
 */
export const decode: Reader<MultiPaxosMessage> = either<MultiPaxosMessage>(
  tagged<Exclude<MultiPaxosMessage, SnapshotMessage | SnapshotChunk>>({
    '1a': { to: name, bal: positive, first: positive },
    '1b': { to: name, from: name, bal: positive, first: positive, votes },
    '2a': { to: name, bal: positive, slot: positive, val: entry },
    '2b': { to: name, from: name, bal: positive, slot: positive },
    Heartbeat: { to: name, bal: positive, commit: index, round: index },
    HeartbeatReply: { to: name, from: name, bal: positive, round: index, missing: index },
    HandOver: { to: name, from: name, bal: positive },
    ChunkRequest: { to: name, from: name, slot: positive, offset: index },
    ReadIndexRequest: { to: name, from: name, read: text },
    ReadIndexResponse: { to: name, from: name, read: text, index },
    ReadResponse: { bal: is(0), read: text, index },
  }),
  object<Omit<SnapshotMessage, 'members'>>(snapshotMessage),
  object<Required<SnapshotMessage>>({ ...snapshotMessage, members }),
  object<Omit<SnapshotChunk, 'members'>>(chunk),
  object<Required<SnapshotChunk>>({ ...chunk, members }),
);
