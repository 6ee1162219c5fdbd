/** Bugs that storage engines had or could have, as edits to src/storage. */
import { logFile, pageStore, raftOnDisk } from '../../../src/storage/index.ts';
import { boundByModels, type FaultList, type Mutant, propertiesOf } from '../../mutation/index.ts';
import {
  logFileBinding,
  logFileConfig,
  pageStoreBinding,
  pageStoreConfig,
  raftOnDiskBinding,
  raftOnDiskConfig,
} from './binding.ts';

const LOG_ACTIONS = 'src/storage/log-file/actions.ts';
const LOG_RECORDS = 'src/storage/log-file/types.ts';
const PAGE_ACTIONS = 'src/storage/page-store/actions.ts';
const PAGES = 'src/storage/page-store/types.ts';
const RAFT_ACTIONS = 'src/storage/raft-on-disk/actions.ts';
const RAFT_SERVER = 'src/storage/raft-on-disk/types.ts';

const ofLogFile: readonly Mutant[] = [
  {
    id: 'S1',
    title: 'reply before fsync',
    why: 'The client gets its answer as soon as the record is written. A crash before the sync loses the record.',
    breaks: 'AckedSurvivesCrash',
    file: LOG_ACTIONS,
    in: 'Acknowledgeable',
    find: 's.synced',
    replace: 's.length',
  },
  {
    id: 'S3',
    title: 'a failed save reported as a success',
    why: 'The server ignores the result of fsync, and continues as if everything were on the disk.',
    breaks: 'AckedSurvivesCrash',
    file: LOG_ACTIONS,
    in: 'SyncFails',
    find: "status: 'failed'",
    replace: "status: 'up', synced: s.length",
  },
  {
    id: 'S4',
    title: 'a retry of fsync after an error taken as durable',
    why: 'The server retries a failed fsync. The kernel has forgotten the unwritten data, so the retry has nothing to do, and succeeds.',
    breaks: 'AckedSurvivesCrash',
    file: LOG_ACTIONS,
    in: 'MaySync',
    find: "s.status === 'repair'",
    replace: "s.status === 'repair' || s.status === 'failed'",
  },
  {
    id: 'S5',
    title: 'a torn tail accepted',
    why: 'The server ignores the checksum, and takes a partly written record for an entry of the log.',
    breaks: 'LogMatching',
    file: LOG_RECORDS,
    in: 'Good',
    find: "typeof r.value === 'string'",
    replace: 'r.value !== undefined',
  },
  {
    id: 'S6',
    title: 'a corrupt middle taken for a torn tail',
    why: 'The server ignores the marks. It cuts off an unreadable record and everything behind it, although clients were told that these are durable.',
    breaks: 'AckedSurvivesCrash',
    file: LOG_RECORDS,
    in: 'Marked',
    find: 'Math.max',
    replace: 'Math.min',
  },
  {
    id: 'S7',
    title: 'apply before the log is written',
    why: 'The server applies a record to a mapped page before the record is durable. The kernel saves the page, a crash loses the record, and another one takes its place.',
    breaks: 'StateMatchesLog',
    file: LOG_ACTIONS,
    in: 'Applicable',
    find: 'c.mapped ? s.synced : s.length',
    replace: 's.length',
  },
  {
    id: 'S8',
    title: 'applied index not atomic with the state',
    why: 'The server saves the state first, and the index of the last applied record with the next page. After a crash in between, it applies the record again.',
    breaks: 'AppliedOnce',
    file: LOG_ACTIONS,
    in: 'Saved',
    find: 's.memory',
    replace:
      'compare(s.page.state, s.memory.state) === 0 ? s.memory : { state: s.memory.state, index: s.page.index }',
  },
  {
    id: 'S9',
    title: 'the first n records read as a log of n records',
    why: 'The acknowledged records are read off the file in another way, with the same result. This is no bug, and the check must not report one.',
    breaks: 'nothing',
    file: LOG_ACTIONS,
    in: 'Ack',
    find: 'log(s).slice(0, n)',
    replace: 'log({ ...s, length: n })',
    control: true,
  },
];

