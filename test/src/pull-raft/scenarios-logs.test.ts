/** Scenarios from the paper and MongoDB's tickets in which logs diverge and converge again. */
import { describe, expect, it } from 'vitest';
import { cast, Play } from './play.ts';

const four: readonly string[] = ['s1', 's2', 's3', 's4'];
const five: readonly string[] = [...four, 's5'];

describe('rolling back several entries (the paper, rollback)', () => {
  /**
   * s1 wrote three entries in term 1 of which the others have one; s2 leads term 2, and has
   * committed two more with s3 and s4.
   */
  function apart(): Play {
    const p = new Play(cast(four));
    p.lead('s1', 's2', 's3');
    p.replicate('s1', 's2', 's3', 's4');
    p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
    p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
    p.lead('s2', 's3', 's4');
    p.act({ type: 'ClientRequest', i: 's2', v: 'v2' });
    p.replicate('s2', 's3', 's4');
    expect(p.logs()).toEqual(['1 1 1', '1 2 2', '1 2 2', '1 2 2']);
    expect(p.committed()).toEqual([1, 2, 2]);
    return p;
  }

  /** As `apart`, and then s1 learns of term 2. */
  function deposed(): Play {
    const p = apart();
    expect(p.may({ type: 'ChooseSyncSource', i: 's1', j: 's3' })).toBe(false);
    p.deliver(p.send({ type: 'Heartbeat', i: 's2', j: 's1' }));
    expect(p.at('s1')).toMatchObject({
      state: 'Secondary',
      currentTerm: 2,
      commitPoint: { term: 1, index: 1 },
    });
    return p;
  }

  it('a deposed primary rolls back one conflicting entry for each pull response until the logs match', () => {
    const p = deposed();
    for (const left of [2, 1]) {
      p.follow('s1', 's3');
      const m = p.ask('s1');
      expect(p.uses(m)).toEqual(['Rollback']);
      p.use('Rollback', m);
      expect(p.at('s1')).toMatchObject({
        syncSource: undefined,
        rollbackId: 3 - left,
        commitPoint: { term: 1, index: 1 },
      });
      expect(p.terms('s1')).toHaveLength(left);
    }
    p.pull('s3', 's1');
    expect(p.logs()).toEqual(['1 2 2', '1 2 2', '1 2 2', '1 2 2']);
    expect(p.at('s1')).toMatchObject({ rollbackId: 2, commitPoint: { term: 1, index: 1 } });
  });

  it('a duplicate pull response does not make a server roll back a second entry', () => {
    const p = deposed();
    p.follow('s1', 's3');
    const m = p.ask('s1');
    p.use('Rollback', m);
    expect(p.uses(m)).toEqual([]);
    p.follow('s1', 's3');
    expect(p.uses(m)).toEqual([]);
    expect(p.terms('s1')).toEqual([1, 1]);
  });

  it('a server that crashes during a rollback continues it after the restart', () => {
    const p = deposed();
    p.follow('s1', 's3');
    p.use('Rollback', p.ask('s1'));
    p.act({ type: 'Restart', i: 's1' });
    expect(p.at('s1')).toMatchObject({ rollbackId: 1, commitPoint: { term: 0, index: 0 } });
    p.follow('s1', 's4');
    p.use('Rollback', p.ask('s1'));
    p.pull('s4', 's1');
    expect(p.terms('s1')).toEqual([1, 2, 2]);
  });

  it('a server does not roll back after pulling from a peer whose equally long log ends in an older term (SERVER-27403)', () => {
    const p = apart();
    p.follow('s3', 's1');
    const m = p.ask('s3');
    expect(m).toMatchObject({ primary: true, position: { term: 1, index: 3 } });
    expect(p.uses(m)).toEqual(['LeaveSyncSource']);
    p.use('LeaveSyncSource', m);
    expect(p.terms('s3')).toEqual([1, 2, 2]);
  });

  it('a server with a diverged log ignores the commit point in heartbeats (SERVER-27123, SERVER-39367)', () => {
    const p = deposed();
    expect(p.at('s2').commitPoint).toEqual({ term: 2, index: 3 });
    p.beat('s2', 's1');
    expect(p.at('s1').commitPoint).toEqual({ term: 1, index: 1 });
    for (let n = 0; n < 2; n++) {
      p.follow('s1', 's2');
      p.use('Rollback', p.ask('s1'));
    }
    p.beat('s2', 's1');
    // The last entry of s1 has term 1, so s1 cannot tell whether it is on the committed branch.
    expect(p.at('s1').commitPoint).toEqual({ term: 1, index: 1 });
    p.pull('s2', 's1');
    // From its source it learns the commit point, as far as its log reaches.
    expect(p.at('s1').commitPoint).toEqual({ term: 2, index: 3 });
  });

  it('a server ignores the commit point in a pull response that makes it roll back its log (SERVER-54374)', () => {
    const p = deposed();
    p.follow('s1', 's2');
    const m = p.ask('s1');
    expect(m.commitPoint).toEqual({ term: 2, index: 3 });
    p.use('Rollback', m);
    expect(p.at('s1').commitPoint).toEqual({ term: 1, index: 1 });
  });
});

