/** Explores one model in both versions, and finds the steps that differ. Jobs and results are plain data, because this runs in a thread. */

import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Tagged } from '../../../src/core/index.ts';
import {
  buildModel,
  type Config,
  checkModel,
  Heap,
  KeptProgram,
  loadModule,
  type Model,
  type ModuleReader,
  parseConfig,
  type Source,
  withoutProperties,
} from '../../checker/index.ts';
import { makeModel } from '../../engines/index-node.ts';
import { endOf, type StateLink, stepDifference } from '../../explorer/index.ts';
import { conformLive } from '../../mutation/index-node.ts';
import {
  type AnyBinding,
  actionText,
  type Divergence,
  type DivergenceDocument,
  divergenceDocument,
  finished,
  initialPairs,
  LiveModel,
  type LockstepProgress,
  type LockstepResult,
  lockstep,
  reportModel,
  Sides,
  titleOf,
  uncheckedProperties,
} from '../../runner/index.ts';
import {
  bindingsIn,
  findModule,
  findSpec,
  importBindings,
  isChild,
  isLive,
  modelsOf,
  NO_PROPERTIES,
  readsData,
  startedBinding,
} from '../../runner/index-node.ts';
import { messageOf, oneLine, stopwatch } from '../../support/index.ts';
import { isFile, type JobContext } from '../../support/index-node.ts';
import { differenceOf, type ShownExample, shownExample, shownInitial, wayTo } from './examples-node.ts';
import {
  actionOf,
  type Change,
  CodeSide,
  compareGraphs,
  type ExploreOptions,
  explore,
  type Graph,
  identityOf,
  Labels,
  partsOfStep,
  SpecSide,
} from './graph.ts';
import { type LinkedModel, reviewLink, type Target } from './links-node.ts';
import type { Ready } from './versions-node.ts';
import { sharedInput, startWatching, type Watched } from './watch-node.ts';

export interface ModelJob extends LinkedModel {
  readonly cwd: string;
  readonly before: Ready['loaded'];
  readonly after: Ready['loaded'];
  /** The title, such as `raft/step`. */
  readonly binding: string;
  /** The parts that may differ between the versions. `checks` are the properties and the bounds. */
  readonly compares: { readonly code: boolean; readonly spec: boolean; readonly checks: boolean };
  /** Undefined for Lockstep's own protocols, which read no files. */
  readonly watched: Watched | undefined;
  /** The reason why equal steps would not show that the code is unchanged, if that is known in advance. */
  readonly doubt: string | undefined;
  /** The folder in which a child process runs the new version. Undefined if that version is not checked out. */
  readonly checkedOut: string | undefined;
  readonly maxStates: number;
  /** The deadline, in milliseconds since 1970. */
  readonly until: number;
}

/** Steps of one action that changed in the same way in one model. */
export interface ModelChange extends Omit<Change, 'nearest'> {
  /** `both` means that code and specification agree in each version, so both changed alike. */
  readonly side: 'code' | 'specification' | 'both';
  readonly example: ShownExample;
  /** Opens the state before the step in the explorer. */
  readonly link: StateLink | undefined;
}

export interface ModelReview {
  /** For example, `raft/small`. */
  readonly name: string;
  readonly binding: string;
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  /** Whether all reachable states were explored. */
  readonly complete: boolean;
  readonly changes: readonly ModelChange[];
  /** Identifies the steps of each version's code, for a comparison with another thread. */
  readonly digests: { readonly before?: string | undefined; readonly after?: string | undefined };
  /** The actions that the version under review takes. */
  readonly taken: readonly string[];
  /** A property that the new specification violates. It is only checked if the specification's steps, properties or bounds have changed. */
  readonly violated?: Violated | undefined;
  /** The properties that were left to `lockstep check`, if the others were checked. */
  readonly notChecked?: readonly string[] | undefined;
  /** Warnings about that check's configuration. */
  readonly warnings?: readonly string[] | undefined;
  /** The number of states in which the new code and the new specification differ. */
  readonly refuted: number;
  /** The first such difference, unless one of `changes` already shows it. */
  readonly difference?: (DivergenceDocument & { readonly link: StateLink | undefined }) | undefined;
  readonly seconds: number;
  /** The reason why the model was not compared. */
  readonly unread?: string | undefined;
  /** The reason why a change of the code could not be looked for, or not in all states. */
  readonly leftOut?: string | undefined;
  /** The reason why the code may have states that the comparison did not tell apart. */
  readonly unproved?: string | undefined;
  /** False if only a sample of the orders of sets, maps and object keys was explored. */
  readonly hasAllOrders?: boolean;
}

