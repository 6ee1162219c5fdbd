/**
 * Gives expressions keys. Two expressions with the same key have the same value, but two with the
 * same value may have different keys.
 */

import { getOrCompute } from '../common/memo.ts';
import type { Gen } from '../compile/generator/gen.ts';
import {
  type Arg,
  boundBy,
  type Callee,
  type Expr,
  type ExprOf,
  type ParamSym,
} from '../semantics/ir.ts';
import { bindingOf, entered, type Scope } from '../semantics/unfolding.ts';

/** The variables of the enclosing quantifiers, outermost first. */
type Bound = readonly Callee[];

export class Keys {
  private readonly g: Gen;
  private readonly numbers: Map<object | string, number> = new Map();

  constructor(g: Gen) {
    this.g = g;
  }

  of(x: Expr, scope: Scope, bound: Bound = []): string {
    // Numbering keeps the keys short.
    return String(this.number(this.text(x, scope, bound)));
  }

  /** The key of `<<A>>_v`. */
  ofStep({ action, sub }: { readonly action: Expr; readonly sub: Expr }, scope: Scope): string {
    return `${this.of(action, scope)} ${this.ofSubscript(sub, scope).sort().join()}`;
  }

  /** The order and nesting of a subscript's tuples do not matter. */
  private ofSubscript(x: Expr, scope: Scope): string[] {
    if (x.k === 'tuple') return x.items.flatMap((item) => this.ofSubscript(item, scope));
    const inner = entered(x, scope);
    return inner === undefined ? [this.of(x, scope)] : this.ofSubscript(inner.x, inner.scope);
  }

  private text(x: Expr, scope: Scope, bound: Bound): string {
    const list = (xs: readonly Expr[], inner: Bound = bound): string =>
      xs.map((y) => this.of(y, scope, inner)).join();
    switch (x.k) {
      case 'num':
      case 'str':
      case 'bool':
        return this.constant(x);
      case 'ref':
        if (x.sym.k === 'param') return this.parameter(x.sym, scope, bound);
        return x.sym.k === 'const' ? this.constant(x) : `variable ${x.sym.index}`;
      case 'call':
        return this.call(x, scope, bound);
      case 'prim':
        return x.own === undefined ? `${x.op} ${list(x.args)}` : this.node(x, scope, bound);
      case 'fcnApply':
        return `apply ${list([x.fn, x.arg])}`;
      case 'dot':
        return `.${x.field} ${list([x.rec])}`;
      case 'tuple':
      case 'setEnum':
        return `${x.k} ${list(x.items)}`;
      case 'quant': {
        const binders = x.bounds.map(
          ({ syms, tuple, set }) => `${syms.length} ${tuple} ${list([set])}`,
        );
        return `${x.q} ${binders.join()} ${list([x.body], [...bound, ...boundBy(x)])}`;
      }
      default:
        return this.node(x, scope, bound);
    }
  }

  private call(x: ExprOf<'call'>, scope: Scope, bound: Bound): string {
    const { op } = x;
    const inner = entered(x, scope);
    if (inner !== undefined && (inner.x.k === 'call' || inner.x.k === 'ref'))
      return this.text(inner.x, inner.scope, bound);
    if (op.k !== 'op' || op.captures) return this.node(x, scope, bound);
    return `call ${this.number(op)} ${x.args.map((arg) => this.argument(arg, scope, bound)).join()}`;
  }

  private constant(x: Expr): string {
    const value = this.g.constantOf(x);
    return value === undefined ? `node ${this.number(x)}` : `value ${value}`;
  }

  /** The same node has the same value if its parameters do. */
  private node(x: Expr, scope: Scope, bound: Bound): string {
    const parameters = this.g.analysis
      .parameters(x)
      .map((sym) => (sym.k === 'param' ? this.number(this.parameter(sym, scope, bound)) : ''));
    return `node ${this.number(x)} ${parameters.join()}`;
  }

  private parameter(sym: ParamSym, scope: Scope, bound: Bound): string {
    if (bound.includes(sym)) return `bound ${bound.lastIndexOf(sym)}`;
    const found = bindingOf(scope, sym);
    if (found === undefined) return `free ${this.number(sym)}`;
    if (found.k === 'value') return `value ${found.value}`;
    return found.arg.k === 'opArg'
      ? `operator ${this.number(found)}`
      : this.text(found.arg, found.within, bound);
  }

  /** An operator argument gets a new key each time, because it may capture anything. */
  private argument(arg: Arg, scope: Scope, bound: Bound): string {
    return arg.k === 'opArg' ? `operator ${this.number({})}` : this.of(arg, scope, bound);
  }

  private number(thing: object | string): number {
    return getOrCompute(this.numbers, thing, () => this.numbers.size);
  }
}
