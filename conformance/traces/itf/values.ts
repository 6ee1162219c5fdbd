/**
 * Converts TLA+ values to and from the Informal Trace Format (Apalache ADR-015).
 *
 * | TLA+ | ITF |
 * |---|---|
 * | integer | `{"#bigint": "-12"}`; a JSON integer is accepted too |
 * | sequence, tuple, function over 1..n, the empty function | array; `{"#tup": [...]}` is accepted too |
 * | set | `{"#set": [...]}` |
 * | other function | `{"#map": [[key, value], ...]}` |
 * | record | object |
 * | `Variant("Tag", value)` | `{"tag": "Tag", "value": value}`, if the trace declares a variant type; otherwise this is a record |
 * | model value | its name as a string, `name_OF_TYPE` or `ModelValue_name`; the decoder needs the list of model values |
 * | set that cannot be enumerated | `{"#unserializable": text}`; refused when decoding |
 */
import {
  elementsOf,
  functionOf,
  type Heap,
  type Id,
  K_BOOL,
  K_FN,
  K_INT,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  pushed,
  type Source,
  sequenceOf,
  setOf,
} from '../../checker/index.ts';
import type { JsonNode } from './json.ts';
import { refuse } from './scanner.ts';
import type { ApalacheType } from './types.ts';

/** A JSON value, as `JSON.stringify` takes it. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [key: string]: Json };

/**
 * A boolean, integer or string as itself, and a model value as its name. Undefined for any other
 * value.
 */
export function scalarOf(heap: Heap, id: Id): boolean | number | string | undefined {
  switch (heap.kind(id)) {
    case K_BOOL:
      return heap.boolVal(id);
    case K_INT:
      return heap.intVal(id);
    case K_STR:
      return heap.strVal(id);
    case K_MODEL:
      return heap.modelName(id);
    default:
      return undefined;
  }
}

/** The items of a sequence. */
export function sequenceItems(heap: Heap, sequence: Id): readonly Id[] {
  return Array.from({ length: heap.len(sequence) }, (_, i) => heap.fnValue(sequence, i));
}

/** The keys and values of a sequence, a record or another explicit function. */
export function functionEntries(heap: Heap, f: Id): readonly (readonly [key: Id, value: Id])[] {
  if (heap.isSeq(f)) return sequenceItems(heap, f).map((item, i) => [heap.int(i + 1), item]);
  return heap.shapeFields(heap.domain(f)).map((key, i) => [key, heap.fnValue(f, i)]);
}

export function recordEntries(
  heap: Heap,
  record: Id,
): readonly (readonly [name: string, value: Id])[] {
  return heap
    .shapeFields(heap.domain(record))
    .map((name, i) => [heap.strVal(name), heap.fnValue(record, i)]);
}

/** Converts a TLA+ value to ITF. */
export function encodeValue(heap: Heap, id: Id): Json {
  const scalar = scalarOf(heap, id);
  if (scalar !== undefined)
    return typeof scalar === 'number' ? { '#bigint': String(scalar) } : scalar;
  const encode = (part: Id): Json => encodeValue(heap, part);
  const kind = heap.kind(id);
  if (kind === K_SEQ) return sequenceItems(heap, id).map(encode);
  if (kind === K_SET) return { '#set': elementsOf(heap, id).map(encode) };
  if (kind !== K_REC && kind !== K_FN)
    return heap.isEnumerable(id) ? encode(heap.norm(id)) : { '#unserializable': heap.toText(id) };
  const fields = kind === K_REC ? recordEntries(heap, id) : undefined;
  // An object with a key that starts with # would be read as one of the special forms.
  if (fields?.every(([name]) => !name.startsWith('#')))
    return Object.fromEntries(fields.map(([name, value]) => [name, encode(value)]));
  return { '#map': functionEntries(heap, id).map((entry) => entry.map(encode)) };
}

/** The context for decoding a value. */
export interface DecodeContext {
  readonly heap: Heap;
  /** The name of the file, for messages. */
  readonly path: string;
  /** The text of the file, for computing line and column in messages. */
  readonly text: string;
  /** Strings with these names are model values. */
  readonly modelValues: ReadonlySet<string>;
}

/** The type of a value, or undefined if the trace does not declare it. */
type MaybeType = ApalacheType | undefined;

/**
 * Converts ITF to a TLA+ value.
 * @throws TlaError `usage`, with the position, if the JSON is not a valid value
 */
export function decodeValue(context: DecodeContext, node: JsonNode, type?: ApalacheType): Id {
  switch (node.kind) {
    case 'null':
      return refuse(context, node, 'null is not a TLA+ value');
    case 'boolean':
      return node.value ? 2 : 0;
    case 'number':
      return context.heap.int(int32Of(context, node, digitsOf(context, node)));
    case 'string':
      return decodeName(context.heap, context.modelValues, node.value);
    case 'array':
      return sequenceOf(context.heap, decodeItems(context, node.items, type));
    case 'object':
      return decodeObject(context, node, type);
  }
}

/**
 * Decodes a string or a model value. Apalache writes a model value as `name_OF_T` if it has the
 * uninterpreted type T, and as `ModelValue_name` if it has the type `Str`.
 */
