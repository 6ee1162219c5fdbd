/** Tests TypeOK with values at and just beyond the bounds of a model. */
import { describe, expect, it } from 'vitest';
import {
  invariants,
  type ObservedPullRaft,
  type PullRaftHistory,
  type PullRaftMessage,
  type PullRaftState,
} from '../../../src/pull-raft/index.ts';
import { deepFreeze } from '../freeze.ts';
import {
  entries,
  heartbeat,
  noop,
  position,
  positions,
  pull,
  pulled,
  reading,
  report,
  requestVote,
  stepUp,
  vote,
} from './make.ts';
import { config, start } from './models.ts';

/** Three terms, commands up to index 4, and so indexes up to 7; two reads; s3 does not vote. */
const c = deepFreeze(config({ voters: ['s1', 's2'] }));
const first = deepFreeze(start(c));

function holds(s: ObservedPullRaft): boolean {
  return invariants.TypeOK?.(c, deepFreeze(s)) === true;
}
const ofMember = (changes: Partial<PullRaftState>, i = 's1'): boolean => {
  const processes = Object.entries(first.processes).map(
    ([j, state]) => [j, j === i ? { ...state, ...changes } : state] as const,
  );
  return holds({ ...first, processes: Object.fromEntries(processes) });
};
const ofMessage = (m: PullRaftMessage): boolean => holds({ ...first, network: [m] });
const ofHistory = (changes: Partial<PullRaftHistory>): boolean =>
  holds({ ...first, history: { ...first.history, ...changes } });

const far = position(3, 7);
const command = { term: 3, value: 'v2' };

