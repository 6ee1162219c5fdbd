import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { faultLists } from '../../../conformance/bindings/mutants.ts';
import {
  readSources,
  type Sources,
  writeCopy,
} from '../../../conformance/mutation/code/sources.ts';
import type { FaultList, Mutant } from '../../../conformance/mutation/fault-list.ts';
import { answerOf, type PoolWorker, runInPool } from '../../../conformance/support/pool/pool.ts';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import { checksumOf } from './judge.ts';
import type { Finding, Job } from './one.ts';
import { scenes } from './scenes.ts';
import { type Setting, trial } from './trial.ts';

/** The verdict `failed` means that the mutant makes the servers crash or hang. */
export interface MutantReport {
  readonly id: string;
  readonly title: string;
  readonly control: boolean;
  readonly verdict: 'caught' | 'not caught' | 'failed';
  readonly finding?: Finding;
  readonly message?: string;
}

export interface MutantOptions {
  readonly protocol: ProtocolName;
  /** The mutants to run. Empty means all. */
  readonly ids: readonly string[];
  readonly seeds: number;
  readonly onReport: (report: MutantReport) => void;
}

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const MINUTES = 15;

type Worker = PoolWorker<Job, never, Finding>;

async function tried(
  worker: Worker,
  sources: Sources,
  protocol: ProtocolName,
  trials: Job['trials'],
  mutant: Mutant,
): Promise<MutantReport> {
  const { id, title, control = false } = mutant;
  const copy = writeCopy(sources, mutant);
  try {
    const deadline = performance.now() + MINUTES * 60_000;
    const limit = (): string | undefined =>
      performance.now() > deadline ? `it did not end within ${MINUTES} minutes` : undefined;
    const finding = answerOf(
      await worker.run({ root: ROOT, protocol, url: copy.url, trials }, { limit }),
    );
    const isCaught = finding.history !== undefined || finding.logs !== undefined;
    return { id, title, control, verdict: isCaught ? 'caught' : 'not caught', finding };
  } catch (error) {
    return {
      id,
      title,
      control,
      verdict: 'failed',
      message: error instanceof Error ? error.message : String(error),
    };
  } finally {
    copy.remove();
  }
}

/** Tests the mutants in a protocol's fault list. @throws StaleMutant, MutationSetupError */
export async function runMutants(options: MutantOptions): Promise<readonly MutantReport[]> {
  const { protocol, ids, seeds, onReport } = options;
  const faultList = faultLists.find((c) => c.protocol === protocol);
  if (faultList === undefined) throw new Error(`there are no mutants of ${protocol}`);
  const entry: FaultList = { ...faultList, entry: 'scripts/nemesis/mutants/trial.ts' };
  const sources = await readSources(ROOT, entry);
  const waiting = faultList.mutants.filter(({ id }) => ids.length === 0 || ids.includes(id));
  if (waiting.length === 0) return [];
  const settings: Setting[] = Array.from({ length: seeds }, (_, n) => ({ seed: n + 1 }));
  if (protocol === 'raft')
    settings.push(...Object.keys(scenes).map((scene) => ({ seed: 1, scene })));
  const trials = settings.map((setting) => ({
    ...setting,
    digest: checksumOf(trial(protocol, setting)),
  }));
  const pool = {
    module: new URL('./one.ts', import.meta.url),
    size: availableParallelism(),
    interrupted: () => false,
    processMegabytes: 4096,
  };
  return runInPool(waiting, pool, async (worker: Worker, mutant) => {
    const report = await tried(worker, sources, protocol, trials, mutant);
    onReport(report);
    return report;
  });
}
