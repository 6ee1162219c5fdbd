/** One model of `lockstep review`: what both versions can do in it, and where they differ. What it is given and what comes of it are plain data. */

import { dirname, join, posix } from 'node:path';
import { type ActionLabel, checkModel, Heap, loadModule, type Model, type ModuleReader, type Source } from '../checker/index.ts';
import { buildModel, type Config, KeptProgram, parseConfig, withoutProperties } from '../checker/internal.ts';
import { isFile } from '../engines/files.ts';
import type { Workplace } from '../engines/threads.ts';
import { linkInFiles, linkInProtocol, machineFor, type StateLink, wordsFor } from '../explorer/open/links-node.ts';
import { type AnyBinding, titleOf } from '../lockstep/binding.ts';
import { lockstep } from '../lockstep/exhaustive.ts';
import { initialPairs } from '../lockstep/initial.ts';
import { callText, Sides } from '../lockstep/sides.ts';
import { bindingsIn } from '../project/catalogue.ts';
import { findModule, findSpec, loadSpec, NO_PROPERTIES } from '../project/spec-files.ts';
import { type DivergenceDocument, divergenceDocument } from '../report/documents.ts';
import { type ShownExample, shownExample, shownInitial, type Telling, wayTo } from './examples.ts';
import {
  actionOf,
  type ChangeKind,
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

/** A version whose modules are ready to be loaded. */
export interface LoadedVersion {
  /** The address of the module that exports its bindings. */
  readonly url: string;
  /** The folder from which they name files. */
  readonly home: string;
}

export interface ModelJob {
  /** The folder from which the binding names files, as the user would type it. */
  readonly folder: string;
  readonly before: LoadedVersion;
  readonly after: LoadedVersion;
  /** `raft/step`. */
  readonly binding: string;
  readonly model: string;
  /** What differs between the versions, and so has to be compared. */
  readonly compares: { readonly code: boolean; readonly spec: boolean };
  readonly maxStates: number;
  /** When it has to end, in milliseconds since 1970. */
  readonly until: number;
  /** Does the explorer have the protocol itself? */
  readonly isExplored: boolean;
}

/** Steps of one action that changed in the same way in one model. */
export interface ModelChange {
  /** `both`: code and specification of each version do the same. */
  readonly side: 'code' | 'specification' | 'both';
  readonly action: string;
  readonly kind: ChangeKind;
  readonly steps: number;
  /** How many of these steps of the code the specification of the same version does not take so. */
  readonly refuted: number;
  readonly example: ShownExample;
  /** Where the explorer opens the state from which the step leads. */
  readonly link: StateLink | undefined;
}

export interface ModelReview {
  /** `raft/small`. */
  readonly name: string;
  readonly binding: string;
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  /** Was everything explored that can be reached? */
  readonly complete: boolean;
  readonly changes: readonly ModelChange[];
  /** The actions that the version under review takes. */
  readonly taken: readonly string[];
  /** What the specification under review does not keep, where its steps have changed; undefined: nothing, or nobody asked. */
  readonly violated: Violated | undefined;
  /** States in which code and specification of the version under review differ. */
  readonly refuted: number;
  /** The first of these, where no change of the code shows it. */
  readonly difference: DivergenceDocument | undefined;
  readonly seconds: number;
  /** Why nothing was compared. */
  readonly unread: string | undefined;
}

/** A property that does not hold, and a shortest way there. */
export interface Violated {
  readonly property: string;
  readonly path: readonly string[];
}

/** The review of a model in which nothing was compared. */
export function emptyReview(name: string, binding: string): ModelReview {
  const counts = { states: 0, transitions: 0, depth: 0, refuted: 0, seconds: 0 };
  return {
    name,
    binding,
    ...counts,
    complete: false,
    changes: [],
    taken: [],
    violated: undefined,
    difference: undefined,
    unread: undefined,
  };
}

/** Compares two versions in one model, in a thread. @throws TlaError where the version under review cannot be read */
export async function work(job: ModelJob, { mention, isStopped }: Workplace<number>): Promise<ModelReview> {
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  const [before, after] = [await bindingOf(job.before, job.binding), await bindingOf(job.after, job.binding)];
  const bound = after?.models.find(({ name }) => name === job.model);
  if (after === undefined || bound === undefined) throw new Error(`internal: there is no model ${job.binding}/${job.model}`);
  const name = `${job.binding}/${job.model}`;
  const nothing = emptyReview(name, job.binding);
  const unread = (why: string): ModelReview => ({ ...nothing, seconds: seconds(), unread: why });
  const onProgress = (states: number): boolean => {
    mention(states);
    return Date.now() <= job.until && !isStopped();
  };
  if (!onProgress(0)) return unread('no time was left for it');
  if (before === undefined) return unread('the binding is new');
  try {
    const found = new Versions(job, ...boundAlike(job, before, after, bound.config), onProgress).compare();
    const isSpecChanged = found.changes.some(({ side }) => side !== 'code');
    const maxStates = Math.max(FEW, TIMES * found.states);
    const config = join(dirname(after.spec), bound.config);
    const violated = isSpecChanged ? await violatedIn(job.after.home, after.spec, config, maxStates, onProgress) : undefined;
    return { ...nothing, ...found, violated, seconds: seconds(), unread: undefined };
  } catch (error) {
    if (error instanceof Earlier) return unread(`the earlier version does not run: ${error.message}`);
    throw error;
  }
}

/** The first invariant or property of steps that the specification violates. What needs behaviours without end is left to `check`. */
async function violatedIn(
  home: string,
  spec: string,
  config: string,
  maxStates: number,
  onProgress: (states: number) => boolean,
): Promise<Violated | undefined> {
  const { model } = await loadSpec(home, spec, { config });
  const { heap } = model;
  const { verdict, property, trace } = checkModel(
    { ...model, liveness: [], postconditions: [] },
    { checkDeadlock: false, maxStates, onProgress: ({ distinct }) => void onProgress(distinct) },
  );
  if (verdict !== 'safety') return undefined;
  const argumentsOf = ({ parameters }: ActionLabel): readonly string[] => parameters.map((p) => heap.toText(p.value));
  const path = (trace?.states ?? []).flatMap(({ action }) => (action === undefined ? [] : callText(action.name, argumentsOf(action))));
  return { property: property ?? '', path };
}

/** The version before cannot be read by the engine of today, or within the bounds of today. */
class Earlier extends Error {}

function earlier<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new Earlier(error instanceof Error ? error.message : String(error));
  }
}

