/** Starts, simulates and backs up clusters. */
export { commandLine, nodeAt, Writer, withNode } from './backup/client.ts';
export { contents, writeThrough } from './backup/file.ts';
export { type Cluster, type ClusterOptions, startCluster } from './local/start.ts';
export { isReady, isServing, look, type Row } from './local/watch.ts';
export { isRaftBinding, type Kit, raftBinding, withSchedule } from './raft-kit/binding.ts';
export type { Nodes as RaftNodes } from './raft-kit/nodes.ts';
export {
  findingOf,
  findingText,
  type Ingredient,
  isUndecided,
  type RaftFinding,
} from './raft-kit/report.ts';
export { isLiveness, isStepRule, isTimed } from './raft-kit/rules.ts';
export { explorerLink } from './raft-kit/run-module.ts';
export { scheduleText, stepText } from './raft-kit/schedule.ts';
export { Search as RaftSearch } from './raft-kit/search.ts';
export { SITUATIONS } from './simulation/checks/findings.ts';
export { emptyTally, missingPairs, type Tally, unreached } from './simulation/index.ts';
export { requiredPairs } from './simulation/pairs.ts';
export type { RunOptions } from './simulation/run.ts';
export {
  addTally,
  checkLogFolder,
  type FailureReport,
  jobsOf,
  type LogOptions,
  mergeResults,
  type SimulationResult,
  simulateAll,
  storyOf,
  verdictOf,
} from './simulation/seeds.ts';
export { loadMachine } from './simulation/user-machine.ts';
