/**
 * A log stored as a file of records, and the state machine that applies it:
 * spec/storage/LogFile.tla as pure functions.
 */
export * as actions from './actions.ts';
export { type Invariant, invariants, logFile, type StepProperty, stepProperties } from './model.ts';
export {
  type Content,
  EMPTY,
  Good,
  type LogFileAction,
  type LogFileConfig,
  type LogFileHistory,
  type LogFileState,
  type LogRecord,
  log,
  type Machine,
  Marked,
  Readable,
  type Status,
  TORN,
  type Value,
} from './types.ts';
