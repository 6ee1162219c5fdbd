/**
 * Levels of expressions (Specifying Systems, 17.2): 0 constant, 1 state, 2 action, 3 temporal. They
 * are computed once all names are resolved.
 */
import { nth } from '../common/cast.ts';
import { RecursiveMemo } from '../common/memo.ts';
import {
  boundBy,
  type Callee,
  type Expr,
  type ExprOf,
  forEachChild,
  type OpSym,
  type ParamSym,
} from './ir.ts';

/**
 * The level of an expression is the highest of `level` and the levels of the arguments for
 * `params`.
 */
interface Level {
  readonly level: number;
  /** The free parameters that count. One that occurs only under ENABLED does not. */
  readonly params: readonly ParamSym[];
  /** The free parameters that it primes. */
  readonly primed: readonly ParamSym[];
}

const CONSTANT: Level = { level: 0, params: [], primed: [] };
const STATE: Level = { ...CONSTANT, level: 1 };
const LEAST_LEVELS: ReadonlyMap<string, number> = new Map([
  ...['boxAction', 'angleAction'].map((op) => [op, 2] as const),
  ...['[]', '<>', '~>', '-+->', 'fairness', 'AA', 'EE'].map((op) => [op, 3] as const),
]);

const levels = new WeakMap<Expr, Level>();
let memo = new RecursiveMemo(compute, CONSTANT, levels);

/**
 * The level of an expression.
 * @param ofParameter the level of a free parameter's argument, which is otherwise constant
 */
export function levelOf(x: Expr, ofParameter?: (sym: ParamSym) => number): number {
  const { level, params } = whole(x);
  return ofParameter === undefined
    ? level
    : params.reduce((most, sym) => Math.max(most, ofParameter(sym)), level);
}

/** The level of a definition's body (0 for operators of the standard modules). */
export function levelOfOperator(op: OpSym): number {
  return op.body === undefined ? 0 : levelOf(op.body);
}

/** Whether a definition primes its parameter, so that the argument must not be an action. */
export function primes(op: OpSym, param: ParamSym): boolean {
  return op.body !== undefined && whole(op.body).primed.includes(param);
}

function whole(x: Expr): Level {
  // A stack overflow leaves a computation open.
  if (!memo.isIdle) memo = new RecursiveMemo(compute, CONSTANT, levels);
  return memo.of(x);
}

function join(a: Level, b: Level): Level {
  if (a === CONSTANT || b === CONSTANT) return a === CONSTANT ? b : a;
  const union = (one: Level['params'], other: Level['params']): Level['params'] =>
    other.length === 0 ? one : [...new Set([...one, ...other])];
  return {
    level: Math.max(a.level, b.level),
    params: union(a.params, b.params),
    primed: union(a.primed, b.primed),
  };
}

function without(of: Level, bound: readonly Callee[]): Level {
  const free = (syms: Level['params']): Level['params'] =>
    syms.filter((sym) => !bound.includes(sym));
  return bound.length === 0 || of === CONSTANT
    ? of
    : { level: of.level, params: free(of.params), primed: free(of.primed) };
}

function compute(x: Expr): Level {
  if (x.k === 'ref') return x.sym.k === 'var' ? STATE : ofOperator(x.sym);
  // A LET definition counts only where it is used.
  if (x.k === 'let') return memo.of(x.body);
  if (x.k === 'call') return ofCall(x);
  let parts = CONSTANT;
  forEachChild(x, (part) => {
    parts = join(parts, memo.of(part));
  });
  const op = x.k === 'prim' ? x.op : x.k === 'unboundedQuant' ? x.q : x.k;
  // ENABLED A is a state predicate, whatever A is.
  if (op === 'ENABLED') return { ...STATE, primed: parts.primed };
  // An instance may substitute a constant for a variable. A parameter, however, may stand for a
  // variable.
  if ((op === "'" || op === 'UNCHANGED') && (parts.level > 0 || parts.params.length > 0))
    return join(parts, { level: 2, params: [], primed: parts.params });
  const level = LEAST_LEVELS.get(op);
  return join(without(parts, boundBy(x)), level === undefined ? CONSTANT : { ...CONSTANT, level });
}

function ofCall({ op, args }: ExprOf<'call'>): Level {
  const own = ofOperator(op);
  // Every argument counts if the body is unknown, built in, or still open because it is recursive.
  const body =
    op.k === 'op' && op.body !== undefined && op.native === undefined
      ? levels.get(op.body)
      : undefined;
  return args.reduce((sum, arg, i) => {
    const given = arg.k === 'opArg' ? ofOperator(arg.op) : memo.of(arg);
    if (body === undefined || op.k !== 'op' || op.recursive) return join(sum, given);
    const param = nth(op.params, i);
    const counted = body.params.includes(param) ? given : { ...CONSTANT, primed: given.primed };
    return join(
      join(sum, counted),
      body.primed.includes(param) ? { ...CONSTANT, primed: given.params } : CONSTANT,
    );
  }, own);
}

function ofOperator(op: Callee): Level {
  if (op.k === 'param') return { ...CONSTANT, params: [op] };
  return op.k === 'const' || op.body === undefined
    ? CONSTANT
    : without(memo.of(op.body), op.params);
}
