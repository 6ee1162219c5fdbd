import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { expect, it } from 'vitest';
import { modelPages } from '../../scripts/model-pages.ts';
import { defaultModelsTable, modelsPage } from '../../scripts/models/page.ts';

it.each([...(await modelPages())].map(([path, text]) => [relative('.', path), text]))(
  '%s is up to date: npm run model-pages',
  (path, text) => {
    expect(readFileSync(path, 'utf8')).toBe(text);
  },
);

it('gives the servers, counts and default status of a model', () => {
  const rows = modelsPage('paxos', []).split('\n');
  const row = (config: string) => rows.find((line) => line.startsWith(`| [\`${config}\`]`));
  expect(row('MCPaxos_small.cfg')).toMatch(/`Acceptor = \{a1, a2, a3\}`.* \| 72,831 \| 6,521 \| 22 \| yes \| \*\*`paxos\/small`\*\* \|$/);
  expect(row('MCPaxos.cfg')).toMatch(/ \| `paxos\/default` \|$/);
  expect(row('Paxos_Agreement_bug.cfg')).toContain('| `Agreement` | 17 |');
  expect(modelsPage('raft', [])).toMatch(/^\| \[`MCRaft_figure8.cfg`\].* \| `AppendsBound`, `RefusalsBound`, `OthersVote` \| /m);
  expect(defaultModelsTable()).toMatch(/\[\d+\]\(spec\/paxos\/MODELS.md\) \| \d+ \| [1-9]\d* \| \d+ \|/);
});
