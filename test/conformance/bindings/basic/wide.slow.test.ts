import { expect, test } from 'vitest';
import { basicPullRaftBinding } from '../../../../conformance/bindings/basic/pull-raft.ts';
import { basicRaftBinding } from '../../../../conformance/bindings/basic/raft.ts';
import { basicPullRaftWide, basicRaftWide } from '../../../../conformance/bindings/basic/wide.ts';
import { opened } from '../../../../conformance/bindings/common/opened.ts';
import type { ClusterState } from '../../../../conformance/runner/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import * as pull from '../../../../src/basic/pull-raft.ts';
import * as push from '../../../../src/basic/raft.ts';
import { at } from '../../../../src/core/index.ts';

function checkRaft(model: string, Next: typeof push.Next): Promise<unknown> {
  return expectLockstep(
    { ...opened<ClusterState>(basicRaftBinding({ ...push, Next })), wide: basicRaftWide },
    { model },
  );
}

test('finds that any two votes are taken for a majority', async () => {
  const Next: typeof push.Next = (s, input) => {
    const wins = input.type === 'BecomeLeader' && s.votesGranted.length >= 2;
    const outcome = push.Next(wins ? { ...s, votesGranted: s.servers } : s, input);
    return wins && outcome !== undefined
      ? { ...outcome, state: { ...outcome.state, votesGranted: s.votesGranted } }
      : outcome;
  };
  await expect(checkRaft('wide_4', Next)).rejects.toThrow(/The code .*BecomeLeader/);
});

test('finds that the median of the indexes is taken after sorting them as strings', async () => {
  const Next: typeof push.Next = (s, input) => {
    if (input.type !== 'AdvanceCommitIndex') return push.Next(s, input);
    const indexes = s.servers.map((j) => (j === s.id ? s.log.length : at(s.matchIndex, j)));
    const median = indexes.toSorted()[(indexes.length - 1) >> 1] ?? 0;
    const outcome = push.Next(
      { ...s, matchIndex: Object.fromEntries(s.servers.map((j) => [j, median])) },
      input,
    );
    return outcome && { ...outcome, state: { ...outcome.state, matchIndex: s.matchIndex } };
  };
  await expect(checkRaft('wide_3', Next)).rejects.toThrow(/AdvanceCommitIndex/);
});

test('finds that only the first entry of a batch is checked for a conflict', async () => {
  const Next: typeof push.Next = (s, input) => {
    const outcome = push.Next(s, input);
    if (outcome === undefined || input.type !== 'AcceptAppendEntries') return outcome;
    const { prevLogIndex, entries } = input.m.body;
    const seemsKnown =
      prevLogIndex + entries.length <= s.log.length &&
      s.log[prevLogIndex]?.term === entries[0]?.term;
    return seemsKnown ? { ...outcome, state: { ...outcome.state, log: s.log } } : outcome;
  };
  await expect(checkRaft('wide_3', Next)).rejects.toThrow(/AcceptAppendEntries/);
});

test('finds that all pulled entries get the last term of their source', async () => {
  const Next: typeof pull.Next = (s, input) => {
    if (input.type !== 'AcceptEntries') return pull.Next(s, input);
    const { body } = input.m;
    const entries = body.entries.map((entry) => ({ ...entry, term: body.lastLogTerm }));
    return pull.Next(s, { ...input, m: { ...input.m, body: { ...body, entries } } });
  };
  const binding = {
    ...opened<ClusterState>(basicPullRaftBinding({ ...pull, Next })),
    wide: basicPullRaftWide,
  };
  await expect(expectLockstep(binding, { model: 'wide_3' })).rejects.toThrow(/AcceptEntries/);
});
