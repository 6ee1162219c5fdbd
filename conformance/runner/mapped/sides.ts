/**
 * Code whose binding maps each state to the specification's variables, and each action to its
 * steps. A user writes that mapping for `anyBinding`, and a stateful system derives it as it runs.
 */

import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import {
  type ActionLabel,
  Analysis,
  decisiveVariables,
  LayoutMismatch,
  type Program,
  successorsOf,
  TlaError,
  usageError,
} from '../../checker/index.ts';
import { getOrCompute, once } from '../../support/index.ts';
import { Abstractions, type PartValue } from '../compare/abstraction.ts';
import { takesAtMost } from '../compare/arity.ts';
import { isNotWritten } from '../compare/binding.ts';
import { BindingError, type BindingProblem } from '../compare/binding-problem.ts';
import { entryOf, type TlaValue } from '../compare/cast.ts';
import { CodeHash } from '../compare/code-hash.ts';
import type { Duplicates } from '../compare/duplicates.ts';
import { Claims, helperProblems, variableProblems } from '../compare/fit.ts';
import {
  CACHED_LISTS,
  type Label,
  NO_SUCH_STEP,
  STUTTER,
  type StepLabel,
  stepKey,
} from '../compare/labels.ts';
import type { Mismatch } from '../compare/mismatch.ts';
import { CodeSuccessor, Pair } from '../compare/paired-states.ts';
import { Purity } from '../compare/purity.ts';
import { Recent } from '../compare/recent.ts';
import type { Refinement, SpecStep } from '../compare/refinement.ts';
import type { Relation } from '../compare/sides.ts';
import { SpecSteps } from '../compare/spec-steps.ts';
import { UnfitValue } from '../compare/unfit-value.ts';

export interface Mapping<S, A extends Tagged> {
  readonly title: string;
  readonly relation: Relation;
  readonly code: CodeModel<S, A>;
  readonly refinement: Refinement<S, A, string>;
  readonly duplicates: Duplicates<S>;
  /** The user's function that has returned `refinement`. Messages search its source. */
  readonly written?: unknown;
  /** The name and parameters under which the code gets each action instance. */
  readonly labels?: readonly ActionLabel[];
}

export abstract class MappedSides<S, A extends Tagged> extends SpecSteps {
  readonly code: CodeModel<S, A>;
  readonly relation: Relation;
  readonly refinement: Refinement<S, A, string>;
  readonly hash: CodeHash = new CodeHash();
  readonly purity: Purity<S, A>;
  readonly unwritten: Set<string> = new Set();
  protected readonly bound: Claims<S, A>;
  private readonly title: string;
  private readonly abstractions: Abstractions<S>;
  private readonly stepOf: WeakMap<A, Label> = new WeakMap();
  private readonly requiredLabels: Map<string, StepLabel> = new Map();
  /** Caches the labels of required steps by the identity of their parameter list. */
  private readonly requiredOf: Recent<StepLabel> = new Recent(CACHED_LISTS);
  private readonly deciders: Map<number, number | undefined> = new Map();
  /** The labels seen so far for each type of action. */
  private readonly labelsOfType: Map<string, Set<number>>;
  private readonly analysis: () => Analysis = once(() => new Analysis(this.program.model));

  /** @throws BindingError unless the mapping defines exactly the specification's variables */
  constructor(program: Program, mapping: Mapping<S, A>) {
    super(program, mapping.labels);
    const { title, code, refinement } = mapping;
    this.title = title;
    this.relation = mapping.relation;
    this.code = code;
    this.refinement = refinement;
    this.labelsOfType = new Map(this.actionTypes.map((type) => [type, new Set()]));
    this.purity = new Purity(title, code, this.hash, 'next');
    this.bound = new Claims(program, refinement.actions, mapping.written);
    this.throwIfAny([
      ...variableProblems(program, refinement.variables),
      ...helperProblems(program, refinement.helpers ?? {}),
    ]);
    this.abstractions = new Abstractions(program, refinement.variables, mapping.duplicates);
  }

  /** The constructor may call this, before a subclass has its fields. */
  abstract warnings(): readonly BindingProblem[];

  /** The types of the code's actions. A stateful system may add more during the search. */
  get actionTypes(): readonly string[] {
    return Object.keys(this.refinement.actions);
  }

  /**
   * Throws if there are problems. The error also lists the binding's other likely mistakes.
   * @throws BindingError
   */
  protected throwIfAny(problems: readonly BindingProblem[]): void {
    if (problems.length > 0) throw new BindingError(this.title, [...problems, ...this.warnings()]);
  }

  tryVariables(state: S, isUnknownToSpec: boolean): string {
    this.throwIfAny(this.abstractions.unreadable(state, isUnknownToSpec));
    return isUnknownToSpec ? this.abstractions.misspelled(state) : '';
  }

  abstract(s: S): readonly TlaValue[] {
    return this.abstractions.all(s);
  }

  pair(state: S): Pair<S> {
    return new Pair(this.abstractions, state, this.abstractParts(state), this.hash.of(state));
  }

  private abstractParts(state: S, from?: Pair<S>): readonly PartValue[] {
    try {
      return this.abstractions.parts(state, from);
    } catch (error) {
      throw error instanceof LayoutMismatch ? new UnfitValue(error, this.abstract(state)) : error;
    }
  }

