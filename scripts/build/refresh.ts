/** Runs a build if its inputs have changed, and keeps its stamp true however the build ends. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, parse } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { withLock } from './lock.ts';
import {
  inputFiles,
  inputHash,
  type Part,
  type Stamp,
  type State,
  stateOf,
  statusOf,
  toolVersions,
} from './state.mjs';

/** Writes a part, and returns the paths of its files, relative to the clone. */
type Build = (before: State) => Promise<readonly string[]>;

const REASONS: Readonly<Record<Exclude<State, 'current'>, string>> = {
  missing: 'dist/ has no complete build of it',
  partial: 'the last build left out a stage',
  stale: 'its sources have changed',
};

/**
 * The main function of a build script. A failure sets the exit code of the process.
 * @param isPartial whether `build` leaves out the part's optional stage
 */
export async function refresh(
  root: string,
  part: Part,
  build: Build,
  isPartial: boolean = false,
): Promise<void> {
  const neededFor = (): Exclude<State, 'current'> | undefined => {
    const state = stateOf(root, part);
    return state === 'current' || (isPartial && state === 'partial') ? undefined : state;
  };
  // A finished clone may be read-only, so the first look takes no lock.
  if (neededFor() === undefined) return;

  let isOvertaken = false;
  await withLock(join(root, 'dist', 'locks', parse(part.stamp).name), async () => {
    const state = neededFor();
    if (state === undefined) return;

    console.error(`Building ${part.title}, because ${REASONS[state]} ...`);
    const start = performance.now();
    const file = join(root, part.stamp);
    // Without a stamp, an interrupted build is not used, even if the edit is undone later.
    rmSync(file, { force: true });
    const times = changeTimes(root, part);
    const used = { inputs: inputHash(root, part), tools: toolVersions(root) };
    const built = await build(state);
    isOvertaken = changeTimes(root, part) !== times;
    if (isOvertaken) return;

    const sizes = Object.fromEntries(built.map((path) => [path, statusOf(root, path)?.size]));
    const stamp: Stamp = { ...used, sizes, isPartial };
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify(stamp));
    console.error(`Built in ${((performance.now() - start) / 1000).toFixed(1)} s.`);
  }).catch((error: unknown) => {
    // The usual cause is a syntax error, which the bundler's message shows in full.
    console.error(error instanceof Error ? stripVTControlCharacters(error.message) : error);
    process.exitCode = 1;
  });
  if (isOvertaken) restart();
}

/** Runs this script again. That needs a new process, because a build imports some of its inputs. */
function restart(): void {
  console.error('A source changed during the build, so the build starts again.');
  const args = [...process.execArgv, ...process.argv.slice(1)];
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
}

/** Unlike a hash, the times also reveal an edit that the build read, and that was then undone. */
function changeTimes(root: string, part: Part): string {
  return inputFiles(root, part)
    .map((path) => `${path} ${statusOf(root, path)?.ctimeMs}`)
    .join('\n');
}
