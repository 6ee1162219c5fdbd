/**
 * Tests each property against a state or step that violates it, because a property that cannot fail
 * checks nothing.
 */
import { describe, expect, it } from 'vitest';
import {
  invariants,
  type ObservedPullRaft,
  type PullRaftHistory,
  type PullRaftMessage,
  type PullRaftState,
  stepProperties,
} from '../../../src/pull-raft/index.ts';
import { deepFreeze } from '../freeze.ts';
import { entries, noop, position, positions } from './make.ts';
import { cast, Play } from './play.ts';

const three: readonly string[] = ['s1', 's2', 's3'];

/**
 * s1 is primary of term 2; three entries are on s1 and s2, two of them are committed; s3 has the
 * first.
 */
function story(): Play {
  const p = new Play(cast(three));
  p.lead('s1', 's2', 's3');
  p.replicate('s1', 's2', 's3');
  p.act({ type: 'Restart', i: 's1' });
  p.lead('s1', 's2', 's3');
  p.replicate('s1', 's2');
  p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
  p.pull('s1', 's2');
  p.report('s2');
  expect(p.logs()).toEqual(['1 2 2', '1 2 2', '1']);
  return p;
}

const { c, state: first } = story();
const one = deepFreeze(first);

/** A test's changes to that state. */
interface Changes {
  readonly members?: Readonly<Record<string, Partial<PullRaftState>>>;
  readonly history?: Partial<PullRaftHistory>;
  readonly network?: readonly PullRaftMessage[];
}

function changed(changes: Changes): ObservedPullRaft {
  const { members = {}, history, network = one.network } = changes;
  const processes = Object.entries(one.processes).map(
    ([i, state]) => [i, { ...state, ...members[i] }] as const,
  );
  return deepFreeze({
    processes: Object.fromEntries(processes),
    network,
    history: { ...one.history, ...history },
  });
}

const known = one.history.committed;
const log = one.processes.s1?.log.slice() ?? [];
const answer = (index: number): PullRaftMessage => ({
  type: 'ReadResponse',
  from: 's1',
  term: 0,
  read: 'r1',
  index,
});

/** A read that waits on a primary. */
const waiting: PullRaftState['reading'] = { queue: ['r1'], batch: [], round: 0, acks: [] };

/** States that violate an invariant, each in another way. */
const wrong: Readonly<Record<string, readonly Changes[]>> = {
  TypeOK: [{ members: { s1: { currentTerm: 99 } } }, { network: [answer(99)] }],
  ElectionSafety: [
    { history: { elections: [...one.history.elections, { term: 2, primary: 's3' }] } },
  ],
  LogMatching: [
    { members: { s3: { log: [noop(2), noop(2)] } } },
    { members: { s3: { log: [noop(1), noop(2), noop(2)] } } },
  ],
  LogsAreWritten: [
    { members: { s3: { log: [noop(2)] } } },
    { members: { s3: { log: [...log, noop(2)] } } },
    { members: { s3: { log: [noop(1), noop(1)] } } },
    { history: { written: one.history.written.map(() => []) } },
  ],
  LeaderCompleteness: [
    {
      history: { committed: known.map(({ entry }) => ({ entry, term: 1 })) },
      members: { s1: { log: [noop(1)] } },
    },
    { members: { s3: { state: 'Primary', currentTerm: 3, log: [noop(1), noop(3)] } } },
  ],
  CommittedIsDurable: [
    { members: { s2: { log: log.slice(0, 1) } } },
    { members: { s1: { log: [] }, s2: { log: [] } } },
  ],
  CommitPointInLog: [
    { members: { s3: { commitPoint: position(1, 2) } } },
    { members: { s2: { commitPoint: position(1, 2) } } },
    { members: { s2: { commitPoint: position(2, 1) } } },
    { members: { s3: { commitPoint: position(1, 0) } } },
  ],
  CommitPointIsCommitted: [
    { members: { s2: { commitPoint: position(2, 3) } } },
    { members: { s3: { log: [noop(1), noop(1)], commitPoint: position(1, 2) } } },
    { history: { committed: known.slice(0, 1) } },
  ],
  ReadsAreLinearizable: [
    { network: [answer(1)], history: { asked: { r1: 2, r2: -1 } } },
    { network: [answer(3)], history: { asked: { r1: 2, r2: -1 } } },
  ],
  StateHasItsOwn: [
    { members: { s1: { votesGranted: ['s1'] } } },
    { members: { s3: { reading: waiting } } },
    { members: { s1: { syncSource: 's2' } } },
    { members: { s3: { syncSource: 's3' } } },
  ],
  CountedHaveAnswered: [
    { members: { s3: { state: 'Candidate', votesGranted: ['s2', 's3'] } } },
    { members: { s1: { reading: { ...waiting, acks: ['s3'] } } } },
    { members: { s3: { syncSource: 's2', cursor: 0 } } },
  ],
  ResponsesHaveRequests: [
    {
      network: [
        {
          type: 'HeartbeatResponse',
          to: 's1',
          from: 's2',
          term: 2,
          position: position(2, 2),
          commitPoint: position(1, 1),
          round: 0,
        },
      ],
    },
  ],
  PositionsAreReported: [
    { members: { s3: { lastPosition: positions({ s2: position(1, 1) }) } } },
    { members: { s1: { lastPosition: positions({ s2: position(2, 9) }) } } },
    { members: { s1: { currentTerm: 1 } } },
  ],
  TermsBeginWithNoOp: [
    { members: { s3: { log: entries(1) } } },
    { members: { s3: { log: [noop(1), noop(1)] } } },
  ],
  ReadersKnowCommitted: [
    { members: { s1: { currentTerm: 3, commitPoint: position(1, 1), reading: waiting } } },
  ],
  ReadsWaitOnce: [
    { members: { s1: { reading: { ...waiting, batch: ['r1'] } } } },
    { members: { s1: { reading: waiting }, s2: { reading: waiting } } },
    { members: { s1: { reading: waiting } }, network: [answer(1)] },
  ],
};

