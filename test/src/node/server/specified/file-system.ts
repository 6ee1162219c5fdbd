/** One folder behind a page cache, with the calls of `node:fs` that the server's log uses. */
import constants from 'node:constants';
import { basename } from 'node:path';

export const FOLDER = '/simulated';

/** A torn write leaves each sector either old or new. */
const SECTOR = 512;
const EMPTY: Buffer = Buffer.alloc(0);

export interface Layers<T> {
  readonly cache: T;
  readonly disk: T;
}

/** The folder at one moment. Names refer to positions in `inodes`. */
export interface Image {
  readonly names: Layers<Readonly<Record<string, number>>>;
  readonly inodes: readonly Layers<Buffer>[];
}

export type Files = readonly (readonly [name: string, bytes: Buffer])[];

export function filesOf({ names, inodes }: Image, layer: keyof Layers<unknown>): Files {
  return Object.entries(names[layer]).map(([name, inode]) => [
    name,
    inodes[inode]?.[layer] ?? EMPTY,
  ]);
}

/** A folder in which everything is durable. */
export function imageOf(files: Files): Image {
  const names = Object.fromEntries(files.map(([name], inode) => [name, inode]));
  return {
    names: { cache: names, disk: names },
    inodes: files.map(([, bytes]) => ({ cache: bytes, disk: bytes })),
  };
}

function overwritten(old: Buffer, bytes: Uint8Array, at: number): Buffer {
  const result = Buffer.concat([old], Math.max(old.length, at + bytes.length));
  result.set(bytes, at);
  return result;
}

/** Of the unsynced sectors, the disk gets none, all, only the first, or all but the first. */
function survivors({ cache, disk }: Layers<Buffer>): readonly Buffer[] {
  if (cache.equals(disk)) return [disk];
  let end = SECTOR;
  while (cache.subarray(end - SECTOR, end).equals(disk.subarray(end - SECTOR, end))) end += SECTOR;
  if (cache.subarray(end).equals(disk.subarray(end))) return [disk, cache];
  return [
    disk,
    cache,
    overwritten(disk, cache.subarray(0, end), 0),
    overwritten(disk, cache.subarray(end), end),
  ];
}

/**
 * The folders that a power failure can leave. Each name and each file is affected independently.
 */
export function afterPowerFailure({ names, inodes }: Image): readonly Image[] {
  let folders: readonly Files[] = [[]];
  for (const name of Object.keys({ ...names.disk, ...names.cache })) {
    const choices = [...new Set([names.disk[name], names.cache[name]])].flatMap(
      (inode): readonly Files[] => {
        const file = inodes[inode ?? -1];
        return file === undefined ? [[]] : survivors(file).map((bytes) => [[name, bytes]]);
      },
    );
    folders = folders.flatMap((files) => choices.map((choice) => [...files, ...choice]));
  }
  return folders.map(imageOf);
}

type Callback = (error: Error | null, result?: number) => void;

class FileSystem {
  image: Image = imageOf([]);
  /** The asynchronous calls that are under way. The test ends them in any order. */
  readonly pending: (() => void)[] = [];
  /** Whether writes to logs reach only the cache, and report an error. */
  isFailing = false;
  private changed: () => void = () => {};
  private opened: { readonly name: string; readonly inode: number; readonly syncs: boolean }[] = [];

  /** Replaces functions of `node:fs`. */
  readonly calls: object = {
    existsSync: (path: string) => basename(path) in this.image.names.cache,
    readdirSync: () => Object.keys(this.image.names.cache),
    openSync: (path: string, flags: string | number) => this.open(path, flags),
    closeSync: () => {},
    fstatSync: (fd: number) => ({ size: this.file(fd).cache.length }),
    readSync: this.read.bind(this),
    fsyncSync: (fd: number) => this.sync(fd),
    writeSync: (fd: number, bytes: Buffer, from: number, length: number, at: number) =>
      this.write(fd, bytes.subarray(from, from + length), at)(),
    write: (fd: number, bytes: Buffer, from: number, length: number, at: number, done: Callback) =>
      this.callBack(done, this.write(fd, bytes.subarray(from, from + length), at)),
    writeFile: (fd: number, bytes: Buffer, done: Callback) =>
      this.callBack(done, this.write(fd, bytes, this.file(fd).cache.length)),
    open: (path: string, flags: string, done: Callback) =>
      this.callBack(done, () => this.open(path, flags)),
    fsync: (fd: number, done: Callback) => this.callBack(done, () => this.sync(fd)),
    fdatasync: (fd: number, done: Callback) => this.callBack(done, () => this.sync(fd)),
  };

