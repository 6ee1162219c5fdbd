/** The actions and models of reads in the binding of Raft.tla. */
import type { BoundModel } from '../../runner/index.ts';

/** The actions in src/raft/reads.ts. */
export const readActions = ['ClientRead', 'StartReadRound', 'AnswerReads'] as const;

export const readModels: readonly BoundModel[] = [
  { name: 'reads', config: 'models/MCRaft_reads.cfg', size: 'large' },
  { name: 'reads_learners', config: 'models/MCRaft_reads_learners.cfg', size: 'default' },
  { name: 'stale', config: 'models/MCRaft_stale.cfg', size: 'default' },
  { name: 'reads_large', config: 'models/MCRaft_reads_large.cfg', size: 'large' },
];
