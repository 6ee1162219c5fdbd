/**
 * Speeds up an audit of all states, in which most formulas meet the same values of their own
 * variables many times.
 */
import type { Expr, VarSym } from '../semantics/ir.ts';
import { Interpreter } from './interpreter.ts';
import { assign, type Env, type State, type Step, valueIn } from './names.ts';
import type { Value } from './values.ts';

/** All answers are dropped when their tree has this many nodes. */
const MAX_NODES = 200_000;

/**
 * A tree of answers. A path consists of a formula and the values of its variables, which are
 * compared by identity.
 */
interface Answers {
  answer?: boolean;
  below?: Map<Expr | Value | undefined, Answers>;
}

/** The variables that a formula may read in the current state and in the next. */
interface Reads {
  readonly now: readonly VarSym[];
  readonly next: readonly VarSym[];
}

const isStep = (x: Expr): boolean =>
  x.k === 'boxAction' ||
  x.k === 'angleAction' ||
  (x.k === 'prim' && (x.op === "'" || x.op === 'UNCHANGED'));
const isSearch = (x: Expr): boolean => x.k === 'prim' && (x.op === 'ENABLED' || x.op === '\\cdot');

function only(variables: readonly VarSym[], state: State): State {
  return variables.reduce((kept: State, variable) => {
    const value = valueIn(state, variable);
    return value === undefined ? kept : assign(kept, variable, value);
  }, undefined);
}

/**
 * Remembers the truth of formulas that have no local names. A formula is evaluated with only the
 * variables that lead to its answer, so an overlooked variable causes an error instead of a stale
 * answer.
 */
export class MemoizingInterpreter extends Interpreter {
  private readonly reads: Map<Expr, Reads | undefined> = new Map();
  private answers: Answers = {};
  private nodes = 0;

  override holds(x: Expr, env: Env, step: Step): boolean {
    const reads = env === undefined ? this.readsOf(x) : undefined;
    if (reads === undefined) return super.holds(x, env, step);
    if (this.nodes > MAX_NODES) {
      this.answers = {};
      this.nodes = 0;
    }
    let at = this.child(this.answers, x);
    for (const variable of reads.now) at = this.child(at, valueIn(step.now, variable));
    for (const variable of reads.next) at = this.child(at, valueIn(step.next, variable));
    at.answer ??= super.holds(x, env, {
      now: only(reads.now, step.now),
      next: only(reads.next, step.next),
    });
    return at.answer;
  }

  private child(parent: Answers, key: Expr | Value | undefined): Answers {
    parent.below ??= new Map();
    let child = parent.below.get(key);
    if (child === undefined) {
      child = {};
      parent.below.set(key, child);
      this.nodes += 1;
    }
    return child;
  }

  /**
   * Returns undefined for a formula that searches for states, because a search needs all variables.
   */
  private readsOf(x: Expr): Reads | undefined {
    if (!this.reads.has(x)) {
      const parts = [...this.names.reachableExpressions(x)];
      const symbols = new Set(parts.map((part) => part.k === 'ref' && part.sym));
      const now = this.variables.filter((variable) => symbols.has(variable));
      this.reads.set(
        x,
        parts.some(isSearch) ? undefined : { now, next: parts.some(isStep) ? now : [] },
      );
    }
    return this.reads.get(x);
  }
}
