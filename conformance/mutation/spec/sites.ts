/** Finds the expressions of a specification that can be mutated. */
import {
  Analysis,
  anyDefinition,
  type Callee,
  calledBy,
  type DefinitionOf,
  type Expr,
  type ExprOf,
  forEachChild,
  levelOf,
  type Model,
  neverDecides,
  type OpSym,
} from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { contains } from './written.ts';

/**
 * An expression, and the way to change it. `within` names the definition that contains it. With
 * `conjunct`, `x` is a conjunction and only that conjunct changes: it is a name that INSTANCE
 * substitutes, and all uses of such a name share one expression.
 */
export type Site = { readonly x: Expr; readonly within: string; readonly conjunct?: number } & (
  | { readonly k: 'guard' | 'condition' | 'fairness' }
  /** `isWeakened` is false below a negation, where a stronger comparison makes the guard weaker. */
  | {
      readonly k: 'comparison';
      readonly x: ExprOf<'call'>;
      readonly operator: string;
      readonly isWeakened: boolean;
    }
  /** An assignment, or with `update` one of the updates of its EXCEPT. */
  | { readonly k: 'assignment'; readonly update?: number }
  /** `variable` is the index of the variable that the conjunct gives its value, if it does. */
  | { readonly k: 'init'; readonly variable?: number }
);

/**
 * Whether making an expression true more often makes its guard true more often (1), less often
 * (-1), or either (0).
 */
type Polarity = number;

/** `isGuard` holds while only conjunctions and calls lie between the expression and its action. */
interface Position {
  readonly within: string;
  readonly polarity: Polarity;
  readonly isConjunct: boolean;
  readonly isGuard: boolean;
}

/** The variables that have their values at a point of an action. */
type Assigned = ReadonlySet<Name>;
type Name = ExprOf<'ref'>['sym'];

const COMPARISON = /^Naturals!([<>]=?)$/;
/** The resolver gives these names to definitions that the user did not write. */
const UNNAMED: ReadonlySet<string> = new Set(['LAMBDA', 'WITH']);

/** Follows calls into the user's definitions. Built-in definitions are left alone. */
export function definitionsOf(files: ReadonlySet<string>): DefinitionOf {
  return (op) => (files.has(op.loc.source.path) ? anyDefinition(op) : undefined);
}

/** Returns the sites of a model. A definition that is instantiated twice gives its sites twice. */
export function sitesOf(model: Model, definitionOf: DefinitionOf): readonly Site[] {
  const finder = new SiteFinder(model, definitionOf);
  const { init, next, fairness } = model;
  if (init !== undefined) finder.initial(init.x, nameAt(model, init.x, init.name), new Set(), true);
  if (next !== undefined) finder.action(next.x, next.name, new Set(), false);
  for (const x of fairness) finder.fairness(x, nameAt(model, x, 'Spec'));
  return finder.sites.filter(
    ({ k, x, conjunct }) =>
      (k !== 'guard' && k !== 'condition') || conjunct !== undefined || !finder.assigning.has(x),
  );
}

/**
 * The model keeps the parts of its SPECIFICATION without the names of the definitions that they
 * came from.
 */
function nameAt({ module }: Model, x: Expr, otherwise: string): string {
  return (
    module.allDefinitions.find(({ body }) => body !== undefined && contains(body.loc, x.loc))
      ?.name ?? otherwise
  );
}

class SiteFinder {
  readonly sites: Site[] = [];
  /**
   * The formulas that may assign a variable in some call. Without one, the action would only fail
   * for lack of a value.
   */
  readonly assigning: Set<Expr> = new Set();
  private readonly model: Model;
  private readonly analysis: Analysis;
  private readonly definitionOf: DefinitionOf;
  private readonly entered: Map<OpSym, Set<string>> = new Map();
  /** The parameters whose argument has primes in some call. */
  private readonly primedParameters: Set<Callee | Name> = new Set();
  private readonly primedDefinitions: Map<OpSym, boolean> = new Map();

  constructor(model: Model, definitionOf: DefinitionOf) {
    this.model = model;
    this.analysis = new Analysis(model);
    this.definitionOf = definitionOf;
  }

