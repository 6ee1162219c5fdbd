/**
 * The interface between the page of `lockstep explore` and its session. It uses only plain data,
 * because the session may run in a worker.
 */
import type { BugReport } from '../../mutation/index.ts';
import type { VerdictFields } from '../../runner/index.ts';
import type { Cause } from './cause.ts';
import type { StepDifference } from './difference.ts';

/**
 * The thing to explore: a model of one of our protocols with its code or a mutant, a specification
 * alone, or the trace logs of a cluster.
 */
export type Subject =
  | {
      readonly kind: 'model';
      readonly protocol: string;
      readonly model: string;
      /**
       * The mutant to apply to the code. `correct` means no mutant, and also removes a bug that the
       * model itself plants in the specification.
       */
      readonly mutant?: string;
    }
  | SpecSubject
  | LogsSubject;

export interface LogsSubject {
  readonly kind: 'logs';
  readonly files: readonly TextFile[];
  /** The group to show. Default: the first one that is rejected, or else the first one. */
  readonly group?: number | undefined;
}

export interface SpecSubject {
  readonly kind: 'spec';
  readonly files: readonly TextFile[];
  readonly module: string;
  readonly config: string;
  readonly cycle?: Cycle;
  /** The versions in git's last commit of the modules that were edited since. */
  readonly committed?: readonly TextFile[];
  /** The user's code. A shared link does not contain it. */
  readonly functions?: readonly UserFunction[];
}

/** The function of a user's code that takes an action's steps. */
export interface UserFunction extends TextFile {
  readonly action: string;
  /** The number of the line at which `text` starts in the file. */
  readonly line: number;
  /** The number of the line that a report names, if it is inside the function. */
  readonly marked: number | undefined;
}

/**
 * A counterexample to a liveness property. The last `steps` steps of the path repeat for ever. With
 * 0 steps, its last state stutters.
 */
export interface Cycle {
  readonly property: string;
  readonly path: Path;
  readonly steps: number;
}

export interface TextFile {
  readonly path: string;
  readonly text: string;
}

/**
 * A range of lines in a file from `Session.text`. Lines count from 1, and `endLine` is included.
 */
export interface Place {
  readonly path: string;
  readonly line: number;
  readonly endLine: number;
}

/** The facts about a subject that do not change while it is open. */
export interface About {
  readonly subject: Subject;
  /** `Raft`, or the name of the module. */
  readonly title: string;
  /** A sentence on the model's bounds, from its manifest or configuration. */
  readonly purpose: string | undefined;
  readonly variables: readonly string[];
  /** In the order of Next. */
  readonly actions: readonly AboutAction[];
  /** The invariants, which a search can name. */
  readonly properties: readonly string[];
  /** Set if the model itself plants a bug, in the specification or with a constant. */
  readonly hasOwnBug?: boolean;
  /** The mutant's changes to the code. */
  readonly changes: readonly Change[];
  /** Set if the subject is a recording, which has only one path. */
  readonly recording: Recording | undefined;
}

/** Lines of a file that a mutant replaces. */
export interface Change {
  readonly place: Place;
  /** The lines as they should be. */
  readonly instead: readonly string[];
}

export interface Recording {
  readonly protocol: string;
  /** The group that is shown, and the number of groups in the logs. */
  readonly group: number;
  readonly groups: number;
  /** The length of the recording. */
  readonly steps: number;
  /** The number of steps up to the most interesting state. */
  readonly at: number;
  /** Whether the specification rejects the line after the last step. */
  readonly isRejected: boolean;
  /** States the recording's size, and whether the specification explains it. */
  readonly summary: string;
  /** Explains why no step follows the last one. */
  readonly end: string;
  /** The elections, commits and restarts, in their order. */
  readonly milestones: readonly Milestone[];
  /** The variables whose values are incomplete, because validation drops what no step reads. */
  readonly trimmed: readonly string[];
}

