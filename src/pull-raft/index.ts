/** Pull-based Raft: spec/pull-raft/PullRaft.tla as pure functions. */

export * as actions from './all-actions.ts';
export * as arbiters from './arbiters.ts';
export { decode, decodeDurable } from './decode.ts';
export { initHistory, pullRaftObserver, pullRaftStepObserver } from './history.ts';
export { type Invariant, invariants, type StepProperty, stepProperties } from './invariants.ts';
export {
  Agrees,
  Appended,
  Base,
  ConfigOf,
  EntryAt,
  HasCommittedInTerm,
  IsQuorum,
  LastIndex,
  LastOf,
  LastPosition,
  LastTerm,
  MaxPosition,
  MinPosition,
  Newer,
  NoPosition,
  NoPositions,
  Positions,
  Useless,
  Writable,
} from './log.ts';
export { ConfigIsHeld, LogIsHeld } from './members.ts';
export { inputs, isBetweenMembers } from './messages.ts';
export {
  type CoreAction,
  type CoreEvent,
  pullRaft,
  pullRaftMembers,
  pullRaftMembersStep,
  pullRaftSnapshots,
  pullRaftSnapshotsStep,
  pullRaftStep,
  type SnapshotsEvent,
} from './next.ts';
export { progress } from './progress.ts';
export { protocol } from './protocol.ts';
export * as reconfig from './reconfig.ts';
export {
  isChange,
  nextMembers,
  type PullRaftEvent,
  type PullRaftStepAction,
  plan,
  type RunningMember,
  runningProtocol,
  step,
  type Taken,
  whyNotNow,
  whyRefused,
} from './step.ts';
export { restartsTimer } from './timer.ts';
export type * from './types.ts';
