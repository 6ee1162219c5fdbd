import type { Random } from '../../../replica/random.ts';
import { CHUNK_PREFIX, ChunkDirectory } from '../disk/chunk-directory.ts';
import { Files } from '../disk/files.ts';
import { MARK } from '../disk/high-water-mark.ts';
import { LogDisk } from '../disk/log-disk.ts';
import type { System } from '../disk/system.ts';
import { messageOf } from '../world/errors.ts';
import type { Change, ChunkStore, Done, Key, World } from '../world/world.ts';
import { Acknowledged, LostWrite, type Records } from './acknowledged.ts';
import { SimulatedDirectory } from './directory.ts';
import { DIRECTORY, type FileCall, SimulatedFileSystem } from './file-system.ts';

/**
 * Runs a server's real log and chunk files on a simulated data directory, with delays and faults.
 */

/** The error of a call that a simulated fault has hit. */
export class DiskFault extends Error {}

/** A fault that affects one file call. */
export type WriteFault =
  /** The machine loses power during the call, or just after it. */
  (
    | { readonly type: 'crash-before' | 'crash-after' }
    /** The call reports an error. `isMade` says whether it has taken effect anyway. */
    | { readonly type: 'error'; readonly isMade: boolean }
    /** The call takes this many extra milliseconds. */
    | { readonly type: 'stall'; readonly for: number }
  ) & {
    /**
     * The fault hits the work on new logs, bases and chunks, after this many calls that change
     * something. By default it hits the next write to the log.
     */
    readonly inBackground?: number;
    /** Called when the call begins. */
    readonly strikes?: () => void;
  };

/** A copy of a disk. It must be made between two writes to the log. */
export interface DiskCopy {
  readonly records: Records;
  readonly files: ReadonlyMap<string, Uint8Array>;
}

type Clock = Pick<System, 'now' | 'after'>;

const STOPPED: Clock = { now: () => 0, after: () => () => {} };

/** The process that uses a disk. Nothing happens after it has ended. */
export interface DiskUser extends Clock {
  /** The range of disk write times, in milliseconds. */
  latency(): readonly [least: number, most: number];
  /** Schedules an event of the server. Unlike `after`, it waits while the process is paused. */
  tell(milliseconds: number, f: () => void): void;
  crash(): void;
}

/** The longest time of a call that needs only the cache, in milliseconds. */
const CACHED = 0.02;

export class SimulatedDisk {
  fault: WriteFault | undefined;
  private directory: SimulatedDirectory = new SimulatedDirectory();
  private acknowledged: Acknowledged = new Acknowledged();
  private readonly machine: string;
  private readonly random: Random;
  private readonly logSize: number;

  /** @param logSize the least size of a log file, in bytes */
  constructor(machine: string, random: Random, logSize: number) {
    [this.machine, this.random, this.logSize] = [machine, random, logSize];
  }

  /** The acknowledged records. Each restart checks that the files contain them. */
  records(): Records {
    return this.acknowledged.all();
  }

  record(key: Key): string | undefined {
    return this.acknowledged.get(key);
  }

  /** Whether the chunk's name would survive a power failure. */
  hasChunk(name: string): boolean {
    const file = CHUNK_PREFIX + name;
    return this.directory.cache.has(file) && this.directory.disk.has(file);
  }

  copy(): DiskCopy {
    return { records: this.records(), files: this.directory.copy() };
  }

  /** Call it while no process runs. */
  replace({ records, files }: DiskCopy): void {
    this.acknowledged = new Acknowledged(records);
    this.directory = SimulatedDirectory.of(files);
  }

  /** The running process must end. */
  losePower(): void {
    this.directory = this.directory.afterPowerFailure(this.random);
  }

  /**
   * Deletes the data directory under the running process, as a move to another volume does. The
   * next process gets the moved files.
   */
  loseDirectory(): void {
    this.directory.isDeleted = true;
    this.directory = SimulatedDirectory.of(this.directory.copy());
  }

  /** Opens the data directory for a new process. @throws LostWrite */
  open(user: DiskUser): Pick<World, 'disk' | 'chunks'> {
    if (this.directory.cache.size === 0 && this.records().length === 0) this.format();
    const { directory, random } = this;
    const files = filesIn(directory, user, (call) => this.schedule(call, user));
    const chunks = new ChunkDirectory(files);
    const log = new LogDisk(files, this.machine, this.logSize);
    // Events take no simulated time, so a blocking call could be hit by no fault.
    log.blockOnlyIn('nothing');
    const records = this.read(log, `the restart of ${this.machine}`);
    this.acknowledged = new Acknowledged(records);
    const excused = <T>(result: T): T | DiskFault =>
      result instanceof Error && directory.isDeleted ? new DiskFault(result.message) : result;
    // A crash before the server is told leaves data that it knows nothing of.
    const later =
      <T>(done: Done<T>, most: number = CACHED): Done<T> =>
      (result) => {
        const told = excused(result);
        user.tell(random.between(0, most), () => done(told));
      };
    return {
      disk: {
        read: () => records,
        write: (changes, done) => this.write(log, changes, later(done, user.latency()[0])),
        close: () => log.close(),
      },
      chunks: uncompressed(chunks, later, excused),
    };
  }

