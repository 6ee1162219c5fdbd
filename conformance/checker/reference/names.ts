/**
 * What names mean to the reference interpreter. An argument stays an expression, so that a prime on
 * the parameter reaches it.
 */
import { nth } from '../common/cast.ts';
import { getOrCompute } from '../common/memo.ts';
import {
  type Arg,
  type Callee,
  calledBy,
  type Expr,
  type ExprOf,
  forEachChild,
  type OwnAction,
  ownVariable,
  searched,
  type VarSym,
} from '../semantics/ir.ts';
import { Rewriter } from '../semantics/rewrite.ts';
import type { Value } from './values.ts';

/** The variables that have a value, as a list. */
export type State =
  | {
      readonly variable: VarSym;
      readonly value: Value;
      readonly rest: State;
      readonly size: number;
    }
  | undefined;

export const assign = (rest: State, variable: VarSym, value: Value): State => ({
  variable,
  value,
  rest,
  size: (rest?.size ?? 0) + 1,
});

export function valueIn(state: State, variable: VarSym): Value | undefined {
  for (let at = state; at !== undefined; at = at.rest)
    if (at.variable === variable) return at.value;
  return undefined;
}

/** The states that unprimed and primed variables refer to. */
export interface Step {
  readonly now: State;
  readonly next: State;
}

export const NO_STEP: Step = { now: undefined, next: undefined };

/** An expression with the meaning of its names. */
export interface Term {
  readonly x: Expr;
  readonly env: Env;
  /** Whether it reads no variable. */
  readonly isConstant?: boolean;
  /**
   * Its value in one step. Without this, a recursion would evaluate its arguments exponentially
   * often.
   */
  known?: (Step & { readonly value: Value }) | undefined;
}

/**
 * All terms that names stand for have the same fields, because V8 is slow to tell more than four
 * shapes apart.
 */
const termOf = (x: Expr, env: Env, isConstant = false): Term & { env: Env } => ({
  x,
  env,
  isConstant,
  known: undefined,
});

interface Operator {
  readonly op: Callee;
  readonly env: Env;
}

type Meaning = { readonly value: Value } | Term | Operator;

/** The local names, starting with the innermost. */
export type Env =
  | { readonly sym: Callee; readonly meaning: Meaning; readonly outer: Env }
  | undefined;

export const bind = (outer: Env, sym: Callee, value: Value): Env => ({
  sym,
  meaning: { value },
  outer,
});

/** The definitions of a LET see each other. */
export function bindLet({ defs }: ExprOf<'let'>, outer: Env): Env {
  const meanings = defs.map((op) =>
    op.params.length === 0 && op.body !== undefined ? termOf(op.body, outer) : { op, env: outer },
  );
  const env = defs.reduce<Env>(
    (rest, sym, i) => ({ sym, meaning: nth(meanings, i), outer: rest }),
    outer,
  );
  for (const meaning of meanings) meaning.env = env;
  return env;
}

const rewriters = new WeakMap<OwnAction, Map<string, Rewriter>>();

/**
 * The action of an ENABLED and the arguments around it, with the instance's variables in place of
 * their substitutes.
 */
export function inOwnTerms(names: Names, own: OwnAction, env: Env): Term {
  const renamed = own.values
    .map((value) => names.behind(value, env).x)
    .map((x) => (x.k === 'ref' && x.sym.k === 'var' ? x.sym : undefined));
  const restore = (x: Expr, sym = ownVariable(own, renamed, x)): Expr | undefined =>
    sym && { k: 'ref', sym, loc: x.loc };
  const known = getOrCompute(rewriters, own, () => new Map());
  const rewriter = getOrCompute(
    known,
    renamed.map((v) => v?.name).join(),
    () => new Rewriter((x) => restore(x)),
  );
  const copies = new Map<Env, Env>();
  const copy = (at: Env): Env => {
    if (at === undefined || copies.has(at)) return copies.get(at);
    // The definitions of a LET refer to their own environment.
    const node = { ...at, sym: rewriter.definition(at.sym) };
    copies.set(at, node);
    const { meaning } = at;
    if ('x' in meaning)
      node.meaning = { x: rewriter.expression(meaning.x), env: copy(meaning.env) };
    else if ('op' in meaning)
      node.meaning = { op: rewriter.definition(meaning.op), env: copy(meaning.env) };
    node.outer = copy(at.outer);
    return node;
  };
  const { action, sub } = own;
  return {
    x: searched({
      ...own,
      action: rewriter.expression(action),
      sub: sub && rewriter.expression(sub),
    }),
    env: copy(env),
  };
}

