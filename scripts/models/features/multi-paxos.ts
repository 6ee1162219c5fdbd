/** MultiPaxos: the features and settings that the default models must cover. */
import { multiPaxosCore } from '../../../conformance/bindings/multi-paxos/core.ts';
import { multiPaxosExtended } from '../../../conformance/bindings/multi-paxos/extended.ts';
import { multiPaxosMembers } from '../../../conformance/bindings/multi-paxos/members.ts';
import { multiPaxosSnapshots } from '../../../conformance/bindings/multi-paxos/snapshots.ts';
import { ALPHA, CheckQuorum, MaxEntries } from '../../../src/multi-paxos/constants.ts';
import type { MultiPaxosConfig, MultiPaxosModelConfig } from '../../../src/multi-paxos/index.ts';
import { multiPaxos } from '../../../src/replica/protocols/multi-paxos.ts';
import { type Features, sourcesIn } from './coverage.ts';

/**
 * The settings of a server in a cluster that started with three members, and that two more servers
 * may join.
 */
function server(acceptQuorum?: number): MultiPaxosConfig {
  const c = multiPaxos.config(
    ['a', 'b', 'c'],
    (machine) => machine,
    ['a', 'b', 'c', 'd', 'e'],
    undefined,
    acceptQuorum,
  );
  return { ...c, alpha: ALPHA, checkQuorum: CheckQuorum(c), maxEntries: MaxEntries(c) };
}

export const multiPaxosFeatures: Features<MultiPaxosModelConfig, MultiPaxosConfig> = {
  title: 'MultiPaxos',
  sources: sourcesIn(multiPaxosCore, multiPaxosSnapshots, multiPaxosMembers, multiPaxosExtended),
  features: {
    'three voters': ({ replicas, voters = replicas }) => voters.length >= 3,
    'five members': ({ replicas }) => replicas.length >= 5,
    'two leaders': ({ order, bounds }) => Math.min(order.length, bounds.maxBallot) > 1,
    'two commands': ({ bounds }) =>
      bounds.maxSlot > 1 && new Set(Object.values(bounds.input).flat()).size > 1,
    'long log': ({ bounds }) => bounds.maxSlot > 10,
    reads: ({ reads }) => reads.length > 0,
    crash: ({ bounds }) => bounds.crashable.length > 0,
    snapshots: ({ bounds: { compacting = [] } }) => compacting.length > 0,
    membership: ({ changes = {} }) => Object.keys(changes).length > 0,
    handover: ({ bounds: { successors = [] } }) => successors.length > 0,
    'flexible quorums': ({ acceptSize }) => acceptSize !== undefined,
    CheckQuorum: ({ checkQuorum }) => checkQuorum === true,
    'follower reads': ({ followerReads }) => followerReads === true,
    chunks: ({ chunkSize }) => chunkSize !== undefined,
    'retained slots': ({ maxRetained }) => maxRetained !== undefined,
  },
  mixes: {
    followerReads: ({ followerReads, reads }) => followerReads === true && reads.length > 0,
    snapshotSize: ({ bounds: { compacting = [] } }) => compacting.length > 0,
  },
  apart: {},
  settings: {
    fields: {
      replicas: true,
      order: true,
      maxEntries: true,
      acceptSize: true,
      prepareSize: true,
      alpha: true,
      voters: true,
      checkQuorum: true,
      followerReads: true,
      chunkSize: true,
      maxRetained: true,
    },
    servers: {
      'the default server': server(),
      'an accept quorum of one': server(1),
      'an accept quorum of two': server(2),
    },
  },
};
