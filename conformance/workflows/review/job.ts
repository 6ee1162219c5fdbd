/**
 * The job of reviewing one model, and its result. Both are plain data, because they pass between
 * threads.
 */

import type { StateLink } from '../../explorer/index.ts';
import type {
  Caveat,
  DivergenceDocument,
  LockstepResult,
  Rigour,
  SpaceTime,
  Stop,
} from '../../runner/index.ts';
import type { Change } from './changes.ts';
import type { LostProperty } from './checks.ts';
import type { Watched } from './inputs.ts';
import type { LinkedModel } from './links.ts';
import type { ShownExample } from './shown-example.ts';
import type { Ready } from './versions.ts';

export interface ModelJob extends LinkedModel {
  readonly cwd: string;
  /** The copy of that folder in the new version's snapshot. */
  readonly cwdInSnapshot: string;
  readonly before: Ready['loaded'];
  readonly after: Ready['loaded'];
  /** The title, such as `raft/step`. */
  readonly binding: string;
  /** Whether the old version lacks the binding. `before` is then the new version too. */
  readonly isNew: boolean;
  /** The parts that may differ between the versions. `checks` are the properties and the bounds. */
  readonly compares: { readonly code: boolean; readonly spec: boolean; readonly checks: boolean };
  /** The old properties to check against the new specification. */
  readonly former: readonly LostProperty[];
  /** Undefined for Lockstep's own protocols, which read no files. */
  readonly watched: Watched | undefined;
  /**
   * Whether the versions could influence each other in one thread, through a global variable or a
   * package.
   */
  readonly mayShareState: boolean;
  /**
   * The reason why equal steps would not show that the code is unchanged, if that is known in
   * advance.
   */
  readonly doubt: string | undefined;
  /**
   * The folder in which a child process runs the new version. Undefined if that version is not
   * checked out.
   */
  readonly checkedOut: string | undefined;
  readonly maxStates: number;
  readonly method: Method;
  /** A guess at the changed actions, for a property-based test with generated states. */
  readonly touched?: readonly string[] | undefined;
  /**
   * True if every function in `calls` has the name of one of those actions. They include each
   * action whose code mentions such a function, even through others.
   */
  readonly isConfined?: boolean;
  /** Set for a look. It counts only if it refutes, unless the review is quick. */
  readonly look?: Look | undefined;
  /** The project's rigour if the specification is unchanged, and otherwise `full`. */
  readonly rigour: Rigour;
  /**
   * The changed functions whose calls are compared, if the code differs only through them. The old
   * version runs only once a call has differed.
   */
  readonly calls?: readonly string[] | undefined;
  /** The result of the new version's check. With it, the job compares the versions instead. */
  readonly checked?: ModelReview;
  /** The time that is left for the job, once its thread has loaded the versions. */
  readonly milliseconds: number;
}

/** A job that only makes a thread load Lockstep, before the jobs are known. */
export const WARM_UP = 'warm up';

/**
 * A short test of the new code against the new specification. A property-based test compares its
 * generated states, and a search ends early.
 */
export interface Look {
  /** The actions to compare in generated states. Without it, all are compared. */
  readonly only: readonly string[] | undefined;
  /**
   * Whether a difference in a generated state is also sought in the long random walks, for its
   * path.
   */
  readonly wantsPath: boolean;
}

/**
 * A search covers every reachable state of a model. Random walks and property-based tests cover a
 * sample.
 */
export type Method = 'search' | 'walks' | 'wide';

/** Receives the number of states from time to time. It returns false if the job must end. */
export type OnProgress = (states: number) => boolean;

/**
 * What a thread tells during a job: a number of states, or the action in which it has found a
 * difference, which it is now shrinking.
 */
export type JobMessage = number | { readonly differsIn: string | undefined };

/** The reason why a model was not compared, or only in part. */
export interface Obstacle {
  readonly message: string;
  /** Set if the review treats this reason specially, because no code may read the message. */
  readonly cause?: Stop['cause'] | 'onlyNew' | 'time';
}

export function because(message: string | undefined, cause?: Stop['cause']): Obstacle | undefined {
  return message === undefined ? undefined : { message, cause };
}

export const TIME_IS_UP: Obstacle = { message: 'the time limit was reached', cause: 'time' };

/** Thrown to end a check when the time is up. */
export class TimeUp extends Error {}

/** The full name of a job's model, such as `raft/small`. */
export function nameOf({ binding, model }: ModelJob): string {
  return `${binding}/${model}`;
}

/** The folder in which a stateful system runs. */
export function rootOf({ checkedOut, after }: ModelJob): string {
  return checkedOut ?? after.home;
}

export const ONLY_NEW: Obstacle = {
  message:
    'the code runs in a child process, so only its new version was compared with the specification, and no mutants were tried',
  cause: 'onlyNew',
};

export const NOT_CHECKED_OUT =
  'a child process runs only in the working tree, so check out the version under review';

