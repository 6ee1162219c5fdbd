/** Tests how members send and handle heartbeats. */
import { describe, expect, it } from 'vitest';
import { actions } from '../../../src/pull-raft/index.ts';
import {
  c,
  candidate,
  dryRunCandidate,
  entries,
  heartbeat,
  heartbeatAnswer,
  position,
  positions,
  primary,
  reading,
  secondary,
} from './make.ts';

const { Heartbeat, HandleHeartbeatRequest, HandleHeartbeatResponse } = actions;

const log = entries(1, 2);

describe('Heartbeat (the paper, heartbeats)', () => {
  const s = primary(2, { log, commitPoint: position(2, 2), reading: reading({ round: 3 }) });

  it("a heartbeat carries the sender's term, its commit point, and the term and index of its last log entry", () => {
    const result = Heartbeat(c, 's1', s, 's2');
    const fields = { term: 2, position: position(2, 2), commitPoint: position(2, 2), round: 3 };
    expect(result?.send).toEqual([{ type: 'HeartbeatRequest', to: 's2', from: 's1', ...fields }]);
    expect(result?.state).toBe(s);
  });

  it('a server in any role can send a heartbeat to every server except itself', () => {
    for (const t of [secondary(), dryRunCandidate(2), candidate(2), primary(2)])
      expect(['s1', 's2', 's3'].filter((j) => Heartbeat(c, 's1', t, j) !== undefined)).toEqual([
        's2',
        's3',
      ]);
  });
});

describe('HandleHeartbeatRequest (the paper, heartbeats)', () => {
  const s = secondary({ currentTerm: 2, log, commitPoint: position(1, 1) });

  it("a server that receives a heartbeat records how far the sender's log reaches, and replies with how far its own log reaches", () => {
    const result = HandleHeartbeatRequest(
      's1',
      s,
      heartbeat(2, position(2, 3), { commitPoint: position(2, 2), round: 5 }),
    );
    const fields = { term: 2, position: position(2, 2), commitPoint: position(1, 1), round: 5 };
    expect(result).toEqual({
      state: { ...s, lastPosition: positions({ s2: position(2, 3) }), commitPoint: position(2, 2) },
      send: [{ type: 'HeartbeatResponse', to: 's2', from: 's1', ...fields }],
    });
  });

  it("an outdated heartbeat does not lower the receiver's record of how far the sender's log reaches", () => {
    const t = { ...s, lastPosition: positions({ s2: position(2, 1) }) };
    expect(HandleHeartbeatRequest('s1', t, heartbeat(2, position(1, 4)))?.state).toBe(t);
    expect(
      HandleHeartbeatRequest('s1', t, heartbeat(2, position(2, 1)))?.state.lastPosition,
    ).toEqual(t.lastPosition);
  });

  it('a server answers a heartbeat of an older term with its own current term', () => {
    expect(HandleHeartbeatRequest('s1', s, heartbeat(1, position(1, 1)))?.send).toMatchObject([
      { term: 2 },
    ]);
    expect(HandleHeartbeatRequest('s1', s, heartbeat(3, position(1, 1)))).toBeUndefined();
  });

  it('a server in any role answers a heartbeat and keeps its role', () => {
    for (const t of [dryRunCandidate(2), candidate(2), primary(2)]) {
      const result = HandleHeartbeatRequest('s1', t, heartbeat(2, position(2, 3)));
      expect(result?.state).toEqual({ ...t, lastPosition: positions({ s2: position(2, 3) }) });
      expect(result?.send).toHaveLength(1);
    }
  });
});

describe('HandleHeartbeatResponse (the paper, heartbeats, and thesis 6.4)', () => {
  const waiting = reading({ queue: ['r2'], batch: ['r1'], round: 4, acks: ['s1'] });
  const s = primary(2, { log, commitPoint: position(2, 2), reading: waiting });

  it('a primary counts a response to its latest heartbeat toward the majority that it needs to answer pending reads', () => {
    expect(
      HandleHeartbeatResponse(s, heartbeatAnswer(2, position(2, 2), { round: 4, from: 's3' })),
    ).toEqual({
      state: {
        ...s,
        lastPosition: positions({ s3: position(2, 2) }),
        reading: { ...waiting, acks: ['s1', 's3'] },
      },
      send: [],
    });
  });

  it.each([
    ['of an old round', s, heartbeatAnswer(2, position(0, 0), { round: 3 })],
    ['of a future round', s, heartbeatAnswer(2, position(0, 0), { round: 5 })],
    ['of an old term', s, heartbeatAnswer(1, position(0, 0), { round: 4 })],
    [
      'while no batch waits',
      primary(2, { log, reading: reading({ queue: ['r1'], round: 4 }) }),
      heartbeatAnswer(2, position(0, 0), { round: 4 }),
    ],
  ])(
    'a heartbeat response confirms leadership only for waiting reads of the same term and heartbeat round (ignored: a response %s)',
    (_, t, m) => {
      expect(HandleHeartbeatResponse(t, m)?.state.reading).toBe(t.reading);
      const news = { ...m, position: position(2, 1) };
      expect(HandleHeartbeatResponse(t, news)?.state.lastPosition).toEqual(
        positions({ s2: position(2, 1) }),
      );
    },
  );

  it('a duplicate heartbeat response is not counted twice for a read', () => {
    const t = {
      ...s,
      lastPosition: positions({ s2: position(2, 2) }),
      reading: { ...waiting, acks: ['s1', 's2'] },
    };
    expect(
      HandleHeartbeatResponse(t, { ...heartbeatAnswer(2, position(2, 2), { round: 4 }) })?.state
        .reading,
    ).toBe(t.reading);
  });

  it('a server handles a heartbeat response of a newer term only after it has adopted that term', () => {
    expect(
      HandleHeartbeatResponse(s, heartbeatAnswer(3, position(2, 2), { round: 4 })),
    ).toBeUndefined();
  });
});
