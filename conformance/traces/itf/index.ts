/** Reads and writes the Informal Trace Format (ITF, Apalache ADR-015). */

export type { ItfAction, ItfState, ItfTrace, ReadOptions } from './trace.ts';
export { readItfTrace, writeItfTrace } from './trace.ts';
