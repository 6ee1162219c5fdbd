/** The verdict of `lockstep mutate`, for code and for specifications. */

import {
  EVALUATION_ERROR,
  type MutantReport,
  type MutationVerdict,
  scoreOf,
} from '../../mutation/index.ts';
import {
  bound,
  commandFact,
  type Fact,
  fact,
  finding,
  judge,
  type Note,
  unfinished,
  type Verdict,
} from '../../runner/index.ts';
import { cachedFact } from '../../runner/index-node.ts';
import { counted, duration } from '../../support/index.ts';
import type { Shard } from '../../support/index-node.ts';
import { otherSharesFact } from '../shared/shards.ts';

/** What the printers need besides the mutants. */
export interface Judged {
  /** The field of the JSON document. For code, it ignores `--min-score`. */
  readonly verdict: MutationVerdict;
  /** The result that decides the exit code. The default is `verdict`. */
  readonly decision?: MutationVerdict;
  readonly minScore?: number | undefined;
  readonly shard?: Shard | undefined;
  readonly seconds: number;
  readonly command: string;
}

type Run = Judged & { readonly reports: readonly MutantReport[] };

/** The parts of the verdict that depend on what was mutated. */
interface Wording {
  readonly models: readonly Fact[];
  readonly limits?: readonly Note[];
  readonly notChecked?: readonly (string | false)[];
  /** The summary if a mutant has survived. */
  readonly survived: string;
}

export function mutationVerdict(
  run: Run,
  { models, limits = [], notChecked = [], survived }: Wording,
): Verdict {
  const { reports, decision = run.verdict } = run;
  const score = scoreOf(reports);
  const facts = [
    ...models,
    fact('Tested', reports.length > 0 && countsText(reports)),
    fact('Score', score !== undefined && `${score}%`),
    ...limits,
    bound(
      'Not shown',
      decision !== 'ok' && 'that these models catch every planted bug, without a false alarm',
    ),
    bound('Not checked', ...notChecked),
    otherSharesFact(run.shard),
    cachedFact(reports, 'mutant'),
    fact('Time', duration(run.seconds)),
    commandFact('Repeat', run.command),
  ];
  return judge([...facts, failureOf(run, survived)], {
    outcome: 'tested',
    label: 'TESTED',
    summary: `${passText(run)} This is not a proof.`,
  });
}

function countsText(reports: readonly MutantReport[]): string {
  const count = (wanted: MutantReport['verdict']): number =>
    reports.filter((r) => r.verdict === wanted).length;
  const errors = reports.filter(({ by }) => by === EVALUATION_ERROR).length;
  const byError = errors === 0 ? '' : ` (${errors} by ${EVALUATION_ERROR})`;
  return [
    `${counted(count('killed'), 'mutant')} killed${byError}`,
    `${count('survived')} survived`,
    `${count('equivalent')} equivalent`,
    `${count('incomplete')} undecided`,
  ].join(', ');
}

function failureOf(run: Run, survived: string): Note | undefined {
  const { decision = run.verdict, minScore } = run;
  switch (decision) {
    case 'ok':
      return undefined;
    case 'survived': {
      const summary =
        minScore === undefined ? survived : `The score is below the required ${minScore}%.`;
      return finding('SURVIVED', 'survived', summary);
    }
    case 'false-alarm':
      return finding('FAILED', 'divergence', 'The check rejects a harmless change.');
    case 'incomplete':
      return unfinished(whyIncomplete(run));
  }
}

function passText({ reports, minScore }: Run): string {
  if (minScore !== undefined) return `The score reaches the required ${minScore}%.`;
  if (reports.some((r) => r.verdict === 'survived'))
    return 'The check catches every planted bug except the known survivors.';
  return reports.some((r) => r.verdict === 'killed')
    ? 'The check catches every planted bug.'
    : 'The check accepts the harmless changes, but no bug was planted.';
}

function whyIncomplete({ reports }: Run): string {
  if (reports.length === 0) return 'No mutant ran.';
  if (reports.some((r) => r.verdict === 'incomplete'))
    return 'The run did not decide every mutant.';
  return scoreOf(reports) === undefined
    ? 'Every mutant that ran is equivalent to the original.'
    : 'The run was interrupted.';
}
