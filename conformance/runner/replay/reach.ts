/**
 * Finds a behaviour for each action that random behaviours have missed. The search has a fixed seed
 * and counts states, so whether it reaches an action depends only on the model.
 */
import {
  type ActionLabel,
  initialStatesOf,
  type Program,
  Random,
  successorsOf,
} from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { writeItfTrace } from '../../traces/index.ts';
import { satisfiesConstraints } from '../compare/collector.ts';

const MAX_STATES = 10_000;
/** The first states are expanded breadth-first, so that a small model gets short behaviours. */
const NEAR_STATES = 500;
/** The replay of a live system takes quadratic time. */
const MAX_DEPTH = 2_000;
/** The number of random states that compete for the next expansion. */
const RIVALS = 4;

/** The last state of a behaviour. */
interface Reached {
  readonly values: readonly number[];
  readonly action: ActionLabel | undefined;
  readonly before: Reached | undefined;
  readonly depth: number;
  /** The names of all actions in the behaviour. */
  readonly names: ReadonlySet<string>;
}

/**
 * @param labels the name and parameters of each action instance, as the binding knows them
 * @returns an ITF trace for each wanted action that the search has reached
 * @throws TlaError if the specification cannot be evaluated
 */
export function tracesTo(
  wanted: ReadonlySet<string>,
  program: Program,
  labels: readonly ActionLabel[],
): ReadonlyMap<string, string> {
  const traces = new Map<string, string>();
  const frontier = new Frontier(program);
  for (const values of initialStatesOf(program))
    frontier.add({ values, action: undefined, before: undefined, depth: 0, names: new Set() });

  for (let done = 0; done < MAX_STATES && traces.size < wanted.size; done++) {
    const before = done < NEAR_STATES ? frontier.nearest() : frontier.promising();
    if (before === undefined) break;
    for (const { instance, label, values } of successorsOf(program, before.values)) {
      const state = after(before, labels[instance] ?? label, values);
      const { name } = state.action;
      if (wanted.has(name) && !traces.has(name)) traces.set(name, itfOf(program, state));
      frontier.add(state);
    }
  }
  return traces;
}

function after(
  before: Reached,
  action: ActionLabel,
  values: readonly number[],
): Reached & { readonly action: ActionLabel } {
  const isKnown = before.names.has(action.name);
  const names = isKnown ? before.names : new Set([...before.names, action.name]);
  return { values, action, before, depth: before.depth + 1, names };
}

function itfOf({ model }: Program, last: Reached): string {
  const path: Reached[] = [];
  for (let at: Reached | undefined = last; at !== undefined; at = at.before) path.push(at);
  const states = path.reverse().map(({ values, action }, index) => ({
    index,
    values,
    action: action && { name: action.name, parameters: action.parameters.map((p) => p.value) },
  }));
  const vars = model.module.variables.map(({ name }) => name);
  const description = `a behaviour that ends with ${last.action?.name}`;
  return writeItfTrace({ vars, states, loop: undefined, description }, model.heap);
}

/** The states that have yet to be expanded, by the action that led to them. */
class Frontier {
  private readonly program: Program;
  private readonly byAction: Map<string | undefined, Reached[]> = new Map();
  private readonly seen: Set<string> = new Set();
  private readonly random: Random = Random.forRun(1, 0);

  constructor(program: Program) {
    this.program = program;
  }

  add(state: Reached): void {
    const key = state.values.join();
    if (this.seen.has(key) || state.depth >= MAX_DEPTH) return;
    this.seen.add(key);
    if (satisfiesConstraints(this.program, state.values))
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
