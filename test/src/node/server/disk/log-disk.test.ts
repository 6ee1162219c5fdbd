import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  cpSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Files } from '../../../../../src/node/server/disk/files.ts';
import { LogDisk } from '../../../../../src/node/server/disk/log-disk.ts';
import {
  BLOCK,
  encodeRecord,
  type FileContents,
  type Kind,
  readRecords,
  seedOf,
} from '../../../../../src/node/server/disk/records.ts';
import { realSystem } from '../../../../../src/node/server/disk/system.ts';
import type { Change } from '../../../../../src/node/server/world/world.ts';

const STORE = 'a store';
/** So small that a few writes fill a file. */
const SIZE = 8 * BLOCK;

let scratch = '';
beforeAll(() => {
  scratch = mkdtempSync(join(tmpdir(), 'lockstep-disk-'));
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const write = (disk: LogDisk, changes: readonly Change[]): Promise<void> =>
  new Promise((resolve, reject) =>
    disk.write(changes, (error) => (error === undefined ? resolve() : reject(error))),
  );

const UNFINISHED = 'base-1000000.new';

/** The stored values, by key. */
type Content = Readonly<Record<string, string>>;

const after = (before: Content, changes: readonly Change[]): Content => {
  const result = { ...before };
  for (const { key, value } of changes) {
    const name = `${key.group} ${key.part} ${key.index}`;
    if (value === undefined) delete result[name];
    else result[name] = value;
  }
  return result;
};

/** Reads a directory as a starting server does. */
async function contentOf(folder: string): Promise<Content> {
  const disk = new LogDisk(new Files(folder), STORE, SIZE);
  try {
    return Object.fromEntries(
      disk.read().map(([{ group, part, index }, value]) => [`${group} ${part} ${index}`, value]),
    );
  } finally {
    await disk.closed();
  }
}

/**
 * Performs the writes in a new directory, adds an unfinished file, and returns the directory. With
 * `isKilled`, the end of the log is not marked.
 */
async function writtenTo(
  writes: readonly (readonly Change[])[],
  isKilled = false,
): Promise<string> {
  const folder = mkdtempSync(join(scratch, 'd'));
  const disk = new LogDisk(new Files(folder), STORE, SIZE);
  await disk.begin();
  const mark = readFileSync(join(folder, 'mark'));
  disk.read();
  for (const changes of writes) await write(disk, changes);
  await disk.closed();
  if (isKilled) writeFileSync(join(folder, 'mark'), mark);
  writeFileSync(join(folder, UNFINISHED), 'x');
  return folder;
}

function recordsOf(path: string): FileContents {
  const fd = openSync(path, 'r');
  try {
    return readRecords(
      realSystem.fs,
      fd,
      statSync(path).size,
      seedOf(STORE, basename(path)),
      () => {},
    );
  } finally {
    closeSync(fd);
  }
}

/** The newest log file with changes, and the offsets of its last record. */
function lastRecord(folder: string): {
  readonly path: string;
  readonly last: number;
  readonly end: number;
} {
  const names = readdirSync(folder).filter((name) => /^log-\d+$/.test(name));
  const paths = names
    .sort((a, b) => Number(b.slice(4)) - Number(a.slice(4)))
    .map((name) => join(folder, name));
  const found = paths.map((path) => ({ path, ...recordsOf(path) })).find(({ count }) => count > 1);
  if (found === undefined) throw new Error('nothing was written');
  return found;
}

const change: fc.Arbitrary<Change> = fc.record({
  key: fc.record({
    group: fc.nat(2),
    part: fc.constantFrom('meta', 'log', 'machine', 'snapshot'),
    index: fc.nat(5),
  }),
  value: fc.option(
    fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.nat(2 * BLOCK).map((n) => 'é'.repeat(n)),
    ),
    { nil: undefined },
  ),
});
const write1 = fc.array(change, { minLength: 1, maxLength: 4 });

describe('the disk of a server', () => {
  it('all writes are read back after a restart, even across many log files', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(write1, { minLength: 1, maxLength: 25 }), async (writes) => {
        const folder = await writtenTo(writes);
        const expected = writes.reduce(after, {});
        expect(await contentOf(folder)).toEqual(expected);
        expect(readdirSync(folder)).not.toContain(UNFINISHED);
        expect(await contentOf(folder)).toEqual(expected);
      }),
      { numRuns: 15 },
    );
  });

  it('a torn write is recovered either completely or not at all', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(write1, { minLength: 2, maxLength: 12 }),
        fc.infiniteStream(fc.nat(2)),
        async (writes, fates) => {
          const folder = await writtenTo(writes, true);
          const { path, last, end } = lastRecord(folder);
          const bytes = readFileSync(path);
          for (let at = last; at < end; at += BLOCK) {
            const fate = fates.next().value;
            if (fate === 0) bytes.fill(0, at, at + BLOCK);
            // A block that was written in part.
            if (fate === 1) bytes.fill(0, at + 512, at + BLOCK);
          }
          writeFileSync(path, bytes);
          const before = writes.slice(0, -1).reduce(after, {});
          expect([before, after(before, writes.at(-1) ?? [])]).toContainEqual(
            await contentOf(folder),
          );
          // The bytes after the last record are zeroed, so that they are never mistaken for a
          // record.
          expect(
            readFileSync(path)
              .subarray(recordsOf(path).end)
              .every((byte) => byte === 0),
          ).toBe(true);
        },
      ),
      { numRuns: 25 },
    );
  });

  it('after damage to any file, a cleanly closed directory either loads completely or is refused', async () => {
    const writes = Array.from({ length: 14 }, (_, n): readonly Change[] => [
      { key: { group: 0, part: 'log', index: n }, value: `${n}`.repeat(3000) },
    ]);
    const folder = await writtenTo(writes.slice(0, 9));
    const older = mkdtempSync(join(scratch, 'o'));
    cpSync(folder, older, { recursive: true });
    const disk = new LogDisk(new Files(folder), STORE, SIZE);
    disk.read();
    for (const changes of writes.slice(9)) await write(disk, changes);
    await disk.closed();
    const expected = writes.reduce(after, {});
    const names = readdirSync(folder).filter((name) => name !== UNFINISHED);
    expect(names.length).toBeGreaterThan(3);
    const refusals = new Map<string, number>();
    const damage = fc.constantFrom('cut', 'flipped', 'zeroed', 'swapped', 'old');
    const place = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
    await fc.assert(
      fc.asyncProperty(
        damage,
        fc.constantFrom(...names),
        fc.constantFrom(...names),
        place,
        // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
        async (how, name, other, where) => {
          const copy = mkdtempSync(join(scratch, 'r'));
          cpSync(folder, copy, { recursive: true });
          const bytes = readFileSync(join(folder, name));
          const at = Math.floor(where * statSync(join(folder, name)).size);
          if (how === 'old' && !readdirSync(older).includes(name)) return;
          if (how === 'flipped') bytes[at] = (bytes[at] ?? 0) ^ 16;
          if (how === 'zeroed')
            bytes.fill(0, at - (at % BLOCK), Math.min(at + 3 * BLOCK, bytes.length));
          if (how === 'cut') writeFileSync(join(copy, name), bytes.subarray(0, at));
          else if (how === 'old') cpSync(join(older, name), join(copy, name));
          else
            writeFileSync(
              join(copy, name),
              how === 'swapped' ? readFileSync(join(folder, other)) : bytes,
            );
          if (how === 'swapped') writeFileSync(join(copy, other), bytes);
          const content = await contentOf(copy).catch((error: Error) => error.message);
          if (typeof content === 'string') refusals.set(how, (refusals.get(how) ?? 0) + 1);
          else expect(content).toEqual(expected);
        },
      ),
      { numRuns: 150, seed: 24 },
    );
    expect([...refusals.keys()].sort()).toEqual(['cut', 'flipped', 'old', 'swapped', 'zeroed']);
  });

  it('a damaged log file is refused and left unmodified', async () => {
    const put = (index: number): Change => ({
      key: { group: 0, part: 'log', index },
      value: 'x'.repeat(9000),
    });
    const folder = await writtenTo([[put(1)], [put(2)]]);
    const { path, last } = lastRecord(folder);
    const bytes = readFileSync(path);
    bytes[last] = (bytes[last] ?? 0) ^ 16;
    writeFileSync(path, bytes);
    await expect(contentOf(folder)).rejects.toThrow(
      'log-1 has lost its end: it has 2 records, but had at least 3',
    );
    expect(readFileSync(path).equals(bytes)).toBe(true);
  });

  it('a directory with a missing or truncated file is reported as damaged', async () => {
    const writes = Array.from({ length: 12 }, (_, n): readonly Change[] => [
      { key: { group: 0, part: 'log', index: n }, value: 'x'.repeat(9000) },
    ]);
    const folder = await writtenTo(writes);
    const { path: current } = lastRecord(folder);
    const numberOf = (name: string): number => Number(/-(\d+)$/.exec(name)?.[1] ?? 0);
    const bases = readdirSync(folder).filter((name) => /^base-\d+$/.test(name));
    const base = Math.max(0, ...bases.map(numberOf));
    // Skips the log files that a base has replaced, and a preallocated file, because they are not
    // needed.
    const logs = readdirSync(folder).filter(
      (name) =>
        /^log-\d+$/.test(name) && numberOf(name) > base && numberOf(name) <= numberOf(current),
    );
    const names = [...bases.filter((name) => numberOf(name) === base), ...logs, 'mark'];
    expect(names.length).toBeGreaterThan(1);
    for (const name of names) {
      const copy = mkdtempSync(join(scratch, 'm'));
      cpSync(folder, copy, { recursive: true });
      rmSync(join(copy, name));
      await expect(contentOf(copy)).rejects.toThrow(/damaged: (log-\d+|base-\d+|mark) /);
      cpSync(folder, copy, { recursive: true });
      truncateSync(join(copy, name), BLOCK - 1);
      await expect(contentOf(copy)).rejects.toThrow('damaged');
    }
  });

  it('an acknowledged write survives when the process is killed', async () => {
    const folder = mkdtempSync(join(scratch, 'k'));
    const child = spawn(process.execPath, [
      '--import',
      'tsx',
      fileURLToPath(new URL('./writer.ts', import.meta.url)),
      folder,
    ]);
    let said = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      said += text;
      if (said.split('\n').length > 100) child.kill('SIGKILL');
    });
    const [, signal] = await once(child, 'close');
    expect(signal).toBe('SIGKILL');
    const last = Number(said.trimEnd().split('\n').at(-1));
    const written = Math.max(...Object.values(await contentOf(folder)).map(Number));
    expect([last, last + 1]).toContain(written);
  });

  it('opening the log drops an unreadable last record, but reports damage if an earlier record is unreadable', async () => {
    const put = (index: number): Change => ({
      key: { group: 0, part: 'log', index },
      value: `${index}`,
    });
    const file = (
      name: string,
      records: readonly (readonly [Kind, readonly Change[]])[],
    ): Buffer => {
      const bytes = records.map(([kind, changes], n) =>
        encodeRecord(seedOf(STORE, name), n, kind, changes),
      );
      return Buffer.concat([...bytes, Buffer.alloc(SIZE - bytes.length * BLOCK)]);
    };
    // The files of a server that was killed before it compacted its first log file.
    const first = file('log-1', [
      ['begin', []],
      ['changes', [put(1)]],
      ['changes', [put(2)]],
      ['end', []],
    ]);
    const second = file('log-2', [
      ['begin', []],
      ['changes', [put(3)]],
      ['changes', [put(4)]],
    ]);
    /** Zeroes one block, then returns the number of values read, or the error. */
    const without = async (name: string, block: number): Promise<number | string> => {
      const folder = mkdtempSync(join(scratch, 'l'));
      for (const [n, bytes] of [first, second].entries()) {
        const left = Buffer.from(bytes);
        if (name === `log-${n + 1}`) left.fill(0, block * BLOCK, (block + 1) * BLOCK);
        writeFileSync(join(folder, `log-${n + 1}`), left);
      }
      return contentOf(folder).then(
        (content) => Object.keys(content).length,
        (error: Error) => error.message.replace(/^.* is damaged: /, ''),
      );
    };
    expect(await without('log-2', 4)).toBe(4);
    expect(await without('log-2', 2)).toBe(3);
    expect(await without('log-2', 1)).toBe(
      'a record of log-2 cannot be read, but later ones exist',
    );
    expect(await without('log-2', 0)).toBe(
      'a record of log-2 cannot be read, but later ones exist',
    );
    expect(await without('log-1', 3)).toBe('log-1 has lost its end');
    expect(await without('log-1', 2)).toBe(
      'a record of log-1 cannot be read, but later ones exist',
    );
  });

  it('the disk layer does not keep written values in memory', async () => {
    setFlagsFromString('--expose-gc');
    const collect: () => void = runInNewContext('gc');
    const used = (): number => {
      collect();
      return process.memoryUsage().heapUsed;
    };
    const folder = mkdtempSync(join(scratch, 'v'));
    const disk = new LogDisk(new Files(folder), STORE, SIZE);
    await disk.begin();
    disk.read();
    const before = used();
    for (let index = 0; index < 32; index++)
      await write(disk, [
        { key: { group: 0, part: 'log', index }, value: `${index}`.repeat(2 ** 19) },
      ]);
    await disk.closed();
    expect(used() - before).toBeLessThan(2 ** 23);
    // Keeps `disk` alive until after the measurement.
    disk.close();
    expect(Object.keys(await contentOf(folder))).toHaveLength(32);
  });

  it('compaction fails on a corrupted record instead of giving it a new checksum', async () => {
    const folder = mkdtempSync(join(scratch, 'b'));
    const disk = new LogDisk(new Files(folder), STORE, SIZE);
    await disk.begin();
    disk.read();
    const put = (index: number): Promise<void> =>
      write(disk, [{ key: { group: 0, part: 'log', index }, value: 'x'.repeat(3000) }]);
    await put(1);
    const bytes = readFileSync(join(folder, 'log-1'));
    bytes[BLOCK + 100] = (bytes[BLOCK + 100] ?? 0) ^ 16;
    writeFileSync(join(folder, 'log-1'), bytes);
    // Compaction runs in the background, so the writes must yield to it.
    const writes = async (): Promise<void> => {
      for (let index = 2; ; index++) {
        await put(index);
        await new Promise(setImmediate);
      }
    };
    await expect(writes()).rejects.toThrow(
      'a record of log-1 has changed on the disk since it was written',
    );
    await disk.closed();
    expect(readdirSync(folder)).not.toContain('base-1');
  });

  it('starting a disk write while another is in progress throws, and only the first write is stored', async () => {
    const folder = mkdtempSync(join(scratch, 'd'));
    const disk = new LogDisk(new Files(folder), STORE, SIZE);
    await disk.begin();
    disk.read();
    const change = (value: string): readonly Change[] => [
      { key: { group: 0, part: 'meta', index: 0 }, value },
    ];
    const first = write(disk, change('first'));
    // The first write is always asynchronous, because the disk's speed is still unknown.
    expect(() => disk.write(change('second'), () => {})).toThrow(
      'assertion failed: two writes at once',
    );
    await first;
    await disk.closed();
    expect(await contentOf(folder)).toEqual({ '0 meta 0': 'first' });
  });

  it('a write-ahead log file is reported as damaged if it was written under the id of another data directory', async () => {
    const folder = await writtenTo([[{ key: { group: 0, part: 'meta', index: 0 }, value: '1' }]]);
    expect(() => new LogDisk(new Files(folder), 'another store', SIZE).read()).toThrow(
      'damaged: log-1 cannot be read',
    );
  });
});
