/**
 * The property-based tests of pull-based Raft must catch faults that need more members, or longer
 * logs, than the small models have.
 */

import { describe, expect, it } from 'vitest';
import { pullRaftBinding } from '../../../../conformance/bindings/pull-raft/binding.ts';
import { pullRaftCore } from '../../../../conformance/bindings/pull-raft/core.ts';
import { pullRaftReconfigBinding } from '../../../../conformance/bindings/pull-raft/reconfig.ts';
import { pullRaftSync } from '../../../../conformance/bindings/pull-raft/snapshots.ts';
import { pullRaftReconfigWide } from '../../../../conformance/bindings/pull-raft/wide.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { at } from '../../../../src/core/index.ts';
import * as code from '../../../../src/pull-raft/index.ts';
import { root } from '../../runner/replay/missing-term.ts';

type Fault = (outcome: code.PullRaftOutcome, input: code.PullRaftInput) => code.PullRaftOutcome;

/** The code, with a change to the results of its actions. */
function faulty(fault: Fault): typeof code {
  const protocol: typeof code.protocol = {
    ...code.protocol,
    step: (c, i, s, input) => fault(code.protocol.step(c, i, s, input), input),
  };
  return {
    ...code,
    pullRaft: { ...code.pullRaft, protocol },
    pullRaftSnapshots: { ...code.pullRaftSnapshots, protocol },
  };
}

describe('a property-based test of pull-based Raft catches', () => {
  it('a primary that answers only 16 reads of a batch', async () => {
    const own = faulty((outcome) => outcome && { ...outcome, send: outcome.send.slice(0, 16) });
    const checked = expectLockstep(pullRaftBinding(pullRaftCore, own), { root, model: 'wide_2' });
    await expect(checked).rejects.toThrow(/AnswerReads\(\S+\) leads to different states/);
  });

  it('a snapshot that gives the entry before the retained ones its own term', async () => {
    const own = faulty((outcome, input) => {
      const snapshot = outcome?.state.snapshot;
      if (
        input.type !== 'TakeSnapshot' ||
        outcome === undefined ||
        snapshot?.retained === undefined
      )
        return outcome;
      const { after, entries } = snapshot.retained;
      const retained = {
        after: after.index < 10 ? after : { ...after, term: snapshot.position.term },
        entries,
      };
      return { ...outcome, state: { ...outcome.state, snapshot: { ...snapshot, retained } } };
    });
    const checked = expectLockstep(pullRaftBinding(pullRaftSync, own), { root, model: 'wide_4' });
    await expect(checked).rejects.toThrow(/SnapshotFitsItsEntries/);
  });

  it('an election that needs five of seven votes', async () => {
    const replicaSet: typeof code.reconfig.replicaSet = (c) => {
      const model = code.reconfig.replicaSet(c);
      const isRefused = (s: code.reconfig.ReplicaSet, a: code.reconfig.Action): boolean =>
        a.type === 'BecomePrimary' &&
        a.Q.length === 4 &&
        at(s.members, a.i).config.members.length === 7;
      return { ...model, next: (s, a) => (isRefused(s, a) ? undefined : model.next(s, a)) };
    };
    const binding = pullRaftReconfigBinding({ ...code.reconfig, replicaSet });
    await expect(
      expectLockstep({ ...binding, wide: pullRaftReconfigWide }, { root, model: 'wide_7' }),
    ).rejects.toThrow(/BecomePrimary/);
  });
});
