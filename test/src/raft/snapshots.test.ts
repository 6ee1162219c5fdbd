/** Snapshots: taking, sending and installing them. */
import { describe, expect, it } from 'vitest';
import { actions, Base, EntryAt, LastIndex, protocol, TermAt } from '../../../src/raft/index.ts';
import {
  c,
  candidate,
  entries,
  follower,
  install,
  installed,
  leader,
  members,
  noop,
  preCandidate,
  snapshot,
} from './make.ts';

const {
  HandleInstallSnapshotRequest,
  HandleInstallSnapshotResponse,
  InstallSnapshot,
  TakeSnapshot,
} = actions;

describe('TakeSnapshot (section 7, log compaction)', () => {
  const s = follower({
    currentTerm: 2,
    log: entries(1, 1, 2),
    commitIndex: 2,
    lastApplied: 2,
    machine: ['x1', 'x2'],
  });

  it('a snapshot replaces the applied entries, and the log keeps the rest', () => {
    expect(TakeSnapshot(c, 's1', s)).toEqual({
      state: { ...s, snapshot: snapshot(2, 1), log: entries(1, 1, 2).slice(2) },
      send: [],
    });
  });

  it('a snapshot of all entries leaves the log empty', () => {
    const all = { ...s, commitIndex: 3, lastApplied: 3, machine: ['x1', 'x2', 'x3'] };
    expect(TakeSnapshot(c, 's1', all)?.state).toMatchObject({ log: [], snapshot: snapshot(3, 2) });
  });

  it('a snapshot stores the configuration in force at its last entry', () => {
    const log = [members(1, ['s1', 's2']), noop(1), members(1, ['s1'])];
    const result = TakeSnapshot(c, 's1', follower({ log, commitIndex: 2, lastApplied: 2 }));
    expect(result?.state.snapshot).toEqual(
      snapshot(2, 1, { config: { voters: ['s1', 's2'], learners: [] }, machine: [] }),
    );
    expect(result?.state.log).toEqual([members(1, ['s1'])]);
  });

  it('a snapshot inherits the previous snapshot’s configuration if the log has no newer one', () => {
    const config = { voters: ['s1', 's2'], learners: ['s3'] };
    const t = follower({
      snapshot: snapshot(3, 1, { config }),
      log: entries(2),
      commitIndex: 4,
      lastApplied: 4,
      machine: ['y'],
    });
    expect(TakeSnapshot(c, 's1', t)?.state).toMatchObject({
      snapshot: snapshot(4, 2, { config, machine: ['y'] }),
      log: [],
    });
  });

  it('if the application supplies its own state when it requests a snapshot, the snapshot contains that state', () => {
    const state = {
      ...s,
      snapshot: snapshot(2, 1, { machine: ['all'] }),
      machine: ['all'],
      log: s.log.slice(2),
    };
    expect(protocol.step(c, 's1', s, { type: 'TakeSnapshot', machine: ['all'] })).toEqual({
      state,
      send: [],
    });
    const condense = (): readonly string[] => ['others'];
    expect(
      protocol.step({ ...c, condense }, 's1', s, { type: 'TakeSnapshot', machine: ['all'] })?.state,
    ).toEqual(state);
  });

  it('a server takes no snapshot unless it has applied an entry since the last one', () => {
    expect(TakeSnapshot(c, 's1', follower({ log: entries(1), commitIndex: 1 }))).toBeUndefined();
    const done = follower({
      snapshot: snapshot(2, 1),
      log: entries(2),
      commitIndex: 3,
      lastApplied: 2,
    });
    expect(TakeSnapshot(c, 's1', done)).toBeUndefined();
  });

  it('both a leader and a follower can take a snapshot', () => {
    const rest = { log: entries(1), commitIndex: 1, lastApplied: 1, machine: ['x1'] };
    expect(TakeSnapshot(c, 's1', leader(1, rest))?.state).toMatchObject({
      state: 'Leader',
      snapshot: snapshot(1, 1),
      log: [],
    });
  });

  it('a server takes no snapshot if lastApplied is beyond the end of its log', () => {
    expect(TakeSnapshot(c, 's1', follower({ log: entries(1), lastApplied: 2 }))).toBeUndefined();
  });
});