/** Steps of one action that changed in the same way in one model. */
export interface ModelChange extends Omit<Change, 'nearest' | 'kind'> {
  /** `result` means that a call returns something else. Only its first step is counted. */
  readonly kind: Change['kind'] | 'result';
  /** `both` means that code and specification agree in each version, so both changed alike. */
  readonly side: 'code' | 'specification' | 'both';
  /** The type of the pure binding's event that takes the action, if their names differ. */
  readonly event?: string;
  readonly example: ShownExample;
  /** Opens the state before the step in the explorer. */
  readonly link: StateLink | undefined;
}

export interface ModelReview {
  /** For example, `raft/small`. */
  readonly name: string;
  readonly binding: string;
  readonly method: Method;
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  /** A sentence that lists the bounds of the model. Absent if the model has not run. */
  readonly bounds?: string | undefined;
  /** Whether the binding is new, so that its code was compared only with its specification. */
  readonly isNew?: boolean;
  /** True if a search has used the old bounds, because the old specification needs them. */
  readonly hasOldBounds?: boolean;
  /** Whether the new version has passed its whole check, as in `conform`, or a quick look. */
  readonly hasPassed: boolean;
  /** Whether the comparison of the versions has run to its end too. */
  readonly complete: boolean;
  /** True for the result of a check, if a second job must compare the versions. */
  readonly awaitsComparison?: boolean;
  /** A doubt that has arisen during that check, and that the comparison inherits. */
  readonly doubt?: string | undefined;
  /** Set in place of the models of a binding that has none which the review runs. */
  readonly cannotRun?: true;
  /** The probes in changed code that the model's thread has reached. */
  readonly reached?: readonly number[] | undefined;
  /** The changed data files that it has read, relative to the root. */
  readonly dataRead?: readonly string[];
  readonly changes: readonly ModelChange[];
  /** Identifies the steps of each version's code, for a comparison with another thread. */
  readonly hashes: { readonly before?: string | undefined; readonly after?: string | undefined };
  /** The actions that the version under review takes. */
  readonly taken: readonly string[];
  /** The checks of the old binding that the new one lacks, such as `strangers`. */
  readonly removedChecks?: readonly string[] | undefined;
  /** The actions whose results have parts that differ between runs, or that are not data. */
  readonly partlyCompared?: readonly string[] | undefined;
  /** A property that the new specification violates. */
  readonly violated?: Violated | undefined;
  readonly former?: readonly FormerProperty[] | undefined;
  /** The properties that were left to `lockstep check`, if the others were checked. */
  readonly notChecked?: readonly string[] | undefined;
  /** Likely mistakes in the configuration or the binding. */
  readonly warnings?: readonly string[] | undefined;
  /** The number of states in which the new code and the new specification differ. */
  readonly refuted: number;
  /** The first such difference, unless one of `changes` already shows it. */
  readonly difference?: (DivergenceDocument & { readonly link: StateLink | undefined }) | undefined;
  /** A diagram of the path to that difference, even if one of `changes` shows it. */
  readonly way?: SpaceTime | undefined;
  /** The action of that difference, unless the initial states differ. */
  readonly disputedAction?: string | undefined;
  /** The part of the state before that difference that concerns the acting process. */
  readonly actingState?: readonly string[] | undefined;
  /** The step of that difference and its false guards, if only the code takes it. */
  readonly refusal?: { readonly step: string; readonly guards: readonly string[] } | undefined;
  /** If a test has found that difference, the report that `conform` prints for it. */
  readonly details?: string | undefined;
  readonly seconds: number;
  /** The reason why the model was not compared. */
  readonly unread?: Obstacle | undefined;
  /** The reason why the code that ran may not be the version under review. */
  readonly stale?: string | undefined;
  /** The reason why a change of the code could not be looked for, or not in all states. */
  readonly leftOut?: Obstacle | undefined;
  /** The reason why the code may have states that the comparison did not tell apart. */
  readonly unproved?: string | undefined;
  /** How often the check of the new version has taken each action. */
  readonly counts?: Pick<LockstepResult, 'actions' | 'wide' | 'live' | 'untakenSteps'> | undefined;
  /** The caveats of the comparison of the new code with the new specification, if that has run. */
  readonly caveats?: readonly Caveat[] | undefined;
  /** The ids of the parts of properties that the same comparison has tested. */
  readonly testedParts?: readonly string[] | undefined;
  /** False if only a sample of the orders of sets, maps and object keys was explored. */
  readonly hasAllOrders?: boolean;
}

/** A violated property, and a shortest path to the violation. */
export interface Violated {
  readonly property: string;
  readonly path: readonly string[];
  readonly way: SpaceTime;
  /** Opens the violating state in the explorer. */
  readonly link: StateLink | undefined;
}

/** A lost property, checked against the new specification. */
export interface FormerProperty extends LostProperty {
  readonly violated?: Violated;
  /** The reason why it could not be checked. */
  readonly unchecked?: string;
  /** True if it was checked only in a part of the model. */
  readonly isTested?: true;
}

/** The review of a model in which nothing was compared. */
export function emptyReview(name: string, binding: string, method: Method = 'search'): ModelReview {
  const counts = { states: 0, transitions: 0, depth: 0, refuted: 0, seconds: 0 };
  const state = { hasPassed: false, complete: false };
  return { name, binding, method, ...counts, ...state, changes: [], hashes: {}, taken: [] };
}
