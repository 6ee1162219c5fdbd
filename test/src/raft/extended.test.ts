/**
 * Follower reads, chunked snapshots and retained entries, as an embedder uses them through `step`.
 */
import { describe, expect, it } from 'vitest';
import { at, items } from '../../../src/core/index.ts';
import {
  decode,
  protocol,
  type RaftConfig,
  type RaftEvent,
  type RaftMessage,
  type RaftState,
  step,
} from '../../../src/raft/index.ts';
import { deepFreeze } from '../freeze.ts';

const servers = ['s1', 's2', 's3'];

/** Three servers, of which s1 leads. Messages pass through JSON and `decode`. */
class Cluster {
  readonly states: Record<string, RaftState>;
  /** Every message that was sent, including the answers to reads. */
  readonly sent: RaftMessage[] = [];
  /** Chooses the messages that are lost. */
  loses: (m: RaftMessage) => boolean = () => false;
  private readonly c: RaftConfig;

  constructor(options: Partial<RaftConfig>) {
    this.c = {
      servers,
      initVoters: servers,
      initLearners: [],
      preVote: false,
      noOp: true,
      ...options,
    };
    this.states = Object.fromEntries(servers.map((i) => [i, protocol.init(this.c, i)]));
    this.run('s1', { type: 'ElectionTimeout' });
  }

  /** Handles an event, and then all messages that follow from it. */
  run(i: string, event: RaftEvent): void {
    const { state, send } = step(this.c, i, deepFreeze(at(this.states, i)), event);
    this.states[i] = state;
    for (const original of send) {
      const m = decode(JSON.parse(JSON.stringify(original)));
      if (m === undefined) throw new Error(`invalid message: ${JSON.stringify(original)}`);
      this.sent.push(m);
      if (m.to !== undefined && !this.loses(m)) this.run(m.to, { type: 'Receive', m });
    }
  }

  beat(i = 's1'): void {
    this.run(i, { type: 'HeartbeatTimeout' });
  }

  /** s1 commits these values without s3, and takes a snapshot. */
  compactWithoutThird(...values: readonly string[]): void {
    this.loses = (m) => m.to === 's3';
    for (const v of values) this.run('s1', { type: 'ClientRequest', v });
    this.beat();
    this.run('s1', { type: 'TakeSnapshot' });
    this.loses = () => false;
    this.sent.length = 0;
  }

  restart(i: string): void {
    this.states[i] = protocol.restart(this.c, i, protocol.durable(at(this.states, i)));
  }

  machine(i: string): readonly string[] {
    return items(at(this.states, i).machine);
  }

  ofType(type: RaftMessage['type']): readonly RaftMessage[] {
    return this.sent.filter((m) => m.type === type);
  }

  offsets(): readonly number[] {
    return this.sent.flatMap((m) => (m.type === 'SnapshotChunkRequest' ? [m.offset] : []));
  }
}

describe('thesis 6.4: follower reads', () => {
  it('a follower answers a read only after it applies everything committed before the read', () => {
    const cluster = new Cluster({ followerReads: true });
    cluster.loses = (m) => m.type === 'AppendEntriesRequest' && m.to === 's3';
    cluster.run('s1', { type: 'ClientRequest', v: 'a' });
    cluster.run('s3', { type: 'ClientRead', r: 'r1' });
    expect(cluster.ofType('ReadIndexResponse')).toEqual([]);
    cluster.beat();
    expect(cluster.ofType('ReadIndexResponse')).toMatchObject([{ to: 's3', index: 2 }]);
    expect(cluster.ofType('ReadResponse')).toEqual([]);
    cluster.loses = () => false;
    cluster.beat();
    expect(cluster.ofType('ReadResponse')).toMatchObject([{ read: 'r1', index: 2 }]);
    expect(cluster.machine('s3')).toEqual(['a']);
  });

  it('a follower retries a lost read index request', () => {
    const cluster = new Cluster({ followerReads: true });
    cluster.loses = () => true;
    cluster.run('s3', { type: 'ClientRead', r: 'r1' });
    cluster.loses = () => false;
    cluster.beat('s3');
    cluster.beat();
    expect(cluster.ofType('ReadResponse')).toMatchObject([{ read: 'r1' }]);
  });

  it('a follower read needs no heartbeat round while the leader has a lease', () => {
    const cluster = new Cluster({
      followerReads: true,
      leases: { electionTimeout: 10, leaseTime: 8 },
    });
    cluster.run('s1', { type: 'ClientRead', r: 'r1' });
    cluster.beat();
    cluster.run('s3', { type: 'ClientRead', r: 'r2' });
    cluster.run('s1', { type: 'Elapse', d: 8 });
    cluster.run('s3', { type: 'ClientRead', r: 'r3' });
    expect(cluster.ofType('ReadResponse')).toMatchObject([{ read: 'r1' }, { read: 'r2' }]);
  });

  it('a follower refuses reads by default', () => {
    const cluster = new Cluster({});
    cluster.run('s3', { type: 'ClientRead', r: 'r1' });
    expect(cluster.ofType('ReadIndexRequest')).toEqual([]);
    expect(cluster.states.s3).not.toHaveProperty('extended');
  });
});

