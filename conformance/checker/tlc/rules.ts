/**
 * Checks that `lockstep tlc` adds to those of the engine, because TLC rejects these configurations
 * or warns about them.
 */
import { type Loc, orUndefined, TlaError } from '../common/errors.ts';
import { Analysis } from '../compile/analysis/analysis.ts';
import { judged } from '../explore/check.ts';
import { evaluated } from '../explore/stepper.ts';
import { statePredicatesIn } from '../refusals.ts';
import type { Expr, OpSym } from '../semantics/ir.ts';
import { levelOf } from '../semantics/levels.ts';
import type { Model } from '../semantics/model.ts';
import type { CfgName, Config } from '../syntax/ast.ts';

/** The rules whose violation ends a run. Each one has its own message code in TLC. */
type Rule =
  | 'hasValue'
  | 'isConstant'
  | 'isFalse'
  | 'isNoSpecification'
  | 'noInit'
  | 'noNext'
  | 'noNextState'
  | 'notConstant'
  | 'stackOverflow'
  | 'actionLevel'
  | 'boxLevel'
  | 'angleLevel';

export class RuleViolation extends TlaError {
  readonly rule: Rule;

  constructor(rule: Rule, message: string, loc?: Loc) {
    super('config', message, loc);
    this.rule = rule;
  }
}

/** Receives a warning about something that is legal but probably not intended. */
type Warn = (
  kind: 'constantInvariant' | 'stateProperty' | 'tautologous' | 'subscript' | 'unknownSubscript',
  message: string,
) => void;

/**
 * Applies the rules in TLC's order, because the first violation decides the exit code.
 * @returns the model without its axioms, which TLC does not check, and without its constant
 *   invariants, which are evaluated once here
 * @throws RuleViolation
 */
export function withTlcRules(
  model: Model,
  config: Config,
  warn: Warn,
  onPrint: (text: string) => void,
): Model {
  checkReplacements(model, config);
  for (const invariant of config.invariants) rejectValue(model, invariant, 'invariant');
  const hasInit = checkBehaviour(model, config) || model.init !== undefined;
  for (const property of config.properties) {
    const body = bodyNamed(model, property.name);
    if (!rejectValue(model, property, 'property') && body !== undefined)
      checkConjuncts(model, body, 'property');
  }
  const hasWork =
    config.invariants.length + config.properties.length + model.module.variables.length > 0;
  if (!hasInit && hasWork)
    throw new RuleViolation(
      'noInit',
      'The configuration gives no initial predicate: add SPECIFICATION or INIT',
    );
  if (hasInit && model.next === undefined) throw withoutNext(config);
  for (const constraint of [...config.constraints, ...config.actionConstraints])
    rejectValue(model, constraint, 'constraint');
  rejectConstant(model, config.view, 'view');
  const invariants = withoutConstantInvariants(model, config, warn, onPrint);
  if (model.vars !== undefined) checkSubscript(model, model.vars, warn);
  checkProperties(model, config, warn);
  return { ...model, invariants, assumes: model.assumes.filter(({ isAxiom }) => isAxiom !== true) };
}

/**
 * The error for a model without a next-state relation. Its exit code depends on whether there is
 * anything to check.
 */
export function withoutNext({ invariants, properties }: Config): RuleViolation {
  const rule = invariants.length + properties.length > 0 ? 'noNext' : 'noNextState';
  return new RuleViolation(
    rule,
    'The configuration gives an initial predicate but no next-state relation',
  );
}

function bodyNamed({ module }: Model, name: string): Expr | undefined {
  const op = module.lookup(name);
  return op?.k === 'op' ? op.body : undefined;
}

/** Keys of TLCGet whose values change during a search. */
const SEARCH_KEYS: ReadonlySet<string> = new Set([
  'diameter',
  'distinct',
  'generated',
  'queue',
  'level',
  'action',
]);

