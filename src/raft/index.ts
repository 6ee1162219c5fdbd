/** Raft as pure functions that follow spec/raft/Raft.tla. */
import { Elapse, LeaseRead } from './leases.ts';
import type { RaftAction, RaftInput, RaftOutcome, RaftState, TimedInput } from './types.ts';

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
export type * from './types.ts';

// Names from earlier releases.

/**
 * @deprecated Use `protocol`, `step`, `raft` and the other exports of the same names, which include
 *   joint consensus.
 */
export * as joint from './aliases.ts';

/** @deprecated Use `RaftInput`. */
export type Beside = RaftInput;

/** @deprecated Use `RaftInput`. */
export type JointInput = Extract<RaftInput, { readonly type: 'ChangeVoters' | 'LeaveJoint' }>;

/** @deprecated Use `RaftAction`. */
export type JointAction = Extract<RaftAction, JointInput>;

/** @deprecated Use `protocol.step`. */
export function timedStep(s: RaftState, input: TimedInput): RaftOutcome {
  return 'r' in input ? LeaseRead(s, input.r) : Elapse(s, input.d);
}
