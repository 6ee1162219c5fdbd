/**
 * Repeats a tour that once failed. A change of the code shifts its awaits, so that the recorded
 * moves may miss a race that is still there. Each race therefore also gets its other schedules.
 */
import type { Coroutine } from '../../compare/coroutine.ts';
import { type Action, CHOICES } from '../contract/contract.ts';
import { Unfinished } from '../model/graph.ts';
import { callsIn, keyOf } from './atlas.ts';
import { Race } from './jobs.ts';
import { repeated } from './schedules.ts';
import type { Tour } from './tour.ts';
import type { Traveller } from './traveller.ts';

type Legs = readonly (readonly Action[])[];

const RANDOM_SCHEDULES = 32;

/** @throws Halt, Unfinished */
export function* repeatRaces(traveller: Traveller, legs: Legs): Coroutine<void> {
  yield* traveller.checked(function* (tour) {
    for (const leg of legs) {
      if (tour.end !== undefined) return;
      const wanted = callsIn(leg.slice(0, 1));
      const taken = yield* tour.take(repeated(leg));
      // A fix may well have removed a timer.
      if (taken.length === 0 && wanted[0] !== undefined)
        throw new Unfinished(
          `the binding no longer offers ${traveller.judge.live.actionText(wanted[0])} where the trace takes it`,
          'Run `conform` without a trace',
        );
    }
  });
  for (const at of legs.keys()) yield* vary(traveller, legs, at);
}

function* vary(traveller: Traveller, legs: Legs, at: number): Coroutine<void> {
  const calls = callsIn(legs[at] ?? []).filter(({ type }) => !traveller.tourer.ticks.has(type));
  const [first, second] = calls.map(({ [CHOICES]: _, ...call }) => {
    const action = { ...call, type: call.type };
    return { action, key: keyOf(action), way: undefined };
  });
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
