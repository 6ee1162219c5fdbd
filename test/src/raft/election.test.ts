/** Tests each election action, both enabled and disabled. */
import { describe, expect, it } from 'vitest';
import { actions, LastTerm, type RaftConfig, UpToDate } from '../../../src/raft/index.ts';
import {
  c,
  candidate,
  entries,
  follower,
  leader,
  members,
  noop,
  preCandidate,
  preVote,
  reading,
  requestPreVote,
  requestVote,
  snapshot,
  vote,
} from './make.ts';

const {
  BecomeCandidate,
  BecomeLeader,
  ForgetLeader,
  HandleRequestPreVoteRequest,
  HandleRequestPreVoteResponse,
  HandleRequestVoteRequest,
  HandleRequestVoteResponse,
  Timeout,
  UpdateTerm,
} = actions;

const asking: RaftConfig = { ...c, preVote: true };

describe('Timeout (section 5.2, leader election)', () => {
  const s = follower({
    currentTerm: 2,
    votedFor: 's2',
    leaderId: 's2',
    log: entries(1, 2),
    commitIndex: 1,
    lastApplied: 1,
  });

  it('a follower that times out raises its term, votes for itself and requests votes (Figure 2)', () => {
    const state = {
      ...s,
      currentTerm: 3,
      votedFor: 's1',
      state: 'Candidate',
      leaderId: undefined,
      votesGranted: ['s1'],
    };
    const ask = {
      type: 'RequestVoteRequest',
      term: 3,
      candidateId: 's1',
      lastLogIndex: 2,
      lastLogTerm: 2,
    };
    expect(Timeout(c, 's1', s)).toEqual({
      state,
      send: [
        { ...ask, to: 's2' },
        { ...ask, to: 's3' },
      ],
    });
  });

  it('a candidate that times out starts an election in the next term', () => {
    const stuck = candidate(2, { votesGranted: ['s1', 's2'] });
    expect(Timeout(c, 's1', stuck)?.state).toEqual(candidate(3));
  });

  it('a leader has no election timer', () => {
    expect(Timeout(c, 's1', leader(2))).toBeUndefined();
  });

  it('a learner or a removed server does not start an election (thesis 4.2.1)', () => {
    const learning = members(1, ['s2', 's3'], ['s1']);
    expect(Timeout(c, 's1', follower({ log: [learning], commitIndex: 1 }))).toBeUndefined();
    expect(
      Timeout(c, 's1', follower({ log: [members(1, ['s2', 's3'])], commitIndex: 1 })),
    ).toBeUndefined();
    expect(
      Timeout(
        c,
        's1',
        follower({ log: [learning, members(1, ['s1', 's2', 's3'])], commitIndex: 1 }),
      ),
    ).toBeDefined();
  });

  it('a removed server can still start an election until its removal commits (thesis 4.2.2)', () => {
    expect(
      Timeout(c, 's1', follower({ log: [members(1, ['s2', 's3'])] }))?.send.map((m) => m.to),
    ).toEqual(['s2', 's3']);
  });

  it('a candidate requests votes only from the voters of its latest configuration (thesis 4.1)', () => {
    const log = [members(1, ['s1', 's3'], ['s2'])];
    expect(Timeout(c, 's1', follower({ log }))?.send.map((m) => m.to)).toEqual(['s3']);
  });
});

