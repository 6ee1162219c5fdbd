/**
 * The constants of PullRaft.tla that a configuration may leave out. The defaults are the settings
 * of Lockstep's servers.
 */
import { none } from '../core/index.ts';
import type { PullRaftConfig, SourceChoice } from './types.ts';

export function PositionTerm(c: PullRaftConfig): boolean {
  return c.positionTerm ?? true;
}

export function SourceTermChecked(c: PullRaftConfig): boolean {
  return c.sourceTermChecked ?? false;
}

export function ReturningMembers(c: PullRaftConfig): boolean {
  return c.returningMembers ?? true;
}

export function Chaining(c: PullRaftConfig): boolean {
  return c.chaining ?? true;
}

export function DryRun(c: PullRaftConfig): boolean {
  return c.dryRun ?? true;
}

export function Cursor(c: PullRaftConfig): boolean {
  return c.cursor ?? true;
}

export function CheckQuorum(c: PullRaftConfig): boolean {
  return c.checkQuorum ?? true;
}

export function MaxEntries(c: PullRaftConfig): number {
  return c.maxEntries ?? 16;
}

/** With a shorter interval, a single late heartbeat would make a server switch its source. */
export const DEFAULT_SOURCES: SourceChoice = { preferred: none(), interval: 2 };

/** How a running server chooses among the secondaries, or `undefined` if it chooses none. */
export function sourcesOf(c: PullRaftConfig): SourceChoice | undefined {
  if (c.sources === false || !Chaining(c) || !Cursor(c)) return undefined;
  return c.sources ?? DEFAULT_SOURCES;
}
