import { assert } from '../../../core/index.ts';
import type { Change, Disk, Key } from '../world/world.ts';
import { Contents, type Held, makeBase } from './compaction.ts';
import { type Blocking, DurableFile, Writer } from './durable-file.ts';
import { type Files, syncDirectory } from './files.ts';
import { MARK, type Mark, MarkFile } from './high-water-mark.ts';
import { StoreError } from './identity.ts';
import {
  BLOCK,
  changesIn,
  compareKeys,
  encodeRecord,
  type FileContents,
  readAt,
  readRecords,
  roundUp,
  seedOf,
} from './records.ts';
import { asError, call, promised, Queue, type Task } from './tasks.ts';

/**
 * A server's disk as an append-only log of records (spec/storage/LogFolder.tla), with one sync per
 * write. When a log file is full, writing continues in the next one, and the live values of all
 * earlier files are compacted into a base that replaces them:
 *
 *     base-3   the live values at the end of log-3
 *     log-4    full and closed by an end record; base-4 is being written
 *     log-5    the current file
 *     log-6    preallocated
 *     mark     how far the log is known to be durable
 */

/**
 * The minimum size of a log file, in bytes. A log is also at least twice as large as the live data,
 * which keeps compaction a small part of the work.
 */
const LEAST_SIZE = 8 * 2 ** 20;

/**
 * A log's first record stores the file's size, so that truncation is detected. The size is encoded
 * as the index of a deletion in this unused group, which has no other effect.
 */
const LENGTH_GROUP = 0xffff_ffff;

/** The log file that is being written. */
interface Current {
  readonly number: number;
  readonly file: DurableFile;
  readonly seed: number;
  /** The number of the next record. `end` is its offset. */
  readonly count: number;
  readonly end: number;
}

type Kind = 'base' | 'log';

/** Lists the numbers of all bases or all logs in the directory, in ascending order. */
function numbersOf(files: Files, kind: Kind): readonly number[] {
  const names = files
    .names()
    .flatMap((name) => new RegExp(`^${kind}-(\\d+)$`).exec(name)?.[1] ?? []);
  return names.map(Number).sort((a, b) => a - b);
}

export class LogDisk implements Disk {
  private readonly files: Files;
  private readonly store: string;
  private readonly leastSize: number;
  /** The index of all values that are written or being written. */
  private readonly contents: Contents = new Contents();
  private current: Current | undefined;
  private isNextReady = false;
  private isWriting = false;
  /** Background work, which compacts and preallocates the next file. */
  private readonly work: Queue = new Queue();
  private failure: Error | undefined;
  private isClosed = false;
  private closing: Promise<void> | undefined;
  private onWritten: () => void = () => {};
  private readonly mark: MarkFile;
  private readonly writer: Writer;
  /** Whether any loaded log comes from a version that writes a mark. */
  private isMarked = false;
  /** The last record that is known to be durable. */
  private reached: Mark | undefined;
  private readonly say: (message: string) => void;

  /**
   * @param store the directory's id, which seeds the checksums, so that records from another
   *   directory are rejected
   */
  constructor(
    files: Files,
    store: string,
    leastSize: number = LEAST_SIZE,
    say: (message: string) => void = () => {},
  ) {
    [this.files, this.store, this.leastSize, this.say] = [files, store, leastSize, say];
    this.mark = new MarkFile(files, store);
    this.writer = new Writer(files.system.now);
  }

  /**
   * Creates the first log, replacing any files from an unfinished first start.
   * @throws StoreError if the directory contains records
   */
  begin(): Promise<void> {
    return promised(this.makeFirstLog());
  }

  private *makeFirstLog(): Task {
    const isUsed =
      numbersOf(this.files, 'base').length > 0 ||
      numbersOf(this.files, 'log').some((n) => this.load('log', n).count > 1);
    if (isUsed)
      throw this.damaged(
        'there are records, though the server has never taken part: an old server.json was put back',
      );
    for (const kind of ['base', 'log'] as const)
      for (const n of numbersOf(this.files, kind)) yield* this.files.remove(`${kind}-${n}`);
    // The mark comes first, because `read` requires one as soon as a log exists.
    yield* this.mark.make({ log: 1, count: 1 });
    yield* this.makeLog(1);
  }

