/**
 * Module resolution: EXTENDS, INSTANCE (with substitution, parameters, LOCAL), nested modules, the
 * standard modules.
 */
import {
  formatLoc,
  type Loc,
  type Source,
  TlaError,
  withHint,
  withinStack,
  withOthers,
} from '../common/errors.ts';
import { LENT, NATIVE_DEFINITIONS, NATIVE_MODULES, STANDARD_SOURCES } from '../modules/index.ts';
import type { InstanceOf, Module, Unit } from '../syntax/ast.ts';
import { parseModule, parseModules } from '../syntax/parser.ts';
import { unknownModuleHint } from './hints.ts';
import {
  asDefinition,
  type ConstSym,
  type Duplicate,
  type Expr,
  mappedVariables,
  type OpSym,
  type OwnAction,
  type ParamSym,
  type ResolvedModule,
  type Rivals,
  type VarSym,
} from './ir.ts';
import { checkLevels, checkSubstitutions } from './level-checks.ts';
import { namesInOrder } from './names.ts';
import { copied, type Instance, originOf, type Statement, written } from './origins.ts';
import { type ResolveContext, Resolver } from './resolve.ts';
import {
  declareRecursive,
  definitionIn,
  type Entry,
  Mistakes,
  nativeEntries,
  OutsideScope,
  paramSym,
  Scope,
  Unreadable,
} from './scope.ts';
import { Substitutions } from './substitutions.ts';

/**
 * Returns the text of the module `name`, which the module in `from` refers to, or undefined if it
 * is not found.
 */
export type ModuleReader = (name: string, from: Source) => Source | undefined;

/**
 * The remedy for a missing module. Not every command has the option, so the comment comes first.
 */
export const LIBRARY_ADVICE =
  'add the comment \\* library: ./FOLDER to the configuration, or run check with --library FOLDER';

/** Declarations collected for one context (the root, or one instance). */
interface Context {
  /** The surroundings that give values to declared names; undefined for the root. */
  readonly substitution?: (sym: ConstSym | VarSym) => Entry;
  readonly instance?: Instance;
  readonly instanceParams: readonly ParamSym[];
  readonly modules: Map<string, ModuleScope>;
  readonly constants: ConstSym[];
  readonly variables: VarSym[];
  /** The constants and variables, by kind and name. */
  readonly declared: Map<string, ConstSym | VarSym>;
  readonly assumes: ResolvedModule['assumes'][number][];
  /** In an instance: its variables with their substitutes. */
  readonly replaced: { readonly sym: VarSym; readonly value: Expr }[];
}

function newContext(parts: Partial<Context>): Context {
  return {
    instanceParams: [],
    modules: new Map(),
    constants: [],
    variables: [],
    declared: new Map(),
    assumes: [],
    replaced: [],
    ...parts,
  };
}

/** A resolved module within a context. */
interface ModuleScope {
  readonly scope: Scope;
  readonly definitions: OpSym[];
  /** Modules nested in it, by name. */
  readonly nested: Map<string, { module: Module; scope: Scope }>;
}

/**
 * Parses and resolves a module and all modules that it extends or instantiates.
 * @throws TlaError
 */
export function loadModule(source: Source, read: ModuleReader): ResolvedModule {
  const root = parseModule(source);
  const resolve = (loader: Loader): ResolvedModule =>
    withinStack(
      () => loader.root(root),
      () => loader.place ?? root.loc,
    );
  try {
    return resolve(new Loader(read, root.source));
  } catch (error) {
    if (!(error instanceof TlaError) || error.errorClass !== 'parse' || error instanceof Unreadable)
      throw error;
    // Resolve again to collect all errors. The first pass does not, so that correct modules load
    // quickly.
    const mistakes = new Mistakes();
    mistakes.keeping(() => resolve(new Loader(read, root.source, mistakes)), undefined);
    const [first, ...others] = mistakes.all();
    throw first === undefined ? error : withOthers(first, others);
  }
}

