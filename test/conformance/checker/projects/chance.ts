/**
 * Tapes that depend only on a text, so that leaving out one part of a project does not change the
 * others.
 */
import { createHash } from 'node:crypto';
import { Tape } from '../oracle/tape.ts';

export function tapeOf(seed: string, length: number): Tape {
  const bytes = createHash('shake128', { outputLength: 2 * length })
    .update(seed)
    .digest();
  return new Tape(Array.from({ length }, (_, i) => bytes.readUInt16LE(2 * i)));
}

export function pick<T>(tape: Tape, items: readonly T[]): T {
  return tape.of(items as readonly [T, ...T[]]);
}

export function shuffled<T>(tape: Tape, items: readonly T[]): readonly T[] {
  const rest = [...items];
  return items.flatMap(() => rest.splice(tape.below(rest.length), 1));
}

/** Between `least` and `most` items. */
export function several<T>(tape: Tape, least: number, most: number, item: () => T): readonly T[] {
  return Array.from({ length: least + tape.below(most - least + 1) }, item);
}
