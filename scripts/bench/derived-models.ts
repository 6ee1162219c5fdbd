/** Models that are measured with changed bounds. */

export const GROUPS = [
  'untouched',
  'tuned',
  'industrial',
  'long',
  'public',
  'vanlightly',
  'ours',
  'workers',
  'temporal',
  'growth',
] as const;
export type Group = (typeof GROUPS)[number];

export type Edit = readonly [pattern: RegExp, replacement: string];

export interface Derived {
  readonly group: Group;
  readonly name: string;
  /** The path without `.tla`. */
  readonly module: string;
  /** The configuration beside the module, if it has another name. */
  readonly config?: string;
  /** The text of the configuration, if the repository has none. */
  readonly configuration?: string;
  /** TLA+ that the configuration needs. It goes into a module that extends this one. */
  readonly definitions?: string;
  /** The changes to the configuration. */
  readonly edits: readonly Edit[];
  readonly moduleEdits?: readonly Edit[];
}

export const set = (constant: string, value: number): Edit => [
  new RegExp(`(?<=${constant} += )\\d+`),
  String(value),
];
export const without = (keyword: string): Edit => [new RegExp(`^${keyword}\\s+\\w+`, 'm'), ''];
/** A behaviour that reaches a model's bounds may end in a deadlock. */
export const MAY_END: Edit = [/$/, '\nCHECK_DEADLOCK FALSE\n'];

const RAFT = 'standard-raft/Raft';
const SMALL_RAFT: readonly Edit[] = [
  set('MaxElections', 1),
  set('MaxRestarts', 1),
  without('SYMMETRY'),
  MAY_END,
];
const PULL_RAFT = { name: 'Vanlightly PullRaft', module: 'pull-raft/PullRaft', edits: [MAY_END] };

/** Below `specifications/` of https://github.com/Vanlightly/raft-tlaplus. */
export const VANLIGHTLY: readonly Derived[] = [
  {
    group: 'vanlightly',
    name: 'Vanlightly Raft',
    module: RAFT,
    edits: [...SMALL_RAFT, without('VIEW')],
  },
  { group: 'vanlightly', name: 'Vanlightly Raft with VIEW', module: RAFT, edits: SMALL_RAFT },
  { group: 'long', ...PULL_RAFT },
  { group: 'workers', ...PULL_RAFT },
  {
    group: 'growth',
    name: 'Vanlightly Raft',
    module: RAFT,
    edits: [...SMALL_RAFT, without('VIEW'), set('MaxElections', 2)],
  },
];

/** Below `specifications/` of https://github.com/tlaplus/Examples. */
export const TEMPORAL: readonly Derived[] = [
  { group: 'temporal', name: 'EWD840', module: 'ewd840/EWD840', edits: [set('N', 7)] },
  { group: 'temporal', name: 'EWD998', module: 'ewd998/EWD998', edits: [set('N', 3)] },
];

/** Below our `spec/`. */
export const PROGRESS: Derived = {
  group: 'temporal',
  name: 'Raft progress',
  module: 'progress/MCRaftProgress',
  config: 'models/MCRaftProgress_conflicts',
  edits: [set('MinDown', 0)],
};

/** https://github.com/lemmy/CCF at f1aed3e1 */
const CCF = 'CCF/tla/consistency';
/** https://github.com/Vanlightly/table-formats-tlaplus at a827e634 */
const DELTA_LAKE = 'table-formats-tlaplus/delta-lake/basic_cow/delta_lake';
const HUDI = 'table-formats-tlaplus/hudi/v5_spec/basic_cow/hudi';
/** https://github.com/pingcap/tla-plus at 8ae629dd */
const PINGCAP = 'tla-plus';
const RAFT_MERGE = { module: `${PINGCAP}/RaftMerge/RaftMerge`, config: 'Test1' };
const PERCOLATOR = {
  name: 'TiDB Percolator',
  module: `${PINGCAP}/Percolator/Test1`,
  edits: [without('SYMMETRY'), MAY_END],
};
/** https://github.com/will62794/logless-reconfig at 05178a7 */
const RECONFIG = {
  module: 'logless-reconfig/MCMongoRaftReconfig',
  config: 'models/MCMongoRaftReconfig-4Servers-L2-T2-CV3',
};
const LOGLESS = {
  module: 'logless-reconfig/MCMongoLoglessDynamicRaft',
  config: 'models/MCMongoLoglessDynamicRaft-4Servers-T4-CV4',
};
const THREE_SERVERS: Edit = [/, n4/, ''];

export const INDUSTRIAL: readonly Derived[] = [
  { group: 'industrial', name: 'CCF single node', module: `${CCF}/MCSingleNode`, edits: [] },
  {
    group: 'industrial',
    name: 'Delta Lake',
    module: DELTA_LAKE,
    edits: [set('OpLimit', 3), MAY_END],
  },
  { group: 'industrial', ...PERCOLATOR, moduleEdits: [[/^Key == .*/m, 'Key == {1, 2}']] },
  {
    group: 'industrial',
    name: 'CCF multi-node',
    module: `${CCF}/MCMultiNode`,
    edits: [set('HistoryLimit', 5)],
  },
  {
    group: 'industrial',
    name: 'TiKV RaftMerge',
    ...RAFT_MERGE,
    edits: [set('MaxClientRequests', 1), MAY_END],
  },
  { group: 'industrial', name: 'Apache Hudi', module: HUDI, edits: [set('OpLimit', 3), MAY_END] },
  {
    group: 'industrial',
    name: 'MongoDB reconfig',
    ...RECONFIG,
    edits: [THREE_SERVERS, set('MaxConfigVersion', 2), MAY_END],
  },
  { group: 'industrial', name: 'MongoDB logless', ...LOGLESS, edits: [THREE_SERVERS, MAY_END] },
  {
    group: 'long',
    name: 'CCF single node (8 events)',
    module: `${CCF}/MCSingleNode`,
    edits: [set('HistoryLimit', 8)],
  },
  { group: 'long', name: 'TiKV RaftMerge (2 requests)', ...RAFT_MERGE, edits: [MAY_END] },
  {
    group: 'long',
    name: 'MongoDB reconfig (4 servers)',
    ...RECONFIG,
    edits: [set('MaxLogLen', 1), set('MaxConfigVersion', 2), MAY_END],
  },
  {
    group: 'long',
    name: 'MongoDB logless (4 servers)',
    ...LOGLESS,
    edits: [set('MaxTerm', 3), set('MaxConfigVersion', 3), MAY_END],
  },
  { group: 'growth', name: 'Delta Lake', module: DELTA_LAKE, edits: [MAY_END] },
  { group: 'growth', ...PERCOLATOR },
];
