/** The property-based tests of the three parts of src/storage. */
export { logFileWide } from './wide-log-file.ts';
export { pageStoreWide } from './wide-page-store.ts';
export { raftOnDiskWide } from './wide-raft-on-disk.ts';
