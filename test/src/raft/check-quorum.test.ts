/** CheckQuorum, thesis 6.2. */
import { describe, expect, it } from 'vitest';
import { actions, type RaftConfig, type RaftState, step } from '../../../src/raft/index.ts';
import { c, follower, leader, members } from './make.ts';

const checking: RaftConfig = { ...c, checkQuorum: true };

function afterTimeout(s: RaftState, heard: readonly string[], config = checking): RaftState {
  return step(config, 's1', s, { type: 'QuorumTimeout', heard }).state;
}

describe('thesis 6.2: CheckQuorum', () => {
  it('a leader that has heard from no quorum steps down, and keeps its term and its vote', () => {
    expect(actions.LoseQuorum(checking, 's1', leader(2, { transferee: 's2' }), [])).toEqual({
      state: follower({ currentTerm: 2, votedFor: 's1' }),
      send: [],
    });
  });

  it('a leader that checks whether a majority still responds does not count non-voters', () => {
    expect(afterTimeout(leader(2), ['s3']).state).toBe('Leader');
    expect(afterTimeout(leader(2, { log: [members(2, ['s1', 's2'], ['s3'])] }), ['s3']).state).toBe(
      'Follower',
    );
    expect(afterTimeout(leader(2, { log: [members(2, ['s2', 's3'])] }), ['s3']).state).toBe(
      'Follower',
    );
  });

  it('during joint consensus, a leader steps down unless it hears from a majority of both the old and the new voters', () => {
    const joint = leader(2, {
      log: [
        {
          term: 2,
          type: 'config',
          config: { voters: ['s3'], learners: [], outgoing: ['s1', 's2'] },
        },
      ],
    });
    expect([['s2'], ['s3'], ['s2', 's3']].map((heard) => afterTimeout(joint, heard).state)).toEqual(
      ['Follower', 'Follower', 'Leader'],
    );
  });

  it('without CheckQuorum, a leader does not step down for lack of contact with a quorum (CheckQuorum is off)', () => {
    expect(afterTimeout(leader(2), [], c).state).toBe('Leader');
  });

  it('a leader that steps down loses its lease', () => {
    const leased = leader(2, { promise: 0, lease: { left: 5, claim: 5, yielded: false } });
    const after = afterTimeout(leased, [], {
      ...checking,
      leases: { electionTimeout: 10, leaseTime: 9 },
    });
    expect(after.lease).toEqual({ left: 0, claim: 0, yielded: false });
  });
});
