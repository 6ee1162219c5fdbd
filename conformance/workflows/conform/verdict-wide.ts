/** Says what long random walks and generated states have tested. */

import { bound, type Fact, fact, MEASURES, type WideSummary } from '../../runner/index.ts';
import { counted, groupBy, grouped, listOf, sumOf } from '../../support/index.ts';
import { isWide, type ModelReport, untakenNames } from './model-report.ts';
import { actionNames } from './verdict-limits.ts';
import { namesOf } from './verdict-models.ts';

export function wideFacts(all: readonly ModelReport[]): readonly Fact[] {
  const models = all.filter(isWide);
  if (models.length === 0) return [];

  const summaries = models.flatMap(({ result }) => result.wide ?? []);
  const sum = (field: 'runs' | 'farStates' | 'generatedStates'): number =>
    sumOf(summaries, (one) => one[field]);
  const walks = `${counted(sum('farStates'), 'state')} of ${counted(sum('runs'), 'long random walk')}`;
  const kinds = [
    ...(sum('runs') > 0 ? [walks] : []),
    ...(sum('generatedStates') > 0 ? [counted(sum('generatedStates'), 'generated state')] : []),
  ];
  const transitions = sumOf(models, ({ result }) => result.transitions);
  const extent = `${kinds.join(' and ')}, ${counted(transitions, 'transition')}`;
  const untaken = actionNames(
    [...groupBy(models, ({ binding }) => binding).values()].flatMap(untakenNames),
  );

  return [
    fact(
      'Tested',
      `${namesOf(models, 'property-based test')}: ${extent} (seed ${summaries[0]?.seed})`,
    ),
    fact('Sizes', sizesText(summaries)),
    bound('Never taken', untaken && `in property-based tests: ${untaken}`),
  ];
}

const LARGEST = { sequence: 'sequences of', set: 'sets of', number: 'numbers up to' } as const;

/** For example, `Server of 1 to 9, sequences of 70 (log) and numbers up to 65,540 (term)`. */
function sizesText(summaries: readonly WideSummary[]): string {
  const reaches = summaries.map(({ reach }) => reach);
  const domains = [...new Set(reaches.flatMap(({ domains }) => Object.keys(domains)))].map(
    (name) => {
      const sizes = reaches.flatMap(({ domains }) => domains[name] ?? []);
      return `${name} of ${[...new Set([Math.min(...sizes), Math.max(...sizes)])].join(' to ')}`;
    },
  );
  const largest = MEASURES.flatMap((measure) => {
    const [most] = reaches.flatMap((reach) => reach[measure] ?? []).sort((a, b) => b.size - a.size);
    return most === undefined || most.size < 2
      ? []
      : [`${LARGEST[measure]} ${grouped(most.size)} (${most.variable})`];
  });
  return listOf([...domains, ...largest]);
}

/** The long random walks of bindings without property-based tests. */
export function beyondFacts(models: readonly ModelReport[]): readonly Fact[] {
  const hasLooked = models.some(({ looksBeyond }) => looksBeyond);
  return [fact('Tested', hasLooked && 'short runs without the constraints')];
}
