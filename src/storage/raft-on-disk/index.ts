/**
 * Raft's elections and the replication of one entry, with non-atomic disk writes:
 * spec/storage/RaftOnDisk.tla as pure functions.
 */
export * as actions from './actions.ts';
export {
  invariants,
  raftOnDisk,
  stepProperties,
} from './model.ts';
export type {
  Content,
  Part,
  RaftOnDiskAction,
  RaftOnDiskConfig,
  RaftOnDiskState,
  SentAck,
  SentVote,
  Server,
} from './types.ts';
