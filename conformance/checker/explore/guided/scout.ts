/**
 * Takes single steps from any state that it has seen. It evaluates one group of steps and checks
 * one successor, which is far cheaper than expanding the state.
 */
import type { Predicate, Program, Sink } from '../../compile/program/program.ts';
import type { StepGroup } from './step-groups.ts';

/** A state, and the action instance that led to it. That is -1 for an initial state. */
export interface Arrival {
  readonly instance: number;
  readonly fpA: number;
  readonly fpB: number;
}

/** A state with its path from an initial state. */
export interface Place extends Arrival {
  readonly row: Int32Array;
  readonly depth: number;
  /** Whether this state, or the step to it, was found to violate a property. */
  readonly violates?: boolean;
  readonly step?: Step;
}

export interface Step {
  readonly from: Place;
  readonly group: StepGroup;
  /**
   * Which of the group's successors was taken, counted from the last. The last one tends to handle
   * the newest message.
   */
  readonly choice: number;
}

export function stepsTo(place: Place): readonly Step[] {
  const steps: Step[] = [];
  for (let { step } = place; step !== undefined; step = step.from.step) steps.push(step);
  return steps.reverse();
}

const holds = (predicates: readonly Predicate[]): boolean => predicates.every((p) => p.holds());

export class Scout implements Sink {
  action = -1;
  readonly steps = false;
  /** The state whose successors were evaluated last. */
  at: Place | undefined;
  private readonly program: Program;
  private successors: Arrival[] = [];
  private wanted: (Arrival & { readonly step: Step }) | undefined;
  private reached: Place | undefined;
  private checks = false;

  constructor(program: Program) {
    this.program = program;
  }

  /** Takes the program over from its other users. */
  begin(): void {
    this.program.setSink(this);
    this.at = undefined;
  }

  /**
   * @returns undefined if the group cannot change the state, or if the chosen successor is outside
   *   the constraints
   */
  go(from: Place, group: StepGroup, choice: number, checks: boolean): Place | undefined {
    const { program } = this;
    if (this.at !== from) program.load(from.row, 0, from.fpA, from.fpB);
    program.model.run.level = from.depth + 1;
    this.at = from;
    this.checks = checks;
    this.successors = [];
    this.wanted = this.reached = undefined;
    for (const instance of group.instances) program.step(instance);
    const count = this.successors.length;
    const chosen = count === 0 ? undefined : this.successors[count - 1 - (choice % count)];
    if (chosen === undefined) return undefined;
    const { instance, fpA, fpB } = chosen;
    this.wanted = { instance, fpA, fpB, step: { from, group, choice: choice % count } };
    program.step(instance);
    return this.reached;
  }

  offer(fpA: number, fpB: number): boolean {
    const { wanted, at } = this;
    if (wanted !== undefined)
      return this.reached === undefined && fpA === wanted.fpA && fpB === wanted.fpB;
    if (fpA !== at?.fpA || fpB !== at.fpB)
      this.successors.push({ instance: this.action, fpA, fpB });
    return false;
  }

  take(): void {
    const { program, wanted } = this;
    if (wanted === undefined) return;
    const violates = this.checks && !(holds(program.invariants) && holds(program.impliedActions));
    if (!violates && !(holds(program.constraints) && holds(program.actionConstraints))) return;
    const row = new Int32Array(program.rowLength());
    program.store(row, 0);
    const { instance, fpA, fpB, step } = wanted;
    this.reached = { instance, fpA, fpB, row, depth: step.from.depth + 1, violates, step };
  }
}
