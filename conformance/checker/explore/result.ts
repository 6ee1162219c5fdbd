/** The result of a check, including the coverage of actions and guards. */

import type { AuditSummary } from '../audit/opinion.ts';
import type { Loc, TlaError } from '../common/errors.ts';
import type {
  ActionCoverage,
  AlternativeCoverage,
  Counted,
  Decides,
  GuardCoverage,
} from '../compile/actions/guards.ts';

/** TLC's verdicts, and `incomplete` for a limit that was reached. */
export type Verdict =
  | 'ok'
  | 'assumption'
  | 'deadlock'
  | 'safety'
  | 'liveness'
  | 'incomplete'
  | 'error';

/** A step's label. Parameter values are ids of the model's heap. */
export interface ActionLabel {
  readonly name: string;
  readonly parameters: readonly { readonly name: string; readonly value: number }[];
}

/**
 * A behaviour: values are ids of the model's heap, one for each variable, in the order of
 * `variables`.
 */
export interface Trace {
  readonly variables: readonly string[];
  readonly states: readonly {
    readonly values: readonly number[];
    readonly action: ActionLabel | undefined;
  }[];
  /**
   * For an infinite behaviour, the index of the state that follows the last one. It may be the last
   * state itself.
   */
  readonly loop?: number;
  /** The action that closes the loop, or undefined if the last state stutters. */
  readonly back?: ActionLabel | undefined;
}

/** How often an action was taken, and how many states it found. */
export interface Coverage {
  readonly name: string;
  readonly generated: number;
  readonly distinct: number;
  /** How many of the generated steps left the constraints. It is absent if none did. */
  readonly cutOff?: number;
}

/** A property that holds, although all or a part of it was never tested. */
export interface VacuityWarning {
  /**
   * - `premise`: the left side of `=>` or `~>` was never true, or the v of `[A]_v` never changed.
   * - `empty-set`: the set of a quantifier was always empty.
   * - `string`: a value is compared with a string that occurs nowhere else.
   * - `unchanged`: no action can change the variables of an invariant.
   * - `constant`: the property or one of its conjuncts is true in every possible state.
   * - `fairness`: the property follows from the fairness.
   * - `undecided`: it is not known whether a part was tested.
   */
  readonly kind:
    | 'premise'
    | 'empty-set'
    | 'string'
    | 'unchanged'
    | 'constant'
    | 'fairness'
    | 'undecided';
  readonly property: string;
  readonly message: string;
  readonly loc: Loc;
  /** Opaque ids of the untested parts, which another model may have in its `testedParts`. */
  readonly parts?: readonly string[];
  /**
   * True if another part of the property was tested, and false if none was. It is absent if the
   * property follows from the fairness or mentions no variable, because no state could test it.
   */
  readonly isPartial?: boolean;
  /** Set if the warning is a gap. Several warnings may explain the same one. */
  readonly untested?: UntestedFormula;
}

/** A property, or a conjunct of it, that a model never tests. */
export interface UntestedFormula {
  readonly property: string;
  /** The name of the property, or the path to the conjunct, as in `Safe.2`. */
  readonly name: string;
  /** The name, and what else a reader needs to find the formula. */
  readonly title: string;
}

export interface CheckResult {
  readonly verdict: Verdict;
  /** The property that is violated. */
  readonly property: string | undefined;
  /** One sentence on the outcome, for errors and limits. */
  readonly message: string | undefined;
  readonly error: TlaError | undefined;
  readonly generated: number;
  readonly distinct: number;
  /** Length of the longest shortest path from an initial state, counted in states. */
  readonly depth: number;
  /** The states still in the queue when the search ended. */
  readonly queue: number;
  readonly complete: boolean;
  readonly seconds: number;
  readonly initial: number;
  readonly actions: readonly Coverage[];
  readonly collisionProbability: number;
  /**
   * Bytes of the visited set, the frontier at its largest, the interned values, and of what went to
   * disk.
   */
  readonly memory: {
    readonly visited: number;
    readonly frontier: number;
    readonly values: number;
    readonly disk: number;
  };
  readonly trace: Trace | undefined;
  /** The coverage of the actions and their guards, if it was requested. */
  readonly coverage?: readonly ActionCoverage[];
  /** How many states each level has, from the initial ones on, if they were counted. */
  readonly levels?: readonly number[];
  /**
   * The states in the queue at the end, counted as TLC does: without the current state and a
   * violating one.
   */
  readonly waiting?: number;
  /**
   * If requested, the distribution of out-degrees: how many states led to each number of new
   * states.
   */
  readonly degrees?: ReadonlyMap<number, number>;
  /**
   * If degrees were requested and there are many states, the smallest distance between two
   * fingerprints.
   */
  readonly closest?: number;
  /** All temporal properties that the counterexample violates, where there are several. */
  readonly properties?: readonly string[];
  /** A property that the deadlocked state also violates. */
  readonly besides?: Pick<CheckResult, 'verdict' | 'property' | 'properties' | 'trace'>;
  /**
   * After an evaluation error in an invariant, TLC continues with the state's other successors.
   * This is a further error among them.
   */
  readonly otherError?:
    | { readonly error: TlaError; readonly trace: Trace | undefined; readonly isOfAction: boolean }
    | undefined;
  /**
   * The temporal properties that hold only because no fair behaviour stays within the constraints.
   */
  readonly vacuous?: readonly string[];
  /** The temporal properties that were judged only on the states that a VIEW has merged. */
  readonly merged?: readonly string[];
  /** The vacuity warnings, if they were requested and the verdict is `ok`. */
  readonly vacuity?: readonly VacuityWarning[];
  /** With `vacuity`: the ids of the parts that the search has tested. */
  readonly testedParts?: readonly string[];
  /** What the reference interpreter evaluated again. It is absent if nothing was audited. */
  readonly audit?: AuditSummary;
}

