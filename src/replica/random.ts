/**
 * Seeded pseudo-random numbers. They use only integer arithmetic, so they are the same on every
 * platform.
 */

/** A stream of random numbers. Streams with the same seed but different names are independent. */
export interface Random {
  /** Returns a number in [0, 1). */
  next(): number;
  /** Returns an integer in [0, n). */
  below(n: number): number;
  /** Returns a number in [least, most). */
  between(least: number, most: number): number;
  /** Returns true with this probability. A probability of 0 consumes no number from the stream. */
  chance(probability: number): boolean;
  pick<T>(list: readonly [T, ...T[]]): T;
}

/** Hashes a seed and a name to 32 bits, with FNV-1a and the finalizer of MurmurHash3. */
function mixed(seed: number, name: string): number {
  let h = 0x811c9dc5 ^ seed;
  for (let n = 0; n < name.length; n++) h = Math.imul(h ^ name.charCodeAt(n), 0x01000193);
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/**
 * Creates the stream for a seed and a name. The generator is sfc32 from Chris Doty-Humphrey's
 * PractRand.
 */
export function randomOf(seed: number, name: string): Random {
  let a = mixed(seed, name);
  let b = mixed(seed, `${name}'`);
  let c = seed | 0;
  let counter = 1;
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
