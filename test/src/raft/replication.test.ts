/**
 * Tests the AppendEntries rules of Figure 2 on leaders and followers, including late, duplicate and
 * reordered messages.
 */
import { describe, expect, it } from 'vitest';
import { actions, type RaftMessage, type RaftState } from '../../../src/raft/index.ts';
import { Conflict, LogOk, Merged } from '../../../src/raft/log.ts';
import {
  append,
  appended,
  c,
  candidate,
  entries,
  follower,
  leader,
  members,
  preCandidate,
  reading,
  rejected,
  snapshot,
} from './make.ts';

const { AppendEntries, ClientRequest, HandleAppendEntriesRequest, HandleAppendEntriesResponse } =
  actions;

/** The only message that an action sends. */
function sent(
  result: { readonly send: readonly RaftMessage[] } | undefined,
): RaftMessage | undefined {
  expect(result?.send).toHaveLength(1);
  return result?.send[0];
}

describe('ClientRequest (Figure 2, leaders, section 5.3)', () => {
  it('a leader appends a client’s command with its current term, and sends nothing yet', () => {
    const s = leader(2, { log: entries(1) });
    const log = [...entries(1), { term: 2, type: 'value', value: 'y' }];
    expect(ClientRequest(c, s, 'y')).toEqual({ state: { ...s, log }, send: [] });
  });

  it('only a leader accepts commands (section 8)', () => {
    for (const s of [follower(), preCandidate(1), candidate(1)])
      expect(ClientRequest(c, s, 'y')).toBeUndefined();
  });

  it('a leader refuses commands during a leadership transfer (thesis 3.10)', () => {
    expect(ClientRequest(c, leader(2, { transferee: 's2' }), 'y')).toBeUndefined();
  });
});

describe('AppendEntries (Figure 2, leaders, section 5.3)', () => {
  const log = entries(1, 1, 2);
  const s = leader(2, {
    log,
    commitIndex: 2,
    nextIndex: { s1: 4, s2: 2, s3: 4 },
    reading: reading({ round: 7 }),
  });

  it('AppendEntries carries the entries from nextIndex, the previous entry’s term and the commit index', () => {
    const result = AppendEntries(c, 's1', s, 's2');
    const rest = {
      prevLogIndex: 1,
      prevLogTerm: 1,
      entries: log.slice(1),
      leaderCommit: 2,
      round: 7,
    };
    expect(sent(result)).toEqual({
      type: 'AppendEntriesRequest',
      to: 's2',
      term: 2,
      leaderId: 's1',
      ...rest,
    });
    expect(result?.state).toBe(s);
  });

  it('with pipelining on, a leader advances nextIndex when it sends entries, without waiting for the reply', () => {
    const pipelining = { ...c, pipelining: true };
    const known = leader(2, {
      log,
      nextIndex: { s1: 4, s2: 2, s3: 4 },
      matchIndex: { s1: 0, s2: 1, s3: 0 },
    });
    expect(AppendEntries(pipelining, 's1', known, 's2')?.state.nextIndex).toEqual({
      s1: 4,
      s2: 4,
      s3: 4,
    });
    expect(
      AppendEntries({ ...pipelining, maxEntries: 1 }, 's1', known, 's2')?.state.nextIndex,
    ).toEqual({ s1: 4, s2: 3, s3: 4 });
    expect(AppendEntries(pipelining, 's1', s, 's2')?.state).toBe(s);
  });

  it('AppendEntries to an up-to-date follower is an empty heartbeat (section 5.2)', () => {
    expect(sent(AppendEntries(c, 's1', s, 's3'))).toMatchObject({
      prevLogIndex: 3,
      prevLogTerm: 2,
      entries: [],
    });
  });

  it('an AppendEntries request that starts at log index 1 has 0 as both prevLogIndex and prevLogTerm', () => {
    const first = leader(2, { log, nextIndex: { s1: 4, s2: 1, s3: 1 } });
    expect(sent(AppendEntries(c, 's1', first, 's2'))).toMatchObject({
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: log,
    });
  });

  it("a leader sends AppendEntries only if the follower's nextIndex is past the leader's snapshot (section 7)", () => {
    const compacted = { snapshot: snapshot(3, 1), log: entries(2, 2) };
    const after = leader(2, { ...compacted, nextIndex: { s1: 6, s2: 4, s3: 3 } });
    expect(sent(AppendEntries(c, 's1', after, 's2'))).toMatchObject({
      prevLogIndex: 3,
      prevLogTerm: 1,
      entries: entries(2, 2),
    });
    expect(AppendEntries(c, 's1', after, 's3')).toBeUndefined();
  });

  it('only a leader sends AppendEntries, and only to other voters and learners (thesis 4.2.1)', () => {
    expect(AppendEntries(c, 's1', s, 's1')).toBeUndefined();
    for (const other of [follower(), preCandidate(2), candidate(2)])
      expect(AppendEntries(c, 's1', other, 's2')).toBeUndefined();
    const learning = leader(2, { log: [members(2, ['s1'], ['s2'])] });
    expect(AppendEntries(c, 's1', learning, 's2')).toBeDefined();
    expect(AppendEntries(c, 's1', learning, 's3')).toBeUndefined();
  });

  it('a leader that has removed itself still sends AppendEntries (thesis 4.2.2)', () => {
    expect(
      AppendEntries(c, 's1', leader(2, { log: [members(2, ['s2', 's3'])] }), 's2'),
    ).toBeDefined();
  });

  it('AppendEntries carries at most maxEntries entries', () => {
    const behind = leader(2, { log, nextIndex: { s1: 4, s2: 2, s3: 4 } });
    const of = (maxEntries: number) =>
      sent(AppendEntries({ ...c, maxEntries }, 's1', behind, 's2'));
    expect(of(1)).toMatchObject({ prevLogIndex: 1, entries: log.slice(1, 2) });
    for (const maxEntries of [2, 9])
      expect(of(maxEntries)).toMatchObject({ prevLogIndex: 1, entries: log.slice(1) });
    const compacted = leader(2, {
      snapshot: snapshot(3, 1),
      log,
      nextIndex: { s1: 7, s2: 5, s3: 7 },
    });
    expect(sent(AppendEntries({ ...c, maxEntries: 1 }, 's1', compacted, 's2'))).toMatchObject({
      prevLogIndex: 4,
      entries: log.slice(1, 2),
    });
  });

  it("a leader sends no AppendEntries to a follower whose nextIndex is far beyond the end of the leader's log", () => {
    expect(
      AppendEntries(c, 's1', leader(2, { log, nextIndex: { s1: 4, s2: 9, s3: 4 } }), 's2'),
    ).toBeUndefined();
  });
});