export async function bindingOf({ url }: LoadedVersion, title: string): Promise<AnyBinding | undefined> {
  const exported: Readonly<Record<string, unknown>> = await import(url);
  return bindingsIn(exported).find((binding) => titleOf(binding) === title);
}

// Both versions within the same bounds.

/** What a specification is made of, and the configuration that bounds it. */
interface Parts {
  readonly root: Source;
  readonly read: ModuleReader;
  readonly config: Config;
}

function modelOf({ root, read, config }: Parts, heap: Heap): Model {
  return buildModel(loadModule(root, read), config, heap);
}

/**
 * Both versions within the bounds of today; or, where the older specification does not know these, within the bounds of then.
 * @throws TlaError where the version under review cannot be read @throws Earlier
 */
function boundAlike(job: ModelJob, before: AnyBinding, after: AnyBinding, config: string): readonly [before: Bound, after: Bound] {
  const heap = new Heap();
  const now = partsOf(job.after.home, after.spec, join(dirname(after.spec), config));
  const made = (old: Parts, own: Parts): readonly [Bound, Bound] => [
    { binding: before, model: modelOf(old, heap) },
    { binding: after, model: modelOf(own, heap) },
  ];
  // What is wrong with it is told as it is.
  modelOf(now, new Heap());
  const known = before.models.find(({ name }) => name === job.model) ?? { config };
  const old = earlier(() => partsOf(job.before.home, before.spec, join(dirname(before.spec), known.config)));
  const today = { ...now.config, ...constantsOf(now.config, old) };
  // A module that only bounds a model may stand over the older specification, too.
  const isFrame = loadModule(now.root, now.read).variables.every(({ loc }) => loc.source.path !== now.root.path);
  const ways: readonly (() => readonly [Bound, Bound])[] = [
    () => made({ ...old, config: today }, now),
    ...(isFrame ? [() => made({ ...old, root: now.root, config: today }, now)] : []),
    () => made(old, { ...now, config: { ...old.config, ...constantsOf(old.config, now) } }),
  ];
  return earlier(() => firstOf(ways));
}

