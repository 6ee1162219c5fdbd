/**
 * The reference interpreter, which gives a second opinion on the compiler. It finds states as TLC
 * does: it reads conjuncts from left to right, and the first `x' = e` or `x' \in S` assigns `x`.
 * Each disjunct and each witness of `\E` is a separate way to go on.
 */
import { nth } from '../common/cast.ts';
import type { Expr, ExprOf, VarSym } from '../semantics/ir.ts';
import { Evaluator, UNASSIGNED } from './expressions.ts';
import {
  assign,
  bindLet,
  type Configuration,
  type Env,
  inOwnTerms,
  type State,
  type Step,
  type Term,
  valueIn,
} from './names.ts';
import { subsets } from './sets.ts';
import { asSet, attempt, fail, giveUp, NoValue, type Universe, type Value } from './values.ts';

/** Goes on with the variables that are assigned so far. @returns true to end the search */
type Continue = (built: State) => boolean;

/** The search for a state with `size` variables: an initial one, or a successor of `from`. */
interface Goal {
  readonly from: State | 'start';
  readonly size: number;
  /** Whether an argument may assign further variables. */
  readonly isOpen?: true;
}

const stepOf = ({ from }: Goal, built: State): Step =>
  from === 'start' ? { now: built, next: undefined } : { now: from, next: built };
const unchanged = (x: Expr): Expr => ({ k: 'prim', op: 'UNCHANGED', args: [x], loc: x.loc });

export class Interpreter extends Evaluator {
  readonly variables: readonly VarSym[];

  constructor(u: Universe, config: Configuration, variables: readonly VarSym[]) {
    super(u, config);
    this.variables = variables;
  }

  stateOf(values: readonly Value[]): State {
    return this.variables.reduce(
      (state: State, variable, i) => assign(state, variable, nth(values, i)),
      undefined,
    );
  }

  valuesOf(state: State): readonly Value[] {
    return this.variables.map(
      (variable) => valueIn(state, variable) ?? fail(`${variable.name} gets no value`),
    );
  }

  /**
   * Calls `found` with each initial state or successor, until it returns true.
   * @returns whether it did
   */
  someState(formula: Expr, from: Goal['from'], found: Continue): boolean {
    return this.solve(formula, undefined, { from, size: this.variables.length }, undefined, found);
  }

  protected search(x: ExprOf<'prim'>, env: Env, step: Step): boolean {
    const goal = { from: step.now, size: this.variables.length };
    if (x.op === '\\cdot') {
      const fits = (last: State): boolean =>
        last === undefined ||
        (this.u.equal(last.value, valueIn(step.next, last.variable) ?? giveUp('\\cdot')) &&
          fits(last.rest));
      return this.compose(x, env, goal, fits);
    }
    const { own } = x;
    if (own === undefined) return this.solve(nth(x.args, 0), env, goal, undefined, () => true);
    // The variables of an instance have next values of their own, whatever is substituted for them.
    const from = own.variables.reduce(
      (state, variable, i) => assign(state, variable, this.value(nth(own.values, i), env, step)),
      step.now,
    );
    const term = inOwnTerms(this.names, own, env);
    return this.solve(
      term.x,
      term.env,
      { from, size: own.variables.length, isOpen: true },
      undefined,
      () => true,
    );
  }

  private compose({ args }: ExprOf<'prim'>, env: Env, goal: Goal, then: Continue): boolean {
    return this.solve(nth(args, 0), env, goal, undefined, (middle) =>
      middle?.size === goal.size
        ? this.solve(nth(args, 1), env, { ...goal, from: middle }, undefined, then)
        : giveUp('\\cdot'),
    );
  }

  private solve(x: Expr, env: Env, goal: Goal, built: State, then: Continue): boolean {
    this.u.spend();
    const step = stepOf(goal, built);
    const go = (part: Expr, inner: Env): boolean => this.solve(part, inner, goal, built, then);
    switch (x.k) {
      case 'prim':
        return (
          this.solvePrimitive(x, env, goal, built, then) ??
          (this.holds(x, env, step) && then(built))
        );
      case 'if':
      case 'case':
        return go(this.branch(x, env, step), env);
      case 'let':
        return go(x.body, bindLet(x, env));
      case 'quant':
        if (x.q === 'E')
          return this.someBinding(x.bounds, env, step, (inner) => go(x.body, inner), x.body);
        return this.solveAll(this.instances(x, env, step), 0, goal, built, then);
      case 'boxAction':
        return go(x.action, env) || go(unchanged(x.sub), env);
      case 'angleAction':
        return this.solve(
          x.action,
          env,
          goal,
          built,
          (next) => !this.isUnchanged(x.sub, env, stepOf(goal, next)) && then(next),
        );
      default: {
        const inner =
          x.k === 'fcnApply' ? this.application(x, env, step) : this.names.unfold(x, env);
        return inner === undefined
          ? this.holds(x, env, step) && then(built)
          : go(inner.x, inner.env);
      }
    }
  }

