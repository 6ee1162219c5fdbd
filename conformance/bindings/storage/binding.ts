/**
 * Maps the three parts of src/storage to their specifications: the log file, the page store and
 * Raft on disk.
 */
import { at, type Model } from '../../../src/core/index.ts';
import {
  type Blocks,
  logFile,
  pageStore,
  raftOnDisk,
  storageModel,
} from '../../../src/storage/index.ts';
import {
  type Abstraction,
  asNames,
  asNumber,
  asNumbers,
  type Binding,
  ofPart,
  type Plain,
  type Refinement,
  type Tla,
  type TlaValue,
} from '../../index.ts';
import { sameActions } from '../common/actions.ts';
import { asSets } from '../common/constants.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { historyOf } from '../common/systems.ts';
import { logFileDeepModels, logFileRuns, raftOnDiskDeepModels, raftOnDiskRuns } from './deep.ts';
import {
  ACTIONS as LOG_FILE_ACTIONS,
  type Variable as LogFileVariable,
} from './generated-log-file.ts';
import {
  ACTIONS as PAGE_STORE_ACTIONS,
  type Variable as PageStoreVariable,
} from './generated-page-store.ts';
import {
  ACTIONS as RAFT_ON_DISK_ACTIONS,
  type Variable as RaftOnDiskVariable,
} from './generated-raft-on-disk.ts';

function fileOf<F>(s: { readonly file: F }): F {
  return s.file;
}

type LogFileState = logFile.LogFileState;
type LogFileAction = logFile.LogFileAction;

/** Builds the code's configuration from the constants of LogFile.tla. */
export function logFileConfig(constant: (name: string) => Plain): logFile.LogFileConfig {
  return {
    blocks: asNumbers(constant('Block')),
    openBlocks: asNumbers(constant('OpenBlocks')),
    values: asNames(constant('Value')),
    mapped: constant('Mapped') === true,
  };
}

function logFileRefinement(
  t: Tla,
  { blocks }: logFile.LogFileConfig,
): Refinement<LogFileState, LogFileAction, LogFileVariable> {
  const content = (v: logFile.Content): TlaValue => t.model(v ?? (v === null ? 'Garbage' : 'None'));
  const record = t.cached((r: logFile.LogRecord) =>
    t.record({ value: content(r.value), mark: t.int(r.mark) }),
  );
  const places = t.cached((file: Blocks<logFile.LogRecord>) =>
    t.seq(blocks.map((b) => record(file[b] ?? logFile.EMPTY))),
  );
  const values = t.cached((log: readonly logFile.Content[]) => t.seq(log.map(content)));
  const machine = t.cached((m: logFile.Machine) =>
    t.record({ state: values(m.state), index: t.int(m.index) }),
  );
  const numbers = t.cached((all: readonly number[]) => t.set(all.map(t.int)));
  return {
    variables: {
      cache: ofPart(fileOf, (file) => places(file.cache)),
      disk: ofPart(fileOf, (file) => places(file.disk)),
      dirty: ofPart(fileOf, (file) => numbers(file.dirty)),
      status: (s) => t.str(s.status),
      length: (s) => t.int(s.length),
      synced: (s) => t.int(s.synced),
      memory: ofPart((s) => s.memory, machine),
      page: ofPart((s) => s.page, machine),
      wrote: ofPart(historyOf, (h) => values(h.wrote)),
      acked: ofPart(historyOf, (h) => values(h.acked)),
      rotten: ofPart(historyOf, (h) => t.bool(h.rotten)),
    },
    actions: sameActions(t, LOG_FILE_ACTIONS),
  };
}

