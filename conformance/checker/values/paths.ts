/** Paths into values, as reports write them. */
import { type Heap, type Id, K_STR } from './heap.ts';

/** Whether a string can be written without quotes after a dot or before `|->`. */
export function isPlainName(text: string): boolean {
  return /^[\p{L}\p{Nd}_]+$/u.test(text) && /\p{L}/u.test(text);
}

/** `.term` for a field of a record, and `["a b"]` for any other key. */
export function selectorText(heap: Heap, key: Id, isRecord: boolean): string {
  return isRecord && heap.kind(key) === K_STR && isPlainName(heap.strVal(key))
    ? `.${heap.strVal(key)}`
    : `[${heap.toText(key)}]`;
}