class Loader {
  /** The unit that is being resolved. */
  place: Loc | undefined;
  private readonly read: ModuleReader;
  private readonly parsed: Map<string, Module> = new Map();
  private readonly natives: Map<string, Map<string, Entry>> = new Map();
  private readonly reading: Module[] = [];
  private readonly used: string[] = [];
  private readonly all: OpSym[] = [];
  /** Checks of instances that must wait until all definitions are known. */
  private readonly instances: (() => void)[] = [];
  /** The names of each module, as it was read first. */
  private readonly scopes: Map<string, Scope> = new Map();
  /** Texts that came from the engine's own library. */
  private readonly standard: Set<Source> = new Set();
  /**
   * The definitions and theorems of the user's modules, in every instance. Their levels are checked
   * at the end.
   */
  private readonly formulas: Pick<OpSym, 'body'>[] = [];
  /** Keyed by name and location, because a module is resolved once for each of its instances. */
  private readonly duplicates: Map<string, Duplicate> = new Map();
  private readonly imports: Map<Source, Set<Source>> = new Map();
  private readonly mistakes: Mistakes | undefined;
  private readonly rootSource: Source;

  constructor(read: ModuleReader, rootSource: Source, mistakes?: Mistakes) {
    this.read = read;
    this.rootSource = rootSource;
    this.mistakes = mistakes;
  }

  private kept(f: () => void): void {
    if (this.mistakes === undefined) f();
    else this.mistakes.keeping(f, undefined);
  }

  private ignore(
    name: string,
    loc: Loc,
    statement: Duplicate['statement'],
    more: readonly Rivals[] = [],
  ): void {
    if (this.standard.has(loc.source)) return;
    const key = `${name} ${formatLoc(loc)}`;
    const rivals = [...(this.duplicates.get(key)?.rivals ?? []), ...more];
    this.duplicates.set(key, { name, loc, statement, rivals });
  }

  private import(
    scope: Scope,
    name: string,
    entry: Entry,
    loc: Loc,
    how: 'extends' | 'instance',
    statement: Loc = loc,
  ): void {
    const rivals = scope.import(name, entry, loc, how);
    if (rivals.length > 0) this.ignore(name, statement, how, rivals);
  }

  private noteImport({ source }: Module, name: string): void {
    const imported = this.parsed.get(name)?.source;
    if (imported !== undefined)
      this.imports.set(source, (this.imports.get(source) ?? new Set<Source>()).add(imported));
  }

  root(module: Module): ResolvedModule {
    const ctx = newContext({});
    this.parsed.set(module.name, module);
    const resolved = this.module(module, ctx, undefined);
    this.place = undefined;
    for (const check of this.instances) this.kept(check);
    checkLevels(this.formulas, ctx.assumes, this.mistakes);
    return {
      name: module.name,
      constants: ctx.constants,
      variables: ctx.variables,
      assumes: ctx.assumes,
      definitions: resolved.definitions,
      allDefinitions: this.all,
      modules: this.used,
      shipped: this.used.filter((name) => this.parsed.get(name)?.source.isShipped),
      sources: [...new Set([...this.parsed.values()].map(({ source }) => source))],
      duplicates: [...this.duplicates.values()],
      imports: this.imports,
      has: (name) => this.scopes.has(name) || this.natives.has(name),
      definitionIn: (name, of) => {
        const entry = entryAt(this.natives.get(name) ?? this.scopes.get(name)?.names, of);
        return entry?.k === 'op' ? entry.op : undefined;
      },
      names: namesInOrder(module, (name) => this.parsed.get(name)),
      lookup(name) {
        const entry = entryAt(resolved.scope.names, name);
        if (entry?.k === 'op') return entry.op.isFact ? undefined : entry.op;
        return entry?.k === 'sym' && entry.sym.k !== 'param' ? entry.sym : undefined;
      },
      resolve: (x, outside) => {
        const context = this.resolveContext(module, resolved, ctx);
        return new Resolver(context).expr(x, new OutsideScope(resolved.scope, outside));
      },
    };
  }

