/** What a comparison reports about a difference, and about the steps that it has inferred. */
import type { ActionLabel } from '../../checker/index.ts';

/** One state of a path. The values are ids in the model's heap. */
export interface PathStep {
  /**
   * The specification's step that led here. Undefined for the initial state and for stuttering
   * steps.
   */
  readonly action: ActionLabel | undefined;
  /** The step as text. For a stuttering step, this is the type of the code's action. */
  readonly label: string | undefined;
  /** Set if a call of the code is still in progress, so that the variables were not compared. */
  readonly isBusy?: true;
  readonly values: readonly number[];
}

/** The sequence of specification steps that one step of the code is bound to. */
export interface ClaimedSequence {
  readonly steps: readonly string[];
  /**
   * The 0-based index of the step that the specification cannot take, or the number of steps if it
   * can take them all.
   */
  readonly at: number;
  /** The states that the specification reaches with the steps before `at`. */
  readonly reached: readonly (readonly number[])[];
  /** The step at `at`, if the specification has it. */
  readonly refused?: ActionLabel | undefined;
}

/** A required step that the code skipped. */
export interface OmittedStep {
  readonly step: string;
  /** The steps that the code took. */
  readonly taken: readonly string[];
  /** The state that the code reached. */
  readonly reached: readonly number[];
}

/** A difference between the specification and the code. */
export interface Divergence {
  /**
   * A skipped step is reported as `no-sequence` with `omitted` set. A violated rule is reported as
   * `not-a-stutter` with `rule` set.
   */
  readonly kind:
    | 'initial'
    | 'code-only'
    | 'spec-only'
    | 'not-a-stutter'
    | 'no-such-step'
    | 'no-sequence'
    | 'code-failed';
  readonly message: string;
  /** What a stateful system printed before it failed. */
  readonly output?: string;
  /** The exception that the code threw. */
  readonly error?: unknown;
  /** Its stack shows where the code last read its state in the disputed step. */
  readonly lastRead?: Error | undefined;
  /** They help to read the difference, or say how to accept it. */
  readonly notes?: readonly string[];
  /** The path from an initial state to the state where the sides differ. */
  readonly path: readonly PathStep[];
  /**
   * Set if no path from an initial state is known. `path` then has only the state where the sides
   * differ.
   */
  readonly mayBeUnreachable?: true;
  /** The code's steps from a generated state to that state. */
  readonly earlierSteps?: readonly string[];
  /** The step on which the two sides differ. */
  readonly step: { readonly label: string; readonly action: ActionLabel | undefined } | undefined;
  /**
   * The states that this step leads to in the specification and in the code, as values of the
   * specification's variables.
   */
  readonly spec: readonly (readonly number[])[];
  readonly code: readonly (readonly number[])[];
  /** With the relation `refines`, the steps that the code's step is bound to. */
  readonly sequence?: ClaimedSequence;
  /**
   * Set if the code skipped a required step. `code` is then the state in which the step was
   * enabled, and `spec` is its result.
   */
  readonly omitted?: OmittedStep;
  /** The binding's rule that the code violates: the name of a property, or `strangers`. */
  readonly rule?: string;
  /** The helper definition that causes the difference, if the binding lists it. */
  readonly helper?: HelperDifference;
  /** The code's own state at the end of the path. */
  readonly codeState: unknown;
  /** The actions of a stateful system along the path. */
  readonly codeActions?: readonly unknown[];
  /** For a race that a test sequence has found, the scheduler steps for each call or race. */
  readonly moves?: readonly (readonly unknown[])[];
  /** Set if a replay of the path alone does not show the difference. */
  readonly needs?: 'races' | 'search';
  /**
   * The location of the specification's action, and the type of the code's action that is bound to
   * it.
   */
  readonly source:
    | { readonly spec: string | undefined; readonly action: string | undefined }
    | undefined;
  /**
   * The specification's step that is in dispute in the last state of the path, if `step` is an
   * action of the code that stands for it.
   */
  readonly disputed?: ActionLabel | undefined;
}

/** The part of a divergence that depends on the kind of mismatch. */
export type Described = Omit<Divergence, 'path' | 'codeState'>;

/** A helper that returns different results in the specification and in the code. */
export interface HelperDifference {
  readonly name: string;
  /** The call with its arguments, such as `LastTerm(s1)`. */
  readonly call: string;
  readonly spec: number;
  readonly code: number;
  /** The location of the definition in the specification. */
  readonly source: string;
}

export interface InferredSummary {
  /** The actions that the code has taken, also if another action has the same effect. */
  readonly taken: readonly string[];
  /** True if each step of either side was one step of the other. */
  readonly isOneToOne: boolean;
}
