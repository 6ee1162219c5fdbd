/**
 * Bugs hide where two features meet, and in settings that only running servers use. The default
 * models must cover both, and their pages show it.
 */
import { readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { modelPages } from '../../scripts/model-pages.ts';
import { coverageOf, gapsOf } from '../../scripts/models/features/coverage.ts';
import { allCoverage } from '../../scripts/models/features/index.ts';
import { raftFeatures } from '../../scripts/models/features/raft.ts';
import { defaultModelsTable, modelsPage } from '../../scripts/models/page.ts';
import { deadLinks } from '../../scripts/site/pages.ts';
import { generatedPages } from '../../scripts/site-pages.ts';

const all = await allCoverage();

describe.each(all.map((coverage) => [coverage.title, coverage] as const))('%s', (_, coverage) => {
  const { apart, unexercised } = coverage;

  it('an exhaustive model combines each feature with every other, and with each setting that servers may mix, or a reason says why not', () => {
    // Also fails if a pair has both a model and a reason.
    expect(gapsOf(coverage).toSorted()).toEqual(Object.keys(apart).toSorted());
  });

  it('every protocol setting, including those that real servers use, is exercised by some TLA+ model', () => {
    expect(unexercised).toEqual([]);
  });
});

it('a Raft setting such as preVote is reported as untested if no TLA+ model turns it on', async () => {
  const sources = raftFeatures.sources.map((source) => ({
    ...source,
    binding: { ...source.binding, models: source.binding.models.slice(0, 1) },
  }));
  const { unexercised } = await coverageOf({ ...raftFeatures, sources });
  expect(unexercised).toContain('preVote: no model turns it on');
  expect(unexercised).toContainEqual(
    expect.stringMatching(
      /^the default server: no model has these settings; raft\/step\/\w+ differs in /,
    ),
  );
});

it('leases during a change of members are a gap if all servers of those models have the same settings', async () => {
  const sources = raftFeatures.sources.slice(0, 1).map((source) => ({
    ...source,
    binding: {
      ...source.binding,
      models: source.binding.models.filter(
        ({ name }) => name === 'together' || name === 'handover',
      ),
    },
  }));
  const gaps = gapsOf(await coverageOf({ ...raftFeatures, sources }));
  expect(gaps).toEqual(
    expect.arrayContaining([
      'leaseReads, joint consensus',
      'election, membership',
      'clockDrift, transfer',
    ]),
  );
  for (const pair of ['joint consensus, leases', 'leaseReads, transfer'])
    expect(gaps).not.toContain(pair);
  expect(gapsOf(await coverageOf({ ...raftFeatures, sources, mixes: {} }))).toContain(
    'leaseReads, transfer',
  );
});

it.each([...modelPages()].map(([path, text]) => [relative('.', path), text]))(
  'the generated page %s matches the output of npm run generate model-pages',
  (path, text) => {
    expect(readFileSync(path, 'utf8')).toBe(text);
  },
);

it.each([...(await generatedPages(all))])(
  'the page %s of the site has no dead links',
  (path, text) => {
    expect(deadLinks(text, dirname(path))).toEqual([]);
  },
);

it('the generated models page lists each model’s constants, its state counts and whether it runs by default', () => {
  const rows = modelsPage('paxos', []).split('\n');
  const row = (config: string) => rows.find((line) => line.startsWith(`| [\`${config}\`]`));
  expect(row('MCPaxos_small.cfg')).toMatch(
    /`Acceptor = \{a1, a2, a3\}`.* \| 72,831 \| 6,521 \| 22 \| yes \| \*\*`paxos\/small`\*\* \|$/,
  );
  expect(row('MCPaxos.cfg')).toMatch(/ \| `paxos\/default` \|$/);
  expect(row('Paxos_Agreement_bug.cfg')).toContain('| `Agreement` | 17 |');
  expect(modelsPage('raft', [])).toMatch(
    /^\| \[`MCRaft_figure8.cfg`\].* \| `AppendsBound`, `RefusalsBound`, `OthersVote` \| /m,
  );
  expect(defaultModelsTable()).toMatch(
    /\[\d+\]\(spec\/paxos\/manifest.json\) \| \d+ \| [1-9]\d* \| \d+ \|/,
  );
});
