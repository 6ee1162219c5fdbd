/**
 * Replays the counterexample of the missing term (SERVER-22136) in the code, up to the lost entry.
 */

import { beforeAll, describe, expect, it } from 'vitest';
import { pullRaftBinding } from '../../../../conformance/bindings/pull-raft/binding.ts';
import { pullRaftCore } from '../../../../conformance/bindings/pull-raft/core.ts';
import { withProgram } from '../../../../conformance/checker/index.ts';
import type { Model } from '../../../../conformance/checker/published.ts';
import type { TraceResult } from '../../../../conformance/runner/replay/index.ts';
import { invariants, type ObservedPullRaft } from '../../../../src/pull-raft/index.ts';
import { replay } from '../compare/at-once.ts';
import {
  along,
  configOf,
  constantsOf,
  counterexample,
  goldenTrace,
  labelOf,
  labelsOf,
  loadPullRaft,
  type PullRaftBinding,
  withTerm,
} from './missing-term.ts';

/** s3 reports its position after voting in term 2, and the primary of term 1 counts that report. */
const REPORT = 'UpdatePosition(s3)';
const COUNTED = 'HandleUpdatePositionRequest(s1, s3)';

let model: Model;
let labels: readonly string[];
beforeAll(async () => {
  model = await loadPullRaft('noterm_bug');
  labels = labelsOf(model, goldenTrace(model));
});

function replayed(binding: PullRaftBinding): TraceResult {
  const named = { name: 'golden', trace: goldenTrace(model) };
  const [result] = withProgram(model, (program) => replay(program, binding, [named])).traces;
  return result ?? expect.unreachable('no trace');
}

/** The states of the code along these actions. */
function play(binding: PullRaftBinding, labels: readonly string[]): readonly ObservedPullRaft[] {
  return along(binding.code(constantsOf(model)), labels);
}

function enabledIn(binding: PullRaftBinding, s: ObservedPullRaft): readonly string[] {
  const code = binding.code(constantsOf(model));
  return [...code.actions(s)].filter((action) => code.next(s, action) !== undefined).map(labelOf);
}

function last(states: readonly ObservedPullRaft[]): ObservedPullRaft {
  return states.at(-1) ?? expect.unreachable('no state');
}

describe('the counterexample of the specification without the term', () => {
  it("model checking pull-based Raft with no term in followers' progress reports gives the counterexample saved in the repository", () => {
    const { property, trace } = counterexample(model);
    expect(property).toBe('LeaderCompleteness');
    // Compares parsed values, because the order of record fields in the file does not matter.
    expect(trace).toEqual(goldenTrace(model));
  });

  it("pull-based Raft code with no term in followers' progress reports reproduces all 18 steps of the saved counterexample", () => {
    expect(labels).toHaveLength(18);
    expect(replayed(pullRaftBinding(pullRaftCore))).toMatchObject({
      verdict: 'identical',
      steps: 18,
      divergence: undefined,
    });
  });
});

describe('in the code without the term', () => {
  it("if followers' progress reports carry no term, the leader of term 1 accepts a report from a follower that has voted in term 2", () => {
    const states = play(
      pullRaftBinding(pullRaftCore),
      labels.slice(0, labels.indexOf(COUNTED) + 1),
    );
    const { processes } = last(states);
    expect(processes.s1).toMatchObject({ state: 'Primary', currentTerm: 1 });
    expect(processes.s3).toMatchObject({ currentTerm: 2, votedFor: 's2', log: [{ term: 1 }] });
    expect(processes.s1?.lastPosition.s3).toEqual({ term: 1, index: 1 });
  });

  it("if followers' progress reports carry no term, an old leader commits an entry that the new leader lacks", () => {
    const states = play(pullRaftBinding(pullRaftCore), labels);
    const { processes, history } = last(states);
    expect(history.committed).toEqual([{ entry: { term: 1 }, term: 1 }]);
    expect(processes.s1?.commitPoint).toEqual({ term: 1, index: 1 });
    expect(processes.s2).toMatchObject({ state: 'Primary', currentTerm: 2, log: [] });
  });

  it('running the saved pull-based Raft counterexample on the code violates LeaderCompleteness only in the last state', () => {
    const c = configOf(model);
    const violated = (s: ObservedPullRaft): readonly string[] =>
      Object.keys(invariants).filter((name) => invariants[name]?.(c, s) === false);
    const found = play(pullRaftBinding(pullRaftCore), labels).map(violated);
    expect(found.slice(0, -1).flat()).toEqual([]);
    expect(found.at(-1)).toEqual(['LeaderCompleteness']);
  });
});

describe('in the code with the term', () => {
  it("once pull-based Raft code includes the term in followers' progress reports, it no longer reproduces the saved counterexample", () => {
    const result = replayed(withTerm(pullRaftBinding(pullRaftCore)));
    // Replay compares all enabled steps, and s3 can report as soon as it has a sync source.
    expect(result).toMatchObject({
      verdict: 'divergent',
      steps: labels.indexOf('ChooseSyncSource(s3, s1)') + 1,
    });
    expect(result.message).toContain(REPORT);
  });

  it("if followers' progress reports carry the term, a report from a newer term makes the old leader step down before it can commit", () => {
    const binding = withTerm(pullRaftBinding(pullRaftCore));
    const before = labels.slice(0, labels.indexOf(COUNTED));
    const enabled = enabledIn(binding, last(play(binding, before)));
    expect(enabled).toContain('UpdateTerm(s1, 2)');
    expect(enabled).not.toContain(COUNTED);
    expect(enabled).not.toContain('AdvanceCommitPoint(s1)');
    const deposed = last(play(binding, [...before, 'UpdateTerm(s1, 2)', COUNTED]));
    expect(deposed.processes.s1).toMatchObject({
      state: 'Secondary',
      currentTerm: 2,
      commitPoint: { term: 0, index: 0 },
    });
    expect(enabledIn(binding, deposed)).not.toContain('AdvanceCommitPoint(s1)');
    expect(deposed.history.committed).toEqual([]);
  });
});
