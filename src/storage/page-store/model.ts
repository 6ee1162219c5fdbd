import { unreachable } from '../../core/index.ts';
import { blockOf, clean, lefts, type Storage } from '../disk/index.ts';
import {
  Ack,
  Crash,
  Recover,
  Refuse,
  Rot,
  SyncData,
  SyncFails,
  SyncMeta,
  WriteBack,
  WriteData,
  WriteMeta,
} from './actions.ts';
import {
  DataPage,
  MetaPage,
  Newest,
  NOTHING,
  type PageStoreAction,
  type PageStoreConfig,
  type PageStoreState,
  type Txn,
} from './types.ts';

/** The initial state, the next-state relation and the properties of spec/storage/PageStore.tla. */

/** PageStore!Init: the file contains transaction 0, the empty database. */
function init(c: PageStoreConfig): PageStoreState {
  const used = [MetaPage(0), DataPage(c, 0)];
  return {
    file: clean(Object.fromEntries(c.blocks.map((b) => [b, used.includes(b) ? 0 : NOTHING]))),
    status: 'up',
    phase: 'idle',
    txn: 0,
    history: { acked: 0, rotten: false },
  };
}

function actions({ blocks }: PageStoreConfig): readonly PageStoreAction[] {
  const left = lefts(blocks);
  return [
    { type: 'WriteData' },
    { type: 'SyncData' },
    { type: 'WriteMeta' },
    { type: 'SyncMeta' },
    ...left.map(({ kept, torn }) => ({ type: 'SyncFails', kept, torn }) as const),
    { type: 'Ack' },
    ...blocks.map((b) => ({ type: 'WriteBack', b }) as const),
    ...left.map(({ kept, torn }) => ({ type: 'Crash', kept, torn }) as const),
    ...blocks.map((b) => ({ type: 'Rot', b }) as const),
    { type: 'Recover' },
    { type: 'Refuse' },
  ];
}

/**
 * Dispatches with `switch`, because every action is tried in every state and `match` would double
 * the time of a check.
 */
function step(
  c: PageStoreConfig,
  s: PageStoreState,
  a: PageStoreAction,
): PageStoreState | undefined {
  switch (a.type) {
    case 'WriteData':
      return WriteData(c, s);
    case 'SyncData':
      return SyncData(c, s);
    case 'WriteMeta':
      return WriteMeta(c, s);
    case 'SyncMeta':
      return SyncMeta(c, s);
    case 'SyncFails':
      return SyncFails(c, s, a.kept, a.torn);
    case 'Ack':
      return Ack(c, s);
    case 'WriteBack':
      return WriteBack(c, s, a.b);
    case 'Crash':
      return Crash(s, a.kept, a.torn);
    case 'Rot':
      return Rot(c, s, a.b);
    case 'Recover':
      return Recover(c, s);
    case 'Refuse':
      return Refuse(c, s);
    default:
      return unreachable(a);
  }
}

/** The model of the page store. */
export const pageStore: Storage<PageStoreConfig, PageStoreState, PageStoreAction> = {
  init,
  actions,
  step,
};

/** An invariant of the specification. */

export type Invariant = (c: PageStoreConfig, s: PageStoreState) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (c: PageStoreConfig, s: PageStoreState, t: PageStoreState) => boolean;

/** PageStore!Serves. */
function Serves(s: PageStoreState): boolean {
  return s.status === 'up';
}

/** Every page contains a valid transaction number or `NOTHING`. */
export const TypeOK: Invariant = (c, s) => {
  const isTxn = (n: Txn): boolean => Number.isInteger(n) && n >= 0 && n <= c.maxTxn;
  const isContent = (n: Txn): boolean => n === NOTHING || isTxn(n);
  const { cache, disk, dirty } = s.file;
  if (!c.blocks.every((b) => isContent(blockOf(cache, b)) && isContent(blockOf(disk, b))))
    return false;
  return dirty.every((b) => c.blocks.includes(b)) && isTxn(s.txn) && isTxn(s.history.acked);
};

/** While the server is up, every page that is not dirty is the same on the disk as in the cache. */
export const CleanIsDurable: Invariant = (c, s) => {
  const { cache, disk, dirty } = s.file;
  return !Serves(s) || c.blocks.every((b) => dirty.includes(b) || disk[b] === cache[b]);
};

/** Atomicity: the transaction that recovery would choose has its data on the disk. */
export const MetaImpliesData: Invariant = (c, s) => {
  const newest = Newest(c, s.file.disk);
  return newest === undefined || blockOf(s.file.disk, DataPage(c, newest)) === newest;
};

/** Durability: no acknowledged transaction is lost. */
export const AckedSurvivesCrash: Invariant = (_, s) => !Serves(s) || s.txn >= s.history.acked;

/** The server's current transaction has its data page intact. */
export const RecoveredIsPrefix: Invariant = (c, s) =>
  !Serves(s) || blockOf(s.file.cache, DataPage(c, s.txn)) === s.txn;

/** The server refuses to start only if a meta page has rotted. */
export const RefusesOnlyCorrupt: Invariant = (_, s) => s.status !== 'refused' || s.history.rotten;

/** A server that is not up acknowledges nothing and does not advance its transaction. */
export const FailStop: StepProperty = (_, s, t) =>
  Serves(s) || (t.history.acked === s.history.acked && (t.phase === s.phase || t.phase === 'idle'));

/** The server fails only during a transaction. */
export const FailsOnlyWriting: StepProperty = (_, s, t) =>
  t.status !== 'failed' || s.phase !== 'idle';

/** The invariants by name, in the order of the specification. */
export const invariants: Readonly<Record<string, Invariant>> = {
  TypeOK,
  CleanIsDurable,
  MetaImpliesData,
  AckedSurvivesCrash,
  RecoveredIsPrefix,
  RefusesOnlyCorrupt,
};

/** The step properties by name, in the order of the specification. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  FailStop,
  FailsOnlyWriting,
};
