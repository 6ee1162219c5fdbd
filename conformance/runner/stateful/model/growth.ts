/**
 * Tells a counter from state that is only large, such as the order of a set. A search would need
 * thousands of states for that, and one system that repeats a cycle of calls needs a few hundred
 * calls.
 */
import type { Coroutine } from '../../compare/coroutine.ts';
import { type Action, CHOICES, isFailure, type Observation } from '../contract/contract.ts';
import { KeptSystem } from '../contract/kept-system.ts';
import { edgesTo, type Graph, type NodeState } from './graph.ts';

/** The keys count as endless if a cycle gives a new key this many times in a row. */
const ROUNDS = 256;

/** Two states on one path, with the same state of the specification and different keys. */
export interface Cycle {
  readonly from: NodeState;
  readonly to: NodeState;
}

export function* isEndless(graph: Graph, { from, to }: Cycle): Coroutine<boolean> {
  const path = edgesTo(to).map(({ action }) => action);
  const keys = new Set<string | undefined>();
  const system = new KeptSystem(graph.options.driver);
  let seen = yield* system.open();
  try {
    for (let calls = path; keys.size < ROUNDS; calls = path.slice(from.depth)) {
      for (const call of calls) {
        if (isFailure(seen) || !offers(seen, call)) return false;
        seen = yield* system.take(call);
      }
      if (isFailure(seen) || !graph.matches(seen, to, true) || keys.has(seen.key)) return false;
      keys.add(seen.key);
    }
    return true;
  } finally {
    yield* system.release(isFailure(seen));
  }
}

/** A binding may bound a counter by no longer listing the call that raises it. */
function offers({ actions }: Observation, call: Action): boolean {
  const text = JSON.stringify({ ...call, [CHOICES]: undefined });
  return actions?.some((action) => JSON.stringify(action) === text) ?? true;
}
