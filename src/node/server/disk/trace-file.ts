import { fstatSync, openSync, readSync, writeSync } from 'node:fs';
import { closeQuietly, closingOnError } from './files.ts';

/** A trace log on disk. */
export interface TraceFile {
  /** Appends whole lines, as one write to the operating system, which keeps them when the process is killed. It is not synced to the disk. */
  write(text: string): void;
  close(): void;
}

/** Does the file end in the middle of a line? */
function isTorn(fd: number): boolean {
  const { size } = fstatSync(fd);
  const last = Buffer.alloc(1);
  return size > 0 && readSync(fd, last, 0, 1, size - 1) === 1 && last.toString() !== '\n';
}

/**
 * Opens a trace log for appending. A line that a crash left unfinished is terminated, so that it does not corrupt the next line.
 * @param onError called for the first failed write. Nothing is written after that, because a log may be truncated but must have no gaps.
 * @throws Error if the file cannot be opened
 */
export function openTraceFile(path: string, onError: (error: unknown) => void): TraceFile {
  const fd = openSync(path, 'a+');
  let broken = false;
  const write = (text: string): void => {
    if (broken) return;
    try {
      const bytes = Buffer.from(text);
      for (let done = 0; done < bytes.length; ) done += writeSync(fd, bytes, done);
    } catch (error) {
      broken = true;
      onError(error);
    }
  };
  if (closingOnError(fd, () => isTorn(fd))) write('\n');
  return { write, close: () => closeQuietly(fd) };
}
