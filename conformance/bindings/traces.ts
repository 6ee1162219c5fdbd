/**
 * The specifications that validate the logs of running servers, by the protocol name in the log.
 */
export const traceSpecifications: Readonly<Record<string, string>> = {
  raft: 'spec/raft/TraceRaftExtended.tla',
  'pull-raft': 'spec/pull-raft/TracePullRaft.tla',
  'multi-paxos': 'spec/multi-paxos/TraceMultiPaxosExtended.tla',
};

/**
 * A configuration that is given without its specification is for one of these modules, which have
 * no follower reads.
 */
export const plainTraceSpecifications: Readonly<Record<string, string>> = {
  ...traceSpecifications,
  raft: 'spec/raft/TraceRaftLease.tla',
  'multi-paxos': 'spec/multi-paxos/TraceMultiPaxos.tla',
};

/** The specifications that validate the logs of other implementations, by format. */
export const foreignFormats: Readonly<Record<string, string>> = {
  etcd: 'spec/raft/TraceEtcd.tla',
  ccf: 'spec/raft/TraceCCF.tla',
};