/** A violated property, and a shortest path to the violation. */
export interface Violated {
  readonly property: string;
  readonly path: readonly string[];
  /** Opens the violating state in the explorer. */
  readonly link: StateLink | undefined;
}

/** The review of a model in which nothing was compared. */
export function emptyReview(name: string, binding: string): ModelReview {
  const counts = { states: 0, transitions: 0, depth: 0, refuted: 0, seconds: 0 };
  return { name, binding, ...counts, complete: false, changes: [], digests: {}, taken: [] };
}

/** Compares two versions in one model, in a thread. @throws TlaError if the new version cannot be loaded */
export async function work(job: ModelJob, { progress, isStopped }: JobContext<number>): Promise<ModelReview> {
  const seconds = stopwatch();
  if (job.watched !== undefined) await startWatching();
  const [before, after] = [await bindingOf(job.before, job), await bindingOf(job.after, job)];
  const bound = after?.models.find(({ name }) => name === job.model);
  if (after === undefined || bound === undefined) throw new Error(`internal: there is no model ${job.binding}/${job.model}`);
  const name = `${job.binding}/${job.model}`;
  const nothing = emptyReview(name, job.binding);
  const unread = (why: string): ModelReview => ({ ...nothing, seconds: seconds(), unread: why });
  const onProgress = (states: number): boolean => {
    progress(() => states);
    return Date.now() <= job.until && !isStopped();
  };
  if (!onProgress(0)) return unread('the time limit was reached');
  if (before === undefined) return unread('the binding is new');
  try {
    const config = join(dirname(after.spec), bound.config);
    const both = boundAlike(job, before, after, bound.config);
    for (const { model } of both) if (readsData(model.module)) model.run.outside = (await newModel(job, after, config)).run.outside;
    const found = { ...nothing, ...(await new Versions(job, ...both, onProgress).compare()) };
    const isChecked = job.compares.checks || found.changes.some(({ side }) => side !== 'code');
    const maxStates = Math.max(MIN_STATE_LIMIT, MAX_GROWTH * found.states);
    const { violated, unchecked, ...gaps } = isChecked ? await checkProperties(job, after, config, maxStates, onProgress) : {};
    const leftOut = found.leftOut ?? job.doubt ?? (job.watched && (await sharedInput(job.watched))) ?? unchecked;
    return { ...found, ...gaps, violated, leftOut, complete: found.complete && leftOut === undefined, seconds: seconds() };
  } catch (error) {
    if (error instanceof OldVersionError) return unread(`the earlier version does not run: ${error.message}`);
    throw error;
  }
}

/** Loads the new model with its properties. As in `conform`, the paths of data files start at the current folder. */
async function newModel({ after: { home }, cwd }: ModelJob, { spec }: AnyBinding, config: string): Promise<Model> {
  const files = findSpec(home, spec, { config });
  return (await makeModel(cwd, files.spec, files.config, files.read)).model;
}

/** Finds the first invariant or action property that the specification violates. Liveness is left to `lockstep check`. */
async function checkProperties(
  job: ModelJob,
  binding: AnyBinding,
  config: string,
  maxStates: number,
  onProgress: (states: number) => boolean,
): Promise<{ readonly violated?: Violated; readonly unchecked?: string } & Pick<ModelReview, 'notChecked' | 'warnings'>> {
  const model = await newModel(job, binding, config);
  const { heap } = model;
  const { verdict, property, trace } = checkModel(
    { ...model, liveness: [], postconditions: [] },
    { checkDeadlock: false, maxStates, onProgress: ({ distinct }) => void onProgress(distinct) },
  );
  if (verdict === 'ok')
    return {
      warnings: model.warnings,
      notChecked: uncheckedProperties({ ...withoutProperties(model), assumes: [], liveness: model.liveness }).notChecked,
    };
  if (verdict !== 'safety') return { unchecked: `the check of the properties ended with the verdict "${verdict}"; run lockstep check` };
  const path = (trace?.states ?? []).flatMap(({ action }) => (action === undefined ? [] : oneLine(actionText(heap, action))));
  const way = (trace?.states ?? []).map(({ values }) => values);
  const program = KeptProgram.ofValues(withoutProperties(model));
  return {
    violated: { property: property ?? '', path, link: reviewLink(job, { binding, program, find: (machine) => endOf(machine, way) }) },
  };
}

