import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openDataDirectory } from '../../../../../src/node/server/disk/data-directory.ts';
import { Folder } from '../../../../conformance/cli/support.ts';

function folderWith(files: Readonly<Record<string, string>>): Folder {
  const folder = new Folder();
  folder.write(files);
  onTestFinished(() => folder.remove());
  return folder;
}

it('a new server refuses a data directory that has a leftover write-ahead log file but no server.json', async () => {
  const open = (files: Readonly<Record<string, string>>): ReturnType<typeof openDataDirectory> =>
    openDataDirectory(folderWith(files).path, { name: 'n1', asked: {}, defaults: {} });
  const store = await open({ log: 'starting', 'n1.pid': '1' });
  expect(store.identity.name).toBe('n1');
  await store.close();
  await expect(open({ log: '', 'log-1': '' })).rejects.toThrow(
    'no server.json (it contains "log-1")',
  );
});

it('the check for unexpected files in a data directory ignores files that the process’s stdout or stderr is redirected to', () => {
  const folder = folderWith({ 'notes.txt': '', 'n1.log': 'earlier' });
  const out = openSync(join(folder.path, 'ready.json'), 'w');
  const err = openSync(join(folder.path, 'messages'), 'w');
  const module = JSON.stringify(
    new URL('../../../../../src/node/server/disk/foreign-files.ts', import.meta.url),
  );
  const program = `import(${module}).then((m) => console.log(m.foreignFiles(process.argv[1]).join()))`;
  spawnSync(process.execPath, ['--import', 'tsx', '-e', program, folder.path], {
    stdio: ['ignore', out, err],
  });
  for (const fd of [out, err]) closeSync(fd);
  expect(folder.read('ready.json')).toBe('notes.txt\n');
});
