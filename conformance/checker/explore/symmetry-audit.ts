/**
 * Tests a declared SYMMETRY on the states that a search expands. A large search gets a sample.
 *
 * The search expands one state of each class, and takes it to stand for all its permutations. That
 * is wrong if the specification treats a value differently, as `CHOOSE n \in Node : TRUE` may. So
 * the search's own program also evaluates some permutations of a sampled state. Each must satisfy
 * the same invariants and constraints, have the same VIEW, and lead to the same classes of states
 * by steps that satisfy the same action properties.
 *
 * Only a difference that can hide a state is refused:
 *
 * - Successors are compared by their classes, so a CHOOSE among values that the state does not tell
 *   apart is harmless.
 * - The initial predicate may be asymmetric, because the search generates all initial states.
 *
 * The sample leaves out the invariants that are symmetric by their form (symmetric-form.ts), and is
 * not needed if all formulas are. With `--audit all`, every formula is tested in every permutation
 * of every state, which shows that the reduction is right.
 *
 * Tests: test/conformance/checker/explore/symmetry-audit.test.ts plants each kind of asymmetry.
 */
import type { AuditMode, AuditSummary } from '../audit/opinion.ts';
import { type Allowance, Sample } from '../audit/sample.ts';
import { nth } from '../common/cast.ts';
import { evaluationError, type Loc, TlaError, withHint } from '../common/errors.ts';
import { hasEffects, usesChanceOrClock } from '../compile/analysis/analysis.ts';
import type { Predicate, Program, Sink } from '../compile/program/program.ts';
import type { Named } from '../semantics/model.ts';
import type { Permutation } from '../values/heap.ts';
import { SymmetricForm } from './symmetric-form.ts';
import type { Canonical } from './symmetry.ts';

/**
 * A unit of work is one generated state. The sample grows more slowly than the search, because the
 * permuted values stay in memory.
 */
const ALLOWANCE: Allowance = { earned: (generated) => 30 * Math.sqrt(generated), maxGap: 0 };
/** Until this much work is done, every state is tested under every permutation. */
const FULL_WORK = 500_000;
/** That applies up to the permutations of five values. With more, one state costs too much. */
const FULL_PERMUTATIONS = 120;
/** The work of permuting a state and evaluating its invariants in full. */
const WORK_PER_STATE = 10;
const WORK_PER_IMAGE = 0.1;
/** A sampled state is tested under this many permutations, which are all those of three values. */
const SAMPLED_PERMUTATIONS = 5;
/** A prime above the size of any group, so that the sample goes through all permutations. */
const STRIDE = 1_000_003;

/** A part of the model that may be asymmetric. */
interface Part {
  /** As in `the invariant Safe`. */
  readonly title: string;
  readonly loc: Loc | undefined;
}

/** What the search would learn from a state. A permutation must not change it. */
interface Outlook {
  /** The formulas that are false in the state or its steps, by their titles. */
  readonly falsified: Map<string, Part>;
  /** The fingerprint of the state's class. */
  identity: string;
  /** The classes of the successors within the constraints, each with an action instance. */
  readonly successors: Map<string, number>;
  /** For each action, a constraint that cuts off one of its steps. */
  readonly cutOff: Map<string, string>;
  /** An action instance that takes any step, or -1 in a deadlock. */
  enabled: number;
}

/** @param permutations as `permutationsOf` returns them */
export function symmetryAuditOf(
  program: Program,
  permutations: readonly Permutation[],
  mode: AuditMode = 'sample',
): SymmetryAudit | undefined {
  const { symmetry, run } = program.model;
  if (symmetry === undefined || permutations.length === 0 || run.followsTlc) return undefined;
  // `off` trusts Lockstep's compiler, which is no reason to trust the user's symmetry.
  return new SymmetryAudit(program, symmetry, permutations, mode === 'all');
}

export class SymmetryAudit {
  readonly sample: Sample;
  /** The number of states that were tested, also by other threads. */
  states = 0;
  private readonly program: Program;
  private readonly symmetry: Named;
  private readonly permutations: readonly Permutation[];
  private readonly isExhaustive: boolean;
  private readonly isRepeatable: boolean;
  /** The invariants that have to be tested. */
  private readonly invariants: readonly Predicate[];
  private readonly holdsByForm: boolean;
  /** It starts below zero, so that the full test is not charged to the sample. */
  private work: number;
  private turn = 0;

