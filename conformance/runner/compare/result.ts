/** The results of the lockstep check, and the counters that produce them. */
import type { Tagged } from '../../../src/core/index.ts';
import type { ActionCoverage, AuditSummary, UntestedFormula } from '../../checker/index.ts';
import { INTERRUPTED, stopwatch } from '../../support/index.ts';
import { type Caveat, isLimit, united, whyUnproved } from '../notes/caveats.ts';
import type { Gap } from '../notes/notes.ts';
import type { UntakenChoice } from './choices.ts';
import type { Divergence, InferredSummary, PathStep } from './findings.ts';
import { type Label, STUTTER } from './labels.ts';
import type { CodeSuccessor } from './paired-states.ts';
import type { Sameness } from './reached.ts';
import type { Sides } from './sides.ts';
import type { WideSummary } from './wide.ts';

/** The names of specification steps that the code took as one step, and how often it did so. */
export interface Sequence {
  readonly steps: readonly string[];
  readonly count: number;
}

/** The long runs that have followed the search of a stateful system, each on one system. */
export interface LongRuns {
  readonly count: number;
  /** The calls of all runs. */
  readonly calls: number;
}

/** What only the check of a stateful system measures. */
export interface StatefulFigures {
  /** The variables that were compared with the code. */
  readonly compared: readonly string[];
  /** They help to read a difference. */
  readonly notes?: readonly string[];
  /** The seed of the test sequences, if they replaced the search. */
  readonly seed?: number;
  readonly longRuns?: LongRuns;
  /** What the test sequences with overlapping calls have covered. */
  readonly races?: {
    readonly states: number;
    readonly transitions: number;
    /** How often calls have overlapped. */
    readonly runs?: number;
    /** The ordered pairs of calls that conflict in these states. */
    readonly conflicts?: { readonly tried: number; readonly all: number };
  };
  /** Set if no breadth-first search has found the divergence, so that a shorter path may exist. */
  readonly isPathLonger?: true;
  /** How often the code took each of the binding's `deviations`. */
  readonly deviations: Readonly<Record<string, number>>;
}

/** The configuration's properties, in the form `invariant TypeOK`. */
export interface PropertySummary {
  readonly checked: readonly string[];
  readonly notChecked: readonly string[];
}

/** Another model closes the gap if it tests all of `parts`. */
export type UntestedParts = UntestedFormula & Pick<Gap, 'parts'>;

export interface SearchedProperties extends PropertySummary {
  /** The formulas that hold only vacuously. A wholly untested property is in neither list. */
  readonly untested?: readonly UntestedParts[];
  /** The ids of the tested parts, which close the gaps of the other models. */
  readonly testedParts?: readonly string[];
  /** The temporal properties that the model checker has confirmed. They are in neither list. */
  readonly temporal?: readonly string[];
}

/** A property that is false at the end of a path that both sides take. */
export interface Violation {
  readonly kind: 'assumption' | 'invariant' | 'property' | 'deadlock';
  readonly name: string;
  /** The location of its definition. */
  readonly source: string;
  readonly path: readonly PathStep[];
  /**
   * For a temporal property, the index of the state to which the path returns forever. Such a path
   * comes from the specification alone.
   */
  readonly loop?: number;
}

/** The reason why a check without a difference is incomplete. */
export interface Stop {
  readonly message: string;
  /** Set if some code treats this reason specially, because no code may read the message. */
  readonly cause?: 'interrupted' | 'noStep' | 'timeout' | undefined;
}

export const INTERRUPTION: Stop = { message: INTERRUPTED, cause: 'interrupted' };

/** A new caveat belongs in `caveats`, and needs no field. merge.ts has a rule for each field. */
export interface LockstepResult extends Pick<Stop, 'cause'> {
  /**
   * `identical` means that no difference was found. It shows that none exists only if `complete` is
   * true.
   */
  readonly verdict: 'identical' | 'divergent' | 'incomplete';
  /** True if every reachable pair was compared. */
  readonly complete: boolean;
  readonly states: number;
  /** The number of steps that both sides took to the same state. */
  readonly transitions: number;
  /** Length of the longest path, counted in states. */
  readonly depth: number;
  /**
   * How often each action was taken. The names are the specification's, or the code's if the
   * relation is `refines`.
   */
  readonly actions: ReadonlyMap<string, number>;
  /**
   * With the relation `refines`, the sequences of specification steps that the code took as one
   * step.
   */
  readonly sequences?: readonly Sequence[];
  readonly seconds: number;
  readonly divergence: Divergence | undefined;
  readonly message: string | undefined;
  /** The limits of the check, and its gaps, whether the binding accepts them or not. */
  readonly caveats: readonly Caveat[];
  /** Coverage of the guards of the specification's actions, if it was measured. */
  readonly coverage?: readonly ActionCoverage[];
  /**
   * The number of states at each depth, starting with the initial states. Absent for random walks.
   */
  readonly levels?: readonly number[];
  readonly live?: StatefulFigures;
  readonly inferred?: Pick<InferredSummary, 'isOneToOne'>;
  /** The specification's actions that the code never took, if `actions` may not show them. */
  readonly untakenSteps?: readonly string[];
  readonly wide?: WideSummary;
  readonly choices?: readonly UntakenChoice[];
  /**
   * Set by `conform` and `expectLockstep`, as are the following fields. `lockstep` and `walks`
   * check no properties.
   */
  readonly properties?: SearchedProperties;
  /** With a violation, the verdict is `incomplete`. */
  readonly violation?: Violation;
  /** For pure code, how far the search has tested that equal states behave alike. */
  readonly sameness?: Sameness;
  /** What the reference interpreter evaluated again. */
  readonly audit?: AuditSummary;
}

