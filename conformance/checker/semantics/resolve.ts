/** Resolution of expressions: names to symbols, with the arity checks that SANY makes. */
import { nth } from '../common/cast.ts';
import { type Loc, TlaError } from '../common/errors.ts';
import type { AstExpr, Bound, ExprOf, PathStep, Pattern, Unit } from '../syntax/ast.ts';
import { resolveChain } from './chains.ts';
import {
  type Arg,
  type Binder,
  type Callee,
  type ExceptUpdate,
  type Expr,
  type OpSym,
  type OwnAction,
  type ParamSym,
  passedOn,
} from './ir.ts';
import { callers, type Instance } from './origins.ts';
import {
  arityError,
  checkFields,
  declareRecursive,
  definitionIn,
  type Entry,
  isOperator,
  lambda,
  nothing,
  operatorIn,
  PRIMITIVES,
  paramSym,
  primitiveAsOperator,
  redefinition,
  Scope,
  unknown,
  withPrefix,
} from './scope.ts';
import { labelled, selected, unsupportedName } from './subexpressions.ts';

/** The information about the enclosing module that resolving an expression needs. */
export interface ResolveContext {
  readonly moduleName: string;
  readonly instance: Instance | undefined;
  /**
   * Parameters of the instance being expanded; they lead the parameters of every definition in it.
   */
  readonly instanceParams: readonly ParamSym[];
  /** Describes the action of ENABLED, WF or SF, if the instance does more than rename variables. */
  own(action: Expr, sub: Expr | undefined): OwnAction | undefined;
  /** Defines an `INSTANCE` in a LET. */
  instantiate(unit: Extract<Unit, { k: 'moduleDef' }>, scope: Scope): void;
}

/**
 * Resolves the expressions of one module. Its methods throw a TlaError `parse` for unknown names
 * and wrong arities.
 */
export class Resolver {
  private readonly ctx: ResolveContext;
  private readonly at: ParamSym[] = [];

  constructor(ctx: ResolveContext) {
    this.ctx = ctx;
  }

  /**
   * Resolves a definition's parameters and body into a new symbol, or into the one that RECURSIVE
   * has declared.
   */
  definition(
    unit: Extract<Unit, { k: 'opDef' | 'fcnDef' }>,
    scope: Scope,
    captures: boolean,
    declared: OpSym | undefined,
  ): OpSym {
    const { ctx } = this;
    const own = unit.k === 'opDef' ? unit.params.map(paramSym) : [];
    if (declared !== undefined && declared.params.length - declared.instanceParams !== own.length) {
      const before = declared.params.length - declared.instanceParams;
      const what = `Operator ${unit.name} was declared RECURSIVE with ${before} arguments, but is defined with ${own.length}`;
      scope.refuse(new TlaError('parse', what, unit.nameLoc));
    }
    const op: OpSym = { ...definitionIn(ctx, unit.name, own, unit.nameLoc), captures };
    // A RECURSIVE declaration already handed out a symbol: it becomes the definition, with the real
    // parameters.
    const target: OpSym =
      declared === undefined ? op : Object.assign(declared, { params: op.params, loc: op.loc });
    const inner = new Scope(scope);
    inner.bind(own);
    const same = inner.names.get(unit.name);
    if (same !== undefined) scope.refuse(redefinition(unit.name, unit.nameLoc, same));
    if (unit.k === 'opDef') {
      target.body = this.expr(unit.body, inner);
    } else if (ctx.instanceParams.length > 0 && declared === undefined) {
      // The function depends on the instance's arguments and may be recursive, so each use gets its
      // own copy in a LET.
      const { loc } = unit;
      target.body = this.letIn(
        { k: 'let', defs: [unit], body: { k: 'id', name: unit.name, loc }, loc },
        scope,
      );
    } else {
      inner.names.set(unit.name, { k: 'op', op: target, prefix: ctx.instanceParams, local: true });
      const { bounds, scope: bodyScope } = this.bounds(unit.bounds, inner);
      target.body = {
        k: 'fcn',
        bounds,
        body: this.expr(unit.body, bodyScope),
        self: target,
        loc: unit.loc,
      };
    }
    return target;
  }

