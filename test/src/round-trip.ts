/**
 * A cluster whose messages and durable states all pass through their encoders, and the checks that
 * nothing changes on the way.
 */
import { deepStrictEqual, ok } from 'node:assert/strict';
import type { List, Reader, Step } from '../../src/core/index.ts';

/**
 * Checks that `decode` restores a value as it is, after `structuredClone` and after JSON. Returns
 * the copy that came through JSON.
 */
export function roundTrip<T>(value: T, decode: Reader<T>): T {
  const copy = decode(JSON.parse(JSON.stringify(value)));
  deepStrictEqual(copy, value);
  deepStrictEqual(decode(value), value);
  deepStrictEqual(structuredClone(value), value);
  return copy;
}

/** The events that all three log protocols accept, apart from messages. */
export type Event =
  | { readonly type: 'ElectionTimeout' | 'HeartbeatTimeout' }
  | { readonly type: 'TakeSnapshot' }
  | { readonly type: 'ClientRequest'; readonly v: string }
  | { readonly type: 'ClientRead'; readonly r: string }
  | {
      readonly type: 'AddLearner' | 'AddServer' | 'RemoveServer' | 'TransferLeadership';
      readonly j: string;
    }
  | { readonly type: 'ChangeVoters'; readonly voters: readonly string[] };

export interface Message {
  readonly type: string;
  readonly to?: string | undefined;
}

/** A log protocol with its decoders. */
export interface Subject<C, S, M, D> {
  config(servers: readonly string[], voters: readonly string[]): C;
  readonly protocol: {
    init(c: C, i: string): S;
    durable(s: S): D;
    restart(c: C, i: string, d: D): S;
  };
  step(
    c: C,
    i: string,
    s: S,
    event: Event | { readonly type: 'Receive'; readonly m: M },
  ): Step<S, M>;
  readonly decode: Reader<M>;
  readonly decodeDurable: Reader<D>;
  log(of: S | D): List<unknown>;
  leads(s: S): boolean;
}

/**
 * Two candidates can outbid each other for ever if every message arrives in order, so later
 * messages are lost.
 */
const MAX_DELIVERIES = 20_000;

export class EncodedCluster<C, S, M extends Message, D> {
  /** The servers that neither send nor receive. */
  readonly cutOff: Set<string> = new Set();
  readonly states: Map<string, S>;
  private readonly subject: Subject<C, S, M, D>;
  private readonly c: C;
  private readonly seen: (value: M | D) => void;

  /** @param seen is called with every message and durable state that has passed its checks */
  constructor(
    subject: Subject<C, S, M, D>,
    servers: readonly string[],
    voters: readonly string[],
    seen: (value: M | D) => void,
  ) {
    [this.subject, this.c, this.seen] = [subject, subject.config(servers, voters), seen];
    this.states = new Map(servers.map((i) => [i, subject.protocol.init(this.c, i)]));
  }

  state(i: string): S {
    const state = this.states.get(i);
    ok(state !== undefined);
    return state;
  }

  /**
   * Handles an event and all messages that follow from it. `encode: false` skips the encoders, to
   * build a long log quickly.
   */
  on(i: string, event: Event, encode = true): void {
    const waiting: (readonly [string, Event | { readonly type: 'Receive'; readonly m: M }])[] = [
      [i, event],
    ];
    for (const [self, next] of waiting) {
      const { state, send } = this.subject.step(this.c, self, this.state(self), next);
      this.states.set(self, state);
      for (const sent of send) {
        if (
          this.cutOff.has(self) ||
          this.cutOff.has(sent.to ?? self) ||
          waiting.length > MAX_DELIVERIES
        )
          continue;
        const m = encode ? roundTrip(sent, this.subject.decode) : sent;
        if (encode) this.seen(m);
        if (m.to !== undefined) waiting.push([m.to, { type: 'Receive', m }]);
      }
    }
  }

  /**
   * Checks the durable state of a server. Returns the state that the server would have after a
   * restart from JSON.
   */
  restarted(i: string): S {
    const { protocol, decodeDurable, log } = this.subject;
    const state = this.state(i);
    const durable = protocol.durable(state);
    ok(Array.isArray(log(durable)), 'the durable log is an array');
    deepStrictEqual(log(durable), log(state).slice());
    const restarted = protocol.restart(this.c, i, roundTrip(durable, decodeDurable));
    deepStrictEqual(restarted, protocol.restart(this.c, i, durable));
    this.seen(durable);
    return restarted;
  }
}
