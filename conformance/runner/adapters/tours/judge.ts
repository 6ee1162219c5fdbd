/**
 * Compares the moves of tours with the specification. It uses the search's own comparison, for one
 * step at a time, and records each new step in the live model.
 */
import { getOrCompute } from '../../../support/index.ts';
import { initialPairs } from '../../compare/initial.ts';
import { type PairCheck, pairCheck } from '../../compare/pair.ts';
import { Sides } from '../../compare/sides.ts';
import { type LiveBinding, startedBinding } from '../binding/binding.ts';
import { type Action, BACKGROUND, isFailure, type Moved } from '../contract.ts';
import type { Edge } from '../model/graph.ts';
import type { LiveModel } from '../model/model.ts';
import { Atlas, keyOf, type Offer, type Place, type Way } from './atlas.ts';

/** `outside` means that the step was right, but that nothing after it can be compared. */
export type Outcome = Place | 'wrong' | 'outside';

export class Judge {
  readonly atlas: Atlas = new Atlas();
  readonly live: LiveModel;
  /** Undefined if the initial states differ, or violate the constraints. */
  readonly start: Place | undefined;
  /** The number of different steps that were compared. */
  steps = 0;
  private readonly sides: Sides<number, Edge>;
  private readonly comparison: PairCheck<number, Edge>;
  private readonly known: Map<Place, Map<string, Outcome>> = new Map();

  /** @throws TlaError */
  constructor(binding: LiveBinding, live: LiveModel) {
    this.live = live;
    this.sides = new Sides(live.steps.program, startedBinding(binding, live));
    this.comparison = pairCheck(this.sides);
    const initial = initialPairs(this.sides);
    const [first] = 'pairs' in initial ? initial.pairs : [];
    this.start = first && this.atlas.placeOf(first);
    if (this.start !== undefined)
      this.offers(this.start, live.graph.roots[0]?.seen.actions ?? live.actionsOf(0), undefined);
  }

  /** Records what is possible in a place. */
  offers(place: Place, actions: readonly Action[], way: Way | undefined): readonly Offer[] {
    return actions.map((action) => {
      const key = keyOf(action);
      return getOrCompute(place.offers, key, () => {
        this.live.offer(action.type);
        return { action, key, way };
      });
    });
  }

  /** @throws TlaError */
  after(place: Place, move: Moved): Outcome {
    const outcomes = getOrCompute(this.known, place, () => new Map<string, Outcome>());
    return getOrCompute(outcomes, signatureOf(move), () => this.compare(place, move));
  }

  private compare(place: Place, move: Moved): Outcome {
    const { live, sides, comparison } = this;
    const { pair } = place;
    const edge = live.record(pair.state, { ...move, text: this.textOf(move) });
    const { label } = sides.labelFor(edge, pair.state);
    const agrees = comparison.compare(pair, { actions: [edge], hasLabel: (one) => one === label });
    // Code that is not written yet fails without a difference.
    if (agrees && edge.failure !== undefined) return 'outside';
    const { allowed, isLost } = live.move(pair.state, edge);
    if (!agrees || allowed !== undefined) return 'wrong';

    this.steps += comparison.transitions;
    const [next] = comparison.successors;
    if (next === undefined) return isLost ? 'outside' : place;
    return comparison.within.includes(next) ? this.atlas.placeOf(next) : 'outside';
  }

  /** A recorded step stands for a whole race, whose last move would say little. */
  private textOf({ seen, text }: Moved): string | undefined {
    const calls = isFailure(seen) ? [] : (seen.calls ?? []);
    const named = calls.filter(({ action }) => action.type !== BACKGROUND);
    return named.map(({ action }) => this.live.actionText(action)).join(' and ') || text;
  }
}

/** All that the comparison depends on. The schedule of a race is no part of it. */
function signatureOf({ action, seen }: Moved): string {
  if (isFailure(seen)) return JSON.stringify([action, seen.error]);
  const { variables, calls, steps, owed, waits, resumes, isBusy } = seen;
  const cause = steps === undefined ? (calls ?? action) : [action, calls];
  return JSON.stringify([cause, variables, steps, owed, waits, resumes, isBusy]);
}
