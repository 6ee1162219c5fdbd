/** Says what a passing comparison has assumed, and what it has left out. */

import {
  bound,
  caveatNotes,
  commandFact,
  type Fact,
  fact,
  type Note,
  statedCaveats,
} from '../../runner/index.ts';
import { counted, groupBy, grouped, sumOf } from '../../support/index.ts';
import { type ConformReport, isWide, type ModelReport } from './model-report.ts';
import { namedFacts } from './verdict-models.ts';

/** A line shows this many properties or actions. The JSON lists them all. */
const MAX_NAMES = 4;

export function leftOutFacts({
  models,
  untaken = [],
  checkCommand,
}: ConformReport): readonly Note[] {
  return [
    ...liveFacts(models),
    bound('Never taken', actionNames(untaken.flatMap(({ action, gap }) => (gap ? [] : action)))),
    ...caveatNotes(
      models.map(({ binding, result }) => ({ binding, caveats: statedCaveats(result) })),
    ),
    ...propertyFacts(models, checkCommand),
  ];
}

export function actionNames(actions: readonly string[]): string {
  const names = [...new Set(actions)];
  const more = names.length - MAX_NAMES;
  return (more > 1 ? [...names.slice(0, MAX_NAMES), `and ${more} more`] : names).join(', ');
}

function propertyFacts(
  models: readonly ModelReport[],
  checkCommand: string | undefined,
): readonly Fact[] {
  const summaries = models.flatMap(({ result }) => result.properties ?? []);
  const notChecked = [...new Set(summaries.flatMap((one) => one.notChecked))];
  const checked = [...new Set(summaries.flatMap((one) => one.checked))].filter(
    (title) => !notChecked.includes(title),
  );
  const temporal = [...new Set(summaries.flatMap((one) => one.temporal ?? []))].filter(
    (title) => !notChecked.includes(title),
  );
  const isSubset = models.some(
    ({ relation, result }) => relation === 'refines' || result.choices !== undefined,
  );

  // A property-based test checks only the assumptions.
  const hasUnchecked = models.some(isWide) && checked.some((title) => title !== 'assumptions');
  const where = hasUnchecked
    ? 'in the compared states, not in property-based tests'
    : 'in the compared states';

  const left = [
    ...(isSubset && checked.length > 0
      ? ['the properties in states that only the specification reaches']
      : []),
    ...propertyNames(notChecked),
  ];
  return [
    fact(
      'Checked',
      checked.length > 0 && `${propertyNames(checked).join(', ')}, ${where}`,
      temporal.length > 0 &&
        `${propertyNames(temporal).join(', ')}, in all behaviours of the specification`,
    ),
    bound('Not checked', left.length > 0 && left.join(', ')),
    commandFact('To check', left.length > 0 ? checkCommand : undefined),
  ];
}

const PLURALS: Readonly<Record<string, string>> = {
  invariant: 'invariants',
  property: 'properties',
};

/** Keeps a few titles such as `invariant Safe`, and counts many: `4 invariants`, `deadlock`. */
export function propertyNames(titles: readonly string[]): readonly string[] {
  if (titles.length <= MAX_NAMES) return titles;
  return [...groupBy(titles, (title) => PLURALS[title.replace(/ .*/, '')])].flatMap(
    ([plural, own]) =>
      plural === undefined || own.length === 1 ? own : [`${own.length} ${plural}`],
  );
}

function liveFacts(models: readonly ModelReport[]): readonly Fact[] {
  const byBinding = groupBy(
    models.filter(({ result }) => (result.live ?? result.inferred) !== undefined),
    ({ binding }) => binding,
  );
  return [...byBinding].flatMap(([title, own]) =>
    byBinding.size > 1 ? namedFacts(title, bindingFacts(own)) : bindingFacts(own),
  );
}

type Live = NonNullable<ModelReport['result']['live']>;
type Races = NonNullable<Live['races']>;

function racesText(all: readonly Races[]): string | undefined {
  const runs = sumOf(all, (races) => races.runs ?? 0);
  if (runs === 0) return undefined;
  const states = counted(
    sumOf(all, (races) => races.states),
    'state',
  );
  const conflicts = all.flatMap((races) => races.conflicts ?? []);
  const tried = sumOf(conflicts, (one) => one.tried);
  const of = sumOf(conflicts, (one) => one.all);
  const pairs =
    of === 0 ? '' : `, with ${grouped(tried)} of ${counted(of, 'conflicting pair')} of calls`;
  return `${counted(runs, 'race')} in ${states}${pairs}`;
}

function longRunsText(all: readonly NonNullable<Live['longRuns']>[]): string | undefined {
  const count = sumOf(all, (runs) => runs.count);
  if (count === 0) return undefined;
  const calls = sumOf(all, (runs) => runs.calls);
  return `${counted(count, 'long run')}, each on one system, with ${counted(calls, 'call')} in all`;
}

/** The facts about one stateful binding, over all of its models. */
function bindingFacts(models: readonly ModelReport[]): readonly Fact[] {
  const summaries = models.flatMap(({ result }) => result.live ?? []);
  const [{ compared = [], deviations = {} } = {}] = summaries;

  const choices = models.flatMap(({ result }) => result.choices ?? []);
  const untaken = [...groupBy(choices, ({ action }) => action)].map(([action, own]) => {
    const count = sumOf(own, (choice) => choice.count);
    return `${counted(count, 'result')} of ${action}, such as ${own[0]?.example}`;
  });
  const deviated = Object.keys(deviations).map(
    (name) => `${name} ${grouped(sumOf(summaries, (one) => one.deviations[name] ?? 0))}`,
  );

  return [
    fact('Tested', racesText(summaries.flatMap(({ races }) => races ?? []))),
    fact('Tested', longRunsText(summaries.flatMap(({ longRuns }) => longRuns ?? []))),
    fact('Variables', compared.join(', ')),
    bound('Never taken', ...untaken),
    fact('Deviations', deviated.join(', ')),
  ];
}
