/** Gives a version the check that `conform` gives it. */
import {
  endOf,
  type StateLink,
  type StepDifference,
  stepDifference,
} from '../../explorer/index.ts';
import {
  type Divergence,
  divergenceDiagram,
  divergenceDocument,
  type LockstepProgress,
  type LockstepResult,
  pathDiagram,
  reportModel,
  statedCaveats,
  whyUnproved,
} from '../../runner/index.ts';
import {
  type Budget,
  checkBinding,
  type Observers,
  projectOf,
  type Selected,
} from '../../runner/index-node.ts';
import { Interrupted } from '../../support/index-node.ts';
import { lookBeyond } from '../conform/beyond.ts';
import { boundsSentence, type Context } from '../conform/run.ts';
import { disputeOf } from './acting-state.ts';
import { type Bound, selectedIn } from './bounds.ts';
import {
  because,
  type ModelJob,
  type ModelReview,
  type Obstacle,
  type OnProgress,
  rootOf,
  type Violated,
} from './job.ts';
import { reviewLink, type Target } from './links.ts';

export async function checkVersion(
  job: ModelJob,
  { binding, model, program }: Bound,
  selected: Pick<Selected, 'model' | 'wide'>,
  budget: Budget,
  observers: Observers,
): Promise<LockstepResult> {
  const { rigour } = job;
  const { result } = await checkBinding(
    {
      selected: { ...selected, binding },
      model,
      program: () => program,
      root: rootOf(job),
      cwd: job.cwdInSnapshot,
      rigour,
    },
    rigour === 'light' ? { ...budget, audit: 'off' } : budget,
    observers,
  );
  return result;
}

/** The size and the limits of a check that has found no difference. */
export function summaryOf(
  job: ModelJob,
  { model }: Bound,
  result: LockstepResult,
): Pick<
  ModelReview,
  | 'states'
  | 'transitions'
  | 'depth'
  | 'bounds'
  | 'taken'
  | 'counts'
  | 'caveats'
  | 'testedParts'
  | 'hasPassed'
> {
  const { states, transitions, depth, actions, wide, live, untakenSteps } = result;
  const taken = [...actions].flatMap(([name, count]) => (count > 0 ? name : []));
  const counts = {
    actions,
    ...(wide && { wide }),
    ...(live && { live }),
    ...(untakenSteps && { untakenSteps }),
  };
  const hasPassed = result.verdict === 'identical';
  const bounds = boundsSentence(model, job.method === 'wide');
  const judged = {
    hasPassed,
    caveats: statedCaveats(result),
    testedParts: result.properties?.testedParts,
  };
  return { states, transitions, depth, bounds, taken, counts, ...judged };
}

/** What a search of the new version shows by itself. */
export function searchFindings(
  job: ModelJob,
  version: Bound,
  result: LockstepResult,
): Partial<ModelReview> {
  const { divergence, violation, verdict, states, caveats, properties } = result;
  const summary = summaryOf(job, version, result);
  if (divergence !== undefined)
    return {
      ...summary,
      caveats: [],
      warnings: notesOf(result),
      ...differenceIn(job, divergence, version),
    };
  if (violation !== undefined) return { ...summary, violated: violatedBy(version, violation) };

  // A look is meant to end at its limit.
  const isLook = job.look !== undefined;
  const hasPassed = verdict === 'identical' || (isLook && states > job.maxStates);
  return {
    ...summary,
    hasPassed,
    leftOut: hasPassed ? undefined : faultOf(result, job.maxStates),
    notChecked: job.rigour === 'light' || isLook ? undefined : properties?.notChecked,
    unproved: whyUnproved(caveats),
    hasAllOrders: result.sameness?.hasAllForms ?? true,
  };
}

/** The remarks on a difference, such as the line that accepts states beyond a constraint. */
function notesOf({ live, divergence }: LockstepResult): readonly string[] {
  return [...(live?.notes ?? []), ...(divergence?.notes ?? [])];
}

export function violatedBy(
  { model }: Bound,
  { name, path }: NonNullable<LockstepResult['violation']>,
): Violated {
  const labels = path.slice(1).flatMap(({ label }) => label ?? []);
  return {
    property: name,
    path: labels,
    way: pathDiagram(reportModel(model), path),
    link: undefined,
  };
}

interface SearchOptions {
  readonly skips?: Budget['skips'] | undefined;
  readonly goOn: OnProgress;
}

/**
 * Compares the code of a version with its specification, also beyond the constraints, and by
 * default without the properties.
 */
export async function search(
  job: ModelJob,
  version: Bound,
  ceiling: number,
  { goOn, skips = ['properties'] }: SearchOptions,
): Promise<LockstepResult> {
  const onProgress = ({ states }: LockstepProgress): void => {
    if (!goOn(states)) throw new Interrupted();
  };
  const selected = selectedIn(version.binding, job);
  const budget: Budget = { ceiling, skips };
  const searched = await checkVersion(job, version, selected, budget, { onProgress });
  if (job.rigour === 'light') return searched;

  const { binding, model } = version;
  const context: Context = {
    cwd: job.cwdInSnapshot,
    colors: false,
    project: projectOf([binding], job.after.home),
    selected,
    model,
    argument: job.binding,
    task: { mode: 'exhaustive', maxStates: undefined },
  };
  return (await lookBeyond(context, searched))?.result ?? searched;
}

/** The reason why a search is incomplete, unless the review's own limits have ended it. */
function faultOf(
  { message, cause, states }: LockstepResult,
  ceiling: number,
): Obstacle | undefined {
  return cause === 'interrupted' || states > ceiling ? undefined : because(message, cause);
}

/** Reports the state in which the new code and the new specification differ. */
export function differenceIn(
  job: ModelJob,
  divergence: Divergence,
  after: Bound,
  before?: Bound,
): Pick<ModelReview, 'refuted' | 'difference' | 'way' | 'disputedAction' | 'actingState'> {
  // A link can only name a model that has a configuration of its own.
  const step =
    job.method === 'wide' ? undefined : stepDifference(reportModel(after.model), divergence);
  const link = step && divergenceLink(job, divergence, step, after, before);
  return {
    refuted: 1,
    difference: { ...divergenceDocument(after.model, divergence, undefined), link },
    way: divergenceDiagram(reportModel(after.model), divergence),
    ...disputeOf(after.model, divergence),
  };
}

/** A link to the state in which the new code and the new specification differ. */
export function divergenceLink(
  job: ModelJob,
  { path }: Divergence,
  step: StepDifference,
  after: Bound,
  before?: Bound,
): StateLink | undefined {
  const way = path.map(({ values }) => values);
  const target = (version: Bound): Target => ({
    ...version,
    find: (machine) => endOf(machine, way),
  });
  return reviewLink(job, target(after), before && target(before), step);
}
