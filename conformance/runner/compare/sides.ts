/**
 * Sets up the two sides of a model, the specification and the code, so that both can be stepped
 * from the same state.
 */

import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import {
  type ActionLabel,
  Analysis,
  decisiveVariables,
  LayoutMismatch,
  type Predicate,
  type Program,
  successorsOf,
  TlaError,
  usageError,
} from '../../checker/index.ts';
import { getOrCompute, once, oneLine, truncate } from '../../support/index.ts';
import { type Caveat, limits, ONE_WAY } from '../notes/caveats.ts';
import type { Unchecked } from '../notes/notes.ts';
import { Abstractions, type PartValue } from './abstraction.ts';
import { callText } from './action-text.ts';
import {
  type Binding,
  isNotWritten,
  type Refinement,
  type Relation,
  type Running,
  type SpecStep,
  titleOf,
} from './binding.ts';
import { entryOf, type TlaValue, typedAs } from './cast.ts';
import { Choices } from './choices.ts';
import { CodeHash } from './code-hash.ts';
import type { SpecState } from './collector.ts';
import { Departures } from './departures.ts';
import { Duplicates } from './duplicates.ts';
import type { Described, InferredSummary } from './findings.ts';
import { Claims, helperMisfits, miscalled, resultMisfits, variableMisfits } from './fit.ts';
import {
  CACHED_LISTS,
  type Label,
  Labels,
  NO_SUCH_STEP,
  STUTTER,
  type StepLabel,
  stepKey,
} from './labels.ts';
import { BindingError, type Misfit } from './misfit.ts';
import { CodeSuccessor, Pair } from './paired-states.ts';
import { Purity } from './purity.ts';
import { Recent } from './recent.ts';
import { Skippable } from './skippable.ts';
import { SpecGraph } from './spec-graph.ts';
import { constantReader, createTla } from './tla.ts';
import { type ToldChoice, ToldChoices } from './told-choices.ts';
import { Witnesses } from './witnesses.ts';

/** An action's fields are truncated to this many characters. */
const FIELD_LENGTH = 60;

/** One way in which the two sides disagree at a pair. */
export type Mismatch<S, A> =
  | {
      readonly kind: 'code-only';
      readonly successor: CodeSuccessor<S, A>;
      /** Set if the specification has this result only for another choice. */
      readonly told?: ToldChoice | undefined;
    }
  | {
      readonly kind: 'spec-only';
      readonly instance: number;
      readonly values: readonly number[];
      /** With the relation `refines`, what the binding may accept. */
      readonly departure?: 'declined' | 'narrowed';
      /** An action that means this step and is refused, although another action takes it. */
      readonly ignored?: A;
    }
  | { readonly kind: 'not-a-stutter'; readonly successor: CodeSuccessor<S, A> }
  | { readonly kind: 'no-such-step'; readonly action: A; readonly text: string }
  /**
   * The specification cannot take the bound step at index `at`, or it takes all the steps and ends
   * in a different state.
   */
  | {
      readonly kind: 'no-sequence';
      readonly successor: CodeSuccessor<S, A>;
      readonly at: number;
      /** The last states that the specification reached. */
      readonly reached: readonly SpecState[];
    }
  | LeftOut<S, A>
  /** An action violates one of the binding's `properties` or reacts to one of its `strangers`. */
  | {
      readonly kind: 'broken';
      readonly action: A;
      readonly rule: string;
      readonly text: string;
      readonly to: Pair<S>;
    }
  | { readonly kind: 'code-failed'; readonly action: A; readonly error: unknown };

/**
 * The code's action that caused a mismatch. There is none if only the specification takes a step.
 */
export function actionOf<S, A>(m: Mismatch<S, A>): A | undefined {
  if (m.kind === 'spec-only') return undefined;
  return 'action' in m ? m.action : m.successor.action;
}

/** The code skipped a step that the binding lists as `owed`. */
export interface LeftOut<S, A> {
  readonly kind: 'left-out';
  readonly action: A;
  /** The steps that the code took. */
  readonly taken: readonly StepLabel[];
  readonly step: StepLabel;
  /** The pair that the code reached. */
  readonly reached: Pair<S>;
  /**
   * The state in which the skipped step was tested. `leads` has the states that the step leads to
   * from there.
   */
  readonly judged: SpecState;
  readonly leads: readonly SpecState[];
}

