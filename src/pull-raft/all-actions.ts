/** The published namespace `actions`: the core protocol and its features, without their helpers. */
export {
  AdvanceCommitPoint,
  BecomePrimary,
  ChooseSyncSource,
  ClientRequest,
  GetMore,
  HandleHeartbeatRequest,
  HandleHeartbeatResponse,
  HandlePullEntriesRequest,
  HandlePullEntriesResponse,
  HandleRequestVoteRequest,
  HandleRequestVoteResponse,
  HandleUpdatePositionRequest,
  Heartbeat,
  LeaveSyncSource,
  PullEntries,
  Restart,
  ReturnToSecondary,
  Rollback,
  Timeout,
  UpdatePosition,
  UpdateTerm,
  WriteFirstEntry,
} from './actions.ts';
export * from './leadership.ts';
export {
  BringConfig,
  HandleConfigRequest,
  HandleConfigResponse,
  Reconfigure,
  SendConfig,
} from './members.ts';
export { AnswerReads, ClientRead, StartReadRound } from './reads.ts';
export { InitialSync, TakeSnapshot } from './snapshots.ts';
