/** The `members` namespace of earlier releases. */
export { decode } from './decode.ts';
export { multiPaxosObserver, multiPaxosStepObserver } from './history.ts';
export {
  GoOnProposing,
  HandOver,
  type MembershipRequest as Change,
  membersAfter as changed,
  Retire,
} from './members.ts';
export { delivered } from './messages.ts';
export {
  multiPaxosMembers as multiPaxos,
  multiPaxosMembersStep as multiPaxosStep,
} from './next.ts';
export { protocol } from './protocol.ts';
export {
  isFromRemovedReplica as IsFromOutside,
  type MultiPaxosEvent as Event,
  type MultiPaxosStepAction as StepAction,
  mayRunForElection as MayStand,
  plan,
  step,
  type Taken,
} from './step.ts';
export type {
  HandOverMessage,
  MembersInput,
  MultiPaxosAction as Action,
  MultiPaxosInput as Input,
  MultiPaxosMessage as Message,
} from './types.ts';
