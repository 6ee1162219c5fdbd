/** Writing, and the catch-up before it. */
import { describe, expect, it } from 'vitest';
import { actions, Writable } from '../../../src/pull-raft/index.ts';
import {
  c,
  candidate,
  dryRunCandidate,
  entries,
  noop,
  position,
  positions,
  primary,
  pulled,
  secondary,
} from './make.ts';

const {
  ChooseSyncSource,
  ClientRequest,
  HandlePullEntriesResponse,
  LeaveSyncSource,
  Rollback,
  WriteFirstEntry,
} = actions;

describe('WriteFirstEntry (the paper, catch-up, and Raft section 8)', () => {
  it('a new primary writes a no-op as the first entry of its term, and stops pulling entries from other servers', () => {
    const s = primary(2, {
      log: entries(1),
      syncSource: 's2',
      cursor: 0,
      commitPoint: position(1, 1),
    });
    expect(WriteFirstEntry(s)).toEqual({
      state: { ...s, log: [...s.log.slice(), noop(2)], syncSource: undefined, cursor: -1 },
      send: [],
    });
  });

  it('a new primary with an empty log also writes a no-op', () => {
    expect(WriteFirstEntry(primary(1))?.state.log).toEqual([noop(1)]);
  });

  it('a primary cannot write its initial no-op again once it has an entry of its term', () => {
    expect(WriteFirstEntry(primary(2, { log: entries(1, 2) }))).toBeUndefined();
  });

  it('only a primary can write the first entry of a term', () => {
    for (const s of [secondary({ currentTerm: 2 }), dryRunCandidate(2), candidate(2)])
      expect(WriteFirstEntry(s)).toBeUndefined();
  });
});

describe('ClientRequest (the paper, writing, and Raft section 5.3)', () => {
  it('a primary appends a client’s command with its current term', () => {
    const s = primary(2, { log: [...entries(1), noop(2)] });
    expect(ClientRequest(c, s, 'x')).toEqual({
      state: { ...s, log: [...s.log.slice(), { term: 2, value: 'x' }] },
      send: [],
    });
  });

  it('a primary refuses commands until it has written the first entry of its term', () => {
    expect(ClientRequest(c, primary(2, { log: entries(1) }), 'x')).toBeUndefined();
    expect(ClientRequest(c, primary(1), 'x')).toBeUndefined();
  });

  it('only a primary accepts commands', () => {
    const rest = { log: entries(2) };
    for (const s of [
      secondary({ currentTerm: 2, ...rest }),
      dryRunCandidate(2, rest),
      candidate(2, rest),
    ])
      expect(ClientRequest(c, s, 'x')).toBeUndefined();
  });
});

describe('a primary that has not written yet (the paper, catch-up)', () => {
  const elected = primary(3, { log: entries(1), syncSource: 's2' });

  it('a server accepts writes only if it is primary and has an entry of its own term', () => {
    expect(Writable(elected)).toBe(false);
    expect(Writable(primary(3, { log: entries(1, 3) }))).toBe(true);
    expect(Writable(secondary({ currentTerm: 3, log: entries(1, 3) }))).toBe(false);
    expect(Writable(primary(1))).toBe(false);
  });

  it('a new primary that is still catching up appends the entries of older terms that it pulls from a peer', () => {
    const result = HandlePullEntriesResponse(c, elected, pulled(2, entries(1, 2, 2), 1));
    expect(result?.state).toEqual({ ...elected, log: entries(1, 2, 2), cursor: 0 });
  });

  it('a new primary that is still catching up can switch to pulling from another peer, or stop pulling', () => {
    expect(ChooseSyncSource(c, 's1', elected, 's3')?.state).toEqual({
      ...elected,
      syncSource: 's3',
    });
    expect(LeaveSyncSource(c, 's1', elected, pulled(2, entries(1), 1))?.state).toEqual({
      ...elected,
      syncSource: undefined,
    });
  });

  it('a newly elected primary stops pulling from a peer with a conflicting log instead of rolling back', () => {
    const forked = pulled(2, entries(2, 2), 1);
    expect(Rollback(c, elected, forked)).toBeUndefined();
    expect(LeaveSyncSource(c, 's1', elected, forked)?.state).toEqual({
      ...elected,
      syncSource: undefined,
    });
  });

  it("a newly elected primary still knows its peers' replication progress after it pulls or writes an entry", () => {
    const s = { ...elected, lastPosition: positions({ s3: position(1, 1) }) };
    expect(HandlePullEntriesResponse(c, s, pulled(2, entries(1, 2), 1))?.state.lastPosition).toBe(
      s.lastPosition,
    );
    expect(WriteFirstEntry(s)?.state.lastPosition).toBe(s.lastPosition);
  });
});
