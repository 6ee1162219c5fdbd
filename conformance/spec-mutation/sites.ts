/** Finds the expressions of a specification that can be mutated. */
import type { Model } from '../checker/index.ts';
import { Analysis, type Callee, forEachChild, levelOf, type OpSym, type X } from '../checker/internal.ts';
import { calleesOf, type DefinitionOf } from './rewrite.ts';

type XOf<K extends X['k']> = Extract<X, { readonly k: K }>;

/** An expression, and the way to change it. `within` names the definition that contains it. */
export type Site = { readonly x: X; readonly within: string } & (
  | { readonly k: 'guard' | 'condition' | 'fairness' }
  /** `isWeakened` is false below a negation, where a stronger comparison makes the guard weaker. */
  | { readonly k: 'comparison'; readonly x: XOf<'call'>; readonly operator: string; readonly isWeakened: boolean }
  /** An assignment, or with `update` one of the updates of its EXCEPT. */
  | { readonly k: 'assignment'; readonly update?: number }
  /** `target` is the variable, if the conjunct gives it its value. */
  | { readonly k: 'init'; readonly target: X | undefined }
);

/** Whether making an expression true more often makes its guard true more often (1), less often (-1), or either (0). */
type Polarity = 1 | 0 | -1;

/** `isGuard` holds while only conjunctions and calls lie between the expression and its action. */
interface Position {
  readonly within: string;
  readonly polarity: Polarity;
  readonly isConjunct: boolean;
  readonly isGuard: boolean;
}

/** The variables that have their values at a point of an action. */
type Assigned = ReadonlySet<Name>;
type Name = XOf<'ref'>['sym'];

const COMPARISON = /^Naturals!([<>]=?)$/;
/** An assertion is a property and not a guard, and printing decides nothing. */
const NOT_MUTATED: ReadonlySet<string> = new Set(['Assert', 'Print', 'PrintT', 'TLCSet'].map((name) => `TLC!${name}`));
/** The resolver gives these names to definitions that the user did not write. */
const UNNAMED: ReadonlySet<string> = new Set(['LAMBDA', 'WITH']);

/** Follows calls into the user's definitions. Built-in definitions and those that the configuration gives a value are left alone. */
export function definitionsOf(model: Model, files: ReadonlySet<string>): DefinitionOf {
  const analysis = new Analysis(model);
  const hasBody = (op: OpSym): op is OpSym & { readonly body: X } => op.body !== undefined && op.native === undefined;
  return (callee) => {
    const op = analysis.target(callee);
    return op.k === 'op' && hasBody(op) && !model.values.has(op) && files.has(op.loc.source.path) ? op : undefined;
  };
}

/** Returns the sites of a model. A definition that is instantiated twice gives its sites twice. */
export function sitesOf(model: Model, definitionOf: DefinitionOf): readonly Site[] {
  const finder = new SiteFinder(model, definitionOf);
  const { init, next, fairness } = model;
  if (init !== undefined) finder.initial(init.x, init.name, new Set(), true);
  if (next !== undefined) finder.action(next.x, next.name, new Set(), false);
  for (const x of fairness) finder.fairness(x, 'Spec');
  return finder.sites;
}

class SiteFinder {
  readonly sites: Site[] = [];
  private readonly analysis: Analysis;
  private readonly definitionOf: DefinitionOf;
  private readonly entered: Map<OpSym, Set<string>> = new Map();
  /** The parameters whose argument has primes in some call. */
  private readonly primedParameters: Set<Callee | Name> = new Set();
  private readonly primedDefinitions: Map<OpSym, boolean> = new Map();

  constructor(model: Model, definitionOf: DefinitionOf) {
    this.analysis = new Analysis(model);
    this.definitionOf = definitionOf;
  }

  /** Visits a part of the next-state relation. @returns the variables that are assigned afterwards */
  action(x: X, within: string, assigned: Assigned, isConjunct: boolean): Assigned {
    const guard: Position = { within, polarity: 1, isConjunct, isGuard: true };
    if (isIgnored(x)) return assigned;
    if (!this.hasPrime(x)) {
      this.condition(x, guard);
      return assigned;
    }
    const parts = branchesOf(x);
    if (parts !== undefined) {
      for (const value of parts.values) this.value(value, within);
      const visit = (before: Assigned, part: X): Assigned => this.action(part, within, before, parts.isConjunction);
      return parts.isConjunction ? parts.branches.reduce(visit, assigned) : common(parts.branches.map((part) => visit(assigned, part)));
    }
    if (x.k === 'call' && !COMPARISON.test(nativeOf(x))) return this.calledAction(x, within, assigned);
    const target = targetOf(x, true);
    if (target?.k === 'ref' && !assigned.has(target.sym)) {
      this.assignment(x, target, within);
      return new Set([...assigned, target.sym]);
    }
    // Without a conjunct that may assign a variable, the action would only fail for lack of a value.
    this.condition(x, { ...guard, isConjunct: isConjunct && !this.mayAssign(x) });
    return assigned;
  }

