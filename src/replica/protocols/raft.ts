import { assert, changeMembers, none, notCaughtUp, whyNoSuccessor } from '../../core/index.ts';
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

import type { NewVoters, ReplicaEvent, Role, Runnable } from '../contract/runnable.ts';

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

/** Says which guard of an operator's action failed. */
function whyRefused(self: string, s: RaftState, event: ReplicaEvent<RaftMessage> | NewVoters, c: RaftConfig): string {
  if (!('j' in event || 'voters' in event)) return 'it makes no sense';
  const { voters } = Config(s);
  const why = whyNotNow(s);
  if (event.type === 'TransferLeadership')
    return (s.transferee === undefined ? whyNoSuccessor(self, voters, event.j) : why) ?? 'it makes no sense';
  if (why !== undefined) return why;
  if (event.type === 'RemoveServer' && voters.includes(event.j)) return `${event.j} is the only one with a vote`;
  const members = changeMembers(Config(s), event, c.servers);
  if (typeof members === 'string') return members;
  const behind = members.voters.find((j) => !voters.includes(j) && (s.matchIndex[j] ?? 0) < s.commitIndex);
  return behind === undefined ? 'it makes no sense' : notCaughtUp(behind, { has: s.matchIndex[behind] ?? 0, needs: s.commitIndex });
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
  newVoters: { step, whyRefused: (s, change, c, self) => whyRefused(self, s, change, c) },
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
