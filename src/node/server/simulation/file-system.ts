import { constants } from 'node:fs';
import { basename } from 'node:path';
import type { FileId, FileSystem, Status } from '../disk/system.ts';
import { asError, type Callback } from '../disk/tasks.ts';
import { type SimulatedDirectory, SimulatedFile } from './directory.ts';

/** The file calls of one process on a simulated directory. */

/** The path of every simulated directory. */
export const DIRECTORY = '/simulated';

/** A call that has begun. A write is already in the cache then. */
export interface FileCall {
  /** `write` is durable when it ends, and `change` is any change that needs a later `sync`. */
  readonly kind: 'read' | 'write' | 'change' | 'sync';
  /** The name of the file, or an empty string for the directory. */
  readonly name: string;
  /** A blocking call must be answered at once. */
  readonly isBlocking: boolean;
  /** Lets the call take effect. */
  perform(): void;
  /** Gives the process the call's result, or else this error. */
  answer(error?: Error): void;
}

type What = Pick<FileCall, 'kind' | 'name'>;

interface Descriptor {
  readonly name: string;
  /** Absent for the directory itself. */
  readonly file: SimulatedFile | undefined;
  readonly syncsWrites: boolean;
}

function systemError(code: string, what: string | number): Error {
  return Object.assign(new Error(`${code}: ${what}`), { code });
}

export class SimulatedFileSystem implements FileSystem {
  private readonly directory: SimulatedDirectory;
  private readonly schedule: (call: FileCall) => void;
  private readonly descriptors: Map<number, Descriptor> = new Map();
  private readonly inodes: WeakMap<SimulatedFile, bigint> = new WeakMap();
  private numbers = 0;
  /** The directory's timestamp, which counts the changes of its names. */
  private changed = 1n;

  /** @param schedule decides when and how each call ends */
  constructor(directory: SimulatedDirectory, schedule: (call: FileCall) => void) {
    [this.directory, this.schedule] = [directory, schedule];
  }

  readdirSync(): string[] {
    return [...this.names().keys()].sort();
  }

  existsSync(path: string): boolean {
    return !this.directory.isDeleted && this.names().has(basename(path));
  }

  openSync(path: string, flags: 'r' | 'w' | number): number {
    const names = this.names();
    const name = path === DIRECTORY ? '' : basename(path);
    if (flags === 'w') {
      names.set(name, new SimulatedFile());
      this.changed += 1n;
    }
    const file = name === '' ? undefined : this.fileAt(path);
    const syncsWrites = typeof flags === 'number' && (flags & constants.O_DSYNC) !== 0;
    this.descriptors.set(++this.numbers, { name, file, syncsWrites });
    return this.numbers;
  }

  closeSync(fd: number): void {
    if (!this.descriptors.delete(fd)) throw systemError('EBADF', fd);
  }

  statSync(path: string): Status {
    if (this.directory.isDeleted) throw systemError('ENOENT', path);
    const id = path === DIRECTORY ? { dev: 0n, ino: 0n } : this.idOf(this.fileAt(path));
    return { ...id, ctimeNs: this.changed };
  }

  fstatSync(fd: number): FileId & { readonly size: bigint } {
    const file = this.fileOf(fd);
    return { ...this.idOf(file), size: BigInt(file.cache.all.length) };
  }

  readSync(fd: number, into: Buffer, from: number, length: number, at: number): number {
    const { all } = this.fileOf(fd).cache;
    return all.subarray(at, at + length).copy(into, from);
  }

  writeSync(fd: number, bytes: Buffer, from: number, length: number, at: number): number {
    this.block(...this.beginWrite(fd, bytes.subarray(from, from + length), at));
    return length;
  }

  fsyncSync(fd: number): void {
    this.block({ kind: 'sync', name: this.descriptor(fd).name }, () => this.sync(fd));
  }

  unlinkSync(path: string): void {
    this.block({ kind: 'change', name: basename(path) }, () => this.move(path));
  }

  open(path: string, flags: 'r' | 'w', _mode: number, done: Callback<number>): void {
    const kind = flags === 'w' ? 'change' : 'read';
    this.begin({ kind, name: basename(path) }, () => this.openSync(path, flags), done);
  }

