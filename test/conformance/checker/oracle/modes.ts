/** The modes of the engine. Each function runs one, and asserts that it agrees with the oracle. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { CacheSite } from '../../../../conformance/checker/compile/runtime/cache-site.ts';
import { learnLayout } from '../../../../conformance/checker/explore/sampling.ts';
import {
  auditOf,
  initialStatesOf,
  KeptProgram,
  successorsOf,
} from '../../../../conformance/checker/index.ts';
import {
  type CheckResult,
  checkModel,
  type Model,
  TlaError,
} from '../../../../conformance/checker/published.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';
import {
  checkInParallel,
  type ParallelOptions,
} from '../../../../conformance/engines/embedded/check.ts';
import { hasCheckpoint } from '../../../../conformance/engines/embedded/checkpoint.ts';
import { simulateInParallel } from '../../../../conformance/engines/embedded/simulate.ts';
import { expectSameInThreads } from '../../engines/embedded/graphs.ts';
import { Subject } from './compare-specs.ts';
import { isOverLimit, withLowLimits } from './thresholds.ts';

export interface Trial {
  readonly subject: Subject;
  readonly thresholds: Thresholds;
  /** The oracle's answers. */
  readonly answers: readonly string[];
  /** Counts the comparisons of a mode, so that the test fails if there are too few. */
  readonly count: (what: string) => void;
}

export type Mode = (trial: Trial) => void;

/** One slot per variable and no cache, at the real thresholds. */
const PLAIN: Thresholds = { ...THRESHOLDS, maxSlots: 0, segmentSamples: Infinity, cachedEdges: 0 };
/** The oracle gives up before this. */
const MAX_STATES = 2000;

function stateText({ heap }: Model, values: readonly number[]): string {
  return values.map((value) => heap.toText(value)).join(' | ');
}

function expectResult({ subject, answers }: Trial, result: CheckResult): void {
  if (result.error?.errorClass === 'unsupported') throw result.error;
  expect(answers, result.message).toContain(subject.text(result));
}

export const atRealThresholds: Mode = (trial) => {
  const model = trial.subject.model();
  expectResult(trial, checkModel(model, { maxStates: MAX_STATES, layout: 'plain' }));
};

export const oneThread: Mode = (trial) => {
  const model = trial.subject.model(trial.thresholds);
  expectResult(trial, checkModel(model, { maxStates: MAX_STATES, heavy: 1, vacuity: true }));
};

/** Caches every loop by its inputs. Short recordings make the other caches give up early. */
export const cachedByValue: Mode = (trial) => {
  const hit = vi.spyOn(CacheSite.prototype, 'hit');
  try {
    for (const inputCost of [THRESHOLDS.inputCost, 100_000]) {
      const eager = { valueCost: 0, inputCost, cachedReads: 1, sampledStates: 3 };
      const model = trial.subject.model({ ...THRESHOLDS, ...eager });
      expectResult(trial, checkModel(model, { maxStates: MAX_STATES }));
    }
    if (hit.mock.calls.length > 0) trial.count('searches with hits by value');
  } finally {
    hit.mockRestore();
  }
};

/** Compares nothing, but counts whether the other modes get to see a bag. */
export const withBag: Mode = ({ subject, thresholds, count }) => {
  if (
    learnLayout(subject.model(thresholds)).shapes.some((shape) => shape.k === 'set' && shape.pairs)
  )
    count('layouts with a bag');
};

export const beyondLimits: Mode = (trial) => {
  const model = trial.subject.model(withLowLimits(trial.thresholds));
  const result = checkModel(model, { maxStates: MAX_STATES });
  if (isOverLimit(result.message)) return;
  expectResult(trial, result);
  trial.count('answers with low limits');
};

/**
 * Small blocks change the order of the states within a level. The counts depend on that order if
 * the search stops early, or if a state stands for others that a random VIEW or SYMMETRY wrongly
 * calls equal. Then each level gets one block, which is never split.
 */
function sharedThresholds({ subject, thresholds, answers }: Trial): Thresholds {
  const isAnyOrder =
    !/VIEW|SYMMETRY/.test(subject.spec.config) &&
    answers.every((answer) => answer.startsWith('ok'));
  return isAnyOrder ? thresholds : { ...thresholds, queueBlock: 2 ** 16, splitRows: Infinity };
}

function searchShared(trial: Trial, options: ParallelOptions): CheckResult {
  const model = trial.subject.model(sharedThresholds(trial));
  const result = checkInParallel(model, trial.subject.sources, {
    maxStates: MAX_STATES,
    alone: 0,
    ...options,
  });
  expectResult(trial, result);
  return result;
}

export const onDisk: Mode = (trial) => {
  if (searchShared(trial, { workers: 1, memory: 1 }).memory.disk > 0)
    trial.count('searches on disk');
};

export const inThreads: Mode = (trial) => {
  searchShared(trial, { workers: 2 });
};

class Interrupt extends Error {}

