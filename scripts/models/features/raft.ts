/** Raft: the features and settings that the default models must cover. */
import { raftBinding, raftConfig } from '../../../conformance/bindings/raft/binding.ts';
import { raftStepBinding } from '../../../conformance/bindings/raft/step.ts';
import type { RaftConfig, RaftModelConfig } from '../../../src/raft/index.ts';
import { raft } from '../../../src/replica/protocols/raft.ts';
import type { Features } from './coverage.ts';

/** Of four voters three are a majority: only IsQuorum counts them, and the model `four` has it elect. */
const QUORUM = 'whether three vote or four matters to IsQuorum alone, which the model four tries with four';

const THREE = ['a', 'b', 'c'];

export const raftFeatures: Features<RaftModelConfig, RaftConfig> = {
  title: 'Raft',
  sources: [
    { binding: raftBinding(), config: raftConfig },
    { binding: raftStepBinding(), config: raftConfig },
  ],
  features: {
    'third term': ({ bounds }) => bounds.electable.length > 2,
    'four voters': ({ initVoters }) => initVoters.length > 3,
    PreVote: ({ preVote }) => preVote,
    reads: ({ reads }) => reads.length > 0,
    snapshots: ({ bounds }) => bounds.compacting.length > 0,
    membership: ({ bounds }) => bounds.maxConfigs > 0,
    learners: ({ initLearners }) => initLearners.length > 0,
    transfer: ({ bounds }) => bounds.transferable.length > 0,
    crash: ({ bounds }) => bounds.crashable.length > 0,
    'one entry a request': ({ maxEntries }) => maxEntries === 1,
    values: ({ bounds }) => bounds.maxIndex > 0,
  },
  apart: {
    'third term, four voters': QUORUM,
    'third term, reads': 'StopLeading drops the reads that wait, and replies of an older term are not counted',
    'third term, learners': 'a learner follows as a voter does, and is in no majority of any term',
    'third term, transfer': 'StopLeading drops the transferee, and TimeoutNow counts in its own term alone',
    'four voters, PreVote': QUORUM,
    'four voters, reads': QUORUM,
    'four voters, snapshots': QUORUM,
    'four voters, membership': QUORUM,
    'four voters, learners': QUORUM,
    'four voters, transfer': QUORUM,
    'four voters, crash': QUORUM,
    'four voters, one entry a request': QUORUM,
    'four voters, values': QUORUM,
  },
  settings: {
    fields: {
      servers: true,
      initVoters: true,
      initLearners: true,
      preVote: true,
      noOp: true,
      pipelining: true,
      checkQuorum: true,
      maxEntries: true,
      condense: 'it replaces applied commands, which the specification keeps; the unit tests of snapshots cover it',
      leases: 'the binding of leases has its own settings',
      bounds: 'running servers have none',
    },
    servers: { 'the default server': raft.config(THREE, (machine) => machine, THREE) },
  },
};
