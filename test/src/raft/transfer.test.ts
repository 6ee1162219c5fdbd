/** Leadership transfer. */
import { describe, expect, it } from 'vitest';
import { actions } from '../../../src/raft/index.ts';
import {
  c,
  candidate,
  entries,
  follower,
  leader,
  members,
  preCandidate,
  snapshot,
  timeoutNow,
} from './make.ts';

const { AbortTransfer, HandleTimeoutNowRequest, SendTimeoutNow, TransferLeadership } = actions;

describe('TransferLeadership (thesis 3.10, step 1)', () => {
  const s = leader(2, { log: entries(1, 2) });

  it('a leader that starts a leadership transfer records the chosen successor and sends nothing yet', () => {
    expect(TransferLeadership(c, 's1', s, 's2')).toEqual({
      state: { ...s, transferee: 's2' },
      send: [],
    });
  });

  it('only a leader can start a leadership transfer', () => {
    for (const t of [follower(), preCandidate(2), candidate(2)])
      expect(TransferLeadership(c, 's1', t, 's2')).toBeUndefined();
  });

  it('a leader cannot transfer leadership to itself, a learner or an unknown server (thesis 4.2.1)', () => {
    expect(TransferLeadership(c, 's1', s, 's1')).toBeUndefined();
    const t = leader(2, { log: [members(2, ['s1', 's2'], ['s3'])] });
    expect(TransferLeadership(c, 's1', t, 's2')).toBeDefined();
    expect(TransferLeadership(c, 's1', t, 's3')).toBeUndefined();
    expect(TransferLeadership(c, 's1', t, 's4')).toBeUndefined();
  });

  it('a leader cannot start a transfer while another is in progress', () => {
    for (const j of ['s2', 's3'])
      expect(TransferLeadership(c, 's1', { ...s, transferee: 's2' }, j)).toBeUndefined();
  });
});

describe('SendTimeoutNow (thesis 3.10, steps 2 and 3)', () => {
  const s = leader(2, {
    log: entries(1, 2),
    transferee: 's2',
    matchIndex: { s1: 0, s2: 2, s3: 2 },
  });

  it('the leader sends TimeoutNow once the target has the whole log', () => {
    const result = SendTimeoutNow('s1', s, 's2');
    expect(result?.send).toEqual([
      { type: 'TimeoutNowRequest', to: 's2', term: 2, leaderId: 's1' },
    ]);
    expect(result?.state).toBe(s);
  });

  it('the leader does not send TimeoutNow while the target lacks an entry', () => {
    expect(
      SendTimeoutNow('s1', { ...s, matchIndex: { s1: 0, s2: 1, s3: 2 } }, 's2'),
    ).toBeUndefined();
  });

  it('TimeoutNow goes only to the target of a transfer in progress', () => {
    expect(SendTimeoutNow('s1', s, 's3')).toBeUndefined();
    expect(SendTimeoutNow('s1', { ...s, transferee: undefined }, 's2')).toBeUndefined();
  });

  it('a leader with a compacted log sends TimeoutNow only if its successor has every entry (section 7)', () => {
    const t = leader(2, {
      snapshot: snapshot(2, 2),
      transferee: 's2',
      matchIndex: { s1: 0, s2: 2, s3: 0 },
    });
    expect(SendTimeoutNow('s1', t, 's2')).toBeDefined();
    expect(SendTimeoutNow('s1', { ...t, log: entries(2) }, 's2')).toBeUndefined();
  });
});

describe('AbortTransfer (thesis 3.10, when the target fails)', () => {
  it('aborting a transfer clears the target, and the server remains leader', () => {
    expect(AbortTransfer(leader(2, { transferee: 's2' }))).toEqual({ state: leader(2), send: [] });
  });

  it('AbortTransfer is disabled when no transfer is in progress', () => {
    expect(AbortTransfer(leader(2))).toBeUndefined();
  });
});

describe('HandleTimeoutNowRequest (thesis 3.10, step 4)', () => {
  const s = follower({ currentTerm: 2, votedFor: 's2', leaderId: 's2', log: entries(1, 2) });

  it('TimeoutNow starts an election immediately and skips PreVote (thesis 9.6)', () => {
    for (const preVote of [false, true]) {
      const result = HandleTimeoutNowRequest({ ...c, preVote }, 's1', s, timeoutNow(2));
      expect(result?.state).toEqual(candidate(3, { log: s.log }));
      expect(result?.send.map((m) => [m.type, m.to, m.term])).toEqual([
        ['RequestVoteRequest', 's2', 3],
        ['RequestVoteRequest', 's3', 3],
      ]);
    }
  });

  it('a TimeoutNow request of a different term is not handled (section 5.1)', () => {
    for (const term of [1, 3])
      expect(HandleTimeoutNowRequest(c, 's1', s, timeoutNow(term))).toBeUndefined();
  });

  it('only a follower handles TimeoutNow', () => {
    for (const t of [preCandidate(2), candidate(2), leader(2)])
      expect(HandleTimeoutNowRequest(c, 's1', t, timeoutNow(2))).toBeUndefined();
  });
});
