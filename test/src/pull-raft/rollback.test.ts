/** Tests how a server rolls back entries that its sync source lacks. */
import { describe, expect, it } from 'vitest';
import { actions, type PullRaftState } from '../../../src/pull-raft/index.ts';
import {
  c,
  candidate,
  dryRunCandidate,
  entries,
  position,
  positions,
  primary,
  pulled,
  reading,
  secondary,
} from './make.ts';

const { HandlePullEntriesResponse, LeaveSyncSource, Rollback } = actions;

const log = entries(1, 2, 2);
const s1 = secondary({ currentTerm: 3, log, syncSource: 's2', cursor: 4, rollbackId: 2 });
/** The source has other entries, and its last one is newer. */
const forked = pulled(3, entries(1, 3, 3), 3, { commitPoint: position(3, 3) });

describe('Rollback (the paper, rollback)', () => {
  it("one rollback step removes only the last entry of a server's log", () => {
    expect(Rollback(c, s1, forked)).toEqual({
      state: { ...s1, log: entries(1, 2), rollbackId: 3, syncSource: undefined, cursor: -1 },
      send: [],
    });
  });

  it('a server that rolls back its log keeps its own commit point (SERVER-54374)', () => {
    const s = { ...s1, commitPoint: position(1, 1) };
    expect(Rollback(c, s, forked)?.state.commitPoint).toBe(s.commitPoint);
  });

  it('a server rolls back its last entry if the peer that it pulls from has a shorter log that ends in a newer term', () => {
    expect(Rollback(c, s1, pulled(3, entries(1, 3), 3))?.state.log).toEqual(entries(1, 2));
    expect(Rollback(c, s1, pulled(3, entries(3), 3))?.state.log).toEqual(entries(1, 2));
  });

  it('a server rolls back only if the peer that it pulls from has a more up-to-date log (SERVER-27403)', () => {
    const may = (last: ReturnType<typeof position>): boolean =>
      Rollback(c, s1, { ...forked, position: last }) !== undefined;
    expect([position(3, 1), position(2, 4)].map(may)).toEqual([true, true]);
    expect([position(2, 3), position(2, 2), position(1, 9), position(0, 0)].map(may)).toEqual([
      false,
      false,
      false,
      false,
    ]);
  });

  it('a candidate that rolls back abandons its election', () => {
    for (const s of [
      dryRunCandidate(3, { log, syncSource: 's2' }),
      candidate(3, { log, syncSource: 's2', votesGranted: ['s1', 's3'] }),
    ]) {
      expect(Rollback(c, s, forked)?.state).toMatchObject({
        state: 'Secondary',
        votesGranted: [],
        votedFor: s.votedFor,
        currentTerm: 3,
      });
    }
  });

  it('a primary never rolls back its log', () => {
    const s = primary(3, { log, syncSource: 's2' });
    expect(Rollback(c, s, forked)).toBeUndefined();
    expect(LeaveSyncSource(c, 's1', s, forked)).toBeDefined();
  });

  it('a secondary does not roll back its last entry if the peer that it pulls from has that entry too', () => {
    expect(Rollback(c, s1, pulled(3, entries(1, 2, 2, 3), 3))).toBeUndefined();
    expect(Rollback(c, s1, { ...forked, exclusive: true })).toBeUndefined();
  });

  it('a server with an empty log never rolls back', () => {
    expect(
      Rollback(c, secondary({ currentTerm: 3, syncSource: 's2' }), pulled(3, entries(3), 0)),
    ).toBeUndefined();
  });

  it("a server that rolls back its log keeps its vote and what it knows of the other servers' replication progress", () => {
    const known = {
      lastPosition: positions({ s3: position(2, 3) }),
      votedFor: 's3',
      reading: reading(),
    };
    expect(Rollback(c, { ...s1, ...known }, forked)?.state).toMatchObject(known);
  });

  it('a server with three conflicting entries removes them in three separate rollback steps', () => {
    let s: PullRaftState = secondary({
      currentTerm: 4,
      log: entries(1, 2, 2, 2),
      syncSource: 's2',
    });
    const source = entries(1, 3, 3, 3);
    const lengths: number[] = [];
    for (let m = pulled(4, source, 4); ; m = pulled(4, source, s.log.length)) {
      const back = Rollback(c, s, m);
      if (back === undefined) break;
      lengths.push(back.state.log.length);
      expect(Rollback(c, back.state, m)).toBeUndefined();
      s = { ...back.state, syncSource: 's2' };
    }
    expect([lengths, s.rollbackId]).toEqual([[3, 2, 1], 3]);
    expect(HandlePullEntriesResponse(c, s, pulled(4, source, 1))?.state.log).toEqual(source);
  });
});
