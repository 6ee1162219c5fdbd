/**
 * Names of parts of definitions: `Op(a)!2!1`, `Op!label`, `Op!(x)` (TLA+ version 2, "naming
 * subexpressions"). Each such name becomes a definition of its own, with the parameters of the
 * whole definition and those that are bound on the way to the part.
 */
import { TlaError } from '../common/errors.ts';
import type { AstExpr, PathStep } from '../syntax/ast.ts';
import { asWritten } from './chains.ts';
import {
  type Arg,
  type Binder,
  type Expr,
  type ExprOf,
  forEachChild,
  type OpSym,
  type ParamSym,
  subexpressionsOf,
} from './ir.ts';
import { arityError } from './scope.ts';

/** The label of an expression. */
interface Label {
  readonly name: string;
  /** The bound variables that the label takes as parameters. */
  readonly params: readonly ParamSym[];
}

const labels = new WeakMap<Expr, Label>();

/** Attaches a label to a copy of an expression, and returns the copy. */
export function labelled(x: Expr, name: string, params: readonly ParamSym[]): Expr {
  const own = { ...asWritten(x) };
  labels.set(own, { name, params });
  return own;
}

/** A subexpression with the context that it needs. */
interface Part {
  readonly x: Expr;
  /** LETs whose definitions the part may use, the outermost first. */
  readonly lets: readonly ExprOf<'let'>[];
  readonly params: readonly ParamSym[];
  readonly args: readonly Arg[];
  /** The label that led to it. */
  readonly via?: Label;
  /** It is an arm of a CASE, which has a guard and a value, but no value of its own. */
  readonly isArm?: true;
}

/**
 * Resolves the arguments along the path. Undefined if the name is used as an operator, which takes
 * them later.
 */
type Resolve = ((arg: AstExpr, param: ParamSym) => Arg) | undefined;

/**
 * Makes a definition of the subexpression that `steps` select, and returns it with the arguments
 * that the steps give its last parameters.
 * @throws TlaError `parse` if the steps select nothing, or `unsupported` for a built-in definition
 *   or a recursive LET definition
 */
export function selected(
  op: OpSym,
  steps: readonly PathStep[],
  name: string,
  resolve: Resolve,
): { readonly op: OpSym; readonly args: readonly Arg[] } {
  const nothing = (loc: Expr['loc']): TlaError =>
    new TlaError('parse', `${name} names no part of a definition`, loc);
  if (op.body === undefined) throw unsupportedName(name, steps[0]?.loc ?? op.loc);
  let part: Part = { x: op.body, lets: [], params: [], args: [] };
  for (const step of steps) {
    const next = step.name === ':' ? part : select(part, step, resolve);
    if (next === undefined) throw nothing(step.loc);
    part = next;
  }
  if (part.isArm) throw nothing(part.x.loc);
  const body = part.lets.reduceRight<Expr>(
    (inner, { defs, loc }) => ({ k: 'let', defs, body: inner, loc }),
    part.x,
  );
  return { op: { ...op, name, params: [...op.params, ...part.params], body }, args: part.args };
}

export function unsupportedName(name: string, loc: Expr['loc']): TlaError {
  return new TlaError(
    'unsupported',
    `The subexpression name ${name} is not supported yet`,
    loc,
    'subexpression names',
  );
}

