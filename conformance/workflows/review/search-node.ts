/**
 * Reviews a model that a search can cover.
 *
 * The new version takes the check that `conform` gives it, which yields its limits and its first
 * difference from the specification. Then the graphs of the two versions are compared. No graph is
 * needed as long as the changed functions return what they did before (calls.ts).
 *
 * So a review takes the first of these ways that gives an answer:
 *
 * 1. The new version is checked alone, while its changed functions are compared with the old ones.
 *    This way is given up at the first call in which they differ, or at a difference.
 * 2. Both graphs are explored and compared (graphs-node.ts). If the specification has changed, its
 *    properties are also checked apart, because it may now have states that the code never reaches.
 * 3. The new version is checked alone if the old one cannot run, or if the comparison has not given
 *    it the whole check within its own bounds. So whatever fails `conform` fails the review too.
 */

import {
  checkModel,
  KeptProgram,
  usesChanceOrClock,
  withoutProperties,
} from '../../checker/index.ts';
import { endOf } from '../../explorer/index.ts';
import {
  type AnyBinding,
  actionText,
  CHANCE_OR_CLOCK,
  uncheckedProperties,
} from '../../runner/index.ts';
import { oneLine } from '../../support/index.ts';
import { removedChecks } from './binding-checks.ts';
import { type Bindings, boundAlike, boundTo, newModel, OldVersionError } from './bounds-node.ts';
import { callsAgree } from './calls.ts';
import { searchNewVersion } from './check-node.ts';
import { GraphComparison, stateLimit } from './graphs-node.ts';
import type { ModelJob, ModelReview, OnProgress } from './job.ts';
import { reviewLink } from './links-node.ts';

/**
 * Compares two versions in one model by a search.
 * @throws TlaError if the new version cannot be loaded
 */
export async function searchModel(
  job: ModelJob,
  { before, after }: Bindings,
  onProgress: OnProgress,
): Promise<Partial<ModelReview>> {
  if (job.look !== undefined) return searchNewVersion(job, after, onProgress);
  if (callsAgree(job.calls)) {
    const goOn: OnProgress = (states) => onProgress(states) && callsAgree(job.calls);
    const alone = await searchNewVersion(job, after, goOn);
    if (alone.refuted === 0 && callsAgree(job.calls)) return alone;
  }

  const both = await searchBothVersions(job, before, after, onProgress).catch(withoutOldVersion);
  const isDecided = both.refuted || both.violated || (both.hasPassed && !both.hasOldBounds);
  if (isDecided) return both;

  const alone = await searchNewVersion(job, after, onProgress);
  const { changes = [], complete = false, unread, leftOut } = both;
  if (alone.refuted || alone.violated) return { ...alone, changes };
  const { hasPassed = false, counts, limits } = alone;
  return {
    ...both,
    hasPassed,
    counts,
    limits,
    complete: complete && hasPassed,
    unread: unread ?? alone.unread,
    leftOut: leftOut ?? alone.leftOut,
  };
}

function withoutOldVersion(error: unknown): Partial<ModelReview> {
  if (!(error instanceof OldVersionError)) throw error;
  return { unread: `the earlier version does not run: ${error.message}` };
}

async function searchBothVersions(
  job: ModelJob,
  before: Bindings['before'],
  after: AnyBinding,
  onProgress: OnProgress,
): Promise<Partial<ModelReview>> {
  const own = boundTo(after, await newModel(job, after));
  const both = await boundAlike(job, await before(), after, own);
  const found = await new GraphComparison(job, ...both, onProgress).compare();

  // A changed specification may break a property in a state that the code does not reach.
  const isSpecChanged = job.compares.checks || found.changes.some(({ side }) => side !== 'code');
  const {
    unchecked,
    warnings = [],
    ...checked
  }: PropertyCheck = isSpecChanged
    ? await checkProperties(job, after, stateLimit(found.states), onProgress)
    : {};

  const isRandom = both.some(({ model }) => usesChanceOrClock(model));
  return {
    ...found,
    ...checked,
    warnings: [...(found.warnings ?? []), ...warnings],
    removedChecks: removedChecks(...both),
    hasOldBounds: both[1] !== own,
    hasPassed: found.hasPassed === true && (unchecked ?? checked.unproved) === undefined,
    leftOut: found.leftOut ?? unchecked,
    ...(isRandom && { unproved: CHANCE_OR_CLOCK }),
  };
}

interface PropertyCheck
  extends Pick<ModelReview, 'violated' | 'notChecked' | 'warnings' | 'unproved'> {
  /** The reason why the check has not run to its end. */
  readonly unchecked?: string | undefined;
}

/**
 * Finds the first assumption, invariant or action property that the specification violates.
 * Liveness is left to `lockstep check`.
 */
async function checkProperties(
  job: ModelJob,
  binding: AnyBinding,
  maxStates: number,
  onProgress: OnProgress,
): Promise<PropertyCheck> {
  const model = await newModel(job, binding);
  const { heap } = model;
  const { verdict, property, trace, complete, message } = checkModel(
    { ...model, liveness: [], postconditions: [] },
    { checkDeadlock: false, maxStates, onProgress: ({ distinct }) => void onProgress(distinct) },
  );
  if (verdict === 'ok')
    return {
      warnings: model.warnings,
      ...(!complete && { unproved: message }),
      notChecked: uncheckedProperties({
        ...withoutProperties(model),
        assumes: [],
        liveness: model.liveness,
      }).notChecked,
    };
  if (verdict === 'assumption') {
    // An assumption without a name is already called `assumption 1`.
    const name = `assumption ${property?.replace(/^assumption /, '')}`;
    return { violated: { property: name, path: [], link: undefined } };
  }
  if (verdict !== 'safety')
    return {
      unchecked: `the check of the properties ended with the verdict "${verdict}"; run lockstep check`,
    };
  const path = (trace?.states ?? []).flatMap(({ action }) =>
    action === undefined ? [] : oneLine(actionText(heap, action)),
  );
  const way = (trace?.states ?? []).map(({ values }) => values);
  const program = KeptProgram.ofValues(withoutProperties(model));
  return {
    violated: {
      property: property ?? '',
      path,
      link: reviewLink(job, { binding, program, find: (machine) => endOf(machine, way) }),
    },
  };
}
