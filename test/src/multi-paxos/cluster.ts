/** A cluster of running servers. Every message passes through JSON and `decode`. */
import { expect } from 'vitest';
import { at, mapOf } from '../../../src/core/index.ts';
import {
  decode,
  type MultiPaxosConfig,
  type MultiPaxosEvent,
  type MultiPaxosMessage,
  type MultiPaxosState,
  protocol,
  step,
} from '../../../src/multi-paxos/index.ts';

const NAMES = ['a', 'b', 'c'];

export class Cluster {
  /** The messages that were not lost. */
  readonly log: MultiPaxosMessage[] = [];
  isLost: (m: MultiPaxosMessage) => boolean = () => false;
  readonly config: MultiPaxosConfig;
  private readonly states: Record<string, MultiPaxosState>;

  /** Starts a cluster that `a` leads. */
  constructor(options: Partial<MultiPaxosConfig>) {
    this.config = { replicas: NAMES, order: NAMES, alpha: 4, ...options };
    this.states = { ...mapOf(this.config.replicas, (name) => protocol.init(this.config, name)) };
    this.handle('a', { type: 'ElectionTimeout' });
  }

  state(i: string): MultiPaxosState {
    return at(this.states, i);
  }

  /** Handles an event, and delivers all messages that follow from it. */
  handle(i: string, event: MultiPaxosEvent): void {
    const { state, send } = step(this.config, i, this.state(i), event);
    this.states[i] = state;
    for (const sent of send) {
      const m = decode(JSON.parse(JSON.stringify(sent)));
      expect(m).toEqual(sent);
      if (m === undefined || this.isLost(m)) continue;
      this.log.push(m);
      if (m.to !== undefined) this.handle(m.to, { type: 'Receive', m });
    }
  }

  /** Commits these commands while `c` is cut off. */
  commitWithoutC(...values: readonly string[]): void {
    this.isLost = (m) => m.to === 'c';
    for (const v of values) this.handle('a', { type: 'ClientRequest', v });
    this.isLost = () => false;
  }

  beat(): void {
    this.handle('a', { type: 'HeartbeatTimeout' });
  }

  sent(type: MultiPaxosMessage['type']): readonly MultiPaxosMessage[] {
    return this.log.filter((m) => m.type === type);
  }
}
