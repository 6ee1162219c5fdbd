/**
 * Decides which states of a stateful system count as one, and notices when their number seems to
 * have no bound.
 */

import { getOrCompute } from '../../../support/index.ts';
import {
  type Advice,
  type Edge,
  edgesTo,
  merged,
  type NodeState,
  routeTo,
  Unfinished,
  UnusableKey,
} from './graph.ts';
import type { State } from './steps.ts';
import type { Variables } from './variables.ts';

/**
 * A key grows without bound if the same variables occur with this many keys on one path, or with
 * `MAX_KEYS` keys in all.
 */
const MAX_KEYS_ON_PATH = 64;
const MAX_KEYS = 5000;
/**
 * In a large model, those limits are many minutes away. So a search of this many states warns once
 * the same variables have this many keys, and a cycle of actions leads from one key to another. It
 * goes on, because the keys may be finite, as with the position in a ring buffer.
 */
const WARNING = { states: 5000, keys: 8 };
/** Replays make longer paths slow, and an unbounded specification is their usual cause. */
export const MAX_DEPTH = 1000;

/** The default for a binding's `variants`, where it needs one. */
export const VARIANTS = 8;

interface MergeOptions {
  readonly detectsGrowth: boolean;
  readonly isSplit: boolean;
  variants(): number | undefined;
  readonly advice: Advice;
  readonly onWarning: ((text: string) => void) | undefined;
}

export class Merger {
  /** The states that the limit on variants has merged with a state of another key. */
  readonly dropped: Set<NodeState> = new Set();
  private readonly busy: Map<string, NodeState> = new Map();
  private readonly variables: Variables;
  private readonly options: MergeOptions;
  /** The states with the same node and values, by their keys. */
  private readonly groups: Map<string, Map<string, NodeState>> = new Map();
  private kept = 0;
  private hasWarned = false;

  constructor(variables: Variables, options: MergeOptions) {
    this.variables = variables;
    this.options = options;
  }

  /**
   * Returns the first state with this key and these values.
   * @param states one state, or several after a race
   * @throws Unfinished
   */
  merge(local: NodeState, states: readonly State[]): NodeState {
    const { detectsGrowth, isSplit, advice } = this.options;
    const variants = this.options.variants();
    const [state = []] = states;
    if (detectsGrowth && local.depth > MAX_DEPTH) throw tooDeep();
    if (local.seen.isBusy === true && isSplit) {
      const first = getOrCompute(
        this.busy,
        `${local.apart} ${local.seen.key} ${states.join(' ')}`,
        () => local,
      );
      if (first !== local && local.own === undefined) local.same ??= first;
    }
    if (local.values !== undefined || local.seen.isBusy === true) return merged(local);
    local.values = this.variables.partOf(state, local.node);
    const identity = `${local.node} ${(isSplit ? states : local.values).join(' ')}`;
    const group = getOrCompute(this.groups, identity, () => new Map());
    const key = `${local.apart} ${local.seen.key ?? ''}`;
    local.same = group.get(key);
    if (local.same === undefined && local.apart < 0 && group.size >= (variants ?? Infinity)) {
      local.same = group.values().next().value;
      this.dropped.add(local);
    }
    if (local.same !== undefined) return local.same;
    group.set(key, local);
    if (detectsGrowth && variants === undefined && group.size >= MAX_KEYS_ON_PATH)
      requireBound(local, group, advice);
    this.kept += 1;
    if (variants === undefined && group.size >= WARNING.keys) this.warnOfGrowth(local);
    return local;
  }

  private warnOfGrowth(local: NodeState): void {
    const { onWarning } = this.options;
    if (onWarning === undefined || this.hasWarned || this.kept < WARNING.states) return;
    if (repeatsBefore(local).length === 0) return;
    this.hasWarned = true;
    onWarning(
      'the search may never end, because the variables repeat and the state of the code does not. If a field only counts or records, give the binding a `key` that leaves it out',
    );
  }
}

export function tooDeep(): Unfinished {
  return new Unfinished(
    `a shortest path has more than ${MAX_DEPTH} steps`,
    'Bound the model with a CONSTRAINT, or set --max-states if it is finite',
  );
}

/** The edges on the path to a state that leave a state with the same variables. */
function repeatsBefore(local: NodeState): readonly Edge[] {
  return edgesTo(local).filter(({ from }) =>
    from.values?.every((value, i) => value === local.values?.[i]),
  );
}

function requireBound(
  local: NodeState,
  group: ReadonlyMap<string, NodeState>,
  advice: Advice,
): void {
  const earlier = repeatsBefore(local);
  if (earlier.length < MAX_KEYS_ON_PATH && group.size < MAX_KEYS) return;
  const [first = local] = group.values();
  throw new UnusableKey(
    `the code seems to have infinitely many states: ${group.size} different keys have the same variables`,
    advice.endlessKeys,
    [routeTo(earlier.at(-1)?.from ?? first), routeTo(local)],
  );
}
