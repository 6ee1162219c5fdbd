/** The Raft kit tests any implementation of Raft from a binding of one node. */
export { type RaftBinding, type RaftOptions, raftBinding } from './binding.ts';
export type { RaftAdapter, RaftState, RaftWorld } from './in-process.ts';
export type { RaftRule } from './rules.ts';
