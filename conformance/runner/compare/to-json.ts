/**
 * Converts the values of JavaScript code to JSON. The result is a copy, so later steps of the
 * system cannot change it.
 */
import { TlaError } from '../../checker/index.ts';
import { isAnyMap, isAnyPromise } from '../../support/index.ts';
import type { Json } from '../../traces/index.ts';
import { exactInteger } from '../../traces/index.ts';
import { typedAs } from './cast.ts';
import { type Action, type Fields, isFields, isList } from './json-fields.ts';

/** Deeper values are almost certainly cyclic. */
const MAX_DEPTH = 200;

/**
 * Sets become arrays, maps become objects or lists of pairs, and undefined becomes null.
 * @param where names the value in errors
 */
export function toJson(x: unknown, where: string, depth = 0): Json {
  switch (typeof x) {
    case 'undefined':
      return null;
    case 'boolean':
    case 'string':
      return x;
    case 'number':
      return Number.isFinite(x) ? x : String(x);
    case 'bigint':
      return Number.isSafeInteger(Number(x)) ? Number(x) : { '#bigint': String(x) };
    case 'object':
      return x === null ? null : objectToJson(x, where, depth + 1);
    default:
      throw new TlaError('config', `${where} contains a ${typeof x}, which is not data`);
  }
}

function objectToJson(x: object, where: string, depth: number): Json {
  if (depth > MAX_DEPTH) throw new TlaError('config', `${where} contains itself`);
  const part = (item: unknown): Json => toJson(item, where, depth);
  if (Array.isArray(x)) return Array.from(x, part);
  if (isAnyMap(x)) {
    const entries = Array.from(x, ([key, value]): [Json, Json] => [part(key), part(value)]);
    const fields = entries.some(([key]) => typeof key === 'object')
      ? {}
      : Object.fromEntries(entries);
    // As fields, the keys 1 and '1' would be one.
    return Object.keys(fields).length < entries.length ? entries : fields;
  }
  if (isAnyPromise(x)) throw new TlaError('config', `${where} contains a promise; await it first`);
  if ('toJSON' in x && typeof x.toJSON === 'function') return part(x.toJSON());
  if (isIterable(x)) return Array.from(x, part);
  const fields = Object.entries(x);
  return fields.length === 0
    ? withoutFields(x)
    : Object.fromEntries(fields.map(([name, value]) => [name, part(value)]));
}

/** An error or a weak map shows no fields, but must not pass for an empty collection. */
function withoutFields(x: object): Json {
  const kind = Object.prototype.toString.call(x);
  if (kind === '[object Object]') return {};
  return kind === '[object Error]' ? String(x) : kind;
}

/** The integer that `{"#bigint": "123"}` stands for, as in ITF. It is a number if that is exact. */
export function bigintOf(json: Json): number | bigint | undefined {
  const digits = isFields(json) ? json['#bigint'] : undefined;
  return typeof digits === 'string' && /^-?\d+$/.test(digits) ? exactInteger(digits) : undefined;
}

/** Copies JSON for the code, and restores its large integers. */
export function fromJson<T>(json: Json): T {
  if (isList(json)) return typedAs(json.map(fromJson));
  if (!isFields(json)) return typedAs(json);
  return typedAs(
    bigintOf(json) ??
      Object.fromEntries(Object.entries(json).map(([name, part]) => [name, fromJson(part)])),
  );
}

function isIterable(x: object): x is Iterable<unknown> {
  return Symbol.iterator in x;
}

/** @throws TlaError unless the JSON is an object */
export function requireFields(json: Json | undefined, where: string): Fields {
  if (isFields(json)) return json;
  throw new TlaError(
    'config',
    `${where} must be an object with a field for each variable, not ${JSON.stringify(json ?? null)}`,
  );
}

/** @throws TlaError unless the JSON is a list of actions */
export function requireActions(json: Json, where: string): readonly Action[] {
  if (isList(json) && json.every(isAction)) return json;
  throw new TlaError(
    'config',
    `${where} must be a list of objects with a type, such as [{"type":"Acquire"}], not ${JSON.stringify(json)}`,
  );
}

function isAction(json: Json): json is Action {
  return isFields(json) && typeof json.type === 'string';
}
