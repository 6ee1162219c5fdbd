import type { Random } from '../../../src/replica/random.ts';
import type { Cluster, ServerArgs } from '../cluster/cluster.ts';

/** The types of faults and of verdicts. */

export interface Fault {
  /** The name in `--faults`. */
  readonly name: string;
  /**
   * Injects the fault, logs it with `say`, and resolves when the fault is undone.
   * @throws Problem
   */
  readonly happen: (cluster: Cluster, random: Random, say: (text: string) => void) => Promise<void>;
  /** The fault needs spare servers that can replace members. */
  readonly hasSpares?: boolean;
  /** The number of servers, if the fault needs more than usual. */
  readonly servers?: number;
  /**
   * The fault would leave gaps in trace logs, so a run with it writes none. It is used only on
   * request.
   */
  readonly leavesGaps?: boolean;
  /** Returns the extra arguments that each server needs for this fault. */
  readonly args?: (server: number, protocol: string) => Partial<ServerArgs>;
}

/**
 * `safety`: a property was violated. `liveness`: the cluster did not recover. `incomplete`: the run
 * or its checks did not finish.
 */
export type RunVerdict = 'ok' | 'safety' | 'liveness' | 'incomplete';

/** From the best to the worst. */
const VERDICTS: readonly RunVerdict[] = ['ok', 'incomplete', 'liveness', 'safety'];

/** Returns the worst verdict, or `ok` if there is none. */
export function worst(verdicts: readonly RunVerdict[]): RunVerdict {
  return VERDICTS.findLast((verdict) => verdicts.includes(verdict)) ?? 'ok';
}

/**
 * The check that noticed a problem: the clients' histories, the validation of trace logs, or the
 * inspection of the servers.
 */
export type Witness = 'clients' | 'logs' | 'servers';

/** A problem that ends a run early. */
export class Problem extends Error {
  readonly verdict: Exclude<RunVerdict, 'ok'>;
  readonly by: Witness;

  constructor(verdict: Exclude<RunVerdict, 'ok'>, message: string, by: Witness = 'servers') {
    super(message);
    [this.verdict, this.by] = [verdict, by];
  }
}
