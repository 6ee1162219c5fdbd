/** A model of the unmutated specification, and the searches that run on its mutants. */
import {
  Analysis,
  type CheckResult,
  checkInParts,
  type Layout,
  LayoutMismatch,
  LostPath,
  learnLayout,
  type Model,
  type Permutation,
  permutationsOf,
  type Source,
  symmetricLayout,
  TlaError,
  type Trace,
  widened,
  withoutProperties,
  withoutSearch,
} from '../../checker/index.ts';
import type { ModelSources } from '../../engines/index.ts';
import { allowEffects, modelAgain } from '../../engines/index-node.ts';
import { getOrCompute } from '../../support/index.ts';
import { outOfMemory } from '../../support/index-node.ts';
import { StateGraph } from './graph.ts';
import { Mutants } from './mutants.ts';
import { ASSERTION, DEADLOCK, EVALUATION_ERROR, type Path, pathOf } from './report.ts';
import { TooCostly, Watch } from './watch.ts';

/** A model and the options of its check. It is plain data, so each thread can load it. */
export interface ModelSetup {
  readonly name: string;
  readonly sources: ModelSources;
  /** False turns the search for deadlocks off. Otherwise the configuration decides. */
  readonly deadlock: boolean;
  readonly allowIo: boolean;
  readonly seed: number;
}

/** A model that has passed its check. */
export interface CheckedModel extends ModelSetup {
  readonly distinct: number;
  readonly depth: number;
  readonly seconds: number;
  /** The memory that the values of its states take. */
  readonly valueBytes: number;
  /** Why its check may have missed states, although it passed. */
  readonly unproved?: string | undefined;
  /** The ids of its mutants. */
  readonly mutants: ReadonlySet<string>;
}

/**
 * The result of a search. `limit` means that it reached its number of states or steps, and `costly`
 * that it ran out of time or memory.
 */
export type Outcome = { readonly states: number } & (
  | { readonly k: 'holds' | 'limit' | 'costly' }
  | {
      readonly k: 'fails';
      readonly by: string;
      readonly steps: number;
      readonly message: string | undefined;
    }
  | { readonly k: 'unsupported'; readonly message: string }
);

/**
 * A search goes this many times as deep as the original, and at least `MIN_DEPTH` steps. That
 * bounds a mutant whose values keep growing.
 */
const DEPTH_FACTOR = 10;
const MIN_DEPTH = 1000;
/** The values of mutants may take this much memory, besides four times that of the original. */
const EXTRA_BYTES = 2 ** 29;

export function loadSetup({ sources, deadlock, allowIo }: ModelSetup): Model {
  const model = modelAgain(sources);
  if (allowIo) allowEffects(model, sources.cwd);
  return deadlock ? model : { ...model, checkDeadlock: false };
}

/** The user's modules. */
export function filesOf({ spec, modules }: ModelSources): readonly Source[] {
  const all = [spec, ...modules.values()].flatMap((source) =>
    source === undefined ? [] : [[source.path, source] as const],
  );
  return [...new Map(all).values()];
}

/** The names by which a check of the model can fail, apart from errors. */
export function propertyNames(model: Model): readonly string[] {
  const { invariants, impliedInits, impliedActions, liveness, postconditions, checkDeadlock } =
    model;
  const names = [
    ...invariants,
    ...impliedInits,
    ...impliedActions,
    ...liveness,
    ...postconditions,
  ].map(({ name }) => name);
  return [...new Set([...names, ...(checkDeadlock ? [DEADLOCK] : [])])];
}

export class Original {
  readonly properties: readonly string[];
  private readonly checked: CheckedModel;
  private readonly model: Model;
  private readonly mutants: Mutants;
  private readonly permutations: readonly Permutation[];
  private readonly layout: Layout;
  private readonly watch: Watch;
  private readonly checksMoreThanGraph: boolean;
  private graph: StateGraph | undefined;
  private readonly mutated: Map<string, Model> = new Map();

