import { fstatSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** What a shell, a supervisor or a file system puts into a new folder before the server starts. */
const HARMLESS = /^(log|.*\.(log|out|err|pid)|lost\+found|\.DS_Store|\.gitkeep|\.gitignore)$/;

/** Is standard output or standard error redirected to this file? */
function isOutput(path: string): boolean {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return [1, 2].map((fd) => fstatSync(fd, { bigint: true })).some((output) => output.dev === dev && output.ino === ino);
  } catch {
    // A broken link, or a closed stream.
    return false;
  }
}

/** The entries that keep a folder from being used for new data. The output of this process, as in `--data DIR >DIR/log`, is not among them. */
export function foreignFiles(folder: string): readonly string[] {
  return readdirSync(folder).filter((name) => !HARMLESS.test(name) && !isOutput(join(folder, name)));
}
