/** `lockstep simulate`, in its threads. */
import { afterAll, expect, it } from 'vitest';
import { Folder } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

it('gives a thread one share of the seeds after another, to the last', async () => {
  const { code, out } = await folder.run(['simulate', 'raft', '--seeds', '11', '--steps', '100', '--workers', '1', '--json']);
  expect(JSON.parse(out)).toMatchObject({ verdict: 'ok', complete: true, protocols: [{ protocol: 'raft', seeds: 11, validated: 1 }] });
  expect(code).toBe(0);
});

it('refuses what it does not know', async () => {
  expect((await folder.run(['simulate', 'zab'])).code).toBe(1);
  expect((await folder.run(['simulate', 'raft', '--without', 'rain'])).err).toContain('--without needs kinds of faults');
});