/** Binds the log file. The mutation runner passes a mutant as `code`. */
export function logFileBinding(
  code: typeof logFile.logFile = logFile.logFile,
): Binding<LogFileState, LogFileAction, LogFileVariable> {
  const binding: Binding<LogFileState, LogFileAction, LogFileVariable> = {
    protocol: 'storage',
    part: 'log-file',
    spec: 'spec/storage/MCLogFile.tla',
    models: modelsOf('MCLogFile', [
      { name: 'small', size: 'small' },
      { name: 'mapped', config: 'MCLogFile.cfg' },
      { name: 'unmapped' },
      { name: 'batches' },
      { name: 'walks', walks: { count: 20, depth: 60 } },
      { name: 'large', size: 'large' },
    ]),
    code: (constant): Model<LogFileState, LogFileAction> =>
      storageModel(code, logFileConfig(constant)),
    refinement: (t, constant) => logFileRefinement(t, logFileConfig(constant)),
    source: (name) => ({ file: 'src/storage/log-file/actions.ts', name }),
  };
  return withDeepModels(binding, logFileRuns, logFileDeepModels);
}

type PageStoreState = pageStore.PageStoreState;
type PageStoreAction = pageStore.PageStoreAction;

/** Builds the code's configuration from the constants of PageStore.tla. */
export function pageStoreConfig(constant: (name: string) => Plain): pageStore.PageStoreConfig {
  return {
    blocks: asNumbers(constant('Block')),
    dataPages: asNumber(constant('DataPages')),
    maxTxn: asNumber(constant('MaxTxn')),
    mapped: constant('Mapped') === true,
    dataSync: constant('DataSync') === true,
    metaSync: constant('MetaSync') === true,
    checksummed: constant('Checksummed') === true,
  };
}

function pageStoreRefinement(
  t: Tla,
  { blocks }: pageStore.PageStoreConfig,
): Refinement<PageStoreState, PageStoreAction, PageStoreVariable> {
  const pages = t.cached((file: Blocks<number>) =>
    t.map(blocks.map((b) => [t.int(b), t.int(file[b] ?? pageStore.NOTHING)] as const)),
  );
  const numbers = t.cached((all: readonly number[]) => t.set(all.map(t.int)));
  return {
    variables: {
      cache: ofPart(fileOf, (file) => pages(file.cache)),
      disk: ofPart(fileOf, (file) => pages(file.disk)),
      dirty: ofPart(fileOf, (file) => numbers(file.dirty)),
      status: (s) => t.str(s.status),
      phase: (s) => t.str(s.phase),
      txn: (s) => t.int(s.txn),
      acked: (s) => t.int(s.history.acked),
      rotten: (s) => t.bool(s.history.rotten),
    },
    actions: sameActions(t, PAGE_STORE_ACTIONS),
  };
}

/** Binds the page store. The mutation runner passes a mutant as `code`. */
export function pageStoreBinding(
  code: typeof pageStore.pageStore = pageStore.pageStore,
): Binding<PageStoreState, PageStoreAction, PageStoreVariable> {
  return {
    protocol: 'storage',
    part: 'page-store',
    spec: 'spec/storage/MCPageStore.tla',
    models: modelsOf('MCPageStore', [
      { name: 'small', size: 'small' },
      { name: 'two-syncs', config: 'MCPageStore.cfg' },
      { name: 'checksum' },
      { name: 'nometasync' },
      { name: 'long' },
      { name: 'checksum-three', config: 'models/MCPageStore_checksum_three.cfg' },
      { name: 'nometasync-mapped', config: 'models/MCPageStore_nometasync_mapped.cfg' },
      { name: 'walks', walks: { count: 4, depth: 200 } },
      { name: 'large', size: 'large' },
    ]),
    code: (constant): Model<PageStoreState, PageStoreAction> =>
      storageModel(code, pageStoreConfig(constant)),
    refinement: (t, constant) => pageStoreRefinement(t, pageStoreConfig(constant)),
    source: (name) => ({ file: 'src/storage/page-store/actions.ts', name }),
  };
}

type RaftOnDiskState = raftOnDisk.RaftOnDiskState;
type RaftOnDiskAction = raftOnDisk.RaftOnDiskAction;