  read(): readonly (readonly [key: Key, value: string])[] {
    // After a kill, some files may exist only in the page cache.
    syncDirectory(this.files.directory, this.files.fs);
    const base = numbersOf(this.files, 'base').at(-1) ?? 0;
    if (base > 0 && !this.load('base', base).isEnded)
      throw this.damaged(`base-${base} cannot be read to its end`);
    const logs = numbersOf(this.files, 'log').filter((number) => number > base);
    let number = base + 1;
    let found = this.loadLog(number, logs);
    let previous: FileContents | undefined;
    while (found.isEnded) {
      previous = found;
      number += 1;
      found = this.loadLog(number, logs);
    }
    const { count } = found;
    const mark = this.mark.read();
    if (mark === undefined && this.isMarked)
      throw this.damaged(`${MARK} is missing or unreadable, so the log may be incomplete`);
    if (mark !== undefined && mark.log > number)
      throw this.damaged(`log-${number} has lost its end, and what followed it`);
    if (mark?.log === number && mark.count > count)
      throw this.damaged(
        `log-${number} has lost its end: it has ${count} records, but had at least ${mark.count}`,
      );
    const next = logs.includes(number + 1) ? this.load('log', number + 1) : undefined;
    if (next !== undefined && (next.count > 1 || next.isCorrupt))
      throw this.damaged(`log-${number} has lost its end`);
    // Writing starts only after all checks, because a damaged record may be the only copy of its
    // data.
    this.current = this.resume(number, found);
    // The end record of the previous log may also exist only in the page cache.
    if (previous !== undefined && count === 1) this.resume(number - 1, previous).file.close();
    this.isNextReady = next?.count === 1;
    this.reached = { log: number, count };
    this.inBackground(this.mark.open(this.reached));
    this.inBackground(this.tidy(base));
    this.workOn(number > base + 1 ? number - 1 : undefined);
    return this.contents.take().toSorted(([a], [b]) => compareKeys(a, b));
  }

  write(changes: readonly Change[], done: (error?: Error) => void): void {
    const { current, failure } = this;
    if (current === undefined || failure !== undefined)
      return void this.files.system.after(0, () => done(failure ?? new Error('nothing was read')));
    // Concurrent writes could leave a record on the disk without its predecessor, which would look
    // like corruption.
    assert(!this.isWriting, 'two writes at once');
    this.isWriting = true;
    this.append(current, changes, (error) => {
      this.isWriting = false;
      this.onWritten();
      done(error);
    });
  }

  close(): void {
    void this.closed();
  }

  /** Closes the files once all writes have ended. On a stalled disk, that may be never. */
  closed(): Promise<void> {
    this.isClosed = true;
    this.closing ??= promised(this.closeFiles());
    return this.closing;
  }

  blockOnlyIn(calls: Blocking): void {
    this.writer.blocking = calls;
  }

  private *closeFiles(): Task {
    if (this.isWriting)
      yield* call((done) => {
        this.onWritten = done;
      });
    yield* this.work.finish();
    yield* this.mark.close(this.reached);
    this.current?.file.close();
  }

  /** Appends a record, and moves on to the next file if the current one is full. */
  private append(
    current: Current,
    changes: readonly Change[],
    done: (error?: Error) => void,
  ): void {
    const bytes = encodeRecord(current.seed, current.count, 'changes', changes);
    // The record that ends a file needs room, too.
    if (current.end + bytes.length + BLOCK > current.file.size && this.isNextReady)
      return this.turnOver(current, changes, done);
    this.contents.apply(`log-${current.number}`, current.end, bytes);
    this.current = { ...current, count: current.count + 1, end: current.end + bytes.length };
    this.writer.write(current.file, bytes, current.end, (error) => {
      if (error === undefined) {
        this.reached = { log: current.number, count: current.count + 1 };
        this.mark.moved(() => this.reached);
      }
      done(error);
    });
  }

  /** Closes the current file with an end record, and continues in the next one. */
  private turnOver(
    current: Current,
    changes: readonly Change[],
    done: (error?: Error) => void,
  ): void {
    this.writer.write(
      current.file,
      encodeRecord(current.seed, current.count, 'end', []),
      current.end,
      (error) => {
        if (error !== undefined) return done(error);
        try {
          this.current = this.open(current.number + 1, 1, BLOCK);
        } catch (failure) {
          return done(asError(failure));
        }
        current.file.close();
        this.isNextReady = false;
        this.workOn(current.number);
        this.append(this.current, changes, done);
      },
    );
  }

