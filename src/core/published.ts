/** The immutable list of the protocols' logs, and the types that all protocols share. */
export { append, items, type List } from './list.ts';
export type { Assembly, Model, Protocol, Step, System } from './types.ts';
