/** Tests each election action, both enabled and disabled. */
import { describe, expect, it } from 'vitest';
import { actions, type PullRaftConfig } from '../../../src/pull-raft/index.ts';
import {
  c,
  candidate,
  dryRunCandidate,
  entries,
  position,
  positions,
  primary,
  reading,
  requestVote,
  secondary,
  vote,
} from './make.ts';

const {
  BecomeCandidate,
  BecomePrimary,
  HandleRequestVoteRequest,
  HandleRequestVoteResponse,
  Timeout,
  UpdateTerm,
} = actions;

const without: PullRaftConfig = { ...c, dryRun: false };
/** s3 replicates and reports, and does not vote. */
const twoVote: PullRaftConfig = { ...c, voters: ['s1', 's2'] };

describe('Timeout (the paper, dry run, and thesis 9.6)', () => {
  const s = secondary({
    currentTerm: 2,
    votedFor: 's2',
    log: entries(1, 2),
    syncSource: 's2',
    cursor: 0,
    commitPoint: position(1, 1),
  });

  it('an election timeout starts a dry run (pre-vote) without changing the term, vote or sync source', () => {
    const ask = {
      type: 'RequestVoteRequest',
      from: 's1',
      term: 2,
      dryRun: true,
      position: position(2, 2),
    };
    expect(Timeout(c, 's1', s)).toEqual({
      state: { ...s, state: 'DryRunCandidate', votesGranted: ['s1'] },
      send: [
        { ...ask, to: 's2' },
        { ...ask, to: 's3' },
      ],
    });
  });

  it('a timeout during a dry run (pre-vote) discards the collected votes and changes nothing else', () => {
    expect(Timeout(c, 's1', dryRunCandidate(2, { votesGranted: ['s1', 's2'] }))?.state).toEqual(
      dryRunCandidate(2),
    );
    const t = dryRunCandidate(2);
    expect(Timeout(c, 's1', t)?.state).toBe(t);
  });

  it('a candidate that times out starts another dry run (pre-vote) instead of raising its term', () => {
    const t = candidate(2, { votesGranted: ['s1', 's2'] });
    expect(Timeout(c, 's1', t)?.state).toEqual({
      ...t,
      state: 'DryRunCandidate',
      votesGranted: ['s1'],
    });
  });

  it('a primary ignores election timeouts, whether or not it has written an entry in its term', () => {
    for (const t of [primary(2), primary(2, { log: entries(2) })]) {
      expect(Timeout(c, 's1', t)).toBeUndefined();
      expect(Timeout(without, 's1', t)).toBeUndefined();
    }
  });

  it('a server requests votes only from voters, and a non-voter never starts an election', () => {
    expect(Timeout(twoVote, 's1', secondary())?.send.map((m) => m.to)).toEqual(['s2']);
    expect(Timeout(twoVote, 's3', secondary())).toBeUndefined();
    expect(Timeout({ ...twoVote, dryRun: false }, 's3', secondary())).toBeUndefined();
  });
});

describe('Timeout without the dry run (Raft section 5.2, leader election)', () => {
  it('with dry runs (pre-votes) off, a server that times out raises its term, votes for itself and requests votes', () => {
    const s = secondary({
      currentTerm: 2,
      votedFor: 's2',
      log: entries(1, 2),
      syncSource: 's3',
      cursor: 1,
    });
    const ask = {
      type: 'RequestVoteRequest',
      from: 's1',
      term: 3,
      dryRun: false,
      position: position(2, 2),
    };
    expect(Timeout(without, 's1', s)).toEqual({
      state: { ...s, currentTerm: 3, votedFor: 's1', state: 'Candidate', votesGranted: ['s1'] },
      send: [
        { ...ask, to: 's2' },
        { ...ask, to: 's3' },
      ],
    });
  });

  it('with dry runs (pre-votes) off, a candidate that times out starts an election in the next term', () => {
    expect(Timeout(without, 's1', candidate(2, { votesGranted: ['s1', 's2'] }))?.state).toEqual(
      candidate(3),
    );
  });
});

describe('BecomeCandidate (the paper, dry run, and thesis 9.6)', () => {
  it('a server that wins the dry run (pre-vote) becomes a candidate in the next term and requests votes', () => {
    const s = dryRunCandidate(2, {
      votedFor: 's3',
      votesGranted: ['s1', 's2'],
      log: entries(2),
      syncSource: 's2',
    });
    const result = BecomeCandidate(c, 's1', s);
    expect(result?.state).toEqual(candidate(3, { log: s.log, syncSource: 's2' }));
    expect(result?.send).toMatchObject([
      { to: 's2', term: 3, dryRun: false, position: position(2, 1) },
      { to: 's3', term: 3, dryRun: false, position: position(2, 1) },
    ]);
  });

  it('a server becomes a candidate only with pre-votes from a majority of the voters', () => {
    expect(BecomeCandidate(c, 's1', dryRunCandidate(2))).toBeUndefined();
    expect(
      BecomeCandidate(twoVote, 's1', dryRunCandidate(2, { votesGranted: ['s1', 's3'] })),
    ).toBeUndefined();
    expect(
      BecomeCandidate(twoVote, 's1', dryRunCandidate(2, { votesGranted: ['s1', 's2'] })),
    ).toBeDefined();
  });

  it('a server cannot take the BecomeCandidate action unless it is in a dry run (pre-vote)', () => {
    const votesGranted = ['s1', 's2', 's3'];
    for (const s of [
      secondary({ votesGranted }),
      candidate(2, { votesGranted }),
      primary(2, { votesGranted }),
    ])
      expect(BecomeCandidate(c, 's1', s)).toBeUndefined();
  });
});