/**
 * A value from the code does not fit the layout. The next attempt must compare that value, which
 * impure code may not produce again.
 */
export class UnfitValue extends LayoutMismatch {
  readonly value: TlaValue | undefined;

  constructor({ variable }: LayoutMismatch, values: readonly TlaValue[]) {
    super(variable);
    this.value = values[variable];
  }
}

/** A new copy of the binding's code for a model, which shares no caches with other copies. */
export function codeOf<S, A extends Tagged>(
  program: Program,
  binding: Binding<S, A>,
): CodeModel<S, A> {
  return binding.code(constantReader(program.model), program);
}

/** @param code replaces the binding's code */
export function sidesOf<S, A extends Tagged>(
  program: Program,
  binding: Binding<S, A>,
  code?: CodeModel<S, A>,
): Sides<S, A> {
  return typedAs(binding.sides?.(program, binding, code) ?? new Sides(program, binding, code));
}

/**
 * The public members are part of the package's interface, because `OnPair` receives this object.
 */
export class Sides<S, A extends Tagged> extends Labels {
  readonly code: CodeModel<S, A>;
  /** The model's state constraints and action constraints. */
  readonly constraints: readonly Predicate[];
  /** The variables of the spec, in its order. */
  readonly variables: readonly string[];
  /** Set if the code is a stateful system. */
  readonly running: Running<S, A> | undefined;
  readonly choices: Choices | undefined;
  /** Set for pure code. A `LiveModel` matches its own calls. */
  readonly told: ToldChoices<S, A> | undefined;
  /** Set for pure code that lists its required steps. */
  readonly skippable: Skippable | undefined;
  readonly departures: Departures;
  readonly graph: SpecGraph;
  readonly relation: Relation;
  /** True if the binding does not name the steps of its actions. */
  readonly isInferred: boolean;
  /** The types of the actions that have called `notWritten`. */
  readonly unwritten: Set<string> = new Set();
  readonly purity: Purity<S, A>;
  readonly refinement: Refinement<S, A, string>;
  private readonly abstractions: Abstractions<S>;
  private readonly stepOf: WeakMap<A, Label> = new WeakMap();
  private readonly requiredLabels: Map<string, StepLabel> = new Map();
  /** Caches the labels of required steps by the identity of their parameter list. */
  private readonly requiredOf: Recent<StepLabel> = new Recent(CACHED_LISTS);
  private readonly deciders: Map<number, number | undefined> = new Map();
  readonly witnesses: () => Witnesses = once(() => new Witnesses(this.program.model));
  private readonly analysis: () => Analysis = once(() => new Analysis(this.program.model));
  /** The labels seen so far for each type of action. */
  private readonly labelsOfType: Map<string, Set<number>>;
  readonly hash: CodeHash = new CodeHash();
  private readonly binding: Binding<S, A>;
  private readonly bound: Claims<S, A>;

  /**
   * @param code replaces the binding's code
   * @param inferredAs the names of the action instances, if a subclass infers the steps
   * @throws BindingError if the binding is malformed or does not define exactly the specification's
   *   variables
   */
  constructor(
    program: Program,
    binding: Binding<S, A>,
    code?: CodeModel<S, A>,
    inferredAs?: readonly ActionLabel[],
  ) {
    const running = binding.start?.(program);
    super(program, inferredAs ?? running?.labels);
    this.isInferred = inferredAs !== undefined;
    const { model } = program;
    this.binding = binding;
    this.constraints = [...program.constraints, ...program.actionConstraints];
    const constant = constantReader(model);
    this.running = running;
    this.choices = running !== undefined || this.isInferred ? new Choices(program) : undefined;
    this.code = code ?? this.running?.code ?? binding.code(constant);
    const duplicates = new Duplicates<S>();
    const tla = createTla(model.heap, (extra) => duplicates.isFault(extra));
    this.refinement = this.running?.refinement ?? binding.refinement(tla, constant);
    this.variables = model.module.variables.map((v) => v.name);
    const missing = [
      ...resultMisfits('code', this.code),
      ...resultMisfits('refinement', this.refinement),
    ];
    if (missing.length > 0) throw new BindingError(titleOf(this.binding), missing);
    this.purity = new Purity(
      titleOf(this.binding),
      this.code,
      this.hash,
      this.isInferred ? 'step' : 'next',
    );
    this.bound = new Claims(program, this.refinement.actions, binding.refinement);
    this.throwIfAny([
      ...(this.isInferred ? [] : variableMisfits(program, this.refinement.variables)),
      ...helperMisfits(program, this.refinement.helpers ?? {}),
    ]);
    this.abstractions = new Abstractions(program, this.refinement.variables, duplicates);
    this.relation = binding.relation ?? 'identical';
    const isPure = running === undefined;
    this.told = isPure ? new ToldChoices(this, binding.accept?.unmatched) : undefined;
    const hasRequired = this.relation === 'refines' && this.listsRequired;
    this.skippable = isPure && hasRequired ? new Skippable('owed') : undefined;
    this.departures = new Departures(binding.accept);
    this.graph = new SpecGraph(program, this.labelOfInstance);
    this.labelsOfType = new Map(this.actionTypes.map((type) => [type, new Set()]));
  }

