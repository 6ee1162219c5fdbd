/** Tests whether the saved arrays of a shared heap agree with each other. */
import { BLOCK, HEADER_BITS, K_SET, KIND_MASK } from './kinds.ts';
import {
  ARENA_TOP,
  CONTROL_WORDS,
  NAMES_END,
  TABLE_BITS,
  VALUES,
  type ValuesImage,
} from './shared.ts';
import { HEADER_MIX, POSITION, slotMix } from './storage.ts';

/** FALSE and TRUE count as values, but have no entry in the table. */
const BOOLEANS = 2;

/** Whether the arrays have the lengths, in words, that the control words state. */
export function areLengthsConsistent(
  control: Int32Array,
  lengthOf: (name: keyof ValuesImage) => number,
): boolean {
  return (
    control.length === CONTROL_WORDS &&
    lengthOf('arena') === control[ARENA_TOP] &&
    lengthOf('names') === control[NAMES_END] &&
    lengthOf('table') === 2 ** ((control[TABLE_BITS] ?? 0) + 1)
  );
}

/** Whether the table has an entry for every value, with that value's hash. */
export function areValuesConsistent({ control, arena, table }: ValuesImage): boolean {
  let values = BOOLEANS;
  for (let s = 0; s < table.length; s += 2) {
    const entry = table[s + 1] ?? 0;
    if (entry === 0) continue;
    const at = (entry - 2) * 2;
    if (table[s] !== arena[at + 1] || table[s] !== slotHashAt(arena, at)) return false;
    values += 1;
  }
  return values === control[VALUES];
}

function slotHashAt(arena: Int32Array, at: number): number {
  const header = arena[at] ?? 0;
  const step = (header & KIND_MASK) === K_SET ? 0 : POSITION;
  return arena
    .subarray(at + BLOCK, at + BLOCK + (header >>> HEADER_BITS))
    .reduce(
      (hash, word, i) => (hash + slotMix(word, Math.imul(i, step))) | 0,
      Math.imul(header, HEADER_MIX),
    );
}
