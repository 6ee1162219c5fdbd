/** Paxos for one decision: spec/paxos/Paxos.tla as pure functions. */
export * as actions from './actions.ts';
export { decode, decodeDurable } from './decode.ts';
export {
  chosen,
  invariants,
  stepProperties,
} from './invariants.ts';
export { majorities } from './log.ts';
export { msg1a, msg1b, msg2a, msg2b } from './messages.ts';
export { paxos } from './next.ts';
export { protocol } from './protocol.ts';
export type * from './types.ts';
export { NO_BALLOT } from './types.ts';
