/**
 * Judges generated mutants, for `mutate` and for `review`. The original code runs first, in a copy
 * that records which mutants each model reaches. Each of those mutants is then checked alone, in a
 * copy of its own.
 */

import type { Limited } from '../../runner/index.ts';
import { INTERRUPTION } from '../../runner/index.ts';
import { sumOf } from '../../support/index.ts';
import type { FaultList, Mutant } from '../fault-list.ts';
import { type MutantReport, MutationSetupError, untriedReport } from '../verdict.ts';
import { functionOf, type GeneratedMutant, generate, type Scope } from './generate.ts';
import { type MutationOptions, runMutants } from './run.ts';
import { schemataOf } from './schemata.ts';
import { type Compiler, type Entry, loadCompiler, readSources, type Sources } from './sources.ts';

/** The code to mutate, and how it is bound. */
export interface MutatedCode extends Scope, Entry {
  /** The folder that the paths of the sources are relative to. */
  readonly root: string;
  /**
   * Whether the entry module exports the bindings. Otherwise a fault list binds its pure functions,
   * which allows shadow calls.
   */
  readonly exportsBindings: boolean;
}

/**
 * Only properties use the history variables, and the specification allows any choice of sync
 * sources.
 */
const NOT_MUTATED = /\/(history|sources)\.ts$/;

/** The code of a fault list is the folder of its entry. */
export function mutatedCodeOf(root: string, { entry }: Pick<FaultList, 'entry'>): MutatedCode {
  const folder = entry.slice(0, entry.lastIndexOf('/') + 1);
  const isMutated = (file: string): boolean => file.startsWith(folder) && !NOT_MUTATED.test(file);
  return { root, entry, isMutated, isPure: true, exportsBindings: false };
}

export interface Generated {
  readonly project: MutatedCode;
  readonly sources: Sources;
  readonly compiler: Compiler;
  readonly mutants: readonly GeneratedMutant[];
}

/** Generates all mutants of a project. @throws MutationSetupError */
export async function generateAll(project: MutatedCode): Promise<Generated> {
  const sources = await readSources(project.root, { ...project, limitsLoops: true });
  const compiler = loadCompiler();
  return { project, sources, compiler, mutants: generate(compiler, sources, project) };
}

/** A binding and the names of the models to check it on. */
export interface Asked {
  readonly protocol: string;
  readonly models: readonly string[];
  /** Reports put this before the name of a model. */
  readonly prefix: string;
  /**
   * Set for property-based tests that follow the others. They also run their generators, whose
   * mutants are no bugs. So they do not decide which functions are judged.
   */
  readonly isFollowUp?: boolean;
}

interface SurveyOptions
  extends Pick<
    MutationOptions,
    'root' | 'program' | 'signal' | 'workers' | 'pool' | 'onProgress' | 'cache' | 'choice'
  > {
  /**
   * Checks the known survivors and equivalent mutants alone in only one model of each binding. Such
   * checks take most of a run's time.
   */
  readonly trustKnown?: boolean;
  /** Skips the remaining stages once every mutant is killed. Their limits are then not listed. */
  readonly endsEarly?: boolean;
  /** Called as soon as a mutant is killed. */
  readonly onKilled?: (report: MutantReport) => void;
}

/**
 * The limits after which a mutant is undecided. Each is a number of seconds, plus a multiple of
 * what the original code needed.
 */
const DURATION = { seconds: 20, times: 5 };
const SILENCE = { seconds: 10, times: 5 };
const MEGABYTES = 3072;

/**
 * Gives each `chosen` mutant a verdict.
 * @param stages groups of models. The original code must pass all models of a group before mutants
 *   are checked alone in any of them.
 * @throws MutationSetupError if the original code fails in a model
 */
