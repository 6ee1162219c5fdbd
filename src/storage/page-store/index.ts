/**
 * A copy-on-write database in one file, with two meta pages: spec/storage/PageStore.tla as pure
 * functions.
 */
export * as actions from './actions.ts';
export {
  invariants,
  pageStore,
  stepProperties,
} from './model.ts';
export {
  NOTHING,
  type PageStoreAction,
  type PageStoreConfig,
  type PageStoreState,
} from './types.ts';
