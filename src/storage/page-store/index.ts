/**
 * A copy-on-write database in one file, with two meta pages: spec/storage/PageStore.tla as pure
 * functions.
 */
export * as actions from './actions.ts';
export {
  type Invariant,
  invariants,
  pageStore,
  type StepProperty,
  stepProperties,
} from './model.ts';
export {
  DataPage,
  MetaPage,
  Newest,
  NOTHING,
  type PageStoreAction,
  type PageStoreConfig,
  type PageStoreHistory,
  type PageStoreState,
  type Phase,
  Readable,
  type Status,
  type Txn,
} from './types.ts';
