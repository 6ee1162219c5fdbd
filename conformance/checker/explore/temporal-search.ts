/**
 * The search of a model with temporal properties: it records the graph of states and judges the
 * properties on it.
 */

import { analysisOf } from '../compile/analysis/analysis.ts';
import type { Program } from '../compile/program/program.ts';
import type { Formula, Temporal } from '../compile/program/temporal.ts';
import type { Expr } from '../semantics/ir.ts';
import type { Model } from '../semantics/model.ts';
import { Heap } from '../values/heap.ts';
import { decidedEarly } from './automaton.ts';
import { BehaviourGraph, GrowingRuns } from './behaviour-graph.ts';
import type { Explored, SearchOptions } from './bfs.ts';
import type { Stop } from './expand.ts';
import { FairBehaviours, isTrueOf, TRUE, violationWithin } from './liveness.ts';
import { type InParts, whole } from './parts.ts';
import { lassoTrace } from './paths.ts';
import type { Lasso } from './product.ts';
import type { CheckResult } from './result.ts';

/**
 * A VIEW that reads TLCGet("level"), as in TLC's trace files, tells equal states apart. A search
 * without it would lose behaviours.
 */
export function joiningView(model: Model): Model['view'] {
  const { view } = model;
  const isLevel = (x: Expr): boolean =>
    x.k === 'call' &&
    x.op.name === 'TLCGet' &&
    x.args.some((key) => key.k === 'str' && key.value === 'level');
  return view !== undefined && analysisOf(model).deep(view.x, new WeakMap(), isLevel)
    ? undefined
    : view;
}

/** Runs a search that records the graph, and checks the temporal properties on it. */
export function* withLiveness(
  program: Program,
  temporal: Temporal,
  options: SearchOptions,
  explore: (options: SearchOptions) => InParts<Explored>,
): InParts<CheckResult> {
  const graph = new BehaviourGraph(temporal.atoms);
  const judge = new TemporalJudge(
    temporal,
    graph,
    options.cycles === undefined ? Heap.thresholdsOf(program.model.heap).firstCycleCheck : Infinity,
  );
  const isRecorded = !judge.isIdle || options.cycles !== 'never';
  let roots = 0;
  const onInitial: SearchOptions['onInitial'] = (found) => {
    roots = found.distinct;
    options.onInitial?.(found);
  };
  const search = yield* explore(
    isRecorded
      ? { ...options, graph, onInitial, onExpanded: (n) => judge.stop(roots, n) }
      : options,
  );
  const result = search.result();
  // A search that was ended early may already contain a cycle that violates a property.
  const fair =
    result.verdict === 'ok' && options.cycles !== 'never' ? yield* judge.judge(roots) : undefined;
  const { found } = judge;
  if (found !== undefined) {
    const { name, behaviour } = found;
    if (joiningView(program.model) !== undefined && 'prefix' in behaviour) {
      // With merged states, the cycle is real only if it can be repeated.
      const { prefix, cycle } = behaviour;
      const round = [...cycle, ...prefix.slice(-1)];
      search.behaviour([...prefix, ...round, ...round, ...round]);
    }
    const trace = lassoTrace(program, behaviour, (numbers) => search.behaviour(numbers));
    const whole = 'prefix' in behaviour ? behaviour : { prefix: behaviour, cycle: [] };
    const alike = temporal.negated
      .filter((one) => one.name === name || isTrueOf(graph, whole, one.formula))
      .map((one) => one.name);
    const more = alike.length > 1 ? { properties: [...new Set(alike)] } : {};
    const violation = { ...violationOf(alike[0] ?? name, 'prefix' in behaviour), ...more, trace };
    return { ...result, ...(result.verdict === 'deadlock' ? { besides: violation } : violation) };
  }
  if (!result.complete || fair === undefined) return result;
  const { constraints, actionConstraints, liveness } = program.model;
  const isCut = constraints.length + actionConstraints.length > 0;
  const isVacuous = isCut && !(yield* fair.allow(TRUE));
  return { ...result, ...(isVacuous ? { vacuous: liveness.map(({ name }) => name) } : {}) };
}

export function violationOf(
  property: string,
  isOfCycles: boolean,
): Required<Pick<Stop, 'verdict' | 'property' | 'message'>> {
  return {
    verdict: isOfCycles ? 'liveness' : 'safety',
    property,
    message: `Property ${property} is violated`,
  };
}

/** Temporal properties are judged again when the graph has grown by this factor. */
const JUDGED_AGAIN = 4;

/**
 * Checks temporal properties while the graph grows: finite violations at once, and cycles
 * periodically.
 */
class TemporalJudge {
  /** A violated property with its counterexample. */
  found: { readonly name: string; readonly behaviour: Lasso | readonly number[] } | undefined;
  private readonly temporal: Temporal;
  private readonly graph: BehaviourGraph;
  private readonly watched: readonly {
    readonly name: string;
    readonly formula: Formula;
    readonly runs: GrowingRuns;
  }[];
  private due: number;

  /** @param due the number of expanded states at the first check for cycles */
  constructor(temporal: Temporal, graph: BehaviourGraph, due: number) {
    this.due = due;
    this.temporal = temporal;
    this.graph = graph;
    this.watched = temporal.negated.flatMap(({ name, formula }) =>
      decidedEarly([...temporal.fairness, formula]).map((automaton) => ({
        name,
        formula,
        runs: new GrowingRuns(graph, automaton),
      })),
    );
  }

  /** Whether no property can be violated by a finite path. */
  get isIdle(): boolean {
    return this.watched.length === 0;
  }

  /** Called after the state `at` has been expanded. @returns the reason to stop, if any */
  stop(roots: number, at: number): Stop | undefined {
    const { graph, watched, temporal } = this;
    // A state that is expanded again to explain an error is not a new state of the graph.
    if (at !== graph.states - 1) return undefined;
    const violated = watched.find(({ runs }) => runs.goOn(at < roots));
    const path = violated && violationWithin(graph, roots, temporal.fairness, violated.formula);
    if (violated !== undefined && path !== undefined)
      this.found = { name: violated.name, behaviour: path };
    else if (graph.states === this.due) {
      this.due *= JUDGED_AGAIN;
      whole(this.judge(roots));
    }
    return (
      this.found && {
        ...violationOf(this.found.name, 'prefix' in this.found.behaviour),
        at,
        fresh: false,
      }
    );
  }

  /** Looks for a cycle that violates a property. */
  *judge(roots: number): InParts<FairBehaviours> {
    const fair = new FairBehaviours(this.graph, roots, this.temporal.fairness);
    for (const { name, formula } of this.temporal.negated) {
      const lasso = yield* fair.lasso(formula);
      if (lasso !== undefined) {
        this.found = { name, behaviour: lasso };
        break;
      }
    }
    return fair;
  }
}
