/**
 * Tests each property against a state or step that violates it, because a property that cannot fail
 * checks nothing.
 */
import { describe, expect, it } from 'vitest';
import { items } from '../../../src/core/index.ts';
import {
  invariants,
  type ObservedRaft,
  type RaftHistory,
  type RaftMessage,
  type RaftState,
  stepProperties,
} from '../../../src/raft/index.ts';
import { deepFreeze } from '../freeze.ts';
import { entries, members, noop, snapshot } from './make.ts';
import { cast, Play } from './play.ts';

const three: readonly string[] = ['s1', 's2', 's3'];

/**
 * s1 leads term 2; three entries are on s2, two of them are committed, one is applied; s3 has the
 * first.
 */
function story(): Play {
  const p = new Play(cast(three));
  p.elect('s1', 's2', 's3');
  p.replicate('s1', 's2', 's3');
  p.act({ type: 'Restart', i: 's1' });
  p.elect('s1', 's2');
  p.replicate('s1', 's2');
  p.act({ type: 'AdvanceCommitIndex', i: 's1' });
  p.act({ type: 'Apply', i: 's1' });
  p.request('s1', 'v1', 's2');
  return p;
}

const { c, state: first } = story();
const one = deepFreeze(first);

/** A test's changes to that state. */
interface Changes {
  readonly servers?: Readonly<Record<string, Partial<RaftState>>>;
  readonly history?: Partial<RaftHistory>;
  readonly network?: readonly RaftMessage[];
}

function changed(changes: Changes): ObservedRaft {
  const { servers = {}, history, network = one.network } = changes;
  const processes = Object.entries(one.processes).map(
    ([i, state]) => [i, { ...state, ...servers[i] }] as const,
  );
  return deepFreeze({
    processes: Object.fromEntries(processes),
    network,
    history: { ...one.history, ...history },
  });
}

const known = one.history.committed;
const answer = (index: number): RaftMessage => ({
  type: 'ReadResponse',
  term: 0,
  read: 'r1',
  index,
});

/** A read that waits on a leader. */
const waiting: RaftState['reading'] = {
  queue: [{ read: 'r1', index: 1 }],
  batch: [],
  round: 0,
  acks: [],
};

/** A snapshot of the first entry, in which s3 is a learner. */
const withoutS3 = snapshot(1, 1, { config: { voters: ['s1', 's2'], learners: ['s3'] } });

