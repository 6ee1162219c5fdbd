/** Tests pull requests, their responses, and the three actions that handle a response. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  actions,
  type PullEntriesResponse,
  type PullRaftConfig,
  type PullRaftState,
} from '../../../src/pull-raft/index.ts';
import { deepFreeze } from '../freeze.ts';
import { anyMeeting } from './arbitrary.ts';
import {
  c,
  candidate,
  dryRunCandidate,
  entries,
  position,
  primary,
  pull,
  pulled,
  secondary,
} from './make.ts';

const {
  ChooseSyncSource,
  GetMore,
  HandlePullEntriesRequest,
  HandlePullEntriesResponse,
  LeaveSyncSource,
  PullEntries,
  Rollback,
} = actions;

/** The actions that are enabled for a pull response. */
function uses(config: PullRaftConfig, s: PullRaftState, m: PullEntriesResponse): readonly string[] {
  const results = {
    HandlePullEntriesResponse: HandlePullEntriesResponse(config, s, m),
    Rollback: Rollback(config, s, m),
    LeaveSyncSource: LeaveSyncSource(config, 's1', s, m),
  };
  return Object.entries(results).flatMap(([name, result]) => (result === undefined ? [] : [name]));
}

/** s1 pulls from s2, in term 2. */
const log = entries(1, 2);
const s1 = secondary({ currentTerm: 2, log, syncSource: 's2' });

describe('ChooseSyncSource (the paper, sync source)', () => {
  it('a secondary can choose a peer to pull entries from, whether or not it is already pulling from another peer', () => {
    expect(ChooseSyncSource(c, 's1', secondary(), 's2')).toEqual({
      state: secondary({ syncSource: 's2' }),
      send: [],
    });
    const s = secondary({ syncSource: 's3', cursor: 4 });
    expect(ChooseSyncSource(c, 's1', s, 's2')?.state).toEqual(secondary({ syncSource: 's2' }));
  });

  it('a server that picks a new peer to pull from cannot pick itself or the peer that it already pulls from', () => {
    expect(ChooseSyncSource(c, 's1', secondary(), 's1')).toBeUndefined();
    expect(ChooseSyncSource(c, 's1', s1, 's2')).toBeUndefined();
  });

  it('a primary can pick a peer to pull from only until it has written an entry in its term', () => {
    for (const s of [dryRunCandidate(2), candidate(2), primary(2), primary(2, { log: entries(1) })])
      expect(ChooseSyncSource(c, 's1', s, 's2')).toBeDefined();
    expect(ChooseSyncSource(c, 's1', primary(2, { log }), 's2')).toBeUndefined();
  });
});

describe('PullEntries (the paper, pulling)', () => {
  it("a server's pull request asks for entries starting at the index of its own last entry (SERVER-22136)", () => {
    const result = PullEntries('s1', s1);
    expect(result?.send).toEqual([
      { type: 'PullEntriesRequest', to: 's2', from: 's1', term: 0, index: 2, exclusive: false },
    ]);
    expect(result?.state).toBe(s1);
  });

  it('a server with an empty log pulls from index 0', () => {
    expect(PullEntries('s1', secondary({ syncSource: 's3' }))?.send).toMatchObject([
      { to: 's3', index: 0 },
    ]);
  });

  it('a server without a sync source cannot pull', () => {
    expect(PullEntries('s1', secondary({ log }))).toBeUndefined();
  });
});

describe('GetMore (the paper, pulling)', () => {
  it('a follow-up pull (GetMore) requests only the entries after the server’s last entry', () => {
    const s = { ...s1, cursor: 0 };
    const result = GetMore(c, 's1', s);
    expect(result?.send).toEqual([
      { type: 'PullEntriesRequest', to: 's2', from: 's1', term: 0, index: 2, exclusive: true },
    ]);
    expect(result?.state).toBe(s);
  });

  it('a server cannot send a follow-up pull request (GetMore) before its first pull request has been answered', () => {
    expect(GetMore(c, 's1', s1)).toBeUndefined();
    expect(GetMore(c, 's1', secondary({ cursor: 0 }))).toBeUndefined();
  });

  it('with the option `cursor` off, a server cannot send a follow-up pull request (GetMore)', () => {
    expect(GetMore({ ...c, cursor: false }, 's1', { ...s1, cursor: 0 })).toBeUndefined();
  });
});

