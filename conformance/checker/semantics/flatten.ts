/**
 * Applies a configuration's overrides to a module. In the result, a call names the definition that
 * it runs, and only constants have configured values. No later pass knows of overrides.
 */
import { type Loc, TlaError } from '../common/errors.ts';
import { asWritten } from './chains.ts';
import {
  type Callee,
  type ConstSym,
  calledBy,
  definition,
  type Expr,
  type ExprOf,
  forEachChild,
  freeIn,
  mappedVariables,
  type OpSym,
  type ResolvedModule,
  type VarSym,
  variableIn,
} from './ir.ts';
import { checkPrimes } from './level-checks.ts';
import { levelOfOperator } from './levels.ts';
import { callers, type Instance, originOf } from './origins.ts';
import { type Overrides, ownParameters } from './overrides.ts';
import { mapParts } from './rewrite.ts';

/** @throws TlaError `config` if a replacement has the wrong level */
export function flatten(module: ResolvedModule, overrides: Overrides): ResolvedModule {
  if (overrides.isEmpty) return module;
  const copier = new Copier(module, overrides);
  const meant = (op: OpSym): OpSym => copier.finished(copier.operator(op));
  const given = overrides.replacements
    .filter(({ sym }) => sym.k === 'const')
    .map(({ by }) => copier.finished(copier.copy(by)));
  const { resolve } = module;
  const flat: ResolvedModule = {
    ...module,
    written: module,
    assumes: module.assumes.map(({ body, ...assumption }) => ({
      ...assumption,
      body: copier.finished(copier.expression(body)),
    })),
    definitions: module.definitions.filter((op) => overrides.of(op)?.k !== 'op').map(meant),
    // TLC evaluates the replacements of constants first, which shows if they print.
    allDefinitions: [...new Set([...given, ...module.allDefinitions.map(meant)])],
    replacements: overrides.replacements.map(({ name, by }) => ({ name, by: by.name })),
    tableRows: overrides.tableRows,
    lookup(name) {
      const sym = module.lookup(name);
      return sym === undefined || sym.k === 'var' ? sym : copier.finished(copier.operator(sym));
    },
    ...(resolve && {
      resolve: (x, outside) => copier.finished(copier.expression(resolve(x, outside))),
    }),
    definitionIn(part, name) {
      const op = module.definitionIn(part, name);
      return op && meant(op);
    },
  };
  let arePrimesChecked = false;
  for (const { name, loc, sym, by } of overrides.replacements) {
    const level = levelOfOperator(copier.finished(copier.copy(by)));
    if (level > 0 && sym.k === 'const' && sym.arity === 0) {
      const message = `The configuration replaces the constant ${name} by ${by.name}, which is not constant`;
      throw new TlaError('config', message, (by.body && variableIn(by.body))?.loc ?? loc);
    }
    // One check is enough, because the definitions already contain all replacements.
    if (!arePrimesChecked && level > 1 && (sym.k === 'const' || levelOfOperator(sym) < 2)) {
      checkPrimes(flat.allDefinitions);
      arePrimesChecked = true;
    }
  }
  return flat;
}

/** Copies definitions, with the overrides applied. */
class Copier {
  private readonly module: ResolvedModule;
  private readonly overrides: Overrides;
  /** If set, the copies are for use within this instance. */
  private readonly instance: Instance | undefined;
  private readonly root: Copier;
  private readonly inner: Map<Instance, Copier> = new Map();
  private readonly operators: Map<Callee, OpSym> = new Map();
  private readonly copies: Map<OpSym, OpSym> = new Map();
  private readonly expressions: Map<Expr, Expr> = new Map();
  /** Bodies are copied later, so that a long chain of definitions needs no deep stack. */
  private readonly pending: (() => void)[];

  constructor(module: ResolvedModule, overrides: Overrides, root?: Copier, instance?: Instance) {
    this.module = module;
    this.overrides = overrides;
    this.instance = instance;
    this.root = root ?? this;
    this.pending = root?.pending ?? [];
  }

  /** Returns its argument, once all copies have their bodies. */
  finished<T>(result: T): T {
    for (let work = this.pending.pop(); work !== undefined; work = this.pending.pop()) work();
    return result;
  }

  /** The operator that a name stands for, within an instance or outside of all. */
  operator<T extends Callee>(
    sym: T,
    instance: Instance | undefined = originOf(sym)?.instance,
  ): T | OpSym {
    const by = sym.k === 'param' ? undefined : this.overrides.of(sym);
    if (sym.k === 'param' || by === undefined) return sym.k === 'op' ? this.copy(sym) : sym;
    if (by.k === 'op') return this.within(instance).copy(by);
    const known =
      this.operators.get(sym) ??
      definition(sym.name, ownParameters(sym), { k: 'ref', sym: by, loc: sym.loc }, sym.loc);
    this.operators.set(sym, known);
    return known;
  }

  /** The definition itself, even if it is overridden. */
  copy(op: OpSym): OpSym {
    const { body } = op;
    const known = this.copies.get(op);
    if (known !== undefined || body === undefined) return known ?? op;
    // TLC evaluates the root module's constant definitions once, outside of any instance.
    const isEvaluated = op.params.length === 0 && !op.captures && op.module === this.module.name;
    if (this !== this.root && isEvaluated && levelOfOperator(op) === 0) return this.root.copy(op);
    const copy: OpSym = { ...op, recursive: op.recursive || this.becomesRecursive(op) };
    this.copies.set(op, copy);
    this.pending.push(() => {
      copy.body = this.expression(body);
    });
    return copy;
  }

