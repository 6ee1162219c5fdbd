/**
 * Follower reads, chunks and retained slots in a cluster of running replicas. Every message passes
 * through JSON and `decode`.
 */
import { describe, expect, it } from 'vitest';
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

class Cluster {
  /** The messages that were not lost. */
  readonly log: MultiPaxosMessage[] = [];
  isLost: (m: MultiPaxosMessage) => boolean = () => false;
  private readonly config: MultiPaxosConfig;
  private readonly states: Record<string, MultiPaxosState>;

  /** Starts a cluster that `a` leads. */
  constructor(options: Partial<MultiPaxosConfig>) {
    this.config = { replicas: NAMES, order: NAMES, alpha: 4, ...options };
    this.states = { ...mapOf(NAMES, (name) => protocol.init(this.config, name)) };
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

describe('follower reads', () => {
  it('a follower refuses reads by default', () => {
    const cluster = new Cluster({});
    const before = cluster.state('c');
    cluster.handle('c', { type: 'ClientRead', r: 'q' });
    expect(cluster.state('c')).toBe(before);
  });

  it('a follower answers a read only after it has every command committed before the read', () => {
    const cluster = new Cluster({ followerReads: true });
    cluster.commitWithoutC('x', 'y');
    cluster.handle('c', { type: 'ClientRead', r: 'q' });
    cluster.beat();
    expect(cluster.state('c').waiting).toEqual([{ read: 'q', index: 2 }]);
    expect(cluster.sent('ReadResponse')).toEqual([]);
    cluster.beat();
    expect(cluster.sent('ReadResponse')).toMatchObject([{ read: 'q', index: 2 }]);
  });
});

describe('a snapshot in chunks', () => {
  it('a chunked snapshot transfer resumes after a lost chunk, and includes the membership', () => {
    const cluster = new Cluster({ chunkSize: 2, voters: ['a', 'b'] });
    cluster.isLost = (m) => m.to === 'c';
    cluster.handle('a', { type: 'AddLearner', j: 'c' });
    cluster.commitWithoutC('x');
    cluster.handle('a', { type: 'TakeSnapshot', machine: ['1', '2', '3', '4', '5'] });
    cluster.isLost = (m) => m.type === 'SnapshotChunk' && m.done;
    cluster.beat();
    cluster.isLost = () => false;
    cluster.beat();
    expect(cluster.sent('SnapshotChunk')).toMatchObject([0, 2, 0, 4].map((offset) => ({ offset })));
    expect(cluster.state('c').snapshot).toEqual(cluster.state('a').snapshot);
    expect(cluster.state('c').snapshot?.members).toEqual({ voters: ['a', 'b'], learners: ['c'] });
  });
});

describe('retained slots', () => {
  it.each([
    [3, 0],
    [2, 1],
  ])(
    'a leader sends a snapshot only if it has discarded a slot that a follower lacks (slots kept: %i of 3, snapshots sent: %i)',
    (maxRetained, snapshots) => {
      const cluster = new Cluster({ maxRetained });
      cluster.commitWithoutC('x', 'y', 'z');
      cluster.handle('a', { type: 'TakeSnapshot' });
      cluster.beat();
      cluster.beat();
      expect(cluster.state('c').commit).toBe(3);
      expect(cluster.sent('Snapshot')).toHaveLength(snapshots);
    },
  );
});
