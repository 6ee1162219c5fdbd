/** Listing the chunks of a lost data directory is a failure of the disk, and not a bug. */
import { expect, it } from 'vitest';
import { DiskFault } from '../../../../../src/node/server/simulation/disk.ts';
import { Machines } from '../../../../../src/node/server/simulation/machines.ts';
import { Chunks, DiskError } from '../../../../../src/node/server/snapshots/chunks.ts';
import type { Manifest } from '../../../../../src/node/server/snapshots/manifest.ts';
import { Transfer } from '../../../../../src/node/server/snapshots/transfer.ts';
import type { World } from '../../../../../src/node/server/world/world.ts';

const manifest: Manifest = {
  index: 1,
  base: { count: 0, size: 0, chunks: [] },
  commands: [],
  tail: [],
};

it.each<[string, (transfer: Transfer, chunks: Chunks) => void]>([
  ['a check of the chunks', (_, chunks) => chunks.refresh()],
  ['a request for chunks', (one) => one.serve('b', { kind: 'fetch', group: 0, names: [] })],
  [
    'the end of a transfer',
    (one) => one.offered({ from: 'b', manifest, isOutdated: () => false, deliver: () => {} }),
  ],
])('%s reports a simulated fault if the data directory was moved away', (_, use) => {
  const machines = new Machines(1, ['a'], (__, world) => ({ world, receive: () => {} }), {
    handled: () => {},
    ended: () => {},
  });
  machines.boot('a');
  const world = machines.process('a')?.world as World;
  const chunks = new Chunks(world.chunks, 0, (f) => f());
  let isWritten = false;
  chunks.write(Buffer.from('x'), 1, () => {
    isWritten = true;
  });
  while (!isWritten) machines.step();
  const parts = { group: 0, chunks, world, election: 1000, own: () => undefined, send: () => {} };
  const transfer = new Transfer({ ...parts, transfers: new Set() });
  use(transfer, chunks);

  machines.loseDirectory('a');
  expect(() => use(transfer, chunks)).toThrow(DiskError);
  expect(() => use(transfer, chunks)).toThrow(
    expect.objectContaining({ cause: expect.any(DiskFault) }),
  );
  expect(() => use(transfer, chunks)).toThrow('was deleted, moved or replaced');
});
