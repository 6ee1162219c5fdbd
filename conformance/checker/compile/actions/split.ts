/**
 * Splits the next-state relation into action instances, as TLC does. Splitting descends through
 * disjunctions, \E over constant sets, and calls with constant arguments. Each instance records the
 * name and arguments of the definition that led to it.
 */
import type { Loc } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import {
  type Binder,
  bodyOf,
  type Expr,
  type ExprOf,
  type OpSym,
  type ParamSym,
} from '../../semantics/ir.ts';
import type { Heap } from '../../values/heap.ts';
import { type Env, konst } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';

export interface ActionInstance {
  readonly name: string;
  /** Names and values of the parameters of the definition. */
  readonly parameters: readonly { readonly name: string; readonly value: number }[];
  readonly x: Expr;
  /**
   * The part of `x` that is the action itself. This is all of `x`, unless the call is inside an \E
   * over an empty set.
   */
  readonly root: Expr;
  /** The constant values of parameters and bound variables, outermost first. */
  readonly bindings: readonly { readonly sym: ParamSym; readonly value: number }[];
  readonly loc: Loc;
  /**
   * Set if TLC does not look into the call that names this action. TLC then prints this place, and
   * no parameters.
   */
  readonly opaqueCall?: Loc | undefined;
  /** The definitions that splitting has entered on its way from Next, outermost first. */
  readonly callers?: readonly Call[];
  /**
   * Set if the name is that of a call whose arguments depend on the state. It has only the constant
   * arguments.
   */
  readonly helper?: Call;
}

type Call = Pick<ActionInstance, 'name' | 'parameters'>;

/** All names under which a report or a binding may know an instance. */
export function labelsOfInstance(instance: ActionInstance): readonly Call[] {
  return [instance.helper ?? instance, ...(instance.callers ?? [])];
}

/** The location that TLC reports for an action. It excludes the definitions of a leading LET. */
export function placeOfAction({
  x,
  loc,
  opaqueCall,
}: Pick<ActionInstance, 'x' | 'loc' | 'opaqueCall'>): Loc {
  if (opaqueCall !== undefined) return opaqueCall;
  return x.k === 'let' ? placeOfAction({ x: x.body, loc: x.body.loc }) : loc;
}

/** Evaluates an expression under constant bindings; undefined where it is not constant or fails. */
export type EvaluateIn = (x: Expr, env: Env | undefined) => number | undefined;

function envOf(bindings: ActionInstance['bindings']): Env | undefined {
  return bindings.reduce<Env | undefined>(
    (outer, b) => ({ sym: b.sym, binding: { k: 'code', code: konst(b.value) }, outer }),
    undefined,
  );
}

