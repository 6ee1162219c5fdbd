/**
 * Finds the calls whose results two versions must share. It pairs the recorded states of both
 * systems, along the calls that lead to the same variables, and covers these calls with a few
 * paths.
 */
import { Random } from '../../checker/index.ts';
import {
  type Action,
  CHOICES,
  type Edge,
  edgesFrom,
  isList,
  merged,
  type NodeState,
  type StatefulModel,
} from '../../runner/index.ts';
import { getOrCompute, groupBy } from '../../support/index.ts';

/** One call, as each version names it. */
export interface PairedCall {
  readonly old: Action;
  readonly now: Action;
  readonly text: string;
  readonly from: PairedState;
  /** Undefined beyond the explored states. */
  readonly to: PairedState | undefined;
}

interface PairedState {
  readonly old: NodeState;
  readonly now: NodeState;
  /** The last call of a shortest path. */
  via: PairedCall | undefined;
  readonly calls: PairedCall[];
}

export type Path = readonly PairedCall[];

/** Unrelated hidden state multiplies the pairs, so they are limited by the size of the graphs. */
const BUDGET = { least: 10_000, perState: 4 };
/** A path goes on with new calls up to this length. */
const LENGTH = 200;
/** These random paths show a result that depends on state outside the key, such as a count. */
const LONG_PATHS = 5;

export class PairedCalls {
  /** False if some calls of the new version were left out. */
  isWhole = true;
  private readonly states: Map<string, PairedState> = new Map();
  private readonly old: StatefulModel;
  private readonly now: StatefulModel;
  /** The positions of the variables that both bindings read. */
  private readonly shared: readonly (readonly [old: number, now: number])[];

  constructor(old: StatefulModel, now: StatefulModel) {
    this.old = old;
    this.now = now;
    this.shared = now.variables.read
      .map((name, i) => [old.variables.read.indexOf(name), i] as const)
      .filter(([position]) => position >= 0);

    for (const [node, root] of now.graph.roots.entries()) {
      const twin = old.graph.roots[old.variables.nodes.indexOf(now.variables.nodes[node])];
      if (twin !== undefined && this.isAlike(twin, root)) this.stateOf(twin, root);
    }
    const size = old.graph.expanded.length + now.graph.expanded.length;
    let room = BUDGET.least + BUDGET.perState * size;
    for (const state of this.states.values()) {
      if (room-- > 0) this.expand(state);
      else this.isWhole = false;
    }
  }

  /** Each call is on some path. A path takes many calls, because it needs a new system. */
  *paths(): Generator<Path> {
    const all = [...this.states.values()];
    const open = new Map(all.map((state) => [state, callsToCover(state)]));
    for (const state of all)
      while (open.get(state)?.length)
        yield extended(pathTo(state), state, (from) => open.get(from)?.pop());

    for (const root of all.filter(({ via }) => via === undefined))
      for (let run = 0; run < LONG_PATHS; run++) {
        const random = Random.forRun(1, run);
        yield extended([], root, (from) => randomCall(from, random));
      }
  }

  private expand(from: PairedState): void {
    const others = groupBy(edgesFrom(from.old), (edge) => nameOf(this.old, edge));
    for (const edge of edgesFrom(from.now)) {
      const twin = twinOf(edge, others.get(nameOf(this.now, edge)) ?? []);
      if (twin === undefined) this.isWhole = false;
      // The comparison of the steps reports a call that fails or leads elsewhere.
      if (twin?.to === undefined || edge.to === undefined || !this.isAlike(twin.to, edge.to))
        continue;

      const count = this.states.size;
      const to = this.stateOf(twin.to, edge.to);
      const call = { old: twin.action, now: edge.action, text: this.now.text(edge), from, to };
      if (to !== undefined && this.states.size > count) to.via = call;
      from.calls.push(call);
    }
  }

  private isAlike(old: NodeState, now: NodeState): boolean {
    return this.shared.every(([a, b]) => merged(old).values?.[a] === merged(now).values?.[b]);
  }

  private stateOf(before: NodeState, after: NodeState): PairedState | undefined {
    const old = merged(before);
    const now = merged(after);
    if (old.own === undefined || now.own === undefined) return undefined;
    const make = (): PairedState => ({ old, now, via: undefined, calls: [] });
    return getOrCompute(this.states, `${old.id} ${now.id}`, make);
  }
}

/** A shortest path to a state. */
export function pathTo(state: PairedState): Path {
  const calls: PairedCall[] = [];
  for (let call = state.via; call !== undefined; call = call.from.via) calls.push(call);
  return calls.reverse();
}

/** A call that stays in its state comes last, so that a path takes it before it leaves. */
function callsToCover(state: PairedState): PairedCall[] {
  const stays = ({ to }: PairedCall): number => Number(to === state);
  return state.calls.toReversed().sort((a, b) => stays(a) - stays(b));
}

function extended(
  start: Path,
  from: PairedState,
  next: (from: PairedState) => PairedCall | undefined,
): Path {
  const path = [...start];
  let at: PairedState | undefined = from;
  while (at !== undefined && path.length < start.length + LENGTH) {
    const call = next(at);
    if (call !== undefined) path.push(call);
    at = call?.to;
  }
  return path;
}

/** The type is drawn first, because one action may have hundreds of arguments. */
function randomCall({ calls }: PairedState, random: Random): PairedCall | undefined {
  const within = calls.filter(({ to }) => to !== undefined);
  const byType = groupBy(within, ({ now }) => now.type);
  return random.pick(random.pick([...byType.values()]) ?? []);
}

/**
 * Uses the text of a call, because a version may rename a parameter. The first option of a choice
 * is the default, so a version may make more such choices.
 */
function nameOf(live: StatefulModel, edge: Edge): string {
  const choices = edge.action[CHOICES];
  const made = isList(choices) ? choices : [];
  return `${live.text(edge)} ${made.slice(0, made.findLastIndex((option) => option !== 0) + 1)}`;
}

/** The text of a delivery leaves out its payload, so several calls may have one name. */
function twinOf(edge: Edge, others: readonly Edge[]): Edge | undefined {
  const actions = new Map(others.map((other) => [JSON.stringify(other.action), other]));
  return actions.size === 1 ? others[0] : actions.get(JSON.stringify(edge.action));
}