function checkReplacements(model: Model, { replacements }: Config): void {
  for (const { name, by, loc } of replacements) {
    const body = bodyNamed(model, by);
    const [key] =
      body?.k === 'call' && body.op.k === 'op' && body.op.native === 'TLC!TLCGet' ? body.args : [];
    if (
      model.module.constants.some((c) => c.name === name) &&
      key?.k === 'str' &&
      SEARCH_KEYS.has(key.value)
    )
      throw new RuleViolation(
        'notConstant',
        `The configuration replaces the constant ${name} by ${by}, which is not constant`,
        loc,
      );
  }
}

/**
 * The printed value of a constant or a constant definition. Like TLC, this skips definitions that
 * are only a number or a string.
 */
function valueNamed(model: Model, name: string): string | undefined {
  const sym = model.module.lookup(name);
  if (sym?.k === 'const') return constantText(model, { k: 'ref', sym, loc: sym.loc });
  const op = sym?.k === 'op' ? sym : undefined;
  const isLiteral = op?.body?.k === 'num' || op?.body?.k === 'str';
  if (op === undefined || op.params.length > 0 || isLiteral) return undefined;
  return constantText(model, { k: 'call', op, args: [], loc: op.loc });
}

/** Returns undefined if the expression is not constant or cannot be evaluated. */
function constantText(model: Model, x: Expr): string | undefined {
  const varies = levelOf(x) > 0 || new Analysis(model).dependsOnRun(x);
  const value = varies ? undefined : orUndefined(() => evaluated(model, x));
  return value === undefined ? undefined : model.heap.toText(value);
}

/**
 * Rejects a formula whose value is a constant other than TRUE.
 * @returns whether it is the constant TRUE
 */
function rejectValue(model: Model, { name, loc }: CfgName, role: string): boolean {
  const value = valueNamed(model, name);
  if (value !== undefined && value !== 'TRUE')
    throw new RuleViolation('hasValue', `The ${role} ${name} is always ${value}`, loc);
  return value !== undefined;
}

function rejectConstant(
  model: Model,
  entry: CfgName | undefined,
  role: string,
  rule: Rule = 'isConstant',
): void {
  const value = entry && valueNamed(model, entry.name);
  if (entry !== undefined && value !== undefined)
    throw new RuleViolation(
      rule,
      `The ${role} ${entry.name} is always ${value}, but it must depend on the variables`,
      entry.loc,
    );
}

/** @returns whether the configuration gives an initial predicate */
function checkBehaviour(model: Model, { specification, init, next }: Config): boolean {
  rejectConstant(model, init, 'initial predicate');
  rejectConstant(model, next, 'next-state relation');
  rejectConstant(model, specification, 'specification', 'hasValue');
  if (specification === undefined) return init !== undefined;
  const body = bodyNamed(model, specification.name);
  return body !== undefined && checkConjuncts(model, body, 'specification');
}

/**
 * Rejects a conjunct that names a constant other than TRUE.
 * @returns whether some conjunct is a state predicate
 */
function checkConjuncts(model: Model, x: Expr, role: 'specification' | 'property'): boolean {
  if (x.k === 'let') return checkConjuncts(model, x.body, role);
  if (x.k === 'prim' && x.op === '/\\')
    return x.args.map((part) => checkConjuncts(model, part, role)).includes(true);
  if (role === 'specification' && x.k === 'ref' && x.sym.k === 'var')
    throw new RuleViolation(
      'isNoSpecification',
      `The variable ${x.sym.name} cannot be a conjunct of the specification`,
      x.loc,
    );
  const isName =
    x.k === 'bool' ||
    (x.k === 'ref' && x.sym.k !== 'param') ||
    (x.k === 'call' && x.args.length === 0);
  const value = isName ? constantText(model, x) : undefined;
  if (value === 'TRUE') return false;
  if (value !== undefined)
    throw new RuleViolation(
      value === 'FALSE' ? 'isFalse' : 'isNoSpecification',
      `A conjunct of the ${role} is always ${value}`,
      x.loc,
    );
  const op = x.k === 'call' && x.op.k === 'op' && !x.op.recursive ? x.op : undefined;
  return levelOf(x) <= 1 || (op?.body !== undefined && checkConjuncts(model, op.body, role));
}

