/** Splits a temporal formula into conjuncts, looking through definitions, LET and arguments. */
import { type Arg, type Callee, isClosed, levelOf, type Named, type OpSym, type ParamSym, withArguments, type X, type XOf } from './ir.ts';

/** The calls and LETs around a subformula. The arguments of the calls are closed. */
type Place =
  | undefined
  | { readonly k: 'call'; readonly op: OpSym; readonly args: readonly Arg[]; readonly outer: Place }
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

/** The configuration's overrides of definitions. */
interface Given {
  readonly values: ReadonlyMap<Callee, number>;
  readonly replaced: ReadonlyMap<Callee, OpSym>;
}

/** The context of a subformula. Bound variables stay free until the quantifiers are added around the closed formula. */
interface Around {
  readonly within: Place;
  readonly quantifiers: readonly XOf<'quant'>[];
}

/** Splits a formula into its conjuncts. @param throughSets whether to split inside `\A p \in P : ...`, where P is constant */
export function conjunctsOf({ name, x }: Named, given: Given, throughSets: boolean): readonly Conjunct[] {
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
      const op = entered(part.op, within, given);
      if (op === undefined) return [whole];
      const place: Place = { k: 'call', op, args: part.args.map((a) => closeArg(a, within)), outer: op.captures ? within : undefined };
      return visit(op.body, { within: place, quantifiers }, NAMELESS.has(op.name) ? via : op.name);
    }
    if (!throughSets || part.k !== 'quant' || part.q !== 'A') return [whole];
    const bounds = part.bounds.map((b) => ({ ...b, set: close(b.set, within) }));
    if (bounds.some((b) => levelOf(b.set) > 0)) return [whole];
    const parts = visit(part.body, { within, quantifiers: [...quantifiers, { ...part, bounds }] }, via);
    // Keep the formula whole if all its parts are temporal.
    return parts.every((p) => kindOf(p) === 'temporal') ? [whole] : parts;
  };
  return visit(x, { within: undefined, quantifiers: [] }, name);
}

/** The called definition, if its body can be unfolded. */
function entered(callee: Callee, within: Place, { values, replaced }: Given): (OpSym & { readonly body: X }) | undefined {
  const arg = callee.k === 'param' ? argumentOf(callee, within) : undefined;
  const meant = arg?.k === 'opArg' ? arg.op : callee;
  const op = replaced.get(meant) ?? meant;
  if (op.k !== 'op' || op.recursive || values.has(op)) return undefined;
  const { body } = op;
  return body && { ...op, body };
}

/** Closes an expression over its context. */
function close(x: X, within: Place): X {
  if (within === undefined || isClosed(x)) return x;
  if (x.k === 'ref' && x.sym.k === 'param') {
    const arg = argumentOf(x.sym, within);
    return arg === undefined || arg.k === 'opArg' ? x : arg;
  }
  if (x.k === 'call' && x.op.k === 'param') {
    const arg = argumentOf(x.op, within);
    return arg?.k === 'opArg' ? close({ ...x, op: arg.op }, within) : x;
  }
  if (x.k === 'call' && (x.op.k !== 'op' || !x.op.captures)) return { ...x, args: x.args.map((a) => closeArg(a, within)) };
  return wrap(x, within);
}

function closeArg(a: Arg, within: Place): Arg {
  if (a.k !== 'opArg') return close(a, within);
  if (a.op.k === 'param') return argumentOf(a.op, within) ?? a;
  if (a.op.k !== 'op' || !a.op.captures || a.op.body === undefined || a.op.recursive) return a;
  return { ...a, op: { ...a.op, body: close(a.op.body, within) } };
}

function argumentOf(sym: ParamSym, within: Place): Arg | undefined {
  for (let at = within; at !== undefined; at = at.outer) {
    const i = at.k === 'call' ? at.op.params.indexOf(sym) : -1;
    if (at.k === 'call' && i >= 0) return at.args[i];
  }
  return undefined;
}

/** Wraps a subformula in its LETs, and binds its parameters to their closed arguments. */
function wrap(x: X, within: Place): X {
  let body = x;
  for (let at = within; at !== undefined; at = at.outer) if (at.k === 'let') body = { k: 'let', defs: at.x.defs, body, loc: x.loc };
  return withArguments(body, (sym) => argumentOf(sym, within));
}
