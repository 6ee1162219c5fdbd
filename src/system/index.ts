/** Builds a system from a protocol, by adding a network, crashes and restarts. */
export { initial, observed, perform, restarted, systemModel } from './lift.ts';
export {
  delivered,
  duplicate,
  emptyNetwork,
  inFlight,
  lose,
  send,
} from './network.ts';
