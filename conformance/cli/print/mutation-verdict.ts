/** The verdict of `lockstep mutate`, for code and for specifications. */

import { EVALUATION_ERROR, type MutantReport, scoreOf } from '../../mutation/index.ts';
import {
  type Acceptance,
  type AcceptedNames,
  bound,
  commandFact,
  type Fact,
  fact,
  finding,
  type Gap,
  gap,
  judge,
  type Note,
  unfinished,
  type Verdict,
  verdictFields,
} from '../../runner/index.ts';
import { cachedFact } from '../../runner/index-node.ts';
import { counted, duration, EXIT, sumOf } from '../../support/index.ts';
import type { Shard } from '../../support/index-node.ts';
import { otherSharesFact } from '../shared/shards.ts';

/** What the printers need besides the mutants. */
export interface Judged {
  readonly minScore?: number | undefined;
  readonly accept?: AcceptedNames | undefined;
  readonly isInterrupted?: boolean;
  readonly shard?: Shard | undefined;
  readonly seconds: number;
  readonly command: string;
}

/** Code whose mutants no model has run. */
export interface Untried {
  readonly name: string;
  readonly text: string;
  /** Undefined for code in another language. */
  readonly mutants?: number;
}

/** A run, with the parts of the verdict that depend on what was mutated. */
export interface Assessed extends Judged {
  readonly reports: readonly MutantReport[];
  readonly untried?: readonly Untried[];
  readonly models: readonly Fact[];
  readonly limits?: readonly Note[];
  /** Whether a run may consist of harmless changes, which it only has to accept. */
  readonly allowsOnlyControls?: boolean;
  /** Set if a limit of the whole run has ended it. */
  readonly isStopped?: boolean;
  /** The summary if a mutant has survived. */
  readonly survived: string;
}

export function mutationVerdict(run: Assessed): Verdict {
  const { reports, models, limits = [] } = run;
  const score = runScore(run);
  const notes = [
    ...findingsOf(run),
    earlyEnd(run),
    ...models,
    fact('Tested', reports.length > 0 && countsText(run)),
    fact('Score', score !== undefined && `${score}%`),
    ...untriedNotes(run),
    ...undecidedGaps(run),
    ...limits,
    otherSharesFact(run.shard),
    cachedFact(reports, 'mutant'),
    fact('Time', duration(run.seconds)),
    commandFact('Repeat', run.command),
  ];
  const summary = `${passText(run)} This is not exhaustive.`;
  return judge(notes, { outcome: 'tested', label: 'TESTED', summary });
}

const WORDS: Readonly<Record<number, string>> = {
  [EXIT.ok]: 'ok',
  [EXIT.survived]: 'survived',
  [EXIT.divergence]: 'false-alarm',
};

/** The fields of the JSON document that follow from the verdict. */
export function judgedFields(run: Assessed): object {
  const verdict = mutationVerdict(run);
  return {
    verdict: WORDS[verdict.exitCode] ?? 'incomplete',
    ...verdictFields(verdict),
    score: runScore(run) ?? null,
  };
}

/** A mutant that is neither killed nor listed as a survivor. */
export function isMissed({ verdict, reason }: MutantReport): boolean {
  return verdict === 'survived' && reason === undefined;
}

export function isFalseAlarm({ verdict, control }: MutantReport): boolean {
  return verdict === 'killed' && control;
}

function acceptanceOf({ accept }: Judged): Acceptance {
  return { syntax: 'option', where: 'the command', accepted: accept };
}

/** The mutants that no model runs, unless the user has excluded their function. */
function untriedCount({ untried = [], accept }: Assessed): number {
  return sumOf(untried, ({ name, mutants = 0 }) => (accept?.untried?.includes(name) ? 0 : mutants));
}

function runScore(run: Assessed): number | undefined {
  return scoreOf(run.reports, untriedCount(run));
}

/** A required score has already counted the functions against the run. */
function untriedNotes(run: Assessed): readonly Note[] {
  return (run.untried ?? []).map(({ name, text, mutants }) => {
    const own = gap('untried', name, text, acceptanceOf(run));
    return own.isAccepted || run.minScore === undefined || mutants === undefined
      ? own
      : bound(
          'Not checked',
          `${text}. This lowers the score, unless you add --accept untried=${name}`,
        );
  });
}

/** A listed survivor passes whether or not it is killed, so it needs no verdict. */
function undecidedGaps(run: Assessed): readonly Gap[] {
  if (run.minScore !== undefined || run.isInterrupted || run.isStopped) return [];
  return run.reports
    .filter(({ verdict }) => verdict === 'incomplete')
    .map(({ id, message = 'no known reason', reason }) => {
      const own = gap('undecided', id, `the mutant ${id} (${message})`, acceptanceOf(run));
      return reason === undefined ? own : { ...own, isAccepted: true };
    });
}

function countsText(run: Assessed): string {
  const { reports } = run;
  const count = (wanted: MutantReport['verdict']): number =>
    reports.filter((r) => r.verdict === wanted).length;
  const errors = reports.filter(({ by }) => by === EVALUATION_ERROR).length;
  const byError = errors === 0 ? '' : ` (${errors} by ${EVALUATION_ERROR})`;
  return [
    `${counted(count('killed'), 'mutant')} killed${byError}`,
    `${count('survived')} survived`,
    `${count('equivalent')} equivalent`,
    `${count('incomplete')} undecided`,
    ...(untriedCount(run) === 0 ? [] : [`${untriedCount(run)} not tried`]),
  ].join(', ');
}

/** No score excuses a false alarm. */
function findingsOf(run: Assessed): readonly (Note | false)[] {
  const { reports, minScore, survived } = run;
  const falseAlarm =
    reports.some(isFalseAlarm) &&
    finding('FAILED', 'divergence', 'The check rejects a harmless change.');
  if (minScore === undefined)
    return [reports.some(isMissed) && finding('SURVIVED', 'survived', survived), falseAlarm];

  // With more time, each undecided mutant might have been killed.
  const hopeful = reports.map(({ verdict }) => ({
    verdict: verdict === 'incomplete' ? 'killed' : verdict,
  }));
  const isBelow = !run.isInterrupted && (scoreOf(hopeful, untriedCount(run)) ?? 100) < minScore;
  const summary = `The score is below the required ${minScore}%.`;
  return [falseAlarm, isBelow && finding('SURVIVED', 'survived', summary)];
}

function earlyEnd(run: Assessed): Note | false {
  const { reports, minScore } = run;
  const score = runScore(run);
  if (run.isInterrupted) return unfinished('The run was interrupted.');
  if (reports.length === 0) return unfinished('No mutant ran.');
  if (score === undefined && (minScore !== undefined || !run.allowsOnlyControls))
    return unfinished('Every mutant that ran is equivalent to the original.');

  const isUndecided =
    minScore === undefined
      ? run.isStopped === true && reports.some(({ verdict }) => verdict === 'incomplete')
      : (score ?? 0) < minScore;
  return isUndecided && unfinished('The run did not decide every mutant.');
}

function passText({ reports, untried = [], minScore }: Assessed): string {
  const has = (wanted: MutantReport['verdict']): boolean =>
    reports.some(({ verdict }) => verdict === wanted);
  if (minScore !== undefined) return `The score reaches the required ${minScore}%.`;
  if (untried.length > 0 || has('incomplete'))
    return 'The check catches every planted bug except as accepted.';
  if (has('survived')) return 'The check catches every planted bug except the known survivors.';
  return has('killed')
    ? 'The check catches every planted bug.'
    : 'The check accepts the harmless changes, but no bug was planted.';
}
