/**
 * Decides what the replay of one trace tries on a stateful system. A full probe tries every action
 * in a state, and repeats the path so far for each of them. That would take quadratic time, so a
 * state gets none if it has had one, or if the trace's budget is spent. The kept system then takes
 * only the trace's step, and idle-calls.ts tests the guards afterwards.
 */
import { sumOf, uniqueBy } from '../../support/index.ts';
import type { Coroutine } from '../compare/coroutine.ts';
import { type Driver, isFailure, type Reply, type Request } from '../stateful/contract/contract.ts';
import { type Edge, edgesFrom } from '../stateful/model/graph.ts';
import type { StatefulModel, TriedOnNode } from '../stateful/model/model.ts';
import { keyOf } from '../stateful/sequences/state-graph.ts';
import { Follower, type Oracle } from './follower.ts';
import { type Experience, Forecast, isSame, type NodeCall, nameOf } from './forecast.ts';
import type { NamedTrace, Shortcuts, StepAhead } from './index.ts';
import { isUnchanged, keyed, type Path, Paths } from './paths.ts';

/** All states up to this depth can have a full probe. Deeper ones get them ever more rarely. */
const FULL_DEPTH = 100;

const SOME_STATES = `after ${FULL_DEPTH} steps of a trace, the enabled actions that it does not take were tried only in some states`;

/** What the replays of earlier traces have shown. */
export interface Earlier {
  /** The states that have had a full probe in traces that have passed. */
  readonly probed: Set<string>;
  readonly experience: Experience;
}

export const hasNotFailed: Oracle<unknown> = (_, seen) => !isFailure(seen);

export class Probes {
  /** The states that have had a full probe in this trace. */
  readonly probed: Set<string> = new Set();
  /** The states of the model in which only the trace's step was taken. */
  readonly shortened: Set<number> = new Set();
  readonly limits: Set<string> = new Set();
  readonly follower: Follower;
  readonly forecast: Forecast;
  readonly model: StatefulModel;
  readonly paths: Paths = new Paths();
  /** True if one of several calls was chosen for a step, so that another might have led further. */
  hasChosen = false;
  private readonly driver: Driver;
  private readonly earlier: Earlier;
  /** The states of the last step that have had a full probe. */
  private lastProbed: readonly number[] = [];
  /** True once different states of the code have matched one state of the trace. */
  private hasBranched = false;
  /** The number of steps that full probes may still repeat for each action. */
  private credit = 0;

  constructor(driver: Driver, model: StatefulModel, earlier: Earlier) {
    this.driver = driver;
    this.model = model;
    this.earlier = earlier;
    this.follower = new Follower(driver);
    this.forecast = new Forecast(model, earlier.experience);
  }

  /** Makes full probes. */
  *run(requests: readonly Request[]): Coroutine<readonly Reply[]> {
    const replies = yield* this.follower.search(requests);
    return requests.flatMap((request, i) => {
      const reply = replies[i];
      return reply === undefined ? [] : [this.paths.keyedReply(request, reply)];
    });
  }

  along({ trace }: NamedTrace): Shortcuts<number> {
    // A short trace may be the counterexample of a wrong key, so no key merges its states.
    const isLong = trace.states.length > FULL_DEPTH + 1;
    return {
      select: (all) => {
        const candidates = isLong ? this.distinct(all) : all;
        this.hasChosen ||= candidates.length < all.length;
        this.hasBranched ||= candidates.length > 1;
        return candidates;
      },
      prepare: (candidates, ahead) => this.prepare(candidates, ahead, isLong && !this.hasBranched),
    };
  }

  /** Gives a state a full probe after all. */
  *probe(s: number): Coroutine<void> {
    this.shortened.delete(s);
    yield* this.model.prepareAgain(s);
  }

  /** Gives the result of a call the key of its path. */
  triedOf({ local, action, received }: NodeCall, seen: Reply['state']): TriedOnNode {
    const path = this.paths.to(local);
    const stays = isUnchanged(path, { ...local.seen, key: path.key }, seen);
    const reached = stays ? path : this.paths.after(path, action);
    return { node: local.node, action, received, seen: keyed(seen, reached) };
  }

