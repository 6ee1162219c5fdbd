import { close, fstat, open, read, writeFile } from 'node:fs';
import { promisify } from 'node:util';
import { PRIVATE } from './files.ts';

/**
 * A trace log on disk. Every call is asynchronous, so that a slow directory does not block the
 * process.
 */
export interface TraceFile {
  /**
   * Appends whole lines, as one write to the operating system, which keeps them when the process is
   * killed. It is not synced to the disk.
   */
  write(text: string): void;
  /** See `World.afterTrace`. */
  afterWrites(done: () => void): void;
  close(): Promise<void>;
}

/** Does the file end in the middle of a line? */
async function isTorn(fd: number): Promise<boolean> {
  const { size } = await promisify(fstat)(fd);
  const last = Buffer.from('\n');
  if (size > 0) await promisify(read)(fd, last, 0, 1, size - 1);
  return last.toString() !== '\n';
}

/**
 * Opens a trace log for appending. A line that a crash left unfinished is terminated, so that it
 * does not corrupt the next line.
 * @param onError called for the first failed write. Nothing is written after that, because a log
 *   may be truncated but must have no gaps.
 * @throws Error if the file cannot be opened
 */
export async function openTraceFile(
  path: string,
  onError: (error: unknown) => void,
): Promise<TraceFile> {
  const fd = await promisify(open)(path, 'a+', PRIVATE.file);
  let isBroken = false;
  let pending = 0;
  let written = Promise.resolve();
  const append = async (text: string): Promise<void> => {
    try {
      if (!isBroken) await promisify(writeFile)(fd, text);
    } catch (error) {
      isBroken = true;
      onError(error);
    }
    pending -= 1;
  };
  const file: TraceFile = {
    write: (text) => {
      pending += 1;
      written = written.then(() => append(text));
    },
    afterWrites: (done) => (pending === 0 ? done() : void written.then(done)),
    close: () => written.then(() => promisify(close)(fd)).catch(() => {}),
  };
  try {
    if (await isTorn(fd)) file.write('\n');
  } catch (error) {
    await file.close();
    throw error;
  }
  return file;
}
