/** Why a path ends in a failure. */

export interface Cause {
  /**
   * The first step that a reference, such as the specification, does not allow. Without a
   * reference, no step is blamed.
   */
  readonly wrong: Refusal | undefined;
  /**
   * For a failed refinement: why the abstract action that resembles the last step does not allow
   * it, if there is such an action.
   */
  readonly abstract: Refusal | undefined;
  /**
   * The abstract variables before and after the last step. `after` is empty if the value is the
   * same.
   */
  readonly mapped: readonly {
    readonly name: string;
    readonly before: string;
    readonly after: string;
  }[];
  /** Says by what rule the steps of `chain` were selected. */
  readonly title: string;
  readonly chain: readonly ChainStep[];
}

export interface Refusal {
  /** The number of the step, from 1. */
  readonly step: number;
  readonly label: string;
  readonly title: string;
  /** The first false guard or wrong value, in one clause. */
  readonly summary: string;
  /** The name of the reference, such as `the specification`. */
  readonly reference: string;
  readonly faults: readonly Fault[];
  /** Explains a step that has no false guard. */
  readonly note?: string | undefined;
}

/** A conjunct of an action that the step does not satisfy. */
export interface Fault {
  /** `file:line`. */
  readonly at: string;
  /** Empty for a guard. */
  readonly values: readonly {
    readonly name: string;
    readonly is: string;
    readonly wanted: string;
  }[];
  /** The conjunct, then the deciding parts of the definitions that it calls. */
  readonly grounds: readonly {
    readonly within: string | undefined;
    readonly formula: string;
    readonly holds: boolean | undefined;
    readonly facts: readonly string[];
  }[];
}

export interface ChainStep {
  readonly step: number;
  readonly label: string;
  readonly isWrong: boolean;
  /** The messages or other elements that it used, each with the step that added it. */
  readonly inputs: readonly string[];
  /** The conditions under which it was taken. They are listed only if no step is blamed. */
  readonly guards: readonly string[];
  /** `isRead` is set if no step is blamed and the violated property reads the value. */
  readonly changes: readonly { readonly text: string; readonly isRead: boolean }[];
}
