/** Bugs that implementations of Raft had, or could have, as edits to src/raft. */

import { mapValues } from '../../../src/core/index.ts';
import {
  invariants,
  leaseInvariants,
  type ObservedRaft,
  progress,
  type RaftAction,
  stepProperties,
} from '../../../src/raft/index.ts';
import type { Plain } from '../../index.ts';
import {
  boundByModels,
  type FaultList,
  type Mutant,
  type Properties,
} from '../../mutation/index.ts';
import { raftBinding, raftConfig } from './binding.ts';
import { raftCore } from './core.ts';
import { raftExtended, raftExtendedConfig } from './extended.ts';
import { raftLease, raftLeaseConfig } from './leases.ts';
import { quorumMutants } from './mutants-check-quorum.ts';
import { extendedMutants } from './mutants-extended.ts';
import { leaseMutants } from './mutants-leases.ts';
import { memberMutants } from './mutants-members.ts';
import { snapshotMutants } from './mutants-snapshots.ts';
import { stepMutants } from './mutants-step.ts';
import {
  ccf3723,
  ccf5325,
  ccf5674,
  ccf5991,
  ccf6001,
  ccf8094,
  logCabin44,
  pySyncObj169,
  raftos26,
  xraft33,
} from './reports.ts';
import { raftStepBinding } from './step.ts';
import { boundStory, bugStory, modelStory } from './stories.ts';

const ACTIONS = 'src/raft/actions.ts';
const LOG = 'src/raft/log.ts';
const PROTOCOL = 'src/raft/protocol.ts';

