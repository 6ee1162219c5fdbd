/** The models that exercise src/pull-raft/reads.ts. Reads are part of PullRaft.tla, so binding.ts maps their state and actions. */
import type { BoundModel } from '../../runner/index.ts';

export const readsModels: readonly BoundModel[] = [
  { name: 'reads_nonvoter', config: 'models/MCPullRaft_reads_nonvoter.cfg', size: 'default' },
  { name: 'reads', config: 'models/MCPullRaft_reads.cfg', size: 'large' },
  { name: 'rounds', config: 'models/MCPullRaft_rounds.cfg', size: 'large' },
  { name: 'reads_pair', config: 'models/MCPullRaft_reads_pair.cfg', size: 'default' },
  { name: 'reads_again', config: 'models/MCPullRaft_reads_again.cfg', size: 'default' },
  { name: 'heartbeats', config: 'models/MCPullRaft_heartbeats.cfg', size: 'default' },
  { name: 'reads_large', config: 'models/MCPullRaft_reads_large.cfg', size: 'large' },
  { name: 'deposed', config: 'models/MCPullRaft_deposed.cfg', size: 'large' },
];
