/** Reads ITF as JavaScript values, which need no model and have no limit on integers. */
import type { Source } from '../../checker/index.ts';
import { type JsonNode, member } from './json.ts';
import { refuse } from './scanner.ts';
import { digitsOf, listOf, pairsOf, refuseForm, specialOf } from './values.ts';

/** An integer is a bigint only if it is not a safe number. Tuples and sequences are arrays. */
export type ItfValue =
  | boolean
  | number
  | bigint
  | string
  | readonly ItfValue[]
  | Set<ItfValue>
  | Map<ItfValue, ItfValue>
  | ItfRecord;

export type ItfRecord = { readonly [name: string]: ItfValue };

export interface PlainState {
  readonly variables: ItfRecord;
  /** The name of the action that led here, if the trace records it. */
  readonly action: string | undefined;
  /** Quint's `nondet` picks by name, or the list `parameters` of a trace from Lockstep or TLC. */
  readonly picks: ItfRecord;
}

export interface PlainTrace {
  readonly constants: ItfRecord;
  readonly states: readonly PlainState[];
  /** For a lasso: the index of the state that follows the last one. */
  readonly loop: number | undefined;
}

/** @throws TlaError `usage`, with the position, if the JSON is not a valid value */
export function plainValue(source: Source, node: JsonNode): ItfValue {
  const part = (item: JsonNode): ItfValue => plainValue(source, item);
  if (node.kind === 'null') return refuse(source, node, 'null is not a TLA+ value');
  if (node.kind === 'number') return exactInteger(digitsOf(source, node));
  if (node.kind === 'array') return node.items.map(part);
  if (node.kind !== 'object') return node.value;
  const special = specialOf(source, node);
  if (special === undefined)
    return Object.fromEntries([...node.entries].map(([name, field]) => [name, part(field)]));
  const [key, value] = special;
  switch (key) {
    case '#bigint':
      return exactInteger(digitsOf(source, value));
    case '#tup':
      return listOf(source, key, value).map(part);
    case '#set':
      return new Set(listOf(source, key, value).map(part));
    case '#map': {
      const pairs = pairsOf(source, value);
      const map = new Map(pairs.map(([from, to]) => [part(from), part(to)]));
      return map.size === pairs.length
        ? map
        : refuse(source, value, 'a key occurs twice in this "#map"');
    }
    default:
      return refuseForm(source, key, value);
  }
}

export function exactInteger(digits: string): number | bigint {
  return Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits);
}

/** Quint lists every `nondet` of the model in each state, as `Some(value)` or `None`. */
export function picksOf(source: Source, node: JsonNode): ItfRecord {
  const wrong = (): never =>
    refuse(source, node, '"mbt::nondetPicks" must be a record of Some and None values');
  const picks = [...(node.kind === 'object' ? node.entries : wrong())].flatMap(([name, option]) => {
    const [tag, value] = ['tag', 'value'].map((key) => member(option, key));
    if (tag?.kind !== 'string' || value === undefined) return wrong();
    return tag.value === 'None' ? [] : [[name, plainValue(source, value)] as const];
  });
  return Object.fromEntries(picks);
}