/** Bugs in elections, replication and restart. */
const coreMutants: readonly Mutant[] = [
  {
    id: 'R1',
    title: 'count votes of other terms',
    why: 'A candidate counts votes from any term. A late vote for an earlier candidacy makes it a second leader in this term.',
    reports: [xraft33],
    breaks: 'ElectionSafety',
    file: ACTIONS,
    in: 'HandleRequestVoteResponse',
    guard: 'm.term !== s.currentTerm',
    story: bugStory('ElectionSafety'),
    model: 'terms',
  },
  {
    id: 'R2',
    title: 'count messages, not voters',
    why: 'The candidate counts responses, so a vote that the network delivers twice counts twice. With three voters, one vote is enough anyway, so it takes four to see the bug.',
    breaks: 'ElectionSafety',
    file: ACTIONS,
    in: 'HandleRequestVoteResponse',
    find: 'update(s, { votesGranted: insert(s.votesGranted, m.from) })',
    replace: '{ ...s, votesGranted: [...s.votesGranted, m.from] }',
    also: [
      {
        file: ACTIONS,
        in: 'BecomeLeader',
        guard: 's.votesGranted',
        condition: '2 * s.votesGranted.length <= Config(s).voters.length',
      },
    ],
    story: modelStory('four'),
    model: 'four',
  },
  {
    id: 'R3',
    title: 'a majority is half of the voters, or more',
    why: 'With an even number of voters, one half counts as a majority, and the other half may elect another leader.',
    breaks: 'ElectionSafety',
    file: LOG,
    in: 'IsQuorum',
    find: '2 * count > voters.length',
    replace: '2 * count >= voters.length',
    model: 'pair',
    story: bugStory('HalfIsQuorum'),
  },
  {
    id: 'R4',
    title: 'the vote is taken back within a term',
    why: 'A server that starts to follow a leader clears its vote, and may vote for another candidate in the same term.',
    reports: [ccf8094],
    breaks: 'ElectionSafety',
    file: ACTIONS,
    in: 'HandleAppendEntriesRequest',
    find: 'none()',
    replace: 'none(), votedFor: undefined',
    story: bugStory('VoteTakenBack'),
  },
  {
    id: 'R5',
    title: 'votedFor not durable',
    why: 'The vote is not on the disk. After a crash, the server votes again in the same term.',
    breaks: 'ElectionSafety',
    file: PROTOCOL,
    in: 'sharedDurable',
    find: 's.votedFor',
    replace: 'undefined',
    story: bugStory('VolatileVote'),
  },
  {
    id: 'R6',
    title: 'currentTerm not durable',
    why: 'The term is not on the disk. After a crash, the server starts at 0, and takes part in past terms.',
    breaks: 'MonotonicTerm',
    file: PROTOCOL,
    in: 'sharedDurable',
    find: 's.currentTerm',
    replace: '0',
  },
  {
    id: 'R7',
    title: 'votedFor kept across a new term',
    why: 'A server that adopts a higher term keeps its old vote. Once the voters have voted for different servers, nobody is ever elected again. With two servers, one election is enough: in no state of that model does the second term have a leader.',
    breaks: 'EveryTermCanHaveALeader',
    file: ACTIONS,
    in: 'UpdateTerm',
    find: 'currentTerm: t, votedFor: undefined',
    replace: 'currentTerm: t',
    story: modelStory('pair'),
  },
  {
    id: 'R8',
    title: 'no up-to-date check',
    why: 'A server votes for the first candidate that asks, and may elect a leader that lacks committed entries.',
    breaks: 'LeaderCompleteness',
    file: LOG,
    in: 'UpToDate',
    find: 'if (lastLogTerm > LastTerm(s)) return true; return lastLogTerm === LastTerm(s) && lastLogIndex >= LastIndex(s);',
    replace: 'return true;',
    story: bugStory('NoUpToDateCheck'),
  },
  {
    id: 'R9',
    title: 'the length is compared before the last term',
    why: 'The longer log wins, and the last term only breaks ties. So a long log of an old term beats one with later committed entries.',
    breaks: 'LeaderCompleteness',
    file: LOG,
    in: 'UpToDate',
    find: 'if (lastLogTerm > LastTerm(s)) return true; return lastLogTerm === LastTerm(s) && lastLogIndex >= LastIndex(s);',
    replace:
      'if (lastLogIndex > LastIndex(s)) return true;\n  return lastLogIndex === LastIndex(s) && lastLogTerm >= LastTerm(s);',
    model: 'terms',
    story: bugStory('LeaderCompleteness'),
  },
  {
    id: 'R10',
    title: "commitIndex sent as the candidate's last index",
    why: 'A candidate sends its commit index as the end of its log. Voters compare that with their whole logs, so nobody is wrongly elected, and LeaderCompleteness holds. But the servers with the most entries are refused, perhaps for ever.',
    breaks: 'VoteIsGiven',
    file: 'src/raft/messages.ts',
    in: 'voteRequest',
    find: 'LastIndex(s)',
    replace: 's.commitIndex',
  },
  {
    id: 'R11',
    title: 'PreVote raises the term',
    why: 'A server that only asks whether it would be elected already raises its term. So a server that was cut off deposes the leader when it returns.',
    breaks: 'TermNeedsMajority',
    file: ACTIONS,
    in: 'Timeout',
    find: 'leaderId: undefined',
    replace: 'leaderId: undefined, currentTerm: s.currentTerm + 1',
    model: 'refused',
  },
  {
    id: 'R12',
    title: 'a leader grants PreVote',
    why: 'A leader encourages another server to run against it, although its followers hear from it.',
    breaks: 'LeaderIsNotDeposed',
    file: 'src/raft/leadership.ts',
    in: 'HandleRequestPreVoteRequest',
    find: 's.leaderId === undefined',
    replace: "(s.leaderId === undefined || s.state === 'Leader')",
    model: 'refused',
  },
  // https://github.com/hashicorp/raft/issues/666 reports this missing check, but its authors
  // withdrew the claim that it is unsafe there.
  {
    id: 'R13',
    title: "the term of a heartbeat's response ignored",
    why: 'A follower in a later term refuses, but the old leader checks only the round of reads, not the term, and counts the contact as a confirmation. So it answers reads after it was deposed.',
    breaks: 'ReadsAreLinearizable',
    file: ACTIONS,
    in: 'HandleAppendEntriesResponse',
    guard: 'm.term !== s.currentTerm',
    also: [
      {
        file: ACTIONS,
        in: 'HandleAppendEntriesRequest',
        find: 'false, m.prevLogIndex, 0, 0)',
        replace: 'false, m.prevLogIndex, 0, m.round)',
      },
    ],
    story: boundStory('contact'),
  },
  {
    id: 'R14',
    title: 'a candidate ignores AppendEntries of its own term',
    why: 'A candidate that lost the election keeps waiting for votes, and the leader of its term cannot reach it.',
    breaks: 'CandidateYields',
    file: ACTIONS,
    in: 'HandleAppendEntriesRequest',
    guard: 'm.term > s.currentTerm',
    condition: "m.term > s.currentTerm || (m.term === s.currentTerm && s.state === 'Candidate')",
    model: 'rivals',
  },
  {
    id: 'R15',
    title: 'TimeoutNow accepted in any state and term',
    why: 'A server starts an election without PreVote, even if the sender is no longer leader, or the server is leader itself.',
    breaks: 'TermNeedsMajority',
    file: 'src/raft/leadership.ts',
    in: 'HandleTimeoutNowRequest',
    guard: 'm.term !== s.currentTerm',
    also: [
      {
        file: 'src/raft/leadership.ts',
        in: 'HandleTimeoutNowRequest',
        guard: "s.state !== 'Follower'",
      },
    ],
    story: boundStory('handover'),
    model: 'transfer_rival',
  },
  {
    id: 'R16',
    title: 'commit an entry of an older term by counting',
    why: 'An entry of an older term counts as committed once a majority holds it, but a later leader may still replace it (Figure 8).',
    reports: [logCabin44, pySyncObj169, ccf5674],
    breaks: 'LeaderCompleteness',
    file: LOG,
    in: 'Committable',
    guard: 'TermAt(s, n) === s.currentTerm',
    condition: 'Decides(Agree(i, s, n), Config(s))',
    model: 'small',
    story: bugStory('Figure8'),
  },
  {
    id: 'R17',
    title: 'truncate at prevIndex without a conflict',
    why: 'The follower always removes what follows the new entries. The message may be an old one, and acknowledged entries are lost.',
    reports: [raftos26, ccf5991],
    breaks: 'CommittedIsDurable',
    file: LOG,
    in: 'Merged',
    guard: 'm.entries.length',
    model: 'small',
    story: bugStory('TruncateWithoutConflict'),
  },
  {
    id: 'R18',
    title: 'truncate on an empty AppendEntries',
    why: 'Only a message without entries removes what follows, so a late heartbeat removes acknowledged entries.',
    breaks: 'CommittedIsDurable',
    file: LOG,
    in: 'Merged',
    guard: 'm.entries.length',
    condition:
      'm.entries.length > 0 && !Conflict(s, m) && m.prevLogIndex + m.entries.length <= LastIndex(s)',
    model: 'small',
    story: bugStory('HeartbeatTruncates'),
  },
  {
    id: 'R19',
    title: 'match prevIndex but not prevTerm',
    why: 'The entry before the new ones must exist, but may be another one. So logs can differ below entries that they share.',
    breaks: 'LogMatching',
    file: LOG,
    in: 'LogOk',
    find: 'TermAt(s, m.prevLogIndex) === m.prevLogTerm',
    replace: 'm.prevLogIndex <= LastIndex(s)',
    model: 'terms',
    story: bugStory('PrevTermUnchecked'),
  },
  {
    id: 'R20',
    title: 'prevIndex = 0 appended blindly',
    why: 'Entries from the first index on are appended without checking the log, so a duplicated message is appended twice.',
    breaks: 'LogMatching',
    file: LOG,
    in: 'Merged',
    find: '!Conflict(s, m)',
    replace: 'm.prevLogIndex === 0) return s.log.concat(m.entries);\n  if (!Conflict(s, m)',
    model: 'small',
    story: bugStory('LogMatching'),
  },
  {
    id: 'R21',
    title: 'acknowledge the own last index',
    why: 'A follower acknowledges its whole log, not just what the message confirms. So the leader counts entries that it does not have.',
    reports: [ccf6001],
    breaks: 'CommittedIsDurable',
    file: ACTIONS,
    in: 'HandleAppendEntriesRequest',
    find: 'true, 0, last, m.round);',
    replace: 'true, 0, Base(s) + log.length, m.round);',
    model: 'small',
    story: bugStory('AckOwnLastIndex'),
  },
  {
    id: 'R22',
    title: "a rejection's hint stored as matchIndex",
    why: 'A rejection says where the logs may match, and the leader takes that for a confirmed match.',
    reports: [ccf5325],
    breaks: 'BelievesWhatWasConfirmed',
    file: ACTIONS,
    in: 'HandleAppendEntriesResponse',
    find: 'if (m.success) {',
    replace: 'next.matchIndex[j] = Math.max(matchIndexOf(s, j), m.matchIndex); if (m.success) {',
    model: 'terms',
  },
  {
    id: 'R23',
    title: 'matchIndex may fall',
    why: 'A late reply moves matchIndex back.',
    breaks: 'MonotonicMatchIndex',
    file: ACTIONS,
    in: 'HandleAppendEntriesResponse',
    find: 'Math.max(matchIndexOf(s, j), m.matchIndex)',
    replace: 'm.matchIndex',
    model: 'small',
  },
  {
    id: 'R24',
    title: 'nextIndex may fall to matchIndex, and below',
    why: 'A rejection moves nextIndex to its hint, even if the leader knows better by now: it arrives a second time, after the entries were sent again and acknowledged.',
    breaks: 'NextIndexAboveMatchIndex',
    file: ACTIONS,
    in: 'HandleAppendEntriesResponse',
    find: 'Math.max(m.matchIndex, matchIndexOf(s, j))',
    replace: 'm.matchIndex',
    model: 'small',
  },
  {
    id: 'R25',
    title: 'a stale rejection lowers nextIndex',
    why: 'Every rejection lowers nextIndex by one, even a repeated one. So the leader never gets further with that follower.',
    reports: [ccf3723],
    breaks: 'RejectionMovesOn',
    file: ACTIONS,
    in: 'HandleAppendEntriesResponse',
    find: 'IsBehind(c, s, j, m.prevLogIndex)',
    replace: 'true',
    also: [
      {
        file: ACTIONS,
        in: 'HandleAppendEntriesResponse',
        find: 'Math.max(m.matchIndex, matchIndexOf(s, j)) + 1',
        replace: 'nextIndexOf(s, j) - 1',
      },
    ],
    model: 'small',
  },
  {
    id: 'R26',
    title: 'commitIndex = leaderCommit, without the last new entry',
    why: "The follower adopts the leader's commit index beyond what the message confirms, where its own entries may differ.",
    breaks: 'StateMachineSafety',
    file: ACTIONS,
    in: 'HandleAppendEntriesRequest',
    find: 'Math.min(m.leaderCommit, last)',
    replace: 'm.leaderCommit',
    model: 'batches',
  },
  {
    id: 'R27',
    title: 'commitIndex may fall',
    why: 'An old message moves the commit index back to what the leader knew then.',
    breaks: 'MonotonicCommitIndex',
    file: ACTIONS,
    in: 'HandleAppendEntriesRequest',
    find: 'Math.max(s.commitIndex, Math.min(m.leaderCommit, last))',
    replace: 'Math.min(m.leaderCommit, last)',
    model: 'small',
  },
  {
    id: 'R28',
    title: 'the commit scan stops at the first entry of an older term',
    why: 'The leader searches for entries to commit from the bottom, and gives up at one of an older term. So it never commits its own entries above, which would commit that one, too.',
    breaks: 'CommitsWhatItCan',
    file: LOG,
    in: 'Committable',
    find: 'for (let n = LastIndex(s); n > Math.max(s.commitIndex, Base(s)); n--) { if (TermAt(s, n) === s.currentTerm && Decides(Agree(i, s, n), Config(s))) return n; } return undefined;',
    replace: `let found: Index | undefined;
  for (let n = s.commitIndex + 1; n <= LastIndex(s) && TermAt(s, n) === s.currentTerm; n++) {
    if (Decides(Agree(i, s, n), Config(s))) found = n;
  }
  return found;`,
    model: 'pair',
  },
  {
    id: 'R29',
    title: 'matchIndex survives re-election',
    why: 'A deposed leader keeps what it knew about the others, and counts it when it leads again. By then they may have truncated those entries.',
    breaks: 'BelievesWhatWasConfirmed',
    file: ACTIONS,
    in: 'UpdateTerm',
    find: 'StopLeading(c)',
    replace: 'StopLeading(c),\n    matchIndex: s.matchIndex',
    also: [
      { file: ACTIONS, in: 'BecomeLeader', find: 'forEveryServer(c, 0)', replace: 's.matchIndex' },
    ],
    model: 'pair',
    story: modelStory('terms'),
  },
  {
    id: 'R30',
    title: 'AppendEntries of a lower term accepted',
    why: 'The leader of a past term still writes into the logs of servers that have elected another one.',
    breaks: 'CommittedIsDurable',
    file: ACTIONS,
    in: 'HandleAppendEntriesRequest',
    guard: 'm.term < s.currentTerm',
    condition: 'm.term < 0',
    story: bugStory('OldTermAccepted'),
  },
  {
    id: 'R31',
    title: 'a leader truncates its own log',
    why: "A refused leader truncates its own log to where it may match the follower's, instead of only lowering nextIndex.",
    breaks: 'LeaderAppendOnly',
    file: ACTIONS,
    in: 'HandleAppendEntriesResponse',
    find: 'if (m.success) {',
    replace:
      'if (!m.success) next.log = s.log.slice(0, Math.max(0, m.matchIndex - Base(s))); if (m.success) {',
    model: 'small',
  },
  {
    id: 'R32',
    title: 'no no-op at the start of a term',
    why: 'Without client requests, a new leader has no entry of its own term, so it can commit nothing, answer no read and change no membership. In a model without requests, nothing is ever committed.',
    breaks: 'NewLeaderCommits',
    file: ACTIONS,
    in: 'BecomeLeader',
    find: "NoOp(c) ? append(s.log, { term: s.currentTerm, type: 'noop' }) : s.log",
    replace: 's.log',
    model: 'pair',
    story: modelStory('membership'),
  },
  {
    id: 'R33',
    title: 'apply past commitIndex',
    why: 'An entry is applied as soon as it is in the log, where another leader may still replace it.',
    breaks: 'StateMachineSafety',
    file: ACTIONS,
    in: 'Apply',
    guard: 's.lastApplied >= s.commitIndex',
    condition: 's.lastApplied >= LastIndex(s)',
    model: 'small',
  },
  {
    id: 'R42',
    title: 'a wiped server reuses its id',
    why: 'A server that lost its disk returns under its old name, without its votes and the entries that it acknowledged.',
    breaks: 'LeaderCompleteness',
    file: PROTOCOL,
    in: 'restart',
    find: 'actions.Restart(c, d)',
    replace: 'init(c)',
    story: bugStory('WipedServer'),
  },
  {
    id: 'R44',
    title: 'every AppendEntries is sent twice',
    why: 'The leader sends each request twice. The network may duplicate any message, so this is no bug, and the check must not report one.',
    breaks: 'nothing',
    file: ACTIONS,
    in: 'AppendEntries',
    find: '[request]',
    replace: '[request, { ...request }]',
    model: 'small',
    control: true,
  },
  {
    id: 'R47',
    title: 'matchIndex = nextIndex - 1',
    why: 'Sent entries count as held once any answer arrives. That is true while a leader waits for each answer. With requests in flight, it commits entries that nobody else has.',
    breaks: 'CommittedIsDurable',
    file: ACTIONS,
    in: 'HandleAppendEntriesResponse',
    find: 'Math.max(matchIndexOf(s, j), m.matchIndex)',
    replace: 'Math.max(nextIndexOf(s, j), m.matchIndex + 1) - 1',
    model: 'pipelined',
  },
  {
    id: 'R52',
    title: "an empty request commits the follower's whole log",
    why: "A request without entries confirms the log only up to prevLogIndex. The follower's later entries may differ from the leader's.",
    breaks: 'StateMachineSafety',
    file: ACTIONS,
    in: 'HandleAppendEntriesRequest',
    find: 'Math.min(m.leaderCommit, last)',
    replace: 'Math.min(m.leaderCommit, m.entries.length === 0 ? LastIndex(s) : last)',
    model: 'competing',
  },
  {
    id: 'R53',
    title: 'a pipelining leader sends the wrong commands',
    why: 'The leader takes entries from matchIndex on, but labels them with nextIndex. The follower stores a command twice.',
    breaks: 'LogMatching',
    file: ACTIONS,
    in: 'AppendEntries',
    find: 'first - Base(s) - 1',
    replace: '(IsPipelined(c, s, j) ? matchIndexOf(s, j) : first - 1) - Base(s)',
    model: 'values',
  },
  {
    id: 'R54',
    title: 'entries inside the snapshot count as a conflict',
    why: 'A late request that starts before the snapshot makes the follower drop the entries after it, which it has acknowledged.',
    breaks: 'CommittedIsDurable',
    file: LOG,
    in: 'Conflict',
    find: 'Base(s) < n && n <= LastIndex(s) && TermAt(s, n) !== entry.term',
    replace: 'n <= LastIndex(s) && (n < Base(s) || TermAt(s, n) !== entry.term)',
    model: 'behind',
  },
];

