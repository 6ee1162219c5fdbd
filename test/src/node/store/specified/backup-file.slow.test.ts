/**
 * Damages the files that the real writers produce, and compares the real readers with
 * spec/store/BackupFile.tla.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { contents } from '../../../../../conformance/clusters/backup/file.ts';
import { liveBinding } from '../../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../../conformance/workflows/vitest/index.ts';
import { readSnapshotFile, snapshotLines } from '../../../../../src/node/library/snapshot-file.ts';
import { StoreError } from '../../../../../src/node/server/disk/identity.ts';
import { BackupError, backupOf, readBackup } from '../../../../../src/node/store/backup/backup.ts';
import { handlersFor } from '../../../../handlers.ts';

type Action =
  | { readonly type: 'Cut' | 'Remove'; readonly n: number }
  | { readonly type: 'Insert'; readonly n: number; readonly line: string };

interface Copy {
  file: readonly string[];
  faults: number;
}

const MAX_FAULTS = 2;
const WRITTEN = ['header', 'a', 'b', 'end'];
const folder = mkdtempSync(join(tmpdir(), 'lockstep-backup-file-'));
const path = join(folder, 'backup');

afterAll(() => rmSync(folder, { recursive: true }));

/** Returns `undefined` if the file has no such position. */
function damaged(file: readonly string[], action: Action): readonly string[] | undefined {
  const at = action.n - 1;
  if (action.type === 'Insert')
    return at <= file.length ? file.toSpliced(at, 0, action.line) : undefined;
  return at < file.length ? file.toSpliced(at, action.type === 'Cut' ? file.length : 1) : undefined;
}

/**
 * Tells for each damaged copy of the file at `path` whether `read` accepts it. This keeps I/O out
 * of the binding, which repeats its actions.
 */
async function verdictsOf(read: () => Promise<unknown>): Promise<ReadonlyMap<string, boolean>> {
  const [header = '', a, b, end = ''] = readFileSync(path, 'utf8').split(/(?<=\n)/);
  const lines = new Map(
    Object.entries({
      header,
      a,
      b,
      end,
      'other header': header.replace('monday', 'friday'),
      torn: end.slice(0, 20),
    }),
  );
  const actions = [1, 2, 3, 4, 5, 6].flatMap((n): Action[] => [
    { type: 'Cut', n },
    { type: 'Remove', n },
    ...[...lines.keys()].map((line) => ({ type: 'Insert', n, line }) as const),
  ]);
  const copies = (file: readonly string[]) => [
    file,
    ...actions.map((action) => damaged(file, action) ?? file),
  ];
  const verdicts = new Map<string, boolean>();
  for (const file of copies(WRITTEN).flatMap(copies)) {
    if (verdicts.has(file.join())) continue;
    writeFileSync(path, file.map((line) => lines.get(line)).join(''));
    try {
      await read();
      verdicts.set(file.join(), true);
    } catch (error) {
      if (!(error instanceof BackupError || error instanceof StoreError)) throw error;
      verdicts.set(file.join(), false);
    }
  }
  return verdicts;
}

async function compare(source: string, read: () => Promise<unknown>): Promise<unknown> {
  const verdicts = await verdictsOf(read);
  return expectLockstep(
    liveBinding<Copy, Action, object>({
      spec: 'spec/store/MCBackupFile.tla',
      source,
      create: () => ({ file: WRITTEN, faults: 0 }),
      handlers: handlersFor<Copy, Action>(['Cut', 'Remove', 'Insert'], (copy, action) => {
        const file = copy.faults < MAX_FAULTS ? damaged(copy.file, action) : undefined;
        if (file !== undefined) Object.assign(copy, { file, faults: copy.faults + 1 });
      }),
      read: (copy) => ({
        ...copy,
        accepted: verdicts.get(copy.file.join()) ?? expect.fail('this copy was not read'),
      }),
    }),
  );
}

it('after any two faults, a backup of the store is accepted only if it is whole', async () => {
  const rows = ['a', 'b'].map((key) => ({ key, value: key }));
  writeFileSync(
    path,
    Buffer.concat([...backupOf({ keys: 2, protocol: 'raft', groups: 1, time: 'monday' }, rows)]),
  );
  const ignore = (): void => {};
  const read = () => readBackup(contents(path, ignore), ignore);
  expect(await compare('src/node/store/backup/backup.ts#readBackup', read)).toMatchObject({
    proved: true,
  });
});

it('after any two faults, a file from exportSnapshot is accepted only if it is whole', async () => {
  writeFileSync(
    path,
    Buffer.concat([...snapshotLines({ cluster: 'monday', time: 1 }, ['a', 'b'])]),
  );
  const read = () => readSnapshotFile(path, { add: () => true, finish: () => 'state' });
  expect(await compare('src/node/library/snapshot-file.ts#readSnapshotFile', read)).toMatchObject({
    proved: true,
  });
});