describe('thesis 9.6, PreVote', () => {
  it('with PreVote, a timeout requests pre-votes without changing the term or the vote', () => {
    const s = follower({ currentTerm: 2, votedFor: 's2', leaderId: 's2', log: entries(1) });
    const state = { ...s, state: 'PreCandidate', leaderId: undefined, votesGranted: ['s1'] };
    const ask = {
      type: 'RequestPreVoteRequest',
      term: 2,
      candidateId: 's1',
      lastLogIndex: 1,
      lastLogTerm: 1,
    };
    expect(Timeout(asking, 's1', s)).toEqual({
      state,
      send: [
        { ...ask, to: 's2' },
        { ...ask, to: 's3' },
      ],
    });
  });

  it('a pre-candidate that times out discards its pre-votes and changes nothing else', () => {
    expect(Timeout(asking, 's1', preCandidate(2, { votesGranted: ['s1', 's2'] }))?.state).toEqual(
      preCandidate(2),
    );
    const s = preCandidate(2);
    expect(Timeout(asking, 's1', s)?.state).toBe(s);
  });

  it('with PreVote, a candidate that times out becomes a pre-candidate instead of raising its term', () => {
    expect(Timeout(asking, 's1', candidate(2))?.state).toMatchObject({
      state: 'PreCandidate',
      currentTerm: 2,
      votedFor: 's1',
    });
  });

  it('a server with no leader grants a pre-vote to an up-to-date candidate, without changing its state', () => {
    const s = follower({ currentTerm: 2, votedFor: 's3', log: entries(1, 2) });
    const result = HandleRequestPreVoteRequest('s1', s, requestPreVote(2, 2, 2));
    expect(result).toEqual({
      state: s,
      send: [{ type: 'RequestPreVoteResponse', to: 's2', term: 2, from: 's1', voteGranted: true }],
    });
    expect(result?.state).toBe(s);
  });

  it.each([
    ['it follows a leader', follower({ currentTerm: 2, leaderId: 's3' }), requestPreVote(2)],
    ['it leads', leader(2), requestPreVote(2)],
    ['the request has an old term', follower({ currentTerm: 2 }), requestPreVote(1, 9, 1)],
    [
      'the candidate’s log is behind',
      follower({ currentTerm: 2, log: entries(1) }),
      requestPreVote(2),
    ],
  ])(
    "a server refuses a pre-vote if it knows a leader, or if the candidate's term or log is out of date (case: %s)",
    (_, s, m) => {
      expect(HandleRequestPreVoteRequest('s1', s, m)).toEqual({
        state: s,
        send: [
          { type: 'RequestPreVoteResponse', to: 's2', term: 2, from: 's1', voteGranted: false },
        ],
      });
    },
  );

  it('a server handles a pre-vote request of a newer term only after it has adopted that term', () => {
    expect(
      HandleRequestPreVoteRequest('s1', follower({ currentTerm: 2 }), requestPreVote(3)),
    ).toBeUndefined();
  });

  it('a pre-candidate counts each pre-vote once', () => {
    const s = preCandidate(2);
    const once = HandleRequestPreVoteResponse(s, preVote(2, true, 's3'));
    expect(once).toEqual({ state: preCandidate(2, { votesGranted: ['s1', 's3'] }), send: [] });
    const twice = preCandidate(2, { votesGranted: ['s1', 's3'] });
    expect(HandleRequestPreVoteResponse(twice, preVote(2, true, 's3'))?.state).toBe(twice);
  });

  it.each([
    ['a refusal', preCandidate(2), preVote(2, false)],
    ['a response of an older term', preCandidate(2), preVote(1, true)],
    ['a response of a newer term', preCandidate(2), preVote(3, true)],
    ['a response that reaches a candidate', candidate(2), preVote(2, true)],
    ['a response that reaches a follower', follower({ currentTerm: 2 }), preVote(2, true)],
    ['a response that reaches a leader', leader(2), preVote(2, true)],
  ])(
    'a pre-vote counts only if it is granted and reaches a pre-candidate of the same term (not counted: %s)',
    (_, s, m) => {
      expect(HandleRequestPreVoteResponse(s, m)).toBeUndefined();
    },
  );

  it('a learner refuses pre-votes while it knows a leader, and grants them once it has cleared its leaderId (thesis 4.2.2)', () => {
    const learning = follower({
      currentTerm: 2,
      leaderId: 's2',
      log: [members(1, ['s2'], ['s1'])],
      commitIndex: 1,
    });
    const voted = (s: typeof learning): unknown =>
      HandleRequestPreVoteRequest('s1', s, requestPreVote(2, 2, 2))?.send;
    const refusal = voted(learning);
    const vote = voted({ ...learning, leaderId: undefined });
    expect(refusal).not.toEqual(vote);
    const result = ForgetLeader(asking, 's1', learning);
    expect(result).toEqual({ state: { ...learning, leaderId: undefined }, send: [] });
    expect(voted(result?.state ?? learning)).toEqual(vote);
  });

  it('a voter or a leader cannot take the action that lets a learner forget who the leader is', () => {
    const learning = follower({
      currentTerm: 2,
      leaderId: 's2',
      log: [members(1, ['s2'], ['s1'])],
      commitIndex: 1,
    });
    expect(
      ForgetLeader(asking, 's1', follower({ currentTerm: 2, leaderId: 's2' })),
    ).toBeUndefined();
    expect(ForgetLeader(asking, 's1', leader(2, { log: learning.log }))).toBeUndefined();
    expect(ForgetLeader(asking, 's1', { ...learning, leaderId: undefined })).toBeUndefined();
    expect(ForgetLeader(c, 's1', learning)).toBeUndefined();
  });

  it('a pre-candidate with a majority of pre-votes becomes a candidate in the next term', () => {
    const result = BecomeCandidate(
      's1',
      preCandidate(2, { votedFor: 's3', votesGranted: ['s1', 's2'] }),
    );
    expect(result?.state).toEqual(candidate(3));
    expect(result?.send.map((m) => [m.type, m.to, m.term])).toEqual([
      ['RequestVoteRequest', 's2', 3],
      ['RequestVoteRequest', 's3', 3],
    ]);
  });

  it('only a pre-candidate with a majority of pre-votes can take the BecomeCandidate action', () => {
    expect(BecomeCandidate('s1', preCandidate(2))).toBeUndefined();
    const votesGranted = ['s1', 's2', 's3'];
    for (const s of [
      follower({ votesGranted }),
      candidate(2, { votesGranted }),
      leader(2, { votesGranted }),
    ])
      expect(BecomeCandidate('s1', s)).toBeUndefined();
  });

  it('pre-votes from learners do not count (thesis 4.2.1)', () => {
    const log = [members(1, ['s1', 's2'], ['s3'])];
    expect(
      BecomeCandidate('s1', preCandidate(2, { log, votesGranted: ['s1', 's3'] })),
    ).toBeUndefined();
    expect(
      BecomeCandidate('s1', preCandidate(2, { log, votesGranted: ['s1', 's2'] })),
    ).toBeDefined();
  });
});

