/**
 * Repeats a test sequence that once failed. A change of the code shifts its awaits, so that the
 * recorded scheduler steps may miss a race that is still there. Each race therefore also gets its
 * other schedules.
 */
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Action } from '../contract/contract.ts';
import { Unfinished } from '../model/graph.ts';
import { Race } from './jobs.ts';
import type { SequenceRunner } from './runner.ts';
import { repeated, withoutChoices } from './schedules.ts';
import type { TestSequence } from './sequence.ts';
import { callsIn, keyOf, type Offer, stepsOf } from './state-graph.ts';

type Segments = readonly (readonly Action[])[];

const RANDOM_SCHEDULES = 32;
const ADVICE = 'Run `conform` without a trace';

/** @throws Halt, Unfinished */
export function* repeatRaces(runner: SequenceRunner, segments: Segments): Coroutine<void> {
  yield* runner.checked(function* (sequence) {
    for (const segment of segments) yield* repeatSegment(runner, sequence, segment);
  });
  for (const at of segments.keys()) yield* vary(runner, segments, at);
}

/**
 * Makes every call of a recorded segment, because a pass without one of them would say nothing
 * about the race. A fix may have removed an await or a timer, so calls that no longer overlap are
 * made one after the other.
 * @throws Unfinished
 */
function* repeatSegment(
  runner: SequenceRunner,
  sequence: TestSequence,
  segment: readonly Action[],
): Coroutine<void> {
  const left = [...callsIn(segment)];
  if (sequence.end === undefined)
    for (const made of callsIn(stepsOf(yield* sequence.take(repeated(segment))))) {
      const at = left.findIndex((call) => offerOf(call).key === offerOf(made).key);
      if (at >= 0) left.splice(at, 1);
    }
  for (const call of left) {
    if (sequence.end === 'wrong') return;
    const text = runner.oracle.live.actionText(call);
    if (sequence.end === 'outside')
      throw new Unfinished(`the model or the binding excludes the trace before ${text}`, ADVICE);
    if ((yield* sequence.take(repeated([call]))).length === 0)
      throw new Unfinished(`the binding no longer offers ${text} where the trace takes it`, ADVICE);
  }
}

function offerOf(call: Action): Offer {
  const action = withoutChoices(call);
  return { action, key: keyOf(action), history: undefined };
}

function* vary(runner: SequenceRunner, segments: Segments, at: number): Coroutine<void> {
  const calls = callsIn(segments[at] ?? []).filter(
    ({ type }) => !runner.sequenceDriver.ticks.has(type),
  );
  const [first, second] = calls.map(offerOf);
  if (first === undefined || (second === undefined && at < segments.length - 1)) return;

  const race = new Race(second ? [first, second] : [first], runner.options.random);
  const body = function* (sequence: TestSequence): Coroutine<void> {
    yield* runner.repeat(sequence, segments.slice(0, at));
    const isPossible =
      sequence.end === undefined && sequence.offers.some(({ key }) => key === first.key);
    if (isPossible) yield* runner.attempt(sequence, race);
    else race.isMissed = true;
    yield* runner.repeat(sequence, segments.slice(at + 1));
  };
  while (!race.isDone && !race.isMissed && race.randomAttempts < RANDOM_SCHEDULES)
    yield* runner.checked(body);
}
