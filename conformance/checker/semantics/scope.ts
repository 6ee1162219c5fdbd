/** Scopes, and the symbols that the resolver creates for names. */
import { formatLoc, type Loc, type Source, TlaError, withHint } from '../common/errors.ts';
import { NATIVE_MODULES, type NativeModule } from '../modules/index.ts';
import type { Param } from '../syntax/ast.ts';
import { operatorOfSymbol } from '../syntax/operators.ts';
import { tooEarlyHint, unknownNameHint } from './hints.ts';
import {
  type Arg,
  type Callee,
  type ConstSym,
  definition,
  type Expr,
  type OpSym,
  type ParamSym,
  passedOn,
  type Rivals,
  type VarSym,
} from './ir.ts';
import { isSameDefinition, written } from './origins.ts';

const OF_LOGIC = ['/\\', '\\/', '=>', '<=>', '~', '=', '/='];
const OF_SETS = [
  '\\in',
  '\\notin',
  '\\subseteq',
  '\\cup',
  '\\cap',
  '\\',
  'SUBSET',
  'UNION',
  'DOMAIN',
];
const OF_TIME = ["'", 'UNCHANGED', 'ENABLED', '\\cdot', '[]', '<>', '~>', '-+->'];

/** Operators of the language itself, with their arities (`/\` and `\/` lists take any number). */
export const PRIMITIVES: ReadonlyMap<string, number> = new Map(
  [...OF_LOGIC, ...OF_SETS, ...OF_TIME].map((symbol) => [
    symbol,
    operatorOfSymbol.get(symbol)?.fixity === 'infix' ? 2 : 1,
  ]),
);

/** A parameter symbol of a declaration. */
export function paramSym(p: Param): ParamSym {
  return { k: 'param', name: p.name, arity: p.arity, loc: p.loc };
}

interface Within {
  readonly moduleName: string;
  readonly instanceParams: readonly ParamSym[];
}

/** Binds and returns the placeholder for a `RECURSIVE Op(_)` declaration. */
export function declareRecursive(p: Param, scope: Scope, ctx: Within, isInLet: boolean): OpSym {
  const own = Array.from(
    { length: p.arity },
    (_, i): ParamSym => ({ k: 'param', name: `_${i + 1}`, arity: 0, loc: p.loc }),
  );
  const op = { ...definitionIn(ctx, p.name, own, p.loc), recursive: true, captures: isInLet };
  scope.define(p.name, { k: 'op', op, prefix: ctx.instanceParams, local: isInLet }, p.loc);
  return op;
}

/** A definition of the module that is being resolved. It has no body yet. */
export function definitionIn(
  { moduleName, instanceParams }: Within,
  name: string,
  own: readonly ParamSym[],
  loc: Loc,
): OpSym {
  return {
    ...definition(name, [...instanceParams, ...own], undefined, loc),
    module: moduleName,
    instanceParams: instanceParams.length,
  };
}

/** How many arguments an operator takes. */
export function arityOf(op: Callee): number {
  return op.k === 'op' ? op.params.length : op.arity;
}

/**
 * Whether an operator can be passed where one with `arity` value parameters is expected. A
 * higher-order operator never can.
 */
export function isOperator(op: Callee, arity: number): boolean {
  return arityOf(op) === arity && (op.k !== 'op' || op.params.every((param) => param.arity === 0));
}

/**
 * Wraps a built-in operator such as `\cup` in a definition, so that it can be passed as an
 * argument.
 */
export function primitiveAsOperator(name: string, arity: number, loc: Loc): OpSym {
  const params = Array.from(
    { length: arity },
    (_, i): ParamSym => ({ k: 'param', name: `p${i}`, arity: 0, loc }),
  );
  const body: Expr = {
    k: 'prim',
    op: name,
    args: params.map((sym): Expr => ({ k: 'ref', sym, loc })),
    loc,
  };
  return definition(name, params, body, loc);
}

export function lambda(module: string, params: readonly ParamSym[], body: Expr, loc: Loc): OpSym {
  return { ...definition('LAMBDA', params, body, loc), module, captures: true };
}

