/** Linearizable reads that use no slot: src/multi-paxos/reads.ts. */
import { describe, expect, it } from 'vitest';
import { Play } from './models.ts';

describe('reads', () => {
  it('a read waits for earlier proposals to commit, and for a heartbeat round that began after the read', () => {
    const play = new Play();
    play.elect('r1', 'r2');
    play.propose('r1', 'x', 'r3');
    const [early] = play.act({ type: 'Heartbeat', i: 'r1' }).filter(({ to }) => to === 'r2');
    play.act({ type: 'ClientRead', i: 'r1', r: 'q1' });
    play.act({ type: 'StartReadRound', i: 'r1' });
    if (early !== undefined) play.exchange([early], 'r2');
    expect(play.may({ type: 'AnswerReads', i: 'r1' })).toBe(false);
    play.exchange(play.act({ type: 'Heartbeat', i: 'r1' }), 'r2');
    expect(play.may({ type: 'AnswerReads', i: 'r1' })).toBe(false);
    play.act({ type: 'Commit', i: 'r1' });
    expect(play.send({ type: 'AnswerReads', i: 'r1' })).toEqual({
      type: 'ReadResponse',
      bal: 0,
      read: 'q1',
      index: 1,
    });
  });
});
