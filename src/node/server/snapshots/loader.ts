import type { Restorer } from '../state/snapshot-format.ts';
import type { World } from '../world/world.ts';
import type { Chunks, Guard } from './chunks.ts';
import type { Chunk, Manifest } from './manifest.ts';

/**
 * A step ends after this many milliseconds. The server handles messages between steps, so shorter
 * steps would mean more turns and disk writes. A server that only catches up on commands has
 * clients waiting, and takes short steps. The limit on characters also divides the work in the
 * simulator, whose clock stands still during a step.
 */
const STEP = { time: 20, shortTime: 8, length: 2 ** 19 } as const;
/** This many chunks are read while an earlier one is being loaded. */
const READ_AHEAD = 2;

interface LoaderParts {
  readonly chunks: Chunks;
  readonly world: Pick<World, 'now' | 'soon'>;
  readonly guard: Guard;
}

/**
 * Lines to load: those of a chunk once it is read, or those of the tail. `from` is absent for the
 * base.
 */
interface Portion {
  readonly chunk?: Chunk;
  readonly from?: number;
  lines?: Iterable<string>;
}

/**
 * Loads a snapshot in the background, a few lines per step.
 * @param known the position of the machine that `restorer` starts from, or `undefined` if it needs
 *   the base
 */
export function load(
  p: LoaderParts,
  manifest: Manifest,
  known: number | undefined,
  restorer: Restorer,
  done: () => void,
): void {
  const { base, commands, tail } = manifest;
  const portions: Portion[] = [
    ...(known === undefined ? base.chunks.map((chunk) => ({ chunk })) : []),
    ...commands
      .filter(({ to }) => to > (known ?? base.count))
      .map((chunk) => ({ chunk, from: chunk.from })),
    ...tail.map(({ value, from }) => ({ from, lines: [value] })),
  ];
  const finish = (): void => {
    restorer.finish(manifest.index);
    done();
  };
  loadPortions(p, portions, restorer, finish, known === undefined ? STEP.time : STEP.shortTime);
}

/** Passes all lines to the restorer in the background. @param time the milliseconds of one step */
export function loadPortions(
  p: LoaderParts,
  portions: readonly Portion[],
  restorer: Restorer,
  done: () => void,
  time: number = STEP.time,
): void {
  let requested = 0;
  let length = 0;
  let isWaiting = false;

  const readAhead = (current: number): void => {
    for (const portion of portions.slice(requested, current + READ_AHEAD + 1)) {
      requested += 1;
      if (portion.chunk === undefined) continue;
      p.chunks.lines(portion.chunk.name, (lines) => {
        portion.lines = lines;
        if (isWaiting) step();
      });
    }
  };

  /** Yields wherever a step may end. */
  function* loadAll(): Generator<undefined, void> {
    for (const [current, portion] of portions.entries()) {
      readAhead(current);
      while (portion.lines === undefined) {
        isWaiting = true;
        yield;
      }
      isWaiting = false;
      let { from } = portion;
      for (const line of portion.lines) {
        length += line.length;
        if (from === undefined) restorer.addBase(line);
        else from = yield* restorer.addCommands(line, from);
        yield;
      }
      portion.lines = [];
    }
  }
  const work = loadAll();

  const step = (): void => {
    const end = p.world.now() + time;
    for (length = 0; length < STEP.length && p.world.now() < end; ) {
      if (work.next().done === true) return done();
      if (isWaiting) return;
    }
    p.world.soon(() => p.guard(step));
  };

  p.world.soon(() => p.guard(step));
}
