/**
 * Chooses the states to audit. It counts work instead of time, so that one thread always chooses
 * the same states.
 */
import type { ActionInstance } from '../compile/actions/split.ts';

/** How much an audit may do, in its own units of work. */
export interface Allowance {
  /** The work that a search has paid for, once it has generated this many states. */
  readonly earned: (generated: number) => number;
  /** The most states that are passed over to make the free work last. */
  readonly maxGap: number;
}

const FOR_INTERPRETER: Allowance = { earned: (generated) => generated / 20, maxGap: 1000 };
/** Every run may spend this much more than it has earned. */
const FREE_WORK = 30_000;
/** Beyond this depth, the audited levels are further and further apart. */
const DENSE_LEVELS = 64;
/** Once the audit is this far over budget, each audited level is 1.5 times as deep as the last. */
const DENSE_WORK = 1_000_000;

export class Sample {
  /**
   * The next level to audit, and then 1 for each action instance that has been audited. Threads may
   * share it, because a race only adds a state.
   */
  marks: Int32Array;
  /** The action instances that first took a step in the current state. */
  readonly fresh: number[] = [];
  private readonly instances: readonly ActionInstance[];
  private readonly allowance: Allowance;
  private seen = 0;
  private due = 0;

  constructor(instances: readonly ActionInstance[], allowance: Allowance = FOR_INTERPRETER) {
    this.allowance = allowance;
    this.instances = instances;
    this.marks = new Int32Array(1 + instances.length);
  }

  share(): Int32Array {
    this.marks = new Int32Array(new SharedArrayBuffer(this.marks.byteLength));
    return this.marks;
  }

  /** Notes a step from the current state. */
  step(instance: number): void {
    if (this.marks[1 + instance] === 0) this.mark(instance);
  }

  /** The instances of an action share their code, so one stands for all. */
  private mark(instance: number): void {
    this.fresh.push(instance);
    this.instances.forEach(({ x }, i) => {
      if (x === this.instances[instance]?.x) this.marks[1 + i] = 1;
    });
  }

  /**
   * Whether to audit the current state, because it has a new action, starts a level, or fits the
   * budget.
   */
  includes(level: number, generated: number, work: number): boolean {
    this.seen += 1;
    const unpaid = work - this.allowance.earned(generated);
    if (level >= (this.marks[0] ?? 0))
      this.marks[0] = level + 1 + Math.floor(level / (unpaid > DENSE_WORK ? 2 : DENSE_LEVELS));
    else if (this.fresh.length === 0 && (this.seen < this.due || unpaid > FREE_WORK)) return false;
    // The gaps grow, or the first states would use up the free work.
    this.due = this.seen + Math.min(this.seen / 16, this.allowance.maxGap);
    return true;
  }
}
