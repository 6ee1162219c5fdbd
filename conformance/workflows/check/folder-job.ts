/** Checks one model of `lockstep check FOLDER` in a thread, and compares its result with the expected one. */

import { basename } from 'node:path';
import { exitCodeOf, TlaError } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { expectationText } from '../../runner/index.ts';
import {
  briefText,
  type ConfigModel,
  countsOf,
  loadSharedModel,
  type Place,
  type Problem,
  placeAt,
  problemsOf,
  refuseImpossible,
  verdictOf,
  wrongCounts,
  wrongVerdict,
} from '../../runner/index-node.ts';
import { type JobContext, ResultCache, shellLine } from '../../support/index-node.ts';
import { answerDocument } from '../../cli/print/check.ts';
import { checkReport } from '../../cli/print/check-findings.ts';
import type { Row } from '../../cli/print/check-folder.ts';
import { EXIT } from '../../cli/shared/host.ts';
import { vacuityOfModel } from './vacuity.ts';
import { type CheckFlags, embeddedTask, type Task, taskInputs } from './task.ts';

export interface Job {
  readonly cwd: string;
  readonly model: ConfigModel;
  readonly flags: CheckFlags;
  /** The arguments of `lockstep` that check only this model. */
  readonly argv: readonly string[];
  /** The folder of `--cache`. */
  readonly cache?: string | undefined;
}

/** A model that is known to have fewer states is checked faster without learning a layout for them. */
const FEW_STATES = 4000;

export async function work(job: Job, { progress }: JobContext<number>): Promise<Row> {
  const { cwd, model, flags, argv } = job;
  try {
    const task = await embeddedTask({ io: { cwd }, argv }, model.spec, { ...flags, config: model.config }, loadSharedModel);
    refuseImpossible(model.expectation, task.subject, model.loc);
    let notCached: string | undefined;
    const cache = job.cache === undefined ? undefined : new ResultCache(cwd, job.cache, (why) => (notCached = why));
    const entry = cache?.entry<Row>(['check folder', model, argv], ...taskInputs(cwd, task));
    if (entry?.found !== undefined) return entry.found;
    const answer = await task.engine.check({
      ...task.question,
      // Only a model that holds gets vacuity warnings.
      vacuity: task.question.vacuity === true && model.expectation.verdict === 'holds',
      ...((model.counts.distinct ?? FEW_STATES) < FEW_STATES && { layout: 'plain' }),
      onProgress: ({ distinct }) => progress(() => distinct),
    });
    const row = rowOf(job, task, answer);
    if (row.status === 'passed') entry?.keep(row);
    return { ...row, notCached };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    const advice = `. The module ${basename(model.spec, '.tla')} is a guess; to use another one, add the comment \\* module: NAME`;
    const isMisfit = model.isGuessed && error.errorClass === 'config' && error.loc !== model.loc;
    return { ...errorRow(model.config, isMisfit ? new TlaError('config', error.message + advice, error.loc) : error), ...about(job) };
  }
}

/** The part of a row that is known before the check. */
export function about({ model, argv }: Job): Pick<Row, 'config' | 'spec' | 'expected' | 'command'> {
  return { config: model.config, spec: model.spec, expected: expectationText(model.expectation), command: shellLine(argv) };
}

export function errorRow(config: string, error: TlaError): Row {
  const { errorClass, message, loc } = error;
  const places = [...(loc === undefined ? [] : [placeAt(loc)]), ...(loc?.source.path === config ? [] : [{ file: config, line: 1 }])];
  const problem = { rule: errorClass, message, places, trace: [], details: loc === undefined ? '' : error.render() };
  return { config, status: 'error', counts: {}, seconds: 0, exit: exitCodeOf(errorClass), problem, warnings: [] };
}

function rowOf(job: Job, { subject, command, warnings: before = [] }: Task, answer: Answer): Row {
  const { expectation, counts: recorded, loc, config } = job.model;
  const comment: Place = loc === undefined ? { file: config, line: 1 } : placeAt(loc);
  const remark = (rule: Problem['rule'], message: string): Problem => ({ rule, message, places: [comment], trace: [], details: '' });
  const found = verdictOf(answer);
  const counts = countsOf(answer);
  const wrong = found && (wrongVerdict(expectation, found) ?? wrongCounts(recorded, counts));
  const vacuity = vacuityOfModel(job.model, answer, subject);
  const row: Row = {
    ...{ ...about(job), command, counts, seconds: 0, bounds: subject.bounds, audit: answer.search?.audit },
    ...(found && { found: briefText(found) }),
    status: 'passed',
    exit: EXIT.ok,
    warnings: [...[...before, ...(answer.warnings ?? [])].map((message) => remark('config', message)), ...vacuity],
  };
  if (found !== undefined && wrong === undefined) return { ...row, testedParts: answer.search?.testedParts };
  const report = checkReport(answer, subject, { bounded: false, coverageRequired: false, command });
  const cause = problemsOf(report).find(({ isNoted }) => !isNoted)?.problem;
  const failed = { ...row, document: answerDocument(answer, undefined, command), ways: report.exhibits?.().ways ?? [] };
  if (wrong !== undefined) {
    // If only the counts differ, the violation itself is the expected one.
    const violation = found !== undefined && wrongVerdict(expectation, found) !== undefined ? cause : undefined;
    const problem = violation && {
      ...violation,
      message: job.model.isStated ? wrong : `${wrong}. If that is its purpose, add the comment \\* expect: ${row.found}`,
      details: [violation.message, violation.details].join('\n').trim(),
      places: [...violation.places, comment],
    };
    return { ...failed, status: 'unexpected', exit: EXIT.divergence, problem: problem ?? remark('unexpected', wrong) };
  }
  const problem =
    cause === undefined ? remark('incomplete', 'the check gave no verdict') : { ...cause, places: [...cause.places, comment] };
  if (answer.verdict === 'incomplete') return { ...failed, status: 'incomplete', exit: EXIT.incomplete, problem };
  return { ...failed, status: 'error', exit: exitCodeOf(answer.error?.errorClass ?? 'evaluation'), problem };
}
