/** Positions: how they are compared, reported, merged and passed on. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  actions,
  LastOf,
  MaxPosition,
  MinPosition,
  Newer,
  NoPositions,
  Positions,
} from '../../../src/pull-raft/index.ts';
import {
  c,
  candidate,
  dryRunCandidate,
  entries,
  position,
  positions,
  primary,
  report,
  secondary,
} from './make.ts';

const { HandleUpdatePositionRequest, UpdatePosition, UpdateTerm } = actions;

const anyPosition = fc.record({ term: fc.nat(3), index: fc.nat(3) });

describe('comparing positions (the paper, positions)', () => {
  it('log positions (term, index) are compared by term first, then by index', () => {
    expect(Newer(position(2, 1), position(1, 9))).toBe(true);
    expect(Newer(position(1, 9), position(2, 1))).toBe(false);
    expect(Newer(position(2, 3), position(2, 2))).toBe(true);
    expect(Newer(position(2, 2), position(2, 2))).toBe(false);
    expect(Newer(position(1, 1), position(0, 0))).toBe(true);
  });

  it('of any two log positions (term, index), MaxPosition returns the newer and MinPosition the older', () => {
    fc.assert(
      fc.property(anyPosition, anyPosition, (p, q) => {
        const isEqual = p.term === q.term && p.index === q.index;
        expect([Newer(p, q), Newer(q, p), isEqual].filter(Boolean)).toHaveLength(1);
        expect([MaxPosition(p, q), MinPosition(p, q)]).toEqual(Newer(p, q) ? [p, q] : [q, p]);
        expect(MaxPosition(p, q)).toEqual(MaxPosition(q, p));
        if (isEqual) expect(MaxPosition(p, q)).toBe(p);
      }),
    );
  });

  it('the maximum of three log positions (term, index) does not depend on the order in which they are compared', () => {
    fc.assert(
      fc.property(anyPosition, anyPosition, anyPosition, (p, q, r) => {
        expect(MaxPosition(p, MaxPosition(q, r))).toEqual(MaxPosition(MaxPosition(r, p), q));
      }),
    );
  });

  it('LastOf(log) returns the term and index of the last entry, or (0, 0) for an empty log', () => {
    expect(LastOf(entries(1, 3))).toEqual(position(3, 2));
    expect(LastOf([])).toEqual(position(0, 0));
    expect(NoPositions(c)).toEqual(positions());
  });
});

describe('UpdatePosition (the paper, positions, and SERVER-22136)', () => {
  const s = secondary({
    currentTerm: 3,
    log: entries(1, 2),
    syncSource: 's2',
    lastPosition: positions({ s3: position(1, 1) }),
    commitPoint: position(1, 1),
  });

  it("a server reports its own replication progress, and what it knows of the others' progress, to the server that it pulls from", () => {
    const result = UpdatePosition(c, 's1', s);
    const known = positions({ s1: position(2, 2), s3: position(1, 1) });
    expect(result?.send).toEqual([
      { type: 'UpdatePositionRequest', to: 's2', from: 's1', term: 3, positions: known },
    ]);
    expect(result?.state).toBe(s);
  });

  it('a server that is configured to leave its term out of progress reports sends them with term 0 (SERVER-22136)', () => {
    expect(UpdatePosition({ ...c, positionTerm: false }, 's1', s)?.send).toMatchObject([
      { term: 0 },
    ]);
  });

  it('a server reports its replication progress only while it has another server to pull from', () => {
    expect(UpdatePosition(c, 's1', secondary({ log: entries(1) }))).toBeUndefined();
    for (const t of [
      dryRunCandidate(2, { syncSource: 's2' }),
      candidate(2, { syncSource: 's2' }),
      primary(2, { syncSource: 's2' }),
    ])
      expect(UpdatePosition(c, 's1', t)).toBeDefined();
  });

  it('a server takes its own last log position from its log, not from its table of reported positions', () => {
    expect(Positions('s1', { ...s, lastPosition: positions({ s1: position(9, 9) }) }).s1).toEqual(
      position(2, 2),
    );
  });
});

describe('HandleUpdatePositionRequest (the paper, positions)', () => {
  const s = primary(2, {
    log: entries(1, 2),
    lastPosition: positions({ s2: position(1, 1), s3: position(2, 1) }),
  });

  it("a replication progress report updates a peer's recorded log position only if the reported position is newer", () => {
    const result = HandleUpdatePositionRequest(
      c,
      's1',
      s,
      report(2, { s2: position(2, 2), s3: position(1, 5) }),
    );
    expect(result).toEqual({
      state: { ...s, lastPosition: positions({ s2: position(2, 2), s3: position(2, 1) }) },
      send: [],
    });
  });

  it("a server ignores what a peer's replication progress report says about the server's own log", () => {
    const result = HandleUpdatePositionRequest(c, 's1', s, report(2, { s1: position(9, 9) }));
    expect(result?.state).toBe(s);
  });

  it("an outdated or duplicate replication progress report leaves the receiver's state unchanged", () => {
    for (const m of [report(2, {}), report(1, { s2: position(1, 1) }), report(2, s.lastPosition)])
      expect(HandleUpdatePositionRequest(c, 's1', s, m)?.state).toBe(s);
  });

  it('a server ignores what a replication progress report says about a server outside the replica set', () => {
    const m = { ...report(2, {}), positions: { s2: position(2, 1), s9: position(9, 9) } };
    expect(HandleUpdatePositionRequest(c, 's1', s, m)?.state.lastPosition).toEqual(
      positions({ s2: position(2, 1), s3: position(2, 1) }),
    );
  });

  it('secondaries, candidates and primaries all record the replication progress that other servers report', () => {
    for (const t of [secondary({ currentTerm: 2 }), dryRunCandidate(2), candidate(2), primary(2)])
      expect(
        HandleUpdatePositionRequest(c, 's1', t, report(2, { s3: position(1, 1) }))?.state,
      ).toEqual({
        ...t,
        lastPosition: positions({ s3: position(1, 1) }),
      });
  });

  it('a primary records the same replication progress for its peers even if their reports are reordered or duplicated', () => {
    const anyReport = fc
      .record({ s1: anyPosition, s2: anyPosition, s3: anyPosition })
      .map((known) => report(2, known));
    fc.assert(
      fc.property(fc.array(anyReport, { maxLength: 6 }), fc.nat(), (reports, n) => {
        const merge = (all: readonly ReturnType<typeof report>[]) =>
          all.reduce((t, m) => HandleUpdatePositionRequest(c, 's1', t, m)?.state ?? t, primary(2))
            .lastPosition;
        const at = n % (reports.length + 1);
        expect(merge([...reports.slice(at), ...reports, ...reports.slice(0, at)])).toEqual(
          merge(reports),
        );
      }),
    );
  });
});

describe('reports with a newer term (SERVER-22136)', () => {
  const s = primary(2, { log: entries(2) });
  const m = report(3, { s2: position(2, 1) });

  it("a server does not process a replication progress report while the report's term is newer than its own", () => {
    expect(HandleUpdatePositionRequest(c, 's1', s, m)).toBeUndefined();
  });

  it('a primary that receives a replication progress report of a newer term steps down instead of committing the reported entries', () => {
    const deposed = UpdateTerm(s, 3)?.state ?? s;
    expect(deposed).toMatchObject({ state: 'Secondary', currentTerm: 3 });
    const merged = HandleUpdatePositionRequest(c, 's1', deposed, m)?.state ?? deposed;
    expect(merged.lastPosition.s2).toEqual(position(2, 1));
    expect(actions.AdvanceCommitPoint(c, 's1', merged)).toBeUndefined();
  });

  it('a secondary in term 2 that receives a replication progress report of term 3 forwards it with term 3', () => {
    const chain = secondary({ currentTerm: 2, syncSource: 's3' });
    expect(HandleUpdatePositionRequest(c, 's1', chain, m)).toBeUndefined();
    const merged =
      HandleUpdatePositionRequest(c, 's1', UpdateTerm(chain, 3)?.state ?? chain, m)?.state ?? chain;
    expect(UpdatePosition(c, 's1', merged)?.send).toMatchObject([
      { to: 's3', term: 3, positions: { s2: position(2, 1) } },
    ]);
  });
});