  /**
   * The parsed text of a module that another one names. As in TLC, a file beside the specification
   * comes before the library, also for a module that the library itself names.
   */
  private load(name: string, from: Source, loc: Loc): Module {
    const known = this.parsed.get(name);
    if (known !== undefined) return known;
    const source =
      this.read(name, this.standard.has(from) ? this.rootSource : from) ?? this.library(name);
    const beside = source === undefined ? this.besideRoot(name) : undefined;
    if (beside !== undefined) return beside;
    if (source === undefined) {
      const searched = `looked beside ${from.path} and among the standard modules`;
      throw withHint(
        new Unreadable(
          'parse',
          `Cannot find module ${name} (${searched}). If it is in another folder, ${LIBRARY_ADVICE}`,
          loc,
        ),
        () => unknownModuleHint(name),
      );
    }
    const module = this.parse(source);
    // A cached parse result may refer to a different Source object.
    if (this.standard.has(source)) this.standard.add(module.source);
    if (module.name !== name)
      throw new Unreadable(
        'parse',
        `File ${source.path} holds module ${module.name}, not ${name}`,
        module.loc,
      );
    this.parsed.set(name, module);
    return module;
  }

  private parse(source: Source): Module {
    try {
      return parseModule(source);
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      throw Object.assign(
        new Unreadable(error.errorClass, error.message, error.loc, error.feature),
        { cause: error.cause },
      );
    }
  }

  /** A module that stands in the root's file, after the root. */
  private besideRoot(name: string): Module | undefined {
    if (!new RegExp(`MODULE\\s+${name}\\b`).test(this.rootSource.text)) return undefined;
    for (const module of parseModules(this.rootSource).slice(1))
      if (!this.parsed.has(module.name)) this.parsed.set(module.name, module);
    return this.parsed.get(name);
  }

  /** A module of the engine's own library. */
  private library(name: string): Source | undefined {
    const text = STANDARD_SOURCES.get(name);
    if (text === undefined) return undefined;
    const source: Source = { path: `${name}.tla`, text };
    this.standard.add(source);
    return source;
  }

  private module(module: Module, ctx: Context, outer: Scope | undefined): ModuleScope {
    if (this.reading.includes(module)) {
      const names = [...this.reading, module].map(({ name }) => name);
      throw new TlaError(
        'parse',
        `Circular dependency among modules: ${names.join(' -> ')}`,
        module.loc,
      );
    }
    this.reading.push(module);
    if (!this.used.includes(module.name)) this.used.push(module.name);
    const resolved: ModuleScope = {
      scope: new Scope(outer, this.mistakes),
      definitions: [],
      nested: new Map(),
    };
    const isFirst = !this.scopes.has(module.name);
    if (isFirst) this.scopes.set(module.name, resolved.scope);
    for (const ext of module.extends) this.extend(ext.name, resolved, ctx, module, ext.loc);
    const declared = new Map<string, OpSym>();
    for (const unit of module.units)
      this.kept(() => this.unit(unit, module, resolved, ctx, declared));
    for (const [name, op] of declared)
      resolved.scope.refuse(
        new TlaError('parse', `${name} is declared RECURSIVE but not defined`, op.loc),
      );
    this.reading.pop();
    if (isFirst && (ctx.substitution === undefined || this.declaresNothing(module.name)))
      this.all.push(...resolved.definitions);
    return resolved;
  }

  private extend(name: string, into: ModuleScope, ctx: Context, from: Module, loc: Loc): void {
    const native = NATIVE_MODULES.get(name);
    const isLent = this.standard.has(from.source) && LENT.get(from.name)?.includes(name) === true;
    const add = (n: string, e: Entry): void =>
      this.import(into.scope, n, isLent && e.k === 'op' ? { ...e, lent: true } : e, loc, 'extends');
    if (native !== undefined) {
      for (const [n, e] of nativeEntries(name, native, this.natives)) add(n, e);
      return;
    }
    const nested = into.nested.get(name);
    let resolved = ctx.modules.get(name);
    if (resolved === undefined) {
      resolved = this.module(
        nested?.module ?? this.load(name, from.source, loc),
        ctx,
        nested?.scope,
      );
      ctx.modules.set(name, resolved);
    }
    this.noteImport(from, name);
    for (const [n, e] of resolved.scope.names) if (!e.local) add(n, e);
    for (const [n, m] of resolved.nested) into.nested.set(n, m);
  }

