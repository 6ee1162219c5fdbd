/** Raft's assemblies, with each step checked as a server takes it. */
import * as code from '../../../src/raft/index.ts';
import { leaseTimesOf } from '../../../src/raft/leases.ts';
import { raft as runnable } from '../../../src/replica/protocols/raft.ts';
import { onServers } from '../common/server/as-server.ts';
import { recordDisk } from '../common/server/disk.ts';
import { type Server, withoutEntries } from '../common/server/server.ts';

export const raftServer: Server<
  code.RaftModelConfig,
  code.RaftState,
  code.RaftMessage,
  code.RaftDurable
> = {
  config(c, self) {
    const { bounds: _bounds, values: _values, reads: _reads, ...shared } = c;
    const { leases: _leases, leasesOf: _leasesOf, ...settings } = shared;
    const condense = (machine: readonly string[]): readonly string[] => [...machine];
    const leases = leaseTimesOf(c, self);
    return { ...runnable.config(c.initVoters, condense, c.servers, leases), ...settings };
  },
  decode: runnable.decode,
  decodeDurable: code.decodeDurable,
  diskFor: () => recordDisk<code.RaftConfig, code.RaftState, code.RaftDurable>(runnable),
  sparse(s) {
    // A missing nextIndex stands for the leader's own, and other servers need none.
    const isImplied = (n: number, j: string): boolean =>
      s.state !== 'Leader' || (j !== s.leaderId && n === s.nextIndex[s.leaderId ?? j]);
    const { extended } = s;
    return {
      ...s,
      nextIndex: withoutEntries(s.nextIndex, isImplied),
      matchIndex: withoutEntries(s.matchIndex, (n) => n === 0),
      ...(extended && {
        extended: { ...extended, offsets: withoutEntries(extended.offsets, (n) => n === 0) },
      }),
    };
  },
  withMachine: (s, machine) => ({ ...s, machine, snapshot: { ...s.snapshot, machine } }),
};

export const raftOnServers: typeof code = {
  ...code,
  raft: onServers(code.raft, raftServer),
  raftStep: onServers(code.raftStep, raftServer),
  raftLease: onServers(code.raftLease, raftServer),
  raftExtended: onServers(code.raftExtended, raftServer),
  raftExtendedStep: onServers(code.raftExtendedStep, raftServer),
};
