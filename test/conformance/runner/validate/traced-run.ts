/** Runs simulated servers to produce trace logs for `lockstep validate`. */
import { type Mix, mixOf } from '../../../../conformance/clusters/simulation/mix.ts';
import { type RunOptions, simulate } from '../../../../conformance/clusters/simulation/run.ts';
import { planOf } from '../../../../src/node/server/simulation/faults.ts';
import { CALM } from '../../../../src/node/server/simulation/network.ts';

/** The lines of each server's log. */
export type Logs = ReadonlyMap<string, readonly string[]>;

/** Runs three servers of a protocol under the faults of a seed. */
export async function tracedRun(
  options: Pick<RunOptions, 'protocol' | 'seed' | 'steps' | 'mix'> & { readonly groups?: number },
): Promise<Logs> {
  const logs = new Map<string, string[]>();
  const { violation } = await simulate({
    ...options,
    nodes: 3,
    groups: options.groups ?? 1,
    // No trace specification allows a disk to revert to an older state, or leases to differ.
    without: ['old-folder', 'empty-folder', 'mixed-leases'],
    trace: (server, text) => {
      if (!logs.has(server)) logs.set(server, []);
      logs.get(server)?.push(...text.trimEnd().split('\n'));
    },
  });
  if (violation !== undefined) throw new Error(`seed ${options.seed}: ${violation.message}`);
  return logs;
}

/**
 * Busy clients, leases, small snapshots and regular crashes, so that the logs have many kinds of
 * lines whatever the order of events.
 */
export const EVENTFUL: Partial<Mix> = {
  server: { ...mixOf(1, []).server, heartbeat: 50, election: 150, snapshotSize: 1000 },
  plan: {
    ...planOf(1),
    kinds: ['crash'],
    conditions: CALM,
    latency: [0.1, 2],
    gap: 300,
    length: 100,
  },
  leaders: { kinds: [], tenure: 0 },
  messages: { hold: 0, replay: 0 },
  ...{
    machine: undefined,
    leaseReads: true,
    pause: 100,
    padding: 0,
    changes: 0,
    spares: 0,
    operations: [],
    haste: 0,
    hasExpiry: false,
  },
};