  /** Once all variables are assigned, the remaining conjuncts are only tested. */
  private solveAll(
    terms: readonly Term[],
    i: number,
    goal: Goal,
    built: State,
    then: Continue,
  ): boolean {
    const term = terms[i];
    if (term === undefined) return then(built);
    const rest: Continue = (next) => this.solveAll(terms, i + 1, goal, next, then);
    if (built?.size === goal.size && !goal.isOpen)
      return this.holds(term.x, term.env, stepOf(goal, built)) && rest(built);
    return this.solve(term.x, term.env, goal, built, rest);
  }

  /** @returns undefined if the formula neither assigns nor branches */
  private solvePrimitive(
    x: ExprOf<'prim'>,
    env: Env,
    goal: Goal,
    built: State,
    then: Continue,
  ): boolean | undefined {
    const { u } = this;
    const step = stepOf(goal, built);
    const a = x.args[0] ?? x;
    const b = x.args[1] ?? x;
    const all = (terms: readonly Term[]): boolean => this.solveAll(terms, 0, goal, built, then);
    switch (x.op) {
      case '/\\':
        return all(x.args.map((arg) => ({ x: arg, env })));
      case '\\/':
        return x.args.some((arg) => this.solve(arg, env, goal, built, then));
      case '=>':
        return this.holds(a, env, step) ? this.solve(b, env, goal, built, then) : then(built);
      case '\\cdot':
        return built === undefined ? this.compose(x, env, goal, then) : giveUp('\\cdot');
      case 'UNCHANGED': {
        const { x: kept, env: inner } = this.names.behind(a, env);
        if (kept.k === 'tuple')
          return all(kept.items.map((item) => ({ x: unchanged(item), env: inner })));
        const variable = this.unassigned(kept, inner, true, built);
        return variable && then(assign(built, variable, this.value(kept, inner, step)));
      }
      case '=':
      case '\\in':
      case '\\subseteq': {
        const variable = this.unassigned(a, env, goal.from === 'start', built);
        if (variable === undefined) return undefined;
        const right = this.value(b, env, step);
        for (const value of x.op === '='
          ? [right]
          : u.elements(x.op === '\\in' ? right : subsets(u, () => asSet(right))))
          if (then(assign(built, variable, value))) return true;
        return false;
      }
      default:
        return undefined;
    }
  }

  /**
   * The variable that `x` names in the state being built, unless it has a value.
   * @param isBuilt whether `x` refers to that state without a prime
   */
  private unassigned(x: Expr, env: Env, isBuilt: boolean, built: State): VarSym | undefined {
    const { x: inner, env: scope } = this.names.behind(x, env);
    if (inner.k === 'prim' && inner.op === "'" && !isBuilt)
      return this.unassigned(nth(inner.args, 0), scope, true, built);
    return isBuilt &&
      inner.k === 'ref' &&
      inner.sym.k === 'var' &&
      valueIn(built, inner.sym) === undefined
      ? inner.sym
      : undefined;
  }

  /** TLC looks into the body of a function that is applied as a conjunct. */
  private application(x: ExprOf<'fcnApply'>, env: Env, step: Step): Term | undefined {
    const f = this.names.behind(x.fn, env);
    if (f.x.k !== 'fcn') return undefined;
    // The whole function may be computed, unless its body assigns variables.
    const whole = this.u.isEager && attempt(() => this.value(x.fn, env, step));
    if (whole instanceof NoValue && !whole.message.endsWith(UNASSIGNED)) throw whole;
    const key = this.value(x.arg, env, step);
    const { domain, envOf } = this.signature(f.x, f.env, step);
    return this.u.has(domain, key) ? { x: f.x.body, env: envOf(key) } : undefined;
  }
}