/** @param outer the values of the parameters that `next` mentions */
export function splitActions(
  g: Gen,
  next: { name: string; x: Expr },
  evaluate: EvaluateIn,
  outer: ActionInstance['bindings'] = [],
): readonly ActionInstance[] {
  const out: ActionInstance[] = [];
  const known = new Map<Expr, readonly Disjunct[]>();
  type At = Call & Pick<ActionInstance, 'bindings' | 'callers' | 'helper'> & { calledAt?: Loc };
  const leaf = (x: Expr, { calledAt: _, ...at }: At, opaqueCall?: Loc): void =>
    void out.push({ ...at, x, root: x, loc: x.loc, ...(opaqueCall && { opaqueCall }) });

  const visit = (x: Expr, at: At): void => {
    if (x.k === 'prim' && x.op === '\\/') return x.args.forEach((a) => visit(a, at));
    if (x.k === 'quant' && x.q === 'E') return exists(x, at);
    if (
      x.k === 'call' &&
      x.op.k === 'op' &&
      !x.op.captures &&
      g.analysis.inlined(x.op) !== undefined
    )
      return call(x, x.op, at);
    leaf(x, at);
  };

  const call = (x: ExprOf<'call'>, op: OpSym, at: At): void => {
    const env = envOf(at.bindings);
    const values = x.args.map((a) =>
      a.k === 'opArg' || g.analysis.varies(a) ? undefined : evaluate(a, env),
    );
    const parameters = op.params.flatMap(({ name }, i) => {
      const value = values[i];
      return value === undefined || i < (op.instanceParams ?? 0) ? [] : [{ name, value }];
    });
    const own = { name: op.name, parameters };
    if (values.some((v) => v === undefined)) {
      // As in TLC, the replacement of a constant operator does not take the name away from the
      // action that calls it.
      const keepsName = x.replaces?.k === 'const' && at.name !== next.name;
      return keepsName
        ? leaf(x, at, at.calledAt)
        : leaf(x, { ...at, name: op.name, parameters: [], helper: own });
    }
    const bindings = op.params.map((sym, i) => ({ sym, value: values[i] as number }));
    // Next itself is left out, because a handler for its unnamed parts would otherwise get its
    // named actions too.
    const callers = x === next.x && op.name === next.name ? [] : [...(at.callers ?? []), own];
    visit(bodyOf(op), {
      ...own,
      callers,
      bindings: [...at.bindings, ...bindings],
      calledAt: x.loc,
    });
  };

  const exists = (x: ExprOf<'quant'>, at: At): void => {
    // As in TLC the first name changes fastest.
    const names = x.bounds.toReversed();
    let empty = false;
    const go = (i: number, bindings: ActionInstance['bindings']): boolean => {
      const b = names[i];
      if (b === undefined) {
        visit(x.body, { ...at, bindings });
        return true;
      }
      const set = g.analysis.varies(b.set) ? undefined : evaluate(b.set, envOf(at.bindings));
      if (set === undefined || !g.heap.isSet(set) || !g.heap.isEnumerable(set)) return false;
      const explicit = g.heap.norm(set);
      empty = g.heap.size(explicit) === 0;
      if (empty) return false;
      for (let k = 0; k < g.heap.size(explicit); k++) {
        const bound = boundTo(g.heap, b, g.heap.elem(explicit, k));
        if (bound === undefined || !go(i + 1, [...bindings, ...bound])) return false;
      }
      return true;
    };
    const before = out.length;
    if (go(0, at.bindings)) return;
    out.length = before;
    if (empty) nothing(x, at);
    else leaf(x, at);
  };

  /**
   * As in TLC, a quantifier over an empty set is an action that never fires. It is named after the
   * actions in its body.
   */
  const nothing = (x: Expr, { calledAt: _, ...at }: At): void => {
    for (const { x: part, call } of getOrCompute(known, x, () => disjuncts(x))) {
      const op = call === undefined ? undefined : call.op;
      const named = call !== undefined && op?.k === 'op' && op.body !== undefined;
      out.push(
        named
          ? { ...at, name: op.name, parameters: [], x: part, root: call, loc: call.loc }
          : { ...at, x: part, root: part, loc: x.loc },
      );
    }
  };

  visit(next.x, { name: next.name, parameters: [], bindings: outer });
  return out;
}

/**
 * Binds the names of a bound to an element. Returns undefined if they form a tuple pattern that the
 * element does not match.
 */
export function boundTo(
  heap: Heap,
  { syms, tuple }: Binder,
  element: number,
): ActionInstance['bindings'] | undefined {
  if (tuple && (!heap.isSeq(element) || heap.len(element) !== syms.length)) return undefined;
  return syms.map((sym, i) => ({ sym, value: tuple ? heap.at(element, i + 1) : element }));
}

/** A disjunct under \E. `call` is set if the disjunct is a call. */
interface Disjunct {
  readonly x: Expr;
  readonly call: ExprOf<'call'> | undefined;
}

/** Splits a disjunction, and repeats the enclosing quantifiers around each disjunct. */
function disjuncts(x: Expr): readonly Disjunct[] {
  if (x.k === 'prim' && x.op === '\\/') return x.args.flatMap(disjuncts);
  if (x.k === 'quant' && x.q === 'E')
    return disjuncts(x.body).map((d) => ({ ...d, x: { ...x, body: d.x } }));
  return [{ x, call: x.k === 'call' ? x : undefined }];
}
