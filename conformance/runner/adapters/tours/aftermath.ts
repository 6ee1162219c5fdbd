/**
 * A call that the specification refuses or ignores may still change hidden state, as a late result
 * does if it frees a permit twice. Only later calls show that. So these tours make such a call, and
 * then use up whatever it may have given, by repeating one type of call.
 */
import { getOrCompute, groupBy } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Action } from '../contract/contract.ts';
import { type Link, movesOf, type Offer, type Place } from './atlas.ts';
import type { Tour } from './tour.ts';
import type { Traveller } from './traveller.ts';

/** The most examples of one kind of refusal. */
const EXAMPLES = 3;
/** The most calls of one type in a row. */
const BURST = 6;
/** The random calls at the end of a tour. */
const LAST_CALLS = 4;

/** A call without an effect, and the link after which it is made. */
interface Refusal {
  readonly after: Link;
  readonly call: Action;
  /** True if the call had an effect before the link, so that it is late or repeated. */
  readonly isLate: boolean;
}

/**
 * @param budget the number of legs after which no tour starts
 * @throws Halt
 */
export function* followRefusals(traveller: Traveller, budget: number): Coroutine<void> {
  const { spent, judge, start } = traveller;
  const limit = spent.legs + budget;
  for (const { after, call } of refusals(traveller)) {
    const route = judge.atlas.route(
      start,
      (place) => place === after.from,
      () => true,
    );
    const legs = [...[...(route ?? []), after].map(({ leg }) => movesOf(leg)), [call]];
    for (const type of new Set([...after.to.offers.values()].map(({ action }) => action.type))) {
      if (spent.legs >= limit) return;
      yield* traveller.checked(function* (tour) {
        yield* traveller.repeat(tour, legs);
        yield* burst(traveller, tour, type);
        yield* traveller.randomLegs(tour, LAST_CALLS, 0);
      });
    }
  }
}

/**
 * A kind of refusal is the type of the call and that of the call before it. The kinds take turns,
 * and late calls get two turns before the others begin. The examples are near the start, where the
 * model's bounds leave the most room for further calls.
 */
function refusals({ conflicts, start }: Traveller): readonly Refusal[] {
  const kinds = new Map<string, Refusal[]>();
  const places = new Set<Place>([start]);
  // The loop also visits the places that it adds.
  for (const from of places)
    for (const after of from.links.values()) {
      places.add(after.to);
      for (const { action: call } of after.to.offers.values()) {
        if (conflicts.hasEffect(after.to, call)) continue;
        const isLate = conflicts.hasEffect(from, call);
        const kind = `${after.leg[0]?.action.type} ${call.type} ${isLate}`;
        const examples = getOrCompute(kinds, kind, () => []);
        const isNew = examples.every((other) => other.after.from !== from);
        if (isNew && examples.length < EXAMPLES) examples.push({ after, call, isLate });
      }
    }
  const rankOf = (i: number, { isLate }: Refusal): number => 2 * i + (isLate ? 0 : 3);
  return [...kinds.values()]
    .flatMap((examples) => examples.map((one, i) => ({ one, rank: rankOf(i, one) })))
    .sort((a, b) => a.rank - b.rank)
    .map(({ one }) => one);
}

/** Makes calls of one type while one has an effect, and then tries each of them. */
function* burst(traveller: Traveller, tour: Tour, type: string): Coroutine<void> {
  const { conflicts, options } = traveller;
  for (let left = BURST; left > 0 && tour.end === undefined; left--) {
    const offers = tour.offers.filter(({ action }) => action.type === type);
    const groups = groupBy(offers, ({ action }: Offer) => conflicts.hasEffect(tour.place, action));
    const offer = options.random.pick(groups.get(true) ?? []);
    const calls = offer === undefined ? offers.slice(0, BURST) : [offer];
    yield* traveller.repeat(
      tour,
      calls.map(({ action }) => [action]),
    );
    if (offer === undefined) return;
  }
}
