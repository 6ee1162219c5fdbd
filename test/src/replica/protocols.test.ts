/** Tests which messages each protocol may send before its disk write completes. */
import { describe, expect, it } from 'vitest';
import { pullRaft } from '../../../src/replica/protocols/pull-raft.ts';
import { raft } from '../../../src/replica/protocols/raft.ts';

const NAMES: readonly string[] = ['n1', 'n2', 'n3'];

describe('messages sent during a disk write', () => {
  it('a pull-based Raft primary sends a message before its disk write ends only if the message does not depend on that write', () => {
    const c = pullRaft.config(NAMES, (machine) => machine, NAMES);
    const entry = { term: 2 };
    const [first, second] = [1, 2].map(
      (n) =>
        ({
          ...pullRaft.init(c, 'n1'),
          currentTerm: 2,
          state: 'Primary',
          log: Array(n).fill(entry),
        }) as const,
    );
    const m = {
      type: 'PullEntriesResponse',
      to: 'n2',
      from: 'n1',
      term: 2,
      index: 1,
      exclusive: true,
      entries: [entry],
      position: { term: 2, index: 2 },
      commitPoint: { term: 2, index: 1 },
      rollbackId: 0,
      primary: true,
    } as const;
    if (first === undefined || second === undefined) throw new Error('two states');
    expect(pullRaft.leavesEarly?.(m, first, second)).toBe(true);
    // The commit point covers an entry that is on no disk yet.
    expect(
      pullRaft.leavesEarly?.({ ...m, commitPoint: { term: 2, index: 2 } }, first, second),
    ).toBe(false);
    // Unless the first entry of its term is on disk, a restarted member would not know that it was
    // primary.
    expect(pullRaft.leavesEarly?.(m, { ...first, log: [] }, second)).toBe(false);
    expect(pullRaft.leavesEarly?.(m, { ...first, currentTerm: 1 }, second)).toBe(false);
    expect(pullRaft.leavesEarly?.(m, undefined, second)).toBe(false);
    expect(
      pullRaft.leavesEarly?.(
        { type: 'StepUpRequest', to: 'n2', from: 'n1', term: 2 },
        first,
        second,
      ),
    ).toBe(false);
  });

  it('a Raft leader sends a message before its disk write ends only if the message does not depend on that write', () => {
    const c = raft.config(NAMES, (machine) => machine, NAMES);
    const m = {
      type: 'AppendEntriesRequest',
      to: 'n2',
      term: 2,
      leaderId: 'n1',
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: [],
      round: 0,
    } as const;
    const s = { ...raft.init(c, 'n1'), currentTerm: 2, votedFor: 'n1' };
    const log = [{ type: 'noop', term: 2 }] as const;
    expect(raft.leavesEarly?.({ ...m, leaderCommit: 0 }, s, { ...s, log })).toBe(true);
    // The commit index covers an entry that is on no disk yet.
    expect(raft.leavesEarly?.({ ...m, leaderCommit: 1 }, s, { ...s, log })).toBe(false);
    // After a crash, the server could become leader of this term again.
    expect(
      raft.leavesEarly?.(
        { ...m, leaderCommit: 0 },
        { ...s, currentTerm: 1, votedFor: undefined },
        s,
      ),
    ).toBe(false);
    expect(raft.leavesEarly?.({ ...m, leaderCommit: 0 }, undefined, s)).toBe(false);
    expect(
      raft.leavesEarly?.(
        {
          type: 'AppendEntriesResponse',
          to: 'n1',
          from: 'n2',
          term: 2,
          success: true,
          prevLogIndex: 0,
          matchIndex: 1,
          round: 0,
        } as never,
        s,
        s,
      ),
    ).toBe(false);
  });
});
