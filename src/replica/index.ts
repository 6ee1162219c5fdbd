/**
 * Consensus without I/O: one interface to Raft, pull-based Raft and MultiPaxos, for programs with
 * their own storage and transport. See docs/library.md.
 */

export type { Role, View } from './contract/runnable.ts';
export type { Acceptance, ClusterChange, Message, Refusal } from './loop.ts';
export type { ProtocolName } from './protocols/index.ts';
export { createRawNode, type RawNode, type RawNodeOptions, type Ready } from './raw-node.ts';
