/**
 * The mutants of a specification: their names and places, and the model that each of them gives.
 */
import {
  algorithmPlaces,
  type ConstSym,
  type DefinitionOf,
  type Edit,
  type Expr,
  type Loc,
  levelOfOperator,
  type Model,
  Rewriter,
  type Source,
  writtenText,
} from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { changeHash } from '../verdict.ts';
import { definitionsOf, type Site, sitesOf } from './sites.ts';
import { operandPlaces } from './written.ts';

export const KINDS = [
  'guard',
  'condition',
  'comparison',
  'assignment',
  'init',
  'fairness',
] as const;
export type Kind = (typeof KINDS)[number];

/**
 * The description of a mutant. It is plain data, and the same in every thread and in every model of
 * the specification.
 */
export interface SpecMutant {
  /**
   * The name of the definition and a hash of the change. The id stays the same until the mutated
   * expression changes.
   */
  readonly id: string;
  readonly kind: Kind;
  readonly title: string;
  /** The mutated expression, on one line. */
  readonly text: string;
  readonly module: string;
  /** For PlusCal, the place is in the algorithm if the translation matches it. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly lastLine: number;
}

/** The mutants of one model. */
export class Mutants {
  /** In the order of the text. */
  readonly all: readonly SpecMutant[];
  /**
   * The number of sites in the bookkeeping of a PlusCal translation, such as `pc`, which the user
   * cannot get wrong.
   */
  readonly generated: number;
  private readonly model: Model;
  private readonly definitionOf: DefinitionOf;
  private readonly sites: Map<string, Site> = new Map();

  /** @param files the user's modules */
  constructor(model: Model, files: readonly Source[]) {
    this.model = model;
    this.definitionOf = definitionsOf(new Set(files.map(({ path }) => path)));
    const algorithms = new Map(files.map((source) => [source.path, algorithmPlaces(source)]));
    const sites = distinct(sitesOf(model, this.definitionOf)).filter(({ x }) =>
      algorithms.has(x.loc.source.path),
    );
    const seen = new Map<string, number>();
    const all = sites.flatMap((site) => {
      const loc = siteLoc(site);
      const place = algorithms.get(loc.source.path)?.(loc) ?? loc;
      if (place === 'generated') return [];
      const mutant = describe(site, place, model, seen);
      this.sites.set(mutant.id, site);
      return [mutant];
    });
    this.all = all.sort((a, b) =>
      a.file === b.file ? a.line - b.line || a.column - b.column : a.file < b.file ? -1 : 1,
    );
    this.generated = sites.length - all.length;
  }

