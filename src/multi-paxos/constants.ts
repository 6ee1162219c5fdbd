/**
 * The constants of MultiPaxos.tla that a configuration may leave out. The defaults are the settings
 * of Lockstep's servers.
 */
import { sortedSet } from '../core/collections.ts';
import { kept } from '../core/index.ts';
import type { MultiPaxosConfig } from './types.ts';

/** It also limits the uncommitted slots. Stored logs depend on it, so it must never change. */
export const ALPHA = 32;

/** `undefined` if the membership is fixed. */
export function Alpha(c: MultiPaxosConfig): number | undefined {
  return c.alpha ?? (c.voters === undefined ? undefined : ALPHA);
}

const sorted = kept((names: readonly string[]) => sortedSet(names));

/** The default is sorted, because two servers with different orders could use the same ballot. */
export function Order(c: MultiPaxosConfig): readonly string[] {
  return c.order ?? sorted(c.voters ?? c.replicas);
}

export function CheckQuorum(c: MultiPaxosConfig): boolean {
  return c.checkQuorum ?? true;
}

export function MaxEntries(c: MultiPaxosConfig): number {
  return c.maxEntries ?? 16;
}
