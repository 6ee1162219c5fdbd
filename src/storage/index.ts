/**
 * Models of storage under crashes: a virtual disk on which a crash keeps any part of the unsynced
 * data, two file layouts on that disk, and the core of Raft on such disks. The specifications are
 * in spec/storage.
 */
export {
  type Blocks,
  clean,
  type Disk,
  fsync,
  fsyncFails,
  kernelWrites,
  powerFails,
  rots,
  type Storage,
  storageModel,
  write,
} from './disk/index.ts';
export * as logFile from './log-file/index.ts';
export * as pageStore from './page-store/index.ts';
export * as raftOnDisk from './raft-on-disk/index.ts';