/** States that violate an invariant, each in another way. */
const wrong: Readonly<Record<string, readonly Changes[]>> = {
  TypeOK: [
    { servers: { s1: { currentTerm: 99 } } },
    { servers: { s1: { votedFor: 's4' } } },
    { servers: { s1: { log: entries(99) } } },
    { servers: { s1: { log: Array.from({ length: 99 }, () => noop(1)) } } },
    { servers: { s1: { commitIndex: -1 } } },
    { servers: { s1: { matchIndex: { s1: 0, s2: 0.5, s3: 0 } } } },
    { servers: { s1: { snapshot: snapshot(1, 1, { machine: ['nothing'] }) } } },
    { network: [{ type: 'TimeoutNowRequest', to: 's4', term: 1, leaderId: 's1' }] },
    { network: [answer(99)] },
    { history: { asked: { r1: -2, r2: -1 } } },
  ],
  ElectionSafety: [
    { history: { elections: [...one.history.elections, { term: 2, leader: 's3' }] } },
  ],
  LogMatching: [{ servers: { s3: { log: [members(1, ['s1']), noop(2)] } } }],
  TermsGrow: [
    { servers: { s3: { log: [noop(2), noop(1)] } } },
    { servers: { s2: { currentTerm: 0 } } },
  ],
  LeaderCompleteness: [
    {
      history: { committed: known.map(({ entry }) => ({ entry, term: 1 })) },
      servers: { s1: { log: [noop(1)] } },
    },
  ],
  StateMachineSafety: [
    { servers: { s3: { commitIndex: 3 } } },
    { servers: { s3: { commitIndex: 2 } } },
    { servers: { s3: { lastApplied: 1 } } },
    { servers: { s2: { machine: ['v1'] } } },
    { history: { committed: known.slice(0, 1) } },
  ],
  SnapshotsAreCommitted: [
    { servers: { s2: { snapshot: snapshot(3, 2, { machine: [] }) } } },
    { servers: { s2: { snapshot: snapshot(2, 1, { machine: [] }) } } },
    {
      servers: {
        s2: { snapshot: snapshot(2, 2, { machine: [], config: { voters: ['s1'], learners: [] } }) },
      },
    },
  ],
  CommittedIsDurable: [{ servers: { s1: { log: [] }, s2: { log: [] } } }],
  NextIndexAboveMatchIndex: [{ servers: { s1: { nextIndex: { s1: 3, s2: 3, s3: 3 } } } }],
  ReadsAreLinearizable: [
    { network: [answer(1)], history: { asked: { r1: 2, r2: -1 } } },
    { network: [answer(3)], history: { asked: { r1: 2, r2: -1 } } },
  ],
  StateHasItsOwn: [
    { servers: { s1: { votesGranted: ['s1'] } } },
    { servers: { s3: { transferee: 's1' } } },
    { servers: { s3: { matchIndex: { s1: 1, s2: 0, s3: 0 } } } },
    { servers: { s3: { reading: waiting } } },
  ],
  CountedHaveAnswered: [
    { servers: { s3: { state: 'Candidate', votesGranted: ['s2', 's3'] } } },
    { servers: { s1: { matchIndex: { s1: 0, s2: 3, s3: 1 } } } },
    { servers: { s1: { reading: { ...waiting, acks: ['s3'] } } } },
  ],
  OnlyLeadersLead: [
    { network: [{ type: 'TimeoutNowRequest', to: 's1', term: 2, leaderId: 's3' }] },
    { servers: { s3: { log: [noop(3)] } } },
    { servers: { s3: { leaderId: 's2' } } },
    { servers: { s1: { leaderId: undefined } } },
  ],
  ResponsesHaveRequests: [
    {
      network: [{ type: 'RequestVoteResponse', to: 's1', term: 2, from: 's2', voteGranted: true }],
    },
    {
      network: [
        {
          type: 'RequestVoteRequest',
          to: 's2',
          term: 2,
          candidateId: 's3',
          lastLogIndex: 0,
          lastLogTerm: 0,
        },
        { type: 'RequestVoteResponse', to: 's1', term: 2, from: 's2', voteGranted: true },
      ],
    },
  ],
  OneChangeAtATime: [
    { servers: { s3: { log: [noop(1), members(1, ['s1'])] } } },
    { servers: { s3: { log: [noop(1), members(1, three)] } } },
    { servers: { s3: { log: [noop(1), members(1, [])] } } },
    { servers: { s3: { log: [noop(1), members(3, ['s1', 's2'])] } } },
    { servers: { s3: { log: [noop(1), members(1, ['s1', 's2']), members(1, ['s1'])] } } },
  ],
  OnlyVotersStand: [
    { servers: { s3: { state: 'Candidate', snapshot: withoutS3 } } },
    {
      servers: { s3: { state: 'PreCandidate', snapshot: withoutS3 } },
      network: [{ type: 'TimeoutNowRequest', to: 's3', term: 3, leaderId: 's1' }],
    },
  ],
};

