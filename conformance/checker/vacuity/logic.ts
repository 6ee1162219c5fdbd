/**
 * Translates properties and fairness into propositional temporal logic. Constant parts are
 * evaluated, and every other part becomes an atom. Parts with the same text and arguments share an
 * atom.
 */
import { nth } from '../common/cast.ts';
import { getOrCompute } from '../common/memo.ts';
import { nativeOf } from '../compile/analysis/forms.ts';
import type { Gen } from '../compile/generator/gen.ts';
import {
  always,
  both,
  either,
  eventually,
  type Formula,
  TemporalCompiler,
} from '../compile/program/temporal.ts';
import { constantIn, someArgument } from '../compile/program/temporal-scope.ts';
import type { Expr, ExprOf } from '../semantics/ir.ts';
import { bindingOf, entered, type Scope } from '../semantics/unfolding.ts';
import { FALSE, TRUE } from '../values/heap.ts';
import { Keys } from './keys.ts';

/** After this many connectives and definitions, the remaining parts become atoms. */
const MAX_PARTS = 2000;
/** Relations that hold between a value and itself. */
const REFLEXIVE: ReadonlySet<string> = new Set(['=', '\\subseteq', 'Naturals!<=', 'Naturals!>=']);
const OPPOSITES: Readonly<Record<string, string>> = { '/=': '=', '\\notin': '\\in' };

type Subscripted = ExprOf<'angleAction'> | ExprOf<'fairness'>;

const constant = (value: boolean): Formula => ({ k: 'const', value });

export class Logic {
  private readonly g: Gen;
  private readonly keys: Keys;
  private readonly atoms: Map<string, number> = new Map();
  private readonly alwaysEnabled: ReadonlySet<Expr>;
  private readonly enabledKeys: Set<string> = new Set();
  private readonly knowsConstants: boolean;
  private parts = 0;

  /**
   * @param alwaysEnabled the expressions `<<A>>_v` that may be assumed to be enabled in every state
   * @param knowsConstants if false, only a literal that is an operand has a value, so that a result
   *   holds for all values of the constants
   */
  constructor(g: Gen, alwaysEnabled: ReadonlySet<Expr> = new Set(), knowsConstants = true) {
    this.g = g;
    this.knowsConstants = knowsConstants;
    this.keys = new Keys(g);
    this.alwaysEnabled = alwaysEnabled;
  }

  /**
   * Whether `test` holds for the negation of each conjunct of a state predicate or an action. It
   * stops at the first failure.
   */
  everyNegatedConjunct(x: Expr, scope: Scope, test: (negated: Formula) => boolean): boolean {
    if (++this.parts > MAX_PARTS) return false;
    if (!this.isConstant(x, scope)) {
      if (x.k === 'prim' && x.op === '/\\')
        return x.args.every((y) => this.everyNegatedConjunct(y, scope, test));
      if (x.k === 'boxAction') return this.everyNegatedConjunct(x.action, scope, test);
      if (x.k === 'quant' && x.q === 'A')
        return this.hasEmptyBound(x, scope) || this.everyNegatedConjunct(x.body, scope, test);
      const inner = this.entered(x, scope);
      if (inner !== undefined) return this.everyNegatedConjunct(inner.x, inner.scope, test);
    }
    return test(this.predicate(x, scope, true));
  }

  /** @throws TlaError for a formula that cannot be checked */
  temporal(x: Expr, negated: boolean): Formula {
    // The compiler only numbers its atoms, so each one is translated afterwards.
    const meanings: ((negated: boolean) => Formula)[] = [];
    const add = (meaning: (negated: boolean) => Formula): number => meanings.push(meaning) - 1;
    const compiler = new TemporalCompiler(this.g, {
      predicate: (y, scope) => add((not) => this.predicate(y, scope, not)),
      step: (y, scope) => {
        if (y.k === 'boxAction') return add((not) => this.atom(this.keys.of(y, scope), not));
        if (this.alwaysEnabled.has(y)) this.enabledKeys.add(this.keys.ofStep(y, scope));
        return add((not) => this.taken(y, scope, not));
      },
      fairness: (y, scope) => ({
        enabled: add((not) => this.enabled(y, scope, not)),
        taken: add((not) => this.taken(y, scope, not)),
      }),
    });
    const translated = (f: Formula): Formula => {
      if (f.k === 'const') return f;
      if (f.k === 'atom') return nth(meanings, f.atom)(f.negated);
      if ('parts' in f) return (f.k === 'and' ? both : either)(f.parts.map(translated));
      const body = translated(f.body);
      return body.k === 'const' ? body : (f.k === 'always' ? always : eventually)(body);
    };
    return translated(compiler.formula(x, negated));
  }

  private enabled(x: Subscripted, scope: Scope, negated: boolean): Formula {
    // ENABLED in an instance means something else than ENABLED of the substituted action.
    const key =
      x.k === 'fairness' && x.own !== undefined
        ? this.keys.of(x, scope)
        : this.keys.ofStep(x, scope);
    return this.enabledKeys.has(key) ? constant(!negated) : this.atom(`enabled ${key}`, negated);
  }

