/**
 * Converts temporal formulas to negation normal form, over atoms that test a state or a step.
 * Quantifiers over constant sets, definitions and fairness conditions are expanded.
 */

import { type Loc, TlaError } from '../../common/errors.ts';
import type { Expr, ExprOf } from '../../semantics/ir.ts';
import { entered, levelIn, type Scope } from '../../semantics/unfolding.ts';
import { FALSE, TRUE } from '../../values/heap.ts';
import { elementsOf } from '../../values/sets.ts';
import { type ActionInstance, boundTo } from '../actions/split.ts';
import type { Gen } from '../generator/gen.ts';
import { AtomCompiler, type Atoms } from './temporal-atoms.ts';
import { constantIn } from './temporal-scope.ts';

/** A temporal formula in negation normal form: only atoms are negated. */
export type Formula =
  | { readonly k: 'const'; readonly value: boolean }
  /** The atom with this number, or its negation. */
  | { readonly k: 'atom'; readonly atom: number; readonly negated: boolean }
  | { readonly k: 'and' | 'or'; readonly parts: readonly Formula[] }
  | { readonly k: 'always'; readonly body: Formula }
  | { readonly k: 'eventually'; readonly body: Formula };

/** The temporal formulas of a model. */
export interface Temporal {
  readonly atoms: Atoms;
  /** The fairness conditions of the specification. */
  readonly fairness: readonly Formula[];
  /** The negations of the properties. */
  readonly negated: readonly { readonly name: string; readonly formula: Formula }[];
}

/** The maximum number of formulas that expanding quantifiers may produce. */
const MAX_PARTS = 10_000;

/**
 * What the formulas are compiled for: `true` is a search, which takes all steps from each state,
 * and `walks` is for single steps. `as TLC` splits the formulas into TLC's cases, which may be more
 * than necessary.
 */
export type TemporalUse = true | 'walks' | 'as TLC';

/** The temporal formulas of a program that is not linked yet. */
interface TemporalCode {
  /** The names of the generated functions that `linked` asks for. */
  readonly functions: readonly string[];
  linked(fn: (name: string) => () => boolean): Temporal;
}

/** Compiles the fairness conditions and the negated properties. */
export function temporalCode(
  g: Gen,
  instances: readonly ActionInstance[],
  use: TemporalUse,
): TemporalCode {
  const atoms = new AtomCompiler(g, instances, use === true);
  const compiler = new TemporalCompiler(g, atoms, use === 'as TLC');
  const fairness = g.model.fairness.map((x) => compiler.formula(x));
  const { liveness, next, excusesDeadlocks } = g.model;
  const canStep =
    excusesDeadlocks === true && next !== undefined
      ? compiler.formula({ k: 'prim', op: 'ENABLED', args: [next.x], loc: next.x.loc })
      : undefined;
  const negated = liveness.map(({ name, x }) => {
    const formula = compiler.formula(x, true);
    return { name, formula: canStep === undefined ? formula : notByDeadlock(formula, canStep) };
  });
  return {
    functions: atoms.functions(),
    linked: (fn) => ({ fairness, negated, atoms: atoms.linked(fn) }),
  };
}

/**
 * Narrows a negated property to the violations that no deadlock causes. Either the behaviour never
 * deadlocks, or the violation is complete before it stops. The second case keeps safety properties
 * such as `[](P => []Q)` in force, even if every behaviour ends in a deadlock.
 */
function notByDeadlock(violation: Formula, canStep: Formula): Formula {
  return either([both([violation, always(eventually(canStep))]), finitePart(violation)]);
}

/** The cases of a formula that a finite path can show. No finite path shows `[]F`. */
function finitePart(formula: Formula): Formula {
  switch (formula.k) {
    case 'always':
      return { k: 'const', value: formula.body.k === 'const' && formula.body.value };
    case 'eventually': {
      const body = finitePart(formula.body);
      return body.k === 'const' ? body : eventually(body);
    }
    case 'and':
      return both(formula.parts.map(finitePart));
    case 'or':
      return either(formula.parts.map(finitePart));
    default:
      return formula;
  }
}

/** Numbers the atoms of formulas. */
type AtomNumbers = Pick<AtomCompiler, 'predicate' | 'step' | 'fairness'>;

/** Brings formulas into negation normal form. */
export class TemporalCompiler {
  private readonly g: Gen;
  private readonly atoms: AtomNumbers;
  private readonly asTlc: boolean;

  /** @param asTlc whether to split a negated IF into all the cases that TLC makes */
  constructor(g: Gen, atoms: AtomNumbers, asTlc = false) {
    this.g = g;
    this.atoms = atoms;
    this.asTlc = asTlc;
  }

  /** @throws TlaError `unsupported` for a formula that TLC cannot check either */
  formula(x: Expr, negated = false, scope: Scope = undefined): Formula {
    if (levelIn(x, scope) <= 1) return this.predicate(x, negated, scope);
    switch (x.k) {
      case 'prim':
        return this.primitive(x, negated, scope);
      case 'quant':
        return this.quantifier(x, negated, scope);
      case 'if':
        if (negated && this.asTlc)
          return both([
            either([this.formula(x.cond, true, scope), this.formula(x.then, true, scope)]),
            either([this.formula(x.cond, false, scope), this.formula(x.else, true, scope)]),
          ]);
        return either([
          both([this.formula(x.cond, false, scope), this.formula(x.then, negated, scope)]),
          both([this.formula(x.cond, true, scope), this.formula(x.else, negated, scope)]),
        ]);
      case 'fairness':
        return this.fairness(x, negated, scope);
      case 'boxAction':
      case 'angleAction':
        return { k: 'atom', atom: this.atoms.step(x, scope), negated };
      default: {
        const inner = entered(x, scope);
        if (inner === undefined) throw this.refused(x.loc);
        return this.formula(inner.x, negated, inner.scope);
      }
    }
  }

