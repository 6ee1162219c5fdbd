/** The last line of `lockstep conform`, which states what was proved and within which bounds. */

import { auditText } from '../../runner/index.ts';
import { type Colors, cachedText } from '../../runner/index-node.ts';
import { counted, groupBy, grouped, sumOf } from '../../support/index.ts';
import { limitClaims } from './limits.ts';
import {
  type ConformReport,
  isWide,
  type KitReport,
  type ModelReport,
  type Task,
  violationOf,
} from './model-report.ts';
import { beyondText, wideText } from './wide-claim.ts';

/**
 * The word for a model's verdict. A live system that leaves out choices of the specification only
 * refines it.
 */
export function wordOf({ relation, result, tracesOnly }: ModelReport): string {
  if (result.verdict !== 'identical')
    return result.violation === undefined ? result.verdict : 'violated';
  if (result.unproved !== undefined || result.wide !== undefined || tracesOnly === true)
    return 'tested';
  return result.choices === undefined ? relation : 'refines';
}

export function claim(report: ConformReport, colors: Colors): string {
  const { verdict, models, message } = report;
  const cached = cachedText(models, 'model');
  const bounds = `${cached} ${boundsOf(models)}`.trimStart();
  const states = total(models, (r) => r.states);
  const transitions = total(models, (r) => r.transitions);
  if (verdict === 'divergent') {
    const oneWay = models.find((m) => m.result.verdict === 'divergent')?.relation === 'refines';
    const sides = oneWay
      ? 'The code does not refine the specification'
      : 'Specification and code differ';
    const rejected = models.every((m) => m.tracesOnly)
      ? 'The code differs from a trace'
      : 'A trace was rejected';
    const what = models.some((m) => m.divergence !== undefined) ? sides : rejected;
    return `${colors.red(colors.bold('DIVERGENT'))} ${what}: ${message}.${cached}`;
  }
  if (violationOf(report) !== undefined) {
    const isOfKit = models.find((m) => m.result.violation !== undefined)?.kit !== undefined;
    const where = isOfKit ? '' : ' in the specification, on a path that the code takes too';
    return `${colors.red(colors.bold('VIOLATED'))} ${message}${where}. ${bounds}`;
  }
  if (verdict === 'incomplete') {
    const hasKit = models.some((m) => m.kit !== undefined);
    const compared = hasKit
      ? ''
      : `; ${states} states and ${transitions} transitions compared without a difference`;
    return `${colors.yellow(colors.bold('INCOMPLETE'))} Not proved: ${message}${compared}. ${bounds}`;
  }
  const kits = models.flatMap((m) =>
    m.kit === undefined ? [] : [`${colors.green(colors.bold('TESTED'))} ${kitText(m, m.kit)}`],
  );
  const others = models.filter((m) => m.kit === undefined);
  if (kits.length > 0)
    return [
      ...kits,
      ...(others.length === 0 ? [] : [claim({ ...report, models: others }, colors)]),
    ].join(' ');
  const all = models.filter((m) => m.walked === undefined && !isWide(m));
  const searched = all.filter((m) => wordOf(m) !== 'tested');
  const groups = [
    searched.filter((m) => wordOf(m) === 'identical'),
    searched.filter((m) => m.relation === 'identical' && wordOf(m) === 'refines'),
    searched.filter((m) => m.relation === 'refines' && m.result.oneWay === undefined),
    searched.filter((m) => m.relation === 'refines' && m.result.oneWay === true),
    all.filter((m) => wordOf(m) === 'tested' && m.tracesOnly !== true),
    all.filter((m) => m.tracesOnly === true),
  ];
  const shown = groups.flatMap((own) => {
    const [first] = own;
    return first === undefined
      ? []
      : [
          `${colors.green(colors.bold(wordOf(first).toUpperCase()))} ${shownText(first, own, report.task)}`,
        ];
  });
  const walked = models.filter((m) => m.walked !== undefined);
  const audited = auditText(...models.map(({ result }) => result.audit));
  const wide = models.filter(isWide);
  const tested = [
    ...(wide.length === models.length ? [colors.green(colors.bold('TESTED'))] : []),
    ...(walked.length === 0 ? [] : [walkedText(walked)]),
    ...(wide.length === 0
      ? []
      : [`${wideText(wide, namesOf(wide, 'wide model'))}${oneWayText(wide)}`]),
    ...beyondText(models),
  ];
  return [...shown, ...tested, ...limitClaims(report), audited, bounds].join(' ');
}