describe('section 7: indexes and terms after a snapshot', () => {
  const s = follower({ snapshot: snapshot(3, 1), log: entries(2, 3) });

  it('the log entries that remain after a snapshot keep their original indexes', () => {
    expect([Base(s), LastIndex(s)]).toEqual([3, 5]);
    expect([4, 5].map((k) => EntryAt(s, k))).toEqual(entries(2, 3));
    expect([3, 4, 5].map((k) => TermAt(s, k))).toEqual([1, 2, 3]);
  });

  it('EntryAt and TermAt return undefined outside the log', () => {
    expect([-1, 0, 3, 6, 99].map((k) => EntryAt(s, k))).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
    expect([-1, 0, 2, 6].map((k) => TermAt(s, k))).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
    expect(TermAt(follower(), 0)).toBe(0);
  });
});

describe('InstallSnapshot (Figure 13, section 7)', () => {
  const s = leader(3, {
    snapshot: snapshot(3, 1),
    log: entries(3),
    nextIndex: { s1: 5, s2: 3, s3: 4 },
  });

  it('a leader sends its snapshot to a follower that needs compacted entries', () => {
    const result = InstallSnapshot('s1', s, 's2');
    const { config, machine } = s.snapshot;
    expect(result?.send).toEqual([
      {
        type: 'InstallSnapshotRequest',
        to: 's2',
        term: 3,
        leaderId: 's1',
        lastIncludedIndex: 3,
        lastIncludedTerm: 1,
        data: { config, machine },
      },
    ]);
    expect(result?.state).toBe(s);
  });

  it('a leader sends no snapshot if the follower’s next entry is still in the log', () => {
    expect(InstallSnapshot('s1', s, 's3')).toBeUndefined();
    expect(InstallSnapshot('s1', leader(3), 's2')).toBeUndefined();
  });

  it('only a leader sends a snapshot, and only to other voters and learners (thesis 4.2.1)', () => {
    expect(
      InstallSnapshot('s1', { ...s, nextIndex: { s1: 1, s2: 1, s3: 1 } }, 's1'),
    ).toBeUndefined();
    for (const role of ['Follower', 'PreCandidate', 'Candidate'] as const)
      expect(InstallSnapshot('s1', { ...s, state: role }, 's2')).toBeUndefined();
    const config = { voters: ['s1', 's3'], learners: ['s2'] };
    expect(
      InstallSnapshot('s1', { ...s, snapshot: snapshot(3, 1, { config }) }, 's2'),
    ).toBeDefined();
    expect(InstallSnapshot('s1', { ...s, log: [members(3, ['s1', 's3'])] }, 's2')).toBeUndefined();
  });
});