/** The hint is computed after the module was resolved, so the scope has the later names too. */
export function unknown(name: string, loc: Loc, scope: Scope): TlaError {
  return withHint(new TlaError('parse', `Unknown operator: \`${name}'`, loc), () => {
    const later = scope.lookup(name);
    const place = later && declarationLoc(later);
    return place?.source.path === loc.source.path
      ? tooEarlyHint(name, loc, place)
      : unknownNameHint(name, visibleIn(scope));
  });
}

function visibleIn({ names, outer }: Scope): readonly string[] {
  const own = [...names].flatMap(([name, entry]) =>
    entry.k === 'instance'
      ? [name, ...[...entry.entries.keys()].map((inner) => `${name}!${inner}`)]
      : [name],
  );
  return outer === undefined ? own : [...own, ...visibleIn(outer)];
}

/** The error for a call with the wrong number of arguments. */
export function arityError(name: string, expected: number, given: number, loc: Loc): TlaError {
  return new TlaError(
    'parse',
    `The operator ${name} requires ${expected} argument${expected === 1 ? '' : 's'}, but ${given} ${given === 1 ? 'is' : 'are'} given`,
    loc,
  );
}

/** The meaning of a name in a scope. */
export type Entry =
  | { readonly k: 'sym'; readonly sym: ConstSym | VarSym | ParamSym; readonly local: boolean }
  /**
   * A definition. `prefix` lists the parameters of the enclosing instance, which every reference
   * from inside passes on.
   */
  | {
      readonly k: 'op';
      readonly op: OpSym;
      readonly prefix: readonly ParamSym[];
      readonly local: boolean;
      /**
       * Whether only some versions of a standard module re-export it. It is visible, but may be
       * redefined.
       */
      readonly lent?: boolean;
    }
  /**
   * A constant or variable of an instantiated module: the expression or operator that is put in its
   * place.
   */
  | { readonly k: 'subst'; readonly value: Expr; readonly local: boolean }
  | { readonly k: 'substOp'; readonly op: Callee; readonly local: boolean }
  /**
   * `I(p) == INSTANCE M`: a name space. `prefix`: the parameters of the instance that it stands in.
   */
  | {
      readonly k: 'instance';
      readonly prefix: readonly ParamSym[];
      readonly params: readonly ParamSym[];
      readonly entries: ReadonlyMap<string, Entry>;
      readonly module: string;
      readonly local: boolean;
    };

/**
 * An error in the levels of an expression, such as priming an action. As in SANY, it is reported
 * only if all names resolve.
 */
export class LevelError extends TlaError {
  constructor(message: string, loc: Loc) {
    super('parse', message, loc);
  }
}

export function redefinition(name: string, loc: Loc, old: Entry): TlaError {
  const first = declarationLoc(old);
  return new TlaError(
    'parse',
    `${name} has been introduced before${first === undefined ? '' : ` at ${formatLoc(first)}`}`,
    loc,
  );
}

/** Collects errors, so that all of them can be reported together. */
export class Mistakes {
  private readonly names: TlaError[] = [];
  private readonly levels: TlaError[] = [];
  private readonly seen: Set<string> = new Set();

  /**
   * Runs `f`. If it throws an error in the specification, this records the error and returns
   * `instead`.
   */
  keeping<T>(f: () => T, instead: T): T {
    try {
      return f();
    } catch (error) {
      this.keep(error);
      return instead;
    }
  }

  /** Records an error in the specification, and rethrows any other error. */
  keep(error: unknown): void {
    if (!(error instanceof TlaError) || error instanceof Unreadable) throw error;
    const key = `${error.loc === undefined ? '' : formatLoc(error.loc)}: ${error.message}`;
    // A module is read once for each of its instances.
    if (error.errorClass !== 'parse' || this.seen.has(key)) return;
    this.seen.add(key);
    (error instanceof LevelError ? this.levels : this.names).push(error);
  }

  all(): readonly TlaError[] {
    return this.names.length > 0 ? this.names : this.levels;
  }
}

/** Checks that the fields of a record have distinct names. */
export function checkFields(
  fields: readonly { readonly name: string; readonly value: { readonly loc: Loc } }[],
  scope: Scope,
): void {
  const seen = new Set<string>();
  for (const { name, value } of fields) {
    if (seen.has(name))
      scope.refuse(new TlaError('parse', `The field ${name} is given twice`, value.loc));
    seen.add(name);
  }
}

