/** Explains a violation by finding the false subformula and the values of its bound variables. */

import { nth } from '../common/cast.ts';
import { type Loc, orUndefined, TlaError } from '../common/errors.ts';
import { prefixOf, writtenText } from '../common/source-text.ts';
import { Analysis } from '../compile/analysis/analysis.ts';
import type { Budget } from '../compile/generator/gen.ts';
import { setOf } from '../compile/natives/support.ts';
import { compileProgram, loadValues } from '../compile/program/program.ts';
import { plainLayout } from '../compile/runtime/layout.ts';
import {
  type Arg,
  type Binder,
  bodyOf,
  type ConstSym,
  definition,
  type Expr,
  type ExprOf,
  type OpSym,
  type ParamSym,
} from '../semantics/ir.ts';
import { actionProperties, type Model, type Named, onlyDefinitions } from '../semantics/model.ts';
import { asExpression } from '../semantics/unfolding.ts';
import { FALSE, type Heap, type Id, K_FN, K_LONG, K_REC, K_SEQ, K_SET } from '../values/heap.ts';
import { selectorText } from '../values/paths.ts';
import type { CheckResult } from './result.ts';

/** A part of a violated formula. */
export interface Reason {
  /** The formula's source text, on one line. */
  readonly formula: string;
  readonly loc: Loc;
  /**
   * The value of the part. It can be true, as `A(p)` is when `~(\E p \in P : A(p))` is violated.
   */
  readonly value: boolean;
  /** The values of the bound variables around the part, as TLA+ text. */
  readonly names: readonly { readonly name: string; readonly value: string }[];
}

/** A violation from any engine, with the values of the variables along its trace. */
interface Violation extends Pick<CheckResult, 'verdict' | 'property' | 'error'> {
  readonly states: readonly (readonly number[])[];
}

/**
 * The parts of a violated invariant, property or assumption that make it false, from the outermost
 * definition to the innermost formula. The list is empty if they are unknown, as for a liveness
 * violation.
 */
export function reasonsOf(
  model: Model,
  { verdict, property, error, states: path }: Violation,
): readonly Reason[] {
  if (error !== undefined || (verdict !== 'safety' && verdict !== 'assumption')) return [];
  const [last, before = last] = [...path].reverse();
  // Initial-state properties apply only to a trace of one state.
  const states = [
    ...model.invariants,
    ...(path.length === 1 ? model.impliedInits : []),
    ...model.assumes,
  ];
  const named = (formulas: readonly Named[]): readonly Named[] =>
    formulas.filter(({ name }) => name === property);
  model.run.level = path.length;
  model.run.behaviour = () => path;
  try {
    const ofState = new Explainer(model, last, last);
    const ofStep = new Explainer(model, before, last);
    // A name may have several formulas; those that are true have no reasons.
    for (const { x } of named(states)) if (ofState.valueOf(x) === FALSE) return ofState.parts(x);
    for (const { x } of named(actionProperties(model)))
      if (ofStep.valueOf(x) === FALSE) return ofStep.parts(x);
  } catch (error) {
    // A subformula may fail or overflow the stack when it is evaluated alone. The violation is then
    // reported without a reason.
    if (!(error instanceof TlaError) && !(error instanceof RangeError)) throw error;
  }
  return [];
}

/** The scope of a part. */
export interface Place {
  /** Makes a closed formula of a part. */
  readonly around: (part: Expr) => Expr;
  /** The bound names, innermost last. */
  readonly names: readonly ParamSym[];
  /** The meaning of every name that `around` binds. */
  readonly meanings: ReadonlyMap<ParamSym, Meaning>;
}

/**
 * The argument of a parameter, or the witness of a quantifier with its set. `place` is the scope of
 * the argument or the set.
 */
type Meaning = { readonly place: Place } & (
  | { readonly arg: Arg }
  | { readonly witness: Id; readonly set: Expr }
);

export const TOP: Place = { around: (part) => part, names: [], meanings: new Map() };

/** The scope of the body of a LET. */
export function inLet(x: ExprOf<'let'>, place: Place): Place {
  return { ...place, around: (part) => place.around({ ...x, body: part }) };
}

/** The scope of the body of a definition that `x` calls. */
export function inCall(x: ExprOf<'call'>, op: OpSym, place: Place): Place {
  return {
    around: (part) => place.around({ ...x, op: { ...op, body: part } }),
    names: op.params.filter(({ arity }) => arity === 0),
    meanings: new Map([
      ...place.meanings,
      ...op.params.map((sym, i): [ParamSym, Meaning] => [sym, { arg: nth(x.args, i), place }]),
    ]),
  };
}

