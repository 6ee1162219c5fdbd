import { assert, none } from '../../core/index.ts';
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
  joint,
  LastIndex,
  LastTerm,
  Members,
  protocol,
  type RaftConfig,
  type RaftDurable,
  type RaftMessage,
  type RaftState,
  type TimedInput,
  timedStep,
} from '../../raft/index.ts';
import { sharedDurable } from '../../raft/protocol.ts';

import type { NewVoters, ReplicaEvent, Role, Runnable } from '../runnable.ts';

/** Raft as the shell runs it: src/raft/step.ts, with PreVote, and with the no-op that reads and changes of membership need. */

/** So many entries one message carries at most; each is a batch of commands. */
export const MAX_ENTRIES = 64;

function roleOf(self: string, s: RaftState): Role {
  if (s.state === 'Leader') return 'leader';
  if (s.state !== 'Follower') return 'candidate';
  return Electors(Config(s)).includes(self) ? 'follower' : 'learner';
}

/** Section 5.2: whoever hears from a leader, or votes for a candidate, waits anew; and whoever stands. */
function restartsTimer(before: RaftState, after: RaftState, taken: readonly (joint.Input | TimedInput)[]): boolean {
  const votes = after.votedFor !== undefined && (after.votedFor !== before.votedFor || after.currentTerm !== before.currentTerm);
  return votes || taken.some((input) => input.type === 'Timeout' || isFromLeader(after, input));
}

function isFromLeader(s: RaftState, input: joint.Input | TimedInput): boolean {
  const isLeaders = input.type === 'HandleAppendEntriesRequest' || input.type === 'HandleInstallSnapshotRequest';
  return isLeaders && input.m.term === s.currentTerm;
}

/**
 * Ongaro's dissertation, 10.2.1: a leader sends its entries while it writes them itself (RaftOnDisk!AppendEntries). Nothing else may be on its way to the disk:
 *
 * - Its term and its vote are there already, or after a crash it could lead again in the same term, with other entries.
 * - What it says is committed is there, too. A leader that is the only voter commits at once.
 * - A new snapshot would be lost together with the commit that came after it, and no order of actions explains that.
 *
 * Until the write has ended the leader hears no answer, so that it does not count itself too early.
 */
function leavesEarly(m: RaftMessage, written: RaftState | undefined, s: RaftState): boolean {
  if (m.type !== 'AppendEntriesRequest' || written === undefined || Base(written) !== Base(s)) return false;
  return written.currentTerm === s.currentTerm && written.votedFor === s.votedFor && m.leaderCommit <= LastIndex(written);
}

/**
 * What Raft.tla says of each server by itself, and its actions rely on. A server for which that does not hold must not act: it could make others
 * lose what is committed. The core leaves this to whoever runs it, and has an answer in any state.
 */
function checkState(self: string, s: RaftState): void {
  assert(Base(s) <= s.lastApplied && s.lastApplied <= s.commitIndex, 'StateMachineSafety: a server has applied no more than is committed');
  assert(s.commitIndex <= LastIndex(s), 'StateMachineSafety: a server holds what it knows to be committed');
  assert(LastTerm(s) <= s.currentTerm, 'TermsGrow: no entry is newer than the term of its server');
  assert(s.state !== 'Leader' || s.leaderId === self, 'OnlyLeadersLead: who leads follows itself');
  assert(s.state === 'Leader' || s.transferee === undefined, 'StateHasItsOwn: only a leader hands over');
}

function step(c: RaftConfig, self: string, s: RaftState, event: joint.Event): joint.Taken {
  checkState(self, s);
  return joint.step(c, self, s, event);
}

/** The guards that all changes of membership have, in their order, as sentences. */
function whyNotNow(s: RaftState): string | undefined {
  if (s.transferee !== undefined) return `it is handing over to ${s.transferee}`;
  if (IsJoint(Config(s)) || !ConfigIsCommitted(s)) return 'the previous change is not committed yet';
  return HasCommittedInTerm(s) ? undefined : 'it has committed nothing in its term yet';
}

