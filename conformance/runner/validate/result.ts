/** The results of validating logs. */

import type { PropertySummary, Violation } from '../compare/result.ts';
import type { Json } from '../stateful/contract/contract.ts';

/** A variable or nested field whose logged value differs from its value in the specification. */
export interface Difference {
  readonly variable: string;
  /** The logged value. Undefined if the log says that the variable did not change. */
  readonly log: Json | undefined;
  /**
   * The specification's value as TLA+ text. Undefined if the specification shows no such variable.
   */
  readonly spec: string | undefined;
  /** In long values, the first part that differs. A side is undefined if it lacks the part. */
  readonly first?: {
    readonly path: string;
    readonly log: Json | undefined;
    readonly spec: string | undefined;
  };
}

/** A guard that is false although the log says that its action was taken. */
export interface FalseGuard {
  /** The guard's location in the specification, as `file:line:col`. */
  readonly at: string;
  readonly text: string;
}

/** The first line that no behaviour of the specification explains. */
export interface Unexplained {
  readonly file: string;
  readonly line: number;
  readonly group: number;
  /** Empty for an ordinary log. */
  readonly process: string;
  /** The line's time, if times order the run. */
  readonly time?: string;
  /** The action with its parameters, as the specification writes it. */
  readonly action: string;
  readonly message: string;
  /** The differences between the line and the closest allowed step. */
  readonly differences: readonly Difference[];
  /** The false guards, if the action is not enabled. */
  readonly guards: readonly FalseGuard[];
  /**
   * Set if the specification allows the line, but a property of the configuration is false there.
   */
  readonly violated?: Pick<Violation, 'kind' | 'name'>;
  /**
   * Set if the line follows a rule that has since changed, and may come from a release with that
   * rule. It describes the rule.
   */
  readonly earlierRule?: string | undefined;
  /**
   * In merged logs, the other streams' lines that could come next by their time, and do not fit
   * either.
   */
  readonly others?: readonly Unexplained[];
  /** Set if the cause may be a field or a line that was misread. It names the option to use. */
  readonly advice?: string;
}

/**
 * A line that the specification does not understand, or that cannot be checked. It is not evidence
 * of a bug in the server.
 */
export interface UnknownEvent {
  readonly file: string;
  readonly line: number;
  /** The event's name. Undefined if the module does not define `TraceEventName`. */
  readonly event: string | undefined;
}

/**
 * The parts of the configuration that a validation has checked, and the parts that it has left out.
 */
export interface ConfiguredChecks extends PropertySummary {
  readonly falseAssumptions: readonly string[];
  /** The assumptions that cannot be evaluated, for example because a constant is infinite. */
  readonly unknownAssumptions: readonly string[];
  /** Entries such as `constraint Small`. */
  readonly notApplied: readonly string[];
  /**
   * False if other behaviours may explain the logs too, because of several logs or several steps
   * that match a line.
   */
  readonly isOnlyBehaviour: boolean;
}

/** A field of an event, or the message of other lines, with the first line that has it. */
export interface Uncompared {
  readonly kind: 'field' | 'message';
  /** As `--ignore` or `--skip` names it. */
  readonly name: string;
  readonly isExcluded: boolean;
  readonly file: string;
  readonly line: number;
  /** A reason to look at it, such as `which may mean Borrow`. */
  readonly remark: string | undefined;
  /** Set if the line names an action that the specification does not know. */
  readonly action?: string;
}

/** What ordinary logs contain, from their first line to their last, besides the compared values. */
export interface Remainder {
  /** The number of lines that are no events. */
  readonly skippedLines: number;
  readonly uncompared: readonly Uncompared[];
  /** In a file that is not merged, the first line that is older than an earlier one. */
  readonly timeGoesBackAt: number | undefined;
}

/** What an ordinary log has not shown of the specification, up to where the validation ended. */
export interface Omissions {
  readonly unseenVariables: readonly string[];
  /** The variables of which some line showed only a part. */
  readonly partialVariables?: readonly string[];
  /** Entries such as `j of Send`, for the actions that some line named. */
  readonly unseenParameters?: readonly string[];
  /**
   * The logged names that only some branches of their action bind. The other branches fit any
   * value.
   */
  readonly optionalChoices?: readonly string[];
  /** For each action that follows a crash, the most steps that may be missing before it. */
  readonly unloggedBefore?: Readonly<Record<string, number>>;
  /** A line without an action counts for each action that fits it. */
  readonly untakenActions: readonly string[];
}

/** What one server has logged in a merged run, or a file without events. */
export interface StreamSummary {
  readonly name: string;
  readonly files: readonly string[];
  /** The number of lines with something to compare. */
  readonly lines: number;
  readonly clock:
    | {
        readonly field: string;
        readonly form: string;
        /** The zone that `--zone` has given. */
        readonly zone: string | undefined;
        /** The milliseconds that the last digit stands for. */
        readonly precision: number;
        readonly first: string;
        readonly last: string;
        /** True if all other streams end long before it, or begin long after it. */
        readonly isApart: boolean;
      }
    | undefined;
}

export interface ValidationResult {
  readonly verdict: 'explained' | 'unexplained' | 'incomplete';
  /** The reason for an `incomplete` verdict. */
  readonly message: string | undefined;
  /** The number of actions that were explained. */
  readonly events: number;
  readonly actions: ReadonlyMap<string, number>;
  readonly at: Unexplained | undefined;
  /** The line that caused an `incomplete` verdict, if there is one. */
  readonly unknown?: UnknownEvent;
  readonly properties?: ConfiguredChecks;
  readonly omissions?: Omissions;
  readonly remainder?: Remainder;
  /** The lines of a foreign log that are no events. */
  readonly messages?: readonly Uncompared[];
  readonly streams?: readonly StreamSummary[];
}