/** The old version cannot be loaded or run with the current engine and bounds. */
class OldVersionError extends Error {}

function blameOldVersion(error: unknown): never {
  throw new OldVersionError(messageOf(error));
}

/** The binding of a job in one version. If the model has its own module, that becomes the binding's specification. */
async function bindingOf({ url }: Ready['loaded'], job: ModelJob): Promise<AnyBinding | undefined> {
  const bindings = bindingsIn(await importBindings('', fileURLToPath(url))).filter((binding) => titleOf(binding) === job.binding);
  const found = modelsOf({ bindings, root: '' }).find(({ model }) => model.name === job.model);
  return found === undefined ? bindings[0] : { ...found.binding, spec: found.model.spec ?? found.binding.spec };
}

/** Thrown to end a search when the time is up. */
class TimeUp extends Error {}

/** A specification and its configuration. */
interface ModelTexts {
  readonly root: Source;
  readonly read: ModuleReader;
  readonly config: Config;
}

function boundOf(binding: AnyBinding, { root, read, config }: ModelTexts, heap: Heap): Bound {
  const model = buildModel(loadModule(root, read), config, heap);
  return { binding, model, program: KeptProgram.ofValues(withoutProperties(model)) };
}

/**
 * Builds both versions with the new bounds, or with the old bounds if the old specification cannot use the new ones.
 * @throws TlaError if the new version cannot be loaded
 * @throws OldVersionError
 */
function boundAlike(job: ModelJob, before: AnyBinding, after: AnyBinding, config: string): readonly [before: Bound, after: Bound] {
  const heap = new Heap();
  const now = textsOf(job.after.home, after.spec, join(dirname(after.spec), config));
  const made = (old: ModelTexts, own: ModelTexts): readonly [Bound, Bound] => [boundOf(before, old, heap), boundOf(after, own, heap)];
  // An error in the new version is thrown here, so that it is not blamed on the old version.
  boundOf(after, now, new Heap());
  const known = before.models.find(({ name }) => name === job.model) ?? { config };
  const old = inOldVersion(() => textsOf(job.before.home, before.spec, join(dirname(before.spec), known.config)));
  const today = { ...now.config, ...constantsOf(now.config, old), ...behaviourOf(old.config) };
  // A root module that declares no variables only adds bounds, so it can also extend the old specification.
  const isFrame = loadModule(now.root, now.read).variables.every(({ loc }) => loc.source.path !== now.root.path);
  const ways: readonly (() => readonly [Bound, Bound])[] = [
    () => made({ ...old, config: today }, now),
    ...(isFrame ? [() => made({ ...old, root: now.root, config: today }, now)] : []),
    () => made(old, { ...now, config: { ...old.config, ...constantsOf(old.config, now), ...behaviourOf(now.config) } }),
  ];
  return inOldVersion(...ways);
}

/** Returns the result of the first function that succeeds. @throws OldVersionError with the first error, if all fail */
function inOldVersion<T>(...attempts: readonly (() => T)[]): T {
  const errors: unknown[] = [];
  for (const attempt of attempts) {
    try {
      return attempt();
    } catch (error) {
      errors.push(error);
    }
  }
  return blameOldVersion(errors[0]);
}

function textsOf(home: string, spec: string, config: string): ModelTexts {
  const { spec: root, read } = findModule(home, spec, {});
  const source = isFile(home, config) ? findSpec(home, spec, { config }).config : { path: config, text: '' };
  return { root, read, config: { ...parseConfig(source), ...NO_PROPERTIES } };
}

