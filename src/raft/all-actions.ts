/** The published namespace `actions`: the core protocol and its features, without their helpers. */
export {
  AdvanceCommitIndex,
  AppendEntries,
  Apply,
  BecomeLeader,
  ClientRequest,
  HandleAppendEntriesRequest,
  HandleAppendEntriesResponse,
  HandleRequestVoteRequest,
  HandleRequestVoteResponse,
  Restart,
  Timeout,
  UpdateTerm,
} from './actions.ts';
export * from './leadership.ts';
export * from './members.ts';
export * from './reads.ts';
export * from './snapshots.ts';