  labelFor(action: A, from: S): Label {
    const known = this.stepOf.get(action);
    if (known !== undefined) return known;
    const entry = entryOf(this.refinement.actions, action);
    const steps = this.stepsOf(entry, action, from);
    if (entry === undefined || steps === undefined)
      return { label: NO_SUCH_STEP, text: action.type, steps: [] };
    if (steps.length > 1 && this.relation === 'identical')
      throw usageError(
        `The action ${action.type} is bound to ${steps.length} steps of the specification; more than one needs relation: 'refines' in the binding`,
      );
    const label = this.labelOfSteps(steps);
    if (takesAtMost(entry, 1)) this.stepOf.set(action, label);
    this.labelsOfType.get(action.type)?.add(label.label);
    return label;
  }

  private stepsOf(
    entry: ReturnType<typeof entryOf<S, A, readonly SpecStep[]>>,
    action: A,
    from: S,
  ): readonly SpecStep[] | undefined {
    try {
      const steps = entry?.(action, from);
      if (steps?.every(hasValues) !== false) return steps;
    } catch (error) {
      this.throwIfAny(this.bound.wrong(action, from));
      throw error;
    }
    this.throwIfAny(this.bound.wrong(action, from));
    return undefined;
  }

  /**
   * Returns the label of a required step. A well-formed step that the model lacks gets NO_SUCH_STEP
   * and is never required.
   * @throws BindingError if the step is misspelled or malformed
   */
  requiredLabel(step: SpecStep): StepLabel {
    const known = this.requiredOf.get(step.parameters);
    if (known?.name === step.name) return known;
    const key = hasValues(step) ? stepKey(step) : '';
    const found = getOrCompute(this.requiredLabels, key, () => {
      this.throwIfAny(this.bound.wrongDebt(step));
      return this.labelOfStep(step);
    });
    this.requiredOf.set(step.parameters, found);
    return found;
  }

  /**
   * If a single part of the state decides whether the step with this label is enabled, returns that
   * part's index in `Pair.parts`. Returns undefined if several parts do, or if the analysis cannot
   * tell.
   */
  deciderOf(label: number): number | undefined {
    const known = this.deciders.get(label);
    if (known !== undefined || this.deciders.has(label)) return known;
    const instances = this.instancesOf(label).flatMap((i) => this.program.instances[i] ?? []);
    const variables = instances.map(({ x }) => decisiveVariables(this.analysis(), x));
    this.deciders.set(
      label,
      variables.includes(undefined)
        ? undefined
        : this.abstractions.soleGroup(variables.flatMap((v) => v ?? [])),
    );
    return this.deciders.get(label);
  }

  /**
   * Computes the specification's state for a state of the code, reusing the parts that it shares
   * with `near`.
   */
  specState(state: S, near: Pair<S>): Pair<S> {
    return new Pair(this.abstractions, state, this.abstractions.parts(state, near), near);
  }

  /**
   * Converts counts per label to counts per action name. The code's stuttering actions are included
   * under their own names.
   */
  coverage(
    byLabel: ArrayLike<number>,
    stutters: ReadonlyMap<string, number>,
  ): ReadonlyMap<string, number> {
    const out = new Map<string, number>();
    this.instanceOfLabel.forEach((instance, label) => {
      const name = this.named[instance]?.name ?? '';
      out.set(name, (out.get(name) ?? 0) + (byLabel[label] ?? 0));
    });
    for (const [type, labels] of this.labelsOfType) {
      if (labels.has(STUTTER)) out.set(type, (out.get(type) ?? 0) + (stutters.get(type) ?? 0));
      // An action that the code never took is listed with 0, even if the specification uses another
      // name for it.
      else if (![...labels].some((label) => (byLabel[label] ?? 0) > 0) && !out.has(type))
        out.set(type, 0);
    }
    return out;
  }

  private specRefuses(from: Pair<S>, action: A): boolean {
    const { label } = this.labelFor(action, from.state);
    return (
      label >= 0 &&
      successorsOf(this.program, from.values).every(
        ({ instance }) => this.labelOfInstance[instance] !== label,
      )
    );
  }

  codeSuccessors(
    from: Pair<S>,
    out: CodeSuccessor<S, A>[],
    mismatches: Mismatch<S, A>[],
    refused?: A[],
    only?: readonly A[],
  ): void {
    const { code, purity } = this;
    purity.before(from);
    for (const action of only ?? code.actions(from.state)) {
      let state: S | undefined;
      let { parts } = from;
      try {
        state = purity.next(from, action);
        // If the step returned the same object, the parts of the previous state can be reused.
        if (state !== undefined && state !== from.state) parts = this.abstractParts(state, from);
      } catch (error) {
        // The caller starts again with another layout.
        if (error instanceof LayoutMismatch) throw error;
        // A TlaError points to a mistake in the binding or the specification, so it is rethrown.
        // The exception is a step that the specification refuses, because then the code should not
        // have reached this state.
        if (error instanceof TlaError && (state === undefined || !this.specRefuses(from, action)))
          throw error;
        if (isNotWritten(error)) this.unwritten.add(action.type);
        else mismatches.push({ kind: 'code-failed', action, error });
        continue;
      }
      if (state === undefined) {
        refused?.push(action);
        continue;
      }
      const claim = this.labelFor(action, from.state);
      const { label } = claim;
      // With the relation `refines`, an unknown step is reported later, when the sequence is
      // checked.
      if (label === NO_SUCH_STEP && (this.relation === 'identical' || claim.steps.length === 0))
        mismatches.push({ kind: 'no-such-step', action, text: claim.text });
      else
        out.push(
          new CodeSuccessor<S, A>(
            this.abstractions,
            action,
            claim,
            state,
            parts,
            this.hash.moved(from.state, from, state),
            out.length,
          ),
        );
    }
    purity.after(from);
  }
}

/** Returns true if a step's parameters are an array of TLA+ values. */
function hasValues({ parameters }: SpecStep): boolean {
  return Array.isArray(parameters) && parameters.every((value) => typeof value === 'number');
}
