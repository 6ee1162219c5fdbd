/** A model is a resolved module with its configuration applied. It is the input of the compiler. */
import { formatLoc, type Source, TlaError, withHint, withinStack } from '../common/errors.ts';
import type { CfgName, CfgValue, Config } from '../syntax/ast.ts';
import { keywordHint } from '../syntax/config.ts';
import { acceptComments } from '../syntax/config-comments.ts';
import type { Heap } from '../values/heap.ts';
import { alwaysOf, type Conjunct, conjunctsOf, kindOf, stepsOf } from './conjuncts.ts';
import { flatten } from './flatten.ts';
import { configNameHint } from './hints.ts';
import type { ConstSym, Expr, Named, ResolvedModule } from './ir.ts';
import { levelOf } from './levels.ts';
import { configPlace, Overrides } from './overrides.ts';
import { counted, Run, witnessed } from './run.ts';

export type { Named } from './ir.ts';

/** `[A]_v` to be checked on every step, for a property of this name. */
export interface ImpliedAction {
  readonly name: string;
  readonly action: Expr;
  readonly sub: Expr;
}

export interface Model {
  /** The module with the configuration's overrides applied. */
  readonly module: ResolvedModule;
  readonly heap: Heap;
  /** The state of the run that the specification can read and change, such as TLC's registers. */
  readonly run: Run;
  /**
   * The values of the constants. A definition that the configuration gives a value has become a
   * constant too.
   */
  readonly values: ReadonlyMap<ConstSym, number>;
  /** The file of the configuration, whose comments may hold settings. */
  readonly configSource?: Source;
  readonly modelValues: ReadonlySet<string>;
  /** Warnings about definitions and parts of the configuration that have no effect. */
  readonly warnings: readonly string[];
  /** An error for each value that has no effect. TLC ignores these values. */
  readonly ignoredValues?: readonly TlaError[];
  readonly assumes: readonly (Named & { readonly isAxiom?: true })[];
  readonly init: Named | undefined;
  readonly next: Named | undefined;
  /** The subscript of `[][Next]_vars`, where there is a SPECIFICATION. */
  readonly vars: Expr | undefined;
  readonly fairness: readonly Expr[];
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
  /** The definitions in which the configuration accepts an EXCEPT outside the domain. */
  readonly acceptedOutside?: readonly string[];
  /**
   * If set, a behaviour that ends in a deadlock violates a temporal property only if a finite part
   * of it does. This needs a search in one thread, because other threads load the model's files.
   */
  readonly excusesDeadlocks?: boolean;
}

/**
 * Applies a configuration to a module.
 * @throws TlaError `config` if it names something that does not exist or does not fit
 */
export function buildModel(module: ResolvedModule, config: Config, heap: Heap): Model {
  return withinStack(
    () => modelOf(module.written ?? module, config, heap),
    () => configPlace(config),
  );
}

function modelOf(written: ResolvedModule, config: Config, heap: Heap): Model {
  registerNames(written, config, heap);
  const overrides = new Overrides(written, config, heap);
  const module = flatten(written, overrides);
  const named = (names: readonly CfgName[], what: string): Named[] =>
    names.map((n) => ({ name: n.name, x: operator(module, n, what) }));
  const one = (n: CfgName | undefined, what: string): Named | undefined =>
    n === undefined ? undefined : named([n], what)[0];
  const invariants = named(config.invariants, 'invariant');
  invariants.forEach((inv, i) => {
    if (levelOf(inv.x) > 1)
      throw withHint(
        new TlaError(
          'config',
          `The invariant ${inv.name} is about more than one state, because it contains a prime or a temporal operator`,
          config.invariants[i]?.loc,
        ),
        () => 'List a temporal formula under PROPERTY. Write a condition on steps as [][A]_vars.',
      );
  });
  const behaviour = behaviourOf(module, config);
  const implied = impliedBy(module, named(config.properties, 'property'));
  const possible = named(config.possible, 'possible');
  if (config.symmetry.length > 1)
    throw new TlaError('config', 'More than one SYMMETRY is given', config.symmetry[1]?.loc);
  return {
    module,
    heap,
    run: new Run(),
    values: overrides.values,
    configSource: config.source,
    modelValues: overrides.modelValues,
    warnings: [
      ...(module.duplicates ?? []).map(
        ({ name, loc }) =>
          `${formatLoc(loc)}: this introduces ${name} a second time; the first one is used`,
      ),
      ...overrides.warnings,
      ...config.periodic.map(
        ({ name, loc }) => `${formatLoc(loc)}: _PERIODIC ${name} is never evaluated`,
      ),
    ],
    ignoredValues: overrides.ignored,
    assumes: module.assumes.map(({ name, body, ...keyword }, i) => ({
      ...keyword,
      name: name ?? `assumption ${i + 1}`,
      x: body,
    })),
    ...behaviour,
    ...implied,
    invariants: [...invariants, ...implied.invariants],
    constraints: named(config.constraints, 'constraint').map((part) => upTo(1, part, 'constraint')),
    actionConstraints: named(config.actionConstraints, 'action constraint'),
    symmetry: upTo(0, one(config.symmetry[0], 'symmetry'), 'symmetry'),
    view: upTo(1, one(config.view, 'view'), 'view'),
    alias: one(config.alias, 'alias'),
    possible: counted(possible),
    postconditions: [...named(config.postconditions, 'postcondition'), ...witnessed(possible)],
    checkDeadlock: config.checkDeadlock ?? true,
    acceptedOutside: acceptComments(config.source).outside ?? [],
  };
}

