import {
  cpSync,
  readdirSync,
  readFileSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ResultCache } from '../../../conformance/support/cache.ts';
import { changeTime, inputsOf } from '../../../conformance/support/inputs.ts';
import { Folder } from '../cli/support.ts';

let folder: Folder;
let notes: string[];
const open = (cwd = folder.path) => new ResultCache(cwd, 'cache', (why) => notes.push(why));
const files = () =>
  readdirSync(join(folder.path, 'cache')).map((name) => join(folder.path, 'cache', name));

beforeEach(() => {
  folder = new Folder();
  notes = [];
});
afterEach(() => folder.remove());

it('finds a result only under the same options and inputs', () => {
  const result = { counts: new Map([['Take', 3]]), text: 'two\nlines $& \u0001' };
  open().entry('a', inputsOf(folder.path, 1)).keep(result);
  expect(open().entry('a', inputsOf(folder.path, 1)).found).toEqual({ ...result, cached: true });
  expect(open().entry('b', inputsOf(folder.path, 1)).found).toBeUndefined();
  expect(open().entry('a', inputsOf(folder.path, 2)).found).toBeUndefined();
});

it('stores nothing if an input is in doubt, and gives the reason once', () => {
  const cache = open();
  for (const name of ['a', 'b'])
    cache.entry(name, inputsOf(folder.path, 1), 'it reads a file').keep({});
  expect([notes, folder.list()]).toEqual([['it reads a file'], []]);
});

it('stores nothing if a file was edited during the run, even if the edit was undone', async () => {
  const file = join(folder.path, 'code.ts');
  writeFileSync(file, 'one');
  const entry = open().entry('a', inputsOf(folder.path, 'one', [file]));
  const before = changeTime(file);
  await expect.poll(() => writeFileSync(file, 'one') ?? changeTime(file)).not.toBe(before);
  entry.keep({});
  expect([notes, folder.list()]).toEqual([[`${file} changed during the run`], ['code.ts']]);
});

it.each<[string, (file: string, other: string) => void]>([
  ['is empty', (file) => truncateSync(file, 0)],
  ['is cut short', (file) => truncateSync(file, 70)],
  [
    'has another value',
    (file) => writeFileSync(file, readFileSync(file, 'utf8').replace('"n":1', '"n":2')),
  ],
  ['is a copy of another entry', (file, other) => cpSync(other, file)],
])('ignores and then replaces an entry that %s', (_, damage) => {
  open().entry('a').keep({ n: 1 });
  const [file = ''] = files();
  open().entry('b').keep({ n: 3 });
  damage(file, files().find((one) => one !== file) ?? '');
  expect(open().entry('a').found).toBeUndefined();
  open().entry('a').keep({ n: 1 });
  expect(open().entry('a').found).toEqual({ n: 1, cached: true });
});

it('moves the paths in a result along with the project', () => {
  const here = join(folder.path, 'here');
  const there = join(folder.path, '$& "there"');
  const entry = (cwd: string) =>
    open(cwd).entry(join(cwd, 'A.cfg'), inputsOf(cwd, join(cwd, 'A.tla')));
  entry(here).keep({ file: join(here, 'A.tla') });
  cpSync(here, there, { recursive: true });
  expect(entry(there).found).toEqual({ file: join(there, 'A.tla'), cached: true });
});

it('deletes the entries that were used longest ago, and no other files', () => {
  const names = ['a', 'b', 'c'];
  for (const name of names) open().entry(name).keep({});
  folder.write({ 'cache/notes.txt': 'x'.repeat(100_000) });
  for (const file of files()) utimesSync(file, 1, 1);
  expect(open().entry('b').found).toBeDefined();
  open().prune(20_000);
  expect(names.filter((name) => open().entry(name).found)).toEqual(['b']);
  expect(files()).toHaveLength(2);
});

it('goes on with a note if the folder cannot be written', () => {
  folder.write({ cache: 'a file' });
  open().entry('a').keep({});
  open().prune();
  expect(notes).toEqual([expect.stringContaining('cannot be written')]);
});
