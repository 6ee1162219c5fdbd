/**
 * Reviews a model that a search can cover, in two jobs.
 *
 * 1. The new version takes the check that `conform` gives it. If it differs from its specification,
 *    the old version only follows the counterexample (counterexample.ts). No second job is
 *    needed then, nor if the changed functions have returned what they did before (calls.ts).
 * 2. The graphs of both versions are explored and compared (graphs.ts). If the specification
 *    has changed, its properties are checked apart, because it may now have states that the code
 *    never reaches.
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
  BindingError,
  CHANCE_OR_CLOCK,
  uncheckedProperties,
} from '../../runner/index.ts';
import { isChild, isStateful } from '../../runner/index-node.ts';
import { removedChecks } from './binding-checks.ts';
import {
  type Bindings,
  boundAlike,
  boundAlone,
  boundTo,
  newModel,
  OldVersionError,
} from './bounds.ts';
import { callsAgree } from './calls.ts';
import { search, searchFindings } from './check.ts';
import { explainCounterexample } from './counterexample.ts';
import { GraphComparison, stateLimit } from './graphs.ts';
import {
  because,
  type ModelJob,
  type ModelReview,
  NOT_CHECKED_OUT,
  type OnProgress,
} from './job.ts';
import { reviewLink } from './links.ts';
import { violationIn } from './violation.ts';

/** @throws TlaError if the new version cannot be loaded */
export async function searchModel(
  job: ModelJob,
  bindings: Bindings,
  onProgress: OnProgress,
): Promise<Partial<ModelReview>> {
  const { checked, look } = job;
  if (checked !== undefined) return compareVersions(job, checked, bindings, onProgress);
  if (isChild(bindings.after) && job.checkedOut === undefined)
    return { unread: { message: NOT_CHECKED_OUT }, awaitsComparison: look === undefined };

  try {
    const withProperties = look === undefined && !hasOtherProperties(job);
    const found = await checkNewVersion(job, bindings, withProperties, onProgress);
    if (found.refuted) return found;
    const isEnough = look !== undefined || callsAgree(job.calls);
    return isEnough
      ? { ...found, complete: found.hasPassed === true }
      : { ...found, awaitsComparison: true };
  } catch (error) {
    // The comparison of the versions may tell better which edit has broken the binding.
    const mayExplain = look === undefined && !isStateful(bindings.after);
    if (error instanceof BindingError && mayExplain) return { awaitsComparison: true };
    throw error;
  }
}

/**
 * The check leaves out changed properties, because the whole specification is checked for them. The
 * same holds with light rigour, where other runs have checked the properties unless a step has
 * changed.
 */
function hasOtherProperties({ compares, after }: ModelJob): boolean {
  return compares.checks || (after.rigour === 'light' && compares.spec);
}

async function checkNewVersion(
  job: ModelJob,
  { before, after }: Bindings,
  withProperties: boolean,
  goOn: OnProgress,
): Promise<Partial<ModelReview>> {
  const version = boundAlone(job, after, await newModel(job, after));
  const skips = withProperties ? [] : undefined;
  const result = await search(job, version, job.maxStates, { goOn, skips });
  const found = searchFindings(job, version, result);
  const { divergence } = result;
  if (divergence === undefined || job.look !== undefined) return found;
  return { ...found, ...(await explainCounterexample(job, before, version, divergence)) };
}

async function compareVersions(
  job: ModelJob,
  checked: ModelReview,
  bindings: Bindings,
  onProgress: OnProgress,
): Promise<Partial<ModelReview>> {
  const both = await searchBothVersions(job, checked, bindings, onProgress).catch(
    withoutOldVersion,
  );
  const { changes = [], complete = false, unread, leftOut } = both;
  const hasRun = checked.caveats !== undefined;
  const isRefuted = hasRun ? both.refuted : changes.some(({ refuted }) => refuted > 0);
  const hasProperties = !hasOtherProperties(job) || (both.hasPassed && !both.hasOldBounds);
  if (isRefuted || both.violated || checked.unread !== undefined) return both;
  if (hasRun && (hasProperties || !checked.hasPassed)) return both;

  // Whatever fails `conform` must fail the review too.
  const whole = await checkNewVersion(job, bindings, true, onProgress);
  if (whole.refuted || whole.violated) return { changes, ...whole };
  const { hasPassed = false, bounds, counts, caveats, testedParts, notChecked } = whole;
  return {
    ...both,
    bounds,
    hasPassed,
    counts,
    caveats,
    testedParts,
    notChecked,
    complete: complete && hasPassed,
    unread,
    leftOut: leftOut ?? whole.leftOut,
  };
}

function withoutOldVersion(error: unknown): Partial<ModelReview> {
  if (!(error instanceof OldVersionError)) throw error;
  return { unread: { message: `the earlier version does not run: ${error.message}` } };
}

async function searchBothVersions(
  job: ModelJob,
  checked: ModelReview,
  { before, after }: Bindings,
  goOn: OnProgress,
): Promise<Partial<ModelReview>> {
  const own = boundTo(after, await newModel(job, after));
  const both = await boundAlike(job, await before(), after, own);
  const [, now] = both;
  const hasOldBounds = now !== own;
  const skips = hasOtherProperties(job) ? undefined : [];
  const inOldBounds =
    hasOldBounds && checked.unread === undefined
      ? searchFindings(job, now, await search(job, now, job.maxStates, { goOn, skips }))
      : {};
  if (inOldBounds.refuted) return { ...inOldBounds, hasOldBounds };

  const alike = { ...checked, ...inOldBounds };
  const found = await new GraphComparison(job, ...both, goOn).compare(alike);

  // A changed specification may break a property in a state that the code does not reach.
  const isSpecChanged = job.compares.checks || found.changes.some(({ side }) => side !== 'code');
  const { unchecked, ...properties }: PropertyCheck = isSpecChanged
    ? await checkProperties(job, after, stateLimit(found.states), goOn)
    : {};

  const isRandom = both.some(({ model }) => usesChanceOrClock(model));
  const isOpen = hasOtherProperties(job) && (unchecked ?? properties.unproved) !== undefined;
  return {
    violated: alike.violated,
    ...found,
    ...properties,
    removedChecks: removedChecks(...both),
    hasOldBounds,
    hasPassed: checked.hasPassed && !isOpen,
    complete: found.complete && checked.hasPassed,
    leftOut: checked.leftOut ?? found.leftOut ?? because(unchecked),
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
  const result = checkModel(
    { ...model, liveness: [], postconditions: [] },
    { checkDeadlock: false, maxStates, onProgress: ({ distinct }) => void onProgress(distinct) },
  );
  const { verdict, property, trace, complete, message } = result;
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
  const violated = violationIn(model, result);
  if (verdict === 'assumption') {
    // An assumption without a name is already called `assumption 1`.
    const name = `assumption ${property?.replace(/^assumption /, '')}`;
    return { violated: { ...violated, property: name, path: [] } };
  }
  if (verdict !== 'safety')
    return {
      unchecked: `the check of the properties ended with the verdict "${verdict}"; run lockstep check`,
    };
  const states = (trace?.states ?? []).map(({ values }) => values);
  const program = KeptProgram.ofValues(withoutProperties(model));
  const link = reviewLink(job, { binding, program, find: (machine) => endOf(machine, states) });
  return { violated: { ...violated, link } };
}