/** The first that comes to an end; the error of the first one, if none does. */
function firstOf<T>([first, ...others]: readonly (() => T)[]): T {
  if (first === undefined) throw new Error('internal: there is no way');
  try {
    return first();
  } catch (error) {
    for (const other of others) {
      try {
        return other();
      } catch {
        // The first one says most.
      }
    }
    throw error;
  }
}

function partsOf(home: string, spec: string, config: string): Parts {
  const files = findModule(home, spec, {});
  const source = isFile(home, config) ? findSpec(home, spec, { config }).config : { path: config, text: '' };
  return {
    root: files.spec,
    read: files.read,
    config: { ...parseConfig(source), ...NO_PROPERTIES },
  };
}

/** The constants of a configuration, with those of another version that only its specification has. */
function constantsOf({ assignments, replacements }: Config, other: Parts): Pick<Config, 'assignments' | 'replacements'> {
  const known = new Set([...assignments, ...replacements].map(({ name }) => name));
  const isNew = ({ name }: { readonly name: string }): boolean => !known.has(name);
  return {
    assignments: [...assignments, ...other.config.assignments.filter(isNew)],
    replacements: [...replacements, ...other.config.replacements.filter(isNew)],
  };
}

/** One version: what it is bound by, and its specification within the bounds of the model. */
interface Bound {
  readonly binding: AnyBinding;
  readonly model: Model;
}

/** So many states are explored in any case, and so many times those that there were before. */
const FEW = 10_000;
const TIMES = 5;

/** Runs two versions in one model. Their values are made in one heap, so that equal ones are the same number. */
class Versions {
  private readonly labels: Labels = new Labels();
  private readonly job: ModelJob;
  private readonly before: Bound;
  private readonly after: Bound;
  private readonly onProgress: (states: number) => boolean;
  /** A version that has many more states than the one before may have no end of them. */
  private limit: number;
  /** The variables that both have. */
  private readonly variables: readonly string[];
  private readonly programs: Map<Model, KeptProgram> = new Map();

  constructor(job: ModelJob, before: Bound, after: Bound, onProgress: (states: number) => boolean) {
    this.limit = job.maxStates;
    this.job = job;
    this.before = before;
    this.after = after;
    this.onProgress = onProgress;
    this.variables = namesOf(after.model).filter((name) => namesOf(before.model).includes(name));
  }

  compare(): Pick<ModelReview, 'states' | 'transitions' | 'depth' | 'complete' | 'changes' | 'taken' | 'refuted' | 'difference'> {
    const startsApart = this.startsApart(this.after);
    const { own, pairs } = this.explored(startsApart);
    const changes = pairs.flatMap(([side, before, after]): readonly ModelChange[] => {
      const { changes: found, initial } = compareGraphs(before, after, this.labels);
      const steps = found.map(({ nearest, ...change }): ModelChange => {
        return { side, ...change, example: shownExample(this.telling(), after, nearest), link: this.link(after, nearest.from) };
      });
      if (initial === undefined) return steps;
      const example = shownInitial(this.telling(), initial);
      const refuted = Number(startsApart && side === 'code');
      return [{ side, action: example.step, kind: 'elsewhere', steps: 1, refuted, example, link: undefined }, ...steps];
    });
    const refuted = own.refuted.size + Number(startsApart);
    return {
      states: own.states.length,
      transitions: own.transitions,
      depth: own.depth,
      complete: own.complete && pairs.every(([, ...graphs]) => graphs.every((graph) => graph.complete)),
      changes,
      taken: this.taken(own),
      refuted,
      difference: refuted === 0 || changes.some((change) => change.refuted > 0) ? undefined : this.firstDifference(),
    };
  }