/** A placeholder for an expression that has an error, so that resolution can continue. */
export function nothing(loc: Loc): Expr {
  return { k: 'bool', value: true, loc };
}

/**
 * The error for a module that is missing or cannot be parsed. Resolution cannot continue, because
 * its names are unknown.
 */
export class Unreadable extends TlaError {}

/** A scope. A name is looked up here first, and then in the enclosing scopes. */
export class Scope {
  readonly names: Map<string, Entry> = new Map();
  readonly outer: Scope | undefined;
  /** Collects errors. If it is undefined, the first error is thrown. */
  readonly mistakes: Mistakes | undefined;

  constructor(outer?: Scope, mistakes: Mistakes | undefined = outer?.mistakes) {
    this.outer = outer;
    this.mistakes = mistakes;
  }

  lookup(name: string): Entry | undefined {
    return this.names.get(name) ?? this.outer?.lookup(name);
  }

  /** Reports an error after which resolution can continue. */
  refuse(error: TlaError): void {
    if (this.mistakes === undefined) throw error;
    this.mistakes.keep(error);
  }

  /** A copy with the names defined so far, because a nested module cannot see later ones. */
  soFar(): Scope {
    const copy = new Scope(this.outer, this.mistakes);
    for (const [name, entry] of this.names) copy.names.set(name, entry);
    return copy;
  }

  /** The entry that prevents a redefinition of this name, if any. */
  private taken(name: string): Entry | undefined {
    const entry = this.names.get(name);
    return entry === undefined || isLent(entry) ? this.outer?.taken(name) : entry;
  }

  /**
   * Whether a constant or variable is already declared, here or in an extended module. As in SANY,
   * the first declaration counts.
   */
  declares(
    name: string,
    { k, arity = 0 }: { readonly k: 'const' | 'var'; readonly arity?: number },
  ): boolean {
    const old = this.taken(name);
    if (old !== undefined && isSubstitute(old)) return this.names.has(name);
    return old?.k === 'sym' && old.sym.k === k && (old.sym.k === 'var' || old.sym.arity === arity);
  }

  /** Binds a new name. A nested module may declare a name of the module around it again. */
  define(name: string, entry: Entry, loc: Loc): void {
    if (PRIMITIVES.has(name) && entry.k === 'op')
      return this.refuse(new TlaError('parse', `${name} is built in and cannot be defined`, loc));
    const old = this.taken(name);
    if (old !== undefined && !(isSubstitute(old) && isSubstitute(entry)))
      return this.refuse(redefinition(name, loc, old));
    this.names.set(name, entry);
  }

  /** Binds the parameters of a definition. */
  bind(params: readonly ParamSym[]): void {
    for (const sym of params) this.define(sym.name, { k: 'sym', sym, local: true }, sym.loc);
  }

  /**
   * Binds a name that EXTENDS or INSTANCE imports. As in SANY, the first of two definitions wins. A
   * clash is an error only if the names are of different kinds or, with INSTANCE, have different
   * arities.
   * @returns the definitions that earlier ones hide
   */
  import(name: string, entry: Entry, loc: Loc, how: 'extends' | 'instance'): readonly Rivals[] {
    const old = isLent(entry) ? this.lookup(name) : this.taken(name);
    if (isLent(entry) && old !== undefined) return [];
    if (old === undefined || !staysFor(old, entry, how)) {
      this.define(name, entry, loc);
      return [];
    }
    // Each definition of an instance is a name of its own, such as `I!Op`.
    if (old.k === 'instance' && entry.k === 'instance' && old.entries !== entry.entries)
      this.names.set(name, { ...old, entries: new Map([...entry.entries, ...old.entries]) });
    return rivalsOf(old, entry);
  }
}

function rivalsOf(old: Entry | undefined, entry: Entry): readonly Rivals[] {
  if (old?.k === 'op' && entry.k === 'op')
    return isSameDefinition(old.op, entry.op) ? [] : [{ first: old.op, second: entry.op }];
  if (old?.k !== 'instance' || entry.k !== 'instance' || old.entries === entry.entries) return [];
  return [...entry.entries].flatMap(([name, inner]) => rivalsOf(old.entries.get(name), inner));
}

