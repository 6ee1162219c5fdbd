/** Bugs hide where two features meet, and in settings that only running servers use. The default models must cover both, and their pages show it. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { modelPages } from '../../scripts/model-pages.ts';
import { coverageOf } from '../../scripts/models/features/coverage.ts';
import { allCoverage } from '../../scripts/models/features/index.ts';
import { raftFeatures } from '../../scripts/models/features/raft.ts';
import { defaultModelsTable, modelsPage } from '../../scripts/models/page.ts';

const all = await allCoverage();

describe.each(all.map((coverage) => [coverage.title, coverage] as const))('%s', (_, { pairs, apart, unexercised }) => {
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

it.each([...modelPages(all)].map(([path, text]) => [relative('.', path), text]))('%s is up to date: npm run model-pages', (path, text) => {
  expect(readFileSync(path, 'utf8')).toBe(text);
});

it('gives the servers, counts and default status of a model', () => {
  const rows = modelsPage('paxos', []).split('\n');
  const row = (config: string) => rows.find((line) => line.startsWith(`| [\`${config}\`]`));
  expect(row('MCPaxos_small.cfg')).toMatch(/`Acceptor = \{a1, a2, a3\}`.* \| 72,831 \| 6,521 \| 22 \| yes \| \*\*`paxos\/small`\*\* \|$/);
  expect(row('MCPaxos.cfg')).toMatch(/ \| `paxos\/default` \|$/);
  expect(row('Paxos_Agreement_bug.cfg')).toContain('| `Agreement` | 17 |');
  expect(modelsPage('raft', [])).toMatch(/^\| \[`MCRaft_figure8.cfg`\].* \| `AppendsBound`, `RefusalsBound`, `OthersVote` \| /m);
  expect(defaultModelsTable()).toMatch(/\[\d+\]\(spec\/paxos\/MODELS.md\) \| \d+ \| [1-9]\d* \| \d+ \|/);
});
