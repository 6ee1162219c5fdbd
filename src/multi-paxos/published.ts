/** MultiPaxos: spec/multi-paxos/MultiPaxos.tla as pure functions. */
export * as actions from './all-actions.ts';
export { decode, decodeDurable } from './decode.ts';
export {
  type Invariant,
  invariants,
  type StepProperty,
  snapshotInvariants,
  stepProperties,
} from './invariants.ts';
export { protocol } from './protocol.ts';
export { type MultiPaxosEvent, step, type Taken } from './step.ts';
export { restartsTimer } from './timer.ts';
export type * from './types.ts';
