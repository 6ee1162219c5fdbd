/**
 * Tests membership changes in a running server. `conform` compares them with the specification.
 */
import { describe, expect, it } from 'vitest';
import {
  actions,
  decodeDurable,
  type MembershipRequest,
  type MultiPaxosConfig,
  type MultiPaxosState,
  membersAfter,
  Owner,
  PlaceOf,
  protocol,
  step,
} from '../../../src/multi-paxos/index.ts';

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const FIRST = NAMES.slice(0, 3);
const config: MultiPaxosConfig = { replicas: NAMES, order: FIRST, voters: FIRST, alpha: 4 };
const start = protocol.init(config, 'n1');

/**
 * A leader to which all servers, except those in `absent`, have reported that they are up to date.
 */
function leader(c: MultiPaxosConfig = config, absent: readonly string[] = []): MultiPaxosState {
  const prepared = step(c, 'n1', start, { type: 'ElectionTimeout' }).state;
  const { maxBal: bal } = prepared;
  const promised = FIRST.slice(1).reduce(
    (s, from) =>
      step(c, 'n1', s, {
        type: 'Receive',
        m: { type: '1b', to: 'n1', from, bal, first: 1, votes: [] },
      }).state,
    prepared,
  );
  return NAMES.slice(1)
    .filter((name) => !absent.includes(name))
    .reduce((s, from) => {
      const m = { type: 'HeartbeatReply', to: 'n1', from, bal, round: 0, missing: 0 } as const;
      return step(c, 'n1', s, { type: 'Receive', m }).state;
    }, promised);
}

/** The leader's state after the initial voters have accepted a slot. */
function accepted(s: MultiPaxosState, slot: number): MultiPaxosState {
  return FIRST.slice(1).reduce((state, from) => {
    const m = { type: '2b', to: 'n1', from, bal: s.maxBal, slot } as const;
    return step(config, 'n1', state, { type: 'Receive', m }).state;
  }, s);
}

function changedBy(s: MultiPaxosState, change: MembershipRequest): MultiPaxosState {
  return accepted(step(config, 'n1', s, change).state, s.commit + 1);
}

describe('ballots', () => {
  it('each ballot belongs to exactly one server, including servers that joined later', () => {
    const owners = new Map<number, string>();
    for (const i of NAMES) {
      let s = start;
      for (const seen of [0, 7, 2 ** 30 - 2, 2 ** 30, 2 ** 30 + 1000, 2 ** 40]) {
        s =
          actions.Phase1a(config, i, { ...s, phase: 'idle', maxBal: Math.max(s.maxBal, seen) })
            ?.state ?? s;
        expect(s.maxBal).toBeGreaterThan(seen);
        expect([Owner(config, s.maxBal), owners.get(s.maxBal) ?? i]).toEqual([i, i]);
        owners.set(s.maxBal, i);
      }
    }
    expect(owners.size).toBe(30);
  });

  it('a leader refuses to add a server that would use the same ballot numbers as another server', () => {
    const place = PlaceOf(config, 'n4');
    const double =
      Array.from({ length: 1000 }, (_, n) => `m${n}`).find(
        (name) => PlaceOf(config, name) === place,
      ) ?? '';
    const c = { ...config, replicas: [double, ...NAMES] };
    expect(membersAfter(c, 'n1', leader(), { type: 'AddLearner', j: double })).toBe(
      `${double} would have the same ballots as n4: give it another name`,
    );
  });
});

