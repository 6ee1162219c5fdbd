/**
 * Tests the guards in the states of a trace that have had no full probe. One more system follows
 * the trace, and also makes the calls that the specification disables. They should change nothing,
 * so they need no new system.
 */

import type { Coroutine } from '../compare/coroutine.ts';
import { isFailure, type Reply } from '../stateful/contract/contract.ts';
import type { Edge, NodeState } from '../stateful/model/graph.ts';
import type { TriedOnNode } from '../stateful/model/model.ts';
import { keyOf } from '../stateful/sequences/state-graph.ts';
import type { Step } from './follower.ts';
import type { NodeCall } from './forecast.ts';
import type { CodeStep } from './index.ts';
import { isUnchanged } from './paths.ts';
import { hasNotFailed, type Probes } from './probes.ts';

/** Each function returns a report if the specification does not allow what the code has done. */
export interface Judge<Report> {
  /** Compares the trace again, with all that the model has recorded since. */
  again(): Coroutine<Report | undefined>;
  /** Compares these steps of one system. */
  along(tried: readonly TriedOnNode[]): Coroutine<Report | undefined>;
}

/** An idle call, or the call that takes the trace's step. */
interface Check extends Step {
  readonly call: NodeCall;
  /** The position in the trace's steps, and the state of the model there. */
  readonly at: number;
  readonly s: number;
  readonly isIdle: boolean;
  readonly expected: NodeState | undefined;
}

export class IdleCalls {
  private readonly probes: Probes;
  private readonly steps: readonly CodeStep<number, Edge>[];
  /** A node keeps its state while the others move, and needs each call only once. */
  private readonly tried: Set<string> = new Set();
  /** True if the model has got calls whose reported steps are still to be compared. */
  private hasReports = false;

  /** @param steps the steps by which the code has followed the trace */
  constructor(probes: Probes, steps: readonly CodeStep<number, Edge>[]) {
    this.probes = probes;
    this.steps = steps;
  }

  *run<Report>(judge: Judge<Report>): Coroutine<Report | undefined> {
    const { probes, steps } = this;
    for (let from = 0; ; ) {
      const start = steps.findIndex((step, i) => i >= from && this.idleIn(step.from).length > 0);
      if (start < 0) break;
      const tried = steps.slice(0, start).flatMap(({ action }) => triedOf(action));
      const upset = yield* this.firstUpset(start, tried);
      if (upset === undefined) break;

      // A report is shorter without the earlier idle calls, if they are not the cause.
      yield* probes.probe(upset.s);
      const report = (yield* judge.again()) ?? (yield* judge.along(tried));
      if (report !== undefined) return report;
      // The forecast was wrong, or the specification allows a later effect, as that of a wait.
      probes.forecast.learn(upset.s);
      from = upset.at + 1;
    }
    return this.hasReports ? yield* judge.again() : undefined;
  }

  /**
   * Follows the trace from a step on, until the system leaves it.
   * @param tried receives the steps of that system
   */
  private *firstUpset(
    start: number,
    tried: TriedOnNode[],
  ): Coroutine<Pick<Check, 'at' | 's'> | undefined> {
    const { follower, model, paths } = this.probes;
    const s = this.steps[start]?.from ?? -1;
    yield* follower.release(false);
    for (const local of model.at(s).locals)
      if (yield* follower.reach(paths.to(local), hasNotFailed)) return { at: start, s };

    const last = model.at(s).locals.map((local): Reply['state'] => {
      return { ...local.seen, key: paths.to(local).key };
    });
    const isRight = (check: Check, seen: Reply['state']): boolean => {
      const { local, action, received } = check.call;
      const path = paths.to(local);
      const isQuiet = this.isQuiet(check, seen);
      const stays = isUnchanged(path, last[local.node] ?? seen, seen);
      last[local.node] = seen;
      if (!isQuiet || !stays) tried.push({ node: local.node, action, received, seen });
      if (check.expected === undefined || !model.graph.matches(seen, check.expected, true))
        return false;
      // Earlier idle calls may have changed the key.
      if (check.isIdle && isQuiet)
        this.recordReports(check, stays ? { ...seen, key: path.key } : seen);
      return isQuiet;
    };
    const stop = yield* follower.follow(
      this.checksFrom(start),
      isRight,
      model.variables.hasNetwork,
    );
    return stop?.step;
  }

  private *checksFrom(start: number): Iterable<Check> {
    const { nodes, hasNetwork } = this.probes.model.variables;
    for (const [i, { from: s, action: edge }] of this.steps.slice(start).entries()) {
      const checkOf = (call: NodeCall, isIdle: boolean): Check => ({
        node: nodes[call.local.node],
        action: call.action,
        before: undefined,
        call,
        at: start + i,
        s,
        isIdle,
        expected: isIdle ? call.local : edge.to,
      });
      for (const call of this.idleIn(s)) {
        if (hasNetwork) this.tried.add(placeOf(call));
        yield checkOf(call, true);
      }
      yield checkOf({ local: edge.from, action: edge.action, received: edge.received }, false);
    }
  }

  private idleIn(s: number): readonly NodeCall[] {
    const { shortened, forecast } = this.probes;
    if (!shortened.has(s)) return [];
    const isNew = (call: NodeCall): boolean =>
      this.tried.size === 0 || !this.tried.has(placeOf(call));
    return forecast.callsIn(s).filter((call) => isNew(call) && forecast.isIdle(s, call));
  }

  /** True if a call has sent no message that the trace lacks after it. */
  private isQuiet({ at, s, isIdle }: Check, seen: Reply['state']): boolean {
    const { model } = this.probes;
    if (isFailure(seen) || seen.sent === undefined) return true;
    const { messages } = model.at(s);
    const { sent = [] } = (isIdle ? undefined : this.steps[at]?.action) ?? {};
    const own = seen.sent.map((one) => model.graph.messageFor(one));
    return own.every((message) => messages.includes(message) || sent.includes(message));
  }

  /** A call that changes nothing may still claim a step, or require one. */
  private recordReports({ s, call }: Check, seen: Reply['state']): void {
    if (isFailure(seen) || !(seen.steps?.length || seen.owed?.length)) return;
    this.probes.model.record(s, this.probes.triedOf(call, seen));
    this.hasReports = true;
  }
}

function triedOf({ from, action, received, to }: Edge): readonly TriedOnNode[] {
  return to === undefined ? [] : [{ node: from.node, action, received, seen: to.seen }];
}

function placeOf({ local, action }: NodeCall): string {
  return `${local.id} ${keyOf(action)}`;
}
