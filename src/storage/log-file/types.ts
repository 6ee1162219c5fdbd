import { type Blocks, blockOf, type Disk } from '../disk/index.ts';

/**
 * The types and operators of spec/storage/LogFile.tla, with the same names. The table shows where
 * each variable of the specification is in a `LogFileState` `s`.
 *
 * | LogFile.tla                 | code                             | differences in form                                      |
 * |-----------------------------|----------------------------------|----------------------------------------------------------|
 * | `cache`, `disk`, `dirty`    | `s.file.cache`, `.disk`, `.dirty` | `None` is `undefined`, `Garbage` is `null`              |
 * | `status`, `length`, `synced` | `s.status`, `s.length`, `s.synced` |                                                      |
 * | `memory`, `page`            | `s.memory`, `s.page`             |                                                          |
 * | `wrote`, `acked`, `rotten`  | `s.history`                      |                                                          |
 *
 * Records and blocks are numbered from 1.
 */

/** A value in the log. */
export type Value = string;

/**
 * The result of reading a value: `undefined` if nothing was written, and `null` if the checksum is
 * wrong.
 */
export type Content = Value | undefined | null;

/** A record of the file. */
export interface LogRecord {
  readonly value: Content;
  /** The number of records that were durable when this record was written. */
  readonly mark: number;
}

/** `Empty`: a block that was never written or was erased. */
export const EMPTY: LogRecord = { value: undefined, mark: 0 };

/** `TornRecord`: the result of reading a torn record. */
export const TORN: LogRecord = { value: null, mark: 0 };

/**
 * A state machine that applies the log. Its state is the list of applied values, and `index` is the
 * last applied record.
 */
export interface Machine {
  readonly state: readonly Content[];
  readonly index: number;
}

/** The constants of the specification. */
export interface LogFileConfig {
  /** `Block`: the block numbers, starting at 1. Each block stores one record. */
  readonly blocks: readonly number[];
  /** `Value`: the values that clients may append. */
  readonly values: readonly Value[];
  /** `Mapped`: if true, the kernel may write any dirty block at any time. */
  readonly mapped: boolean;
  /** The blocks that a crash or a failed sync may keep or tear. The default is all blocks. */
  readonly openBlocks?: readonly number[];
}

/**
 * `repair`: the log's tail is being erased. `failed`: an fsync has failed. `refused`: recovery
 * found that a durable record is missing.
 */
export type Status = 'up' | 'repair' | 'failed' | 'down' | 'refused';

/** The history variables, which only properties read. */
export interface LogFileHistory {
  /** The log as of the most recent append. */
  readonly wrote: readonly Content[];
  /** The records that were acknowledged to clients. */
  readonly acked: readonly Content[];
  /** True once a record has rotted. */
  readonly rotten: boolean;
}

export interface LogFileState {
  readonly file: Disk<LogRecord>;
  readonly status: Status;
  /** The number of records in the log. */
  readonly length: number;
  /** The number of records that are known to be durable. */
  readonly synced: number;
  /** The state machine in memory. */
  readonly memory: Machine;
  /** The state machine on the disk. */
  readonly page: Machine;
  readonly history: LogFileHistory;
}

/** An action, with the same name and parameter names as in the specification. */
export type LogFileAction =
  | { readonly type: 'WriteRecord'; readonly v: Value }
  | { readonly type: 'Sync' }
  | {
      readonly type: 'SyncFails';
      readonly kept: readonly number[];
      readonly torn: readonly number[];
    }
  | { readonly type: 'WriteBack'; readonly b: number }
  | { readonly type: 'Ack'; readonly n: number }
  | { readonly type: 'Apply' }
  | { readonly type: 'Save' }
  | { readonly type: 'Crash'; readonly kept: readonly number[]; readonly torn: readonly number[] }
  | { readonly type: 'Rot'; readonly b: number }
  | { readonly type: 'Recover' }
  | { readonly type: 'Refuse' };

/** LogFile!Good: the record's checksum is valid. */
export function Good(r: LogRecord): boolean {
  return typeof r.value === 'string';
}

/** LogFile!log: the values in the log, as its readers see them. */
export function log(s: LogFileState): readonly Content[] {
  return Array.from({ length: s.length }, (_, n) => blockOf(s.file.cache, n + 1).value);
}

/** LogFile!IsPrefix: `r` is a prefix of `s`. */
export function IsPrefix(r: readonly Content[], s: readonly Content[]): boolean {
  return r.length <= s.length && r.every((value, n) => value === s[n]);
}

/** LogFile!Readable: the number of good records before the first bad one. */
export function Readable(c: LogFileConfig, disk: Blocks<LogRecord>): number {
  const bad = c.blocks.findIndex((b) => !Good(blockOf(disk, b)));
  return bad < 0 ? c.blocks.length : bad;
}

/** LogFile!Marked: the highest mark of any good record. At least this many records were durable. */
export function Marked(c: LogFileConfig, disk: Blocks<LogRecord>): number {
  const marks = c.blocks
    .map((b) => blockOf(disk, b))
    .filter(Good)
    .map((r) => r.mark);
  return Math.max(0, ...marks);
}

/** LogFile!Behind: the non-empty blocks after the readable records. */
export function Behind(c: LogFileConfig, disk: Blocks<LogRecord>): readonly number[] {
  return c.blocks.filter((b) => b > Readable(c, disk) && blockOf(disk, b).value !== undefined);
}

/**
 * LogFile!CanRot: the loss of record b would be detected, because the mark of another good record
 * covers it.
 */
export function CanRot(c: LogFileConfig, disk: Blocks<LogRecord>, b: number): boolean {
  return c.blocks.some((n) => Good(blockOf(disk, n)) && blockOf(disk, n).mark >= b);
}