  /**
   * Visits a part of the next-state relation.
   * @returns the variables that are assigned afterwards
   */
  action(x: Expr, within: string, assigned: Assigned, isConjunct: boolean): Assigned {
    const guard: Position = { within, polarity: 1, isConjunct, isGuard: true };
    if (neverDecides(x)) return assigned;
    if (!this.hasPrime(x)) {
      this.condition(x, guard);
      return assigned;
    }
    const parts = branchesOf(x);
    const isCall = x.k === 'call' && !COMPARISON.test(nativeOf(x));
    if (parts !== undefined || isCall) {
      if (this.mayAssign(x)) this.assigning.add(x);
      else if (isConjunct && parts?.isConjunction !== true)
        this.sites.push({ k: 'guard', x, within });
    }
    if (parts !== undefined) {
      for (const value of parts.values ?? []) this.value(value, within);
      if (!parts.isConjunction)
        return common(parts.branches.map((part) => this.action(part, within, assigned, false)));
      return parts.branches.reduce(
        (before, part, i) =>
          this.action(part, within, before, this.isWritten(x, i, 'guard', within)),
        assigned,
      );
    }
    if (isCall) return this.calledAction(x, within, assigned);
    const target = targetOf(x, true);
    if (target?.k === 'ref' && !assigned.has(target.sym)) {
      this.assigning.add(x);
      this.assignment(x, target, within);
      return new Set([...assigned, target.sym]);
    }
    if (target?.k !== 'ref' && this.mayAssign(x)) this.assigning.add(x);
    this.condition(x, guard);
    return assigned;
  }

  /**
   * Returns whether a conjunct is written where it stands. If it is a substituted name instead,
   * this adds its site.
   */
  private isWritten(
    conjunction: Expr,
    conjunct: number,
    k: 'guard' | 'condition' | 'init',
    within: string,
  ): boolean {
    const part = conjunction.k === 'prim' ? conjunction.args[conjunct] : undefined;
    // The model joins the initial parts of a SPECIFICATION into a conjunction of its own.
    if (
      part === undefined ||
      conjunction === this.model.init?.x ||
      contains(conjunction.loc, part.loc)
    )
      return true;
    this.sites.push({ k, x: conjunction, within, conjunct });
    return false;
  }

  private calledAction(x: ExprOf<'call'>, within: string, assigned: Assigned): Assigned {
    const op = this.definitionOf(x.op);
    const primed: number[] = [];
    x.args.forEach((arg, i) => {
      const body = arg.k === 'opArg' ? this.definitionOf(arg.op)?.body : arg;
      if (body === undefined) return;
      if (!this.hasPrime(body)) return this.value(body, within);
      const parameter = op?.params[i];
      if (parameter !== undefined) this.addPrimed(parameter);
      primed.push(i);
      this.action(body, within, assigned, false);
    });
    // The same `v' = e` is an assignment in one call, and a guard in another.
    const role = `action ${primed} ${[...assigned].map(({ name }) => name).sort()}`;
    return op !== undefined && this.enters(op, role)
      ? this.action(op.body, nameOf(op, within), assigned, false)
      : assigned;
  }

  private addPrimed(parameter: Name): void {
    if (!this.primedParameters.has(parameter)) this.primedDefinitions.clear();
    this.primedParameters.add(parameter);
  }

  private assignment(x: Expr, target: Expr, within: string): void {
    const value = x.k === 'prim' ? x.args[1] : undefined;
    if (
      value === undefined ||
      (value.k === 'ref' && target.k === 'ref' && value.sym === target.sym)
    )
      return;
    this.sites.push({ k: 'assignment', x, within });
    if (value.k === 'except' && value.updates.length > 1)
      for (const update of value.updates.keys())
        this.sites.push({ k: 'assignment', x, within, update });
    this.value(value, within);
  }

  /** Visits an expression whose value is used, and not only tested. */
  private value(x: Expr, within: string): void {
    this.condition(x, { within, polarity: 0, isConjunct: false, isGuard: false });
  }

  /** Visits an expression that assigns nothing. */
  private condition(x: Expr, at: Position): void {
    const { within, polarity, isGuard } = at;
    if (neverDecides(x)) return;
    if (x.k === 'let')
      return this.condition(x.body, {
        ...at,
        isConjunct: at.isConjunct && contains(x.loc, x.body.loc),
      });
    if (x.k === 'prim' && x.op === '/\\') {
      for (const [i, part] of x.args.entries())
        this.condition(part, {
          ...at,
          isConjunct:
            polarity === 1 && this.isWritten(x, i, isGuard ? 'guard' : 'condition', within),
        });
      return;
    }
    if (at.isConjunct && polarity === 1)
      this.sites.push({ k: isGuard ? 'guard' : 'condition', x, within });
    if (x.k === 'call') return this.calledCondition(x, at);
    const tested = testedPartsOf(x);
    forEachChild(x, (part) => {
      const sign = tested.get(part) ?? 0;
      this.condition(part, {
        within,
        polarity: polarity * sign,
        isConjunct: false,
        isGuard: false,
      });
    });
  }

