/** Replays the files of one job. */

import { resolve } from 'node:path';
import { readTraceFile } from '../../engines/index-node.ts';
import { INTERRUPTION, type LockstepProgress } from '../../runner/index.ts';
import {
  limitOf,
  ownerOfTrace,
  type PlainReplayed,
  type Project,
  type Replayed,
  type ReplayModel,
  Session,
  withChoice,
} from '../../runner/index-node.ts';
import { traceReport } from './explain-trace.ts';
import { projectFor } from './load.ts';
import { byModel, EXPLAINED, type Job, type ModelReport, type Replaying } from './model-report.ts';
import { emptyReport, type Watcher } from './run.ts';

/**
 * Traces add values to the models, so the models are loaded again when their values exceed this
 * many bytes.
 */
const MAX_BYTES = 2 ** 29;

/**
 * The progress that is reported between two traces. It is empty, because results are reported at
 * the end of the job.
 */
const NO_PROGRESS: LockstepProgress = { states: 0, transitions: 0, depth: 0, queue: 0, seconds: 0 };

let last:
  | { readonly index: number; readonly project: Project; readonly session: Session }
  | undefined;

export async function replayFiles(
  job: Job & { readonly task: Replaying },
  watcher: Watcher,
): Promise<{ readonly reports: readonly ModelReport[]; readonly cut: boolean }> {
  const { argument, cwd, colors, task, model, coverage, index } = job;
  // A new run loads the models again, because their files may have changed.
  // Guards are counted per job, so a job that counts them needs fresh programs.
  if (last?.index !== index || coverage !== false || last.session.bytes() > MAX_BYTES) {
    const project = withChoice(await projectFor(argument, cwd), job.choice);
    const wanted = { project, cwd, model, config: task.config, coverage, audit: task.audit };
    last = { index, project, session: await Session.open(wanted, (text) => watcher.warn(text)) };
  }
  const { project, session } = last;
  const reports: ModelReport[] = [];
  const used = new Map<string, ReplayModel>();
  const reportOf = (replayed: Replayed | PlainReplayed, inFull: boolean): ModelReport => {
    const report = traceReport({ cwd, colors, project, argument, task }, replayed, inFull);
    const { binding } = 'on' in replayed ? replayed.on.about.selected : replayed;
    return task.named?.subject?.bindings.includes(project.bindings.indexOf(binding))
      ? { ...report, traces: report.traces.map((one) => ({ ...one, isOfSubject: true })) }
      : report;
  };
  const replayAll = async (): Promise<undefined> => {
    for (const file of task.files) {
      for (const trace of readTraceFile(cwd, file)) {
        watcher.progress(NO_PROGRESS, () => emptyReport(job.name, INTERRUPTION));
        for (const replayed of await session.replay(
          trace,
          ownerOfTrace(task.generated, resolve(cwd, file)),
        )) {
          if (!('on' in replayed)) {
            reports.push(reportOf(replayed, true));
            continue;
          }
          const { name } = replayed.on.about.selected;
          const failed = reports.filter((r) => r.name === name && r.result.verdict !== 'identical');
          const isFirstDivergence =
            replayed.result.divergence !== undefined &&
            failed.every((r) => r.divergence === undefined);
          reports.push(reportOf(replayed, failed.length < EXPLAINED || isFirstDivergence));
          used.set(name, replayed.on);
        }
      }
    }
  };
  const stop = await replayAll()
    .catch(limitOf)
    .finally(() => session.close());
  const counted = byModel(reports).map((report) => {
    const found = used.get(report.name)?.coverage();
    return found === undefined
      ? report
      : { ...report, result: { ...report.result, coverage: found } };
  });
  const cut = stop?.cause === 'interrupted';
  return {
    reports: stop === undefined || cut ? counted : [...counted, emptyReport(job.name, stop)],
    cut,
  };
}
