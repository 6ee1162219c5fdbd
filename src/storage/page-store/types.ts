import { type Blocks, blockOf, type Disk } from '../disk/index.ts';

/**
 * The types and operators of spec/storage/PageStore.tla, with the same names. For a
 * `PageStoreState` `s`, the variables `cache`, `disk` and `dirty` are in `s.file`, `acked` and
 * `rotten` are in `s.history`, and the others are fields of `s`.
 *
 * A page contains the number of the transaction that wrote it, or `NOTHING` if it is torn or was
 * never written. Pages 0 and 1 are the meta pages, and the rest are data pages.
 */

/** The number of a transaction; 0 is the empty database. */
export type Txn = number;

/** The `Nothing` of the specification. */
export const NOTHING: Txn = -1;

/** The constants of the specification. */
export interface PageStoreConfig {
  /** `Block`: the numbers of all pages, from 0. */
  readonly blocks: readonly number[];
  /** `DataPages`: the number of data pages. Transactions use them in rotation. */
  readonly dataPages: number;
  /** `MaxTxn`: the last transaction. */
  readonly maxTxn: Txn;
  /** `Mapped`: if true, the kernel may write any dirty page at any time. */
  readonly mapped: boolean;
  /** `DataSync`: if true, the server syncs between writing the data and writing the meta page. */
  readonly dataSync: boolean;
  /** `MetaSync`: if true, the server syncs between writing the meta page and replying. */
  readonly metaSync: boolean;
  /** `Checksummed`: if true, a meta page contains a checksum of the data that it points to. */
  readonly checksummed: boolean;
}

/** `failed`: an fsync has failed. `refused`: no meta page could be read. */
export type Status = 'up' | 'failed' | 'down' | 'refused';

/** The progress of the transaction being written. `idle` means that there is none. */
export type Phase = 'idle' | 'data' | 'synced' | 'meta' | 'durable';

/** The history variables, which only properties read. */
export interface PageStoreHistory {
  /** The last acknowledged transaction. */
  readonly acked: Txn;
  /** True once a meta page has rotted. */
  readonly rotten: boolean;
}

export interface PageStoreState {
  readonly file: Disk<Txn>;
  readonly status: Status;
  readonly phase: Phase;
  /** The server's latest committed transaction. */
  readonly txn: Txn;
  readonly history: PageStoreHistory;
}

/** An action, with the same name and parameter names as in the specification. */
export type PageStoreAction =
  | { readonly type: 'WriteData' }
  | { readonly type: 'SyncData' }
  | { readonly type: 'WriteMeta' }
  | { readonly type: 'SyncMeta' }
  | {
      readonly type: 'SyncFails';
      readonly kept: readonly number[];
      readonly torn: readonly number[];
    }
  | { readonly type: 'Ack' }
  | { readonly type: 'WriteBack'; readonly b: number }
  | { readonly type: 'Crash'; readonly kept: readonly number[]; readonly torn: readonly number[] }
  | { readonly type: 'Rot'; readonly b: number }
  | { readonly type: 'Recover' }
  | { readonly type: 'Refuse' };

/** PageStore!MetaPage: transactions alternate between the two meta pages. */
export function MetaPage(n: Txn): number {
  return n % 2;
}

/** PageStore!DataPage: transactions use the data pages in rotation. */
export function DataPage(c: PageStoreConfig, n: Txn): number {
  return 2 + (n % c.dataPages);
}

/**
 * PageStore!Readable: the transactions whose meta page is readable. With checksums, their data must
 * be intact too.
 */
export function Readable(c: PageStoreConfig, disk: Blocks<Txn>): readonly Txn[] {
  const all = Array.from({ length: c.maxTxn + 1 }, (_, n) => n);
  const hasData = (n: Txn): boolean => blockOf(disk, DataPage(c, n)) === n;
  return all.filter((n) => blockOf(disk, MetaPage(n)) === n && (!c.checksummed || hasData(n)));
}

/** PageStore!Newest: the transaction that recovery chooses, or `undefined` if none is readable. */
export function Newest(c: PageStoreConfig, disk: Blocks<Txn>): Txn | undefined {
  return Readable(c, disk).at(-1);
}

/**
 * PageStore!CanRot: the loss of meta page b would be detected, because it is the only readable one.
 */
export function CanRot(c: PageStoreConfig, disk: Blocks<Txn>, b: number): boolean {
  const readable = Readable(c, disk);
  return readable.some((n) => b === MetaPage(n) && readable.length === 1);
}
