/**
 * The resolved form of a specification: every name is a symbol object, every INSTANCE is expanded
 * into definitions of its own, infix symbols of the language proper are `prim` nodes. The compiler
 * reads only this.
 */

import { type Loc, type Source, TlaError } from '../common/errors.ts';
import type { AstExpr } from '../syntax/ast.ts';

/** A declared CONSTANT of the root module (those of instantiated modules are substituted away). */
export interface ConstSym {
  readonly k: 'const';
  readonly name: string;
  readonly arity: number;
  readonly loc: Loc;
}

/** A declared VARIABLE; `index` is its position in the state. */
export interface VarSym {
  readonly k: 'var';
  readonly name: string;
  readonly index: number;
  readonly loc: Loc;
}

/**
 * An operator's parameter or a bound variable; `arity` > 0 only for operator parameters that are
 * operators.
 */
export interface ParamSym {
  readonly k: 'param';
  readonly name: string;
  readonly arity: number;
  readonly loc: Loc;
}

/**
 * A definition. For an operator of a standard module, `native` names the built-in implementation,
 * which takes precedence over the body.
 */
export interface OpSym {
  readonly k: 'op';
  readonly name: string;
  readonly module: string;
  readonly loc: Loc;
  readonly params: readonly ParamSym[];
  /** How many leading `params` come from a parametrised INSTANCE. */
  readonly instanceParams: number;
  body: Expr | undefined;
  native: string | undefined;
  /**
   * Computes a native operator that a tool has added to a formula. Its arguments may be lazy sets.
   */
  readonly host?: (...values: number[]) => number;
  /** Its body may reach itself: compiled to a JavaScript function, never inlined. */
  recursive: boolean;
  /** Defined in a LET or as a LAMBDA: it may refer to parameters of its surroundings. */
  readonly captures: boolean;
  /** Set for a definition of an instance as it appears in the instantiating module. */
  readonly outside?: true;
  /** Set for a named assumption or theorem, which formulas can use but configurations cannot. */
  readonly isFact?: true;
  /** Set for an expression that an INSTANCE substitutes for a variable. */
  readonly substitute?: true;
}

export type Callee = OpSym | ParamSym | ConstSym;

/** An operator passed as an argument. */
export interface OpArg {
  readonly k: 'opArg';
  readonly op: Callee;
  readonly loc: Loc;
  readonly replaces?: Callee;
}
export type Arg = Expr | OpArg;

/** `x \in S` (one symbol) or `<<x, y>> \in S` (tuple: several). */
export interface Binder {
  readonly syms: readonly ParamSym[];
  readonly tuple: boolean;
  readonly set: Expr;
}

export interface ExceptUpdate {
  readonly path: readonly (
    | { readonly k: 'index'; readonly arg: Expr }
    | { readonly k: 'field'; readonly name: string }
  )[];
  /** The symbol that stands for `@` in `value`. */
  readonly at: ParamSym;
  readonly value: Expr;
  readonly loc: Loc;
}

/**
 * The action of ENABLED, WF or SF in an instance that does more than rename variables. The
 * instance's variables have next values of their own, whatever is substituted for them (Specifying
 * Systems, 17.8).
 */
export interface OwnAction {
  readonly action: Expr;
  /** The subscript, for fairness. */
  readonly sub: Expr | undefined;
  readonly variables: readonly VarSym[];
  /**
   * The expressions that are substituted for the variables. Each use of a variable is this very
   * node.
   */
  readonly values: readonly Expr[];
}

/**
 * The instance's variable that a node stands for. As in TLC, a variable that is only renamed is the
 * same inside and outside.
 * @param renamed for each substitute, the variable that it is, if any
 */
export function ownVariable(
  { variables, values }: OwnAction,
  renamed: readonly (VarSym | undefined)[],
  x: Expr,
): VarSym | undefined {
  return (
    variables[values.indexOf(x)] ??
    (x.k === 'ref' && x.sym.k === 'var' ? variables[renamed.indexOf(x.sym)] : undefined)
  );
}

/**
 * The substitutes that an ENABLED, WF or SF may evaluate, even if only an argument mentions them.
 */
export function substitutesOf(x: Expr): readonly Expr[] {
  return (x.k === 'prim' || x.k === 'fairness' ? x.own?.values : undefined) ?? [];
}