  private calledCondition(x: ExprOf<'call'>, at: Position): void {
    const { within, polarity } = at;
    const [, operator] = COMPARISON.exec(nativeOf(x)) ?? [];
    if (operator !== undefined)
      this.sites.push({ k: 'comparison', x, within, operator, isWeakened: polarity !== -1 });
    for (const arg of x.args) {
      const body = arg.k === 'opArg' ? this.definitionOf(arg.op)?.body : arg;
      if (body !== undefined) this.value(body, within);
    }
    const op = this.definitionOf(x.op);
    if (op !== undefined && this.enters(op, `condition ${polarity} ${at.isGuard}`))
      this.condition(op.body, { ...at, within: nameOf(op, within), isConjunct: false });
  }

  /**
   * Visits a part of the initial predicate.
   * @param known the variables that have their values
   * @returns those that have them afterwards
   */
  initial(
    x: Expr,
    within: string,
    known: ReadonlySet<number>,
    isConjunct: boolean,
  ): ReadonlySet<number> {
    if (neverDecides(x)) return known;
    const unknownIn = (y: Expr): readonly number[] =>
      this.analysis.variables(y).filter((v) => !known.has(v));
    const unknown = unknownIn(x);
    const [variable] = unknown;
    const parts = branchesOf(x);
    const target = targetOf(x, false);
    const op = x.k === 'call' ? this.definitionOf(x.op) : undefined;
    // Inside a definition that gets the variable as an argument, an assignment looks like a test.
    const isPassed =
      x.k === 'call' && x.args.some((arg) => arg.k !== 'opArg' && unknownIn(arg).length > 0);
    if (parts?.isConjunction === true) {
      const owner = (part: Expr): string =>
        x === this.model.init?.x ? nameAt(this.model, part, within) : within;
      parts.branches.reduce(
        (before, part, i) =>
          this.initial(part, owner(part), before, this.isWritten(x, i, 'init', within)),
        known,
      );
    } else if (variable === undefined) {
      if (isConjunct) this.sites.push({ k: 'init', x, within });
      if (op !== undefined && this.enters(op, 'init'))
        this.initial(op.body, nameOf(op, within), known, false);
    } else if (isPassed || (target?.k === 'ref' && unknownIn(target).length > 0)) {
      if (unknown.length === 1) this.sites.push({ k: 'init', x, within, variable });
    } else if (op !== undefined) {
      if (this.enters(op, 'init')) this.initial(op.body, nameOf(op, within), known, false);
    } else for (const part of parts?.branches ?? []) this.initial(part, within, known, false);
    return new Set([...known, ...unknown]);
  }

  /** Visits a temporal conjunct of the specification. */
  fairness(x: Expr, within: string): void {
    if (levelOf(x) < 3) return;
    const op = x.k === 'call' ? this.definitionOf(x.op) : undefined;
    const isCompound =
      (x.k === 'prim' && x.op !== '\\/') ||
      (x.k === 'quant' && x.q === 'A') ||
      x.k === 'let' ||
      x.k === 'if';
    const parts = isCompound ? branchesOf(x) : undefined;
    if (op !== undefined) {
      if (this.enters(op, 'fairness')) this.fairness(op.body, nameOf(op, within));
    } else if (parts === undefined) this.sites.push({ k: 'fairness', x, within });
    else for (const part of parts.branches) this.fairness(part, within);
  }

  /** Returns true the first time that a definition is entered in a role. */
  private enters(op: OpSym, role: string): boolean {
    const roles = getOrCompute(this.entered, op, () => new Set());
    const isFirst = !roles.has(role);
    roles.add(role);
    return isFirst;
  }

  /** Whether an expression speaks of the next state. `ENABLED` does not. */
  private hasPrime(x: Expr): boolean {
    const seen = new Set<OpSym>();
    const found = this.findsPrime(x, seen);
    // Of recursive definitions, it is known only now that they have none.
    if (!found) for (const op of seen) this.primedDefinitions.set(op, false);
    return found;
  }

  private findsPrime(x: Expr, seen: Set<OpSym>): boolean {
    if (x.k === 'ref') return this.primedParameters.has(x.sym);
    if (x.k === 'let') return this.findsPrime(x.body, seen);
    if (x.k === 'prim' && x.op === 'ENABLED') return false;
    let found =
      x.k === 'boxAction' ||
      x.k === 'angleAction' ||
      (x.k === 'prim' && (x.op === "'" || x.op === 'UNCHANGED'));
    forEachChild(x, (part) => {
      found ||= this.findsPrime(part, seen);
    });
    return found || calledBy(x).some((callee) => this.callsPrime(callee, seen));
  }