describe('HandleInstallSnapshotRequest (Figure 13, InstallSnapshot, receiver)', () => {
  const s = follower({
    currentTerm: 3,
    votedFor: 's3',
    log: entries(1, 1, 2, 2),
    commitIndex: 1,
    lastApplied: 1,
    machine: ['x1'],
  });
  const reply = { type: 'InstallSnapshotResponse', to: 's2', term: 3, from: 's1' };

  it('a server refuses InstallSnapshot from a leader of an older term, and replies with its current term (Figure 13, rule 1)', () => {
    const result = HandleInstallSnapshotRequest('s1', s, install(2, snapshot(9, 2)));
    expect(result).toEqual({ state: s, send: [{ ...reply, matchIndex: 0 }] });
    expect(result?.state).toBe(s);
    expect(
      HandleInstallSnapshotRequest('s1', leader(3), install(2, snapshot(9, 2)))?.state.state,
    ).toBe('Leader');
  });

  it('a server handles InstallSnapshot of a newer term only after it has adopted that term (section 5.1)', () => {
    expect(HandleInstallSnapshotRequest('s1', s, install(4, snapshot(9, 2)))).toBeUndefined();
  });

  it('a follower that has the snapshot’s last entry keeps the entries after it (rule 6)', () => {
    const result = HandleInstallSnapshotRequest('s1', s, install(3, snapshot(2, 1)));
    expect(result?.send).toEqual([{ ...reply, matchIndex: 2 }]);
    expect(result?.state).toEqual({
      ...s,
      leaderId: 's2',
      log: s.log.slice(2),
      snapshot: snapshot(2, 1),
      commitIndex: 2,
      lastApplied: 2,
      machine: ['x1', 'x2'],
    });
  });

  it('a snapshot that ends at the follower’s last entry leaves its log empty (rule 6)', () => {
    expect(HandleInstallSnapshotRequest('s1', s, install(3, snapshot(4, 2)))?.state).toMatchObject({
      log: [],
      commitIndex: 4,
    });
  });

  it('a follower that lacks the snapshot’s last entry discards its whole log (rule 7)', () => {
    for (const m of [
      install(3, snapshot(3, 3)),
      install(3, snapshot(5, 2)),
      install(3, snapshot(9, 3)),
    ]) {
      const { lastIncludedIndex: n } = m;
      expect(HandleInstallSnapshotRequest('s1', s, m)?.state).toMatchObject({
        log: [],
        commitIndex: n,
        lastApplied: n,
      });
    }
  });

  it('installing a snapshot replaces the state machine and the configuration (rule 8)', () => {
    const config = { voters: ['s1', 's2'], learners: ['s3'] };
    const m = install(3, snapshot(9, 3, { config, machine: ['y', 'z'] }));
    const state = HandleInstallSnapshotRequest('s1', s, m)?.state;
    expect(state?.machine).toEqual(['y', 'z']);
    expect(state?.snapshot).toEqual({
      lastIncludedIndex: 9,
      lastIncludedTerm: 3,
      config,
      machine: ['y', 'z'],
    });
  });

  it('a follower acknowledges a snapshot of entries that it has already committed, without installing it', () => {
    const t = follower({
      ...s,
      leaderId: 's2',
      commitIndex: 3,
      lastApplied: 2,
      machine: ['x1', 'x2'],
    });
    for (const n of [1, 2, 3]) {
      const result = HandleInstallSnapshotRequest('s1', t, install(3, snapshot(n, 1)));
      expect(result?.state).toBe(t);
      expect(result?.send).toEqual([{ ...reply, matchIndex: n }]);
    }
  });

  it('a follower that has installed a snapshot is unchanged by receiving the same or an older snapshot', () => {
    const after = HandleInstallSnapshotRequest('s1', s, install(3, snapshot(4, 2)))?.state ?? s;
    expect(HandleInstallSnapshotRequest('s1', after, install(3, snapshot(4, 2)))?.state).toBe(
      after,
    );
    expect(HandleInstallSnapshotRequest('s1', after, install(3, snapshot(2, 1)))?.state).toBe(
      after,
    );
  });

  it('a newer snapshot replaces the old snapshot and the entries that it covers', () => {
    const t = follower({
      currentTerm: 3,
      snapshot: snapshot(3, 1),
      log: entries(1, 2, 2),
      commitIndex: 3,
      lastApplied: 3,
    });
    expect(HandleInstallSnapshotRequest('s1', t, install(3, snapshot(5, 2)))?.state).toMatchObject({
      snapshot: snapshot(5, 2),
      log: t.log.slice(2),
    });
  });

  it('a candidate that receives InstallSnapshot from the leader of its term becomes a follower and keeps its vote (section 5.2)', () => {
    for (const t of [
      candidate(3, { votesGranted: ['s1', 's3'] }),
      preCandidate(3, { votedFor: 's1' }),
    ]) {
      const after = HandleInstallSnapshotRequest('s1', t, install(3, snapshot(2, 1)))?.state;
      expect(after).toMatchObject({
        state: 'Follower',
        leaderId: 's2',
        votesGranted: [],
        currentTerm: 3,
        votedFor: 's1',
      });
    }
  });
});

describe('HandleInstallSnapshotResponse (section 7)', () => {
  const s = leader(3, {
    snapshot: snapshot(3, 1),
    log: entries(3),
    nextIndex: { s1: 5, s2: 1, s3: 5 },
  });

  it("an InstallSnapshot response advances the leader's matchIndex and nextIndex for that follower", () => {
    expect(HandleInstallSnapshotResponse(s, installed(3, 3))).toEqual({
      state: { ...s, nextIndex: { s1: 5, s2: 4, s3: 5 }, matchIndex: { s1: 0, s2: 3, s3: 0 } },
      send: [],
    });
  });

  it("a late or duplicate InstallSnapshot response leaves the leader's state unchanged", () => {
    const t = leader(3, { log: entries(1, 2, 3, 3), matchIndex: { s1: 0, s2: 4, s3: 0 } });
    for (const n of [0, 3, 4])
      expect(HandleInstallSnapshotResponse(t, installed(3, n))?.state).toBe(t);
  });

  it('a snapshot response is ignored unless it reaches the leader of the same term', () => {
    for (const term of [2, 4])
      expect(HandleInstallSnapshotResponse(s, installed(term, 3))).toBeUndefined();
    for (const t of [follower({ currentTerm: 3 }), preCandidate(3), candidate(3)])
      expect(HandleInstallSnapshotResponse(t, installed(3, 3))).toBeUndefined();
  });

  it('a response to InstallSnapshot does not count toward confirming pending reads (thesis 6.4)', () => {
    const batch = [{ read: 'r1', index: 3 }];
    const t = leader(3, { ...s, reading: { queue: [], batch, round: 1, acks: ['s1'] } });
    expect(HandleInstallSnapshotResponse(t, installed(3, 3))?.state.reading).toBe(t.reading);
  });
});
