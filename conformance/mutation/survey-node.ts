/** Checks all generated mutants together on each model, and then checks the undecided mutants one by one. */
import type { Bound, Catalogue, Mutant } from './catalogue.ts';
import { type GeneratedMutant, generate } from './generate.ts';
import { type MutationOptions, runMutants } from './run-node.ts';
import { schemataOf } from './schemata.ts';
import { type Compiler, loadCompiler, MutationSetupError, readSources, type Sources } from './sources-node.ts';
import type { MutantReport } from './verdict.ts';

export interface Generated {
  readonly sources: Sources;
  readonly compiler: Compiler;
  readonly mutants: readonly GeneratedMutant[];
}

/** Generates all mutants of a protocol's code. @throws MutationSetupError */
export async function generateAll(root: string, catalogue: Catalogue): Promise<Generated> {
  const sources = await readSources(root, catalogue);
  const compiler = await loadCompiler();
  return { sources, compiler, mutants: generate(compiler, sources, catalogue) };
}

/** A binding and the names of the models to check it on. */
export interface Asked {
  readonly bound: Bound;
  readonly models: readonly string[];
}

interface SurveyOptions extends Omit<MutationOptions, 'models' | 'mutants' | 'sources' | 'together' | 'limits' | 'onReport'> {
  /** Checks the known survivors and equivalent mutants alone in only one model of each binding. Such checks take most of a run's time. */
  readonly trustKnown: boolean;
}

/** A single mutant is stopped after `seconds`, plus `times` the duration of all shared searches. */
const SINGLE_RUN_LIMITS = { seconds: 60, times: 4, megabytes: 3072 };

/**
 * Searches each model once with all mutants in the code. Only the `chosen` mutants get a verdict.
 * @throws MutationSetupError if the original code fails in a model
 */
export async function survey(
  catalogue: Catalogue,
  { sources, compiler, mutants }: Generated,
  chosen: (mutant: GeneratedMutant) => boolean,
  asked: readonly Asked[],
  options: SurveyOptions,
): Promise<Survey> {
  const { copy, sites, ofMemory } = schemataOf(compiler, sources, mutants);
  const known = new Findings(mutants, chosen);
  let seconds = 0;
  for (const { bound, models } of asked) {
    const runs = models.map((name): Mutant => {
      return { ...copy, id: name, title: 'the code with its mutants', why: 'No mutant is switched on.', breaks: '', control: true };
    });
    const reports = await runMutants(
      { ...catalogue, ...bound },
      {
        ...options,
        sources,
        mutants: runs,
        models: (run) => [run.id],
        together: () => ({ sites, ofMemory, alive: known.alive() }),
        onReport: (report) => known.addShared(bound, report),
      },
    );
    if (!options.signal.aborted) requireOriginalPasses(bound, reports);
    seconds += reports.reduce((sum, r) => sum + r.seconds, 0);
  }
  const limits = {
    seconds: Math.ceil(SINGLE_RUN_LIMITS.seconds + SINGLE_RUN_LIMITS.times * seconds),
    megabytes: SINGLE_RUN_LIMITS.megabytes,
  };
  // A single model of any binding may catch a mutant, so the first model of each binding is tried before the others.
  if (options.trustKnown) known.spareKnown();
  const rounds = [
    asked.map(({ bound, models }) => ({ bound, models: models.slice(0, 1) })),
    asked.map(({ bound, models }) => ({ bound, models: models.slice(1) })),
  ];
  for (const { bound, models } of rounds.flat()) {
    const open = known.open(bound, models);
    const reports = await runMutants(
      { ...catalogue, ...bound },
      { ...options, sources, limits, mutants: [...open.keys()], models: (mutant) => open.get(mutant) ?? [] },
    );
    for (const report of reports) known.addSingle(report);
  }
  return known.survey();
}

/** Throws if the original code failed, because its differences would be blamed on the mutants. */
function requireOriginalPasses({ protocol }: Bound, reports: readonly MutantReport[]): void {
  const failed = reports.find((r) => r.verdict !== 'equivalent');
  if (failed === undefined) return;
  const why = failed.message ?? failed.by ?? 'no reason is known';
  throw new MutationSetupError(
    `The original code must pass before mutants are tried, but it fails in the model ${failed.id} of ${protocol}: ${why}`,
  );
}

/** The generated mutants, grouped by whether the models reach them. */
interface Survey {
  /** The reports on mutants that some model reaches. */
  readonly judged: readonly MutantReport[];
  /** Mutants that no model reaches, although some model runs their function. */
  readonly unseen: readonly GeneratedMutant[];
  /** Mutants in functions that no model runs. The lockstep check does not cover them. */
  readonly elsewhere: readonly GeneratedMutant[];
}

/** A model, with its binding. */
interface Place {
  readonly bound: Bound;
  readonly model: string;
}

