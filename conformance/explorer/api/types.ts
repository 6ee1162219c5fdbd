/**
 * What the page of `lockstep explore` asks, and what it is told. Everything here is plain data: the engine and the cores may run in a worker.
 * Nothing here knows of the page, or of a protocol.
 */

/** The thing to explore: a model of one of our protocols with its code or a mutant, a specification alone, or the trace logs of a cluster. */
export type Subject =
  | {
      readonly kind: 'model';
      readonly protocol: string;
      readonly model: string;
      /** The bug that the code has; `correct`: neither the code nor the specification has one, also where the model has a mistake of its own. */
      readonly mutant?: string;
    }
  | { readonly kind: 'spec'; readonly files: readonly TextFile[]; readonly module: string; readonly config: string }
  | { readonly kind: 'logs'; readonly files: readonly TextFile[] };

export interface TextFile {
  readonly path: string;
  readonly text: string;
}

/** A range of lines in a file from `Session.text`. Lines count from 1, and `endLine` is included. */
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
  /** Which bounds the model has, in a sentence, where its manifest or configuration says so. */
  readonly purpose: string | undefined;
  readonly variables: readonly string[];
  /** In the order of Next. */
  readonly actions: readonly AboutAction[];
  readonly properties: readonly string[];
  /** What a bug changes in the code. */
  readonly changes: readonly Change[];
  /** Where the subject is a recording, which goes one way only. */
  readonly recording: Recording | undefined;
}

/** Lines of a file that a mutant replaces. */
export interface Change {
  readonly place: Place;
  /** The lines as they should be. */
  readonly instead: readonly string[];
}

export interface Recording {
  /** Of the one path that there is. */
  readonly steps: number;
  /** So many steps lead to what is worth a look. */
  readonly at: number;
  /** How much it is, and whether the specification explains it. */
  readonly summary: string;
}

export interface AboutAction {
  readonly name: string;
  /** What it can be taken with: the domain of each parameter. */
  readonly parameters: readonly (readonly string[])[];
  readonly spec: Place;
  /** The function of the code; undefined for a specification alone. */
  readonly code: Place | undefined;
}

/** A TLA+ value as a tree that can be shown and compared. Members of a set come in the engine's order. */
export type Value =
  | { readonly kind: 'atom'; readonly text: string }
  | { readonly kind: 'set' | 'sequence'; readonly items: readonly Value[] }
  | { readonly kind: 'record'; readonly fields: readonly (readonly [name: string, value: Value])[] }
  | { readonly kind: 'function'; readonly entries: readonly (readonly [key: Value, value: Value])[] };

/**
 * How a state was reached: the index of the initial state, then an index into each state's `steps`. A shared link contains a path and the
 * fingerprint of its last state, so the page can detect that the specification has changed.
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
  /** What can be done now, on either side, in the order of Next. */
  readonly steps: readonly Step[];
  /** The invariants. */
  readonly properties: readonly Property[];
  /** Properties of steps, such as that a term never falls: does the last step of the path keep them? Empty in an initial state. */
  readonly kept: readonly Property[];
}

export interface Property {
  readonly name: string;
  readonly holds: boolean;
}

/** A step that the specification, the code or both can take. */
export interface Step {
  readonly action: string;
  readonly parameters: readonly string[];
  /** `both`, unless there is a divergence. A step of the specification alone can be shown, and not taken, where there is code. */
  readonly side: 'both' | 'spec' | 'code';
  /** What the sides say, where they take the same step to different states. */
  readonly difference: string | undefined;
  /** The message that it handles, by its `id` in the scene; undefined where it needs none, or several. */
  readonly message: string | undefined;
  /** The message stays in flight, for another step to handle: a server that hears of a higher term first adopts that. */
  readonly keepsMessage: boolean;
  /** Who takes it, by name, where it is one server. */
  readonly server: string | undefined;
  /** `file:line` of the log that says so. */
  readonly logged?: string;
}

/**
 * The data for drawing a protocol's state. In the specifications, the network is a set that only grows. A delivered message therefore
 * stays, and delivering it again is a duplicate. Dropping a message only means that the user does not deliver it, so it changes no state.
 */
export interface Scene {
  /** What the protocol calls the numbers that its leaders have. */
  readonly era: 'term' | 'ballot';
  readonly servers: readonly ServerScene[];
  readonly messages: readonly MessageScene[];
}

export interface ServerScene {
  readonly name: string;
  readonly role: string;
  readonly term: number | undefined;
  readonly votedFor: string | undefined;
  readonly log: readonly { readonly term: number | undefined; readonly text: string; readonly committed: boolean }[];
  /** The index up to which a snapshot stands for the entries; the log begins after it. Default: 0, there is none. */
  readonly snapshot?: number;
  readonly commitIndex: number | undefined;
  /** The rest, by the names of the specification. */
  readonly more: readonly (readonly [name: string, text: string])[];
}