  /** Replaces functions of `node:fs/promises`. */
  readonly promises: object = {
    rm: (path: string) => this.later(() => this.move(path)),
    rename: (from: string, to: string) => this.later(() => this.move(from, to)),
    open: async (path: string) => {
      const fd = await this.later(() => this.open(path, 'r'));
      const read = async (...args: [Buffer, number, number, number]) => ({
        bytesRead: this.read(fd, ...args),
      });
      return { read, close: async () => {} };
    },
  };

  /** Starts a process on this folder. */
  mount(image: Image, changed: () => void): void {
    [this.image, this.changed, this.opened, this.isFailing] = [image, changed, [], false];
  }

  private later<T>(call: () => T): Promise<T> {
    return new Promise<void>((resolve) => this.pending.push(resolve)).then(call);
  }

  private callBack(done: Callback, call: () => number | undefined): void {
    this.later(call).then((result) => done(null, result), done);
  }

  private change(parts: Partial<Image>): void {
    this.image = { ...this.image, ...parts };
    this.changed();
  }

  private open(path: string, flags: string | number): number {
    const { names, inodes } = this.image;
    const name = basename(path);
    if (flags === 'w')
      this.change({
        names: { ...names, cache: { ...names.cache, [name]: inodes.length } },
        inodes: [...inodes, { cache: EMPTY, disk: EMPTY }],
      });
    const inode = path === FOLDER ? -1 : this.image.names.cache[name];
    if (inode === undefined) throw new Error(`ENOENT: ${path}`);
    return (
      this.opened.push({
        name,
        inode,
        syncs: typeof flags === 'number' && (flags & constants.O_DSYNC) !== 0,
      }) - 1
    );
  }

  private move(from: string, to?: string): void {
    const { [basename(from)]: inode, ...others } = this.image.names.cache;
    if (inode === undefined) throw new Error(`ENOENT: ${from}`);
    this.change({
      names: {
        ...this.image.names,
        cache: to === undefined ? others : { ...others, [basename(to)]: inode },
      },
    });
  }

  private file(fd: number): Layers<Buffer> {
    const file = this.image.inodes[this.opened[fd]?.inode ?? -1];
    if (file === undefined) throw new Error(`EBADF: ${fd}`);
    return file;
  }

  private update(fd: number, parts: Partial<Layers<Buffer>>): void {
    this.change({
      inodes: this.image.inodes.with(this.opened[fd]?.inode ?? -1, { ...this.file(fd), ...parts }),
    });
  }

  private read(fd: number, into: Buffer, from: number, length: number, at: number): number {
    const { cache } = this.file(fd);
    return cache.subarray(at, at + length).copy(into, from);
  }

  /**
   * Writes to the cache, and returns the rest of the call. O_DSYNC makes only this call's bytes
   * durable.
   */
  private write(fd: number, bytes: Buffer, at: number): () => number {
    this.update(fd, { cache: overwritten(this.file(fd).cache, bytes, at) });
    return () => {
      if (this.isFailing && /^log-\d+$/.test(this.opened[fd]?.name ?? '')) throw new Error('EIO');
      if (this.opened[fd]?.syncs === true)
        this.update(fd, { disk: overwritten(this.file(fd).disk, bytes, at) });
      return bytes.length;
    };
  }

  private sync(fd: number): undefined {
    const { cache } = this.image.names;
    if (this.opened[fd]?.inode === -1) this.change({ names: { cache, disk: cache } });
    else this.update(fd, { disk: this.file(fd).cache });
  }
}

export const fileSystem: FileSystem = new FileSystem();
