/**
 * Numbers that look random and follow from a seed, the same on every machine: integer arithmetic alone, no function whose last digit depends
 * on the platform.
 */

/** A stream of numbers. Streams of one seed with different names have nothing to do with one another. */
export interface Random {
  /** From 0 up to, but without, 1. */
  next(): number;
  /** A whole number from 0 up to, but without, n. */
  below(n: number): number;
  /** From `least` up to, but without, `most`. */
  between(least: number, most: number): number;
  /** Is it so, with this probability? Takes no number of the stream for what never happens. */
  chance(probability: number): boolean;
  /** One of a list that is not empty. */
  pick<T>(list: readonly [T, ...T[]]): T;
}

/** 32 bits of a text and a seed (FNV-1a, then the last steps of MurmurHash3, so that neighbours are far apart). */
function mixed(seed: number, name: string): number {
  let h = 0x811c9dc5 ^ seed;
  for (let n = 0; n < name.length; n++) h = Math.imul(h ^ name.charCodeAt(n), 0x01000193);
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/** The stream of a seed and a name: sfc32 of Chris Doty-Humphrey's PractRand. */
export function randomOf(seed: number, name: string): Random {
  let [a, b, c, counter] = [mixed(seed, name), mixed(seed, `${name}'`), seed | 0, 1];
  const next = (): number => {
    const t = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (c << 21) | (c >>> 11);
    c = (c + t) | 0;
    return (t >>> 0) / 2 ** 32;
  };
  for (let n = 0; n < 12; n++) next();
  const below = (n: number): number => Math.floor(next() * n);
  return {
    next,
    below,
    between: (least, most) => least + next() * (most - least),
    chance: (probability) => probability > 0 && next() < probability,
    pick: (list) => list[below(list.length)] ?? list[0],
  };
}