  /** @throws LostWrite */
  private read(log: LogDisk, start: string): Records {
    let records: Records;
    try {
      records = log.read();
    } catch (error) {
      throw new LostWrite(`${start} fails: ${messageOf(error)}`);
    }
    this.acknowledged.check(records, start);
    return records;
  }

  /**
   * Starts a log on the files that are left if the removals reach the disk and nothing else does.
   * Random crashes would rarely hit this moment with this outcome.
   * @throws LostWrite
   */
  private checkRemoval(name: string): void {
    const { cache, disk } = this.directory;
    if (cache.has(name) || !disk.has(name) || name.startsWith(CHUNK_PREFIX)) return;
    const left = [...disk].flatMap(([other, file]) =>
      cache.has(other) && !other.startsWith(CHUNK_PREFIX) ? [[other, file.disk.all] as const] : [],
    );
    const files = filesIn(SimulatedDirectory.of(new Map(left)), STOPPED, () => {});
    const start = `after a power failure at the removal of ${name}, a restart of ${this.machine}`;
    this.read(new LogDisk(files, this.machine, this.logSize), start);
  }

  private write(log: LogDisk, changes: readonly Change[], done: Done<undefined>): void {
    this.acknowledged.begin(changes);
    log.write(changes, (error) => {
      if (error === undefined) this.acknowledged.finish();
      done(error);
    });
  }

  /** Creates the first log, without delays or faults. */
  private format(): void {
    const steps: (() => void)[] = [];
    const after: System['after'] = (_, f) => {
      steps.push(f);
      return () => {};
    };
    const files = filesIn(this.directory, { ...STOPPED, after }, (call) =>
      after(0, () => complete(call)),
    );
    void new LogDisk(files, this.machine, this.logSize).begin();
    for (const step of steps) step();
  }

  private schedule(call: FileCall, user: DiskUser): void {
    const fault = this.takeFault(call);
    const duration = this.duration(call, user) + (fault?.type === 'stall' ? fault.for : 0);
    user.after(fault?.type === 'crash-before' ? 0 : duration, () => {
      if (fault?.type === 'crash-before') return user.crash();
      if (fault?.type !== 'error' || fault.isMade) call.perform();
      if (call.kind === 'change') this.checkRemoval(call.name);
      if (fault?.type === 'crash-after') return user.crash();
      call.answer(fault?.type === 'error' ? new DiskFault('the disk has failed') : undefined);
    });
  }

  private duration({ kind }: FileCall, user: DiskUser): number {
    if (kind === 'read' || kind === 'change') return this.random.between(0, CACHED);
    // A new file needs two syncs, and a snapshot needs many files.
    return this.random.between(...user.latency()) / (kind === 'sync' ? 8 : 1);
  }

  /** Returns the pending fault if it hits this call. */
  private takeFault({ kind, name }: FileCall): WriteFault | undefined {
    const { fault } = this;
    // The server ignores a failed update of the mark.
    if (fault === undefined || kind === 'read' || name === MARK) return undefined;
    const { inBackground } = fault;
    if ((kind === 'write') !== (inBackground === undefined)) return undefined;
    if (inBackground !== undefined && inBackground > 0) {
      this.fault = { ...fault, inBackground: inBackground - 1 };
      return undefined;
    }
    this.fault = undefined;
    fault.strikes?.();
    return fault;
  }
}

function filesIn(
  directory: SimulatedDirectory,
  { now, after }: Clock,
  schedule: (call: FileCall) => void,
): Files {
  const fs = new SimulatedFileSystem(directory, (call) =>
    call.isBlocking ? complete(call) : schedule(call),
  );
  return new Files(DIRECTORY, { fs, now, after, syncsWrites: true });
}

function complete(call: FileCall): void {
  call.perform();
  call.answer();
}

/** Node compresses on other threads, whose timing no seed determines. */
function uncompressed(
  chunks: ChunkDirectory,
  later: <T>(done: Done<T>) => Done<T>,
  excused: (error: unknown) => unknown,
): ChunkStore {
  return {
    names: () => {
      try {
        return chunks.names();
      } catch (error) {
        throw excused(error);
      }
    },
    write: (name, bytes, done) => chunks.write(name, bytes, later(done)),
    read: (name, done) => chunks.read(name, later(done)),
    remove: (name, done) => chunks.remove(name, later(done)),
    compress: (text, done) => later(done)(Buffer.from(text)),
    expand: (bytes, done) => later(done)(bytes),
  };
}