  constructor(
    program: Program,
    symmetry: Named,
    permutations: readonly Permutation[],
    isExhaustive: boolean,
  ) {
    this.program = program;
    this.symmetry = symmetry;
    this.permutations = permutations;
    this.isExhaustive = isExhaustive;
    this.work = permutations.length <= FULL_PERMUTATIONS ? -FULL_WORK : 0;
    this.isRepeatable = !usesChanceOrClock(program.model) && !hasEffects(program.model);
    this.sample = new Sample(program.instances, ALLOWANCE);

    const form = new SymmetricForm(program, permutations);
    const needsTest = ({ x }: Named): boolean => isExhaustive || !form.holdsOf(x);
    const { next, view } = program.model;
    const { constraints, actionConstraints, impliedActions } = program;
    const others = [next ?? [], view ?? [], constraints, actionConstraints, impliedActions].flat();
    this.invariants = program.invariants.filter(needsTest);
    this.holdsByForm = this.invariants.length === 0 && !others.some(needsTest);
  }

  get summary(): AuditSummary {
    if (this.holdsByForm) return { states: 0, unevaluated: [], symmetricByForm: true };
    const skipped = { name: `SYMMETRY ${this.symmetry.name}`, reason: 'chance, the clock or I/O' };
    return this.isRepeatable
      ? { states: 0, unevaluated: [], permuted: this.states }
      : { states: 0, unevaluated: [skipped] };
  }

  /** Whether to test the state whose steps `sample` has just seen. */
  wants(level: number, generated: number): boolean {
    if (this.holdsByForm || !this.isRepeatable) return false;
    return this.testsAll || this.sample.includes(level, generated, this.work);
  }

  /**
   * Tests the program's current state, and leaves another one in its place.
   * @throws TlaError `config` if a permutation behaves differently
   */
  current(canonical: Canonical, checkDeadlock: boolean): void {
    const { heap } = this.program.model;
    const values = this.program.readS();
    const own = this.outlook(values, canonical);
    this.sample.fresh.length = 0;
    this.states += 1;

    for (const permutation of this.chosen()) {
      const permuted = values.map((value) => heap.permute(value, permutation));
      if (permuted.every((value, i) => value === values[i])) continue;
      const difference = this.difference(own, permuted, canonical, checkDeadlock);
      if (difference !== undefined) throw this.refusal(difference, permutation);
    }
  }

  private get testsAll(): boolean {
    return this.isExhaustive || this.work < 0;
  }

  private chosen(): readonly Permutation[] {
    const { permutations } = this;
    if (this.testsAll || permutations.length <= SAMPLED_PERMUTATIONS) return permutations;
    return Array.from({ length: SAMPLED_PERMUTATIONS }, () => {
      this.turn = (this.turn + STRIDE) % permutations.length;
      return nth(permutations, this.turn);
    });
  }

  private difference(
    own: Outlook,
    permuted: readonly number[],
    canonical: Canonical,
    checkDeadlock: boolean,
  ): Difference | undefined {
    try {
      return differenceOf(this.program, own, this.outlook(permuted, canonical), checkDeadlock);
    } catch (thrown) {
      const error = evaluationError(thrown);
      if (error === undefined) throw thrown;
      return {
        title: 'an expression',
        loc: error.loc ?? this.program.position(),
        effect: `its evaluation fails: ${error.message}`,
      };
    }
  }

  private outlook(values: readonly number[], canonical: Canonical): Outlook {
    const { program } = this;
    const { sink } = program.state;
    const observer = new OutlookSink(program, this.invariants, canonical);
    program.setSink(observer);
    try {
      program.uncounted(() => program.model.run.aside(() => observer.evaluate(values)));
    } finally {
      program.setSink(sink);
    }
    // The class of an evaluated VIEW needs its image under each permutation.
    const perStep = canonical.evaluatesView ? 1 + this.permutations.length * WORK_PER_IMAGE : 1;
    this.work += WORK_PER_STATE + observer.generated * perStep;
    return observer.outlook;
  }

