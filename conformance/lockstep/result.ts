/** What the lockstep check reports, and how a divergence is put into a form that can be read. */
import type { Tagged } from '../../src/core/index.ts';
import type { ActionCoverage, ActionLabel } from '../checker/index.ts';
import { type CodeSuccessor, type Label, type Mismatch, type Sides, STUTTER } from './sides.ts';

/** One state of a path; values are ids of the model's heap. */
export interface PathStep {
  /** The step of the spec that led here; undefined for the initial state and for steps of the code alone. */
  readonly action: ActionLabel | undefined;
  /** The step as text; for a step of the code alone the action's type. */
  readonly label: string | undefined;
  readonly values: readonly number[];
}

/** Steps that the spec was to take one after another. */
export interface ClaimedSequence {
  readonly steps: readonly string[];
  /** The number, from 0, of the step that the spec cannot take; that of all steps, where it can take them all. */
  readonly at: number;
  /** Where the spec comes to with the steps before it. */
  readonly reached: readonly (readonly number[])[];
}

/** A step that the code owed after its own, and has left out. */
export interface OmittedStep {
  readonly step: string;
  /** The steps that the code has taken. */
  readonly taken: readonly string[];
  /** Where it has come to by them. */
  readonly reached: readonly number[];
}

/** Where the two sides part. */
export interface Divergence {
  /** A step that is left out makes a sequence another one: it is in `omitted`. What breaks a rule of the binding is no step of the spec: see `rule`. */
  readonly kind: 'initial' | Exclude<Mismatch<unknown, unknown>['kind'], 'left-out' | 'broken'>;
  readonly message: string;
  /** From an initial state to the state where the sides differ. */
  readonly path: readonly PathStep[];
  /** The step on which they differ. */
  readonly step: { readonly label: string; readonly action: ActionLabel | undefined } | undefined;
  /** Where the spec goes with this step, and where the code goes: values of the spec's variables. */
  readonly spec: readonly (readonly number[])[];
  readonly code: readonly (readonly number[])[];
  /** The steps of the spec that the code's step was said to be, where the relation is `refines`. */
  readonly sequence?: ClaimedSequence;
  /** What the code has left out, where that is the difference: `spec` is where it leads, and `code` the state in which it was possible. */
  readonly omitted?: OmittedStep;
  /** What the binding says of the code, where the code breaks it: the name of a property, or `strangers`. */
  readonly rule?: string;
  /** The definition of the spec in which the difference arises, where the code has it, too. */
  readonly helper?: HelperDifference;
  /** The state of the code at the end of the path, as it is. */
  readonly codeState: unknown;
  /** Where the spec's action is defined, and which action of the code is bound to it. */
  readonly source: { readonly spec: string | undefined; readonly action: string | undefined } | undefined;
}

/** Steps of the spec that were one step of the code, by their names, and how often. */
export interface Sequence {
  readonly steps: readonly string[];
  readonly count: number;
}

export interface LockstepResult {
  /** `identical` says that no difference was found; that there is none, only with `complete`. */
  readonly verdict: 'identical' | 'divergent' | 'incomplete';
  /** Was every reachable pair compared? */
  readonly complete: boolean;
  readonly states: number;
  /** Steps that both sides took, to the same state. */
  readonly transitions: number;
  /** Length of the longest path, counted in states. */
  readonly depth: number;
  /** How often each action was taken: the spec's actions, or the code's where the relation is `refines`. */
  readonly actions: ReadonlyMap<string, number>;
  /** Which steps of the spec were one step of the code, where the relation is `refines`. */
  readonly sequences?: readonly Sequence[];
  /** The relation is `refines`, and the binding says nothing of what the code owes: steps that it leaves out are no difference. */
  readonly oneWay?: true;
  readonly seconds: number;
  readonly divergence: Divergence | undefined;
  readonly message: string | undefined;
  /** The guards of the specification's actions, if they were counted. */
  readonly coverage?: readonly ActionCoverage[];
  /** How many states each level has, from the initial ones on; random walks have no levels. */
  readonly levels?: readonly number[];
}

/** How far a run has come. */
export interface LockstepProgress {
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  readonly queue: number;
  readonly seconds: number;
}

// How often each action was taken.

/** How a check ends, without what was counted. */
type Ending = Omit<LockstepResult, 'transitions' | 'actions' | 'sequences' | 'oneWay' | 'seconds'>;

/** Counts the steps of a check. */
export class Tally<S, A extends Tagged> {
  /** Steps that were steps of the spec, too. */
  steps = 0;
  /** Steps that were compared. */
  transitions = 0;
  private readonly started: number = performance.now();
  private readonly sides: Sides<S, A>;
  private readonly byLabel: Float64Array;
  private readonly byType: Map<string, number> = new Map();
  private readonly byClaim: Map<Label, number> = new Map();

  constructor(sides: Sides<S, A>) {
    this.sides = sides;
    this.byLabel = new Float64Array(sides.instanceOfLabel.length);
  }

  add(c: CodeSuccessor<S, A>): void {
    if (c.label !== STUTTER) this.steps += 1;
    if (this.sides.relation === 'refines') {
      this.byType.set(c.action.type, (this.byType.get(c.action.type) ?? 0) + 1);
      this.byClaim.set(c.claim, (this.byClaim.get(c.claim) ?? 0) + 1);
    } else if (c.label === STUTTER) this.byType.set(c.action.type, (this.byType.get(c.action.type) ?? 0) + 1);
    else this.byLabel[c.label] = (this.byLabel[c.label] ?? 0) + 1;
  }

  /** How long the check has taken. */
  seconds(): number {
    return (performance.now() - this.started) / 1000;
  }

  /** The result of a check that ends so. */
  result(ending: Ending): LockstepResult {
    return { ...ending, transitions: this.transitions, ...this.counts(), seconds: this.seconds() };
  }

  /** By the names of the spec's actions; where one step of the code is several of the spec, by those of the code's, and what they were. */
  private counts(): Pick<LockstepResult, 'actions' | 'sequences' | 'oneWay'> {
    const { sides } = this;
    if (sides.relation === 'identical') return { actions: sides.coverage(this.byLabel, this.byType) };
    const actions = new Map(sides.actionTypes.map((type) => [type, this.byType.get(type) ?? 0]));
    return { actions, sequences: this.sequences(), ...(sides.isOneWay ? { oneWay: true } : {}) };
  }

  /** The shorter ones first, then the more frequent. */
  private sequences(): readonly Sequence[] {
    const found = new Map<string, Sequence>();
    for (const [claim, count] of this.byClaim) {
      const steps = claim.steps.map((s) => s.name);
      const key = steps.join(' ');
      found.set(key, { steps, count: count + (found.get(key)?.count ?? 0) });
    }
    return [...found.values()].sort((a, b) => a.steps.length - b.steps.length || b.count - a.count);
  }
}

/** A definition that the code has as a function, with the results of both. */
export interface HelperDifference {
  readonly name: string;
  /** With the arguments that were asked for: `LastTerm(s1)`. */
  readonly call: string;
  readonly spec: number;
  readonly code: number;
  /** Where the specification defines it. */
  readonly source: string;
}
