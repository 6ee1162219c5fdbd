import { asGiven } from '../../core/assert.ts';
import { read } from '../../core/index.ts';
import { parsed } from '../../core/json.ts';
import { type Loader, loadAll } from '../server/contract/application.ts';
import { cloneJson, frozenCopy, jsonCopy } from '../server/values/json.ts';
import { messageOf } from '../server/world/errors.ts';
import { withFields } from '../server/world/fields.ts';
import { runAll } from '../server/world/steps.ts';
import { repaired } from './apply-repairs.ts';
import { hashesOf } from './codec-checksum.ts';
import { InvalidValueError, unsavable } from './errors.ts';
import { bestCopy, exactCopy } from './exact-copy.ts';
import type { Lineage } from './lineage.ts';
import { type Box, type Codec, decoded } from './machine.ts';
import { Joiner, split } from './pieces.ts';
import { type Repairs, readRepairs } from './repairs.ts';
import { restored } from './same-state.ts';
import { type Repeats, repeatsIn } from './shared-objects.ts';

/**
 * Saves a state as pieces, and loads it again. From version 2 of a state machine on, or if the
 * state has repairs or repeats, the first piece is `{ version, floor?, repairs?, repeats? }`.
 */

/**
 * Precedes the tokens of an initial state that contains a `SortedMap`. Any other initial state is
 * JSON.
 */
const TOKENS = 'tokens:';

/**
 * Encodes a state as JSON data.
 * @param root the state's name in error paths
 * @param check throws unless the data restores the state
 * @throws InvalidValueError
 */
function dataOf<S>(
  state: S,
  codec: Codec<S>,
  root: string,
  check: (data: () => unknown) => void,
): unknown {
  try {
    const data = jsonCopy(codec.encode(state), `encode(${root})`);
    if (data.fault !== undefined) throw new InvalidValueError(data.fault);
    check(() => cloneJson(data.copy));
    return data.copy;
  } catch (error) {
    if (error instanceof InvalidValueError) throw error;
    const message = `the codec threw for the ${root}: ${messageOf(error)}`;
    throw new InvalidValueError({ path: root, message });
  }
}

/** Encodes a state, and checks that a snapshot would restore it. @throws InvalidValueError */
export function checkedData<S>(state: S, codec: Codec<S>, root: string): unknown {
  return dataOf(state, codec, root, (data) => exactCopy(state, codec, data, root));
}

/** Writes an initial state for the log. @throws InvalidValueError */
export function initialText<S>(initial: S, codec: Codec<S> | undefined): string {
  if (codec !== undefined)
    return JSON.stringify(
      dataOf(initial, codec, 'initial', () => restored(initial, codec, 'initial')),
    );
  const data = jsonCopy(initial, 'initial');
  if (data.fault === undefined) return JSON.stringify(data.copy);
  const state = frozenCopy(initial, 'initial');
  if (state.fault !== undefined) throw new InvalidValueError(state.fault);
  return TOKENS + JSON.stringify([...split(state.copy, 'initial')].flat());
}

/**
 * The repairs for the result of `initialText`. They keep the defaults of `decode`, on which a
 * program may rely from its first command on.
 */
export function initialRepairs<S>(initial: S, codec: Codec<S> | undefined, text: string): Repairs {
  // All servers start from the same copy before any command, so no write depends on the repairs.
  try {
    return codec ? bestCopy(initial, codec, () => parsed(text), 'initial', true).repairs : [];
  } catch {
    // A repair can break an object, or `deepCopy` can refuse to split one.
    return [];
  }
}