  /**
   * Returns the mutated model.
   * @param valuesOf gives some values that a variable has in the original's states
   */
  modelOf(id: string, valuesOf: (variable: number) => readonly number[]): Model {
    const { model, definitionOf } = this;
    const site = this.sites.get(id);
    if (site === undefined) throw new Error(`internal: the model has no mutant ${id}`);
    const values = new Map(model.values);
    const starts = (v: number, loc: Loc): readonly Expr[] =>
      valuesOf(v).map((value) => constantOf(value, loc, values));
    const isSite = (x: Expr): boolean =>
      isSame(x, site.x) || (site.k === 'fairness' && standsFor(x, site.x, definitionOf));
    // Each replacement is made once, because one for Init adds constants.
    const replaced = new Map<Expr, Expr>();
    const edit: Edit = (x) =>
      isSite(x)
        ? getOrCompute(replaced, x, () => replacementOf(x, site, model, starts))
        : undefined;
    const mutated = new Rewriter(edit, definitionOf);
    const inFormula = <T extends { readonly x: Expr }>(formula: T): T => ({
      ...formula,
      x: mutated.expression(formula.x),
    });
    if (site.k === 'init') return { ...model, values, init: model.init && inFormula(model.init) };
    const fairness = model.fairness.map((x) => mutated.expression(x));
    if (site.k === 'fairness') return { ...model, fairness };
    const next = model.next && inFormula(model.next);
    return { ...withActions(model, definitionOf, mutated), next, fairness };
  }
}

/**
 * Lets the properties see the mutated actions, as in `ENABLED Send`. They keep all other
 * definitions, because a property that shares a predicate with a guard would otherwise be weakened
 * together with the guard.
 */
function withActions(model: Model, definitionOf: DefinitionOf, mutated: Rewriter): Model {
  const edit: Edit = (x) => {
    const op = x.k === 'call' ? definitionOf(x.op) : undefined;
    if (x.k !== 'call' || op === undefined || op.captures || levelOfOperator(op) !== 2)
      return undefined;
    const copy = mutated.copyOf(op);
    return copy && { ...x, op: copy };
  };
  const properties = new Rewriter(edit, definitionOf);
  const all = <T extends { readonly x: Expr }>(formulas: readonly T[]): readonly T[] =>
    formulas.map((formula) => ({ ...formula, x: properties.expression(formula.x) }));
  return {
    ...model,
    invariants: all(model.invariants),
    impliedActions: model.impliedActions.map((property) => ({
      ...property,
      action: properties.expression(property.action),
    })),
    liveness: all(model.liveness),
    actionConstraints: all(model.actionConstraints),
  };
}

/**
 * Each instance of a module has its own copy of an expression. A mutant changes all copies, as an
 * edit of the text would.
 */
function isSame(a: Expr, b: Expr): boolean {
  const p = a.loc;
  const q = b.loc;
  const isThere =
    p.line === q.line && p.col === q.col && p.endLine === q.endLine && p.endCol === q.endCol;
  return (
    isThere &&
    p.source.path === q.source.path &&
    a.k === b.k &&
    (a.k !== 'prim' || b.k !== 'prim' || a.op === b.op)
  );
}

/**
 * Whether `x` only wraps `inner`. The checker refuses what is left of `Fair(A)` if `Fair` is no
 * longer a temporal formula.
 */
function standsFor(x: Expr, inner: Expr, definitionOf: DefinitionOf): boolean {
  const op = x.k === 'call' ? definitionOf(x.op) : undefined;
  const body = x.k === 'let' ? x.body : op?.recursive === false ? op.body : undefined;
  return body !== undefined && (isSame(body, inner) || standsFor(body, inner, definitionOf));
}

/**
 * Keeps one site for each change of the text, in the order of the text. A guard wins over the same
 * expression as a condition.
 */
function distinct(sites: readonly Site[]): readonly Site[] {
  const byChange = new Map<string, Site>();
  for (const site of sites) {
    const { source, line, col, endLine, endCol } = siteLoc(site);
    const kind = site.k === 'condition' ? 'guard' : site.k;
    const how = site.k === 'comparison' ? site.isWeakened : kind;
    const key = [source.path, line, col, endLine, endCol, how].join(' ');
    if (!byChange.has(key) || site.k === 'guard') byChange.set(key, site);
  }
  return [...byChange.values()].sort(
    (a, b) => a.x.loc.line - b.x.loc.line || a.x.loc.col - b.x.loc.col,
  );
}

function siteLoc(site: Site): Loc {
  if (site.conjunct !== undefined && site.x.k === 'prim')
    return operandPlaces(site.x)[site.conjunct] ?? site.x.loc;
  const value = site.k === 'assignment' && site.x.k === 'prim' ? site.x.args[1] : undefined;
  const update =
    value?.k === 'except' && site.k === 'assignment' ? value.updates[site.update ?? -1] : undefined;
  return (update ?? site.x).loc;
}

function describe(site: Site, place: Loc, model: Model, seen: Map<string, number>): SpecMutant {
  const { within, k: kind } = site;
  const text = writtenText(siteLoc(site));
  const module = place.source.path.replace(/^.*[/\\]|\.tla$/gi, '');
  const title = `${within} ${changeText(site, text, model)}`;
  const id = `${within}-${changeHash(seen, [module, within, text, ...(kind === 'guard' ? [] : [title])])}`;
  return {
    id,
    kind,
    title,
    text,
    module,
    file: place.source.path,
    line: place.line,
    column: place.col,
    lastLine: place.endLine,
  };
}

function changeText(site: Site, text: string, { module }: Model): string {
  if (site.k === 'comparison') return `with ${comparisonText(site)} for ${text}`;
  if (site.k === 'assignment')
    return site.update === undefined
      ? `leaves ${assignedName(site.x)} unchanged`
      : `without the update ${text}`;
  if (site.k !== 'init' || site.variable === undefined) return `without ${text}`;
  return `lets ${assignedName(site.x) ?? module.variables[site.variable]?.name} start with a later value`;
}

/** The `v` of `v = e` or `v' = e`, as it is written. */
function assignedName(x: Expr): string | undefined {
  return x.k === 'prim' ? /\w+/.exec(writtenText(x.loc))?.[0] : undefined;
}

type Comparison = Extract<Site, { readonly k: 'comparison' }>;

/** The operand that gets 1 added. Adding it to the larger side weakens the comparison. */
function increasedOperand({ operator, isWeakened }: Comparison): number {
  return operator.startsWith('<') === isWeakened ? 1 : 0;
}

function comparisonText(site: Comparison): string {
  const { x, operator, isWeakened } = site;
  const operands = operandPlaces(x).map((place) => asSummand(writtenText(place)));
  const isStrict = operator.length === 1;
  if (isStrict === isWeakened)
    return operands.join(` ${isStrict ? `${operator}=` : operator.slice(0, 1)} `);
  return operands
    .map((text, i) => (i === increasedOperand(site) ? `${text} + 1` : text))
    .join(` ${operator} `);
}

/** Adds parentheses unless the text binds at least as tightly as `+`. */
function asSummand(text: string): string {
  let outer = text.replace(/"(?:[^"\\]|\\.)*"|\\div\b/g, ' ');
  for (let before = ''; before !== outer; )
    [before, outer] = [outer, outer.replace(/[([{][^()[\]{}]*[)\]}]/g, ' ')];
  return /\b(IF|CASE|LET|CHOOSE)\b|\+\+|[^\w\s.!'@+*^-]/.test(outer) ? `(${text})` : text;
}

/**
 * Returns the mutated form of `x`, which is the site's expression or a copy of it.
 * @param starts gives a variable's further initial values
 */
function replacementOf(
  x: Expr,
  site: Site,
  model: Model,
  starts: (variable: number, loc: Loc) => readonly Expr[],
): Expr {
  const { loc } = x;
  const equal = (left: Expr, right: Expr): Expr => ({
    k: 'prim',
    op: '=',
    args: [left, right],
    loc,
  });
  const [left, right] = x.k === 'prim' ? x.args : [];
  const always: Expr = { k: 'bool', value: true, loc };
  if (site.conjunct !== undefined && x.k === 'prim')
    return { ...x, args: x.args.map((arg, i) => (i === site.conjunct ? always : arg)) };
  if (site.k === 'comparison' && x.k === 'call') {
    const plus = model.module.definitionIn('Naturals', '+');
    if (plus === undefined) throw new Error('internal: a comparison without the module Naturals');
    const one: Expr = { k: 'num', value: 1n, loc };
    return {
      ...x,
      args: x.args.map((arg, i) =>
        i === increasedOperand(site) ? { k: 'call', op: plus, args: [arg, one], loc } : arg,
      ),
    };
  }
  if (site.k === 'assignment' && left?.k === 'prim' && left.args[0] !== undefined) {
    const isPartial = site.update !== undefined && right?.k === 'except';
    return equal(
      left,
      isPartial
        ? { ...right, updates: right.updates.filter((_, i) => i !== site.update) }
        : left.args[0],
    );
  }
  if (site.k !== 'init' || site.variable === undefined) return always;
  // A variable needs some value. It may now start with the values that it reaches later. Each
  // instance has a variable of its own.
  const sym =
    x.k === 'call'
      ? model.module.variables[site.variable]
      : left?.k === 'ref'
        ? left.sym
        : undefined;
  if (sym?.k !== 'var') return x;
  return {
    k: 'prim',
    op: '\\/',
    args: [x, ...starts(sym.index, loc).map((value) => equal({ k: 'ref', sym, loc }, value))],
    loc,
  };
}

/** An expression for a value of the heap. It adds the value to `values`. */
function constantOf(value: number, loc: Loc, values: Map<ConstSym, number>): Expr {
  const sym: ConstSym = { k: 'const', name: 'value', arity: 0, loc };
  values.set(sym, value);
  return { k: 'ref', sym, loc };
}
