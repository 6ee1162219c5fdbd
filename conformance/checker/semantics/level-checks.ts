/**
 * SANY's level checks (Specifying Systems, 17.2), which reject ill-formed temporal formulas and
 * double primes.
 */
import type { Loc } from '../common/errors.ts';
import {
  type ConstSym,
  calledBy,
  type Expr,
  type ExprOf,
  forEachChild,
  type OpSym,
  reachedFrom,
  type VarSym,
} from './ir.ts';
import { levelOf, levelOfOperator, primes } from './levels.ts';
import { type Entry, LevelError, type Mistakes } from './scope.ts';

/** Operators whose operands must not be actions. */
const TEMPORAL: ReadonlySet<string> = new Set(['~>', '-+->']);
const LOGICAL: ReadonlySet<string> = new Set(['/\\', '\\/', '=>', '<=>']);

const LEVELS: readonly string[] = ['constants', 'states', 'steps', 'behaviours'];
const SUBSCRIPTED = {
  boxAction: '[A]_v',
  angleAction: '<<A>>_v',
  fairness: 'WF_v(A) or SF_v(A)',
} as const;

/** Checks the levels of resolved definitions and assumptions. @throws TlaError `parse` */
export function checkLevels(
  definitions: Iterable<Pick<OpSym, 'body'>>,
  assumptions: readonly { readonly body: Expr }[],
  mistakes: Mistakes | undefined,
): void {
  const check = (x: Expr): void => {
    if (x.k === 'prim') checkPrimitive(x);
    else if (x.k === 'call') checkCall(x);
    else if (x.k === 'boxAction' || x.k === 'angleAction' || x.k === 'fairness') {
      if (levelOf(x.sub) > 1) fail(`The subscript of ${SUBSCRIPTED[x.k]} has a prime`, x.loc);
      if (levelOf(x.action) === 3)
        fail(`The A of ${SUBSCRIPTED[x.k]} is a temporal formula`, x.loc);
    } else if (x.k === 'quant' && levelOf(x) === 3) {
      const bound = x.bounds.find((b) => levelOf(b.set) === 2);
      if (bound !== undefined)
        fail('The set of a quantified temporal formula has a prime', bound.set.loc);
    }
  };
  const kept = (f: () => void): void =>
    mistakes === undefined ? f() : mistakes.keeping(f, undefined);
  const visit = (x: Expr): void => {
    kept(() => check(x));
    forEachChild(x, visit);
  };
  for (const { body } of definitions) if (body !== undefined) visit(body);
  for (const { body } of assumptions) {
    visit(body);
    const level = levelOf(body);
    if (level > 0 && !asksTlc(body))
      kept(() =>
        fail(`An assumption is about constants, and this one is about ${LEVELS[level]}`, body.loc),
      );
  }
}

/** Checks that no replacement has put a prime under another one. @throws TlaError `parse` */
export function checkPrimes(definitions: readonly OpSym[]): void {
  const parts = new Set(definitions.flatMap(({ body }) => body ?? []));
  for (const x of parts) {
    forEachChild(x, (child) => parts.add(child));
    for (const op of calledBy(x)) if (op.k === 'op' && op.body !== undefined) parts.add(op.body);
    if (x.k === 'call') checkCall(x);
    else if (x.k === 'prim' && (x.op === "'" || x.op === 'UNCHANGED')) checkPrimitive(x);
  }
}

/**
 * Checks the levels of the expressions that an INSTANCE substitutes. In a module with variables,
 * each must have the level of its declaration. In a constant module, any level is allowed unless it
 * makes an assumption temporal.
 * @throws TlaError `parse`
 */
export function checkSubstitutions(
  module: string,
  declared: ReadonlyMap<ConstSym | VarSym, Entry>,
  assumptions: readonly { readonly body: Expr }[],
  loc: Loc,
): void {
  const isConstant = [...declared.keys()].every((sym) => sym.k === 'const');
  if (isConstant && assumptions.every(({ body }) => levelOf(body) < 3)) return;
  for (const [sym, entry] of declared) {
    const most = sym.k === 'var' ? 1 : isConstant ? 2 : 0;
    const level =
      entry.k === 'subst'
        ? levelOf(entry.value)
        : entry.k === 'substOp' && entry.op.k === 'op'
          ? levelOfOperator(entry.op)
          : 0;
    if (level <= most) continue;
    fail(
      `INSTANCE ${module}: the replacement for ${sym.name} must ${['be constant', 'not contain a prime', 'not be temporal'][most]}`,
      loc,
    );
  }
}

/**
 * Whether it calls an operator of module TLC, whose arguments may not affect its level, as with
 * Print.
 */
function asksTlc(x: Expr): boolean {
  return [...reachedFrom(x)].some(
    (part) => part.k === 'call' && part.op.k === 'op' && part.op.native?.startsWith('TLC'),
  );
}

function fail(message: string, loc: Loc): never {
  throw new LevelError(message, loc);
}

function checkPrimitive({ op, args, loc }: ExprOf<'prim'>): void {
  if ((op === 'ENABLED' || op === '\\cdot') && args.some((a) => levelOf(a) === 3))
    fail(`${op} is applied to a temporal formula`, loc);
  const isPrime = op === "'" || op === 'UNCHANGED';
  const action = args.find((a) => (isPrime ? levelOf(a) >= 2 : levelOf(a) === 2));
  if (action === undefined) return;
  if (op === "'") fail('This expression is primed, but it already contains a prime', loc);
  if (op === 'UNCHANGED') fail('The argument of UNCHANGED already contains a prime', loc);
  if (op === '[]' && action.k !== 'boxAction' && action.k !== 'let')
    fail('[] is applied to an action that is not of the form [A]_v', loc);
  if (op === '<>' && action.k !== 'angleAction' && action.k !== 'let')
    fail('<> is applied to an action that is not of the form <<A>>_v', loc);
  if (TEMPORAL.has(op))
    fail(`${op} takes state predicates and temporal formulas, not actions`, loc);
  if (LOGICAL.has(op) && args.some((a) => levelOf(a) === 3))
    fail(`${op} joins an action and a temporal formula`, loc);
}

function checkCall({ op, args, loc }: ExprOf<'call'>): void {
  if (op.k !== 'op') return;
  op.params.forEach((param, i) => {
    const arg = args[i];
    if (arg !== undefined && arg.k !== 'opArg' && levelOf(arg) > 1 && primes(op, param))
      fail(`${op.name} primes its argument ${i + 1}, which already contains a prime`, loc);
  });
}
