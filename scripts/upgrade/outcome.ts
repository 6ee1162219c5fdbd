import type { ProtocolName } from '../../src/replica/protocols/index.ts';
import type { Random } from '../../src/replica/random.ts';

/** One upgrade of one cluster. `from` and `to` are built clones. */
export interface Plan {
  readonly from: string;
  readonly to: string;
  /** The version of the library's state machine after the upgrade. */
  readonly version: number;
  readonly protocol: ProtocolName;
  readonly folder: string;
  readonly port: number;
  readonly random: Random;
}

export interface Outcome {
  readonly summary: string;
  readonly faults: readonly string[];
}

/** Milliseconds of load in each stage of the upgrade. */
export const STAGE = 2000;

export function identityFaults(ids: readonly unknown[]): readonly string[] {
  return ids.every((id) => typeof id === 'string' && id === ids[0])
    ? []
    : [`the servers have no common cluster id: ${JSON.stringify(ids)}`];
}
