/**
 * Ranks checks by how near they are to a change. `test/` mirrors the sources, so this needs only
 * paths, and no graph of imports.
 */
import { isManual } from './paths.ts';

/** The distance of a check that shares no folder with the change. */
const FAR = 100;

const withoutTest = (path: string): string => path.replace(/^test\//, '');

/**
 * The number of folders that one must go up from a changed file until the folder contains the
 * check's place. For a change to `src/raft/log.ts`:
 *
 *     -1   the changed file itself
 *      0   test/src/raft/walks.slow.test.ts
 *      1   test/src/replica/timing.slow.test.ts
 *    FAR   test/conformance/cli/merge.slow.test.ts
 *
 * A change to the manual concerns only the page's commands and `test/docs`. Other checks have the
 * distance `Infinity`, and are not selected.
 */
function distance(changed: string, place: string): number {
  if (changed === place) return -1;
  if (isManual(changed)) return place.startsWith('test/docs/') ? 1 : Number.POSITIVE_INFINITY;
  const folders = withoutTest(changed).split('/').slice(0, -1);
  const parts = withoutTest(place).split('/');
  const differing = folders.findIndex((folder, i) => folder !== parts[i]);
  const shared = differing < 0 ? folders.length : differing;
  return shared === 0 ? FAR : folders.length - shared;
}

/**
 * @param changed the changed files, or `undefined` if they are unknown
 * @param places the files or folders that a check belongs to
 */
export function distanceToChange(
  changed: readonly string[] | undefined,
  places: readonly string[],
): number {
  if (changed === undefined) return FAR;
  return changed.reduce(
    (least, path) => Math.min(least, ...places.map((place) => distance(path, place))),
    Number.POSITIVE_INFINITY,
  );
}