  /** The code under review, and what is compared with what. The version before comes first: it has an end. */
  private explored(startsApart: boolean): {
    readonly own: Graph;
    readonly pairs: readonly (readonly [side: ModelChange['side'], before: Graph, after: Graph])[];
  } {
    const { code, spec } = this.job.compares;
    const { before, after } = this;
    const isSame = before.binding.relation !== 'refines' && after.binding.relation !== 'refines';
    const old = code ? earlier(() => this.code(before, spec && isSame)) : undefined;
    const said = spec && old?.refuted.size !== 0 ? earlier(() => this.specification(before)) : undefined;
    this.limit = Math.min(this.limit, Math.max(FEW, TIMES * Math.max(old?.states.length ?? 0, said?.states.length ?? 0)));
    const own = this.code(after, true);
    // Where the code of each version does just what its specification does, one comparison is both.
    if (old !== undefined && spec && isSame && old.refuted.size === 0 && own.refuted.size === 0 && !startsApart)
      return { own, pairs: [['both', old, own]] };
    const pairs: (readonly [side: ModelChange['side'], before: Graph, after: Graph])[] = [];
    if (old !== undefined) pairs.push(['code', old, own]);
    if (spec) pairs.push(['specification', said ?? earlier(() => this.specification(before)), this.specification(after)]);
    return { own, pairs };
  }

  private taken({ steps }: Graph): readonly string[] {
    const labels = new Set(steps.flatMap((some) => some?.map((step) => partsOfStep(step).label) ?? []));
    return [...new Set([...labels].map((label) => actionOf(this.labels.texts[label] ?? '')))];
  }

  private telling(): Telling {
    const { variables, labels } = this;
    return { model: { heap: this.after.model.heap, variables }, labels };
  }

  private code(version: Bound, isHeld: boolean): Graph {
    const { binding, model } = version;
    return this.programOf(version).run((program) =>
      binding.open((typed) => explore(model.heap, new CodeSide(new Sides(program, typed), this.labels, isHeld), this.options(model))),
    );
  }

  private specification(version: Bound): Graph {
    const { model } = version;
    return this.programOf(version).run((program) => explore(model.heap, new SpecSide(program, this.labels), this.options(model)));
  }

  private programOf({ model }: Bound): KeptProgram {
    const known = this.programs.get(model) ?? KeptProgram.ofValues(withoutProperties(model));
    this.programs.set(model, known);
    return known;
  }

  /** Where the explorer opens a state of the version under review. */
  private link(graph: Graph, to: number): StateLink | undefined {
    const { job, after } = this;
    const identity = identityOf(after.model.heap, this.options(after.model).variables);
    const at = this.programOf(after).run((program) =>
      after.binding.open((typed) => wayTo(machineFor(program, typed, job.isExplored), graph, to, identity)),
    );
    if (at === undefined) return undefined;
    if (job.isExplored) return linkInProtocol(job.binding, job.model, undefined, at);
    const { spec, models } = after.binding;
    const config = posix.join(posix.dirname(spec), models.find(({ name }) => name === job.model)?.config ?? '');
    const shown = (file: string): string => posix.join(job.folder, file);
    const words = wordsFor({ spec: { path: shown(spec), text: '' } }, { config: shown(config) });
    return linkInFiles(findSpec(job.after.home, spec, { config }), words, at);
  }

  private options(model: Model): ExploreOptions {
    const names = namesOf(model);
    return { variables: this.variables.map((name) => names.indexOf(name)), maxStates: this.limit, onProgress: this.onProgress };
  }

  /** The first difference between code and specification of the version under review, as `conform` reports it. */
  private firstDifference(): DivergenceDocument | undefined {
    const { binding, model } = this.after;
    const { divergence } = this.programOf(this.after).run((program) =>
      binding.open((typed) => lockstep(program, typed, { maxStates: 2 * this.limit })),
    );
    return divergence && divergenceDocument(model, divergence, undefined);
  }

  /** Whether code and specification of a version have different initial states. */
  private startsApart(version: Bound): boolean {
    return this.programOf(version).run((program) =>
      version.binding.open((typed) => 'divergence' in initialPairs(new Sides(program, typed))),
    );
  }
}

function namesOf({ module }: Model): readonly string[] {
  return module.variables.map(({ name }) => name);
}
