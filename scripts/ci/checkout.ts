/** Reads the files of a checkout, as git sees them. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';

export interface Checkout {
  /** The mode and digest of each file that is tracked, or untracked and not ignored. The paths are sorted. */
  readonly files: ReadonlyMap<string, string>;
  /** The same for the last commit. */
  readonly committed: ReadonlyMap<string, string>;
  readonly read: (path: string) => string;
}

export function sha256(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

export function readCheckout(root: string): Checkout {
  const git = (...args: readonly string[]): readonly string[] =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 })
      .split('\0')
      .filter((line) => line !== '');
  const files = new Map<string, string>();
  for (const path of git('ls-files', '-z', '--cached', '--others', '--exclude-standard').toSorted()) {
    const file = join(root, path);
    const stats = lstatSync(file, { throwIfNoEntry: false });
    if (stats === undefined) continue;
    if (stats.isSymbolicLink()) files.set(path, `link ${readlinkSync(file)}`);
    // Like git, this keeps only the executable bit, because the other bits depend on the umask.
    else if (stats.isFile()) files.set(path, `${stats.mode & 0o100 ? 'executable' : 'file'} ${sha256(readFileSync(file))}`);
    // Git does not list the files of a nested repository, so it counts as changed in every run.
    else files.set(path, `folder ${Math.random()}`);
  }
  const committed = git('ls-tree', '-z', '-r', 'HEAD').map((line): [string, string] => {
    const tab = line.indexOf('\t');
    return [line.slice(tab + 1), line.slice(0, tab)];
  });
  return { files, committed: new Map(committed), read: (path) => readFileSync(join(root, path), 'utf8') };
}
