/** Reads and writes the traces of model checkers. */
export { type JsonNode, member, parseJson } from './itf/json.ts';
export {
  exactInteger,
  type ItfRecord,
  type ItfValue,
  type PlainState,
  type PlainTrace,
} from './itf/plain.ts';
export { jsonError } from './itf/scanner.ts';
export {
  type ItfAction,
  type ItfState,
  type ItfTrace,
  isAuxiliary,
  KnownTexts,
  readItfTrace,
  writeItfTrace,
} from './itf/trace.ts';
export { type ApalacheType, readType } from './itf/types.ts';
export {
  functionEntries,
  type Json,
  recordEntries,
  recordOf,
  scalarOf,
  sequenceItems,
} from './itf/values.ts';
export { decodeTrace, type NoTrace, openTraces, whyNoTrace, whyPartIsLeftOut } from './open.ts';
export { printedAction, printedState } from './tlc-text.ts';
export {
  DEADLOCK,
  type Notation,
  type OpenTrace,
  type RecordedTrace,
  type TraceModel,
} from './trace.ts';
export { decodeTla, type TlaNode, type ValueContext, ValueReader } from './value.ts';