const ofPageStore: readonly Mutant[] = [
  {
    id: 'S10',
    title: 'the first sync left out',
    why: 'The server writes the meta page without a sync of the data, so the disk may write the meta page first.',
    breaks: 'MetaImpliesData',
    file: PAGE_ACTIONS,
    in: 'SyncData',
    find: 'fsync(s.file)',
    replace: 's.file',
  },
  {
    id: 'S11',
    title: 'the second sync left out',
    why: 'The client is told of a transaction whose meta page may still be lost, and with it the whole transaction.',
    breaks: 'AckedSurvivesCrash',
    file: PAGE_ACTIONS,
    in: 'SyncMeta',
    find: 'fsync(s.file)',
    replace: 's.file',
  },
  {
    id: 'S12',
    title: 'data changed in place',
    why: 'Each transaction overwrites the page of the last one, to which the meta page still points.',
    breaks: 'MetaImpliesData',
    file: PAGES,
    in: 'DataPage',
    find: '(n % c.dataPages)',
    replace: 'Math.min(0, c.dataPages)',
  },
  {
    id: 'S13',
    title: 'the newest transaction looked for from the end',
    why: 'The last element of a sorted list is found in another way. This is no bug, and the check must not report one.',
    breaks: 'nothing',
    file: PAGES,
    in: 'Newest',
    find: 'Readable(c, disk).at(-1)',
    replace: 'Readable(c, disk).findLast(() => true)',
    control: true,
  },
];

const ofRaft: readonly Mutant[] = [
  {
    id: 'S2',
    title: 'the leader counts itself before fsync',
    why: 'The leader counts itself before the entry is on its disk. After a crash, less than a quorum has an entry that a client was told of.',
    breaks: 'AckedSurvivesCrash',
    file: RAFT_ACTIONS,
    in: 'CountItself',
    guard: '!LogIsDurable(leader)',
  },
  {
    id: 'S14',
    title: 'the vote leaves before it is durable',
    why: 'The voter answers while its vote is being written. It loses the vote in a crash, and votes for another candidate in the same term.',
    breaks: 'ElectionSafety',
    file: RAFT_ACTIONS,
    in: 'Reply',
    guard: '!VoteIsDurable(p)',
    story: {
      spec: 'spec/storage/MCRaftOnDisk.tla',
      config: 'spec/storage/models/MCRaftOnDisk_rivals.cfg',
    },
  },
  {
    id: 'S15',
    title: 'term and vote in two records, with one sync for both',
    why: 'A new term resets the vote. A crash may keep the reset but lose the term, and the server can vote again in the old one.',
    breaks: 'VoteDurableBeforeReply',
    model: 'two-records',
    file: RAFT_SERVER,
    in: 'TermParts',
    find: "c.oneRecord ? ['term', 'vote'] : ['term']",
    replace: "['term', 'vote']",
  },
  {
    id: 'S16',
    title: 'quorums tried from the last to the first',
    why: 'The order of the search for a quorum does not matter. This is no bug, and the check must not report one.',
    breaks: 'nothing',
    file: RAFT_SERVER,
    in: 'HasQuorum',
    find: 'c.quorums',
    replace: 'c.quorums.toReversed()',
    control: true,
  },
];

/** One fault list for each part of storage. Each has a control. */
export const storageMutants: readonly FaultList[] = [
  {
    ...boundByModels(
      'storage/log-file',
      (code: typeof logFile = logFile) => logFileBinding(code.logFile),
      {
        properties: (constant) => propertiesOf(logFileConfig(constant), logFile),
      },
    ),
    entry: 'src/storage/log-file/index.ts',
    mutants: ofLogFile,
  },
  {
    ...boundByModels(
      'storage/page-store',
      (code: typeof pageStore = pageStore) => pageStoreBinding(code.pageStore),
      {
        properties: (constant) => propertiesOf(pageStoreConfig(constant), pageStore),
      },
    ),
    entry: 'src/storage/page-store/index.ts',
    mutants: ofPageStore,
  },
  {
    ...boundByModels(
      'storage/raft-on-disk',
      (code: typeof raftOnDisk = raftOnDisk) => raftOnDiskBinding(code.raftOnDisk),
      {
        properties: (constant) => propertiesOf(raftOnDiskConfig(constant), raftOnDisk),
        limits: { states: 30_000, walks: 300, steps: 40 },
      },
    ),
    entry: 'src/storage/raft-on-disk/index.ts',
    mutants: ofRaft,
  },
];
