/**
 * Finds the way through an action that comes nearest to a given step: its disjuncts, its witnesses,
 * and the conjuncts that are false.
 */
import { nth } from '../common/cast.ts';
import { bindLet, type Env, type Step, type Term } from '../reference/names.ts';
import { attempt, NoValue, type Value } from '../reference/values.ts';
import { type Expr, type ExprOf, mappedVariables } from '../semantics/ir.ts';
import { type Change, changesOf, type Part } from './changes.ts';
import type { Reader } from './reader.ts';

/**
 * A conjunct that the step does not satisfy. Without `changes`, it is a guard. On the left of a
 * change is the action's value.
 */
export interface Miss {
  readonly term: Term;
  readonly changes?: readonly Change[];
}

/** A call of an action. */
export interface Entered {
  readonly x: ExprOf<'call'>;
  readonly env: Env;
  /** Whether it is one of several alternatives. */
  readonly isChosen: boolean;
  /** Whether other conjuncts also decide the next state, as they do beside `Send(m)`. */
  readonly isPartial: boolean;
}

export interface Fit {
  /** It is 0 exactly if the action allows the step. */
  readonly cost: number;
  readonly misses: readonly Miss[];
  /** The conjuncts on the way, without UNCHANGED. */
  readonly conjuncts: readonly Term[];
  readonly calls: readonly Entered[];
  /** The witnesses that are elements of variables, such as the message that the step handles. */
  readonly taken: readonly { readonly part: Part; readonly value: Value }[];
}

/**
 * A way with the step's effects and a false guard is nearer than a way with other effects. A false
 * `m.to = i` means that `m` is simply another message, and an error is usually the consequence of a
 * false guard.
 */
const COST = {
  error: 0.9,
  guard: 1,
  branch: 1.2,
  value: 2,
  eachValue: 0.1,
  unchanged: 3,
  noWitness: 5,
  otherMessage: 10,
} as const;

const EXACT: Fit = { cost: 0, misses: [], conjuncts: [], calls: [], taken: [] };

function joined(a: Fit, b: Partial<Fit>): Fit {
  const { cost, misses, conjuncts, calls, taken } = { ...EXACT, ...b };
  return {
    cost: a.cost + cost,
    misses: [...a.misses, ...misses],
    conjuncts: [...a.conjuncts, ...conjuncts],
    calls: [...a.calls, ...calls],
    taken: [...a.taken, ...taken],
  };
}

const missed = (term: Term, cost: number): Fit => ({
  ...EXACT,
  cost,
  misses: [{ term }],
  conjuncts: [term],
});

/** The variables in a tuple such as `vars`. */
export function variablesIn(reader: Reader, term: Term): readonly Term[] {
  const { x, env } = reader.names.behind(term.x, term.env);
  if (mappedVariables.has(term.x)) return [term];
  if (x.k === 'tuple') return x.items.flatMap((item) => variablesIn(reader, { x: item, env }));
  const inner = reader.names.unfold(term.x, term.env);
  return inner === undefined ? [term] : variablesIn(reader, inner);
}

export class Fitter {
  readonly reader: Reader;
  readonly step: Step;

  constructor(reader: Reader, step: Step) {
    this.reader = reader;
    this.step = step;
  }

  /** @param limit the search abandons a way that costs more, so such a result is incomplete */
  fit(term: Term, limit: number = Infinity): Fit {
    this.reader.u.spend();
    const found = attempt(() => this.split(term, limit) ?? this.leaf(term));
    return found instanceof NoValue ? { ...EXACT, cost: COST.error } : found;
  }

  /** The first of the terms with the lowest cost. */
  nearest<T extends Term>(
    terms: readonly T[],
    limit: number = Infinity,
  ): { readonly term: T; readonly fit: Fit } | undefined {
    let best: { readonly term: T; readonly fit: Fit } | undefined;
    for (const term of terms) {
      const fit = this.fit(term, Math.min(limit, best?.fit.cost ?? limit));
      if (best === undefined || fit.cost < best.fit.cost) best = { term, fit };
      if (fit.cost === 0) break;
    }
    return best;
  }

  /**
   * The witness of the `\E` at `term` as an element of a variable.
   * @param body the quantifier's body for that witness
   */
  takenBy({ bounds }: ExprOf<'quant'>, env: Env, body: Term): Fit['taken'] {
    const { reader, step } = this;
    return bounds.flatMap(({ syms, tuple, set }) => {
      const part = reader.partOf(
        { x: set.k === 'prim' && set.op === 'DOMAIN' ? nth(set.args, 0) : set, env },
        step,
      );
      if (part === undefined || tuple) return [];
      const values = syms.map((sym) =>
        reader.value({ k: 'ref', sym, loc: set.loc }, body.env, step),
      );
      return values.map((value) => ({ part: [...part, reader.u.show(value)], value }));
    });
  }

