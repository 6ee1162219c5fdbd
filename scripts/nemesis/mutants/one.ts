/** The process in which one bug is tried: `run.ts` starts it. It may run without end, or use up the memory. */
import { traceSpecifications } from '../../../conformance/bindings/traces.ts';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import { digestOf, judgeTrial } from './judge.ts';
import type { Setting } from './trial.ts';

/** What the process is told. */
export interface Job {
  readonly root: string;
  readonly protocol: ProtocolName;
  /** The address of `trial.ts` as it is with the bug. */
  readonly url: string;
  /** The trials, and what each comes to without the bug. */
  readonly trials: readonly (Setting & { readonly digest: string })[];
}

/** What was found. */
export interface Finding {
  /** The trial in which the bug was seen. */
  readonly seen: Setting | undefined;
  /** So many trials were made, and in so many of them the bug made a difference. */
  readonly tried: number;
  readonly different: number;
  /** What the clients say, and why the logs are no behaviour of the specification. */
  readonly history: string | undefined;
  readonly logs: string | undefined;
}

async function find({ root, protocol, url, trials }: Job): Promise<Finding> {
  const spec = traceSpecifications[protocol];
  if (spec === undefined) throw new Error(`the logs of ${protocol} have no specification`);
  const { trial }: typeof import('./trial.ts') = await import(url);
  let different = 0;
  for (const [n, { digest, ...setting }] of trials.entries()) {
    const tried = trial(protocol, setting);
    // Where the bug made no difference at all, there is nothing to judge.
    if (digestOf(tried) === digest) continue;
    different += 1;
    const { history, logs } = judgeTrial(root, spec, tried);
    if (history !== undefined || logs !== undefined) return { seen: setting, tried: n + 1, different, history, logs };
  }
  return { seen: undefined, tried: trials.length, different, history: undefined, logs: undefined };
}

process.stdout.write(JSON.stringify(await find(JSON.parse(process.argv[2] ?? ''))));