  expr(e: AstExpr, s: Scope): Expr {
    return s.mistakes === undefined
      ? this.plain(e, s)
      : s.mistakes.keeping(() => this.plain(e, s), nothing(e.loc));
  }

  private plain(e: AstExpr, s: Scope): Expr {
    const { loc } = e;
    switch (e.k) {
      case 'num':
      case 'str':
      case 'bool':
        return { ...e };
      case 'real':
        throw new TlaError(
          'unsupported',
          `The real number ${e.text} cannot be evaluated`,
          loc,
          'real numbers',
        );
      case 'builtinSet':
        return { k: 'prim', op: e.name, args: [], loc };
      case 'id':
        return this.name(e.name, [], s, loc);
      case 'apply':
        return resolveChain(e, s, (operand) => this.expr(operand, s)) ?? this.apply(e, s);
      case 'path':
        return this.path(e.steps, s, loc);
      case 'at': {
        const at = this.at.at(-1);
        if (at === undefined) throw new TlaError('parse', '@ can be used only inside EXCEPT', loc);
        return { k: 'ref', sym: at, loc };
      }
      case 'junction':
        return { k: 'prim', op: e.op, args: e.items.map((i) => this.expr(i, s)), loc };
      case 'if':
        return {
          k: 'if',
          cond: this.expr(e.cond, s),
          then: this.expr(e.then, s),
          else: this.expr(e.else, s),
          loc,
        };
      case 'case':
        return {
          k: 'case',
          arms: e.arms.map((a) => ({ guard: this.expr(a.guard, s), value: this.expr(a.value, s) })),
          other: e.other === undefined ? undefined : this.expr(e.other, s),
          loc,
        };
      case 'let':
        return this.letIn(e, s);
      case 'label':
        return labelled(
          this.expr(e.body, s),
          e.name,
          e.params.map((name) => this.labelParameter(name, s, loc)),
        );
      case 'lambda':
        throw new TlaError('parse', 'LAMBDA is only allowed as an argument of an operator', loc);
      case 'boxAction':
      case 'angleAction':
        return { k: e.k, action: this.expr(e.action, s), sub: this.expr(e.sub, s), loc };
      case 'fairness': {
        const sub = this.expr(e.sub, s);
        const action = this.expr(e.action, s);
        return {
          k: 'fairness',
          strong: e.strong,
          sub,
          action,
          own: this.ctx.own(action, sub),
          loc,
        };
      }
      case 'tuple':
      case 'times':
      case 'setEnum':
        return { k: e.k, items: e.items.map((i) => this.expr(i, s)), loc };
      case 'fcnApply':
        return { k: 'fcnApply', fn: this.expr(e.fn, s), arg: this.index(e.args, s, loc), loc };
      case 'dot':
        return { k: 'dot', rec: this.expr(e.rec, s), field: e.field, loc };
      case 'fcnSet':
        return { k: 'fcnSet', from: this.expr(e.from, s), to: this.expr(e.to, s), loc };
      case 'record':
      case 'recordSet':
        checkFields(e.fields, s);
        return {
          k: e.k,
          fields: e.fields.map((f) => ({ name: f.name, value: this.expr(f.value, s) })),
          loc,
        };
      case 'setFilter': {
        const { bounds, scope } = this.bounds([e.bound], s);
        return { k: 'setFilter', bound: nth(bounds, 0), body: this.expr(e.body, scope), loc };
      }
      case 'setMap':
      case 'quant':
      case 'fcn': {
        const { bounds, scope } = this.bounds(e.bounds, s);
        const body = this.expr(e.body, scope);
        if (e.k === 'quant') return { k: 'quant', q: e.q, bounds, body, loc };
        return e.k === 'fcn'
          ? { k: 'fcn', bounds, body, self: undefined, loc }
          : { k: 'setMap', bounds, body, loc };
      }
      case 'unboundedQuant': {
        const inner = new Scope(s);
        const syms = e.names.map((n) => this.bind(n.name, n.loc, inner));
        return { k: 'unboundedQuant', q: e.q, syms, body: this.expr(e.body, inner), loc };
      }
      case 'choose': {
        const set = e.set === undefined ? undefined : this.expr(e.set, s);
        const inner = new Scope(s);
        const syms = this.pattern(e.pattern, inner);
        return {
          k: 'choose',
          syms,
          tuple: e.pattern.k === 'tuplePattern',
          set,
          body: this.expr(e.body, inner),
          loc,
        };
      }
      case 'except':
        return {
          k: 'except',
          fn: this.expr(e.fn, s),
          updates: e.updates.map((u) => this.update(u, s)),
          loc,
        };
    }
  }

