/**
 * The functions and options with which a binding describes a JavaScript system, and the settings of
 * the scheduler that follow from them.
 */
import { TlaError } from '../../../checker/index.ts';
import { suggestion } from '../../compare/misfit.ts';
import type { Action, Fields, Scheduling } from '../contract/contract.ts';
import type { Returns } from '../contract/returns.ts';
import type { World } from '../scheduler/world.ts';
import { fromJson } from '../values/to-json.ts';
import type { UnknownNames } from './unknown-names.ts';

/** The functions that bind a system `S` with actions `A` and constants `C`. */
export interface Adapter<S, A, C> {
  /** Creates the system in its initial state. */
  create(constants: C, world: World): S | Promise<S>;
  /**
   * Performs an action. The result is awaited, and compared only if `returns` is set. An exception
   * is a finding.
   */
  act(system: S, action: A, world: World): unknown;
  /**
   * Returns the specification's variables as plain values. It may leave out variables that the
   * steps determine.
   */
  read(system: S): object | Promise<object>;
  /**
   * Returns a value that identifies the whole state, hidden parts included. The default is
   * everything reachable from the system.
   */
  key?(system: S): unknown;
  /**
   * Copies a system, so that a path is replayed once per state and not once per action. Calls then
   * never overlap, and timers are real.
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
   * Gives the code virtual timers and clocks, which only `world.advance` moves. A call may then
   * wait for a later action.
   */
  readonly clock?: 'virtual' | undefined;
  /**
   * The number of calls that may overlap. With `handlers`, the default is 2. With `act`, calls
   * overlap only if it is set.
   */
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

/**
 * Binds a system with one function for each action. Its clock is virtual, and its async calls
 * overlap.
 */
export interface HandlerAdapter<S, A extends { readonly type: string }, C>
  extends Omit<Adapter<S, A, C>, 'act'> {
  /**
   * Each has the name that `Next` lists. It makes the call, and returns its result or promise. An
   * exception is a finding.
   */
  readonly handlers: Handlers<S, A>;
}

/** Either form, with its types erased. */
export type AnyAdapter = Omit<Adapter<unknown, Action, Fields>, 'act'> &
  Partial<
    Pick<Adapter<unknown, Action, Fields>, 'act'> &
      Pick<HandlerAdapter<unknown, Action, Fields>, 'handlers'>
  >;

export function schedulingOf(
  { handlers, copy, clock, lateTimers, returns, neverOverlap = [] }: AnyAdapter,
  overlap: number | undefined,
): Scheduling {
  const isVirtual = clock !== undefined || (handlers !== undefined && copy === undefined);
  const firesTimers = clock === undefined && (isVirtual || overlap !== undefined);
  return {
    overlap,
    isVirtual,
    firesTimers,
    neverOverlap,
    lateness: lateTimers,
    comparesResults: returns !== undefined,
  };
}

/**
 * Calls `act` or the action's handler. The code gets a copy of the action, because it may keep and
 * change it.
 * @throws TlaError
 */
export function dispatch(
  adapter: AnyAdapter,
  system: unknown,
  action: Action,
  world: World,
  names: UnknownNames | undefined,
): unknown {
  const { handlers } = adapter;
  const copy = fromJson<Action>(action);
  if (handlers === undefined)
    return adapter.act?.(
      system,
      names?.ofAction(`in ${action.type}, \`act\``, action, copy) ?? copy,
      world,
    );

  requireHandler(adapter, action);
  const given = names?.ofAction(`the handler of ${action.type}`, action, copy) ?? copy;
  return handlers[action.type]?.(system, given, world);
}

/** @throws TlaError */
export function requireHandler({ handlers }: AnyAdapter, { type }: Action): void {
  if (handlers !== undefined && !Object.hasOwn(handlers, type))
    throw new TlaError(
      'config',
      `The action ${type} has no handler${suggestion(type, Object.keys(handlers))}`,
    );
}
