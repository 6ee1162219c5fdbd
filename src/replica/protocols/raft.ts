/** Adapts src/raft/step.ts to the replica loop. */
import { assert, except, read, type Taken } from '../../core/index.ts';
import { changeMembers, notCaughtUp, whyNoSuccessor } from '../../core/members.ts';
import {
  Base,
  Config,
  ConfigIsCommitted,
  decode,
  decodeDurable,
  Electors,
  EntryAt,
  HasCommittedInTerm,
  IsJoint,
  LastIndex,
  LastTerm,
  Members,
  protocol,
  type RaftConfig,
  type RaftDurable,
  type RaftEvent,
  type RaftInput,
  type RaftMessage,
  type RaftState,
  restartsTimer,
  step,
} from '../../raft/index.ts';
import { matchIndexOf, nextIndexOf } from '../../raft/log.ts';
import { sharedDurable } from '../../raft/protocol.ts';
import type {
  NewVoters,
  Payload,
  Recoverable,
  ReplicaEvent,
  Role,
  Runnable,
} from '../contract/runnable.ts';

function roleOf(self: string, s: RaftState): Role {
  if (s.state === 'Leader') return 'leader';
  if (s.state !== 'Follower') return 'candidate';
  return Electors(Config(s)).includes(self) ? 'follower' : 'learner';
}

/**
 * Thesis 10.2.1: a leader may send its entries while it is still writing them
 * (RaftOnDisk!AppendEntries), on three conditions:
 *
 * - Its term and vote are on disk. Otherwise it could crash and lead the same term again with
 *   different entries.
 * - The entries that it announces as committed are on disk. A leader that is the only voter commits
 *   before it writes.
 * - No new snapshot or configuration is being written. A crash would lose it with later commits,
 *   which no order of actions explains.
 *
 * The leader handles no replies until the write is done, so it cannot count its own copy too early.
 */
function leavesEarly(m: RaftMessage, written: RaftState | undefined, s: RaftState): boolean {
  if (m.type !== 'AppendEntriesRequest' || written === undefined || Base(written) !== Base(s))
    return false;
  if (Config(written) !== Config(s)) return false;
  return (
    written.currentTerm === s.currentTerm &&
    written.votedFor === s.votedFor &&
    m.leaderCommit <= LastIndex(written)
  );
}

/**
 * Asserts the invariants of Raft.tla that concern a single server. The actions rely on them without
 * checking, and a server that violates them could make others lose committed entries.
 */
function checkState(self: string, s: RaftState): void {
  assert(
    Base(s) <= s.lastApplied && s.lastApplied <= s.commitIndex,
    'StateMachineSafety: a server has applied no more than is committed',
  );
  assert(
    s.commitIndex <= LastIndex(s),
    'StateMachineSafety: a server holds what it knows to be committed',
  );
  assert(LastTerm(s) <= s.currentTerm, 'TermsGrow: no entry is newer than the term of its server');
  assert(s.state !== 'Leader' || s.leaderId === self, 'OnlyLeadersLead: who leads follows itself');
  assert(
    s.state === 'Leader' || s.transferee === undefined,
    'StateHasItsOwn: only a leader transfers leadership',
  );
}

function checkedStep(
  c: RaftConfig,
  self: string,
  s: RaftState,
  event: RaftEvent,
): Taken<RaftState, RaftMessage, RaftInput> {
  checkState(self, s);
  return step(c, self, s, event);
}

/** Says which guard of Raft!MayReconfigure fails on a leader, if any. */
function whyNotNow(s: RaftState): string | undefined {
  if (s.transferee !== undefined) return `it is transferring leadership to ${s.transferee}`;
  if (IsJoint(Config(s)) || !ConfigIsCommitted(s))
    return 'the previous change is not committed yet';
  return HasCommittedInTerm(s) ? undefined : 'it has committed nothing in its term yet';
}

/** Says which guard of an operator's action failed. */
function whyRefused(
  self: string,
  s: RaftState,
  event: ReplicaEvent<RaftMessage> | NewVoters,
  c: RaftConfig,
): string {
  if (!('j' in event || 'voters' in event)) return 'it makes no sense';
  const { voters } = Config(s);
  const why = whyNotNow(s);
  if (event.type === 'TransferLeadership')
    return (
      (s.transferee === undefined ? whyNoSuccessor(self, voters, event.j) : why) ??
      'it makes no sense'
    );
  if (why !== undefined) return why;
  if (event.type === 'RemoveServer' && voters.includes(event.j))
    return `${event.j} is the only one with a vote`;
  const members = changeMembers(Config(s), event, c.servers);
  if (typeof members === 'string') return members;
  const behind = members.voters.find(
    (j) => !voters.includes(j) && matchIndexOf(s, j) < s.commitIndex,
  );
  return behind === undefined
    ? 'it makes no sense'
    : notCaughtUp(behind, { has: matchIndexOf(s, behind), needs: s.commitIndex });
}

