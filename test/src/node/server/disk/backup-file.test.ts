import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { replaceBackup } from '../../../../../src/node/server/disk/backup-file.ts';

let folder = '';
let path = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockstep-backup-'));
  path = join(folder, 'backup');
});
afterEach(() => rmSync(folder, { recursive: true }));

const writing = (text: string) => (draft: string) => writeFile(draft, text, { flag: 'r+' });
const killed = () => new Promise(() => {});
const leaveDraft = (file: string) =>
  new Promise((created) =>
    replaceBackup(file, (draft) => Promise.resolve(draft).then(created).then(killed)),
  );

it.each(['before', 'after'])(
  'a backup that is overtaken %s its write reads the state again',
  async (moment) => {
    let state = 'old';
    const overtake = async (): Promise<void> => {
      if (state === 'new') return;
      state = 'new';
      await replaceBackup(path, writing(state));
    };
    await replaceBackup(path, async (draft) => {
      const write = writing(state);
      if (moment === 'before') await overtake();
      await write(draft);
      await overtake();
    });
    expect(readFileSync(path, 'utf8')).toBe('new');
    expect(readdirSync(folder)).toEqual(['backup']);
  },
);

it('a backup does not publish the half-written draft of a later one', async () => {
  await replaceBackup(path, async (draft) => {
    await writing('whole')(draft);
    await new Promise((written) =>
      replaceBackup(path, (later) => writing('half')(later).then(written).then(killed)),
    );
  });
  expect(readFileSync(path, 'utf8')).toBe('whole');
});

it('a backup that is always overtaken gives up', async () => {
  await expect(replaceBackup(path, async (draft) => rmSync(draft))).rejects.toThrow(
    'overtaken this one 100 times',
  );
});

it('a backup leaves the draft of another path alone, which may have the longest name', async () => {
  await leaveDraft(join(folder, 'x'.repeat(255)));
  await replaceBackup(path, writing('whole'));
  expect(readdirSync(folder)).toHaveLength(2);
});

it.each([
  ['ENOSPC', 0],
  ['ETIMEDOUT', 1],
])('a backup that fails with %s leaves %i earlier drafts', async (code, count) => {
  await leaveDraft(path);
  await expect(
    replaceBackup(path, () => Promise.reject(Object.assign(new Error(code), { code }))),
  ).rejects.toThrow(code);
  expect(readdirSync(folder)).toHaveLength(count);
});

const modeOf = (file: string): string => (statSync(file).mode & 0o777).toString(8);

it.each([
  [undefined, '600'],
  ['600', '600'],
  ['640', '600'],
  ['666', '600'],
  ['440', '400'],
])('after a file of mode %s, a backup has mode %s, and its draft is private', async (old, mode) => {
  if (old !== undefined) {
    writeFileSync(path, 'old');
    chmodSync(path, old);
  }
  const ofDraft = await replaceBackup(path, async (draft) => modeOf(draft));
  expect([ofDraft, modeOf(path)]).toEqual(['600', mode]);
});

it('a backup replaces the file that its links lead to, and keeps the links', async () => {
  mkdirSync(join(folder, 'volume'));
  const file = join(folder, 'volume', 'file');
  writeFileSync(file, 'old');
  symlinkSync('volume/file', join(folder, 'middle'));
  symlinkSync('middle', path);
  await replaceBackup(path, writing('new'));
  expect([readFileSync(file, 'utf8'), modeOf(file)]).toEqual(['new', '600']);
  for (const link of [path, join(folder, 'middle')])
    expect(lstatSync(link).isSymbolicLink()).toBe(true);
});

it.each([
  ['a broken link', 'is a link to a missing file', () => symlinkSync('nowhere', path)],
  ['a link to a folder', 'is not a regular file', () => symlinkSync('.', path)],
  ['a pipe', 'is not a regular file', () => execFileSync('mkfifo', [path])],
])('a backup refuses to replace %s', async (_, message, make) => {
  make();
  await expect(replaceBackup(path, writing('new'))).rejects.toThrow(message);
  expect([readdirSync(folder), lstatSync(path).isFile()]).toEqual([['backup'], false]);
});

it.each(['server.json', 'log-1'])("a backup refuses to replace a server's %s", async (name) => {
  for (const file of ['server.json', 'log-1', 'backup']) writeFileSync(join(folder, file), 'data');
  await expect(replaceBackup(join(folder, name), writing('new'))).rejects.toThrow("server's data");
  expect(readFileSync(join(folder, name), 'utf8')).toBe('data');
  await replaceBackup(path, writing('new'));
});
