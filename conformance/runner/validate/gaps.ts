/** The gaps of a validation, with the options that accept them. */
import { listOf, shellWords, truncate } from '../../support/index.ts';
import { type Acceptance, type AcceptedNames, type GapKind, isAccepted } from '../notes/gaps.ts';
import { type Gap, gap } from '../notes/notes.ts';
import { scoped } from './mapping.ts';
import type { ConfiguredChecks, StreamSummary, Uncompared, ValidationResult } from './result.ts';
import { COUNTER } from './text/times.ts';

/** The options that accept gaps, apart from those that name fields and messages. */
export interface Acceptances {
  readonly accept?: AcceptedNames | undefined;
  /** The files and subfolders of a folder that are not read. */
  readonly exclude?: readonly string[] | undefined;
  /** The file that lists the messages to skip. */
  readonly skipList?: string | undefined;
  /** True if each log is a run of its own. */
  readonly separate?: boolean | undefined;
  readonly oneBehaviour?: boolean | undefined;
  readonly time?: string | undefined;
}

const MAX_SHOWN = 60;

/** All options have this syntax, so that they are printed on one line. */
function option(isPresent: boolean, ...words: readonly string[]): Acceptance {
  return { where: 'the command', syntax: 'own option', line: shellWords(words), isPresent };
}

function namedGap(kind: GapKind, name: string, text: string, { accept }: Acceptances): Gap {
  const isPresent = isAccepted({ syntax: 'option', where: '', accepted: accept }, kind, name);
  return gap(kind, name, text, option(isPresent, '--accept', `${kind}=${name}`));
}

/** @param logs the files of the run */
export function gapsOf(
  { remainder, messages = [], omissions, streams = [], properties }: ValidationResult,
  logs: readonly string[],
  given: Acceptances,
): readonly Gap[] {
  const { uncompared = messages, timeGoesBackAt } = remainder ?? {};
  const [file = ''] = logs;
  const setback = `the order of ${file}, whose time goes back at line ${timeGoesBackAt} (--server merges the lines of several servers)`;
  // A verdict shows only the first gaps, and a lost event must be among them.
  const urgency = ({ kind, remark }: Uncompared): number =>
    2 * Number(remark !== undefined && kind === 'message') + Number(kind === 'field');
  return [
    ...uncompared.toSorted((a, b) => urgency(b) - urgency(a)).map((one) => inputGap(one, given)),
    ...(omissions?.optionalChoices ?? []).map((entry) => optionalChoiceGap(entry, given)),
    ...(timeGoesBackAt === undefined ? [] : [namedGap('order', file, setback, given)]),
    ...clockGaps(streams, given),
    ...(properties === undefined ? [] : propertyGaps(properties, given)),
  ];
}

function inputGap(uncompared: Uncompared, { skipList }: Acceptances): Gap {
  const { kind, name, isExcluded, file, line, remark } = uncompared;
  const where = isExcluded ? '' : ` (${file}:${line})${remark === undefined ? '' : `, ${remark}`}`;
  if (kind === 'field')
    return gap(kind, name, `the field ${name}${where}`, option(isExcluded, '--ignore', name));

  const acceptance: Acceptance =
    skipList === undefined
      ? option(isExcluded, '--skip', name)
      : { where: skipList, syntax: 'own line', line: name, isPresent: isExcluded };
  return gap(kind, name, `the message "${truncate(name, MAX_SHOWN)}"${where}`, acceptance);
}

/** @param entry such as `n of Send` */
function optionalChoiceGap(entry: string, given: Acceptances): Gap {
  const [name = '', action] = entry.split(' of ');
  const text = `the field ${name} in the branches of ${action} that do not choose it`;
  return namedGap('field', scoped(action, name), text, given);
}

function clockGaps(streams: readonly StreamSummary[], given: Acceptances): readonly Gap[] {
  const timed = streams.flatMap(({ name, clock }) => (clock === undefined ? [] : { name, clock }));
  const apart = timed.flatMap(({ name, clock }) => {
    const text = `the clock or zone of ${name}, whose times are far from all others`;
    return clock.isApart ? namedGap('order', name, text, given) : [];
  });
  const counters = timed.flatMap(({ clock }) => (clock.form === COUNTER ? clock.field : []));
  if (timed.length < 2 || counters.length === 0) return apart;

  const fields = [...new Set(counters)].join('|');
  const text = `that ${fields} counts milliseconds since a start that all servers share`;
  return [...apart, gap('order', fields, text, option(given.time !== undefined, '--time', fields))];
}

function propertyGaps(checks: ConfiguredChecks, given: Acceptances): readonly Gap[] {
  const nameOf = (title: string): string => title.slice(title.indexOf(' ') + 1);
  // A log may end in any state, so it cannot show a deadlock.
  const unchecked = checks.notChecked
    .filter((title) => title !== 'deadlock')
    .map((title) =>
      namedGap('unchecked', nameOf(title), `${title}, which these logs cannot decide`, given),
    );
  const sampled = (checks.isOnlyBehaviour ? [] : checks.checked).map((title) => {
    const text = `${title} in the other behaviours that may explain the logs`;
    const acceptance = option(given.oneBehaviour === true, '--one-behaviour');
    return gap('unchecked', nameOf(title), text, acceptance);
  });
  const assumptions = checks.unknownAssumptions.map((title) => {
    // An assumption without a name has only its number, which says too little in a command.
    const name = nameOf(title).replace(/^\d+$/, 'assumption-$&');
    return namedGap('unchecked', name, `${title}, which cannot be evaluated`, given);
  });
  return [...assumptions, ...unchecked, ...sampled];
}

/** Times do not tell, because the rotated files of one run follow each other as two runs do. */
export function separateRunsGap(logs: readonly string[], { separate }: Acceptances): Gap {
  const names = logs.length > 3 ? `the ${logs.length} logs` : listOf(logs);
  const text = `${names} as one run, which needs --merge`;
  return gap('order', logs.join(', '), text, option(separate === true, '--separate'));
}

export function fileGaps(unread: readonly string[], excluded: readonly string[]): readonly Gap[] {
  const of = (path: string, text: string, isExcluded: boolean): Gap =>
    gap('file', path, text, option(isExcluded, '--exclude', path));
  return [
    ...unread.map((path) => of(path, `the file ${path}, which is read only if you name it`, false)),
    ...excluded.map((path) => of(path, path, true)),
  ];
}
