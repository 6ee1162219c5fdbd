/** Raft as pure functions that follow spec/raft/Raft.tla. */
export * as actions from './all-actions.ts';
export { decode, decodeDurable } from './decode.ts';
export { extendedOf } from './extended.ts';
export {
  initHistory,
  raftExtendedObserver,
  raftExtendedStepObserver,
  raftLeaseObserver,
  raftObserver,
  raftStepObserver,
} from './history.ts';
export {
  type Invariant,
  invariants,
  leaseInvariants,
  type StepProperty,
  stepProperties,
} from './invariants.ts';
export {
  Base,
  Config,
  ConfigAt,
  ConfigIsCommitted,
  Conflict,
  Decides,
  Electors,
  EntryAt,
  HasCommittedInTerm,
  IsJoint,
  IsQuorum,
  LastIndex,
  LastTerm,
  LogOk,
  MayBeNeeded,
  Members,
  Merged,
  NoSnapshot,
  TermAt,
  UpToDate,
  Voters,
} from './log.ts';
export { delivery, isBetweenServers, sender } from './messages.ts';
export {
  type RaftExtendedAction,
  type RaftExtendedStepAction,
  type RaftLeaseAction,
  type RaftStepAction,
  raft,
  raftExtended,
  raftExtendedStep,
  raftLease,
  raftStep,
} from './next.ts';
export { progress } from './progress.ts';
export { protocol } from './protocol.ts';
export { plan, type RaftEvent, step, type Taken } from './step.ts';
export { restartsTimer } from './timer.ts';
export type * from './types.ts';
