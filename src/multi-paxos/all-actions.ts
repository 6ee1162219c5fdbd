/** The published namespace `actions`: the core protocol and its features, without their helpers. */
export * from './actions.ts';
export { GoOnProposing, HandOver, Retire } from './members.ts';
export { InstallSnapshot, SendSnapshot, TakeSnapshot } from './snapshots.ts';