/** Steps from the state `one` that violate a property. */
const wrongSteps: Readonly<Record<string, readonly Changes[]>> = {
  MonotonicTerm: [{ servers: { s3: { currentTerm: 0 } } }],
  TermNeedsMajority: [{ servers: { s3: { currentTerm: 5 } } }],
  VoteIsFinal: [
    { servers: { s3: { votedFor: undefined } } },
    { servers: { s3: { votedFor: 's2' } } },
  ],
  MonotonicCommitIndex: [
    { servers: { s1: { commitIndex: 1 } } },
    { servers: { s1: { commitIndex: 0 } } },
  ],
  MonotonicMatchIndex: [{ servers: { s1: { matchIndex: { s1: 0, s2: 2, s3: 0 } } } }],
  NextIndexBackOnRefusal: [{ servers: { s1: { nextIndex: { s1: 1, s2: 1, s3: 1 } } } }],
  OnlyLeadersCommit: [
    { history: { committed: known.slice(0, 1) } },
    { history: { committed: known.slice(0, 1) }, servers: { s2: { commitIndex: 3 } } },
  ],
  LeaderAppendOnly: [
    { servers: { s1: { log: [noop(1), noop(2)] } } },
    { servers: { s1: { log: [noop(1), noop(2), noop(2)] } } },
    { servers: { s1: { log: [noop(2), ...(one.processes.s1?.log.slice(1) ?? [])] } } },
  ],
  StatesInOrder: [
    { servers: { s1: { state: 'Candidate' } } },
    { servers: { s1: { state: 'Candidate', currentTerm: 3 } } },
    { servers: { s1: { state: 'Follower' } } },
    { servers: { s3: { state: 'Leader' } } },
  ],
  VotersHaveCaughtUp: [],
  TransferStopsRequests: [],
  TransferIsToEqual: [],
  NoReadIsLost: [],
};

describe('the invariants (Figure 3, thesis 6.4 and 9.6)', () => {
  it('all invariants hold after a correct run', () => {
    for (const [name, holds] of Object.entries(invariants))
      expect([name, holds(c, changed({}))]).toEqual([name, true]);
  });

  it.each(Object.entries(wrong))(
    'each Raft invariant detects example states that were deliberately broken (%s)',
    (name, states) => {
      for (const changes of states)
        expect([changes, invariants[name]?.(c, changed(changes))]).toEqual([changes, false]);
    },
  );

  it('every invariant has a test with a violating state', () => {
    expect(Object.keys(wrong)).toEqual(Object.keys(invariants));
  });
});