export function decodeName(
  heap: Heap,
  modelValues: ReadonlySet<string> | undefined,
  text: string,
): Id {
  if (modelValues?.has(text) === true) return heap.model(text);
  const [, name = ''] =
    /^ModelValue_(.+)$/.exec(text) ?? /^(.+)_OF_[A-Z_][A-Z0-9_]*$/.exec(text) ?? [];
  return modelValues?.has(name) === true ? heap.model(name) : heap.str(text);
}

export function digitsOf(source: Source, node: JsonNode): string {
  if (node.kind !== 'string' && node.kind !== 'number')
    return refuse(source, node, '"#bigint" needs a string of digits');
  const text = node.kind === 'string' ? node.value : node.text;
  return /^-?\d+$/.test(text) ? text : refuse(source, node, `${text} is not an integer`);
}

/** @param text the digits of an integer at `node` @throws TlaError `usage` if it is too large */
export function int32Of(source: Source, node: { readonly at: number }, text: string): number {
  const n = Number(text);
  return (n | 0) === n
    ? n
    : refuse(source, node, `the integer ${text} does not fit into 32 bits, TLC's range`);
}

function decodeItems(
  context: DecodeContext,
  items: readonly JsonNode[],
  type: MaybeType,
): readonly Id[] {
  return items.map((item, i) => decodeValue(context, item, itemType(type, i)));
}

function itemType(type: MaybeType, index: number): MaybeType {
  if (type?.k === 'tuple') return type.items[index];
  if (type?.k === 'fn') return type.value;
  return type?.k === 'seq' || type?.k === 'set' ? type.of : undefined;
}

type ObjectNode = Extract<JsonNode, { kind: 'object' }>;

/** The key and the value of a form such as `{"#set": [...]}`. Undefined for a record. */
export function specialOf(
  source: Source,
  node: ObjectNode,
): readonly [string, JsonNode] | undefined {
  const special = [...node.entries].find(([key]) => key.startsWith('#'));
  return special && node.entries.size > 1
    ? refuse(source, node, `"${special[0]}" must be the only key of its object`)
    : special;
}

function decodeObject(context: DecodeContext, node: ObjectNode, type: MaybeType): Id {
  const special = specialOf(context, node);
  if (special === undefined)
    return decodeVariant(context, node, type) ?? decodeRecord(context, node, type);
  const [key, value] = special;
  switch (key) {
    case '#bigint':
      return context.heap.int(int32Of(context, value, digitsOf(context, value)));
    case '#tup':
      return sequenceOf(context.heap, decodeItems(context, listOf(context, key, value), type));
    case '#set':
      return setOf(context.heap, decodeItems(context, listOf(context, key, value), type));
    case '#map':
      return decodeMap(context, value, type);
    default:
      return refuseForm(context, key, value);
  }
}

export function refuseForm(source: Source, key: string, value: JsonNode): never {
  if (key === '#unserializable')
    return refuse(
      source,
      value,
      'a value that the writer of the trace could not serialize ("#unserializable")',
    );
  return refuse(source, value, `"${key}" is not a form of the Informal Trace Format`);
}

export function listOf(context: Source, key: string, node: JsonNode): readonly JsonNode[] {
  return node.kind === 'array' ? node.items : refuse(context, node, `"${key}" needs an array`);
}

export function pairsOf(
  source: Source,
  node: JsonNode,
): readonly (readonly [JsonNode, JsonNode])[] {
  return listOf(source, '#map', node).map((pair) => {
    const [key, value, more] = pair.kind === 'array' ? pair.items : [];
    return key && value && !more
      ? [key, value]
      : refuse(source, pair, '"#map" needs an array of pairs [key, value]');
  });
}

function decodeMap(context: DecodeContext, node: JsonNode, type: MaybeType): Id {
  const { heap } = context;
  const fn = type?.k === 'fn' ? type : undefined;
  const values = new Map<Id, Id>();
  for (const [key, value] of pairsOf(context, node)) {
    const x = decodeValue(context, key, fn?.key);
    if (values.has(x))
      return refuse(context, key, `the key ${heap.toText(x)} occurs twice in this "#map"`);
    values.set(x, decodeValue(context, value, fn?.value));
  }
  return functionOf(heap, values);
}

/**
 * Decodes a variant as a record with a single field named after the tag, as our module Variants
 * represents it.
 */
function decodeVariant(
  context: DecodeContext,
  { entries }: ObjectNode,
  type: MaybeType,
): Id | undefined {
  const tag = entries.get('tag');
  const value = entries.get('value');
  if (type?.k !== 'variant' || entries.size !== 2 || tag?.kind !== 'string' || value === undefined)
    return undefined;
  return recordOf(
    context.heap,
    new Map([[tag.value, decodeValue(context, value, type.options.get(tag.value))]]),
  );
}

function decodeRecord(context: DecodeContext, node: ObjectNode, type: MaybeType): Id {
  const typeOf = (name: string): MaybeType =>
    type?.k === 'record' ? type.fields.get(name) : type?.k === 'fn' ? type.value : undefined;
  const fields = [...node.entries].map(([name, field]): [string, Id] => [
    name,
    decodeValue(context, field, typeOf(name)),
  ]);
  return recordOf(context.heap, new Map(fields));
}

/** Builds a record from its fields. */
export function recordOf(heap: Heap, fields: ReadonlyMap<string, Id>): Id {
  const shape = heap.shape([...fields.keys()]);
  const values = heap.shapeFields(shape).map((name) => fields.get(heap.strVal(name)) ?? 0);
  return heap.recFrom(shape, pushed(heap, values));
}
