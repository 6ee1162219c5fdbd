/** The Raft kit tests any implementation of Raft from a binding of one node. */

export type { RaftAdapter, RaftState, RaftWorld } from './adapter.ts';
export { type RaftBinding, type RaftOptions, raftBinding } from './binding.ts';
export type { RaftDisk } from './disk.ts';
export type { RaftChange } from './nodes.ts';
export type { RaftRule } from './rules.ts';
