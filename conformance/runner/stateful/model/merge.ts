/**
 * Decides which states of a stateful system count as one, and notices when their number seems to
 * have no bound.
 */

import { getOrCompute } from '../../../support/index.ts';
import { edgesTo, merged, type NodeState, Unfinished } from './graph.ts';
import type { Cycle } from './growth.ts';
import type { State } from './steps.ts';
import type { Variables } from './variables.ts';

/**
 * A key grows without bound if the same variables occur with this many keys on one path, or with
 * `MAX_KEYS` keys in all.
 */
const MAX_KEYS_ON_PATH = 64;
const MAX_KEYS = 5000;
/**
 * Those limits may be many minutes away. So a cycle is tested once the same variables have this
 * many keys, and again whenever that number has doubled.
 */
const FIRST_TEST = 8;
/** Replays make longer paths slow, and an unbounded specification is their usual cause. */
export const MAX_DEPTH = 1000;

/** The limit on variants if the keys do not end, and the binding sets no limit. */
export const VARIANTS = 8;

interface MergeOptions {
  readonly detectsGrowth: boolean;
  readonly isSplit: boolean;
  variants(): number | undefined;
}

/** A sign that the keys grow without bound. */
export interface Growth extends Cycle {
  /** False if the cycle has yet to be tested. */
  readonly isBeyondLimits: boolean;
}

export class Merger {
  /** The states that the limit on variants has merged with a state of another key. */
  readonly dropped: Set<NodeState> = new Set();
  /** The latest sign of growth. The model resets it once it has dealt with it. */
  growth: Growth | undefined;
  private readonly busy: Map<string, NodeState> = new Map();
  private readonly variables: Variables;
  private readonly options: MergeOptions;
  /** The states with the same node and values, by their keys. */
  private readonly groups: Map<string, Map<string, NodeState>> = new Map();
  /** The whole state of the specification in which each of them first occurred. */
  private readonly firstStates: Map<NodeState, State> = new Map();
  private nextTest = FIRST_TEST;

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
    const { detectsGrowth, isSplit } = this.options;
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
    const isWhole = isSplit || variants !== undefined;
    const identity = `${local.node} ${(isWhole ? states : local.values).join(' ')}`;
    const group = getOrCompute(this.groups, identity, () => new Map());
    const key = `${local.apart} ${local.seen.key ?? ''}`;
    local.same = group.get(key);
    if (local.same === undefined && local.apart < 0 && group.size >= (variants ?? Infinity)) {
      local.same = group.values().next().value;
      this.dropped.add(local);
    }
    if (local.same !== undefined) return local.same;
    group.set(key, local);
    if (detectsGrowth && variants === undefined) this.watchGrowth(local, state, group);
    return local;
  }

  private watchGrowth(local: NodeState, state: State, group: ReadonlyMap<string, NodeState>): void {
    this.firstStates.set(local, state);
    if (group.size < FIRST_TEST || this.growth?.isBeyondLimits) return;
    const earlier = repeatsBefore(local);
    if (earlier.length >= MAX_KEYS_ON_PATH || group.size >= MAX_KEYS) {
      const [first = local] = group.values();
      this.growth = { from: earlier.at(-1) ?? first, to: local, isBeyondLimits: true };
    } else if (group.size >= this.nextTest && !this.variables.hasNetwork) {
      // A constraint may bound a variable that `read` leaves out, so that must repeat too.
      const from = earlier.find((one) => this.firstStates.get(one)?.join() === state.join());
      if (from === undefined) return;
      this.growth = { from, to: local, isBeyondLimits: false };
      this.nextTest *= 2;
    }
  }
}

export function tooDeep(): Unfinished {
  return new Unfinished(
    `a shortest path has more than ${MAX_DEPTH} steps`,
    'Bound the model with a CONSTRAINT, or set --max-states if it is finite',
  );
}

/** The states on the path to a state that have the same variables. */
function repeatsBefore(local: NodeState): readonly NodeState[] {
  return edgesTo(local)
    .map(({ from }) => from)
    .filter(({ values }) => values?.every((value, i) => value === local.values?.[i]));
}