describe('commit points in heartbeats (the paper, commit, and SERVER-39831)', () => {
  it('a secondary learns the commit point from a heartbeat and forwards it in its own heartbeats', () => {
    const p = new Play(cast(four));
    p.lead('s1', 's2', 's3');
    p.pull('s1', 's2', 's3', 's4');
    p.report('s2', 's3');
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    expect(four.map((i) => p.at(i).commitPoint.index)).toEqual([1, 0, 0, 0]);
    p.beat('s1', 's2');
    p.beat('s2', 's3');
    expect(four.map((i) => p.at(i).commitPoint.index)).toEqual([1, 1, 1, 0]);
  });

  it('a lagging server learns the commit point only up to the end of its log', () => {
    const p = new Play(cast(four));
    p.lead('s1', 's2', 's3');
    p.pull('s1', 's4');
    p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
    p.replicate('s1', 's2', 's3');
    expect(p.at('s1').commitPoint).toEqual({ term: 1, index: 2 });
    p.beat('s1', 's4');
    expect(p.at('s4').commitPoint).toEqual({ term: 1, index: 1 });
  });

  it('heartbeat responses that show an entry on a majority are enough for the primary to commit it (the paper, positions)', () => {
    const p = new Play(cast(four));
    p.lead('s1', 's2', 's3');
    p.pull('s1', 's2', 's3');
    p.beat('s1', 's2', 's3');
    p.act({ type: 'AdvanceCommitPoint', i: 's1' });
    expect(p.committed()).toEqual([1]);
  });
});

describe('the paper, commit: a commit point of a later term than the log', () => {
  it('a server does not adopt a commit point of term 3 until it has pulled an entry of term 3', () => {
    const p = new Play(cast(four, { voters: four.slice(0, 3), maxEntries: 1, dryRun: false }));
    // s1 and s2 wrote an entry each, in terms 1 and 2, that nobody else has; s1 leads again, and
    // commits its own with one of term 3.
    p.lead('s1', 's3');
    p.hear(p.sent('RequestVoteRequest', 's2', { from: 's1' }));
    p.lead('s2', 's3');
    p.deliver(p.send({ type: 'Heartbeat', i: 's2', j: 's1' }));
    p.lead('s1', 's3');
    p.pull('s1', 's3');
    p.replicate('s1', 's3');
    expect([p.logs(), p.committed()]).toEqual([
      ['1 3', '2', '1 3', ''],
      [1, 3],
    ]);
    // s4 pulls one entry at a time. The first entry is committed, but s4 cannot know that.
    p.pull('s1', 's4');
    expect([p.terms('s4'), p.at('s4').commitPoint]).toEqual([[1], { term: 0, index: 0 }]);
    p.follow('s4', 's2');
    p.use('Rollback', p.ask('s4'));
    p.pull('s2', 's4');
    expect(p.logs()).toEqual(['1 3', '2', '1 3', '2']);
    // Finally s4 returns to the committed branch and learns the commit point.
    p.follow('s4', 's1');
    p.use('Rollback', p.ask('s4'));
    p.pull('s1', 's4');
    expect(p.at('s4').commitPoint).toEqual({ term: 0, index: 0 });
    p.pull('s1', 's4');
    expect([p.terms('s4'), p.at('s4').commitPoint]).toEqual([[1, 3], { term: 3, index: 2 }]);
  });
});

