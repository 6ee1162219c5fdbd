/** Tests which entries a primary commits, and how the other servers learn the commit point. */
import { describe, expect, it } from 'vitest';
import {
  actions,
  HasCommittedInTerm,
  type Position,
  type PullRaftState,
} from '../../../src/pull-raft/index.ts';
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
  pulled,
  secondary,
} from './make.ts';

const {
  AdvanceCommitPoint,
  HandleHeartbeatRequest,
  HandleHeartbeatResponse,
  HandlePullEntriesResponse,
  Rollback,
} = actions;

/** A primary of term 3 that knows these positions of s2 and s3. */
function knowing(
  s2: Position,
  s3: Position = position(0, 0),
  changes: Partial<PullRaftState> = {},
): PullRaftState {
  return primary(3, { log: entries(1, 2, 3, 3), lastPosition: positions({ s2, s3 }), ...changes });
}

/** The commit point after AdvanceCommitPoint, or `undefined` if the action is disabled. */
function committed(s: PullRaftState, config = c): Position | undefined {
  const result = AdvanceCommitPoint(config, 's1', s);
  if (result !== undefined)
    expect(result).toEqual({ state: { ...s, commitPoint: expect.any(Object) }, send: [] });
  return result?.state.commitPoint;
}

describe('AdvanceCommitPoint (the paper, commit)', () => {
  it('a primary commits the newest entry of its term that a majority has, counting itself', () => {
    expect(committed(knowing(position(3, 3)))).toEqual(position(3, 3));
    expect(committed(knowing(position(3, 4), position(3, 3)))).toEqual(position(3, 4));
  });

  it('a primary does not commit an entry that no other server has', () => {
    expect(committed(knowing(position(0, 0)))).toBeUndefined();
  });

  it('a primary moves its commit point only forward', () => {
    expect(
      committed(knowing(position(3, 3), position(0, 0), { commitPoint: position(3, 3) })),
    ).toBeUndefined();
    expect(
      committed(knowing(position(3, 3), position(0, 0), { commitPoint: position(3, 4) })),
    ).toBeUndefined();
    expect(
      committed(knowing(position(3, 4), position(0, 0), { commitPoint: position(3, 3) })),
    ).toEqual(position(3, 4));
  });

  it('a server that is not primary does not commit an entry, even if a majority has reported it', () => {
    const rest = {
      log: entries(3),
      lastPosition: positions({ s2: position(3, 1), s3: position(3, 1) }),
    };
    for (const s of [
      secondary({ currentTerm: 3, ...rest }),
      dryRunCandidate(3, rest),
      candidate(3, rest),
    ])
      expect(committed(s)).toBeUndefined();
    expect(committed(primary(3, rest))).toEqual(position(3, 1));
  });

  it('a secondary whose log ends in term 2 or 4 does not count toward committing an entry of term 3', () => {
    expect(committed(knowing(position(2, 4)))).toBeUndefined();
    expect(committed(knowing(position(4, 4), position(2, 9)))).toBeUndefined();
    expect(committed(knowing(position(2, 4), position(3, 4)))).toEqual(position(3, 4));
  });

  it('a primary with 4 entries commits only up to index 4, even if a secondary reports having index 9', () => {
    expect(committed(knowing(position(3, 9)))).toEqual(position(3, 4));
  });

  it("a non-voter's copy of an entry does not count toward committing that entry", () => {
    const two = { ...c, voters: ['s1', 's2'] };
    expect(committed(knowing(position(0, 0), position(3, 4)), two)).toBeUndefined();
    expect(committed(knowing(position(3, 3), position(3, 4)), two)).toEqual(position(3, 3));
  });

  it('the primary of a single-member replica set commits without any report', () => {
    expect(
      committed(primary(1, { log: entries(1) }), { ...c, servers: ['s1'], voters: ['s1'] }),
    ).toEqual(position(1, 1));
  });
});

describe('entries of older terms (Raft section 5.4.2, and the paper, commit)', () => {
  it('a primary does not commit an entry of an older term, even if every server has it', () => {
    const s = primary(3, {
      log: entries(1, 2),
      lastPosition: positions({ s2: position(2, 2), s3: position(2, 2) }),
    });
    expect(committed(s)).toBeUndefined();
  });

  it('a primary commits nothing while its own log has no entry of its current term', () => {
    const s = primary(3, {
      log: entries(1, 2),
      lastPosition: positions({ s2: position(3, 2), s3: position(3, 2) }),
    });
    expect(committed(s)).toBeUndefined();
  });

  it('committing the first entry of the primary’s term also commits the entries of older terms', () => {
    expect(committed(knowing(position(3, 3), position(3, 3)))).toEqual(position(3, 3));
    expect(
      HasCommittedInTerm(knowing(position(3, 3), position(0, 0), { commitPoint: position(3, 3) })),
    ).toBe(true);
    expect(
      HasCommittedInTerm(knowing(position(3, 3), position(0, 0), { commitPoint: position(2, 2) })),
    ).toBe(false);
  });
});