describe('UpdateTerm (Figure 2, all servers, section 5.1)', () => {
  it('a server that sees a higher term adopts that term, clears its vote and becomes a follower', () => {
    for (const s of [
      follower({ currentTerm: 2, votedFor: 's2', leaderId: 's2' }),
      preCandidate(2),
      candidate(2),
    ]) {
      expect(UpdateTerm(c, s, 4)).toEqual({
        state: follower({ currentTerm: 4 }),
        send: [],
        keep: true,
      });
    }
  });

  it('a leader that sees a higher term steps down and clears its leader state (section 5.3)', () => {
    const log = entries(1, 2);
    const known = {
      matchIndex: { s1: 0, s2: 2, s3: 1 },
      transferee: 's2',
      reading: reading({ round: 3, acks: ['s1'] }),
    };
    const s = leader(2, { log, commitIndex: 1, lastApplied: 1, machine: ['x1'], ...known });
    const rest = { log, commitIndex: 1, lastApplied: 1, machine: ['x1'] };
    expect(UpdateTerm(c, s, 3)?.state).toEqual(follower({ currentTerm: 3, ...rest }));
  });

  it('a server does not take the UpdateTerm action for a message of its current term or an older one', () => {
    expect(UpdateTerm(c, candidate(2), 2)).toBeUndefined();
    expect(UpdateTerm(c, candidate(2), 1)).toBeUndefined();
  });
});

