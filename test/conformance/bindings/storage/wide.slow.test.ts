import { expect, test } from 'vitest';
import {
  logFileBinding,
  pageStoreBinding,
  raftOnDiskBinding,
} from '../../../../conformance/bindings/storage/binding.ts';
import {
  logFileWide,
  pageStoreWide,
  raftOnDiskWide,
} from '../../../../conformance/bindings/storage/wide.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { logFile, pageStore, raftOnDisk } from '../../../../src/storage/index.ts';

test('finds that a sync of the log file writes only 16 blocks', async () => {
  const step: typeof logFile.logFile.step = (c, s, a) =>
    logFile.logFile.step(
      c,
      a.type === 'Sync' ? { ...s, file: { ...s.file, dirty: s.file.dirty.slice(0, 16) } } : s,
      a,
    );
  const binding = { ...logFileBinding({ ...logFile.logFile, step }), wide: logFileWide };
  await expect(expectLockstep(binding, { model: 'wide_long' })).rejects.toThrow(/Sync/);
});

test('finds that the page store recovers the transaction that is last as a string', async () => {
  const step: typeof pageStore.pageStore.step = (c, s, a) => {
    const next = pageStore.pageStore.step(c, s, a);
    if (next === undefined || a.type !== 'Recover') return next;
    return { ...next, txn: [s.file.disk[0], s.file.disk[1]].toSorted().at(-1) ?? next.txn };
  };
  const binding = { ...pageStoreBinding({ ...pageStore.pageStore, step }), wide: pageStoreWide };
  await expect(expectLockstep(binding, { model: 'wide_two_syncs' })).rejects.toThrow(/Recover/);
});

test('finds that Raft on disk takes three of six servers for a quorum', async () => {
  const step: typeof raftOnDisk.raftOnDisk.step = (c, s, a) =>
    raftOnDisk.raftOnDisk.step(
      { ...c, quorums: c.quorums.map((quorum) => quorum.slice(0, 3)) },
      s,
      a,
    );
  const binding = {
    ...raftOnDiskBinding({ ...raftOnDisk.raftOnDisk, step }),
    wide: raftOnDiskWide,
  };
  await expect(expectLockstep(binding, { model: 'wide_6' })).rejects.toThrow(
    /The code .*(BecomeLeader|Commit)/,
  );
});
