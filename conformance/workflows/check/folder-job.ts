/**
 * Checks one model of `lockstep check FOLDER` in a thread, and compares its result with the
 * expected one.
 */

import { basename } from 'node:path';
import {
  type AuditSummary,
  type BlockedAction,
  exitCodeOf,
  TlaError,
} from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import {
  allowsDeadlock,
  checkGaps,
  checkVerdict,
  type Evidence,
  evidenceOf,
  expectationText,
  limitsFact,
  type ModelGap,
  pastViolationGaps,
  staleInConfig,
  staleText,
} from '../../runner/index.ts';
import {
  briefText,
  type ConfigModel,
  type Counts,
  countsOf,
  type Exhibits,
  loadSharedModel,
  type Place,
  type Problem,
  placeAt,
  problemsOf,
  type Report,
  refuseImpossible,
  staleProblem,
  uncheckedAfter,
  unmetPrediction,
  verdictOf,
  wrongCounts,
  wrongVerdict,
} from '../../runner/index-node.ts';
import { type JobContext, ResultCache, shellLine } from '../../support/index-node.ts';
import { hasSpentBudget, limitFlags } from './limited.ts';
import type { CheckFlags, CheckTask, Invocation } from './question.ts';
import { checkTask, taskInputs } from './task.ts';
import { vacuityOfModel, type Warning } from './vacuity.ts';

/**
 * The result of one configuration. It is plain data, because it travels between threads and between
 * machines.
 */
export interface Row {
  /** Set if the run was interrupted before this model started. */
  readonly notRun?: true;
  /** Set if the user, or the run's limit of time or memory, has stopped the search. */
  readonly stoppedBy?: 'user' | 'limit';
  readonly config: string;
  /** Undefined if the module or the expectation could not be determined. */
  readonly spec?: string;
  readonly expected?: string;
  readonly status: 'passed' | 'unexpected' | 'error' | 'incomplete' | 'vacuous';
  /** The verdict in the words of an `expect` comment, if the check reached one. */
  readonly found?: string;
  /**
   * Whether the limits in the configuration left states unchecked, so that a pass is not
   * exhaustive.
   */
  readonly isSimulated?: true;
  readonly isCutShort?: true;
  /** Set if a violated property has ended the search, whether or not that was expected. */
  readonly isViolated?: true;
  /** Why a search without a violation may have missed states, such as a random choice. */
  readonly unproved?: string | undefined;
  /** Whether every check of the model holds in all its states. */
  readonly isExhaustive?: boolean;
  readonly counts: Counts;
  readonly seconds: number;
  /** The exit code for an error in the model. */
  readonly exit?: number;
  /** Set if that error is an integer beyond 32 bits. */
  readonly hasOverflowed?: true;
  /** The reason why the status is not `passed`, unless that is a gap. */
  readonly problem?: Problem;
  /** How an unexpected result differs: by a violation, by a missing one, or only in its counts. */
  readonly surprise?: 'violation' | 'no violation' | 'counts';
  /** After a violation, these are the gaps that the model has if that violation is expected. */
  readonly gaps?: readonly ModelGap[] | undefined;
  readonly evidence?: Evidence | undefined;
  readonly warnings: readonly Warning[];
  /**
   * The checks that a passing model did not finish, because its search stopped at the expected
   * verdict.
   */
  readonly unchecked?: readonly string[] | undefined;
  /** Set if a liveness property is violated. `all` lists the model's temporal properties. */
  readonly liveness?: { readonly violated: string; readonly all: readonly string[] };
  /**
   * The parts of properties that this model leaves untested, each with configurations that test it.
   */
  readonly testedElsewhere?: readonly (Pick<Problem, 'message' | 'places'> & {
    readonly by: readonly string[];
  })[];
  /** The command that checks only this model. */
  readonly command?: string;
  /** Set if the model holds, but the check for deadlocks is turned off. */
  readonly allowsDeadlock?: true;
  readonly bounds?: string | undefined;
  readonly audit?: AuditSummary | undefined;
  /** Set if the row came from `--cache`. `notCached` says why it could not be stored there. */
  readonly cached?: true;
  readonly notCached?: string | undefined;
  /**
   * For a model that did not pass: the document that `check --json` prints, and the diagram of its
   * counterexample.
   */
  readonly document?: object;
  readonly ways?: Exhibits['ways'];
  /** The false guards of an unexpected deadlock. */
  readonly blocked?: readonly BlockedAction[] | undefined;
}