describe('HandleRequestVoteRequest (Figure 2, RequestVote, receiver)', () => {
  const yes = { type: 'RequestVoteResponse', to: 's2', term: 2, from: 's1', voteGranted: true };
  const no = { ...yes, voteGranted: false };

  it('a server refuses a vote request of an older term, and replies with its current term (Figure 2, rule 1)', () => {
    const s = follower({ currentTerm: 2 });
    const result = HandleRequestVoteRequest('s1', s, requestVote(1, 9, 1));
    expect(result).toEqual({ state: s, send: [no] });
    expect(result?.state).toBe(s);
  });

  it('a server grants its vote to the first candidate that asks in a term (Figure 2, rule 2)', () => {
    expect(HandleRequestVoteRequest('s1', follower({ currentTerm: 2 }), requestVote(2))).toEqual({
      state: follower({ currentTerm: 2, votedFor: 's2' }),
      send: [yes],
    });
  });

  it('a server grants its vote again if the candidate that it voted for repeats the request (Figure 2, rule 2)', () => {
    const s = follower({ currentTerm: 2, votedFor: 's2' });
    const result = HandleRequestVoteRequest('s1', s, requestVote(2));
    expect(result?.send).toEqual([yes]);
    expect(result?.state).toBe(s);
  });

  it('a server that has voted refuses other candidates in the same term (Figure 2, rule 2)', () => {
    for (const s of [follower({ currentTerm: 2, votedFor: 's3' }), candidate(2), leader(2)])
      expect(HandleRequestVoteRequest('s1', s, requestVote(2, 9, 9))).toEqual({
        state: s,
        send: [no],
      });
  });

  it('a candidate with a stale log is refused, and the vote remains available (section 5.4.1)', () => {
    const s = follower({ currentTerm: 2, log: entries(1) });
    expect(HandleRequestVoteRequest('s1', s, requestVote(2))).toEqual({ state: s, send: [no] });
    expect(HandleRequestVoteRequest('s1', s, requestVote(2, 1, 1))?.state.votedFor).toBe('s2');
  });

  it('a server handles a vote request of a newer term only after it has adopted that term (section 5.1)', () => {
    expect(
      HandleRequestVoteRequest('s1', follower({ currentTerm: 2 }), requestVote(3)),
    ).toBeUndefined();
  });

  it('a follower that knows a leader still grants a vote, although it would refuse a pre-vote (thesis 9.6)', () => {
    const s = follower({ currentTerm: 2, leaderId: 's3' });
    expect(HandleRequestVoteRequest('s1', s, requestVote(2))?.send).toEqual([yes]);
  });
});

describe('HandleRequestVoteResponse (section 5.2, leader election)', () => {
  it('a candidate counts each vote once, in any order of arrival', () => {
    const first = HandleRequestVoteResponse(candidate(2), vote(2, true, 's3'));
    expect(first).toEqual({ state: candidate(2, { votesGranted: ['s1', 's3'] }), send: [] });
    const s = candidate(2, { votesGranted: ['s1', 's3'] });
    expect(HandleRequestVoteResponse(s, vote(2, true, 's3'))?.state).toBe(s);
    expect(HandleRequestVoteResponse(s, vote(2, true, 's2'))?.state.votesGranted).toEqual([
      's1',
      's2',
      's3',
    ]);
  });

  it.each([
    ['a refusal', candidate(2), vote(2, false)],
    ['a vote of an old term', candidate(2), vote(1, true)],
    ['a vote of a new term', candidate(2), vote(3, true)],
    ['a vote that reaches a leader', leader(2), vote(2, true)],
    ['a vote that reaches a follower', follower({ currentTerm: 2 }), vote(2, true)],
    ['a vote that reaches a pre-candidate', preCandidate(2), vote(2, true)],
  ])(
    'a vote counts only if it is granted and reaches a candidate of the same term (not counted: %s)',
    (_, s, m) => {
      expect(HandleRequestVoteResponse(s, m)).toBeUndefined();
    },
  );
});