export interface Milestone {
  /** The number of the step, from 1. */
  readonly at: number;
  readonly sign: 'leader' | 'crash' | 'commit';
  readonly text: string;
}

export interface AboutAction {
  readonly name: string;
  /** The parameter values of each instance of the action. */
  readonly parameters: readonly (readonly string[])[];
  readonly spec: Place;
  /** The function of the code; undefined for a specification alone. */
  readonly code: Place | undefined;
}

/**
 * A TLA+ value as a tree that can be shown and compared. Members of a set come in the engine's
 * order.
 */
export type Value =
  | { readonly kind: 'atom'; readonly text: string }
  | { readonly kind: 'set' | 'sequence'; readonly items: readonly Value[] }
  | { readonly kind: 'record'; readonly fields: readonly (readonly [name: string, value: Value])[] }
  | {
      readonly kind: 'function';
      readonly entries: readonly (readonly [key: Value, value: Value])[];
    };

/**
 * How a state was reached: the index of the initial state, then an index into each state's `steps`.
 * A shared link contains a path and the fingerprint of its last state, so the page can detect that
 * the specification has changed.
 */
export interface Path {
  readonly initial: number;
  readonly steps: readonly number[];
}

/** A state with everything that the page shows about it. */
export interface View {
  readonly path: Path;
  /** The engine's 64-bit fingerprint, in hexadecimal. */
  readonly fingerprint: string;
  readonly variables: readonly { readonly name: string; readonly value: Value }[];
  /** Servers and messages, where the subject has them. */
  readonly scene: Scene | undefined;
  /** The steps that the specification or the code can take, in the order of Next. */
  readonly steps: readonly Step[];
  /** The step with which the path first left the model's bounds, or 0 for its initial state. */
  readonly leftBoundsAt?: number | undefined;
  /** The invariants. */
  readonly properties: readonly Property[];
  /**
   * Whether the path's last step satisfies each action property, such as that terms never decrease.
   * In an initial state, it lists only the properties that this state violates.
   */
  readonly kept: readonly Property[];
  /**
   * Set if the state or the last step violates a property, or if the code took a step that the
   * specification does not allow.
   */
  readonly failure?: Failure;
  /**
   * The cause of the failure. Without a failure, it explains the first of `steps` on which the code
   * and the specification differ.
   */
  readonly cause?: Cause | undefined;
}

/** What went wrong, derived from the violated property and its witnesses in the state. */
export interface Failure {
  /**
   * The violated property. If `diverges` is set, it is the action on which the code and the
   * specification differ.
   */
  readonly property: string;
  readonly diverges?: boolean;
  /**
   * Set if the path ends in a cycle without progress. Whether that violates `property` also depends
   * on fairness.
   */
  readonly repeats?: boolean;
  /** The headline: one plain sentence, without a full stop. */
  readonly sentence: string;
  /**
   * A second line, in smaller type, such as the rule that was broken or the false part of the
   * property.
   */
  readonly detail?: string;
  /** The servers involved, by their names in the scene. */
  readonly servers: readonly string[];
  /** The variables that the false part of the property reads. */
  readonly variables: readonly string[];
  /**
   * A few words on each server's part in the failure, such as "does not have the committed entry".
   */
  readonly notes?: readonly Note[];
  readonly entries?: readonly MarkedEntry[];
  /** The events of a cycle, in their order. */
  readonly loop?: readonly LoopEvent[];
  /** The ids of the messages that matter. If it is set, the picture folds the others away. */
  readonly messages?: readonly string[];
  /** Replaces the scene's decided entries, to show two decisions for one index. */
  readonly decided?: Decided;
  /**
   * An extra column with the entries that a read returned. `notes` and `entries` can name it like a
   * server.
   */
  readonly answer?: ServerScene;
  /**
   * The entries of variables that the false part reads. A key selects an entry or a member of a
   * set, and no key means the whole variable.
   */
  readonly reads?: readonly { readonly variable: string; readonly keys: readonly Value[] }[];
  /** The false part in its source. */
  readonly excerpt?: Excerpt;
}

