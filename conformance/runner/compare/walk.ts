/**
 * Random walks, for models that are too large to search exhaustively. Each pair on a walk is
 * compared in full.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { Random, Visited } from '../../checker/index.ts';
import type { Coroutine } from './coroutine.ts';
import { divergenceAfter } from './divergence.ts';
import type { LockstepOptions, OnPair } from './exhaustive.ts';
import type { Divergence } from './findings.ts';
import { initialPairs } from './initial.ts';
import { STUTTER } from './labels.ts';
import type { CodeSuccessor, Pair } from './paired-states.ts';
import { pairA, pairB } from './reached.ts';
import { type LockstepResult, Tally } from './result.ts';
import type { Sides } from './sides.ts';
import { Swarm } from './swarm.ts';

/** Progress is reported after this many steps. */
const PROGRESS_EVERY = 64;

export interface WalkOptions extends Pick<LockstepOptions, 'onProgress' | 'onWarning' | 'rigour'> {
  readonly walks: number;
  /** The maximum number of steps in one walk. */
  readonly depth: number;
  /** The same seed gives the same walks. */
  readonly seed: number;
  /** The actions to take seldom, by their names in the code or in the specification. */
  readonly rare?: readonly string[] | undefined;
}

/**
 * Checks one model along random walks, so the result is never complete. It yields whenever the code
 * must be awaited.
 * @throws LayoutMismatch (see `withProgram`), TlaError
 */
export function* walksWaiting<S, A extends Tagged>(
  sides: Sides<S, A>,
  options: WalkOptions,
  onPair?: OnPair<S, A>,
): Coroutine<LockstepResult> {
  const { rare = [], onProgress, onWarning } = options;
  if (options.rigour === 'light') sides.told?.sample();
  const tally = new Tally(sides);
  const comparison = sides.pairCheck();
  const visited = new Visited();
  let depth = 0;
  let steps = 0;

  const divergence = yield* walkAll();
  const shortfall = divergence === undefined ? tally.shortfall() : undefined;
  const unknown = rare.find(
    (name) =>
      !sides.actionTypes.includes(name) &&
      !sides.program.instances.some((one) => one.name === name),
  );
  if (unknown !== undefined && divergence === undefined)
    onWarning?.(`walks.rare names ${unknown}, which is not an action of this model`);
  if (onWarning !== undefined) for (const { text } of sides.warnings()) onWarning(text);
  const verdict = shortfall === undefined ? 'identical' : 'incomplete';
  return tally.result({
    verdict: divergence ? 'divergent' : verdict,
    complete: false,
    states: visited.count,
    depth,
    divergence,
    message: undefined,
    ...shortfall,
  });

  function* walkAll(): Coroutine<Divergence | undefined> {
    yield* sides.prepare([]);
    const initial = initialPairs(sides);
    if ('divergence' in initial) return initial.divergence;
    for (let n = 0; n < options.walks; n++) {
      const random = Random.forRun(options.seed, n);
      const found = yield* walk(random.pick(initial.pairs), new Swarm(random));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Runs one walk, and returns the divergence that ends it, if any. */
  function* walk(start: Pair<S> | undefined, swarm: Swarm): Coroutine<Divergence | undefined> {
    const path: Pair<S>[] = [];
    for (
      let at = start;
      at !== undefined;
      at = path.length > options.depth ? undefined : choose(at, swarm)
    ) {
      path.push(at);
      depth = Math.max(depth, path.length);
      if (!sides.isPrepared(at.state)) yield* sides.prepare([at.state]);
      if (!comparison.compare(at)) return divergenceAfter(sides, at, path, comparison);
      count(at);
      onPair?.(at, () => [...path], {
        sides,
        successors: comparison.successors,
        depth: path.length,
      });
    }
    return undefined;
  }

  function choose(at: Pair<S>, swarm: Swarm): CodeSuccessor<S, A> | undefined {
    const moving = comparison.within.filter(
      (c) => pairA(c) !== pairA(at) || pairB(c) !== pairB(at) || c.orderA !== at.orderA,
    );
    return swarm.choose(
      moving.map((step) => ({
        step,
        // A running server handles all messages in one action, so the steps of the specification
        // tell more.
        action: step.claim.steps[0]?.name ?? step.action.type,
        // By convention, the first parameter of an action is the process that takes it.
        actor: sides.action(step.claim.steps[0]?.label ?? STUTTER)?.parameters[0]?.value,
        isRare: rare.includes(step.action.type) || rare.includes(step.claim.steps[0]?.name ?? ''),
        isNew: visited.find(pairA(step), pairB(step)) < 0,
      })),
    );
  }

  /** Reports progress, and counts a pair's steps on the first visit only. */
  function count(at: Pair<S>): void {
    steps += 1;
    if (steps % PROGRESS_EVERY === 0)
      onProgress?.({
        states: visited.count,
        transitions: tally.transitions,
        depth,
        queue: 0,
        seconds: tally.seconds(),
      });
    if (visited.add(pairA(at), pairB(at), -1) < 0) return;
    tally.transitions += comparison.transitions;
    for (const c of comparison.successors) tally.add(c);
  }
}
