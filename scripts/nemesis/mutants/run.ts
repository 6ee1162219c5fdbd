/** Runs servers with each mutant of a protocol, to see whether trace validation or the clients catch it. */
import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { catalogues } from '../../../conformance/bindings/mutants.ts';
import type { Catalogue, Mutant } from '../../../conformance/mutation/catalogue.ts';
import { readSources, type Sources, writeCopy } from '../../../conformance/mutation/code/sources-node.ts';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import { digestOf } from './judge.ts';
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
const PROGRAM = fileURLToPath(new URL('one.ts', import.meta.url));
const MINUTES = 15;

function run(job: Job): Promise<Finding> {
  const options = { cwd: ROOT, timeout: MINUTES * 60_000, killSignal: 'SIGKILL', maxBuffer: 1e8 } as const;
  return new Promise((resolve, reject) => {
    execFile(process.execPath, ['--import', 'tsx', '--stack-size=3900', PROGRAM, JSON.stringify(job)], options, (error, stdout, stderr) => {
      if (error === null) return resolve(JSON.parse(stdout));
      const said = stderr.split('\n').find((line) => /^\w*Error\b/.test(line));
      reject(new Error(error.killed ? `it did not end within ${MINUTES} minutes` : (said ?? error.message)));
    });
  });
}

async function tried(sources: Sources, protocol: ProtocolName, trials: Job['trials'], mutant: Mutant): Promise<MutantReport> {
  const { id, title, control = false } = mutant;
  const copy = writeCopy(sources, mutant);
  try {
    const finding = await run({ root: ROOT, protocol, url: copy.url, trials });
    const isCaught = finding.history !== undefined || finding.logs !== undefined;
    return { id, title, control, verdict: isCaught ? 'caught' : 'not caught', finding };
  } catch (error) {
    return { id, title, control, verdict: 'failed', message: error instanceof Error ? error.message : String(error) };
  } finally {
    copy.remove();
  }
}

/** Tests the mutants in a protocol's catalogue. @throws StaleMutant, MutationSetupError */
export async function runMutants(options: MutantOptions): Promise<readonly MutantReport[]> {
  const { protocol, ids, seeds, onReport } = options;
  const catalogue = catalogues.find((c) => c.protocol === protocol);
  if (catalogue === undefined) throw new Error(`there are no mutants of ${protocol}`);
  const entry: Catalogue = { ...catalogue, entry: 'scripts/nemesis/mutants/trial.ts' };
  const sources = await readSources(ROOT, entry);
  const waiting = catalogue.mutants.filter(({ id }) => ids.length === 0 || ids.includes(id));
  if (waiting.length === 0) return [];
  const settings: Setting[] = Array.from({ length: seeds }, (_, n) => ({ seed: n + 1 }));
  if (protocol === 'raft') settings.push(...Object.keys(scenes).map((scene) => ({ seed: 1, scene })));
  const trials = settings.map((setting) => ({ ...setting, digest: digestOf(trial(protocol, setting)) }));
  const reports: MutantReport[] = [];
  const lane = async (): Promise<void> => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const report = await tried(sources, protocol, trials, mutant);
      reports.push(report);
      onReport(report);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, lane));
  return reports;
}