/** A search reports after its first block, so each run gets one block further. */
export const resumed: Mode = (trial) => {
  const checkpoint = mkdtempSync(join(tmpdir(), 'oracle-'));
  const interrupt: ParallelOptions['onProgress'] = ({ queue }) => {
    if (queue > 0) throw new Interrupt();
  };
  try {
    for (let run = 0; ; run++) {
      try {
        // A search that is interrupted just as it ends saves nothing.
        const resume = hasCheckpoint(checkpoint);
        searchShared(trial, {
          workers: 1,
          memory: 1,
          checkpoint,
          resume,
          ...(run < 2 ? { onProgress: interrupt } : {}),
        });
        if (resume) trial.count('resumed searches');
        return;
      } catch (error) {
        if (!(error instanceof Interrupt)) throw error;
      }
    }
  } finally {
    rmSync(checkpoint, { recursive: true, force: true });
  }
};

function simulation(
  trial: Trial,
  thresholds: Thresholds,
  workers: number,
): { readonly answer: string; readonly behaviours: string[][] } {
  const model = trial.subject.model(thresholds);
  const result = simulateInParallel(model, trial.subject.sources, {
    runs: 8,
    depth: 4,
    seed: 1,
    keep: true,
    workers,
    alone: 0,
    audit: 'all',
  });
  for (let n = 0; n < (result.audit?.states ?? 0); n++) trial.count('steps of behaviours');
  return {
    answer: trial.subject.text(result),
    behaviours: result.behaviours.map(({ states }) =>
      states.map((s) => stateText(model, s.values)),
    ),
  };
}

/**
 * The audit checks the behaviours. Their choice and the counts must be the same as with the plain
 * layout.
 */
export function simulated(workers: number): Mode {
  return (trial) => {
    if (trial.answers.includes('error')) return;
    const found = simulation(trial, trial.thresholds, workers);
    const plain = simulation(trial, PLAIN, 1);
    // Behaviours go on where the search has stopped, and may meet an error there that only one
    // order of evaluation raises.
    if (
      trial.answers.every((answer) => answer.startsWith('ok')) ||
      ![found.answer, plain.answer].includes('error')
    )
      expect(found).toEqual(plain);
  };
}

/**
 * Audits the first states, and asserts that equal states have equal ids, as `conform` and `replay`
 * assume.
 */
function expectSteps({ count }: Trial, kept: KeptProgram): void {
  try {
    kept.run((program) => {
      const audit = auditOf(program, 'all', false);
      const known = new Map(
        initialStatesOf(program).map((values) => [stateText(kept.model, values), values]),
      );
      audit?.initial();
      let expanded = 0;
      for (const values of known.values()) {
        if (++expanded > 12) return;
        for (const { values: next } of successorsOf(program, values)) {
          const text = stateText(kept.model, next);
          expect(next).toEqual(known.get(text) ?? next);
          known.set(text, next);
        }
        audit?.current();
        count('stepped states');
      }
    });
  } catch (error) {
    // These steps ignore constraints and violations, so they may reach an error that the search
    // does not.
    if (!(error instanceof TlaError && error.errorClass === 'evaluation')) throw error;
  }
}

/** As in `conform` and `replay`. */
export const stepped: Mode = (trial) =>
  expectSteps(trial, new KeptProgram(trial.subject.model(trial.thresholds)));

/** As in `validate`, which stores long sequences as trees. */
export const steppedWithTrees: Mode = (trial) => {
  const model = trial.subject.model(trial.thresholds);
  model.heap.lists = true;
  expectSteps(trial, KeptProgram.ofValues(model));
};

/** The plain layout gives the verdict, and the audit confirms a counterexample. */
export const temporal: Mode = (trial) => {
  const subject = new Subject(trial.subject.spec, trial.subject.spec.temporalConfig);
  const plain = checkModel(subject.model(), { maxStates: 100, layout: 'plain' });
  if (plain.verdict === 'incomplete' || plain.verdict === 'error') return;
  const model = subject.model(trial.thresholds);
  const result = checkModel(model, { maxStates: 100 });
  expect(result.verdict).toBe(plain.verdict);
  if (result.verdict === 'ok') expect(trial.subject.text(result)).toBe(trial.subject.text(plain));
  trial.count(`temporal ${result.verdict}`);
};

/**
 * Threads must record the same graph as one thread, and the interpreter audits every state and the
 * counterexample.
 */
export const temporalInThreads: Mode = ({ subject: { spec }, thresholds, count }) => {
  const subject = new Subject(spec, spec.temporalConfig);
  const plain = checkModel(subject.model(), { maxStates: 100, layout: 'plain' });
  // Timing decides between an error and a violation on the same level, and a thread is too costly
  // for a few states.
  if (!plain.complete || plain.distinct < 4) return;
  const { verdict } = expectSameInThreads(() => subject.model(thresholds), subject.sources, {
    audit: 'all',
  });
  expect(verdict).toBe(plain.verdict);
  count('temporal searches in threads');
};