  /** The types of the code's actions. A stateful system may add more during the search. */
  get actionTypes(): readonly string[] {
    return Object.keys(this.refinement.actions);
  }

  /**
   * Throws if there are misfits. The error also lists the binding's other likely mistakes.
   * @throws BindingError
   */
  private throwIfAny(misfits: readonly Misfit[]): void {
    if (misfits.length > 0)
      throw new BindingError(titleOf(this.binding), [...misfits, ...this.doubts()]);
  }

  /**
   * Returns likely mistakes in the binding's actions and helpers. They are harmless until one side
   * takes the action.
   */
  doubts(): readonly Misfit[] {
    if (this.running !== undefined) return [];
    try {
      const [state] = this.code.init();
      const actions = state === undefined ? [] : [...this.code.actions(state)];
      return [
        ...this.bound.doubts(state, actions, this.relation === 'refines'),
        ...this.helperDoubts(state, actions),
      ];
    } catch {
      // The check itself reports exceptions in the code.
      return [];
    }
  }

  private helperDoubts(state: S | undefined, actions: readonly A[]): readonly Misfit[] {
    if (state === undefined) return [];
    return Object.entries(this.refinement.helpers ?? {}).flatMap(([name, asks]) => {
      const wrong = actions
        .flatMap((action) => asks(state, action))
        .map((call) => miscalled(this.program, name, call));
      const text = wrong.find((found) => found !== undefined);
      return text === undefined
        ? []
        : [{ at: ['refinement', 'helpers', name], text: `helpers.${name}: ${text}` }];
    });
  }

  /**
   * Checks that every variable can be computed in an initial state.
   * @param isUnknownToSpec true if the specification has no such state
   * @returns a hint in parentheses if a variable's function seems to misspell a property, and
   *   otherwise an empty string
   * @throws BindingError
   */
  tryVariables(state: S, isUnknownToSpec: boolean): string {
    this.throwIfAny(this.abstractions.unreadable(state, isUnknownToSpec));
    return isUnknownToSpec ? this.abstractions.misspelled(state) : '';
  }

  /**
   * Throws if the mismatches are caused by the binding, so that they are not blamed on the code.
   * @throws BindingError
   */
  refuseClaims(
    from: Pair<S>,
    mismatches: readonly Mismatch<S, A>[],
    successors: readonly CodeSuccessor<S, A>[],
  ): void {
    const { bound, program } = this;
    // A stateful system has no table of its own that could be wrong.
    if (this.running !== undefined) return;
    this.purity.verify(from);
    const actions = [
      ...successors.map((c) => c.action),
      ...mismatches.flatMap((m) => actionOf(m) ?? []),
    ];
    this.throwIfAny([
      ...actions.flatMap((action) => bound.wrong(action, from.state)),
      ...mismatches.flatMap((m) =>
        m.kind === 'spec-only' && m.departure === undefined
          ? bound.unbound(program.instances[m.instance]?.name ?? '')
          : [],
      ),
    ]);
  }

  /** The values of the spec's variables in a state of the code. */
  abstract(s: S): readonly TlaValue[] {
    return this.abstractions.all(s);
  }

