/**
 * Compares the scheduler steps of test sequences with the specification. It uses the search's own
 * comparison, for one step at a time, and records each new step in the `StatefulModel`.
 */
import { getOrCompute } from '../../../support/index.ts';
import { initialPairs } from '../../compare/initial.ts';
import type { PairCheck } from '../../compare/pair.ts';
import type { Sides } from '../../compare/sides.ts';
import type { LiveBinding } from '../binding/binding.ts';
import { type Action, BACKGROUND, isFailure, type TakenStep } from '../contract/contract.ts';
import type { Edge } from '../model/graph.ts';
import type { StatefulModel } from '../model/model.ts';
import { StatefulSides } from '../model/sides.ts';
import { type History, keyOf, type Offer, StateGraph, Vertex } from './state-graph.ts';

/** `outside` means that the step was right, but that nothing after it can be compared. */
export type Outcome = Vertex | 'wrong' | 'outside';

export class Oracle {
  readonly graph: StateGraph = new StateGraph();
  readonly live: StatefulModel;
  /** Undefined if the initial states differ, or violate the constraints. */
  readonly start: Vertex | undefined;
  /** The number of different steps that were compared. */
  transitions = 0;
  private readonly sides: Sides<number, Edge>;
  private readonly comparison: PairCheck<number, Edge>;
  /** By the vertex, the cause and the result of a step. */
  private readonly known: Map<Vertex, Map<string, Map<string, Outcome>>> = new Map();

  /** @throws TlaError */
  constructor(binding: LiveBinding, live: StatefulModel) {
    this.live = live;
    this.sides = new StatefulSides(live.steps.program, binding.protocol, live);
    this.comparison = this.sides.pairCheck();
    const initial = initialPairs(this.sides);
    const [first] = 'pairs' in initial ? initial.pairs : [];
    this.start = first && this.graph.vertexOf(first);
    if (this.start !== undefined)
      this.offers(this.start, live.graph.roots[0]?.seen.actions ?? live.actionsOf(0), undefined);
  }

  /** Records what is possible at a vertex. */
  offers(
    vertex: Vertex,
    actions: readonly Action[],
    history: History | undefined,
  ): readonly Offer[] {
    const { lastOffers } = vertex;
    const isSame = (action: Action, i: number): boolean => lastOffers[i]?.action === action;
    if (actions.length === lastOffers.length && actions.every(isSame)) return lastOffers;

    vertex.lastOffers = actions.map((action) => {
      const key = keyOf(action);
      return getOrCompute(vertex.offers, key, () => {
        this.live.offer(action.type);
        return { action, key, history };
      });
    });
    return vertex.lastOffers;
  }

  /** @throws TlaError */
  after(vertex: Vertex, step: TakenStep): Outcome {
    const outcomes = getOrCompute(
      this.known,
      vertex,
      () => new Map<string, Map<string, Outcome>>(),
    );
    const { action, seen } = step;
    const cause = causeOf(step);
    const result = JSON.stringify(isFailure(seen) ? seen.error : seen.variables);
    const ofCause = getOrCompute(outcomes, cause, () => new Map<string, Outcome>());
    return getOrCompute(ofCause, result, () => {
      const edge = this.live.record(vertex.pair.state, { action, seen, text: this.textOf(step) });
      const outcome = this.compare(vertex, edge);
      // The same state may have other JSON, such as a set in another order.
      if (outcome instanceof Vertex && [...ofCause.values()].includes(outcome))
        this.live.graph.remove(edge);
      else if (outcome !== 'wrong') this.transitions += this.comparison.transitions;
      return outcome;
    });
  }

  private compare(vertex: Vertex, edge: Edge): Outcome {
    const { live, sides, comparison } = this;
    const { pair } = vertex;
    const { label } = sides.labelFor(edge, pair.state);
    const agrees = comparison.compare(pair, { actions: [edge], hasLabel: (one) => one === label });
    // Code that is not written yet fails without a difference.
    if (agrees && edge.failure !== undefined) return 'outside';
    const { allowed, isLost } = live.transition(pair.state, edge);
    if (!agrees || allowed !== undefined) return 'wrong';

    const [next] = comparison.successors;
    if (next === undefined) return isLost ? 'outside' : vertex;
    return comparison.within.includes(next) ? this.graph.vertexOf(next) : 'outside';
  }

  /** A recorded step stands for a whole race, whose last scheduler step would say little. */
  private textOf({ seen, text }: TakenStep): string | undefined {
    const calls = isFailure(seen) ? [] : (seen.calls ?? []);
    const named = calls.filter(({ action }) => action.type !== BACKGROUND);
    return named.map(({ action }) => this.live.actionText(action)).join(' and ') || text;
  }
}

/** All that the comparison depends on, besides the variables. The schedule of a race is not. */
function causeOf({ action, seen }: TakenStep): string {
  if (isFailure(seen)) return JSON.stringify([action]);
  const { calls, steps, owed, waits, resumes, isBusy } = seen;
  if (!(calls ?? steps ?? owed ?? waits ?? resumes ?? isBusy)) return keyOf(action);
  const cause = steps === undefined ? (calls ?? action) : [action, calls];
  return JSON.stringify([cause, steps, owed, waits, resumes, isBusy]);
}