class Findings {
  private readonly mutants: readonly GeneratedMutant[];
  private readonly chosen: readonly number[];
  /** Reports by mutant number. `alone` has the mutants whose separate check was incomplete. */
  private readonly killed: Map<number, MutantReport> = new Map();
  private readonly alone: Map<number, MutantReport> = new Map();
  /** For each mutant, the models that reach it, and the models in which it must be checked alone. */
  private readonly met: Map<number, Place[]> = new Map();
  private readonly left: Map<number, Place[]> = new Map();

  /** Only the `chosen` mutants get a verdict. The other mutants show which functions the models run. */
  constructor(mutants: readonly GeneratedMutant[], chosen: (mutant: GeneratedMutant) => boolean) {
    this.mutants = mutants;
    this.chosen = mutants.flatMap((mutant, n) => (chosen(mutant) ? [n] : []));
  }

  /** Returns the numbers of the chosen mutants that no model has caught. */
  alive(): readonly number[] {
    return this.chosen.filter((n) => !this.killed.has(n));
  }

  /** Returns the mutants that must be checked alone in some of the `asked` models, each with those models. */
  open(bound: Bound, asked: readonly string[]): ReadonlyMap<Mutant, readonly string[]> {
    const entries = this.alive().flatMap((n): readonly (readonly [Mutant, readonly string[]])[] => {
      const mutant = this.mutants[n];
      const here = (this.left.get(n) ?? []).filter((place) => place.bound === bound);
      const models = here.map((place) => place.model).filter((model) => asked.includes(model));
      return mutant === undefined || models.length === 0 ? [] : [[mutant, models]];
    });
    return new Map(entries);
  }

  /** For each binding, leaves a listed mutant open only in the first model. The other open models no longer count as having checked it. */
  spareKnown(): void {
    for (const [n, places] of this.left) {
      const mutant = this.mutants[n];
      if (mutant?.control !== true && mutant?.reason === undefined) continue;
      const first = places.filter((place, k) => places.findIndex(({ bound }) => bound === place.bound) === k);
      const isSpared = (place: Place): boolean => places.includes(place) && !first.includes(place);
      const checked = this.met.get(n)?.filter((place) => !isSpared(place));
      this.left.set(n, first);
      if (checked !== undefined && checked.length > 0) this.met.set(n, checked);
    }
  }

  /** Records the results of a search with all mutants. */
  addShared(bound: Bound, { shared, id: model, states }: MutantReport): void {
    const place = { bound, model };
    for (const n of shared?.met ?? []) listAt(this.met, n).push(place);
    for (const n of shared?.open ?? []) listAt(this.left, n).push(place);
    for (const { mutant: n, by, depth } of shared?.killed ?? []) {
      const mutant = this.mutants[n];
      if (mutant === undefined || this.killed.has(n)) continue;
      const models = [nameOf(place)];
      this.killed.set(n, { ...reportOf(mutant), verdict: 'killed', by, depth, models, states });
    }
  }

  /** Records the result for a mutant that was checked alone. */
  addSingle(report: MutantReport): void {
    const n = this.mutants.findIndex((m) => m.id === report.id);
    if (report.verdict === 'killed' || report.unloadable === true) this.killed.set(n, report);
    else if (report.verdict === 'incomplete') this.alone.set(n, report);
  }

  survey(): Survey {
    const { mutants, killed, met } = this;
    const functionOf = (m: GeneratedMutant | undefined): string => `${m?.file} ${m?.within}`;
    const functions = new Set([...met.keys()].map((n) => functionOf(mutants[n])));
    const unseen = this.alive()
      .filter((n) => !met.has(n))
      .flatMap((n) => mutants[n] ?? []);
    return {
      judged: this.chosen.flatMap((n) => killed.get(n) ?? this.alone.get(n) ?? this.same(n) ?? []),
      unseen: unseen.filter((m) => functions.has(functionOf(m))),
      elsewhere: unseen.filter((m) => !functions.has(functionOf(m))),
    };
  }

  /** Returns the report on a mutant that no model caught, or `undefined` if no model reaches it. */
  private same(n: number): MutantReport | undefined {
    const mutant = this.mutants[n];
    const models = (this.met.get(n) ?? []).map(nameOf);
    if (mutant === undefined || models.length === 0) return undefined;
    const verdict = mutant.control === true ? 'equivalent' : 'survived';
    return { ...reportOf(mutant), verdict, by: `lockstep: identical (${models.join(', ')})`, depth: undefined, models, states: 0 };
  }
}

/** Returns the fields of a report that do not depend on any result. */
export function reportOf({
  id,
  title,
  control,
  reason,
}: GeneratedMutant): Omit<MutantReport, 'verdict' | 'by' | 'depth' | 'models' | 'states'> {
  const known = reason === undefined ? {} : { reason };
  return { id, title, control: control === true, violation: undefined, seconds: 0, message: undefined, ...known };
}

/** Names a model for a report, such as `reads`, or `raft/step reads` for a binding of running servers. */
function nameOf({ bound, model }: Place): string {
  return bound.protocol.includes('/step') ? `${bound.protocol} ${model}` : model;
}

function listAt<T>(lists: Map<number, T[]>, n: number): T[] {
  const known = lists.get(n) ?? [];
  lists.set(n, known);
  return known;
}
