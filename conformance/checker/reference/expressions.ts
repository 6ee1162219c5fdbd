/**
 * Evaluates expressions by their definitions in "Specifying Systems", chapter 16. As in TLC,
 * conjunctions, disjunctions and quantifiers go from left to right, and CHOOSE takes the first
 * element that fits.
 */
import { nth } from '../common/cast.ts';
import type { Arg, Binder, Callee, ExceptUpdate, Expr, ExprOf, ParamSym } from '../semantics/ir.ts';
import { fieldTests } from './field-tests.ts';
import { type Argument, LIBRARY, STRING } from './library.ts';
import {
  bind,
  bindLet,
  type Configuration,
  type Env,
  Names,
  NO_STEP,
  type Step,
  type Term,
  valueIn,
} from './names.ts';
import {
  filter,
  functions,
  intersection,
  isSubset,
  type Operand,
  product,
  subsets,
  union,
} from './sets.ts';
import {
  asBoolean,
  asFunction,
  asSet,
  domainOf,
  type FunctionValue,
  fail,
  giveUp,
  int32,
  isFiniteSet,
  kindOf,
  once,
  sequence,
  type Universe,
  type Value,
} from './values.ts';

export const UNASSIGNED = 'has no value yet';

export abstract class Evaluator {
  readonly u: Universe;
  readonly names: Names;

  constructor(u: Universe, config: Configuration) {
    this.u = u;
    this.names = new Names(config);
  }

  /** Evaluates `ENABLED A` and `A \cdot B`, which have to search for states. */
  protected abstract search(x: ExprOf<'prim'>, env: Env, step: Step): boolean;

  holds(x: Expr, env: Env, step: Step): boolean {
    return asBoolean(this.value(x, env, step));
  }

  value(x: Expr, env: Env, step: Step): Value {
    const { u } = this;
    u.spend();
    switch (x.k) {
      case 'num':
        return int32(Number(x.value));
      case 'str':
      case 'bool':
        return x.value;
      case 'ref':
        return x.sym.k === 'var'
          ? (valueIn(step.now, x.sym) ?? fail(`${x.sym.name} ${UNASSIGNED}`))
          : this.call(x.sym, x, env, step);
      case 'call':
        return this.call(x.op, x, env, step);
      case 'prim':
        return this.logic(x, env, step);
      case 'if':
      case 'case':
        return this.value(this.branch(x, env, step), env, step);
      case 'let':
        return this.value(x.body, bindLet(x, env), step);
      case 'boxAction':
        return this.isUnchanged(x.sub, env, step) || this.holds(x.action, env, step);
      case 'angleAction':
        return this.holds(x.action, env, step) && !this.isUnchanged(x.sub, env, step);
      case 'fcnApply':
        return u.apply(this.value(x.fn, env, step), this.value(x.arg, env, step));
      case 'dot':
        return u.apply(this.value(x.rec, env, step), x.field);
      default:
        return this.collection(x, env, step);
    }
  }

  private collection(x: Expr, env: Env, step: Step): Value {
    const { u } = this;
    switch (x.k) {
      case 'quant':
        if (x.q === 'E')
          return this.someBinding(
            x.bounds,
            env,
            step,
            (inner) => this.holds(x.body, inner, step),
            x.body,
          );
        return !this.someBinding(x.bounds, env, step, (inner) => !this.holds(x.body, inner, step));
      case 'choose':
        for (const item of u.elements(this.value(x.set ?? fail('a CHOOSE has no set'), env, step)))
          if (this.holds(x.body, this.bindPattern(env, x, item), step)) return item;
        return fail('no element fits a CHOOSE');
      case 'tuple':
        return sequence(x.items.map((item) => this.value(item, env, step)));
      case 'record': {
        const fields = [...x.fields].sort((a, b) => u.compare(a.name, b.name));
        return {
          k: 'table',
          keys: fields.map(({ name }) => name),
          values: fields.map(({ value }) => this.value(value, env, step)),
        };
      }
      case 'fcn':
        return this.function(x, env, step);
      case 'except':
        return x.updates.reduce(
          (f, update) => this.update(f, update, 0, env, step),
          this.value(x.fn, env, step),
        );
      case 'setEnum':
      case 'setMap':
        return u.set(
          this.members(x, env, step).map((member) => this.value(member.x, member.env, step)),
        );
      case 'setFilter': {
        const mayHold = fieldTests(this, x.bound, x.body, env);
        const holds = (item: Value): boolean =>
          mayHold(item) && this.holds(x.body, this.bindPattern(env, x.bound, item), step);
        return filter(u, asSet(this.value(x.bound.set, env, step)), holds);
      }
      case 'times':
        return product(
          u,
          x.items.map((item) => this.operand(item, env, step)),
        );
      case 'fcnSet':
        return functions(u, this.argument(x.from, env, step), this.operand(x.to, env, step));
      case 'recordSet': {
        const names: readonly Value[] = x.fields.map(({ name }) => name);
        const ranges = x.fields.map(({ value }) => this.operand(value, env, step));
        return functions(
          u,
          once(() => u.set(names)),
          (name) => nth(ranges, names.indexOf(name))(),
        );
      }
      default:
        return fail('a temporal formula or an unbounded quantifier has no value');
    }
  }

