/**
 * The common interface of all model checkers: the embedded one, TLC and Apalache. They take the
 * same `Question` and return the same `Answer`, so answers can be printed and compared uniformly.
 */

import type {
  AuditMode,
  BlockedAction,
  CheckOptions,
  CheckResult,
  Counted,
  Heap,
  InParts,
  Model,
  Reason,
  Source,
} from '../checker/index.ts';
import type { ItfAction, ItfTrace } from '../traces/index.ts';

/** The engines, in display order. */
export const ENGINE_NAMES = ['embedded', 'tlc', 'apalache'] as const;
export type EngineName = (typeof ENGINE_NAMES)[number];

/** The names of the engines in messages. */
export const ENGINE_TITLES: Readonly<Record<EngineName, string>> = {
  embedded: 'Lockstep',
  tlc: 'TLC',
  apalache: 'Apalache',
};

export interface Capabilities {
  /** Whether it checks every reachable state, or every behaviour up to a length. */
  readonly check: 'exhaustive' | 'bounded';
  readonly simulate: boolean;
  /** Whether it counts how often each action was taken. */
  readonly coverage: boolean;
}

/**
 * Options for Apalache that name operators directly. With any of them, the configuration file is
 * optional.
 */
export interface ByName {
  /**
   * The operator that gives the constants their values, for specifications whose configuration does
   * not.
   */
  readonly cinit?: string;
  /**
   * Overrides the configuration's initial predicate. Without a configuration, the default is Init.
   */
  readonly init?: string;
  /**
   * Overrides the configuration's next-state relation. Without a configuration, the default is
   * Next.
   */
  readonly next?: string;
  /** Overrides the configuration's invariants. Action invariants are allowed. */
  readonly inv?: readonly string[];
  /** Experimental features, such as `no-rows`. */
  readonly features?: readonly string[];
}

/** The sources of a model, from which another thread can load it again. */
export interface ModelSources {
  /** The base of relative paths in the specification. */
  readonly cwd: string;
  /** The index of TLC's polynomial for the fingerprints that operators return. */
  readonly polynomial?: number;
  /** As in the model's `Run`. */
  readonly followsTlc?: boolean;
  readonly spec: Source;
  readonly config: Source;
  /** The result of each module lookup, keyed by the importing module's path and the name. */
  readonly modules: ReadonlyMap<string, Source | undefined>;
}

/** A model that the embedded engine has loaded, with its sources. */
export interface ReadModel {
  readonly model: Model;
  readonly sources: ModelSources;
}

/** The address at which TLC's server waits for workers. */
export interface ServerAddress {
  /** The name or IP address of this machine, as other machines know it. */
  readonly host: string;
  readonly port: number;
}

/** A model to check, with the options for the check. */
export interface Question
  extends Pick<CheckOptions, 'checkDeadlock' | 'seed' | 'onProgress' | 'onPrint' | 'budget'> {
  /** `spec` and `config` are absolute paths. */
  readonly spec: string;
  readonly config: string;
  /** Folders in which modules are looked up, after the folder of the specification. */
  readonly libraries: readonly string[];
  /** Apalache only. */
  readonly byName?: ByName;
  /**
   * Embedded engine only: the model, if it is already loaded. The search then runs synchronously,
   * unless `inParts` is given.
   */
  readonly model?: ReadModel;
  /**
   * Embedded engine only: `plain` skips learning a layout of the states, which does not pay for a
   * small model. The result is the same.
   */
  readonly layout?: 'plain';
  /** The number of threads. Default: 1. */
  readonly workers?: number;
  /**
   * An exhaustive search stops after this many levels, and is incomplete. For a bounded search, it
   * is the length of the behaviours in steps.
   */
  readonly maxDepth?: number;
  /** Embedded engine only: stops after this many distinct states, with an incomplete answer. */
  readonly maxStates?: number;
  /** Embedded engine only: the approximate memory budget in bytes. States beyond it go to disk. */
  readonly memory?: number;
  /**
   * Embedded engine only: saves the search periodically in this folder, an absolute path. With
   * `resume`, it continues from there.
   */
  readonly checkpoint?: { readonly folder: string; readonly resume: boolean };
  /** Checks `runs` random walks of `depth` steps, instead of all behaviours. */
  readonly simulate?: {
    readonly runs: number;
    readonly depth: number;
    readonly seed: number;
    /** Embedded engine only: the names of actions to take seldom. */
    readonly rare?: readonly string[] | undefined;
    /** Embedded engine only: steers the behaviours to rare situations. */
    readonly guided?: boolean | undefined;
    /**
     * The absolute path of a folder in which to save each behaviour for `conform` to replay. By
     * default, none is saved.
     */
    readonly folder?: string;
  };
  /**
   * Count how often each action is taken; the embedded engine also counts how often each guard was
   * true and false.
   */
  readonly coverage?: Counted;
  /** Embedded engine only: warns about properties that hold without being tested. */
  readonly vacuity?: boolean;
  /**
   * How many states the reference interpreter evaluates again. With `off`, TLC and Apalache get no
   * second opinion. Default: `sample`.
   */
  readonly audit?: AuditMode | undefined;
  /** TLC only: also returns the state graph, which is kept in memory. */
  readonly graph?: boolean;
  /**
   * TLC only: searches with TLC's server and `workers` local worker threads. Workers on other
   * machines may join.
   */
  readonly distributed?: ServerAddress;
  /** The time limit in seconds, after which the answer is incomplete. */
  readonly timeLimit?: number;
  /** Receives news about a distributed search, such as the command that starts a worker. */
  readonly onNotice?: (text: string) => void;
  /** Polled periodically. If it returns true, the check stops. */
  readonly interrupted?: () => boolean;
  /** Embedded engine only: polled periodically. Once it is exceeded, the answer is incomplete. */
  readonly watchdog?: { isExceeded(): boolean; readonly message: string };
  /**
   * Embedded engine only: drives a single-threaded search in parts. By default, the search runs
   * without pauses.
   */
  readonly inParts?: <T>(parts: InParts<T>) => Promise<T>;
  /** Embedded engine only: called if an evaluation overflows the stack. */
  readonly overflowed?: () => void;
}