export interface Note {
  readonly server: string;
  readonly text: string;
  /**
   * The place of this event among the failure's events, from 1. Notes on the final state have none.
   */
  readonly order?: number;
}

export interface LoopEvent {
  /** The server or the group of servers that acts. */
  readonly actor: string;
  readonly text: string;
  readonly fails: boolean;
}

/** A few lines of a file, with one expression marked. */
export interface Excerpt {
  readonly path: string;
  /** The number of the first line. */
  readonly line: number;
  readonly lines: readonly (readonly [before: string, marked: string, after: string])[];
  /** Says what is marked, such as "This part is false for i = 1". */
  readonly caption: string;
}

/** A log entry that is part of a failure. */
export interface MarkedEntry extends Pick<EntryScene, 'index' | 'term' | 'text'> {
  readonly server: string;
  /**
   * Set if the server does not have the entry. The picture then draws it where it was or should be.
   * A later vote may have `replaced` it.
   */
  readonly absent?: 'lost' | 'missing' | 'replaced';
  /** Set if the failure is that this entry counts as committed or chosen. */
  readonly wrong?: boolean;
}

export interface Property {
  readonly name: string;
  readonly holds: boolean;
  /** Set if the property cannot be evaluated. `holds` is then false. */
  readonly error?: Failure;
}

/** A step that the specification, the code or both can take. */
export interface Step {
  readonly action: string;
  readonly parameters: readonly string[];
  /** The innermost action, if `action` is only a name such as Next. */
  readonly inner?: Pick<Step, 'action' | 'parameters'>;
  /**
   * `both`, unless the two diverge. If there is code, a step that only the specification has is
   * shown but cannot be taken.
   */
  readonly side: 'both' | 'spec' | 'code';
  /** Describes the difference if both take this step but reach different states. */
  readonly difference: string | undefined;
  /**
   * The message that it handles, by its `id` in the scene; undefined where it needs none, or
   * several.
   */
  readonly message: string | undefined;
  /**
   * Whether the message stays in flight for another step, as when a server first adopts a higher
   * term.
   */
  readonly keepsMessage: boolean;
  /** The server that takes the step, if there is exactly one. */
  readonly server: string | undefined;
  /** How its next state differs from those of the other steps with this action and parameters. */
  readonly effect?: string | undefined;
  /** Set if the step is the first of the path that violates a constraint of the model. */
  readonly leavesBounds?: boolean;
  /** The `file:line` of the step in the log. */
  readonly logged?: string;
}

/**
 * The data for drawing a protocol's state. In the specifications, the network is a set that only
 * grows. A delivered message therefore stays, and delivering it again is a duplicate. Dropping a
 * message only means that the user does not deliver it, so it changes no state.
 */
export interface Scene {
  /** The protocol's name for its leaders' numbers. */
  readonly era: 'term' | 'ballot';
  readonly servers: readonly ServerScene[];
  readonly messages: readonly MessageScene[];
  /**
   * Set if the scene was guessed from a specification's variables. Its roles are then shown as they
   * are spelled.
   */
  readonly isGeneric?: true;
  /** Set if servers have sync sources, so that the picture leaves room for their arrows. */
  readonly pulls?: true;
  /** The name of a position in a log, and the number of the first one. Default: `index`, from 1. */
  readonly axis?: { readonly name: string; readonly first: number };
  /** The voters of each position that has known ones, if they differ between positions. */
  readonly voters?: readonly (readonly string[])[];
  /**
   * The number of leading positions that are not drawn, because a real cluster's logs are too long.
   * Default: 0.
   */
  readonly skipped?: number;
  /**
   * The entries that the protocol has decided, whether or not each server knows it. Undefined if
   * the specification does not record them.
   */
  readonly decided?: Decided;
  /** A sentence on the quorums, if they are not majorities of the servers' `voters`. */
  readonly quorum?: string | undefined;
  /** A sentence on a rule of this specification without which the picture would look wrong. */
  readonly remark?: string | undefined;
}

