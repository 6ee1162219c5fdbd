/** Pull-based Raft: the features and settings that the default models must cover. */

import { pullRaftCore } from '../../../conformance/bindings/pull-raft/core.ts';
import { pullRaftMembers } from '../../../conformance/bindings/pull-raft/members.ts';
import { pullRaftSync } from '../../../conformance/bindings/pull-raft/snapshots.ts';
import {
  Chaining,
  CheckQuorum,
  Cursor,
  DryRun,
  MaxEntries,
  PositionTerm,
  ReturningMembers,
  SourceTermChecked,
  sourcesOf,
} from '../../../src/pull-raft/constants.ts';
import type { PullRaftConfig, PullRaftModelConfig } from '../../../src/pull-raft/index.ts';
import { pullRaft } from '../../../src/replica/protocols/pull-raft.ts';
import { type Features, sourcesIn } from './coverage.ts';

/**
 * True if a member can pull from a primary after it has led or has pulled from an earlier primary.
 * With two voters, logs never diverge.
 */
function rollsBack({ voters, bounds: { electable, syncFrom } }: PullRaftModelConfig): boolean {
  const pullsFromNext = ([i, sources]: readonly [string, readonly string[]]): boolean =>
    electable.some((next, t) => {
      const before = electable.slice(0, t).flat();
      return next.some(
        (j) =>
          sources.includes(j) && before.some((k) => k !== j && (k === i || sources.includes(k))),
      );
    });
  return voters.length > 2 && Object.entries(syncFrom).some(pullsFromNext);
}

/** True if one member can pull from a primary while another member pulls from that member. */
function mixesSources({ bounds: { electable, syncFrom } }: PullRaftModelConfig): boolean {
  const primaries = electable.flat();
  return Object.entries(syncFrom).some(([i, sources]) =>
    sources.some(
      (j) => j !== i && syncFrom[j]?.some((k) => k !== i && k !== j && primaries.includes(k)),
    ),
  );
}

const THREE = ['a', 'b', 'c'];

/** A server's settings, with their defaults written out. */
function serverWith(voters: readonly string[]): PullRaftConfig {
  const c = pullRaft.config(voters, (machine) => machine, THREE);
  return {
    ...c,
    positionTerm: PositionTerm(c),
    returningMembers: ReturningMembers(c),
    sourceTermChecked: SourceTermChecked(c),
    chaining: Chaining(c),
    sources: sourcesOf(c) ?? false,
    dryRun: DryRun(c),
    cursor: Cursor(c),
    checkQuorum: CheckQuorum(c),
    maxEntries: MaxEntries(c),
  };
}

// The bindings of reconfig.ts and arbiters.ts are absent, because servers do not run that code and
// it has none of these settings.
export const pullRaftFeatures: Features<PullRaftModelConfig, PullRaftConfig> = {
  title: 'pull-based Raft',
  sources: sourcesIn(pullRaftCore, pullRaftSync, pullRaftMembers),
  features: {
    'three voters': ({ voters }) => voters.length > 2,
    'five members': ({ servers }) => servers.length > 4,
    'two primaries': ({ bounds }) => new Set(bounds.electable.flat()).size > 1,
    'third term': ({ bounds }) => bounds.electable.length > 2,
    'two commands': ({ values, bounds }) => values.length > 1 && bounds.maxIndex > 2,
    'long log': ({ bounds }) => bounds.maxIndex > 10,
    'non-voter': ({ servers, voters }) => voters.length < servers.length,
    rollback: rollsBack,
    'dry run': DryRun,
    reads: ({ reads }) => reads.length > 0,
    cursor: Cursor,
    'one entry a response': ({ maxEntries }) => maxEntries === 1,
    'no chaining': ({ chaining }) => !chaining,
    "source's term checked": SourceTermChecked,
    handover: ({ bounds }) => bounds.successor.length > 0,
    CheckQuorum: ({ checkQuorum }) => checkQuorum === true,
    crash: ({ bounds }) => bounds.crashable.length > 0,
    snapshots: ({ bounds }) => (bounds.compacting?.length ?? 0) > 0,
    'retained entries': ({ maxRetained = 0 }) => maxRetained > 0,
    membership: ({ bounds }) => (bounds.maxVersion ?? 1) > 1,
  },
  mixes: {
    syncFrom: mixesSources,
    snapshotSize: ({ bounds: { compacting = [] } }) => compacting.length > 0,
  },
  apart: {
    'syncFrom, five members':
      'Three members are enough for a chain, so only random walks chain five.',
  },
  settings: {
    fields: {
      servers: true,
      voters: true,
      members: true,
      positionTerm: true,
      returningMembers: true,
      sourceTermChecked: true,
      chaining: true,
      sources: true,
      dryRun: true,
      cursor: true,
      checkQuorum: true,
      maxEntries: true,
      maxRetained: true,
    },
    servers: {
      'the default server': serverWith(THREE),
      'a server that starts alone': serverWith(['a']),
    },
  },
};
