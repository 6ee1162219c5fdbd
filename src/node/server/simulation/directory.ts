import type { Random } from '../../../replica/random.ts';

/**
 * A directory behind a page cache. Names and contents change in the cache, and reach the disk when
 * they are synced. A power failure keeps any part of the rest.
 */

/** A torn write leaves each sector either old or new. */
export const SECTOR = 512;

/** A buffer that grows. */
class Bytes {
  private buffer: Buffer;
  private length: number;

  constructor(bytes: Uint8Array) {
    [this.buffer, this.length] = [Buffer.from(bytes), bytes.length];
  }

  /** Valid until the next write. */
  get all(): Buffer {
    return this.buffer.subarray(0, this.length);
  }

  write(bytes: Uint8Array, at: number): void {
    this.length = Math.max(this.length, at + bytes.length);
    if (this.length > this.buffer.length)
      this.buffer = Buffer.concat([this.buffer], Math.max(this.length, 2 * this.buffer.length));
    this.buffer.set(bytes, at);
  }
}

const EMPTY: Uint8Array = new Uint8Array(0);

export class SimulatedFile {
  readonly cache: Bytes;
  readonly disk: Bytes;

  constructor(cache: Uint8Array = EMPTY, disk: Uint8Array = cache) {
    [this.cache, this.disk] = [new Bytes(cache), new Bytes(disk)];
  }

  sync(): void {
    this.disk.write(this.cache.all, 0);
  }

  /** @param survives decides whether the next unsynced change has reached the disk */
  afterPowerFailure(survives: () => boolean): SimulatedFile {
    const cache = this.cache.all;
    const disk = this.disk.all;
    if (cache.equals(disk)) return this;
    // The new length may survive without the new data.
    const left = Buffer.concat([disk], survives() ? cache.length : disk.length);
    for (let at = 0; at < left.length; at += SECTOR) {
      const sector = cache.subarray(at, at + SECTOR);
      if (!sector.equals(disk.subarray(at, at + SECTOR)) && survives()) sector.copy(left, at);
    }
    return new SimulatedFile(left);
  }
}

export class SimulatedDirectory {
  readonly cache: Map<string, SimulatedFile>;
  disk: ReadonlyMap<string, SimulatedFile>;
  /** Open files outlive their directory. */
  isDeleted = false;

  constructor(
    cache: ReadonlyMap<string, SimulatedFile> = new Map(),
    disk: ReadonlyMap<string, SimulatedFile> = cache,
  ) {
    [this.cache, this.disk] = [new Map(cache), new Map(disk)];
  }

  /** A directory in which these files are durable. */
  static of(files: ReadonlyMap<string, Uint8Array>): SimulatedDirectory {
    return new SimulatedDirectory(
      new Map([...files].map(([name, bytes]) => [name, new SimulatedFile(bytes)])),
    );
  }

  /** Copies the files, as a program would read them. */
  copy(): ReadonlyMap<string, Uint8Array> {
    return new Map([...this.cache].map(([name, file]) => [name, Buffer.from(file.cache.all)]));
  }

  syncNames(): void {
    this.disk = new Map(this.cache);
  }

  /**
   * Each name and each sector survives independently of all others, so a later change can survive
   * an earlier one.
   */
  afterPowerFailure(random: Random): SimulatedDirectory {
    const share = random.pick([0, 0.5, 0.5, 0.5, 1]);
    const survives = (): boolean => random.chance(share);
    const left = new Map<string, SimulatedFile>();
    for (const name of new Set([...this.disk.keys(), ...this.cache.keys()])) {
      const file = (survives() ? this.cache : this.disk).get(name)?.afterPowerFailure(survives);
      if (file === undefined) continue;
      // After half of a rename, two names would share the file.
      const isShared = [...left.values()].includes(file);
      left.set(name, isShared ? new SimulatedFile(file.disk.all) : file);
    }
    return new SimulatedDirectory(left);
  }
}