/** Builds the code's configuration from the constants of RaftOnDisk.tla. */
export function raftOnDiskConfig(constant: (name: string) => Plain): raftOnDisk.RaftOnDiskConfig {
  return {
    servers: asNames(constant('Server')),
    contenders: asNames(constant('Contender')),
    quorums: asSets(constant('Quorum')),
    maxTerm: asNumber(constant('MaxTerm')),
    oneRecord: constant('OneRecord') === true,
  };
}

function raftOnDiskRefinement(
  t: Tla,
  { servers }: raftOnDisk.RaftOnDiskConfig,
): Refinement<RaftOnDiskState, RaftOnDiskAction, RaftOnDiskVariable> {
  const parts = t.cached((all: readonly raftOnDisk.Part[]) => t.set(all.map(t.str)));
  const content = t.cached((c: raftOnDisk.Content) =>
    t.record({ term: t.int(c.term), vote: t.model(c.vote ?? 'None'), entry: t.int(c.entry) }),
  );
  /** Maps one field of every server to a variable, which is a function over the servers. */
  const field = (f: (p: raftOnDisk.Server) => TlaValue): Abstraction<RaftOnDiskState> =>
    ofPart(
      (s) => s.servers,
      (all) => t.fn(servers, (i) => f(at(all, i))),
    );
  const sent = t.cached((v: raftOnDisk.SentVote) =>
    t.seq([t.model(v.voter), t.int(v.term), t.model(v.candidate)]),
  );
  const known = t.cached((a: raftOnDisk.SentAck) => t.seq([t.model(a.server), t.int(a.term)]));
  return {
    variables: {
      memory: field((p) => content(p.memory)),
      disk: field((p) => content(p.disk)),
      dirty: field((p) => parts(p.dirty)),
      role: field((p) => t.str(p.role)),
      votes: ofPart(
        (s) => s.votes,
        (votes) => t.set(votes.map(sent)),
      ),
      acks: ofPart(
        (s) => s.acks,
        (acks) => t.set(acks.map(known)),
      ),
      committed: ofPart(
        (s) => s.committed,
        (terms) => t.set(terms.map(t.int)),
      ),
    },
    actions: {
      ...sameActions(t, RAFT_ON_DISK_ACTIONS),
      // The parts of a server's state are strings, and not model values.
      Crash: (a) => [{ name: 'Crash', parameters: [t.model(a.i), parts(a.kept)] }],
    },
  };
}

/** Binds Raft on disk. The mutation runner passes a mutant as `code`. */
export function raftOnDiskBinding(
  code: typeof raftOnDisk.raftOnDisk = raftOnDisk.raftOnDisk,
): Binding<RaftOnDiskState, RaftOnDiskAction, RaftOnDiskVariable> {
  const binding: Binding<RaftOnDiskState, RaftOnDiskAction, RaftOnDiskVariable> = {
    protocol: 'storage',
    part: 'raft-on-disk',
    spec: 'spec/storage/MCRaftOnDisk.tla',
    models: modelsOf('MCRaftOnDisk', [
      { name: 'small', size: 'small' },
      { name: 'one-record', config: 'MCRaftOnDisk.cfg' },
      { name: 'two-records', config: 'models/MCRaftOnDisk_records.cfg' },
      { name: 'rivals-small', config: 'models/MCRaftOnDisk_rivals_small.cfg' },
      { name: 'walks', walks: { count: 30, depth: 150 } },
      { name: 'weighted', walks: { count: 8, depth: 100 } },
      { name: 'rivals', size: 'large' },
      { name: 'terms', size: 'large' },
    ]),
    code: (constant): Model<RaftOnDiskState, RaftOnDiskAction> =>
      storageModel(code, raftOnDiskConfig(constant)),
    refinement: (t, constant) => raftOnDiskRefinement(t, raftOnDiskConfig(constant)),
    source: (name) => ({ file: 'src/storage/raft-on-disk/actions.ts', name }),
  };
  return withDeepModels(binding, raftOnDiskRuns, raftOnDiskDeepModels);
}
