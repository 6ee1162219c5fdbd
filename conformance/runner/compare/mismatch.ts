/** The ways in which the two sides can disagree at a pair. */
import type { SpecState } from './collector.ts';
import type { StepLabel } from './labels.ts';
import type { CodeSuccessor, Pair } from './paired-states.ts';
import type { ToldChoice } from './told-choices.ts';

export type Mismatch<S, A> =
  | {
      readonly kind: 'code-only';
      readonly successor: CodeSuccessor<S, A>;
      /** Set if the specification has this result only for another choice. */
      readonly told?: ToldChoice | undefined;
    }
  | {
      readonly kind: 'spec-only';
      readonly instance: number;
      readonly values: readonly number[];
      /** With the relation `refines`, what the binding may accept. */
      readonly departure?: 'declined' | 'narrowed';
      /** An action that means this step and is refused, although another action takes it. */
      readonly ignored?: A;
    }
  | { readonly kind: 'not-a-stutter'; readonly successor: CodeSuccessor<S, A> }
  | { readonly kind: 'no-such-step'; readonly action: A; readonly text: string }
  /**
   * The specification cannot take the bound step at index `at`, or it takes all the steps and ends
   * in a different state.
   */
  | {
      readonly kind: 'no-sequence';
      readonly successor: CodeSuccessor<S, A>;
      readonly at: number;
      /** The last states that the specification reached. */
      readonly reached: readonly SpecState[];
    }
  | LeftOut<S, A>
  /** An action violates one of the binding's `properties` or reacts to one of its `strangers`. */
  | {
      readonly kind: 'broken';
      readonly action: A;
      readonly rule: string;
      readonly text: string;
      readonly to: Pair<S>;
    }
  | { readonly kind: 'code-failed'; readonly action: A; readonly error: unknown };

/**
 * The code's action that caused a mismatch. There is none if only the specification takes a step.
 */
export function actionOf<S, A>(m: Mismatch<S, A>): A | undefined {
  if (m.kind === 'spec-only') return undefined;
  return 'action' in m ? m.action : m.successor.action;
}

/** The code skipped a step that the binding lists as `owed`. */
export interface LeftOut<S, A> {
  readonly kind: 'left-out';
  readonly action: A;
  /** The steps that the code took. */
  readonly taken: readonly StepLabel[];
  readonly step: StepLabel;
  /** The pair that the code reached. */
  readonly reached: Pair<S>;
  /**
   * The state in which the skipped step was tested. `leads` has the states that the step leads to
   * from there.
   */
  readonly judged: SpecState;
  readonly leads: readonly SpecState[];
}
