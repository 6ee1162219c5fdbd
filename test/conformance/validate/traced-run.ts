/** Simulated servers that write trace logs: what `lockstep validate` is given. */
import { type RunOptions, simulate } from '../../../conformance/simulation/run.ts';

/** The lines of each server's log. */
export type Logs = ReadonlyMap<string, readonly string[]>;

/** Runs three servers of a protocol under the faults of a seed. */
export function tracedRun(options: Pick<RunOptions, 'protocol' | 'seed' | 'steps'>): Logs {
  const logs = new Map<string, string[]>();
  const { violation } = simulate({
    ...options,
    nodes: 3,
    groups: 1,
    // No trace specification allows a disk to go back.
    without: ['old-folder'],
    trace: (server, text) => {
      if (!logs.has(server)) logs.set(server, []);
      logs.get(server)?.push(...text.trimEnd().split('\n'));
    },
  });
  if (violation !== undefined) throw new Error(`seed ${options.seed}: ${violation.message}`);
  return logs;
}
