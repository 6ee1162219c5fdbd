/** Scenarios from the paper, one message at a time. Every property is checked after each step. */
import { describe, expect, it } from 'vitest';
import { Owner, protocol } from '../../../src/multi-paxos/index.ts';
import { MAX_GAP } from '../../../src/multi-paxos/log.ts';
import { cluster, config, Play } from './models.ts';

describe('a stable leader (section 3)', () => {
  it('a stable leader runs phase 1 once, and only phase 2 for each command', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    play.propose('r1', 'x', 'r2');
    play.propose('r1', 'y', 'r2', 'r3');
    play.act({ type: 'Commit', i: 'r1' });
    expect(play.at('r1')).toMatchObject({ commit: 2, acks: [] });
    expect(play.state.network.filter((m) => m.type === '1a')).toHaveLength(2);
    expect(play.log('r2')).toBe('x y');
  });

  it('a leader proposes slots concurrently, but commits them in order', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    play.propose('r1', 'x');
    play.propose('r1', 'y', 'r2');
    expect(play.may({ type: 'Commit', i: 'r1' })).toBe(false);
    play.exchange(play.act({ type: 'Resend', i: 'r1' }), 'r3');
    play.act({ type: 'Commit', i: 'r1' });
    expect(play.at('r1').commit).toBe(2);
  });

  it('a new leader fills a gap with a no-op and keeps the later commands', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    play.propose('r1', 'x');
    play.propose('r1', 'y', 'r3');
    expect(play.log('r3')).toBe('? y');
    play.exchange(play.elect('r2', 'r3'), 'r3');
    expect(play.log('r2')).toBe('- y');
    expect(play.log('r3')).toBe('- y');
  });

  it('a deposed leader’s proposals are rejected, even for slots that were never used', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    play.elect('r2', 'r3');
    const late = play.act({ type: 'Propose', i: 'r1', v: 'x' });
    expect(late.map((m) => play.drops(m))).toEqual([true, true]);
    play.propose('r2', 'y', 'r3');
    expect(play.log('r3')).toBe('y');
  });

  it('a new leader adopts the value that was accepted in the highest ballot (section 2.2)', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    play.propose('r1', 'x');
    play.elect('r2', 'r3');
    play.propose('r2', 'y');
    play.exchange(play.elect('r3', 'r1', 'r2'), 'r1', 'r2');
    expect(play.log('r3')).toBe('y');
    play.act({ type: 'Commit', i: 'r3' });
    expect(play.state.history.committed).toEqual([{ type: 'value', value: 'y' }]);
  });
});

describe('learning (section 2.3)', () => {
  it('a heartbeat commits only the slots that the follower accepted in the leader’s ballot', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    play.propose('r1', 'x', 'r2', 'r3');
    play.propose('r1', 'y', 'r2');
    play.act({ type: 'Commit', i: 'r1' });
    const heartbeats = play.act({ type: 'Heartbeat', i: 'r1' });
    const replies = heartbeats.flatMap((m) => play.deliver(m));
    expect(play.at('r2').commit).toBe(2);
    expect(play.at('r3').commit).toBe(1);
    expect(replies.map((m) => ('missing' in m ? m.missing : -1))).toEqual([0, 2]);
  });

  it("a follower that missed three slots receives them from the new leader, under the new leader's ballot", () => {
    const play = new Play();
    play.elect('r1', 'r2');
    for (const v of ['x', 'y', 'z']) play.propose('r1', v, 'r2');
    play.act({ type: 'Commit', i: 'r1' });
    for (const m of play.act({ type: 'Heartbeat', i: 'r1' }).filter(({ to }) => to === 'r2'))
      play.deliver(m);
    play.elect('r2', 'r1');
    for (let n = 0; n < 2; n++) {
      const [heartbeat] = play.act({ type: 'Heartbeat', i: 'r2' }).filter(({ to }) => to === 'r3');
      const [reply] = heartbeat === undefined ? [] : play.deliver(heartbeat);
      if (reply === undefined) throw new Error('no reply');
      for (const m of play.deliver(reply)) play.deliver(m);
    }
    expect(
      play
        .at('r3')
        .votes.slice()
        .map(({ bal }) => bal),
    ).toEqual([2, 2, 2]);
    const [last] = play.act({ type: 'Heartbeat', i: 'r2' }).filter(({ to }) => to === 'r3');
    if (last !== undefined) play.deliver(last);
    expect(play.at('r3').commit).toBe(3);
  });

  it('a delayed heartbeat does not lower the commit index', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    const old = play.act({ type: 'Heartbeat', i: 'r1' });
    play.propose('r1', 'x', 'r2');
    play.act({ type: 'Commit', i: 'r1' });
    for (const m of [...play.act({ type: 'Heartbeat', i: 'r1' }), ...old]) play.deliver(m);
    expect(play.at('r2').commit).toBe(1);
  });
});

