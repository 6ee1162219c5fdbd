/** Storage: the features and settings that the default models must cover. The log file has a single one, whether it is mapped. */
import { pageStoreBinding, pageStoreConfig, raftOnDiskBinding, raftOnDiskConfig } from '../../../conformance/bindings/storage/binding.ts';
import type { Features } from './coverage.ts';

export const pageStoreFeatures: Features<ReturnType<typeof pageStoreConfig>> = {
  title: 'the page store',
  sources: [{ binding: pageStoreBinding(), config: pageStoreConfig }],
  features: {
    'checksum for a sync': ({ dataSync }) => !dataSync,
    'no sync before the reply': ({ metaSync }) => !metaSync,
    'not mapped': ({ mapped }) => !mapped,
    'third data page': ({ dataPages }) => dataPages > 2,
  },
  apart: {
    'checksum for a sync, no sync before the reply': 'without any sync a store refuses what a crash left: RefusesOnlyCorrupt does not hold',
    'checksum for a sync, not mapped':
      'WriteBack alone asks that: the model checksum has all steps of a store that is not mapped, and more',
    'checksum for a sync, third data page': 'each transaction is synced before the next one begins, which then has the other page',
  },
};

/** Two servers are a majority of two, and of three. */
const QUORUM = 'of three servers two are enough, as of two; the models rivals and terms have three, and are large';

export const raftOnDiskFeatures: Features<ReturnType<typeof raftOnDiskConfig>> = {
  title: 'Raft on its disks',
  sources: [{ binding: raftOnDiskBinding(), config: raftOnDiskConfig }],
  features: {
    'third server': ({ servers }) => servers.length > 2,
    'second candidate': ({ contenders }) => contenders.length > 1,
    'second term': ({ maxTerm }) => maxTerm > 1,
    'two records': ({ oneRecord }) => !oneRecord,
  },
  apart: {
    'third server, second candidate': QUORUM,
    'third server, second term': QUORUM,
    'third server, two records': QUORUM,
    'second candidate, second term': 'NewTerm forgets the vote, whoever it was for, and MayVote asks for the same term',
  },
};
