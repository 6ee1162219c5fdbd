/**
 * Copies values between the heaps of threads that share no memory. Each value is packed once, after
 * its parts. Both heaps must order names alike, so that their canonical forms agree.
 */
import type { HeapFunctions } from './functions.ts';
import {
  K_BOOL,
  K_FN,
  K_INT,
  K_LAZY,
  K_LONG,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
} from './kinds.ts';

/** Values as plain data. */
export interface PackedValues {
  /**
   * For each value: its kind, its number of words, and those words. They are references for a
   * composite value, and the data itself for a scalar.
   */
  readonly words: Int32Array;
  readonly names: readonly string[];
}

/** Packs values of a heap as plain data, so that they can be sent to another thread. */
export class ValuePacker {
  private readonly heap: HeapFunctions;
  private readonly words: number[] = [];
  private readonly names: string[] = [];
  private readonly known: Map<number, number> = new Map();

  constructor(heap: HeapFunctions) {
    this.heap = heap;
  }

  /**
   * Adds a value.
   * @returns its reference in the packed form: the id itself for a small integer, and an even
   *   number otherwise
   */
  add(id: number): number {
    if ((id & 1) !== 0) return id;
    const known = this.known.get(id);
    if (known !== undefined) return known;
    const entry = this.entry(id);
    const reference = this.known.size * 2;
    this.known.set(id, reference);
    for (const word of entry) this.words.push(word);
    return reference;
  }

  private entry(id: number): readonly number[] {
    const { heap, names } = this;
    const kind = heap.kind(id);
    if (kind === K_BOOL) return [kind, 1, id];
    if (kind === K_INT) return [kind, 1, heap.intVal(id)];
    if (kind === K_STR || kind === K_MODEL)
      return [kind, 1, names.push(kind === K_STR ? heap.strVal(id) : heap.modelName(id)) - 1];
    if (kind >= K_LAZY) throw new Error('internal: a set that is not enumerated stands in a state');
    return [kind, heap.size(id), ...heap.parts(id).map((part) => this.add(part))];
  }

  packed(): PackedValues {
    return { words: Int32Array.from(this.words), names: this.names };
  }
}

/**
 * Recreates packed values in a heap.
 * @returns a function from a packed reference to the value's id
 */
export function unpackValues(
  heap: HeapFunctions,
  { words, names }: PackedValues,
): (reference: number) => number {
  const ids: number[] = [];
  const find = (reference: number): number =>
    (reference & 1) !== 0 ? reference : (ids[reference >> 1] as number);
  const word = (at: number): number => words[at] as number;
  for (let at = 0; at < words.length; at += 2 + word(at + 1)) {
    const kind = word(at);
    const first = at + 2;
    if (kind === K_BOOL) ids.push(word(first));
    else if (kind === K_INT) ids.push(heap.int(word(first)));
    else if (kind === K_STR) ids.push(heap.str(names[word(first)] ?? ''));
    else if (kind === K_MODEL) ids.push(heap.model(names[word(first)] ?? ''));
    else {
      const parts = Array.from(words.subarray(first, first + word(at + 1)), find);
      ids.push(composed(heap, kind, parts));
    }
  }
  return find;
}

function composed(heap: HeapFunctions, kind: number, parts: readonly number[]): number {
  const base = heap.begin();
  const keyed = kind === K_FN || kind === K_REC;
  for (const part of keyed ? parts.slice(1) : parts) heap.push(part);
  if (kind === K_SET) return heap.setFrom(base);
  if (kind === K_SEQ) return heap.seqFrom(base);
  if (kind === K_LONG) return heap.intern(K_LONG, base);
  return kind === K_REC
    ? heap.recFrom(parts[0] as number, base)
    : heap.fnFrom(parts[0] as number, base);
}