/** A result that says that nothing was explored. */
export function emptyResult(verdict: Verdict, seconds: number): CheckResult {
  return {
    verdict,
    property: undefined,
    message: undefined,
    error: undefined,
    generated: 0,
    distinct: 0,
    depth: 0,
    queue: 0,
    complete: false,
    seconds,
    initial: 0,
    actions: [],
    collisionProbability: 0,
    memory: { visited: 0, frontier: 0, values: 0, disk: 0 },
    trace: undefined,
  };
}

export interface Progress {
  readonly generated: number;
  readonly distinct: number;
  readonly depth: number;
  readonly queue: number;
  readonly seconds: number;
  /** While the initial predicate is being evaluated, the number of states that it has generated. */
  readonly initialSoFar?: number | undefined;
}

/**
 * Adds up the coverage of several models of one specification. Guards are matched by their
 * location.
 */
export function mergeCoverage(
  runs: readonly (readonly ActionCoverage[])[],
): readonly ActionCoverage[] {
  const locationKey = ({ via = [], at }: GuardCoverage | AlternativeCoverage): string =>
    [...via, at].join(' ');
  const both = (a: ActionCoverage, b: ActionCoverage): ActionCoverage => {
    const all = [...(a.alternatives ?? []), ...(b.alternatives ?? [])];
    return {
      name: a.name,
      fired: a.fired + b.fired,
      ...((a.lowerBounds ?? b.lowerBounds) && { lowerBounds: true }),
      guards: mergedBy(
        [...a.guards, ...b.guards],
        (guard) => `${locationKey(guard)} ${guard.kind}`,
        sum,
      ),
      ...(all.length === 0
        ? {}
        : {
            alternatives: mergedBy(all, locationKey, (p, q) => ({
              ...q,
              fired: p.fired + q.fired,
            })),
          }),
    };
  };
  return mergedBy(runs.flat(), ({ name }) => name, both);
}

function mergedBy<T>(
  items: readonly T[],
  keyOf: (item: T) => string,
  merge: (a: T, b: T) => T,
): readonly T[] {
  const found = new Map<string, T>();
  for (const item of items) {
    const known = found.get(keyOf(item));
    found.set(keyOf(item), known === undefined ? item : merge(known, item));
  }
  return [...found.values()];
}

/** The alternatives that never fired, in an action that did. */
export function deadAlternatives({
  fired,
  alternatives = [],
}: ActionCoverage): readonly AlternativeCoverage[] {
  return fired === 0 ? [] : alternatives.filter((one) => one.fired === 0);
}

function sum(a: GuardCoverage, b: GuardCoverage): GuardCoverage {
  const either = [a.decides, b.decides];
  const decides = DECIDES.find((d) => either.includes(d));
  return {
    ...b,
    true: a.true + b.true,
    false: a.false + b.false,
    ...(decides === undefined ? {} : { decides }),
  };
}

/** The strongest result comes first. */
const DECIDES: readonly Decides[] = ['alone', 'error', 'never'];

/** How many of the actions and guards were covered. */
export interface CoverageSummary {
  readonly actions: number;
  readonly fired: number;
  readonly guards: number;
  /** Guards that were seen both true and false. */
  readonly both: number;
  /** Guards that never prevented anything in this run. */
  readonly idle: number;
  /**
   * Whether there is at least one action, every action and alternative fired, and every guard was
   * both true and false.
   */
  readonly full: boolean;
}

/** Counts the covered actions and guards. */
export function summarizeCoverage(actions: readonly ActionCoverage[]): CoverageSummary {
  const guards = actions.flatMap((a) => a.guards);
  const fired = actions.filter((a) => a.fired > 0).length;
  const both = guards.filter((g) => g.true > 0 && g.false > 0).length;
  return {
    actions: actions.length,
    fired,
    guards: guards.length,
    both,
    idle: guards.filter((g) => g.decides === 'never').length,
    full:
      actions.length > 0 &&
      fired === actions.length &&
      both === guards.length &&
      actions.flatMap(deadAlternatives).length === 0,
  };
}

/**
 * The required coverage. `true` requires every action and both outcomes of every guard.
 * `'decisive'` also requires that each guard is the only false one somewhere (MC/DC).
 */
export type CoverageDemand = boolean | 'decisive';

/** Whether the coverage meets the demand. */
export function meetsDemand(actions: readonly ActionCoverage[], demand: CoverageDemand): boolean {
  const { full, idle } = summarizeCoverage(actions);
  return demand === false || (full && (demand === true || idle === 0));
}

/** The coverage options of a command. */
interface CoverageFlags {
  readonly coverage?: boolean;
  readonly requireCoverage?: boolean;
  readonly requireDecisive?: boolean;
}

/** The coverage that the flags require. */
export function demandOf(flags: CoverageFlags): CoverageDemand {
  return flags.requireDecisive === true ? 'decisive' : flags.requireCoverage === true;
}

/** Whether to report coverage, because it was asked for or is required. */
export function wantsCoverage(flags: CoverageFlags): boolean {
  return flags.coverage === true || demandOf(flags) !== false;
}

/**
 * The coverage to collect for these flags. `--coverage` prints a table, so it collects everything.
 * @param required what to collect if only `--require-coverage` asks for coverage
 */
export function countedFor(
  flags: CoverageFlags & { readonly report?: string },
  required: Counted = true,
): Counted {
  if (flags.coverage === true || demandOf(flags) === 'decisive') return 'decisive';
  return flags.report !== undefined || (wantsCoverage(flags) && required);
}
