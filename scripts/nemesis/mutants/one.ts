/**
 * Tests one mutant. `run.ts` starts this as a separate process, because a mutant may hang or
 * exhaust memory.
 */
import { traceSpecifications } from '../../../conformance/bindings/traces.ts';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import { checksumOf, judgeTrial } from './judge.ts';
import type { Setting } from './trial.ts';

export interface Job {
  readonly root: string;
  readonly protocol: ProtocolName;
  /** The URL of `trial.ts` built with the mutant. */
  readonly url: string;
  /** The trials, each with its checksum on the correct code. */
  readonly trials: readonly (Setting & { readonly digest: string })[];
}

export interface Finding {
  /** The trial in which the bug was seen. */
  readonly seen: Setting | undefined;
  /** The number of trials, and how many of them the mutant changed. */
  readonly tried: number;
  readonly different: number;
  /** The errors of the linearizability check and of trace validation. */
  readonly history: string | undefined;
  readonly logs: string | undefined;
}

export async function work({ root, protocol, url, trials }: Job): Promise<Finding> {
  const spec = traceSpecifications[protocol];
  if (spec === undefined) throw new Error(`the logs of ${protocol} have no specification`);
  const { trial }: typeof import('./trial.ts') = await import(url);
  let different = 0;
  for (const [n, { digest, ...setting }] of trials.entries()) {
    const tried = trial(protocol, setting);
    // A trial that the mutant did not change needs no check.
    if (checksumOf(tried) === digest) continue;
    different += 1;
    const { history, logs } = judgeTrial(root, spec, tried);
    if (history !== undefined || logs !== undefined)
      return { seen: setting, tried: n + 1, different, history, logs };
  }
  return { seen: undefined, tried: trials.length, different, history: undefined, logs: undefined };
}
