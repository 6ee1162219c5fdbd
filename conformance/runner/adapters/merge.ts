/** Decides which states of a live system count as one, and notices when their number seems to have no bound. */

import { getOrCompute } from '../../support/index.ts';
import { edgesTo, type Local, merged, routeTo, Unfinished } from './graph.ts';
import type { State } from './steps.ts';
import type { Variables } from './variables.ts';

/** A key grows without bound if the same variables occur with this many keys on one path, or with `MAX_KEYS` keys in all. */
const MAX_KEYS_ON_PATH = 64;
const MAX_KEYS = 5000;
/** Replays make longer paths slow, and an unbounded specification is their usual cause. */
const MAX_DEPTH = 1000;

export class Merger {
  private readonly variables: Variables;
  private readonly detectsGrowth: boolean;
  /** The states with the same node and values, by their keys. */
  private readonly groups: Map<string, Map<string, Local>> = new Map();

  constructor(variables: Variables, detectsGrowth: boolean) {
    this.variables = variables;
    this.detectsGrowth = detectsGrowth;
  }

  /** Returns the first state with this key and these values. @throws Unfinished */
  merge(local: Local, state: State): Local {
    if (this.detectsGrowth && local.depth > MAX_DEPTH)
      throw new Unfinished(
        `a shortest path has more than ${MAX_DEPTH} steps`,
        'Bound the model with a CONSTRAINT, or set --max-states if it is finite',
      );
    if (local.values !== undefined || local.seen.isBusy === true) return merged(local);
    local.values = this.variables.partOf(state, local.node);
    const identity = `${local.node} ${local.values.join()}`;
    const group = getOrCompute(this.groups, identity, () => new Map());
    const key = `${local.apart} ${local.seen.key ?? ''}`;
    local.same = group.get(key);
    if (local.same !== undefined) return local.same;
    group.set(key, local);
    if (this.detectsGrowth && group.size >= MAX_KEYS_ON_PATH) requireBound(local, group);
    return local;
  }
}

function requireBound(local: Local, group: ReadonlyMap<string, Local>): void {
  const earlier = edgesTo(local).filter(({ from }) => from.values?.every((value, i) => value === local.values?.[i]));
  if (earlier.length < MAX_KEYS_ON_PATH && group.size < MAX_KEYS) return;
  const [first = local] = group.values();
  throw new Unfinished(
    `the code seems to have infinitely many states: ${group.size} different keys have the same variables`,
    'Give the binding a `key` that leaves out what cannot affect behaviour, or set --max-states if the number is finite',
    [routeTo(earlier.at(-1)?.from ?? first), routeTo(local)],
  );
}