/** The same for several voters at once. */
function whyNotAtOnce(s: RaftState, { voters }: NewVoters): string {
  const why = whyNotNow(s);
  if (why !== undefined) return why;
  const strange = voters.find((j) => !Members(s).includes(j));
  const behind = voters.find((j) => !Config(s).voters.includes(j) && (s.matchIndex[j] ?? 0) < s.commitIndex);
  if (voters.length === 0) return 'there must be at least one voter';
  if (strange !== undefined) return `add ${strange} as a learner first`;
  return behind === undefined ? 'they are the voters already' : whyBehind(s, behind);
}

function whyBehind(s: RaftState, j: string): string {
  return `${j} has not caught up: it has ${s.matchIndex[j] ?? 0} of ${s.commitIndex} entries`;
}

/** The guards of the actions for operators, in their order, as sentences. */
function whyRefused(self: string, s: RaftState, event: ReplicaEvent<never>): string {
  if (!('j' in event)) return 'it makes no sense';
  const { type, j } = event;
  const { voters, learners } = Config(s);
  if (type === 'TransferLeadership' && s.transferee === undefined) return j === self ? `${j} leads already` : `${j} has no vote`;
  const why = whyNotNow(s);
  if (why !== undefined) return why;
  if (type === 'AddLearner') return Members(s).includes(j) ? `${j} is a member already` : `it does not know a server ${j}`;
  if (type === 'RemoveServer') return voters.includes(j) ? `${j} is the only one with a vote` : `${j} is not a member`;
  if (voters.includes(j)) return `${j} has a vote already`;
  if (!learners.includes(j)) return `add ${j} as a learner first`;
  return whyBehind(s, j);
}

export const raft: Runnable<RaftConfig, RaftState, RaftMessage, joint.Input | TimedInput, RaftDurable> = {
  name: 'raft',
  config: (initVoters, condense, servers, leases) => ({
    servers,
    initVoters,
    initLearners: [],
    preVote: true,
    noOp: true,
    pipelining: true,
    maxEntries: MAX_ENTRIES,
    condense,
    ...(leases && { leases }),
  }),
  // To others, and in a trace log, the first start is one like any other.
  init: (c, self) => protocol.restart(c, self, protocol.durable(protocol.init(c, self))),
  restart: protocol.restart,
  durable: sharedDurable,
  act: (c, self, s, input) =>
    input.type === 'LeaseRead' || input.type === 'Elapse' ? timedStep(s, input) : joint.protocol.step(c, self, s, input),
  step,
  newVoters: { step, whyRefused: whyNotAtOnce },
  timed: (_, __, state, event) => {
    const outcome = timedStep(state, event);
    // Where nothing is left to be counted down, it makes no difference that time passes.
    const isNothing = outcome === undefined || (event.type === 'Elapse' && outcome.state === state);
    return isNothing ? { state, send: none(), taken: none() } : { ...outcome, taken: [event] };
  },
  decode,
  receiver: (m) => m.to,
  readAt: (m) => (m.type === 'ReadResponse' ? { read: m.read, index: m.index } : undefined),
  leavesEarly,
  whyRefused,
  whyUnsettled: (_, __, s) => whyNotNow(s),
  hasPreVote: true,
  // Each request has entries of its own.
  replaceable: () => undefined,
  followers: (self, s) =>
    s.state !== 'Leader'
      ? []
      : Members(s).flatMap((j) => (j === self ? [] : [{ server: j, next: s.nextIndex[j] ?? 1, match: s.matchIndex[j] ?? 0 }])),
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
  machineAt: ({ snapshot: { lastIncludedIndex: index, machine } }) => (index === 0 ? undefined : { index, machine }),
  stored: ({ log, snapshot: { machine, ...snapshot }, ...meta }) => ({
    meta,
    snapshot,
    machine,
    first: snapshot.lastIncludedIndex + 1,
    log,
  }),
  restored: (_, { meta, snapshot, machine, first, log }) => {
    if (typeof meta !== 'object' || typeof snapshot !== 'object') return undefined;
    const durable = decodeDurable({ votedFor: undefined, ...meta, log, snapshot: { ...snapshot, machine } });
    return durable !== undefined && first === Base(durable) + 1 ? durable : undefined;
  },
  restartsTimer,
};