  private logic(x: ExprOf<'prim'>, env: Env, step: Step): Value {
    const a = x.args[0] ?? x;
    const b = x.args[1] ?? x;
    switch (x.op) {
      case '/\\':
        return x.args.every((arg) => this.holds(arg, env, step));
      case '\\/':
        return x.args.some((arg) => this.holds(arg, env, step));
      case '=>':
        return !this.holds(a, env, step) || this.holds(b, env, step);
      case '<=>':
        return this.holds(a, env, step) === this.holds(b, env, step);
      case '~':
        return !this.holds(a, env, step);
      case '=':
      case '/=':
        return this.u.equal(this.value(a, env, step), this.value(b, env, step)) === (x.op === '=');
      case '\\in':
      case '\\notin':
        return this.u.has(this.value(b, env, step), this.value(a, env, step)) === (x.op === '\\in');
      case "'":
        return this.value(a, env, { now: step.next, next: undefined });
      case 'UNCHANGED':
        return this.isUnchanged(a, env, step);
      case 'ENABLED':
      case '\\cdot':
        return this.search(x, env, step);
      default:
        return this.setOperator(x.op, a, b, env, step);
    }
  }

  private setOperator(op: string, a: Expr, b: Expr, env: Env, step: Step): Value {
    const { u } = this;
    const set = (x: Expr): Operand => this.operand(x, env, step);
    switch (op) {
      case '\\subseteq':
        return isSubset(u, set(a)(), set(b));
      case '\\cup':
        return union(u, [set(a), set(b)]);
      case '\\cap':
        return intersection(u, set(a)(), set(b));
      case '\\': {
        const removed = set(b);
        return filter(u, set(a)(), (item) => !u.has(removed(), item));
      }
      case 'SUBSET':
        return subsets(u, set(a));
      case 'UNION': {
        // The members may be too large to be put in order.
        const { x, env: inner } = this.names.behind(a, env);
        if (x.k === 'setEnum' || x.k === 'setMap')
          return union(
            u,
            this.members(x, inner, step).map((part) => this.operand(part.x, part.env, step)),
          );
        return union(
          u,
          u.list(set(a)()).map((part) => () => part),
        );
      }
      case 'DOMAIN':
        return domainOf(asFunction(this.value(a, env, step)));
      case 'BOOLEAN':
        return u.set([false, true]);
      case 'STRING':
        return STRING;
      default:
        return fail('a temporal formula has no value in a step');
    }
  }

  private operand(x: Expr, env: Env, step: Step): Operand {
    const set = once(() => asSet(this.value(x, env, step)));
    if (this.u.isEager) set();
    return set;
  }

  private members(x: ExprOf<'setEnum' | 'setMap'>, env: Env, step: Step): readonly Term[] {
    return x.k === 'setEnum'
      ? x.items.map((item) => ({ x: item, env }))
      : this.instances(x, env, step);
  }

  /** The body, once for each binding of the names. */
  instances({ bounds, body }: ExprOf<'setMap' | 'quant'>, env: Env, step: Step): readonly Term[] {
    const terms: Term[] = [];
    this.someBinding(bounds, env, step, (inner) => void terms.push({ x: body, env: inner }));
    return terms;
  }

  /**
   * Tries the bindings of the names until `test` returns true. As in TLC, the first name changes
   * fastest.
   * @param condition what `test` evaluates, if it does nothing where that is false
   */
  protected someBinding(
    bounds: readonly Binder[],
    env: Env,
    step: Step,
    test: (env: Env) => boolean | undefined,
    condition?: Expr,
  ): boolean {
    const sets = bounds.map(({ set }) => this.operand(set, env, step));
    const from = (i: number, inner: Env): boolean => {
      this.u.spend();
      if (i < 0) return test(inner) === true;
      const binder = nth(bounds, i);
      const mayHold = fieldTests(this, binder, i === 0 ? condition : undefined, inner);
      for (const item of this.u.elements(nth(sets, i)()))
        if (mayHold(item) && from(i - 1, this.bindPattern(inner, binder, item))) return true;
      return false;
    };
    return from(bounds.length - 1, env);
  }

  private bindPattern(
    env: Env,
    { syms, tuple }: Pick<Binder, 'syms' | 'tuple'>,
    value: Value,
  ): Env {
    if (!tuple) return bind(env, nth(syms, 0), value);
    const parts = this.u.items(value);
    if (parts.length !== syms.length) fail('a tuple does not fit its pattern');
    return syms.reduce((outer, sym, i) => bind(outer, sym, nth(parts, i)), env);
  }

  branch(x: ExprOf<'if' | 'case'>, env: Env, step: Step): Expr {
    if (x.k === 'if') return this.holds(x.cond, env, step) ? x.then : x.else;
    return (
      x.arms.find(({ guard }) => this.holds(guard, env, step))?.value ??
      x.other ??
      fail('no arm of a CASE applies')
    );
  }