describe('BecomeLeader (Figure 2, candidates, section 5.2)', () => {
  const votesGranted = ['s1', 's2'];

  it('a candidate with a majority becomes leader, resets nextIndex and matchIndex, and appends a no-op', () => {
    const s = candidate(2, {
      votesGranted,
      log: entries(1, 1),
      commitIndex: 1,
      snapshot: snapshot(0, 0),
    });
    const result = BecomeLeader(c, 's1', s);
    expect(result?.send).toEqual([]);
    expect(result?.state).toEqual({
      ...s,
      state: 'Leader',
      leaderId: 's1',
      votesGranted: [],
      nextIndex: { s1: 3, s2: 3, s3: 3 },
      matchIndex: { s1: 0, s2: 0, s3: 0 },
      log: [...s.log.slice(), noop(2)],
    });
  });

  it('a new leader appends a no-op entry, unless no-op entries are turned off (section 8)', () => {
    const s = candidate(2, {
      votesGranted,
      log: entries(5, 5).slice(0, 1),
      snapshot: snapshot(4, 1),
    });
    expect(BecomeLeader(c, 's1', s)?.state).toMatchObject({
      log: [...s.log.slice(), noop(2)],
      nextIndex: { s2: 6 },
    });
    expect(BecomeLeader({ ...c, noOp: false }, 's1', s)?.state.log).toBe(s.log);
  });

  it('a candidate with exactly half of the votes is not elected', () => {
    expect(BecomeLeader(c, 's1', candidate(2))).toBeUndefined();
    const four = [members(1, ['s1', 's2', 's3', 's4'])];
    expect(BecomeLeader(c, 's1', candidate(2, { log: four, votesGranted }))).toBeUndefined();
    expect(
      BecomeLeader(c, 's1', candidate(2, { log: four, votesGranted: ['s1', 's2', 's4'] })),
    ).toBeDefined();
  });

  it('a candidate that is not a voter does not count its own vote (thesis 4.2.1)', () => {
    const log = [members(1, ['s2', 's3'], ['s1'])];
    expect(BecomeLeader(c, 's1', candidate(2, { log, votesGranted }))).toBeUndefined();
    expect(
      BecomeLeader(c, 's1', candidate(2, { log, votesGranted: ['s1', 's2', 's3'] })),
    ).toBeDefined();
  });

  it('only a candidate can become leader, whatever votes the server has collected', () => {
    for (const s of [
      follower({ votesGranted }),
      preCandidate(2, { votesGranted }),
      leader(2, { votesGranted }),
    ])
      expect(BecomeLeader(c, 's1', s)).toBeUndefined();
  });
});

describe('UpToDate (section 5.4.1, election restriction)', () => {
  const s = follower({ log: entries(1, 1, 2, 2) });

  it.each([
    ['a log with a later last term is up to date, even if it is shorter', 1, 3, true],
    ['a log with an earlier last term is stale, even if it is longer', 9, 1, false],
    ['a longer log with the same last term is up to date', 5, 2, true],
    ['a candidate with an equal log is up to date', 4, 2, true],
    ['a shorter log with the same last term is stale', 3, 2, false],
    ['an empty log is stale compared with a log that has entries', 0, 0, false],
  ])(
    'UpToDate compares logs by last term first and then by length (case: %s)',
    (_, index, term, expected) => {
      expect(UpToDate(s, index, term)).toBe(expected);
    },
  );

  it('an empty log is as up to date as another empty log', () => {
    expect(UpToDate(follower(), 0, 0)).toBe(true);
  });

  it('a fully compacted log is compared by its snapshot’s last index and term (section 7)', () => {
    const compacted = follower({ snapshot: snapshot(4, 2) });
    expect(LastTerm(compacted)).toBe(2);
    expect(UpToDate(compacted, 4, 2)).toBe(true);
    expect(UpToDate(compacted, 3, 2)).toBe(false);
    expect(UpToDate(compacted, 1, 3)).toBe(true);
  });
});