export interface Decided {
  readonly title: 'Committed' | 'Chosen';
  readonly entries: readonly EntryScene[];
}

/** A log entry. In Paxos, it is a proposal or a vote at the position of its ballot. */
export interface EntryScene {
  /** The position, from 1. */
  readonly index: number;
  readonly term: number | undefined;
  readonly text: string;
  readonly committed: boolean;
  /** The term of the leader that committed the entry. Only decided entries have it. */
  readonly committedIn?: number;
  /** A word to show in place of the term, such as `accepted`. */
  readonly label?: string;
  /** How a membership change differs from the previous configuration, such as `remove s2`. */
  readonly change?: string;
}

export interface ServerScene {
  readonly name: string;
  readonly role: string;
  readonly term?: number | undefined;
  readonly votedFor?: string | undefined;
  /** The server that it pulls entries from. */
  readonly source?: string | undefined;
  /** In the order of their positions. */
  readonly log: readonly EntryScene[];
  /** The last index that the snapshot covers. The log begins after it. Default: 0. */
  readonly snapshot?: number;
  readonly commitIndex?: number | undefined;
  /** The voting members in the latest configuration that the server has. */
  readonly voters?: readonly string[] | undefined;
  /** The time that is left on its lease. Default: 0. */
  readonly lease?: number;
  /** Other variables, by their names in the specification. */
  readonly more?: readonly (readonly [name: string, text: string])[];
}

export interface MessageScene {
  /** The id is the same in all states, and differs for each receiver of a message. */
  readonly id: string;
  readonly type: string;
  readonly from: string;
  readonly to: string;
  readonly fields: readonly (readonly [name: string, text: string])[];
}

/**
 * A guard of an action, evaluated in one state by the engine or by the code itself. In the code a
 * guard is an early `return undefined`, and it holds if the action continues past it.
 */
export interface Guard {
  readonly side: 'spec' | 'code';
  readonly place: Place;
  readonly text: string;
  /**
   * `both` means that the guard is under an \\E, and holds for some of the choices but not for
   * others.
   */
  readonly result: 'holds' | 'fails' | 'both' | 'not reached';
}

/** An open subject. */
export interface Session {
  readonly about: About;
  /** The state at the end of a path. @throws Error if the path is invalid */
  view(path: Path): Promise<View>;
  /** All initial states, to choose from. */
  initial(): Promise<readonly View[]>;
  /** Each guard of an action, with these parameters, in the state at the end of the path. */
  guards(path: Path, action: string, parameters: readonly string[]): Promise<readonly Guard[]>;
  /** The cause of a difference that a report has found at the end of the path. */
  reportedCause(path: Path, difference: StepDifference): Promise<Cause | undefined>;
  /** The text of a file that a place names. */
  text(path: string): Promise<string>;
  /**
   * Extends a path by a random walk that depends only on the seed. Like a search, it stays within
   * the model's bounds unless the path has already left them.
   */
  walk(path: Path, seed: number, steps: number): Promise<Path>;
  /**
   * Finds the nearest state after a path in which a TLA+ expression is true. `progress` receives
   * the number of states seen, and returns whether to continue.
   * @throws Error with a location if the expression is invalid
   */
  search(
    path: Path,
    expression: string,
    progress: (states: number) => boolean,
  ): Promise<SearchResult>;
  /**
   * Follows a trace, in ITF or in TLC's formats, as far as the model allows.
   * @throws Error with the location and the reason, if the trace cannot be read or cannot start
   */
  load(file: TextFile): Promise<Followed>;
}

