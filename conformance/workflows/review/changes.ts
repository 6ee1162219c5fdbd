/** The steps that differ between two versions. States are values of the heap. */
import { getOrCompute } from '../../support/index.ts';
import type { Way } from './graph.ts';
import type { Labels } from './labels.ts';

/**
 * A step `appeared` if only the new version takes it, `vanished` if only the old one does, and
 * leads `elsewhere` if the targets differ.
 */
export type ChangeKind = 'appeared' | 'vanished' | 'elsewhere';

/** Steps of one action that changed in the same way. */
export interface Change {
  readonly action: string;
  readonly kind: ChangeKind;
  /**
   * The number of changed steps. A step here is an action with its parameters, in a state that both
   * versions reach.
   */
  readonly steps: number;
  /** The number of those steps on which the new code and the new specification disagree. */
  readonly refuted: number;
  /** The changed step that was found first. In a search, it is closest to an initial state. */
  readonly nearest: Example;
}

/** The states that each version has after a step, or at the start. */
export interface Results {
  readonly before: readonly number[];
  readonly after: readonly number[];
}

/** A step that changed. */
export interface Example extends Results {
  readonly label: number;
  /** Whether the new code and the new specification disagree on it. */
  readonly isRefuted: boolean;
  /** The path to the state before the step. */
  way(): Way;
}

/**
 * The result of a step in a state that cannot take it, if another state with the same variables
 * can. It cannot collide with a real state, because a state is a sequence and no sequence has this
 * number.
 */
export const REFUSED = 0;

/** Counts the changed steps by action and kind, and keeps the first example of each. */
export class Changes {
  /** The initial states of both versions, if they differ. */
  initial: Results | undefined;
  private readonly found: Map<string, { -readonly [K in keyof Change]: Change[K] }> = new Map();
  private readonly labels: Labels;

  constructor(labels: Labels) {
    this.labels = labels;
  }

  compareStarts(old: readonly number[], now: readonly number[]): void {
    const before = distinct(old);
    const after = distinct(now);
    if (!isSame(before, after)) this.initial = { before, after };
  }

  add(example: Example): void {
    const fate = example.after.length === 0 ? 'vanished' : 'elsewhere';
    const kind: ChangeKind = example.before.length === 0 ? 'appeared' : fate;
    const { action } = this.labels.callOf(example.label);
    const change = getOrCompute(this.found, `${kind} ${action}`, () => ({
      action,
      kind,
      steps: 0,
      refuted: 0,
      nearest: example,
    }));
    change.steps += 1;
    if (example.isRefuted) change.refuted += 1;
  }

  get steps(): readonly Change[] {
    return [...this.found.values()];
  }
}

export function distinct(numbers: readonly number[]): readonly number[] {
  return numbers.length < 2 ? numbers : [...new Set(numbers)].sort((a, b) => a - b);
}

export function isSame(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((x, i) => x === b[i]);
}
