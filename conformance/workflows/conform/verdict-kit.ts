/** Says what a passing run of the Raft kit has tested. */

import { bound, type Fact, fact } from '../../runner/index.ts';
import { counted, grouped, sumOf } from '../../support/index.ts';
import type { KitReport, ModelReport, PartReport } from './model-report.ts';
import { namedFacts } from './verdict-models.ts';

/** The events that a verdict counts, each with its noun. */
const EVENTS: Readonly<Record<string, string>> = {
  'elections won': 'elected leader',
  'commands committed': 'committed command',
  'commands acknowledged': 'acknowledged command',
  'reads answered': 'answered read',
  transfer: 'handover request',
  snapshots: 'snapshot',
  'changes of members': 'membership change',
};

export function schedulesOf(models: readonly ModelReport[]): number {
  const counts = models.flatMap(({ result }) => [...result.actions]);
  return sumOf(counts, ([key, count]) => (/^(long )?schedules$/.test(key) ? count : 0));
}

export function kitSummary(models: readonly ModelReport[]): string {
  const counts = models.flatMap(({ result }) => [...result.actions]);
  const schedules = schedulesOf(models);
  const accepted = counts.filter(([key]) => key.startsWith('accepted ')).length;
  const warnings = sumOf(models, ({ kit }) => kit?.warnings.length ?? 0);

  const except = accepted === 0 ? '' : ` except for ${counted(accepted, 'rule')}`;
  const despite = warnings === 0 ? '' : `, with ${counted(warnings, 'warning')}`;
  const parts = models.flatMap(({ kit }) => kit?.parts ?? []);
  const passed = parts.filter(({ verdict }) => verdict === 'passed');
  if (passed.length < parts.length)
    return `Only ${partsText(passed)} passed ${counted(schedules, 'schedule')}${except}. The other parts were not tested.`;
  return `The Raft passed ${counted(schedules, 'schedule')}${except}${despite}. This is not a proof.`;
}

/** For example, `parts A and B`. */
export function partsText(parts: readonly Pick<PartReport, 'part'>[]): string {
  const names = parts.map(({ part }) => part);
  const last = names.pop();
  return names.length === 0 ? `part ${last}` : `parts ${names.join(', ')} and ${last}`;
}

export function partFacts({ kit }: ModelReport): readonly Fact[] {
  return (kit?.parts ?? []).map(({ part, subject, message }) =>
    fact(`Part ${part}`, `${subject}: ${message}`),
  );
}

/** @param hasSeveral whether the run has several models, so that each line must name its own */
export function kitFacts({ name, kit, result }: ModelReport, hasSeveral: boolean): readonly Fact[] {
  if (kit === undefined) return [];

  const { actions, transitions } = result;
  const count = (key: string, noun = 'schedule'): string => counted(actions.get(key) ?? 0, noun);
  const broken = (prefix: string): string =>
    [...actions.keys()]
      .filter((key) => key.startsWith(prefix))
      .map((key) => `${key.slice(prefix.length)} in ${count(key)}`)
      .join(', ');

  const accepted = broken('accepted ');
  const unreported = broken('unreported ');
  const long = actions.has('long schedules') ? ` and ${count('long schedules', 'long one')}` : '';
  const events = Object.entries(EVENTS)
    .filter(([key]) => actions.has(key))
    .map(([key, noun]) => count(key, noun));

  const facts = [
    fact(
      'Tested',
      `${count('schedules')}${long}, with ${counted(transitions, 'step')}`,
      events.join(', '),
    ),
    fact(
      'Checked',
      `no violation of ${rulesOf(kit)}${accepted && ', except as accepted'}`,
      `progress after the faults, in ${count('recoveries')}`,
      actions.has('held RecoversInTime') &&
        `on one clock, RecoversInTime in ${count('held RecoversInTime')} and LeaderStays in ${grouped(actions.get('held LeaderStays') ?? 0)}`,
    ),
    fact(
      'Audited',
      `the specification confirmed the search's checks in ${count('schedules judged by the specification')}`,
    ),
    bound('Assumed', kit.assumption),
    bound(
      'Limits',
      accepted && `accepted violations: ${accepted}`,
      unreported &&
        `the code broke rules for steps, which \`level: 'steps'\` reports: ${unreported}`,
      kit.level === 'steps' &&
        actions.has('schedules with races') &&
        'the rules for steps were checked only up to the first race of a schedule',
      ...kit.limits,
    ),
    bound('Warning', ...kit.warnings.map(({ message }) => message)),
    bound('Not checked', 'all other schedules'),
  ];
  return hasSeveral ? namedFacts(name, facts) : facts;
}

function rulesOf({ hasHiddenLogs, electsOnly, level }: KitReport): string {
  if (electsOnly) return 'the rules for elections';
  if (hasHiddenLogs) return 'the rules for leaders and applied commands';
  const figure = "the safety properties of the Raft paper's Figure 3";
  return level === 'steps' ? `${figure}, or of the rules for steps` : figure;
}