/** A subformula whose value causes the violation. */
export interface Culprit {
  readonly x: Expr;
  readonly value: boolean;
  readonly place: Place;
}

/** No name of a specification has this character. */
const ASKED = '$asked';
/** Longer formulas are truncated. */
const MAX_TEXT = 160;
/**
 * The explanation ends at a part this deep, because each level evaluates everything below it again.
 */
const MAX_DEPTH = 64;

export class Explainer {
  readonly analysis: Analysis;
  private readonly model: Model;
  private readonly budget: Budget | undefined;
  private readonly now: readonly number[] | undefined;
  private readonly next: readonly number[] | undefined;
  /** The witnesses of the quantifiers. */
  private readonly constants: Map<ConstSym, number> = new Map();

  /**
   * @param now the values of the variables,
   * @param next those of the next state; none for constant formulas
   */
  constructor(
    model: Model,
    now: readonly number[] | undefined,
    next: readonly number[] | undefined,
    budget?: Budget,
  ) {
    this.model = onlyDefinitions(model);
    this.now = now;
    this.next = next;
    this.budget = budget;
    this.analysis = new Analysis(model);
  }

  /** The value of a closed formula. @throws TlaError */
  valueOf(x: Expr): number {
    const op = operator(ASKED, [], x, false);
    const { module, values } = this.model;
    const lookup = (name: string): ReturnType<typeof module.lookup> =>
      name === ASKED ? op : module.lookup(name);
    const model = {
      ...this.model,
      module: { ...module, lookup },
      values: new Map([...values, ...this.constants]),
    };
    const program = compileProgram(model, plainLayout(module), {
      calls: { actions: [], values: [ASKED], next: [] },
      budget: this.budget,
    });
    if (this.now !== undefined) loadValues(program, this.now);
    if (this.next !== undefined) program.assign(this.next);
    return program.value(ASKED);
  }

  /** The subformulas that make a formula false. */
  parts(x: Expr): readonly Reason[] {
    const all = [...this.culprits(x)];
    // The reasons are the definitions on the way and the innermost part. A call at the location of
    // its body only supplies arguments.
    const isReason = (at: Culprit, inner: Culprit | undefined): boolean =>
      inner === undefined || (at.x.k === 'call' && at.x !== x && at.x.loc !== inner.x.loc);
    return all.filter((at, i) => isReason(at, all[i + 1])).map((culprit) => this.reason(culprit));
  }

  /** A false formula, then the part that decides its value, and so on inwards. */
  *culprits(x: Expr): Generator<Culprit> {
    let at: Culprit | undefined = { x, value: false, place: TOP };
    for (let depth = 0; at !== undefined; depth++) {
      yield at;
      at = depth < MAX_DEPTH ? this.within(at) : undefined;
    }
  }

  /** The definition that a call runs, unless it is built in. */
  definitionOf({ op }: ExprOf<'call'>): OpSym | undefined {
    return op.k === 'op' && op.native === undefined && op.body !== undefined ? op : undefined;
  }

  /** The part of a formula that decides its value alone; undefined where there is none. */
  private within({ x, value, place }: Culprit): Culprit | undefined {
    switch (x.k) {
      case 'prim':
        return this.withinPrimitive(x, value, place);
      case 'quant':
        // Only a false `\A` or a true `\E` has a witness.
        return (x.q === 'A') === value ? undefined : this.witness(x, value, place);
      case 'let':
        return { x: x.body, value, place: inLet(x, place) };
      case 'if':
        return this.first([x.cond], true, place) === undefined
          ? { x: x.else, value, place }
          : { x: x.then, value, place };
      case 'boxAction':
        return { x: x.action, value, place };
      case 'call': {
        const op = this.definitionOf(x);
        return op === undefined || op.recursive
          ? undefined
          : { x: bodyOf(op), value, place: inCall(x, op, place) };
      }
      default:
        return undefined;
    }
  }

  private withinPrimitive(
    { op, args }: ExprOf<'prim'>,
    value: boolean,
    place: Place,
  ): Culprit | undefined {
    const [left, right] = args;
    if (op === '/\\') return value ? undefined : this.first(args, false, place);
    if (op === '\\/') return value ? this.first(args, true, place) : undefined;
    if (op === '~' && left !== undefined) return { x: left, value: !value, place };
    if (op !== '=>' || value || right === undefined) return undefined;
    // If the conclusion cannot be split, show the whole implication.
    const inner: Culprit = { x: right, value, place };
    return right.k === 'call' || this.within(inner) !== undefined ? inner : undefined;
  }