describe('HandleAppendEntriesRequest (Figure 2, AppendEntries, receiver)', () => {
  const s = follower({ currentTerm: 3, log: entries(1, 1, 2), commitIndex: 1, leaderId: 's2' });
  const reply = {
    type: 'AppendEntriesResponse',
    to: 's2',
    term: 3,
    from: 's1',
    success: true,
    prevLogIndex: 0,
    round: 0,
  };

  it('a follower rejects AppendEntries of an older term without changing its state (rule 1)', () => {
    const result = HandleAppendEntriesRequest(
      's1',
      s,
      append(2, { prevLogIndex: 1, prevLogTerm: 1, round: 5, leaderCommit: 9 }),
    );
    expect(sent(result)).toEqual({ ...reply, success: false, prevLogIndex: 1, matchIndex: 0 });
    expect(result?.state).toBe(s);
  });

  it('AppendEntries of an older term does not make a leader or candidate step down (rule 1)', () => {
    for (const other of [leader(3), candidate(3), preCandidate(3)])
      expect(HandleAppendEntriesRequest('s1', other, append(2))?.state).toBe(other);
  });

  it('a server handles AppendEntries of a newer term only after it has adopted that term (section 5.1)', () => {
    expect(HandleAppendEntriesRequest('s1', s, append(4))).toBeUndefined();
  });

  it('a follower whose log ends before prevLogIndex rejects AppendEntries and reports its last index (rule 2)', () => {
    const result = HandleAppendEntriesRequest(
      's1',
      s,
      append(3, { prevLogIndex: 7, prevLogTerm: 2, entries: entries(3), round: 5 }),
    );
    expect(sent(result)).toEqual({
      ...reply,
      success: false,
      prevLogIndex: 7,
      matchIndex: 3,
      round: 5,
    });
    expect(result?.state).toBe(s);
  });

  it('a follower with another term at prevLogIndex rejects AppendEntries and suggests retrying one entry earlier (rule 2)', () => {
    const result = HandleAppendEntriesRequest(
      's1',
      s,
      append(3, { prevLogIndex: 3, prevLogTerm: 3, leaderCommit: 9 }),
    );
    expect(sent(result)).toEqual({ ...reply, success: false, prevLogIndex: 3, matchIndex: 2 });
    expect(result?.state.commitIndex).toBe(1);
  });

  it("if a follower's entry conflicts with AppendEntries, the follower removes that entry and all later ones (Figure 2, rule 3)", () => {
    const m = append(3, { prevLogIndex: 1, prevLogTerm: 1, entries: entries(3) });
    const result = HandleAppendEntriesRequest('s1', s, m);
    expect(result?.state.log).toEqual([...entries(1), ...entries(3)]);
    expect(sent(result)).toEqual({ ...reply, matchIndex: 2 });
  });

  it('a follower appends the entries of an AppendEntries request that are not yet in its log (Figure 2, rule 4)', () => {
    const m = append(3, { prevLogIndex: 3, prevLogTerm: 2, entries: entries(3, 3) });
    const result = HandleAppendEntriesRequest('s1', s, m);
    expect(result?.state.log).toEqual([...s.log.slice(), ...entries(3, 3)]);
    expect(sent(result)).toEqual({ ...reply, matchIndex: 5 });
  });

  it("a delayed AppendEntries that covers only the start of a follower's log does not remove the later entries", () => {
    const old = HandleAppendEntriesRequest('s1', s, append(3, { entries: entries(1, 1) }));
    expect(sent(old)).toEqual({ ...reply, matchIndex: 2 });
    expect(old?.state).toBe(s);
    const heartbeat = HandleAppendEntriesRequest(
      's1',
      s,
      append(3, { prevLogIndex: 1, prevLogTerm: 1 }),
    );
    expect(sent(heartbeat)).toEqual({ ...reply, matchIndex: 1 });
    expect(heartbeat?.state).toBe(s);
  });

  it('a duplicate AppendEntries request changes nothing and is acknowledged again', () => {
    const m = append(3, {
      prevLogIndex: 2,
      prevLogTerm: 1,
      entries: entries(2),
      leaderCommit: 1,
      round: 4,
    });
    const result = HandleAppendEntriesRequest('s1', s, m);
    expect(result?.state).toBe(s);
    expect(sent(result)).toEqual({ ...reply, matchIndex: 3, round: 4 });
  });

  it('two AppendEntries requests from one leader produce the same follower log in either order of arrival', () => {
    const first = append(3, { prevLogIndex: 3, prevLogTerm: 2, entries: entries(3) });
    const second = append(3, {
      prevLogIndex: 3,
      prevLogTerm: 2,
      entries: entries(3, 3),
      leaderCommit: 4,
    });
    const both = [first, second].reduce<RaftState>(
      (t, m) => HandleAppendEntriesRequest('s1', t, m)?.state ?? t,
      s,
    );
    const reordered = [second, first].reduce<RaftState>(
      (t, m) => HandleAppendEntriesRequest('s1', t, m)?.state ?? t,
      s,
    );
    expect(reordered).toEqual(both);
    expect(both).toMatchObject({ commitIndex: 4 });
    expect(both.log).toHaveLength(5);
  });

  it('a follower adopts the commit index in AppendEntries, but only up to the last entry of that request (Figure 2, rule 5)', () => {
    const at = (leaderCommit: number, terms: readonly number[]): number | undefined => {
      const m = append(3, {
        prevLogIndex: 3,
        prevLogTerm: 2,
        entries: entries(...terms),
        leaderCommit,
      });
      return HandleAppendEntriesRequest('s1', s, m)?.state.commitIndex;
    };
    expect([at(2, []), at(9, []), at(9, [3]), at(4, [3, 3])]).toEqual([2, 3, 4, 4]);
    const short = append(3, { prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 9 });
    expect(
      HandleAppendEntriesRequest('s1', { ...s, commitIndex: 0 }, short)?.state.commitIndex,
    ).toBe(1);
  });

  it("a delayed AppendEntries request does not lower the follower's commit index (Figure 2, rule 5)", () => {
    const t = follower({ ...s, commitIndex: 3 });
    expect(
      HandleAppendEntriesRequest(
        's1',
        t,
        append(3, { prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 }),
      )?.state,
    ).toBe(t);
  });

  it('AppendEntries of the current term makes a candidate a follower that keeps its vote (section 5.2)', () => {
    const expected = follower({ currentTerm: 3, leaderId: 's2' });
    expect(HandleAppendEntriesRequest('s1', candidate(3), append(3))?.state).toEqual({
      ...expected,
      votedFor: 's1',
    });
    expect(HandleAppendEntriesRequest('s1', preCandidate(3), append(3))?.state).toEqual(expected);
    expect(
      HandleAppendEntriesRequest('s1', follower({ currentTerm: 3, votedFor: 's3' }), append(3))
        ?.state,
    ).toMatchObject({
      votedFor: 's3',
      leaderId: 's2',
    });
  });

  it('AppendEntries of the current term makes a candidate a follower, even if their logs do not match (section 5.2)', () => {
    const m = append(3, { prevLogIndex: 5, prevLogTerm: 2 });
    const result = HandleAppendEntriesRequest(
      's1',
      candidate(3, { votesGranted: ['s1', 's3'] }),
      m,
    );
    expect(result?.state).toMatchObject({ state: 'Follower', leaderId: 's2', votesGranted: [] });
    expect(sent(result)).toMatchObject({ success: false, prevLogIndex: 5, matchIndex: 0 });
  });
});

