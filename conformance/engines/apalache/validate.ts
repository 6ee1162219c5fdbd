/**
 * Checks symbolically, step by step, whether a trace is a behaviour of a specification. The solver
 * fills in any values that the trace omits.
 */

import { type ApalacheType, type Json, readType } from '../../traces/index.ts';
import type { Explorer, ExplorerSpec, ItfValues, Session } from './explorer.ts';
import { isObject } from './rpc.ts';

export interface ValidateOptions {
  /** The time limit of one solver query, in seconds. Default: 0, which means no limit. */
  readonly timeoutSec?: number;
  /**
   * The maximum number of transitions to try. A trace that omits variables may need backtracking.
   * Default: 10,000.
   */
  readonly attempts?: number;
}

export type TraceVerdict =
  /** These transitions produce the trace. The first one belongs to Init. */
  | { readonly kind: 'explained'; readonly transitions: readonly number[] }
  /** No behaviour of the specification matches the trace up to and including the state `step`. */
  | { readonly kind: 'unexplained'; readonly step: number }
  /**
   * The solver timed out, or `attempts` was exhausted, so nothing is known from the state `step`
   * on.
   */
  | { readonly kind: 'unknown'; readonly step: number };

const ATTEMPTS = 10_000;

interface Search {
  readonly session: Session;
  readonly states: readonly ItfValues[];
  readonly timeoutSec: number;
  attempts: number;
  /** The first state that the search has not reached yet. */
  furthest: number;
  /** Whether any query was inconclusive. */
  unknown: boolean;
}

/**
 * Checks whether some behaviour of the specification matches these states.
 * @param states the states in the Informal Trace Format, from any tool. An omitted variable may
 *   have any value.
 * @throws RpcError if the specification is refused, or a value does not have its variable's type
 */
export async function validateTrace(
  explorer: Explorer,
  spec: ExplorerSpec,
  states: readonly ItfValues[],
  options: ValidateOptions = {},
): Promise<TraceVerdict> {
  if (states.length === 0) throw new RangeError('A trace has at least one state');
  const session = await explorer.loadSpec(spec);
  try {
    const { timeoutSec = 0, attempts = ATTEMPTS } = options;
    const types = await typesOf(session, timeoutSec);
    const read = states.map((state) => inDialect(state, types));
    const search: Search = {
      session,
      states: read,
      timeoutSec,
      attempts,
      furthest: 0,
      unknown: false,
    };
    const transitions = await follow(search, session.snapshot, []);
    if (transitions !== undefined) return { kind: 'explained', transitions };
    return { kind: search.unknown ? 'unknown' : 'unexplained', step: search.furthest };
  } finally {
    await session.dispose();
  }
}

/**
 * Gets the variables' types from the trace of some initial state, because the server reports types
 * only with a trace. Without an initial state, the result is empty.
 */
async function typesOf(
  session: Session,
  timeoutSec: number,
): Promise<ReadonlyMap<string, ApalacheType>> {
  for (const { index } of session.parameters.initTransitions) {
    await session.rollback(session.snapshot);
    if ((await session.assumeTransition(index, { timeoutSec })).status !== 'ENABLED') continue;
    await session.nextStep();
    return typesIn((await session.query({ kinds: ['TRACE'], timeoutSec })).trace);
  }
  return new Map();
}

/**
 * Searches depth-first from a snapshot. Returns all transitions, starting with `taken`, or
 * `undefined` if no path reaches the end.
 */
async function follow(
  search: Search,
  from: number,
  taken: readonly number[],
): Promise<readonly number[] | undefined> {
  const { session, states } = search;
  const state = states[taken.length];
  if (state === undefined) return taken;
  const { initTransitions, nextTransitions } = session.parameters;
  for (const { index } of taken.length === 0 ? initTransitions : nextTransitions) {
    if (search.attempts-- <= 0) {
      search.unknown = true;
      return undefined;
    }
    await session.rollback(from);
    const reached = await step(search, index, state);
    if (reached === undefined) continue;
    search.furthest = Math.max(search.furthest, taken.length + 1);
    const rest = await follow(search, reached, [...taken, index]);
    if (rest !== undefined) return rest;
  }
  return undefined;
}

/**
 * Takes a transition into the given state, and returns the new snapshot. Returns `undefined` if
 * that is impossible or unknown.
 */
