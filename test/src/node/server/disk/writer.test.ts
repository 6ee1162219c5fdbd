import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { DurableFile, Writer } from '../../../../../src/node/server/disk/durable-file.ts';
import { Files } from '../../../../../src/node/server/disk/files.ts';
import { realSystem } from '../../../../../src/node/server/disk/system.ts';

let scratch = '';
let opened: DurableFile;
beforeAll(() => {
  scratch = mkdtempSync(join(tmpdir(), 'lockstep-writer-'));
  writeFileSync(join(scratch, 'file'), '');
  opened = new DurableFile(new Files(scratch), 'file');
});
afterAll(() => {
  opened.close();
  rmSync(scratch, { recursive: true, force: true });
});

interface Written {
  /** Whether the write completed synchronously. */
  readonly isAtOnce: boolean;
  readonly error: Error | undefined;
}

function write(writer: Writer, file: DurableFile, bytes: Buffer, at = 0): Promise<Written> {
  return new Promise((resolve) => {
    let hasReturned = false;
    writer.write(file, bytes, at, (error) => resolve({ isAtOnce: !hasReturned, error }));
    hasReturned = true;
  });
}

/** A writer whose clock advances by the current `disk.takes` milliseconds in each write. */
function onDisk(disk: { takes: number }): Writer {
  let time = 0;
  for (const name of ['write', 'writeAtOnce'] as const) {
    const real: (...words: never[]) => void = DurableFile.prototype[name];
    vi.spyOn(opened, name).mockImplementation((...words: unknown[]) => {
      time += disk.takes;
      Reflect.apply(real, opened, words);
    });
  }
  return new Writer(() => time);
}

async function howMany(writer: Writer, count: number): Promise<number> {
  let atOnce = 0;
  for (let n = 0; n < count; n++)
    if ((await write(writer, opened, Buffer.from('some bytes'))).isAtOnce) atOnce += 1;
  return atOnce;
}

it('the disk writer writes synchronously while the disk is fast, and asynchronously while it is slow', async () => {
  const disk = { takes: 0.2 };
  const writer = onDisk(disk);
  expect(await howMany(writer, 50)).toBeGreaterThan(35);
  disk.takes = 40;
  expect(await howMany(writer, 50)).toBeLessThan(5);
  disk.takes = 0.2;
  expect(await howMany(writer, 100)).toBeGreaterThan(50);
});

it("a member of the library checks the log's place synchronously only after a quick write", async () => {
  const disk = { takes: 0.2 };
  const writer = onDisk(disk);
  writer.blocking = 'checks';
  const atOnce = vi.spyOn(opened.place, 'checkAtOnce');
  expect(await howMany(writer, 50)).toBe(0);
  expect(atOnce).toHaveBeenCalledTimes(50);
  disk.takes = 40;
  await howMany(writer, 50);
  expect(atOnce).toHaveBeenCalledTimes(50);
  atOnce.mockRestore();
});

it('the disk writer writes a large buffer asynchronously, even on a fast disk', async () => {
  const writer = onDisk({ takes: 0.2 });
  await howMany(writer, 50);
  const long = Buffer.alloc(2 ** 20, 'long');
  expect(await write(writer, opened, long, 512)).toEqual({ isAtOnce: false, error: undefined });
  expect(readFileSync(join(scratch, 'file')).subarray(512).equals(long)).toBe(true);
  expect(await write(writer, opened, Buffer.from('short'), 2)).toEqual({
    isAtOnce: true,
    error: undefined,
  });
  expect(readFileSync(join(scratch, 'file'), 'latin1').slice(0, 7)).toBe('soshort');
});

it('the disk writer reports errors from both synchronous and asynchronous writes', async () => {
  const writer = onDisk({ takes: 0.2 });
  const fs = { ...realSystem.fs, openSync: (path: string) => realSystem.fs.openSync(path, 'r') };
  const readOnly = new DurableFile(new Files(scratch, { ...realSystem, fs }), 'file');
  const first = await write(writer, readOnly, Buffer.from('x'));
  await howMany(writer, 50);
  const last = await write(writer, readOnly, Buffer.from('x'));
  readOnly.close();
  expect([first, last]).toMatchObject([
    { isAtOnce: false, error: { code: 'EBADF' } },
    { isAtOnce: true, error: { code: 'EBADF' } },
  ]);
});
