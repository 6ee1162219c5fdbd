/** The `snapshots` namespace of earlier releases. */
export { decode } from './decode.ts';
export { multiPaxosObserver, multiPaxosStepObserver, remember } from './history.ts';
export { snapshotInvariants as invariants } from './invariants.ts';
export { delivered } from './messages.ts';
export {
  multiPaxosSnapshots as multiPaxos,
  multiPaxosSnapshotsStep as multiPaxosStep,
} from './next.ts';
export { protocol } from './protocol.ts';
export * from './snapshots.ts';
export {
  type MultiPaxosEvent as Event,
  type MultiPaxosStepAction as StepAction,
  plan,
  step,
  type Taken,
} from './step.ts';
export type {
  MultiPaxosAction as Action,
  MultiPaxosInput as Input,
  MultiPaxosMessage as Message,
  ObservedMultiPaxos as ObservedSnapshots,
  SnapshotInput,
  SnapshotMessage,
} from './types.ts';
