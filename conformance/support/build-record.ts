/**
 * Identifies a build. The build imports this file, so it must not load the checker, which would
 * take a large part of the build's time.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export function sha256(data: string | Uint8Array): string {
  return createHash('sha256').update(data).digest('hex');
}

/** The folders of Lockstep's `dist/` that the commands run. Other packages are taken whole. */
export const BUILT: readonly string[] = ['src', 'conformance', 'chunks'];

/** A hash of the JavaScript in a package's `dist/`. */
export function distHash(root: string, folders: readonly string[] = ['.']): string {
  const below = (folder: string): readonly string[] =>
    readdirSync(join(root, 'dist', folder), { recursive: true, encoding: 'utf8' }).map((name) =>
      join(folder, name),
    );
  const names = folders.flatMap(below).filter((name) => /\.[cm]?js$/.test(name));
  return sha256(
    names
      .sort()
      .reduce(
        (all, name) => `${all}${name} ${sha256(readFileSync(join(root, 'dist', name)))}\n`,
        '',
      ),
  );
}

/**
 * The build writes this file. Its hashes of the sources tell the protocols apart, which the bundled
 * files do not.
 */
export const BUILD_RECORD = 'dist/hashes.json';

export interface BuildRecord {
  /** The `distHash` of the files that were built from these sources. */
  readonly built: string;
  readonly engine: string;
  readonly protocols: Readonly<Record<string, string>>;
}