/** Each version keeps its own initial states and steps, because these are not bounds. */
function behaviourOf({ specification, init, next }: Config): Partial<Config> {
  return (specification ?? next) === undefined ? {} : { specification, init, next };
}

/** The constants of a configuration, plus the constants that only the other version sets. */
function constantsOf({ assignments, replacements }: Config, other: ModelTexts): Pick<Config, 'assignments' | 'replacements'> {
  const known = new Set([...assignments, ...replacements].map(({ name }) => name));
  const isNew = ({ name }: { readonly name: string }): boolean => !known.has(name);
  return {
    assignments: [...assignments, ...other.config.assignments.filter(isNew)],
    replacements: [...replacements, ...other.config.replacements.filter(isNew)],
  };
}

/** The binding and the model of one version. */
interface Bound {
  readonly binding: AnyBinding;
  readonly model: Model;
  readonly program: KeptProgram;
  /** The variables that a live system has reported. */
  reported?: ReadonlySet<string>;
}

/** The new version is explored up to `MAX_GROWTH` the states of the old one, but at least up to `MIN_STATE_LIMIT` states. */
const MIN_STATE_LIMIT = 10_000;
const MAX_GROWTH = 5;

const ONLY_NEW = 'the code runs in a child process, so only its new version was compared with the specification, and no mutants were tried';

const ORDER_MATTERS =
  "the code's steps depend on the order of sets, maps or object keys, and the versions were compared along only some paths";

type GraphPair = readonly [side: ModelChange['side'], before: Graph, after: Graph];

/** Explores two versions of one model. They share a heap, so that equal values have the same id. */
class Versions {
  private readonly labels: Labels = new Labels();
  private readonly job: ModelJob;
  private readonly before: Bound;
  private readonly after: Bound;
  private readonly onProgress: (states: number) => boolean;
  /** The limit on states. It shrinks once the old version is explored, because the new version may have infinitely many states. */
  private limit: number;
  /** The variables that both versions have. */
  private readonly variables: readonly string[];

  constructor(job: ModelJob, before: Bound, after: Bound, onProgress: (states: number) => boolean) {
    this.limit = job.maxStates;
    this.job = job;
    this.before = before;
    this.after = after;
    this.onProgress = onProgress;
    this.variables = namesOf(after.model).filter((name) => namesOf(before.model).includes(name));
  }

  async compare(): Promise<Partial<ModelReview> & Pick<ModelReview, 'states' | 'changes'>> {
    const { job, after } = this;
    if (isChild(after.binding) && job.checkedOut === undefined) return this.withoutCode();
    const startsApart = await this.withSides(after, async (sides) => 'divergence' in initialPairs(sides));
    const { own, pairs } = await this.explored(startsApart);
    const changes = pairs.flatMap((pair) => this.changesIn(pair, startsApart));
    const found = (own?.refuted.size ?? 0) + Number(startsApart);
    // The test of a live system's key may find a difference that the search has missed.
    const isNeeded = (found > 0 || isLive(after.binding)) && !changes.some((change) => change.refuted > 0);
    const checked = isNeeded ? await this.conform() : undefined;
    const divergence = checked?.divergence;
    const isCut = isNeeded && (checked === undefined || checked.verdict === 'incomplete');
    const graphs = [...(own === undefined ? [] : [own]), ...pairs.flatMap(([, ...both]) => both)];
    const isChildChanged = job.compares.code && [this.before, after].some(({ binding }) => isChild(binding));
    return {
      ...(own && { transitions: own.transitions, depth: own.depth, taken: this.taken(own) }),
      states: own?.count ?? 0,
      complete: own !== undefined && !isChildChanged && !isCut && graphs.every((graph) => graph.complete),
      changes,
      digests: { before: this.digest(pairs.find(([side]) => side !== 'specification')?.[1]), after: this.digest(own) },
      refuted: Math.max(found, Number(divergence !== undefined)),
      difference: divergence && { ...divergenceDocument(after.model, divergence, undefined), link: this.divergenceLink(divergence) },
      leftOut:
        (isCut ? checked?.message : checked?.live?.pending) ??
        graphs.find((graph) => graph.stopped !== undefined)?.stopped ??
        (isChildChanged ? ONLY_NEW : this.unreported()),
      unproved: checked?.live?.unproved ?? (graphs.some(({ sameness }) => sameness.formMatters) ? ORDER_MATTERS : undefined),
      hasAllOrders: graphs.every(({ sameness }) => sameness.hasAllForms),
    };
  }

