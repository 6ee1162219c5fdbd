/** Paxos for one decision: spec/paxos/Paxos.tla as pure functions. */
export * as actions from './actions.ts';
export { decode, decodeDurable } from './decode.ts';
export {
  chosen,
  type Invariant,
  invariants,
  type StepProperty,
  stepProperties,
} from './invariants.ts';
export { majorities } from './log.ts';
export { paxos } from './next.ts';
export { protocol } from './protocol.ts';
export type * from './types.ts';
export { NO_BALLOT } from './types.ts';
