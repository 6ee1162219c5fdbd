/**
 * Decides what the replay of one trace tries on a live system. A full probe tries every action in a
 * state, and repeats the path so far for each of them. That would take quadratic time, so a state
 * gets none if it has had one, or if the trace's budget is spent. The kept system then takes only
 * the trace's step. Afterwards one more system follows the trace, and tries the disabled actions in
 * those states. They should change nothing, so they need no new system.
 */
import { getOrCompute } from '../../support/index.ts';
import {
  type Action,
  type Driver,
  isFailure,
  type Reply,
  type Request,
  type Tried,
} from '../adapters/contract/contract.ts';
import type { Edge, NodeState } from '../adapters/model/graph.ts';
import type { LiveModel } from '../adapters/model/model.ts';
import { keyOf } from '../adapters/tours/atlas.ts';
import type { Coroutine } from '../compare/coroutine.ts';
import { Follower, type Step } from './follower.ts';
import type { StepAhead } from './index.ts';

/** All states up to this depth can have a full probe. Deeper ones get them ever more rarely. */
const FULL_DEPTH = 100;

const SOME_STATES = `after ${FULL_DEPTH} steps of a trace, the enabled actions that it does not take were tried only in some states`;

/** A node in the tree of all paths. Its id serves as the key, so that no states are merged. */
interface Path extends Step {
  readonly id: number;
  readonly next: Map<string, Path>;
  /** The system's own key, once it has been seen. */
  key: string | undefined;
}

/** A step of the trace, and the disabled actions that are still to be tried before it. */
interface Visit {
  readonly edge: Edge;
  readonly disabled: readonly Action[];
}

export class Probes {
  /** The states that have had a full probe in this trace. */
  readonly probed: Set<string> = new Set();
  readonly limits: Set<string> = new Set();
  readonly follower: Follower;
  private readonly driver: Driver;
  private readonly passed: ReadonlySet<string>;
  private readonly hasNetwork: boolean;
  private readonly paths: Path[] = [];
  private readonly root: Path = this.newPath(undefined, undefined);
  /** The states of the model in which only the trace's step was taken. */
  private readonly shortened: Set<number> = new Set();
  /** The number of steps that full probes may still repeat for each action. */
  private credit = 0;

  /** @param passed the states that have had a full probe in traces that have passed */
  constructor(driver: Driver, passed: ReadonlySet<string>, hasNetwork: boolean) {
    this.driver = driver;
    this.follower = new Follower(driver);
    this.passed = passed;
    this.hasNetwork = hasNetwork;
  }

  /** True if the system has given a key. */
  get hasKey(): boolean {
    return this.paths.some(({ key }) => key !== undefined);
  }

  /** Makes full probes. */
  *run(requests: readonly Request[]): Coroutine<readonly Reply[]> {
    yield* this.follower.release(false);
    const replies = yield* this.driver.run(requests);
    return replies.map((reply, i) => this.keyedByPath(requests[i]?.path ?? [], reply));
  }

  /** Takes only the trace's step in a state, unless that should get a full probe. */
  *shortcut(model: LiveModel, s: number, ahead: () => readonly StepAhead[]): Coroutine<void> {
    const { state, locals } = model.at(s);
    const [local] = locals;
    if (local === undefined || this.hasNetwork) return;
    const path = this.pathOf(local);
    const isKeyWhole = path.key !== undefined && this.driver.unproved === undefined;
    const identity = isKeyWhole ? `${state} ${path.key}` : undefined;
    const isRepeat =
      identity !== undefined && [this.probed, this.passed].some((x) => x.has(identity));

    this.credit += FULL_DEPTH / 2;
    if (
      (isRepeat || this.credit < local.depth) &&
      (yield* this.takeOnly(model, s, local, ahead()))
    ) {
      this.shortened.add(s);
      if (!isRepeat) this.limits.add(SOME_STATES);
      return;
    }
    this.credit = Math.max(0, this.credit - local.depth);
    if (identity !== undefined) this.probed.add(identity);
  }

  /** @returns false unless just one action can be the trace's step, and it has the right result */
  private *takeOnly(
    model: LiveModel,
    s: number,
    local: NodeState,
    ahead: readonly StepAhead[],
  ): Coroutine<boolean> {
    const isAhead = (instance: number): boolean => ahead.some((one) => one.instance === instance);
    const actions = actionsIn(model, local);
    const [action, other] = actions.filter((one) =>
      model.steps.named(one).some(({ instances }) => instances.some(isAhead)),
    );
    const path = this.pathOf(local);
    if (action === undefined || other !== undefined || !(yield* this.follower.reach(path)))
      return false;
    const step = this.after(path, action);
    const result = yield* this.follower.advance(step, true);
    if (result === undefined) return false;

    for (const { type } of actions) model.offer(type);
    const seen = this.keyed(result, step);
    const { to, allowed } = model.move(s, model.record(s, { action, seen }));
    const reached = to === undefined || allowed !== undefined ? undefined : model.at(to).state;
    if (ahead.some(({ values }) => values.join() === reached?.join())) return true;

    // A full probe explains the result. If it gets another one, that must not pass unnoticed.
    yield* model.prepareAgain(s);
    const again = model.at(s).locals[0]?.own?.find((edge) => keyOf(edge.action) === keyOf(action));
    if (again?.to !== undefined) model.graph.requireSame(again.to, seen);
    return false;
  }

