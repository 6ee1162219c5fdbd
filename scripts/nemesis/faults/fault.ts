import type { Random } from '../../../src/replica/random.ts';
import type { Cluster, ServerArgs } from '../cluster/cluster.ts';

/** What a fault is, and what a run ends with. */

export interface Fault {
  /** As `--faults` has it. */
  readonly name: string;
  /** Does it and says so, and ends when everything is as it was. @throws Problem */
  readonly happen: (cluster: Cluster, random: Random, say: (text: string) => void) => Promise<void>;
  /** Other servers may take the place of those that there are. */
  readonly hasSpares?: boolean;
  /** So many servers it needs, where that is more than others do. */
  readonly servers?: number;
  /** It leaves gaps in trace logs: there are none then, and it happens only where it is asked for. */
  readonly leavesGaps?: boolean;
  /** What each server is started with where this can happen to it. */
  readonly args?: (server: number, protocol: string) => Partial<ServerArgs>;
}

/** `safety`: something happened that must not. `liveness`: the cluster did not come back. `incomplete`: not all was done or judged. */
export type RunVerdict = 'ok' | 'safety' | 'liveness' | 'incomplete';

/** From the best to the worst. */
const VERDICTS: readonly RunVerdict[] = ['ok', 'incomplete', 'liveness', 'safety'];

/** The worst of several verdicts; of none: `ok`. */
export function worst(verdicts: readonly RunVerdict[]): RunVerdict {
  return VERDICTS.findLast((verdict) => verdicts.includes(verdict)) ?? 'ok';
}

/** Who noticed: the clients, by what they were told; the specification, by the servers' trace logs; or whoever looked at the servers. */
export type Witness = 'clients' | 'logs' | 'servers';

/** Why a run ends before its end. */
export class Problem extends Error {
  readonly verdict: Exclude<RunVerdict, 'ok'>;
  readonly by: Witness;

  constructor(verdict: Exclude<RunVerdict, 'ok'>, message: string, by: Witness = 'servers') {
    super(message);
    [this.verdict, this.by] = [verdict, by];
  }
}