  stat(path: string, _options: object, done: Callback<Status>): void {
    this.begin({ kind: 'read', name: basename(path) }, () => this.statSync(path), done);
  }

  read(
    fd: number,
    into: Buffer,
    from: 0,
    length: number,
    at: number,
    done: Callback<number>,
  ): void {
    const { name } = this.descriptor(fd);
    this.begin({ kind: 'read', name }, () => this.readSync(fd, into, from, length, at), done);
  }

  readFile(path: string, done: Callback<Buffer>): void {
    const read = (): Buffer => Buffer.from(this.fileAt(path).cache.all);
    this.begin({ kind: 'read', name: basename(path) }, read, done);
  }

  write(
    fd: number,
    bytes: Buffer,
    from: 0,
    length: number,
    at: number,
    done: Callback<number>,
  ): void {
    const begun = this.beginWrite(fd, bytes.subarray(from, from + length), at);
    this.begin(...begun, (error) => done(error, length));
  }

  writeFile(fd: number, bytes: Uint8Array, done: Callback): void {
    this.begin(...this.beginWrite(fd, bytes, this.fileOf(fd).cache.all.length), done);
  }

  fsync(fd: number, done: Callback): void {
    this.begin({ kind: 'sync', name: this.descriptor(fd).name }, () => this.sync(fd), done);
  }

  fdatasync(fd: number, done: Callback): void {
    this.fsync(fd, done);
  }

  rename(from: string, to: string, done: Callback): void {
    this.begin({ kind: 'change', name: basename(to) }, () => this.move(from, to), done);
  }

  unlink(path: string, done: Callback): void {
    this.begin({ kind: 'change', name: basename(path) }, () => this.move(path), done);
  }

  private begin<T>(what: What, effect: () => T, done: Callback<T>, isBlocking = false): void {
    let result: T | undefined;
    let failure: Error | undefined;
    const perform = (): void => {
      try {
        result = effect();
      } catch (error) {
        failure = asError(error);
      }
    };
    const answer = (error: Error | undefined = failure): void => done(error, result);
    this.schedule({ kind: what.kind, name: what.name, isBlocking, perform, answer });
  }

  private block(what: What, effect: () => void): void {
    const ended: Callback = (error) => {
      if (error) throw error;
    };
    this.begin(what, effect, ended, true);
  }

  /**
   * Writes to the cache, and returns the rest of the call. O_DSYNC makes only this call's bytes
   * durable.
   */
  private beginWrite(fd: number, bytes: Uint8Array, at: number): [What, () => void] {
    const { name, syncsWrites } = this.descriptor(fd);
    const file = this.fileOf(fd);
    file.cache.write(bytes, at);
    return syncsWrites
      ? [{ kind: 'write', name }, () => file.disk.write(bytes, at)]
      : [{ kind: 'change', name }, () => {}];
  }

  private sync(fd: number): void {
    const { file } = this.descriptor(fd);
    if (file === undefined) this.directory.syncNames();
    else file.sync();
  }

  private move(from: string, to?: string): void {
    const file = this.fileAt(from);
    this.changed += 1n;
    this.names().delete(basename(from));
    if (to !== undefined) this.names().set(basename(to), file);
  }

  private names(): Map<string, SimulatedFile> {
    if (this.directory.isDeleted) throw systemError('ENOENT', DIRECTORY);
    return this.directory.cache;
  }

  private fileAt(path: string): SimulatedFile {
    const file = this.names().get(basename(path));
    if (file === undefined) throw systemError('ENOENT', path);
    return file;
  }

  private descriptor(fd: number): Descriptor {
    const descriptor = this.descriptors.get(fd);
    if (descriptor === undefined) throw systemError('EBADF', fd);
    return descriptor;
  }

  private fileOf(fd: number): SimulatedFile {
    const { file } = this.descriptor(fd);
    if (file === undefined) throw systemError('EISDIR', fd);
    return file;
  }

  private idOf(file: SimulatedFile): FileId {
    const ino = this.inodes.get(file) ?? BigInt(++this.numbers);
    this.inodes.set(file, ino);
    return { dev: 0n, ino };
  }
}
