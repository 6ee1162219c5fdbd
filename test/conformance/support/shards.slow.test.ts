/** Sharded runs: the merged result equals the result of a single run. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { inOrder, randomShare, SHARDS, shareOf } from '../../../conformance/support/shards.ts';
import { Folder } from '../cli/support.ts';

const folder = new Folder();
beforeEach(() => rmSync(join(folder.path, SHARDS), { recursive: true, force: true }));
afterAll(() => folder.remove());

/** Returns the JSON output of a single run and of the merged shards. */
async function both(command: readonly string[], machines: number): Promise<readonly unknown[]> {
  const alone = await folder.run([...command, '--json']);
  const codes: number[] = [];
  for (let i = 1; i <= machines; i++)
    codes.push((await folder.run([...command, '--shard', `${i}/${machines}`])).code);
  const merged = await folder.run(['merge', '--json']);
  expect(merged.code).toBe(alone.code);
  expect(codes.some((code) => code !== 0)).toBe(alone.code !== 0);
  // Only the time differs.
  return [alone, merged].map(({ out }) =>
    JSON.parse(out, (key, value) => (key === 'seconds' || key === 'command' ? 0 : value)),
  );
}

describe('merged shards', () => {
  it('`lockstep conform` on one model gives the same report whether it runs whole or as two shards that are then merged', async () => {
    const [alone, merged] = await both(['conform', 'storage/page-store', '--model', 'small'], 2);
    expect(merged).toEqual(alone);
  });

  it('`lockstep mutate` gives the same report whether it runs whole or as two shards that are then merged', async () => {
    const [alone, merged] = await both(
      ['mutate', 'storage/page-store', '--only', 'S10,S11,S12'],
      2,
    );
    expect(merged).toEqual(alone);
  });

  it('`lockstep simulate` gives the same report whether it runs whole or as two shards that are then merged', async () => {
    const [alone, merged] = await both(
      ['simulate', 'raft', '--runs', '11', '--steps', '100', '--validate', '0'],
      2,
    );
    expect(merged).toEqual(alone);
  });
});

it('when 41 random walks are split over two shards, the merged report counts exactly 41 walks', async () => {
  const command = [
    'conform',
    'storage/page-store',
    '--model',
    'small',
    '--mode',
    'simulate',
    '--runs',
    '41',
    '--depth',
    '60',
  ];
  expect((await folder.run([...command, '--shard', '1/2'])).err).toContain('need the same --seed');
  for (const share of ['1/2', '2/2'])
    await folder.run([...command, '--seed', '7', '--shard', share]);
  const { out } = await folder.run(['merge']);
  expect(out).toContain('41 random walks');
  expect(out).toContain('--seed 7 --shard I/2, with I from 1 to 2');
  expect(randomShare(5, 7, { index: 1, count: 2 }).seed).not.toBe(
    randomShare(5, 7, { index: 2, count: 2 }).seed,
  );
});

it('`lockstep merge` fails and names shards 1 and 3 as missing if only shard 2 of 3 has run', async () => {
  await folder.run(['conform', 'storage/page-store', '--model', 'small', '--shard', '2/3']);
  const { code, err } = await folder.run(['merge']);
  expect(err).toContain(
    'lacks share 1, 3 of 3 of: lockstep conform storage/page-store --model small',
  );
  expect(code).toBe(1);
  expect((await folder.run(['merge', 'elsewhere'])).err).toContain(
    'there is no such file or folder',
  );
  expect((await folder.run(['conform', '--shard', '3/2'])).err).toContain(
    '--shard needs the number of the share',
  );
});

it('splitting a list into shards and merging the shards gives back the original list, in order', () => {
  const property = fc.property(fc.nat(20), fc.integer({ min: 1, max: 6 }), (length, count) => {
    const all = Array.from({ length }, (_, i) => i);
    const shards = Array.from({ length: count }, (_, i) => ({ index: i + 1, count }));
    expect(inOrder(shards.map((shard) => shareOf(all, shard)))).toEqual(all);
    expect(shards.reduce((sum, shard) => sum + randomShare(length, 1, shard).runs, 0)).toBe(length);
  });
  fc.assert(property, { numRuns: 50 });
});

it('`lockstep merge` combines two passing shards of `lockstep check --runs` into one JUnit report without failures', async () => {
  folder.write({
    'Up.tla':
      "---- MODULE Up ----\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = n + 1\nInv == n < 9\n====\n",
  });
  folder.write({ 'Up.cfg': 'INIT Init\nNEXT Next\nINVARIANT Inv\n' });
  const command = ['check', 'Up.tla', '--runs', '3', '--depth', '5', '--seed', '1'];
  for (const share of ['1/2', '2/2'])
    expect((await folder.run([...command, '--shard', share])).code).toBe(0);
  const { code, out } = await folder.run(['merge', '--reporter', 'junit']);
  expect(code).toBe(0);
  expect(out).toMatch(/tests="\d+" failures="0" errors="0"/);
});
