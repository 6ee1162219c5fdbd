/** The assembly of Paxos, with each step checked as a server takes it. */
import { decode, decodeDurable, majorities, paxos } from '../../../src/paxos/index.ts';
import { onServers } from '../common/server/as-server.ts';

/** A configuration of Paxos has no bounds. */
export const paxosOnServers: { paxos: typeof paxos; majorities: typeof majorities } = {
  paxos: onServers(paxos, { config: (c) => c, decode, decodeDurable }),
  majorities,
};
