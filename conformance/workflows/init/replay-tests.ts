/** Finds a project's replay tests, which only its own test runner can run. */
import { join, posix } from 'node:path';
import { attempt } from '../../support/index.ts';
import { readTextFile } from '../../support/index-node.ts';
import { foldersAbove } from './installation.ts';

interface ReplayTest {
  readonly file: string;
  /** The nearest folder whose package.json has a `test` script. */
  readonly folder: string;
}

const REPLAYS = /\b(replayTests|expectReplay|expectRefusal)\(/;

/**
 * @param files the files to search
 * @param all the files of the repository
 */
export function replayTestsIn(
  root: string,
  files: ReadonlySet<string>,
  all: ReadonlySet<string>,
): readonly ReplayTest[] {
  const read = (file: string): string => readTextFile(join(root, file));
  const hasScript = (folder: string): boolean => {
    const manifest = posix.join(folder, 'package.json');
    return (
      all.has(manifest) && attempt(() => JSON.parse(read(manifest)).scripts.test) !== undefined
    );
  };
  const isReplay = (text: string): boolean =>
    text.includes('lockstep-consensus/vitest') && REPLAYS.test(text);

  return [...files]
    .filter((file) => /\.[cm]?[jt]sx?$/.test(file) && isReplay(read(file)))
    .flatMap((file) => {
      const folder = foldersAbove(file).find(hasScript);
      return folder === undefined ? [] : { file, folder };
    });
}
