/**
 * Tests each property against a state or step that violates it, because a property that cannot fail
 * checks nothing.
 */
import { describe, expect, it } from 'vitest';
import {
  type Cast,
  type Entry,
  invariants,
  type MultiPaxosHistory,
  type MultiPaxosMessage,
  type MultiPaxosState,
  type ObservedMultiPaxos,
  stepProperties,
} from '../../../src/multi-paxos/index.ts';
import { deepFreeze } from '../freeze.ts';
import { config, Play, replica } from './models.ts';

const { c, state: first } = story();
const one = deepFreeze(first);

/**
 * r1 led ballot 1 and committed x, which r2 knows; r2 leads ballot 2 with a promise of r1. Nothing
 * has reached r3.
 */
function story(): Play {
  const p = new Play(config({ bounds: { ...config().bounds, crashable: ['r1'] } }));
  p.elect('r1', 'r2');
  p.propose('r1', 'x', 'r2');
  p.act({ type: 'Commit', i: 'r1' });
  p.exchange(p.act({ type: 'Heartbeat', i: 'r1' }), 'r2');
  p.elect('r2', 'r1');
  return p;
}

/** A test's changes to that state. */
interface Changes {
  readonly replicas?: Readonly<Record<string, Partial<MultiPaxosState>>>;
  readonly history?: Partial<MultiPaxosHistory>;
  readonly network?: readonly MultiPaxosMessage[];
}

function changed({ replicas = {}, history = {}, network = [] }: Changes): ObservedMultiPaxos {
  const processes = Object.fromEntries(
    c.replicas.map((i) => [i, { ...replica(one, i), ...replicas[i] }]),
  );
  return {
    processes,
    network: [...one.network, ...network],
    history: { ...one.history, ...history },
  };
}

/** The invariants that a state violates. */
function violated(changes: Changes): readonly string[] {
  const s = changed(changes);
  return Object.entries(invariants).flatMap(([name, holds]) => (holds(c, s) ? [] : [name]));
}

const x: Entry = { type: 'value', value: 'x' };
const y: Entry = { type: 'value', value: 'y' };
const vote = (acc: string, bal: number, val: Entry): Cast => ({ acc, slot: 1, bal, val });
const withVotes = (...more: readonly Cast[]): Partial<MultiPaxosHistory> => ({
  cast: [...one.history.cast, ...more],
});

describe('each invariant', () => {
  it('all invariants hold after a correct run', () => {
    expect(violated({})).toEqual([]);
  });

  it("the type invariant TypeOK fails if a ballot or commit index exceeds the model's bounds", () => {
    expect(violated({ replicas: { r3: { maxBal: 13 } } })).toEqual(['TypeOK']);
    expect(violated({ replicas: { r2: { acks: [[]] } } })).toEqual(['TypeOK']);
    expect(
      violated({ network: [{ type: 'Heartbeat', to: 'r3', bal: 2, commit: 7, round: 0 }] }),
    ).toEqual(['TypeOK']);
    expect(violated({ history: { asked: { q1: -1, q2: 7 } } })).toEqual(['TypeOK']);
  });

  it('Agreement fails if a second value is chosen in another ballot', () => {
    expect(violated({ history: withVotes(vote('r3', 3, y), vote('r1', 3, y)) })).toContain(
      'Agreement',
    );
    expect(violated({ history: withVotes(vote('r3', 3, y), vote('r1', 4, y)) })).not.toContain(
      'Agreement',
    );
  });

  it('Nontriviality fails for a value that no client requested', () => {
    const input = { r1: ['y'], r2: [], r3: [] };
    const narrow = { ...c, bounds: { ...c.bounds, input } };
    const failing = Object.entries(invariants).filter(([, holds]) => !holds(narrow, one));
    expect(failing.map(([name]) => name)).toEqual(['Nontriviality']);
  });

  it('the property OneValuePerBallot fails if one ballot proposes two values for the same slot', () => {
    expect(violated({ network: [{ type: '2a', to: 'r3', bal: 1, slot: 1, val: y }] })).toEqual([
      'OneValuePerBallot',
    ]);
    expect(violated({ network: [{ type: '2a', to: 'r3', bal: 1, slot: 2, val: y }] })).toEqual([]);
  });

  it('the property AcceptedWasProposed fails for a vote without a matching proposal', () => {
    const votes = [{ bal: 2, val: x }];
    expect(
      violated({ replicas: { r3: { maxBal: 2, votes } }, history: withVotes(vote('r3', 2, x)) }),
    ).toEqual(['AcceptedWasProposed']);
  });

  it('the property VotedBelowSeen fails for a vote above the server’s highest ballot', () => {
    expect(violated({ replicas: { r1: { maxBal: 0 } } })).toEqual(['VotedBelowSeen']);
  });

  it('the property LastVoteRemembered fails if a server forgets a vote or stores a vote that it never cast', () => {
    expect(violated({ replicas: { r3: { maxBal: 1, votes: [{ bal: 1, val: x }] } } })).toEqual([
      'LastVoteRemembered',
    ]);
    expect(violated({ replicas: { r1: { votes: [], commit: 0 } } })).toContain(
      'LastVoteRemembered',
    );
  });

  it('the property PromisesKept fails for a vote below a promised ballot, even in a new slot', () => {
    const late: Cast = { acc: 'r1', slot: 2, bal: 1, val: y };
    expect(violated({ history: withVotes(late) })).toContain('PromisesKept');
    expect(violated({ history: withVotes({ ...late, bal: 2 }) })).not.toContain('PromisesKept');
  });

  it('LearnedIsChosen and LogsAgree fail if a server commits a value that was not chosen', () => {
    const wrong = { maxBal: 1, votes: [{ bal: 1, val: y }], commit: 1 };
    expect(violated({ replicas: { r3: wrong } })).toEqual([
      'LastVoteRemembered',
      'LearnedIsChosen',
      'LogsAgree',
    ]);
  });

  it('the property CommittedIsDurable fails if a majority lacks a committed value', () => {
    expect(violated({ replicas: { r1: { votes: [], commit: 0 } } })).toContain(
      'CommittedIsDurable',
    );
  });

  it('the property ReadsAreLinearizable fails if a read returns a stale or uncommitted index', () => {
    const answer = (index: number): Changes => ({
      network: [{ type: 'ReadResponse', bal: 0, read: 'q1', index }],
      history: { asked: { q1: 1, q2: -1 } },
    });
    expect(violated(answer(0))).toEqual(['ReadsAreLinearizable']);
    expect(violated(answer(2))).toEqual(['ReadsAreLinearizable']);
    expect(violated(answer(1))).toEqual([]);
  });

  it('the invariant PhaseHasItsOwn fails if a leader still stores phase 1 promises or a non-leader queues a read', () => {
    expect(violated({ replicas: { r2: { promised: ['r2'] } } })).toEqual(['PhaseHasItsOwn']);
    const reading = { queue: [{ read: 'q1', index: 0 }], batch: [], round: 0, acks: [] };
    expect(violated({ replicas: { r3: { reading } } })).toEqual(['PhaseHasItsOwn']);
  });

  it('the property CountedHaveAnswered fails if a server counts a reply that was never sent', () => {
    const { reading } = replica(one, 'r2');
    expect(violated({ replicas: { r3: { phase: 'prepare', promised: ['r1'] } } })).toEqual([
      'CountedHaveAnswered',
    ]);
    expect(violated({ replicas: { r2: { acks: [['r3']] } } })).toEqual([
      'TypeOK',
      'CountedHaveAnswered',
    ]);
    expect(violated({ replicas: { r2: { reading: { ...reading, acks: ['r3'] } } } })).toEqual([
      'CountedHaveAnswered',
    ]);
  });

  it('the property NobodyAnswersItself fails if a server sends a reply to itself', () => {
    expect(violated({ network: [{ type: '2b', to: 'r2', from: 'r2', bal: 2, slot: 1 }] })).toEqual([
      'NobodyAnswersItself',
    ]);
  });
});

