/** A model is a resolved module with its configuration applied. It is the input of the compiler. */
import { formatLoc, type Loc, TlaError, withinStack } from '../common/errors.ts';
import type { CfgName, CfgValue, Config } from '../syntax/ast.ts';
import type { Heap } from '../values/heap.ts';
import { alwaysOf, type Conjunct, conjunctsOf, kindOf, stepsOf } from './conjuncts.ts';
import {
  type Callee,
  type ConstSym,
  forEachChild,
  levelOf,
  type Named,
  type OpSym,
  type ParamSym,
  type ResolvedModule,
  type VarSym,
  variableIn,
  type X,
} from './ir.ts';
import { counted, Run, witnessed } from './run.ts';
import { checkSignature } from './substitutions.ts';

export type { Named } from './ir.ts';

/** `[A]_v` to be checked on every step, for a property of this name. */
export interface ImpliedAction {
  readonly name: string;
  readonly action: X;
  readonly sub: X;
}

export interface Model {
  readonly module: ResolvedModule;
  readonly heap: Heap;
  /** The state of the run that the specification can read and change, such as TLC's registers. */
  readonly run: Run;
  /** Values that the configuration gives to constants and to definitions. */
  readonly values: ReadonlyMap<Callee, number>;
  /** The operators that replace constants and definitions (`C <- Op`). */
  readonly replaced: ReadonlyMap<Callee, OpSym>;
  /** The same for definitions of one module only (`C <-[Mod] Op`): by "Mod!C". */
  readonly replacedIn: ReadonlyMap<string, OpSym>;
  /** The entries of `replaced` for definitions of extended modules, as they apply inside instances of those modules. The key is "Mod!C". */
  readonly replacedWithin: ReadonlyMap<string, OpSym>;
  readonly modelValues: ReadonlySet<string>;
  /** Warnings about parts of the configuration that have no effect. */
  readonly warnings: readonly string[];
  readonly assumes: readonly Named[];
  readonly init: Named | undefined;
  readonly next: Named | undefined;
  /** The subscript of `[][Next]_vars`, where there is a SPECIFICATION. */
  readonly vars: X | undefined;
  readonly fairness: readonly X[];
  readonly invariants: readonly Named[];
  readonly impliedInits: readonly Named[];
  readonly impliedActions: readonly ImpliedAction[];
  /** Temporal properties beyond safety. */
  readonly liveness: readonly Named[];
  readonly constraints: readonly Named[];
  readonly actionConstraints: readonly Named[];
  /** The predicates of `_POSSIBLE`, wrapped so that they are counted and always return TRUE. */
  readonly possible?: readonly Named[];
  readonly symmetry: Named | undefined;
  readonly view: Named | undefined;
  readonly alias: Named | undefined;
  readonly postconditions: readonly Named[];
  readonly checkDeadlock: boolean;
}

/** Applies a configuration to a module. @throws TlaError `config` if it names something that does not exist or does not fit */
export function buildModel(module: ResolvedModule, config: Config, heap: Heap): Model {
  return withinStack(
    () => modelOf(module, config, heap),
    () => configPlace(config),
  );
}

function modelOf(module: ResolvedModule, config: Config, heap: Heap): Model {
  const modelValues = new Set<string>();
  registerNames(module, config, heap);
  const binding = bindConstants(module, config, heap, modelValues);
  const named = (names: readonly CfgName[], what: string): Named[] =>
    names.map((n) => ({ name: n.name, x: operator(module, n, what, binding) }));
  const one = (n: CfgName | undefined, what: string): Named | undefined => (n === undefined ? undefined : named([n], what)[0]);
  const invariants = named(config.invariants, 'invariant');
  invariants.forEach((inv, i) => {
    if (levelOf(inv.x) > 1)
      throw new TlaError(
        'config',
        `The invariant ${inv.name} is about more than one state, because it contains a prime or a temporal operator`,
        config.invariants[i]?.loc,
      );
  });
  const behaviour = behaviourOf(module, config, binding);
  const implied: Implied = { invariants: [], impliedInits: [], impliedActions: [], liveness: [] };
  for (const p of config.properties)
    classify({ name: p.name, x: operator(module, p, 'property', binding) }, binding, implied, module.variables);
  const possible = named(config.possible, 'possible');
  if (config.symmetry.length > 1) throw new TlaError('config', 'More than one SYMMETRY is given', config.symmetry[1]?.loc);
  return {
    module,
    heap,
    run: new Run(),
    ...binding,
    warnings: [...binding.warnings, ...config.periodic.map(({ name, loc }) => `${formatLoc(loc)}: _PERIODIC ${name} is never evaluated`)],
    modelValues,
    assumes: module.assumes.map((a, i) => ({ name: a.name ?? `assumption ${i + 1}`, x: a.body })),
    ...behaviour,
    invariants: [...invariants, ...implied.invariants],
    impliedInits: implied.impliedInits,
    impliedActions: implied.impliedActions,
    liveness: implied.liveness,
    constraints: named(config.constraints, 'constraint').map((part) => upTo(1, part, 'constraint')),
    actionConstraints: named(config.actionConstraints, 'action constraint'),
    symmetry: upTo(0, one(config.symmetry[0], 'symmetry'), 'symmetry'),
    view: upTo(1, one(config.view, 'view'), 'view'),
    alias: one(config.alias, 'alias'),
    possible: counted(possible),
    postconditions: [...named(config.postconditions, 'postcondition'), ...witnessed(possible)],
    checkDeadlock: config.checkDeadlock ?? true,
  };
}

