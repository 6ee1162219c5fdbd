/**
 * The mapping that `anyBinding` declares: an abstraction function, which computes the
 * specification's variables from a state of the code, and a table from the code's actions to steps.
 */

import type { Tagged } from '../../../src/core/index.ts';
import type { ActionOf } from './cast.ts';
import type { TlaValue } from './tla.ts';

/** One step of the specification: an action's name with the values of its parameters. */
export interface SpecStep {
  readonly name: string;
  readonly parameters: readonly TlaValue[];
}

/**
 * A step of the specification that the code must not skip. After the code's action, this step must
 * be disabled in the specification or leave the state unchanged.
 */
export interface RequiredStep<S> extends SpecStep {
  /** The requirement is waived if the code's action took one of these steps. */
  readonly unless?: readonly SpecStep[];
  /**
   * The state in which to test the step, if not the state that the code reached. For example, a
   * binding can remove all messages except the one that was received.
   */
  readonly in?: S;
  /**
   * Fields that replace those of that state. Unlike `in`, this lets many states share one list of
   * steps.
   */
  readonly replacing?: Partial<S>;
}

/**
 * An input from outside the model, such as a message from an unknown server, which the code must
 * ignore.
 */
export interface InvalidInput<S, A> {
  /** A state that contains the input, for example with the unknown server's message in flight. */
  readonly in: S;
  /** The action to try in that state. The code must refuse it or leave the state unchanged. */
  readonly action: A;
}

/**
 * One call of a helper that exists both as a definition in the specification and as a function in
 * the code.
 */
export interface HelperCall {
  /** The arguments. */
  readonly of: readonly TlaValue[];
  /** The code's result. */
  readonly is: TlaValue;
}

/** A variable that depends on only one part of the state. See `ofPart`. */
export interface OfPart<S> {
  readonly part: (s: S) => object;
  readonly read: (s: S) => TlaValue;
}

/** Computes one variable of the specification from a state of the code. */
export type Abstraction<S> = ((s: S) => TlaValue) | OfPart<S>;

/**
 * Declares that a variable depends on only one part of the state. Variables with the same `part`
 * function are computed together and cached by the part's identity, so a step recomputes only the
 * parts that it changes. Parts must be immutable.
 */
export function ofPart<S, P extends object>(
  part: (s: S) => P,
  read: (part: P) => TlaValue,
): OfPart<S> {
  return { part, read: (s) => read(part(s)) };
}

/** Maps the code's states `S` and actions `A` to the specification's variables `V` and steps. */
export interface Refinement<S, A extends Tagged, V extends string> {
  /** For each variable, a function that computes it from a state of the code. */
  readonly variables: { readonly [K in V]: Abstraction<S> };
  /**
   * Maps each action of the code, taken in the state `from`, to steps of the specification. An
   * empty list means that the variables must not change. More than one step is allowed only with
   * the relation `refines`.
   *
   * If a function cannot receive `from`, as in `(a) => ...`, its result is cached per action
   * object. `(...args) => ...` is not cached.
   */
  readonly actions: {
    readonly [K in A['type']]: (a: ActionOf<A, K>, from: S) => readonly SpecStep[];
  };
  /**
   * Returns the steps that the code must not skip when it handles an action. If the code refuses
   * the action, `to` equals `from`. This applies only to the relation `refines`, which otherwise
   * allows the code to skip any step. A frozen list is read only once.
   */
  readonly owed?: ((a: A, to: S, from: S) => readonly RequiredStep<S>[]) | undefined;
  /**
   * Named properties of state that exists only in the code. They are checked after every action,
   * including refused ones.
   */
  readonly properties?: { readonly [name: string]: (a: A, to: S, from: S) => boolean } | undefined;
  /** Returns inputs from outside the model, which the code must ignore in this state. */
  readonly strangers?: ((s: S) => readonly InvalidInput<S, A>[]) | undefined;
  /**
   * For each definition of the specification that the code also implements, returns the calls that
   * an action makes in a state. They are evaluated only after a divergence, so that the report can
   * name the innermost helper whose results differ.
   */
  readonly helpers?: { readonly [name: string]: (s: S, a: A) => readonly HelperCall[] } | undefined;
}