/** Applies the repairs to a state that was just decoded. */
export function withRepairs<S>(
  box: Box<S>,
  repairs: Repairs | undefined,
  codec: Codec<S> | undefined,
): Box<S> {
  return repairs ? { ...box, state: repaired(box.state, repairs, codec?.contents) } : box;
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
 * Splits a state that has a codec, and checks that the pieces restore it. It cannot pause, because
 * `apply` may change the state in place.
 * @throws InvalidValueError
 */
function savedWith<S, C>(
  state: S,
  codec: Codec<S>,
  lineage: Lineage<S, C>,
  see?: (copy: S) => void,
): {
  readonly pieces: Iterator<unknown, undefined> & Iterable<unknown, undefined>;
  readonly repairs: Repairs;
} {
  try {
    const pieces = [...split(codec.encode(state), 'encode(state)')];
    const data = (): unknown => loadAll(new Joiner(false), pieces);
    const { copy, repairs, isChanged } = exactCopy(state, codec, data, 'state');
    lineage.isChangedByLoading ||= isChanged;
    see?.(copy);
    return { pieces: pieces.values(), repairs };
  } catch (error) {
    const thrown = { path: 'state', message: `its codec fails: ${messageOf(error)}` };
    throw unsavable(error instanceof InvalidValueError ? error : thrown, error);
  }
}

/**
 * Saves the state as it is when the first piece is taken. See `Application.save` for pauses.
 * @param see gets a state with a codec as the pieces restore it
 * @throws InvalidValueError instead of the first piece, if the pieces would not restore the state
 */
export function* saved<S, C>(
  { state, version = 1, floor }: Box<S>,
  lineage: Lineage<S, C>,
  see?: (copy: S) => void,
): Generator<unknown, undefined> {
  const codec = lineage.at(version).codec?.state;
  const { pieces, repairs } =
    codec === undefined
      ? { pieces: split(state, 'state'), repairs: [] }
      : savedWith(state, codec, lineage, see);
  const first = pieces.next().value;
  const repeats = codec === undefined ? yield* repeatsIn(state) : [];
  const head = {
    version,
    ...(floor !== undefined && { floor }),
    ...(repairs.length > 0 && { repairs }),
    ...(repeats.length > 0 && { repeats }),
  };
  if (version > 1 || repairs.length + repeats.length > 0) yield head;
  yield first;
  return yield* pieces;
}

/**
 * Hashes a state that was just decoded, if it has a codec. An export stores the first hash, and
 * exports of 0.6.0 always have the exact one.
 */
export function checksumsOfLoaded<S, C>(
  { state, version }: Box<S>,
  lineage: Lineage<S, C>,
): readonly number[] {
  const codec = lineage.at(version).codec?.state;
  if (codec === undefined) return [];
  const { exact, lenient, hasKnownValues } = runAll(hashesOf(state, codec.encode(state), codec));
  return hasKnownValues ? [lenient, exact] : [exact];
}

/** Like `saved`. It returns the checksum that the state must have when it is loaded again. */
export function* exported<S, C>(
  box: Box<S>,
  lineage: Lineage<S, C>,
): Generator<unknown, number | undefined> {
  let copy = box;
  yield* saved(box, lineage, (state) => {
    copy = { ...box, state };
  });
  return checksumsOfLoaded(copy, lineage)[0];
}

function stateLoader<S>(codec: Codec<S> | undefined, repeats?: Repeats): Loader<Box<S>> {
  const joiner = new Joiner(codec === undefined, repeats);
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

const readHead = withFields(
  { version: read.index },
  { floor: read.index, repairs: readRepairs, repeats: read.list(read.index) },
);

/** @param init the state of a snapshot without pieces */
export function loaderOf<S, C>(init: Box<S>, lineage: Lineage<S, C>): Loader<Box<S>> {
  let loader: Loader<Box<S>> | undefined;
  let head: ReturnType<typeof readHead>;
  return {
    add: (piece) => {
      if (loader !== undefined) return loader.add(piece);
      head = readHead(piece);
      loader = stateLoader(lineage.at(head?.version).codec?.state, head?.repeats);
      return head !== undefined || loader.add(piece);
    },
    finish: () => {
      const box = loader === undefined ? init : loader.finish();
      if (box === undefined || head === undefined) return box;
      const { repairs, repeats: _, ...versions } = head;
      return withRepairs({ ...box, ...versions }, repairs, lineage.at(head.version).codec?.state);
    },
  };
}
