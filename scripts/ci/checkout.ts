/** Reads the files and the history of a checkout, as git sees them. */
import { execFileSync, spawnSync } from 'node:child_process';
import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '../../conformance/support/build-record.ts';

export interface Checkout {
  /**
   * The mode and digest of each file that is tracked, or untracked and not ignored. The paths are
   * sorted.
   */
  readonly files: ReadonlyMap<string, string>;
  /** The same for the last commit. */
  readonly committed: ReadonlyMap<string, string>;
}

/** Runs git with `-z`, and returns the entries of its output. */
function gitEntries(root: string, args: readonly string[]): readonly string[] {
  return execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 })
    .split('\0')
    .filter((entry) => entry !== '');
}

export function readCheckout(root: string): Checkout {
  const git = (...args: readonly string[]): readonly string[] => gitEntries(root, args);
  const files = new Map<string, string>();
  for (const path of git(
    'ls-files',
    '-z',
    '--cached',
    '--others',
    '--exclude-standard',
  ).toSorted()) {
    const file = join(root, path);
    const stats = lstatSync(file, { throwIfNoEntry: false });
    if (stats === undefined) continue;
    if (stats.isSymbolicLink()) files.set(path, `link ${readlinkSync(file)}`);
    // Like git, this keeps only the executable bit, because the other bits depend on the umask.
    else if (stats.isFile())
      files.set(
        path,
        `${stats.mode & 0o100 ? 'executable' : 'file'} ${sha256(readFileSync(file))}`,
      );
    // Git does not list the files of a nested repository, so it counts as changed in every run.
    else files.set(path, `folder ${Math.random()}`);
  }
  const committed = git('ls-tree', '-z', '-r', 'HEAD').map((line): [string, string] => {
    const tab = line.indexOf('\t');
    return [line.slice(tab + 1), line.slice(0, tab)];
  });
  return { files, committed: new Map(committed) };
}

export function headOf(root: string): string {
  return execFileSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim();
}

export interface Changes {
  /**
   * The files of the working tree that were added, edited or deleted. A moved file has both its
   * paths.
   */
  readonly paths: readonly string[];
  readonly commits: number;
}

/** Returns `undefined` if the clone lacks the commit, for example because it is shallow. */
export function changesSince(root: string, commit: string): Changes | undefined {
  if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status !== 0)
    return undefined;
  const edited = gitEntries(root, ['diff', '-z', '--name-only', '--no-renames', commit, '--']);
  const untracked = gitEntries(root, ['ls-files', '-z', '--others', '--exclude-standard']);
  const commits = Number(
    execFileSync('git', ['rev-list', '--count', `${commit}..HEAD`], {
      cwd: root,
      encoding: 'utf8',
    }),
  );
  return { paths: [...edited, ...untracked], commits };
}
