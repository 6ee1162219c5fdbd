import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { kill } from '../../../scripts/nemesis/faults/processes.ts';
import { nemesis } from '../../../scripts/nemesis/run.ts';

it('the fault tester reports a safety violation for servers that do not replicate, and saves the history and fault log', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-nemesis-'));
  const report = await nemesis({
    protocol: 'raft',
    rounds: 3,
    faults: [kill],
    seed: 1,
    program: fileURLToPath(new URL('alone.mjs', import.meta.url)),
    folder,
    recovery: 60,
    port: 24_800,
    until: Number.POSITIVE_INFINITY,
    say: () => {},
  });
  expect(report).toMatchObject({ verdict: 'safety', folder });
  expect(report.problems.find(({ by }) => by === 'clients')?.message).toMatch(
    /No order of the \d+ operations on/,
  );
  expect(readFileSync(join(folder, 'history.ndjson'), 'utf8').split('\n')).toHaveLength(
    report.operations + 1,
  );
  expect(readFileSync(join(folder, 'faults.txt'), 'utf8')).toMatch(/round 1: all serve/);
  rmSync(folder, { recursive: true });
});
