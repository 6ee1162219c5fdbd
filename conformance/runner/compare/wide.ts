/**
 * What a binding declares to be tested beyond its small models. A property-based test (`wide`) uses
 * a model whose constants are too large for a search, and that has no constraints. Its states come
 * from long random walks, in which the code runs alone, and from the binding's generator.
 */
import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import type { Plain } from './tla.ts';

/** The long random walks of a property-based test. */
export interface LongWalks {
  readonly count: number;
  /** The maximum number of steps in one run. */
  readonly depth: number;
  /**
   * The types of the actions that undo progress, such as crashes and timeouts. Runs take them
   * seldom.
   */
  readonly rare?: readonly string[] | undefined;
}

export const LONG_WALKS: LongWalks = { count: 20, depth: 300 };

export interface WideModel {
  readonly name: string;
  /** The configuration to start from. Its constraints and properties are left out. */
  readonly config: string;
  /**
   * A module that extends the binding's specification, if the configuration needs one. It must be
   * in the same folder.
   */
  readonly spec?: string | undefined;
  /**
   * Constants that replace those of the configuration, as in `Server = {s1, s2, s3, s4}` or
   * `Quorum <- Majorities`.
   */
  readonly constants?: readonly string[] | undefined;
  /**
   * Other names for model values, as in `{ s1: 'node-10', s2: '7' }`. A name that is no identifier
   * is a string in the specification, and `t.model` converts it.
   */
  readonly names?: Readonly<Record<string, string>> | undefined;
  /** The default is 20 runs of 300 steps. */
  readonly far?: LongWalks | undefined;
  /** The number of generated states. The default is 1,000 if the binding has `states`. */
  readonly generated?: number | undefined;
  /**
   * How many steps the code takes from each generated state. The states that it reaches are
   * compared too, so the specification must be defined in them. The default is 0.
   */
  readonly steps?: number | undefined;
}

/**
 * The part of fast-check's `Arbitrary` that identifies it. The package does not import the type, so
 * that fast-check stays optional.
 */
export interface StateArbitrary<S> {
  generate(...parameters: never[]): { readonly value: S };
  shrink(...parameters: never[]): unknown;
}

/**
 * Makes the random choices of a generator. A failing state shrinks towards the choices 0, `false`
 * and the first item.
 */
export interface Draw {
  /** A whole number from 0 to n - 1, or 0 if n is less than 1. */
  below(n: number): number;
  /** True once in n times. */
  oneIn(n: number): boolean;
  /** @throws if there are no items */
  pick<T>(items: readonly T[]): T;
}

export interface StateTools<S, A extends Tagged> {
  readonly constant: (name: string) => Plain;
  /**
   * The code in this model, for its initial state, or to let it send the messages of a generated
   * state.
   */
  readonly code: CodeModel<S, A>;
  /**
   * Makes a fast-check arbitrary from a function. This suits states whose parts depend on one
   * another.
   */
  readonly drawn: (build: (draw: Draw) => S) => StateArbitrary<S>;
}

export interface Wide<S, A extends Tagged> {
  readonly models: readonly WideModel[];
  /**
   * Returns a fast-check arbitrary for states of the code. They need not be reachable, but the
   * specification must be defined in them.
   */
  states?(tools: StateTools<S, A>): StateArbitrary<S>;
  /**
   * Whether a state keeps the assumptions of the generator, such as one request for each ballot. A
   * step from an unreachable state may break them, and `steps` then takes another one.
   */
  isPossible?(state: S, constant: (name: string) => Plain): boolean;
  /**
   * Removes the old messages from a state. Without it, a network that keeps every message makes
   * each step of a long random walk slower than the last. A difference is confirmed with all
   * messages kept.
   */
  lose?(state: S, isOld: (message: object) => boolean): S;
}

const GENERATED_STATES = 1000;

/** The number of states that a property-based test takes from its binding's generator. */
export function generatedCount<S, A extends Tagged>(
  { wide }: { readonly wide?: Wide<S, A> | undefined },
  { generated }: Pick<WideModel, 'generated'>,
): number {
  return generated ?? (wide?.states === undefined ? 0 : GENERATED_STATES);
}

/** The largest value of one kind, and the variable that contains it. */
export interface Largest {
  readonly size: number;
  readonly variable: string;
}

/** How large the compared states were. */
export interface Reach {
  /** The size of each constant set that is the domain of a variable, such as `Server`. */
  readonly domains: Readonly<Record<string, number>>;
  readonly sequence?: Largest | undefined;
  readonly set?: Largest | undefined;
  readonly number?: Largest | undefined;
}

/** What a property-based test has covered. */
export interface WideSummary {
  readonly seed: number;
  readonly runs: number;
  /**
   * The steps that the code took in long random walks, and the number of their states that were
   * compared.
   */
  readonly steps: number;
  readonly farStates: number;
  /** The generated states, and those that were reached from them. */
  readonly generatedStates: number;
  readonly reach: Reach;
}
