/** The deep models of LogFile.tla and RaftOnDisk.tla, and the runs that they start after. */
import type { DeepModel, Run } from '../common/deep.ts';

/** Writes records and syncs them together. */
function batch(...values: readonly string[]): Run {
  return [...values.map((v) => ({ type: 'WriteRecord', v })), { type: 'Sync' }];
}

const nine: Run = [
  ...batch('v1', 'v2'),
  ...batch('v2', 'v1', 'v1', 'v2', 'v1', 'v2'),
  ...batch('v2'),
  { type: 'Ack', n: 9 },
  [{ type: 'Apply' }],
  { type: 'Save' },
];

/** The state includes the empty blocks, so each size of file needs its own name. */
export const logFileRuns: Readonly<Record<string, Run>> = { '9 of 11': nine, '9 of 13': nine };

export const logFileDeepModels: readonly DeepModel[] = [
  { name: 'long' },
  { name: 'long-walks', config: 'models/MCLogFileDeep_walks.cfg', walks: { count: 40, depth: 60 } },
];

/** s1 is elected in term 9 by itself and these voters, and appends an entry. */
function leadInTermNine(...voters: readonly string[]): Run {
  return [
    ...Array.from({ length: 9 }, () => ({ type: 'Timeout', i: 's1' })),
    { type: 'Sync', i: 's1' },
    [{ type: 'UpdateTerm' }, { type: 'Sync' }],
    ...['s1', ...voters].flatMap((i) => [
      { type: 'Vote', i },
      { type: 'Sync', i },
      { type: 'Reply', i },
    ]),
    { type: 'BecomeLeader', i: 's1' },
    { type: 'ClientRequest', i: 's1' },
  ];
}

export const raftOnDiskRuns: Readonly<Record<string, Run>> = {
  unsynced: leadInTermNine('s3'),
  five: leadInTermNine('s3', 's4'),
};

export const raftOnDiskDeepModels: readonly DeepModel[] = [
  { name: 'takeover' },
  {
    name: 'five-walks',
    config: 'models/MCRaftOnDiskDeep_walks.cfg',
    walks: { count: 25, depth: 160 },
  },
];