export interface MessageScene {
  /** The same in all states; each receiver of a message has one of its own. */
  readonly id: string;
  readonly type: string;
  readonly from: string;
  readonly to: string;
  readonly fields: readonly (readonly [name: string, text: string])[];
}

/**
 * A guard of an action, evaluated in one state by the engine or by the code itself. In the code a guard is an early `return undefined`, and
 * it holds if the action continues past it.
 */
export interface Guard {
  readonly side: 'spec' | 'code';
  readonly place: Place;
  readonly text: string;
  /** `both`: below an \\E (a choice of a message, say), it holds for some of what there is to choose from, and fails for others. */
  readonly result: 'holds' | 'fails' | 'both' | 'not reached';
}

/** An open subject. */
export interface Session {
  readonly about: About;
  /** The state at the end of a path. @throws Error with a clear message where the path leads nowhere */
  view(path: Path): Promise<View>;
  /** All initial states, to choose from. */
  initial(): Promise<readonly View[]>;
  /** Each guard of an action, with these parameters, in the state at the end of the path. */
  guards(path: Path, action: string, parameters: readonly string[]): Promise<readonly Guard[]>;
  /** The text of a file that a place names. */
  text(path: string): Promise<string>;
  /** Goes on from a path at random: the same seed, the same walk. */
  walk(path: Path, seed: number, steps: number): Promise<Path>;
  /**
   * The nearest state, from the path on, in which a TLA+ expression is true. `progress` is told how many states were seen; what it returns
   * says whether to go on. @throws Error with the place, where the expression is none
   */
  search(path: Path, expression: string, progress: (states: number) => boolean): Promise<SearchResult>;
  /** The path that a recorded behaviour takes: ITF, or what TLC writes. @throws Error with the place and the reason */
  load(file: TextFile): Promise<Path>;
}

export type SearchResult =
  | { readonly found: true; readonly path: Path }
  /** `complete`: there is no such state within the model. */
  | { readonly found: false; readonly states: number; readonly complete: boolean };

/** The built-in protocols and stories, and the functions that open a subject. */
export interface Library {
  readonly protocols: readonly {
    readonly name: string;
    readonly title: string;
    readonly models: readonly { readonly name: string; readonly purpose: string; readonly states: number | undefined }[];
    readonly mutants: readonly AboutMutant[];
  }[];
  readonly stories: readonly Story[];
  /** A cluster at work, for who has not chosen anything. */
  readonly running: Pick<Chapter, 'subject' | 'path'>;
  /** Checks a specification in a thread of its own. @param progress is told of the states that were found, and says whether to go on */
  check(subject: Extract<Subject, { readonly kind: 'spec' }>, progress: (states: number) => boolean): Promise<Checked>;
  /** @param progress is told of the lines that are explained, where logs are opened */
  open(subject: Subject, progress?: (lines: number) => void): Promise<Session>;
}

/** A bug that can be put into the code. */
export interface AboutMutant {
  readonly id: string;
  readonly title: string;
  readonly why: string;
  /** The property that breaks in the end, or what else goes wrong. */
  readonly breaks: string;
  /** The model in which it shows after few steps. It may be one that `models` does not list. */
  readonly model: string;
}

/** A path through a subject, with a text for each step. */
export interface Chapter {
  readonly subject: Subject;
  readonly path: Path;
  /** What is said at the last states of the path: at all of them, unless the others were told before. */
  readonly texts: readonly string[];
}

/** A guided counterexample, and the rule of the protocol that prevents it. */
export interface Story extends Chapter {
  readonly id: string;
  readonly title: string;
  readonly summary: string;
  /** The same way where the protocol is as it should be. Its texts are those of its last states. */
  readonly cure: Cure;
}

export interface Cure extends Chapter {
  /** The action that is not enabled at the end, or that was taken last, and the words of the specification that decide. */
  readonly rule: Rule;
}

export interface Rule {
  readonly action: string;
  readonly parameters: readonly string[];
  /** In the words of the specification. */
  readonly text: string;
  /** In those of the code, where that says it in one place. */
  readonly code: string | undefined;
}

/** The result of model checking a specification. */
export interface Checked {
  readonly verdict: 'ok' | 'assumption' | 'deadlock' | 'safety' | 'liveness' | 'incomplete' | 'error';
  readonly counts: { readonly distinct: number; readonly generated: number; readonly depth: number };
  /** The outcome in a sentence, and the places of errors. */
  readonly said: string;
  /** What the specification itself has printed. */
  readonly printed: readonly string[];
  /** The behaviour that shows it, as ITF. */
  readonly trace: string | undefined;
}
