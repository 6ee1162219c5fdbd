/**
 * The audit, which compares the compiled program of a running search with a plain interpreter.
 *
 * A bug in the compiler, the layout or a cache can lose states in silence, and our tests never see
 * the user's specification. Suppose that the compiled `a * b` returned `a`:
 *
 *     Next == x' \in 0 .. 1 * 2        compiled: x' is 0 or 1        interpreted: x' is 0, 1 or 2
 *
 * The search would pass the invariant `x < 2`. So the reference interpreter (reference/), which has
 * its own values and operators, evaluates the initial states and a sample of the others again. The
 * sample includes the first state in which each action takes a step, states at increasing depths,
 * and as many more as a budget of work allows (sample.ts). `--audit all` takes every state.
 *
 * Invariant: in an audited state, both sides generate the same set of successors, and agree on the
 * invariants. For some of its steps (every step with `all`), they also agree on the constraints,
 * the VIEW and the action properties. The compiled side is the search's own program, with its warm
 * caches. A disagreement throws `AuditFailure`, and the run has no verdict. Otherwise the audit
 * changes no count, coverage or printed value.
 *
 * A formula that is too costly to interpret, or that uses registers, random choices or I/O, is
 * listed in `AuditSummary.unevaluated`. explore/confirm.ts audits assumptions and counterexamples.
 *
 * The audit cannot notice a fault in the parser or in semantics/, because both sides start from the
 * same resolved model. It does not check fingerprints, the set of visited states, or a pass of a
 * temporal property.
 *
 * Tests: "the audit of a faulty compiler" in test/conformance/checker/audit/audit.test.ts plants
 * that bug in `*`, and expects an `AuditFailure` for each kind of formula.
 */
import { evaluationError } from '../common/errors.ts';
import { analysisOf } from '../compile/analysis/analysis.ts';
import { loadValues, type Predicate, type Program, type Sink } from '../compile/program/program.ts';
import { Interpreter } from '../reference/interpreter.ts';
import { MemoizingInterpreter } from '../reference/memoizing.ts';
import type { State, Step } from '../reference/names.ts';
import { NoValue } from '../reference/values.ts';
import type { Named } from '../semantics/model.ts';
import { type AuditMode, type AuditSummary, mergeAudits, Opinion } from './opinion.ts';
import { Sample } from './sample.ts';

/**
 * In a sample, this many steps of a state have their constraints and properties audited, and also
 * the first step of each action.
 */
const SAMPLED_STEPS = 3;

/** @param hasPassed whether the search has found the properties true wherever it calls the audit */
export function auditOf(
  program: Program,
  mode: AuditMode = 'sample',
  hasPassed = true,
): Audit | undefined {
  return mode === 'off' ? undefined : new Audit(program, mode, hasPassed);
}

/**
 * Takes every generated state. With new closures as methods, V8 would stop inlining the search's
 * own sink.
 */
class Repeater implements Sink {
  action = -1;
  readonly steps = false;
  private readonly onState: (instance: number) => void;

  constructor(onState: (instance: number) => void) {
    this.onState = onState;
  }

  offer(): boolean {
    return true;
  }

  take(): void {
    this.onState(this.action);
  }
}

/** Each method throws `AuditFailure` at a disagreement. */
export class Audit {
  readonly mode: 'sample' | 'all';
  readonly sample: Sample;
  private readonly program: Program;
  private readonly opinion: Opinion;
  private readonly hasPassed: boolean;
  private readonly others: AuditSummary[] = [];
  private states = 0;
  private seesAllFound = false;

  constructor(program: Program, mode: 'sample' | 'all', hasPassed: boolean) {
    this.program = program;
    this.mode = mode;
    this.hasPassed = hasPassed;
    this.sample = new Sample(program.instances);
    this.opinion = new Opinion(
      program.model,
      mode,
      'lazy',
      mode === 'all' ? MemoizingInterpreter : Interpreter,
    );
  }

  get summary(): AuditSummary {
    return mergeAudits([
      { states: this.states, unevaluated: this.opinion.unevaluated },
      ...this.others,
    ]);
  }

  /** Adds the audit of another thread. */
  add(summary: AuditSummary): void {
    this.others.push(summary);
  }

  /**
   * Whether to audit the state whose steps `sample` has just seen.
   * @param generated the states that the search has generated so far
   */
  wants(level: number, generated: number): boolean {
    return this.mode === 'all' || this.sample.includes(level, generated, this.opinion.u.work);
  }

  /** Audits the initial states. */
  initial(): void {
    this.compare(this.program.model.init, undefined, this.program.init);
    // Many initial states must not use up the work for the sample.
    this.opinion.u.work = 0;
  }

  /**
   * With `all`, audits the invariants of the next state at once, because a search may stop before
   * it expands that state.
   */
  found(): void {
    if (this.mode !== 'all' || this.program.invariants.length === 0) return;
    this.seesAllFound = true;
    this.invariants(this.opinion.state(this.program.readT()));
  }

  private invariants(now: State): void {
    if (now === undefined || !this.hasPassed) return;
    for (const invariant of this.program.invariants)
      this.opinion.expect(invariant, true, { now, next: undefined });
  }