/** A result that can pass between threads. A divergence cannot, because it has the code's state. */
export type PlainResult = Omit<LockstepResult, 'divergence'>;

/** Adds caveats. A result with a reason why it is only a test is no longer complete. */
export function withCaveats<R extends PlainResult>(result: R, more: readonly Caveat[]): R {
  const caveats = united([result.caveats, more]);
  return { ...result, caveats, complete: result.complete && whyUnproved(caveats) === undefined };
}

/** The caveats that a verdict states. Only an exhaustive search needs premises. */
export function statedCaveats({ caveats, complete }: PlainResult): readonly Caveat[] {
  return caveats.filter((caveat) => complete || !isLimit(caveat) || caveat.kind !== 'premise');
}

/** Makes a result incomplete. It replaces the cause too, which must always fit the message. */
export function stopped<R extends PlainResult>(result: R, { message, cause }: Stop): R {
  return { ...result, verdict: 'incomplete', complete: false, message, cause };
}

/** The progress of a running check. */
export interface LockstepProgress {
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  readonly queue: number;
  readonly seconds: number;
  /** Says what the check does before its first state. It is shown in place of the counts. */
  readonly activity?: string;
}

/** The partial result of a check that was stopped. */
export function stoppedResult(stop: Stop, last?: LockstepProgress): LockstepResult {
  const { states = 0, transitions = 0, depth = 0, seconds = 0 } = last ?? {};
  return {
    verdict: 'incomplete',
    complete: false,
    states,
    transitions,
    depth,
    actions: new Map(),
    seconds,
    divergence: undefined,
    caveats: [],
    ...stop,
  };
}

/** A result without the fields that `Tally` adds. */
type Ending = Omit<LockstepResult, 'transitions' | 'actions' | 'sequences' | 'caveats' | 'seconds'>;

/** Counts the steps of a check. */
export class Tally<S, A extends Tagged> {
  /** The number of steps that were not stuttering steps. */
  private steps = 0;
  /** The number of steps that were compared. */
  transitions = 0;
  /** The time since the check started. */
  readonly seconds: () => number = stopwatch();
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
    const refines = this.sides.relation === 'refines' || this.sides.coverage === undefined;
    if (refines) this.byClaim.set(c.claim, (this.byClaim.get(c.claim) ?? 0) + 1);
    if (refines || c.label === STUTTER)
      this.byType.set(c.action.type, (this.byType.get(c.action.type) ?? 0) + 1);
    else this.byLabel[c.label] = (this.byLabel[c.label] ?? 0) + 1;
  }

  /** The reason why a check that has found no difference does not pass, if there is one. */
  shortfall(): Stop | undefined {
    if (this.steps === 0) return { message: 'no step was compared', cause: 'noStep' };
    const { unwritten } = this.sides;
    if (unwritten.size === 0) return undefined;
    return { message: `not written yet: ${[...unwritten].join(', ')}` };
  }

  /** Adds the counts and the elapsed time to a result. */
  result(ending: Ending): LockstepResult {
    const choices = this.sides.choices?.list() ?? [];
    return {
      ...ending,
      transitions: this.transitions,
      ...this.counts(),
      ...(choices.length === 0 ? {} : { choices }),
      caveats: this.sides.caveats(),
      seconds: this.seconds(),
    };
  }

  /**
   * Counts steps by the specification's action names. With the relation `refines`, counts by the
   * code's names and adds the sequences.
   */
  private counts(): Pick<LockstepResult, 'actions' | 'sequences' | 'inferred' | 'untakenSteps'> {
    const { sides } = this;
    if (sides.relation === 'identical' && sides.coverage !== undefined)
      return { actions: sides.coverage(this.byLabel, this.byType) };

    const sequences = this.sequences();
    const steps = new Map(sides.named.map(({ name }) => [name, 0]));
    for (const { steps: names, count } of sequences)
      for (const name of names) steps.set(name, (steps.get(name) ?? 0) + count);
    if (sides.inferred !== undefined) {
      const { taken, ...inferred } = sides.inferred();
      for (const name of taken) steps.set(name, steps.get(name) || 1);
      return { actions: steps, inferred, ...(inferred.isOneToOne ? {} : { sequences }) };
    }

    const actions = new Map(sides.actionTypes.map((type) => [type, this.byType.get(type) ?? 0]));
    const untakenSteps = [...steps].flatMap(([name, count]) => (count === 0 ? name : []));
    return {
      actions,
      sequences,
      ...(sides.traits.countsActions && { untakenSteps }),
    };
  }

  /** Returns the sequences, sorted by length and then by decreasing frequency. */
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