/** Steps from the state `one` that violate a property. */
const wrongSteps: Readonly<Record<string, readonly Changes[]>> = {
  MonotonicTerm: [{ members: { s3: { currentTerm: 0 } } }],
  VoteIsFinal: [
    { members: { s3: { votedFor: undefined } } },
    { members: { s3: { votedFor: 's2' } } },
  ],
  TermNeedsMajority: [{ members: { s3: { currentTerm: 5 } } }],
  MonotonicCommitPoint: [
    { members: { s1: { commitPoint: position(1, 1) } } },
    // The commit point is reset as in a crash, but other volatile state remains.
    { members: { s1: { commitPoint: position(0, 0) } } },
  ],
  MonotonicLastPosition: [
    { members: { s1: { lastPosition: positions({ s2: position(2, 2) }) } } },
    { members: { s1: { lastPosition: positions({ s2: position(1, 9) }) } } },
  ],
  NoRollbackBehindCommitPoint: [
    { members: { s1: { log: log.slice(0, 1) } } },
    { members: { s1: { log: entries(1, 2, 2) } } },
    { members: { s2: { log: [], commitPoint: position(0, 0) } } },
  ],
  PrimaryAppendOnly: [
    { members: { s1: { log: log.slice(0, 2) } } },
    { members: { s1: { log: [noop(2), ...log.slice(1)] } } },
    { members: { s1: { log: [...log, noop(1)] } } },
  ],
  EntriesAreFromSource: [
    { members: { s3: { log: entries(1, 2) } } },
    { members: { s3: { log: [noop(1), noop(9)] } } },
  ],
  RollbackIsForNewer: [
    { members: { s3: { log: [] } } },
    { members: { s1: { log: log.slice(0, 2) } } },
  ],
  StatesInOrder: [
    { members: { s1: { state: 'Candidate' } } },
    { members: { s3: { state: 'Primary' } } },
  ],
  TransferIsToEqual: [],
  NoReadIsLost: [],
};

describe('the invariants (the paper, and Raft Figure 3)', () => {
  it('all invariants hold after a correct run', () => {
    for (const [name, holds] of Object.entries(invariants))
      expect([name, holds(c, changed({}))]).toEqual([name, true]);
  });

  it.each(Object.entries(wrong))(
    'each pull-based Raft invariant rejects the example states that were built to violate it (%s)',
    (name, states) => {
      for (const changes of states)
        expect([changes, invariants[name]?.(c, changed(changes))]).toEqual([changes, false]);
    },
  );

  it('every invariant has a test with a violating state', () => {
    expect(Object.keys(wrong)).toEqual(Object.keys(invariants));
  });

  it('the invariant LeaderCompleteness does not require a candidate to have the committed entries', () => {
    const holds = (changes: Changes): boolean =>
      invariants.LeaderCompleteness?.(c, changed(changes)) === true;
    expect(holds({ members: { s1: { log: [noop(1)] } } })).toBe(true);
    expect(holds({ members: { s3: { state: 'Candidate', currentTerm: 3 } } })).toBe(true);
    expect(holds({ members: { s3: { state: 'Primary', currentTerm: 3, log } } })).toBe(true);
  });

  it('the invariant CommittedIsDurable ignores non-voters when it counts the copies of a committed entry (the paper, commit)', () => {
    const lost = changed({ members: { s2: { log: [] } } });
    expect(invariants.CommittedIsDurable?.(c, lost)).toBe(false);
    expect(invariants.CommittedIsDurable?.({ ...c, voters: ['s1', 's2'] }, lost)).toBe(true);
    expect(invariants.CommittedIsDurable?.({ ...c, voters: ['s2'] }, lost)).toBe(false);
  });
});

