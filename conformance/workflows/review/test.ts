/**
 * Reviews a model that is too large for a search: one with random walks, or a property-based test.
 * In the first job, the new version takes the test that `conform` gives it. The second job records
 * that test, and compares the versions in its states.
 */
import { createHash } from 'node:crypto';
import type { Tagged } from '../../../src/core/index.ts';
import { usageError } from '../../checker/index.ts';
import {
  type AnyBinding,
  type Divergence,
  divergenceText,
  type LockstepProgress,
  type LockstepResult,
  reportModel,
  type WideModel,
} from '../../runner/index.ts';
import { type Budget, isChild, type Observers, type Selected } from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import { removedChecks } from './binding-checks.ts';
import {
  type Bindings,
  type Bound,
  boundAlike,
  boundAlone,
  boundTo,
  identityIn,
  namesOf,
  newModel,
  OldVersionError,
  selectedIn,
} from './bounds.ts';
import { callsAgree } from './calls.ts';
import { checkVersion, differenceIn, summaryOf, violatedBy } from './check.ts';
import { generatedIn } from './checks.ts';
import { comparing } from './examples.ts';
import type { Identity } from './graph.ts';
import {
  because,
  type Look,
  type ModelJob,
  type ModelReview,
  NOT_CHECKED_OUT,
  ONLY_NEW,
  type OnProgress,
  TIME_IS_UP,
  TimeUp,
} from './job.ts';
import { Labels } from './labels.ts';
import { compareResults } from './results.ts';
import { SampledChanges } from './sampled.ts';
import { Recorder, type Trails } from './trails.ts';

export interface Listener {
  readonly onProgress: OnProgress;
  /** Called when the new code and the new specification differ, before the difference is shrunk. */
  onDifference(action: string | undefined): void;
}

/** @throws TlaError if the new version cannot be loaded */
export async function testModel(
  job: ModelJob,
  { before, after }: Bindings,
  listener: Listener,
): Promise<Partial<ModelReview>> {
  if (isChild(after) && job.checkedOut === undefined)
    return { unread: { message: NOT_CHECKED_OUT } };
  const test = new ModelTest(job, selectedIn(after, job), listener);
  let found: Partial<ModelReview> = {};
  try {
    const model = await newModel(job, after);
    const version = boundTo(after, model);
    if (job.look !== undefined) {
      const result = await test.look(version, job.look);
      return { complete: result.verdict === 'identical', ...findingsOf(job, version, result) };
    }

    if (job.checked === undefined) return await test.runAlone(boundAlone(job, after, model));

    const own = await test.run(version, true);
    found = findingsOf(job, version, own.result);
    if (own.result.verdict !== 'identical') return found;

    const { leftOut = found.leftOut, ...compared } = await test.compare(await before(), own);
    return { ...found, ...compared, leftOut, complete: true };
  } catch (error) {
    if (error instanceof TimeUp) return { states: test.states, ...found, leftOut: TIME_IS_UP };
    if (error instanceof OldVersionError)
      return {
        ...found,
        leftOut: { message: `the earlier version does not run: ${error.message}` },
      };
    throw error;
  }
}

/** The test of one version. */
interface Tested {
  readonly version: Bound;
  readonly result: LockstepResult;
  trails(identity: Identity): Trails | undefined;
}

/** What the test of the new version shows by itself. */
function findingsOf(job: ModelJob, version: Bound, result: LockstepResult): Partial<ModelReview> {
  const { states, transitions, depth, divergence, violation, message, live, properties } = result;
  const summary = summaryOf(job, version, result);
  const counts = { states, transitions, depth, bounds: summary.bounds, hasPassed: false };
  if (divergence !== undefined)
    return {
      ...counts,
      ...refutation(job, version, divergence),
      warnings: live?.notes,
      complete: true,
    };
  if (violation === undefined)
    return {
      ...summary,
      leftOut: because(message, result.cause),
      notChecked: properties?.notChecked,
    };
  return { ...counts, violated: violatedBy(version, violation) };
}

