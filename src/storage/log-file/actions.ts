import { compare } from '../../core/index.ts';
import {
  blockOf,
  fsync,
  fsyncFails,
  kernelWrites,
  powerFails,
  rots,
  write,
} from '../disk/index.ts';
import {
  Behind,
  CanRot,
  EMPTY,
  Good,
  type LogFileConfig,
  type LogFileState,
  type LogRecord,
  log,
  type Machine,
  Marked,
  Readable,
  TORN,
  type Value,
} from './types.ts';

/**
 * The actions of spec/storage/LogFile.tla, one function each, with the same names and in the same
 * order. Each guard is an early `return undefined`, in the order of the conjuncts.
 */

type After = LogFileState | undefined;

/**
 * LogFile!WriteRecord. The server appends a record, whose mark is the number of records that are
 * durable so far.
 */
export function WriteRecord(c: LogFileConfig, s: LogFileState, v: Value): After {
  if (s.status !== 'up') return undefined;
  if (s.length >= c.blocks.length) return undefined;
  const record: LogRecord = { value: v, mark: s.synced };
  return {
    ...s,
    file: write(s.file, { [s.length + 1]: record }),
    length: s.length + 1,
    history: { ...s.history, wrote: [...log(s), v] },
  };
}

/**
 * LogFile!MaySync. The server syncs its unsynced writes, even if the kernel has already written
 * them. It must not retry a failed fsync, because the retry would find nothing dirty and report
 * success.
 */
function MaySync(s: LogFileState): boolean {
  return s.status === 'repair' || (s.status === 'up' && s.synced < s.length);
}

/**
 * LogFile!Sync. A successful fsync makes every record durable, and completes a repair if one is in
 * progress.
 */
export function Sync(s: LogFileState): After {
  if (!MaySync(s)) return undefined;
  return { ...s, file: fsync(s.file), status: 'up', synced: s.length };
}

/** LogFile!SyncFails. The cache no longer shows what is on the disk, so the server must stop. */
export function SyncFails(
  s: LogFileState,
  kept: readonly number[],
  torn: readonly number[],
): After {
  if (s.file.dirty.length === 0) return undefined;
  const file = fsyncFails(s.file, { kept, torn }, TORN);
  if (file === undefined) return undefined;
  return { ...s, file, status: 'failed' };
}

/** LogFile!WriteBack. The kernel writes a dirty block in the background. */
export function WriteBack(c: LogFileConfig, s: LogFileState, b: number): After {
  if (!c.mapped) return undefined;
  const file = kernelWrites(s.file, b);
  if (file === undefined) return undefined;
  return { ...s, file };
}

/** LogFile!Acknowledgeable: the number of records that may be acknowledged. */
function Acknowledgeable(s: LogFileState): number {
  return s.synced;
}

/** LogFile!Ack. The server tells the client that the first n records are durable. */
export function Ack(s: LogFileState, n: number): After {
  if (s.status !== 'up') return undefined;
  if (n <= s.history.acked.length) return undefined;
  if (n > Acknowledgeable(s)) return undefined;
  return { ...s, history: { ...s.history, acked: log(s).slice(0, n) } };
}

/**
 * LogFile!Applicable. The kernel may save a memory-mapped page at any time, so such a page may
 * reflect only durable records.
 */
function Applicable(c: LogFileConfig, s: LogFileState): number {
  return c.mapped ? s.synced : s.length;
}

/** LogFile!Apply. The state machine applies the next record. */
export function Apply(c: LogFileConfig, s: LogFileState): After {
  const { state, index } = s.memory;
  if (s.status !== 'up') return undefined;
  if (index >= Applicable(c, s)) return undefined;
  return { ...s, memory: { state: [...state, log(s)[index]], index: index + 1 } };
}

/** LogFile!Saved: the contents of the saved page. State and index are saved atomically. */
function Saved(s: LogFileState): Machine {
  return s.memory;
}

/**
 * LogFile!Save. The program saves the page once every applied record is durable. The kernel may
 * save a mapped page at any time.
 */
export function Save(c: LogFileConfig, s: LogFileState): After {
  if (s.status !== 'up') return undefined;
  if (compare(s.page, s.memory) === 0) return undefined;
  if (!c.mapped && s.memory.index > s.synced) return undefined;
  return { ...s, page: Saved(s) };
}

/** LogFile!Crash. The machine stops. Each dirty block is written, lost or torn. */
export function Crash(s: LogFileState, kept: readonly number[], torn: readonly number[]): After {
  if (s.status === 'down') return undefined;
  const file = powerFails(s.file, { kept, torn }, TORN);
  if (file === undefined) return undefined;
  return { ...s, file, status: 'down', length: 0, synced: 0, memory: s.page };
}

/**
 * LogFile!Rot. A record on the disk becomes unreadable. Only losses that recovery can detect are
 * modelled.
 */
export function Rot(c: LogFileConfig, s: LogFileState, b: number): After {
  if (s.status !== 'down') return undefined;
  if (s.history.rotten) return undefined;
  if (!Good(blockOf(s.file.disk, b))) return undefined;
  if (!CanRot(c, s.file.disk, b)) return undefined;
  return { ...s, file: rots(s.file, b, TORN), history: { ...s.history, rotten: true } };
}

/**
 * LogFile!Recover. The server reads the log and finds every record that was durable. It erases the
 * unfinished writes after them.
 */
export function Recover(c: LogFileConfig, s: LogFileState): After {
  const { disk } = s.file;
  const readable = Readable(c, disk);
  if (s.status !== 'down') return undefined;
  if (readable < Marked(c, disk)) return undefined;
  const behind = Behind(c, disk);
  const file = write(s.file, Object.fromEntries(behind.map((b) => [b, EMPTY])));
  return {
    ...s,
    file,
    status: behind.length === 0 ? 'up' : 'repair',
    length: readable,
    synced: readable,
  };
}

/** LogFile!Refuse. A record that was durable is missing, so the server refuses to start. */
export function Refuse(c: LogFileConfig, s: LogFileState): After {
  if (s.status !== 'down') return undefined;
  if (Readable(c, s.file.disk) >= Marked(c, s.file.disk)) return undefined;
  return { ...s, status: 'refused' };
}
