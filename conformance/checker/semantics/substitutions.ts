/** The substitutions of an INSTANCE, whether they follow WITH or are implicit. */
import { type Loc, TlaError } from '../common/errors.ts';
import type { AstExpr, InstanceOf } from '../syntax/ast.ts';
import {
  type ConstSym,
  type Expr,
  freeIn,
  type ParamSym,
  passedOn,
  type VarSym,
  withDefinitions,
} from './ir.ts';
import { type ResolveContext, Resolver } from './resolve.ts';
import {
  arityOf,
  type Entry,
  isOperator,
  lambda,
  nothing,
  operatorIn,
  paramSym,
  type Scope,
} from './scope.ts';

export class Substitutions {
  /**
   * The declared names of the instantiated module that were read so far, with what replaces them.
   */
  readonly declared: Map<ConstSym | VarSym, Entry> = new Map();
  /** The parameters and bound variables that the substitutes mention. */
  readonly uses: Set<ParamSym> = new Set();
  private readonly instance: InstanceOf;
  private readonly scope: Scope;
  private readonly given: Map<string, { readonly entry: Entry; readonly loc: Loc }> = new Map();

  constructor(instance: InstanceOf, scope: Scope, ctx: ResolveContext) {
    this.instance = instance;
    this.scope = scope;
    for (const { name, value, loc } of instance.substitutions) {
      if (this.given.has(name)) this.refuse(`${name} is substituted twice`, loc);
      else this.given.set(name, { entry: resolveSubstitute(value, scope, new Resolver(ctx)), loc });
    }
  }

  /** The expression or operator that replaces a declared name. */
  of(sym: ConstSym | VarSym): Entry {
    const entry = this.portable(this.checked(sym) ?? placeholder(sym, this.instance.loc));
    this.declared.set(sym, entry);
    return entry;
  }

  /**
   * Lets a substitute take the LET definitions that it uses along, because the instance's
   * definitions are outside that LET.
   */
  private portable(entry: Entry): Entry {
    const { loc } = this.instance;
    const whole = (x: Expr, bound: readonly ParamSym[]): Expr => {
      const body = withDefinitions(x);
      for (const sym of freeIn(body))
        if (sym.k === 'param' && !bound.includes(sym)) this.uses.add(sym);
      return body;
    };
    if (entry.k === 'subst') return { ...entry, value: whole(entry.value, []) };
    if (entry.k !== 'substOp') return entry;
    const params = Array.from({ length: arityOf(entry.op) }, (_, i) =>
      paramSym({ name: `_${i + 1}`, arity: 0, loc }),
    );
    const call: Expr = {
      k: 'call',
      op: entry.op,
      args: params.map((sym) => passedOn(sym, loc)),
      loc,
    };
    const body = whole(call, params);
    return body === call ? entry : { ...entry, op: lambda('', params, body, loc) };
  }

  /**
   * Refuses substitutions for names that the module does not declare.
   * @returns the declared names
   */
  finish(): ReadonlySet<string> {
    const names = new Set([...this.declared.keys()].map(({ name }) => name));
    const { module, substitutions } = this.instance;
    const unknown = substitutions.find((s) => !names.has(s.name));
    if (unknown !== undefined)
      this.scope.refuse(
        new TlaError(
          'parse',
          `Module ${module} declares no constant or variable ${unknown.name}`,
          unknown.loc,
        ),
      );
    return names;
  }

  private checked(sym: ConstSym | VarSym): Entry | undefined {
    const { name } = sym;
    const given = this.given.get(name);
    const loc = given?.loc ?? this.instance.loc;
    const found = given?.entry ?? this.scope.lookup(name);
    if (found === undefined)
      return this.refuse(
        `no value is given for ${name} (declared at line ${sym.loc.line} of ${this.instance.module})`,
        loc,
      );
    const other =
      given === undefined
        ? `the ${name} of this module, which replaces it implicitly,`
        : 'its substitute';
    if (found.k === 'instance')
      return this.refuse(`${name} needs an expression or operator, but ${other} is a module`, loc);
    const entry = asSubstitution(found, this.instance.loc);
    const expected = sym.k === 'var' ? 0 : sym.arity;
    const arity = entry.k === 'substOp' ? arityOf(entry.op) : 0;
    if (arity !== expected)
      return this.refuse(
        `${name} takes ${argumentCount(expected)}, but ${other} takes ${argumentCount(arity)}`,
        loc,
      );
    if (entry.k === 'substOp' && !isOperator(entry.op, arity))
      return this.refuse(`${name} takes values as arguments, but ${other} takes an operator`, loc);
    return entry;
  }

  private refuse(message: string, loc: Loc): undefined {
    this.scope.refuse(new TlaError('parse', `INSTANCE ${this.instance.module}: ${message}`, loc));
    return undefined;
  }
}

export function argumentCount(n: number): string {
  return n === 1 ? '1 argument' : `${n === 0 ? 'no' : n} arguments`;
}

/** Replaces a wrong substitute, so that correct uses of the name cause no further errors. */
function placeholder(sym: ConstSym | VarSym, loc: Loc): Entry {
  return sym.k === 'const' && sym.arity > 0
    ? { k: 'substOp', op: sym, local: false }
    : { k: 'subst', value: nothing(loc), local: false };
}

function asSubstitution(entry: Entry, loc: Loc): Entry {
  const op = operatorIn(entry, loc);
  if (op !== undefined) return { k: 'substOp', op, local: false };
  if (entry.k === 'sym')
    return { k: 'subst', value: { k: 'ref', sym: entry.sym, loc }, local: false };
  if (entry.k !== 'op') return { ...entry, local: false };
  const args = entry.prefix.map((sym) => passedOn(sym, loc));
  return { k: 'subst', value: { k: 'call', op: entry.op, args, loc }, local: false };
}

function resolveSubstitute(value: AstExpr, scope: Scope, resolver: Resolver): Entry {
  const op = resolver.operator(value, scope);
  return op === undefined
    ? { k: 'subst', value: resolver.expr(value, scope), local: true }
    : { k: 'substOp', op, local: true };
}