  private update(u: ExprOf<'except'>['updates'][number], s: Scope): ExceptUpdate {
    const path = u.path.map((p) =>
      p.k === 'field'
        ? { k: 'field' as const, name: p.name }
        : { k: 'index' as const, arg: this.index(p.args, s, p.loc) },
    );
    const at: ParamSym = { k: 'param', name: '@', arity: 0, loc: u.loc };
    this.at.push(at);
    const value = this.expr(u.value, s);
    this.at.pop();
    return { path, at, value, loc: u.loc };
  }

  /** `f[a, b]` is `f[<<a, b>>]`. */
  private index(args: readonly AstExpr[], s: Scope, loc: Loc): Expr {
    const [first] = args;
    if (args.length === 1 && first !== undefined) return this.expr(first, s);
    return { k: 'tuple', items: args.map((a) => this.expr(a, s)), loc };
  }

  private bind(name: string, loc: Loc, scope: Scope): ParamSym {
    const sym: ParamSym = { k: 'param', name, arity: 0, loc };
    scope.define(name, { k: 'sym', sym, local: true }, loc);
    return sym;
  }

  private pattern(p: Pattern, scope: Scope): readonly ParamSym[] {
    return p.k === 'name'
      ? [this.bind(p.name, p.loc, scope)]
      : p.names.map((n) => this.bind(n.name, n.loc, scope));
  }

  /** Bound sets are resolved outside of the names that they bind. */
  private bounds(
    bounds: readonly Bound[],
    outer: Scope,
  ): { bounds: readonly Binder[]; scope: Scope } {
    const scope = new Scope(outer);
    const sets = bounds.map((b, i) =>
      i > 0 && bounds[i - 1]?.set === b.set ? undefined : this.expr(b.set, outer),
    );
    const out: Binder[] = [];
    bounds.forEach((b, i) => {
      const set = sets[i] ?? nth(out, i - 1).set;
      out.push({
        syms: this.pattern(b.pattern, scope),
        tuple: b.pattern.k === 'tuplePattern',
        set,
      });
    });
    return { bounds: out, scope };
  }

  private letIn(e: ExprOf<'let'>, s: Scope): Expr {
    const scope = new Scope(s);
    const declared = new Map<string, OpSym>();
    const defs: OpSym[] = [];
    // Instance parameters are captured like any other name here, so LET definitions do not carry
    // them.
    const ctx = { ...this.ctx, instanceParams: [] };
    for (const unit of e.defs) {
      if (unit.k === 'recursive') {
        for (const d of unit.decls) declared.set(d.name, declareRecursive(d, scope, ctx, true));
      } else if (unit.k === 'opDef' || unit.k === 'fcnDef') {
        const inner = new Resolver(ctx);
        inner.at.push(...this.at);
        const op = inner.definition(unit, scope, true, declared.get(unit.name));
        if (!declared.has(unit.name))
          scope.define(unit.name, { k: 'op', op, prefix: [], local: true }, unit.nameLoc);
        defs.push(op);
      } else if (unit.k === 'moduleDef') {
        this.ctx.instantiate(unit, scope);
      } else {
        throw new TlaError('parse', 'A LET may contain only definitions', unit.loc);
      }
    }
    return { k: 'let', defs, body: this.expr(e.body, scope), loc: e.loc };
  }

  private apply(e: ExprOf<'apply'>, s: Scope): Expr {
    const arity = PRIMITIVES.get(e.name);
    if (arity === undefined) return this.name(e.name, e.args, s, e.loc);
    if (e.args.length !== arity) throw arityError(e.name, arity, e.args.length, e.loc);
    const args = e.args.map((a) => this.expr(a, s));
    return {
      k: 'prim',
      op: e.name,
      args,
      loc: e.loc,
      ...(e.name === 'ENABLED' && { own: this.ctx.own(nth(args, 0), undefined) }),
    };
  }

