/**
 * The one interface for the code under test. The search, the walks, the replay, `review` and the
 * explorer know the code only through it.
 *
 * Each kind of binding implements it: declared/ for `anyBinding`, pure/ for `pureBinding`, and
 * stateful/ for stateful code.
 */

import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import type { ActionLabel } from '../../checker/index.ts';
import type { Caveat } from '../notes/caveats.ts';
import type { BindingProblem } from './binding-problem.ts';
import type { TlaValue } from './cast.ts';
import type { Choices } from './choices.ts';
import type { CodeHash } from './code-hash.ts';
import type { Coroutine } from './coroutine.ts';
import type { Departures } from './departures.ts';
import type { Described, InferredSummary, PathStep } from './findings.ts';
import type { Label } from './labels.ts';
import type { Mismatch } from './mismatch.ts';
import type { IsKnown, PairCheck, Stepping } from './pair.ts';
import type { CodeSuccessor, Pair } from './paired-states.ts';
import type { Purity } from './purity.ts';
import type { SpecSteps } from './spec-steps.ts';

/**
 * The relation that the check must establish.
 *
 * - `identical`: in every state, the code and the specification take exactly the same steps.
 * - `refines`: the specification can match each step of the code with the steps that the binding
 *   names. It may also take steps that the code does not, except for the steps listed in `owed`.
 */
export type Relation = 'identical' | 'refines';

/** What a caller may assume about the code. Each kind of binding states all of it in one place. */
export interface Traits {
  /**
   * A state only names a system that has run. It cannot be read, hashed by its contents or run
   * again, and a silent step may change what it hides.
   */
  readonly hasOpaqueStates: boolean;
  /** The actions are the user's own data, so their fields describe them. */
  readonly hasPlainActions: boolean;
  /** The binding lists its actions. Otherwise `actionTypes` has only those seen so far. */
  readonly listsActions: boolean;
  /** A step that changes nothing is no successor, although the code may take it. */
  readonly omitsIdleSteps: boolean;
  /** A state often has a counter that no variable shows, and that grows only in long cycles. */
  readonly mayHideCounters: boolean;
  /** The code may leave out steps of the specification without a mismatch. */
  readonly mayChoose: boolean;
  /** The code needs only some of the specification's initial states. */
  readonly mayChooseStart: boolean;
  /** Steps count under the names of the code's actions, and not under the specification's. */
  readonly countsActions: boolean;
}

/** What a system with opaque states has learned by running one of its actions. */
export interface ActionFacts {
  /** The fields of the call, without the choices that the runner has made for it. */
  readonly fields: () => object;
  /** True if the state that it leads to stands for other states too. */
  readonly isInexact: boolean;
  /** Whether the network may deliver its message again. */
  readonly mayRepeat: () => boolean;
}

/** A pair at which the sides differ. */
export interface Dispute<S, A> {
  readonly pair: Pair<S>;
  /** The pair that has led here, if it is known. */
  readonly before: Pair<S> | undefined;
  readonly successors: readonly CodeSuccessor<S, A>[];
  readonly mismatches: readonly Mismatch<S, A>[];
}

/** The code of one model, beside its specification, so that both can step from the same state. */
export interface Sides<S, A extends Tagged> extends SpecSteps, Stepping<S, A> {
  readonly relation: Relation;
  readonly traits: Traits;

  // Running the code

  readonly code: CodeModel<S, A>;
  readonly hash: CodeHash;
  readonly purity: Purity<S, A>;
  readonly actionTypes: readonly string[];
  /**
   * Creates a system that has to be started, and runs every action in each of these states. It may
   * stop early, but never before the first state is done. Pure code needs none of this.
   */
  prepare(states: readonly S[]): Coroutine<void>;
  /** Whether the steps from a state are known without waiting. */
  isPrepared(state: S): boolean;
  /** Builds the pair for a state of the code. May overwrite the program's next state. */
  pair(state: S): Pair<S>;
  /** The values of the specification's variables in a state of the code. */
  abstract(state: S): readonly TlaValue[];
  /** The steps of the specification that an action stands for in the state `from`. */
  labelFor(action: A, from: S): Label;
  factsOf?(action: A): ActionFacts;

  // Comparing it

  /** Creates a check of pairs. Each has its own last result. */
  pairCheck(isKnown?: IsKnown<S>): PairCheck<S, A>;
  /**
   * Checks that every variable can be computed in an initial state.
   * @param isUnknownToSpec true if the specification has no such state
   * @returns a hint in parentheses, or an empty string
   * @throws BindingError
   */
  tryVariables(state: S, isUnknownToSpec: boolean): string;
  /** The names under which a trace may know the step with this label. */
  aliasesOf(label: number): readonly ActionLabel[];

  // Reporting

  /** Formats an action of the code with its fields: `Vote(n1, 2)`. */
  actionText(action: A): string;
  /** Names a step of a reported path. */
  describe(step: CodeSuccessor<S, A>): Pick<PathStep, 'label' | 'isBusy'>;
  /**
   * Reports one of the mismatches at a pair.
   * @throws BindingError if the binding is at fault, so that the code is not blamed
   */
  explain(dispute: Dispute<S, A>, mismatch: Mismatch<S, A>): Described;

  // What the comparisons so far have left open

  caveats(): readonly Caveat[];
  /** Likely mistakes in the binding. They are harmless until one side takes the action. */
  warnings(): readonly BindingProblem[];
  /** The types of the actions that have called `notWritten`. */
  readonly unwritten: ReadonlySet<string>;
  readonly departures: Departures;
  readonly choices: Choices | undefined;
  inferred?(): InferredSummary;
  /** Converts counts per label to counts per action name, if each step has one label. */
  coverage?(
    byLabel: ArrayLike<number>,
    stutters: ReadonlyMap<string, number>,
  ): ReadonlyMap<string, number>;
}
