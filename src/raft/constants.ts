/**
 * The constants of Raft.tla that a configuration may leave out. The defaults are the settings of
 * Lockstep's servers.
 */
import type { RaftConfig } from './types.ts';

export function PreVote(c: RaftConfig): boolean {
  return c.preVote ?? true;
}

export function NoOp(c: RaftConfig): boolean {
  return c.noOp ?? true;
}

export function Pipelining(c: Pick<RaftConfig, 'pipelining'>): boolean {
  return c.pipelining ?? true;
}

export function CheckQuorum(c: RaftConfig): boolean {
  return c.checkQuorum ?? true;
}

export const MAX_ENTRIES = 64;

export function MaxEntries(c: RaftConfig): number {
  return c.maxEntries ?? MAX_ENTRIES;
}
