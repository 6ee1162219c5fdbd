import { type Files, hasCode } from './files.ts';
import type { FileId, Status } from './system.ts';
import { asError } from './tasks.ts';

/**
 * Checks that an open file is still the one at its path. Writes to a file that was deleted, moved
 * or replaced succeed, but the next start would not find them.
 *
 * Since Linux 6.13, a `stat` of the file makes its next write update the inode, which takes much
 * longer. So the file is examined only if its directory has changed, or may have changed.
 */

export const EXACT = { bigint: true } as const;

/** Changes that are this many milliseconds apart get different timestamps. */
const TICK = 20;
const SECOND = 1_000_000_000n;
const GONE = 'deleted, moved or replaced';

function isSameFile(a: FileId | undefined, b: FileId): boolean {
  return a?.ino === b.ino && a.dev === b.dev;
}

/** A state of the directory, and the time at which it was first seen. */
interface Seen {
  readonly status: Status;
  readonly since: number;
}

export class Place {
  private readonly files: Files;
  private readonly path: string;
  private readonly id: FileId;
  private seen: Seen | undefined;
  /** While the directory is in this state, the file is in its place. */
  private trusted: Seen | undefined;

  constructor(files: Files, name: string, id: FileId) {
    [this.files, this.path, this.id] = [files, files.path(name), id];
  }

  /** Returns an error if the file has left its place. */
  checkAtOnce(): Error | undefined {
    const { fs, directory } = this.files;
    try {
      const settled = this.settled(fs.statSync(directory, EXACT));
      if (settled !== undefined && settled === this.trusted) return undefined;
      return this.compare(fs.statSync(this.path, EXACT), settled);
    } catch (error) {
      return explained(asError(error), this.path);
    }
  }

  /** Like `checkAtOnce`, without blocking. */
  check(done: (error?: Error) => void): void {
    const { fs, directory } = this.files;
    fs.stat(directory, EXACT, (error, status) => {
      if (error) return done(explained(error, this.path));
      const settled = status && this.settled(status);
      if (settled !== undefined && settled === this.trusted) return done();
      fs.stat(this.path, EXACT, (failure, found) =>
        done(failure ? explained(failure, this.path) : this.compare(found, settled)),
      );
    });
  }

  /** Returns the directory's state, if any further change will give it another timestamp. */
  private settled(status: Status): Seen | undefined {
    const now = this.files.system.now();
    const known = this.seen?.status;
    if (this.seen === undefined || !isSameFile(known, status) || known?.ctimeNs !== status.ctimeNs)
      this.seen = { status, since: now };
    // Some file systems store only whole seconds.
    return now - this.seen.since >= TICK && status.ctimeNs % SECOND !== 0n ? this.seen : undefined;
  }

  private compare(found: FileId | undefined, settled: Seen | undefined): Error | undefined {
    if (!isSameFile(found, this.id)) return lostFile(this.path, GONE);
    this.trusted = settled;
    return undefined;
  }
}

/** Replaces the error of a file call with a clear one, if it shows that `path` is gone. */
export function explained(error: Error, path: string): Error {
  return hasCode(error, 'ENOENT', 'ENOTDIR') ? lostFile(path, GONE) : error;
}

export function lostFile(path: string, how: string): Error {
  const message = `${path} was ${how} while the server was running`;
  // The monitor recognizes a failure of the disk by this property.
  return Object.assign(new Error(message), { syscall: 'stat' });
}