  private callsPrime(callee: Callee, seen: Set<OpSym>): boolean {
    const op = this.definitionOf(callee);
    if (op === undefined) return this.primedParameters.has(callee);
    const known = this.primedDefinitions.get(op);
    if (known !== undefined || seen.has(op)) return known === true;
    seen.add(op);
    const found = this.findsPrime(op.body, seen);
    if (found) this.primedDefinitions.set(op, true);
    return found;
  }

  /** Whether a formula may give a variable its next value. */
  private mayAssign(x: Expr, seen: Set<OpSym> = new Set()): boolean {
    if (!this.hasPrime(x) || (x.k === 'call' && COMPARISON.test(nativeOf(x)))) return false;
    if (x.k === 'ref' || x.k === 'boxAction') return true;
    if (x.k === 'call') {
      const op = this.definitionOf(x.op);
      if (op === undefined || x.args.some((arg) => arg.k === 'opArg' || this.hasPrime(arg)))
        return true;
      return !seen.has(op) && this.mayAssign(op.body, seen.add(op));
    }
    const parts = branchesOf(x);
    if (parts !== undefined) return parts.branches.some((part) => this.mayAssign(part, seen));
    if (x.k !== 'prim') return false;
    const [left] = x.args;
    if (x.op === 'UNCHANGED') return true;
    if (!ASSIGNING.has(x.op) || left === undefined) return false;
    // A parameter, or a definition without parameters, may stand for a variable with or without its
    // prime.
    const name = targetOf(x, true) ?? left;
    return (
      this.hasPrime(left) &&
      (name.k === 'ref' || (name.k === 'call' && (name !== left || name.args.length === 0)))
    );
  }
}

const ASSIGNING: ReadonlySet<string> = new Set(['=', '\\in', '\\subseteq']);

/** The `v` of `v = e`, `v \in S` or `v \subseteq S`, or of the same with `v'`. */
function targetOf(x: Expr, isPrimed: boolean): Expr | undefined {
  const left = x.k === 'prim' && ASSIGNING.has(x.op) ? x.args[0] : undefined;
  if (!isPrimed) return left;
  return left?.k === 'prim' && left.op === "'" ? left.args[0] : undefined;
}

function nativeOf({ op }: ExprOf<'call'>): string {
  return (op.k === 'op' ? op.native : undefined) ?? '';
}

function nameOf(op: OpSym, within: string): string {
  return op.captures || UNNAMED.has(op.name) ? within : op.name;
}

function common(sets: readonly Assigned[]): Assigned {
  return new Set([...(sets[0] ?? [])].filter((sym) => sets.every((set) => set.has(sym))));
}

/**
 * A formula that only combines other formulas. `values` are the expressions that choose among its
 * branches.
 */
interface Branches {
  readonly branches: readonly Expr[];
  readonly values?: readonly Expr[];
  readonly isConjunction?: true;
}

function branchesOf(x: Expr): Branches | undefined {
  switch (x.k) {
    case 'prim':
      if (x.op === '/\\') return { branches: x.args, isConjunction: true };
      if (x.op === '\\/' || x.op === '\\cdot') return { branches: x.args };
      return x.op === '=>' ? { branches: x.args.slice(1), values: x.args.slice(0, 1) } : undefined;
    case 'quant':
      return { branches: [x.body], values: x.bounds.map(({ set }) => set) };
    case 'let':
      return { branches: [x.body] };
    case 'if':
      return { branches: [x.then, x.else], values: [x.cond] };
    case 'case':
      return {
        branches: x.arms.map(({ value }) => value).concat(x.other ?? []),
        values: x.arms.map(({ guard }) => guard),
      };
    case 'boxAction':
    case 'angleAction':
      return { branches: [x.action] };
    default:
      return undefined;
  }
}

/** The parts of a formula whose truth decides its own, each with its polarity. */
function testedPartsOf(x: Expr): ReadonlyMap<Expr, Polarity> {
  const positive = (branchesOf(x)?.branches ?? []).map((part): [Expr, Polarity] => [part, 1]);
  const negated = x.k === 'prim' && (x.op === '~' || x.op === '=>') ? x.args[0] : undefined;
  return new Map(negated === undefined ? positive : [...positive, [negated, -1]]);
}