  private split(term: Term, limit: number): Fit | undefined {
    const { x, env } = term;
    const { reader, step } = this;
    const here = (part: Expr): Term => ({ x: part, env });
    if (x.k === 'let') return this.fit({ x: x.body, env: bindLet(x, env) }, limit);
    if (x.k === 'prim' && x.op === '/\\') return this.all(x.args.map(here), limit);
    if (x.k === 'quant' && x.q === 'E') return this.exists(x, env, limit);
    if (x.k === 'call' || x.k === 'ref') return this.call(term, limit);
    if (!reader.isAction(term)) return undefined;
    if (x.k === 'quant') return this.all(reader.instances(x, env, step), limit);
    if (x.k === 'case') return chosen(this.fit(here(reader.branch(x, env, step)), limit));
    if (x.k === 'if') return this.branches(x, env, limit);
    if (x.k !== 'prim') return undefined;
    if (x.op === '\\/') return chosen(this.nearest(x.args.map(here), limit)?.fit ?? EXACT);
    return x.op === 'UNCHANGED' ? this.unchanged(term, here(nth(x.args, 0))) : undefined;
  }

  private all(terms: readonly Term[], limit: number): Fit {
    let fit = EXACT;
    for (const term of terms) if (fit.cost <= limit) fit = joined(fit, this.fit(term, limit));
    const isShared =
      fit.calls.length > 0 && terms.filter((term) => this.reader.isAction(term)).length > 1;
    return isShared
      ? { ...fit, calls: fit.calls.map((call) => ({ ...call, isPartial: true })) }
      : fit;
  }

  private exists(x: ExprOf<'quant'>, env: Env, limit: number): Fit {
    const term = { x, env };
    const isAction = this.reader.isAction(term);
    const best = this.nearest(
      this.reader.instances(x, env, this.step),
      isAction ? limit : Infinity,
    );
    if (best === undefined) return missed(term, isAction ? COST.noWitness : COST.guard);
    if (!isAction && best.fit.cost >= COST.otherMessage) return missed(term, COST.guard);
    const taken = this.takenBy(x, env, best.term);
    const fit = joined(best.fit, {
      taken,
      conjuncts: taken.length > 0 ? [] : x.bounds.map(({ set }) => ({ x: set, env })),
    });
    return isAction || fit.cost === 0 ? fit : { ...fit, cost: COST.guard, misses: [{ term }] };
  }

  private call(term: Term, limit: number): Fit | undefined {
    const { x, env } = term;
    const body = mappedVariables.has(x) ? undefined : this.reader.names.unfold(x, env);
    if (body === undefined) return undefined;
    const fit = this.fit(body, limit);
    // The name of a guard says more than its parts.
    if (!this.reader.isAction(term))
      return { ...fit, misses: fit.misses.length === 0 ? [] : [{ term }] };
    return x.k === 'call'
      ? { ...fit, calls: [{ x, env, isChosen: false, isPartial: false }, ...fit.calls] }
      : fit;
  }

  /** If the step fits the other branch, the condition counts as its false guard. */
  private branches(x: ExprOf<'if'>, env: Env, limit: number): Fit {
    const condition = { x: x.cond, env };
    const [right, wrong] = this.reader.holds(x.cond, env, this.step)
      ? [x.then, x.else]
      : [x.else, x.then];
    const fit = joined({ ...EXACT, conjuncts: [condition] }, this.fit({ x: right, env }, limit));
    if (fit.cost <= COST.branch || limit < COST.branch) return fit;
    const other = joined(missed(condition, COST.branch), this.fit({ x: wrong, env }, limit));
    return other.cost < fit.cost ? other : fit;
  }

  private unchanged(term: Term, kept: Term): Fit {
    const changed = variablesIn(this.reader, kept)
      .map((variable) => this.changes(variable, variable))
      .filter(({ length }) => length > 0);
    return changed.length === 0
      ? EXACT
      : {
          ...EXACT,
          cost: COST.unchanged * changed.length,
          misses: [{ term, changes: changed.flat() }],
        };
  }

  /** Compares the value of an expression with the next value of a variable. */
  changes(variable: Term, { x, env }: Term): readonly Change[] {
    const { reader, step } = this;
    const wanted = reader.value(x, env, step);
    const next = reader.value(variable.x, variable.env, { now: step.next, next: undefined });
    return wanted === next ? [] : changesOf(reader.u, reader.text(variable), wanted, next, true);
  }

  private leaf(term: Term): Fit {
    const { x, env } = term;
    if (this.reader.holds(x, env, this.step)) return { ...EXACT, conjuncts: [term] };
    const [left, right] = x.k === 'prim' && x.op === '=' ? x.args : [];
    if (left?.k === 'prim' && left.op === "'" && right !== undefined) {
      const changes = this.changes({ x: nth(left.args, 0), env }, { x: right, env });
      return {
        ...missed(term, COST.value + COST.eachValue * changes.length),
        misses: [{ term, changes }],
      };
    }
    const isAddress = left?.k === 'dot' && this.reader.reads(term, this.step).length === 0;
    return missed(term, isAddress ? COST.otherMessage : COST.guard);
  }
}

function chosen(fit: Fit): Fit {
  return {
    ...fit,
    calls: fit.calls.map((call, i) => (i === 0 ? { ...call, isChosen: true } : call)),
  };
}