  constructor(checked: CheckedModel) {
    this.checked = checked;
    const loaded = loadSetup(checked);
    const analysis = new Analysis(loaded);
    // No mutant changes an assumption, so only those that set registers have to run again.
    const model = {
      ...loaded,
      assumes: loaded.assumes.filter(({ x }) => analysis.dependsOnRun(x)),
    };
    this.model = model;
    this.watch = new Watch(model.heap, this.maxBytes);
    model.run.start({ mode: 'bfs', checkDeadlock: model.checkDeadlock, seed: checked.seed });
    withoutSearch(model, () => 0);
    this.permutations = permutationsOf(model);
    const learned = learnLayout(model);
    this.layout =
      this.permutations.length === 0 ? learned : symmetricLayout(model, learned, this.permutations);
    this.mutants = new Mutants(model, filesOf(checked.sources));
    this.properties = propertyNames(model);
    const formulas = [...(model.next === undefined ? [] : [model.next]), ...model.invariants];
    this.checksMoreThanGraph =
      model.liveness.length + model.postconditions.length > 0 ||
      formulas.some(({ x }) => analysis.dependsOnRun(x));
  }

  /** Values are never freed. Once they take much memory, the caller loads the model again. */
  get isFull(): boolean {
    return this.model.heap.bytes() > this.maxBytes / 2;
  }

  private get maxBytes(): number {
    return EXTRA_BYTES + 4 * this.checked.valueBytes;
  }

  /** Whether a mutant can fail the check even if it has the original's state graph. */
  needsCheck(id: string): boolean {
    const { model } = this;
    const { invariants, impliedActions } = this.mutant(id);
    const namesMutatedAction =
      invariants.some(({ x }, i) => x !== model.invariants[i]?.x) ||
      impliedActions.some(({ action }, i) => action !== model.impliedActions[i]?.action);
    return this.checksMoreThanGraph || namesMutatedAction;
  }

  /** Checks a mutant against all properties except `ignored`. */
  search(id: string, ignored: ReadonlySet<string>, maxStates: number, seconds: number): Outcome {
    const mutant = this.mutant(id);
    const wanted = <T extends { readonly name: string }>(all: readonly T[]): readonly T[] =>
      all.filter(({ name }) => !ignored.has(name));
    const model: Model = {
      ...mutant,
      invariants: wanted(mutant.invariants),
      impliedInits: wanted(mutant.impliedInits),
      impliedActions: wanted(mutant.impliedActions),
      liveness: wanted(mutant.liveness),
      postconditions: wanted(mutant.postconditions),
      checkDeadlock: mutant.checkDeadlock && !ignored.has(DEADLOCK),
    };
    let states = 0;
    try {
      return outcomeOf(
        this.check(model, maxStates, this.watch.allow(seconds), (distinct) => {
          states = distinct;
        }),
      );
    } catch (error) {
      if (error instanceof TlaError) return failureOf(error, 0, states);
      if (error instanceof TooCostly || outOfMemory(error)) return { k: 'costly', states };
      throw error;
    }
  }

  private check(
    model: Model,
    maxStates: number,
    budget: Watch,
    onStates?: (distinct: number) => void,
  ): CheckResult {
    const { depth, seed } = this.checked;
    const maxDepth = Math.max(MIN_DEPTH, DEPTH_FACTOR * depth);
    const layout = this.graph?.layout ?? this.layout;
    return budget.run(
      checkInParts(model, {
        layout,
        maxStates,
        maxDepth,
        seed,
        budget,
        audit: 'off',
        trustsSymmetry: true,
        onProgress: ({ distinct }) => onStates?.(distinct),
      }),
    );
  }