describe('TypeOK', () => {
  it('TypeOK holds in the initial state', () => {
    expect(holds(first)).toBe(true);
  });

  it.each<readonly [string, Partial<PullRaftState>]>([
    ['currentTerm', { currentTerm: 3 }],
    ['votedFor', { votedFor: 's3' }],
    ['log', { log: [noop(1), command] }],
    ['rollbackId, which has no bound', { rollbackId: 999 }],
    ['state', { state: 'DryRunCandidate' }],
    ['votesGranted', { votesGranted: ['s1', 's2'] }],
    ['syncSource', { syncSource: 's3' }],
    ['cursor, which has no bound', { cursor: 999 }],
    ['commitPoint', { commitPoint: far }],
    ['lastPosition', { lastPosition: positions({ s2: far, s3: far }) }],
    [
      'reading',
      { reading: reading({ queue: ['r1'], batch: ['r2'], round: 2, acks: ['s1', 's3'] }) },
    ],
  ])(
    'the type invariant TypeOK accepts the largest allowed value of the field %s',
    (_, changes) => {
      expect(ofMember(changes)).toBe(true);
    },
  );

  it.each<readonly [string, Partial<PullRaftState>]>([
    ['currentTerm beyond the last term', { currentTerm: 4 }],
    ['a negative currentTerm', { currentTerm: -1 }],
    ['a fractional currentTerm', { currentTerm: 1.5 }],
    ['a vote for an unknown server', { votedFor: 's4' }],
    ['an entry whose term is out of range', { log: [noop(4)] }],
    ['an entry with an unknown command', { log: entries(1) }],
    ['rollbackId', { rollbackId: -1 }],
    ['a vote from a non-voter', { votesGranted: ['s3'] }],
    ['a vote from an unknown server', { votesGranted: ['s4'] }],
    ['syncSource', { syncSource: 's4' }],
    ['cursor', { cursor: -2 }],
    ['a fractional cursor', { cursor: 0.5 }],
    ['a commitPoint whose term is out of range', { commitPoint: position(4, 7) }],
    ['a commitPoint whose index is out of range', { commitPoint: position(3, 8) }],
    ['a lastPosition with a negative index', { lastPosition: positions({ s2: position(1, -1) }) }],
    ['lastPosition without a member', { lastPosition: { s1: position(0, 0), s2: position(0, 0) } }],
    ['a lastPosition for the member itself', { lastPosition: positions({ s1: position(1, 1) }) }],
    ['an unknown read in the queue', { reading: reading({ queue: ['r3'] }) }],
    ['an unknown read in the batch', { reading: reading({ batch: ['r3'] }) }],
    ['more read rounds than reads', { reading: reading({ round: 3 }) }],
    ['an ack from an unknown server', { reading: reading({ acks: ['s4'] }) }],
  ])('TypeOK rejects an invalid server state: %s', (_, changes) => {
    expect(ofMember(changes)).toBe(false);
  });

  it('TypeOK rejects a state that lacks a server', () => {
    const { s3: _, ...processes } = first.processes;
    expect(holds({ ...first, processes })).toBe(false);
  });

  it("the invariant TypeOK fails if a server records its own log position in its table of peers' positions", () => {
    expect(ofMember({ lastPosition: positions({ s1: far }) }, 's2')).toBe(true);
    expect(ofMember({ lastPosition: positions({ s2: far }) }, 's2')).toBe(false);
  });

  const answer = pulled(3, [noop(1), command], 0, {
    commitPoint: far,
    rollbackId: 99,
    syncSource: 's3',
  });
  const beat = heartbeat(3, far, { commitPoint: far, round: 2 });
  const read = { type: 'ReadResponse', from: 's3', term: 0, read: 'r2', index: 7 } as const;

  it.each<readonly [string, PullRaftMessage]>([
    ['a request for a vote', requestVote(3, far)],
    ['a vote', vote(3, true)],
    ['a pull request', pull(7, true)],
    ['a pull response', answer],
    ['a report', report(3, { s1: far, s2: far, s3: far })],
    ['a report without a term', report(0, {})],
    ['a heartbeat', beat],
    ['a heartbeat response', { ...beat, type: 'HeartbeatResponse' }],
    ['a step-up request', stepUp(3)],
    ['an answer to a read', read],
  ])('TypeOK accepts a valid message: %s', (_, m) => {
    expect(ofMessage(m)).toBe(true);
  });

  it.each<readonly [string, PullRaftMessage]>([
    ['an unknown receiver', { ...stepUp(1), to: 's4' }],
    ['an unknown sender', { ...stepUp(1), from: 's4' }],
    ['a read response from an unknown sender', { ...read, from: 's4' }],
    ['a term out of range', stepUp(4)],
    ['a vote request with a position out of range', requestVote(1, position(4, 1))],
    ['a pull request with an index out of range', pull(8)],
    ['a pull response with an index out of range', { ...answer, index: 8 }],
    ['a pull response with an entry whose term is out of range', { ...answer, entries: [noop(4)] }],
    ['a pull response with a position out of range', { ...answer, position: position(3, 8) }],
    [
      'a pull response with a commit point out of range',
      { ...answer, commitPoint: position(4, 7) },
    ],
    ['a pull response with a negative rollback id', { ...answer, rollbackId: -1 }],
    ['a pull response with an unknown sync source', { ...answer, syncSource: 's4' }],
    ['a report with a position out of range', report(1, { s3: position(4, 1) })],
    ['a report that omits a member', { ...report(1, {}), positions: { s1: far, s2: far } }],
    ['a heartbeat with a position out of range', heartbeat(1, position(3, 8))],
    ['a heartbeat with a commit point out of range', { ...beat, commitPoint: position(3, 8) }],
    ['a heartbeat with a round out of range', { ...beat, round: 3 }],
    ['a response to an unknown read', { ...read, read: 'r3' }],
    ['a read response with an index out of range', { ...read, index: 8 }],
  ])('TypeOK rejects an invalid message: %s', (_, m) => {
    expect(ofMessage(m)).toBe(false);
  });

  it.each<readonly [string, Partial<PullRaftHistory>]>([
    ['elections', { elections: [{ term: 3, primary: 's3' }] }],
    ['written', { written: [[], [noop(1), command], []] }],
    ['committed', { committed: [{ entry: command, term: 3 }] }],
    ['asked', { asked: { r1: 7, r2: -1 } }],
  ])('TypeOK accepts a valid value of the history variable %s', (_, changes) => {
    expect(ofHistory(changes)).toBe(true);
  });

  it.each<readonly [string, Partial<PullRaftHistory>]>([
    ['an election in a term out of range', { elections: [{ term: 4, primary: 's1' }] }],
    ['the election of an unknown server', { elections: [{ term: 1, primary: 's4' }] }],
    ['logs for too few terms', { written: [[], []] }],
    ['a written entry whose term is out of range', { written: [[], [], [noop(4)]] }],
    ['a committed entry whose term is out of range', { committed: [{ entry: noop(4), term: 1 }] }],
    ['a commit in a term out of range', { committed: [{ entry: noop(1), term: 4 }] }],
    ['a read at an index above the range', { asked: { r1: 8, r2: -1 } }],
    ['a read at an index below the range', { asked: { r1: -2, r2: -1 } }],
    ['a missing read', { asked: { r1: 1 } }],
  ])('the type invariant TypeOK rejects malformed history variables (with %s)', (_, changes) => {
    expect(ofHistory(changes)).toBe(false);
  });
});
