/** Reads that write nothing to the log. */
import { describe, expect, it } from 'vitest';
import { actions } from '../../../src/pull-raft/index.ts';
import {
  c,
  candidate,
  dryRunCandidate,
  entries,
  noop,
  position,
  primary,
  reading,
  secondary,
} from './make.ts';

const { AnswerReads, ClientRead, StartReadRound } = actions;

const log = [...entries(1), noop(2)];
const rest = { log, commitPoint: position(2, 2) };

describe('ClientRead (Raft section 8, and thesis 6.4, step 1)', () => {
  it('a primary queues a client’s read', () => {
    const s = primary(2, rest);
    expect(ClientRead(s, 'r1')).toEqual({
      state: { ...s, reading: reading({ queue: ['r1'] }) },
      send: [],
    });
  });

  it('a read that arrives while heartbeats are confirming earlier reads is queued for the next round', () => {
    const s = primary(2, {
      ...rest,
      reading: reading({ queue: ['r2'], batch: ['r0'], round: 4, acks: ['s1'] }),
    });
    expect(ClientRead(s, 'r1')?.state.reading).toEqual({ ...s.reading, queue: ['r1', 'r2'] });
  });

  it('a primary refuses reads until it has committed an entry of its own term', () => {
    expect(ClientRead(primary(2, { log, commitPoint: position(1, 1) }), 'r1')).toBeUndefined();
    expect(ClientRead(primary(2, { log }), 'r1')).toBeUndefined();
    expect(ClientRead(primary(2), 'r1')).toBeUndefined();
  });

  it('only a primary accepts reads', () => {
    for (const s of [
      secondary({ currentTerm: 2, ...rest }),
      dryRunCandidate(2, rest),
      candidate(2, rest),
    ])
      expect(ClientRead(s, 'r1')).toBeUndefined();
  });
});

describe('StartReadRound (thesis 6.4, step 2)', () => {
  it('a primary that starts to confirm its leadership for reads moves all queued reads into one batch', () => {
    const s = primary(2, { ...rest, reading: reading({ queue: ['r1', 'r2'], round: 3 }) });
    expect(StartReadRound('s1', s)).toEqual({
      state: { ...s, reading: { queue: [], batch: ['r1', 'r2'], round: 4, acks: ['s1'] } },
      send: [],
    });
  });

  it('a primary starts no round of read confirmation while no read is queued', () => {
    expect(StartReadRound('s1', primary(2))).toBeUndefined();
  });

  it('a primary starts no round of read confirmation while another round is running', () => {
    const s = primary(2, {
      reading: reading({ queue: ['r2'], batch: ['r1'], round: 1, acks: ['s1'] }),
    });
    expect(StartReadRound('s1', s)).toBeUndefined();
  });
});

describe('AnswerReads (thesis 6.4, steps 3 and 4)', () => {
  const confirmed = reading({ queue: ['r2'], batch: ['r1', 'r3'], round: 4, acks: ['s1', 's2'] });
  const s = primary(2, { ...rest, reading: confirmed });

  it('once a majority confirms its leadership, the primary answers the whole batch of reads at its commit index', () => {
    expect(AnswerReads(c, 's1', s)).toEqual({
      state: { ...s, reading: reading({ queue: ['r2'], round: 4 }) },
      send: [
        { type: 'ReadResponse', from: 's1', term: 0, read: 'r1', index: 2 },
        { type: 'ReadResponse', from: 's1', term: 0, read: 'r3', index: 2 },
      ],
    });
  });

  it('a primary answers no read until a majority of the voters has confirmed its leadership', () => {
    for (const acks of [[], ['s1'], ['s2']])
      expect(AnswerReads(c, 's1', { ...s, reading: { ...confirmed, acks } })).toBeUndefined();
    const two = { ...c, voters: ['s1', 's3'] };
    expect(AnswerReads(two, 's1', s)).toBeUndefined();
    expect(
      AnswerReads(two, 's1', { ...s, reading: { ...confirmed, acks: ['s1', 's2', 's3'] } }),
    ).toBeDefined();
  });

  it('even a primary that is the only voter does not answer a queued read before it starts to confirm its leadership', () => {
    expect(
      AnswerReads(
        { ...c, voters: ['s1'] },
        's1',
        primary(2, { reading: reading({ queue: ['r1'] }) }),
      ),
    ).toBeUndefined();
  });
});