describe('UpdateTerm (Raft section 5.1)', () => {
  it('a server that sees a higher term adopts that term, clears its vote and becomes a secondary', () => {
    for (const s of [
      secondary({ currentTerm: 2, votedFor: 's2' }),
      dryRunCandidate(2),
      candidate(2),
    ])
      expect(UpdateTerm(s, 4)).toEqual({
        state: secondary({ currentTerm: 4 }),
        send: [],
        keep: true,
      });
  });

  it('a primary that sees a higher term steps down and drops its pending reads, but keeps its log', () => {
    const known = {
      log: entries(1, 2),
      commitPoint: position(1, 1),
      lastPosition: positions({ s2: position(2, 2) }),
      rollbackId: 3,
    };
    const s = primary(2, {
      ...known,
      syncSource: 's3',
      cursor: 1,
      reading: reading({ queue: ['r2'], batch: ['r1'], round: 3, acks: ['s1'] }),
    });
    expect(UpdateTerm(s, 3)?.state).toEqual(
      secondary({ currentTerm: 3, ...known, syncSource: 's3', cursor: 1 }),
    );
  });

  it('a server does not take the UpdateTerm action for a message of its current term or an older one', () => {
    for (const t of [0, 1, 2]) expect(UpdateTerm(candidate(2), t)).toBeUndefined();
  });
});

describe('HandleRequestVoteRequest (Raft Figure 2, RequestVote, and section 5.4.1)', () => {
  const yes = {
    type: 'RequestVoteResponse',
    to: 's2',
    from: 's1',
    term: 2,
    dryRun: false,
    voteGranted: true,
  };
  const no = { ...yes, voteGranted: false };

  it('a vote request of an older term is refused with the current term', () => {
    const s = secondary({ currentTerm: 2 });
    const result = HandleRequestVoteRequest('s1', s, requestVote(1, position(1, 9)));
    expect(result).toEqual({ state: s, send: [no] });
    expect(result?.state).toBe(s);
  });

  it('the first candidate to ask gets the vote, and gets it again if it repeats the request', () => {
    const s = secondary({ currentTerm: 2 });
    const voted = secondary({ currentTerm: 2, votedFor: 's2' });
    expect(HandleRequestVoteRequest('s1', s, requestVote(2))).toEqual({
      state: voted,
      send: [yes],
    });
    const again = HandleRequestVoteRequest('s1', voted, requestVote(2));
    expect(again?.send).toEqual([yes]);
    expect(again?.state).toBe(voted);
  });

  it('a server that has voted refuses other candidates in the same term', () => {
    for (const s of [secondary({ currentTerm: 2, votedFor: 's3' }), candidate(2), primary(2)])
      expect(HandleRequestVoteRequest('s1', s, requestVote(2, position(9, 9)))).toEqual({
        state: s,
        send: [no],
      });
  });

  it.each([
    [
      'a candidate with a later last term gets the vote, even with a shorter log',
      position(3, 1),
      true,
    ],
    [
      'a candidate with an earlier last term is refused, even with a longer log',
      position(1, 9),
      false,
    ],
    ['a candidate with the same last term and a longer log gets the vote', position(2, 4), true],
    ['a candidate with an equal log gets the vote', position(2, 3), true],
    ['a candidate with the same last term and a shorter log is refused', position(2, 2), false],
    ['a candidate with an empty log is refused by a voter that has entries', position(0, 0), false],
  ])(
    'a server votes only for a candidate whose log is at least as up to date as its own (case: %s)',
    (_, last, voteGranted) => {
      const s = secondary({ currentTerm: 2, log: entries(1, 2, 2) });
      const result = HandleRequestVoteRequest('s1', s, requestVote(2, last));
      expect(result?.send).toEqual([{ ...yes, voteGranted }]);
      expect(result?.state.votedFor).toBe(voteGranted ? 's2' : undefined);
    },
  );

  it('a server handles a vote request of a newer term only after it has adopted that term, even in a dry run (pre-vote)', () => {
    for (const dryRun of [false, true])
      expect(
        HandleRequestVoteRequest(
          's1',
          secondary({ currentTerm: 2 }),
          requestVote(3, position(0, 0), { dryRun }),
        ),
      ).toBeUndefined();
  });

  it('after voting in a higher term, a server refuses to vote in a lower term (SERVER-114780)', () => {
    const voted = HandleRequestVoteRequest(
      's1',
      secondary({ currentTerm: 3 }),
      requestVote(3, position(0, 0), { from: 's3' }),
    );
    if (voted === undefined) throw new Error('no answer');
    const late = HandleRequestVoteRequest('s1', voted.state, requestVote(2, position(9, 9)));
    expect(late?.state).toBe(voted.state);
    expect(late?.send).toMatchObject([{ to: 's2', term: 3, voteGranted: false }]);
  });
});

