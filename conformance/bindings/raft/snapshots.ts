/** The actions and models of snapshots in the binding of Raft.tla. */
import type { BoundModel } from '../../runner/index.ts';

/** The actions in src/raft/snapshots.ts. */
export const snapshotActions = [
  'TakeSnapshot',
  'InstallSnapshot',
  'HandleInstallSnapshotRequest',
  'HandleInstallSnapshotResponse',
] as const;

export const snapshotModels: readonly BoundModel[] = [
  { name: 'snapshots', config: 'models/MCRaft_snapshots.cfg', size: 'large' },
  { name: 'snapshots_terms', config: 'models/MCRaft_snapshots_terms.cfg', size: 'default' },
  { name: 'snapshots_membership', config: 'models/MCRaft_snapshots_membership.cfg', size: 'default' },
  { name: 'snapshots_old', config: 'models/MCRaft_snapshots_old.cfg', size: 'default' },
  { name: 'terms_snapshots', config: 'models/MCRaft_terms_snapshots.cfg', size: 'default' },
  { name: 'snapshots_large', config: 'models/MCRaft_snapshots_large.cfg', size: 'large' },
];
