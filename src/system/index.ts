/** Builds a system from a protocol, by adding a network, crashes and restarts. */
export { initial, observed, perform, restart, restarted, systemModel } from './lift.ts';
export {
  delivered,
  duplicate,
  emptyNetwork,
  inFlight,
  lose,
  type NetworkKind,
  send,
} from './network.ts';