  private unit(
    unit: Unit,
    module: Module,
    into: ModuleScope,
    ctx: Context,
    declared: Map<string, OpSym>,
  ): void {
    const { scope } = into;
    this.place = unit.loc;
    const rctx = this.resolveContext(module, into, ctx);
    switch (unit.k) {
      case 'constants':
        for (const d of unit.decls)
          this.declare(scope, ctx, { k: 'const', name: d.name, arity: d.arity, loc: d.loc });
        return;
      case 'variables':
        for (const d of unit.decls)
          this.declare(scope, ctx, {
            k: 'var',
            name: d.name,
            index: ctx.variables.length,
            loc: d.loc,
          });
        return;
      case 'recursive':
        for (const d of unit.decls) declared.set(d.name, declareRecursive(d, scope, rctx, false));
        return;
      case 'opDef':
      case 'fcnDef': {
        const before = declared.get(unit.name);
        const op = written(new Resolver(rctx).definition(unit, scope, false, before), ctx.instance);
        if (!this.standard.has(module.source)) this.formulas.push(op);
        if (this.standard.has(module.source) && NATIVE_DEFINITIONS.get(module.name)?.has(unit.name))
          op.native = `${module.name}!${unit.name}`;
        into.definitions.push(op);
        // As in SANY, a RECURSIVE operator is exported even if its definition is LOCAL.
        if (!declared.delete(unit.name))
          scope.define(
            unit.name,
            { k: 'op', op, prefix: ctx.instanceParams, local: unit.local },
            unit.nameLoc,
          );
        return;
      }
      case 'moduleDef': {
        const instance = this.namedInstance(unit, module, into, ctx);
        this.import(scope, unit.name, instance, unit.nameLoc, 'instance', unit.loc);
        return;
      }
      case 'instance':
        this.unnamedInstance(unit, module, into, ctx);
        return;
      case 'assume': {
        if (unit.body === undefined) return;
        const body = new Resolver(rctx).expr(unit.body, scope);
        defineFact(unit, body, scope, rctx);
        ctx.assumes.push({ name: unit.name, body, ...(unit.isAxiom && { isAxiom: true }) });
        return;
      }
      case 'theorem':
        // A theorem is resolved for its errors only: the checker proves nothing with it.
        this.theorem(unit, scope, rctx);
        return;
      case 'module':
        into.nested.set(unit.module.name, { module: unit.module, scope: scope.soFar() });
        return;
    }
  }

  /** Theorems are never evaluated, so they may contain what the engine does not support. */
  private theorem(unit: Extract<Unit, { k: 'theorem' }>, scope: Scope, ctx: ResolveContext): void {
    if (unit.body === undefined) return;
    try {
      const body = new Resolver(ctx).expr(unit.body, scope);
      if (ctx.instance === undefined) this.formulas.push({ body });
      defineFact(unit, body, scope, ctx);
    } catch (e) {
      if (!(e instanceof TlaError && e.errorClass === 'unsupported')) throw e;
    }
  }

  private resolveContext(module: Module, into: ModuleScope, ctx: Context): ResolveContext {
    return {
      moduleName: module.name,
      instance: ctx.instance,
      instanceParams: ctx.instanceParams,
      own: (action, sub) => ownAction(ctx, action, sub),
      instantiate: (unit, scope) =>
        scope.define(
          unit.name,
          this.namedInstance(unit, module, { ...into, scope }, ctx),
          unit.nameLoc,
        ),
    };
  }

