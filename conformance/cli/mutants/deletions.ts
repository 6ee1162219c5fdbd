/** Deletes guards from specifications, in several threads: each has a part of the guards of a specification, and all its models. */

import { usageError } from '../../checker/common/errors.ts';
import { type Workplace, workInThreads } from '../../engines/threads.ts';
import { NotOriginal } from '../../mutation/forbidden-steps.ts';
import { type DeletionOptions, judgeDeletions } from '../../mutation/specification.ts';
import type { MutantReport } from '../../mutation/verdict.ts';
import { type Deletions, selectDeletions } from './select.ts';

/** What a thread is asked to do. */
export interface DeletionJob {
  readonly protocol: string;
  readonly model: string | undefined;
  /** The ids of the guards. */
  readonly only: readonly string[];
}

/** What a thread says meanwhile. */
type DeletionWord =
  | { readonly k: 'progress'; readonly text: string; readonly states: number }
  | { readonly k: 'report'; readonly report: MutantReport };

export interface DeletionRun extends Omit<DeletionOptions, 'models' | 'maxStates'> {
  readonly workers: number;
  readonly model: string | undefined;
}

/** @returns the reports in the order of the guards @throws TlaError where a specification does not hold as it is */
export async function runDeletions(selections: readonly Deletions[], run: DeletionRun): Promise<readonly MutantReport[]> {
  const { workers, model } = run;
  const jobs = selections.flatMap(({ protocol, guards }): readonly DeletionJob[] => {
    const parts = Array.from({ length: Math.min(workers, guards.length) }, (_, part) =>
      guards.flatMap(({ id }, n) => (n % workers === part ? [id] : [])),
    );
    return parts.map((only) => ({ protocol, model, only }));
  });
  const reports = await workInThreads<DeletionJob, DeletionWord, readonly MutantReport[]>(jobs, {
    module: new URL('./deletions.ts', import.meta.url),
    size: workers,
    hear: (word) => (word.k === 'report' ? run.onReport(word.report) : run.onProgress(word.text, word.states)),
    interrupted: run.interrupted,
  });
  const found = new Map(reports.flatMap((some) => some ?? []).map((report) => [report.id, report]));
  return selections.flatMap(({ guards }) => guards.flatMap(({ id }) => found.get(id) ?? []));
}

/** New states that are looked at without a guard: enough for what most lead to, and some bound the model. */
const MAX_STATES = 20_000;

/** Deletes guards in a thread. @throws TlaError where a specification does not hold as it is */
export async function work({ protocol, model, only }: DeletionJob, workplace: Workplace<DeletionWord>): Promise<readonly MutantReport[]> {
  const [selection] = await selectDeletions(protocol, { only, ...(model === undefined ? {} : { model }) });
  try {
    return await judgeDeletions(selection?.guards ?? [], {
      models: selection?.models ?? [],
      maxStates: MAX_STATES,
      interrupted: () => workplace.isStopped(),
      onReport: (report) => workplace.say({ k: 'report', report }),
      onProgress: (text, states) => workplace.mention({ k: 'progress', text, states }),
    });
  } catch (error) {
    throw error instanceof NotOriginal ? usageError(error.message) : error;
  }
}