/**
 * Checks that a formula is constant (0) or at most a state function (1).
 * @throws TlaError `config` otherwise
 */
function upTo<T extends Named | undefined>(level: 0 | 1, part: T, what: string): T {
  if (part === undefined || levelOf(part.x) <= level) return part;
  throw new TlaError(
    'config',
    `The ${what} ${part.name} ${level === 0 ? 'is not constant' : 'is about more than one state'}`,
    part.x.loc,
  );
}

/** The formula `[A]_v` of each action property. */
export function actionProperties({ impliedActions }: Model): readonly Named[] {
  return impliedActions.map(({ name, action, sub }) => ({
    name,
    x: { k: 'boxAction', action, sub, loc: action.loc },
  }));
}

/** Removes all properties from a model, for callers that only need its steps. */
export function withoutProperties(model: Model): Model {
  return {
    ...model,
    invariants: [],
    impliedInits: [],
    impliedActions: [],
    liveness: [],
    possible: [],
  };
}

/**
 * Whether the model has any behaviour to explore. The Toolbox evaluates an expression with a model
 * whose initial predicate is FALSE.
 */
export function hasBehaviour({ init }: Model): boolean {
  return init !== undefined && !isFalse(init.x);
}

function isFalse(x: Expr, seen: Set<Expr> = new Set()): boolean {
  if (seen.has(x)) return false;
  seen.add(x);
  if (x.k === 'call')
    return (
      x.op.k === 'op' &&
      x.args.length === 0 &&
      !x.op.recursive &&
      x.op.body !== undefined &&
      isFalse(x.op.body, seen)
    );
  return x.k === 'bool'
    ? !x.value
    : x.k === 'prim' && x.op === '/\\' && x.args.some((a) => isFalse(a, seen));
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

/** The expression that a configuration entry names: a definition without arguments. */
function operator(module: ResolvedModule, n: CfgName, what: string): Expr {
  const sym = module.lookup(n.name);
  if (sym === undefined)
    throw withHint(
      new TlaError(
        'config',
        `The ${what} ${n.name} is not defined in module ${module.name}`,
        n.loc,
      ),
      () =>
        configNameHint(n.name, module) ??
        keywordHint(n.name) ??
        (what === 'specification'
          ? `Define ${n.name}, or use INIT and NEXT in place of SPECIFICATION.`
          : undefined),
    );
  if (sym.k === 'var')
    throw withHint(
      new TlaError('config', `The ${what} ${n.name} is a variable, not a definition`, n.loc),
      () => 'A configuration lists only names. Define the formula in the module, and name it here.',
    );
  if (sym.k === 'const') return { k: 'ref', sym, loc: n.loc };
  if (sym.params.length > 0)
    throw new TlaError('config', `The ${what} ${n.name} takes arguments`, n.loc);
  return { k: 'call', op: sym, args: [], loc: sym.loc };
}

type Behaviour = Pick<Model, 'init' | 'next' | 'vars' | 'fairness'>;

function behaviourOf(module: ResolvedModule, config: Config): Behaviour {
  const { specification } = config;
  if (specification !== undefined) {
    if (config.init !== undefined || config.next !== undefined)
      throw new TlaError(
        'config',
        'The configuration has both SPECIFICATION and INIT or NEXT',
        specification.loc,
      );
    const spec = operator(module, specification, 'specification');
    return specificationOf(specification, spec, module.variables.length > 0);
  }
  if (config.init === undefined && config.next === undefined)
    return { init: undefined, next: undefined, vars: undefined, fairness: [] };
  if (config.init === undefined)
    throw new TlaError('config', 'The configuration has NEXT without INIT', config.next?.loc);
  if (config.next === undefined)
    throw new TlaError('config', 'The configuration has INIT without NEXT', config.init.loc);
  const init = { name: config.init.name, x: operator(module, config.init, 'initial predicate') };
  const next = { name: config.next.name, x: operator(module, config.next, 'next-state relation') };
  return { init, next, vars: undefined, fairness: [] };
}

/** Splits `Init /\ [][Next]_vars /\ Fairness`. */
function specificationOf(name: CfgName, spec: Expr, hasVariables: boolean): Behaviour {
  const inits: Expr[] = [];
  const fairness: Expr[] = [];
  let next: Named | undefined;
  let vars: Expr | undefined;
  for (const conjunct of conjunctsOf({ name: name.name, x: spec }, false)) {
    const { x, close } = conjunct;
    const step = stepsOf(conjunct);
    // As in TLC, it has to be written `x = TRUE`.
    if (x.k === 'ref' && x.sym.k === 'var')
      throw new TlaError(
        'config',
        `The specification ${name.name} has a conjunct that is a variable: ${x.sym.name}`,
        x.loc,
      );
    if (kindOf(conjunct) === 'initial') inits.push(close(x));
    else if (step === undefined) {
      checkConjunct(name, conjunct);
      fairness.push(close(x));
    } else {
      if (next !== undefined)
        throw new TlaError(
          'config',
          `The specification ${name.name} has more than one next-state relation`,
          name.loc,
        );
      const action = close(step.action);
      next = {
        name:
          action.k === 'call' && action.op.name !== 'LAMBDA'
            ? (action.replaces ?? action.op).name
            : 'Next',
        x: action,
      };
      vars = close(step.sub);
    }
  }
  // Assumptions may be all there is to check.
  if (inits.length === 0 && !hasVariables)
    return { init: undefined, next: undefined, vars: undefined, fairness: [] };
  if (inits.length === 0)
    throw new TlaError(
      'config',
      `The specification ${name.name} has no initial predicate`,
      name.loc,
    );
  const [first] = inits;
  const init: Expr =
    inits.length === 1 && first !== undefined
      ? first
      : { k: 'prim', op: '/\\', args: inits, loc: spec.loc };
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
    throw new TlaError(
      'config',
      `The specification ${name.name} has a conjunct that is an action, not a temporal formula`,
      x.loc,
    );
}

interface Implied {
  readonly invariants: Named[];
  readonly impliedInits: Named[];
  readonly impliedActions: ImpliedAction[];
  readonly liveness: Named[];
}

/**
 * Sorts the conjuncts of properties, as TLC does, into initial predicates, invariants, action
 * properties and the rest.
 */
export function impliedBy({ variables }: ResolvedModule, properties: readonly Named[]): Implied {
  const into: Implied = { invariants: [], impliedInits: [], impliedActions: [], liveness: [] };
  for (const conjunct of properties.flatMap((property) => conjunctsOf(property, true))) {
    const { name, x, isOfMany, close } = conjunct;
    const kind = kindOf(conjunct);
    const always = alwaysOf(x) ?? x;
    const step = stepsOf(conjunct);
    if (kind === 'initial') into.impliedInits.push({ name, x: close(x) });
    else if (kind === 'invariant') into.invariants.push({ name, x: close(always) });
    else if (step === undefined) into.liveness.push({ name, x: close(x) });
    else if (!isOfMany)
      into.impliedActions.push({ name, action: close(step.action), sub: close(step.sub) });
    else {
      // A step that changes no variable leaves every subscript alone.
      const sub: Expr = {
        k: 'tuple',
        items: variables.map((sym) => ({ k: 'ref', sym, loc: x.loc })),
        loc: x.loc,
      };
      into.impliedActions.push({ name, action: close(step), sub });
    }
  }
  return into;
}

/** A model without behaviour and properties, in which only single expressions are evaluated. */
export function onlyDefinitions(model: Model): Model {
  return {
    ...withoutProperties(model),
    init: undefined,
    next: undefined,
    view: undefined,
    constraints: [],
    actionConstraints: [],
  };
}