describe('HandlePullEntriesRequest (the paper, pulling)', () => {
  const source = secondary({
    currentTerm: 3,
    log: entries(1, 2, 2, 3),
    commitPoint: position(2, 2),
    rollbackId: 5,
    syncSource: 's3',
  });
  const asked = (s: PullRaftState, index: number, exclusive = false, config = c) =>
    HandlePullEntriesRequest(config, 's1', s, pull(index, exclusive))?.send[0];
  const found = (s: PullRaftState, index: number, exclusive = false, config = c) => {
    const m = asked(s, index, exclusive, config);
    return m?.type === 'PullEntriesResponse' ? m.entries.map(({ term }) => term) : undefined;
  };

  it("a pull response carries the requested entries with the sender's term, last log position and commit point", () => {
    const result = HandlePullEntriesRequest(c, 's1', source, pull(3));
    expect(result).toEqual({
      state: source,
      send: [
        {
          type: 'PullEntriesResponse',
          to: 's2',
          from: 's1',
          term: 3,
          index: 3,
          exclusive: false,
          entries: source.log.slice(2),
          position: position(3, 4),
          commitPoint: position(2, 2),
          rollbackId: 5,
          primary: false,
          syncSource: 's3',
        },
      ],
    });
    expect(result?.state).toBe(source);
  });

  it('a first pull request for index n is answered with the log entries from n on, including entry n', () => {
    expect([0, 1, 2, 4, 5, 9].map((index) => found(source, index))).toEqual([
      [1, 2, 2, 3],
      [1, 2, 2, 3],
      [2, 2, 3],
      [3],
      [],
      [],
    ]);
  });

  it('a follow-up pull request for index n is answered with only the log entries after n', () => {
    expect([0, 1, 3, 4, 9].map((index) => found(source, index, true))).toEqual([
      [1, 2, 2, 3],
      [2, 2, 3],
      [3],
      [],
      [],
    ]);
  });

  it('with a batch limit of two entries, a pull response carries at most two entries that the requester lacks', () => {
    const two = { ...c, maxEntries: 2 };
    expect([0, 1, 2, 3].map((index) => found(source, index, false, two))).toEqual([
      [1, 2],
      [1, 2, 2],
      [2, 2, 3],
      [2, 3],
    ]);
    expect([0, 1, 2, 3].map((index) => found(source, index, true, two))).toEqual([
      [1, 2],
      [2, 2],
      [2, 3],
      [3],
    ]);
  });

  it('a server in any role answers a pull request, even if it has no sync source', () => {
    for (const s of [
      secondary({ log }),
      dryRunCandidate(2, { log }),
      candidate(2, { log }),
      primary(2),
      primary(2, { log }),
    ])
      expect(asked(s, 0)).toMatchObject({
        term: s.currentTerm,
        entries: s.log,
        primary: s.state === 'Primary',
      });
    expect(asked(primary(2, { log }), 0)).not.toHaveProperty('syncSource');
  });
});

describe('HandlePullEntriesResponse (the paper, pulling)', () => {
  it("a server appends the new entries of a pull response that begins with the server's own last entry", () => {
    const m = pulled(2, entries(1, 2, 2, 2), 2);
    expect(HandlePullEntriesResponse(c, s1, m)).toEqual({
      state: { ...s1, log: entries(1, 2, 2, 2), cursor: 0 },
      send: [],
    });
  });

  it('a server with an empty log appends all pulled entries', () => {
    const s = secondary({ currentTerm: 2, syncSource: 's2' });
    expect(HandlePullEntriesResponse(c, s, pulled(2, log, 0))?.state.log).toEqual(log);
    expect(HandlePullEntriesResponse(c, s, pulled(2, [], 0, { primary: true }))?.state).toEqual({
      ...s,
      cursor: 0,
    });
  });

  it('a server does not copy or change its log when a pull response brings no new entries', () => {
    const m = pulled(2, log, 2, { primary: true });
    const once = HandlePullEntriesResponse(c, s1, m)?.state;
    expect(once?.log).toBe(s1.log);
    expect(once?.cursor).toBe(0);
    const s = { ...s1, cursor: 0 };
    expect(HandlePullEntriesResponse(c, s, m)?.state).toBe(s);
  });

  it('a candidate handles a pull response and remains a candidate', () => {
    for (const s of [
      dryRunCandidate(2, { log, syncSource: 's2' }),
      candidate(2, { log, syncSource: 's2' }),
    ])
      expect(HandlePullEntriesResponse(c, s, pulled(2, entries(1, 2, 2), 2))?.state).toMatchObject({
        state: s.state,
        votedFor: s.votedFor,
      });
  });

  it('a server adopts the commit point in a pull response only up to the end of its own log (SERVER-39831)', () => {
    const learned = (
      commitPoint: { readonly term: number; readonly index: number },
      s = s1,
      m = entries(1, 2, 2),
    ) =>
      HandlePullEntriesResponse(c, s, pulled(2, m, 2, { commitPoint, position: position(3, 9) }))
        ?.state.commitPoint;
    expect(learned(position(2, 2))).toEqual(position(2, 2));
    expect(learned(position(2, 3))).toEqual(position(2, 3));
    expect(learned(position(2, 5))).toEqual(position(2, 3));
    // The commit point has a later term than the server's log, so it depends on entries that the
    // server lacks.
    expect(learned(position(3, 9))).toEqual(position(0, 0));
    // The commit point never moves back.
    expect(learned(position(1, 1), { ...s1, commitPoint: position(2, 2) })).toEqual(position(2, 2));
  });

  it("a server appends no pulled entries if the sender's log does not contain the server's own last entry", () => {
    expect(HandlePullEntriesResponse(c, s1, pulled(2, entries(1, 1, 2), 2))).toBeUndefined();
    expect(HandlePullEntriesResponse(c, s1, pulled(2, entries(1), 2))).toBeUndefined();
  });
});

