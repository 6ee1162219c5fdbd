/** Leadership transfer, and stepping down without a majority. */
import { describe, expect, it } from 'vitest';
import { actions } from '../../../src/pull-raft/index.ts';
import {
  c,
  candidate,
  dryRunCandidate,
  entries,
  position,
  positions,
  primary,
  reading,
  secondary,
  stepUp,
} from './make.ts';

const { HandleStepUpRequest, LoseQuorum, StepDown } = actions;

describe('StepDown (the paper, handover, and thesis 3.10)', () => {
  const log = entries(1, 2);
  const lastPosition = positions({ s2: position(2, 2), s3: position(2, 1) });
  const s = primary(2, {
    log,
    lastPosition,
    commitPoint: position(2, 2),
    reading: reading({ queue: ['r1'], round: 2 }),
  });

  it('in a leadership transfer, the primary steps down, drops its pending reads and tells its successor to run for election', () => {
    expect(StepDown(c, 's1', s, 's2')).toEqual({
      state: { ...s, state: 'Secondary', reading: reading() },
      send: [{ type: 'StepUpRequest', to: 's2', from: 's1', term: 2 }],
    });
  });

  it('a primary transfers leadership only to a server that has its whole log', () => {
    expect(StepDown(c, 's1', s, 's3')).toBeUndefined();
    expect(StepDown(c, 's1', { ...s, log: entries(1, 2, 2) }, 's2')).toBeUndefined();
    // An older term at the same index means a different log.
    expect(
      StepDown(c, 's1', { ...s, lastPosition: positions({ s2: position(1, 2) }) }, 's2'),
    ).toBeUndefined();
  });

  it('a primary cannot transfer leadership to itself, a non-voter or an unknown server', () => {
    const known = {
      ...s,
      lastPosition: {
        ...positions({ s1: position(2, 2), s2: position(2, 2), s3: position(2, 2) }),
        s4: position(2, 2),
      },
    };
    const two = { ...c, voters: ['s1', 's2'] };
    expect(
      ['s1', 's2', 's3', 's4'].filter((j) => StepDown(c, 's1', known, j) !== undefined),
    ).toEqual(['s2', 's3']);
    expect(
      ['s1', 's2', 's3', 's4'].filter((j) => StepDown(two, 's1', known, j) !== undefined),
    ).toEqual(['s2']);
  });

  it('only a primary that has written an entry in its current term can transfer leadership', () => {
    for (const t of [
      secondary({ currentTerm: 2, log, lastPosition }),
      dryRunCandidate(2, { log, lastPosition }),
      candidate(2, { log, lastPosition }),
    ])
      expect(StepDown(c, 's1', t, 's2')).toBeUndefined();
    const elected = primary(3, { log, lastPosition });
    expect(StepDown(c, 's1', elected, 's2')).toBeUndefined();
    // This also holds when all logs are empty, and therefore equal.
    expect(StepDown(c, 's1', primary(1), 's2')).toBeUndefined();
  });
});

describe('HandleStepUpRequest (the paper, handover, and thesis 3.10)', () => {
  const s = secondary({
    currentTerm: 2,
    votedFor: 's2',
    log: entries(1, 2),
    syncSource: 's2',
    cursor: 0,
  });

  it('a server that the primary asks to take over starts an election immediately, without a dry run (pre-vote)', () => {
    for (const dryRun of [false, true]) {
      const result = HandleStepUpRequest({ ...c, dryRun }, 's1', s, stepUp(2));
      expect(result?.state).toEqual(candidate(3, { log: s.log, syncSource: 's2', cursor: 0 }));
      expect(result?.send).toMatchObject([
        { type: 'RequestVoteRequest', to: 's2', term: 3, dryRun: false, position: position(2, 2) },
        { type: 'RequestVoteRequest', to: 's3', term: 3, dryRun: false, position: position(2, 2) },
      ]);
    }
  });

  it('a server does not handle a request to take over as primary if the request is from a different term', () => {
    for (const term of [1, 3])
      expect(HandleStepUpRequest(c, 's1', s, stepUp(term))).toBeUndefined();
  });

  it('only a secondary handles a request to take over as primary', () => {
    for (const t of [dryRunCandidate(2), candidate(2), primary(2)])
      expect(HandleStepUpRequest(c, 's1', t, stepUp(2))).toBeUndefined();
  });

  it('a server that is not eligible for election, such as a non-voter, ignores a request to take over as primary', () => {
    expect(HandleStepUpRequest({ ...c, voters: ['s2', 's3'] }, 's1', s, stepUp(2))).toBeUndefined();
  });
});

describe('LoseQuorum (thesis 6.2)', () => {
  const checking = { ...c, checkQuorum: true };
  const s = primary(2, {
    log: entries(1, 2),
    commitPoint: position(2, 2),
    reading: reading({ queue: ['r1'], round: 2 }),
  });

  it('a primary that hears from no majority becomes a secondary, keeps its term and vote, and drops its pending reads', () => {
    expect(LoseQuorum(checking, 's1', s, [])).toEqual({
      state: { ...s, state: 'Secondary', reading: reading() },
      send: [],
    });
  });

  it('a primary steps down if it has heard only from itself or from a non-voter', () => {
    expect(LoseQuorum(checking, 's1', s, ['s3'])).toBeUndefined();
    expect(LoseQuorum(checking, 's1', s, ['s1'])?.state.state).toBe('Secondary');
    expect(LoseQuorum({ ...checking, voters: ['s1', 's2'] }, 's1', s, ['s3'])?.state.state).toBe(
      'Secondary',
    );
  });

  it('without CheckQuorum, a primary does not step down when it loses contact with all other servers', () => {
    expect(LoseQuorum(c, 's1', s, [])).toBeUndefined();
    expect(LoseQuorum(checking, 's1', candidate(2), [])).toBeUndefined();
  });
});
