/** The specifications that validate the logs of running servers, by the protocol name in the log. */
export const traceSpecifications: Readonly<Record<string, string>> = {
  raft: 'spec/raft/TraceRaftLease.tla',
  'pull-raft': 'spec/pull-raft/TracePullRaft.tla',
  'multi-paxos': 'spec/multi-paxos/TraceMultiPaxos.tla',
};

/** The specifications that validate the logs of other implementations, by format. */
export const foreignFormats: Readonly<Record<string, string>> = {
  etcd: 'spec/raft/TraceEtcd.tla',
  ccf: 'spec/raft/TraceCCF.tla',
};