  /** The first formula that evaluates to `value`. */
  private first(formulas: readonly Expr[], value: boolean, place: Place): Culprit | undefined {
    const { loc } = nth(formulas, 0);
    const position = (i: number): Expr => ({ k: 'num', value: BigInt(i), loc });
    // One expression asks for all of them, because each question is compiled with everything around
    // it.
    const arms = formulas.map((f, i) => ({ guard: value ? f : negated(f), value: position(i) }));
    const x =
      formulas[
        this.model.heap.intVal(
          this.valueOf(place.around({ k: 'case', arms, other: position(formulas.length), loc })),
        )
      ];
    return x && { x, value, place };
  }

  /** The body of a quantifier, for the first values that decide it. */
  private witness(x: ExprOf<'quant'>, value: boolean, place: Place): Culprit {
    const not = (body: Expr): Expr => (value ? body : negated(body));
    let at = place;
    const bounds = x.bounds.flatMap((bound) =>
      bound.tuple ? [bound] : bound.syms.map((sym): Binder => ({ ...bound, syms: [sym] })),
    );
    for (const [i, { syms, tuple, set }] of bounds.entries()) {
      const rest = bounds.slice(i + 1);
      const body: Expr =
        rest.length === 0
          ? not(x.body)
          : { k: 'quant', q: 'E', bounds: rest, body: not(x.body), loc: x.loc };
      const found = this.valueOf(at.around({ k: 'choose', syms, tuple, set, body, loc: x.loc }));
      at = syms.reduce(
        (outer, sym, n) =>
          this.bound(outer, sym, tuple ? this.model.heap.fnValue(found, n) : found, set),
        at,
      );
    }
    return { x: x.body, value, place: at };
  }

  private bound(place: Place, sym: ParamSym, value: number, set: Expr): Place {
    const { around, names } = place;
    const { loc } = set;
    const constant = this.constant(sym.name, value, loc);
    const entered = (part: Expr): Expr => ({
      k: 'call',
      op: operator(sym.name, [sym], part, true),
      args: [constant],
      loc,
    });
    const meanings = new Map(place.meanings).set(sym, { witness: value, set, place });
    return { around: (part) => around(entered(part)), names: [...names, sym], meanings };
  }

  /** An expression that has this value. */
  private constant(name: string, value: number, loc: Loc): Expr {
    const sym: ConstSym = { k: 'const', name, arity: 0, loc };
    this.constants.set(sym, value);
    return { k: 'ref', sym, loc };
  }

  private reason({ x, value, place }: Culprit): Reason {
    const text = (sym: ParamSym): string =>
      this.model.heap.toText(this.valueOf(place.around({ k: 'ref', sym, loc: x.loc })));
    const names = place.names.map((sym) => ({ name: sym.name, value: text(sym) }));
    const misfit = value ? undefined : this.misfit(x, place);
    if (misfit === undefined) return { formula: textAt(x.loc), loc: x.loc, value, names };
    const found = this.model.heap.toText(misfit.value);
    // The path of a set element is already its value.
    const told = found === misfit.path ? [] : [{ name: misfit.path, value: found }];
    return {
      formula: `${misfit.path} \\in ${textAt(misfit.set.loc)}`,
      loc: x.loc,
      value,
      names: [...names, ...told],
    };
  }

  /** For a false `x \in S` or `x \subseteq S`, the offending part of x, unless that is x itself. */
  misfit(x: Expr, place: Place): Misfit | undefined {
    const [left, right] =
      x.k === 'prim' && (x.op === '\\in' || x.op === '\\subseteq') ? x.args : [];
    if (x.k !== 'prim' || left === undefined || right === undefined) return undefined;
    const set: Expr =
      x.op === '\\in' ? right : { k: 'prim', op: 'SUBSET', args: [right], loc: right.loc };
    return orUndefined(() => {
      const whole: Misfit = {
        path: textAt(left.loc),
        keys: [],
        value: this.valueOf(place.around(left)),
        set,
      };
      const found = this.smallestMisfit(whole, place);
      return found.path === whole.path ? undefined : found;
    });
  }