type Code = typeof import('../../../src/raft/index.ts');

/** The properties of Raft.tla and src/raft/progress.ts, for a model with these constants. */
export function raftProperties(
  constant: (name: string) => Plain,
): Properties<ObservedRaft, RaftAction> {
  const c = raftConfig(constant);
  return {
    states: mapValues({ ...invariants, ...progress.states }, (holds) => (s) => holds(c, s)),
    steps: mapValues({ ...stepProperties, ...progress.steps }, (holds) => (s, t) => holds(c, s, t)),
    enabled: mapValues(progress.enabled, (holds) => (s, enabled) => holds(c, s, enabled)),
    reachable: mapValues(progress.reachable, (holds) => (s) => holds(c, s)),
  };
}

const core = boundByModels('raft', (own?: Code) => raftBinding(raftCore, own), {
  limits: { states: 50_000, walks: 300, steps: 40 },
  properties: raftProperties,
});

/**
 * Running servers. Only the comparison with the specification judges their mutants, because the
 * properties describe single actions.
 */
const step = boundByModels('raft/step', (own?: Code) => raftStepBinding(raftCore, own));

/** Servers with leases. */
const lease = boundByModels('raft/lease', (own?: Code) => raftBinding(raftLease, own), {
  limits: { states: 10_000, walks: 0, steps: 0 },
  properties: (constant) => {
    const c = raftLeaseConfig(constant);
    return {
      states: {
        ...mapValues(invariants, (holds) => (s: ObservedRaft) => holds(c, s)),
        ...leaseInvariants,
      },
      steps: {},
    };
  },
});

