/**
 * Tests each invariant against states that violate it, because an invariant that cannot fail checks
 * nothing.
 */
import { describe, expect, it } from 'vitest';
import { clean, logFile, pageStore, raftOnDisk } from '../../../src/storage/index.ts';
import { deepFreeze } from '../freeze.ts';
import { logConfig, pageConfig, raftConfig } from './models.ts';

/** The invariants that reject the good state, accept a wrong state, or have no wrong state. */
function verdicts<C, S>(
  invariants: Readonly<Record<string, (c: C, s: S) => boolean>>,
  c: C,
  good: S,
  wrong: Readonly<Record<string, readonly Partial<S>[]>>,
): readonly unknown[] {
  expect(Object.keys(wrong)).toEqual(Object.keys(invariants));
  return Object.entries(invariants).flatMap(([name, holds]) => {
    const bad = (wrong[name] ?? []).map((changes) => holds(c, deepFreeze({ ...good, ...changes })));
    return bad.length > 0 && holds(c, good) && !bad.includes(true)
      ? []
      : [{ name, good: holds(c, good), bad }];
  });
}

describe('the properties of the storage models', () => {
  it('each safety property of the write-ahead log model is true for a correct example and false for deliberately broken examples', () => {
    const record = (value: logFile.Content, mark = 0): logFile.LogRecord => ({ value, mark });
    const blocks = { 1: record('v1'), 2: record('v2', 1) };
    const machine = { state: ['v1'], index: 1 };
    const history = { wrote: ['v1', 'v2'], acked: ['v1'], rotten: false };
    const good: logFile.LogFileState = {
      file: clean(blocks),
      status: 'up',
      length: 2,
      synced: 2,
      memory: machine,
      page: machine,
      history,
    };
    const garbage = clean({ ...blocks, 2: logFile.TORN });
    const lost = { ...clean(blocks), disk: { ...blocks, 2: logFile.EMPTY } };
    expect(
      verdicts(logFile.invariants, logConfig(true), good, {
        TypeOK: [
          { synced: 3 },
          { length: 3 },
          { file: clean({ ...blocks, 2: record('v3') }) },
          { file: clean({ ...blocks, 2: record('v2', 3) }) },
          { file: { ...clean(blocks), dirty: [3] } },
          { memory: { state: ['v3'], index: 1 } },
          { page: { state: [], index: 3 } },
          { history: { ...history, wrote: ['v1', 'v2', 'v1'] } },
          { history: { ...history, acked: [null] } },
        ],
        CleanIsDurable: [{ file: lost }],
        SyncedIsDurable: [{ file: { ...lost, dirty: [2] } }, { file: garbage }],
        MetaImpliesData: [{ file: clean({ ...blocks, 1: logFile.TORN }) }],
        AckedSurvivesCrash: [{ length: 0 }, { history: { ...history, acked: ['v2'] } }],
        LogMatching: [{ file: garbage }],
        RecoveredIsPrefix: [{ history: { ...history, wrote: ['v1'] } }, { file: garbage }],
        StateMatchesLog: [
          { page: { state: ['v2'], index: 1 } },
          { memory: { state: ['v1', 'v2', 'v1'], index: 3 } },
        ],
        AppliedOnce: [{ memory: { state: ['v1', 'v1'], index: 1 } }],
        RefusesOnlyCorrupt: [{ status: 'refused' }],
      }),
    ).toEqual([]);
    const { MonotonicAcked, FailStop, FailsOnlyWriting } = logFile.stepProperties;
    const holds = (property: typeof FailStop, s: logFile.LogFileState, t: logFile.LogFileState) =>
      property?.(logConfig(true), s, t);
    const toldMore = { history: { ...history, acked: ['v1', 'v2'] } };
    expect(holds(MonotonicAcked, good, { ...good, ...toldMore })).toBe(true);
    expect(holds(MonotonicAcked, { ...good, ...toldMore }, good)).toBe(false);
    const failed: logFile.LogFileState = { ...good, status: 'failed' };
    const applied = { memory: { state: ['v1', 'v2'], index: 2 } };
    expect(holds(FailStop, good, { ...good, ...toldMore, ...applied })).toBe(true);
    expect(holds(FailStop, failed, { ...failed, ...applied, status: 'down' })).toBe(true);
    for (const moved of [toldMore, applied, { page: applied.memory }])
      expect(holds(FailStop, failed, { ...failed, ...moved })).toBe(false);
    expect(holds(FailsOnlyWriting, good, failed)).toBe(false);
    expect(holds(FailsOnlyWriting, { ...good, file: { ...good.file, dirty: [2] } }, failed)).toBe(
      true,
    );
    expect(holds(FailsOnlyWriting, failed, failed)).toBe(true);
  });

  it('each safety property of the page-based storage model accepts a valid example and rejects broken ones', () => {
    const blocks = { 0: 0, 1: 1, 2: 0, 3: 1 };
    const history = { acked: 1, rotten: false };
    const good: pageStore.PageStoreState = {
      file: clean(blocks),
      status: 'up',
      phase: 'idle',
      txn: 1,
      history,
    };
    expect(
      verdicts(pageStore.invariants, pageConfig(), good, {
        TypeOK: [
          { txn: 4 },
          { file: clean({ ...blocks, 1: 4 }) },
          { file: { ...clean(blocks), dirty: [4] } },
          { history: { ...history, acked: 4 } },
        ],
        CleanIsDurable: [{ file: { ...clean(blocks), disk: { ...blocks, 3: 0 } } }],
        MetaImpliesData: [{ file: clean({ ...blocks, 3: -1 }) }],
        AckedSurvivesCrash: [{ txn: 0 }],
        RecoveredIsPrefix: [{ file: clean({ ...blocks, 3: -1 }) }],
        RefusesOnlyCorrupt: [{ status: 'refused' }],
      }),
    ).toEqual([]);
    const { FailStop, FailsOnlyWriting } = pageStore.stepProperties;
    const holds = (
      property: typeof FailStop,
      s: pageStore.PageStoreState,
      t: pageStore.PageStoreState,
    ) => property?.(pageConfig(), s, t);
    const failed: pageStore.PageStoreState = { ...good, status: 'failed', phase: 'meta' };
    expect(holds(FailStop, { ...good, phase: 'meta' }, { ...good, phase: 'durable' })).toBe(true);
    expect(holds(FailStop, failed, { ...failed, status: 'down', phase: 'idle' })).toBe(true);
    expect(holds(FailStop, failed, { ...failed, phase: 'durable' })).toBe(false);
    expect(holds(FailStop, failed, { ...failed, history: { ...history, acked: 2 } })).toBe(false);
    expect(holds(FailsOnlyWriting, { ...good, phase: 'meta' }, failed)).toBe(true);
    expect(holds(FailsOnlyWriting, good, { ...good, status: 'failed' })).toBe(false);
  });

  it('each invariant of RaftOnDisk.tla, as written in the code, accepts a valid state and rejects broken states', () => {
    const content = { term: 1, vote: 's1', entry: 1 };
    const server: raftOnDisk.Server = { memory: content, disk: content, dirty: [], role: 'Leader' };
    const other: raftOnDisk.Server = { ...server, role: 'Follower' };
    const vote = { voter: 's1', term: 1, candidate: 's1' };
    const servers = { s1: server, s2: other };
    const good: raftOnDisk.RaftOnDiskState = {
      servers,
      votes: [vote, { ...vote, voter: 's2' }],
      acks: [{ server: 's1', term: 1 }],
      committed: [1],
    };
    const forgot = { ...other, disk: { ...content, vote: 's2' } };
    const empty = { ...other, disk: { ...content, entry: 0 } };
    const older = { ...other, disk: { ...content, term: 0 } };
    const twice = [
      ...good.votes,
      { ...vote, candidate: 's2' },
      { ...vote, voter: 's2', candidate: 's2' },
    ];
    expect(
      verdicts(raftOnDisk.invariants, raftConfig, good, {
        TypeOK: [
          { committed: [2] },
          { acks: [{ server: 's3', term: 1 }] },
          { votes: [{ ...vote, term: 2 }] },
          { servers: { ...servers, s2: { ...other, memory: { ...content, term: 2 } } } },
          { servers: { ...servers, s2: { ...other, disk: { ...content, vote: 's3' } } } },
        ],
        VoteDurableBeforeReply: [
          { servers: { ...servers, s2: forgot } },
          { servers: { ...servers, s2: older } },
        ],
        TermDurableBeforeRequest: [{ servers: { s1: older, s2: older } }],
        AckDurableBeforeReply: [{ servers: { s1: empty, s2: other } }],
        ElectionSafety: [{ votes: twice }],
        EntriesAreOfLeaders: [{ votes: [vote] }, { acks: [{ server: 's1', term: 0 }] }],
        LeaderCompleteness: [
          { servers: { ...servers, s1: { ...server, memory: { ...content, entry: 0 } } } },
        ],
        AckedSurvivesCrash: [{ servers: { ...servers, s2: empty } }],
      }),
    ).toEqual([]);
  });

  it('each action property of RaftOnDisk.tla, as written in the code, accepts valid steps and rejects invalid steps', () => {
    const none: raftOnDisk.Content = { term: 1, vote: undefined, entry: 0 };
    const candidate: raftOnDisk.Server = { memory: none, disk: none, dirty: [], role: 'Candidate' };
    const leader: raftOnDisk.Server = { ...candidate, role: 'Leader' };
    const follower: raftOnDisk.Server = { ...candidate, role: 'Follower' };
    const state = (s1: raftOnDisk.Server, s2 = follower): raftOnDisk.RaftOnDiskState => ({
      servers: { s1, s2 },
      votes: [],
      acks: [],
      committed: [],
    });
    const remembers = (p: raftOnDisk.Server, term: number): raftOnDisk.Server => ({
      ...p,
      disk: { ...none, term },
    });
    const later = { ...none, term: 2 };
    const votes = [{ voter: 's2', term: 1, candidate: 's1' }];
    const written: raftOnDisk.Server = {
      ...follower,
      memory: { ...none, entry: 1 },
      dirty: ['entry'],
    };
    const steps: Readonly<
      Record<
        string,
        readonly (readonly [
          from: raftOnDisk.RaftOnDiskState,
          to: Partial<raftOnDisk.RaftOnDiskState>,
          holds: boolean,
        ])[]
      >
    > = {
      MonotonicTerm: [
        [state(follower), state(remembers(follower, 2)), true],
        [state(follower), state(remembers(follower, 0)), false],
      ],
      VotesAnswerCandidates: [
        [state(candidate), { votes }, true],
        [{ ...state(follower), votes }, {}, true],
        [state(follower), { votes }, false],
        [state(remembers(candidate, 0)), { votes }, false],
      ],
      StatesInOrder: [
        [state(candidate), state(leader), true],
        [state(follower), state(leader), false],
        [state(leader), state(follower), true],
        [state(leader), state({ ...follower, memory: later, dirty: ['term'] }), true],
        [state(leader), state({ ...candidate, memory: later, dirty: ['term'] }), false],
        [state(leader), state(written), false],
      ],
      OnlyLeadersLead: [
        [state(leader), state(leader, written), true],
        [state(candidate), state(candidate, written), false],
        [state(candidate, written), state(candidate), true],
        [state(leader), { committed: [1] }, true],
        [state(leader), { committed: [2] }, false],
      ],
    };
    expect(Object.keys(steps)).toEqual(Object.keys(raftOnDisk.stepProperties));
    for (const [name, all] of Object.entries(steps)) {
      const holds = all.map(([from, to]) =>
        raftOnDisk.stepProperties[name]?.(raftConfig, from, { ...from, ...to }),
      );
      expect({ name, holds }).toEqual({ name, holds: all.map(([, , expected]) => expected) });
    }
  });
});