describe('a leader', () => {
  it('a leader promotes a learner only after the learner has caught up', () => {
    const added = changedBy(leader(config, ['n4']), { type: 'AddLearner', j: 'n4' });
    const learning = [2, 3, 4].reduce(accepted, added);
    expect(membersAfter(config, 'n1', learning, { type: 'AddServer', j: 'n4' })).toBe(
      'n4 has not caught up',
    );
    const m = {
      type: 'HeartbeatReply',
      to: 'n1',
      from: 'n4',
      bal: learning.maxBal,
      round: 0,
      missing: 0,
    } as const;
    const told = step(config, 'n1', learning, { type: 'Receive', m }).state;
    expect(membersAfter(config, 'n1', told, { type: 'AddServer', j: 'n4' })).toEqual({
      voters: NAMES.slice(0, 4),
      learners: [],
    });
  });

  it('a leader starts a new ballot when the voters change', () => {
    const s = leader();
    const next = changedBy(s, { type: 'RemoveServer', j: 'n3' });
    expect([next.phase, next.commit, next.maxBal]).toEqual(['prepare', 1, s.maxBal + 3]);
    expect(
      membersAfter(
        config,
        'n1',
        { ...next, phase: 'lead', best: [] },
        { type: 'AddLearner', j: 'n4' },
      ),
    ).toBe('the previous change is not in force yet');
  });

  it('a leader refuses to reduce the voters below the size of the accept quorum', () => {
    const c = { ...config, acceptSize: 3 };
    expect(membersAfter(c, 'n1', leader(), { type: 'RemoveServer', j: 'n3' })).toBe(
      '3 members have to accept a command',
    );
  });
});

describe('a server', () => {
  it('a learner, or a server that has not joined yet, does not start a ballot', () => {
    const learning = {
      ...changedBy(leader(), { type: 'AddLearner', j: 'n4' }),
      phase: 'idle',
    } as const;
    const stands = (i: string, s: MultiPaxosState): boolean =>
      step(config, i, s, { type: 'ElectionTimeout' }).taken.length > 0;
    expect([
      stands('n2', start),
      stands('n4', start),
      stands('n4', learning),
      stands('n5', learning),
    ]).toEqual([true, false, false, true]);
  });

  it('a server ignores a prepare request from a non-member, unless the sender has committed more slots than it has', () => {
    const learning = {
      ...changedBy(leader(), { type: 'AddLearner', j: 'n4' }),
      phase: 'idle',
    } as const;
    const bal = actions.Phase1a(config, 'n5', learning)?.state.maxBal ?? 0;
    const promises = (first: number): boolean =>
      step(config, 'n1', learning, { type: 'Receive', m: { type: '1a', to: 'n1', bal, first } })
        .taken.length > 0;
    expect([promises(learning.commit + 1), promises(learning.commit + 2)]).toEqual([false, true]);
  });

  it('a learner that has rejected a lower ballot runs at its timeout, unless it hears a leader first', () => {
    const learning = {
      ...changedBy(leader(), { type: 'AddLearner', j: 'n4' }),
      phase: 'idle',
      maxBal: 100,
    } as const;
    const hear = (s: MultiPaxosState, bal: number): MultiPaxosState =>
      step(config, 'n4', s, {
        type: 'Receive',
        m: { type: 'Heartbeat', to: 'n4', bal, commit: 0, round: 0 },
      }).state;
    const timeOut = (s: MultiPaxosState): MultiPaxosState =>
      step(config, 'n4', s, { type: 'ElectionTimeout' }).state;
    const rejected = hear(learning, 98);
    expect([rejected, timeOut(rejected), timeOut(hear(rejected, 100))].map((s) => s.phase)).toEqual(
      ['idle', 'prepare', 'idle'],
    );
  });

  it('durable state with a valid membership is decoded, and an invalid membership is rejected', () => {
    const who = { voters: ['n1', 'n4'], learners: ['n5'] };
    const votes = [{ bal: 1, val: { type: 'value', value: '', members: who } }];
    const stored = {
      maxBal: 1,
      votes,
      commit: 3,
      snapshot: { slot: 2, machine: [], members: who },
    };
    expect(decodeDurable(stored)).toEqual(stored);
    for (const wrong of [
      { voters: [], learners: [] },
      { voters: ['n1'], learners: ['n1'] },
      { voters: ['n2', 'n1'], learners: [] },
    ])
      expect(
        decodeDurable({ ...stored, snapshot: { ...stored.snapshot, members: wrong } }),
      ).toBeUndefined();
  });
});

it('an idle server does not become leader without running phase 1, even if misconfigured quorum sizes would require no promises', () => {
  const c: MultiPaxosConfig = { ...config, acceptSize: FIRST.length + 1 };
  expect(step(c, 'n4', protocol.init(c, 'n4'), { type: 'HeartbeatTimeout' }).state.phase).toBe(
    'idle',
  );
});