/** Its `argv` checks only this model. */
export interface FolderJob extends Invocation {
  readonly model: ConfigModel;
  readonly flags: CheckFlags;
  /** The folder of `--cache`. */
  readonly cache?: string | undefined;
  /** See `Model.excusesDeadlocks`. */
  readonly excusesDeadlocks?: boolean;
}

/** Presents an answer as the check of a single model does. */
type Presenter = (
  answer: Answer,
  task: CheckTask,
) => { readonly report: Report; readonly document: object };

/**
 * A model that is known to have fewer states is checked faster without learning a layout for them.
 */
const FEW_STATES = 4000;

/** Replaces the verdict `holds` if only some states were checked. */
export const NO_VIOLATION = 'no violation';

export async function checkFolderJob(
  job: FolderJob,
  { progress }: JobContext<number>,
  present: Presenter,
): Promise<Row> {
  const { cwd, model, flags, argv, excusesDeadlocks = false } = job;
  try {
    const task = await checkTask(
      job,
      model.spec,
      { ...flags, ...limitFlags(model, flags), config: model.config },
      (...files) => ({ ...loadSharedModel(...files), excusesDeadlocks }),
    );
    refuseImpossible(model.expectation, task.subject, model.loc);
    let notCached: string | undefined;
    const cache =
      job.cache === undefined
        ? undefined
        : new ResultCache(cwd, job.cache, (why) => (notCached = why));
    const entry = cache?.entry<Row>(
      ['check folder', model, argv, excusesDeadlocks],
      ...taskInputs(cwd, task),
    );
    if (entry?.found !== undefined) return entry.found;
    const answer = await task.engine.check({
      ...task.question,
      // Only a model that holds gets vacuity warnings.
      vacuity: task.question.vacuity === true && model.expectation.verdict === 'holds',
      ...((model.counts.distinct ?? FEW_STATES) < FEW_STATES && { layout: 'plain' }),
      onProgress: (now) => progress(() => now.distinct),
    });
    const row = rowOf(job, task, answer, present);
    if (row.status === 'passed') entry?.keep(row);
    return { ...row, notCached };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    const advice = `. The module ${basename(model.spec, '.tla')} is a guess; to use another one, add the comment \\* module: NAME`;
    const isMisfit = model.isGuessed && error.errorClass === 'config' && error.loc !== model.loc;
    return {
      ...errorRow(
        model.config,
        isMisfit ? new TlaError('config', error.message + advice, error.loc) : error,
      ),
      ...about(job),
    };
  }
}

/** The part of a row that is known before the check. */
export function about({
  model,
  argv,
}: FolderJob): Pick<Row, 'config' | 'spec' | 'expected' | 'command'> {
  return {
    config: model.config,
    spec: model.spec,
    expected: expectationText(model.expectation),
    command: shellLine(argv),
  };
}

export function errorRow(config: string, error: TlaError): Row {
  const { errorClass, message, loc } = error;
  const places = [
    ...(loc === undefined ? [] : [placeAt(loc)]),
    ...(loc?.source.path === config ? [] : [{ file: config, line: 1 }]),
  ];
  const problem = {
    rule: errorClass,
    message,
    places,
    trace: [],
    details: loc === undefined ? '' : error.render(),
  };
  return {
    config,
    status: 'error',
    counts: {},
    seconds: 0,
    exit: exitCodeOf(errorClass),
    problem,
    warnings: [],
  };
}

/**
 * Words an unexpected violation. If the model states no expectation, it adds advice. The advice for
 * a deadlock follows the false guards, because it would hide a guard that is wrong.
 */
function wordsFor(
  { found }: Row,
  wrong: string,
  violation: Problem,
  isStated: boolean,
): Pick<Problem, 'message' | 'details'> {
  const details = [violation.message, violation.details].join('\n').trim();
  if (isStated) return { message: wrong, details };

  const comment = `add the comment \\* expect: ${found}`;
  if (found === 'deadlock') {
    const advice = `If the system may stop in that state, add CHECK_DEADLOCK FALSE to the configuration. If the model exists to show this deadlock, ${comment}`;
    return { message: wrong, details: `${details}\n\n${advice}` };
  }
  const advice = `The counterexample shows what to fix. If the model exists to show this violation, and need not check anything else, ${comment}`;
  return { message: `${wrong}. ${advice}`, details };
}

export function isViolation({ verdict }: Answer): boolean {
  return verdict === 'safety' || verdict === 'liveness';
}

