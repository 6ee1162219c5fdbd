/**
 * Tries each model of a repository, and tries it again after each setting, because one obstacle can
 * hide the next. It writes no files.
 */
import { orUndefined, type Source, TlaError } from '../../checker/index.ts';
import { limitsText } from '../../runner/index.ts';
import { type ConfigModel, configModel, recordedFor } from '../../runner/index-node.ts';
import { errorRow, type FolderJob, type Row } from '../check/folder-job.ts';
import { judgedRows, withDecidableGaps } from '../check/judged-rows.ts';
import { searchSiblings } from '../check/siblings.ts';
import { withLine } from './config-edits.ts';
import {
  errorObstacle,
  gapObstacles,
  libraryObstacle,
  type Obstacle,
  type Proposal,
  sizeObstacle,
  type TrialContext,
  verdictObstacle,
} from './proposals.ts';

/** A trial with a new limit may take this many times as long as a brief one. */
const LONG_TRIAL = 12;

export interface TrialHost {
  /** Runs the jobs as `check FOLDER` does, and stops each one after the given time. */
  run(jobs: readonly FolderJob[], seconds: number): Promise<readonly Row[]>;
  /** Returns the proposal that the user confirms, if any. */
  confirm(obstacle: Obstacle): Promise<Proposal | undefined>;
  /**
   * Whether to look behind an unconfirmed proposal, so that a user who cannot be asked sees all
   * proposals at once.
   */
  readonly looksAhead: boolean;
}

export interface Trial {
  readonly original: Source;
  readonly confirmed: readonly Proposal[];
  /**
   * The obstacles that remain. Each was found by assuming the first proposal of the previous one.
   */
  readonly open: readonly Obstacle[];
  readonly isDone: boolean;
  /** The result of the last run. */
  readonly row?: Row | undefined;
}

/** Whether the time of the trial ran out, although the model needs no setting. */
export function isUndecided({ row, open, confirmed }: Trial): boolean {
  return open.length === 0 && !confirmed.some(isSkip) && row?.stoppedBy === 'limit';
}

export async function tryModels(
  context: TrialContext,
  configs: readonly Source[],
  host: TrialHost,
): Promise<readonly Trial[]> {
  const trials = configs.map(
    (original): Trial => ({ original, confirmed: [], open: [], isDone: false }),
  );
  while (trials.some(({ isDone }) => !isDone)) {
    // The long trials come last, so that the user does not wait for them before the other
    // questions.
    const isLong = trials.every((trial) => trial.isDone || isLimited(trial));
    const round = [...trials.entries()]
      .filter(([, trial]) => !trial.isDone && isLimited(trial) === isLong)
      .map(([index, trial]) => ({ index, trial, start: jobOrObstacle(context, draftOf(trial)) }));
    const jobs = round.flatMap(({ start }) => ('model' in start ? [start] : []));
    const rows =
      jobs.length === 0
        ? []
        : await host.run(jobs, isLong ? LONG_TRIAL * context.seconds : context.seconds);
    for (const { index, trial, start } of round) {
      const row = rows.find(({ config }) => config === trial.original.path);
      const obstacle =
        'model' in start ? row && obstacleIn(context, trial, start.model, row) : start;
      const tried = { ...trial, row };
      trials[index] =
        obstacle === undefined ? finished(tried) : await answered(tried, obstacle, host);
    }
  }
  return withGaps(context, trials, host);
}

/** Judges the models together, as the workflow's command will, and asks about the open gaps. */
async function withGaps(
  { root }: TrialContext,
  trials: readonly Trial[],
  host: TrialHost,
): Promise<readonly Trial[]> {
  const rows = withDecidableGaps(trials.flatMap(rowInCi), false);
  const done = trials.map(({ original }) => original.path);
  const { evidence } = await searchSiblings(rows, { cwd: root, flags: { deadlock: true }, done });
  const judged = judgedRows(rows, evidence, false);

  const asked: Trial[] = [];
  for (const trial of trials) {
    const { path } = trial.original;
    const confirmed = [...trial.confirmed];
    const open = [...trial.open];
    const { gaps = [] } = judged.find(({ config }) => config === path) ?? {};
    for (const obstacle of gapObstacles(path, gaps)) {
      // Behind another obstacle, the gap rests on a proposal that the user has not confirmed.
      const chosen = trial.open.length === 0 ? await host.confirm(obstacle) : undefined;
      if (chosen !== undefined) confirmed.push(chosen);
      else if (trial.open.length === 0 || host.looksAhead) open.push(obstacle);
    }
    asked.push({ ...trial, confirmed, open });
  }
  return asked;
}