describe('late responses (the paper, pulling)', () => {
  const m = pulled(2, entries(1, 2, 2), 2);

  it('a server ignores a pull response if it has changed its log or switched peers since it sent the request', () => {
    expect(uses(c, s1, m)).toEqual(['HandlePullEntriesResponse']);
    expect(uses(c, { ...s1, log: entries(1) }, m)).toEqual([]);
    expect(uses(c, { ...s1, log: entries(1, 2, 2) }, m)).toEqual([]);
    expect(uses(c, { ...s1, syncSource: 's3' }, m)).toEqual([]);
    expect(uses(c, { ...s1, syncSource: undefined }, m)).toEqual([]);
  });

  it('a server handles a pull response of a newer term only after it has adopted that term (Raft section 5.1)', () => {
    expect(uses(c, { ...s1, currentTerm: 1 }, m)).toEqual([]);
  });

  it('by default, a server accepts a pull response from a source with an older term (SERVER-22136)', () => {
    expect(uses(c, { ...s1, currentTerm: 3 }, m)).toEqual(['HandlePullEntriesResponse']);
  });

  it('a server that is configured to check the term of pull responses ignores a response of an older term', () => {
    const checked = { ...c, sourceTermChecked: true };
    expect(uses(checked, { ...s1, currentTerm: 3 }, m)).toEqual([]);
    expect(uses(checked, s1, m)).toEqual(['HandlePullEntriesResponse']);
    const forked = pulled(2, entries(1, 1, 3), 2);
    expect(uses(checked, s1, forked)).toEqual(['Rollback']);
    expect(uses(checked, { ...s1, currentTerm: 3 }, forked)).toEqual([]);
    const useless = pulled(2, entries(1), 2);
    expect(uses(checked, s1, useless)).toEqual(['LeaveSyncSource']);
    expect(uses(checked, { ...s1, currentTerm: 3 }, useless)).toEqual([]);
  });
});

describe('the cursor (the paper, pulling)', () => {
  const s = { ...s1, cursor: 4 };
  const more = (changes: Partial<PullEntriesResponse> = {}) =>
    pulled(2, entries(1, 2, 2, 2), 2, { exclusive: true, rollbackId: 4, ...changes });

  it('on the first pull response, a server remembers how many times the sender has rolled back its log', () => {
    expect(
      HandlePullEntriesResponse(c, s1, pulled(2, log, 2, { rollbackId: 7 }))?.state.cursor,
    ).toBe(7);
  });

  it('a server appends the entries of a follow-up pull (GetMore) only after a successful first pull', () => {
    expect(HandlePullEntriesResponse(c, s, more())?.state).toEqual({
      ...s,
      log: entries(1, 2, 2, 2),
    });
    expect(uses(c, s1, more())).toEqual(['LeaveSyncSource']);
  });

  it('if the sync source rolls back between two pulls, the server stops pulling from it and keeps its own log', () => {
    for (const m of [more({ rollbackId: 5 }), more({ rollbackId: 5, position: position(9, 9) })]) {
      expect(uses(c, s, m)).toEqual(['LeaveSyncSource']);
      expect(LeaveSyncSource(c, 's1', s, m)?.state).toEqual({
        ...s,
        syncSource: undefined,
        cursor: -1,
      });
    }
  });

  it('with follow-up pulls (GetMore) turned off, a server stores no cursor when it handles a pull response', () => {
    expect(
      HandlePullEntriesResponse({ ...c, cursor: false }, s1, pulled(2, log, 2, { rollbackId: 7 }))
        ?.state.cursor,
    ).toBe(-1);
  });
});