describe('Figures 2 and 3, thesis 9.6: the properties of steps', () => {
  const asking = { ...c, preVote: true };

  it('all step properties hold for a step that changes nothing', () => {
    for (const [name, holds] of Object.entries(stepProperties))
      expect([name, holds(asking, one, one)]).toEqual([name, true]);
  });

  it.each(Object.entries(wrongSteps).filter(([, steps]) => steps.length > 0))(
    'each Raft action property detects example steps that were deliberately broken (%s)',
    (name, steps) => {
      for (const changes of steps)
        expect([changes, stepProperties[name]?.(asking, one, changed(changes))]).toEqual([
          changes,
          false,
        ]);
    },
  );

  it('the property that a server needs a majority of pre-votes to raise its term is not enforced when PreVote is off (section 5.2)', () => {
    expect(
      stepProperties.TermNeedsMajority?.(c, one, changed({ servers: { s3: { currentTerm: 5 } } })),
    ).toBe(true);
  });

  it('the property TransferStopsRequests fails if a leader’s log changes during a leadership transfer', () => {
    const before = changed({ servers: { s1: { transferee: 's2' } } });
    const log = entries(4);
    const holds = (s1: Partial<RaftState>) =>
      stepProperties.TransferStopsRequests?.(c, before, changed({ servers: { s1 } }));
    expect([holds({ transferee: 's2', log }), holds({ log }), holds({ transferee: 's2' })]).toEqual(
      [false, true, true],
    );
  });

  it('the property TransferIsToEqual fails if TimeoutNow goes to a non-voter or to a server that lacks an entry', () => {
    const after = changed({
      network: [...one.network, { type: 'TimeoutNowRequest', to: 's2', term: 2, leaderId: 's1' }],
    });
    const from = (before: Changes) => stepProperties.TransferIsToEqual?.(c, changed(before), after);
    const alone = [...items(one.processes.s1?.log ?? []), members(2, ['s1'])];
    expect(from({})).toBe(true);
    expect(from({ servers: { s2: { log: [noop(1)] } } })).toBe(false);
    expect(from({ servers: { s1: { log: alone }, s2: { log: alone } } })).toBe(false);
    expect(from({ servers: { s2: { log: [noop(1)], currentTerm: 3 } } })).toBe(true);
  });

  it("an action property fails if a leader lowers a follower's nextIndex although that follower has not rejected the current AppendEntries", () => {
    const refusal = {
      type: 'AppendEntriesResponse',
      to: 's1',
      term: 2,
      from: 's3',
      success: false,
      matchIndex: 0,
      round: 0,
    } as const;
    const next = one.processes.s1?.nextIndex.s3 ?? 0;
    const back = { servers: { s1: { nextIndex: { ...one.processes.s1?.nextIndex, s3: 1 } } } };
    const holds = (m: RaftMessage): boolean | undefined => {
      const network = [...one.network, m];
      return stepProperties.NextIndexBackOnRefusal?.(
        c,
        changed({ network }),
        changed({ ...back, network }),
      );
    };
    expect(holds({ ...refusal, prevLogIndex: next - 1 })).toBe(true);
    expect(holds({ ...refusal, prevLogIndex: next })).toBe(false);
    expect(holds({ ...refusal, prevLogIndex: next - 1, from: 's2' })).toBe(false);
    expect(holds({ ...refusal, prevLogIndex: next - 1, term: 1 })).toBe(false);
  });

  it('the property that restricts role changes allows a removed or restarted leader to become a follower', () => {
    const left = { entry: members(2, ['s2', 's3']), term: 2 };
    const history = { committed: [...known, left] };
    const down = { servers: { s1: { state: 'Follower' } }, history } as const;
    expect(stepProperties.StatesInOrder?.(c, changed({ history }), changed(down))).toBe(true);
    const { c: same, state } = story();
    const play = story();
    play.act({ type: 'Restart', i: 's1' });
    expect(stepProperties.StatesInOrder?.(same, state, play.state)).toBe(true);
  });

  it('the property VotersHaveCaughtUp fails if a learner is promoted while it lacks committed entries', () => {
    const learning = { voters: ['s1', 's2'], learners: ['s3'] };
    const log = items(one.processes.s1?.log ?? []);
    const from = (s3: Partial<RaftState>) => {
      const s1 = { snapshot: snapshot(0, 0, { config: learning }) };
      const before = changed({ servers: { s1, s3 } });
      return stepProperties.VotersHaveCaughtUp?.(
        c,
        before,
        changed({ servers: { s1: { ...s1, log: [...log, members(2, three)] }, s3 } }),
      );
    };
    expect([from({ log }), from({ log: log.slice(0, 2) }), from({ log: log.slice(0, 1) })]).toEqual(
      [true, true, false],
    );
  });

  it('the property NoReadIsLost fails if a leader drops a waiting read without answering it', () => {
    const before = changed({ servers: { s1: { reading: waiting } } });
    const holds = (changes: Changes) => stepProperties.NoReadIsLost?.(c, before, changed(changes));
    const begun = { ...waiting, queue: [], batch: waiting.queue };
    expect(holds({})).toBe(false);
    expect(holds({ servers: { s1: { reading: begun } } })).toBe(true);
    expect(holds({ servers: { s1: { state: 'Follower' } } })).toBe(true);
    expect(holds({ network: [answer(1)] })).toBe(true);
  });

  it('every step property has a test with a step that violates it', () => {
    expect(Object.keys(wrongSteps)).toEqual(Object.keys(stepProperties));
  });
});

it('all invariants hold after a leader commits and applies a long log of 67 entries (Figure 3)', () => {
  const base = cast(['s1']);
  const p = new Play({ ...base, bounds: { ...base.bounds, maxIndex: 100 } });
  p.elect('s1');
  for (let n = 0; n < 66; n++) p.act({ type: 'ClientRequest', i: 's1', v: 'v1' });
  p.act({ type: 'AdvanceCommitIndex', i: 's1' });
  for (let n = 0; n < 67; n++) p.act({ type: 'Apply', i: 's1' });
  expect(p.state.processes.s1?.machine.length).toBe(66);
  expect(Object.entries(invariants).filter(([, holds]) => !holds(p.c, p.state))).toEqual([]);
  p.act({ type: 'Restart', i: 's1' });
});
