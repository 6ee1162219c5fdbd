/**
 * Judges generated mutants, for `mutate` and for `review`. The original code runs first, in a copy that records which mutants each model
 * reaches. Each of those mutants is then checked alone, in a copy of its own.
 */

import { getOrCompute, INTERRUPTED } from '../../support/index.ts';
import type { Catalogue, Mutant } from '../catalogue.ts';
import { type MutantReport, MutationSetupError } from '../verdict.ts';
import { type GeneratedMutant, generate, type Scope } from './generate.ts';
import { type MutationOptions, runMutants } from './run-node.ts';
import { schemataOf } from './schemata.ts';
import { type Compiler, loadCompiler, readSources, type Sources } from './sources-node.ts';

/** The code to mutate, and how it is bound. */
export interface Project extends Scope {
  /** The folder that the paths of the sources are relative to. */
  readonly root: string;
  readonly entry: string;
  /** Whether the entry module exports the bindings. Otherwise a catalogue binds its pure functions, which allows shadow calls. */
  readonly exportsBindings: boolean;
}

/** Only properties use the history variables, and the specification allows any choice of sync sources. */
const NOT_MUTATED = /\/(history|sources)\.ts$/;

/** The code of a catalogue is the folder of its entry. */
export function projectOf(root: string, { entry }: Pick<Catalogue, 'entry'>): Project {
  const folder = entry.slice(0, entry.lastIndexOf('/') + 1);
  const isMutated = (file: string): boolean => file.startsWith(folder) && !NOT_MUTATED.test(file);
  return { root, entry, isMutated, isPure: true, exportsBindings: false };
}

export interface Generated {
  readonly project: Project;
  readonly sources: Sources;
  readonly compiler: Compiler;
  readonly mutants: readonly GeneratedMutant[];
}

/** Generates all mutants of a project. @throws MutationSetupError */
export async function generateAll(project: Project): Promise<Generated> {
  const sources = await readSources(project.root, project);
  const compiler = loadCompiler();
  return { project, sources, compiler, mutants: generate(compiler, sources, project) };
}

/** A binding and the names of the models to check it on. */
export interface Asked {
  readonly protocol: string;
  readonly models: readonly string[];
  /** Reports put this before the name of a model. */
  readonly prefix: string;
}

interface SurveyOptions extends Pick<MutationOptions, 'root' | 'program' | 'signal' | 'workers' | 'onProgress' | 'cache'> {
  /** Checks the known survivors and equivalent mutants alone in only one model of each binding. Such checks take most of a run's time. */
  readonly trustKnown?: boolean;
  /** Called as soon as a mutant is killed. */
  readonly onKilled?: (report: MutantReport) => void;
}

/** The limits of one mutant. Each is a number of seconds, plus a multiple of what the original code needed. */
const DURATION = { seconds: 20, times: 5 };
const SILENCE = { seconds: 2, times: 5 };
const MEGABYTES = 3072;

/**
 * Gives each `chosen` mutant a verdict.
 * @param stages groups of models. The original code must pass all models of a group before mutants are checked alone in any of them.
 * @throws MutationSetupError if the original code fails in a model
 */
export async function survey(
  { project, sources, compiler, mutants }: Generated,
  chosen: (mutant: GeneratedMutant) => boolean,
  stages: readonly (readonly Asked[])[],
  { trustKnown, onKilled, ...options }: SurveyOptions,
): Promise<Survey> {
  const { entry, exportsBindings } = project;
  const { copy, sites, ofMemory } = schemataOf(compiler, sources, mutants, !exportsBindings);
  const known = new Findings(mutants, chosen, onKilled);
  const common = { ...options, sources, exportsBindings };
  const originals: MutantReport[] = [];

  const runOriginal = async (bound: Asked): Promise<void> => {
    const runs = bound.models.map((id): Mutant => ({ ...copy, id, title: 'the original code', why: '', breaks: '', control: true }));
    const reports = await runMutants(
      { entry, protocol: bound.protocol },
      {
        ...common,
        // The original always runs, because its speed on this host sets the limits for the mutants.
        cache: undefined,
        mutants: runs,
        models: (run) => [run.id],
        together: () => ({ sites, ofMemory, alive: known.alive() }),
        onReport: (report) => report.verdict === 'equivalent' && known.addShared(bound, report),
      },
    );
    if (!options.signal.aborted) requireOriginalPasses(bound, reports);
    originals.push(...reports);
  };

  const runAlone = async (bound: Asked, models: readonly string[]): Promise<void> => {
    const limits = {
      seconds: Math.ceil(DURATION.seconds + DURATION.times * originals.reduce((sum, r) => sum + r.seconds, 0)),
      silence: Math.ceil(SILENCE.seconds + SILENCE.times * Math.max(0, ...originals.map((r) => r.silence ?? 0))),
      megabytes: MEGABYTES,
    };
    const open = known.open(bound, models);
    const onReport = (report: MutantReport): void => known.addSingle(bound, report);
    await runMutants(
      { entry, protocol: bound.protocol },
      { ...common, limits, mutants: [...open.keys()], models: (mutant) => open.get(mutant) ?? [], onReport },
    );
  };

  for (const asked of stages) {
    for (const bound of asked) await runOriginal(bound);
    if (trustKnown === true) known.spareKnown();
    // A single model of any binding may catch a mutant, so the first model of each binding is tried before the others.
    for (const bound of asked) await runAlone(bound, bound.models.slice(0, 1));
    for (const bound of asked) await runAlone(bound, bound.models.slice(1));
  }
  return options.signal.aborted ? known.interrupted() : known.survey();
}