  /** A step of an action implies that the action is enabled. */
  private taken({ action, sub, loc }: Subscripted, scope: Scope, negated: boolean): Formula {
    const step = { k: 'angleAction', action, sub, loc } as const;
    const parts = [
      this.atom(`taken ${this.keys.ofStep(step, scope)}`, negated),
      this.enabled(step, scope, negated),
    ];
    return negated ? either(parts) : both(parts);
  }

  private predicate(x: Expr, scope: Scope, negated: boolean): Formula {
    const value = this.valueOf(x, scope);
    if (value === TRUE || value === FALSE) return constant((value === TRUE) !== negated);
    const split = ++this.parts > MAX_PARTS ? undefined : this.split(x, scope, negated);
    return split ?? this.atom(this.keys.of(x, scope), negated);
  }

  /** The logical structure of a predicate, if it has any. */
  private split(x: Expr, scope: Scope, negated: boolean): Formula | undefined {
    if (x.k === 'quant')
      return this.hasEmptyBound(x, scope) ? constant((x.q === 'A') !== negated) : undefined;
    if (x.k === 'if')
      return this.choice(
        x.cond,
        scope,
        this.predicate(x.then, scope, negated),
        this.predicate(x.else, scope, negated),
      );
    if (this.isReflexive(x, scope)) return constant(!negated);
    if (x.k === 'prim') return this.primitive(x, scope, negated);
    const inner = this.entered(x, scope);
    return inner && this.predicate(inner.x, inner.scope, negated);
  }

  /** A definition or an argument that is a literal counts as a constant. */
  private entered(x: Expr, scope: Scope): ReturnType<typeof entered> {
    const inner = entered(x, scope);
    return this.knowsConstants || inner?.x.k !== 'bool' ? inner : undefined;
  }

  private primitive(x: ExprOf<'prim'>, scope: Scope, negated: boolean): Formula | undefined {
    const part = (i: number, not: boolean): Formula => this.predicate(nth(x.args, i), scope, not);
    const join = (isAnd: boolean, parts: readonly Formula[]): Formula =>
      isAnd === negated ? either(parts) : both(parts);
    switch (x.op) {
      case '/\\':
      case '\\/':
        return join(
          x.op === '/\\',
          x.args.map((_, i) => part(i, negated)),
        );
      case '~':
        return part(0, !negated);
      case '=>':
        return join(false, [part(0, !negated), part(1, negated)]);
      case '<=>':
        return this.choice(nth(x.args, 0), scope, part(1, negated), part(1, !negated));
      case 'ENABLED': {
        const action = nth(x.args, 0);
        return action.k === 'angleAction' && x.own === undefined
          ? this.enabled(action, scope, negated)
          : undefined;
      }
      default: {
        const op = OPPOSITES[x.op];
        return op === undefined ? undefined : this.predicate({ ...x, op }, scope, !negated);
      }
    }
  }

  private choice(condition: Expr, scope: Scope, yes: Formula, no: Formula): Formula {
    return either([
      both([this.predicate(condition, scope, false), yes]),
      both([this.predicate(condition, scope, true), no]),
    ]);
  }

  private isReflexive(x: Expr, scope: Scope): boolean {
    if (x.k !== 'prim' && x.k !== 'call') return false;
    const name = x.k === 'prim' ? x.op : nativeOf(x);
    const [a, b] = x.args;
    if (
      !REFLEXIVE.has(name) ||
      a === undefined ||
      b === undefined ||
      a.k === 'opArg' ||
      b.k === 'opArg'
    )
      return false;
    return this.keys.of(a, scope) === this.keys.of(b, scope);
  }

  private hasEmptyBound({ bounds }: ExprOf<'quant'>, scope: Scope): boolean {
    return bounds.some(({ set }) => this.valueOf(set, scope) === this.g.heap.emptySet);
  }

  private valueOf(x: Expr, scope: Scope): number | undefined {
    if (!this.knowsConstants && x.k !== 'bool') return undefined;
    if (this.g.analysis.isClosedConstant(x)) return this.g.constantOf(x);
    return this.isConstant(x, scope) ? constantIn(this.g, x, scope) : undefined;
  }

  /** Whether an expression reads neither a variable nor a bound variable without a value. */
  private isConstant(x: Expr, scope: Scope): boolean {
    const { analysis } = this.g;
    const isOpen = (y: Expr, at: Scope): boolean =>
      !analysis.isStable(y) ||
      analysis.parameters(y).some((sym) => sym.k === 'param' && bindingOf(at, sym) === undefined);
    return !someArgument(analysis, x, scope, isOpen);
  }

  private atom(key: string, negated: boolean): Formula {
    return { k: 'atom', atom: getOrCompute(this.atoms, key, () => this.atoms.size), negated };
  }
}
