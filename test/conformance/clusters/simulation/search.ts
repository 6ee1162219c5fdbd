import { type Mix, mixOf } from '../../../../conformance/clusters/simulation/mix.ts';
import { type RunOptions, simulate } from '../../../../conformance/clusters/simulation/run.ts';
import type { Plant } from '../../../../conformance/clusters/simulation/servers.ts';
import { FAULT_KINDS } from '../../../../src/node/server/simulation/faults.ts';

/**
 * Far more seeds than any bug needs, because every change to the servers changes which seeds reveal
 * a bug.
 */
const SEEDS = 200;

const calm = mixOf(1, FAULT_KINDS);
const server = {
  ...calm.server,
  election: 300,
  heartbeat: 100,
  snapshotSize: 1000,
  gateway: { window: 10, patience: 3000, retry: 100 },
};
const base: Mix = {
  ...calm,
  server,
  machine: undefined,
  leaseReads: true,
  changes: 0,
  spares: 0,
  padding: 0,
  haste: 0,
  hasExpiry: false,
};

/** Each of these enables one family of faults in every seed, which saves runs. */
export const ELECTIONS: Mix = {
  ...base,
  pause: 600,
  messages: { hold: 0, replay: 0.4 },
  leaders: { kinds: ['depose', 're-elect'], tenure: 300 },
};
export const CRASHES: Mix = {
  ...base,
  pause: 100,
  plan: { ...calm.plan, kinds: ['crash'], gap: 600, length: 50 },
};
export const OLD_FOLDERS: Mix = {
  ...base,
  pause: 100,
  leaders: { kinds: ['depose'], tenure: 600 },
  hasOldDirectories: true,
};

export type Planted = readonly [
  name: string,
  finding: RegExp,
  plant: Plant,
  protocol: RunOptions['protocol'],
  mix: Mix,
];

/** Runs seeds until one has the finding, and returns the first lines of all findings. */
export async function search(
  ...[, finding, plant, protocol, mix]: Planted
): Promise<readonly string[]> {
  const found: string[] = [];
  for (let seed = 1; seed <= SEEDS && !found.some((text) => finding.test(text)); seed++) {
    const { violation } = await simulate({
      protocol,
      nodes: 3,
      groups: 1,
      steps: 1000,
      seed,
      plant,
      mix,
    });
    if (violation !== undefined)
      found.push(`${violation.property}: ${violation.message.split('\n')[0]}`);
  }
  return found;
}
