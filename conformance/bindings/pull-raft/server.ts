/** The assemblies of pull-based Raft, with each step checked as a server takes it. */
import { asGiven } from '../../../src/core/assert.ts';
import * as code from '../../../src/pull-raft/index.ts';
import { pullRaft as runnable } from '../../../src/replica/protocols/pull-raft.ts';
import { onServers } from '../common/server/as-server.ts';
import { recordDisk } from '../common/server/disk.ts';
import { type Server, withoutEntries } from '../common/server/server.ts';

const disk = recordDisk<code.PullRaftConfig, code.PullRaftState, code.PullRaftDurable>({
  ...runnable,
  // What a running server adds to its state is not durable.
  durable: (state) => runnable.durable(asGiven(state)),
});

function isNoPosition({ index }: code.Position): boolean {
  return index === 0;
}

const pullRaftServer: Server<
  code.PullRaftModelConfig,
  code.PullRaftState,
  code.PullRaftMessage,
  code.PullRaftDurable
> = {
  config: ({ bounds: _bounds, values: _values, reads: _reads, ...settings }) => settings,
  decode: runnable.decode,
  decodeDurable: code.decodeDurable,
  // Only a program with its own storage can retain entries, because the records have no place for
  // them.
  diskFor: (c) => ((c.maxRetained ?? 0) > 0 ? undefined : disk),
  sparse: (s) => ({ ...s, lastPosition: withoutEntries(s.lastPosition, isNoPosition) }),
  sparseMessage: (m) =>
    m.type === 'UpdatePositionRequest'
      ? { ...m, positions: withoutEntries(m.positions, isNoPosition) }
      : m,
  withMachine: (s, machine) => ({
    ...s,
    ...(s.snapshot && { snapshot: { ...s.snapshot, machine } }),
  }),
};

export const pullRaftOnServers: typeof code = {
  ...code,
  pullRaft: onServers(code.pullRaft, pullRaftServer),
  pullRaftSnapshots: onServers(code.pullRaftSnapshots, pullRaftServer),
  pullRaftMembers: onServers(code.pullRaftMembers, pullRaftServer),
  pullRaftStep: onServers(code.pullRaftStep, pullRaftServer),
  pullRaftSnapshotsStep: onServers(code.pullRaftSnapshotsStep, pullRaftServer),
  pullRaftMembersStep: onServers(code.pullRaftMembersStep, pullRaftServer),
};
