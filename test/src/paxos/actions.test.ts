/** Tests each action against "Paxos Made Simple" (Lamport, 2001). */
import { describe, expect, it } from 'vitest';
import {
  type AcceptorState,
  actions,
  type Msg1b,
  majorities,
  msg1a,
  msg1b,
  msg2a,
  msg2b,
  type ProposerState,
} from '../../../src/paxos/index.ts';
import { deepFreeze } from '../freeze.ts';

const {
  Learn,
  Phase1a,
  Phase1b,
  Phase2a,
  Phase2b,
  ReceivePromise,
  RestartAcceptor,
  RestartLearner,
  RestartProposer,
} = actions;

const c = deepFreeze({
  quorums: majorities(['a1', 'a2', 'a3']),
  owner: { 1: 'p1', 2: 'p2', 3: 'p1' },
  input: { p1: ['v1'], p2: ['v2'] },
});

const fresh: AcceptorState = deepFreeze({
  role: 'acceptor',
  maxBal: -1,
  maxVBal: -1,
  maxVal: undefined,
});
const voted: AcceptorState = deepFreeze({ role: 'acceptor', maxBal: 2, maxVBal: 1, maxVal: 'v1' });
const idle: ProposerState = deepFreeze({ role: 'proposer', bal: 1, phase: 'idle', promises: [] });
const unaware = deepFreeze({ role: 'learner' as const, learned: undefined });

/** A proposer that prepares a ballot and holds these promises. */
function preparing(bal: number, ...promises: readonly Msg1b[]): ProposerState {
  return deepFreeze({ role: 'proposer', bal, phase: 'prepare', promises });
}

describe('Phase1a (2.2, phase 1(a); 2.5, disjoint numbers)', () => {
  it('a proposer that starts a higher ballot sends a prepare request and discards old promises', () => {
    const before = preparing(1, msg1b('a1', 1, -1, undefined));
    expect(Phase1a(c, 'p1', before, 3)).toEqual({
      state: { ...idle, bal: 3, phase: 'prepare' },
      send: [msg1a(3)],
    });
  });

  it('a proposer cannot use another proposer’s ballot', () => {
    expect(Phase1a(c, 'p1', idle, 2)).toBeUndefined();
  });

  it('a proposer cannot reuse a ballot', () => {
    expect(Phase1a(c, 'p1', idle, 1)).toBeUndefined();
  });

  it('a proposer cannot use a ballot that has no owner', () => {
    expect(Phase1a(c, 'p1', idle, 4)).toBeUndefined();
  });
});

describe('Phase1b (2.2, phase 1(b))', () => {
  it('an acceptor promises a higher ballot and reports its last accepted value', () => {
    expect(Phase1b('a1', fresh, msg1a(1))).toEqual({
      state: { ...fresh, maxBal: 1 },
      send: [msg1b('a1', 1, -1, undefined)],
    });
    expect(Phase1b('a1', voted, msg1a(3))).toEqual({
      state: { ...voted, maxBal: 3 },
      send: [msg1b('a1', 3, 1, 'v1')],
    });
  });

  it('an acceptor ignores a prepare request at or below its highest ballot', () => {
    expect(Phase1b('a1', voted, msg1a(2))).toBeUndefined();
    expect(Phase1b('a1', voted, msg1a(1))).toBeUndefined();
  });
});

describe('ReceivePromise (2.2, between the phases)', () => {
  it('a proposer collects promises for the ballot that it is preparing', () => {
    const m = msg1b('a1', 3, -1, undefined);
    expect(ReceivePromise(c, preparing(3), m)).toEqual({ state: preparing(3, m), send: [] });
  });

  it('a duplicate promise changes nothing', () => {
    const m = msg1b('a1', 3, -1, undefined);
    const s = preparing(3, m);
    expect(ReceivePromise(c, s, msg1b('a1', 3, -1, undefined))?.state).toBe(s);
  });

  it('promises are stored in sorted order, whatever their order of arrival', () => {
    const m = msg1b('a1', 3, -1, undefined);
    const n = msg1b('a2', 3, -1, undefined);
    expect(ReceivePromise(c, preparing(3, n), m)?.state).toEqual(preparing(3, m, n));
  });

  it('a proposer ignores a promise for another ballot', () => {
    expect(ReceivePromise(c, preparing(3), msg1b('a1', 1, -1, undefined))).toBeUndefined();
  });

  it('a proposer ignores promises outside phase 1, or once it has a quorum', () => {
    expect(ReceivePromise(c, idle, msg1b('a1', 1, -1, undefined))).toBeUndefined();
    const s = preparing(3, msg1b('a1', 3, -1, undefined), msg1b('a2', 3, -1, undefined));
    expect(ReceivePromise(c, s, msg1b('a3', 3, -1, undefined))).toBeUndefined();
  });
});