  /** A name with its arguments. */
  private name(name: string, args: readonly AstExpr[], s: Scope, loc: Loc): Expr {
    const entry = s.lookup(name);
    // `[A]_TRUE`: a subscript is read as a name.
    if (entry === undefined && (name === 'TRUE' || name === 'FALSE'))
      return { k: 'bool', value: name === 'TRUE', loc };
    if (entry === undefined) throw unknown(name, loc, s);
    return this.reference(name, entry, [], args, s, loc);
  }

  private reference(
    name: string,
    entry: Entry,
    given: readonly Arg[],
    args: readonly AstExpr[],
    s: Scope,
    loc: Loc,
  ): Expr {
    switch (entry.k) {
      case 'sym':
        if (entry.sym.k !== 'var' && entry.sym.arity > 0)
          return this.callee(entry.sym, name, args, s, loc);
        if (args.length > 0) throw arityError(name, 0, args.length, loc);
        return { k: 'ref', sym: entry.sym, loc };
      case 'op': {
        const prefix = prefixOf(entry, given, loc);
        const own = entry.op.params.slice(prefix.length);
        return this.call(entry.op, [...prefix, ...this.args(name, own, args, s, loc)], loc);
      }
      case 'subst':
        if (args.length > 0) throw arityError(name, 0, args.length, loc);
        return entry.value;
      case 'substOp':
        return this.callee(entry.op, name, args, s, loc);
      case 'instance':
        throw new TlaError('parse', `${name} is a module, not an operator`, loc);
    }
  }

  private callee(op: Callee, name: string, args: readonly AstExpr[], s: Scope, loc: Loc): Expr {
    const params =
      op.k === 'op' ? op.params : Array.from({ length: op.arity }, () => ({ arity: 0 }));
    return this.call(op, this.args(name, params, args, s, loc), loc);
  }

  private call(op: Callee, args: readonly Arg[], loc: Loc): Expr {
    const x: Expr = { k: 'call', op, args, loc };
    const { instance } = this.ctx;
    if (instance !== undefined && (op.k === 'const' || (op.k === 'op' && op.body === undefined)))
      callers.set(x, instance);
    return x;
  }

  private args(
    name: string,
    params: readonly { readonly arity: number }[],
    args: readonly AstExpr[],
    s: Scope,
    loc: Loc,
  ): readonly Arg[] {
    if (args.length !== params.length) throw arityError(name, params.length, args.length, loc);
    return args.map((a, i) => this.argument(a, nth(params, i).arity, s));
  }

  private argument(a: AstExpr, arity: number, s: Scope): Arg {
    const { loc } = a;
    if (arity === 0) {
      if (a.k === 'lambda')
        throw new TlaError('parse', 'Expected an expression, but found an operator', loc);
      return this.expr(a, s);
    }
    if (a.k === 'lambda' && a.params.length !== arity)
      throw arityError('LAMBDA', arity, a.params.length, loc);
    const op = this.operator(a, s);
    if (op !== undefined && isOperator(op, arity)) return { k: 'opArg', op, loc };
    if (a.k === 'id' && s.lookup(a.name) === undefined) throw unknown(a.name, loc, s);
    const expected = `An operator of ${arity} argument${arity === 1 ? '' : 's'} is expected`;
    throw new TlaError(
      'parse',
      a.k === 'id' ? `${expected}; \`${a.name}' is none` : `${expected} here`,
      loc,
    );
  }

  /**
   * The operator that an argument or a substitute stands for, or undefined if it is an expression.
   */
  operator(e: AstExpr, s: Scope): Callee | undefined {
    if (e.k === 'path') return this.operatorOf(e.steps, s);
    if (e.k === 'id') {
      const arity = PRIMITIVES.get(e.name);
      return arity === undefined
        ? operatorIn(s.lookup(e.name), e.loc)
        : primitiveAsOperator(e.name, arity, e.loc);
    }
    if (e.k !== 'lambda') return undefined;
    const inner = new Scope(s);
    const params = e.params.map(paramSym);
    inner.bind(params);
    return lambda(this.ctx.moduleName, params, this.expr(e.body, inner), e.loc);
  }