/** The statistics that only the embedded engine reports. */
export type SearchDetails = Pick<
  CheckResult,
  | 'queue'
  | 'initial'
  | 'memory'
  | 'collisionProbability'
  | 'coverage'
  | 'levels'
  | 'vacuous'
  | 'merged'
  | 'vacuity'
  | 'testedParts'
  | 'audit'
>;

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

/** What Lockstep's own checker says about a pass or a counterexample of TLC or Apalache. */
export type SecondOpinion =
  /** The counterexample is real. */
  | { readonly kind: 'followed' }
  /** A search of this many states found no violation either. */
  | { readonly kind: 'searched'; readonly states: number }
  /** The search has found a violation that random walks missed, which is no disagreement. */
  | { readonly kind: 'found' }
  /** Both findings, as phrases. The verdict is `error`. */
  | { readonly kind: 'disagrees'; readonly theirs: string; readonly ours: string }
  | { readonly kind: 'none'; readonly why: string };

/**
 * An engine's answer. Anything that the engine does not report is `undefined`, and is never
 * guessed.
 */
export interface Answer extends Pick<CheckResult, 'verdict' | 'property' | 'message' | 'error'> {
  readonly engine: EngineName;
  /** The version that the engine reports. */
  readonly version: string;
  /** Set if the user or the limit of memory has stopped a search of the embedded engine. */
  readonly isAborted?: true;
  /**
   * The parts of the property that are false, outermost first. They are known only if the embedded
   * engine can load the model.
   */
  readonly reasons?: readonly Reason[];
  /** In a deadlock, the false guards of each action. They too need the embedded engine. */
  readonly blocked?: readonly BlockedAction[];
  readonly generated: number | undefined;
  readonly distinct: number | undefined;
  /**
   * The number of states on the longest shortest path. For a bounded search, it is the number of
   * steps reached.
   */
  readonly depth: number | undefined;
  /**
   * Whether everything requested was checked. A bounded search counts as complete up to `bound`.
   */
  readonly complete: boolean;
  /**
   * The requested checks that the verdict `ok` does not cover: `deadlock`, `assertions`, or a kind
   * and a name, as in `property Live`.
   */
  readonly unchecked?: readonly string[];
  /** For a bounded search: the number of steps within which the verdict holds. */
  readonly bound?: number;
  readonly seconds: number;
  /**
   * The counterexample, whose values are in `heap`. `back` is the action that closes its loop, and
   * is absent for stuttering.
   */
  readonly trace:
    | { readonly itf: ItfTrace; readonly heap: Heap; readonly back?: ItfAction }
    | undefined;
  /** How often each action was taken, and how many new states it found. */
  readonly actions?: CheckResult['actions'];
  /** The state graph, if it was requested and the search was complete. */
  readonly graph?: StateGraph;
  /** The seed, if the run used randomness. */
  readonly seed?: number;
  /** The number of random walks. */
  readonly runs?: number;
  /** The number of behaviours saved in `simulate.folder`, if known. */
  readonly kept?: number;
  /**
   * For a distributed search: the command that starts a worker, and the number of worker threads
   * that joined.
   */
  readonly distributed?: { readonly workerCommand: string; readonly workers: number };
  /** Set by the embedded engine once a search has started. */
  readonly search?: SearchDetails;
  readonly warnings?: readonly string[];
  /**
   * As in `Engine`. If it is set, the verdict `ok` is not reliable. It is also one of the warnings.
   */
  readonly unsound?: string;
  readonly secondOpinion?: SecondOpinion;
  /** Set if the answer came from `--cache`. */
  readonly cached?: true;
  /**
   * The exit code of the engine itself, which may differ from ours for the same verdict
   * (docs/design/checker.md).
   */
  readonly exit?: number;
}

/** An incomplete answer that reports nothing, for the caller to fill in. */
export function emptyAnswer(engine: EngineName, version: string): Answer {
  const counts = { generated: undefined, distinct: undefined, depth: undefined };
  const findings = { property: undefined, message: undefined, error: undefined, trace: undefined };
  return {
    engine,
    version,
    verdict: 'incomplete',
    ...findings,
    ...counts,
    complete: false,
    seconds: 0,
  };
}

/** Names formulas as `Answer.unchecked` does. */
export function checksNamed(
  kind: string,
  formulas: readonly { readonly name: string }[],
): readonly string[] {
  return [...new Set(formulas.map(({ name }) => `${kind} ${name}`))];
}

/** An available model checker. */
export interface Engine {
  readonly name: EngineName;
  readonly version: string;
  /** Why this version can give a wrong verdict, and which one to use instead. */
  readonly unsound?: string | undefined;
  readonly capabilities: Capabilities;
  /**
   * Checks a model. Errors in the model are part of the answer.
   * @throws EngineFailure if the checker itself fails
   */
  check(question: Question): Promise<Answer>;
}

/**
 * The checker itself failed: it could not be started, crashed, or wrote output that cannot be
 * understood. This says nothing about the model.
 */
export class EngineFailure extends Error {
  readonly engine: EngineName;
  /** The last lines of the checker's output. */
  readonly output: string;

  /** @param cause the error that the embedded engine threw */
  constructor(engine: EngineName, message: string, output = '', cause?: unknown) {
    super(message, { cause });
    this.name = 'EngineFailure';
    this.engine = engine;
    this.output = output;
  }
}