/** The action whose steps an ENABLED looks for. */
export function searched({ action, sub }: OwnAction): Expr {
  return sub === undefined ? action : { k: 'angleAction', action, sub, loc: action.loc };
}

/**
 * Resolved expressions. `prim` operators: see `PRIMITIVES` in scope.ts; `/\` and `\/` take any
 * number of arguments. If the configuration has overridden a name, `replaces` is the name that the
 * text has. It never changes a value, but it names actions and properties, so reports, bindings and
 * `validate` depend on it.
 */
export type Expr = { readonly loc: Loc; readonly replaces?: Callee } & (
  | { readonly k: 'num'; readonly value: bigint }
  | { readonly k: 'str'; readonly value: string }
  | { readonly k: 'bool'; readonly value: boolean }
  | { readonly k: 'ref'; readonly sym: ConstSym | VarSym | ParamSym }
  | {
      readonly k: 'call';
      readonly op: Callee;
      readonly args: readonly Arg[];
      /**
       * Set if the random operators in the definition are evaluated at each use, as TLC does where
       * it stands for a constant.
       */
      readonly isRedrawn?: true;
    }
  | {
      readonly k: 'prim';
      readonly op: string;
      readonly args: readonly Expr[];
      readonly own?: OwnAction | undefined;
    }
  | { readonly k: 'fcnApply'; readonly fn: Expr; readonly arg: Expr }
  | { readonly k: 'dot'; readonly rec: Expr; readonly field: string }
  | { readonly k: 'tuple'; readonly items: readonly Expr[] }
  | { readonly k: 'times'; readonly items: readonly Expr[] }
  | { readonly k: 'setEnum'; readonly items: readonly Expr[] }
  | { readonly k: 'setFilter'; readonly bound: Binder; readonly body: Expr }
  | { readonly k: 'setMap'; readonly bounds: readonly Binder[]; readonly body: Expr }
  | {
      readonly k: 'fcn';
      readonly bounds: readonly Binder[];
      readonly body: Expr;
      readonly self: OpSym | undefined;
    }
  | { readonly k: 'fcnSet'; readonly from: Expr; readonly to: Expr }
  | {
      readonly k: 'record';
      readonly fields: readonly { readonly name: string; readonly value: Expr }[];
    }
  | {
      readonly k: 'recordSet';
      readonly fields: readonly { readonly name: string; readonly value: Expr }[];
    }
  | { readonly k: 'except'; readonly fn: Expr; readonly updates: readonly ExceptUpdate[] }
  | {
      readonly k: 'quant';
      readonly q: 'A' | 'E';
      readonly bounds: readonly Binder[];
      readonly body: Expr;
    }
  | {
      readonly k: 'unboundedQuant';
      readonly q: 'A' | 'E' | 'AA' | 'EE';
      readonly syms: readonly ParamSym[];
      readonly body: Expr;
    }
  | {
      readonly k: 'choose';
      readonly syms: readonly ParamSym[];
      readonly tuple: boolean;
      readonly set: Expr | undefined;
      readonly body: Expr;
    }
  | { readonly k: 'if'; readonly cond: Expr; readonly then: Expr; readonly else: Expr }
  | {
      readonly k: 'case';
      readonly arms: readonly { readonly guard: Expr; readonly value: Expr }[];
      readonly other: Expr | undefined;
      /** The error message if no arm applies. */
      readonly none?: string;
    }
  | { readonly k: 'let'; readonly defs: readonly OpSym[]; readonly body: Expr }
  | { readonly k: 'boxAction'; readonly action: Expr; readonly sub: Expr }
  | { readonly k: 'angleAction'; readonly action: Expr; readonly sub: Expr }
  | {
      readonly k: 'fairness';
      readonly strong: boolean;
      readonly action: Expr;
      readonly sub: Expr;
      readonly own?: OwnAction | undefined;
    }
);

/** A formula with the name that reports use. */
export interface Named {
  readonly name: string;
  readonly x: Expr;
}

/**
 * The expressions that an INSTANCE substitutes for variables, with the names of those variables.
 * Only explanations need them.
 */
export const mappedVariables: WeakMap<Expr, string> = new WeakMap();

