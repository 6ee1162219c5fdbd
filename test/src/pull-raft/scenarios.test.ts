/** Scenarios from the paper and MongoDB's tickets, one message at a time. */
import { describe, expect, it } from 'vitest';
import type { PullRaftModelConfig } from '../../../src/pull-raft/index.ts';
import { cast, Play } from './play.ts';

const three: readonly string[] = ['s1', 's2', 's3'];
const four: readonly string[] = [...three, 's4'];
const five: readonly string[] = [...four, 's5'];

/** The properties that fail when a primary counts a position that was reported without a term. */
const LOST: readonly string[] = [
  'LeaderCompleteness',
  'CommittedIsDurable',
  'CommitPointIsCommitted',
];

describe('the term in position reports (SERVER-22136, and the paper, why a query is not enough)', () => {
  /**
   * The scenario of spec/pull-raft/bugs/MCPullRaft_noterm_bug.cfg. s2 votes for s1, and s3 then
   * elects s2 in the next term. s1 does not know that and writes an entry, which s3 pulls.
   */
  function upToTheReport(changes: Partial<PullRaftModelConfig>, may: readonly string[] = []): Play {
    const p = new Play(cast(three, { dryRun: false, cursor: false, ...changes }), may);
    p.elect('s1', 's2');
    p.elect('s2', 's3');
    p.act({ type: 'WriteFirstEntry', i: 's1' });
    expect([p.at('s1'), p.at('s2'), p.at('s3')]).toMatchObject([
      { state: 'Primary', currentTerm: 1 },
      { state: 'Primary', currentTerm: 2 },
      { state: 'Secondary', currentTerm: 2, votedFor: 's2' },
    ]);
    p.pull('s1', 's3');
    expect(p.logs()).toEqual(['1', '', '1']);
    return p;
  }

  it('if replication progress reports carry no term, a stale primary commits an entry that the new primary lacks', () => {
    const p = upToTheReport({ positionTerm: false }, LOST);
    p.report('s3');
    expect(p.at('s1')).toMatchObject({
      state: 'Primary',
      currentTerm: 1,
      lastPosition: { s3: { term: 1, index: 1 } },
    });
    expect([...p.broken]).toEqual([]);
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    expect([...p.broken]).toEqual(['LeaderCompleteness']);
    expect(p.committed()).toEqual([1]);
  });

  it('if replication progress reports carry no term, a committed entry can be rolled back and replaced', () => {
    const p = upToTheReport({ positionTerm: false }, LOST);
    p.report('s3');
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    p.act({ type: 'WriteFirstEntry', i: 's2' });
    p.follow('s3', 's2');
    p.use('Rollback', p.ask('s3'));
    expect(p.broken).toContain('CommittedIsDurable');
    p.replicate('s2', 's3');
    expect(p.broken).toContain('CommitPointIsCommitted');
    expect(p.logs()).toEqual(['1', '2', '2']);
    expect(p.committed()).toEqual([2]);
    // Only s1 still has the entry that it reported as committed.
    expect(p.at('s1').commitPoint).toEqual({ term: 1, index: 1 });
  });

  it("if replication progress reports carry the sender's term, a stale primary steps down before it can commit", () => {
    const p = upToTheReport({});
    const m = p.send({ type: 'UpdatePosition', i: 's3' });
    expect(m).toMatchObject({ to: 's1', term: 2, positions: { s3: { term: 1, index: 1 } } });
    expect(p.drops(m)).toBe(true);
    p.deliver(m);
    expect(p.at('s1')).toMatchObject({
      state: 'Secondary',
      currentTerm: 2,
      lastPosition: { s3: { term: 1, index: 1 } },
    });
    expect(p.may({ type: 'AdvanceCommitPoint', i: 's1' })).toBe(false);
    p.act({ type: 'WriteFirstEntry', i: 's2' });
    for (const i of ['s1', 's3']) {
      p.follow(i, 's2');
      p.use('Rollback', p.ask(i));
    }
    p.replicate('s2', 's3', 's1');
    expect(p.logs()).toEqual(['2', '2', '2']);
    expect(p.committed()).toEqual([2]);
  });

  it('once a majority has acknowledged an entry, a server that lacks the entry loses the next election, and a server that has it wins', () => {
    const p = new Play(cast(three, { dryRun: false }));
    p.lead('s1', 's2');
    p.replicate('s1', 's3');
    p.act({ type: 'Timeout', i: 's2' });
    const m = p.sent('RequestVoteRequest', 's3', { from: 's2', term: 2 });
    expect(p.answer(m)).toMatchObject({ voteGranted: false });
    expect(p.may({ type: 'BecomePrimary', i: 's2' })).toBe(false);
    p.elect('s3', 's2');
    expect(p.logs()).toEqual(['1', '', '1']);
    expect(p.committed()).toEqual([1]);
  });

  it('if acknowledgements carry no term, a stale primary can commit an entry that the new primary lacks, even if members reject stale senders', () => {
    const p = new Play(
      cast(four, { voters: three, dryRun: false, positionTerm: false, sourceTermChecked: true }),
      LOST,
    );
    p.elect('s1', 's2');
    p.act({ type: 'WriteFirstEntry', i: 's1' });
    p.pull('s1', 's4');
    p.elect('s2', 's3');
    // s3 is in term 2, so it ignores responses from s1.
    p.follow('s3', 's1');
    expect(p.uses(p.ask('s3'))).toEqual([]);
    p.deliver(p.send({ type: 'Heartbeat', i: 's2', j: 's4' }));
    expect(p.at('s4')).toMatchObject({ currentTerm: 2, syncSource: 's1' });
    p.follow('s3', 's4');
    p.pull('s4', 's3');
    p.report('s3', 's4');
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    expect([p.committed(), [...p.broken]]).toEqual([[1], ['LeaderCompleteness']]);
  });
});