  /**
   * Tries the disabled actions in the states that have had no full probe.
   * @param edges the steps by which the code has followed the trace
   * @param judge returns a report if the specification does not allow these moves
   */
  *tryDisabled<Report>(
    model: LiveModel,
    edges: readonly Edge[],
    judge: (moves: readonly Tried[]) => Coroutine<Report | undefined>,
  ): Coroutine<Report | undefined> {
    const visits = this.visitsAlong(model, edges);
    const movesBefore = (end: number): readonly Tried[] =>
      edges.slice(0, end).flatMap(({ action, to }) => (to ? [{ action, seen: to.seen }] : []));

    for (let from = 0; ; ) {
      const start = visits.findIndex(({ disabled }, i) => i >= from && disabled.length > 0);
      const upset = start < 0 ? undefined : yield* this.firstUpset(model, visits, start);
      if (upset === undefined) return undefined;

      // A report is shorter without the earlier disabled actions, if they are not the cause.
      const { edge, disabled } = upset.visit;
      const { next } = yield* this.follower.search(this.pathOf(edge.from), disabled);
      const alone = next.filter(({ seen }) => !model.graph.matches(seen, edge.from, true));
      for (const moves of [
        ...alone.map((tried) => [...movesBefore(upset.at), tried]),
        [...movesBefore(start), ...upset.moves],
      ]) {
        const report = yield* judge(moves);
        if (report !== undefined) return report;
      }
      // The specification allows a call to have such an effect later, as a wait does.
      from = upset.at + 1;
    }
  }

  private visitsAlong(model: LiveModel, edges: readonly Edge[]): readonly Visit[] {
    let [s] = model.code.init();
    return edges.map((edge) => {
      const at = s;
      s = at === undefined ? at : model.move(at, edge).to;
      if (at === undefined || !this.shortened.has(at)) return { edge, disabled: [] };
      const { state } = model.at(at);
      const isDisabled = (action: Action): boolean =>
        model.steps.defines(action.type) &&
        model.steps.after(state, action).every(({ steps }) => steps.length === 0);
      return { edge, disabled: actionsIn(model, edge.from).filter(isDisabled) };
    });
  }

  /** Follows the trace from a visit on, until the system leaves it. */
  private *firstUpset(
    { graph }: LiveModel,
    visits: readonly Visit[],
    start: number,
  ): Coroutine<{ at: number; visit: Visit; moves: readonly Tried[] } | undefined> {
    const { follower } = this;
    const moves: Tried[] = [];
    for (const [i, visit] of visits.slice(start).entries()) {
      const { edge, disabled } = visit;
      const upset = { at: start + i, visit, moves };
      if (i === 0 && !(yield* follower.reach(this.pathOf(edge.from)))) return upset;
      for (const action of [...disabled, edge.action]) {
        const seen = yield* follower.advance({ action, before: undefined });
        if (seen === undefined) return upset;
        moves.push({ action, seen });
        const expected = action === edge.action ? edge.to : edge.from;
        if (expected === undefined || !graph.matches(seen, expected, true)) return upset;
      }
    }
    return undefined;
  }

  /**
   * With a network, an action that leaves the key and the variables unchanged keeps its state,
   * because its claimed steps are not meant to be checked.
   */
  private keyedByPath(actions: readonly Action[], { state, next }: Reply): Reply {
    const path = actions.reduce((before, action) => this.after(before, action), this.root);
    const identity = (seen: Reply['state']): string =>
      JSON.stringify(isFailure(seen) ? null : [seen.key, seen.variables]);
    const pathAfter = ({ action, seen }: Tried): Path =>
      this.hasNetwork && identity(seen) === identity(state) ? path : this.after(path, action);
    return {
      state: this.keyed(state, path),
      next: next.map((tried) => ({ ...tried, seen: this.keyed(tried.seen, pathAfter(tried)) })),
    };
  }

  private keyed(seen: Reply['state'], path: Path): Reply['state'] {
    if (isFailure(seen) || (this.hasNetwork && seen.key === undefined)) return seen;
    path.key ??= seen.key;
    return { ...seen, key: String(path.id) };
  }

  private pathOf({ seen }: NodeState): Path {
    return this.paths[Number(seen.key)] ?? this.root;
  }

  private after(before: Path, action: Action): Path {
    return getOrCompute(before.next, keyOf(action), () => this.newPath(action, before));
  }

  private newPath(action: Action | undefined, before: Path | undefined): Path {
    const path = { id: this.paths.length, action, before, next: new Map(), key: undefined };
    this.paths.push(path);
    return path;
  }
}

function actionsIn(model: LiveModel, { seen }: NodeState): readonly Action[] {
  return seen.actions ?? model.actionsOf(0);
}