describe('learning the commit point from a heartbeat (SERVER-27123)', () => {
  const s = secondary({ currentTerm: 3, log: entries(1, 2, 2) });
  const learned = (
    commitPoint: Position,
    changes: Partial<PullRaftState> = {},
  ): readonly (Position | undefined)[] => {
    const member = { ...s, ...changes };
    const fromRequest = HandleHeartbeatRequest(
      's1',
      member,
      heartbeat(3, position(3, 9), { commitPoint }),
    )?.state.commitPoint;
    const fromAnswer = HandleHeartbeatResponse(
      member,
      heartbeatAnswer(3, position(3, 9), { commitPoint }),
    )?.state.commitPoint;
    return [fromRequest, fromAnswer];
  };
  const both = (p: Position): readonly Position[] => [p, p];

  it('a server whose log ends in term 2 adopts a commit point of term 2 from a heartbeat', () => {
    expect(learned(position(2, 2))).toEqual(both(position(2, 2)));
    expect(learned(position(2, 3))).toEqual(both(position(2, 3)));
  });

  it('a server caps a heartbeat’s commit point at the end of its own log (SERVER-39831)', () => {
    expect(learned(position(2, 7))).toEqual(both(position(2, 3)));
  });

  it('a server whose log ends in term 2 ignores a commit point of any other term in a heartbeat', () => {
    for (const p of [position(1, 1), position(3, 4), position(3, 1), position(0, 0)])
      expect(learned(p)).toEqual(both(position(0, 0)));
  });

  it('a heartbeat never moves the commit point back', () => {
    expect(learned(position(2, 2), { commitPoint: position(2, 3) })).toEqual(both(position(2, 3)));
  });

  it('a server with an empty log ignores a heartbeat’s commit point', () => {
    expect(learned(position(2, 2), { log: [] })).toEqual(both(position(0, 0)));
    expect(learned(position(0, 0), { log: [] })).toEqual(both(position(0, 0)));
  });
});

describe('learning the commit point from the sync source (SERVER-39831, SERVER-39367)', () => {
  const s = secondary({ currentTerm: 3, log: entries(1), syncSource: 's2' });

  it('a server adopts the commit point in a pull response, even if it points to an entry of an older term', () => {
    const m = pulled(3, entries(1, 2, 3), 1, { commitPoint: position(3, 3) });
    expect(HandlePullEntriesResponse(c, s, m)?.state.commitPoint).toEqual(position(3, 3));
    const older = pulled(3, entries(1, 2, 3), 1, { commitPoint: position(1, 1) });
    expect(HandlePullEntriesResponse(c, s, older)?.state.commitPoint).toEqual(position(1, 1));
  });

  it('a server that has pulled entries up to index 2 commits only up to 2, even if the sender has committed 3', () => {
    const m = {
      ...pulled(3, entries(1, 2), 1, { commitPoint: position(2, 3) }),
      position: position(3, 4),
    };
    expect(HandlePullEntriesResponse(c, s, m)?.state.commitPoint).toEqual(position(2, 2));
  });

  it('a server whose log ends in term 2 ignores a commit point of term 3 in a pull response', () => {
    const m = {
      ...pulled(3, entries(1, 2), 1, { commitPoint: position(3, 3) }),
      position: position(3, 3),
    };
    expect(HandlePullEntriesResponse(c, s, m)?.state.commitPoint).toEqual(position(0, 0));
    const known = { ...s, commitPoint: position(1, 1) };
    expect(HandlePullEntriesResponse(c, known, m)?.state.commitPoint).toBe(known.commitPoint);
  });

  it('a server ignores the commit point of a sync source whose log has diverged (SERVER-54374)', () => {
    const m = pulled(3, entries(2, 3), 1, { commitPoint: position(3, 2) });
    expect(HandlePullEntriesResponse(c, s, m)).toBeUndefined();
    expect(Rollback(c, s, m)?.state.commitPoint).toEqual(position(0, 0));
  });
});
