/**
 * Decides whether a cache is worth using. A hit earns the time that it saves, and a miss spends the
 * time that it costs. A cache without credit is bypassed, with exponential backoff. The amounts are
 * estimates in nanoseconds, so that no run depends on a clock.
 */

/** The cost of following one edge of a decision tree. */
export const EDGE_COST = 6;
/** The overhead of a miss for an evaluation with about ten reads. */
export const MISS_COST = 400;
/** The balance is capped at this multiple of the initial credit. */
const MAX_SAVINGS = 8;
/** The first pause lasts this many evaluations for each miss that the initial credit allows. */
const PAUSE = 4;

export class Credit {
  private readonly first: number;
  private balance: number;
  private pause = 0;
  private nextPause: number;

  /** @param misses the misses that a cache may have before its first hit */
  constructor(misses: number) {
    this.first = misses * MISS_COST;
    this.balance = this.first;
    this.nextPause = misses * PAUSE;
  }

  /** Counts an evaluation. @returns whether it should bypass the cache */
  isPaused(): boolean {
    if (this.pause === 0) return false;
    this.pause -= 1;
    return true;
  }

  earn(gain: number): void {
    if (this.balance < MAX_SAVINGS * this.first) this.balance += gain;
  }

  spend(cost: number): void {
    this.balance -= cost;
    if (this.balance >= 0) return;
    this.balance = this.first >> 1;
    this.pause = this.nextPause;
    this.nextPause = Math.min(2 * this.nextPause, 2 ** 29);
  }
}