  /** Declares a name as a symbol of the root context, or as its substitute in an instance. */
  private declare(scope: Scope, ctx: Context, sym: ConstSym | VarSym): void {
    if (scope.declares(sym.name, sym))
      return ctx.substitution === undefined
        ? this.ignore(sym.name, sym.loc, 'declaration')
        : undefined;
    if (ctx.substitution !== undefined) {
      const entry = replacedBy(ctx, ctx.substitution(sym), sym);
      if (entry.k === 'subst' || entry.k === 'substOp')
        ctx.instance?.substitutes.set(sym.loc, entry.k === 'subst' ? entry.value : entry.op);
      return scope.define(sym.name, entry, sym.loc);
    }
    // Modules that are extended together may declare the same name.
    const key = `${sym.k === 'var' ? sym.k : sym.arity} ${sym.name}`;
    const known = ctx.declared.get(key);
    scope.define(sym.name, { k: 'sym', sym: known ?? sym, local: false }, sym.loc);
    if (known !== undefined) return;
    ctx.declared.set(key, sym);
    if (sym.k === 'const') ctx.constants.push(sym);
    else ctx.variables.push(sym);
  }

  private namedInstance(
    unit: Extract<Unit, { k: 'moduleDef' }>,
    module: Module,
    into: ModuleScope,
    ctx: Context,
  ): Entry {
    const params = unit.params.map(paramSym);
    const scope = new Scope(into.scope);
    scope.bind(params);
    let prefix = ctx.instanceParams;
    let inner = this.instance(unit.instance, module, { ...into, scope }, ctx, [
      ...prefix,
      ...params,
    ]);
    // In a LET, the substitutes may use the names that are bound around it. These become parameters
    // of the instance.
    const around = inner.uses.filter((sym) => !prefix.includes(sym) && !params.includes(sym));
    if (around.length > 0) {
      prefix = [...prefix, ...around];
      inner = this.instance(unit.instance, module, { ...into, scope }, ctx, [...prefix, ...params]);
    }
    const statement = { loc: unit.loc, module: module.name, instance: ctx.instance };
    const isSubstituted = !this.declaresNothing(unit.instance.module);
    const entries = new Map(
      [...inner.entries].map(([name, e]) => [
        name,
        seenFromOutside(e, statement, () => isSubstituted),
      ]),
    );
    return {
      k: 'instance',
      prefix,
      params,
      entries,
      module: unit.instance.module,
      local: unit.local,
    };
  }

  private unnamedInstance(
    unit: Extract<Unit, { k: 'instance' }>,
    module: Module,
    into: ModuleScope,
    ctx: Context,
  ): void {
    const statement = { loc: unit.loc, module: module.name, instance: ctx.instance };
    // To instantiate a module that declares nothing is to extend it, unless the instance is local.
    const isSubstituted = (op: OpSym): boolean =>
      !this.declaresNothing(unit.instance.module) &&
      !this.declaresNothing(originOf(op)?.home ?? op.module);
    for (const [name, inner] of this.instance(unit.instance, module, into, ctx, ctx.instanceParams)
      .entries) {
      const e = seenFromOutside(
        inner,
        statement,
        (op) => isSubstituted(op) || (unit.local ? false : undefined),
      );
      const isNew = into.scope.names.get(name) === undefined;
      this.import(into.scope, name, { ...e, local: unit.local }, unit.loc, 'instance');
      if (isNew && e.k === 'op' && e.op.native === undefined) into.definitions.push(e.op);
    }
  }

  private declaresNothing(name: string): boolean {
    const module = this.parsed.get(name);
    if (module === undefined) return NATIVE_MODULES.has(name);
    const declares = module.units.some((unit) => unit.k === 'constants' || unit.k === 'variables');
    return !declares && module.extends.every((e) => this.declaresNothing(e.name));
  }

