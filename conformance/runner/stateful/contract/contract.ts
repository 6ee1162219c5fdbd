/**
 * The contract between the runner and a stateful system, which is the same for JavaScript objects
 * and for child processes.
 */
import type { Json } from '../../../traces/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Action, Fields } from '../../compare/json-fields.ts';
import type { Limit } from '../../notes/caveats.ts';
import type { Unchecked } from '../../notes/notes.ts';

export type { Json } from '../../../traces/index.ts';

/** The version of the protocol for child processes, and of the files that `--export` writes. */
export const VERSION = 1;

export { type Action, type Fields, isFields, isList, itemsIn } from '../../compare/json-fields.ts';

/** The type of the action that completes a timer or wrapped call for which no call is waiting. */
export const BACKGROUND = 'Complete';

/** The field of an action that records which options `world.choose` returns. */
export const CHOICES = '#choices';

/** The check fails if one action can make more combinations of choices than this. */
export const MAX_CHOICES = 10_000;

/** A message that a node sends. */
export interface Sent {
  readonly to: string;
  /** The element that the specification adds to its set of messages, if there is one. */
  readonly message?: Json | undefined;
  /** Data that only the code reads. */
  readonly payload?: Json | undefined;
}

/**
 * One of several calls that overlap. `after` has the indexes of the calls that had returned before
 * it started.
 */
export interface Call {
  readonly action: Action;
  readonly after: readonly number[];
  /** True for a step from `world.took`, which the specification must take. */
  readonly isReported?: boolean;
  /** True if the binding held the call back, so that it need not take its step. */
  readonly isSkipped?: boolean;
  /**
   * With `returns`, the value that the variable must have after the call. If `keepsResult` is set,
   * it must keep its value instead.
   */
  readonly result?: Json | undefined;
  readonly keepsResult?: boolean;
}

/** What an action did, besides changing the system. */
export interface Effects {
  readonly sent?: readonly Sent[] | undefined;
  /** The steps of the specification that the action claims to have taken. */
  readonly steps?: readonly Action[] | undefined;
  /** The steps that must be disabled, or change nothing, after the action. */
  readonly owed?: readonly Action[] | undefined;
  /** Set if the action ended a group of overlapping calls. */
  readonly calls?: readonly Call[] | undefined;
  /**
   * The calls that now begin to wait for a later action, except those of `world.calls`, and the
   * waiting calls that have returned.
   */
  readonly waits?: readonly Action[] | undefined;
  readonly resumes?: readonly Action[] | undefined;
}

/** What the runner sees of a system. */
export interface Observation extends Effects {
  readonly variables: Fields;
  /** Identifies the whole state. */
  readonly key?: string | undefined;
  /** The actions to try next. The default is every step of the specification. */
  readonly actions?: readonly Action[] | undefined;
  /** True while a call has not returned. The variables need not match the specification then. */
  readonly isBusy?: boolean | undefined;
  /** True if two of the actions may start in one tick. */
  readonly hasRoomForPair?: boolean | undefined;
}

/** The code threw, crashed or ran out of time. */
export interface Failure {
  readonly error: string;
  /** What JavaScript code threw. */
  readonly cause?: unknown;
  /** Set if another program did not answer in time. */
  readonly isLate?: true;
}

/**
 * Asks for a new system to take the actions in `path`, and from that state each action in `next`.
 */
export interface Request {
  readonly node: string | undefined;
  readonly path: readonly Action[];
  readonly next: readonly Action[];
  /** Asks a driver that can see pending work to wait longer for it. */
  readonly isPatient?: boolean;
  /** Lets the driver leave out the keys, which may be slow to compute. */
  readonly isKeyless?: boolean;
  /** Added to the time limit of a child process, which answers only after the whole path. */
  readonly extraSeconds?: number;
}

/** The result of one action. */
export interface Tried {
  readonly action: Action;
  readonly seen: Observation | Failure;
  /** Replaces the action's own text in reports. */
  readonly text?: string | undefined;
}

export interface Reply {
  readonly state: Observation | Failure;
  /**
   * An action that makes choices has one entry for each, and a needless pair has none. After a
   * failure, the remaining actions may be missing.
   */
  readonly next: readonly Tried[];
}

/**
 * Picks one of `count` options for `world.choose`.
 * @param position the number of earlier choices in this scheduler step
 */
export type Chooser = (count: number, position: number) => number;

/**
 * The result of a scheduler step on the system that a driver keeps. Its action has the choices it
 * made.
 */
export interface TakenStep extends Tried {
  /** True if it has left callbacks, so that a further call in the same tick could matter. */
  readonly isAsync: boolean;
  /** True if it has turned out to be impossible, so that the system is of no further use. */
  readonly isVoid: boolean;
}

/** A driver that keeps one system, and needs no keys. */
export interface SequenceDriver {
  /**
   * True if no exhaustive search is possible, so that test sequences replace the search. A few
   * random calls may not have shown that yet.
   */
  readonly needsSequences: boolean;
  /** The types of the actions that advance the time. */
  readonly ticks: ReadonlySet<string>;
  /** True if it cannot keep a system after all, so that each call repeats the earlier ones. */
  readonly repeatsCalls?: boolean;
  /** Makes those random calls. */
  probe?(): Coroutine<void>;
  /** Repeats the first of them, and finds one that returned then, but now fails or waits. */
  firstNewFailure?(): Coroutine<Action | undefined>;
  /**
   * Replaces the kept system with a new one.
   * @param isPatient true to wait longer for real I/O
   */
  open(isPatient: boolean): Coroutine<Observation | Failure>;
  take(step: Action, choose: Chooser): Coroutine<TakenStep>;
  release(hasFailed: boolean): Coroutine<void>;
}

