/** What the last line of `lockstep conform` adds for live systems: what was compared, and what the code leaves out. */
import { counted, grouped, sumOf } from '../text/format.ts';
import type { ModelReport } from './result.ts';

/** The sentences for each live binding, over all of its models. */
export function liveClaims(models: readonly ModelReport[]): readonly string[] {
  const titles = [...new Set(models.filter((m) => m.result.live !== undefined).map((m) => m.binding))];
  return titles.map((title) => {
    const sentences = sentencesFor(models.filter((m) => m.binding === title));
    return `${titles.length > 1 ? `${title}: ` : ''}${sentences.join(' ')}`;
  });
}

function sentencesFor(models: readonly ModelReport[]): readonly string[] {
  const summaries = models.flatMap((m) => m.result.live ?? []);
  const [{ compared = [], notCompared = [], neverTaken = [], deviations = {} } = {}] = summaries;
  const choices = models.flatMap((m) => m.result.choices ?? []);
  const untaken = [...new Set(choices.map(({ action }) => action))].map((action) => {
    const own = choices.filter((choice) => choice.action === action);
    const count = sumOf(own, (choice) => choice.count);
    return `${counted(count, 'result')} of ${action}, such as ${own[0]?.example}`;
  });
  const list = (title: string, items: readonly string[], separator = ', '): readonly string[] =>
    items.length === 0 ? [] : [`${title}: ${items.join(separator)}.`];
  return [
    ...list('Variables compared', compared),
    ...list('Not compared, because `read` leaves them out', notCompared),
    ...list('Choices that the code never takes', untaken, '; '),
    ...list(
      'Actions that the code never takes',
      neverTaken.filter((name) => summaries.every((one) => one.neverTaken.includes(name))),
    ),
    ...list(
      'Deviations taken',
      Object.keys(deviations).map((name) => `${name} ${grouped(sumOf(summaries, (one) => one.deviations[name] ?? 0))}`),
      '; ',
    ),
  ];
}
