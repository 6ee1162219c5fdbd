/** Decides which results of a review are gaps, and which leave it unfinished. */
import { type Acceptance, type Gap, gap, whyUnproved } from '../../runner/index.ts';
import { counted, groupBy, uniqueBy } from '../../support/index.ts';
import { editName } from './edit-names.ts';
import type { EditedData } from './edited-data.ts';
import type { FormerProperty, ModelReview, Obstacle } from './job.ts';
import type { Review } from './run.ts';
import type { Unreached } from './unreached.ts';

export function isRefuted({ models }: Review): boolean {
  return models.some(({ refuted }) => refuted > 0);
}

/** Whether a step or a check differs between the versions. */
export function isChanged({ models, checks }: Review): boolean {
  return models.some(({ changes }) => changes.length > 0) || checks.some((one) => one.mayWeaken);
}

export function isSearchedFully(model: ModelReview): boolean {
  const { method, complete, unproved, caveats = [] } = model;
  return (
    method === 'search' && complete && unproved === undefined && whyUnproved(caveats) === undefined
  );
}

/** The reason why the versions could not be compared, unless that is only a limit. */
export function obstacleOf({ unread, leftOut }: ModelReview): Obstacle | undefined {
  const reason = unread ?? leftOut;
  return reason?.cause === 'time' ? undefined : reason;
}

/**
 * The new version must pass its whole check. A limit may cut the comparison with the old version
 * short only if the review has found a change or a bug, because the rest could not alter the
 * verdict.
 */
export function isUnfinished(review: Review, model: ModelReview): boolean {
  if (model.refuted > 0 || model.violated !== undefined || model.cannotRun) return false;
  if (!model.hasPassed) return true;
  const isDecided = isChanged(review) || isRefuted(review);
  return !model.complete && obstacleOf(model) === undefined && !isDecided;
}

/** The gaps that only a review has. The others are those of `conform`. */
export function reviewGaps(review: Review): readonly Gap[] {
  const acceptance: Acceptance = {
    syntax: 'option',
    where: 'the command',
    accepted: review.accepted,
  };
  const uncompared = review.models.flatMap((model) => {
    const { binding } = model;
    const obstacle = obstacleOf(model);
    // No review runs an adapter's old version, and both of the results that it could give pass.
    const isHarmless = obstacle?.cause === 'onlyNew' && !review.failsOnChange;
    if (obstacle === undefined || isHarmless || isUnfinished(review, model)) return [];
    const text = `what has changed in ${binding}, because ${obstacle.message}`;
    return gap('uncompared', binding, text, acceptance);
  });
  const unreached = [...groupBy(unreachedIn(review), ({ file }) => file)].map(
    ([file, places]): Gap => ({
      ...gap('unreached', editName(file, places), unreachedText(places), acceptance),
      label: 'UNREACHED',
    }),
  );
  const weakened = formerProperties(review).flatMap(({ name, change, violated, unchecked }) => {
    const subject = change === 'removed' ? `the removed ${name}` : `${name} as it was`;
    const reason = violated ? 'which no longer holds' : unchecked && `because ${unchecked}`;
    return reason
      ? gap('weakened', weakenedName(review, name), `${subject}, ${reason}`, acceptance)
      : [];
  });
  const inData = unusedData(review).map((data): Gap => {
    const text = `the edit of ${data.file}, because the code reads that file, but no model shows a change`;
    return {
      ...gap('unreached', editName(data.file, [data]), text, acceptance),
      label: 'UNREACHED',
    };
  });
  return [...weakened, ...uncompared, ...unreached, ...inData];
}

/** No probe can tell which part of a file the code uses, so only a change shows that it matters. */
export function unusedData(review: Review): readonly EditedData[] {
  const { models, editedData, isQuick } = review;
  const isSame = models.every(({ complete, changes }) => complete && changes.length === 0);
  return isSame && !isQuick ? editedData : [];
}

/** The properties that the change has removed or edited, each with its worst result. */
export function formerProperties({ models }: Review): readonly FormerProperty[] {
  const all = models.flatMap(({ former = [] }) => former);
  return [...groupBy(all, ({ name }) => name).values()].map(
    (same) =>
      same.find(({ violated }) => violated) ??
      same.find(({ unchecked }) => unchecked) ??
      same.find(({ isTested }) => isTested) ??
      same[0],
  );
}

/** The name that accepts the removal or the edit of a property, in all models. */
export function weakenedName({ models }: Review, name: string): string {
  const edits = models.flatMap(({ former = [] }) => former.filter((one) => one.name === name));
  return editName(
    name,
    uniqueBy(edits, ({ fingerprint }) => fingerprint),
  );
}

/** The former properties that a model violates, unless the user has accepted that. */
export function brokenIn(review: Review, { former = [] }: ModelReview): readonly FormerProperty[] {
  const accepted = review.accepted?.weakened ?? [];
  return former.filter(
    ({ name, violated }) =>
      violated !== undefined && !accepted.includes(weakenedName(review, name)),
  );
}

/** Only a version that has run in full shows what its models cannot reach. */
export function unreachedIn(review: Review): readonly Unreached[] {
  const models = review.models.filter(({ cannotRun }) => !cannotRun);
  if (!models.every(({ hasPassed }) => hasPassed)) return [];
  // A change makes the old version take other steps, or run within other bounds.
  const hasOldRun = models.every(({ complete }) => complete) && !isChanged(review);
  return review.unreached.filter(({ isRemoved }) => hasOldRun || !isRemoved);
}

function unreachedText(places: readonly [Unreached, ...Unreached[]]): string {
  const [{ file, line, isRemoved, part, never, constant }] = places;
  const place = `${isRemoved ? 'the old ' : ''}line ${line}${constant === undefined ? '' : ` of ${file}`}`;
  // An edited line is in both versions, perhaps with different numbers, so only one version counts.
  const { size } = new Set(
    places.filter((one) => one.isRemoved === isRemoved).map((one) => one.line),
  );
  const more = size > 1 ? ` (and ${counted(size - 1, 'more line')})` : '';
  const code = part === undefined ? place : `\`${part}\` in ${place}`;
  const lack = never === undefined ? `runs ${code}` : `makes a condition in ${place} ${never}`;
  return `the edit of ${constant ?? file}, because no model ${lack}${more}`;
}