  /** The specification supplies any variable that `read` leaves out, so the steps stay the same when the binding drops a variable. */
  private unreported(): string | undefined {
    const [old, now] = [this.before.reported, this.after.reported];
    const dropped = this.variables.filter((name) => old?.has(name) !== false && now?.has(name) === false);
    const isKnown = old !== undefined || !isLive(this.before.binding);
    return isKnown && dropped.length > 0 ? `the binding no longer reads ${dropped.join(', ')} from the code` : undefined;
  }

  /** Compares only the specifications. */
  private async withoutCode(): Promise<Pick<ModelReview, 'states' | 'changes' | 'unread'>> {
    const unread = 'a child process runs only in the working tree, so check out the version under review';
    if (!this.job.compares.spec) return { states: 0, changes: [], unread };
    const old = await this.specification(this.before).catch(blameOldVersion);
    this.limitBy(old);
    const now = await this.specification(this.after);
    return { states: now.count, changes: this.changesIn(['specification', old, now], false), unread };
  }

  private changesIn(pair: GraphPair, startsApart: boolean): readonly ModelChange[] {
    const [side, before, after] = pair;
    const { changes: found, initial } = compareGraphs(before, after, this.labels);
    const shown = { heap: this.after.model.heap, variables: this.variables };
    const steps = found.map((one): ModelChange => {
      const { nearest, ...change } = one;
      const example = shownExample(shown, this.labels, after, nearest);
      return { side, ...change, example, link: this.changeLink(pair, one, example) };
    });
    if (initial === undefined) return steps;
    const example = shownInitial(shown, initial);
    const refuted = Number(startsApart && side === 'code');
    return [{ side, action: example.step, kind: 'elsewhere', steps: 1, refuted, example, link: undefined }, ...steps];
  }

  /**
   * Explores the graphs, and pairs them for comparison. The old version comes first, because its size limits the new one. `own` is undefined if a
   * live system starts in a wrong state.
   */
  private async explored(startsApart: boolean): Promise<{ readonly own: Graph | undefined; readonly pairs: readonly GraphPair[] }> {
    const { before, after } = this;
    const { spec } = this.job.compares;
    const bindings = [before.binding, after.binding];
    const isStuck = startsApart && isLive(after.binding);
    const code = this.job.compares.code && !isStuck && !bindings.some(isChild);
    // A live system may leave out choices of its specification, so it does not show all changes of the specification.
    const isSame = bindings.every((binding) => binding.relation !== 'refines' && !isLive(binding));
    const old = code ? await this.code(before, spec && isSame).catch(blameOldVersion) : undefined;
    const oldSpec = (): Promise<Graph> => this.specification(before).catch(blameOldVersion);
    const said = spec && (!isSame || old?.refuted.size !== 0) ? await oldSpec() : undefined;
    this.limitBy(old, said);
    const own = isStuck ? undefined : await this.code(after, true);
    const pairs: GraphPair[] = [];
    if (old !== undefined && own !== undefined) {
      // If code and specification agree in both versions, one comparison covers both sides.
      if (spec && isSame && old.refuted.size === 0 && own.refuted.size === 0 && !startsApart) return { own, pairs: [['both', old, own]] };
      pairs.push(['code', old, own]);
    }
    if (spec) pairs.push(['specification', said ?? (await oldSpec()), await this.specification(after)]);
    return { own, pairs };
  }

  private limitBy(...old: readonly (Graph | undefined)[]): void {
    this.limit = Math.min(this.limit, Math.max(MIN_STATE_LIMIT, ...old.map((graph) => MAX_GROWTH * (graph?.count ?? 0))));
  }

  private taken({ steps }: Graph): readonly string[] {
    const labels = new Set(steps.flatMap((some) => some?.map((step) => partsOfStep(step).label) ?? []));
    return [...new Set([...labels].map((label) => actionOf(this.labels.texts[label] ?? '')))];
  }

