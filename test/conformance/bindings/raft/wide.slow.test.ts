/**
 * Raft's property-based tests catch bugs that need a larger cluster, a longer batch or a larger
 * number than any small model has.
 */

import { expect, test } from 'vitest';
import type { RaftModule } from '../../../../conformance/bindings/raft/binding.ts';
import { raftBinding } from '../../../../conformance/bindings/raft/binding.ts';
import { raftCore } from '../../../../conformance/bindings/raft/core.ts';
import { raftExtended } from '../../../../conformance/bindings/raft/extended.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import * as code from '../../../../src/raft/index.ts';

/** Changes the state or the input that an action sees. */
type Bug = (
  s: code.RaftState,
  input: code.RaftInput,
) => readonly [code.RaftState, code.RaftInput] | undefined;

function protocolWith(bug: Bug): typeof code.protocol {
  return {
    ...code.protocol,
    step: (c, i, s, input) => code.protocol.step(c, i, ...(bug(s, input) ?? [s, input])),
  };
}

/**
 * A difference from a long random walk takes longer to shrink, and the subject here is the
 * generator.
 */
function withoutRuns(module: RaftModule): RaftModule {
  const wide = module.actions.wide ?? expect.unreachable();
  const models = wide.models.map((model) => ({ ...model, far: { count: 0, depth: 0 } }));
  return { ...module, actions: { ...module.actions, wide: { ...wide, models } } };
}

function plain(bug: Bug, model: string): Promise<unknown> {
  const binding = raftBinding(withoutRuns(raftCore), {
    ...code,
    raft: { ...code.raft, protocol: protocolWith(bug) },
  });
  return expectLockstep(binding, { model });
}

function extended(bug: Bug, model: string): Promise<unknown> {
  const binding = raftBinding(withoutRuns(raftExtended), {
    ...code,
    raftExtended: { ...code.raftExtended, protocol: protocolWith(bug) },
  });
  return expectLockstep(binding, { model });
}

test('three votes elect a leader among any number of voters', async () => {
  const bug: Bug = (s, input) =>
    input.type === 'BecomeLeader' &&
    s.votesGranted.filter((j) => code.Voters(s).includes(j)).length >= 3
      ? [{ ...s, votesGranted: [...s.votesGranted, ...code.Voters(s)] }, input]
      : undefined;
  await expect(plain(bug, 'wide_9')).rejects.toThrow(/The code .*BecomeLeader/);
});

test('a follower reads only the first 20 entries of a batch', async () => {
  const bug: Bug = (s, input) =>
    input.type === 'HandleAppendEntriesRequest'
      ? [s, { ...input, m: { ...input.m, entries: input.m.entries.slice(0, 20) } }]
      : undefined;
  await expect(plain(bug, 'wide_4')).rejects.toThrow(/HandleAppendEntriesRequest\(/);
});

test('a read index has 16 bits', async () => {
  const bug: Bug = (s, input) =>
    input.type === 'HandleReadIndexResponse'
      ? [s, { ...input, m: { ...input.m, index: input.m.index % 2 ** 16 } }]
      : undefined;
  await expect(extended(bug, 'wide_3')).rejects.toThrow(/HandleReadIndexResponse\(/);
});