const isSubstitute = (e: Entry): boolean => e.k === 'subst' || e.k === 'substOp';
const isLent = (e: Entry): boolean => e.k === 'op' && e.lent === true;

/** Whether an earlier entry takes the place of an imported one. */
function staysFor(old: Entry, entry: Entry, how: 'extends' | 'instance'): boolean {
  if (old.k === 'op' && entry.k === 'op')
    return how === 'extends' || ownArity(old) === ownArity(entry);
  if (old.k === 'instance' && entry.k === 'instance')
    return old.params.length === entry.params.length;
  if (old.k === 'sym' && entry.k === 'sym') return old.sym === entry.sym;
  if (isSubstitute(old)) return isSubstitute(entry);
  // The instance extends the same module as the outer scope, so its declarations refer to the outer
  // ones.
  if (old.k === 'sym' && entry.k === 'subst')
    return entry.value.k === 'ref' && entry.value.sym === old.sym;
  return old.k === 'sym' && entry.k === 'substOp' && entry.op === old.sym;
}

function ownArity(e: Extract<Entry, { k: 'op' }>): number {
  return e.op.params.length - e.prefix.length;
}

function declarationLoc(e: Entry): Loc | undefined {
  if (e.k === 'op') return e.op.native === undefined ? e.op.loc : undefined;
  if (e.k === 'sym') return e.sym.loc;
  return undefined;
}

/** The operator that a name stands for, if it takes arguments. */
export function operatorIn(entry: Entry | undefined, loc: Loc): Callee | undefined {
  if (entry?.k === 'substOp') return entry.op;
  if (entry?.k === 'sym')
    return entry.sym.k !== 'var' && entry.sym.arity > 0 ? entry.sym : undefined;
  if (entry?.k !== 'op' || entry.op.params.length === entry.prefix.length) return undefined;
  const prefix = entry.prefix.map((sym) => passedOn(sym, loc));
  return withPrefix(entry.op, prefix);
}

/**
 * Fills in the instance's arguments for an operator of a parameterized instance, so that the
 * operator can be passed as an argument.
 */
export function withPrefix(op: OpSym, prefix: readonly Arg[]): OpSym {
  if (prefix.length === 0) return op;
  const params = op.params.slice(prefix.length).map((p): ParamSym => ({ ...p }));
  const body: Expr = {
    k: 'call',
    op,
    args: [...prefix, ...params.map((sym) => passedOn(sym, sym.loc))],
    loc: op.loc,
  };
  return lambda(op.module, params, body, op.loc);
}

/**
 * The operators of a standard module. Each has one symbol, however often the module is extended.
 * @param known the cache of earlier results
 */
export function nativeEntries(
  name: string,
  module: NativeModule,
  known: Map<string, Map<string, Entry>>,
): ReadonlyMap<string, Entry> {
  const before = known.get(name);
  if (before !== undefined) return before;
  const entries = new Map<string, Entry>();
  for (const ext of module.extends) {
    const m = NATIVE_MODULES.get(ext);
    if (m !== undefined) for (const [n, e] of nativeEntries(ext, m, known)) entries.set(n, e);
  }
  const source: Source = { path: `${name}.tla`, text: '' };
  const loc: Loc = { source, line: 1, col: 1, endLine: 1, endCol: 1 };
  for (const o of module.operators) {
    const params = o.params.map(
      (arity, i): ParamSym => ({ k: 'param', name: `a${i + 1}`, arity, loc }),
    );
    const op = {
      ...definition(o.name, params, undefined, loc),
      module: name,
      native: `${name}!${o.name}`,
    };
    entries.set(o.name, { k: 'op', op: written(op, undefined), prefix: [], local: false });
  }
  known.set(name, entries);
  return entries;
}

/** Adds the names of an expression that is written outside the module. */
export class OutsideScope extends Scope {
  private readonly symbolOf: (name: string) => ConstSym | ParamSym | undefined;

  constructor(module: Scope, symbolOf: (name: string) => ConstSym | ParamSym | undefined) {
    super(module);
    this.symbolOf = symbolOf;
  }

  override lookup(name: string): Entry | undefined {
    const sym = this.symbolOf(name);
    return sym === undefined ? super.lookup(name) : { k: 'sym', sym, local: true };
  }
}
