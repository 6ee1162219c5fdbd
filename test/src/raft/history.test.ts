/** Tests what the history variables record. */
import { describe, expect, it } from 'vitest';
import { actions, invariants, stepProperties } from '../../../src/raft/index.ts';
import { deepFreeze } from '../freeze.ts';
import { config, model, run, type Scripted, server } from './models.ts';

const c = deepFreeze(config());

/** s1 is elected in term 1, with the vote of s2. */
const elected: readonly Scripted[] = [
  ['Timeout', 's1'],
  ['UpdateTerm', 's2', 1],
  ['HandleRequestVoteRequest', 's2', 's1'],
  ['HandleRequestVoteResponse', 's1', 's2'],
  ['BecomeLeader', 's1'],
];

/** As `elected`, with the no-op committed. */
const committed: readonly Scripted[] = [
  ...elected,
  ['AppendEntries', 's1', 's2'],
  ['HandleAppendEntriesRequest', 's2', 's1'],
  ['HandleAppendEntriesResponse', 's1', 's2'],
  ['AdvanceCommitIndex', 's1'],
];

describe('the history', () => {
  it("after an election, a commit and a read, the model's history variables record all three", () => {
    const s = run(c, ...committed, ['ClientRead', 's1', 'r1']);
    expect(s.history).toEqual({
      elections: [{ term: 1, leader: 's1' }],
      committed: [{ entry: { term: 1, type: 'noop' }, term: 1 }],
      asked: { r1: 1, r2: -1 },
    });
    expect(server(s, 's1').reading.queue).toEqual([{ read: 'r1', index: 1 }]);
  });

  it('the model does not let a client request a read with an id that was already used', () => {
    const s = run(c, ...committed, ['ClientRead', 's1', 'r1']);
    const m = model(c);
    expect(m.next(s, { type: 'ClientRead', i: 's1', r: 'r1' })).toBeUndefined();
    expect(m.next(s, { type: 'ClientRead', i: 's1', r: 'r2' })?.history.asked).toEqual({
      r1: 1,
      r2: 1,
    });
  });

  it('a model step that changes nothing, such as resending AppendEntries, returns the same state object instead of a copy', () => {
    const s = deepFreeze(run(c, ...elected, ['AppendEntries', 's1', 's2']));
    const m = model(c);
    expect(m.next(s, { type: 'AppendEntries', i: 's1', j: 's2' })).toBe(s);
    expect(m.next(s, { type: 'ClientRequest', i: 's1', v: 'v1' })?.history).toBe(s.history);
    expect(m.next(s, { type: 'Restart', i: 's3' })).toBe(s);
  });

  it("if a faulty leader commits a different entry at an already committed index, the model's history variable records the new entry", () => {
    const s = run(c, ...committed);
    const other = { term: 2, type: 'noop' } as const;
    const leader = { ...server(s, 's1'), currentTerm: 2, commitIndex: 0, log: [other, other] };
    const t = model(c).next(
      {
        ...s,
        processes: { ...s.processes, s1: { ...leader, matchIndex: { s1: 0, s2: 2, s3: 0 } } },
      },
      { type: 'AdvanceCommitIndex', i: 's1' },
    );
    expect(t?.history.committed.map(({ entry, term }) => [entry.term, term])).toEqual([
      [2, 2],
      [2, 2],
    ]);
  });
});

describe('the properties', () => {
  it('all properties hold through an election, a commit, a snapshot and a restart', () => {
    const script: readonly Scripted[] = [
      ...committed,
      ['Apply', 's1'],
      ['TakeSnapshot', 's1'],
      ['Restart', 's1'],
    ];
    for (let n = 1; n <= script.length; n++) {
      const s = run(c, ...script.slice(0, n - 1));
      const t = run(c, ...script.slice(0, n));
      for (const [name, holds] of Object.entries(invariants))
        expect([n, name, holds(c, t)]).toEqual([n, name, true]);
      for (const [name, holds] of Object.entries(stepProperties))
        expect([n, name, holds(c, s, t)]).toEqual([n, name, true]);
    }
  });

  it('no Raft property has the same name as an action', () => {
    expect(
      Object.keys(actions).filter((name) => name in invariants || name in stepProperties),
    ).toEqual([]);
  });
});
