import { castDraft as castToDraft, type Draft as DraftOf, Immer } from 'immer';

/**
 * The only import of immer. Automatic freezing is off, because it costs more than the update itself
 * and the tests deep-freeze their inputs anyway.
 */
const immer = new Immer({ autoFreeze: false });

/** `[state EXCEPT ![i][j] = ...]` for updates that reach several levels deep. */
export const produce: Immer['produce'] = immer.produce;

/** The mutable view of a state that `produce` passes to its callback. */
export type Draft<T> = DraftOf<T>;

/**
 * Lets a recipe assign a readonly value, such as the result of `insert`, to a field of the draft.
 * It changes only the type.
 */
export const castDraft: typeof castToDraft = castToDraft;

/** For `lockstep review`, which must not run a function twice on one draft. */
export { isDraft } from 'immer';