describe('the step properties (Raft Figures 2 and 3)', () => {
  it('all step properties hold for a step that changes nothing', () => {
    for (const [name, holds] of Object.entries(stepProperties))
      expect([name, holds(c, one, one)]).toEqual([name, true]);
  });

  it.each(Object.entries(wrongSteps).filter(([, steps]) => steps.length > 0))(
    'a pull-based Raft step property rejects the example steps that were built to violate it (%s)',
    (name, steps) => {
      for (const changes of steps)
        expect([changes, stepProperties[name]?.(c, one, changed(changes))]).toEqual([
          changes,
          false,
        ]);
    },
  );

  it('every step property has a test with a step that violates it', () => {
    expect(Object.keys(wrongSteps)).toEqual(Object.keys(stepProperties));
  });

  it('with pre-votes off, the property TermNeedsMajority allows a server to raise its term without any votes', () => {
    expect(
      stepProperties.TermNeedsMajority?.(
        { ...c, dryRun: false },
        one,
        changed({ members: { s3: { currentTerm: 5 } } }),
      ),
    ).toBe(true);
  });

  it('the property TermNeedsMajority allows a server to raise its term with two of three pre-votes, but not with one', () => {
    const raised = { members: { s3: { currentTerm: 3 } } };
    const holds = (s: ObservedPullRaft, t: ObservedPullRaft): boolean =>
      stepProperties.TermNeedsMajority?.(c, s, t) === true;
    const after = (before: Changes): ObservedPullRaft => changed({ ...before, ...raised });
    const told: Changes = { network: [{ type: 'StepUpRequest', to: 's3', from: 's1', term: 2 }] };
    const heard: Changes = { network: [{ type: 'StepUpRequest', to: 's3', from: 's1', term: 3 }] };
    const notMine: Changes = {
      network: [{ type: 'StepUpRequest', to: 's2', from: 's1', term: 2 }],
    };
    expect([told, heard, notMine].map((x) => holds(changed(x), after(x)))).toEqual([
      true,
      true,
      false,
    ]);
    const asking = (votesGranted: readonly string[]): ObservedPullRaft =>
      changed({ members: { s3: { state: 'DryRunCandidate', votesGranted } } });
    expect(holds(asking(['s2', 's3']), changed(raised))).toBe(true);
    expect(holds(asking(['s3']), changed(raised))).toBe(false);
  });

  it('a restart that resets the commit point violates MonotonicCommitPoint only in a model that forbids crashes', () => {
    const p = story();
    const before = p.state;
    p.act({ type: 'Restart', i: 's2' });
    expect(p.at('s2').commitPoint).toEqual(position(0, 0));
    expect(stepProperties.MonotonicCommitPoint?.(c, before, p.state)).toBe(true);
    const never = { ...c, bounds: { ...c.bounds, crashable: [] } };
    expect(stepProperties.MonotonicCommitPoint?.(never, before, p.state)).toBe(false);
  });

  it('the property PrimaryAppendOnly lets a primary append entries of older terms while it catches up', () => {
    const elected = changed({ members: { s1: { currentTerm: 3 } } });
    const caughtUp = changed({ members: { s1: { currentTerm: 3, log: [...log, noop(2)] } } });
    expect(stepProperties.PrimaryAppendOnly?.(c, elected, caughtUp)).toBe(true);
  });

  it('a secondary that empties its log does not violate the property PrimaryAppendOnly', () => {
    const s2 = { lastPosition: positions(), log: [] };
    expect(stepProperties.PrimaryAppendOnly?.(c, one, changed({ members: { s2 } }))).toBe(true);
    expect(
      stepProperties.MonotonicLastPosition?.(
        c,
        one,
        changed({ members: { s1: { state: 'Secondary', ...s2 } } }),
      ),
    ).toBe(true);
  });

  it('the property TransferIsToEqual fails if a primary transfers leadership to a server that lacks an entry', () => {
    const after = changed({
      network: [...one.network, { type: 'StepUpRequest', to: 's2', from: 's1', term: 2 }],
    });
    const from = (s2: Partial<PullRaftState>) =>
      stepProperties.TransferIsToEqual?.(c, changed({ members: { s2 } }), after);
    expect([from({}), from({ log: log.slice(0, 1) }), from({ log: [], currentTerm: 3 })]).toEqual([
      true,
      false,
      true,
    ]);
  });

  it('the property NoReadIsLost fails if a primary drops a waiting read without answering it', () => {
    const before = changed({ members: { s1: { reading: waiting } } });
    const holds = (changes: Changes) => stepProperties.NoReadIsLost?.(c, before, changed(changes));
    expect(holds({})).toBe(false);
    expect(holds({ members: { s1: { reading: { ...waiting, queue: [], batch: ['r1'] } } } })).toBe(
      true,
    );
    expect(holds({ members: { s1: { state: 'Secondary' } } })).toBe(true);
    expect(holds({ network: [answer(1)] })).toBe(true);
  });
});

it('all invariants hold after a primary commits a long log of 67 entries (the paper, commit)', () => {
  const base = cast(['s1']);
  const p = new Play({ ...base, bounds: { ...base.bounds, maxIndex: 100 } });
  p.lead('s1');
  for (let n = 0; n < 66; n++) p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
  p.act({ type: 'AdvanceCommitPoint', i: 's1' });
  expect(p.state.processes.s1?.commitPoint.index).toBe(67);
  expect(Object.entries(invariants).filter(([, holds]) => !holds(p.c, p.state))).toEqual([]);
  p.act({ type: 'Restart', i: 's1' });
});
