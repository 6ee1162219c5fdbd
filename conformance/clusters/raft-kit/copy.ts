/**
 * Copies the data that JavaScript nodes send, store and show. Node's general routines would take
 * most of the time of a step.
 */
import { deserialize, serialize } from 'node:v8';
import { type Fields, type Json, requireFields, toJson, typedAs } from '../../runner/index.ts';

/** Deeper data may contain itself. */
const MAX_DEPTH = 12;
const NOT_PLAIN: unique symbol = Symbol();

const viaBytes = (value: unknown): unknown => deserialize(serialize(value));

/** @param general copies anything other than a tree of arrays, plain objects and primitives */
export function copyOf(value: unknown, general: (value: unknown) => unknown = viaBytes): unknown {
  const copy = plainCopy(value, MAX_DEPTH);
  return copy === NOT_PLAIN ? general(value) : copy;
}

function isScalar(value: unknown): boolean {
  return (
    typeof value === 'number' ||
    typeof value === 'string' ||
    typeof value === 'boolean' ||
    value === undefined ||
    value === null
  );
}

function plainCopy(value: unknown, depth: number): unknown {
  if (isScalar(value) || typeof value === 'bigint') return value;
  if (depth === 0) return NOT_PLAIN;
  if (Array.isArray(value))
    return value.constructor === Array ? arrayCopy(value, depth) : NOT_PLAIN;
  if (!isPlain(value)) return NOT_PLAIN;

  const copy: Record<string, unknown> = {};
  for (const name in value) {
    const field = value[name];
    const part = isScalar(field) ? field : plainCopy(field, depth - 1);
    if (part === NOT_PLAIN || name === '__proto__') return NOT_PLAIN;
    copy[name] = part;
  }
  return copy;
}

function arrayCopy(items: readonly unknown[], depth: number): unknown {
  const copy = items.slice();
  for (let at = 0; at < copy.length; at++) {
    if (isScalar(copy[at])) continue;
    copy[at] = plainCopy(copy[at], depth - 1);
    if (copy[at] === NOT_PLAIN) return NOT_PLAIN;
  }
  return copy;
}

function isPlain(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value?.constructor === Object;
}

const READ = 'The result of `read`';

/**
 * The result of `read` as JSON. Its lists may be the node's own, so it is valid only until the
 * node's next step.
 * @throws TlaError
 */
export function variablesOf(state: unknown): Fields {
  if (!isPlain(state) || state.toJSON !== undefined)
    return requireFields(toJson(state, READ), READ);
  const variables: Record<string, Json> = typedAs({ ...state });
  for (const name in variables)
    if (!isReadable(variables[name])) variables[name] = toJson(variables[name], READ);
  return variables;
}

/** Whether a field means the same with and without a conversion to JSON. */
function isReadable(field: unknown): boolean {
  if (!Array.isArray(field)) return typeof field === 'string' || Number.isFinite(field);
  for (const item of field) {
    if (typeof item === 'string') continue;
    if (
      !isPlain(item) ||
      typeof item.term !== 'number' ||
      !isScalar(item.command) ||
      item.toJSON !== undefined
    )
      return false;
  }
  return true;
}