describe('each property of a step', () => {
  const breaks = (name: string, changes: Changes): boolean =>
    stepProperties[name]?.(c, one, changed(changes)) === false;

  it('the property MonotonicMaxBal fails if a server’s ballot decreases', () => {
    expect(breaks('MonotonicMaxBal', { replicas: { r1: { maxBal: 1 } } })).toBe(true);
    expect(breaks('MonotonicMaxBal', {})).toBe(false);
  });

  it('the property MonotonicCommit fails if the commit index decreases, even in a crash', () => {
    const crashed = { promised: [], best: [], acks: [], phase: 'idle' } as const;
    expect(breaks('MonotonicCommit', { replicas: { r1: crashed } })).toBe(false);
    expect(breaks('MonotonicCommit', { replicas: { r1: { ...crashed, commit: 0 } } })).toBe(true);
  });

  it('the property LeaderKeepsBallot fails if a leader goes back to the prepare phase', () => {
    expect(breaks('LeaderKeepsBallot', { replicas: { r2: { phase: 'prepare' } } })).toBe(true);
    expect(breaks('LeaderKeepsBallot', { replicas: { r2: { phase: 'idle' } } })).toBe(false);
  });

  it('the property OnlyLeadersPropose fails if a server sends an accept request while it is not the leader', () => {
    const again: MultiPaxosMessage = { type: '2a', to: 'r3', bal: 2, slot: 1, val: y };
    expect(breaks('OnlyLeadersPropose', { network: [again] })).toBe(false);
    expect(
      breaks('OnlyLeadersPropose', { network: [again], replicas: { r2: { phase: 'idle' } } }),
    ).toBe(true);
  });

  it('the property NoReadIsLost fails if a leader drops a waiting read without answering it', () => {
    const reading = { queue: [{ read: 'q1', index: 1 }], batch: [], round: 0, acks: [] };
    const waiting = changed({ replicas: { r2: { reading } } });
    const isLost = (changes: Changes): boolean =>
      stepProperties.NoReadIsLost?.(c, waiting, changed(changes)) === false;
    expect(isLost({})).toBe(true);
    expect(isLost({ replicas: { r2: { phase: 'idle' } } })).toBe(false);
    expect(isLost({ network: [{ type: 'ReadResponse', bal: 0, read: 'q1', index: 1 }] })).toBe(
      false,
    );
    expect(
      isLost({ replicas: { r2: { reading: { ...reading, queue: [], batch: reading.queue } } } }),
    ).toBe(false);
  });
});
