/** Follower reads, chunks and retained slots in a cluster of running servers. */
import { describe, expect, it } from 'vitest';
import { Cluster } from './cluster.ts';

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