  expression(x: Expr): Expr {
    const known = this.expressions.get(x);
    if (known !== undefined) return known;
    const copy =
      x.k === 'ref' ? this.reference(x) : x.k === 'call' ? this.call(x) : this.withParts(x);
    this.expressions.set(x, copy);
    const variable = mappedVariables.get(x);
    if (variable !== undefined) mappedVariables.set(copy, variable);
    return copy;
  }

  private withParts(x: Expr): Expr {
    // LET and `self` name a definition, and do not use it.
    return mapParts(x, {
      part: (y) => this.expression(y),
      callee: (op) => (op.k === 'op' ? this.copy(op) : op),
    });
  }

  private reference(x: ExprOf<'ref'>): Expr {
    const { sym, loc } = x;
    const substitute = sym.k === 'param' ? undefined : this.substituteOf(sym);
    if (substitute !== undefined && !isCallee(substitute)) return this.root.expression(substitute);
    if (sym.k !== 'const' || this.overrides.of(sym) === undefined) return x;
    return { k: 'call', op: this.operator(sym), args: [], loc, replaces: sym, isRedrawn: true };
  }

  /** The substitute of a constant operator, if this copier has one. */
  private substituted(op: Callee): Callee {
    const substitute = op.k === 'const' ? this.substituteOf(op) : undefined;
    return substitute !== undefined && isCallee(substitute) ? substitute : op;
  }

  private call(x: ExprOf<'call'>): Expr {
    const op = this.substituted(x.op);
    const { loc } = x;
    const by = op.k === 'param' ? undefined : this.overrides.of(op);
    if (by?.k === 'const') return { k: 'ref', sym: by, loc, replaces: op };
    // The replacement of an associative operator need not be associative.
    if (by !== undefined && asWritten(x) !== x) return this.expression(asWritten(x));
    // A replacement belongs to the root module, so it does not take the arguments of the instances
    // around the original.
    const args = (by === undefined ? x.args : x.args.slice(x.args.length - by.params.length)).map(
      (arg) => {
        if (arg.k !== 'opArg') return this.expression(arg);
        const isReplaced = arg.op.k !== 'param' && this.overrides.of(arg.op) !== undefined;
        return {
          ...arg,
          op: this.operator(this.substituted(arg.op)),
          ...(isReplaced && { replaces: arg.op }),
        };
      },
    );
    return {
      k: 'call',
      op: this.operator(op, callers.get(x)),
      args,
      loc,
      ...(by && { replaces: op }),
    };
  }

  /**
   * The copier for a replacement within an instance. If the root module extends a module that is
   * also instantiated, then TLC applies the instance's substitutions to the replacement too.
   */
  private within(instance: Instance | undefined): Copier {
    const { module, root } = this;
    const isChanged = (sym: ConstSym | VarSym): boolean =>
      substituteIn(instance, sym) !== undefined;
    if (instance === undefined) return this;
    const known = root.inner.get(instance);
    if (known !== undefined) return known === root ? this : known;
    const isNeeded = module.constants.some(isChanged) || module.variables.some(isChanged);
    root.inner.set(instance, isNeeded ? new Copier(module, this.overrides, root, instance) : root);
    return this.within(instance);
  }

  private substituteOf(sym: ConstSym | VarSym): Expr | Callee | undefined {
    const substitute = substituteIn(this.instance, sym);
    if (substitute === undefined || isClosedSubstitute(substitute, sym.loc)) return substitute;
    const message = `A replacement in the configuration reads ${sym.name} within an instance that computes ${sym.name} from its parameters`;
    throw new TlaError('unsupported', message, substitute.loc, 'replacement in an instance');
  }

  /**
   * Whether a replacement uses what it replaces, as in `Next <- Mine` with `Mine == Next /\ x < 3`.
   */
  private becomesRecursive(op: OpSym): boolean {
    if (!this.overrides.replacements.some(({ by }) => by === op)) return false;
    const parts = new Set(op.body === undefined ? [] : [op.body]);
    // A loop over a set also visits the elements that are added meanwhile.
    for (const x of parts) {
      forEachChild(x, (child) => parts.add(child));
      for (const sym of x.k === 'ref' ? [x.sym] : calledBy(x)) {
        const by = sym.k === 'const' || sym.k === 'op' ? this.overrides.of(sym) : undefined;
        if (by === op) return true;
        const used = by ?? sym;
        if (used.k === 'op' && used.body !== undefined) parts.add(used.body);
      }
    }
    return false;
  }
}

function isCallee(substitute: Expr | Callee): substitute is Callee {
  return substitute.k === 'op' || substitute.k === 'param' || substitute.k === 'const';
}

function isClosedSubstitute(substitute: Expr | Callee, loc: Loc): boolean {
  return (
    freeIn(isCallee(substitute) ? { k: 'call', op: substitute, args: [], loc } : substitute)
      .size === 0
  );
}

/**
 * What the innermost instance that declares a symbol of the root module substitutes for it, unless
 * that is the symbol itself.
 */
function substituteIn(
  instance: Instance | undefined,
  sym: ConstSym | VarSym,
): Expr | Callee | undefined {
  const found = instance?.substitutes.get(sym.loc);
  if (found === undefined) return instance && substituteIn(instance.outer, sym);
  return (found.k === 'ref' ? found.sym : found) === sym ? undefined : found;
}
