import { lostFile } from './place.ts';
import { HEAD } from './records.ts';
import type { FileSystem } from './system.ts';
import { asError } from './tasks.ts';

/**
 * Checks that a log still has the record that was written last. `cp` writes into the existing file,
 * so an old copy can replace the contents of a log that stays in its place.
 */
export class LastRecord {
  private readonly fs: FileSystem;
  private readonly fd: number;
  private readonly path: string;
  /** The record's header, which has its number and checksum. */
  private readonly head: Buffer = Buffer.alloc(HEAD);
  private readonly found: Buffer = Buffer.alloc(HEAD);
  private at: number | undefined;

  constructor(fs: FileSystem, fd: number, path: string) {
    [this.fs, this.fd, this.path] = [fs, fd, path];
  }

  set(record: Buffer, at: number): void {
    record.copy(this.head, 0, 0, HEAD);
    this.at = at;
  }

  checkAtOnce(): Error | undefined {
    if (this.at === undefined) return undefined;
    try {
      return this.compare(this.fs.readSync(this.fd, this.found, 0, HEAD, this.at));
    } catch (error) {
      return asError(error);
    }
  }

  /** Like `checkAtOnce`, without blocking. */
  check(done: (error?: Error) => void): void {
    if (this.at === undefined) return done();
    this.fs.read(this.fd, this.found, 0, HEAD, this.at, (error, count) =>
      done(error ?? this.compare(count)),
    );
  }

  private compare(count: number | undefined): Error | undefined {
    return count === HEAD && this.found.equals(this.head)
      ? undefined
      : lostFile(this.path, 'overwritten');
  }
}