  /** Builds the pair for a state of the code. May overwrite the program's next state. */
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

  /** Writes a pair's variables into the program's next state, where constraints are evaluated. */
  project(pair: SpecState): void {
    this.program.assign(pair.values);
  }

  /** Makes a pair's spec state the program's current state. */
  load(pair: SpecState): void {
    this.project(pair);
    this.program.advance(pair.fpA, pair.fpB);
  }

  /** Returns the label of an action of the code that is taken in the state `from`. */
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
   * Returns the code's actions with this label, enabled or not. It uses a fresh model, because a
   * model that has already run may omit actions that it knows to be disabled.
   */
  actionsOf(label: number, state: S): readonly A[] {
    const code = this.running?.code ?? codeOf(this.program, this.binding);
    return [...code.actions(state)].filter(
      (action) => this.labelFor(action, state).label === label,
    );
  }

  /** Matches the choices of pure code in only a sample of the states. */
  sampleChoices(): void {
    if (this.told !== undefined) this.told.isSample = true;
  }

  /** The gaps and limits of the comparisons so far. */
  caveats(): readonly Caveat[] {
    const { told } = this;
    const sampled = 'each call was matched with its own choice only in a sample of the states';
    return [
      ...this.unchecked(),
      ...limits('weakness', told?.isSample && told.hasMatched && sampled),
      ...(this.isOneWay ? [ONE_WAY] : []),
    ];
  }

  /** The gaps in the comparisons of pure code so far. */
  unchecked(): readonly Unchecked[] {
    return [
      ...(this.told?.unchecked() ?? []),
      ...(this.skippable?.unchecked() ?? []),
      ...this.departures.unchecked(),
    ];
  }

  /** The action whose fields must match the specification's choices, if there is one. */
  callOf({ action }: CodeSuccessor<S, A>): A | undefined {
    return action;
  }

  /** A subclass that infers the steps has its own check, summary and reports. */
  ownCheck?(): object;
  inferred?(): InferredSummary;
  described?(
    from: Pair<S>,
    mismatch: Mismatch<S, A>,
    before: Pair<S> | undefined,
  ): Described | undefined;

  /** True if the check cannot detect steps that the code skips. */
  get isOneWay(): boolean {
    return this.running !== undefined && !this.listsRequired;
  }

  /** False if the relation lets the code skip steps, and the binding does not say which. */
  get listsRequired(): boolean {
    return this.relation === 'identical' || this.refinement.owed !== undefined;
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

  /** Formats an action of the code with its fields: `Vote(n1, 2)`. */
  actionText(action: A): string {
    if (this.running !== undefined) return oneLine(this.running.text(action));
    const fields = Object.entries(action).filter(([name]) => name !== 'type');
    const texts = fields.map(([, value]) => {
      const text =
        typeof value === 'object'
          ? JSON.stringify(value, (_, x) => (typeof x === 'bigint' ? String(x) : x))
          : String(value);
      return truncate(text, FIELD_LENGTH);
    });
    return callText(action.type, texts);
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

  /**
   * Appends the code's successors of a pair to `out`, and its refused actions to `refused`. May
   * overwrite the program's next state.
   * @param only the actions to try, instead of all
   */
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

/** Matches the source of a function whose parameters have no rest parameter, default or comment. */
const PLAIN_PARAMETERS = /^[^.=/)]*(\)|=>)/;
/** A bound function or a proxy shows no source. */
const HIDDEN_PARAMETERS = /\barguments\b|\[native code\]/;
const hasExactLength = new WeakMap<object, boolean>();

/**
 * True if a function of the binding cannot receive more arguments than these, such as the state.
 * Its `length` is not enough, because that is 0 for `(...args) =>`.
 */
export function takesAtMost(entry: (...args: never[]) => unknown, count: number): boolean {
  if (entry.length > count) return false;
  return getOrCompute(
    hasExactLength,
    entry,
    () => PLAIN_PARAMETERS.test(String(entry)) && !HIDDEN_PARAMETERS.test(String(entry)),
  );
}

/** Returns true if a step's parameters are an array of TLA+ values. */
function hasValues({ parameters }: SpecStep): boolean {
  return Array.isArray(parameters) && parameters.every((value) => typeof value === 'number');
}
