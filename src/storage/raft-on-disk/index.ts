/**
 * Raft's elections and the replication of one entry, with non-atomic disk writes:
 * spec/storage/RaftOnDisk.tla as pure functions.
 */
export * as actions from './actions.ts';
export {
  type Invariant,
  invariants,
  raftOnDisk,
  type StepProperty,
  stepProperties,
} from './model.ts';
export type {
  Content,
  Part,
  RaftOnDiskAction,
  RaftOnDiskConfig,
  RaftOnDiskState,
  Role,
  SentAck,
  SentVote,
  Server,
} from './types.ts';