export interface WatchedRoute extends Pick<Request, 'node' | 'path'> {
  /** The search's own path to the same state, if that is another one. */
  readonly twin: Request['path'] | undefined;
}

/** Runs a system. */
export interface Driver {
  /** The reason why the system may have states or steps that the runner has not seen. */
  readonly unproved?: string | undefined;
  /** True if the system has parts that its default key cannot see. */
  readonly isKeyPartial?: boolean;
  /** The gaps for the variables that differed between states with the same key. */
  readonly hidden?: readonly Unchecked[];
  /** Describes work that was still running when an action returned. */
  readonly pending?: string | undefined;
  /** The gaps for all such work, and for timers that never fired. */
  readonly unawaited?: readonly Unchecked[];
  /** True once the code has left something to run later, so that calls could overlap. */
  readonly isAsync?: boolean;
  /**
   * True once the code has been async or has used the clock, so that no exhaustive search is
   * possible.
   */
  readonly isUnprovable?: boolean;
  /** True once a call has returned a value that `returns` does not compare. */
  readonly hasResults?: boolean;
  /** Helps to read a difference. Each line is a remark of its own. */
  readonly note?: string | undefined;
  /** True if the kept system has a timer that no call awaits, and no action fires. */
  readonly hasIdleTimer?: boolean;
  /** Set unless the driver only serves a replay. */
  readonly sequenceDriver?: SequenceDriver;
  /**
   * The kinds of behaviour that were left out.
   * @param hasRaces true if this search or another one lets calls overlap
   */
  notTried?(hasRaces: boolean): readonly Limit[];
  /** Answers the requests in order. After a crash it answers fewer, but always the first. */
  run(requests: readonly Request[]): Coroutine<readonly Reply[]>;
  /**
   * Takes an action on the system that the driver keeps for a node. Without an action, it replaces
   * that system with a new one.
   * @returns undefined if only `run` can tell the result, because the action makes choices or the
   *   driver keeps no system
   */
  advance?(
    node: string | undefined,
    action: Action | undefined,
    wantsKey: boolean,
  ): Coroutine<Observation | Failure | undefined>;
  /**
   * Tears down the kept systems.
   * @param hasFailed true if there is an earlier error, which an error of `teardown` must not hide
   */
  release?(hasFailed: boolean): Coroutine<void>;
  /**
   * Names a field in which the systems differ after the two paths, if the driver can look inside
   * them.
   */
  difference?(
    node: string | undefined,
    a: readonly Action[],
    b: readonly Action[],
  ): Coroutine<string | undefined>;
  /**
   * Runs the paths again, and returns a note for each function of the binding that reads a name
   * that it was not given.
   */
  unknownNames?(routes: readonly Pick<Request, 'node' | 'path'>[]): Coroutine<readonly string[]>;
  /** Sets `unproved` and `hidden` if these paths change state that the default key misses. */
  watchOutside?(routes: readonly WatchedRoute[]): Coroutine<void>;
  close(): void;
}

/** What a driver knows about the model. */
export interface Setting {
  readonly constants: Fields;
  /** Every step of the specification. */
  readonly actions: readonly Action[];
  /** The folder of the binding. */
  readonly root: string;
  /** The time limit for one request or action, in seconds. */
  readonly timeout: number;
  /** Names an action as the specification does. It is absent if there is no specification. */
  readonly actionText?: (action: Action) => string;
  readonly watcher?: ResultWatcher | undefined;
}

/** Sees what the calls of a JavaScript system return, so that a review can compare two versions. */
export interface ResultWatcher {
  /** Selects the numbers that `Math.random` gives to the next system. Checks use 0. */
  readonly seed: number;
  onCreate(system: unknown): void;
  /**
   * Called when a handler has returned, and when a call that it gave to `world.calls` has ended.
   */
  onResult(call: Action, value: unknown): void;
}

/** The settings of the scheduler for one search. */
export interface Scheduling {
  /**
   * The number of calls that may overlap. If it is undefined, each call runs alone, and wrapped
   * calls complete at once.
   */
  readonly overlap: number | undefined;
  /**
   * True if the global timers and clocks are virtual. They are real only with `copy`, which
   * excludes `overlap`.
   */
  readonly isVirtual: boolean;
  /** True if the scheduler fires the timers, and false if only `world.advance` does. */
  readonly firesTimers: boolean;
  /** The milliseconds by which a timer may be late. */
  readonly lateness: number | undefined;
  readonly neverOverlap: readonly (readonly [string, string])[];
  readonly comparesResults: boolean;
}

export function isFailure(seen: Observation | Failure): seen is Failure {
  return 'error' in seen;
}

/** Fields that begin with # belong to the runner. */
export function ownFields(action: Action): readonly string[] {
  return Object.keys(action).filter((name) => name !== 'type' && !name.startsWith('#'));
}