function livenessOf({ verdict, property }: Answer, { question }: CheckTask): Pick<Row, 'liveness'> {
  if (verdict !== 'liveness' || property === undefined) return {};
  const names = question.model?.model.liveness.map(({ name }) => name);
  return { liveness: { violated: property, all: [...new Set(names)] } };
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: most branches are optional fields
function rowOf(job: FolderJob, task: CheckTask, answer: Answer, present: Presenter): Row {
  const { subject, command, warnings: before } = task;
  const { expectation, prediction, counts: recorded, loc, config } = job.model;
  const comment: Place = loc === undefined ? { file: config, line: 1 } : placeAt(loc);
  const remark = (rule: Problem['rule'], message: string): Problem => ({
    rule,
    message,
    places: [comment],
    trace: [],
    details: '',
  });
  const found = verdictOf(answer);
  const counts = countsOf(answer);
  const isCutShort = hasSpentBudget(job.model, answer);
  const isSimulated = job.model.limits.simulate !== undefined && found?.verdict === 'holds';
  const claimsToHold = isCutShort || found?.verdict === 'holds';
  const isMissed = isSimulated && expectation.verdict !== 'holds';
  const wrongEnd =
    found &&
    (wrongVerdict(expectation, found) ??
      unmetPrediction(isSimulated ? undefined : prediction, found));
  const wrong = isMissed
    ? `expected "${briefText(expectation)}", but no random walk shows that`
    : found && (wrongEnd ?? wrongCounts(recorded, counts));
  const unchecked = found && uncheckedAfter(found, subject);
  const vacuity = vacuityOfModel(job.model, answer, subject);
  const unproved = found?.verdict === 'holds' ? limitsFact(answer, subject).items.join('; ') : '';
  const row: Row = {
    ...{
      ...about(job),
      command,
      counts,
      seconds: 0,
      bounds: subject.bounds,
      audit: answer.search?.audit,
      ...(isViolation(answer) && { isViolated: true }),
    },
    ...(found && { found: briefText(found) }),
    ...(unproved !== '' && { unproved, found: NO_VIOLATION }),
    ...(isSimulated && { isSimulated, found: NO_VIOLATION }),
    ...(found?.verdict === 'holds' && allowsDeadlock(subject) && { allowsDeadlock: true }),
    status: 'passed',
    gaps: claimsToHold ? checkGaps(answer, subject) : pastViolationGaps(unchecked ?? [], subject),
    evidence: evidenceOf(answer, subject, claimsToHold),
    warnings: [
      ...[...before, ...(answer.warnings ?? [])].map((message) => remark('config', message)),
      ...vacuity,
    ],
  };
  if (isCutShort) return { ...row, isCutShort, found: NO_VIOLATION };
  const stale = staleInConfig(answer, subject);
  if (stale[0] !== undefined && wrong === undefined) {
    const details = stale.slice(1).map(staleText).join('\n');
    const problem = { ...staleProblem(stale[0]), details };
    return { ...row, status: 'error', exit: exitCodeOf('config'), problem };
  }
  if (found !== undefined && wrong === undefined)
    return {
      ...row,
      isExhaustive: checkVerdict(answer, subject).outcome === 'exhaustive',
      unchecked,
    };
  const { report, document } = present(answer, task);
  const cause = problemsOf(report).find(({ isNoted }) => !isNoted)?.problem;
  const failed = { ...row, document, ways: report.exhibits?.().ways ?? [] };
  if (wrong !== undefined) {
    // If only the counts differ, the violation itself is the expected one.
    const isWrongVerdict = wrongEnd !== undefined;
    const violation = isWrongVerdict ? cause : undefined;
    const surprise = found?.verdict === 'holds' ? 'no violation' : 'violation';
    const problem = violation && {
      ...violation,
      ...wordsFor(row, wrong, violation, job.model.isStated),
      places: [...violation.places, comment],
    };
    return {
      ...failed,
      ...livenessOf(answer, task),
      blocked: answer.blocked,
      status: 'unexpected',
      surprise: isWrongVerdict ? surprise : 'counts',
      problem: problem ?? remark('unexpected', wrong),
    };
  }
  const problem =
    cause === undefined
      ? remark('incomplete', 'the check gave no verdict')
      : { ...cause, places: [...cause.places, comment] };
  if (answer.verdict === 'incomplete') return { ...failed, status: 'incomplete', problem };
  return {
    ...failed,
    status: 'error',
    exit: exitCodeOf(answer.error?.errorClass ?? 'evaluation'),
    ...(answer.error?.kind === 'overflow' && { hasOverflowed: true }),
    problem,
  };
}
