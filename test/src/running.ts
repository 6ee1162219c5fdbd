/**
 * A test cluster that delivers every message immediately and in order, unless a process is cut off.
 */
import { expect } from 'vitest';
import type { Tagged, Taken } from '../../src/core/index.ts';
import { deepFreeze } from './freeze.ts';

/** The functions that run one process of a protocol. `E` is the event type. */
export interface Steps<C, S, M, I extends Tagged, E, D> {
  init(c: C, i: string): S;
  restart(c: C, i: string, durable: D): S;
  durable(state: S): D;
  step(c: C, i: string, state: S, event: E): Taken<S, M, I>;
  plan(c: C, i: string, state: S, event: E): readonly I[];
}

export class RunningCluster<
  C,
  S,
  M extends { readonly to?: string | undefined },
  I extends Tagged,
  E,
  D,
> {
  readonly states: Map<string, S>;
  /** What happened, one line for each action. */
  readonly story: string[] = [];
  readonly toClients: M[] = [];
  /** The processes that neither send nor receive. */
  readonly cutOff: Set<string> = new Set();
  private readonly c: C;
  private readonly steps: Steps<C, S, M, I, E | { readonly type: 'Receive'; readonly m: M }, D>;

  constructor(
    c: C,
    names: readonly string[],
    steps: Steps<C, S, M, I, E | { readonly type: 'Receive'; readonly m: M }, D>,
  ) {
    [this.c, this.steps] = [c, steps];
    this.states = new Map(names.map((i) => [i, deepFreeze(steps.init(c, i))]));
  }

  state(i: string): S {
    const state = this.states.get(i);
    if (state === undefined) throw new Error(`there is no process ${i}`);
    return state;
  }

  /** Handles an event and all messages that follow from it. */
  on(i: string, event: E): void {
    const waiting: (readonly [string, E | { readonly type: 'Receive'; readonly m: M }])[] = [
      [i, event],
    ];
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [self, what] = next;
      const { state, send, taken } = this.steps.step(
        this.c,
        self,
        this.state(self),
        deepFreeze(what),
      );
      expect(this.steps.plan(this.c, self, this.state(self), what)).toEqual(taken);
      this.states.set(self, deepFreeze(state));
      this.story.push(...taken.map((input) => `${self} ${this.told(input)}`));
      for (const m of send) {
        if (m.to === undefined) this.toClients.push(m);
        else if (!this.cutOff.has(m.to) && !this.cutOff.has(self))
          waiting.push([m.to, { type: 'Receive', m }]);
      }
    }
  }

  crash(i: string): void {
    this.states.set(i, this.steps.restart(this.c, i, this.steps.durable(this.state(i))));
  }

  take(): readonly string[] {
    return this.story.splice(0);
  }

  /** Formats an action for `story`. */
  protected told(input: I): string {
    return input.type;
  }
}
