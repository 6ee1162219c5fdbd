import { fstatSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isLockFile } from './directory-lock.ts';

/**
 * Files that a shell, a supervisor or a file system may put into a new data directory before the
 * server starts.
 */
const HARMLESS = /^(log|.*\.(log|out|err|pid)|lost\+found|\.DS_Store|\.gitkeep|\.gitignore)$/;

/** Is standard output or standard error redirected to this file? */
function isOutput(path: string): boolean {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return [1, 2]
      .map((fd) => fstatSync(fd, { bigint: true }))
      .some((output) => output.dev === dev && output.ino === ino);
  } catch {
    // A broken link, or a closed stream.
    return false;
  }
}

/**
 * Lists the files that prevent a data directory from being used for new data. This process's own
 * output, as in `--data DIR >DIR/log`, is ignored.
 */
export function foreignFiles(directory: string): readonly string[] {
  return readdirSync(directory).filter(
    (name) => !HARMLESS.test(name) && !isLockFile(name) && !isOutput(join(directory, name)),
  );
}