describe('the paper, chaining, and the paper, positions: a chain of three', () => {
  /** s1 leads term 1; s2 pulls from s1, and s3 from s2. */
  function chain(): Play {
    const p = new Play(cast(five));
    p.lead('s1', 's2', 's3');
    p.pull('s1', 's2');
    p.pull('s2', 's3');
    expect(p.logs()).toEqual(['1', '1', '1', '', '']);
    return p;
  }

  it("if C pulls from B and B from the primary, C's copy of an entry counts toward a commit only once B forwards C's report", () => {
    const p = chain();
    p.report('s2');
    expect(p.may({ type: 'AdvanceCommitPoint', i: 's1' })).toBe(false);
    p.report('s3');
    expect(p.at('s2').lastPosition).toMatchObject({ s3: { term: 1, index: 1 } });
    expect(p.may({ type: 'AdvanceCommitPoint', i: 's1' })).toBe(false);
    p.report('s2');
    expect(p.at('s1').lastPosition).toMatchObject({
      s1: { term: 0, index: 0 },
      s2: { term: 1, index: 1 },
      s3: { term: 1, index: 1 },
    });
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    expect(p.committed()).toEqual([1]);
  });

  it("a delayed replication progress report does not lower the primary's record of how far each server's log reaches", () => {
    const p = chain();
    p.report('s3');
    const early = p.send({ type: 'UpdatePosition', i: 's2' });
    p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
    p.pull('s1', 's2');
    p.pull('s2', 's3');
    p.report('s3', 's2');
    const known = p.at('s1').lastPosition;
    expect(known).toMatchObject({ s2: { term: 1, index: 2 }, s3: { term: 1, index: 2 } });
    p.deliver(early);
    p.deliver(early);
    expect(p.at('s1').lastPosition).toEqual(known);
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    expect(p.committed()).toEqual([1, 1]);
  });

  it("if C pulls from B and B from the primary, pull responses carry the primary's commit point to C", () => {
    const p = chain();
    p.report('s3', 's2');
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
    p.pull('s1', 's2');
    expect(p.at('s2').commitPoint).toEqual({ term: 1, index: 1 });
    expect(p.at('s3').commitPoint).toEqual({ term: 0, index: 0 });
    p.pull('s2', 's3');
    expect(p.at('s3')).toMatchObject({ commitPoint: { term: 1, index: 1 } });
    expect(p.terms('s3')).toEqual([1, 1]);
    p.report('s3', 's2');
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    for (const [i, j] of [
      ['s2', 's1'],
      ['s3', 's2'],
    ] as const)
      p.pull(j, i);
    expect([p.at('s2').commitPoint, p.at('s3').commitPoint].map(({ index }) => index)).toEqual([
      2, 2,
    ]);
  });

  it('a primary steps down when a secondary forwards it a replication progress report of a newer term (SERVER-22136)', () => {
    const p = chain();
    p.elect('s3', 's4', 's5');
    expect(p.at('s2')).toMatchObject({ currentTerm: 1, syncSource: 's1' });
    const toS2 = p.send({ type: 'UpdatePosition', i: 's3' });
    expect(p.drops(toS2)).toBe(true);
    p.deliver(toS2);
    const toS1 = p.send({ type: 'UpdatePosition', i: 's2' });
    expect(toS1).toMatchObject({
      term: 2,
      positions: { s2: { term: 1, index: 1 }, s3: { term: 1, index: 1 } },
    });
    p.deliver(toS1);
    expect(p.at('s1')).toMatchObject({ state: 'Secondary', currentTerm: 2 });
    expect(p.committed()).toEqual([]);
    p.act({ type: 'WriteFirstEntry', i: 's3' });
    p.replicate('s3', 's4', 's5');
    expect(p.committed()).toEqual([1, 2]);
  });

  it('with chained replication off, a server refuses entries from a secondary but accepts them from the primary', () => {
    const p = new Play(cast(three, { chaining: false }));
    p.lead('s1', 's2');
    p.pull('s1', 's2');
    p.follow('s3', 's2');
    const m = p.ask('s3');
    expect([m.entries.length, p.uses(m)]).toEqual([1, ['LeaveSyncSource']]);
    p.use('LeaveSyncSource', m);
    p.pull('s1', 's3');
    expect(p.logs()).toEqual(['1', '1', '1']);
  });
});

