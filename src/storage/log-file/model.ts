import { compare, none, unreachable } from '../../core/index.ts';
import { blockOf, clean, lefts, type Storage } from '../disk/index.ts';
import {
  Ack,
  Apply,
  Crash,
  Recover,
  Refuse,
  Rot,
  Save,
  Sync,
  SyncFails,
  WriteBack,
  WriteRecord,
} from './actions.ts';
import {
  type Content,
  EMPTY,
  Good,
  IsPrefix,
  type LogFileAction,
  type LogFileConfig,
  type LogFileState,
  type LogRecord,
  log,
  type Machine,
} from './types.ts';

/** The initial state, the next-state relation and the properties of spec/storage/LogFile.tla. */

/** LogFile!Fresh: the state machine that has applied nothing. */
const FRESH: Machine = { state: none(), index: 0 };

/** LogFile!Init: the file exists and contains no records. */
function init(c: LogFileConfig): LogFileState {
  return {
    file: clean(Object.fromEntries(c.blocks.map((b) => [b, EMPTY]))),
    status: 'up',
    length: 0,
    synced: 0,
    memory: FRESH,
    page: FRESH,
    history: { wrote: none(), acked: none(), rotten: false },
  };
}

function actions(c: LogFileConfig): readonly LogFileAction[] {
  const { blocks, values } = c;
  const left = lefts(c.openBlocks ?? blocks);
  return [
    ...values.map((v) => ({ type: 'WriteRecord', v }) as const),
    { type: 'Sync' },
    ...left.map(({ kept, torn }) => ({ type: 'SyncFails', kept, torn }) as const),
    ...blocks.map((b) => ({ type: 'WriteBack', b }) as const),
    ...blocks.map((n) => ({ type: 'Ack', n }) as const),
    { type: 'Apply' },
    { type: 'Save' },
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
function step(c: LogFileConfig, s: LogFileState, a: LogFileAction): LogFileState | undefined {
  switch (a.type) {
    case 'WriteRecord':
      return WriteRecord(c, s, a.v);
    case 'Sync':
      return Sync(s);
    case 'SyncFails':
      return SyncFails(s, a.kept, a.torn);
    case 'WriteBack':
      return WriteBack(c, s, a.b);
    case 'Ack':
      return Ack(s, a.n);
    case 'Apply':
      return Apply(c, s);
    case 'Save':
      return Save(c, s);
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

/** The model of the log file. */
export const logFile: Storage<LogFileConfig, LogFileState, LogFileAction> = { init, actions, step };

/** An invariant of the specification. */

export type Invariant = (c: LogFileConfig, s: LogFileState) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (c: LogFileConfig, s: LogFileState, t: LogFileState) => boolean;

/** LogFile!Serves. */
function Serves(s: LogFileState): boolean {
  return s.status === 'up';
}

/** The numbers 1 to n. */
function upTo(n: number): readonly number[] {
  return Array.from({ length: n }, (_, i) => i + 1);
}

/** Records, logs and counters are within the bounds of the file. */
export const TypeOK: Invariant = (c, s) => {
  const last = c.blocks.length;
  const isValue = (v: Content): boolean => c.values.some((known) => known === v);
  const isLog = (values: readonly Content[]): boolean =>
    values.length <= last && values.every(isValue);
  const isCount = (n: number): boolean => Number.isInteger(n) && n >= 0 && n <= last;
  const isRecord = ({ value, mark }: LogRecord): boolean =>
    isValue(value) ? isCount(mark) : typeof value !== 'string' && mark === 0;
  const isMachine = ({ state, index }: Machine): boolean => isLog(state) && isCount(index);
  const { cache, disk, dirty } = s.file;
  if (!c.blocks.every((b) => isRecord(blockOf(cache, b)) && isRecord(blockOf(disk, b))))
    return false;
  if (!dirty.every((b) => c.blocks.includes(b))) return false;
  if (!isCount(s.length) || s.synced < 0 || s.synced > s.length) return false;
  return (
    isMachine(s.memory) && isMachine(s.page) && isLog(s.history.wrote) && isLog(s.history.acked)
  );
};

/**
 * While the server is up, every block that is not dirty is the same on the disk as in the cache.
 */
export const CleanIsDurable: Invariant = (c, s) => {
  const { cache, disk, dirty } = s.file;
  return !Serves(s) || c.blocks.every((b) => dirty.includes(b) || compare(disk[b], cache[b]) === 0);
};

/** Every record that the server considers durable is on the disk. */
export const SyncedIsDurable: Invariant = (_, s) => {
  const { cache, disk } = s.file;
  return (
    !Serves(s) ||
    upTo(s.synced).every((n) => Good(blockOf(disk, n)) && compare(disk[n], cache[n]) === 0)
  );
};

/** Every record that a mark covers is on the disk, unless it has rotted. */
export const MetaImpliesData: Invariant = (c, s) => {
  const { disk } = s.file;
  const covered = (b: number): readonly number[] =>
    upTo(blockOf(disk, b).mark).filter((n) => n !== b);
  const isTrue = (b: number): boolean => covered(b).every((n) => Good(blockOf(disk, n)));
  return s.history.rotten || c.blocks.every((b) => !Good(blockOf(disk, b)) || isTrue(b));
};

/** Acknowledged records remain in the log after any crash. */
export const AckedSurvivesCrash: Invariant = (_, s) =>
  !Serves(s) || IsPrefix(s.history.acked, log(s));

/** Each index of the log contains the value that was appended there. */
export const LogMatching: Invariant = (_, s) => {
  const { wrote } = s.history;
  return !Serves(s) || log(s).every((value, n) => n >= wrote.length || value === wrote[n]);
};

/** The log after a crash is a prefix of the log before it. */
export const RecoveredIsPrefix: Invariant = (_, s) =>
  !Serves(s) || IsPrefix(log(s), s.history.wrote);

/** The state machine has applied a prefix of the log, both in memory and on the disk. */
export const StateMatchesLog: Invariant = (_, s) =>
  !Serves(s) || [s.memory, s.page].every((m) => IsPrefix(m.state, log(s)));

/** No record is applied twice, so the number of applied values equals the index. */
export const AppliedOnce: Invariant = (_, s) =>
  !Serves(s) || s.memory.state.length === s.memory.index;

/** The server refuses to start only if a record has rotted. */
export const RefusesOnlyCorrupt: Invariant = (_, s) => s.status !== 'refused' || s.history.rotten;

/** An acknowledgement is never withdrawn. */
export const MonotonicAcked: StepProperty = (_, s, t) => IsPrefix(s.history.acked, t.history.acked);

/**
 * A server that is not up writes, acknowledges and saves nothing. Its state machine changes only by
 * a crash.
 */
export const FailStop: StepProperty = (_, s, t) => {
  if (Serves(s)) return true;
  const isSilent =
    compare(
      [t.page, t.history.wrote, t.history.acked],
      [s.page, s.history.wrote, s.history.acked],
    ) === 0;
  return isSilent && (t.status === 'down' || compare(t.memory, s.memory) === 0);
};

/** The server fails only while it has unsynced writes. */
export const FailsOnlyWriting: StepProperty = (_, s, t) =>
  s.status === 'failed' || t.status !== 'failed' || s.file.dirty.length > 0;

/** The invariants by name, in the order of the specification. */
export const invariants: Readonly<Record<string, Invariant>> = {
  TypeOK,
  CleanIsDurable,
  SyncedIsDurable,
  MetaImpliesData,
  AckedSurvivesCrash,
  LogMatching,
  RecoveredIsPrefix,
  StateMatchesLog,
  AppliedOnce,
  RefusesOnlyCorrupt,
};

/** The step properties by name, in the order of the specification. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  MonotonicAcked,
  FailStop,
  FailsOnlyWriting,
};