describe('a crash (section 2.5)', () => {
  it('a server keeps its ballot, votes and commit index in a crash, and never reuses a ballot', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    play.propose('r1', 'x', 'r2');
    play.act({ type: 'Commit', i: 'r1' });
    play.act({ type: 'Restart', i: 'r1' });
    expect(play.at('r1')).toMatchObject({ maxBal: 1, commit: 1, phase: 'idle', acks: [] });
    expect(play.log('r1')).toBe('x');
    play.act({ type: 'Phase1a', i: 'r1' });
    expect(play.at('r1').maxBal).toBe(4);
  });
});

describe('ballots (section 2.5)', () => {
  it('with two possible leaders, the first uses ballots 1, 3, 5 and the second uses ballots 2, 4, 6', () => {
    const two = config({ order: ['r2', 'r3'] });
    expect([1, 2, 3, 4, 5].map((b) => Owner(two, b))).toEqual(['r2', 'r3', 'r2', 'r3', 'r2']);
    const next = (i: string, maxBal: number) =>
      protocol.step(two, i, { ...protocol.init(two, i), maxBal }, { type: 'Phase1a' })?.state
        .maxBal;
    expect([0, 1, 2, 3, 4].map((b) => next('r2', b))).toEqual([1, 3, 3, 5, 5]);
    expect([0, 1, 2, 3, 4].map((b) => next('r3', b))).toEqual([2, 2, 4, 4, 6]);
    expect(next('r1', 0)).toBeUndefined();
  });
});

describe('messages that no correct server sends', () => {
  const s = protocol.init(cluster, 'r1');

  it('a server refuses an accept request for a slot that is too far beyond the end of its log', () => {
    const m = { type: '2a', to: 'r1', bal: 2, slot: MAX_GAP + 1, val: { type: 'noop' } } as const;
    expect(protocol.step(cluster, 'r1', s, { type: 'Phase2b', m })).toBeUndefined();
    expect(
      protocol.step(cluster, 'r1', s, { type: 'Phase2b', m: { ...m, slot: 3 } })?.state.votes,
    ).toHaveLength(3);
  });

  it('a server whose snapshot ends at a very high slot accepts a proposal for the next slot', () => {
    const late = { ...s, commit: 2 * MAX_GAP, snapshot: { slot: 2 * MAX_GAP, machine: [] } };
    const m = {
      type: '2a',
      to: 'r1',
      bal: 2,
      slot: 2 * MAX_GAP + 1,
      val: { type: 'noop' },
    } as const;
    expect(protocol.step(cluster, 'r1', late, { type: 'Phase2b', m })?.state.votes).toHaveLength(1);
  });

  it('a server whose prepare request covers all slots ignores a promise that leaves out slot 1', () => {
    const prepares = protocol.step(cluster, 'r1', s, { type: 'Phase1a' })?.state ?? s;
    const m = { type: '1b', to: 'r1', from: 'r2', bal: 1, first: 2, votes: [] } as const;
    expect(protocol.step(cluster, 'r1', prepares, { type: 'ReceivePromise', m })).toBeUndefined();
    expect(
      protocol.step(cluster, 'r1', prepares, { type: 'ReceivePromise', m: { ...m, first: 1 } }),
    ).toBeDefined();
  });
});
