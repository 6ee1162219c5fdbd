/** Raft: which of its features meet in a model of `conform`. */
import { raftBinding, raftConfig } from '../../../conformance/bindings/raft/binding.ts';
import { everyPairMeets } from './meeting.ts';

/** Of four voters three are a majority: only IsQuorum counts them, and the model `four` has it elect. */
const QUORUM = 'whether three vote or four matters to IsQuorum alone, which the model four tries with four';

everyPairMeets('Raft', {
  binding: raftBinding(),
  constants: raftConfig,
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
});
