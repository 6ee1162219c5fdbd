/**
 * A schedule picks the moves of one segment of a test sequence. The segment ends as soon as the
 * system is quiet. If the schedule ends first, the sequence lets the remaining calls take turns.
 */
import type { Random } from '../../../checker/index.ts';
import { type Action, CHOICES, type Chooser, isList } from '../contract/contract.ts';
import { callsOf, inOneTick, isCompletion, PENDING, PHASE } from '../scheduler/moves.ts';
import { keyOf } from './state-graph.ts';

/** What a schedule sees of the system. It changes with every move. */
export interface View {
  readonly moves: readonly Action[];
  /** True if two calls may start in one tick. */
  readonly hasRoomForPair: boolean;
  /** True for an action that moves the time. */
  isTick(move: Action): boolean;
}

export interface Schedule {
  /** It calls a top-level generator, because V8 is slow to run a new generator function. */
  moves(view: View): Iterable<Action>;
  /** By default, `world.choose` returns its first option. */
  readonly choose?: Chooser;
}

type Calls = readonly [Action, Action?];

/** Picks one of `count` options. */
export type Decide = (count: number) => number;

/** A call that runs alone gives way after this many moves, because it may poll for the other. */
const MAX_ALONE = 40;
/**
 * After this many moves of one segment, the turns are random, and later further calls may start.
 */
const LONG_SEGMENT = { random: 100, withCalls: 300 } as const;

export function isOffered(call: Action, { moves }: View): boolean {
  const key = keyOf(call);
  return moves.some((move) => move === call || (move.type === call.type && keyOf(move) === key));
}

function mayShareTick(first: Action, second: Action, view: View): boolean {
  return view.hasRoomForPair && [first, second].every((x) => !isCompletion(x) && !view.isTick(x));
}

/**
 * The move by which the calls take turns: the oldest wrapped call returns. Calls that read and then
 * write therefore all read before any of them writes.
 * @param count the number of moves in this segment so far
 */
export function nextTurn({ moves }: View, count: number, random: () => Random): Action | undefined {
  if (count >= LONG_SEGMENT.withCalls) return random().pick(moves);
  return count >= LONG_SEGMENT.random
    ? random().pick(moves.filter(isCompletion))
    : moves.find(isCompletion);
}

/** Starts the calls as closely together as possible. */
export function together(calls: Calls): Schedule {
  return { moves: (view) => movesTogether(calls, view) };
}

function* movesTogether([first, second]: Calls, view: View): Iterable<Action> {
  if (second !== undefined && mayShareTick(first, second, view))
    return yield inOneTick(first, second);
  yield first;
  if (second !== undefined && isOffered(second, view)) yield second;
}

/** Where a call is paused, and what happened there. */
export interface Pause {
  /** The moves of the first call before it. A wrapped call takes two: it runs, and it returns. */
  readonly after: number;
  /** The most moves that let time pass in it. */
  readonly time: number;
  /** Set by the schedule: the number of such moves that were possible. */
  possibleTime?: number;
}

/**
 * Pauses the first call, lets time pass, runs the second call for as long as it can, and then lets
 * the first one go on. Most races need only one such interruption.
 */
export function interrupted(calls: Calls, pause: Pause): Schedule {
  return { moves: (view) => movesInterrupted(calls, pause, view) };
}

