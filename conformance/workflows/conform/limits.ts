/**
 * What the last line of `lockstep conform` adds to its verdict: what was compared and checked, and
 * what was left out.
 */
import { counted, groupBy, grouped, sumOf } from '../../support/index.ts';
import type { ConformReport, ModelReport } from './model-report.ts';

/** A sentence shows this many properties or actions. The JSON lists them all. */
const MAX_NAMES = 4;

export function limitClaims({ models, outside = [], task }: ConformReport): readonly string[] {
  const all = (
    f: (result: ModelReport['result']) => readonly string[] | undefined,
  ): readonly string[] => [...new Set(models.flatMap(({ result }) => f(result) ?? []))];
  const notChecked = all(({ properties }) => properties?.notChecked);
  const checked = all(({ properties }) => properties?.checked).filter(
    (name) => !notChecked.includes(name),
  );
  // The claim for a search already gives these reasons.
  const doubts = models.flatMap(({ walked, result }) =>
    task.mode === 'exhaustive' && walked === undefined && result.wide === undefined
      ? []
      : (result.unproved ?? []),
  );
  const isKeyTrusted = models.some(({ result }) => result.live !== undefined && result.complete);
  const key = isKeyTrusted
    ? [
        'the proof assumes that the key identifies all state, and that there is none outside the system',
      ]
    : [];
  const isSubset =
    checked.length > 0 &&
    models.some(({ relation, result }) => relation === 'refines' || result.choices !== undefined);
  const elsewhere = isSubset
    ? ['the properties in states that only the specification reaches']
    : [];
  const assumed = all((result) => (result.complete ? result.assumed : []));
  const shared = all(({ sharedSteps }) => sharedSteps);
  const untaken = outside.map((action) => action.slice(action.indexOf(': ') + 2));
  return [
    ...liveClaims(models),
    ...list(
      'Not tried',
      all(({ live }) => live?.notTried),
      '; ',
    ),
    ...list(
      'Limits',
      [...new Set(doubts), ...all(({ live }) => live?.limits), ...key, ...assumed],
      '; ',
    ),
    ...some('Results compared as a set, not per choice', shared),
    ...some('Never taken, so not compared', untaken),
    ...some('Checked in the compared states', checked),
    ...some('Not checked (use `lockstep check`)', [...elsewhere, ...notChecked]),
  ];
}

function list(
  title: string,
  items: readonly string[],
  separator: string = ', ',
): readonly string[] {
  return items.length === 0 ? [] : [`${title}: ${items.join(separator)}.`];
}

export function some(title: string, items: readonly string[]): readonly string[] {
  const more = items.length - MAX_NAMES;
  return list(title, more > 1 ? [...items.slice(0, MAX_NAMES), `and ${more} more`] : items);
}

/** The sentences for each live binding, over all of its models. */
function liveClaims(models: readonly ModelReport[]): readonly string[] {
  const titles = [
    ...new Set(models.filter((m) => m.result.live !== undefined).map((m) => m.binding)),
  ];
  return titles.map((title) => {
    const sentences = sentencesFor(models.filter((m) => m.binding === title));
    return `${titles.length > 1 ? `${title}: ` : ''}${sentences.join(' ')}`;
  });
}

function sentencesFor(models: readonly ModelReport[]): readonly string[] {
  const summaries = models.flatMap((m) => m.result.live ?? []);
  const [{ compared = [], notCompared = [], neverTaken = [], deviations = {} } = {}] = summaries;
  const choices = models.flatMap((m) => m.result.choices ?? []);
  const untaken = [...groupBy(choices, ({ action }) => action)].map(([action, own]) => {
    const count = sumOf(own, (choice) => choice.count);
    return `${counted(count, 'result')} of ${action}, such as ${own[0]?.example}`;
  });
  const never = neverTaken.filter((name) =>
    summaries.every((one) => one.neverTaken.includes(name)),
  );
  const deviated = Object.keys(deviations).map(
    (name) => `${name} ${grouped(sumOf(summaries, (one) => one.deviations[name] ?? 0))}`,
  );
  const raced = sumOf(summaries, ({ races }) => races?.transitions ?? 0);
  return [
    ...(raced === 0 ? [] : [`Races: no difference in ${counted(raced, 'further transition')}.`]),
    ...list('Variables compared', compared),
    ...list('Not compared, because `read` leaves them out', notCompared),
    ...list('Choices that the code never takes', untaken, '; '),
    ...list('Actions that the code never takes', never),
    ...list('Deviations taken', deviated, '; '),
  ];
}
