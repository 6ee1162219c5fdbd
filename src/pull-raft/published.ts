/** Pull-based Raft: spec/pull-raft/PullRaft.tla as pure functions. */
export * as actions from './all-actions.ts';
export { decode, decodeDurable } from './decode.ts';
export { type Invariant, invariants, type StepProperty, stepProperties } from './invariants.ts';
export { type Progress, progress } from './progress.ts';
export { protocol } from './protocol.ts';
export {
  type PullRaftEvent,
  type RunningMember,
  runningProtocol,
  step,
  type Taken,
} from './step.ts';
export { restartsTimer } from './timer.ts';
export type * from './types.ts';