  /**
   * Returns the first state of a range in which a mutant may take other steps (see
   * `StateGraph.firstChange`).
   * @throws TooCostly
   */
  firstChange(id: string, from: number, to: number, seconds: number): number | undefined {
    const graph = this.stateGraph();
    const mutant = this.mutant(id);
    try {
      return graph.isComplete
        ? graph.firstChange(mutant, from, to, this.watch.allow(seconds))
        : from;
    } catch (error) {
      // Most such mutants are killed, so a graph with a wider layout would be wasted.
      if (error instanceof LayoutMismatch || error instanceof TlaError) return from;
      throw error;
    }
  }

  /**
   * Shows how a mutant that passed the check differs from the original. It takes the same steps in
   * the states before `from`.
   * @returns `same` if it does not differ, and `unknown` if the graph cannot tell @throws TooCostly
   */
  explain(id: string, from: number, seconds: number): Path | 'same' | 'unknown' | undefined {
    const mutant = this.mutant(id);
    if (mutant.next === this.model.next && mutant.init === this.model.init)
      return this.unfairBehaviour(mutant, this.watch.allow(seconds));
    for (let graph = this.stateGraph(); graph.isComplete; graph = this.stateGraph()) {
      try {
        const evidence = graph.evidence(mutant, from, this.watch.allow(seconds));
        return typeof evidence === 'string' ? evidence : this.path(evidence.trace, evidence.shows);
      } catch (error) {
        // A VIEW may merge states whose steps differ, and then no path leads through the recorded
        // states.
        if (error instanceof LostPath) return undefined;
        if (!(error instanceof LayoutMismatch)) throw error;
        this.graph = this.explored(widened(graph.layout, error));
      }
    }
    return 'unknown';
  }

  /** A mutant without a fairness condition is equivalent if it still satisfies that condition. */
  private unfairBehaviour(mutant: Model, watch: Watch): Path | 'same' | 'unknown' | undefined {
    const liveness = this.model.fairness
      .filter((x, i) => x !== mutant.fairness[i])
      .map((x) => ({ name: 'fairness', x }));
    const { verdict, trace } = this.check(
      { ...withoutProperties(mutant), postconditions: [], liveness },
      Infinity,
      watch,
    );
    if (verdict === 'ok') return 'same';
    return verdict === 'liveness' || verdict === 'safety'
      ? this.path(trace, 'behaviour')
      : 'unknown';
  }

  private path(trace: Trace | undefined, shows: Path['shows']): Path | undefined {
    return trace && pathOf(this.model.heap, trace, shows, this.checked.name);
  }

  private mutant(id: string): Model {
    return getOrCompute(this.mutated, id, () =>
      this.mutants.modelOf(id, (variable) => this.stateGraph().valuesOf(variable)),
    );
  }

  private stateGraph(): StateGraph {
    this.graph ??= this.explored(this.layout);
    return this.graph;
  }

  private explored(layout: Layout): StateGraph {
    try {
      return new StateGraph(this.model, layout, this.permutations, this.checked.distinct);
    } catch (error) {
      if (!(error instanceof LayoutMismatch)) throw error;
      return this.explored(widened(layout, error));
    }
  }
}

function outcomeOf({ verdict, property, error, trace, distinct: states }: CheckResult): Outcome {
  const steps = (trace?.states.length ?? 1) - 1;
  if (verdict === 'ok') return { k: 'holds', states };
  if (verdict === 'incomplete') return { k: 'limit', states };
  if (verdict === 'error' && error !== undefined) return failureOf(error, steps, states);
  return {
    k: 'fails',
    by: verdict === 'deadlock' ? DEADLOCK : (property ?? verdict),
    steps,
    states,
    message: undefined,
  };
}

function failureOf(
  { errorClass, kind, message }: TlaError,
  steps: number,
  states: number,
): Outcome {
  if (errorClass !== 'evaluation') return { k: 'unsupported', message, states };
  return {
    k: 'fails',
    by: kind === 'assertion' ? ASSERTION : EVALUATION_ERROR,
    steps,
    states,
    message,
  };
}
