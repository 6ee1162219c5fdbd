import { expect, it } from 'vitest';
import { diskOf } from '../../../../conformance/clusters/raft-kit/disk.ts';

function slowDisk() {
  const durable = new Map<string, unknown>([['old', 0]]);
  const pauses: (() => void)[] = [];
  return {
    durable,
    pauses,
    disk: diskOf(durable, () => new Promise((resolve) => pauses.push(resolve))),
  };
}

it('a sync stores copies of the writes before it, once its pause has ended', async () => {
  const { durable, pauses, disk } = slowDisk();
  const log = [1];
  disk.set('log', log);
  disk.delete('old');
  const synced = disk.sync();
  log.push(2);
  disk.get<number[]>('log')?.push(3);
  disk.set('later', true);
  expect([disk.keys(), [...durable]]).toEqual([['later', 'log'], [['old', 0]]]);
  pauses[0]?.();
  await synced;
  expect([...durable]).toEqual([['log', [1]]]);
});

it('a slow sync neither undoes a later sync nor stores later writes', async () => {
  const { durable, pauses, disk } = slowDisk();
  const syncs = [1, 2].map((value) => {
    disk.set('old', value);
    return disk.sync();
  });
  disk.set('old', 3);
  for (const resume of pauses.reverse()) resume();
  await Promise.all(syncs);
  expect(durable.get('old')).toBe(2);
});
