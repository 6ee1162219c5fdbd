/** Random walks through a whole system, from a seed. */
import fc from 'fast-check';
import type { Model, Tagged } from '../../src/core/index.ts';
import { SEED } from '../seed.ts';
import { deepFreeze } from './freeze.ts';
import { startOf } from './stage.ts';

type Dice = (sides: number) => number;

/** A seeded random generator, so that one number from fast-check determines a whole walk. */
function dice(seed: number): Dice {
  let state = seed;
  return (sides) => {
    state = (state + 0x6d2b79f5) | 0;
    let h = Math.imul(state ^ (state >>> 15), 1 | state);
    h = (h + Math.imul(h ^ (h >>> 7), 61 | h)) ^ h;
    return ((h ^ (h >>> 14)) >>> 0) % sides;
  };
}

/** The relative frequency of each action type. The default is 10. */
export type Weights = Readonly<Record<string, number>>;

/** The model to walk through and the properties to check. */
export interface Walks<S, A extends Tagged> {
  readonly model: Model<S, A>;
  /** The first state. The default is the model's initial state. */
  readonly from?: S;
  readonly weights: Weights;
  /** The names of the properties that a step violates. */
  readonly violated: (before: S, after: S) => readonly string[];
  readonly steps: number;
  readonly numRuns: number;
  /**
   * The message that an action handles. If given, walks prefer recent messages, because old
   * messages stay in the network and would crowd them out.
   */
  readonly messageOf?: (action: A) => object | undefined;
}

/** The number of steps for which a message counts as recent. */
const LATEST = 12;

function byTypeOf<A extends Tagged>(actions: Iterable<A>): ReadonlyMap<string, readonly A[]> {
  const byType = new Map<string, A[]>();
  for (const action of actions) {
    const known = byType.get(action.type);
    if (known === undefined) byType.set(action.type, [action]);
    else known.push(action);
  }
  return byType;
}

/**
 * Picks an enabled action that changes the state. Picks the type first, so that types with few
 * instances get their turn.
 */
function stepOf<S, A extends Tagged>(
  m: Model<S, A>,
  weights: Weights,
  s: S,
  roll: Dice,
  isLatest: (action: A) => boolean,
): readonly [A, S] | undefined {
  const byType = byTypeOf(m.actions(s));
  for (const actions of byType.values()) for (const action of actions) isLatest(action);
  const types = [...byType.keys()].flatMap((type) =>
    Array.from({ length: weights[type] ?? 10 }, () => type),
  );
  const tried = (action: A | undefined): readonly [A, S] | undefined => {
    const next = action === undefined ? undefined : m.next(s, action);
    return action === undefined || next === undefined || next === s ? undefined : [action, next];
  };
  for (let tries = 0; tries < 100; tries++) {
    const known = byType.get(types[roll(types.length)] ?? '') ?? [];
    const latest = roll(4) > 0 ? known.filter(isLatest) : [];
    const instances = latest.length > 0 ? latest : known;
    const found = tried(instances[roll(instances.length)]);
    if (found !== undefined) return found;
  }
  const left = [...m.actions(s)].flatMap((action) => {
    const found = tried(action);
    return found === undefined ? [] : [found];
  });
  return left[roll(left.length)];
}

/**
 * Runs the walks and counts the actions by type. A failure prints every step, so that it can become
 * a scenario test.
 */
export function walk<S, A extends Tagged>(
  walks: Walks<S, A>,
  seed = SEED,
): ReadonlyMap<string, number> {
  const { model, weights, violated, steps, numRuns, messageOf } = walks;
  const fired = new Map<string, number>();
  const start = walks.from ?? startOf(model);
  fc.assert(
    fc.property(fc.noShrink(fc.integer()), (first) => {
      const roll = dice(first);
      const story: A[] = [];
      const since = new WeakMap<object, number>();
      let s: S = deepFreeze(start);
      for (let n = 0; n < steps; n++) {
        const isLatest = (action: A): boolean => {
          const message = messageOf?.(action);
          if (message === undefined) return false;
          const first = since.get(message) ?? n;
          since.set(message, first);
          return n - first < LATEST;
        };
        const found = stepOf(model, weights, s, roll, isLatest);
        if (found === undefined) return;
        const [action, next] = found;
        story.push(action);
        fired.set(action.type, (fired.get(action.type) ?? 0) + 1);
        const names = violated(s, deepFreeze(next));
        if (names.length > 0)
          throw new Error(
            `${names.join(', ')} after\n${story.map((a) => JSON.stringify(a)).join('\n')}`,
          );
        s = next;
      }
    }),
    { numRuns, seed },
  );
  return fired;
}

/** The maximum number of batches in `walkUntil`. */
const BATCHES = 10;

/**
 * Repeats walks until each type has fired more than `often` times, or the batches run out. Callers
 * should check the counts, because walks that do nothing also satisfy every property.
 */
export function walkUntil<S, A extends Tagged>(
  walks: Walks<S, A>,
  types: readonly string[],
  often: number,
): ReadonlyMap<string, number> {
  const fired = new Map<string, number>();
  let batches = 0;
  do {
    for (const [type, n] of walk(walks, SEED + batches))
      fired.set(type, (fired.get(type) ?? 0) + n);
    batches += 1;
  } while (batches < BATCHES && types.some((type) => (fired.get(type) ?? 0) <= often));
  return fired;
}
