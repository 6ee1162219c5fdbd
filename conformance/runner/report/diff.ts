/**
 * A structural diff of TLA+ values. It descends into two values for as long as they have the same
 * shape.
 */

import {
  elementsOf,
  type Heap,
  isPlainName,
  K_FN,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  selectorText,
} from '../../checker/index.ts';
import { functionEntries, recordEntries } from '../../traces/index.ts';
import { explicit } from '../compare/tla.ts';

/**
 * One difference. `left` and `right` are heap ids; a side that has no value at this path is
 * undefined.
 */
export interface Difference {
  /**
   * For example `maxBal[a1]` or `log[2].term`. For an element of a set, this is the path of the
   * set.
   */
  readonly path: string;
  readonly left: number | undefined;
  readonly right: number | undefined;
  /** True if the difference is a set element that only one side contains. */
  readonly element: boolean;
}

/** The diff stops descending after this many differences, because nobody reads more. */
const MAX_DIFFERENCES = 1000;

/** All differences between two states, variable by variable. */
export function stateDifferences(
  heap: Heap,
  variables: readonly string[],
  left: readonly number[],
  right: readonly number[],
): readonly Difference[] {
  return variables.flatMap((name, v) => {
    const a = left[v];
    const b = right[v];
    return a === undefined || b === undefined ? [] : differences(heap, name, a, b);
  });
}

/** All differences between two values. */
export function differences(
  heap: Heap,
  path: string,
  left: number,
  right: number,
): readonly Difference[] {
  const out: Difference[] = [];
  collect(heap, path, explicit(heap, left), explicit(heap, right), out);
  return out;
}

function collect(heap: Heap, path: string, left: number, right: number, out: Difference[]): void {
  if (left === right || out.length > MAX_DIFFERENCES) return;
  const kind = heap.kind(left);
  if (kind === heap.kind(right)) {
    if (kind === K_SET) return collectElements(heap, path, left, right, out);
    const isSameRecordShape = kind === K_REC && heap.domain(left) === heap.domain(right);
    if (kind === K_SEQ || kind === K_FN || isSameRecordShape)
      return collectEntries(heap, path, left, right, out);
  }
  out.push({ path, left, right, element: false });
}

function collectElements(
  heap: Heap,
  path: string,
  left: number,
  right: number,
  out: Difference[],
): void {
  for (const x of elementsOf(heap, left))
    if (!heap.has(right, x)) out.push({ path, left: x, right: undefined, element: true });
  for (const x of elementsOf(heap, right))
    if (!heap.has(left, x)) out.push({ path, left: undefined, right: x, element: true });
}

/** The domains may differ, as for a bag before and after it gains an element. */
function collectEntries(
  heap: Heap,
  path: string,
  left: number,
  right: number,
  out: Difference[],
): void {
  const before = new Map(functionEntries(heap, left));
  const after = new Map(functionEntries(heap, right));
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const entry = path + selectorText(heap, key, heap.kind(left) === K_REC);
    const a = before.get(key);
    const b = after.get(key);
    if (a !== undefined && b !== undefined) collect(heap, entry, a, b, out);
    else out.push({ path: entry, left: a, right: b, element: false });
  }
}

/** Field names that specifications commonly use for a message's receiver, sender and type. */
const RECEIVER = /^m?(to|dest|dst|destination|receiver)$/i;
const SENDER = /^m?(from|src|source|sender|candidateid|leaderid)$/i;
const TYPE = /^m?(type|kind)$/i;

/**
 * Returns the receiver of a message, or undefined if the value is not a record with a receiver
 * field.
 */
export function receiverOf(heap: Heap, message: number): number | undefined {
  if (heap.kind(message) !== K_REC) return undefined;
  return recordEntries(heap, message).find(([name]) => RECEIVER.test(name))?.[1];
}

/** Formats a string, without quotes if it is a single word. */
function nameText(heap: Heap, string: number): string {
  const text = heap.strVal(string);
  return isPlainName(text.replaceAll('-', '')) ? text : heap.show(string);
}

/**
 * Formats a message as `s1 -> s2 Vote [term |-> 1]`. Returns undefined if the value is not a
 * message or names no sender. An action's parameter cannot stand in, because it may be any value.
 */
export function messageText(heap: Heap, message: number): string | undefined {
  const to = receiverOf(heap, message);
  if (to === undefined) return undefined;
  const fields = functionEntries(heap, message).map(([field, value]) => ({
    name: nameText(heap, field),
    value,
  }));
  const from = fields.find(({ name }) => SENDER.test(name));
  const type = fields.find(({ name, value }) => TYPE.test(name) && heap.kind(value) === K_STR);
  if (from === undefined) return undefined;
  const rest = fields.filter(
    (field) => field !== from && field !== type && !RECEIVER.test(field.name),
  );
  const body = rest.map(({ name, value }) => `${name} |-> ${heap.show(value)}`).join(', ');
  const head = `${heap.show(from.value)} -> ${heap.show(to)}`;
  return [
    head,
    ...(type === undefined ? [] : [nameText(heap, type.value)]),
    ...(body === '' ? [] : [`[${body}]`]),
  ].join(' ');
}