/** Throws if the original code failed, because its differences would be blamed on the mutants. */
function requireOriginalPasses({ protocol }: Asked, reports: readonly MutantReport[]): void {
  const failed = reports.find((r) => r.verdict !== 'equivalent');
  if (failed === undefined) return;
  const why = failed.message ?? failed.by ?? 'the check compared no step';
  throw new MutationSetupError(
    `The original code must pass lockstep conform before mutants are tried, but it fails in the model ${failed.id} of ${protocol}: ${why}`,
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
  readonly bound: Asked;
  readonly model: string;
}

class Findings {
  private readonly mutants: readonly GeneratedMutant[];
  private readonly onKilled: SurveyOptions['onKilled'];
  private readonly chosen: readonly number[];
  /** Reports by mutant number. `alone` has the mutants whose separate check was incomplete. */
  private readonly killed: Map<number, MutantReport> = new Map();
  private readonly alone: Map<number, MutantReport> = new Map();
  /** For each mutant, the models that reach it, and the models in which it must be checked alone. */
  private readonly met: Map<number, Place[]> = new Map();
  private readonly left: Map<number, Place[]> = new Map();
  private readonly cached: Set<number> = new Set();

  /** Only the `chosen` mutants get a verdict. The other mutants show which functions the models run. */
  constructor(mutants: readonly GeneratedMutant[], chosen: (mutant: GeneratedMutant) => boolean, onKilled: SurveyOptions['onKilled']) {
    this.onKilled = onKilled;
    this.mutants = mutants;
    this.chosen = mutants.flatMap((mutant, n) => (chosen(mutant) ? [n] : []));
  }

  /** Returns the numbers of the chosen mutants that no model has caught. */
  alive(): readonly number[] {
    return this.chosen.filter((n) => !this.killed.has(n));
  }

  /** Returns the mutants that must be checked alone in some of the `asked` models, each with those models. */
  open(bound: Asked, asked: readonly string[]): ReadonlyMap<Mutant, readonly string[]> {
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
  addShared(bound: Asked, { shared, id: model, states }: MutantReport): void {
    const place = { bound, model };
    for (const n of shared?.met ?? []) getOrCompute(this.met, n, () => []).push(place);
    for (const n of shared?.open ?? []) getOrCompute(this.left, n, () => []).push(place);
    for (const { mutant: n, by, depth } of shared?.killed ?? []) {
      const mutant = this.mutants[n];
      if (mutant === undefined || this.killed.has(n)) continue;
      this.kill(n, { ...aliveReport(mutant, by, [nameOf(place)]), verdict: 'killed', depth, states });
    }
  }

  /** Records the result for a mutant that was checked alone. */
  addSingle({ prefix }: Asked, found: MutantReport): void {
    const n = this.mutants.findIndex((m) => m.id === found.id);
    const reason = this.mutants[n]?.reason;
    const report = { ...found, models: found.models.map((model) => `${prefix}${model}`), reason };
    if (report.cached) this.cached.add(n);
    if (report.verdict === 'killed' || report.unloadable === true) this.kill(n, report);
    else if (report.verdict === 'incomplete') this.alone.set(n, report);
  }

  private kill(n: number, report: MutantReport): void {
    this.killed.set(n, report);
    this.onKilled?.(report);
  }

  /** A mutant that is still alive is undecided, because a model that did not run might have reached or killed it. */
  interrupted(): Survey {
    const judged = this.chosen.flatMap((n): readonly MutantReport[] => {
      const mutant = this.mutants[n];
      if (mutant === undefined) return [];
      return [this.killed.get(n) ?? { ...aliveReport(mutant, undefined, []), verdict: 'incomplete', message: INTERRUPTED }];
    });
    return { judged, unseen: [], elsewhere: [] };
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
    return { ...aliveReport(mutant, `lockstep: identical (${models.join(', ')})`, models), ...(this.cached.has(n) && { cached: true }) };
  }
}

/** The report of a mutant that has behaved like the original in these models. */
export function aliveReport(mutant: GeneratedMutant, by: string | undefined, models: readonly string[]): MutantReport {
  const { id, title, control = false, reason } = mutant;
  const unmeasured = { depth: undefined, states: 0, violation: undefined, seconds: 0, message: undefined };
  return { id, title, control, reason, verdict: control ? 'equivalent' : 'survived', by, models, ...unmeasured };
}

function nameOf({ bound, model }: Place): string {
  return `${bound.prefix}${model}`;
}
