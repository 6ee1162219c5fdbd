/**
 * Finds the formula that an evaluation error came from. TLC's exit code depends on it, but a search
 * does not record it.
 */
import { evaluationError, type Loc } from '../common/errors.ts';
import type { ActionInstance } from '../compile/actions/split.ts';
import { assignments } from '../compile/natives/intervals.ts';
import {
  compileProgram,
  loadValues,
  type Predicate,
  type Program,
  type Sink,
} from '../compile/program/program.ts';
import { plainLayout } from '../compile/runtime/layout.ts';
import type { Trace } from '../explore/result.ts';
import type { Model } from '../semantics/model.ts';

export interface Failure {
  /** The kind of formula that failed. `action` includes the initial predicate. */
  readonly kind: 'action' | 'constraint' | 'invariant' | 'action property';
  /** The formula's name, unless it is an action. */
  readonly name?: string;
  /** Whether the action failed before it produced any state. */
  readonly isDeadEnd?: boolean;
  /**
   * The state in which the formula failed, if the trace does not contain it. An initial state has
   * no action.
   */
  readonly state?: {
    readonly action: ActionInstance | undefined;
    readonly values: readonly number[];
  };
}

/**
 * Repeats the end of a trace that led to an evaluation error, or generates the initial states if
 * there is no trace.
 * @returns undefined if nothing fails, which means that the error was in a temporal formula, a view
 *   or a symmetry
 */
export function failureIn(model: Model, trace: Trace | undefined): Failure | undefined {
  const program = compileProgram(model, plainLayout(model.module));
  const [last, previous] = (trace?.states ?? []).map(({ values }) => values).reverse();
  return model.run.aside(() => {
    if (last === undefined) return failureWhile(program, () => program.init());
    loadValues(program, previous ?? last);
    program.assign(last);
    const inLast = failedFormula(program, previous !== undefined);
    if (inLast !== undefined)
      return previous === undefined
        ? { ...inLast, state: { action: undefined, values: last } }
        : inLast;
    loadValues(program, last);
    return failureWhile(program, () => program.next());
  });
}

/** Whether a location is a set literal that the initial predicate assigns to a variable. */
export function isInitialSet({ module, init }: Model, loc: Loc | undefined): boolean {
  return module.variables.some((v) =>
    assignments(v, init?.x, false).some(
      ({ x, isChoice }) => !isChoice && x.k === 'setEnum' && x.loc === loc,
    ),
  );
}

/** Generates states, and evaluates the model's formulas on each of them. */
function failureWhile(program: Program, generate: () => void): Failure | undefined {
  let first: Failure | undefined;
  let isDeadEnd = true;
  const sink: Sink = {
    action: -1,
    steps: false,
    offer: () => first === undefined,
    take() {
      isDeadEnd = false;
      const failure = failedFormula(program, sink.action >= 0);
      first ??= failure && {
        ...failure,
        state: { action: program.instances[sink.action], values: program.readT() },
      };
    },
  };
  program.setSink(sink);
  const hasFailed = fails(generate);
  return first ?? (hasFailed ? { kind: 'action', isDeadEnd } : undefined);
}

/** Evaluates the formulas on the program's next state, in the same order as a search. */
function failedFormula(program: Program, isStep: boolean): Failure | undefined {
  const groups: readonly (readonly [Failure['kind'], readonly Predicate[]])[] = [
    ['constraint', [...program.constraints, ...(isStep ? program.actionConstraints : [])]],
    ['invariant', [...program.invariants, ...(isStep ? [] : program.impliedInits)]],
    ['action property', isStep ? program.impliedActions : []],
  ];
  for (const [kind, formulas] of groups) {
    const failed = formulas.find(({ holds }) => fails(holds));
    if (failed !== undefined) return { kind, name: failed.name };
  }
  return undefined;
}

function fails(evaluate: () => unknown): boolean {
  try {
    evaluate();
    return false;
  } catch (error) {
    if (evaluationError(error) === undefined) throw error;
    return true;
  }
}
