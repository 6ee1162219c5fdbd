/**
 * The deprecated `joint` namespace. Joint consensus is part of the main exports, so these are only
 * other names for them.
 */
export { raftObserver, raftStepObserver } from './history.ts';
export { type RaftStepAction as StepAction, raft, raftStep } from './next.ts';
export { protocol } from './protocol.ts';
export { plan, type RaftEvent as Event, step, type Taken } from './step.ts';
export type { RaftAction as Action, RaftInput as Input } from './types.ts';
