/**
 * What the tours have learned about a system: the states of the specification that it has reached,
 * the calls that are possible there, and the moves that lead from one state to another. The code
 * may have hidden state, so the same moves may lead elsewhere the next time.
 */
import { getOrCompute, sumOf } from '../../../support/index.ts';
import type { Pair } from '../../compare/paired-states.ts';
import type { Action, Moved } from '../contract/contract.ts';
import { callsOf, isCompletion } from '../scheduler/moves.ts';

/** The moves from one quiet state of a system to the next: a single call, or a race. */
export type Leg = readonly Moved[];

export function movesOf(leg: Leg): readonly Action[] {
  return leg.map(({ action }) => action);
}

/** The calls that some moves start. */
export function callsIn(moves: readonly Action[]): readonly Action[] {
  return moves.flatMap((move) => (isCompletion(move) ? [] : callsOf(move).flatMap((x) => x ?? [])));
}

/** The number of calls in a leg. It builds no list, because each leg is counted several times. */
export function callCount(leg: Leg): number {
  return sumOf(leg, ({ action }) => (isCompletion(action) ? 0 : callsOf(action).length));
}

/**
 * The moves and the calls of a leg, where calls that overlap count for more than calls in a row.
 */
export function costOf(leg: Leg): number {
  return leg.length + 3 * callCount(leg) ** 2;
}

/** The legs of a tour so far, last first. Taking them again also repeats the hidden state. */
export interface Way {
  readonly leg: Leg;
  readonly before: Way | undefined;
}

export function legsOf(way: Way | undefined): readonly Leg[] {
  const legs: Leg[] = [];
  for (let at = way; at !== undefined; at = at.before) legs.push(at.leg);
  return legs.reverse();
}

/** A call that is possible in a place, or a timer that may fire there. */
export interface Offer {
  readonly action: Action;
  readonly key: string;
  /** The way on which it was first offered. */
  readonly way: Way | undefined;
  /** Set once it has led beyond the model's constraints, which ends a tour. */
  isExit?: true;
}

export interface Link {
  readonly from: Place;
  readonly to: Place;
  readonly leg: Leg;
}

/** A state of the specification, or several if `read` does not show the order of a race. */
export class Place {
  readonly pair: Pair<number>;
  readonly offers: Map<string, Offer> = new Map();
  /** The simplest known leg to each neighbour. */
  readonly links: Map<Place, Link> = new Map();
  /** The offers of the last visit, which mostly are those of the next one. */
  lastOffers: readonly Offer[] = [];

  constructor(pair: Pair<number>) {
    this.pair = pair;
  }
}

const keys: WeakMap<Action, string> = new WeakMap();

export function keyOf(action: Action): string {
  return getOrCompute(keys, action, () => JSON.stringify(action));
}

export class Atlas {
  /** By the states of the live model, in the order of their discovery. */
  readonly places: Map<number, Place> = new Map();

  placeOf(pair: Pair<number>): Place {
    return getOrCompute(this.places, pair.state, () => new Place(pair));
  }

  link(from: Place, to: Place, leg: Leg): void {
    const known = from.links.get(to);
    if (from !== to && (known === undefined || costOf(leg) < costOf(known.leg)))
      from.links.set(to, { from, to, leg });
  }

  /** The fewest links to the nearest goal, which may be none. Undefined if no goal is in reach. */
  route(
    from: Place,
    isGoal: (place: Place) => boolean,
    isUsable: (link: Link) => boolean,
  ): readonly Link[] | undefined {
    const via = new Map<Place, Link | undefined>([[from, undefined]]);
    // The loop also visits the places that it adds.
    for (const place of via.keys()) {
      if (isGoal(place)) {
        const links: Link[] = [];
        for (let link = via.get(place); link !== undefined; link = via.get(link.from))
          links.push(link);
        return links.reverse();
      }
      for (const link of place.links.values())
        if (!via.has(link.to) && isUsable(link)) via.set(link.to, link);
    }
    return undefined;
  }
}
