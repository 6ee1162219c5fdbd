/**
 * Runs the server's real log on a simulated file system, crashes it at every system call, and
 * validates all steps.
 */
import { crc32 } from 'node:zlib';
import { expect, it } from 'vitest';
import { Files } from '../../../../../src/node/server/disk/files.ts';
import { StoreError } from '../../../../../src/node/server/disk/identity.ts';
import { LogDisk } from '../../../../../src/node/server/disk/log-disk.ts';
import { BLOCK } from '../../../../../src/node/server/disk/records.ts';
import type { SimulatedDirectory } from '../../../../../src/node/server/simulation/directory.ts';
import {
  DIRECTORY,
  type FileCall,
  SimulatedFileSystem,
} from '../../../../../src/node/server/simulation/file-system.ts';
import type { Change } from '../../../../../src/node/server/world/world.ts';
import { type Random, randomOf } from '../../../../../src/replica/random.ts';
import { SEED } from '../../../../seed.ts';
import {
  afterPowerFailure,
  filesOf,
  folderOf,
  type Image,
  imageNow,
  imageOf,
} from './directory-images.ts';
import {
  ABSENT,
  afterDamage,
  KEEP,
  KEYS,
  numberOf,
  STORE,
  textOf,
  viewOf,
} from './log-folder-view.ts';
import { expectValid, type Line } from './validate.ts';

/** A log has room for two blocks between its first and its last record. */
const SIZE = 4 * BLOCK;

/**
 * The life of one process. `settle` waits for the background work, and `fail` makes the next write
 * fail.
 */
type Script = readonly (readonly number[] | 'settle' | 'fail')[];

interface Step {
  readonly line: Line;
  readonly image: Image;
}

function changesOf(change: readonly number[]): readonly Change[] {
  return change.flatMap((value, k) =>
    value === KEEP
      ? []
      : [
          {
            key: { group: 0, part: 'log', index: k + 1 },
            value: value === ABSENT ? undefined : textOf(value),
          },
        ],
  );
}

/** A process on a directory. The test ends its asynchronous calls in any order. */
class Process {
  /** Whether writes to logs reach only the cache, and report an error. */
  isFailing = false;
  readonly disk: LogDisk;
  private readonly folder: SimulatedDirectory;
  private readonly changed: () => void;
  private readonly pending: (() => void)[] = [];
  private readonly timers: Set<() => void> = new Set();

  constructor(image: Image, changed: () => void) {
    [this.folder, this.changed] = [folderOf(image), changed];
    const fs = new SimulatedFileSystem(this.folder, (call) => this.schedule(call));
    const after = (milliseconds: number, f: () => void) => {
      if (milliseconds === 0) this.pending.push(f);
      else this.timers.add(f);
      return () => void this.timers.delete(f);
    };
    const system = { fs, after, now: () => 0, syncsWrites: true };
    this.disk = new LogDisk(new Files(DIRECTORY, system), STORE, SIZE);
  }

  get image(): Image {
    return imageNow(this.folder);
  }

  /** Ends pending calls in a random order, until `work` is done or none is left. */
  async drive(random: Random, work?: Promise<unknown>): Promise<void> {
    const { pending, timers } = this;
    const turn = (): Promise<boolean> => new Promise((resolve) => setImmediate(resolve, false));
    const ends = work === undefined ? [] : [work.then(() => true)];
    while (!(await Promise.race([...ends, turn()]))) {
      if (pending.length === 0)
        return expect(work, 'the code waits, but no system call is under way').toBeUndefined();
      if (random.chance(0.2)) for (const f of [...timers]) if (timers.delete(f)) f();
      pending.splice(random.below(pending.length), 1)[0]?.();
    }
  }

  private schedule(call: FileCall): void {
    const end = (): void => {
      if (this.isFailing && call.kind === 'write' && call.name !== 'mark')
        return call.answer(new Error('EIO'));
      call.perform();
      if (call.kind !== 'read') this.changed();
      call.answer();
    };
    if (call.kind !== 'read') this.changed();
    if (call.isBlocking) end();
    else this.pending.push(end);
  }
}

async function run(image: Image, script: Script, random: Random): Promise<readonly Step[]> {
  const steps: Step[] = [];
  const log = (line: Line): void => void steps.push({ line, image: process.image });
  const process: Process = new Process(image, () => log({ action: 'SystemCall' }));
  const { disk } = process;
  try {
    const texts = new Map(disk.read().map(([key, text]) => [key.index, text]));
    log({ action: 'Start', values: KEYS.map((k) => numberOf(texts.get(k))) });
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    log({ action: 'Refuse', reason: error.message });
    return steps;
  }
  const write = (change: readonly number[]): Promise<void> =>
    new Promise((resolve, reject) => {
      log({ action: 'Submit', change });
      disk.write(changesOf(change), (error) => {
        if (error === undefined) log({ action: 'Acknowledge' });
        else if (!process.isFailing) reject(error);
        resolve();
      });
    });
  for (const next of script) {
    if (next === 'fail') process.isFailing = true;
    else await process.drive(random, next === 'settle' ? undefined : write(next));
  }
  await process.drive(random, disk.closed());
  return steps;
}

