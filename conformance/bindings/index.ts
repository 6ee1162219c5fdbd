/** The bindings of Lockstep's protocols, and their seeded faults. */
export { bindings } from './all.ts';
export type { Variable as ClientVariable } from './client/generated.ts';
export { known } from './known.ts';
export type { Variable as MultiPaxosVariable } from './multi-paxos/generated.ts';
export { faultLists } from './mutants.ts';
export type { Variable as PaxosVariable } from './paxos/generated.ts';
export type { Variable as PullRaftVariable } from './pull-raft/generated.ts';
export type { Variable as RaftVariable } from './raft/generated.ts';
export type { Variable as RaftOnDiskVariable } from './storage/generated-raft-on-disk.ts';
export { foreignFormats, plainTraceSpecifications, traceSpecifications } from './traces.ts';