/** Checks that a formula is constant (0) or at most a state function (1). @throws TlaError `config` otherwise */
function upTo<T extends Named | undefined>(level: 0 | 1, part: T, what: string): T {
  if (part === undefined || levelOf(part.x) <= level) return part;
  throw new TlaError('config', `The ${what} ${part.name} ${level === 0 ? 'is not constant' : 'is about more than one state'}`, part.x.loc);
}

/** The formula `[A]_v` of each action property. */
export function actionProperties({ impliedActions }: Model): readonly Named[] {
  return impliedActions.map(({ name, action, sub }) => ({ name, x: { k: 'boxAction', action, sub, loc: action.loc } }));
}

/** Removes all properties from a model, for callers that only need its steps. */
export function withoutProperties(model: Model): Model {
  return { ...model, invariants: [], impliedInits: [], impliedActions: [], liveness: [], possible: [] };
}

/** Whether the model has any behaviour to explore. The Toolbox evaluates an expression with a model whose initial predicate is FALSE. */
export function hasBehaviour({ init }: Model): boolean {
  return init !== undefined && !isFalse(init.x);
}

function isFalse(x: X, seen: Set<X> = new Set()): boolean {
  if (seen.has(x)) return false;
  seen.add(x);
  if (x.k === 'call')
    return x.op.k === 'op' && x.args.length === 0 && !x.op.recursive && x.op.body !== undefined && isFalse(x.op.body, seen);
  return x.k === 'bool' ? !x.value : x.k === 'prim' && x.op === '/\\' && x.args.some((a) => isFalse(a, seen));
}

/** Fixes the order of strings and model values: the configuration's come first. */
function registerNames(module: ResolvedModule, config: Config, heap: Heap): void {
  const visit = (v: CfgValue): void => {
    if (v.k === 'set') v.items.forEach(visit);
    else if (v.k === 'str') heap.name(v.value);
    else if (v.k === 'model') heap.name(v.name);
  };
  for (const a of config.assignments) [...(a.args ?? []), a.value].forEach(visit);
  for (const name of module.names) heap.name(name);
}

type ConstantBinding = Pick<Model, 'values' | 'replaced' | 'replacedIn' | 'replacedWithin' | 'warnings'>;