  /**
   * In the background, compacts the files up to number `base`, if given, and preallocates the next
   * log.
   */
  private workOn(base: number | undefined): void {
    if (base !== undefined) this.inBackground(this.compact(base, this.contents.all()));
    this.inBackground(this.prepareNext());
  }

  /** A failure cancels the remaining work, and fails the next write. */
  private inBackground(task: Task): void {
    this.work.add(this.unlessFailed(task), (result) => {
      if (result instanceof Error) this.failure = result;
    });
  }

  private *unlessFailed(task: Task): Task {
    if (this.failure === undefined) yield* task;
  }

  private *compact(base: number, values: readonly Held[]): Task {
    yield* makeBase(this.files, this.store, `base-${base}`, values, () => this.isClosed);
    yield* this.tidy(base);
  }

  private *prepareNext(): Task {
    if (!this.isNextReady && this.current !== undefined)
      yield* this.makeLog(this.current.number + 1);
    this.isNextReady = true;
  }

  private *makeLog(number: number): Task {
    const name = `log-${number}`;
    const size = roundUp(Math.max(this.leastSize, 2 * this.contents.length));
    const length: Change = {
      key: { group: LENGTH_GROUP, part: 'meta', index: size },
      value: undefined,
    };
    const first = encodeRecord(seedOf(this.store, name), 0, 'begin', [length]);
    yield* this.files.make(name, (output) => output.add(first), size);
  }

  /**
   * Loads one of the logs after the base.
   * @throws StoreError if it is missing or damaged in the middle
   */
  private loadLog(number: number, logs: readonly number[]): FileContents {
    if (!logs.includes(number)) throw this.damaged(`log-${number} is missing`);
    const found = this.load('log', number);
    if (found.isCorrupt)
      throw this.damaged(`a record of log-${number} cannot be read, but later ones exist`);
    if (found.count === 0) throw this.damaged(`log-${number} cannot be read`);
    return found;
  }

  /** Loads a file's records into the index. @throws StoreError if the file is truncated */
  private load(kind: Kind, number: number): FileContents {
    const name = `${kind}-${number}`;
    const { fs } = this.files;
    return this.files.reading(name, (fd) => {
      const size = Number(fs.fstatSync(fd, { bigint: true }).size);
      let made = kind === 'log' ? this.leastSize : 0;
      const found = readRecords(fs, fd, size, seedOf(this.store, name), (record, at) => {
        const length = changesIn(record).find(({ key }) => key.group === LENGTH_GROUP)?.key.index;
        this.isMarked ||= length !== undefined;
        made = length ?? made;
        this.contents.apply(name, at, record, true);
      });
      if (size < made)
        throw this.damaged(
          `${name} was cut short: it has ${size} bytes, but was created with ${made}`,
        );
      return found;
    });
  }

  /**
   * Reopens a log, and erases everything after its last valid record. That record is written again,
   * because after a failed sync it may exist only in the page cache.
   */
  private resume(number: number, { count, last, end, behind }: FileContents): Current {
    const current = this.open(number, count, end);
    if (behind.length > 0)
      this.say(
        `log-${number}: dropped the last write, which was incomplete when the server stopped; nobody had been told of it`,
      );
    const { file } = current;
    try {
      for (const at of behind) file.writeAtOnce(Buffer.alloc(BLOCK), at);
      file.writeAtOnce(readAt(this.files.fs, file.fd, last, end - last), last);
    } catch (error) {
      file.close();
      throw error;
    }
    return current;
  }

  private open(number: number, count: number, end: number): Current {
    const name = `log-${number}`;
    const file = new DurableFile(this.files, name);
    return { number, file, seed: seedOf(this.store, name), count, end };
  }

  /**
   * Deletes the files that a base replaces, and unfinished files. It is asynchronous because
   * deleting a large file is slow.
   */
  private *tidy(base: number): Task {
    const old = [
      ...numbersOf(this.files, 'log').flatMap((n) => (n <= base ? [`log-${n}`] : [])),
      ...numbersOf(this.files, 'base').flatMap((n) => (n < base ? [`base-${n}`] : [])),
      ...this.files.names().filter((name) => /^(base|log)-\d+\.new$/.test(name)),
    ];
    for (const name of old) yield* this.files.remove(name);
  }

  private damaged(how: string): StoreError {
    return new StoreError(`the store in ${this.files.directory} is damaged: ${how}`);
  }
}