export type ExprOf<K extends Expr['k']> = Extract<Expr, { readonly k: K }>;

/** A definition that the checker makes, and the user did not write. */
export function definition(
  name: string,
  params: readonly ParamSym[],
  body: Expr | undefined,
  loc: Loc,
): OpSym {
  return {
    k: 'op',
    name,
    module: '',
    loc,
    params,
    instanceParams: 0,
    body,
    native: undefined,
    recursive: false,
    captures: false,
  };
}

/** Makes an argument that passes a parameter on. */
export function passedOn(sym: ParamSym, loc: Loc): Arg {
  return sym.arity > 0 ? { k: 'opArg', op: sym, loc } : { k: 'ref', sym, loc };
}

/** The body of a definition. Must not be called for a built-in operator without a body. */
export function bodyOf(op: OpSym): Expr {
  if (op.body === undefined) throw new Error(`internal: ${op.name} has no body`);
  return op.body;
}

/** A module whose names are resolved, with all the definitions that are visible in it. */
export interface ResolvedModule {
  readonly name: string;
  readonly constants: readonly ConstSym[];
  readonly variables: readonly VarSym[];
  readonly assumes: readonly {
    readonly name: string | undefined;
    readonly body: Expr;
    readonly isAxiom?: true;
  }[];
  /**
   * Names visible in the module (its own, extended, instantiated without a name); `Inst!Op` under
   * that text.
   */
  lookup(name: string): OpSym | ConstSym | VarSym | undefined;
  /**
   * Resolves an expression as if it stood at the end of the module.
   * @param outside gives further names, which take precedence
   * @throws TlaError `parse`
   */
  resolve?(written: AstExpr, outside: (name: string) => ConstSym | ParamSym | undefined): Expr;
  /** Definitions of this module in textual order (its own only). */
  readonly definitions: readonly OpSym[];
  /**
   * The definitions of this module and of those that it extends or instantiates unchanged. Each
   * module follows its dependencies.
   */
  readonly allDefinitions: readonly OpSym[];
  /** Names of all modules that were read, the root first. */
  readonly modules: readonly string[];
  /** The modules that came from Lockstep's own specifications. */
  readonly shipped?: readonly string[];
  /** The files of this module and of all that it imports. */
  readonly sources?: readonly Source[];
  /** Whether a module, possibly a built-in one, is part of the specification. */
  has(module: string): boolean;
  /** The definition of a name in one of the specification's modules, if it has one. */
  definitionIn(module: string, name: string): OpSym | undefined;
  /**
   * Identifiers and strings in the order in which TLC first meets them, which is also how it sorts
   * strings (see names.ts).
   */
  readonly names: readonly string[];
  /** Declarations and definitions that are ignored because an earlier one has the same name. */
  readonly duplicates?: readonly Duplicate[];
  /** For each file, the files of the modules that it extends or instantiates. */
  readonly imports?: ReadonlyMap<Source, ReadonlySet<Source>>;
  /**
   * In a model: the module without the configuration's overrides, from which other models can be
   * built.
   */
  readonly written?: ResolvedModule;
  /** In a model: the lines `name <- by` that have been applied, for reports. */
  readonly replacements?: readonly { readonly name: string; readonly by: string }[];
  /** In a model: the lines such as `F(1) = 2`, for reports. */
  readonly tableRows?: readonly TableRow[];
}

/** The arguments and the value are ids of the model's heap. */
export interface TableRow {
  readonly name: string;
  readonly args: readonly number[];
  readonly value: number;
}

export interface Duplicate {
  readonly name: string;
  /** The location of the statement that introduces the name for the second time. */
  readonly loc: Loc;
  readonly statement: 'extends' | 'instance' | 'declaration';
  /** The definitions that clash. Two instances with one name may have several, such as `I!Op`. */
  readonly rivals?: readonly Rivals[];
}

/** Two definitions of one name, of which only the first is used. */
export interface Rivals {
  readonly first: OpSym;
  readonly second: OpSym;
}

/**
 * Calls `f` on each direct subexpression (bodies of called operators are not entered; LET
 * definitions and LAMBDAs are).
 */