  /** Uses the numbers of the states, because the ids of values and labels differ between threads. */
  private digest(graph: Graph | undefined): string | undefined {
    if (graph === undefined || this.job.watched === undefined) return undefined;
    const numbers = new Map(graph.states.map((state, n) => [state, n]));
    const hash = createHash('sha256');
    for (const steps of graph.steps) {
      const texts = steps?.map(partsOfStep).map(({ label, to }) => `${this.labels.texts[label]} ${numbers.get(to)}`);
      hash.update(`${texts?.sort()}\n`);
    }
    return hash.digest('hex');
  }

  private code(version: Bound, isHeld: boolean): Promise<Graph> {
    const { binding, model } = version;
    const isCompared = isHeld || isLive(binding);
    const hasRaces = isLive(binding) && binding.live.hasRaces;
    return this.withSides(version, (sides) =>
      explore(model.heap, new CodeSide(sides, this.labels, isCompared, hasRaces), this.options(model)),
    );
  }

  /** Sets up both sides of a version. A live system is started, and closed afterwards. */
  private withSides<T>(version: Bound, use: <S, A extends Tagged>(sides: Sides<S, A>) => Promise<T>): Promise<T> {
    const { binding } = version;
    return version.program.run(async (program) => {
      if (!isLive(binding)) return binding.open((typed) => use(new Sides(program, typed)));
      const live = new LiveModel(program, binding.live, { root: this.root(), detectsGrowth: true });
      try {
        await finished(live.prepare([]));
        const result = await use(new Sides(program, startedBinding(binding, live)));
        version.reported = new Set(live.globals.flatMap(({ locals }) => locals.flatMap(({ seen }) => Object.keys(seen.variables))));
        return result;
      } finally {
        live.close();
      }
    });
  }

  private root(): string {
    return this.job.checkedOut ?? this.job.after.home;
  }

  private specification({ model, program: kept }: Bound): Promise<Graph> {
    return kept.run((program) => explore(model.heap, new SpecSide(program, this.labels), this.options(model)));
  }

  /** A link to the state before a changed step. */
  private changeLink([side, before, after]: GraphPair, { kind, nearest }: Change, example: ShownExample): StateLink | undefined {
    const target = (version: Bound, graph: Graph, to: number): Target => {
      const identity = identityOf(version.model.heap, this.options(version.model).variables);
      return { ...version, find: (machine) => wayTo(machine, graph, to, identity) };
    };
    const { from, label } = nearest;
    const old = target(this.before, before, before.states.indexOf(after.states[from] ?? -1));
    const difference = differenceOf(side, kind, after.refuted.get(from)?.has(label) === true, example);
    return reviewLink(this.job, target(this.after, after, from), old, difference);
  }

  /** A link to the state in which the new code and the new specification differ. */
  private divergenceLink(divergence: Divergence): StateLink | undefined {
    const way = divergence.path.map(({ values }) => values);
    const target = (version: Bound): Target => ({ ...version, find: (machine) => endOf(machine, way) });
    const difference = stepDifference(reportModel(this.after.model), divergence);
    return difference && reviewLink(this.job, target(this.after), target(this.before), difference);
  }

  private options(model: Model): ExploreOptions {
    const names = namesOf(model);
    return { variables: this.variables.map((name) => names.indexOf(name)), maxStates: this.limit, onProgress: this.onProgress };
  }

  /** Compares the new code with the new specification, as `conform` does. Returns undefined if the time runs out. */
  private async conform(): Promise<LockstepResult | undefined> {
    const { binding, program: kept } = this.after;
    const maxStates = 2 * this.limit;
    if (!isLive(binding)) return kept.run((program) => binding.open((typed) => lockstep(program, typed, { maxStates })));
    const onProgress = ({ states }: LockstepProgress): void => {
      if (!this.onProgress(states)) throw new TimeUp();
    };
    return kept
      .run((program) => conformLive(program, binding, this.root(), { maxStates, onProgress }))
      .catch((error: unknown) => {
        if (error instanceof TimeUp) return undefined;
        throw error;
      });
  }
}

function namesOf({ module }: Model): readonly string[] {
  return module.variables.map(({ name }) => name);
}
