/** Reads and writes the Informal Trace Format (ITF, Apalache ADR-015). */

export { type JsonNode, parseJson } from './json.ts';
export type { ItfAction, ItfState, ItfTrace, OpenItf, ReadOptions } from './trace.ts';
export { isAuxiliary, KnownTexts, openItfTrace, readItfTrace, writeItfTrace } from './trace.ts';
export { type ApalacheType, readType } from './types.ts';
export { type DecodeContext, decodeValue, encodeValue, type Json } from './values.ts';
