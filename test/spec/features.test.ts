/** Bugs hide where two features meet, and in settings that only running servers use. The default models must cover both. */
import { describe, expect, it } from 'vitest';
import { coverageOf } from '../../scripts/models/features/coverage.ts';
import { allCoverage } from '../../scripts/models/features/index.ts';
import { raftFeatures } from '../../scripts/models/features/raft.ts';

describe.each((await allCoverage()).map((coverage) => [coverage.title, coverage] as const))('%s', (_, { pairs, apart, unexercised }) => {
  it('has an exhaustive model for every pair of features, or a reason', () => {
    const gaps = pairs.filter(({ exhaustive }) => exhaustive === 0).map(({ features }) => features.join(', '));
    // A reason for a pair that does meet is as wrong as none for a pair that does not.
    expect(gaps.toSorted()).toEqual(Object.keys(apart).toSorted());
  });

  it('has a model for every setting, and for the settings of running servers', () => {
    expect(unexercised).toEqual([]);
  });
});

it('reports a setting and a server that no model has', async () => {
  const sources = raftFeatures.sources.map((source) => ({
    ...source,
    binding: { ...source.binding, models: source.binding.models.slice(0, 1) },
  }));
  const { unexercised } = await coverageOf({ ...raftFeatures, sources });
  expect(unexercised).toContain('preVote: no model turns it on');
  expect(unexercised).toContainEqual(
    expect.stringMatching(/^the default server: no model has these settings; raft\/step\/\w+ differs in /),
  );
});