describe('HandleRequestVoteRequest (the paper, dry run)', () => {
  const asks = (term: number, last = position(2, 2)) => requestVote(term, last, { dryRun: true });
  const would = {
    type: 'RequestVoteResponse',
    to: 's2',
    from: 's1',
    term: 2,
    dryRun: true,
    voteGranted: true,
  };

  it('a server grants a dry-run vote without changing its state, even if it has already voted', () => {
    for (const s of [
      secondary({ currentTerm: 2 }),
      secondary({ currentTerm: 2, votedFor: 's3' }),
      candidate(2),
      primary(2),
    ]) {
      const result = HandleRequestVoteRequest('s1', s, asks(2));
      expect(result?.send).toEqual([would]);
      expect(result?.state).toBe(s);
    }
  });

  it('a server refuses a dry-run vote to a candidate with an older term or a stale log', () => {
    const s = secondary({ currentTerm: 2, log: entries(1, 2, 2) });
    for (const m of [asks(1, position(2, 9)), asks(2)])
      expect(HandleRequestVoteRequest('s1', s, m)).toEqual({
        state: s,
        send: [{ ...would, voteGranted: false }],
      });
  });
});

describe('HandleRequestVoteResponse (Raft section 5.2, and the paper, dry run)', () => {
  const dry = { dryRun: true };

  it('a candidate counts each vote once, in any order of arrival', () => {
    for (const [s, changes] of [
      [candidate(2), {}],
      [dryRunCandidate(2), dry],
    ] as const) {
      const first = HandleRequestVoteResponse(s, vote(2, true, { from: 's3', ...changes }));
      expect(first).toEqual({ state: { ...s, votesGranted: ['s1', 's3'] }, send: [] });
      const t = { ...s, votesGranted: ['s1', 's3'] };
      expect(HandleRequestVoteResponse(t, vote(2, true, { from: 's3', ...changes }))?.state).toBe(
        t,
      );
      expect(HandleRequestVoteResponse(t, vote(2, true, changes))?.state.votesGranted).toEqual([
        's1',
        's2',
        's3',
      ]);
    }
  });

  it.each([
    ['a refused vote', candidate(2), vote(2, false)],
    ['a refused dry-run vote', dryRunCandidate(2), vote(2, false, dry)],
    ['a vote of an old term', candidate(2), vote(1, true)],
    ['a vote of a new term', candidate(2), vote(3, true)],
    ['a dry-run vote of an old term', dryRunCandidate(2), vote(1, true, dry)],
    ['a dry-run vote that reaches a real candidate', candidate(2), vote(2, true, dry)],
    ['a real vote that arrives during a dry run', dryRunCandidate(2), vote(2, true)],
    ['a vote that reaches a primary', primary(2), vote(2, true)],
    ['a vote that reaches a secondary', secondary({ currentTerm: 2 }), vote(2, true)],
    ['a dry-run vote that reaches a secondary', secondary({ currentTerm: 2 }), vote(2, true, dry)],
  ])('a server does not count an unusable vote response, such as %s', (_, s, m) => {
    expect(HandleRequestVoteResponse(s, m)).toBeUndefined();
  });
});

describe('BecomePrimary (Raft section 5.2, and the paper, elections)', () => {
  const votesGranted = ['s1', 's2'];

  it('a candidate with a majority of votes becomes primary without changing its log', () => {
    const s = candidate(2, {
      votesGranted,
      log: entries(1, 1),
      commitPoint: position(1, 1),
      syncSource: 's3',
      cursor: 4,
      lastPosition: positions({ s2: position(1, 2) }),
    });
    expect(BecomePrimary(c, s)).toEqual({
      state: { ...s, state: 'Primary', votesGranted: [], lastPosition: positions() },
      send: [],
    });
  });

  it('BecomePrimary requires more than half of the voters, and ignores non-voters', () => {
    expect(BecomePrimary(c, candidate(2))).toBeUndefined();
    expect(BecomePrimary(twoVote, candidate(2, { votesGranted: ['s1', 's3'] }))).toBeUndefined();
    expect(BecomePrimary(twoVote, candidate(2, { votesGranted }))).toBeDefined();
    const four = ['s1', 's2', 's3', 's4'];
    expect(
      BecomePrimary({ ...c, servers: four, voters: four }, candidate(2, { votesGranted })),
    ).toBeUndefined();
  });

  it('only a candidate can become primary, whatever votes the server has collected', () => {
    for (const s of [
      secondary({ votesGranted }),
      dryRunCandidate(2, { votesGranted }),
      primary(2, { votesGranted }),
    ])
      expect(BecomePrimary(c, s)).toBeUndefined();
  });

  it('the only member of a replica set becomes primary with its own vote', () => {
    expect(BecomePrimary({ ...c, servers: ['s1'], voters: ['s1'] }, candidate(1))).toBeDefined();
  });
});