function* movesInterrupted([first, second]: Calls, pause: Pause, view: View): Iterable<Action> {
  const isWrapped = (move: Action): boolean => isCompletion(move) && move[PHASE] !== 'fire';
  yield first;
  for (let done = 0; done < pause.after; done++) {
    const oldest = view.moves.filter(
      (move) => isWrapped(move) && move[PENDING] === firstPending(view),
    );
    const move = oldest.at(-1) ?? view.moves.find(isCompletion);
    if (move !== undefined) yield move;
  }

  const timeMove = (): Action | undefined =>
    view.moves.find((move) => (isCompletion(move) ? !isWrapped(move) : view.isTick(move)));
  let passed = 0;
  pause.possibleTime = Number(timeMove() !== undefined);
  for (let move = timeMove(); move !== undefined && passed < pause.time; move = timeMove()) {
    yield move;
    passed += 1;
    pause.possibleTime = passed + Number(timeMove() !== undefined);
  }

  if (second === undefined || !isOffered(second, view)) return;
  // The paused calls keep their positions, because new ones are added at the end.
  const paused = Math.max(-1, ...view.moves.filter(isWrapped).map((move) => Number(move[PENDING])));
  yield second;
  for (let done = 0; done < MAX_ALONE; done++) {
    const own = view.moves.find((move) => isWrapped(move) && Number(move[PENDING]) > paused);
    if (own === undefined) return;
    yield own;
  }
}

function firstPending({ moves }: View): unknown {
  return moves.find(isCompletion)?.[PENDING];
}

/** Leaves every decision to `decide`. Further calls may join, as far as `concurrency` allows. */
export function decided(calls: Calls, decide: Decide): Schedule {
  return { choose: decide, moves: (view) => movesDecided(calls, decide, view) };
}

function* movesDecided([first, second]: Calls, decide: Decide, view: View): Iterable<Action> {
  const pick = <T>(options: readonly T[]): T | undefined =>
    options[options.length > 1 ? decide(options.length) : 0];
  const isPair = second !== undefined && mayShareTick(first, second, view) && decide(2) === 0;
  yield isPair ? inOneTick(first, second) : first;

  let later = isPair ? undefined : second;
  for (let count = 0; count < LONG_SEGMENT.random; count++) {
    const calls = view.moves.filter((move) => !isCompletion(move));
    const ticks = calls.filter((move) => view.isTick(move));
    const isNext = (move: Action): boolean =>
      later === undefined
        ? second !== undefined && !view.isTick(move)
        : keyOf(move) === keyOf(later);
    // Each kind of start counts once, or a long list of calls would crowd out the completions.
    const starts = [calls.filter(isNext), ticks].filter(({ length }) => length > 0);
    const completions = usefulCompletions(view, starts.length > 0).map((move) => [move]);
    const move = pick(pick([...completions, ...starts]) ?? []);
    if (move === undefined) return;
    if (!isCompletion(move) && isNext(move)) later = undefined;
    yield move;
  }
}

/** Running a call without returning makes a difference only if something can come in between. */
function usefulCompletions({ moves }: View, hasStarts: boolean): readonly Action[] {
  const all = moves.filter(isCompletion);
  const others = all.filter((move) => move[PHASE] !== 'run');
  return hasStarts || others.length > 1 ? all : others;
}

/**
 * Takes recorded moves again. It skips those that are impossible, as they may be after shrinking.
 */
export function repeated(recorded: readonly Action[]): Schedule {
  const current: Current = { choices: [] };
  return {
    choose: (count, position) => Math.min(Number(current.choices[position] ?? 0), count - 1),
    moves: (view) => movesRepeated(recorded, current, view),
  };
}

/** The recorded choices of the move that runs now. */
interface Current {
  choices: readonly unknown[];
}

function* movesRepeated(
  recorded: readonly Action[],
  current: Current,
  view: View,
): Iterable<Action> {
  for (const one of recorded) {
    const made = one[CHOICES];
    const move = possible(withoutChoices(one), view);
    current.choices = isList(made) ? made : [];
    if (move !== undefined) yield move;
  }
  current.choices = [];
}

export function withoutChoices(move: Action): Action {
  // The same object keeps its cached key.
  if (!(CHOICES in move)) return move;
  const { [CHOICES]: _, ...fields } = move;
  return { ...fields, type: move.type };
}

function possible(move: Action, view: View): Action | undefined {
  if (isCompletion(move))
    return view.moves.find((one) => one[PENDING] === move[PENDING] && one[PHASE] === move[PHASE]);
  const [first, second] = callsOf(move);
  if (!isOffered(first, view)) return undefined;
  return second === undefined || (view.hasRoomForPair && isOffered(second, view)) ? move : first;
}
