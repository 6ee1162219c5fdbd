import { constants } from 'node:fs';
import { closeQuietly, type Files, PORTION } from './files.ts';
import { LastRecord } from './last-record.ts';
import { EXACT, Place } from './place.ts';
import type { System } from './system.ts';
import { asError } from './tasks.ts';

type Written = (error?: Error) => void;

/** An open file in which every write is durable. */
export class DurableFile {
  readonly fd: number;
  /** The size when the file was opened, in bytes. */
  readonly size: number;
  readonly place: Place;
  readonly last: LastRecord;
  private readonly system: System;

  constructor(files: Files, name: string) {
    const { fs, syncsWrites } = files.system;
    this.system = files.system;
    this.fd = fs.openSync(
      files.path(name),
      constants.O_RDWR | (syncsWrites ? constants.O_DSYNC : 0),
    );
    try {
      const found = fs.fstatSync(this.fd, EXACT);
      this.size = Number(found.size);
      this.place = new Place(files, name, found);
      this.last = new LastRecord(fs, this.fd, files.path(name));
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Blocks until the bytes are durable. */
  writeAtOnce(bytes: Buffer, at: number): void {
    const { fs, syncsWrites } = this.system;
    for (let done = 0; done < bytes.length; )
      done += fs.writeSync(this.fd, bytes, done, bytes.length - done, at + done);
    if (!syncsWrites) fs.fsyncSync(this.fd);
  }

  /** Writes the bytes in portions, and calls `done` when they are durable. */
  write(bytes: Buffer, at: number, done: Written): void {
    const { fs, syncsWrites } = this.system;
    fs.write(this.fd, bytes, 0, Math.min(bytes.length, PORTION), at, (error, written = 0) => {
      if (error) done(error);
      else if (written < bytes.length) this.write(bytes.subarray(written), at + written, done);
      else if (syncsWrites) done();
      else fs.fsync(this.fd, (failed) => done(failed ?? undefined));
    });
  }

  close(): void {
    closeQuietly(this.fd, this.system.fs);
  }
}

/** Writes up to this many bytes take about equally long. */
const SHORT = 2 ** 16;
/** A disk counts as fast if a short write takes fewer milliseconds than this. */
const QUICK = 4;
/** A write that takes fewer milliseconds shows that the disk is not stalled. */
const RESPONSIVE = 20;
/** The weight of the latest write in the moving average of the latency. */
const WEIGHT = 0.1;

/**
 * The calls that may be synchronous. If the disk stalls during one, the whole process stands still.
 * That is unlikely for the checks after a write, because they use only the system's caches, and the
 * disk has just answered.
 */
export type Blocking = 'writes' | 'checks' | 'nothing';

/**
 * Writes synchronously while the disk is fast, because handing a write to another thread would take
 * as long as the write itself. On a slow disk it writes asynchronously, so that the server stays
 * responsive.
 */
export class Writer {
  blocking: Blocking = 'writes';
  /**
   * The average latency of a short write, in milliseconds. The disk is assumed to be slow at first.
   */
  private pace = 2 * QUICK;
  private readonly now: () => number;

  /** @param now a monotonic clock, in milliseconds */
  constructor(now: () => number) {
    this.now = now;
  }

  /**
   * Calls `done` when the record is durable, possibly before it returns. The write fails if the
   * file had left its path before, or had lost its previous record.
   */
  write(file: DurableFile, bytes: Buffer, at: number, done: Written): void {
    const { place, last } = file;
    const written: Written = (error) => {
      last.set(bytes, at);
      done(error);
    };
    const checks: readonly Step[] = [(next) => place.check(next), (next) => last.check(next)];
    if (bytes.length > SHORT)
      return file.write(bytes, at, (error) => (error ? done(error) : together(checks, written)));
    const began = this.now();
    const ended: Written = (error) => {
      this.pace += WEIGHT * (this.now() - began - this.pace);
      written(error);
    };
    if (this.blocking === 'nothing' || this.pace >= RESPONSIVE)
      return together([(next) => file.write(bytes, at, next), ...checks], ended);

    // Waking further threads for the checks would take longer than the checks themselves.
    const check: Written = (error) => {
      if (error) ended(error);
      else if (this.now() - began >= RESPONSIVE) together(checks, ended);
      else ended(place.checkAtOnce() ?? last.checkAtOnce());
    };
    if (this.blocking === 'checks' || this.pace >= QUICK) return file.write(bytes, at, check);
    try {
      file.writeAtOnce(bytes, at);
    } catch (error) {
      return ended(asError(error));
    }
    ended(place.checkAtOnce() ?? last.checkAtOnce());
  }
}

type Step = (done: Written) => void;

/** The calls overlap, because a second trip to the thread pool would delay every write. */
function together(steps: readonly Step[], done: Written): void {
  let pending = steps.length;
  let failure: Error | undefined;
  for (const step of steps)
    step((error) => {
      failure ??= error;
      pending -= 1;
      if (pending === 0) done(failure);
    });
}
