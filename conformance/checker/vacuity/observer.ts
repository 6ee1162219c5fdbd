/**
 * Looks for witnesses during a search. Each one is compiled when it is first needed, and is
 * evaluated only until it is found.
 */
import { objectAt } from '../common/cast.ts';
import { getOrCompute } from '../common/memo.ts';
import { analysisOf } from '../compile/analysis/analysis.ts';
import { unchangedOf } from '../compile/analysis/forms.ts';
import type { Program } from '../compile/program/program.ts';
import { LayoutMismatch } from '../compile/runtime/layout.ts';
import { attempt } from '../compile/runtime/tentative.ts';
import type { Expr } from '../semantics/ir.ts';
import { Heap, NONE } from '../values/heap.ts';
import type { Time, Witness } from './witnesses.ts';

/**
 * `unknown` means that the search resumed a checkpoint without this witness. A witness is `dropped`
 * if it has effects, or if evaluating it fails.
 */
export const STATUSES = ['absent', 'unknown', 'found', 'dropped'] as const;
export type Status = (typeof STATUSES)[number];
export const FOUND: number = STATUSES.indexOf('found');
const DROPPED = STATUSES.indexOf('dropped');

/** A witness that has not been found yet. */
interface Sought {
  readonly index: number;
  readonly witness: Witness;
  /** The variables that it reads, and the variables of its subscript. */
  readonly variables: Int32Array;
  readonly subscripted: Int32Array;
  isAbsent: (() => boolean) | undefined;
  evaluations: number;
  /**
   * The stamp of the last state in which it was absent for a step that changed none of its
   * variables.
   */
  stillAt: number;
}

/** Evaluates the missing witnesses in the next state of a program, or in the step to it. */
export class Observer {
  private readonly program: Program;
  private readonly statuses: Uint8Array;
  private readonly changed: Uint8Array;
  private readonly all: readonly Sought[];
  /** The witnesses that are being evaluated, by their time. */
  private initial: readonly Sought[] = [];
  private states: readonly Sought[] = [];
  private steps: readonly Sought[] = [];
  private readonly optimizeAt: number;
  /** The compiled tests for `UNCHANGED v`, by subscript. */
  private readonly stutters: Map<Expr, () => boolean> = new Map();

  constructor(program: Program, witnesses: readonly Witness[], statuses: Uint8Array) {
    this.program = program;
    this.statuses = statuses;
    this.optimizeAt = Heap.thresholdsOf(program.model.heap).witnessEvaluations;
    const analysis = analysisOf(program.model);
    this.changed = program.state.changed;
    this.all = witnesses.map((witness, index): Sought => {
      const { absent, subscript } = witness;
      if (analysis.shows(absent) || (subscript !== undefined && analysis.shows(subscript)))
        statuses[index] = DROPPED;
      const variables = Int32Array.from(analysis.variables(absent));
      const subscripted = Int32Array.from(
        subscript === undefined ? [] : analysis.variables(subscript),
      );
      return {
        index,
        witness,
        variables,
        subscripted,
        isAbsent: undefined,
        evaluations: 0,
        stillAt: -1,
      };
    });
    this.update();
    // The program skips a step to a known state if it cannot violate an action property, but such a
    // step can be a witness.
    const { moves } = program.state;
    if (this.steps.length > 0) program.state.moves = () => this.steps.length > 0 || moves();
  }

  /** @param isExplored whether the state is within the constraints */
  state(isInitial: boolean, isExplored: boolean): void {
    while (isInitial && this.inState(this.initial, true, isExplored)) this.update();
    while (this.inState(this.states, isInitial, isExplored)) this.update();
  }

  step(): void {
    while (this.inStep()) this.update();
  }

