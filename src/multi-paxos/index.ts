/** MultiPaxos: spec/multi-paxos/MultiPaxos.tla as pure functions. */
export * as actions from './actions.ts';
export { decode, decodeDurable } from './decode.ts';
export { initHistory, multiPaxosObserver, multiPaxosStepObserver } from './history.ts';
export {
  Chosen,
  type Invariant,
  invariants,
  type StepProperty,
  snapshotInvariants,
  stepProperties,
} from './invariants.ts';
export {
  Base,
  Electorates,
  Higher,
  IsPrepareQuorum,
  IsQuorum,
  IsSettled,
  LastSlot,
  Newest,
  NoOp,
  NoVote,
  Owner,
  PlaceOf,
  Put,
  VoteAt,
  VoteOf,
  VotersAt,
} from './log.ts';
export {
  GoOnProposing,
  HandOver,
  type MembershipRequest,
  membersAfter,
  Retire,
} from './members.ts';
export { delivered, delivery, isBetweenReplicas, sender } from './messages.ts';
export {
  multiPaxos,
  multiPaxosExtended,
  multiPaxosMembers,
  multiPaxosMembersStep,
  multiPaxosSnapshots,
  multiPaxosSnapshotsStep,
  multiPaxosStep,
} from './next.ts';
export { protocol } from './protocol.ts';
export { InstallSnapshot, SendSnapshot, TakeSnapshot } from './snapshots.ts';
export {
  isFromRemovedReplica,
  type MultiPaxosEvent,
  type MultiPaxosStepAction,
  mayRunForElection,
  plan,
  step,
  type Taken,
} from './step.ts';
export { restartsTimer } from './timer.ts';
export type * from './types.ts';