const SIDES: ReadonlyMap<string, number> = new Map(Object.entries({ '<<': 1, '>>': 2 }));

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of selector
function select(part: Part, step: PathStep, resolve: Resolve): Part | undefined {
  const { x } = part;
  const { via: _, isArm: __, ...rest } = part;
  const inner = x.k === 'let' ? { ...rest, lets: [...part.lets, x] } : rest;
  if (step.name === '' || step.name === '@') {
    const bound = 'syms' in x ? x.syms : bindersOf(x).flatMap((b) => b.syms);
    return bound.length === 0 || !('body' in x)
      ? undefined
      : given({ ...rest, x: x.body }, '!', bound, step, resolve);
  }
  const place = /^\d+$/.test(step.name) ? Number(step.name) : SIDES.get(step.name);
  if (place !== undefined) {
    const arm = x.k === 'case' ? armsOf(x)[place - 1] : undefined;
    if (arm !== undefined) return { ...inner, x: arm, isArm: true };
    const operand = operands(asWritten(x))[place - 1];
    return operand === undefined ? undefined : { ...inner, x: operand };
  }
  const local = x.k === 'let' ? x.defs.find((d) => d.name === step.name) : undefined;
  if (local?.recursive) throw unsupportedName(step.name, step.loc);
  if (x.k === 'let' && local?.body !== undefined) {
    // A definition uses those before it.
    const lets = [...part.lets, { ...x, defs: x.defs.slice(0, x.defs.indexOf(local)) }];
    return given(
      { ...rest, lets, x: local.body },
      step.name,
      local.params.slice(local.instanceParams),
      step,
      resolve,
    );
  }
  const own = labels.get(x);
  const open = own === undefined || own === part.via;
  const found = open
    ? find(x, step.name, part.lets)
    : own.name === step.name
      ? { x, label: own, lets: part.lets }
      : undefined;
  if (found !== undefined)
    return {
      ...given(
        { ...rest, x: found.x, lets: found.lets },
        step.name,
        found.label.params,
        step,
        resolve,
      ),
      via: found.label,
    };
  if (!/^\w+$/.test(step.name)) return undefined;
  throw new TlaError('parse', `Cannot find the label \`${step.name}'`, step.loc);
}

/** The part with parameters that the step gives values to. */
function given(
  part: Part,
  name: string,
  params: readonly ParamSym[],
  { args, loc }: PathStep,
  resolve: Resolve,
): Part {
  if (resolve !== undefined && params.length !== args.length)
    throw arityError(name, params.length, args.length, loc);
  const values =
    resolve === undefined
      ? []
      : params.flatMap((param, i) => args.slice(i, i + 1).map((arg) => resolve(arg, param)));
  return { ...part, params: [...part.params, ...params], args: [...part.args, ...values] };
}

function bindersOf(x: Expr): readonly Binder[] {
  return 'bounds' in x ? x.bounds : x.k === 'setFilter' ? [x.bound] : [];
}

/** The arms of a CASE, each as its guard and its value. */
function armsOf({ arms, other, loc }: ExprOf<'case'>): readonly Expr[] {
  const last =
    other === undefined ? [] : [{ guard: { k: 'bool', value: true, loc } as const, value: other }];
  return [...arms, ...last].map(({ guard, value }) => ({
    k: 'tuple',
    items: [guard, value],
    loc: value.loc,
  }));
}

/**
 * The operands of an expression, in the order of their selectors. The operands of a binder are its
 * sets.
 */
function operands(x: Expr): readonly Expr[] {
  switch (x.k) {
    case 'call':
      return x.args.every((a) => a.k !== 'opArg') ? x.args : [];
    case 'let':
      return [x.body];
    case 'dot':
      return [x.rec, { k: 'str', value: x.field, loc: x.loc }];
    case 'except':
      // The new values cannot be selected, because they may use @.
      return [x.fn];
    case 'fairness':
      return [x.sub, x.action];
    case 'choose':
      return x.set === undefined ? [] : [x.set];
    case 'setFilter':
    case 'setMap':
    case 'fcn':
    case 'quant':
      // `x, y \in S` is one operand.
      return [...new Set(bindersOf(x).map((b) => b.set))];
    case 'case':
    case 'unboundedQuant':
      return [];
    default:
      return subexpressionsOf(x);
  }
}

/** Looks for a label, but not below another one. */
function find(
  x: Expr,
  name: string,
  lets: Part['lets'],
): { x: Expr; label: Label; lets: Part['lets'] } | undefined {
  let found: ReturnType<typeof find>;
  forEachChild(x, (child) => {
    if (found !== undefined) return;
    const inside = x.k === 'let' && child === x.body ? [...lets, x] : lets;
    const label = labels.get(child);
    if (label === undefined) found = find(child, name, inside);
    else if (label.name === name) found = { x: child, label, lets: inside };
  });
  return found;
}
