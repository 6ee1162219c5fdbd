/**
 * Finds a behaviour for each action that random walks have missed. The search has a fixed seed
 * and counts states, so whether it reaches an action depends only on the model.
 */
import { Random } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { type Behaviours, itfOf, keyOf, type Reached } from './behaviours.ts';

const MAX_STATES = 10_000;
/** The first states are expanded breadth-first, so that a small model gets short behaviours. */
const NEAR_STATES = 500;
/** The replay of a stateful system takes quadratic time. */
const MAX_DEPTH = 2_000;
/** The number of random states that compete for the next expansion. */
const RIVALS = 4;

/**
 * @returns an ITF trace for each wanted action that the search has reached
 * @throws TlaError if the specification cannot be evaluated
 */
export function tracesTo(
  wanted: ReadonlySet<string>,
  behaviours: Behaviours,
): ReadonlyMap<string, string> {
  const traces = new Map<string, string>();
  const frontier = new Frontier(behaviours);
  for (const state of behaviours.initial()) frontier.add(state);

  for (let done = 0; done < MAX_STATES && traces.size < wanted.size; done++) {
    const before = done < NEAR_STATES ? frontier.nearest() : frontier.promising();
    if (before === undefined) break;

    for (const state of behaviours.next(before)) {
      for (const name of wanted)
        if (state.names.has(name) && !traces.has(name))
          traces.set(name, itfOf(behaviours.program, state, `a behaviour that takes ${name}`));
      frontier.add(state);
    }
  }
  return traces;
}

/** The states that have yet to be expanded, by the action that led to them. */
class Frontier {
  private readonly behaviours: Behaviours;
  private readonly byAction: Map<string | undefined, Reached[]> = new Map();
  private readonly seen: Set<string> = new Set();
  private readonly random: Random = Random.forRun(1, 0);

  constructor(behaviours: Behaviours) {
    this.behaviours = behaviours;
  }

  add(state: Reached): void {
    const key = keyOf(state);
    if (this.seen.has(key) || state.depth >= MAX_DEPTH) return;
    this.seen.add(key);
    if (this.behaviours.isWithin(state))
      getOrCompute(this.byAction, state.action?.name, () => []).push(state);
  }

  nearest(): Reached | undefined {
    const depthOf = ([first]: readonly Reached[]): number => first?.depth ?? 0;
    const [list] = this.lists().sort((a, b) => depthOf(a) - depthOf(b));
    return list?.shift();
  }

  /**
   * Every action gets the same share, so that the states after a rare one are not crowded out. A
   * behaviour with many different actions is the likeliest to enable a further one.
   */
  promising(): Reached | undefined {
    const list = this.random.pick(this.lists()) ?? [];
    if (list.length === 0) return undefined;
    const variety = (i: number): number => list[i]?.names.size ?? 0;
    const rivals = Array.from({ length: RIVALS }, () => this.random.below(list.length));
    const [best = 0] = rivals.sort((a, b) => variety(b) - variety(a));
    return list.splice(best, 1)[0];
  }

  private lists(): Reached[][] {
    return [...this.byAction.values()].filter(({ length }) => length > 0);
  }
}
