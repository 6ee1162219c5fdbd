/**
 * A schedule picks the scheduler steps of one segment of a test sequence. The segment ends as soon
 * as the system is quiet. If the schedule ends first, the sequence lets the remaining calls take
 * turns.
 */
import type { Random } from '../../../checker/index.ts';
import { type Action, CHOICES, type Chooser, isList } from '../contract/contract.ts';
import { callsOf, inOneTick, isCompletion, PENDING, PHASE } from '../scheduler/steps.ts';
import { keyOf } from './state-graph.ts';

/** What a schedule sees of the system. It changes with every step. */
export interface View {
  readonly steps: readonly Action[];
  /** True if two calls may start in one tick. */
  readonly hasRoomForPair: boolean;
  /** True for an action that advances the time. */
  isTick(step: Action): boolean;
}

export interface Schedule {
  /** It calls a top-level generator, because V8 is slow to run a new generator function. */
  steps(view: View): Iterable<Action>;
  /** By default, `world.choose` returns its first option. */
  readonly choose?: Chooser;
}

type Calls = readonly [Action, Action?];

/** Picks one of `count` options. */
export type Decide = (count: number) => number;

/** A call that runs alone gives way after this many steps, because it may poll for the other. */
const MAX_ALONE = 40;
/**
 * After this many steps of one segment, the turns are random, and later further calls may start.
 */
const LONG_SEGMENT = { random: 100, withCalls: 300 } as const;

export function isOffered(call: Action, { steps }: View): boolean {
  const key = keyOf(call);
  return steps.some((step) => step === call || (step.type === call.type && keyOf(step) === key));
}

function mayShareTick(first: Action, second: Action, view: View): boolean {
  return view.hasRoomForPair && [first, second].every((x) => !isCompletion(x) && !view.isTick(x));
}

/**
 * The step by which the calls take turns: the oldest wrapped call returns. Calls that read and then
 * write therefore all read before any of them writes.
 * @param count the number of steps in this segment so far
 */
export function nextTurn({ steps }: View, count: number, random: () => Random): Action | undefined {
  if (count >= LONG_SEGMENT.withCalls) return random().pick(steps);
  return count >= LONG_SEGMENT.random
    ? random().pick(steps.filter(isCompletion))
    : steps.find(isCompletion);
}

/** Starts the calls as closely together as possible. */
export function together(calls: Calls): Schedule {
  return { steps: (view) => stepsTogether(calls, view) };
}

function* stepsTogether([first, second]: Calls, view: View): Iterable<Action> {
  if (second !== undefined && mayShareTick(first, second, view))
    return yield inOneTick(first, second);
  yield first;
  if (second !== undefined && isOffered(second, view)) yield second;
}

/** Where a call is paused, and what happened there. */
export interface Pause {
  /** The steps of the first call before it. A wrapped call takes two: it runs, and it returns. */
  readonly after: number;
  /** The most steps that let time pass in it. */
  readonly time: number;
  /** Set by the schedule: the number of such steps that were possible. */
  possibleTime?: number;
}

/**
 * Pauses the first call, lets time pass, runs the second call for as long as it can, and then lets
 * the first one go on. Most races need only one such interruption.
 */
export function interrupted(calls: Calls, pause: Pause): Schedule {
  return { steps: (view) => stepsInterrupted(calls, pause, view) };
}

