/** Splits a temporal formula into conjuncts, looking through definitions, LET and arguments. */
import {
  type Arg,
  bodyOf,
  type Callee,
  isClosed,
  isLocal,
  type Named,
  type ParamSym,
  passedOn,
  withArguments,
  type X,
  type XOf,
} from './ir.ts';
import { levelOf } from './levels.ts';
import { lambda } from './scope.ts';

/**
 * The meanings of the names around a subformula. An argument is closed: its only free names are those of the quantifiers that have been entered.
 * These get a new symbol each time, because a helper may be used inside itself.
 */
type Place =
  | undefined
  | { readonly k: 'arguments'; readonly params: readonly ParamSym[]; readonly args: readonly Arg[]; readonly outer: Place }
  | { readonly k: 'let'; readonly x: XOf<'let'>; readonly outer: Place };

/** A conjunct, with the name of the definition that it was found in. */
export interface Conjunct extends Named {
  /** Whether the conjunct is inside a quantifier, as in `\A p \in P : Copy(p)!Spec`. */
  readonly isOfMany: boolean;
  /** Wraps a part of the conjunct in the definitions and quantifiers around it, so that it can be evaluated alone. */
  close(part: X): X;
}

/** The kind of a conjunct: it constrains the first state, every state or every step, or it is some other temporal formula. */
export type Kind = 'initial' | 'invariant' | 'steps' | 'temporal';

export function kindOf({ x, close }: Pick<Conjunct, 'x' | 'close'>): Kind {
  if (levelOf(close(x)) <= 1) return 'initial';
  const always = alwaysOf(x);
  if (always?.k === 'boxAction') return 'steps';
  return always !== undefined && levelOf(close(always)) <= 1 ? 'invariant' : 'temporal';
}

/** Returns `P` if the expression is `[]P`. */
export function alwaysOf(x: X): X | undefined {
  return x.k === 'prim' && x.op === '[]' ? x.args[0] : undefined;
}

/** Returns `[A]_v` if the conjunct is `[][A]_v`. */
export function stepsOf({ x }: Conjunct): XOf<'boxAction'> | undefined {
  const always = alwaysOf(x);
  return always?.k === 'boxAction' ? always : undefined;
}

/** Names that are less informative than the caller's name. `Spec` usually belongs to a refined specification. */
const NAMELESS: ReadonlySet<string> = new Set(['LAMBDA', 'Spec']);

/** The context of a subformula. Bound variables stay free until the quantifiers are added around the closed formula. */
interface Around {
  readonly within: Place;
  readonly quantifiers: readonly XOf<'quant'>[];
}

/** Splits a formula into its conjuncts. @param throughSets whether to split inside `\A p \in P : ...`, where P is constant */
export function conjunctsOf({ name, x }: Named, throughSets: boolean): readonly Conjunct[] {
  const visit = (part: X, { within, quantifiers }: Around, via: string): readonly Conjunct[] => {
    if (part.k === 'prim' && part.op === '/\\') return part.args.flatMap((a) => visit(a, { within, quantifiers }, via));
    const closed = close(part, within);
    // An argument is already closed, so it needs no context.
    if (part.k === 'ref' && closed !== part) return visit(closed, { within: undefined, quantifiers }, via);
    const whole: Conjunct = {
      name: via,
      x: part,
      isOfMany: quantifiers.length > 0,
      close: (y) => quantifiers.reduceRight((body, q) => ({ ...q, body }), close(y, within)),
    };
    if (levelOf(closed) <= 1) return [whole];
    if (part.k === 'let') return visit(part.body, { within: { k: 'let', x: part, outer: within }, quantifiers }, via);
    if (part.k === 'call') {
      const op = operatorAt(part.op, within);
      if (op.k !== 'op' || op.body === undefined || op.recursive || op.native !== undefined) return [whole];
      const args = part.args.map((a) => closeArg(a, within));
      const place: Place = { k: 'arguments', params: op.params, args, outer: op === part.op && op.captures ? within : undefined };
      return visit(op.body, { within: place, quantifiers }, NAMELESS.has(op.name) ? via : op.name);
    }
    if (!throughSets || part.k !== 'quant' || part.q !== 'A') return [whole];
    const bounds = part.bounds.map((b) => ({ ...b, syms: b.syms.map((sym) => ({ ...sym })), set: close(b.set, within) }));
    if (bounds.some((b) => levelOf(b.set) > 0)) return [whole];
    const place = renamed(symsOf(part), symsOf({ bounds }), within);
    const parts = visit(part.body, { within: place, quantifiers: [...quantifiers, { ...part, bounds }] }, via);
    // Keep the formula whole if all its parts are temporal.
    return parts.every((p) => kindOf(p) === 'temporal') ? [whole] : parts;
  };
  return visit(x, { within: undefined, quantifiers: [] }, name);
}

function symsOf({ bounds }: Pick<XOf<'quant'>, 'bounds'>): readonly ParamSym[] {
  return bounds.flatMap(({ syms }) => syms);
}

function renamed(params: readonly ParamSym[], fresh: readonly ParamSym[], outer: Place): Place {
  return { k: 'arguments', params, args: fresh.map((sym) => passedOn(sym, sym.loc)), outer };
}

/** Closes an expression over its context. */
function close(x: X, within: Place): X {
  if (within === undefined || isClosed(x)) return x;
  if (x.k === 'ref' && x.sym.k === 'param') {
    const arg = argumentOf(x.sym, within);
    return arg === undefined || arg.k === 'opArg' ? x : arg;
  }
  if (x.k === 'call' && (x.op.k !== 'op' || !x.op.captures))
    return { ...x, op: operatorAt(x.op, within), args: x.args.map((a) => closeArg(a, within)) };
  let body = x;
  for (let at: Place = within; at !== undefined; at = at.outer) if (at.k === 'let') body = { k: 'let', defs: at.x.defs, body, loc: x.loc };
  return withArguments(body, (sym) => argumentOf(sym, within));
}

function closeArg(a: Arg, within: Place): Arg {
  if (a.k !== 'opArg') return close(a, within);
  const { op, loc } = a;
  if (op.k !== 'op' || !op.captures) return { ...a, op: operatorAt(op, within) };
  const params = op.params.map((sym) => ({ ...sym }));
  const call: X = { k: 'call', op, args: op.params.map((sym) => passedOn(sym, loc)), loc };
  const body = close(isLocal(op) ? call : bodyOf(op), renamed(op.params, params, within));
  return { ...a, op: lambda(op.module, params, body, op.loc) };
}

/** The operator behind a parameter, or else the callee itself. */
function operatorAt(callee: Callee, within: Place): Callee {
  const arg = callee.k === 'param' ? argumentOf(callee, within) : undefined;
  return arg?.k === 'opArg' ? arg.op : callee;
}

function argumentOf(sym: ParamSym, within: Place): Arg | undefined {
  for (let at = within; at !== undefined; at = at.outer) {
    const i = at.k === 'arguments' ? at.params.indexOf(sym) : -1;
    if (at.k === 'arguments' && i >= 0) return at.args[i];
  }
  return undefined;
}
