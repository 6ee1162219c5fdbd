/** Small clusters for tests that need no engine. */
import type { Model } from '../../../src/core/index.ts';
import {
  invariants,
  type MultiPaxosAction,
  type MultiPaxosConfig,
  type MultiPaxosMessage,
  type MultiPaxosModelConfig,
  type MultiPaxosState,
  multiPaxos,
  multiPaxosObserver,
  type ObservedMultiPaxos,
  protocol,
  stepProperties,
} from '../../../src/multi-paxos/index.ts';
import { delivery, isBetweenReplicas } from '../../../src/multi-paxos/messages.ts';
import { observed, systemModel } from '../../../src/system/index.ts';
import { Stage, startOf } from '../stage.ts';

export const replicas: readonly string[] = ['r1', 'r2', 'r3'];

/** Three servers, without model bounds. */
export const cluster = { replicas, order: replicas } satisfies MultiPaxosConfig;

/** Three servers, with bounds that are wide enough for the tests. */
export function config(changes: Partial<MultiPaxosModelConfig> = {}): MultiPaxosModelConfig {
  const values = ['x', 'y', 'z'];
  const input = Object.fromEntries(replicas.map((i) => [i, values]));
  const bounds = { maxBallot: 12, input, maxSlot: 6, crashable: replicas };
  return { ...cluster, maxEntries: 2, values, reads: ['q1', 'q2'], bounds, ...changes };
}

/** The whole system with its history. */
export function model(c: MultiPaxosModelConfig): Model<ObservedMultiPaxos, MultiPaxosAction> {
  return observed(systemModel(multiPaxos, c), multiPaxosObserver(c));
}

export function start(c: MultiPaxosModelConfig): ObservedMultiPaxos {
  return startOf(model(c));
}

/** The names of the properties that a step violates. */
export function violated(
  c: MultiPaxosModelConfig,
  s: ObservedMultiPaxos,
  t: ObservedMultiPaxos,
): readonly string[] {
  const ofState = Object.entries(invariants).filter(([, holds]) => !holds(c, t));
  const ofStep = Object.entries(stepProperties).filter(([, holds]) => !holds(c, s, t));
  return [...ofState, ...ofStep].map(([name]) => name);
}

export function replica(s: ObservedMultiPaxos, i: string): MultiPaxosState {
  const state = s.processes[i];
  if (state === undefined) throw new Error(`there is no replica ${i}`);
  return state;
}

/** Helpers that run MultiPaxos scenarios one message at a time. */
export class Play extends Stage<ObservedMultiPaxos, MultiPaxosAction, MultiPaxosMessage> {
  readonly c: MultiPaxosModelConfig;

  constructor(c: MultiPaxosModelConfig = config()) {
    const sends = (
      s: ObservedMultiPaxos,
      action: MultiPaxosAction,
    ): readonly MultiPaxosMessage[] | undefined =>
      action.type === 'Restart'
        ? undefined
        : protocol.step(c, action.i, replica(s, action.i), action)?.send;
    super({ model: model(c), violated: (s, t) => violated(c, s, t), sends });
    this.c = c;
  }

  at(i: string): MultiPaxosState {
    return replica(this.state, i);
  }

  private handling(m: MultiPaxosMessage): MultiPaxosAction {
    if (!isBetweenReplicas(this.c, m))
      throw new Error(`not between replicas: ${JSON.stringify(m)}`);
    return { ...delivery(m), i: m.to };
  }

  /** Delivers a message, and returns the messages that its receiver sends. */
  deliver(m: MultiPaxosMessage): readonly MultiPaxosMessage[] {
    return this.act(this.handling(m));
  }

  /** Does its receiver drop the message? */
  drops(m: MultiPaxosMessage): boolean {
    return !this.may(this.handling(m));
  }

  /** Delivers the messages addressed to `receivers`, and then their replies. */
  exchange(messages: readonly MultiPaxosMessage[], ...receivers: readonly string[]): void {
    for (const m of messages.filter(({ to }) => receivers.includes(to ?? '')))
      for (const reply of this.deliver(m)) this.deliver(reply);
  }

  /**
   * Makes i the leader with promises from `others`. Returns its proposals for the undecided slots.
   */
  elect(i: string, ...others: readonly string[]): readonly MultiPaxosMessage[] {
    this.exchange(this.act({ type: 'Phase1a', i }), ...others);
    return this.act({ type: 'BecomeLeader', i });
  }

  /** A leader proposes a command, and these others accept it. */
  propose(i: string, v: string, ...others: readonly string[]): void {
    this.exchange(this.act({ type: 'Propose', i, v }), ...others);
  }

  /** A server's slots as text: a command, "-" for a no-op, or "?" for a gap. */
  log(i: string): string {
    const text = (type: string | undefined, value: string): string =>
      type === undefined ? '?' : value;
    return this.at(i)
      .votes.slice()
      .map(({ val }) => text(val?.type, val?.type === 'value' ? val.value : '-'))
      .join(' ');
  }
}
