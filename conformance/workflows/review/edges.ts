/** The steps of a graph. They are stored as numbers, because a model may have millions. */

/**
 * The versions are compared in their `visible` steps. The other kinds change only the hidden state
 * of a stateful system: a call that it has `refused`, or `internal` work such as an `await`.
 */
const KINDS = ['visible', 'refused', 'internal'] as const;

export interface Step<N> {
  readonly label: number;
  /** A label with all fields of the code's action, if several steps of a state share `label`. */
  readonly call?: number | undefined;
  readonly kind: (typeof KINDS)[number];
  /** True if `to` only has the variables of the real target, because of a limit on variants. */
  readonly isInexact?: boolean;
  readonly to: N;
}

const NUMBERS_PER_STEP = 5;
const NO_CALL = -1;

export class Edges {
  /** Whether some step has a `call`. */
  hasCalls = false;
  /** The labels of the visible steps. */
  readonly labels: Set<number> = new Set();
  private readonly lists: (Int32Array | undefined)[] = [];

  /** @param targets the number of the state that each step leads to */
  set(from: number, steps: readonly Step<unknown>[], targets: readonly number[]): void {
    const list = new Int32Array(steps.length * NUMBERS_PER_STEP);
    for (const [i, { label, call = NO_CALL, kind, isInexact }] of steps.entries()) {
      const numbers = [label, call, KINDS.indexOf(kind), targets[i] ?? 0, isInexact ? 1 : 0];
      list.set(numbers, i * NUMBERS_PER_STEP);
      this.hasCalls ||= call !== NO_CALL;
      if (kind === 'visible') this.labels.add(label);
    }
    this.lists[from] = list;
  }

  /** Whether a state was expanded. */
  has(state: number): boolean {
    return this.lists[state] !== undefined;
  }

  from(state: number): readonly Step<number>[] {
    const list = this.lists[state] ?? [];
    const steps: Step<number>[] = [];
    for (let at = 0; at < list.length; at += NUMBERS_PER_STEP)
      steps.push({
        label: list[at] ?? 0,
        call: list[at + 1] === NO_CALL ? undefined : list[at + 1],
        kind: KINDS[list[at + 2] ?? 0] ?? 'visible',
        to: list[at + 3] ?? 0,
        isInexact: list[at + 4] === 1,
      });
    return steps;
  }
}