const checksums: WeakMap<Buffer, number> = new WeakMap();

/** Temporary files count only by their names, because no process reads them. */
function fingerprintOf(image: Image): string {
  const describe = ([name, bytes]: readonly [string, Buffer]): string => {
    if (name.endsWith('.new')) return name;
    if (!checksums.has(bytes)) checksums.set(bytes, crc32(bytes));
    return `${name} ${checksums.get(bytes)}`;
  };
  return `${filesOf(image, 'cache').map(describe).sort()};${filesOf(image, 'disk').map(describe).sort()}`;
}

/** A log for TraceLogFolder.tla, with a branch for each fault. */
class CrashTree {
  readonly lines: Line[] = [];
  private readonly random: Random = randomOf(SEED, 'log folder');
  private readonly shown: Map<string, string> = new Map();
  private readonly tried: Set<string> = new Set();
  private readonly hasDamage: boolean;

  constructor(hasDamage: boolean) {
    this.hasDamage = hasDamage;
  }

  /**
   * Runs the first script on a new directory, and each later script after every crash of the one
   * before.
   */
  async grow(scripts: readonly Script[]): Promise<void> {
    const first = new Process(imageOf([]), () => {});
    await first.drive(this.random, first.disk.begin());
    this.log({ action: 'Restart' }, first.image);
    await this.explore(first.image, scripts);
  }

  private async explore(start: Image, [script = [], ...later]: readonly Script[]): Promise<void> {
    for (const { line, image } of await run(start, script, this.random)) {
      this.log(line, image);
      if (later.length === 0) continue;
      for (const after of afterPowerFailure(image))
        await this.branch('PowerFails', image, after, later);
      await this.branch('Kill', image, image, later);
    }
  }

  /** Each distinct directory is tried once for each script. */
  private async branch(
    action: string,
    before: Image,
    after: Image,
    scripts: readonly Script[],
  ): Promise<void> {
    const id = `${scripts.length} ${fingerprintOf(after)}`;
    if (this.tried.has(id)) return;
    this.tried.add(id);
    this.log({ action: 'Branch' }, before);
    this.log({ action }, after);
    if (this.hasDamage && action === 'PowerFails' && !viewOf(after).torn)
      for (const damaged of afterDamage(after)) await this.branch('Damage', after, damaged, []);
    await this.explore(after, scripts);
    this.log({ action: 'Return' }, before);
  }

  private log(line: Line, image: Image): void {
    const changed = Object.entries(viewOf(image)).filter(
      ([name, value]) => this.shown.get(name) !== JSON.stringify(value),
    );
    for (const [name, value] of changed) this.shown.set(name, JSON.stringify(value));
    if (changed.length > 0 || line.action !== 'SystemCall')
      this.lines.push({ ...line, seen: Object.fromEntries(changed) });
  }
}

/** Returns the validated log as text. */
async function validated(scripts: readonly Script[], hasDamage = false): Promise<string> {
  const tree = new CrashTree(hasDamage);
  await tree.grow(scripts);
  expectValid('spec/storage/TraceLogFolder.tla', {}, [tree.lines]);
  return JSON.stringify(tree.lines);
}

it('a crash at any system call of a rotation, and another at any call after the restart, follow LogFolder.tla', async () => {
  const log = await validated([
    ['settle', [5000, 10, KEEP], [ABSENT, KEEP, 600], 'settle'],
    [[KEEP, 20, KEEP]],
    [],
  ]);
  for (const part of ['"base-1"', '"torn":true', '"Kill"']) expect(log).toContain(part);
});

it('a crash at any system call of several compactions, with or without a lost file or record, follows LogFolder.tla', async () => {
  const round = (n: number): Script => [
    [KEEP, 5000 + n, n],
    [KEEP, KEEP, ABSENT],
    [KEEP, n, KEEP],
    'settle',
  ];
  const log = await validated(
    [[[700, KEEP, KEEP], ...[1, 2, 3, 4].flatMap(round), 'fail', [9, 9, 9]], []],
    true,
  );
  for (const part of ['"base-3"', 'is missing', 'has lost its end"', 'but had at least'])
    expect(log).toContain(part);
});

it('a failed write of a record or of the end of a log is not acknowledged, and the restart follows LogFolder.tla', async () => {
  const log = await validated([
    ['settle', [5000, KEEP, KEEP], 'fail', [1, 2, 3]],
    ['fail', [4, 5, 6]],
    [],
  ]);
  expect(log.match(/"Acknowledge"/g)).toHaveLength(1);
});

it('a base of several records is compacted again as LogFolder.tla specifies', async () => {
  const writes = [
    [600_000, KEEP, KEEP],
    [KEEP, 600_001, KEEP],
    ...Array.from({ length: 9 }, (_, n) => [KEEP, KEEP, 900_000 + n]),
  ];
  expect(await validated([writes.flatMap((change): Script => [change, 'settle'])])).toContain(
    '"base-4"',
  );
});