describe('Figure 13: a snapshot in chunks', () => {
  const VALUES = ['a', 'b', 'c', 'd', 'e'];

  /** s3 has received two of three chunks. */
  function interrupted(): Cluster {
    const cluster = new Cluster({ chunkSize: 2 });
    cluster.compactWithoutThird(...VALUES);
    cluster.loses = (m) => m.type === 'SnapshotChunkRequest' && m.done;
    cluster.beat();
    expect([cluster.offsets(), cluster.machine('s3')]).toEqual([[0, 2, 4], []]);
    cluster.loses = () => false;
    return cluster;
  }

  it('a snapshot transfer resumes after a lost chunk, and ignores duplicate chunks', () => {
    const cluster = interrupted();
    for (const m of cluster.ofType('SnapshotChunkRequest').slice(0, 2))
      cluster.run('s3', { type: 'Receive', m });
    cluster.beat();
    expect([cluster.offsets(), cluster.machine('s3')]).toEqual([[0, 2, 4, 4], VALUES]);
    expect(cluster.states.s1?.matchIndex.s3).toBe(6);
  });

  it('a snapshot transfer starts over when the follower restarts', () => {
    const cluster = interrupted();
    cluster.restart('s3');
    cluster.beat();
    expect([cluster.offsets(), cluster.machine('s3')]).toEqual([[0, 2, 4, 4, 0, 2, 4], VALUES]);
  });

  it('a snapshot transfer starts over when the leader takes a newer snapshot', () => {
    const cluster = interrupted();
    cluster.loses = (m) => m.to === 's3';
    cluster.run('s1', { type: 'ClientRequest', v: 'f' });
    cluster.run('s1', { type: 'TakeSnapshot', machine: ['u', 'v', 'w', 'x', 'y', 'z'] });
    cluster.loses = () => false;
    cluster.beat();
    expect(cluster.machine('s3')).toEqual(['u', 'v', 'w', 'x', 'y', 'z']);
  });

  it("if the leader changes during a snapshot transfer, the follower ends up with the new leader's snapshot", () => {
    const cluster = interrupted();
    cluster.run('s2', { type: 'TakeSnapshot', machine: VALUES.toReversed() });
    expect(cluster.states.s2?.snapshot.lastIncludedIndex).toBe(
      cluster.states.s1?.snapshot.lastIncludedIndex,
    );
    cluster.run('s2', { type: 'ElectionTimeout' });
    expect(cluster.machine('s3')).toEqual(VALUES.toReversed());
  });

  it('a follower installs a snapshot that arrives in chunks, even if it has not enabled chunking itself', () => {
    const cluster = new Cluster({ chunkSize: 2 });
    cluster.compactWithoutThird(...VALUES);
    const { extended: _, ...plain } = at(cluster.states, 's3');
    cluster.states.s3 = plain;
    cluster.beat();
    expect(cluster.machine('s3')).toEqual(VALUES);
  });
});

describe('section 7: retained entries', () => {
  it.each([
    [3, 0],
    [2, 1],
  ])(
    'a leader sends a snapshot only if it has not kept all the compacted entries that a follower lacks (kept: %i of 3, snapshots: %i)',
    (maxRetained, snapshots) => {
      const cluster = new Cluster({ maxRetained });
      cluster.compactWithoutThird('a');
      cluster.compactWithoutThird('b', 'c');
      cluster.beat();
      expect(cluster.ofType('InstallSnapshotRequest')).toHaveLength(snapshots);
      expect(cluster.machine('s3')).toEqual(['a', 'b', 'c']);
    },
  );

  it('compacted entries that are kept for lagging followers are not part of the durable state', () => {
    const [retaining, plain] = [{ maxRetained: 3 }, {}].map((options) => {
      const cluster = new Cluster(options);
      cluster.compactWithoutThird('a');
      return protocol.durable(at(cluster.states, 's1'));
    });
    expect(retaining).toEqual(plain);
  });
});

describe('Figure 13 and thesis 6.4: decode', () => {
  const head = { to: 's1', term: 2 };
  const position = { lastIncludedIndex: 3, lastIncludedTerm: 1 };
  const config = { voters: ['s1'], learners: [] };
  const chunk = {
    type: 'SnapshotChunkRequest',
    ...head,
    leaderId: 's2',
    ...position,
    config,
    offset: 1,
    data: ['a'],
    done: true,
  };

  it.each([
    chunk,
    { type: 'SnapshotChunkResponse', ...head, from: 's2', lastIncludedIndex: 3, offset: 1 },
    { type: 'ReadIndexRequest', ...head, from: 's2', read: 'r1' },
    { type: 'ReadIndexResponse', ...head, from: 's2', read: 'r1', index: 3 },
  ])('the decoder accepts a $type message, unless a field is missing, invalid or unknown', (m) => {
    expect(decode(m)).toEqual(m);
    expect(decode({ ...m, more: 1 })).toBeUndefined();
    for (const key of Object.keys(m))
      for (const value of [undefined, -1, 0.5, [1]])
        expect(decode({ ...m, [key]: value }), key).toBeUndefined();
  });

  it('the decoder rejects a snapshot chunk whose last index is 0 but whose last term is not', () => {
    expect(decode({ ...chunk, lastIncludedIndex: 0 })).toBeUndefined();
  });
});
