/** Builds a system from a protocol, by adding a network, crashes and restarts. */
export { initial, systemModel } from './lift.ts';
