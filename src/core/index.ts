/** The types, assertions and immutable collections that all protocols share. */
export { match } from 'ts-pattern';
export { assert, unreachable } from './assert.ts';
export {
  at,
  compare,
  countIn,
  except,
  find,
  insert,
  insertCopy,
  kept,
  mapOf,
  mapValues,
  none,
  removeCopy,
  same,
  update,
  within,
} from './collections.ts';
export {
  andThen,
  type Handler,
  sequence,
  type Taken,
  take,
  takeAll,
  unlessIdle,
  unlessRefused,
  when,
} from './handler.ts';
export { castDraft, type Draft, produce } from './immer.ts';
export { append, changedPlaces, finder, items, type List, replaced, spliced } from './list.ts';
export { moveOf, received } from './move.ts';
export { observerOfActions, observerOfEvents } from './observers.ts';
export type { Reader } from './read.ts';
export * as read from './read.ts';
export { type TypeTest, typeTest } from './type-test.ts';
export type {
  Assembly,
  Model,
  Move,
  Network,
  Observed,
  Observer,
  Outcome,
  Protocol,
  Step,
  System,
  Tagged,
} from './types.ts';
