/**
 * Leases in a running server. `conform raft/lease` compares the single actions with RaftLease.tla.
 */
import { describe, expect, it } from 'vitest';
import {
  protocol,
  type RaftConfig,
  type RaftEvent,
  type RaftState,
  step,
} from '../../../src/raft/index.ts';
import { append, appended, c, follower, leader, noop } from './make.ts';

const timed: RaftConfig = { ...c, leases: { electionTimeout: 10, leaseTime: 8 } };

function play(s: RaftState, ...events: readonly RaftEvent[]): RaftState {
  return events.reduce((state, event) => step(timed, 's1', state, event).state, s);
}

/** A leader that started a round of reads 3 time units ago. */
const asking = play(
  leader(2, { log: [noop(2)], commitIndex: 1, lastApplied: 1 }),
  { type: 'ClientRead', r: 'r1' },
  { type: 'HeartbeatTimeout' },
  { type: 'Elapse', d: 3 },
);
const reply = { ...appended(2, 1), round: 1 };
const read = { type: 'LeaseRead', r: 'r2' } as const;

describe('thesis 6.4.1: leases', () => {
  it('a heartbeat round that a majority confirms gives the leader a lease, timed from the start of the round', () => {
    const s = play(
      asking,
      { type: 'Receive', m: { ...reply, promise: 10 } },
      { type: 'Elapse', d: 4 },
    );
    const send = [{ type: 'ReadResponse', term: 0, read: 'r2', index: 1 }];
    expect(step(timed, 's1', s, read)).toEqual({ state: s, send, taken: [read] });
    expect(protocol.step(timed, 's1', s, read)).toEqual({ state: s, send });
    expect(step(timed, 's1', play(s, { type: 'Elapse', d: 1 }), read).taken).toEqual([]);
    expect(protocol.step(timed, 's1', s, { type: 'Elapse', d: 1 })?.state.lease?.left).toBe(0);
  });

  it('a leader gets no read lease from a heartbeat reply in which the follower does not promise to honour a lease', () => {
    const { state, send } = step(timed, 's1', asking, { type: 'Receive', m: reply });
    expect(send).toContainEqual({ type: 'ReadResponse', term: 0, read: 'r1', index: 1 });
    expect(step(timed, 's1', state, read).taken).toEqual([]);
  });

  it("a follower that promised to honour the leader's lease does not run for election until that promise expires", () => {
    const s = play(
      follower({ currentTerm: 2 }),
      { type: 'Receive', m: append(2) },
      { type: 'Elapse', d: 9 },
    );
    expect(play(s, { type: 'ElectionTimeout' }).state).toBe('Follower');
    expect(play(s, { type: 'Elapse', d: 1 }, { type: 'ElectionTimeout' }).state).toBe('Candidate');
  });

  it.each<RaftEvent>([
    { type: 'RemoveServer', j: 's3' },
    { type: 'ChangeVoters', voters: ['s1', 's2'] },
  ])(
    '$type ends the lease, and only a round that begins afterwards gives the next one',
    (change) => {
      const confirm = (round: number): RaftEvent => ({
        type: 'Receive',
        m: { ...reply, round, promise: 10 },
      });
      for (const s of [play(asking, confirm(1), change), play(asking, change, confirm(1))]) {
        expect(step(timed, 's1', s, read).taken).toEqual([]);
        expect(
          play(s, { type: 'ClientRead', r: 'r3' }, { type: 'HeartbeatTimeout' }, confirm(2)).lease
            ?.left,
        ).toBe(8);
      }
    },
  );

  it('a deposed leader loses its lease', () => {
    const s = play(
      asking,
      { type: 'Receive', m: { ...reply, promise: 10 } },
      { type: 'Receive', m: appended(3, 0) },
    );
    expect(s.lease).toEqual({ left: 0, claim: 0, yielded: false });
  });

  it('with leader leases on, a clock tick triggers no action of the specification on a newly started server', () => {
    expect(step(timed, 's1', protocol.init(timed, 's1'), { type: 'Elapse', d: 1 }).taken).toEqual(
      [],
    );
  });
});