describe('the paper, sync source: cycles', () => {
  /**
   * All members have the first entry of s1, which has one more. Each member of `ring` pulls from
   * the next, in a cycle.
   */
  function cycle(...ring: readonly string[]): Play {
    const p = new Play(cast(four));
    p.lead('s1', 's2', 's3', 's4');
    p.pull('s1', 's2', 's3', 's4');
    p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
    for (const [n, i] of ring.entries()) p.follow(i, ring[(n + 1) % ring.length] ?? '');
    return p;
  }

  it('if two secondaries pull from each other, the first to get a response can break the cycle and pull from the primary', () => {
    const p = cycle('s2', 's3');
    const m = p.ask('s2');
    expect(m).toMatchObject({ from: 's3', syncSource: 's2', primary: false });
    expect(p.uses(m)).toEqual(['HandlePullEntriesResponse', 'LeaveSyncSource']);
    p.use('HandlePullEntriesResponse', m);
    expect(p.terms('s2')).toEqual([1]);
    p.use('LeaveSyncSource', m);
    p.pull('s1', 's2');
    // Now s3 has a source that is ahead, and stays with it.
    const next = p.ask('s3');
    expect(p.uses(next)).toEqual(['HandlePullEntriesResponse']);
    p.use('HandlePullEntriesResponse', next);
    expect(p.logs()).toEqual(['1 1', '1 1', '1 1', '1']);
  });

  it('two secondaries that pull from each other report their progress only to each other, so the primary commits nothing', () => {
    const p = cycle('s2', 's3');
    for (let n = 0; n < 3; n++) p.report('s2', 's3');
    expect(p.at('s2').lastPosition).toEqual({
      ...p.at('s2').lastPosition,
      s2: { term: 0, index: 0 },
      s3: { term: 1, index: 1 },
    });
    expect(p.at('s1').lastPosition).toMatchObject({
      s2: { term: 0, index: 0 },
      s3: { term: 0, index: 0 },
    });
    expect(p.may({ type: 'AdvanceCommitPoint', i: 's1' })).toBe(false);
  });

  it('three members that pull from each other in a cycle all catch up once one of them pulls from the primary', () => {
    const p = cycle('s2', 's3', 's4');
    for (const i of ['s2', 's3', 's4'])
      expect(p.uses(p.ask(i))).toEqual(['HandlePullEntriesResponse']);
    p.follow('s4', 's1');
    for (const i of ['s4', 's3', 's2']) p.use('HandlePullEntriesResponse', p.ask(i));
    expect(p.logs()).toEqual(['1 1', '1 1', '1 1', '1 1']);
    p.report('s2', 's3', 's4');
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    expect(p.committed()).toEqual([1, 1]);
  });
});