/**
 * A leader repeats entries only after a rejection, so a copy is needed as soon as the first one has
 * arrived.
 */
function payload(m: RaftMessage): Payload | undefined {
  if (m.type === 'InstallSnapshotRequest')
    return { name: `${m.term} snapshot ${m.lastIncludedIndex}`, heldUntil: 'handled' };
  if (m.type !== 'AppendEntriesRequest' || m.entries.length === 0) return undefined;
  return { name: `${m.term} ${m.prevLogIndex}`, heldUntil: 'arrived' };
}

const recovery: Recoverable<RaftState> = {
  terms: (m) => {
    const type = read.peek(m, 'type');
    const term = read.index(read.peek(m, 'term'));
    const isGrant = read.peek(m, 'voteGranted') === true || type === 'TimeoutNowRequest';
    const isVote = isGrant || type === 'RequestVoteRequest' || type === 'RequestPreVoteRequest';
    const isForNextTerm =
      type === 'RequestPreVoteRequest' ||
      type === 'RequestPreVoteResponse' ||
      type === 'TimeoutNowRequest';
    return {
      term,
      election: isVote && term !== undefined ? term + Number(isForNextTerm) : undefined,
      isGrant,
    };
  },
  rank: (s) => [LastTerm(s), LastIndex(s)],
  // RaftRecovery!Forgotten. A leader never resends the entries up to matchIndex.
  forget: (s, j) =>
    matchIndexOf(s, j) === 0 ? s : { ...s, matchIndex: except(s.matchIndex, j, 0) },
};

export const raft: Runnable<RaftConfig, RaftState, RaftMessage, RaftInput, RaftDurable> = {
  name: 'raft',
  config: (initVoters, condense, servers, leases) => ({
    servers,
    initVoters,
    batching: true,
    condense,
    ...(leases && { leases }),
  }),
  // The first start is treated as a restart, so that the other servers and the trace log see no
  // difference.
  init: (c, self) => protocol.restart(c, self, protocol.durable(protocol.init(c, self))),
  restart: protocol.restart,
  durable: sharedDurable,
  act: protocol.step,
  step: checkedStep,
  newVoters: {
    step: checkedStep,
    whyRefused: (s, change, c, self) => whyRefused(self, s, change, c),
  },
  timed: step,
  checkQuorum: (c, self, s, heard) => checkedStep(c, self, s, { type: 'QuorumTimeout', heard }),
  decode,
  receiver: (m) => m.to,
  withFollowerReads: (c) => ({ ...c, followerReads: true }),
  reading: (s) => s.reading,
  readAt: (m) => (m.type === 'ReadResponse' ? { read: m.read, index: m.index } : undefined),
  leavesEarly,
  payload,
  whyRefused,
  whyUnsettled: (_, __, s) => whyNotNow(s),
  hasPreVote: true,
  // No request makes an earlier one redundant, because each carries different entries.
  replaceable: () => undefined,
  followers: (self, s) =>
    s.state !== 'Leader'
      ? []
      : Members(s)
          .filter((j) => j !== self)
          .map((j) => ({ server: j, next: nextIndexOf(s, j), match: matchIndexOf(s, j) })),
  view: (_, self, s) => ({
    role: roleOf(self, s),
    term: s.currentTerm,
    leader: s.leaderId,
    commit: s.commitIndex,
    first: Base(s) + 1,
    last: LastIndex(s),
    ...Config(s),
  }),
  value: (s, k) => {
    const entry = EntryAt(s, k);
    return entry?.type === 'value' ? entry.value : undefined;
  },
  machineAt: ({ snapshot: { lastIncludedIndex: index, machine } }) =>
    index === 0 ? undefined : { index, machine },
  snapshotPath: ['data', 'machine'],
  stored: ({ log, snapshot: { machine, ...snapshot }, ...meta }) => ({
    meta,
    snapshot,
    machine,
    first: snapshot.lastIncludedIndex + 1,
    log,
  }),
  restored: (_, { meta, snapshot, machine, first, log }) => {
    if (typeof meta !== 'object' || typeof snapshot !== 'object') return undefined;
    const durable = decodeDurable({
      votedFor: undefined,
      ...meta,
      log,
      snapshot: { ...snapshot, machine },
    });
    return durable !== undefined && first === Base(durable) + 1 ? durable : undefined;
  },
  recovery,
  restartsTimer,
};
