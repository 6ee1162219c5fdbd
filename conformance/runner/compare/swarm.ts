/**
 * Chooses the steps of one random walk. With equal odds for all actions, crashes and timeouts undo
 * progress as fast as it is made, and no walk gets deep. So the model names those actions as rare,
 * and each walk draws its own odds, as in swarm testing.
 */
import type { Random } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';

/** A possible step. `actor` identifies the process that takes it. */
export interface Candidate<T> {
  readonly step: T;
  readonly action: string;
  readonly actor: number | undefined;
  readonly isRare: boolean;
  /** True if no walk has visited the state that the step leads to. */
  readonly isNew: boolean;
}

/** Each action gets one of these weights for the whole walk. */
const ACTION_WEIGHTS: readonly number[] = [256, 256, 256, 32];
const RARE_WEIGHTS: readonly number[] = [1, 2, 8];
/**
 * Each process gets one of these weights for a phase of the walk. A slow process falls behind, as
 * in a partition.
 */
const ACTOR_WEIGHTS: readonly number[] = [64, 64, 64, 1];
/** The mean number of steps in a phase. */
const PHASE = 40;
/** A step to a new state is this many times as likely as another. */
const NOVELTY = 8;

export class Swarm {
  private readonly random: Random;
  private readonly actions: Map<string, number> = new Map();
  private readonly actors: Map<number | undefined, number> = new Map();

  constructor(random: Random) {
    this.random = random;
  }

  choose<T>(candidates: readonly Candidate<T>[]): T | undefined {
    if (candidates.length === 0) return undefined;
    if (this.random.below(PHASE) === 0) this.actors.clear();
    // The steps of one action share its weight, so that an action with many parameters does not
    // crowd out the others.
    const counts = new Map<string, number>();
    for (const { action } of candidates) counts.set(action, (counts.get(action) ?? 0) + 1);
    const weights = candidates.map(({ action, actor, isRare, isNew }) => {
      const weight =
        this.drawn(this.actions, action, isRare ? RARE_WEIGHTS : ACTION_WEIGHTS) *
        this.drawn(this.actors, actor, ACTOR_WEIGHTS);
      return Math.ceil((weight * (isNew ? NOVELTY : 1)) / (counts.get(action) ?? 1));
    });
    let left = this.random.below(weights.reduce((sum, weight) => sum + weight, 0));
    return candidates.find((_, i) => {
      left -= weights[i] ?? 0;
      return left < 0;
    })?.step;
  }

  private drawn<K>(weights: Map<K, number>, key: K, choices: readonly number[]): number {
    return getOrCompute(weights, key, () => this.random.pick(choices) ?? 1);
  }
}