const KIT_COUNTS: Readonly<Record<string, string>> = {
  'commands acknowledged': 'acknowledged command',
  'reads answered': 'answered read',
  transfer: 'handover request',
  snapshots: 'snapshot',
  'changes of members': 'membership change',
};

function kitText(
  { name, bounds, result: { actions, transitions } }: ModelReport,
  kit: KitReport,
): string {
  const { level, limits, warnings, assumption } = kit;
  const assuming = assumption === undefined ? '' : `, assuming that ${assumption}`;
  const count = (action: string, noun: string): string => counted(actions.get(action) ?? 0, noun);
  const broken = (prefix: string): string =>
    [...actions.keys()]
      .flatMap((action) =>
        action.startsWith(prefix) ? [`${action} in ${count(action, 'schedule')}`] : [],
      )
      .join(', ');
  const exceptions = broken('accepted ');
  const unreported = broken('unreported ').replaceAll('unreported ', '');
  const ofLogs = level === 'steps' ? 'Figure 3 or of the rules for steps' : 'Figure 3';
  const rules = kit.hasHiddenLogs ? 'the rules for leaders and applied commands' : ofLogs;
  const long = actions.has('long schedules') ? ` and ${count('long schedules', 'long one')}` : '';
  const also = Object.entries(KIT_COUNTS).flatMap(([action, noun]) =>
    actions.has(action) ? [count(action, noun)] : [],
  );
  return [
    `Tested, not proved, for ${name}${assuming}: no violation of ${rules}`,
    `in ${count('schedules', 'schedule')}${long} with ${counted(transitions, 'step')}, ${count('elections won', 'elected leader')}`,
    `and ${count('commands committed', 'committed command')}${exceptions && `, except: ${exceptions}`}.`,
    ...warnings.map(({ message }) => `Warning: ${message}.`),
    ...(also.length === 0 ? [] : [`The schedules had ${also.join(', ')}.`]),
    ...(level === 'steps' && actions.has('schedules with races')
      ? ['The rules for steps were checked only up to the first race of a schedule.']
      : []),
    ...(unreported === ''
      ? []
      : [`The code broke rules for steps, which \`level: 'steps'\` reports: ${unreported}.`]),
    `Progress after the faults was seen in ${count('recoveries', 'schedule')}.`,
    ...(actions.has('held RecoversInTime')
      ? [
          `On one clock, RecoversInTime held in ${count('held RecoversInTime', 'schedule')}, and LeaderStays in ${actions.get('held LeaderStays') ?? 0}.`,
        ]
      : []),
    `The specification confirmed the search's checks in ${count('schedules judged by the specification', 'schedule')}.`,
    ...(limits.length === 0 ? [] : [`Limits: ${limits.join('; ')}.`]),
    bounds,
  ].join(' ');
}

/** The claim for the models that are too large to search. */
function walkedText(models: readonly ModelReport[]): string {
  const walks = sumOf(models, (m) => m.walked?.walks ?? 0);
  const compared = `${total(models, (r) => r.states)} states and ${total(models, (r) => r.transitions)} transitions`;
  return `Tested, not proved, for ${namesOf(models)}: no difference in ${counted(walks, 'random walk')}, ${compared}.${oneWayText(models)}`;
}

function oneWayText(models: readonly ModelReport[]): string {
  const isOneWay = models.some(({ result }) => result.oneWay === true);
  return isOneWay
    ? ' The check is one-way: the binding lists no owed steps, so a skipped step is not detected.'
    : '';
}