  private calledAction(x: XOf<'call'>, within: string, assigned: Assigned): Assigned {
    const op = this.definitionOf(x.op);
    x.args.forEach((arg, i) => {
      const body = arg.k === 'opArg' ? this.definitionOf(arg.op)?.body : arg;
      if (body === undefined) return;
      if (!this.hasPrime(body)) return this.value(body, within);
      const parameter = op?.params[i];
      if (parameter !== undefined) this.primedParameters.add(parameter);
      this.action(body, within, assigned, false);
    });
    return op !== undefined && this.enters(op, 'action') ? this.action(op.body, nameOf(op, within), assigned, false) : assigned;
  }

  private assignment(x: X, target: X, within: string): void {
    const value = x.k === 'prim' ? x.args[1] : undefined;
    if (value === undefined || (value.k === 'ref' && target.k === 'ref' && value.sym === target.sym)) return;
    this.sites.push({ k: 'assignment', x, within });
    if (value.k === 'except' && value.updates.length > 1)
      for (const update of value.updates.keys()) this.sites.push({ k: 'assignment', x, within, update });
    this.value(value, within);
  }

  /** Visits an expression whose value is used, and not only tested. */
  private value(x: X, within: string): void {
    this.condition(x, { within, polarity: 0, isConjunct: false, isGuard: false });
  }

  /** Visits an expression that assigns nothing. */
  private condition(x: X, at: Position): void {
    const { within, polarity, isGuard } = at;
    if (isIgnored(x)) return;
    if (x.k === 'let') return this.condition(x.body, at);
    if (x.k === 'prim' && x.op === '/\\') {
      for (const part of x.args) this.condition(part, { ...at, isConjunct: true });
      return;
    }
    if (at.isConjunct && polarity === 1) this.sites.push({ k: isGuard ? 'guard' : 'condition', x, within });
    if (x.k === 'call') return this.calledCondition(x, at);
    const tested = testedPartsOf(x);
    forEachChild(x, (part) => {
      const sign = tested.get(part) ?? 0;
      this.condition(part, {
        within,
        polarity: polarity === 0 || sign === 0 ? 0 : polarity === sign ? 1 : -1,
        isConjunct: false,
        isGuard: false,
      });
    });
  }

  private calledCondition(x: XOf<'call'>, at: Position): void {
    const { within, polarity } = at;
    const [, operator] = COMPARISON.exec(nativeOf(x)) ?? [];
    if (operator !== undefined) this.sites.push({ k: 'comparison', x, within, operator, isWeakened: polarity !== -1 });
    for (const arg of x.args) {
      const body = arg.k === 'opArg' ? this.definitionOf(arg.op)?.body : arg;
      if (body !== undefined) this.value(body, within);
    }
    const op = this.definitionOf(x.op);
    if (op !== undefined && this.enters(op, `condition ${polarity} ${at.isGuard}`))
      this.condition(op.body, { ...at, within: nameOf(op, within), isConjunct: false });
  }

  /** Visits a part of the initial predicate. @returns the variables that are assigned afterwards */
  initial(x: X, within: string, assigned: Assigned, isConjunct: boolean): Assigned {
    if (isIgnored(x)) return assigned;
    const target = targetOf(x, false);
    if (target?.k === 'ref' && target.sym.k === 'var' && !assigned.has(target.sym)) {
      this.sites.push({ k: 'init', x, within, target });
      return new Set([...assigned, target.sym]);
    }
    const variables = this.analysis.variables(x);
    const known = new Set([...assigned].map((sym) => (sym.k === 'var' ? sym.index : -1)));
    if (variables.every((v) => known.has(v)) && !(x.k === 'prim' && x.op === '/\\')) {
      if (isConjunct) this.sites.push({ k: 'init', x, within, target: undefined });
      return assigned;
    }
    const op = x.k === 'call' ? this.definitionOf(x.op) : undefined;
    if (op !== undefined) return this.enters(op, 'init') ? this.initial(op.body, nameOf(op, within), assigned, false) : assigned;
    const parts = branchesOf(x);
    if (parts === undefined) return assigned;
    const visit = (before: Assigned, part: X): Assigned => this.initial(part, within, before, parts.isConjunction);
    return parts.isConjunction ? parts.branches.reduce(visit, assigned) : common(parts.branches.map((part) => visit(assigned, part)));
  }

  /** Visits a temporal conjunct of the specification. */
  fairness(x: X, within: string): void {
    if (levelOf(x) < 3) return;
    const op = x.k === 'call' ? this.definitionOf(x.op) : undefined;
    const isCompound = (x.k === 'prim' && x.op !== '\\/') || (x.k === 'quant' && x.q === 'A') || x.k === 'let' || x.k === 'if';
    const parts = isCompound ? branchesOf(x) : undefined;
    if (op !== undefined) {
      if (this.enters(op, 'fairness')) this.fairness(op.body, nameOf(op, within));
    } else if (parts === undefined) this.sites.push({ k: 'fairness', x, within });
    else for (const part of parts.branches) this.fairness(part, within);
  }

