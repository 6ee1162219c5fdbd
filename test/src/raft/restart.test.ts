/** Crash and restart: what is on disk, and what is not. */
import { describe, expect, it } from 'vitest';
import { actions, protocol, type RaftInput, type RaftState } from '../../../src/raft/index.ts';
import {
  append,
  c,
  candidate,
  entries,
  follower,
  leader,
  members,
  reading,
  requestVote,
  snapshot,
} from './make.ts';

const { Restart } = actions;

describe('the durable state (Figures 2 and 13)', () => {
  const s = leader(4, {
    log: entries(3, 4),
    snapshot: snapshot(2, 1),
    commitIndex: 4,
    lastApplied: 3,
    machine: ['x1', 'x2', 'x1'],
    votesGranted: ['s1'],
    matchIndex: { s1: 0, s2: 4, s3: 1 },
    transferee: 's2',
    reading: reading({ queue: [{ read: 'r1', index: 4 }], round: 2 }),
  });

  it('only the term, vote, log and snapshot are durable', () => {
    expect(protocol.durable(s)).toEqual({
      currentTerm: 4,
      votedFor: 's1',
      log: entries(3, 4),
      snapshot: snapshot(2, 1),
    });
  });

  it('a restarted server is a follower whose commit index and state machine come from its snapshot', () => {
    const after = protocol.restart(c, 's1', protocol.durable(s));
    const known = { commitIndex: 2, lastApplied: 2, machine: ['x1', 'x2'] };
    expect(after).toEqual(
      follower({
        currentTerm: 4,
        votedFor: 's1',
        log: entries(3, 4),
        snapshot: snapshot(2, 1),
        ...known,
      }),
    );
    expect(Restart(c, protocol.durable(s))).toEqual(after);
  });

  it('restarting twice gives the same state as restarting once', () => {
    const once = Restart(c, protocol.durable(s));
    expect(Restart(c, protocol.durable(once))).toEqual(once);
  });

  it('the state after a restart does not depend on the volatile state before it', () => {
    const other = follower({
      ...protocol.durable(s),
      state: 'Candidate',
      votesGranted: ['s1', 's2'],
      commitIndex: 3,
    });
    expect(Restart(c, protocol.durable(other))).toEqual(Restart(c, protocol.durable(s)));
  });

  it('a restarted server uses the latest configuration in its log, even if uncommitted (thesis 4.1)', () => {
    const t = follower({ log: [members(1, ['s1'])] });
    const stands = actions.Timeout(c, 's1', Restart(c, protocol.durable(t)));
    expect(stands).toMatchObject({ send: [] });
  });
});

describe('the initial state (section 5.2)', () => {
  it('a new server is a follower in term 0, with an empty log and an empty snapshot', () => {
    const config = { voters: ['s1', 's2'], learners: ['s3'] };
    expect(protocol.init({ ...c, initVoters: ['s2', 's1'], initLearners: ['s3'] }, 's1')).toEqual({
      currentTerm: 0,
      votedFor: undefined,
      log: [],
      snapshot: { lastIncludedIndex: 0, lastIncludedTerm: 0, config, machine: [] },
      state: 'Follower',
      leaderId: undefined,
      votesGranted: [],
      commitIndex: 0,
      lastApplied: 0,
      machine: [],
      nextIndex: { s1: 1, s2: 1, s3: 1 },
      matchIndex: { s1: 0, s2: 0, s3: 0 },
      transferee: undefined,
      reading: { queue: [], batch: [], round: 0, acks: [] },
    });
  });
});

describe('changes that survive a crash (Figure 2, persistent state)', () => {
  const crashed = (s: RaftState, input: RaftInput): RaftState =>
    Restart(c, protocol.durable(protocol.step(c, 's1', s, input)?.state ?? s));

  it('a vote survives a crash, so no other candidate gets it in that term (section 5.2)', () => {
    const voted = crashed(follower({ currentTerm: 2 }), {
      type: 'HandleRequestVoteRequest',
      m: requestVote(2),
    });
    expect(voted.votedFor).toBe('s2');
    const other = protocol.step(c, 's1', voted, {
      type: 'HandleRequestVoteRequest',
      m: requestVote(2, 0, 0, 's3'),
    });
    expect(other?.send).toMatchObject([{ voteGranted: false }]);
  });

  it('a candidate’s vote for itself survives a crash (section 5.2)', () => {
    expect(crashed(follower(), { type: 'Timeout' })).toEqual(
      follower({ currentTerm: 1, votedFor: 's1' }),
    );
  });

  it('a server that learns of a higher term still has that term after a crash (section 5.1)', () => {
    expect(crashed(candidate(2), { type: 'UpdateTerm', t: 5 })).toEqual(
      follower({ currentTerm: 5 }),
    );
  });

  it('acknowledged entries survive a crash (section 5.3)', () => {
    const m = append(2, { entries: entries(1, 2), leaderCommit: 2 });
    expect(
      crashed(follower({ currentTerm: 2 }), { type: 'HandleAppendEntriesRequest', m }),
    ).toMatchObject({
      log: entries(1, 2),
      commitIndex: 0,
    });
  });
});
