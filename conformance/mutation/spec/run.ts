/**
 * Checks the models of a specification, selects their mutants, and judges these in several threads.
 */

import { availableParallelism } from 'node:os';
import { basename, dirname, resolve } from 'node:path';
import { checkInParts, usageError, usesChanceOrClock } from '../../checker/index.ts';
import { boundsText, CHANCE_OR_CLOCK } from '../../runner/index.ts';
import { modelInputs } from '../../runner/index-node.ts';
import { counted, sumOf } from '../../support/index.ts';
import {
  answerOf,
  buildInputs,
  type PoolWorker,
  type ResultCache,
  runInPool,
  type Shard,
  shareOf,
} from '../../support/index-node.ts';
import { changedLines } from '../changes.ts';
import { type Job, undecided } from './judge.ts';
import { acceptedSurvivors } from './known.ts';
import { KINDS, type Kind, Mutants, type SpecMutant } from './mutants.ts';
import {
  type CheckedModel,
  filesOf,
  loadSetup,
  type ModelSetup,
  propertyNames,
} from './original.ts';
import type { SpecReport } from './report.ts';

export interface SpecRequest {
  readonly models: readonly ModelSetup[];
  readonly kinds?: readonly Kind[] | undefined;
  readonly modules?: readonly string[] | undefined;
  readonly only?: readonly string[] | undefined;
  readonly since?: string | undefined;
  readonly shard?: Shard | undefined;
  readonly workers?: number | undefined;
  readonly maxStates?: number | undefined;
  /** In seconds. The default depends on how long the check of the original takes. */
  readonly timeLimit?: number | undefined;
  readonly verdictsOnly?: boolean | undefined;
  readonly cache?: ResultCache | undefined;
}

/** The result of a run, or of a part of it. It is plain data. */
export interface SpecResult {
  readonly mutants: readonly SpecMutant[];
  /** The ids of the mutants of all shards. */
  readonly selected?: readonly string[];
  /** In the order of `mutants`. */
  readonly reports: readonly SpecReport[];
  readonly models: readonly {
    readonly name: string;
    readonly distinct: number;
    readonly bounds: string;
    readonly unproved?: CheckedModel['unproved'];
  }[];
  readonly properties: readonly string[];
  /** Whether the properties after the first that kills a mutant were searched for. */
  readonly hasTable: boolean;
  /** Sentences on the parts of the specification that have no mutants. */
  readonly notes: readonly string[];
  /** Why the run ended before all its searches had. */
  readonly stop?:
    | { readonly k: 'interrupted' | 'memory' }
    | { readonly k: 'time'; readonly seconds: number }
    | undefined;
}

export interface SpecWatcher {
  /** The seconds since the command started. */
  elapsed(): number;
  interrupted(): boolean;
  /** @param soFar returns the result if the run were interrupted now */
  onProgress(activity: string, soFar: () => SpecResult): void;
}

/**
 * By default, a run takes at most eight times as long as the check of the original, plus eight
 * seconds.
 */
const TIME_FACTOR = 8;
const EXTRA_SECONDS = 8;
/** Starting a thread costs about as much as deciding this many mutants of a small model. */
const MUTANTS_PER_THREAD = 10;

const NOTHING: SpecResult = {
  mutants: [],
  reports: [],
  models: [],
  properties: [],
  hasTable: false,
  notes: [],
  stop: { k: 'interrupted' },
};

/** @throws TlaError if the usage is wrong, or if a model fails without any mutation */
export async function mutateSpecification(
  request: SpecRequest,
  watcher: SpecWatcher,
): Promise<SpecResult> {
  const loaded = request.models.map((setup) => {
    const model = loadSetup(setup);
    return { setup, model, mutants: new Mutants(model, filesOf(setup.sources)) };
  });
  const all = [
    ...new Map(
      loaded.flatMap(({ mutants }) => mutants.all).map((mutant) => [mutant.id, mutant]),
    ).values(),
  ];
  const known = acceptedSurvivors(request.models[0]?.sources.cwd ?? '.', all);
  const hasLiveness = loaded.some(({ model }) => model.liveness.length > 0);
  const wanted = select(all, request);
  const relevant = wanted.filter(({ kind }) => hasLiveness || kind !== 'fairness');
  const mutants = shareOf(relevant, request.shard);
  const notes = [
    ...(relevant.length < wanted.length
      ? ['Fairness is not mutated, because no property depends on it.']
      : []),
    ...(loaded.some((one) => one.mutants.generated > 0)
      ? ['What the PlusCal translator added, such as pc, is not mutated.']
      : []),
    ...known.notes,
  ];

  const models: CheckedModel[] = [];
  for (const { setup, mutants: own } of loaded) {
    const ids = new Set(own.all.map(({ id }) => id));
    const checked = checkOriginal(setup, ids, watcher);
    if (checked === undefined) return NOTHING;
    models.push(checked);
  }

  const { cache, maxStates, verdictsOnly = false } = request;
  const inputs = cache && [
    buildInputs(cache.cwd),
    ...loaded.map(({ model, setup }) => modelInputs({ model, sources: setup.sources })),
  ];
  const options = [
    'mutate specification',
    maxStates,
    verdictsOnly,
    request.models.map(({ sources: _, ...setup }) => setup),
  ];
  const entries = new Map(
    mutants.map(({ id }) => [id, inputs && cache.entry<SpecReport>([options, id], ...inputs)]),
  );
  const reports = new Map<string, SpecReport>();
  for (const [id, entry] of entries) if (entry?.found !== undefined) reports.set(id, entry.found);
  const resultOf = (stop: SpecResult['stop']): SpecResult => ({
    mutants,
    selected: wanted.map(({ id }) => id),
    reports: mutants.map((mutant) => ({
      ...(reports.get(mutant.id) ?? undecided(mutant)),
      reason: known.reasons.get(mutant.id),
    })),
    models: loaded.map(({ setup, model }, i) => ({
      name: setup.name,
      distinct: models[i]?.distinct ?? 0,
      bounds: boundsText(model),
      unproved: models[i]?.unproved,
    })),
    properties: [...new Set(loaded.flatMap(({ model }) => propertyNames(model)))],
    hasTable: request.verdictsOnly !== true,
    notes,
    stop,
  });
  const open = mutants.filter(({ id }) => !reports.has(id));
  const stop = await judgeInThreads(open, models, request, watcher, (report) => {
    reports.set(report.id, report);
    watcher.onProgress(report.title, () => resultOf({ k: 'interrupted' }));
  });
  for (const report of open.flatMap(({ id }) => reports.get(id) ?? [])) {
    // After a stop, the other properties that a killed mutant violates may be missing.
    const isFinal =
      report.isExhaustive || (report.verdict === 'killed' && (verdictsOnly || stop === undefined));
    if (isFinal && report.verdict !== 'incomplete') entries.get(report.id)?.keep(report);
  }
  return resultOf(stop);
}

