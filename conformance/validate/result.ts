/** What the validation of logs finds out. */
import type { Json } from './json.ts';

/** A variable of which a log says something else than the specification. */
export interface Difference {
  readonly variable: string;
  /** undefined: the log says that it has not changed. */
  readonly log: Json | undefined;
  /** As TLA+ text; undefined: the specification shows no such variable. */
  readonly spec: string | undefined;
}

/** A condition of an action that is false where a log says that the action was taken. */
export interface FalseGuard {
  /** `file:line:col` of the specification. */
  readonly at: string;
  readonly text: string;
}

/** The first line that no behaviour of the specification explains. */
export interface Unexplained {
  readonly file: string;
  readonly line: number;
  readonly group: number;
  readonly process: string;
  /** The action with its parameters, as the specification writes it. */
  readonly action: string;
  readonly message: string;
  /** What the nearest step that is allowed does differently. */
  readonly differences: readonly Difference[];
  /** Where the action is not allowed: why not. */
  readonly guards: readonly FalseGuard[];
}

/** A line that the specification does not understand. It says nothing for or against the server. */
export interface UnknownEvent {
  readonly file: string;
  readonly line: number;
  /** undefined: the module does not tell the names of events. */
  readonly event: string | undefined;
}

export interface ValidationResult {
  readonly verdict: 'explained' | 'unexplained' | 'incomplete';
  /** Why it is incomplete. */
  readonly message: string | undefined;
  /** Actions that are explained. */
  readonly events: number;
  readonly actions: ReadonlyMap<string, number>;
  readonly at: Unexplained | undefined;
  /** The line at which it is incomplete. */
  readonly unknown?: UnknownEvent;
}