/** The row that the model will have with its proposals, if the workflow checks it at all. */
function rowInCi(trial: Trial): readonly Row[] {
  const { row, confirmed } = trial;
  if (row === undefined || confirmed.some(isSkip)) return [];
  if (appliedIn(trial).at(-1)?.kind !== 'violation') return [row];
  const { problem: _, ...expected } = row;
  return [{ ...expected, status: 'passed' }];
}

function isSkip({ kind }: Proposal): boolean {
  return kind === 'skip';
}

export function withProposals(config: Source, proposals: readonly Proposal[]): Source {
  return proposals.reduce((edited, { line }) => withLine(edited, line), config);
}

function appliedIn({ confirmed, open }: Trial): readonly Proposal[] {
  return [...confirmed, ...open.flatMap(({ proposals }) => proposals.slice(0, 1))];
}

function draftOf(trial: Trial): Source {
  return withProposals(trial.original, appliedIn(trial));
}

function isLimit({ kind }: Proposal): boolean {
  return kind === 'simulate' || kind === 'states';
}

/**
 * A model with a new limit runs as long as it will in CI, because CI would otherwise be the first
 * to meet its later violations.
 */
function isLimited({ confirmed }: Trial): boolean {
  return confirmed.some(isLimit);
}

function modelOf({ root }: TrialContext, config: Source): ConfigModel {
  return configModel(root, config, recordedFor(root, config.path));
}

function jobOrObstacle(context: TrialContext, config: Source): FolderJob | Obstacle {
  try {
    const model = modelOf(context, config);
    const flags = {
      engine: 'embedded',
      workers: 1,
      deadlock: true,
      seed: 0,
      configText: config.text,
    } as const;
    return (
      libraryObstacle(context, config, model) ?? {
        cwd: context.root,
        model,
        flags,
        argv: ['check', model.spec, '--config', config.path],
      }
    );
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return errorObstacle(context, config, errorRow(config.path, error));
  }
}

function obstacleIn(
  context: TrialContext,
  trial: Trial,
  model: ConfigModel,
  row: Row,
): Obstacle | undefined {
  if (row.status === 'passed') return undefined;
  const asWritten = withProposals(
    trial.original,
    appliedIn(trial).filter(({ kind }) => kind === 'module'),
  );
  const written = orUndefined(() => modelOf(context, asWritten));
  // An earlier run may have written `holds` only to attach a limit.
  const isStated =
    written?.isStated === true &&
    (written.expectation.verdict !== 'holds' || limitsText(written.limits) === '');
  if (row.status === 'unexpected')
    return verdictObstacle(context, draftOf(trial), model, row, isStated);
  if (row.stoppedBy !== 'limit') return errorObstacle(context, draftOf(trial), row);
  // A user who has set a limit or expects a violation has already decided how the model ends.
  const isDecided = limitsText(model.limits) !== '' || model.expectation.verdict !== 'holds';
  return isDecided && !isLimited(trial) ? undefined : sizeObstacle(context, model, row);
}

/**
 * Drops a limit that the model did not reach, because it would only weaken the check once the model
 * grows.
 */
function finished(trial: Trial): Trial {
  const confirmed = trial.confirmed.filter(
    ({ kind }) => kind !== 'states' || trial.row?.isCutShort === true,
  );
  return { ...trial, confirmed, isDone: true };
}

async function answered(trial: Trial, found: Obstacle, host: TrialHost): Promise<Trial> {
  // A setting that did not help is not proposed again, so the trials end.
  const isNew = (proposal: Proposal): boolean =>
    !appliedIn(trial).some(
      ({ kind, line }) => line === proposal.line || (kind === proposal.kind && kind !== 'library'),
    );
  const obstacle = { ...found, proposals: found.proposals.filter(isNew) };
  const [first] = obstacle.proposals;
  const chosen =
    first === undefined || trial.open.length > 0 ? undefined : await host.confirm(obstacle);
  if (chosen === undefined) {
    const hidesMore =
      first !== undefined && ['module', 'library', 'no-deadlock'].includes(first.kind);
    const goesOn =
      host.looksAhead && hidesMore && !trial.confirmed.some(({ kind }) => kind === 'deadlock');
    // With the limit saved, the next run would make only a brief trial, and would not meet
    // this obstacle again.
    const confirmed = trial.confirmed.filter(({ kind }) => kind !== 'states');
    return { ...trial, confirmed, open: [...trial.open, obstacle], isDone: !goesOn };
  }
  // A violation needs no further trial, because the same search has just found it.
  const isDone = chosen.kind === 'skip' || chosen.kind === 'violation';
  const isReplaced = (old: Proposal): boolean =>
    (old.kind === 'deadlock' && chosen.kind === 'no-deadlock') || (isDone && isLimit(old));
  return {
    ...trial,
    confirmed: [...trial.confirmed.filter((old) => !isReplaced(old)), chosen],
    isDone,
  };
}
