/**
 * Guards that the proofs must depend on. A proof that passes without one of them proves less than
 * it seems to.
 */
export interface Removal {
  /** The rule that the guard enforces. */
  readonly rule: string;
  /** The module that contains the guard. */
  readonly module: string;
  readonly guard: string;
  /** The default is `TRUE`. */
  readonly replacement?: string;
  /** The lemma that must fail without the guard. */
  readonly lemma: string;
}

export const REMOVALS: Readonly<Record<string, readonly Removal[]>> = {
  MultiPaxos_proofs: [
    {
      rule: 'an acceptor keeps its promise',
      module: 'MultiPaxos',
      guard: 'm.slot = s\n        /\\ b >= maxBal[i]',
      replacement: 'm.slot = s',
      lemma: 'PromiseIsKept',
    },
    {
      rule: 'a leader adopts the highest vote',
      module: 'MultiPaxos',
      guard: 'y.bal > x.bal',
      lemma: 'HigherIsHighest',
    },
  ],
  OneChange_proofs: [
    {
      rule: 'a quorum is more than half',
      module: 'SetFacts',
      guard: '> Cardinality(all)',
      replacement: '>= Cardinality(all)',
      lemma: 'OneMore',
    },
  ],
  Paxos_proofs: [
    {
      rule: 'an acceptor keeps its promise',
      module: 'Paxos',
      guard: 'b >= maxBal[a]',
      lemma: 'InvNext',
    },
    {
      rule: 'a proposer adopts the highest vote',
      module: 'Paxos',
      guard: 'n.maxVBal <= m.maxVBal',
      lemma: 'ProposalIsSafe',
    },
  ],
  PullLog_proofs: [
    {
      rule: "a member reports an entry only in that entry's term",
      module: 'PullLog',
      guard: 'LastTerm(i) = currentTerm[i]\n',
      replacement: 'TRUE\n',
      lemma: 'ReportsAreInTerm',
    },
    {
      rule: 'a voter refuses an older log',
      module: 'PullLog',
      guard: '~ Newer(LastPosition(i), s.position)',
      lemma: 'OldEntryIsKept',
    },
    {
      rule: 'a primary commits in its own term',
      module: 'PullLog',
      guard: 'log[i][n].term = currentTerm[i]',
      lemma: 'CommitIsAcknowledged',
    },
  ],
  PullRaft_proofs: [
    {
      rule: 'a snapshot ends at the commit point',
      module: 'PullRaftInitialSync',
      guard: 'base EXCEPT ![i] = commitPoint[i].index',
      replacement: 'base EXCEPT ![i] = LastIndex(i)',
      lemma: 'BasesNext',
    },
    {
      rule: 'UpdatePosition carries the term',
      module: 'PullRaft',
      guard: 'ReportTerm(currentTerm[i])',
      replacement: '0',
      lemma: 'ReportHasTerm',
    },
    {
      rule: 'a cursor ends when its source rolls back',
      module: 'PullRaft',
      guard: 'THEN m.rollbackId = cursor[i]',
      replacement: 'THEN TRUE',
      lemma: 'BatchExtends',
    },
  ],
  RaftCommit_proofs: [
    {
      rule: 'a leader commits in its own term',
      module: 'RaftLog',
      guard: 'log[i][n].term = currentTerm[i]\n',
      replacement: 'TRUE\n',
      lemma: 'LeaderKnows',
    },
  ],
  RaftHistory_proofs: [
    {
      rule: 'a leader needs a majority of the votes',
      module: 'Raft',
      guard: '"Candidate"\n    /\\ Decides(votesGranted[i], Config(i))',
      replacement: '"Candidate"',
      lemma: 'NewLeader',
    },
  ],
  RaftLogMembers_proofs: [
    {
      rule: 'a leader commits in its own term before a change',
      module: 'RaftLogMembers',
      guard: 'TermAt(log[i], commitIndex[i]) = currentTerm[i]',
      lemma: 'ChangeIsJustified',
    },
    {
      rule: 'a change waits until the previous one is committed',
      module: 'RaftLogMembers',
      guard: 'LastConfig(log[i], Len(log[i])) <= commitIndex[i]',
      lemma: 'ChangeIsJustified',
    },
  ],
  Raft_proofs: [
    {
      rule: 'a new server knows no committed entry',
      module: 'Raft',
      guard: 'commitIndex = [i \\in Server |-> 0]',
      lemma: 'SafetyInit',
    },
  ],
  RaftSnapshots_proofs: [
    {
      rule: 'a snapshot contains only applied entries',
      module: 'Raft',
      guard: 'LET n == lastApplied[i]',
      replacement: 'LET n == LastIndex(i)',
      lemma: 'SnapshotStep',
    },
    {
      rule: 'a follower discards a log that conflicts with the snapshot',
      module: 'Raft',
      guard: 'TermAt(i, n) = m.lastIncludedTerm',
      lemma: 'InstallStep',
    },
    {
      rule: 'a server votes once per term',
      module: 'Raft',
      guard: 'votedFor[i] \\in {Nil, j}',
      lemma: 'VoteStep',
    },
    {
      rule: 'a leader commits in its own term',
      module: 'Raft',
      guard: 'TermAt(i, n) = currentTerm[i]',
      lemma: 'CommittableIs',
    },
    {
      rule: 'a follower commits only entries that it has compared',
      module: 'Raft',
      guard: 'Min2(m.leaderCommit, last)',
      replacement: 'm.leaderCommit',
      lemma: 'FollowerStep',
    },
  ],
  RaftLog_proofs: [
    {
      rule: 'a follower checks the previous term',
      module: 'RaftLog',
      guard: 'TermAt(s, m) = TermAt(r, m)',
      lemma: 'MadeOfTaken',
    },
  ],
};
