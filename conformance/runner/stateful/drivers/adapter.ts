/**
 * The functions and options with which a binding describes a JavaScript system, and the settings of
 * the scheduler that follow from them.
 */
import { TlaError } from '../../../checker/index.ts';
import { suggestion } from '../../compare/binding-problem.ts';
import { fromJson } from '../../compare/to-json.ts';
import type { Action, Fields, Scheduling } from '../contract/contract.ts';
import type { Returns } from '../contract/returns.ts';
import type { World } from '../scheduler/world.ts';
import type { UnknownNames } from './unknown-names.ts';

/** The functions that bind a system `S` with actions `A` and constants `C`. */
export interface Adapter<S, A extends { readonly type: string }, C> {
  /** Creates the system in its initial state. */
  create(constants: C, world: World): S | Promise<S>;
  /**
   * One function for each action, with the name that `Next` lists. It makes the call, and returns
   * its result or promise. An exception is a finding.
   */
  readonly handlers: Handlers<S, A>;
  /** Returns the specification's variables as plain values, except those that `omit` lists. */
  read(system: S): object | Promise<object>;
  /**
   * Returns a value that identifies the whole state, hidden parts included. The default is
   * everything reachable from the system.
   */
  key?(system: S): unknown;
  /**
   * Copies a system, so that a path is replayed once per state and not once per action. Timers are
   * then real. Async code is checked without it too, unless `concurrency` is 1.
   */
  copy?(system: S): S;
  /** Lists the actions to try. The default is every step of the specification. */
  actions?(system: S, constants: C): readonly A[];
  /**
   * Releases what a system holds. It is called once for each system that `create` or `copy` has
   * returned.
   */
  teardown?(system: S): unknown;
  /** Compares the result of each call with a variable, or with a field of one. */
  readonly returns?: Returns | undefined;
  /**
   * Lets only `world.advance` move the virtual clock. By default, the scheduler fires the timers
   * unless it finds a handler that calls `world.advance`.
   */
  readonly clock?: 'virtual' | undefined;
  /** The number of calls in a race. The default is 2. */
  readonly concurrency?: number | undefined;
  /**
   * Pairs of actions whose calls are not to overlap, because callers avoid that race or you accept
   * it. The verdict lists them.
   */
  readonly neverOverlap?: readonly (readonly [string, string])[] | undefined;
  /** Also tries each timer this many milliseconds late, as after a busy event loop. */
  readonly lateTimers?: number | undefined;
}

/**
 * This is the type of a method, so that a handler may declare narrower parameters than `Fields`, as
 * in `(s, { c }: { c: string })`.
 */
type Handler<S, P> = { handle(system: S, parameters: P, world: World): unknown }['handle'];

/** The members of `A` that may have the type `T`. */
type WithType<A, T> = A extends { readonly type: infer U } ? (T extends U ? A : never) : never;

/**
 * A function for each action. If `A` lists the actions, the compiler checks the names and the
 * parameters.
 */
export type Handlers<S, A extends { readonly type: string } = Action> = {
  readonly [T in A['type']]: Handler<
    S,
    string extends T ? (Action extends A ? Fields : A) : WithType<A, T>
  >;
};

/** An adapter with its types erased. */
export type AnyAdapter = Adapter<unknown, Action, Fields>;

export function schedulingOf(
  { copy, clock, lateTimers, returns, neverOverlap = [] }: AnyAdapter,
  overlap: number | undefined,
): Scheduling {
  const isVirtual = copy === undefined;
  return {
    overlap,
    isVirtual,
    firesTimers: isVirtual && clock === undefined,
    neverOverlap,
    lateness: lateTimers,
    comparesResults: returns !== undefined,
  };
}

/**
 * Calls the action's handler. The code gets a copy of the action, because it may keep and change
 * it.
 * @throws TlaError
 */
export function dispatch(
  adapter: AnyAdapter,
  system: unknown,
  action: Action,
  world: World,
  names: UnknownNames | undefined,
): unknown {
  requireHandler(adapter, action);
  const copy = fromJson<Action>(action);
  const given = names?.ofAction(action, copy) ?? copy;
  return adapter.handlers[action.type]?.(system, given, world);
}

/** @throws TlaError */
export function requireHandler({ handlers }: AnyAdapter, { type }: Action): void {
  if (!Object.hasOwn(handlers, type))
    throw new TlaError(
      'config',
      `The action ${type} has no handler${suggestion(type, Object.keys(handlers))}`,
    );
}
