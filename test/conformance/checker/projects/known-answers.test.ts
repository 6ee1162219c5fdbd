/** Generated projects, against the answers that are known from their plain models. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SEED } from '../../../seed.ts';
import { MORE } from '../oracle/tape.ts';
import { compared, described, series, tally } from './compare.ts';
import { OF_LOCKSTEP, OF_TLC } from './differences.ts';

it('definitions, modules, instances and overrides do not change the answer of a model', () => {
  const results = compared(series(SEED, 80 * MORE));
  expect(results.filter(({ outcome }) => outcome === undefined).map(described)).toEqual([]);
  const counts = tally(results);
  for (const [verdict, least] of Object.entries({ ok: 20, safety: 4, liveness: 6, refused: 2 }))
    expect(counts[`agreed: ${verdict}`], verdict).toBeGreaterThanOrEqual(least);
});

it('the manual lists every difference that the generated projects tolerate', () => {
  const section = (page: string, title: string): string => {
    const text = readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), 'utf8');
    return text.replace(/\s+/g, ' ').split(` ## ${title} `)[1]?.split(' ## ')[0] ?? '';
  };
  const refused = section('reference/model-checker.md', 'What is refused');
  const differences = section('design/checker.md', 'Differences from TLC');
  for (const one of OF_LOCKSTEP) expect(refused).toContain(one.manual);
  for (const one of OF_TLC) expect(differences).toContain(one.manual);
});
