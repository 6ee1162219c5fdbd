import {
  chmodSync,
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  type DataDirectory,
  openDataDirectory,
} from '../../../../../src/node/server/disk/data-directory.ts';
import { realSystem } from '../../../../../src/node/server/disk/system.ts';
import { openTraceFile } from '../../../../../src/node/server/disk/trace-file.ts';

let scratch = '';
let folder = '';
beforeEach(() => {
  scratch = mkdtempSync(join(tmpdir(), 'lockstep-data-'));
  folder = join(scratch, 'parent', 'data');
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(scratch, { recursive: true });
});

const opened = () => openDataDirectory(folder, { name: 'n1', asked: {}, defaults: {} });
const modeOf = (path: string): string => (statSync(path).mode & 0o777).toString(8);

/** Returns the error's message, and whether the write ended before the call returned. */
function write({ disk }: DataDirectory, value: string): Promise<[string | undefined, boolean]> {
  let isAtOnce = true;
  return new Promise((resolve) => {
    disk.write([{ key: { group: 0, part: 'meta', index: 0 }, value }], (error) =>
      resolve([error?.message, isAtOnce]),
    );
    isAtOnce = false;
  });
}

describe.each([
  ['blocking', 'x', 'writes', true],
  ['briefly blocking', 'x', 'checks', false],
  ['fully asynchronous', 'x', 'nothing', false],
  ['long', 'x'.repeat(100_000), 'writes', false],
] as const)('a %s write', (_, value, blocking, isAtOnce) => {
  const log = (): string => join(folder, 'log-1');
  const replace = (path: string): void => {
    renameSync(path, `${path}.old`);
    cpSync(`${path}.old`, path, { recursive: true, filter: (from) => !from.endsWith('/lock') });
  };

  it.each([
    ['the log is deleted', () => rmSync(log())],
    ['the log is renamed', () => renameSync(log(), `${log()}.old`)],
    ['the log is replaced by its copy', () => replace(log())],
    ['the folder is deleted', () => rmSync(folder, { recursive: true })],
    ['the folder is moved', () => renameSync(folder, `${folder}.old`)],
    ['the folder is replaced by its copy', () => replace(folder)],
  ])('fails after %s', async (_, lose) => {
    // The disk seems fast, so that the writer blocks if it may.
    const now = vi.spyOn(realSystem, 'now').mockReturnValue(0);
    const data = await opened();
    data.disk.blockOnlyIn(blocking);
    data.disk.read();
    await expect.poll(() => readdirSync(folder)).toContain('log-2');
    for (let n = 0; n < 10; n++) {
      // The data directory's timestamp must really be old when the disk begins to trust it.
      if (n === 5) now.mockReturnValue(await sleep(30, 30));
      expect((await write(data, value))[0]).toBeUndefined();
    }
    lose();
    expect(await write(data, value)).toEqual([
      `${log()} was deleted, moved or replaced while the server was running`,
      isAtOnce,
    ]);
    await data.close();
  });

  it.each([
    ['an older copy', (older: Buffer) => older],
    ['nothing', () => ''],
  ])('fails after the log is overwritten with %s', async (_, contents) => {
    vi.spyOn(realSystem, 'now').mockReturnValue(0);
    const data = await opened();
    data.disk.blockOnlyIn(blocking);
    data.disk.read();
    for (let n = 0; n < 10; n++) await write(data, value);
    const older = readFileSync(log());
    expect((await write(data, value))[0]).toBeUndefined();
    writeFileSync(log(), contents(older));
    expect(await write(data, value)).toEqual([
      `${log()} was overwritten while the server was running`,
      isAtOnce,
    ]);
    await data.close();
  });
});

it('a new data directory, its files and a trace log are private', async () => {
  const data = await opened();
  data.disk.read();
  data.join();
  while (!readdirSync(folder).includes('base-1')) await write(data, 'x'.repeat(2 ** 20));
  await new Promise((done) => data.chunks.write('0-a', Buffer.from('x'), done));
  await data.close();
  await (await openTraceFile(join(folder, 'trace'), () => {})).close();
  const names = readdirSync(folder);
  expect(names).toEqual(expect.arrayContaining(['server.json', 'mark', 'log-2', 'chunk-0-a']));
  expect(names.filter((name) => modeOf(join(folder, name)) !== '600')).toEqual([]);
  expect([modeOf(folder), modeOf(join(scratch, 'parent'))]).toEqual(['700', '700']);
});

it('a data directory that others may read still opens, and keeps its mode', async () => {
  const first = await opened();
  first.disk.read();
  first.join();
  await write(first, 'kept');
  await first.close();
  chmodSync(folder, 0o755);
  for (const name of readdirSync(folder)) chmodSync(join(folder, name), 0o644);
  const second = await opened();
  expect(second.disk.read().map(([, value]) => value)).toEqual(['kept']);
  await second.close();
  expect(modeOf(folder)).toBe('755');
});
