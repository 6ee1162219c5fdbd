import { asGiven } from '../../core/assert.ts';
import { read } from '../../core/index.ts';
import { parsed } from '../../core/json.ts';
import type { Loader } from '../server/contract/application.ts';
import { frozenCopy } from '../server/values/json.ts';
import { messageOf } from '../server/world/errors.ts';
import { withFields } from '../server/world/fields.ts';
import { weightOf } from './codec-digest.ts';
import { InvalidValueError } from './errors.ts';
import type { Lineage } from './lineage.ts';
import { type Box, type Codec, decoded, encoded } from './machine.ts';
import { Joiner, split } from './pieces.ts';

/**
 * Saves a state as pieces, and loads it again. From version 2 of a state machine on, the first
 * piece is `{ version, floor? }`.
 */

/**
 * Precedes the tokens of an initial state that contains a `SortedMap`. Any other initial state is
 * JSON.
 */
const TOKENS = 'tokens:';

/** Writes an initial state for the log. @throws InvalidValueError */
export function initialText<S>(initial: S, codec: Codec<S> | undefined): string {
  const data = encoded(initial, codec, 'initial');
  if (data.fault === undefined) return JSON.stringify(data.copy);
  const state = codec === undefined ? frozenCopy(initial, 'initial') : data;
  if (state.fault !== undefined) throw new InvalidValueError(state.fault);
  return TOKENS + JSON.stringify([...split(state.copy, 'initial')].flat());
}

/** Parses and decodes a state from JSON, or from the result of `initialText`. */
export function loaded<S>(text: string, codec: Codec<S> | undefined): Box<S> | undefined {
  if (text.startsWith(TOKENS)) {
    const loader = stateLoader(codec);
    return loader.add(parsed(text.slice(TOKENS.length))) ? loader.finish() : undefined;
  }
  const data = parsed(text);
  if (data === undefined) return undefined;
  if (codec !== undefined) return { state: decoded(data, codec) };
  const state = frozenCopy(data, 'state');
  return state.fault === undefined ? { state: asGiven(state.copy) } : undefined;
}

/**
 * Splits the encoded state in one go, because it may share objects with the state, which `apply`
 * changes in place.
 */
function captured<S>(state: S, codec: Codec<S>): readonly unknown[] {
  try {
    return [...split(codec.encode(state), 'encode(state)')];
  } catch (error) {
    throw new Error(
      `the state cannot be saved: ${messageOf(error)}. Correct the codec, and start the member again`,
      { cause: error },
    );
  }
}

/**
 * Saves a state that has a codec, as it is when the first piece is taken. The last step tries
 * `decode`, so that the two pauses do not add up.
 * @throws Error if the state could not be loaded again. The log is still complete at that point.
 */
function* savedWith<S, C>(
  state: S,
  codec: Codec<S>,
  lineage: Lineage<S, C>,
): Generator<unknown, undefined> {
  const joiner = new Joiner(false);
  for (const piece of captured(state, codec)) {
    joiner.add(piece);
    yield piece;
  }
  const data = joiner.finish();
  // `decode` may change its argument.
  const weight = weightOf(data);
  const copy = codec.decode(data);
  try {
    lineage.isChangedByLoading ||= weightOf(codec.encode(copy)) !== weight;
  } catch {
    lineage.isChangedByLoading = true;
  }
}

/** Saves the state as it is when the first piece is taken. */
export function* saved<S, C>(
  { state, version = 1, floor }: Box<S>,
  lineage: Lineage<S, C>,
): Generator<unknown, undefined> {
  const codec = lineage.at(version).codec?.state;
  const pieces = codec === undefined ? split(state, 'state') : savedWith(state, codec, lineage);
  const first = pieces.next().value;
  if (version > 1) yield { version, ...(floor !== undefined && { floor }) };
  yield first;
  return yield* pieces;
}

function stateLoader<S>(codec: Codec<S> | undefined): Loader<Box<S>> {
  const joiner = new Joiner(codec === undefined);
  // Older snapshots contain one JSON string, cut into pieces.
  const texts: string[] = [];
  let count = 0;
  return {
    add: (piece) => {
      count += 1;
      return typeof piece === 'string'
        ? texts.push(piece) === count
        : texts.length === 0 && joiner.add(piece);
    },
    finish: () => {
      if (texts.length > 0) return loaded(texts.join(''), codec);
      const data = joiner.finish();
      return data === undefined ? undefined : { state: decoded(data, codec) };
    },
  };
}

const readHead = withFields({ version: read.index }, { floor: read.index });

/** @param init the state of a snapshot without pieces */
export function loaderOf<S, C>(init: Box<S>, lineage: Lineage<S, C>): Loader<Box<S>> {
  let loader: Loader<Box<S>> | undefined;
  let head: ReturnType<typeof readHead>;
  return {
    add: (piece) => {
      if (loader !== undefined) return loader.add(piece);
      head = readHead(piece);
      loader = stateLoader(lineage.at(head?.version).codec?.state);
      return head !== undefined || loader.add(piece);
    },
    finish: () => {
      const box = loader === undefined ? init : loader.finish();
      return box && head !== undefined ? { ...box, ...head } : box;
    },
  };
}
