/**
 * A log stored as a file of records, and the state machine that applies it:
 * spec/storage/LogFile.tla as pure functions.
 */
export * as actions from './actions.ts';
export { invariants, logFile, stepProperties } from './model.ts';
export {
  type Content,
  EMPTY,
  type LogFileAction,
  type LogFileConfig,
  type LogFileState,
  type LogRecord,
  log,
  type Machine,
  TORN,
} from './types.ts';