  /** Returns true the first time that a definition is entered in a role. */
  private enters(op: OpSym, role: string): boolean {
    const roles = this.entered.get(op) ?? new Set();
    this.entered.set(op, roles);
    const isFirst = !roles.has(role);
    roles.add(role);
    return isFirst;
  }

  /** Whether an expression speaks of the next state. `ENABLED` does not. */
  private hasPrime(x: X): boolean {
    if (x.k === 'ref') return this.primedParameters.has(x.sym);
    if (x.k === 'let') return this.hasPrime(x.body);
    if (x.k === 'prim' && x.op === 'ENABLED') return false;
    let found = x.k === 'boxAction' || x.k === 'angleAction' || (x.k === 'prim' && (x.op === "'" || x.op === 'UNCHANGED'));
    forEachChild(x, (part) => {
      found ||= this.hasPrime(part);
    });
    return found || calleesOf(x).some((callee) => this.callsPrime(callee));
  }

  private callsPrime(callee: Callee): boolean {
    const op = this.definitionOf(callee);
    if (op === undefined) return this.primedParameters.has(callee);
    const known = this.primedDefinitions.get(op);
    if (known !== undefined) return known;
    // A recursive definition gets its answer from the rest of its body.
    this.primedDefinitions.set(op, false);
    const found = this.hasPrime(op.body);
    this.primedDefinitions.set(op, found);
    return found;
  }

  /** Whether a primed formula may give a variable its value in a way that `action` does not follow. */
  private mayAssign(x: X): boolean {
    if (x.k !== 'prim') return x.k !== 'call';
    const [left] = x.args;
    if (!ASSIGNING.has(x.op) || left === undefined) return false;
    return left.k === 'ref' ? this.hasPrime(left) : left.k === 'call' ? this.hasPrime(left) && left.args.length === 0 : isPrimedCall(left);
  }
}

const ASSIGNING: ReadonlySet<string> = new Set(['=', '\\in', '\\subseteq']);

/** `v'`, where `v` is a definition that may stand for a variable. */
function isPrimedCall(x: X): boolean {
  return x.k === 'prim' && x.op === "'" && x.args[0]?.k === 'call';
}

/** The `v` of `v = e`, `v \in S` or `v \subseteq S`, or of the same with `v'`. */
function targetOf(x: X, isPrimed: boolean): X | undefined {
  const left = x.k === 'prim' && ASSIGNING.has(x.op) ? x.args[0] : undefined;
  if (!isPrimed) return left;
  return left?.k === 'prim' && left.op === "'" ? left.args[0] : undefined;
}

function nativeOf({ op }: XOf<'call'>): string {
  return (op.k === 'op' ? op.native : undefined) ?? '';
}

function isIgnored(x: X): boolean {
  return x.k === 'bool' || (x.k === 'prim' && x.op === 'UNCHANGED') || (x.k === 'call' && NOT_MUTATED.has(nativeOf(x)));
}

function nameOf(op: OpSym, within: string): string {
  return op.captures || UNNAMED.has(op.name) ? within : op.name;
}

function common(sets: readonly Assigned[]): Assigned {
  return new Set([...(sets[0] ?? [])].filter((sym) => sets.every((set) => set.has(sym))));
}

/** A formula that only combines other formulas. `values` are the expressions that choose among its branches. */
interface Branches {
  readonly branches: readonly X[];
  readonly values: readonly X[];
  readonly isConjunction: boolean;
}

function branchesOf(x: X): Branches | undefined {
  const of = (branches: readonly X[], values: readonly X[] = []): Branches => ({ branches, values, isConjunction: false });
  switch (x.k) {
    case 'prim':
      if (x.op === '/\\') return { ...of(x.args), isConjunction: true };
      if (x.op === '\\/' || x.op === '\\cdot') return of(x.args);
      return x.op === '=>' ? of(x.args.slice(1), x.args.slice(0, 1)) : undefined;
    case 'quant':
      return of(
        [x.body],
        x.bounds.map(({ set }) => set),
      );
    case 'let':
      return of([x.body]);
    case 'if':
      return of([x.then, x.else], [x.cond]);
    case 'case':
      return of(
        [...x.arms.map(({ value }) => value), ...(x.other === undefined ? [] : [x.other])],
        x.arms.map(({ guard }) => guard),
      );
    case 'boxAction':
    case 'angleAction':
      return of([x.action]);
    default:
      return undefined;
  }
}

/** The parts of a formula whose truth decides its own, each with its polarity. */
function testedPartsOf(x: X): ReadonlyMap<X, Polarity> {
  const positive = (branchesOf(x)?.branches ?? []).map((part): [X, Polarity] => [part, 1]);
  const negated = x.k === 'prim' && (x.op === '~' || x.op === '=>') ? x.args[0] : undefined;
  return new Map(negated === undefined ? positive : [...positive, [negated, -1]]);
}