/** Servers with follower reads, chunks and retained entries. */
const extended = boundByModels('raft/extended', (own?: Code) => raftBinding(raftExtended, own), {
  limits: { states: 10_000, walks: 0, steps: 0 },
  properties: (constant) => {
    const c = raftExtendedConfig(constant);
    // These two invariants reject the new messages.
    const { TypeOK: _, ResponsesHaveRequests: __, ...others } = invariants;
    return { states: mapValues(others, (holds) => (s: ObservedRaft) => holds(c, s)), steps: {} };
  },
});
const extendedStep = boundByModels('raft/extended-step', (own?: Code) =>
  raftStepBinding(raftExtended, own),
);

/** The mutants R1 to R56 of Raft, of which R44 is the control. */
export const raftMutants: FaultList = {
  ...core,
  entry: 'src/raft/index.ts',
  mutants: [...coreMutants, ...snapshotMutants, ...memberMutants, ...quorumMutants].sort((a, b) =>
    a.id.localeCompare(b.id, 'en', { numeric: true }),
  ),
  others: [step, lease, extended, extendedStep],
};

/** The mutants R57 to R59 of running servers, of which R59 is the control. */
export const raftStepMutants: FaultList = {
  ...step,
  entry: 'src/raft/index.ts',
  mutants: stepMutants,
  beside: 'raft',
};

/** The mutants L1 to L11 of Raft with leases, of which L9 is the control. */
export const raftLeaseMutants: FaultList = {
  ...lease,
  entry: 'src/raft/index.ts',
  mutants: leaseMutants,
  beside: 'raft',
};

/**
 * The mutants E1 to E11 of follower reads, chunks and retained entries, of which E11 is the
 * control.
 */
export const raftExtendedMutants: FaultList = {
  ...extended,
  entry: 'src/raft/index.ts',
  mutants: extendedMutants,
  beside: 'raft',
};