async function step(
  search: Search,
  transition: number,
  state: ItfValues,
): Promise<number | undefined> {
  const { session, timeoutSec } = search;
  const assumed = await session.assumeTransition(transition, { timeoutSec });
  if (assumed.status === 'UNKNOWN') search.unknown = true;
  if (assumed.status !== 'ENABLED') return undefined;
  await session.nextStep();
  const there = await session.assumeState(state, { timeoutSec });
  if (there.status === 'UNKNOWN') search.unknown = true;
  return there.status === 'ENABLED' ? there.snapshot : undefined;
}

/**
 * Converts a state or a record to Apalache's dialect of the Informal Trace Format. Apalache decodes
 * by type, while other engines do not distinguish sequences, tuples, records and functions. A value
 * whose type is unknown or does not match is left unchanged.
 */
export function inDialect(state: ItfValues, types: ReadonlyMap<string, ApalacheType>): ItfValues {
  const entries = Object.entries(state).map(([name, value]) => {
    const type = types.get(name);
    return [name, type === undefined ? value : ofType(value, type)];
  });
  return Object.fromEntries(entries);
}

/** Reads the variables' types from the metadata of an Apalache trace. */
export function typesIn(trace: Json | undefined): ReadonlyMap<string, ApalacheType> {
  const meta = isObject(trace) ? trace['#meta'] : undefined;
  const types = isObject(meta) && isObject(meta.varTypes) ? meta.varTypes : {};
  return new Map(
    Object.entries(types).flatMap(([name, type]) =>
      typeof type === 'string' ? [[name, readType(type)] as const] : [],
    ),
  );
}

function ofType(value: Json, type: ApalacheType): Json {
  switch (type.k) {
    case 'Int':
      return typeof value === 'number' ? { '#bigint': String(value) } : value;
    case 'sort':
      return typeof value === 'string' && !value.endsWith(`_OF_${type.name}`)
        ? `${value}_OF_${type.name}`
        : value;
    case 'set': {
      const items = isObject(value) ? listOf(value['#set']) : undefined;
      return items === undefined ? value : { '#set': items.map((item) => ofType(item, type.of)) };
    }
    case 'seq':
      return itemsOf(value)?.map((item) => ofType(item, type.of)) ?? value;
    case 'tuple': {
      const items = itemsOf(value);
      return items?.length === type.items.length
        ? { '#tup': type.items.map((item, i) => ofType(items[i] ?? null, item)) }
        : value;
    }
    case 'fn': {
      const pairs = pairsOf(value);
      return pairs === undefined
        ? value
        : {
            '#map': pairs.map(([key, image]) => [ofType(key, type.key), ofType(image, type.value)]),
          };
    }
    case 'record':
      return isObject(value) ? inDialect(value, type.fields) : value;
    case 'variant': {
      const option =
        isObject(value) && typeof value.tag === 'string' ? type.options.get(value.tag) : undefined;
      if (isObject(value) && option !== undefined)
        return inDialect(value, new Map([['value', option]]));
      return isObject(value) ? tagged(value, type.options) : value;
    }
    default:
      return value;
  }
}

/** Converts a variant from our engine's form, a record whose only field is named after the tag. */
function tagged(value: ItfValues, options: ReadonlyMap<string, ApalacheType>): Json {
  const [[tag, content] = [], ...others] = Object.entries(value);
  const option = tag === undefined || others.length > 0 ? undefined : options.get(tag);
  return tag === undefined || content === undefined || option === undefined
    ? value
    : { tag, value: ofType(content, option) };
}

function listOf(value: Json | undefined): readonly Json[] | undefined {
  return Array.isArray(value) ? value : undefined;
}

/** The elements of a sequence or a tuple. */
function itemsOf(value: Json): readonly Json[] | undefined {
  return isObject(value) ? listOf(value['#tup']) : listOf(value);
}

/**
 * Returns a function's pairs. A function over 1..n may be written as a sequence, and one over
 * strings as a record.
 */
function pairsOf(value: Json): readonly (readonly [key: Json, value: Json])[] | undefined {
  const items = itemsOf(value);
  if (items !== undefined) return items.map((item, i) => [i + 1, item]);
  if (!isObject(value)) return undefined;
  const entries = Object.entries(value);
  const pairs = listOf(value['#map']);
  if (pairs === undefined)
    return entries.some(([key]) => key.startsWith('#')) ? undefined : entries;
  return pairs.map((pair) => {
    const [key = null, image = null] = listOf(pair) ?? [];
    return [key, image];
  });
}