  /** Audits the program's current state: its invariants, its successors, and the steps to them. */
  current(): void {
    const { program, opinion } = this;
    const { answers } = opinion;
    const now = opinion.state(program.readS());
    if (now !== undefined) {
      if (!this.seesAllFound) this.invariants(now);
      this.compare(program.model.next, now, program.next);
    }

    this.sample.fresh.length = 0;
    if (opinion.answers > answers) this.states += 1;
  }

  /** Makes a state the program's current one, and audits it. */
  state(values: readonly number[]): void {
    loadValues(this.program, values);
    this.current();
  }

  /** Audits the value that other compiled code gave a formula, in a state or in a step. */
  formula(
    formula: Named,
    value: boolean,
    state: readonly number[],
    successor: readonly number[],
  ): void {
    const [now, next] = [state, successor].map((values) => this.opinion.state(values));
    if (now !== undefined && next !== undefined) this.opinion.expect(formula, value, { now, next });
  }

  /** Demands that both sides generate the same set of states. */
  private compare(formula: Named | undefined, now: State, generate: () => void): void {
    const { program, opinion, sample } = this;
    if (formula === undefined || !this.isRepeatable(formula)) return;

    // The interpreter lists its states. `outcome` is false if the list is complete.
    const expected = new Map<string, State>();
    const add = (state: State): boolean => {
      expected.set(opinion.key(state), state);
      return false;
    };
    const outcome = opinion.ask(formula, () =>
      opinion.interpreter.someState(formula.x, now ?? 'start', add),
    );
    if (outcome === undefined && (now === undefined || !this.hasPassed)) return;

    // Each state of the compiled program must be in that list.
    const stepTo = (state: State): Step =>
      now === undefined ? { now: state, next: undefined } : { now, next: state };
    const found = new Set<string>();
    const fresh = new Set(sample.fresh);
    const stride = this.mode === 'all' ? 1 : Math.ceil((expected.size + 1) / SAMPLED_STEPS);
    let isComparable = outcome === false;
    const take = (instance: number): void => {
      const next = opinion.state(program.readT());
      isComparable &&= next !== undefined;
      if (next === undefined) return;

      const key = opinion.key(next);
      if (isComparable && !expected.has(key))
        opinion.disagree(formula, 'TRUE', 'FALSE', stepTo(next));

      const isFresh = fresh.delete(instance);
      const isSampled = !found.has(key) && (found.size + this.states) % stride === 0;
      if (isFresh || isSampled) this.step(now, next, isFresh);
      found.add(key);
    };
    if (this.compiled(formula, () => this.repeat(generate, take)) === undefined)
      return opinion.skip(formula, 'an evaluation error');

    // The compiled program must not have missed an error or a state.
    if (outcome instanceof NoValue)
      opinion.disagree(formula, 'no error', outcome, { now, next: undefined });
    for (const [key, state] of expected)
      if (isComparable && !found.has(key))
        opinion.disagree(formula, 'FALSE', 'TRUE', stepTo(state));
  }

  /** Audits the formulas that the search evaluates for the program's next state. */
  private step(now: State, next: State, isFresh: boolean): void {
    const { program, opinion } = this;
    const { model, view } = program;
    const there = { now: next, next: undefined };
    const holds =
      (step: Step) =>
      (predicate: Predicate): boolean => {
        const value = this.compiled(predicate, predicate.holds);
        if (value !== undefined) opinion.expect(predicate, value, step);
        return value === true;
      };

    const isKept =
      program.constraints.every(holds(there)) &&
      (now === undefined || program.actionConstraints.every(holds({ now, next })));

    if (isKept && model.view !== undefined && view !== undefined) {
      const id = this.compiled(model.view, view);
      const value = id === undefined ? undefined : opinion.ask(model.view, () => opinion.value(id));
      if (value !== undefined && !(value instanceof NoValue))
        opinion.expect(model.view, value, there);
    }

    if (!this.hasPassed) return;
    // A state outside the constraints never becomes the current one.
    if (!isKept || isFresh) program.invariants.every(holds(there));
    if (now === undefined) program.impliedInits.every(holds(there));
    else
      for (const property of program.impliedActions) opinion.expect(property, true, { now, next });
  }

  /**
   * Evaluates a compiled formula again. It may fail here, because a run does not need every formula
   * in every step.
   */
  private compiled<T>(formula: Named, evaluate: () => T): T | undefined {
    const { heap } = this.program.model;
    const { sp } = heap;
    try {
      return this.isRepeatable(formula) ? evaluate() : undefined;
    } catch (error) {
      if (evaluationError(error) === undefined) throw error;
      heap.sp = sp;
      return undefined;
    }
  }

  private isRepeatable(formula: Named): boolean {
    const depends = analysisOf(this.program.model).dependsOnRun(formula.x);
    if (depends) this.opinion.skip(formula, 'registers, chance or I/O');
    return !depends;
  }

  /** Generates states again, without a trace in the output or the coverage. */
  private repeat(generate: () => void, take: (instance: number) => void): true {
    const { program } = this;
    const { sink } = program.state;
    program.setSink(new Repeater(take));
    try {
      program.uncounted(() => program.model.run.aside(generate));
      return true;
    } finally {
      program.setSink(sink);
    }
  }
}
