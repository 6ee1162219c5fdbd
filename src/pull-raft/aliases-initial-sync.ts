/**
 * The contents of the deprecated namespace `initialSync`. Its two systems have snapshots but no
 * membership changes.
 */
export * from './aliases.ts';
export { pullRaftSnapshots as pullRaft, pullRaftSnapshotsStep as pullRaftStep } from './next.ts';
export * from './snapshots.ts';
