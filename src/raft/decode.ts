/**
 * Decoders for untrusted data, such as the result of `JSON.parse`. A decoder returns a copy that
 * shares nothing with its input, or `undefined` if a field is missing, unknown or invalid.
 */
import { match } from 'ts-pattern';
import { type Reader, read } from '../core/index.ts';
import { Electors } from './log.ts';
import type {
  AppendEntriesResponse,
  Configuration,
  Entry,
  Index,
  RaftDurable,
  RaftMessage,
  Snapshot,
  Term,
  VoteRequest,
} from './types.ts';

const {
  either,
  flag,
  index,
  is,
  list,
  maybe,
  name,
  names,
  object,
  omittable,
  tagged,
  text,
  where,
} = read;

/** A server cannot be both a voter and a learner. */
const configuration = where(
  either<Configuration>(
    object<Configuration>({ voters: names, learners: names }),
    object<Required<Configuration>>({ voters: names, learners: names, outgoing: names }),
  ),
  (config) => config.learners.every((j) => !Electors(config).includes(j)),
);

const entry = either<Entry>(
  object({ term: index, type: is('value'), value: text }),
  object({ term: index, type: is('noop') }),
  object({ term: index, type: is('config'), config: configuration }),
);

const entries = list(entry);
const machine = list(text);

/** Index 0 is before the first entry, so its term must be 0. */
function isPosition(at: Index, term: Term): boolean {
  return at > 0 || term === 0;
}

const snapshot = where(
  object<Snapshot>({
    lastIncludedIndex: index,
    lastIncludedTerm: index,
    config: configuration,
    machine,
  }),
  (found) => isPosition(found.lastIncludedIndex, found.lastIncludedTerm),
);

/**
 * Checks and copies the result of `protocol.durable`, either as it is or after JSON or
 * `structuredClone`. Pass the copy to `protocol.restart`. Returns `undefined` if the data is not a
 * valid durable state.
 */
export const decodeDurable: Reader<RaftDurable> = omittable(
  'votedFor',
  object<RaftDurable>({ currentTerm: index, votedFor: maybe(name), log: entries, snapshot }),
);

const voteRequest = {
  to: name,
  term: index,
  candidateId: name,
  lastLogIndex: index,
  lastLogTerm: index,
};
const voteResponse = { to: name, term: index, from: name, voteGranted: flag };

const appendEntriesResponse = {
  to: name,
  term: index,
  from: name,
  success: flag,
  prevLogIndex: index,
  matchIndex: index,
  round: index,
};

/** The two messages to which a server with leases adds a field. */
type WithLeases =
  | (VoteRequest<'RequestVoteRequest'> & { readonly permitted: true })
  | (AppendEntriesResponse & { readonly promise: number });

const messageWithLeases = tagged<WithLeases>({
  RequestVoteRequest: { permitted: is(true), ...voteRequest },
  AppendEntriesResponse: { promise: index, ...appendEntriesResponse },
});

const plainMessage = tagged<RaftMessage>({
  RequestPreVoteRequest: voteRequest,
  RequestPreVoteResponse: voteResponse,
  RequestVoteRequest: voteRequest,
  RequestVoteResponse: voteResponse,
  AppendEntriesRequest: {
    to: name,
    term: index,
    leaderId: name,
    prevLogIndex: index,
    prevLogTerm: index,
    entries,
    leaderCommit: index,
    round: index,
  },
  AppendEntriesResponse: appendEntriesResponse,
  InstallSnapshotRequest: {
    to: name,
    term: index,
    leaderId: name,
    lastIncludedIndex: index,
    lastIncludedTerm: index,
    data: object({ config: configuration, machine }),
  },
  InstallSnapshotResponse: { to: name, term: index, from: name, matchIndex: index },
  TimeoutNowRequest: { to: name, term: index, leaderId: name },
  ReadResponse: { term: is(0), read: text, index },
  ReadIndexRequest: { to: name, term: index, from: name, read: text },
  ReadIndexResponse: { to: name, term: index, from: name, read: text, index },
  SnapshotChunkRequest: {
    to: name,
    term: index,
    leaderId: name,
    lastIncludedIndex: index,
    lastIncludedTerm: index,
    config: configuration,
    offset: index,
    data: machine,
    done: flag,
  },
  SnapshotChunkResponse: {
    to: name,
    term: index,
    from: name,
    lastIncludedIndex: index,
    offset: index,
  },
});

/**
 * Checks and copies a message, either as it was sent or after JSON or `structuredClone`. Returns
 * `undefined` if the data is not a valid message.
 */
export const decode: Reader<RaftMessage> = where(
  either<RaftMessage>(plainMessage, messageWithLeases),
  (m) =>
    match(m)
      .with({ type: 'AppendEntriesRequest' }, (m) => isPosition(m.prevLogIndex, m.prevLogTerm))
      .with(
        { type: 'AppendEntriesResponse' },
        { type: 'InstallSnapshotResponse' },
        { type: 'ReadResponse' },
        () => true,
      )
      .with({ type: 'InstallSnapshotRequest' }, { type: 'SnapshotChunkRequest' }, (m) =>
        isPosition(m.lastIncludedIndex, m.lastIncludedTerm),
      )
      .with({ type: 'RequestPreVoteRequest' }, { type: 'RequestVoteRequest' }, (m) =>
        isPosition(m.lastLogIndex, m.lastLogTerm),
      )
      .with(
        { type: 'RequestPreVoteResponse' },
        { type: 'RequestVoteResponse' },
        { type: 'TimeoutNowRequest' },
        () => true,
      )
      .with(
        { type: 'ReadIndexRequest' },
        { type: 'ReadIndexResponse' },
        { type: 'SnapshotChunkResponse' },
        () => true,
      )
      .exhaustive(),
);
