/** The history variables must record every fault, because the properties read them. */
import { describe, expect, it } from 'vitest';
import { initHistory, remember } from '../../../src/multi-paxos/history.ts';
import { actions, type Entry, type MultiPaxosState } from '../../../src/multi-paxos/index.ts';
import { config } from './models.ts';

const x: Entry = { type: 'value', value: 'x' };
const y: Entry = { type: 'value', value: 'y' };
const z: Entry = { type: 'value', value: 'z' };
const empty = initHistory(config());

function holding(commit: number, ...entries: readonly Entry[]): MultiPaxosState {
  return actions.Restart({ maxBal: 2, commit, votes: entries.map((val) => ({ bal: 2, val })) });
}

describe('the committed log', () => {
  const afterCommit = (
    before: MultiPaxosState,
    committed: readonly Entry[],
  ): readonly Entry[] | undefined =>
    remember({ ...empty, committed }, 'r2', { type: 'Commit' }, before, {
      ...before,
      commit: before.commit + 1,
    })?.committed;

  it('shows a wrong value that a leader had learned before it led', () => {
    expect(afterCommit(holding(1, y, z), [x])).toEqual([y, z]);
  });

  it('keeps the slots in the leader’s snapshot, and those after its commit', () => {
    const before = { ...holding(2, y, z), snapshot: { slot: 1, machine: ['y'] } };
    expect(afterCommit(before, [x, x, x, x])).toEqual([x, y, z, x]);
  });
});

describe('the votes that were cast', () => {
  it('do not include old votes of which a step has returned copies', () => {
    const after = remember(
      empty,
      'r2',
      { type: 'Propose', v: 'y' },
      holding(0, x),
      holding(0, x, y),
    );
    expect(after?.cast).toEqual([{ acc: 'r2', slot: 2, bal: 2, val: y }]);
  });
});
