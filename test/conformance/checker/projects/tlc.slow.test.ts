/** Generated projects, against a real TLC. */
import { expect, it } from 'vitest';
import { SEED } from '../../../seed.ts';
import { realTlc } from '../../engines/real.ts';
import { MORE } from '../oracle/tape.ts';
import { compared, described, series, tally } from './compare.ts';
import { tlcAnswers, tlcAnswersAlone } from './tlc.ts';

const jar = process.env['TLA2TOOLS_JAR'] ?? '';

it('Lockstep and TLC give the same verdicts, counts and temporal counterexamples for generated projects', async (ctx) => {
  await realTlc(ctx);
  const results = compared(series(SEED + 1, 200 * MORE), { jar });
  expect(results.filter(({ outcome }) => outcome === undefined).map(described)).toEqual([]);
  const counts = tally(results);
  for (const [verdict, least] of Object.entries({ ok: 20, safety: 4, liveness: 6, refused: 6 }))
    expect(counts[`agreed: ${verdict}`], verdict).toBeGreaterThanOrEqual(least);
});

it('TLC gives the same answers in one JVM as in separate ones', async (ctx) => {
  await realTlc(ctx);
  const projects = series(SEED + 2, 30 * MORE).map(({ files }) => files);
  const last = -3 * MORE;
  expect(tlcAnswers(jar, projects).slice(last)).toEqual(tlcAnswersAlone(jar, projects.slice(last)));
});