  private refused(loc: Loc): TlaError {
    return new TlaError(
      'unsupported',
      'This temporal formula cannot be checked: actions must appear in [A]_v or <<A>>_v, under [] or <>',
      loc,
      'temporal formula',
    );
  }

  private primitive(x: ExprOf<'prim'>, negated: boolean, scope: Scope): Formula {
    const part = (i: number, not: boolean): Formula => {
      const y = x.args[i];
      if (y === undefined) throw this.refused(x.loc);
      return this.formula(y, not, scope);
    };
    switch (x.op) {
      case '/\\':
      case '\\/': {
        const parts = x.args.map((y) => this.formula(y, negated, scope));
        return (x.op === '/\\') === negated ? either(parts) : both(parts);
      }
      case '~':
        return part(0, !negated);
      case '=>':
        return negated
          ? both([part(0, false), part(1, true)])
          : either([part(0, true), part(1, false)]);
      case '<=>':
      case '\\equiv':
        return either([
          both([part(0, false), part(1, negated)]),
          both([part(0, true), part(1, !negated)]),
        ]);
      case '[]':
        return negated ? eventually(part(0, true)) : always(part(0, false));
      case '<>':
        return negated ? always(part(0, true)) : eventually(part(0, false));
      case '~>':
        return negated
          ? eventually(both([part(0, false), always(part(1, true))]))
          : always(either([part(0, true), eventually(part(1, false))]));
      default:
        throw this.refused(x.loc);
    }
  }

  private quantifier(x: ExprOf<'quant'>, negated: boolean, scope: Scope): Formula {
    const parts: Formula[] = [];
    const go = (i: number, at: Scope): void => {
      const bound = x.bounds[i];
      if (bound === undefined) {
        parts.push(this.formula(x.body, negated, at));
        if (parts.length > MAX_PARTS) throw this.refused(x.loc);
        return;
      }
      for (const element of this.elements(bound.set, scope)) {
        const names = boundTo(this.g.heap, bound, element);
        if (names === undefined) throw this.refused(bound.set.loc);
        go(
          i + 1,
          names.reduce<Scope>((outer, name) => ({ k: 'value', ...name, outer }), at),
        );
      }
    };
    go(0, scope);
    return (x.q === 'A') === negated ? either(parts) : both(parts);
  }

  /** The elements of a constant set. */
  private elements(x: Expr, scope: Scope): readonly number[] {
    const { g } = this;
    const value = constantIn(g, x, scope);
    if (value === undefined || !g.heap.isEnumerable(value))
      throw new TlaError(
        'unsupported',
        'A temporal formula can be quantified over constant, finite sets only',
        x.loc,
        'temporal formula',
      );
    return elementsOf(g.heap, g.heap.norm(value));
  }

  /**
   * WF_v(A): infinitely often, A is disabled or taken. SF_v(A): from some point on A is disabled,
   * or it is taken infinitely often. (Specifying Systems, 8.4 to 8.6)
   */
  private fairness(x: ExprOf<'fairness'>, negated: boolean, scope: Scope): Formula {
    const { enabled, taken } = this.atoms.fairness(x, scope);
    const is = (atom: number, not: boolean): Formula => ({ k: 'atom', atom, negated: not });
    if (!x.strong) {
      return negated
        ? eventually(always(both([is(enabled, false), is(taken, true)])))
        : always(eventually(either([is(enabled, true), is(taken, false)])));
    }
    return negated
      ? both([always(eventually(is(enabled, false))), eventually(always(is(taken, true)))])
      : either([eventually(always(is(enabled, true))), always(eventually(is(taken, false)))]);
  }

  /** A state predicate; a constant one is decided at once. */
  private predicate(x: Expr, negated: boolean, scope: Scope): Formula {
    const { g } = this;
    if (g.analysis.isStable(x) && levelIn(x, scope) === 0) {
      const value = scope === undefined ? g.constantOf(x) : constantIn(g, x, scope);
      if (value === TRUE || value === FALSE)
        return { k: 'const', value: (value === TRUE) !== negated };
    }
    return { k: 'atom', atom: this.atoms.predicate(x, scope), negated };
  }
}

/** The conjunction of formulas, simplified. */
export function both(parts: readonly Formula[]): Formula {
  return joined('and', parts, true);
}

/** The disjunction of formulas, simplified. */
export function either(parts: readonly Formula[]): Formula {
  return joined('or', parts, false);
}

function joined(k: 'and' | 'or', parts: readonly Formula[], neutral: boolean): Formula {
  const flat = parts
    .flatMap((p) => (p.k === k ? p.parts : [p]))
    .filter((p) => p.k !== 'const' || p.value !== neutral);
  const [first] = flat;
  if (flat.some((p) => p.k === 'const')) return { k: 'const', value: !neutral };
  if (first === undefined) return { k: 'const', value: neutral };
  return flat.length === 1 ? first : { k, parts: flat };
}

export function always(body: Formula): Formula {
  return body.k === 'always' ? body : { k: 'always', body };
}

export function eventually(body: Formula): Formula {
  return body.k === 'eventually' ? body : { k: 'eventually', body };
}