describe('chained replication (the paper, chaining)', () => {
  const none = { ...c, chaining: false };
  const m = pulled(2, entries(1, 2, 2), 2);

  it('with chained replication on, a server may pull from a secondary', () => {
    expect(uses(c, s1, m)).toEqual(['HandlePullEntriesResponse']);
    expect(uses(c, s1, { ...m, primary: true })).toEqual(['HandlePullEntriesResponse']);
  });

  it('with chained replication off, a server drops a sync source that is not primary and ignores its entries', () => {
    expect(uses(none, s1, m)).toEqual(['LeaveSyncSource']);
    expect(uses(none, s1, pulled(2, entries(1, 1, 3), 2))).toEqual(['LeaveSyncSource']);
    expect(uses(none, s1, { ...m, primary: true })).toEqual(['HandlePullEntriesResponse']);
  });
});

describe('LeaveSyncSource (the paper, sync source, and SERVER-27403)', () => {
  it('a server that stops pulling from a peer keeps its log and its commit point', () => {
    const s = { ...s1, cursor: 3, commitPoint: position(1, 1) };
    expect(LeaveSyncSource(c, 's1', s, pulled(2, entries(1), 2))).toEqual({
      state: { ...s, syncSource: undefined, cursor: -1 },
      send: [],
    });
  });

  it('a server stops pulling from a peer whose log is less up to date than its own (SERVER-27403)', () => {
    for (const log of [entries(), entries(1), entries(1, 1), entries(1, 1, 1)])
      expect(uses(c, s1, pulled(2, log, 2))).toEqual(['LeaveSyncSource']);
    // The source reports the same position, but sends a different entry for it.
    expect(uses(c, s1, pulled(2, entries(1, 1), 2, { position: position(2, 2) }))).toEqual([
      'LeaveSyncSource',
    ]);
  });

  it.each([
    ['leaves a source that is not ahead and has no source of its own', {}, true],
    ['leaves a source that is not ahead and pulls from this member', { syncSource: 's1' }, true],
    ['keeps a source that is not ahead but pulls from a third member', { syncSource: 's3' }, false],
    ['keeps a source that is not ahead but is primary', { primary: true }, false],
    ['keeps a source that is ahead', { position: position(2, 3) }, false],
    [
      'keeps a source that is ahead, even if it pulls from this member',
      { position: position(2, 3), syncSource: 's1' },
      false,
    ],
  ])(
    'a server stops pulling from a secondary once it has caught up, unless that secondary pulls from a third server (case: it %s)',
    (_, changes, isLeft) => {
      expect(LeaveSyncSource(c, 's1', s1, pulled(2, log, 2, changes)) !== undefined).toBe(isLeft);
    },
  );

  it('a server keeps pulling from a peer whose log is more up to date, even if the two logs conflict', () => {
    expect(LeaveSyncSource(c, 's1', s1, pulled(2, entries(1, 2, 2), 2))).toBeUndefined();
    expect(LeaveSyncSource(c, 's1', s1, pulled(2, entries(1, 1, 3), 2))).toBeUndefined();
  });
});

describe('the three actions that handle a response (the paper, pulling)', () => {
  it('a pull response never lets a server both roll back its log and append entries', () => {
    const seen = new Map<string, number>();
    fc.assert(
      fc.property(
        anyMeeting,
        fc.boolean(),
        fc.boolean(),
        ([s, messages], chaining, sourceTermChecked) => {
          const config = { ...c, chaining, sourceTermChecked };
          for (const m of deepFreeze(messages)) {
            if (m.type !== 'PullEntriesResponse') continue;
            const found = uses(config, s, m).join(' and ');
            seen.set(found, (seen.get(found) ?? 0) + 1);
            const isCurrent =
              m.term <= s.currentTerm && m.from === s.syncSource && m.index === s.log.length;
            const isTermRight = !sourceTermChecked || m.term === s.currentTerm;
            if ((found !== '') !== (isCurrent && isTermRight)) throw new Error(`uses: ${found}`);
          }
        },
      ),
      { numRuns: 5000 },
    );
    // If the source is not ahead, the server may handle the response or leave the source, in either
    // order.
    expect([...seen.keys()].sort()).toEqual(
      [
        '',
        'HandlePullEntriesResponse',
        'HandlePullEntriesResponse and LeaveSyncSource',
        'LeaveSyncSource',
        'Rollback',
      ].sort(),
    );
    for (const count of seen.values()) expect(count).toBeGreaterThan(20);
  });
});
