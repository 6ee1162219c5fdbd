/** Tests log compaction and snapshot transfer. */
import { describe, expect, it } from 'vitest';
import {
  decode,
  decodeDurable,
  type MultiPaxosEvent,
  type MultiPaxosState,
  multiPaxosSnapshotsStep,
  multiPaxosStepObserver,
  type ObservedMultiPaxos,
  protocol,
  snapshotInvariants,
  step,
} from '../../../src/multi-paxos/index.ts';
import { observed, systemModel } from '../../../src/system/index.ts';
import { exported, read, specification } from '../specification.ts';
import { type Weights, walkUntil } from '../walk.ts';
import { cluster, config, violated } from './models.ts';

/** Three running servers. Only messages to the servers in `away` are lost. */
class Replicas {
  readonly states: Map<string, MultiPaxosState> = new Map();
  readonly away: Set<string> = new Set();

  at(i: string): MultiPaxosState {
    return this.states.get(i) ?? protocol.init(cluster, i);
  }

  happen(i: string, event: MultiPaxosEvent): void {
    if (this.away.has(i)) return;
    const { state, send } = step(cluster, i, this.at(i), event);
    this.states.set(i, state);
    for (const m of send) if (m.to !== undefined) this.happen(m.to, { type: 'Receive', m });
  }

  /** r1 leads, and r3 misses three commands that the others then compact. */
  static behind(): Replicas {
    const all = new Replicas();
    all.happen('r1', { type: 'ElectionTimeout' });
    all.away.add('r3');
    for (const v of ['x', 'y', 'z']) all.happen('r1', { type: 'ClientRequest', v });
    for (const i of ['r1', 'r2']) all.happen(i, { type: 'TakeSnapshot' });
    all.away.clear();
    return all;
  }
}

const whole = { slot: 3, machine: ['x', 'y', 'z'] };

describe('a server that lacks compacted slots', () => {
  it('a follower that lacks compacted slots receives the leader’s snapshot', () => {
    const all = Replicas.behind();
    expect([all.at('r1').votes.length, all.at('r3').commit]).toEqual([0, 0]);
    all.happen('r1', { type: 'HeartbeatTimeout' });
    expect(all.at('r3')).toMatchObject({ commit: 3, snapshot: whole });
    all.happen('r1', { type: 'ClientRequest', v: 'x' });
    all.happen('r1', { type: 'HeartbeatTimeout' });
    expect([all.at('r3').commit, all.at('r3').votes.length]).toEqual([4, 1]);
  });

  it('a server that lacks compacted slots installs a snapshot before it becomes leader', () => {
    const all = Replicas.behind();
    all.happen('r3', { type: 'ElectionTimeout' });
    expect(all.at('r3')).toMatchObject({ phase: 'lead', commit: 3, snapshot: whole, votes: [] });
    // The first ballot covered all slots and was refused. The second covers the slots after the
    // snapshot.
    expect(all.at('r3').maxBal).toBe(6);
  });
});

describe('MultiPaxosSnapshots.tla and src/multi-paxos/snapshots.ts', () => {
  it('the code defines the TLA+ specification’s snapshot actions, in the same order', () => {
    const { position } = specification('multi-paxos/MultiPaxosSnapshots');
    const own = exported(read('src/multi-paxos/snapshots.ts')).filter((name) =>
      name.endsWith('Snapshot'),
    );
    expect(own).toHaveLength(3);
    expect(own.every((name) => position(name) > 0)).toBe(true);
    expect([...own].sort((a, b) => position(a) - position(b))).toEqual(own);
  });

  it('the MultiPaxos safety properties hold in random walks with snapshots and restarts', () => {
    const c = config();
    const model = observed(systemModel(multiPaxosSnapshotsStep, c), multiPaxosStepObserver(c));
    const weights: Weights = {
      ElectionTimeout: 1,
      Restart: 1,
      TakeSnapshot: 3,
      HeartbeatTimeout: 10,
      Receive: 200,
    };
    const wrong = (s: ObservedMultiPaxos, t: ObservedMultiPaxos): readonly string[] => [
      ...violated(c, s, t),
      ...Object.entries(snapshotInvariants).flatMap(([name, holds]) => (holds(t) ? [] : [name])),
    ];
    const types = ['TakeSnapshot', 'Receive', 'Restart'];
    const fired = walkUntil({ model, weights, violated: wrong, numRuns: 12, steps: 150 }, types, 3);
    for (const type of types) expect(fired.get(type) ?? 0, type).toBeGreaterThan(3);
  });
});

describe('decoding snapshots', () => {
  it('a valid snapshot message is decoded, and a malformed one is rejected', () => {
    const m = { type: 'Snapshot', to: 'r1', from: 'r2', slot: 1, machine: ['x'] };
    expect(decode(m)).toEqual(m);
    for (const wrong of [
      { ...m, slot: 0 },
      { ...m, machine: [1] },
      { ...m, more: 1 },
    ])
      expect(decode(wrong)).toBeUndefined();
  });

  it('durable state is decoded with a snapshot, or without one as older versions wrote it', () => {
    const durable = { maxBal: 1, votes: [{ bal: 1, val: { type: 'noop' } }], commit: 1 };
    expect(decodeDurable(durable)).toEqual(durable);
    const later = { ...durable, commit: 4, snapshot: whole };
    expect(decodeDurable(later)).toEqual(later);
    // The commit index cannot be below the snapshot's slot.
    expect(decodeDurable({ ...later, commit: 2 })).toBeUndefined();
  });
});