  /** @returns whether a witness is no longer missing. Another thread may have found it */
  private inState(due: readonly Sought[], isInitial: boolean, isExplored: boolean): boolean {
    let isAnyOver = false;
    for (let i = 0; i < due.length; i++) {
      const one = objectAt(due, i);
      // A witness that was absent in the predecessor is still absent if none of its variables has
      // changed.
      if ((isInitial || this.changes(one.variables)) && (isExplored || !one.witness.needsExplored))
        this.seek(one);
      isAnyOver ||= !this.isMissing(one.index);
    }
    return isAnyOver;
  }

  private inStep(): boolean {
    const { steps } = this;
    const { currentVersion: stamp } = this.program.state;
    let isAnyOver = false;
    for (let i = 0; i < steps.length; i++) {
      const one = objectAt(steps, i);
      // All steps from one state that change none of its variables give the same answer.
      const isStill = !this.changes(one.variables);
      if (
        !(isStill && one.stillAt === stamp) &&
        this.changes(one.subscripted) &&
        this.seek(one) &&
        isStill
      )
        one.stillAt = stamp;
      isAnyOver ||= !this.isMissing(one.index);
    }
    return isAnyOver;
  }

  /**
   * Selects the witnesses to evaluate. A witness waits until the witnesses that it implies have
   * been found.
   */
  private update(): void {
    const { statuses } = this;
    const missing = this.all.filter(({ index }) => this.isMissing(index));
    const isNext = ({ witness: { implied } }: Sought): boolean =>
      implied.every((outer) => statuses[outer] === FOUND);
    const at = (time: Time): readonly Sought[] =>
      missing.filter((one) => one.witness.time === time && isNext(one));
    this.initial = at('initial');
    this.states = at('state');
    this.steps = at('step');
  }

  private isMissing(index: number): boolean {
    return (this.statuses[index] as number) < FOUND;
  }

  private changes(variables: Int32Array): boolean {
    const { changed } = this;
    for (let i = 0; i < variables.length; i++)
      if (changed[variables[i] as number] !== 0) return true;
    return false;
  }

  /** Evaluates a witness, and updates its status. @returns whether its formula `absent` is true */
  private seek(one: Sought): boolean {
    const { index, witness } = one;
    if (one.isAbsent === undefined || one.evaluations === this.optimizeAt) {
      const compiled = this.tried(() => this.compiled(witness, one.evaluations >= this.optimizeAt));
      one.isAbsent = compiled === NONE ? undefined : compiled;
    }
    one.evaluations += 1;
    const isAbsent = one.isAbsent === undefined ? NONE : this.tried(one.isAbsent);
    if (isAbsent === true) return true;
    const isStuttering = isAbsent === NONE ? NONE : this.tried(() => this.isStuttering(witness));
    if (isStuttering !== true && this.isMissing(index))
      this.statuses[index] = isStuttering === NONE ? DROPPED : FOUND;
    return false;
  }

  /** @returns `NONE` if the work fails or would leave a trace */
  private tried<T>(work: () => T): T | typeof NONE {
    try {
      return attempt(this.program.model, work);
    } catch (error) {
      // ENABLED may build a state that the layout cannot store.
      if (error instanceof LayoutMismatch) return NONE;
      throw error;
    }
  }

  private compiled({ kind, part, absent, time }: Witness, isOptimized: boolean): () => boolean {
    const { program } = this;
    const { heap } = program.model;
    if (absent.k === 'bool') return () => absent.value;
    // Most sets are constants, and need no code.
    const set = kind === 'set' ? program.constant(part) : undefined;
    if (set !== undefined && heap.isSet(set) && heap.isSettled(set) && heap.size(set) > 0)
      return () => false;
    return program.predicate(absent, time === 'step' ? 'S' : 'T', isOptimized);
  }

  private isStuttering({ subscript }: Witness): boolean {
    if (subscript === undefined) return false;
    const test = getOrCompute(this.stutters, subscript, () =>
      this.program.predicate(unchangedOf(subscript), 'S', false),
    );
    return test();
  }
}
