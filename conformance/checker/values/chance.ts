/**
 * Seeded random numbers. `TlcRandom` matches TLC for operators such as RandomElement, and `Random`
 * picks the steps of simulations. A seed's sequence must never change, because reports quote seeds.
 */
import { getOrCompute } from '../common/memo.ts';

const MULTIPLIER = 0x5deece66dn;
const INCREMENT = 0xbn;
const MASK = (1n << 48n) - 1n;

/** A sequence of random numbers. */
export class TlcRandom {
  private readonly seed: bigint;
  private state: bigint;
  /** Whether the next draw must first reseed from the state's fingerprint. */
  private fresh = false;
  private key: () => bigint = () => 0n;

  constructor(seed: bigint) {
    this.seed = seed;
    this.state = scrambled(seed);
  }

  /** A number from 0 to below 1, of 53 random bits. */
  double(): number {
    return Number((this.bits(26) << 27n) + this.bits(27)) / 2 ** 53;
  }

  /** A whole number from 0 to below `n`, as Java draws it. */
  below(n: number): number {
    if ((n & (n - 1)) === 0) return Number((BigInt(n) * this.bits(31)) >> 31n);
    for (;;) {
      const drawn = Number(this.bits(31));
      // Reject the highest values, which would bias the remainder.
      if (drawn - (drawn % n) + n <= 2 ** 31) return drawn % n;
    }
  }

  private bits(n: number): bigint {
    if (this.fresh) {
      this.state = scrambled(this.seed ^ this.key());
      this.fresh = false;
    }
    this.state = (this.state * MULTIPLIER + INCREMENT) & MASK;
    return this.state >> BigInt(48 - n);
  }

  /**
   * Reseeds the generator from a state's fingerprint, as TLC does, so that a state always has the
   * same successors.
   */
  forState(fingerprint: () => bigint): void {
    this.fresh = true;
    this.key = fingerprint;
  }

  /** A generator that goes on from the same point. */
  copy(): TlcRandom {
    const out = new TlcRandom(this.seed);
    out.state = this.state;
    if (this.fresh) out.forState(this.key);
    return out;
  }
}

function scrambled(seed: bigint): bigint {
  return (seed ^ MULTIPLIER) & MASK;
}

/**
 * The primes among which TLC draws one for each subset: all from the first to the last of its table
 * (tlc2.util.RandomGenerator).
 */
const PRIMES = { first: 1_277_011, last: 1_295_953 } as const;
let primes: readonly number[] | undefined;

function factorsOf(n: number): readonly number[] {
  const found: number[] = [];
  for (let d = 2; d * d <= n; d++) for (; n % d === 0; n /= d) found.push(d);
  return n > 1 ? [...found, n] : found;
}

/**
 * Draws the indexes of `k` elements from a set of `n`. It uses a full-period linear congruential
 * generator, as TLC's RandomSubset does (tlc2.value.impl.EnumerableValue).
 */
export function someOf(chance: TlcRandom, k: number, n: number): readonly number[] {
  if (n === 0) return [];
  let modulus = Math.max(n, 9);
  let factors = factorsOf(modulus);
  // The modulus needs a repeated prime factor other than 2.
  while (modulus % 4 === 0 || new Set(factors).size === factors.length)
    factors = factorsOf(++modulus);
  const multiplier = BigInt(
    [...new Set(factors)].reduce((product, factor) => product * factor, 1) + 1,
  );
  primes ??= Array.from(
    { length: PRIMES.last - PRIMES.first + 1 },
    (_, i) => PRIMES.first + i,
  ).filter((one) => factorsOf(one).length === 1);
  let at = BigInt(chance.below(n));
  const increment = BigInt(primes[Math.floor(chance.double() * primes.length)] ?? PRIMES.first);
  return Array.from({ length: Math.min(k, n) }, () => {
    do at = (multiplier * at + increment) % BigInt(modulus);
    while (at >= n);
    return Number(at);
  });
}

/** Seeds are whole numbers from 0 to this. */
export const MAX_SEED = 0xffffffff;

/** One in this many steps ignores which states were visited. */
const NOVELTY = 4;

/** The properties of a step that influence the random choice among steps. */
export interface StepViews<T> {
  readonly name: (step: T) => string;
  /**
   * Whether the step leads to a different state. If not, it is taken only when no other step is
   * possible.
   */
  readonly changes: (step: T) => boolean;
  /** Whether the step leads to a state that has not been visited. */
  readonly fresh: (step: T) => boolean;
}

/**
 * A seeded random number generator (mulberry32). Do not change the algorithm, because the seeds in
 * old reports would no longer repeat their runs.
 */
export class Random {
  private state: number;

  constructor(seed: number) {
    this.state = seed | 0;
  }

  /** A whole number from 0 to n - 1. */
  below(n: number): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let x = Math.imul(this.state ^ (this.state >>> 15), 1 | this.state);
    x = (x + Math.imul(x ^ (x >>> 7), 61 | x)) ^ x;
    return Math.floor((((x ^ (x >>> 14)) >>> 0) / 2 ** 32) * n);
  }

  /** One of the items, each as likely as the others. */
  pick<T>(items: readonly T[]): T | undefined {
    return items[this.below(items.length)];
  }

  /**
   * Picks a step, preferring one to an unvisited state, because uniform choice keeps returning to a
   * few states. It draws an action name first and then one of its steps, so that an action with
   * many parameters does not crowd out the others.
   */
  step<T>(steps: readonly T[], views: StepViews<T>): T | undefined {
    const unseen = this.below(NOVELTY) === 0 ? [] : steps.filter(views.fresh);
    const moving = unseen.length > 0 ? unseen : steps.filter(views.changes);
    const byName = new Map<string, T[]>();
    for (const step of moving.length > 0 ? moving : steps)
      getOrCompute(byName, views.name(step), () => []).push(step);
    return this.pick(this.pick([...byName.values()]) ?? []);
  }

  /**
   * A separate generator for run number `index`, which does not depend on the lengths of other
   * runs.
   */
  static forRun(seed: number, index: number): Random {
    return new Random(
      Math.imul(seed ^ Math.imul(index + 1, 0x9e3779b1), 0x85ebca6b) ^ (seed >>> 13),
    );
  }
}