function bindConstants(module: ResolvedModule, config: Config, heap: Heap, modelValues: Set<string>): ConstantBinding {
  const warnings: string[] = [];
  const values = new Map<Callee, number>();
  const replaced = new Map<Callee, OpSym>();
  const replacedIn = new Map<string, OpSym>();
  const replacedWithin = new Map<string, OpSym>();
  const into = { values, replaced, replacedIn, replacedWithin };
  const lines = config.assignments.filter((a) => a.args !== undefined);
  for (const table of tablesOf(lines, (value) => cfgValue(value, heap, modelValues), values)) {
    const isOwn = table.module === undefined || table.module === module.name;
    const sym = isOwn ? module.lookup(table.name) : module.definitionIn(partOf(module, table.module ?? '', table.loc), table.name);
    if (sym === undefined || sym.k === 'var') warnings.push(unknownName(table, module.name));
    else replaceBy(module, table, table.op, into);
  }
  for (const a of config.assignments) {
    if (a.args !== undefined) continue;
    if (a.module !== undefined && a.module !== module.name) {
      const { name, loc } = a;
      const found = module.definitionIn(partOf(module, a.module, loc), name);
      if (found === undefined || found.native !== undefined) {
        const why = found === undefined ? 'which does not define it' : 'which is built in: only <- can replace it';
        warnings.push(`${formatLoc(loc)}: the configuration gives a value to ${name} of module ${a.module}, ${why}; it is ignored`);
        continue;
      }
      const by = valueOperator(name, found.module, loc);
      values.set(by, cfgValue(a.value, heap, modelValues));
      replacedIn.set(`${found.module}!${name}`, by);
      continue;
    }
    const sym = module.lookup(a.name);
    // As in TLC, a value for an unknown name is ignored with a warning.
    if (sym === undefined || sym.k === 'var') {
      if (sym !== undefined || !declaresModelValue(a, config)) warnings.push(unknownName(a, module.name));
      continue;
    }
    giveValue(sym, cfgValue(a.value, heap, modelValues), a.loc, into);
  }
  for (const r of config.replacements) replace(module, r, into);
  for (const [sym, by] of replaced) if (usesItself(by, replaced)) replaced.set(sym, { ...by, recursive: true });
  for (const c of module.constants) {
    if (!values.has(c) && !replaced.has(c))
      throw new TlaError('config', `The configuration gives no value to the constant ${c.name}`, { ...configPlace(config) });
  }
  return { values, replaced, replacedIn, replacedWithin, warnings };
}

/** Whether a replacement becomes recursive, as in `Next <- Mine` with `Mine == Next /\ x < 3`. */
function usesItself(by: OpSym, replaced: ReadonlyMap<Callee, OpSym>): boolean {
  const seen = new Set<Callee>();
  const isUsed = (op: Callee): boolean => {
    const stands = replaced.get(op) ?? op;
    if (stands === by && stands !== op) return true;
    if (seen.has(stands) || stands.k !== 'op' || stands.body === undefined) return false;
    seen.add(stands);
    return isIn(stands.body);
  };
  const isIn = (x: X): boolean => {
    const named = x.k === 'ref' && x.sym.k === 'const' ? [x.sym] : [];
    const called = x.k === 'call' ? [x.op, ...x.args.flatMap((a) => (a.k === 'opArg' ? [a.op] : []))] : named;
    let found = called.some(isUsed);
    forEachChild(x, (part) => {
      found ||= isIn(part);
    });
    return found;
  };
  return by.body !== undefined && isIn(by.body);
}

/** Checks that the specification includes a module of this name. */
function partOf(module: ResolvedModule, name: string, loc: Loc): string {
  if (module.has(name)) return name;
  throw new TlaError('config', `The configuration names module ${name}, which the specification does not use`, loc);
}

/** The placeholder operator that carries the value of `C = [Mod] v`. */
function valueOperator(name: string, module: string, loc: Loc): OpSym {
  const none = { body: undefined, native: undefined, recursive: false, captures: false };
  return { k: 'op', name, module, loc, params: [], instanceParams: 0, ...none };
}

type Assignment = Config['assignments'][number];

/**
 * Whether a line such as `w1 = w1` only declares a model value. Another line must use that value or a numbered sibling, as in `Writers = {w2}`,
 * because the name may otherwise be a misspelled definition.
 */
function declaresModelValue({ name, value }: Assignment, { assignments }: Config): boolean {
  const stem = (text: string): string => text.replace(/\d+$/, '#');
  const isOwnName = (left: string, v: CfgValue): boolean => v.k === 'model' && v.name === left;
  const uses = (v: CfgValue): boolean => (v.k === 'set' ? v.items.some(uses) : v.k === 'model' && stem(v.name) === stem(name));
  return isOwnName(name, value) && assignments.some((a) => !isOwnName(a.name, a.value) && [a.value, ...(a.args ?? [])].some(uses));
}

function unknownName({ name, loc, module = '' }: Assignment, root: string): string {
  const of = module === '' ? root : module;
  return `${formatLoc(loc)}: the configuration gives a value to ${name}, which is no constant or definition of module ${of}; it is ignored`;
}