function refutation(job: ModelJob, version: Bound, divergence: Divergence): Partial<ModelReview> {
  return {
    ...differenceIn(job, divergence, version),
    details: divergenceText(reportModel(version.model), divergence, {
      code: undefined,
      notes: [],
      shortest: false,
    }).trimEnd(),
  };
}

/** Thrown to end a test at its first difference, without shrinking it. */
class FirstDifference extends Error {}

const ONLY_STEPS: Budget = { skips: ['properties'], audit: 'off' };

class ModelTest {
  /** The number of states that the latest test has reported. */
  states = 0;
  private readonly labels: Labels = new Labels();
  private readonly job: ModelJob;
  private readonly selected: Selected;
  private readonly listener: Listener;
  /** Once a difference is found, the time limit must not lose it. */
  private hasDifference = false;

  constructor(job: ModelJob, selected: Selected, listener: Listener) {
    this.job = job;
    this.selected = selected;
    this.listener = listener;
  }

  /** @throws TimeUp */
  private readonly goOn = ({ states }: Pick<LockstepProgress, 'states'> = this): void => {
    this.states = states;
    if (!this.listener.onProgress(states) && !this.hasDifference) throw new TimeUp();
  };

  private readonly onDifference = (action: string | undefined): void => {
    this.hasDifference = true;
    this.listener.onDifference(action);
  };

  /**
   * Tests a version against its own specification, with the settings of the new model.
   * @param isReviewed true for the new version in its own bounds
   */
  async run(version: Bound, isReviewed: boolean): Promise<Tested> {
    const { binding } = version;
    const { wide } = this.selected;
    let trails: Tested['trails'] = () => undefined;
    const record: Observers['record'] = <S, A extends Tagged>() => {
      const recorder = new Recorder<S, A>(this.labels);
      trails = (identity) => recorder.trails(identity);
      return {
        onPair: wide === undefined ? recorder.onWalk : recorder.onWide,
        onRun: recorder.onRun,
      };
    };

    const { rigour } = this.job;
    const budget: Budget = isReviewed
      ? { skips: rigour === 'light' ? ['properties'] : [] }
      : ONLY_STEPS;
    // The old version may have no generator.
    const canGenerate = isReviewed || binding.open((typed) => typed.wide?.states !== undefined);
    const result = await this.check(
      version,
      canGenerate ? {} : { generated: 0 },
      { ...budget, inFull: this.job.touched },
      { record, onDifference: isReviewed ? this.onDifference : undefined },
    );
    return { version, result, trails };
  }

  /**
   * Tests the new version, and records nothing. The states of a property-based test do not depend
   * on what is compared, so it leaves out the actions that cannot reach the edit, until a call has
   * differed.
   */
  async runAlone(version: Bound): Promise<Partial<ModelReview>> {
    const { touched, isConfined, rigour, calls } = this.job;
    const only = isConfined && callsAgree(calls) ? touched : undefined;
    const budget: Budget = {
      skips: rigour === 'light' ? ['properties'] : [],
      inFull: touched,
      only,
    };
    const result = await this.check(version, {}, budget, { onDifference: this.onDifference });

    const found = findingsOf(this.job, version, result);
    if (result.verdict !== 'identical') return found;
    if (callsAgree(calls)) return { ...found, complete: true };
    return { ...found, hasPassed: only === undefined, awaitsComparison: true };
  }

  /** @param changes replaces some settings of a property-based test */
  private check(
    version: Bound,
    changes: Pick<WideModel, 'far' | 'generated' | 'steps'>,
    budget: Budget,
    observers: Omit<Observers, 'onProgress'>,
  ): Promise<LockstepResult> {
    const { model, wide } = this.selected;
    const selected = { model, wide: wide && { ...wide, ...changes } };
    const watching = { ...observers, onProgress: this.goOn };
    return checkVersion(this.job, version, selected, budget, watching);
  }

