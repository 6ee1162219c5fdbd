/**
 * One interface to all model checkers: the embedded one, TLC, and Apalache. All take the same question and give the same answer, so that one printer
 * tells it and answers can be compared. The capabilities of an engine say beforehand what it cannot do.
 */

import type { CheckResult, Heap, Model, Progress, Source, TlaError } from '../checker/index.ts';
import type { Counted, InParts, Reason } from '../checker/internal.ts';
import type { ItfAction, ItfTrace } from '../itf/index.ts';

/** In the order in which tables name them. */
export const ENGINE_NAMES = ['embedded', 'tlc', 'apalache'] as const;
export type EngineName = (typeof ENGINE_NAMES)[number];

export interface Capabilities {
  /** Every reachable state, or every behaviour up to a length. */
  readonly check: 'exhaustive' | 'bounded';
  readonly simulate: boolean;
  /** Temporal properties with fairness. */
  readonly liveness: boolean;
  /** Its answer tells generated and distinct states and the depth. */
  readonly counts: boolean;
  /** Its traces name the action of each step. */
  readonly actionNames: boolean;
  /** How often each action was taken. */
  readonly coverage: boolean;
}

/** What Apalache can be asked for by name. With any of it a specification needs no configuration. */
export interface ByName {
  /** The operator that gives the constants their values, for specifications whose configuration does not. */
  readonly cinit?: string;
  /** Instead of the configuration's initial predicate; without a configuration: Init. */
  readonly init?: string;
  /** Instead of the configuration's next-state relation; without a configuration: Next. */
  readonly next?: string;
  /** Instead of the configuration's invariants; also invariants of steps. */
  readonly inv?: readonly string[];
  /** Experimental features, such as `no-rows`. */
  readonly features?: readonly string[];
}

/** The texts that a model was made from; another thread makes it again. */
export interface ModelSources {
  /** The folder that paths in the specification start from. */
  readonly cwd: string;
  /** Which of TLC's polynomials makes the fingerprints that operators show. */
  readonly polynomial?: number;
  readonly spec: Source;
  readonly config: Source;
  /** What was found for each name, by the path of the module that asked. */
  readonly modules: ReadonlyMap<string, Source | undefined>;
}

/** A model that the embedded engine has read, and the texts that it was made from. */
export interface ReadModel {
  readonly model: Model;
  readonly sources: ModelSources;
}

/** A specification, its configuration, where its modules are, and how it is to be checked. */
export interface Question {
  /** Absolute paths. */
  readonly spec: string;
  readonly config: string;
  /** Folders in which modules are looked up, after the folder of the specification. */
  readonly libraries: readonly string[];
  /** False: do not report a state without a successor. Undefined: the configuration decides. */
  readonly checkDeadlock?: boolean;
  /** For Apalache alone. */
  readonly byName?: ByName;
  /** For the embedded engine alone: the model, where somebody has read it already. The search then runs within the call, before the promise is there, unless `inParts` is given. */
  readonly model?: ReadModel;
  /** Threads; default: 1. */
  readonly workers?: number;
  /** For an exhaustive search: stop, incomplete, beyond so many levels. For a bounded one: the length of the behaviours, in steps. */
  readonly maxDepth?: number;
  /** For the embedded engine alone, as the next two: stop, incomplete, beyond so many distinct states. */
  readonly maxStates?: number;
  /** About the bytes to use; states beyond them go to disk. */
  readonly memory?: number;
  /** Save the search in this folder, an absolute path, from time to time; with `resume` go on with what is saved there. */
  readonly checkpoint?: { readonly folder: string; readonly resume: boolean };
  /** So many random behaviours of so many steps, instead of all. */
  readonly simulate?: {
    readonly runs: number;
    readonly depth: number;
    readonly seed: number;
    /** A folder, as an absolute path, for all behaviours, each in a file of a form that `conform` replays; default: none is kept. */
    readonly folder?: string;
  };
  /** What the specification makes random choices in a search comes from this seed; default: 0. */
  readonly seed?: number;
  /** Count how often each action is taken; the embedded engine also counts how often each guard was true and false. */
  readonly coverage?: Counted;
  /** For TLC alone: tell all states and steps, too. They are kept in memory. */
  readonly graph?: boolean;
  /** Seconds; beyond them the answer is incomplete. */
  readonly timeLimit?: number;
  readonly onProgress?: (progress: Progress) => void;
  /** Told of what the specification prints. */
  readonly onPrint?: (text: string) => void;
  /** Asked now and then whether the user wants to stop. */
  readonly interrupted?: () => boolean;
  /** For the embedded engine alone, as the next one: runs a search by one thread; default: without a pause. */
  readonly inParts?: <T>(parts: InParts<T>) => Promise<T>;
  /** Told that the stack was too small for an evaluation. */
  readonly overflowed?: () => void;
}