export async function survey(
  { project, sources, compiler, mutants: generated }: Generated,
  chosen: (mutant: GeneratedMutant) => boolean,
  stages: readonly (readonly Asked[])[],
  { trustKnown, endsEarly, onKilled, ...options }: SurveyOptions,
): Promise<Survey> {
  const { exportsBindings } = project;
  // Only the chosen mutants get a verdict. The others in their functions show whether the models
  // run these functions. Shadow calls need the schemata of all files, which also count loops.
  const chosenFunctions = new Set(generated.filter(chosen).map(functionOf));
  const mutants = generated.filter(
    (mutant) => !exportsBindings || chosenFunctions.has(functionOf(mutant)),
  );
  const { copy, sites, ofMemory } = schemataOf(compiler, sources, mutants, !exportsBindings);
  const all = mutants.map((mutant, number): Candidate => ({ mutant, number, met: [], left: [] }));
  const candidates = all.filter(({ mutant }) => chosen(mutant));
  const alive = (): readonly Candidate[] => candidates.filter(({ killed }) => killed === undefined);
  const common = { ...options, sources, exportsBindings };
  const originals: MutantReport[] = [];
  const limited: Limited[] = [];
  const functionsRun = (): ReadonlySet<string> =>
    new Set(all.filter(({ met }) => met.length > 0).map(({ mutant }) => functionOf(mutant)));

  const kill = (candidate: Candidate, report: MutantReport): void => {
    candidate.killed = report;
    onKilled?.(report);
  };

  const addShared = (place: Place, { shared, states }: MutantReport): void => {
    const judged = place.bound.isFollowUp ? functionsRun() : undefined;
    const among = (numbers: readonly number[] = []): readonly Candidate[] =>
      numbers
        .flatMap((n) => all[n] ?? [])
        .filter((one) => judged?.has(functionOf(one.mutant)) ?? true);
    for (const candidate of among(shared?.met)) candidate.met.push(place);
    for (const candidate of among(shared?.open)) candidate.left.push(place);
    for (const { mutant: n, by, depth } of shared?.killed ?? []) {
      const candidate = all[n];
      if (candidate === undefined || candidate.killed !== undefined) continue;
      kill(candidate, {
        ...aliveReport(candidate.mutant, by, [nameOf(place)]),
        verdict: 'killed',
        depth,
        states,
      });
    }
  };

  const addSingle = ({ prefix }: Asked, found: MutantReport): void => {
    const candidate = all.find(({ mutant }) => mutant.id === found.id);
    if (candidate === undefined) throw new Error(`internal: there is no mutant ${found.id}`);
    const report = {
      ...found,
      models: found.models.map((model) => `${prefix}${model}`),
      reason: candidate.mutant.reason,
    };
    candidate.cached ??= report.cached;
    if (report.verdict === 'killed' || report.unloadable === true) kill(candidate, report);
    else if (report.verdict === 'incomplete') candidate.undecided = report;
  };

  const runOriginal = async (bound: Asked): Promise<void> => {
    const reports = await runMutants({
      ...common,
      protocol: bound.protocol,
      // The original always runs, because its speed on this host sets the limits for the mutants.
      cache: undefined,
      mutants: bound.models.map((id) => ({
        ...copy,
        id,
        title: 'the original code',
        why: '',
        breaks: '',
        control: true,
      })),
      models: (run) => [run.id],
      together: () => ({ sites, ofMemory, alive: alive().map(({ number }) => number) }),
      onReport: (report) =>
        report.verdict === 'equivalent' && addShared({ bound, model: report.id }, report),
    });
    if (!options.signal.aborted) requireOriginalPasses(bound, reports);
    originals.push(...reports);
    limited.push(...reports.map(({ caveats = [] }) => ({ binding: bound.protocol, caveats })));
  };

  const runAlone = async (bound: Asked, asked: readonly string[]): Promise<void> => {
    const limits = {
      seconds: Math.ceil(DURATION.seconds + DURATION.times * sumOf(originals, (r) => r.seconds)),
      silence: Math.ceil(
        SILENCE.seconds + SILENCE.times * Math.max(0, ...originals.map((r) => r.silence ?? 0)),
      ),
      megabytes: MEGABYTES,
    };
    const open = new Map<Mutant, readonly string[]>();
    for (const { mutant, left } of alive()) {
      const here = left
        .filter((place) => place.bound === bound && asked.includes(place.model))
        .map(({ model }) => model);
      if (here.length > 0) open.set(mutant, here);
    }
    const models = (mutant: Mutant): readonly string[] => open.get(mutant) ?? [];
    const onReport = (report: MutantReport): void => addSingle(bound, report);
    await runMutants({
      ...common,
      protocol: bound.protocol,
      limits,
      mutants: [...open.keys()],
      models,
      onReport,
    });
  };

  for (const asked of stages) {
    if (endsEarly === true && alive().length === 0) break;
    for (const bound of asked) await runOriginal(bound);
    if (trustKnown === true) all.forEach(spareIfKnown);
    // A single model of any binding may catch a mutant, so the first model of each binding is tried
    // before the others.
    for (const bound of asked) await runAlone(bound, bound.models.slice(0, 1));
    for (const bound of asked) await runAlone(bound, bound.models.slice(1));
  }
  if (options.signal.aborted)
    return { judged: candidates.map(interruptedReport), unseen: [], elsewhere: [], limited };
  const functions = functionsRun();
  const unseen = alive().flatMap(({ mutant, met }) => (met.length === 0 ? [mutant] : []));
  return {
    judged: candidates.flatMap((one) => one.killed ?? one.undecided ?? identicalReport(one) ?? []),
    unseen: unseen.filter((mutant) => functions.has(functionOf(mutant))),
    elsewhere: unseen.filter((mutant) => !functions.has(functionOf(mutant))),
    limited,
  };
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
  /** The limits of the original code's check, in each model that ran. */
  readonly limited: readonly Limited[];
}

