/** Reads and writes the Informal Trace Format (ITF, Apalache ADR-015). */

export type { JsonNode } from './json.ts';
export { parseJson } from './json.ts';
export type { ItfAction, ItfState, ItfTrace, OpenItf, ReadOptions } from './trace.ts';
export { isAuxiliary, KnownTexts, openItfTrace, readItfTrace, writeItfTrace } from './trace.ts';
export { type ApalacheType, readType } from './types.ts';
export type { DecodeContext, Json } from './values.ts';
export { decodeValue, encodeValue } from './values.ts';
