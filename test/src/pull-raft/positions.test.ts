/** Positions: how they are compared, reported, merged and passed on. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { actions, LastOf, MaxPosition, MinPosition, Newer, NoPositions, Positions } from '../../../src/pull-raft/index.ts';
import { c, candidate, dryRunCandidate, entries, position, positions, primary, report, secondary } from './make.ts';

const { HandleUpdatePositionRequest, UpdatePosition, UpdateTerm } = actions;

const anyPosition = fc.record({ term: fc.nat(3), index: fc.nat(3) });

describe('comparing positions (the paper, positions)', () => {
  it('positions are compared by term first, then by index', () => {
    expect(Newer(position(2, 1), position(1, 9))).toBe(true);
    expect(Newer(position(1, 9), position(2, 1))).toBe(false);
    expect(Newer(position(2, 3), position(2, 2))).toBe(true);
    expect(Newer(position(2, 2), position(2, 2))).toBe(false);
    expect(Newer(position(1, 1), position(0, 0))).toBe(true);
  });

  it('positions are totally ordered, and MaxPosition and MinPosition follow that order', () => {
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

  it('MaxPosition gives the same result for three positions in any order', () => {
    fc.assert(
      fc.property(anyPosition, anyPosition, anyPosition, (p, q, r) => {
        expect(MaxPosition(p, MaxPosition(q, r))).toEqual(MaxPosition(MaxPosition(r, p), q));
      }),
    );
  });

  it('LastOf returns the position of the last entry, or position 0 for an empty log', () => {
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

  it('a member reports its term and all known positions, including its own, to its sync source', () => {
    const result = UpdatePosition(c, 's1', s);
    const known = positions({ s1: position(2, 2), s3: position(1, 1) });
    expect(result?.send).toEqual([{ type: 'UpdatePositionRequest', to: 's2', from: 's1', term: 3, positions: known }]);
    expect(result?.state).toBe(s);
  });

  it("with the option positionTerm off, a position report carries term 0 instead of the sender's term (SERVER-22136)", () => {
    expect(UpdatePosition({ ...c, positionTerm: false }, 's1', s)?.send).toMatchObject([{ term: 0 }]);
  });

  it('a member in any role can report positions, but only if it has a sync source', () => {
    expect(UpdatePosition(c, 's1', secondary({ log: entries(1) }))).toBeUndefined();
    for (const t of [dryRunCandidate(2, { syncSource: 's2' }), candidate(2, { syncSource: 's2' }), primary(2, { syncSource: 's2' })])
      expect(UpdatePosition(c, 's1', t)).toBeDefined();
  });

  it('a member takes its own position from its log, not from the reports of others', () => {
    expect(Positions('s1', { ...s, lastPosition: positions({ s1: position(9, 9) }) }).s1).toEqual(position(2, 2));
  });
});

describe('HandleUpdatePositionRequest (the paper, positions)', () => {
  const s = primary(2, { log: entries(1, 2), lastPosition: positions({ s2: position(1, 1), s3: position(2, 1) }) });

  it('a member that receives a position report keeps the newest known log position of each member', () => {
    const result = HandleUpdatePositionRequest(c, 's1', s, report(2, { s2: position(2, 2), s3: position(1, 5) }));
    expect(result).toEqual({ state: { ...s, lastPosition: positions({ s2: position(2, 2), s3: position(2, 1) }) }, send: [] });
  });

  it('a member that receives a position report ignores what it says about the member itself', () => {
    const result = HandleUpdatePositionRequest(c, 's1', s, report(2, { s1: position(9, 9) }));
    expect(result?.state).toBe(s);
  });

  it("a stale or duplicate position report leaves the receiver's state unchanged", () => {
    for (const m of [report(2, {}), report(1, { s2: position(1, 1) }), report(2, s.lastPosition)])
      expect(HandleUpdatePositionRequest(c, 's1', s, m)?.state).toBe(s);
  });

  it('a position report adds no unknown server, and leaves the positions of members that it omits unchanged', () => {
    const m = { ...report(2, {}), positions: { s2: position(2, 1), s9: position(9, 9) } };
    expect(HandleUpdatePositionRequest(c, 's1', s, m)?.state.lastPosition).toEqual(positions({ s2: position(2, 1), s3: position(2, 1) }));
  });

  it('a member in any role records reported positions', () => {
    for (const t of [secondary({ currentTerm: 2 }), dryRunCandidate(2), candidate(2), primary(2)])
      expect(HandleUpdatePositionRequest(c, 's1', t, report(2, { s3: position(1, 1) }))?.state).toEqual({
        ...t,
        lastPosition: positions({ s3: position(1, 1) }),
      });
  });

  it('reordering or duplicating reports does not change the merged positions', () => {
    const anyReport = fc.record({ s1: anyPosition, s2: anyPosition, s3: anyPosition }).map((known) => report(2, known));
    fc.assert(
      fc.property(fc.array(anyReport, { maxLength: 6 }), fc.nat(), (reports, n) => {
        const merge = (all: readonly ReturnType<typeof report>[]) =>
          all.reduce((t, m) => HandleUpdatePositionRequest(c, 's1', t, m)?.state ?? t, primary(2)).lastPosition;
        const at = n % (reports.length + 1);
        expect(merge([...reports.slice(at), ...reports, ...reports.slice(0, at)])).toEqual(merge(reports));
      }),
    );
  });
});

describe('reports with a newer term (SERVER-22136)', () => {
  const s = primary(2, { log: entries(2) });
  const m = report(3, { s2: position(2, 1) });

  it('a member merges a position report of a newer term only after it has adopted that term', () => {
    expect(HandleUpdatePositionRequest(c, 's1', s, m)).toBeUndefined();
  });

  it('a position report of a newer term deposes the primary, so the reported positions commit nothing', () => {
    const deposed = UpdateTerm(s, 3)?.state ?? s;
    expect(deposed).toMatchObject({ state: 'Secondary', currentTerm: 3 });
    const merged = HandleUpdatePositionRequest(c, 's1', deposed, m)?.state ?? deposed;
    expect(merged.lastPosition.s2).toEqual(position(2, 1));
    expect(actions.AdvanceCommitPoint(c, 's1', merged)).toBeUndefined();
  });

  it('a member adopts a report’s term before it forwards the positions', () => {
    const chain = secondary({ currentTerm: 2, syncSource: 's3' });
    expect(HandleUpdatePositionRequest(c, 's1', chain, m)).toBeUndefined();
    const merged = HandleUpdatePositionRequest(c, 's1', UpdateTerm(chain, 3)?.state ?? chain, m)?.state ?? chain;
    expect(UpdatePosition(c, 's1', merged)?.send).toMatchObject([{ to: 's3', term: 3, positions: { s2: position(2, 1) } }]);
  });
});