export function forEachChild(x: Expr, f: (child: Expr) => void): void {
  const children = childrenOf(x);
  // An index is much faster than an iterator until V8 has optimized the code.
  for (let i = 0; i < children.length; i++) {
    const child = children[i];
    if (child !== undefined) f(child);
  }
}

/** The expressions that `forEachChild` visits. */
export function subexpressionsOf(x: Expr): readonly Expr[] {
  return childrenOf(x).filter((child) => child !== undefined);
}

function childrenOf(x: Expr): readonly (Expr | undefined)[] {
  switch (x.k) {
    case 'num':
    case 'str':
    case 'bool':
    case 'ref':
      return [];
    case 'call':
      return x.args.map((a) =>
        a.k !== 'opArg' ? a : a.op.k === 'op' && a.op.captures ? a.op.body : undefined,
      );
    case 'prim':
      return x.args;
    case 'fcnApply':
      return [x.fn, x.arg];
    case 'dot':
      return [x.rec];
    case 'tuple':
    case 'times':
    case 'setEnum':
      return x.items;
    case 'setFilter':
      return [x.bound.set, x.body];
    case 'setMap':
    case 'fcn':
    case 'quant':
      return [...x.bounds.map((b) => b.set), x.body];
    case 'fcnSet':
      return [x.from, x.to];
    case 'record':
    case 'recordSet':
      return x.fields.map((field) => field.value);
    case 'except':
      return [
        x.fn,
        ...x.updates.flatMap((u) => [
          ...u.path.flatMap((s) => (s.k === 'index' ? [s.arg] : [])),
          u.value,
        ]),
      ];
    case 'unboundedQuant':
      return [x.body];
    case 'choose':
      return [x.set, x.body];
    case 'if':
      return [x.cond, x.then, x.else];
    case 'case':
      return [...x.arms.flatMap((a) => [a.guard, a.value]), x.other];
    case 'let':
      return [...x.defs.map((d) => d.body), x.body];
    case 'boxAction':
    case 'angleAction':
    case 'fairness':
      return [x.action, x.sub];
  }
}

/** The body of the definition that an expression calls, if it is such a call. */
export function calledBody(x: Expr): Expr | undefined {
  return x.k === 'call' && x.op.k === 'op' ? x.op.body : undefined;
}

/** An expression, its subexpressions and the bodies that they call, depth first and each once. */
export function reachedFrom(x: Expr, seen: Set<Expr> = new Set()): ReadonlySet<Expr> {
  seen.add(x);
  for (const part of [...childrenOf(x), calledBody(x)])
    if (part !== undefined && !seen.has(part)) reachedFrom(part, seen);
  return seen;
}

/** The operators that a node calls or passes on. */
export function calledBy(x: Expr): readonly Callee[] {
  if (x.k !== 'call') return [];
  return x.args.some((a) => a.k === 'opArg')
    ? [x.op, ...x.args.flatMap((a) => (a.k === 'opArg' ? [a.op] : []))]
    : [x.op];
}

/** The symbols that a node binds. */
export function boundBy(x: Expr): readonly (ParamSym | OpSym)[] {
  switch (x.k) {
    case 'setFilter':
      return x.bound.syms;
    case 'setMap':
    case 'quant':
      return x.bounds.flatMap((b) => b.syms);
    case 'fcn':
      return [...x.bounds.flatMap((b) => b.syms), ...(x.self === undefined ? [] : [x.self])];
    case 'choose':
    case 'unboundedQuant':
      return x.syms;
    case 'except':
      return x.updates.map((u) => u.at);
    case 'let':
      return x.defs.flatMap((d) => [d, ...d.params]);
    case 'call':
      return x.args.some((a) => a.k === 'opArg')
        ? x.args.flatMap((a) => (a.k === 'opArg' && a.op.k === 'op' ? a.op.params : []))
        : [];
    default:
      return [];
  }
}

/**
 * Whether a LET defines it. Other definitions that use the names around them, such as a LAMBDA, are
 * defined where they stand.
 */
export function isLocal(op: Callee): boolean {
  return op.k === 'op' && op.captures && op.name !== 'LAMBDA';
}