/** Applies `--kinds`, `--modules`, `--only` and `--since`. @throws TlaError `usage` */
function select(
  all: readonly SpecMutant[],
  { models, kinds = KINDS, modules, only, since }: SpecRequest,
): readonly SpecMutant[] {
  const unknown = only?.filter((id) => !all.some((mutant) => mutant.id === id)) ?? [];
  if (unknown.length > 0)
    throw usageError(`The specification has no mutant ${unknown.join(', ')}; --json lists the ids`);
  const present = [...new Set(all.map(({ module }) => module))];
  const absent = modules?.filter((name) => !present.includes(name)) ?? [];
  if (absent.length > 0)
    throw usageError(
      `There are no mutants in module ${absent.join(', ')}; there are some in: ${present.join(', ')}`,
    );
  const cwd = models[0]?.sources.cwd ?? '.';
  // Git is asked in each folder, because a library may lie outside the current folder.
  const folders = [...new Set(all.map(({ file }) => dirname(file)))];
  const changed =
    since === undefined
      ? undefined
      : new Map(folders.map((one) => [one, changedLines(resolve(cwd, one), since)]));
  return all.filter(
    ({ id, kind, module, file, line, lastLine }) =>
      (only?.includes(id) ?? (kinds.includes(kind) && (modules?.includes(module) ?? true))) &&
      (changed?.get(dirname(file))?.(basename(file), line, lastLine) ?? true),
  );
}

/** @returns undefined if the user interrupts the check @throws TlaError */
function checkOriginal(
  setup: ModelSetup,
  mutants: ReadonlySet<string>,
  watcher: SpecWatcher,
): CheckedModel | undefined {
  const started = performance.now();
  const model = loadSetup(setup);
  const parts = checkInParts(model, {
    audit: 'off',
    seed: setup.seed,
    onProgress: ({ distinct }) =>
      watcher.onProgress(
        `checking ${setup.name} without mutants: ${counted(distinct, 'state')}`,
        () => NOTHING,
      ),
  });
  for (let part = parts.next(); !watcher.interrupted(); part = parts.next()) {
    if (part.done !== true) continue;
    const { verdict, message = verdict, distinct, depth, memory, complete } = part.value;
    if (verdict !== 'ok')
      throw usageError(
        `${setup.name} must pass lockstep check before it is mutated, but it does not: ${message}`,
      );
    const earlyEnd = complete ? undefined : message;
    return {
      ...setup,
      unproved: usesChanceOrClock(model) ? CHANCE_OR_CLOCK : earlyEnd,
      distinct,
      depth,
      mutants,
      valueBytes: memory.values,
      seconds: (performance.now() - started) / 1000,
    };
  }
  return undefined;
}

async function judgeInThreads(
  mutants: readonly SpecMutant[],
  models: readonly CheckedModel[],
  { workers, maxStates, verdictsOnly = false, timeLimit }: SpecRequest,
  watcher: SpecWatcher,
  hear: (report: SpecReport) => void,
): Promise<SpecResult['stop']> {
  const checkSeconds = sumOf(models, ({ seconds }) => seconds);
  const seconds = timeLimit ?? TIME_FACTOR * checkSeconds + EXTRA_SECONDS;
  const useful =
    checkSeconds > 0.2 ? mutants.length : Math.ceil(mutants.length / MUTANTS_PER_THREAD);
  const size = Math.min(workers ?? availableParallelism(), useful);
  const jobs = Array.from(
    { length: size },
    (_, part): Job => ({
      models,
      maxStates,
      verdictsOnly,
      mutants: mutants.filter((_, n) => n % size === part),
    }),
  );
  const interrupted = (): boolean => watcher.interrupted() || watcher.elapsed() > seconds;
  const pool = { module: new URL('./judge.ts', import.meta.url), size, interrupted };
  const endings = await runInPool(
    jobs,
    pool,
    async (worker: PoolWorker<Job, SpecReport, true>, job) => {
      const ending = await worker.run(job, { onMessage: hear });
      return ending.k === 'memory' || ending.k === 'interrupted' ? ending.k : answerOf(ending);
    },
  );
  if (endings.includes('memory')) return { k: 'memory' };
  if (!endings.includes('interrupted')) return undefined;
  return watcher.interrupted() ? { k: 'interrupted' } : { k: 'time', seconds };
}