describe('Phase2a (2.2, phase 2(a))', () => {
  it('a proposer cannot propose without promises from a quorum', () => {
    expect(Phase2a(c, 'p1', preparing(3, msg1b('a1', 3, -1, undefined)), 'v1')).toBeUndefined();
  });

  it('a proposer proposes its own value if no promise reports an accepted value', () => {
    const s = preparing(3, msg1b('a1', 3, -1, undefined), msg1b('a2', 3, -1, undefined));
    expect(Phase2a(c, 'p1', s, 'v1')).toEqual({
      state: { ...idle, bal: 3 },
      send: [msg2a(3, 'v1')],
    });
    expect(Phase2a(c, 'p1', s, 'v2')).toBeUndefined();
  });

  it('a proposer must adopt the value of the highest-numbered proposal reported', () => {
    const s = preparing(3, msg1b('a1', 3, 1, 'v1'), msg1b('a2', 3, 2, 'v2'));
    expect(Phase2a(c, 'p1', s, 'v2')?.send).toEqual([msg2a(3, 'v2')]);
    expect(Phase2a(c, 'p1', s, 'v1')).toBeUndefined();
  });

  it('a proposer must adopt a reported value even if only one promise reports it', () => {
    const s = preparing(3, msg1b('a1', 3, 1, 'v2'), msg1b('a2', 3, -1, undefined));
    expect(Phase2a(c, 'p1', s, 'v2')?.send).toEqual([msg2a(3, 'v2')]);
    expect(Phase2a(c, 'p1', s, 'v1')).toBeUndefined();
  });

  it('a proposer cannot propose twice in one ballot', () => {
    expect(Phase2a(c, 'p1', idle, 'v1')).toBeUndefined();
  });
});

describe('Phase2b (2.2, phase 2(b))', () => {
  it('an acceptor that accepts a proposal also raises its highest ballot', () => {
    const state = { role: 'acceptor', maxBal: 3, maxVBal: 3, maxVal: 'v2' };
    expect(Phase2b('a1', voted, msg2a(3, 'v2'))).toEqual({ state, send: [msg2b('a1', 3, 'v2')] });
  });

  it('an acceptor accepts a proposal in the ballot that it promised', () => {
    expect(Phase2b('a1', voted, msg2a(2, 'v2'))?.send).toEqual([msg2b('a1', 2, 'v2')]);
  });

  it('an acceptor refuses a proposal below the ballot that it promised', () => {
    expect(Phase2b('a1', voted, msg2a(1, 'v1'))).toBeUndefined();
  });
});

describe('Learn (2.3)', () => {
  it('a learner learns a value that a quorum accepted in one ballot', () => {
    const heard = deepFreeze([msg2b('a1', 1, 'v1'), msg2b('a3', 1, 'v1')]);
    expect(Learn(c, unaware, heard, 1, 'v1')).toEqual({
      state: { role: 'learner', learned: 'v1' },
      send: [],
    });
  });

  it('a learner does not combine votes for the same value from different ballots', () => {
    const heard = deepFreeze([msg2b('a1', 1, 'v1'), msg2b('a2', 3, 'v1')]);
    for (const b of [1, 3]) expect(Learn(c, unaware, heard, b, 'v1')).toBeUndefined();
  });

  it('a learner counts duplicate votes from one acceptor once', () => {
    const heard = deepFreeze([msg2b('a1', 1, 'v1'), msg2b('a1', 1, 'v1')]);
    expect(Learn(c, unaware, heard, 1, 'v1')).toBeUndefined();
  });

  it('a learner counts only "accepted" (phase 2b) messages as votes', () => {
    const heard = deepFreeze([
      msg2b('a1', 1, 'v1'),
      msg1b('a2', 1, 1, 'v1'),
      msg2a(1, 'v1'),
      msg1a(1),
    ]);
    expect(Learn(c, unaware, heard, 1, 'v1')).toBeUndefined();
  });
});

describe('restarts (2.5, stable storage)', () => {
  it('a restarted proposer keeps its ballot and becomes idle', () => {
    expect(RestartProposer({ role: 'proposer', bal: 3 })).toEqual({ ...idle, bal: 3 });
  });

  it('a restarted acceptor keeps its whole state', () => {
    expect(RestartAcceptor(voted)).toEqual(voted);
  });

  it('a restarted learner forgets the learned value', () => {
    expect(RestartLearner()).toEqual(unaware);
  });
});

it('an acceptor that is listed twice is no majority of two', () => {
  expect(majorities(['a1', 'a1', 'a2'])).toEqual([['a1', 'a2']]);
});
