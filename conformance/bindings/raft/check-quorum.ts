/** The models of CheckQuorum, for each binding. */
import type { BoundModel } from '../../runner/index.ts';

export const quorumModels: readonly BoundModel[] = [
  { name: 'quorum', config: 'models/MCRaft_quorum.cfg', size: 'default' },
  { name: 'quorum_together', config: 'models/MCRaft_quorum_together.cfg', size: 'default' },
];

export const quorumStepModels: readonly BoundModel[] = [{ name: 'quorum', config: 'models/MCRaft_quorum_together.cfg', size: 'default' }];

export const quorumLeaseModels: readonly BoundModel[] = [{ name: 'quorum', config: 'models/MCRaftLease_quorum.cfg', size: 'default' }];