  /**
   * The definitions of an instantiated module, with its declared names replaced, and the parameters
   * that the substitutes use.
   */
  private instance(
    instance: InstanceOf,
    module: Module,
    into: ModuleScope,
    ctx: Context,
    instanceParams: readonly ParamSym[],
  ): { readonly entries: ReadonlyMap<string, Entry>; readonly uses: readonly ParamSym[] } {
    const substitutions = new Substitutions(
      instance,
      into.scope,
      this.resolveContext(module, into, ctx),
    );
    const native = NATIVE_MODULES.get(instance.module);
    if (native !== undefined) {
      substitutions.finish();
      return { entries: nativeEntries(instance.module, native, this.natives), uses: [] };
    }
    const nested = into.nested.get(instance.module);
    const target = nested?.module ?? this.load(instance.module, module.source, instance.loc);
    this.noteImport(module, instance.module);
    const inner = newContext({
      substitution: (sym) => substitutions.of(sym),
      instance: { substitutes: new Map(), outer: ctx.instance },
      instanceParams,
    });
    const resolved = this.module(target, inner, nested?.scope);
    this.instances.push(() =>
      checkSubstitutions(instance.module, substitutions.declared, inner.assumes, instance.loc),
    );
    // Declarations are not exported.
    const declaredNames = substitutions.finish();
    const entries = new Map(
      [...resolved.scope.names].filter(([name, e]) => !e.local && !declaredNames.has(name)),
    );
    return { entries, uses: [...substitutions.uses] };
  }
}

/** The name of an assumption or theorem stands for its formula. */
function defineFact(
  { name, loc }: Extract<Unit, { k: 'assume' | 'theorem' }>,
  body: Expr,
  scope: Scope,
  ctx: ResolveContext,
): void {
  if (name === undefined) return;
  const op: OpSym = { ...definitionIn(ctx, name, [], loc), body, isFact: true };
  scope.define(
    name,
    { k: 'op', op: written(op, ctx.instance), prefix: ctx.instanceParams, local: false },
    loc,
  );
}

/** The entry for a name such as `Op` or `I!J!Op`. */
function entryAt(names: ReadonlyMap<string, Entry> | undefined, path: string): Entry | undefined {
  const [first = '', ...rest] = path.split('!');
  return (
    names?.get(path) ??
    rest.reduce(
      (at, part) => (at?.k === 'instance' ? at.entries.get(part) : undefined),
      names?.get(first),
    )
  );
}

/**
 * An instance's entry as the instantiating module sees it.
 * @param isSubstituted returns undefined for a definition that is not copied at all
 */
function seenFromOutside(
  e: Entry,
  statement: Statement,
  isSubstituted: (op: OpSym) => boolean | undefined,
): Entry {
  if (e.k === 'instance')
    return {
      ...e,
      entries: new Map(
        [...e.entries].map(([name, inner]) => [
          name,
          seenFromOutside(inner, statement, isSubstituted),
        ]),
      ),
    };
  const how = e.k === 'op' ? isSubstituted(e.op) : undefined;
  return e.k !== 'op' || how === undefined ? e : { ...e, op: copied(e.op, statement, how) };
}

/** Records the substitute of an instance's variable. */
function replacedBy({ replaced }: Context, entry: Entry, sym: ConstSym | VarSym): Entry {
  if (sym.k !== 'var' || entry.k !== 'subst') return entry;
  // As in the root module, a variable is known by its name.
  const known = replaced.find((one) => one.sym.name === sym.name);
  if (known !== undefined) return { ...entry, value: known.value };
  // Two variables with one substitute still need a node each.
  const isTaken = replaced.some(({ value }) => value === entry.value);
  const value: Expr = isTaken
    ? { k: 'let', defs: [], body: entry.value, loc: entry.value.loc }
    : asDefinition(entry.value);
  mappedVariables.set(value, sym.name);
  replaced.push({ sym: { ...sym, index: replaced.length }, value });
  return { ...entry, value };
}

function ownAction(
  { replaced }: Context,
  action: Expr,
  sub: Expr | undefined,
): OwnAction | undefined {
  const renamed = new Set(
    replaced.flatMap(({ value }) =>
      value.k === 'ref' && value.sym.k === 'var' ? [value.sym] : [],
    ),
  );
  if (renamed.size === replaced.length) return undefined;
  return {
    action,
    sub,
    variables: replaced.map(({ sym }) => sym),
    values: replaced.map(({ value }) => value),
  };
}