  /** `A!B(x)!C`: walks the name spaces, collecting the instances' arguments. */
  private path(steps: readonly PathStep[], s: Scope, loc: Loc): Expr {
    const at = this.selectorsOf(steps, s);
    if (at < steps.length) return this.subexpression(steps, at, s, loc);
    const { entry, given } = this.walk(steps, s);
    const last = nth(steps, steps.length - 1);
    return this.reference(last.name, entry, given, last.args, s, loc);
  }

  /** A parameter of a label: a variable that is bound around it. */
  private labelParameter(name: string, s: Scope, loc: Loc): ParamSym {
    const entry = s.lookup(name);
    if (entry?.k === 'sym' && entry.sym.k === 'param') return entry.sym;
    throw new TlaError(
      'parse',
      `The parameter ${name} of a label is no variable that is bound around it`,
      loc,
    );
  }

  /**
   * The index at which a path's subexpression selectors start, which is after its first step that
   * is not an instance.
   */
  private selectorsOf(steps: readonly PathStep[], s: Scope): number {
    let entry = s.lookup(nth(steps, 0).name);
    for (let i = 1; i < steps.length; i++) {
      if (entry?.k !== 'instance') return entry === undefined ? steps.length : i;
      entry = entry.entries.get(nth(steps, i).name);
    }
    return steps.length;
  }

  private subexpression(steps: readonly PathStep[], at: number, s: Scope, loc: Loc): Expr {
    const first = nth(steps, 0);
    const whole =
      at === 1 ? this.name(first.name, first.args, s, loc) : this.path(steps.slice(0, at), s, loc);
    if (whole.k !== 'call' || whole.op.k !== 'op') throw unsupportedName(nameOf(steps), loc);
    const { op, args } = selected(whole.op, steps.slice(at), nameOf(steps), (arg, { arity }) =>
      this.argument(arg, arity, s),
    );
    return { ...whole, op, args: [...whole.args, ...args] };
  }

  /**
   * `I!Op`, and `Op!@!2`: the operator that a path without arguments names; undefined where it is
   * an expression.
   */
  private operatorOf(steps: readonly PathStep[], s: Scope): Callee | undefined {
    const at = this.selectorsOf(steps, s);
    const { entry, given } = this.walk(steps.slice(0, at), s);
    if (entry.k !== 'op' || steps.slice(at - 1).some((step) => step.args.length > 0))
      return undefined;
    const prefix = prefixOf(entry, given, nth(steps, 0).loc);
    const op =
      at === steps.length
        ? entry.op
        : selected(entry.op, steps.slice(at), nameOf(steps), undefined).op;
    return op.params.length === prefix.length ? undefined : withPrefix(op, prefix);
  }

  private walk(steps: readonly PathStep[], s: Scope): { entry: Entry; given: readonly Arg[] } {
    const given: Arg[] = [];
    let entry = s.lookup(nth(steps, 0).name);
    for (let i = 0; i < steps.length - 1; i++) {
      const step = nth(steps, i);
      if (entry === undefined) throw unknown(step.name, step.loc, s);
      if (entry.k !== 'instance') throw unsupportedName(nameOf(steps), step.loc);
      const { params, prefix } = entry;
      if (i === 0) given.push(...prefix.map((sym) => passedOn(sym, step.loc)));
      given.push(...this.args(step.name, params, step.args, s, step.loc));
      const next = nth(steps, i + 1);
      entry = entry.entries.get(next.name);
      if (entry === undefined) throw unknown(nameOf(steps.slice(0, i + 2)), next.loc, s);
    }
    if (entry === undefined) throw unknown(nth(steps, 0).name, nth(steps, 0).loc, s);
    return { entry, given };
  }
}

/** The arguments for the instances around a definition. A built-in operator takes none. */
function prefixOf(
  { op, prefix }: Extract<Entry, { k: 'op' }>,
  given: readonly Arg[],
  loc: Loc,
): readonly Arg[] {
  return given.length > 0
    ? given.slice(0, op.instanceParams)
    : prefix.map((sym) => passedOn(sym, loc));
}

function nameOf(steps: readonly PathStep[]): string {
  return steps.map((step) => step.name).join('!');
}
