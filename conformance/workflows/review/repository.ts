/** Asks git about the versions of a project. */
import { realpathSync, rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import { commitOf, FETCH_ALL } from '../../mutation/index-node.ts';
import { getOrCompute, once } from '../../support/index.ts';
import { git, isFile, readTextFile } from '../../support/index-node.ts';

/** The two versions to compare. */
export interface Range {
  /** The merge base of the two revisions. */
  readonly base: string;
  /** The commit under review, or `undefined` for the working tree. */
  readonly head: string | undefined;
  /** The names to print, such as `main` and `the working tree`. */
  readonly names: readonly [base: string, head: string];
}

/** Selects files by their paths from the root. */
export type Selection = (path: string) => boolean;

/** Windows limits the length of a command. */
const PATHS_PER_CALL = 400;

/** The git repository that contains a folder. */
export class Repository {
  readonly root: string;
  /** The path from the root to that folder. */
  private readonly prefix: string;
  /** The results of `changed`, each of which costs git a scan of the working tree. */
  private readonly changes: Map<string, readonly string[]> = new Map();

  /** @throws TlaError `usage` if the folder is not in a repository */
  constructor(folder: string) {
    this.root = realpathSync(git(folder, ['rev-parse', '--show-toplevel']).trim());
    this.prefix = git(folder, ['rev-parse', '--show-prefix']).trim();
  }

  /** Makes a path relative to the root of the repository. `fromHere` is the inverse. */
  fromRoot(file: string): string {
    return posix.join(this.prefix, file);
  }

  fromHere(file: string): string {
    return posix.relative(this.prefix, file);
  }

  git(...args: readonly string[]): string {
    return git(this.root, args);
  }

  /**
   * Resolves `BASE`, `BASE..HEAD` or no argument. Commits on BASE after the merge base are not part
   * of the change.
   * @throws TlaError `usage`
   */
  range(text: string | undefined): Range {
    const [from = '', to = ''] = (text ?? '').split(/\.{2,3}/);
    const name = from === '' ? this.mainBranch() : from;
    const head = to === '' ? undefined : commitOf(this.root, to);
    const base = this.mergeBase(name, to === '' ? 'HEAD' : to);
    return {
      base,
      head,
      names: [
        name === 'origin/HEAD' ? this.git('rev-parse', '--abbrev-ref', name).trim() : name,
        to === '' ? 'the working tree' : to,
      ],
    };
  }

  /**
   * @throws TlaError `usage` if there is no merge base, or if the missing part of a shallow history
   *   could contain a later one
   */
  private mergeBase(name: string, head: string): string {
    const tips = [commitOf(this.root, name), commitOf(this.root, head)];
    const [tip = '', other] = tips;
    if (tip === other) return tip;

    const base = orUndefined(() => this.git('merge-base', ...tips).trim());
    const isShallow = this.git('rev-parse', '--is-shallow-repository').trim() === 'true';
    if (base === undefined && !isShallow)
      throw usageError(`${name} and ${head} have no common ancestor`);
    // Where a shallow history is cut off, a commit seems to have no parents.
    const isCutAbove = (commit: string): boolean =>
      this.git('rev-list', '--max-parents=0', ...tips, `^${commit}`) !== '';
    if (base === undefined || (isShallow && !tips.includes(base) && isCutAbove(base)))
      throw usageError(
        `This checkout is too shallow to show where ${head} diverged from ${name}. ${FETCH_ALL}`,
      );
    return base;
  }

  private mainBranch(): string {
    const known = ['origin/HEAD', 'origin/main', 'origin/master', 'main', 'master'];
    const refs = this.git(
      'for-each-ref',
      '--format=%(refname:lstrip=2)',
      ...known.map((name) => `refs/*/${name}`),
    );
    const found = known.find((name) => refs.split('\n').includes(name));
    if (found === undefined)
      throw usageError(
        `There is no branch ${known.slice(1).join(', ')} here: name the revision to compare with. ${FETCH_ALL}`,
      );
    return found;
  }

  /** Returns the changed files, relative to the root. */
  changed({ base, head }: Pick<Range, 'base' | 'head'>): readonly string[] {
    const commits = head === undefined ? [base] : [base, head];
    return getOrCompute(this.changes, commits.join(), () => {
      const differing = this.paths(
        'diff',
        '--name-only',
        '--no-renames',
        '--ignore-submodules=none',
        ...commits,
      );
      return [...differing, ...(head === undefined ? this.paths('ls-files', ...UNTRACKED) : [])];
    });
  }

  /**
   * The text of a file, which is empty if the version lacks it.
   * @param commit undefined for the working tree
   */
  textOf(commit: string | undefined, path: string): string {
    if (commit !== undefined)
      return orUndefined(() => this.git('cat-file', 'blob', `${commit}:${path}`)) ?? '';
    return isFile(this.root, path) ? readTextFile(join(this.root, path)) : '';
  }

  /** Returns the files and submodules of the working tree that git does not ignore. */
  files(): readonly string[] {
    return [...new Set(this.paths('ls-files', '--cached', ...UNTRACKED))];
  }

  /** Returns the ignored files and folders. */
  readonly ignored: () => readonly string[] = once(() =>
    this.paths('ls-files', '--ignored', '--directory', ...UNTRACKED),
  );

  /**
   * Writes a commit to a folder. Returns its paths, each with the commit that it points to if it is
   * a submodule.
   * @param only selects the files, instead of all
   */
  checkOut(commit: string, to: string, only?: Selection): ReadonlyMap<string, string | undefined> {
    const entries = this.paths('ls-tree', '-r', commit).map(
      (line) => [line.slice(line.indexOf('\t') + 1), /^\d+ commit (\w+)/.exec(line)?.[1]] as const,
    );
    const found = new Map(entries.filter(([path]) => only?.(path) !== false));
    // A separate index leaves the repository untouched.
    const env = { ...process.env, GIT_INDEX_FILE: `${to}.lockstep-index` };
    const write = (...paths: readonly string[]): string =>
      git(this.root, ['checkout-index', `--prefix=${to}/`, ...paths], env);
    git(this.root, ['read-tree', '--no-sparse-checkout', commit], env);
    if (only === undefined) write('--all');
    else
      for (let at = 0; at < found.size; at += PATHS_PER_CALL)
        write('--', ...[...found.keys()].slice(at, at + PATHS_PER_CALL));
    rmSync(env.GIT_INDEX_FILE);
    return found;
  }

  private paths(command: string, ...args: readonly string[]): readonly string[] {
    const listed = this.git(command, '-z', ...args).split('\0');
    return listed.filter((path) => path !== '').map((path) => path.replace(/\/$/, ''));
  }
}

/** Installed packages count as ignored, even without a .gitignore. */
const UNTRACKED: readonly string[] = ['--others', '--exclude-standard', '--exclude=node_modules'];
