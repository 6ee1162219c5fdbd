/**
 * The tree of the decisions that the attempts at one job have made. Each attempt takes a path that
 * no earlier one has taken, so a job with few schedules or choices gets each of them once.
 */
import type { Random } from '../../../checker/index.ts';

interface Branch {
  readonly next: Branch[];
  /** The number of options. It is 0 at the end of an attempt. */
  count: number;
  isDone: boolean;
}

const newBranch = (): Branch => ({ next: [], count: 0, isDone: false });

export class Decisions {
  private readonly root: Branch = newBranch();
  private path: Branch[] = [this.root];
  private readonly random: Random | undefined;

  /** Without `random`, the options are tried in their order. */
  constructor(random?: Random) {
    this.random = random;
  }

  get isDone(): boolean {
    return this.root.isDone;
  }

  readonly decide = (count: number): number => {
    const branch = this.path.at(-1) ?? this.root;
    // Hidden state may change the number of options, and so leave none that is new.
    const all = Array.from({ length: count }, (_, i) => i);
    const open = all.filter((i) => branch.next[i]?.isDone !== true);
    const options = open.length > 0 ? open : all;
    const option = this.random?.pick(options) ?? options[0] ?? 0;

    branch.count = count;
    branch.next[option] ??= newBranch();
    this.path.push(branch.next[option]);
    return option;
  };

  /** Call this after each attempt. */
  end(): void {
    for (const [i, branch] of this.path.toReversed().entries()) {
      const children = Array.from({ length: branch.count }, (_, option) => branch.next[option]);
      branch.isDone = i === 0 || children.every((child) => child?.isDone);
      if (!branch.isDone) break;
    }
    this.path = [this.root];
  }
}
