/**
 * The immutable list of the protocols' logs, the types that all protocols share, and the helpers
 * that a copy of a basic protocol needs.
 */
import { match as ofPattern } from './index.ts';

export { at, type Draft, insert, produce } from './index.ts';
export { append, items, type List } from './list.ts';
export type { Assembly, Model, Outcome, Protocol, Step, System } from './types.ts';

/** ts-pattern's `match`, in the version that the protocols use. */
export const match: typeof ofPattern = ofPattern;