  /** The smallest part of a value that keeps it from being an element of its set. */
  private smallestMisfit(whole: Misfit, place: Place): Misfit {
    const op =
      whole.set.k === 'call' && whole.set.args.length === 0
        ? this.definitionOf(whole.set)
        : undefined;
    if (op !== undefined && !op.recursive)
      return this.smallestMisfit({ ...whole, set: bodyOf(op) }, place);
    for (const { parts, set } of memberships(this.model.heap, whole)) {
      const values = parts.map(({ value }) => value);
      const found = values.length === 0 ? undefined : this.outside(values, set, place);
      const part = parts.find(({ value }) => value === found);
      if (part !== undefined) return this.smallestMisfit({ ...part, set }, place);
    }
    return whole;
  }

  /** Finds a value that is not in the set. @throws TlaError if the values cannot be compared */
  private outside(values: readonly number[], set: Expr, place: Place): number | undefined {
    const { heap } = this.model;
    const { loc } = set;
    const all = this.constant('values', setOf(heap, values), loc);
    const sym: ParamSym = { k: 'param', name: 'value', arity: 0, loc };
    const body: Expr = { k: 'prim', op: '\\notin', args: [{ k: 'ref', sym, loc }, set], loc };
    const found = this.valueOf(
      place.around({ k: 'setFilter', bound: { syms: [sym], tuple: false, set: all }, body, loc }),
    );
    return heap.size(found) === 0 ? undefined : heap.elem(found, 0);
  }
}

function negated(x: Expr): Expr {
  return { k: 'prim', op: '~', args: [x], loc: x.loc };
}

/** A definition of this body. `captures`: the body uses names that are bound around it. */
function operator(name: string, params: readonly ParamSym[], body: Expr, captures: boolean): OpSym {
  return { ...definition(name, params, body, body.loc), captures };
}

/** The text of a place, without comments, on one line. */
export function textAt(loc: Loc, max: number = MAX_TEXT): string {
  const text = writtenText(loc);
  return text.length > max ? `${prefixOf(text, max - 3)}...` : text;
}

/**
 * The part of a value that keeps it out of a set. For a function and [P -> S], that is an entry
 * outside S.
 */
export interface Misfit {
  /**
   * The path to the part as TLA+ text, such as `votes[p1].term`. An element of a set is shown as
   * its value.
   */
  readonly path: string;
  /** The keys on that path. An element of a set is its own key. */
  readonly keys: readonly Id[];
  readonly value: Id;
  /** The set that the part is not an element of. */
  readonly set: Expr;
}

type Part = Omit<Misfit, 'set'>;

/** The groups of a value's parts, each with the set that its parts must be in. */
function memberships(
  heap: Heap,
  whole: Misfit,
): readonly { readonly parts: readonly Part[]; readonly set: Expr }[] {
  const { path, set } = whole;
  const parts = childValues(heap, whole);
  switch (set.k) {
    case 'fcnSet':
      return [{ parts, set: set.to }];
    case 'recordSet':
      return set.fields.map(({ name, value }) => ({
        parts: parts.filter((part) => part.path === `${path}.${name}`),
        set: value,
      }));
    case 'times':
      return set.items.map((item, i) => ({ parts: parts.slice(i, i + 1), set: item }));
    case 'prim':
      return set.op === 'SUBSET' ? [{ parts: elementsOf(heap, whole), set: nth(set.args, 0) }] : [];
    case 'call':
      return set.op.k === 'op' && set.op.native === 'Sequences!Seq'
        ? [{ parts, set: asExpression(nth(set.args, 0)) }]
        : [];
    default:
      return [];
  }
}

/** The values of a function, a record or a sequence. */
function childValues(heap: Heap, { path, keys, value }: Part): readonly Part[] {
  const kind = heap.kind(value);
  if (kind === K_SEQ || kind === K_LONG)
    return Array.from({ length: heap.len(value) }, (_, i) => ({
      path: `${path}[${i + 1}]`,
      keys: [...keys, heap.int(i + 1)],
      value: heap.fnValue(value, i),
    }));
  if (kind !== K_FN && kind !== K_REC) return [];
  return heap.shapeFields(heap.domain(value)).map((key, i) => ({
    path: `${path}${selectorText(heap, key, kind === K_REC)}`,
    keys: [...keys, key],
    value: heap.fnValue(value, i),
  }));
}

function elementsOf(heap: Heap, { keys, value }: Part): readonly Part[] {
  if (heap.kind(value) !== K_SET) return [];
  const elements = Array.from({ length: heap.size(value) }, (_, i) => heap.elem(value, i));
  return elements.map((element) => ({
    path: heap.toText(element),
    keys: [...keys, element],
    value: element,
  }));
}