function withoutConstantInvariants(
  model: Model,
  config: Config,
  warn: Warn,
  onPrint: (text: string) => void,
): Model['invariants'] {
  const analysis = new Analysis(model);
  return model.invariants.filter((invariant) => {
    const { name, x } = invariant;
    const body = config.invariants.some((one) => one.name === name)
      ? bodyNamed(model, name)
      : undefined;
    if (body === undefined || levelOf(body) > 0 || analysis.dependsOnRun(x)) return true;
    const failed = judged(model, [invariant], 'assumption', onPrint);
    // An evaluation error is left for the search to report.
    if (failed?.error !== undefined) return true;
    if (failed !== undefined)
      throw new RuleViolation('hasValue', `The invariant ${name} is always FALSE`, body.loc);
    warn(
      'constantInvariant',
      `The invariant ${name} uses no variable, so it is evaluated only once. Consider an ASSUME instead`,
    );
    return false;
  });
}

/** The v in [][Next]_v should be a tuple of all variables. */
function checkSubscript({ module }: Model, subscript: Expr, warn: Warn): void {
  if (isCircular(subscript, []))
    throw new RuleViolation(
      'stackOverflow',
      'The configuration makes the v in [][Next]_v refer to itself',
      subscript.loc,
    );
  const found = new Set<string>();
  if (!collectVariables(subscript, found))
    return warn(
      'unknownSubscript',
      'The v in [][Next]_v is not a tuple of variables, so some variable may be missing from it',
    );
  for (const { name } of module.variables)
    if (!found.has(name))
      warn('subscript', `The variable ${name} is missing from the v in [][Next]_v`);
}

function isCircular(x: Expr, callers: readonly OpSym[]): boolean {
  if (x.k === 'tuple') return x.items.some((item) => isCircular(item, callers));
  const op = x.k === 'call' && x.op.k === 'op' ? x.op : undefined;
  return op?.body !== undefined && (callers.includes(op) || isCircular(op.body, [...callers, op]));
}

/**
 * Collects the variables of nested tuples.
 * @returns false if they contain a parameter, a number or a string
 */
function collectVariables(x: Expr, into: Set<string>): boolean {
  switch (x.k) {
    case 'ref':
      if (x.sym.k === 'var') into.add(x.sym.name);
      return x.sym.k !== 'param';
    case 'tuple':
      return x.items.every((item) => collectVariables(item, into));
    case 'call':
      return (
        x.op.k !== 'op' ||
        x.op.body === undefined ||
        levelOf(x) === 0 ||
        collectVariables(x.op.body, into)
      );
    case 'let':
      return collectVariables(x.body, into);
    default:
      return x.k !== 'num' && x.k !== 'str';
  }
}

/** Warns about properties that show less than they seem to. */
function checkProperties(model: Model, config: Config, warn: Warn): void {
  for (const { name } of statePredicatesIn(model, config))
    warn(
      'stateProperty',
      `The property ${name} is a state predicate, so it covers the initial states only. INVARIANT covers all states`,
    );
  const { specification, properties } = config;
  const [property, ...others] = properties;
  const spec = specification && bodyNamed(model, specification.name);
  if (
    spec === undefined ||
    property === undefined ||
    others.length > 0 ||
    model.fairness.length === 0
  )
    return;
  const definition = model.module.lookup(property.name);
  const hasNoOtherFairness = (x: Expr): boolean => {
    if (x.k === 'prim' && x.op === '/\\') return x.args.every(hasNoOtherFairness);
    if (x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined)
      return x.op === definition || hasNoOtherFairness(x.op.body);
    return levelOf(x) < 3 || (x.k === 'prim' && x.op === '[]' && x.args[0]?.k === 'boxAction');
  };
  if (hasNoOtherFairness(spec))
    warn(
      'tautologous',
      `The property ${property.name} cannot fail, because the specification assumes it as its fairness condition`,
    );
}