/**
 * The parameters, bound variables and LET definitions of its surroundings that an expression
 * mentions.
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of expression
export function freeIn(x: Expr): ReadonlySet<ParamSym | OpSym> {
  const free = new Set<ParamSym | OpSym>();
  const add = (part: Expr | undefined, bound: readonly Callee[] = []): void => {
    if (part !== undefined) for (const sym of freeIn(part)) if (!bound.includes(sym)) free.add(sym);
  };
  if (x.k === 'ref' && x.sym.k === 'param') free.add(x.sym);
  else if (x.k === 'let') {
    for (const d of x.defs) add(d.body, d.params);
    add(x.body);
    for (const d of x.defs) free.delete(d);
  } else if (x.k === 'call') {
    for (const op of calledBy(x)) {
      if (op.k === 'op' && op.name === 'LAMBDA') add(op.captures ? op.body : undefined, op.params);
      else if (op.k === 'param' || (op.k === 'op' && op.captures)) free.add(op);
    }
    for (const a of x.args) if (a.k !== 'opArg') add(a);
  } else {
    const bound = boundBy(x);
    forEachChild(x, (part) => add(part, 'body' in x && part !== x.body ? [] : bound));
    for (const value of substitutesOf(x)) add(value);
  }
  return free;
}

/**
 * Whether an expression binds every parameter and local definition that it uses, so that it means
 * the same in any scope.
 */
export function isClosed(x: Expr): boolean {
  return freeIn(x).size === 0;
}

/** Wraps an expression in the LET definitions that it uses, if `isKnown` accepts them. */
export function withDefinitions(x: Expr, isKnown: (op: OpSym) => boolean = () => true): Expr {
  const defs = new Set<OpSym>();
  const seen = new Set<OpSym>();
  const visit = (y: Expr): void => {
    for (const sym of freeIn(y)) {
      if (sym.k !== 'op' || sym.body === undefined || seen.has(sym) || !isKnown(sym)) continue;
      seen.add(sym);
      // A definition comes after the definitions that it uses.
      visit(sym.body);
      defs.add(sym);
    }
  };
  visit(x);
  return defs.size === 0 ? x : { k: 'let', defs: [...defs], body: x, loc: x.loc };
}

/**
 * Substitutes arguments for parameters, by wrapping the expression in a new definition and calling
 * that. Parameters without an argument are unchanged.
 */
export function withArguments(x: Expr, argumentOf: (sym: ParamSym) => Arg | undefined): Expr {
  const params = [...freeIn(x)].filter((sym) => sym.k === 'param');
  const given = params.map(argumentOf);
  if (given.every((a) => a === undefined)) return x;
  const [first] = given;
  if (x.k === 'ref' && first !== undefined && first.k !== 'opArg' && !mappedVariables.has(x))
    return first;
  const { loc } = x;
  return {
    k: 'call',
    op: definition('LAMBDA', params, x, loc),
    args: params.map((sym, i) => given[i] ?? passedOn(sym, loc)),
    loc,
  };
}

/** The error for a variable that is evaluated without a state. */
export function withoutValue({ name, loc }: Pick<VarSym, 'name' | 'loc'>): TlaError {
  return new TlaError(
    'evaluation',
    `The variable ${name} has no value here, because there is no current state`,
    loc,
  );
}

/** The first variable in an expression or in the definitions that it calls, with its location. */
export function variableIn(x: Expr): { readonly name: string; readonly loc: Loc } | undefined {
  for (const part of reachedFrom(x))
    if (part.k === 'ref' && part.sym.k === 'var') return { name: part.sym.name, loc: part.loc };
  return undefined;
}

/**
 * Wraps a set or function that is substituted for a variable in a hidden definition. The expression
 * appears at each use of the variable, and a definition's value is computed only once per state.
 */
export function asDefinition(body: Expr): Expr {
  if (!isCollection(body) || !isClosed(body)) return body;
  const { loc } = body;
  return {
    k: 'call',
    op: { ...definition('WITH', [], body, loc), substitute: true },
    args: [],
    loc,
  };
}

/** Is it written as a set or a function? */
function isCollection(x: Expr): boolean {
  if (x.k === 'prim')
    return x.op === '\\cup' || x.op === '\\cap' || x.op === '\\' || x.op === 'UNION';
  if (x.k === 'let') return isCollection(x.body);
  return x.k === 'setFilter' || x.k === 'setMap' || x.k === 'fcn';
}
