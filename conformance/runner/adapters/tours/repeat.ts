/**
 * Repeats a tour that once failed. A change of the code shifts its awaits, so that the recorded
 * moves may miss a race that is still there. Each race therefore also gets its other schedules.
 */
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Action } from '../contract/contract.ts';
import { Unfinished } from '../model/graph.ts';
import { callsIn, keyOf, movesOf, type Offer } from './atlas.ts';
import { Race } from './jobs.ts';
import { repeated, withoutChoices } from './schedules.ts';
import type { Tour } from './tour.ts';
import type { Traveller } from './traveller.ts';

type Legs = readonly (readonly Action[])[];

const RANDOM_SCHEDULES = 32;
const ADVICE = 'Run `conform` without a trace';

/** @throws Halt, Unfinished */
export function* repeatRaces(traveller: Traveller, legs: Legs): Coroutine<void> {
  yield* traveller.checked(function* (tour) {
    for (const leg of legs) yield* repeatLeg(traveller, tour, leg);
  });
  for (const at of legs.keys()) yield* vary(traveller, legs, at);
}

/**
 * Makes every call of a recorded leg, because a pass without one of them would say nothing about
 * the race. A fix may have removed an await or a timer, so calls that no longer overlap are made
 * one after the other.
 * @throws Unfinished
 */
function* repeatLeg(traveller: Traveller, tour: Tour, leg: readonly Action[]): Coroutine<void> {
  const left = [...callsIn(leg)];
  if (tour.end === undefined)
    for (const made of callsIn(movesOf(yield* tour.take(repeated(leg))))) {
      const at = left.findIndex((call) => offerOf(call).key === offerOf(made).key);
      if (at >= 0) left.splice(at, 1);
    }
  for (const call of left) {
    if (tour.end === 'wrong') return;
    const text = traveller.judge.live.actionText(call);
    if (tour.end === 'outside')
      throw new Unfinished(`the model or the binding excludes the trace before ${text}`, ADVICE);
    if ((yield* tour.take(repeated([call]))).length === 0)
      throw new Unfinished(`the binding no longer offers ${text} where the trace takes it`, ADVICE);
  }
}

function offerOf(call: Action): Offer {
  const action = withoutChoices(call);
  return { action, key: keyOf(action), way: undefined };
}

function* vary(traveller: Traveller, legs: Legs, at: number): Coroutine<void> {
  const calls = callsIn(legs[at] ?? []).filter(({ type }) => !traveller.tourer.ticks.has(type));
  const [first, second] = calls.map(offerOf);
  if (first === undefined || (second === undefined && at < legs.length - 1)) return;

  const race = new Race(second ? [first, second] : [first], traveller.options.random);
  const travel = function* (tour: Tour): Coroutine<void> {
    yield* traveller.repeat(tour, legs.slice(0, at));
    const isPossible = tour.end === undefined && tour.offers.some(({ key }) => key === first.key);
    if (isPossible) yield* traveller.attempt(tour, race);
    else race.isMissed = true;
    yield* traveller.repeat(tour, legs.slice(at + 1));
  };
  while (!race.isDone && !race.isMissed && race.randomAttempts < RANDOM_SCHEDULES)
    yield* traveller.checked(travel);
}