/** What only a search in this process tells of itself. */
export type SearchDetails = Pick<CheckResult, 'queue' | 'initial' | 'memory' | 'collisionProbability' | 'coverage' | 'levels' | 'vacuous'>;

export interface DotNode {
  readonly fingerprint: string;
  /** The state as TLA+ text. */
  readonly state: string;
  readonly initial: boolean;
}

export interface DotEdge {
  readonly from: string;
  readonly to: string;
  /** `Step(p1,2)`; undefined without `actionlabels`. */
  readonly action: string | undefined;
}

export interface StateGraph {
  readonly nodes: ReadonlyMap<string, DotNode>;
  readonly edges: readonly DotEdge[];
}

/** An engine's answer; what it does not tell is undefined, never a guess. */
export interface Answer {
  readonly engine: EngineName;
  /** As the program itself says it. */
  readonly version: string;
  readonly verdict: CheckResult['verdict'];
  /** The property that is violated. */
  readonly property: string | undefined;
  /** Which parts of the property make it false, the outermost first, where the embedded engine can read the model. */
  readonly reasons?: readonly Reason[];
  /** One sentence on the outcome, for errors and limits. */
  readonly message: string | undefined;
  readonly error: TlaError | undefined;
  readonly generated: number | undefined;
  readonly distinct: number | undefined;
  /** Length of the longest shortest path, counted in states; for a bounded search the length that was reached, in steps. */
  readonly depth: number | undefined;
  /** Everything that was asked for was looked at. A bounded search that came to its bound is complete up to it, and says so in `bound`. */
  readonly complete: boolean;
  /** For a bounded search: the number of steps within which the verdict holds. */
  readonly bound?: number;
  readonly seconds: number;
  /** The counterexample; its values are in the heap. `back`: the action that leads back where it has a loop; none where it stutters. */
  readonly trace: { readonly itf: ItfTrace; readonly heap: Heap; readonly back?: ItfAction } | undefined;
  /** How often each action was taken, and how many new states it found, where that is known. */
  readonly actions?: readonly { readonly name: string; readonly generated: number; readonly distinct: number }[];
  /** All states and steps, where they were asked for and the search was complete. */
  readonly graph?: StateGraph;
  /** The seed, where chance was used. */
  readonly seed?: number;
  /** How many random behaviours there were. */
  readonly runs?: number;
  /** How many behaviours are in the folder that was named for them, where that is known. */
  readonly kept?: number;
  /** For the embedded engine, if it came as far as a search. */
  readonly search?: SearchDetails;
  /** What the engine warns of. */
  readonly warnings?: readonly string[];
  /** The exit code of the engine itself, which may differ from ours for the same verdict (docs/adr/0005). */
  readonly exit?: number;
}

/** A model checker that is there and can be asked. */
export interface Engine {
  readonly name: EngineName;
  readonly version: string;
  readonly capabilities: Capabilities;
  /** Checks a model. What is wrong with the model is in the answer. @throws EngineFailure if the program itself does not do its work */
  check(question: Question): Promise<Answer>;
}

/**
 * The program did not do its work: it could not be started, ended in the middle, or wrote what cannot be understood. Never a verdict: who
 * catches it knows nothing of the model.
 */
export class EngineFailure extends Error {
  readonly engine: EngineName;
  /** The last lines that it wrote, for a report. */
  readonly output: string;

  /** @param cause what the embedded engine threw */
  constructor(engine: EngineName, message: string, output = '', cause?: unknown) {
    super(message, { cause });
    this.name = 'EngineFailure';
    this.engine = engine;
    this.output = output;
  }
}