/** A model, with its binding. */
interface Place {
  readonly bound: Asked;
  readonly model: string;
}

/** What is known about one mutant. */
interface Candidate {
  readonly mutant: GeneratedMutant;
  readonly number: number;
  /** The models that reach it. */
  met: Place[];
  /** The models in which it must be checked alone. */
  left: Place[];
  killed?: MutantReport;
  /** The report of a separate check that was incomplete. */
  undecided?: MutantReport;
  cached?: true | undefined;
}

/**
 * For each binding, leaves a listed mutant open only in the first model. The other open models no
 * longer count as having checked it.
 */
function spareIfKnown(candidate: Candidate): void {
  const { mutant, met, left } = candidate;
  if (mutant.control !== true && mutant.reason === undefined) return;
  candidate.left = left.filter(
    (place, k) => left.findIndex(({ bound }) => bound === place.bound) === k,
  );
  const checked = met.filter((place) => !left.includes(place) || candidate.left.includes(place));
  if (checked.length > 0) candidate.met = checked;
}

/**
 * A mutant that is still alive is undecided, because a model that did not run might have reached or
 * killed it.
 */
function interruptedReport({ mutant, killed }: Candidate): MutantReport {
  return killed ?? { ...untriedReport(mutant, INTERRUPTION), reason: mutant.reason };
}

/** Returns the report on a mutant that no model caught, or `undefined` if no model reaches it. */
function identicalReport({ mutant, met, cached }: Candidate): MutantReport | undefined {
  const models = met.map(nameOf);
  return met.length === 0
    ? undefined
    : { ...aliveReport(mutant, `lockstep: identical (${models.join(', ')})`, models), cached };
}

/** The report of a mutant that has behaved like the original in these models. */
export function aliveReport(
  mutant: GeneratedMutant,
  by: string | undefined,
  models: readonly string[],
): MutantReport {
  return {
    ...untriedReport(mutant),
    reason: mutant.reason,
    verdict: mutant.control ? 'equivalent' : 'survived',
    by,
    models,
  };
}

function nameOf({ bound, model }: Place): string {
  return `${bound.prefix}${model}`;
}
