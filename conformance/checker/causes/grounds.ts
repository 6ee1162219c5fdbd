/**
 * Says why a conjunct has its value: the values that it reads, and the deciding parts of the
 * definitions that it calls.
 */
import { nth } from '../common/cast.ts';
import { bind, bindLet, type Term } from '../reference/names.ts';
import type { Value } from '../reference/values.ts';
import { type Expr, type ExprOf, forEachChild, mappedVariables } from '../semantics/ir.ts';
import { brief } from './changes.ts';
import type { Fitter, Miss } from './fit.ts';
import { ifPossible } from './reader.ts';

export interface Ground {
  /**
   * The definition or parameter that the formula belongs to. The first ground is the conjunct
   * itself, and has none.
   */
  readonly within: string | undefined;
  readonly formula: string;
  /** Undefined if the formula is an assignment or is not Boolean. */
  readonly holds: boolean | undefined;
  /** Such as `m.term = 1`. */
  readonly facts: readonly string[];
}

const MAX_GROUNDS = 4;
const MAX_VISITS = 24;
const MAX_FACTS = 6;
const MAX_FACT_LENGTH = 120;
/** A shorter definition, such as `Len(log[i])`, says no more than its name. */
const MIN_DEFINITION = 38;

type Named = Term & { readonly within?: string };

export class Grounds {
  private readonly fitter: Fitter;
  private readonly miss: Miss;

  constructor(fitter: Fitter, miss: Miss) {
    this.fitter = fitter;
    this.miss = miss;
  }

  all(): readonly Ground[] {
    const { reader } = this.fitter;
    const grounds: Ground[] = [];
    const open: Named[] = [this.miss.term];
    for (let n = 0; n < Math.min(open.length, MAX_VISITS) && grounds.length < MAX_GROUNDS; n++) {
      const named = nth(open, n);
      const term = this.deciding(named);
      const formula = reader.text(term);
      const value = this.valueOf(term);
      const operands = this.operands(term);
      const bodies = operands.flatMap((operand) => this.bodyOf(operand) ?? []);
      // Conditions explain more than other values, so they come first.
      const conditions = bodies.filter((body) => typeof this.valueOf(body) === 'boolean');
      open.splice(
        n === 0 || typeof value === 'boolean' || this.isRule(named, term) ? n + 1 : open.length,
        0,
        ...conditions,
      );
      if (n < 2 || typeof value !== 'boolean')
        open.push(...bodies.filter((body) => !conditions.includes(body)));
      const holds =
        typeof value === 'boolean' && !(n === 0 && this.miss.changes !== undefined)
          ? value
          : undefined;
      const isTelling =
        n === 0 ||
        (term.x.k !== 'ref' &&
          term.x.k !== 'bool' &&
          (holds !== undefined || this.isRule(named, term)));
      if (!isTelling || grounds.some((ground) => ground.formula === formula)) continue;
      const told = new Set(grounds.flatMap(({ facts }) => facts));
      const facts = operands
        .filter(({ x }) => x !== term.x || holds === undefined)
        .flatMap((operand) => this.factOf(operand) ?? []);
      grounds.push({
        within: named.within,
        formula,
        holds,
        facts: [...new Set(facts)].filter((fact) => !told.has(fact)).slice(0, MAX_FACTS),
      });
    }
    return grounds;
  }

  private isRule(whole: Term, part: Term): boolean {
    return (
      whole.x !== part.x ||
      (part.x.k !== 'record' && this.fitter.reader.text(part).length >= MIN_DEFINITION)
    );
  }

  private valueOf({ x, env }: Term): Value | undefined {
    return ifPossible(() => this.fitter.reader.value(x, env, this.fitter.step));
  }

  private factOf(term: Term): string | undefined {
    const { reader } = this.fitter;
    const name = reader.text(term);
    const value = this.valueOf(term);
    const text = value === undefined ? undefined : ifPossible(() => brief(reader.u, value));
    return text === undefined || text === name || name.length + text.length > MAX_FACT_LENGTH
      ? undefined
      : `${name} = ${text}`;
  }

  private bodyOf({ x, env }: Term): Named | undefined {
    const body = mappedVariables.has(x) ? undefined : this.fitter.reader.names.unfold(x, env);
    if (body === undefined || body.isConstant === true) return undefined;
    return {
      x: body.x,
      env: body.env,
      within: x.k === 'call' ? x.op.name : this.fitter.reader.text({ x, env }),
    };
  }

  /** The smallest part of an expression that decides its value, without entering definitions. */
  private deciding(term: Term): Term {
    const inner = ifPossible(() => this.inner(term));
    return inner === undefined ? term : this.deciding(inner);
  }

