/** Levels of expressions (Specifying Systems, 17.2): 0 constant, 1 state, 2 action, 3 temporal. They are computed once all names are resolved. */
import { RecursiveMemo } from '../common/memo.ts';
import { boundBy, type Callee, forEachChild, type OpSym, type ParamSym, type X, type XOf } from './ir.ts';

/** The level of an expression is the highest of `level` and the levels of the arguments for `params`. */
interface Level {
  readonly level: number;
  /** The free parameters that count. One that occurs only under ENABLED does not. */
  readonly params: readonly ParamSym[];
}

const CONSTANT: Level = { level: 0, params: [] };
const STATE: Level = { level: 1, params: [] };
const TEMPORAL: ReadonlySet<string> = new Set(['[]', '<>', '~>', '-+->']);

const levels = new WeakMap<X, Level>();
let memo = new RecursiveMemo(compute, CONSTANT, levels);

/** The level of an expression. @param ofParameter the level of a free parameter's argument, which is otherwise constant */
export function levelOf(x: X, ofParameter?: (sym: ParamSym) => number): number {
  // A stack overflow leaves a computation open.
  if (!memo.isIdle) memo = new RecursiveMemo(compute, CONSTANT, levels);
  const { level, params } = memo.of(x);
  return ofParameter === undefined ? level : params.reduce((most, sym) => Math.max(most, ofParameter(sym)), level);
}

/** The level of a definition's body (0 for operators of the standard modules). */
export function levelOfOperator(op: OpSym): number {
  return op.body === undefined ? 0 : levelOf(op.body);
}

function join(a: Level, b: Level): Level {
  const more = b.params.filter((sym) => !a.params.includes(sym));
  return b.level <= a.level && more.length === 0 ? a : { level: Math.max(a.level, b.level), params: [...a.params, ...more] };
}

function without(of: Level, bound: readonly Callee[]): Level {
  return bound.length === 0 || of.params.length === 0 ? of : { ...of, params: of.params.filter((sym) => !bound.includes(sym)) };
}

function compute(x: X): Level {
  if (x.k === 'ref') return x.sym.k === 'var' ? STATE : x.sym.k === 'param' ? { level: 0, params: [x.sym] } : CONSTANT;
  // A LET definition counts only where it is used.
  if (x.k === 'let') return memo.of(x.body);
  if (x.k === 'call') return ofCall(x);
  // ENABLED A is a state predicate, whatever A is.
  if (x.k === 'prim' && x.op === 'ENABLED') return STATE;
  let parts = CONSTANT;
  forEachChild(x, (part) => {
    parts = join(parts, memo.of(part));
  });
  return join(without(parts, boundBy(x)), { level: leastLevel(x, parts), params: [] });
}

function ofCall({ op, args }: XOf<'call'>): Level {
  const own = ofOperator(op);
  // Every argument counts if the body is unknown, built in, or still open because it is recursive.
  const body = op.k === 'op' && op.body !== undefined && op.native === undefined && !op.recursive ? levels.get(op.body) : undefined;
  const counted = args.filter((_, i) => body === undefined || (op.k === 'op' && body.params.some((sym) => sym === op.params[i])));
  return counted.reduce((sum, arg) => join(sum, arg.k === 'opArg' ? ofOperator(arg.op) : memo.of(arg)), own);
}

function ofOperator(op: Callee): Level {
  if (op.k === 'param') return { level: 0, params: [op] };
  return op.k === 'const' || op.body === undefined ? CONSTANT : without(memo.of(op.body), op.params);
}

function leastLevel(x: X, parts: Level): number {
  if (x.k === 'boxAction' || x.k === 'angleAction') return 2;
  if (x.k === 'fairness' || (x.k === 'unboundedQuant' && (x.q === 'AA' || x.q === 'EE'))) return 3;
  if (x.k !== 'prim') return 0;
  // An instance may substitute a constant for a variable. A parameter, however, may stand for a variable.
  if (x.op === "'" || x.op === 'UNCHANGED') return parts.level === 0 && parts.params.length === 0 ? 0 : 2;
  return TEMPORAL.has(x.op) ? 3 : 0;
}