/** The operators that the configuration defines as tables, as in `Op(1) = v`, `Op(2) = w`. The first matching line wins. */
function tablesOf(
  lines: readonly Assignment[],
  toValue: (value: CfgValue) => number,
  values: Map<Callee, number>,
): readonly (Assignment & { readonly op: OpSym })[] {
  const keyOf = ({ module, name }: Assignment): string => `${module}!${name}`;
  const firsts = new Map([...lines].reverse().map((line) => [keyOf(line), line]));
  return [...firsts.values()].map((first) => {
    const { name, loc } = first;
    const params = (first.args ?? []).map((_, i): ParamSym => ({ k: 'param', name: `_${i + 1}`, arity: 0, loc }));
    const constant = (given: CfgValue): X => {
      const op = valueOperator(name, '', loc);
      values.set(op, toValue(given));
      return { k: 'call', op, args: [], loc };
    };
    const arms = lines
      .filter((line) => keyOf(line) === keyOf(first))
      .map(({ args = [], value, loc: place }) => {
        if (args.length !== params.length) throw new TlaError('config', `${name} has values for different numbers of arguments`, place);
        const isEqual = (arg: CfgValue, sym: ParamSym): X => ({ k: 'prim', op: '=', args: [constant(arg), { k: 'ref', sym, loc }], loc });
        const guards = params.flatMap((sym, i) => args.slice(i, i + 1).map((arg) => isEqual(arg, sym)));
        return { guard: { k: 'prim', op: '/\\', args: guards, loc }, value: constant(value) } as const;
      });
    const none = `The configuration gives the operator ${name} no value for these arguments`;
    return { ...first, op: { ...valueOperator(name, '', loc), params, body: { k: 'case', arms, other: undefined, none, loc } } };
  });
}

/** The overrides that have been read so far. */
interface Given {
  readonly values: Map<Callee, number>;
  readonly replaced: Map<Callee, OpSym>;
  readonly replacedIn: Map<string, OpSym>;
  readonly replacedWithin: Map<string, OpSym>;
}

/** One `C <- Op`. A constant on the right stands for its value. */
function replace(module: ResolvedModule, r: Config['replacements'][number], into: Given): void {
  const by = module.lookup(r.by) ?? builtIn(module, r);
  if (by === undefined || by.k === 'var')
    throw new TlaError('config', `The configuration replaces ${r.name} by ${r.by}, which module ${module.name} does not define`, r.loc);
  if (by.k === 'const') {
    const value = into.values.get(by);
    if (value === undefined)
      throw new TlaError('config', `The configuration replaces ${r.name} by ${r.by}, a constant without a value`, r.loc);
    if (r.module === undefined || r.module === module.name) return giveValue(target(module, r.name, r.loc), value, r.loc, into);
    const constant = valueOperator(by.name, module.name, r.loc);
    into.values.set(constant, value);
    return replaceBy(module, r, constant, into);
  }
  replaceBy(module, r, by, into);
}

/** A definition has the value within each instance of its module, too. */
function giveValue(sym: ConstSym | OpSym, value: number, loc: Loc, { values, replacedWithin }: Given): void {
  values.set(sym, value);
  if (!isExtended(sym)) return;
  const within = valueOperator(sym.name, sym.module, loc);
  values.set(within, value);
  replacedWithin.set(`${sym.module}!${sym.name}`, within);
}

/** The error points at the variable that makes the replacement non-constant, if there is one. */
function notConstant({ name, loc }: Replaced, by: string, body: X): TlaError {
  const message = `The configuration replaces the constant ${name} by ${by}, which is not constant`;
  return new TlaError('config', message, variableIn(body)?.loc ?? loc);
}

type Replaced = Pick<Config['replacements'][number], 'name' | 'module' | 'loc'>;

function replaceBy(module: ResolvedModule, r: Replaced, by: OpSym, into: Given): void {
  const sym = replacedSymbol(module, r);
  checkSignature(r, sym, by);
  if (sym.k === 'const' && sym.arity === 0 && by.body !== undefined && levelOf(by.body) > 0) throw notConstant(r, by.name, by.body);
  // A native operator has a single symbol, but other definitions have one per instance.
  if (r.module !== undefined && r.module !== module.name && sym.k === 'op' && sym.native === undefined) {
    into.replacedIn.set(`${sym.module}!${r.name}`, by);
    return;
  }
  into.replaced.set(sym, by);
  if (isExtended(sym)) into.replacedWithin.set(`${sym.module}!${r.name}`, by);
}

const replacedSymbol = (module: ResolvedModule, { name, module: part, loc }: Replaced): ConstSym | OpSym =>
  part === undefined || part === module.name ? target(module, name, loc) : targetIn(module, part, name, loc);

