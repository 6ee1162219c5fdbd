/**
 * The long runs that end a search. A search takes each step after a shortest path, so it misses a
 * bug that needs a long history in state that the key cannot see, such as a global or a file.
 */
import type { BoundModel } from '../../compare/binding.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { SequenceRunner } from './runner.ts';

/** The calls of each run. The short runs come first, because their failures shrink faster. */
const LENGTHS: readonly number[] = [200, 200, 200, 200, 200, 1000];
/** If each call must repeat all earlier ones, the cost of a run is the square of its length. */
const LENGTHS_WITH_REPEATS: readonly number[] = [200];

/**
 * @param walks the user's random walks, which replace the default runs
 * @throws Halt
 */
export function* takeLongRuns(runner: SequenceRunner, walks: BoundModel['walks']): Coroutine<void> {
  const { options, oracle, sequenceDriver } = runner;
  const byDefault = sequenceDriver.repeatsCalls ? LENGTHS_WITH_REPEATS : LENGTHS;
  const lengths =
    walks === undefined ? byDefault : Array.from({ length: walks.count }, () => walks.depth);
  for (const [i, length] of lengths.entries()) {
    // As in swarm testing, a run without some calls builds up what these calls would undo.
    const isSwarm = i % 2 === 1 && i < lengths.length - 1;
    const types = isSwarm ? [...oracle.live.steps.offered] : [];
    const rare = types.filter(() => options.random.below(3) === 0);
    yield* runner.runLong(length, [...options.rare, ...rare]);
  }
}
