/**
 * Sets old messages aside in a beam search. Many specifications keep every message in one set,
 * which each step scans and copies, so the time would grow with the square of the log's length. If
 * more messages only ever allow more steps, then a behaviour that is found with fewer messages is
 * still a real one. Old messages are lent back when no line fits without them.
 */
import { type Heap, setOf } from '../../checker/index.ts';
import type { Evaluator } from './evaluator.ts';
import type { State } from './specification.ts';

/** A set of messages for each archived variable. */
type Batch = readonly number[];

export class Archive {
  private readonly evaluator: Evaluator;
  private readonly variables: readonly number[];
  /** Oldest first. */
  private batches: Batch[] = [];
  /**
   * The messages that all candidates had after the last round. They are set aside next, so that
   * those in flight stay.
   */
  private ageing: Batch;

  /** @param initial the initial states */
  constructor(evaluator: Evaluator, initial: readonly State[]) {
    const { actions, checks } = evaluator;
    this.evaluator = evaluator;
    this.variables = evaluator
      .setsIn(initial)
      .filter((v) => !checks.reads(v) && actions.isMonotonic(v));
    this.ageing = this.variables.map(() => setOf(this.heap, []));
  }

  get size(): number {
    return this.batches.length;
  }

  /** The values that a new heap must keep. */
  get values(): readonly Batch[] {
    return [this.ageing, ...this.batches];
  }

  holds(variable: number): boolean {
    return this.variables.includes(variable);
  }

  /**
   * @param states the states of all candidates
   * @returns a function that removes the messages that were set aside
   */
  age(states: readonly State[]): (state: State) => State {
    const { heap, ageing: old } = this;
    const rest = states.map((state) => this.without(state, old));
    if (old.some((set) => heap.cardinality(set) > 0)) this.batches.push(old);
    this.ageing = this.variables.map((v) =>
      rest.map((state) => state[v] ?? 0).reduce((a, b) => heap.inter(a, b)),
    );
    return (state) => this.without(state, old);
  }

  /** The messages of the newest batches. */
  newest(count: number): Batch {
    const { heap } = this;
    const setsOf = (i: number): number[] =>
      this.batches.slice(-count).map((batch) => batch[i] ?? 0);
    return this.variables.map((_, i) => heap.bigUnion(setOf(heap, setsOf(i))));
  }

  with(state: State, batch: Batch): State {
    return this.variables.reduce(
      (all, v, i) => all.with(v, this.heap.union(state[v] ?? 0, batch[i] ?? 0)),
      state,
    );
  }

  without(state: State, batch: Batch): State {
    return this.variables.reduce(
      (all, v, i) => all.with(v, this.heap.diff(state[v] ?? 0, batch[i] ?? 0)),
      state,
    );
  }

  renew(copyOf: (batch: Batch) => Batch): void {
    this.ageing = copyOf(this.ageing);
    this.batches = this.batches.map(copyOf);
  }

  private get heap(): Heap {
    return this.evaluator.actions.model.heap;
  }
}
