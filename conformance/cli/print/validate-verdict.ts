/** Derives the verdict of `lockstep validate` from the results of its groups. */

import { basename } from 'node:path';
import {
  bound,
  type ConfiguredChecks,
  commandFact,
  type Fact,
  fact,
  finding,
  judge,
  type Note,
  propertyTitle,
  type Unexplained,
  unfinished,
  type Verdict,
} from '../../runner/index.ts';
import type { LogsResult } from '../../runner/index-node.ts';
import { counted, duration } from '../../support/index.ts';
import { orderAssumptions } from './validate-streams.ts';

export interface ValidateReport extends LogsResult {
  /** The number of explained actions in all groups. */
  readonly events: number;
  readonly seconds: number;
  /** The number of unlogged steps that were allowed before each line. */
  readonly unlogged: number;
  /** In milliseconds, if the option was given. */
  readonly skew: number | undefined;
  /**
   * The command that opens the first unexplained line in the explorer. Undefined if the explorer
   * cannot read these logs.
   */
  readonly explorer: string | undefined;
  /** The command that repeats the run. */
  readonly command: string;
}

export function firstUnexplained({ groups }: ValidateReport): Unexplained | undefined {
  return groups.find(({ at }) => at !== undefined)?.at;
}

/** The lines that a crash has cut off, and those that a module for another format has skipped. */
export function notesOf({ groups }: ValidateReport): readonly string[] {
  return [...new Set(groups.flatMap((group) => group.notes))];
}

/** A property counts as checked only if every group has checked it. */
export function checksOf({ groups }: ValidateReport): ConfiguredChecks {
  const all = groups.flatMap(({ properties }) => properties ?? []);
  const union = (key: Exclude<keyof ConfiguredChecks, 'isOnlyBehaviour'>): readonly string[] => [
    ...new Set(all.flatMap((one) => one[key])),
  ];
  const notChecked = union('notChecked');
  const checked = union('checked').filter((title) => !notChecked.includes(title));
  return {
    checked,
    notChecked,
    notApplied: union('notApplied'),
    falseAssumptions: union('falseAssumptions'),
    unknownAssumptions: union('unknownAssumptions'),
    isOnlyBehaviour: all.every((one) => one.isOnlyBehaviour),
  };
}

/** What the logs of a pass have shown about the properties of the configuration. */
function propertyFacts(checks: ConfiguredChecks): readonly Fact[] {
  const { checked, notChecked } = checks;
  const where = checks.isOnlyBehaviour
    ? ' in the states of the logs'
    : ' in one behaviour, but not in others that may explain the logs too';
  return [
    fact('Checked', checked.length > 0 && `${checked.join(', ')}${where}`),
    bound('Not applied', checks.notApplied.join(', ')),
    bound(
      'Not checked',
      notChecked.includes('deadlock') && 'deadlock',
      'anything that the logs do not record',
    ),
  ];
}

export function validateVerdict(report: ValidateReport): Verdict {
  const { processes, spec, groups, unlogged, skew, message } = report;
  const isRejected = firstUnexplained(report) !== undefined;
  const isExplained = !isRejected && message === undefined;
  const of = processes.length === 0 ? '' : ` of ${processes.join(', ')}`;
  const unit = report.ordinary === undefined ? 'action' : 'line';
  const parts = report.ordinary === undefined ? 'groups' : 'separate runs';
  const size = `${counted(report.events, unit)}${of}${groups.length < 2 ? '' : ` in ${groups.length} ${parts}`}`;
  const unseen = [...new Set(groups.flatMap((g) => g.omissions?.unseenVariables ?? []))];
  const unseenArguments = [...new Set(groups.flatMap((g) => g.omissions?.unseenParameters ?? []))];
  const afterCrash = Object.entries(groups[0]?.omissions?.unloggedBefore ?? {})
    .filter(([action]) => isRejected || groups.some(({ actions }) => actions.has(action)))
    .map(
      ([action, steps]) =>
        `a crash may have lost the lines of up to ${counted(steps, 'step')} before each ${action}`,
    );

  const facts = [
    fact('Model', spec),
    fact('Compared', isExplained ? size : `${size} without a difference`),
    bound(
      'Assumed',
      ...orderAssumptions(isExplained || isRejected ? (groups[0]?.streams ?? []) : [], skew),
      unlogged > 0 && `up to ${counted(unlogged, 'unlogged step')} may precede each line`,
      ...afterCrash,
      isRejected &&
        afterCrash.length > 0 &&
        'no missing step is needed earlier than a line shows it (flush each line to be sure)',
    ),
    bound(
      'Not compared',
      isExplained && unseen.length > 0 && `${unseen.join(', ')}, which no line of a log showed`,
      isExplained &&
        unseenArguments.length > 0 &&
        `${unseenArguments.join(', ')}, so any argument was allowed (--field names one)`,
    ),
    bound('Limits', notesOf(report).length > 0 && 'some input was skipped'),
    ...(isExplained ? propertyFacts(checksOf(report)) : []),
    fact('Time', duration(report.seconds)),
    commandFact('See it', report.explorer),
    commandFact('Repeat', report.command),
  ];
  const gaps = [...report.gaps, ...groups.flatMap((group) => group.gaps)];
  return judge([...facts, ...gaps, failureOf(report)], {
    outcome: 'tested',
    label: 'EXPLAINED',
    summary: 'The logs are a behaviour of the specification. Other runs were not checked.',
  });
}

function failureOf(report: ValidateReport): Note | undefined {
  const [assumption] = checksOf(report).falseAssumptions;
  if (assumption !== undefined)
    return finding('VIOLATED', 'assumption', `The ${assumption} is false for these constants.`);

  const { message } = report;
  const at = firstUnexplained(report);
  if (at === undefined)
    return message === undefined ? undefined : unfinished(`Not fully checked: ${message}.`);

  // The report above has the whole path, which could push the cause out of the last line.
  const line = `${basename(at.file)}:${at.line}`;
  if (at.violated === undefined) {
    const summary = `No behaviour of the specification explains ${line}.`;
    return finding('UNEXPLAINED', 'divergence', summary);
  }
  const summary = `The logs fit up to ${line}, where ${propertyTitle(at.violated)} does not hold.`;
  return finding('VIOLATED', 'safety', summary);
}