/** Wraps a built-in value, as in `C <- TRUE`, in a definition. As in TLC, an operator gets that value for all arguments. */
function builtIn(module: ResolvedModule, r: Config['replacements'][number]): OpSym | undefined {
  const { by, loc } = r;
  const isTruth = by === 'TRUE' || by === 'FALSE';
  if (!isTruth && by !== 'BOOLEAN' && by !== 'STRING') return undefined;
  const sym = replacedSymbol(module, r);
  const params = sym.k === 'op' ? sym.params.slice(sym.instanceParams) : [];
  const body: X = isTruth ? { k: 'bool', value: by === 'TRUE', loc } : { k: 'prim', op: by, args: [], loc };
  return { ...valueOperator(by, '', loc), params, body };
}

/** Whether this or an extended module defines it. A replacement then also applies inside every instance of that module. */
function isExtended(sym: ConstSym | OpSym): sym is OpSym {
  return sym.k === 'op' && sym.outside !== true && sym.body !== undefined;
}

function configPlace(config: Config): Loc {
  return { source: config.source, line: 1, col: 1, endLine: 1, endCol: 1 };
}

function target(module: ResolvedModule, name: string, loc: Loc): ConstSym | OpSym {
  const sym = module.lookup(name);
  if (sym === undefined || sym.k === 'var')
    throw new TlaError(
      'config',
      `The configuration gives a value to ${name}, which is no constant or definition of module ${module.name}`,
      loc,
    );
  return sym;
}

/** Resolves a name with `[Mod]` in that module or a module that it extends. */
function targetIn(module: ResolvedModule, part: string, name: string, loc: Loc): OpSym {
  const found = module.definitionIn(partOf(module, part, loc), name);
  if (found === undefined)
    throw new TlaError('config', `The configuration replaces ${name} of module ${part}, which does not define it`, loc);
  return found;
}

function cfgValue(v: CfgValue, heap: Heap, modelValues: Set<string>): number {
  switch (v.k) {
    case 'num':
      return heap.int(Number(v.value));
    case 'str':
      return heap.str(v.value);
    case 'bool':
      return v.value ? 2 : 0;
    case 'model':
      modelValues.add(v.name);
      return heap.model(v.name);
    case 'set': {
      const base = heap.begin();
      for (const i of v.items) heap.push(cfgValue(i, heap, modelValues));
      return heap.setFrom(base);
    }
  }
}

/** The expression that a configuration entry names: a definition without arguments. */
function operator(module: ResolvedModule, n: CfgName, what: string, binding: ConstantBinding): X {
  const sym = module.lookup(n.name);
  if (sym === undefined) throw new TlaError('config', `The ${what} ${n.name} is not defined in module ${module.name}`, n.loc);
  if (sym.k === 'var') throw new TlaError('config', `The ${what} ${n.name} is a variable, not a definition`, n.loc);
  if (sym.k === 'const') return { k: 'ref', sym, loc: n.loc };
  const op = binding.replaced.get(sym) ?? sym;
  if (op.params.length > 0) throw new TlaError('config', `The ${what} ${n.name} takes arguments`, n.loc);
  return { k: 'call', op, args: [], loc: op.loc };
}

type Behaviour = Pick<Model, 'init' | 'next' | 'vars' | 'fairness'>;

function behaviourOf(module: ResolvedModule, config: Config, binding: ConstantBinding): Behaviour {
  const { specification } = config;
  if (specification !== undefined) {
    if (config.init !== undefined || config.next !== undefined)
      throw new TlaError('config', 'The configuration has both SPECIFICATION and INIT or NEXT', specification.loc);
    const spec = operator(module, specification, 'specification', binding);
    return specificationOf(specification, spec, binding, module.variables.length > 0);
  }
  if (config.init === undefined && config.next === undefined) return { init: undefined, next: undefined, vars: undefined, fairness: [] };
  if (config.init === undefined) throw new TlaError('config', 'The configuration has NEXT without INIT', config.next?.loc);
  if (config.next === undefined) throw new TlaError('config', 'The configuration has INIT without NEXT', config.init.loc);
  const init = { name: config.init.name, x: operator(module, config.init, 'initial predicate', binding) };
  const next = { name: config.next.name, x: operator(module, config.next, 'next-state relation', binding) };
  return { init, next, vars: undefined, fairness: [] };
}