  private inner(term: Term): Term | undefined {
    const { x, env } = term;
    const { reader, step } = this.fitter;
    const value = this.valueOf(term);
    const same = (parts: readonly Term[]): Term | undefined =>
      parts.find((part) => this.valueOf(part) === value);
    switch (x.k) {
      case 'let':
        return { x: x.body, env: bindLet(x, env) };
      case 'prim':
        return x.op === (value === true ? '\\/' : '/\\')
          ? same(x.args.map((arg) => ({ x: arg, env })))
          : undefined;
      case 'quant':
        if ((x.q === 'E') === value) return same(reader.instances(x, env, step));
        return value === false && this.fitter.fit(term).taken.length > 0
          ? this.fitter.nearest(reader.instances(x, env, step))?.term
          : undefined;
      case 'setFilter':
        return value !== undefined && reader.u.list(value).length === 0
          ? this.lastRejected(x, term)
          : undefined;
      case 'record': {
        const field = x.fields.find(({ name }) =>
          this.miss.changes?.some(({ part }) => part.includes(`"${name}"`)),
        );
        return field && { x: field.value, env };
      }
      default:
        return undefined;
    }
  }

  /** The names, selections and calls in an expression that have one value. */
  private operands(term: Term): readonly Term[] {
    const { x, env } = term;
    if (x.k === 'prim' && (x.op === "'" || x.op === 'UNCHANGED')) return [];
    if (x.k === 'except')
      return x.updates.flatMap((update) => this.operands(this.updated(x, update, term)));
    if (x.k === 'setFilter') return this.operands(this.lastRejected(x, term) ?? { x: x.body, env });
    const instance =
      x.k === 'quant' || x.k === 'fcn' ? ifPossible(() => this.example(x, term)) : undefined;
    if (instance !== undefined) return this.operands(instance);
    const condition = x.k === 'if' ? this.valueOf({ x: x.cond, env }) : undefined;
    if (x.k === 'if' && condition !== undefined)
      return [x.cond, condition ? x.then : x.else].flatMap((part) =>
        this.operands({ x: part, env }),
      );
    const isSelection =
      x.k === 'ref' || x.k === 'dot' || x.k === 'fcnApply' || mappedVariables.has(x);
    const isOperand =
      (isSelection || (x.k === 'call' && /^(?!(Append|SubSeq|SelectSeq)$)\w/.test(x.op.name))) &&
      this.valueOf(term) !== undefined;
    if (isOperand && isSelection) return [term];
    const children: Expr[] = [];
    forEachChild(x, (child) => children.push(child));
    return [
      ...(isOperand ? [term] : []),
      ...children.flatMap((child) => this.operands({ x: child, env })),
    ];
  }

  /**
   * The body of a quantifier for its most telling witness, or of a function for the key that
   * differs.
   */
  private example(x: ExprOf<'quant' | 'fcn'>, { env }: Term): Term | undefined {
    const { reader, step } = this.fitter;
    const all = reader.instances({ ...x, k: 'setMap' }, env, step);
    if (x.k === 'quant')
      return x.q === 'E'
        ? this.fitter.nearest(all)?.term
        : all.find((one) => this.valueOf(one) === false);
    const key: Expr = { k: 'ref', sym: nth(nth(x.bounds, 0).syms, 0), loc: x.loc };
    const keys = all.map((one) => reader.u.show(reader.value(key, one.env, step)));
    return all[
      keys.indexOf(this.miss.changes?.[0]?.part.findLast((one) => keys.includes(one)) ?? '')
    ];
  }

  /** The condition of a filter for the element that comes nearest to passing it. */
  private lastRejected({ bound, body, loc }: ExprOf<'setFilter'>, { env }: Term): Term | undefined {
    const { reader, step } = this.fitter;
    return ifPossible(() => {
      const all = reader.instances({ k: 'setMap', bounds: [bound], body, loc }, env, step);
      return this.fitter.nearest(all.filter((one) => this.valueOf(one) === false).reverse())?.term;
    });
  }

  /** The new value in an EXCEPT, with a meaning for `@`. */
  private updated(
    { fn, loc }: ExprOf<'except'>,
    { path, at, value }: ExprOf<'except'>['updates'][number],
    { env }: Term,
  ): Term {
    const x = path.reduce(
      (of: Expr, key): Expr =>
        key.k === 'field'
          ? { k: 'dot', rec: of, field: key.name, loc }
          : { k: 'fcnApply', fn: of, arg: key.arg, loc },
      fn,
    );
    const old = this.valueOf({ x, env });
    return { x: value, env: old === undefined ? env : bind(env, at, old) };
  }
}
