import { join, resolve } from 'node:path';
import { read } from '../../../core/index.ts';
import { type FileSystem, realSystem, type System } from './system.ts';
import { call, type Task } from './tasks.ts';

/** Creates files durably. */

/** The modes of everything that contains users' data. Only the owner has access. */
export const PRIVATE = { file: 0o600, directory: 0o700 } as const;

/**
 * Large writes are synced in portions of this many bytes, because client writes queue behind all
 * unsynced data on the same disk.
 */
export const PORTION: number = 2 ** 20;

export function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return codes.some((code) => code === read.peek(error, 'code'));
}

/**
 * Closes a file whose data is durable or may be lost. The descriptor is released even after an
 * error, which must not keep other resources open.
 */
export function closeQuietly(fd: number, fs: FileSystem = realSystem.fs): void {
  try {
    fs.closeSync(fd);
  } catch {}
}

/** A new file survives a crash only if its directory was synced. */
export function syncDirectory(directory: string, fs: FileSystem = realSystem.fs): void {
  const fd = fs.openSync(directory, 'r');
  try {
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}

/** Writes a new file from its start to its end. */
export class Output {
  private readonly fd: number;
  private readonly system: System;
  private length = 0;
  private synced = 0;

  constructor(fd: number, system: System = realSystem) {
    [this.fd, this.system] = [fd, system];
  }

  *add(bytes: Uint8Array): Task {
    const { fs, now, after } = this.system;
    yield* call((done) => fs.writeFile(this.fd, bytes, done));
    this.length += bytes.length;
    if (this.length - this.synced < PORTION) return;
    const began = now();
    yield* this.sync();
    // Pause for as long as the sync took, to leave the disk to other writes.
    yield* call((done) => after(now() - began, done));
  }

  /**
   * Makes the file durable, padded with zeros up to `size`. The padding allocates the blocks, so
   * later writes need no update of file system metadata.
   */
  *finish(size = 0): Task {
    const zeros = Buffer.alloc(Math.min(PORTION, Math.max(0, size - this.length)));
    while (this.length < size) yield* this.add(zeros.subarray(0, size - this.length));
    if (this.length === 0 || this.synced < this.length) yield* this.sync();
  }

  private *sync(): Task {
    this.synced = this.length;
    yield* call((done) => this.system.fs.fdatasync(this.fd, done));
  }
}

/** The files of a directory that this process has locked. */
export class Files {
  readonly system: System;
  readonly fs: FileSystem;
  /** The path is absolute, because the program may change its working directory. */
  readonly directory: string;

  constructor(directory: string, system: System = realSystem) {
    [this.directory, this.system, this.fs] = [resolve(directory), system, system.fs];
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  names(): readonly string[] {
    return this.fs.readdirSync(this.directory);
  }

  /** Opens a file for reading until `use` returns. */
  reading<T>(name: string, use: (fd: number) => T): T {
    const fd = this.fs.openSync(this.path(name), 'r');
    try {
      return use(fd);
    } finally {
      this.fs.closeSync(fd);
    }
  }

  open(name: string, flags: 'r' | 'w'): Task<number> {
    return call((done) => this.fs.open(this.path(name), flags, PRIVATE.file, done));
  }

  /** The file may come back in a crash. */
  remove(name: string): Task {
    return call((done) => this.fs.unlink(this.path(name), done));
  }

  /** Creates a file atomically and durably. @param size see `Output.finish` */
  *make(name: string, fill: (output: Output) => Task, size = 0): Task {
    const temporary = `${name}.new`;
    try {
      const fd = yield* this.open(temporary, 'w');
      // Closing, and opening the directory, are synchronous, because each asynchronous call waits
      // for a round of a busy server's event loop.
      try {
        const output = new Output(fd, this.system);
        yield* fill(output);
        yield* output.finish(size);
      } finally {
        this.fs.closeSync(fd);
      }
      yield* call((done) => this.fs.rename(this.path(temporary), this.path(name), done));
      yield* this.syncNames();
    } catch (error) {
      yield* call((done) => this.fs.unlink(this.path(temporary), () => done()));
      throw error;
    }
  }

  /** Like `syncDirectory`, in the background. */
  *syncNames(): Task {
    const fd = this.fs.openSync(this.directory, 'r');
    try {
      yield* call((done) => this.fs.fsync(fd, done));
    } finally {
      this.fs.closeSync(fd);
    }
  }
}
