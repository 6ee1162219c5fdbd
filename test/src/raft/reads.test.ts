/** Reads that write nothing to the log. */
import { describe, expect, it } from 'vitest';
import { actions, HasCommittedInTerm } from '../../../src/raft/index.ts';
import {
  candidate,
  entries,
  follower,
  leader,
  members,
  noop,
  preCandidate,
  reading,
  snapshot,
} from './make.ts';

const { AnswerReads, ClientRead, StartReadRound } = actions;

const r1 = { read: 'r1', index: 2 };
const r2 = { read: 'r2', index: 2 };
const log = [...entries(1), noop(2)];

describe('ClientRead (section 8, thesis 6.4, step 1)', () => {
  it('a leader queues a read together with its current commit index', () => {
    const s = leader(2, { log, commitIndex: 2 });
    expect(ClientRead(s, 'r1')).toEqual({
      state: { ...s, reading: reading({ queue: [r1] }) },
      send: [],
    });
  });

  it('a read that arrives while heartbeats are confirming earlier reads is queued for the next round', () => {
    const s = leader(2, {
      log,
      commitIndex: 2,
      reading: reading({ queue: [r2], batch: [{ read: 'r0', index: 1 }], round: 4, acks: ['s1'] }),
    });
    expect(ClientRead(s, 'r1')?.state.reading).toEqual({
      ...s.reading,
      queue: [{ ...r1 }, r2].sort((a, b) => (a.read < b.read ? -1 : 1)),
    });
  });

  it('a leader refuses reads until it has committed an entry of its own term (section 8)', () => {
    expect(ClientRead(leader(2, { log, commitIndex: 1 }), 'r1')).toBeUndefined();
    expect(ClientRead(leader(2, { log }), 'r1')).toBeUndefined();
  });

  it('only a leader accepts reads', () => {
    const rest = { log, commitIndex: 2 };
    for (const s of [
      follower({ currentTerm: 2, ...rest }),
      preCandidate(2, rest),
      candidate(2, rest),
    ])
      expect(ClientRead(s, 'r1')).toBeUndefined();
  });
});

describe('HasCommittedInTerm (section 8)', () => {
  it("`HasCommittedInTerm` is true only if the leader's last committed entry is of its current term", () => {
    expect(HasCommittedInTerm(leader(2, { log, commitIndex: 2 }))).toBe(true);
    expect(HasCommittedInTerm(leader(2, { log, commitIndex: 1 }))).toBe(false);
    expect(HasCommittedInTerm(leader(2, { snapshot: snapshot(3, 2), commitIndex: 3 }))).toBe(true);
    expect(HasCommittedInTerm(leader(3, { snapshot: snapshot(3, 2), commitIndex: 3 }))).toBe(false);
  });

  it('a leader with an empty log does not count as having committed an entry in its term', () => {
    expect(HasCommittedInTerm(leader(1))).toBe(false);
  });
});

describe('StartReadRound (thesis 6.4, step 2)', () => {
  it('a leader that starts to confirm its leadership for reads moves all queued reads into one batch', () => {
    const s = leader(2, { log, commitIndex: 2, reading: reading({ queue: [r1, r2], round: 3 }) });
    expect(StartReadRound('s1', s)).toEqual({
      state: { ...s, reading: { queue: [], batch: [r1, r2], round: 4, acks: ['s1'] } },
      send: [],
    });
  });

  it('a leader starts no round of read confirmation while no read is queued', () => {
    expect(StartReadRound('s1', leader(2))).toBeUndefined();
  });

  it('a leader starts no round of read confirmation while another round is running', () => {
    expect(
      StartReadRound(
        's1',
        leader(2, { reading: reading({ queue: [r2], batch: [r1], round: 1, acks: ['s1'] }) }),
      ),
    ).toBeUndefined();
  });
});

describe('AnswerReads (thesis 6.4, steps 3 and 4)', () => {
  const confirmed = reading({
    queue: [r2],
    batch: [r1, { read: 'r3', index: 1 }],
    round: 4,
    acks: ['s1', 's2'],
  });
  const s = leader(2, { log, commitIndex: 2, lastApplied: 2, reading: confirmed });

  it('a leader answers a batch of reads once a majority confirms its leadership and it has applied up to their read indexes', () => {
    expect(AnswerReads(s)).toEqual({
      state: { ...s, reading: reading({ queue: [r2], round: 4 }) },
      send: [
        { type: 'ReadResponse', term: 0, read: 'r1', index: 2 },
        { type: 'ReadResponse', term: 0, read: 'r3', index: 2 },
      ],
    });
  });

  it('a leader answers no read until a majority has confirmed its leadership', () => {
    expect(AnswerReads({ ...s, reading: { ...confirmed, acks: ['s1'] } })).toBeUndefined();
    expect(AnswerReads({ ...s, reading: { ...confirmed, acks: [] } })).toBeUndefined();
  });

  it('reads are not answered until the state machine reaches every read index in the batch', () => {
    expect(AnswerReads({ ...s, lastApplied: 1 })).toBeUndefined();
  });

  it('a leader cannot take the AnswerReads action while no batch of reads is waiting', () => {
    expect(AnswerReads(leader(2, { reading: reading({ queue: [r1] }) }))).toBeUndefined();
    expect(AnswerReads(AnswerReads(s)?.state ?? s)).toBeUndefined();
  });

  it('acks from learners, or from a leader that was removed, do not confirm a read (thesis 4.2)', () => {
    const learning = { ...s, log: [noop(2), members(2, ['s1', 's3'], ['s2'])] };
    expect(AnswerReads(learning)).toBeUndefined();
    const removed = { ...s, log: [noop(2), members(2, ['s2', 's3'])] };
    expect(AnswerReads(removed)).toBeUndefined();
    expect(
      AnswerReads({ ...removed, reading: { ...confirmed, acks: ['s1', 's2', 's3'] } }),
    ).toBeDefined();
  });
});
