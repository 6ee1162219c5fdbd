import { fsync, fsyncFails, kernelWrites, powerFails, rots, write } from '../disk/index.ts';
import {
  CanRot,
  DataPage,
  MetaPage,
  Newest,
  NOTHING,
  type PageStoreConfig,
  type PageStoreState,
  type Phase,
} from './types.ts';

/**
 * The actions of spec/storage/PageStore.tla, one function each, with the same names and in the same
 * order. Each guard is an early `return undefined`, in the order of the conjuncts.
 */

type After = PageStoreState | undefined;

/**
 * PageStore!WriteData. A transaction writes its data to a page that the current meta page does not
 * point to.
 */
export function WriteData(c: PageStoreConfig, s: PageStoreState): After {
  if (s.status !== 'up') return undefined;
  if (s.phase !== 'idle') return undefined;
  if (s.txn >= c.maxTxn) return undefined;
  const next = s.txn + 1;
  return { ...s, file: write(s.file, { [DataPage(c, next)]: next }), phase: 'data' };
}

/** PageStore!MaySyncData. The server never syncs again after a failed fsync. */
function MaySyncData(c: PageStoreConfig, s: PageStoreState): boolean {
  return c.dataSync && s.status === 'up' && s.phase === 'data';
}

/** PageStore!MaySyncMeta. */
function MaySyncMeta(c: PageStoreConfig, s: PageStoreState): boolean {
  return c.metaSync && s.status === 'up' && s.phase === 'meta';
}

/**
 * PageStore!SyncData. The first sync puts the data on the disk before the meta page that points to
 * it is written.
 */
export function SyncData(c: PageStoreConfig, s: PageStoreState): After {
  if (!MaySyncData(c, s)) return undefined;
  return { ...s, file: fsync(s.file), phase: 'synced' };
}

/** PageStore!DataWritten: the phase in which the meta page may be written. */
function DataWritten(c: PageStoreConfig): Phase {
  return c.dataSync ? 'synced' : 'data';
}

/** PageStore!WriteMeta. The transaction overwrites the older of the two meta pages. */
export function WriteMeta(c: PageStoreConfig, s: PageStoreState): After {
  if (s.phase !== DataWritten(c)) return undefined;
  const next = s.txn + 1;
  return { ...s, file: write(s.file, { [MetaPage(next)]: next }), phase: 'meta' };
}

/**
 * PageStore!SyncMeta. The second sync puts the meta page on the disk before the client gets a
 * reply.
 */
export function SyncMeta(c: PageStoreConfig, s: PageStoreState): After {
  if (!MaySyncMeta(c, s)) return undefined;
  return { ...s, file: fsync(s.file), phase: 'durable' };
}

/** PageStore!SyncFails. One of the two syncs fails, so the server must stop. */
export function SyncFails(
  c: PageStoreConfig,
  s: PageStoreState,
  kept: readonly number[],
  torn: readonly number[],
): After {
  if (!(MaySyncData(c, s) || MaySyncMeta(c, s))) return undefined;
  const file = fsyncFails(s.file, { kept, torn }, NOTHING);
  if (file === undefined) return undefined;
  return { ...s, file, status: 'failed' };
}

/** PageStore!Committed: the phase in which the client may get a reply. */
function Committed(c: PageStoreConfig): Phase {
  return c.metaSync ? 'durable' : 'meta';
}

/** PageStore!Ack. The server tells the client that its transaction is committed. */
export function Ack(c: PageStoreConfig, s: PageStoreState): After {
  if (s.phase !== Committed(c)) return undefined;
  const txn = s.txn + 1;
  return { ...s, txn, phase: 'idle', history: { ...s.history, acked: txn } };
}

/** PageStore!WriteBack. The kernel writes a dirty page in the background. */
export function WriteBack(c: PageStoreConfig, s: PageStoreState, b: number): After {
  if (!c.mapped) return undefined;
  const file = kernelWrites(s.file, b);
  if (file === undefined) return undefined;
  return { ...s, file };
}

/** PageStore!Crash. The machine stops. Each dirty page is written, lost or torn. */
export function Crash(s: PageStoreState, kept: readonly number[], torn: readonly number[]): After {
  if (s.status === 'down') return undefined;
  const file = powerFails(s.file, { kept, torn }, NOTHING);
  if (file === undefined) return undefined;
  return { ...s, file, status: 'down', phase: 'idle', txn: 0 };
}

/**
 * PageStore!Rot. A meta page on the disk becomes unreadable. Only losses that recovery can detect
 * are modelled.
 */
export function Rot(c: PageStoreConfig, s: PageStoreState, b: number): After {
  if (s.status !== 'down') return undefined;
  if (!CanRot(c, s.file.disk, b)) return undefined;
  return { ...s, file: rots(s.file, b, NOTHING), history: { ...s.history, rotten: true } };
}

/** PageStore!Recover. The server starts with the newest transaction whose meta page can be read. */
export function Recover(c: PageStoreConfig, s: PageStoreState): After {
  const newest = Newest(c, s.file.disk);
  if (s.status !== 'down') return undefined;
  if (newest === undefined) return undefined;
  return { ...s, status: 'up', txn: newest };
}

/** PageStore!Refuse. No meta page is readable, so the server refuses to start. */
export function Refuse(c: PageStoreConfig, s: PageStoreState): After {
  if (s.status !== 'down') return undefined;
  if (Newest(c, s.file.disk) !== undefined) return undefined;
  return { ...s, status: 'refused' };
}
