/**
 * Stands in for the engine when `review` loads Lockstep's own bindings from a commit. It exports
 * every name that they have ever imported, and the wrapper for their changed functions.
 */
export { Random, TlaError } from '../../checker/index.ts';
export { anySubject, boundByModels, propertiesOf } from '../../mutation/index.ts';
export {
  anyBinding,
  asMap,
  asMaps,
  asName,
  asNames,
  asNumber,
  asNumbers,
  asSets,
  each,
  historyOf,
  ofPart,
  pureBinding,
  role,
  typedAs,
} from '../../runner/index.ts';
export * from '../../support/index.ts';
export { comparedWith } from './calls.ts';