  private refusal({ title, loc, effect }: Difference, permutation: Permutation): TlaError {
    const { heap } = this.program.model;
    const { name } = this.symmetry;
    const renaming = [...permutation]
      .filter(([from, to]) => from !== to)
      .map(([from, to]) => `${heap.toText(from)} becomes ${heap.toText(to)}`);
    const lines = [
      `SYMMETRY ${name} does not hold for ${title}.`,
      `If the last state is permuted (${renaming.join(', ')}), ${effect}.`,
    ];
    return withHint(
      new TlaError('config', lines.join('\n'), loc),
      () =>
        `The search could miss states. Remove SYMMETRY ${name}, or permute only the values that no CHOOSE or constant singles out.`,
    );
  }
}

interface Difference extends Part {
  /** What changes in the permuted state, as a clause. */
  readonly effect: string;
}

function differenceOf(
  { instances, model: { view } }: Program,
  own: Outlook,
  other: Outlook,
  checkDeadlock: boolean,
): Difference | undefined {
  const falsified = [...other.falsified.values()].find(({ title }) => !own.falsified.has(title));
  if (falsified !== undefined) return { ...falsified, effect: 'it becomes false' };
  if (view !== undefined && other.identity !== own.identity)
    return { ...partOf('VIEW', view), effect: 'its value is not renamed in the same way' };

  const sides = [
    [other, own, 'it gains a step'],
    [own, other, 'it loses a step'],
  ] as const;
  for (const [more, fewer, effect] of sides) {
    const [, instance] =
      [...more.successors].find(([key]) => key !== more.identity && !fewer.successors.has(key)) ??
      [];
    const action = instances[instance ?? (checkDeadlock && fewer.enabled < 0 ? more.enabled : -1)];
    if (action === undefined) continue;
    const constraint = fewer.cutOff.get(action.name);
    const title = `the action ${action.name}${constraint === undefined ? '' : ` or the constraint ${constraint}`}`;
    return { title, loc: action.loc, effect };
  }
  return undefined;
}

function partOf(kind: string, { name, x }: Named): Part {
  return { title: `the ${kind} ${name}`, loc: x.loc };
}

/** Evaluates the formulas that the search would evaluate for a state and its steps. */
class OutlookSink implements Sink {
  action = -1;
  generated = 0;
  readonly steps = false;
  readonly outlook: Outlook = {
    falsified: new Map(),
    identity: '',
    successors: new Map(),
    cutOff: new Map(),
    enabled: -1,
  };
  private readonly program: Program;
  private readonly invariants: readonly Predicate[];
  private readonly canonical: Canonical;

  constructor(program: Program, invariants: readonly Predicate[], canonical: Canonical) {
    this.program = program;
    this.invariants = invariants;
    this.canonical = canonical;
  }

  evaluate(values: readonly number[]): void {
    const { program } = this;
    program.assign(values);
    program.hash();
    const a = program.hashA();
    const b = program.hashB();
    this.judge('constraint', program.constraints);
    this.judge('invariant', this.invariants);
    this.outlook.identity = this.classOfNext();
    program.advance(a, b);
    // The search expands no state in which one of these is false.
    if (this.outlook.falsified.size === 0) program.next();
  }

  offer(): boolean {
    return true;
  }

  take(): void {
    const { program, outlook, action } = this;
    const isFalse = ({ holds }: Predicate): boolean => !holds();
    this.generated += 1;
    outlook.enabled = action;

    const cut = program.constraints.find(isFalse) ?? program.actionConstraints.find(isFalse);
    if (cut === undefined) outlook.successors.set(this.classOfNext(), action);
    else {
      outlook.cutOff.set(nth(program.instances, action).name, cut.name);
      // A state outside the constraints is checked, but never sampled.
      this.judge('invariant', this.invariants);
    }
    this.judge('action property', program.impliedActions);
  }

  private judge(kind: string, predicates: readonly Predicate[]): void {
    const falsified = predicates.find(({ holds }) => !holds());
    if (falsified === undefined) return;
    const part = partOf(kind, falsified);
    this.outlook.falsified.set(part.title, part);
  }

  private classOfNext(): string {
    const { canonical } = this;
    canonical.computeClass();
    return `${canonical.a} ${canonical.b}`;
  }
}
