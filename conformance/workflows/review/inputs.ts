/**
 * Decides whether each version has run with its own files. Code can leave its snapshot, for example
 * by a path from the current folder. Both versions then read the same file, and would seem equal
 * even if that file has changed.
 *
 * Tests: test/conformance/workflows/review/evidence.slow.test.ts.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isRegularFile, pathIn } from '../../support/index-node.ts';
import { type DependencyChange, dependencyDoubt } from './dependencies.ts';
import { isInPackage } from './snapshot.ts';
import { realOf, type Use, type Uses, withUses } from './watch.ts';

export interface Watched {
  /** The root of the working tree. */
  readonly working: string;
  /** The roots of the snapshots. */
  readonly snapshots: readonly string[];
  /** The files in which a version differs from the working tree. */
  readonly changed: readonly string[];
  /** Those in which the new version does. */
  readonly stale: readonly string[];
  /** Those that are neither source code nor specifications. */
  readonly data: readonly string[];
  readonly ignored: readonly string[];
  readonly dependencies: readonly DependencyChange[];
  /** Whether a file other than a specification, a model's configuration or Markdown has changed. */
  readonly isEdited: boolean;
}

export interface InputDoubts {
  /** The reason why the new version may not have run with its own files. */
  readonly stale?: string | undefined;
  /** The reason why the two versions may have read one file, in which they should differ. */
  readonly shared?: string | undefined;
  /** The changed data files that a version has read from its own copy. */
  readonly dataRead?: readonly string[];
}

export function inputDoubts(watched: Watched): Promise<InputDoubts> {
  return withUses((uses) => ({
    stale: staleInput(watched, uses),
    shared: sharedInput(watched, uses),
    dataRead: dataRead(watched, uses),
  }));
}

function dataRead({ snapshots, data }: Watched, { all }: Uses): readonly string[] {
  const paths = all.flatMap(({ real }) => snapshots.flatMap((root) => pathIn(root, real) ?? []));
  return data.filter((path) => paths.includes(path));
}

function staleInput(watched: Watched, uses: Uses): string | undefined {
  const { stale } = watched;
  const file = uses.hasStartedProgram
    ? stale[0]
    : (readInWorkingTree(watched, stale, uses) ?? nativeData(watched, stale, uses));
  return (
    file &&
    `the code may read ${file} from the working tree, where it differs, so check out the version under review`
  );
}

function sharedInput(watched: Watched, uses: Uses): string | undefined {
  const [unknown] = uses.all.flatMap((use) => withoutHistory(watched, use) ?? []);
  if (unknown !== undefined) return `${unknown}, so its earlier version is unknown`;

  const shared = readInWorkingTree(watched, watched.changed, uses);
  if (shared !== undefined)
    return `${shared} has changed, but both versions read it from the working tree`;
  const data = nativeData(watched, watched.changed, uses);
  if (data !== undefined)
    return `${data} has changed, and ${basename(uses.native ?? '')} may read it from the working tree in both versions`;

  const { hasStartedProgram, preloaded } = uses;
  return hasStartedProgram && watched.isEdited
    ? 'the code starts a process or a thread, which may read the working tree in both versions'
    : dependencyDoubt(watched.dependencies, {
        // A link and its target may name different packages.
        files: uses.all.flatMap(({ file, real }) => [...new Set([file, real])]),
        preloaded,
        hasStartedProgram,
      });
}

/** Says why git has no versions of a file, unless it has, or the file belongs to a package. */
function withoutHistory(
  { working, snapshots, ignored }: Watched,
  { real, isModule, isListed }: Use,
): string | undefined {
  const [copied] = snapshots.flatMap((root) => pathIn(root, real) ?? []);
  if (copied === undefined && snapshots.some((root) => pathIn(dirname(root), real) !== undefined))
    return undefined;
  const path = copied ?? pathIn(working, real);
  if (isInPackage(path ?? real)) return undefined;
  if (path === undefined) return isModule ? `${real} is outside the repository` : undefined;

  const isIgnored = ignored.some((one) => `${path}/`.startsWith(`${one}/`));
  return isIgnored && (isListed || isRegularFile(real)) ? `git ignores ${path}` : undefined;
}

/** The first of some changed files that affects what the code has seen in the working tree. */
function readInWorkingTree(
  { working, snapshots }: Watched,
  changed: readonly string[],
  { all }: Uses,
): string | undefined {
  const contains = (outer: string, inner: string): boolean => pathIn(outer, inner) !== undefined;
  // The temporary folder may be inside the working tree.
  const isShared = (file: string): boolean =>
    contains(working, file) &&
    !isInPackage(pathIn(working, file) ?? '') &&
    !snapshots.some((root) => contains(dirname(root), file));
  // A folder's files matter if it was listed, or if they decide whether it exists.
  const isInEveryVersion = (folder: string): boolean =>
    existsSync(folder) &&
    snapshots.every((root) => existsSync(join(root, pathIn(working, folder) ?? '')));

  const seen = all.flatMap(({ file, real, isListed }) =>
    [...new Set([file, real])]
      .filter(isShared)
      .map((path) => ({ path, isWhole: isListed || !isInEveryVersion(path) })),
  );
  return changed.find((one) => {
    const place = join(working, one);
    // The code may have reached a changed link through another link.
    const target = realOf(place);
    return seen.some(
      ({ path, isWhole }) =>
        contains(place, path) || contains(target, path) || (isWhole && contains(path, place)),
    );
  });
}

/** The first of some changed files that native code may have read. */
function nativeData(
  { data }: Watched,
  changed: readonly string[],
  { native }: Uses,
): string | undefined {
  return native === undefined ? undefined : changed.find((one) => data.includes(one));
}
