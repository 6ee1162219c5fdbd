import fs, { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { openDataDirectory } from '../../../../../src/node/server/disk/data-directory.ts';
import { readIdentity } from '../../../../../src/node/server/disk/identity.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockstep-chunks-'));
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  rmSync(folder, { recursive: true });
});

const opened = () => openDataDirectory(folder, { name: 'n1', asked: {}, defaults: {} });
const chunkFiles = (): string[] => readdirSync(folder).filter((file) => file.startsWith('chunk-'));

it('writing a snapshot chunk reports success only after both the file and its directory are fsynced', async () => {
  const data = await opened();
  const steps: string[] = [];
  for (const call of ['fdatasync', 'fsync'] as const)
    vi.spyOn(fs, call).mockImplementation((fd, done) => {
      setImmediate(() => {
        const target = fs.fstatSync(fd).isDirectory() ? 'folder' : 'file';
        steps.push(
          `${call} of the ${target} with ${chunkFiles()} in format ${readIdentity(folder)?.format}`,
        );
        done(null);
      });
    });
  syncBuiltinESMExports();
  expect(
    await new Promise((done) => data.chunks.write('0-a', Buffer.from('x'), done)),
  ).toBeUndefined();
  expect(steps).toEqual([
    'fdatasync of the file with chunk-0-a.new in format 2',
    'fsync of the folder with chunk-0-a in format 2',
  ]);
  await data.close();
});

it('a snapshot chunk file that a crash left half-written is deleted', async () => {
  await (await opened()).close();
  for (const file of ['chunk-0-a', 'chunk-0-b.new']) writeFileSync(join(folder, file), 'x');
  const data = await opened();
  expect([data.chunks.names(), chunkFiles()]).toEqual([['0-a'], ['chunk-0-a']]);
  await data.close();
});

it('removing a chunk succeeds even if it is already gone, and reports any other failure', async () => {
  const data = await opened();
  const removed = (name: string) => new Promise((done) => data.chunks.remove(name, done));
  await new Promise((done) => data.chunks.write('0-a', Buffer.from('x'), done));
  expect([await removed('0-a'), await removed('0-a'), chunkFiles()]).toEqual([
    undefined,
    undefined,
    [],
  ]);
  fs.mkdirSync(join(folder, 'chunk-0-b'));
  expect(await removed('0-b')).toBeInstanceOf(Error);
  await data.close();
});