describe('a source that rolls back during a query (the paper, pulling)', () => {
  /**
   * s3 and s4 vote for s2 in term 2. Then they pull an entry of term 1 that s2 lacks: s4 from s1,
   * and s3 from s4.
   */
  function pulledTooLate(): Play {
    const p = new Play(cast(five));
    p.lead('s1', 's2', 's3');
    p.replicate('s1', 's2', 's3', 's4', 's5');
    p.elect('s2', 's3', 's4', 's5');
    p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
    p.pull('s1', 's4');
    p.pull('s4', 's3');
    p.act({ type: 'WriteFirstEntry', i: 's2' });
    p.act({ type: 'ClientRequest', i: 's2', v: 'v2' });
    expect(p.logs()).toEqual(['1 1', '1 2 2', '1 1', '1 1', '1']);
    expect(p.at('s3')).toMatchObject({ syncSource: 's4', cursor: 0 });
    return p;
  }

  it('a server that asks its peer for more entries and gets none keeps pulling from that peer, if the peer has not rolled back its log', () => {
    const p = pulledTooLate();
    const m = p.ask('s3', 'GetMore');
    expect([m.entries, p.uses(m)]).toEqual([[], ['HandlePullEntriesResponse']]);
  });

  it('a server refuses the entries of a follow-up pull (GetMore) if the sender has rolled back since the first pull', () => {
    const p = pulledTooLate();
    p.follow('s4', 's2');
    p.use('Rollback', p.ask('s4'));
    p.pull('s2', 's4');
    expect(p.terms('s4')).toEqual([1, 2, 2]);
    const m = p.ask('s3', 'GetMore');
    expect(m).toMatchObject({ exclusive: true, rollbackId: 1, entries: [{ term: 2 }] });
    expect(p.uses(m)).toEqual(['LeaveSyncSource']);
    p.use('LeaveSyncSource', m);
    p.follow('s3', 's4');
    expect(p.may({ type: 'GetMore', i: 's3' })).toBe(false);
    p.use('Rollback', p.ask('s3'));
    p.pull('s4', 's3');
    p.report('s3', 's4');
    p.act({ type: 'AdvanceCommitPoint', i: 's2' });
    expect(p.logs()).toEqual(['1 1', '1 2 2', '1 2 2', '1 2 2', '1']);
    expect(p.committed()).toEqual([1, 2, 2]);
  });

  it('a server stops pulling from a peer that has rolled back its log, even if that peer has since restarted', () => {
    const p = pulledTooLate();
    p.follow('s4', 's2');
    p.use('Rollback', p.ask('s4'));
    p.act({ type: 'Restart', i: 's4' });
    p.pull('s2', 's4');
    expect(p.uses(p.ask('s3', 'GetMore'))).toEqual(['LeaveSyncSource']);
  });
});

describe('a new primary before its first entry (the paper, catch-up)', () => {
  /** s4 and s5 elect s2, which lacks an entry that its sync source s3 has. */
  function elected(): Play {
    const p = new Play(cast(five));
    p.lead('s1', 's2', 's3');
    p.replicate('s1', 's2', 's3', 's4', 's5');
    p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
    p.pull('s1', 's3');
    p.follow('s2', 's3');
    p.elect('s2', 's4', 's5');
    expect(p.logs()).toEqual(['1 1', '1', '1 1', '1', '1']);
    expect(p.at('s2')).toMatchObject({ state: 'Primary', currentTerm: 2, syncSource: 's3' });
    return p;
  }

  it('a new primary catches up before it accepts commands, so no server has to roll back', () => {
    const p = elected();
    expect(p.may({ type: 'ClientRequest', i: 's2', v: 'v2' })).toBe(false);
    p.pull('s3', 's2');
    expect(p.may({ type: 'ClientRequest', i: 's2', v: 'v2' })).toBe(false);
    p.act({ type: 'WriteFirstEntry', i: 's2' });
    expect(p.at('s2')).toMatchObject({ syncSource: undefined, cursor: -1 });
    p.act({ type: 'ClientRequest', i: 's2', v: 'v2' });
    p.replicate('s2', 's3', 's4');
    p.deliver(p.send({ type: 'Heartbeat', i: 's2', j: 's1' }));
    p.pull('s3', 's1');
    expect(p.logs()).toEqual(['1 1 2 2', '1 1 2 2', '1 1 2 2', '1 1 2 2', '1']);
    expect(five.map((i) => p.at(i).rollbackId)).toEqual([0, 0, 0, 0, 0]);
    expect(p.committed()).toEqual([1, 1, 2, 2]);
  });

  it('entries that a new primary pulls to catch up commit only with the first entry of its own term (Raft section 5.4.2)', () => {
    const p = elected();
    p.pull('s3', 's2', 's4');
    p.report('s4');
    p.beat('s2', 's3', 's4');
    expect(p.at('s2').lastPosition).toMatchObject({
      s3: { term: 1, index: 2 },
      s4: { term: 1, index: 2 },
    });
    expect(p.may({ type: 'AdvanceCommitPoint', i: 's2' })).toBe(false);
    p.act({ type: 'WriteFirstEntry', i: 's2' });
    p.replicate('s2', 's3', 's4');
    expect(p.committed()).toEqual([1, 1, 2]);
  });

  it('a new primary ignores a pull response that arrives after it has written the first entry of its term', () => {
    const p = elected();
    const late = p.ask('s2');
    expect(p.uses(late)).toEqual(['HandlePullEntriesResponse']);
    p.act({ type: 'WriteFirstEntry', i: 's2' });
    expect(p.uses(late)).toEqual([]);
    expect(p.may({ type: 'ChooseSyncSource', i: 's2', j: 's3' })).toBe(false);
    p.follow('s3', 's2');
    p.use('Rollback', p.ask('s3'));
    p.replicate('s2', 's3', 's4');
    expect(p.logs()).toEqual(['1 1', '1 2', '1 2', '1 2', '1']);
  });
});