/** With up to this many models, the claim lists each name and its bounds. */
export const MAX_LISTED_MODELS = 4;

/** Lists the bounds of a few models. For many models, it names the option that prints them. */
function boundsOf(models: readonly ModelReport[]): string {
  const [first] = models;
  if (models.length === 1) return first?.bounds ?? '';
  if (models.length <= MAX_LISTED_MODELS)
    return models.map((m) => `${m.name}: ${m.bounds}`).join(' ');
  return `--verbose prints the bounds of each model. To check one model, add --model ${first?.name ?? ''}`;
}

/** Lists the names of a few models. For many models, it counts them by binding. */
function namesOf(models: readonly ModelReport[], noun: string = 'model'): string {
  if (models.length <= MAX_LISTED_MODELS) return models.map((m) => m.name).join(', ');
  return [...groupBy(models, (m) => m.binding)]
    .map(([title, own]) => `${title} (${counted(own.length, noun)})`)
    .join(', ');
}

export function total(
  models: readonly ModelReport[],
  f: (r: ModelReport['result']) => number,
): string {
  return grouped(sumOf(models, (m) => f(m.result)));
}

/** The claim for a group of models that are all compared in the same way. */
function shownText(
  { relation, tracesOnly, result: { oneWay, choices } }: ModelReport,
  models: readonly ModelReport[],
  task: Task,
): string {
  const names = namesOf(models);
  const states = total(models, (r) => r.states);
  const steps = total(models, (r) => r.transitions);
  const composite = relation === 'refines';
  const owed = oneWay === true ? '' : ', and no owed step is skipped';
  const limit = oneWayText(models);
  const unproved = [...new Set(models.flatMap(({ result }) => result.unproved ?? []))].join(
    ', and ',
  );
  switch (task.mode) {
    case 'exhaustive':
    case 'wide':
      if (unproved !== '')
        return `Tested, not proved, for ${names}: no difference in ${states} states and ${steps} transitions, but ${unproved}.${limit}`;
      if (choices !== undefined && !composite)
        return `Proved for ${names}: the code takes exactly the enabled actions, each with a result that the specification allows, in all ${states} reachable states, ${steps} transitions.`;
      return composite
        ? `Proved for ${names}: every step of the code is a sequence of steps of the specification${owed}, in all ${states} reachable states, ${steps} steps of the code.${limit}`
        : `Proved for ${names}: specification and code take the same steps in all ${states} reachable states, ${steps} transitions.`;
    case 'simulate': {
      const walks = `${counted(task.walks, 'random walk')} of up to ${counted(task.depth, 'step')} on ${names} (seed ${task.seed}), ${states} states`;
      return composite
        ? `In ${walks}, every step of the code was a sequence of steps of the specification${owed}, ${steps} steps of the code. States that the walks did not reach were not checked.${limit}`
        : `No difference in ${walks} and ${steps} transitions. States that the walks did not reach were not checked.`;
    }
    case 'replay': {
      const { generated, leftOut } = task;
      const seed = generated?.seed === undefined ? '' : ` (seed ${generated.seed})`;
      const from =
        generated === undefined ? '' : ` from ${generated.engine} ${generated.version}${seed}`;
      const left =
        leftOut.length === 0 ? '' : ` (${counted(leftOut.length, 'other file')} left out)`;
      const count = sumOf(models, (m) => m.traces.length);
      const traces = `${counted(count, 'trace')}${from}, ${steps} step${steps === '1' ? '' : 's'}${left}`;
      if (tracesOnly === true)
        return `${traces}: the code reaches every recorded state, for ${names}. Not checked: other behaviours, and whether the code refuses the steps that the model forbids.`;
      return composite
        ? `${traces}: every step of the code is a sequence of steps of the specification${owed}, for ${names}. Other behaviours were not checked.${limit}`
        : `${traces}: allowed by both specification and code, for ${names}. Other behaviours were not checked.`;
    }
  }
}