describe('LogOk (section 5.3, the consistency check)', () => {
  const s = follower({ snapshot: snapshot(3, 1), log: entries(2, 2) });
  const ok = (prevLogIndex: number, prevLogTerm: number): boolean =>
    LogOk(s, append(2, { prevLogIndex, prevLogTerm }));

  it("the AppendEntries consistency check passes if the follower's entry at prevLogIndex has the term prevLogTerm", () => {
    expect([ok(5, 2), ok(4, 2), ok(4, 1), ok(5, 3), ok(6, 2), ok(6, 0)]).toEqual([
      true,
      true,
      false,
      false,
      false,
      false,
    ]);
  });

  it("the AppendEntries consistency check passes if prevLogIndex lies before the last index of the follower's snapshot", () => {
    expect([ok(3, 1), ok(3, 2), ok(2, 1), ok(0, 0)]).toEqual([true, false, true, true]);
  });

  it('the AppendEntries consistency check passes if prevLogIndex is 0', () => {
    expect(LogOk(follower(), append(1))).toBe(true);
    expect(LogOk(follower({ log: entries(1) }), append(2))).toBe(true);
  });
});

describe('Conflict and Merged (Figure 2, AppendEntries, receiver, rules 3 and 4)', () => {
  const s = follower({ snapshot: snapshot(3, 1), log: entries(2, 2, 3) });
  const at = (prevLogIndex: number, ...terms: readonly number[]) =>
    append(4, { prevLogIndex, entries: entries(...terms) });

  it("an entry in AppendEntries counts as a conflict only if the follower's log has another term at that index", () => {
    expect(Conflict(s, at(3, 2, 2, 3))).toBe(false);
    expect(Conflict(s, at(3, 2, 4))).toBe(true);
    expect(Conflict(s, at(6, 4))).toBe(false);
    expect(Conflict(s, at(0, 9, 9, 9, 2))).toBe(false);
    expect(Conflict(s, at(2, 1, 4))).toBe(true);
    expect(Conflict(s, at(4))).toBe(false);
  });

  it('a follower does not copy or change its log if it already has every entry in an AppendEntries request', () => {
    for (const m of [at(3, 2), at(3, 2, 2, 3), at(6), at(0), at(1, 1, 1, 2), at(0, 1)])
      expect(Merged(s, m)).toBe(s.log);
  });

  it('a follower replaces its log from the first conflicting entry on with the entries of the AppendEntries request', () => {
    expect(Merged(s, at(4, 4))).toEqual([...entries(2), ...entries(4)]);
    expect(Merged(s, at(6, 4, 4))).toEqual([...s.log.slice(), ...entries(4, 4)]);
    expect(Merged(s, at(5, 3, 4))).toEqual([...entries(2, 2), ...entries(3, 4)]);
  });

  it('a follower skips the entries of an AppendEntries request that its snapshot already covers (section 7)', () => {
    expect(Merged(s, at(1, 1, 1, 4))).toEqual(entries(1, 1, 4).slice(2));
    expect(Merged(s, at(2, 1, 2, 2, 3, 4))).toEqual(entries(1, 2, 2, 3, 4).slice(1));
    expect(Merged(follower({ snapshot: snapshot(3, 1) }), at(0, 1, 1, 1, 2))).toEqual(
      entries(1, 1, 1, 2).slice(3),
    );
  });
});

