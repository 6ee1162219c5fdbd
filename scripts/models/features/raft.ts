/** Raft: the features and settings that the default models must cover. */

import { raftCore } from '../../../conformance/bindings/raft/core.ts';
import { raftExtended } from '../../../conformance/bindings/raft/extended.ts';
import { raftLease } from '../../../conformance/bindings/raft/leases.ts';
import { CheckQuorum, MaxEntries, NoOp, Pipelining, PreVote } from '../../../src/raft/constants.ts';
import type { LeaseTimes, RaftConfig, RaftModelConfig } from '../../../src/raft/index.ts';
import { leaseTimesOf } from '../../../src/raft/leases.ts';
import { raft } from '../../../src/replica/protocols/raft.ts';
import { type Features, sourcesIn } from './coverage.ts';
import { differ } from './own-settings.ts';

const CLOCKS = 'Clocks multiply the states, so only random walks combine these features.';

const THREE = ['a', 'b', 'c'];

/** The times of the servers that run with leases. */
function timesIn(c: RaftModelConfig): readonly LeaseTimes[] {
  return c.servers.flatMap((i) => leaseTimesOf(c, i) ?? []);
}

function withDefaults(c: RaftConfig): RaftConfig {
  return {
    ...c,
    preVote: PreVote(c),
    noOp: NoOp(c),
    pipelining: Pipelining(c),
    checkQuorum: CheckQuorum(c),
    maxEntries: MaxEntries(c),
  };
}

export const raftFeatures: Features<RaftModelConfig, RaftConfig> = {
  title: 'Raft',
  sources: sourcesIn(raftLease, raftCore, raftExtended),
  features: {
    'three voters': ({ initVoters }) => initVoters.length > 2,
    'two leaders': ({ bounds }) => new Set(bounds.electable.flat()).size > 1,
    'two commands': ({ values, bounds }) => values.length > 1 && bounds.maxIndex > 1,
    pipelining: ({ pipelining }) => pipelining === true,
    'joint consensus': ({ bounds }) => bounds.maxConfigs > 0 && (bounds.newVoters ?? []).length > 0,
    CheckQuorum: ({ checkQuorum }) => checkQuorum === true,
    leases: ({ leases }) => leases !== undefined,
    'third term': ({ bounds }) => bounds.electable.length > 2,
    PreVote,
    reads: ({ reads }) => reads.length > 0,
    snapshots: ({ bounds }) => bounds.compacting.length > 0,
    membership: ({ bounds }) => bounds.maxConfigs > 0,
    learners: ({ initLearners = [] }) => initLearners.length > 0,
    transfer: ({ bounds }) => bounds.transferable.length > 0,
    crash: ({ bounds }) => bounds.crashable.length > 0,
    'one entry a request': ({ maxEntries }) => maxEntries === 1,
    'follower reads': ({ followerReads }) => followerReads === true,
    chunks: ({ chunkSize = 0 }) => chunkSize > 0,
    'retained entries': ({ maxRetained = 0 }) => maxRetained > 0,
  },
  mixes: {
    leaseReads: (c) => differ(c.servers.map((i) => leaseTimesOf(c, i) === undefined)),
    election: (c) => differ(timesIn(c).map(({ electionTimeout }) => electionTimeout)),
    clockDrift: (c) =>
      differ(timesIn(c).map(({ electionTimeout, leaseTime }) => leaseTime / electionTimeout)),
    followerReads: ({ followerReads, reads }) => followerReads === true && reads.length > 0,
    snapshotSize: ({ bounds }) => bounds.compacting.length > 0,
  },
  apart: {
    'two commands, leases': CLOCKS,
    'leases, third term': CLOCKS,
    'leaseReads, two commands': CLOCKS,
    'leaseReads, third term': CLOCKS,
    'election, two commands': CLOCKS,
    'election, third term': CLOCKS,
    'clockDrift, two commands': CLOCKS,
    'clockDrift, third term': CLOCKS,
  },
  settings: {
    fields: {
      servers: true,
      initVoters: true,
      initLearners: true,
      preVote: true,
      noOp: true,
      pipelining: true,
      batching: true,
      checkQuorum: true,
      maxEntries: true,
      followerReads: true,
      chunkSize: true,
      maxRetained: true,
      condense:
        'it replaces applied commands, which the specification keeps; the unit tests of snapshots cover it',
      leases: true,
      leasesOf: 'each running server has its own configuration',
    },
    servers: {
      'the default configuration': withDefaults({ servers: THREE, initVoters: THREE }),
      'the default server': withDefaults(raft.config(THREE, (machine) => machine, THREE)),
      'a server with leases': withDefaults(
        raft.config(THREE, (machine) => machine, THREE, {
          electionTimeout: 1000,
          leaseTime: 800,
        }),
      ),
    },
  },
};