  /**
   * Generated states show a difference soonest, but a long random walk also shows that it is
   * reachable.
   */
  async look(version: Bound, { only, wantsPath }: Look): Promise<LockstepResult> {
    const budget = { ...ONLY_STEPS, only, inFull: only ? undefined : this.job.touched };
    const { wide } = this.selected;
    if (wide === undefined || generatedIn(this.selected) === 0)
      return this.check(version, {}, budget, { onDifference: this.onDifference });

    const inStates = { far: { count: 0, depth: 0 }, steps: 0 };
    const stop = (action: string | undefined): never => {
      this.onDifference(action);
      throw new FirstDifference();
    };
    try {
      // Compiling all actions would take longer than the test. Only an explanation needs them.
      const part = boundTo(version.binding, version.model, only);
      return await this.check(part, inStates, budget, { onDifference: stop });
    } catch (error) {
      if (!(error instanceof FirstDifference)) throw error;
    }

    const inRuns = wantsPath
      ? await this.check(version, { far: wide.far, generated: 0 }, budget, {})
      : undefined;
    const result = inRuns?.divergence ? inRuns : await this.check(version, inStates, budget, {});
    // The other models have been dropped by now, so the review must not pass.
    if (result.divergence === undefined)
      throw usageError(
        'The code is not deterministic: a difference did not occur when the same test was repeated',
      );
    return result;
  }

  /**
   * Finds the steps that have changed.
   * @param own the test that the new version has passed
   * @throws OldVersionError
   */
  async compare(before: AnyBinding, own: Tested): Promise<Partial<ModelReview>> {
    const { job, labels } = this;
    const { binding: after } = own.version;
    const hasChild = [before, after].some(isChild);
    const code = job.compares.code && !hasChild;
    const leftOut = job.compares.code && hasChild ? ONLY_NEW : undefined;
    if (!code && !job.compares.spec) return { leftOut, hashes: { after: this.hash(own) } };
    const [old, now] = await boundAlike(job, before, after, own.version);
    const versions = comparing(old, now, labels);
    const changes = new SampledChanges({
      ...versions,
      maxStates: job.maxStates,
      goOn: () => this.goOn(),
    });
    const alike = now === own.version ? own : await this.run(now, false);
    const trails = alike.trails(identityIn(now, versions.variables));
    if (trails === undefined)
      return { leftOut: { message: 'the new version takes no step within the earlier bounds' } };
    const earlier = code ? await this.run(old, false).catch(blameOnOld) : undefined;
    const oldTrails = earlier?.trails(identityIn(old, versions.variables));
    if (job.compares.spec) changes.inSpecification(trails);
    if (oldTrails !== undefined) changes.inCode(oldTrails, trails);
    const { divergence, message } = earlier?.result ?? {};
    if (divergence !== undefined) changes.mended(divergence);
    const results = await compareResults(job, versions, [oldTrails?.live, trails.live], () => {
      this.goOn();
      return true;
    });
    return {
      changes: [...changes.all(earlier?.result.verdict === 'identical'), ...results.changes],
      partlyCompared: results.partlyCompared,
      removedChecks: removedChecks(old, now),
      hashes: { before: earlier && this.hash(earlier), after: this.hash(own) },
      leftOut:
        leftOut ?? because((message && `in the earlier version, ${message}`) ?? changes.leftOut),
    };
  }

  /** Uses texts and hashes, because the ids of labels and values differ between threads. */
  private hash({ version, result, trails }: Tested): string | undefined {
    if (!this.job.mayShareState) return undefined;
    const { model } = version;
    const runs = trails(identityIn(version, namesOf(model)))?.runs.map((run) =>
      run.map(({ label, state }) => [this.labels.texts[label], model.heap.hashOfA(state())]),
    );
    return createHash('sha256')
      .update(JSON.stringify([result.states, result.transitions, runs]))
      .digest('hex');
  }
}

function blameOnOld(error: unknown): never {
  throw error instanceof TimeUp ? error : new OldVersionError(messageOf(error));
}
