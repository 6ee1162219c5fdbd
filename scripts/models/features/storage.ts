/** Storage: the features and settings that the default models must cover. */
import {
  logFileBinding,
  logFileConfig,
  pageStoreBinding,
  pageStoreConfig,
  raftOnDiskBinding,
  raftOnDiskConfig,
} from '../../../conformance/bindings/storage/binding.ts';
import type { Features } from './coverage.ts';

export const logFileFeatures: Features<ReturnType<typeof logFileConfig>> = {
  title: 'the log file',
  sources: [{ binding: logFileBinding(), config: logFileConfig }],
  features: {
    mmap: ({ mapped }) => mapped,
    'two values': ({ values }) => values.length > 1,
    'third record': ({ blocks }) => blocks.length > 2,
    'long log': ({ blocks }) => blocks.length > 10,
  },
  apart: {},
};

export const pageStoreFeatures: Features<ReturnType<typeof pageStoreConfig>> = {
  title: 'the page store',
  sources: [{ binding: pageStoreBinding(), config: pageStoreConfig }],
  features: {
    checksum: ({ checksummed }) => checksummed,
    'no first sync': ({ dataSync }) => !dataSync,
    'no second sync': ({ metaSync }) => !metaSync,
    mmap: ({ mapped }) => mapped,
    'third data page': ({ dataPages }) => dataPages > 2,
  },
  apart: {
    'no first sync, no second sync':
      'a store without any sync is unsafe, because a crash can leave no readable meta page',
  },
};

export const raftOnDiskFeatures: Features<ReturnType<typeof raftOnDiskConfig>> = {
  title: 'Raft on a disk',
  sources: [{ binding: raftOnDiskBinding(), config: raftOnDiskConfig }],
  features: {
    'third server': ({ servers }) => servers.length > 2,
    'second candidate': ({ contenders }) => contenders.length > 1,
    'second term': ({ maxTerm }) => maxTerm > 1,
    'two records': ({ oneRecord }) => !oneRecord,
  },
  apart: {},
};
