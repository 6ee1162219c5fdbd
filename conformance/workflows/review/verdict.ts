/** Decides the verdict of a review, and how much it has shown. */
import type { Outcome } from '../../runner/index.ts';
import type { ModelReview } from './job.ts';
import type { Review } from './run-node.ts';

/**
 * `unchanged` means that both versions take the same steps. `changed` means that steps or checks
 * differ, but the new code matches the new specification. `refuted` means that the new code does
 * not match it. `violated` means that the specification violates a property. `incomplete` means
 * that a limit was reached or a model could not run. `new` means that a new binding matches its
 * specification, and that all others are unchanged. `tested` means that a quick review has found no
 * difference between the new code and the new specification.
 */
export type ReviewVerdict =
  | 'unchanged'
  | 'new'
  | 'changed'
  | 'refuted'
  | 'violated'
  | 'incomplete'
  | 'tested';

export function verdictOf(review: Review): ReviewVerdict {
  const { models, checks, isQuick } = review;
  if (models.some((model) => model.refuted > 0)) return 'refuted';
  if (models.some((model) => model.violated !== undefined)) return 'violated';
  if (models.some((model) => model.changes.length > 0) || checks.some(({ mayWeaken }) => mayWeaken))
    return 'changed';
  if (models.some((model) => !model.complete) || uncomparedEdits(review).length > 0)
    return 'incomplete';
  if (isQuick && models.length > 0) return 'tested';
  return models.some((model) => model.isNew) ? 'new' : 'unchanged';
}

/** The edited actions that no model takes. As in `conform`, they rule out a pass. */
export function uncomparedEdits({ neverTaken, mayLeaveOutActions }: Review): readonly string[] {
  const edited = mayLeaveOutActions ? [] : neverTaken.filter(({ isEdited }) => isEdited);
  return [...new Set(edited.map(({ action }) => action))];
}

export function isSearchedFully({ method, unproved, limits = [] }: ModelReview): boolean {
  return method === 'search' && unproved === undefined && !limits.some((one) => one.endsProof);
}

export function reviewOutcome(review: Review): Outcome {
  const { models } = review;
  switch (verdictOf(review)) {
    case 'refuted':
    case 'violated':
      return 'failed';
    case 'incomplete':
      return 'incomplete';
    case 'tested':
      return 'tested';
    case 'changed':
      // A change is never `exhaustive`, because only its reviewer can tell whether it is right.
      if (review.failsOnChange === true) return 'failed';
      if (uncomparedEdits(review).length > 0) return 'incomplete';
      return models.length > 0 && models.every((model) => model.complete) ? 'tested' : 'incomplete';
    case 'new':
    case 'unchanged':
      return models.length > 0 && models.every(isSearchedFully) ? 'exhaustive' : 'tested';
  }
}