/** The values of the constants. */
export type Configuration = ReadonlyMap<Callee, Value>;

export class Names {
  private readonly config: Configuration;
  private readonly globals: Map<Callee, Meaning> = new Map();

  constructor(config: Configuration) {
    this.config = config;
  }

  meaningOf(sym: Callee, env: Env): Meaning {
    if (sym.k === 'param' || (sym.k === 'op' && sym.captures)) {
      for (let at = env; at !== undefined; at = at.outer) if (at.sym === sym) return at.meaning;
      // A LAMBDA is defined where it stands.
      return { op: sym, env };
    }
    const known = this.globals.get(sym);
    if (known !== undefined) return known;
    const meaning = this.global(sym);
    this.globals.set(sym, meaning);
    return meaning;
  }

  /**
   * The expression behind a name or a call. It is undefined for values, built-in operators and all
   * other expressions.
   */
  unfold(x: Expr, env: Env): Term | undefined {
    const sym = x.k === 'call' ? x.op : x.k === 'ref' ? x.sym : undefined;
    return sym === undefined || sym.k === 'var'
      ? undefined
      : this.enter(this.meaningOf(sym, env), x, env);
  }

  /** Like `unfold`, for a name or call whose symbol has this meaning. */
  enter(meaning: Meaning, x: Expr, env: Env): Term | undefined {
    if (!('op' in meaning)) return 'x' in meaning ? meaning : undefined;
    const { op } = meaning;
    if (op.k !== 'op' || op.native !== undefined || op.body === undefined) return undefined;
    const args = x.k === 'call' ? x.args : [];
    return {
      x: op.body,
      env: op.params.reduce<Env>(
        (outer, sym, i) => ({ sym, meaning: this.argument(nth(args, i), env), outer }),
        meaning.env,
      ),
    };
  }

  /** Unfolds as long as that is possible. */
  behind(x: Expr, env: Env): Term {
    const inner = x.k === 'let' ? { x: x.body, env: bindLet(x, env) } : this.unfold(x, env);
    return inner === undefined ? { x, env } : this.behind(inner.x, inner.env);
  }

  private argument(arg: Arg, env: Env): Meaning {
    if (arg.k === 'opArg') return this.meaningOf(arg.op, env);
    const passedOn =
      arg.k === 'ref' && arg.sym.k === 'param' ? this.meaningOf(arg.sym, env) : undefined;
    return passedOn !== undefined && 'value' in passedOn ? passedOn : termOf(arg, env);
  }

  private global(op: Callee): Meaning {
    const value = this.config.get(op);
    if (value !== undefined) return { value };
    if (op.k !== 'op' || op.native !== undefined || op.body === undefined || op.params.length > 0)
      return { op, env: undefined };
    return termOf(op.body, undefined, !this.readsVariable(op.body));
  }

  private readsVariable(x: Expr): boolean {
    for (const part of this.reachableExpressions(x))
      if (part.k === 'ref' && part.sym.k === 'var') return true;
    return false;
  }

  /** All parts of an expression and of the definitions that it uses, starting with the nearest. */
  *reachableExpressions(x: Expr): Iterable<Expr> {
    const parts = new Set([x]);
    // A loop over a set also visits the elements that are added meanwhile.
    for (const part of parts) {
      yield part;
      forEachChild(part, (child) => parts.add(child));
      for (const op of calledBy(part))
        if (op.k === 'op' && op.body !== undefined) parts.add(op.body);
    }
  }
}