/** Splits `Init /\ [][Next]_vars /\ Fairness`. */
function specificationOf(name: CfgName, spec: X, binding: ConstantBinding, hasVariables: boolean): Behaviour {
  const inits: X[] = [];
  const fairness: X[] = [];
  let next: Named | undefined;
  let vars: X | undefined;
  for (const conjunct of conjunctsOf({ name: name.name, x: spec }, binding, false)) {
    const { x, close } = conjunct;
    const step = stepsOf(conjunct);
    // As in TLC, it has to be written `x = TRUE`.
    if (x.k === 'ref' && x.sym.k === 'var')
      throw new TlaError('config', `The specification ${name.name} has a conjunct that is a variable: ${x.sym.name}`, x.loc);
    if (kindOf(conjunct) === 'initial') inits.push(close(x));
    else if (step === undefined) {
      checkConjunct(name, conjunct);
      fairness.push(close(x));
    } else {
      if (next !== undefined)
        throw new TlaError('config', `The specification ${name.name} has more than one next-state relation`, name.loc);
      const action = close(step.action);
      next = { name: action.k === 'call' && action.op.name !== 'LAMBDA' ? action.op.name : 'Next', x: action };
      vars = close(step.sub);
    }
  }
  // Assumptions may be all there is to check.
  if (inits.length === 0 && !hasVariables) return { init: undefined, next: undefined, vars: undefined, fairness: [] };
  if (inits.length === 0) throw new TlaError('config', `The specification ${name.name} has no initial predicate`, name.loc);
  const [first] = inits;
  const init: X = inits.length === 1 && first !== undefined ? first : { k: 'prim', op: '/\\', args: inits, loc: spec.loc };
  return { init: { name: 'Init', x: init }, next, vars, fairness };
}

/** Checks that a conjunct is allowed as a fairness condition. @throws TlaError if not */
function checkConjunct(name: CfgName, { x, close }: Conjunct): void {
  const always = alwaysOf(x);
  // TLC refuses it, too. A constraint bounds the states in the same way, and says so.
  if (always !== undefined && levelOf(close(always)) < 3) {
    const message = `[] of a state predicate cannot be a conjunct of the specification ${name.name}: say it in Init and Next, or as a CONSTRAINT`;
    throw new TlaError('unsupported', message, x.loc, '[]P in a specification');
  }
  if (levelOf(close(x)) < 3)
    throw new TlaError('config', `The specification ${name.name} has a conjunct that is an action, not a temporal formula`, x.loc);
}

interface Implied {
  readonly invariants: Named[];
  readonly impliedInits: Named[];
  readonly impliedActions: ImpliedAction[];
  readonly liveness: Named[];
}

/** Splits one property into its invariants, initial predicates, step predicates and liveness conditions. */
export function impliedBy(model: Model, property: Named): Implied {
  const implied: Implied = { invariants: [], impliedInits: [], impliedActions: [], liveness: [] };
  classify(property, model, implied, model.module.variables);
  return implied;
}

/** Sorts the conjuncts of a PROPERTY, as TLC does, into initial predicates, invariants, action properties and the rest. */
function classify(property: Named, binding: ConstantBinding, into: Implied, variables: readonly VarSym[]): void {
  for (const conjunct of conjunctsOf(property, binding, true)) {
    const { name, x, isOfMany, close } = conjunct;
    const kind = kindOf(conjunct);
    const always = alwaysOf(x) ?? x;
    const step = stepsOf(conjunct);
    if (kind === 'initial') into.impliedInits.push({ name, x: close(x) });
    else if (kind === 'invariant') into.invariants.push({ name, x: close(always) });
    else if (step === undefined) into.liveness.push({ name, x: close(x) });
    else if (!isOfMany) into.impliedActions.push({ name, action: close(step.action), sub: close(step.sub) });
    else {
      // A step that changes no variable leaves every subscript alone.
      const sub: X = { k: 'tuple', items: variables.map((sym) => ({ k: 'ref', sym, loc: x.loc })), loc: x.loc };
      into.impliedActions.push({ name, action: close(step), sub });
    }
  }
}

/** A model without behaviour and properties, in which only single expressions are evaluated. */
export function onlyDefinitions(model: Model): Model {
  return { ...withoutProperties(model), init: undefined, next: undefined, view: undefined, constraints: [], actionConstraints: [] };
}
