/** What the caller of a review provides. */
import type { Project } from '../../runner/index-node.ts';
import type { ModelReview } from './job.ts';
import type { Selection } from './repository-node.ts';

export interface ReviewRequest {
  readonly cwd: string;
  /** `BASE` or `BASE..HEAD`. */
  readonly change: string | undefined;
  /** The module that exports the bindings. */
  readonly binding: string | undefined;
  /** True if the command reviews every file of bindings below `cwd`, and so must miss none. */
  readonly isOfProject: boolean;
  readonly model: string | undefined;
  /** Ends the review after a look at the changed actions. */
  readonly quick: boolean;
  readonly maxStates: number;
  /** The time limit for the models. `mutantSeconds` is the limit for the mutants. */
  readonly timeLimit: number;
  readonly mutantSeconds: number;
  readonly workers: number;
}

/** The settings of the project under review. */
export interface ReviewedProject extends Pick<Project, 'rigour'> {
  /**
   * The module that exports the bindings, relative to the root. Paths in the bindings are relative
   * to `home`.
   */
  readonly entry: string;
  readonly home: string;
  /**
   * True if the code consists of pure functions and reads no files. Its declarations then show
   * everything that it uses.
   */
  readonly isPure: boolean;
  /**
   * True if the code is in `src`, and the bindings are in `conformance`, beside the engine. They
   * then import the engine by path.
   */
  readonly containsEngine: boolean;
  /** The only files that the bindings may need, apart from the configurations of their models. */
  readonly inputs: Selection | undefined;
  /** The titles of the bindings that are built into the explorer. */
  readonly explored: readonly string[];
  /** The mutants that are known to survive, by id, each with the reason. */
  readonly known: ReadonlyMap<string, string>;
}

/** Follows a review. Models come first, then mutants. */
export interface ReviewWatcher {
  onPlanned(models: number): void;
  onModelProgress(name: string, states: number): void;
  /** A test has found a difference between code and specification, and is shrinking it. */
  onDifference(name: string, action: string | undefined): void;
  onModel(review: ModelReview): void;
  onMutantProgress(model: string): void;
  interrupted(): boolean;
}

/** For a model that runs again, and so must not be counted or announced again. */
export function silenced(watcher: ReviewWatcher): ReviewWatcher {
  return { ...watcher, onModel() {}, onDifference() {} };
}
