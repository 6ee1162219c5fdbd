/** What the caller of a review provides. */
import type { ModelReview } from './job.ts';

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
