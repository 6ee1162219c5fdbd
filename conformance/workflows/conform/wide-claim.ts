/** What the last line of `lockstep conform` says about far runs and generated states. */
import { MEASURES, type WideSummary } from '../../runner/index.ts';
import { counted, grouped, listOf, sumOf } from '../../support/index.ts';
import { some } from './limits.ts';
import { type ModelReport, neverTaken } from './model-report.ts';

/** @param names the names of the models, as the claim lists them */
export function wideText(models: readonly ModelReport[], names: string): string {
  const summaries = models.flatMap(({ result }) => result.wide ?? []);
  const sum = (field: 'runs' | 'steps' | 'farStates' | 'generatedStates'): number =>
    sumOf(summaries, (one) => one[field]);
  const far = `${counted(sum('farStates'), 'state')} of ${counted(sum('runs'), 'far run')}`;
  const kinds = [
    ...(sum('runs') > 0 ? [far] : []),
    ...(sum('generatedStates') > 0 ? [counted(sum('generatedStates'), 'generated state')] : []),
  ];
  const transitions = counted(
    sumOf(models, ({ result }) => result.transitions),
    'transition',
  );
  const untaken = neverTaken(models).map((action) => action.slice(action.indexOf(': ') + 2));
  return [
    `Tested, not proved, for ${names}: no difference in ${kinds.join(' and ')}, ${transitions} (seed ${summaries[0]?.seed}).`,
    ...sizesText(summaries),
    ...some('Never taken there', [...new Set(untaken)]),
  ].join(' ');
}

const LARGEST = { sequence: 'sequences of', set: 'sets of', number: 'numbers up to' } as const;

/**
 * For example, `Sizes reached: Server of 1 to 9, sequences of 70 (log) and numbers up to 65,540
 * (currentTerm).`
 */
function sizesText(summaries: readonly WideSummary[]): readonly string[] {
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
  const all = [...domains, ...largest];
  return all.length === 0 ? [] : [`Sizes reached: ${listOf(all)}.`];
}

/** The sentence for the far runs of bindings without wide models. */
export function beyondText(models: readonly ModelReport[]): readonly string[] {
  if (models.every(({ beyond }) => beyond === undefined)) return [];
  const differs = models.some(({ beyond }) => beyond?.divergence !== undefined);
  return [
    differs
      ? 'Warning: a far run found a difference beyond the constraints.'
      : 'Short runs without the constraints found no difference.',
  ];
}
