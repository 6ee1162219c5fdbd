/**
 * Static analysis of an action: which variables decide whether it is enabled, and which conjuncts
 * may branch.
 */
import type { Expr, ExprOf, OpSym } from '../../semantics/ir.ts';
import type { Analysis } from '../analysis/analysis.ts';
import { branches, primed, readsState } from '../generator/arguments.ts';
import type { Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';

/**
 * The variables that decide whether an action is enabled, or `undefined` if that cannot be
 * determined or depends on more than variables. Assignments do not count, because
 * `msgs' = msgs \cup {m}` always succeeds.
 */
export function decisiveVariables(analysis: Analysis, x: Expr): readonly number[] | undefined {
  const reader = new Reader(analysis);
  reader.action(x);
  return reader.isKnown ? [...reader.read] : undefined;
}

/** Goes through the conjuncts and branches of an action. */
class Reader {
  readonly read: Set<number> = new Set();
  isKnown = true;
  private readonly definitions: Map<Expr, readonly number[]> = new Map();
  private readonly analysis: Analysis;

  constructor(analysis: Analysis) {
    this.analysis = analysis;
  }

  /** @returns the variables that this part of the action assigns on some path */
  action(x: Expr): readonly number[] {
    switch (x.k) {
      case 'prim':
        return this.primitive(x);
      case 'if':
        this.guard(x.cond);
        return [x.then, x.else].flatMap((y) => this.action(y));
      case 'let':
        return this.action(x.body);
      case 'quant':
        if (x.q === 'A') break;
        for (const { set } of x.bounds) this.guard(set);
        return this.action(x.body);
      case 'call': {
        const body = this.bodyOf(x);
        if (body === undefined) break;
        for (const arg of x.args) if (arg.k !== 'opArg') this.guard(arg);
        const assigned = this.definitions.get(body) ?? [...new Set(this.action(body))];
        this.definitions.set(body, assigned);
        return assigned;
      }
      default:
        break;
    }
    return this.guard(x);
  }

  /**
   * Records the variables of a condition. The analysis gives up on a primed condition, because that
   * depends on the assigned values.
   */
  private guard(x: Expr): readonly number[] {
    if (this.analysis.hasPrime(x) || this.analysis.dependsOnRun(x)) this.isKnown = false;
    for (const variable of this.analysis.variables(x)) this.read.add(variable);
    return [];
  }

  private primitive(x: ExprOf<'prim'>): readonly number[] {
    const [a, b] = x.args;
    if (x.op === '/\\') return this.inTurn(x.args.map((y) => this.action(y)));
    if (x.op === '\\/') return x.args.flatMap((y) => this.action(y));
    if (x.op === 'UNCHANGED' && a !== undefined) return this.unchanged(a);
    const target = x.op === '=' && a?.k === 'prim' && a.op === "'" ? a.args[0] : undefined;
    const isValue = b !== undefined && !this.analysis.hasPrime(b) && !this.analysis.dependsOnRun(b);
    return target?.k === 'ref' && target.sym.k === 'var' && isValue
      ? [target.sym.index]
      : this.guard(x);
  }

  /**
   * Combines conjuncts. A second assignment to a variable is really a condition, so the analysis
   * gives up.
   */
  private inTurn(parts: readonly (readonly number[])[]): readonly number[] {
    const all = new Set<number>();
    for (const part of parts) {
      if (part.some((variable) => all.has(variable))) this.isKnown = false;
      for (const variable of part) all.add(variable);
    }
    return [...all];
  }

  private unchanged(x: Expr): readonly number[] {
    if (x.k === 'tuple') return this.inTurn(x.items.map((y) => this.unchanged(y)));
    if (x.k === 'ref' && x.sym.k === 'var') return [x.sym.index];
    const body = x.k === 'call' && x.args.length === 0 ? this.bodyOf(x) : undefined;
    if (body !== undefined) return this.unchanged(body);
    this.isKnown = false;
    return [];
  }

  /** The body of the called definition, if it can be inlined. */
  private bodyOf(x: ExprOf<'call'>): Expr | undefined {
    return x.args.some((arg) => arg.k === 'opArg') ? undefined : this.analysis.inlined(x.op);
  }
}

/** Whether a conjunct may branch or assign a variable, as opposed to only testing known values. */
export function branchesOrAssigns({ analysis, layout }: Gen, x: Expr, ctx: Ctx): boolean {
  if (branches(analysis, x, ctx.env) && mayBranch(analysis, x)) return true;
  if (ctx.initial === true) return readsState(analysis, x, ctx.env);
  return ctx.assigned.size < layout.shapes.length && primed(analysis, x, ctx.env);
}

/**
 * Whether a conjunct may lead to more than one state. `seen` contains the definitions that were
 * already visited.
 */
function mayBranch(analysis: Analysis, x: Expr, seen: Set<OpSym> = new Set()): boolean {
  const into = (y: Expr): boolean => mayBranch(analysis, y, seen);
  const intoDefinition = (op: OpSym, body: Expr): boolean => {
    if (seen.has(op)) return false;
    seen.add(op);
    return into(body);
  };
  switch (x.k) {
    case 'prim':
      return (
        x.op === '\\/' ||
        (x.op === '/\\' && x.args.some(into)) ||
        (x.op === '=>' && x.args[1] !== undefined && into(x.args[1]))
      );
    case 'quant':
      return x.q === 'E' || into(x.body);
    case 'if':
      return into(x.then) || into(x.else);
    case 'case':
      return x.arms.some((a) => into(a.value)) || (x.other !== undefined && into(x.other));
    case 'let':
      return into(x.body);
    case 'call': {
      const { op } = x;
      return (
        op.k !== 'op' ||
        (op.native === undefined && op.body !== undefined && intoDefinition(op, op.body))
      );
    }
    case 'ref':
      // The argument may be a disjunction.
      return x.sym.k === 'param';
    case 'fcnApply': {
      if (x.fn.k === 'fcn') return into(x.fn.body);
      const op = x.fn.k === 'call' ? x.fn.op : undefined;
      return op?.k === 'op' && op.body?.k === 'fcn' && intoDefinition(op, op.body.body);
    }
    default:
      return false;
  }
}
