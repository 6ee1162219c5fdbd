/** The assemblies of MultiPaxos, with each step checked as a server takes it. */
import * as code from '../../../src/multi-paxos/index.ts';
import { multiPaxos as runnable } from '../../../src/replica/protocols/multi-paxos.ts';
import { onServers } from '../common/server/as-server.ts';
import { recordDisk } from '../common/server/disk.ts';
import type { Server } from '../common/server/server.ts';

const multiPaxosServer: Server<
  code.MultiPaxosModelConfig,
  code.MultiPaxosState,
  code.MultiPaxosMessage,
  code.MultiPaxosDurable
> = {
  config: ({ bounds: _bounds, values: _values, reads: _reads, ...settings }) => settings,
  decode: runnable.decode,
  decodeDurable: code.decodeDurable,
  diskFor: () =>
    recordDisk<code.MultiPaxosConfig, code.MultiPaxosState, code.MultiPaxosDurable>(runnable),
  withMachine: (s, machine) => ({
    ...s,
    ...(s.snapshot && { snapshot: { ...s.snapshot, machine } }),
  }),
};

export const multiPaxosOnServers: typeof code = {
  ...code,
  multiPaxos: onServers(code.multiPaxos, multiPaxosServer),
  multiPaxosSnapshots: onServers(code.multiPaxosSnapshots, multiPaxosServer),
  multiPaxosMembers: onServers(code.multiPaxosMembers, multiPaxosServer),
  multiPaxosExtended: onServers(code.multiPaxosExtended, multiPaxosServer),
  multiPaxosStep: onServers(code.multiPaxosStep, multiPaxosServer),
  multiPaxosSnapshotsStep: onServers(code.multiPaxosSnapshotsStep, multiPaxosServer),
  multiPaxosMembersStep: onServers(code.multiPaxosMembersStep, multiPaxosServer),
};
