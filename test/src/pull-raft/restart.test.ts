/** Crash and restart: what is on disk, and what is not. */
import { describe, expect, it } from 'vitest';
import {
  actions,
  type PullRaftInput,
  type PullRaftState,
  protocol,
} from '../../../src/pull-raft/index.ts';
import {
  c,
  candidate,
  entries,
  position,
  positions,
  primary,
  pulled,
  reading,
  requestVote,
  secondary,
} from './make.ts';

const { Restart } = actions;

describe('the durable state (Raft Figure 2, persistent state)', () => {
  const s = primary(4, {
    log: entries(3, 4),
    rollbackId: 2,
    votesGranted: ['s1'],
    syncSource: 's2',
    cursor: 1,
    commitPoint: position(3, 1),
    lastPosition: positions({ s2: position(4, 2) }),
    reading: reading({ queue: ['r1'], round: 2 }),
  });

  it("a server's durable state consists of its term, vote, log and count of log rollbacks", () => {
    expect(protocol.durable(s)).toEqual({
      currentTerm: 4,
      votedFor: 's1',
      log: entries(3, 4),
      rollbackId: 2,
    });
  });

  it('a server restarts as a secondary that pulls from no peer and knows of no committed entry', () => {
    const after = secondary({ currentTerm: 4, votedFor: 's1', log: entries(3, 4), rollbackId: 2 });
    expect(Restart(c, protocol.durable(s))).toEqual(after);
    expect(protocol.restart(c, 's2', protocol.durable(s))).toEqual(after);
  });

  it('a server that crashed as primary counts its restart as a log rollback, because it may have lost entries that it had sent', () => {
    const idAfter = (change: Partial<PullRaftState>, config = c): number =>
      protocol.restart(config, 's1', protocol.durable({ ...s, ...change })).rollbackId;
    expect(idAfter({})).toBe(3);
    expect(idAfter({ votedFor: 's2' })).toBe(2);
    expect(idAfter({ log: entries(3) })).toBe(2);
    expect(idAfter({}, { ...c, cursor: false })).toBe(2);
  });

  it('restarting twice gives the same state as restarting once', () => {
    const once = Restart(c, protocol.durable(s));
    expect(Restart(c, protocol.durable(once))).toEqual(once);
  });

  it('the state after a restart does not depend on the volatile state before it', () => {
    const other = secondary({
      ...protocol.durable(s),
      state: 'Candidate',
      votesGranted: ['s1', 's2'],
      commitPoint: position(4, 2),
    });
    expect(Restart(c, protocol.durable(other))).toEqual(Restart(c, protocol.durable(s)));
  });
});

describe('the initial state (Raft section 5.2, and the paper, elections)', () => {
  it('a new member is a secondary in term 0 that has an empty log and pulls from no peer', () => {
    const nowhere = { term: 0, index: 0 };
    expect(protocol.init(c, 's1')).toEqual({
      currentTerm: 0,
      votedFor: undefined,
      log: [],
      rollbackId: 0,
      state: 'Secondary',
      votesGranted: [],
      syncSource: undefined,
      cursor: -1,
      commitPoint: nowhere,
      lastPosition: { s1: nowhere, s2: nowhere, s3: nowhere },
      reading: { queue: [], batch: [], round: 0, acks: [] },
    });
  });
});

describe('changes that survive a crash (Raft Figure 2, persistent state)', () => {
  const crashed = (s: PullRaftState, input: PullRaftInput): PullRaftState => {
    const outcome = protocol.step(c, 's1', s, input);
    if (outcome === undefined) throw new Error(`not enabled: ${input.type}`);
    return Restart(c, protocol.durable(outcome.state));
  };

  it('a vote survives a crash, so no other candidate gets it in that term (Raft section 5.2)', () => {
    const voted = crashed(secondary({ currentTerm: 2 }), {
      type: 'HandleRequestVoteRequest',
      m: requestVote(2),
    });
    expect(voted.votedFor).toBe('s2');
    const other = protocol.step(c, 's1', voted, {
      type: 'HandleRequestVoteRequest',
      m: requestVote(2, position(0, 0), { from: 's3' }),
    });
    expect(other?.send).toMatchObject([{ voteGranted: false }]);
  });

  it('a candidate’s vote for itself survives a crash, but a dry run (pre-vote) stores nothing', () => {
    const ready: PullRaftState = {
      ...candidate(0),
      votedFor: undefined,
      state: 'DryRunCandidate',
      votesGranted: ['s1', 's2'],
    };
    expect(crashed(ready, { type: 'BecomeCandidate' })).toEqual(
      secondary({ currentTerm: 1, votedFor: 's1' }),
    );
    expect(crashed(secondary(), { type: 'Timeout' })).toEqual(secondary());
  });

  it('a server that learns of a higher term still has that term after a crash (Raft section 5.1)', () => {
    expect(crashed(candidate(2), { type: 'UpdateTerm', t: 5 })).toEqual(
      secondary({ currentTerm: 5 }),
    );
  });

  it('pulled entries survive a crash', () => {
    const s = secondary({ currentTerm: 2, syncSource: 's2' });
    const m = pulled(2, entries(1, 2), 0, { commitPoint: position(2, 2) });
    expect(crashed(s, { type: 'HandlePullEntriesResponse', m })).toEqual(
      secondary({ currentTerm: 2, log: entries(1, 2) }),
    );
  });

  it('an entry that a server has rolled back stays removed after a crash', () => {
    const s = secondary({ currentTerm: 3, log: entries(1, 2), syncSource: 's2' });
    const m = pulled(3, entries(1, 3), 2);
    expect(crashed(s, { type: 'Rollback', m })).toEqual(
      secondary({ currentTerm: 3, log: entries(1), rollbackId: 1 }),
    );
  });
});