export interface Followed {
  readonly path: Path;
  /** Set if the trace continues with a step that the model does not allow. */
  readonly refused?: {
    readonly message: string;
    readonly difference: StepDifference;
    readonly cause: Cause | undefined;
  };
}

export type SearchResult =
  | { readonly found: true; readonly path: Path }
  | {
      readonly found: false;
      readonly states: number;
      /** Whether the search checked every state that it may reach. */
      readonly complete: boolean;
      /** Set if the model's bounds cut off some steps. */
      readonly isBounded?: true;
    };

/** The built-in protocols and stories, and the functions that open a subject. */
export interface Library {
  readonly protocols: readonly {
    readonly name: string;
    readonly title: string;
    readonly models: readonly {
      readonly name: string;
      readonly purpose: string;
      readonly states: number | undefined;
    }[];
    readonly mutants: readonly AboutMutant[];
  }[];
  readonly guidedStories: readonly GuidedStory[];
  /** The running cluster that is shown before the user chooses a subject. */
  readonly running: Pick<Chapter, 'subject' | 'path'>;
  /**
   * Checks a specification in its own thread.
   * @param progress receives the number of states found, and returns whether to continue
   */
  check(subject: SpecSubject, progress: (states: number) => boolean): Promise<Checked>;
  /** @param progress when logs are opened, receives the number of lines explained so far */
  open(subject: Subject, progress?: (lines: number) => void): Promise<Session>;
}

/** A bug that can be put into the code. */
export interface AboutMutant {
  readonly id: string;
  readonly title: string;
  readonly why: string;
  readonly reports: readonly BugReport[];
  /** The property that the bug violates, or its other effect. */
  readonly breaks: string;
  /** A model that shows the bug within a few steps. `models` may not list it. */
  readonly model: string;
}

/** A path through a subject, with a text for each step. */
export interface Chapter {
  readonly subject: Subject;
  readonly path: Path;
  /**
   * The captions of the path's last states. Earlier states have none if another chapter covers
   * them.
   */
  readonly texts: readonly string[];
}

/** A guided counterexample, and the rule of the protocol that prevents it. */
export interface GuidedStory extends Chapter {
  readonly id: string;
  readonly title: string;
  readonly summary: string;
  /** The same scenario with the correct protocol. */
  readonly cure: Cure;
}

export interface Cure extends Chapter {
  /**
   * The action and the guard that prevent the bug. The action is either disabled at the end or was
   * the last one taken.
   */
  readonly rule: Rule;
}

export interface Rule {
  readonly action: string;
  readonly parameters: readonly string[];
  /** The guard in the specification. */
  readonly text: string;
  /** The guard in the code, if it is a single statement. */
  readonly code: string | undefined;
}

/** The result of model checking a specification. */
export interface Checked extends VerdictFields {
  readonly verdict:
    | 'ok'
    | 'assumption'
    | 'deadlock'
    | 'safety'
    | 'liveness'
    | 'incomplete'
    | 'error';
  /** An error with its location and source line. */
  readonly error: string | undefined;
  /** Undefined if no state was generated. */
  readonly counts:
    | { readonly distinct: number; readonly generated: number; readonly depth: number }
    | undefined;
  readonly warnings: readonly string[];
  /** The specification's printed output. */
  readonly printed: readonly string[];
  readonly counterexample: Counterexample | undefined;
  readonly translated: Translated | undefined;
  /**
   * Set if the module's translation does not match its PlusCal algorithm: the module without that
   * translation.
   */
  readonly withoutTranslation: string | undefined;
}

export interface Counterexample {
  /** The states, as ITF. */
  readonly itf: string;
  /** For a liveness violation. Its `itf` also has the step that closes the cycle. */
  readonly cycle: (Omit<Cycle, 'path'> & { readonly itf: string }) | undefined;
}

/** The result of translating a PlusCal algorithm before a check. */
export interface Translated {
  readonly module: string;
  /** The lines that were added to the configuration. */
  readonly settings: readonly string[];
}
