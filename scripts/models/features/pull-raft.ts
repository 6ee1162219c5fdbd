/** Pull-based Raft: the features and settings that the default models must cover. */
import { pullRaftBinding, pullRaftConfig } from '../../../conformance/bindings/pull-raft/binding.ts';
import type { PullRaftModelConfig } from '../../../src/pull-raft/index.ts';
import type { Features } from './coverage.ts';

/** Does a member pull from a primary after it was primary itself, or has pulled from another one? Of two voters both have what is copied. */
function rollsBack({ voters, bounds: { electable, syncFrom } }: PullRaftModelConfig): boolean {
  const pullsFromNext = ([i, sources]: readonly [string, readonly string[]]): boolean =>
    electable.some((next, t) => {
      const before = electable.slice(0, t).flat();
      return next.some((j) => sources.includes(j) && before.some((k) => k !== j && (k === i || sources.includes(k))));
    });
  return voters.length > 2 && Object.entries(syncFrom).some(pullsFromNext);
}

export const pullRaftFeatures: Features<ReturnType<typeof pullRaftConfig>> = {
  title: 'pull-based Raft',
  sources: [{ binding: pullRaftBinding(), config: pullRaftConfig }],
  features: {
    'third term': ({ bounds }) => bounds.electable.length > 2,
    'member that does not vote': ({ servers, voters }) => voters.length < servers.length,
    rollback: rollsBack,
    'dry run': ({ dryRun }) => dryRun,
    reads: ({ reads }) => reads.length > 0,
    cursor: ({ cursor }) => cursor,
    'one entry a response': ({ maxEntries }) => maxEntries === 1,
    'no chaining': ({ chaining }) => !chaining,
    "source's term checked": ({ sourceTermChecked }) => sourceTermChecked,
    handover: ({ bounds }) => bounds.successor.length > 0,
    crash: ({ bounds }) => bounds.crashable.length > 0,
    values: ({ bounds }) => bounds.maxIndex > 0,
  },
  apart: {
    'third term, reads': 'UpdateTerm drops the reads that wait, and an answer to a heartbeat confirms in its own term alone',
    'rollback, reads': 'a primary rolls back nothing, and nobody else has reads that wait',
    'rollback, handover': 'who has handed over is a secondary as any other, and who stands for it a candidate as any other',
  },
};
