export const logFileWide = undefined;
export const pageStoreWide = undefined;
export const raftOnDiskWide = undefined;