describe('HandleAppendEntriesResponse (Figure 2, leaders, section 5.3)', () => {
  const s = leader(3, {
    log: entries(1, 2, 3, 3, 3),
    nextIndex: { s1: 6, s2: 4, s3: 6 },
    matchIndex: { s1: 0, s2: 2, s3: 0 },
  });

  it("a successful AppendEntries response advances the leader's matchIndex and nextIndex for that follower", () => {
    expect(HandleAppendEntriesResponse(s, appended(3, 5))).toEqual({
      state: { ...s, nextIndex: { s1: 6, s2: 6, s3: 6 }, matchIndex: { s1: 0, s2: 5, s3: 0 } },
      send: [],
    });
  });

  it("a late or duplicate acknowledgement of AppendEntries does not lower the leader's matchIndex or nextIndex", () => {
    expect(HandleAppendEntriesResponse(s, appended(3, 1))?.state).toBe(s);
    expect(HandleAppendEntriesResponse(s, appended(3, 2))?.state).toBe(s);
    expect(HandleAppendEntriesResponse(s, appended(3, 3))?.state).toMatchObject({
      nextIndex: { s2: 4 },
      matchIndex: { s2: 3 },
    });
  });

  it('if a follower rejects AppendEntries and reports that its log ends at index 1, the leader sets nextIndex to 2', () => {
    const t = leader(3, { log: s.log });
    const result = HandleAppendEntriesResponse(t, rejected(3, 5, 1));
    expect(result).toEqual({ state: { ...t, nextIndex: { s1: 6, s2: 2, s3: 6 } }, send: [] });
  });

  it('a rejected AppendEntries lowers nextIndex by at least one, but not below 1', () => {
    const t = leader(3, { log: s.log });
    expect(HandleAppendEntriesResponse(t, rejected(3, 5, 4))?.state.nextIndex).toEqual({
      s1: 6,
      s2: 5,
      s3: 6,
    });
    expect(HandleAppendEntriesResponse(t, rejected(3, 5, 0))?.state.nextIndex).toEqual({
      s1: 6,
      s2: 1,
      s3: 6,
    });
  });

  it("a rejected AppendEntries never lowers a follower's nextIndex to its matchIndex or below", () => {
    expect(HandleAppendEntriesResponse(s, rejected(3, 3, 0))?.state.nextIndex).toEqual({
      s1: 6,
      s2: 3,
      s3: 6,
    });
  });

  it("a late or duplicate rejection of AppendEntries leaves the leader's state unchanged", () => {
    for (const prevLogIndex of [2, 4, 5])
      expect(HandleAppendEntriesResponse(s, rejected(3, prevLogIndex, 0))?.state).toBe(s);
  });

  it('with pipelining on, a leader lowers nextIndex when any AppendEntries still in flight is rejected (thesis 10.2.2)', () => {
    const t = leader(3, {
      log: s.log,
      nextIndex: { s1: 6, s2: 6, s3: 6 },
      matchIndex: { s1: 0, s2: 2, s3: 0 },
    });
    const pipelining = { pipelining: true };
    for (const prevLogIndex of [3, 4, 5])
      expect(
        HandleAppendEntriesResponse(t, rejected(3, prevLogIndex, 2), pipelining)?.state.nextIndex,
      ).toEqual({ s1: 6, s2: 3, s3: 6 });
    for (const prevLogIndex of [1, 2, 6])
      expect(HandleAppendEntriesResponse(t, rejected(3, prevLogIndex, 0), pipelining)?.state).toBe(
        t,
      );
    expect(HandleAppendEntriesResponse(t, rejected(3, 3, 2), c)?.state).toBe(t);
  });

  it('an AppendEntries response is ignored unless it reaches the leader of the same term', () => {
    for (const m of [appended(2, 5), appended(4, 5), rejected(2, 3, 0)])
      expect(HandleAppendEntriesResponse(s, m)).toBeUndefined();
    for (const other of [follower({ currentTerm: 3 }), preCandidate(3), candidate(3)])
      expect(HandleAppendEntriesResponse(other, appended(3, 5))).toBeUndefined();
  });

  it('any AppendEntries response of the current heartbeat round counts toward confirming reads, even a rejection (thesis 6.4)', () => {
    const waiting = reading({ batch: [{ read: 'r1', index: 0 }], round: 2, acks: ['s1'] });
    const t = leader(3, { log: s.log, reading: waiting });
    for (const m of [appended(3, 5, { round: 2 }), rejected(3, 5, 1, 2)])
      expect(HandleAppendEntriesResponse(t, m)?.state.reading).toEqual({
        ...waiting,
        acks: ['s1', 's2'],
      });
  });

  it('a leader that confirms its leadership for reads ignores responses from other heartbeat rounds (thesis 6.4)', () => {
    const batch = [{ read: 'r1', index: 0 }];
    const t = leader(3, { log: s.log, reading: reading({ batch, round: 2, acks: ['s1'] }) });
    for (const round of [0, 1, 3])
      expect(HandleAppendEntriesResponse(t, appended(3, 0, { round }))?.state).toBe(t);
    const idle = leader(3, { log: s.log, reading: reading({ queue: batch, round: 2 }) });
    expect(HandleAppendEntriesResponse(idle, appended(3, 0, { round: 2 }))?.state).toBe(idle);
  });
});