  private distinct(all: readonly number[]): readonly number[] {
    return all.length < 2 ? all : uniqueBy(all, (s) => this.identityOf(s) ?? s);
  }

  /** @param mayChoose true if any of several calls may stand for the trace's step */
  private *prepare(
    candidates: readonly number[],
    ahead: () => readonly StepAhead[],
    mayChoose: boolean,
  ): Coroutine<void> {
    for (const s of this.lastProbed) this.forecast.learn(s);
    for (const s of candidates)
      if (this.shortened.has(s) || !this.model.isPrepared(s))
        yield* this.shorten(s, ahead, mayChoose);
    this.lastProbed = candidates.filter((s) => !this.shortened.has(s));
  }

  private *shorten(
    s: number,
    ahead: () => readonly StepAhead[],
    mayChoose: boolean,
  ): Coroutine<void> {
    const identity = this.identityOf(s);
    const isRepeat =
      identity !== undefined && (this.probed.has(identity) || this.earlier.probed.has(identity));
    const { locals } = this.model.at(s);
    const depth = sumOf(locals, (local) => local.depth);

    // In the first steps, a probe repeats only the path of the node that has moved.
    this.credit += FULL_DEPTH / 2 / locals.length;
    const isDue = depth <= Math.max(FULL_DEPTH, this.credit);
    const calls = isDue && !isRepeat ? [] : this.forecast.callsFor(s, ahead());
    // The last call is that of the newest message.
    const call = calls.length === 1 || mayChoose ? calls.at(-1) : undefined;
    if (call !== undefined && (yield* this.takeOnly(s, call, ahead()))) {
      this.shortened.add(s);
      this.hasChosen ||= calls.length > 1;
      if (!isRepeat) this.limits.add(SOME_STATES);
      return;
    }
    if (this.shortened.has(s)) yield* this.probe(s);
    this.credit = Math.max(0, this.credit - depth);
    if (identity !== undefined) this.probed.add(identity);
  }

  /** @returns false unless the call takes the trace's step */
  private *takeOnly(s: number, call: NodeCall, ahead: readonly StepAhead[]): Coroutine<boolean> {
    const { model, follower, paths } = this;
    const path = paths.to(call.local);
    const next = paths.after(path, call.action);
    const { step, seen } = yield* follower.take<Path>(next, hasNotFailed, true);
    if (step !== next || seen === undefined) return false;

    for (const { action } of this.forecast.callsIn(s)) model.offer(action.type);
    const tried = this.triedOf(call, seen);
    const edge = model.record(s, tried);
    if (edge.to === call.local) follower.stayAt(path);
    if (this.isAmong(s, edge, ahead)) return true;

    // A full probe explains the result. If it gets another one, that must not pass unnoticed.
    yield* this.probe(s);
    const again = edgesFrom(call.local).find(({ action }) => keyOf(action) === keyOf(call.action));
    if (again?.to !== undefined) model.graph.requireSame(again.to, tried.seen);
    return false;
  }

  private isAmong(s: number, edge: Edge, ahead: readonly StepAhead[]): boolean {
    const { model } = this;
    const { to, steps, allowed } = model.transition(s, edge);
    if (allowed !== undefined) return false;
    if (to !== undefined) return this.forecast.isAmong({ steps, state: model.at(to).state }, ahead);
    // With a network, a step that changes nothing counts as a refusal.
    return edge.to === edge.from && ahead.some(({ values }) => isSame(values, model.at(s).state));
  }

  /** Undefined unless the keys show the whole state of the code. */
  private identityOf(s: number): string | undefined {
    const { state, locals, messages } = this.model.at(s);
    const keys = locals.map((local) => this.paths.to(local).key);
    if (this.driver.unproved !== undefined || keys.includes(undefined)) return undefined;
    const deliveries = messages.length === 0 ? [] : this.forecast.callsIn(s).map(nameOf);
    return JSON.stringify([state, keys, deliveries]);
  }
}
