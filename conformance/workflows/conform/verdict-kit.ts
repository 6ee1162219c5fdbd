/** Says what a passing run of the Raft kit has tested. */

import { bound, type Fact, fact, gapsIn, limitTexts } from '../../runner/index.ts';
import { counted, grouped, sumOf } from '../../support/index.ts';
import type { KitReport, ModelReport, PartReport } from './model-report.ts';
import { namedFacts } from './verdict-models.ts';

/** The events that a verdict counts, each with its noun. */
const EVENTS: Readonly<Record<string, string>> = {
  'elections won': 'elected leader',
  'commands committed': 'committed command',
  'commands acknowledged': 'acknowledged command',
  'reads answered': 'answered read',
  transfer: 'leadership transfer request',
  snapshots: 'snapshot',
  'changes of members': 'membership change',
};

export function schedulesOf(models: readonly ModelReport[]): number {
  const counts = models.flatMap(({ result }) => [...result.actions]);
  return sumOf(counts, ([key, count]) => (/^(long )?schedules$/.test(key) ? count : 0));
}

/** The rules that the code breaks without failing the check. */
export function brokenRules({ result }: ModelReport): readonly string[] {
  const gaps = gapsIn(result.caveats);
  return [...new Set(gaps.flatMap(({ of, name }) => (of === 'broken' ? name : [])))];
}

export function kitSummary(models: readonly ModelReport[]): string {
  const schedules = schedulesOf(models);
  const accepted = sumOf(models, (model) => brokenRules(model).length);

  const except = accepted === 0 ? '' : ` except for ${counted(accepted, 'rule')}`;
  const parts = models.flatMap(({ kit }) => kit?.parts ?? []);
  const passed = parts.filter(({ verdict }) => verdict === 'passed');
  if (passed.length < parts.length)
    return `Only ${partsText(passed)} passed ${counted(schedules, 'schedule')}${except}. The other parts were not tested.`;
  return `The Raft passed ${counted(schedules, 'schedule')}${except}. This is not exhaustive.`;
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
export function kitFacts(model: ModelReport, hasSeveral: boolean): readonly Fact[] {
  const { name, kit, result } = model;
  if (kit === undefined) return [];

  const { actions, transitions } = result;
  const count = (key: string, noun = 'schedule'): string => counted(actions.get(key) ?? 0, noun);
  const except = brokenRules(model).join(', ');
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
      `no violation of ${rulesOf(kit)}${except && `, except of ${except}`}`,
      `progress after the faults, in ${count('recoveries')}`,
      actions.has('held RecoversInTime') &&
        `on one clock, RecoversInTime in ${count('held RecoversInTime')} and LeaderStays in ${grouped(actions.get('held LeaderStays') ?? 0)}`,
    ),
    fact(
      'Audited',
      `the specification confirmed the search's checks in ${count('schedules judged by the specification')}`,
    ),
    bound(
      'Limits',
      kit.level === 'steps' &&
        actions.has('schedules with races') &&
        'the rules for steps were checked only up to the first race of a schedule',
      ...limitTexts(result.caveats, 'weakness'),
    ),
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