function* stepsInterrupted([first, second]: Calls, pause: Pause, view: View): Iterable<Action> {
  const isWrapped = (step: Action): boolean => isCompletion(step) && step[PHASE] !== 'fire';
  yield first;
  for (let done = 0; done < pause.after; done++) {
    const oldest = view.steps.filter(
      (step) => isWrapped(step) && step[PENDING] === firstPending(view),
    );
    const step = oldest.at(-1) ?? view.steps.find(isCompletion);
    if (step !== undefined) yield step;
  }

  const timeStep = (): Action | undefined =>
    view.steps.find((step) => (isCompletion(step) ? !isWrapped(step) : view.isTick(step)));
  let passed = 0;
  pause.possibleTime = Number(timeStep() !== undefined);
  for (let step = timeStep(); step !== undefined && passed < pause.time; step = timeStep()) {
    yield step;
    passed += 1;
    pause.possibleTime = passed + Number(timeStep() !== undefined);
  }

  if (second === undefined || !isOffered(second, view)) return;
  // The paused calls keep their positions, because new ones are added at the end.
  const paused = Math.max(-1, ...view.steps.filter(isWrapped).map((step) => Number(step[PENDING])));
  yield second;
  for (let done = 0; done < MAX_ALONE; done++) {
    const own = view.steps.find((step) => isWrapped(step) && Number(step[PENDING]) > paused);
    if (own === undefined) return;
    yield own;
  }
}

function firstPending({ steps }: View): unknown {
  return steps.find(isCompletion)?.[PENDING];
}

/** Leaves every decision to `decide`. Further calls may join, as far as `concurrency` allows. */
export function decided(calls: Calls, decide: Decide): Schedule {
  return { choose: decide, steps: (view) => stepsDecided(calls, decide, view) };
}

function* stepsDecided([first, second]: Calls, decide: Decide, view: View): Iterable<Action> {
  const pick = <T>(options: readonly T[]): T | undefined =>
    options[options.length > 1 ? decide(options.length) : 0];
  const isPair = second !== undefined && mayShareTick(first, second, view) && decide(2) === 0;
  yield isPair ? inOneTick(first, second) : first;

  let later = isPair ? undefined : second;
  for (let count = 0; count < LONG_SEGMENT.random; count++) {
    const calls = view.steps.filter((step) => !isCompletion(step));
    const ticks = calls.filter((step) => view.isTick(step));
    const isNext = (step: Action): boolean =>
      later === undefined
        ? second !== undefined && !view.isTick(step)
        : keyOf(step) === keyOf(later);
    // Each kind of start counts once, or a long list of calls would crowd out the completions.
    const starts = [calls.filter(isNext), ticks].filter(({ length }) => length > 0);
    const completions = usefulCompletions(view, starts.length > 0).map((step) => [step]);
    const step = pick(pick([...completions, ...starts]) ?? []);
    if (step === undefined) return;
    if (!isCompletion(step) && isNext(step)) later = undefined;
    yield step;
  }
}

/** Running a call without returning makes a difference only if something can come in between. */
function usefulCompletions({ steps }: View, hasStarts: boolean): readonly Action[] {
  const all = steps.filter(isCompletion);
  const others = all.filter((step) => step[PHASE] !== 'run');
  return hasStarts || others.length > 1 ? all : others;
}

/**
 * Takes recorded steps again. It skips those that are impossible, as they may be after shrinking.
 */
export function repeated(recorded: readonly Action[]): Schedule {
  const current: Current = { choices: [] };
  return {
    choose: (count, position) => Math.min(Number(current.choices[position] ?? 0), count - 1),
    steps: (view) => stepsRepeated(recorded, current, view),
  };
}

/** The recorded choices of the step that runs now. */
interface Current {
  choices: readonly unknown[];
}

function* stepsRepeated(
  recorded: readonly Action[],
  current: Current,
  view: View,
): Iterable<Action> {
  for (const one of recorded) {
    const made = one[CHOICES];
    const step = possible(withoutChoices(one), view);
    current.choices = isList(made) ? made : [];
    if (step !== undefined) yield step;
  }
  current.choices = [];
}

export function withoutChoices(step: Action): Action {
  // The same object keeps its cached key.
  if (!(CHOICES in step)) return step;
  const { [CHOICES]: _, ...fields } = step;
  return { ...fields, type: step.type };
}

function possible(step: Action, view: View): Action | undefined {
  if (isCompletion(step))
    return view.steps.find((one) => one[PENDING] === step[PENDING] && one[PHASE] === step[PHASE]);
  const [first, second] = callsOf(step);
  if (!isOffered(first, view)) return undefined;
  return second === undefined || (view.hasRoomForPair && isOffered(second, view)) ? step : first;
}