  protected isUnchanged(x: Expr, env: Env, step: Step): boolean {
    const term = this.names.behind(x, env);
    if (term.x.k === 'tuple' && !this.u.isEager)
      return term.x.items.every((item) => this.isUnchanged(item, term.env, step));
    const before = this.value(x, env, step);
    const after = this.value(x, env, { now: step.next, next: undefined });
    // A value that has changed its type has changed, although the two cannot be compared.
    return this.u.isEager
      ? this.u.equal(after, before)
      : before === after || this.u.show(before) === this.u.show(after);
  }

  private call(sym: Callee, x: Expr, env: Env, step: Step): Value {
    const meaning = this.names.meaningOf(sym, env);
    if ('value' in meaning) return meaning.value;
    if ('x' in meaning) return this.force(meaning, meaning.isConstant ? NO_STEP : step);
    const body = this.names.enter(meaning, x, env);
    if (body !== undefined) return this.value(body.x, body.env, step);
    const { op } = meaning;
    if (op.k !== 'op') return giveUp(op.name);
    const builtIn = LIBRARY[op.native ?? ''] ?? giveUp(op.name);
    const args = (x.k === 'call' ? x.args.slice(op.instanceParams) : []).map((arg) =>
      this.argument(arg, env, step),
    );
    return Reflect.apply(builtIn, undefined, [this.u, ...args]);
  }

  private force(term: Term, step: Step): Value {
    const { now, next } = step;
    if (term.known === undefined || term.known.now !== now || term.known.next !== next)
      term.known = { now, next, value: this.value(term.x, term.env, step) };
    return term.known.value;
  }

  /** An argument of a built-in operator. */
  private argument(arg: Arg, env: Env, step: Step): Argument {
    if (arg.k !== 'opArg') {
      const value = once(() => this.value(arg, env, step));
      if (this.u.isEager) value();
      return value;
    }
    const { op, loc } = arg;
    return (...values) => {
      const params = values.map((): ParamSym => ({ k: 'param', name: '_', arity: 0, loc }));
      const inner = params.reduce((outer, sym, i) => bind(outer, sym, nth(values, i)), env);
      return this.value(
        { k: 'call', op, args: params.map((sym) => ({ k: 'ref', sym, loc })), loc },
        inner,
        step,
      );
    };
  }

  /** The domain of a function, and the binding of its names for a key. */
  protected signature(
    { bounds }: ExprOf<'fcn'>,
    env: Env,
    step: Step,
  ): { domain: ReturnType<Operand>; envOf: (key: Value) => Env } {
    const sets = bounds.map(({ set }) => this.operand(set, env, step));
    const parts = (key: Value): readonly Value[] =>
      bounds.length === 1 ? [key] : this.u.items(key);
    return {
      domain: bounds.length === 1 ? nth(sets, 0)() : product(this.u, sets),
      envOf: (key) =>
        parts(key).reduce(
          (outer: Env, part, i) => this.bindPattern(outer, nth(bounds, i), part),
          env,
        ),
    };
  }

  private function(x: ExprOf<'fcn'>, env: Env, step: Step): FunctionValue {
    const { u } = this;
    const { domain, envOf } = this.signature(x, env, step);
    // Each value is computed once, or a recursive function would take exponential time.
    const terms = new Map<string, Term>();
    const at = (key: Value): Value => {
      const text = u.show(key);
      const term = terms.get(text) ?? { x: x.body, env: envOf(key) };
      terms.set(text, term);
      return this.force(term, step);
    };
    const f: FunctionValue = { k: 'lazyFunction', domain, at };
    if (!u.isEager || !isFiniteSet(domain)) return f;
    // A recursive function needs itself while its table is computed.
    const self = x.self && this.names.meaningOf(x.self, env);
    if (self !== undefined && 'x' in self) self.known = { ...step, value: f };
    return u.table(f);
  }

  /**
   * Applies an update of EXCEPT from selector `i` on. As in TLC, a key outside the domain changes
   * nothing.
   */
  private update(old: Value, update: ExceptUpdate, i: number, env: Env, step: Step): Value {
    const { u } = this;
    const selector = update.path[i];
    if (selector === undefined) return this.value(update.value, bind(env, update.at, old), step);
    const f = asFunction(old);
    const key = selector.k === 'field' ? selector.name : this.value(selector.arg, env, step);
    const part = u.find(f, key);
    if (
      part === undefined &&
      u.isEager &&
      f.k === 'table' &&
      kindOf(key) !== kindOf(f.keys[0] ?? 1)
    )
      fail('a key has the wrong type');
    if (part === undefined) return f;
    const value = this.update(part, update, i + 1, env, step);
    if (f.k === 'lazyFunction')
      return { ...f, at: (other: Value) => (u.equal(other, key) ? value : f.at(other)) };
    const position = u.indexOf(f.keys, key);
    return { ...f, values: f.values.map((other, n) => (n === position ? value : other)) };
  }
}
