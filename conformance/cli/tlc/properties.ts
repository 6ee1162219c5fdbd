/** The properties of a configuration, taken apart as TLC does it: which part has which name in a report, and which is none that can be checked. */

import { orUndefined } from '../../checker/common/errors.ts';
import type { Loc, Model } from '../../checker/index.ts';
import { Analysis, type Config, evaluated, impliedBy, judged, levelOf, type OpSym, type X } from '../../checker/internal.ts';
import { type Messages, Refused, SAYS } from './messages.ts';
import type { TlcCommand } from './options.ts';
import { placeOf, TOO_DEEP, type Worded } from './wording.ts';

/** The names in a configuration. */
export interface Configured {
  readonly specification: string | undefined;
  readonly invariants: readonly string[];
  readonly properties: readonly string[];
}

const BOOK = 'Specifying Systems at https://lamport.azurewebsites.net/tla/book.html';

/**
 * Warns, as TLC does, of what is no mistake but probably not meant.
 * @returns the invariants that are left to be checked: a constant one is evaluated here, once @throws Refused for one that is false
 */
export function warnOfLevels(
  model: Model,
  { specification, invariants, properties }: Configured,
  messages: Messages,
  onPrint: (text: string) => void,
): Model['invariants'] {
  const level = (name: string): number | undefined => {
    const op = model.module.lookup(name);
    return op?.k === 'op' && op.body !== undefined ? levelOf(op.body) : undefined;
  };
  const done = new Set<string>();
  const analysis = new Analysis(model);
  const isConstant = ({ name, x }: Model['invariants'][number]): boolean =>
    invariants.includes(name) && level(name) === 0 && !analysis.dependsOnRun(x);
  for (const invariant of model.invariants.filter(isConstant)) {
    const { name } = invariant;
    const failed = judged(model, [invariant], 'assumption', onPrint);
    if (failed?.error !== undefined) continue;
    if (failed !== undefined) throw new Refused({ code: SAYS.hasValue, text: `The invariant of ${name} is equal to FALSE` });
    done.add(name);
    const text = [
      `The invariant ${name} is a constant-level formula (i.e., it contains no variables, primes, or temporal operators) and evaluates to TRUE.`,
      'To assert constant-level formulas in your spec, use ASSUME ConstInv.',
      'If you optionally want to give the assumption a name, write ASSUME YourAssumption == ConstInv instead.',
      'See https://explain.tlapl.us/assumptions-and-invariants for additional details.',
    ];
    messages.warn(SAYS.constantInvariant, text.join(' '));
  }
  if (model.vars !== undefined) warnOfSubscript(model, model.vars, messages);
  for (const name of properties.filter((one) => level(one) === 1)) messages.warn(SAYS.stateProperty, onlyInitially(name));
  const [property, ...others] = properties;
  if (specification !== undefined && property !== undefined && others.length === 0)
    warnOfTautology(model, specification, property, messages);
  return model.invariants.filter(({ name }) => !done.has(name));
}

function onlyInitially(name: string): string {
  return [
    `The formula ${name} is a state-level formula, but it was used as a PROPERTY (or PROPERTIES), where a temporal formula is typically expected.`,
    'State-level formulas used as PROPERTY or PROPERTIES are only checked in the initial state.',
    `To verify that the formula ${name} holds in all states of every behavior, use INVARIANT ${name} instead.`,
    `Alternatively, applying the "always" temporal operator ([]) to the state-level formula ${name} changes it into a temporal formula,`,
    `asserting that ${name} holds in all states of every behavior.`,
    'See https://explain.tlapl.us/invariants-and-properties for additional details.',
  ].join(' ');
}

/** The v of [][Next]_v should be a tuple of all variables. */
function warnOfSubscript({ module, replaced }: Model, subscript: X, messages: Messages): void {
  if (isEndless(subscript, replaced, [])) throw new Refused({ code: SAYS.stackOverflow, text: TOO_DEEP });
  const found = new Set<string>();
  if (!collect(subscript, found)) {
    const text =
      'TLC could not determine if the subscript of the next-state relation contains\nall state variables. Proceed with fingers crossed.';
    return messages.warn(SAYS.unknownSubscript, text);
  }
  const text = 'The subscript of the next-state relation specified by the specification\ndoes not seem to contain the state variable';
  for (const { name } of module.variables) if (!found.has(name)) messages.warn(SAYS.subscript, `${text} ${name}`);
}

/** Does the configuration replace a definition by one that calls it? */
function isEndless(x: X, replaced: Model['replaced'], around: readonly OpSym[]): boolean {
  if (x.k === 'tuple') return x.items.some((item) => isEndless(item, replaced, around));
  const op = x.k === 'call' && x.op.k === 'op' ? (replaced.get(x.op) ?? x.op) : undefined;
  return op?.body !== undefined && (around.includes(op) || isEndless(op.body, replaced, [...around, op]));
}

/** Finds variables in nested tuples. @returns false at something that belongs into none */
function collect(x: X, into: Set<string>): boolean {
  switch (x.k) {
    case 'ref':
      if (x.sym.k === 'var') into.add(x.sym.name);
      return x.sym.k !== 'param';
    case 'tuple':
      return x.items.every((item) => collect(item, into));
    case 'call':
      // The value of a constant definition is known by then.
      return x.op.k !== 'op' || x.op.body === undefined || levelOf(x) === 0 || collect(x.op.body, into);
    case 'let':
      return collect(x.body, into);
    default:
      return x.k !== 'num' && x.k !== 'str';
  }
}

/** A property that the specification assumes: all that it says of fairness is said by the definition of the property. */
function warnOfTautology({ module, fairness }: Model, specification: string, property: string, messages: Messages): void {
  const [spec, live] = [module.lookup(specification), module.lookup(property)];
  if (fairness.length === 0 || spec?.k !== 'op' || live?.k !== 'op' || spec.body === undefined) return;
  const isSaidBy = (x: X): boolean => {
    if (x.k === 'prim' && x.op === '/\\') return x.args.every(isSaidBy);
    if (x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined) return x.op === live || isSaidBy(x.op.body);
    return levelOf(x) < 3 || (x.k === 'prim' && x.op === '[]' && x.args[0]?.k === 'boxAction');
  };
  if (!isSaidBy(spec.body)) return;
  const text = [
    'Implied-temporal checking is a tautology.',
    `The temporal formula ${property} at ${placeOf(wholeOf(live))} equals`,
    `the fairness constraints of the behavior specification ${specification} at ${placeOf(wholeOf(spec))}.`,
    `Therefore, checking whether ${specification} => ${property} using TLC will never result in a violation of ${property}.`,
  ];
  messages.warn(SAYS.tautologous, text.join('\n'));
}

/** What may explain a counterexample that stutters. */
export function warnOfStuttering({ module }: Model, specification: string | undefined, messages: Messages): void {
  const head = 'The stuttering counterexample above may be caused by the absence of a';
  const advice = `(compare Chapter 8, page 87ff of ${BOOK}).`;
  const op = specification === undefined ? undefined : module.lookup(specification);
  if (op?.k !== 'op') {
    const text = [
      `${head} behavior specification (SPECIFICATION). Only INIT and NEXT have been provided, so TLC permits infinite stuttering.`,
      `To rule out such counterexamples, use SPECIFICATION Spec, with Spec asserting a suitable fairness constraint ${advice}`,
    ];
    return messages.warn(SAYS.noSpecification, text.join(' '));
  }
  const text = [
    `${head} fairness constraint in the behavior specification ${specification} defined at ${placeOf(wholeOf(op))}.`,
    `To rule out such counterexamples, conjoin a suitable fairness constraint to ${specification} ${advice}`,
  ];
  messages.warn(SAYS.noFairness, text.join(' '));
}

/** The place of a definition, from its name to the end of its body. */
export function wholeOf({ loc, body }: OpSym): Loc {
  const { endLine, endCol } = body?.loc ?? loc;
  return { ...loc, endLine, endCol };
}

/** What the name of an instance begins with that only the command line needs. */
export const INSTANCE = '__';

/** The postconditions of a model, with those of the command line. @throws Refused */
export function addedPostconditions({ module: root, postconditions }: Model, command: TlcCommand): Model['postconditions'] {
  const more = command.postconditions.map(({ module, operator }) => {
    const op = root.lookup(module === root.name ? operator : `${INSTANCE}${module}!${operator}`);
    if (op?.k === 'op') return { name: operator, x: { k: 'call', op, args: [], loc: op.loc } as const };
    throw new Refused({ code: SAYS.general, text: `Could not find operator: ${operator} in module: ${module}` });
  });
  return [...more, ...postconditions];
}

/**
 * The value that TLC has for a name before it reads the configuration: it computes all constant definitions, but for literals.
 * Undefined where there is none, or where it fails.
 */
function constantText(model: Model, name: string): string | undefined {
  const sym = model.module.lookup(name);
  if (sym?.k === 'const') return textOf(model, { k: 'ref', sym, loc: sym.loc });
  const op = sym?.k === 'op' ? (model.replaced.get(sym) ?? sym) : undefined;
  const isLiteral = op?.body?.k === 'num' || op?.body?.k === 'str';
  if (op === undefined || op.params.length > 0 || (isLiteral && !model.values.has(op))) return undefined;
  return textOf(model, { k: 'call', op, args: [], loc: op.loc });
}

function textOf(model: Model, x: X): string | undefined {
  const isOpen = levelOf(x) > 0 || new Analysis(model).dependsOnRun(x);
  const value = isOpen ? undefined : orUndefined(() => evaluated(model, x));
  return value === undefined ? undefined : model.heap.toText(value);
}

/** What the configuration names must be more than a value. @throws Refused @returns the value, which is TRUE, if there is one */
function refuseValue(model: Model, name: string, what: string): string | undefined {
  const value = constantText(model, name);
  if (value !== undefined && value !== 'TRUE')
    throw new Refused({ code: SAYS.hasValue, text: `The ${what} of ${name} is equal to ${value}` });
  return value;
}

/** Refuses what says nothing of any state, in TLC's order. @throws Refused */
export function refuseValues(model: Model, said: Config, messages: Messages): void {
  refuseReplacements(model, said);
  for (const { name } of said.invariants) refuseValue(model, name, 'invariant');
  const hasInit = refuseBehaviour(model, said, messages) || model.init !== undefined;
  for (const { name } of said.properties) {
    const op = model.module.lookup(name);
    if (refuseValue(model, name, 'property') === undefined && op?.k === 'op' && op.body !== undefined)
      refuseConjuncts(model, op.body, 'property');
  }
  const isAsked = said.invariants.length + said.properties.length > 0;
  if (!hasInit && (isAsked || model.module.variables.length > 0))
    throw new Refused({ code: SAYS.noInit, text: 'The configuration file did not specify the initial state predicate.' });
  if (hasInit && model.next === undefined) throw new Refused(withoutNext(said));
  for (const { name } of said.constraints) refuseValue(model, name, 'constraint');
  for (const { name } of said.actionConstraints) refuseValue(model, name, 'action constraint');
  if (said.view !== undefined) refuseConstant(model, said.view.name, 'view function');
}

/** There are initial states, and no steps. */
export function withoutNext({ invariants, properties }: Config): Worded {
  return invariants.length + properties.length > 0
    ? { code: SAYS.noNext, text: 'The configuration file did not specify the next state predicate.' }
    : { code: SAYS.noNextState, text: 'No next state actions defined to generate successor states from.' };
}

function refuseReplacements({ module }: Model, { replacements }: Config): void {
  const inRoot = replacements.filter((r) => r.module === undefined);
  const again = inRoot.find(({ by }) => inRoot.some(({ name }) => name === by));
  if (again !== undefined) {
    const text = `In the configuration file, the identifier ${again.by} appears\non the right-hand side of a <- after already appearing on the\nleft-hand side of one.`;
    throw new Refused({ code: SAYS.replacedAlready, text });
  }
  for (const { name, by } of inRoot) {
    const op = module.lookup(by);
    if (module.lookup(name)?.k !== 'const' || op?.k !== 'op' || op.body?.k !== 'call' || !isOfRun(op.body)) continue;
    throw new Refused({ code: SAYS.notConstant, text: `The configuration file substitutes constant ${name} with non-constant ${by}` });
  }
}

/** What TLCGet tells of a run that has begun. */
const OF_RUN: ReadonlySet<string> = new Set(['diameter', 'distinct', 'generated', 'queue', 'level', 'action']);

function isOfRun({ op, args }: X & { readonly k: 'call' }): boolean {
  const [key] = args;
  return op.k === 'op' && op.native === 'TLC!TLCGet' && key?.k === 'str' && OF_RUN.has(key.value);
}

/** @returns is there a predicate of the initial states? @throws Refused */
function refuseBehaviour(model: Model, { specification, init, next }: Config, messages: Messages): boolean {
  if (init !== undefined) refuseConstant(model, init.name, 'initial predicate');
  if (next !== undefined) refuseConstant(model, next.name, 'next state action');
  if (specification === undefined) return init !== undefined;
  const { name } = specification;
  const value = constantText(model, name);
  if (value !== undefined) throw new Refused({ code: SAYS.hasValue, text: `The value of ${name} is equal to ${value}` });
  const op = model.module.lookup(name);
  const { body } = op?.k === 'op' ? (model.replaced.get(op) ?? op) : {};
  let hasSteps = false;
  try {
    const onSteps = (): void => {
      hasSteps = true;
    };
    return body !== undefined && refuseConjuncts(model, body, 'spec', onSteps);
  } catch (error) {
    // TLC warns as soon as it comes to the steps, whatever follows them.
    if (hasSteps && model.vars !== undefined) warnOfSubscript(model, model.vars, messages);
    throw error;
  }
}

function refuseConstant(model: Model, name: string, what: string): void {
  if (constantText(model, name) !== undefined)
    throw new Refused({ code: SAYS.isConstant, text: `The ${what} ${name} cannot be a constant.` });
}

/**
 * A conjunct that is a name with a value says nothing of any state.
 * @param onSteps is called where the steps are @returns does another conjunct say something? @throws Refused
 */
function refuseConjuncts(model: Model, x: X, what: 'spec' | 'property', onSteps?: () => void): boolean {
  if (x.k === 'let') return refuseConjuncts(model, x.body, what, onSteps);
  if (x.k === 'prim' && x.op === '/\\') return x.args.map((part) => refuseConjuncts(model, part, what, onSteps)).includes(true);
  if (x.k === 'prim' && x.op === '[]' && x.args[0]?.k === 'boxAction') onSteps?.();
  const name = conjunctName(x);
  const isVariable = x.k === 'ref' && x.sym.k === 'var' && what === 'spec';
  const value = isVariable ? placeOf(x.sym.loc) : name === undefined ? undefined : textOf(model, x);
  if (value === 'FALSE') throw new Refused({ code: SAYS.isFalse, text: `The spec is trivially false because ${name} is false.` });
  if (value !== undefined && value !== 'TRUE')
    throw new Refused({ code: SAYS.isNoSpecification, text: `The operator ${name}, which equals ${value},\ncannot be used as a ${what}` });
  if (value !== undefined) return false;
  const op = x.k === 'call' && x.op.k === 'op' && !x.op.recursive ? (model.replaced.get(x.op) ?? x.op) : undefined;
  return levelOf(x) <= 1 || (op?.body !== undefined && refuseConjuncts(model, op.body, what, onSteps));
}

function conjunctName(x: X): string | undefined {
  if (x.k === 'bool') return x.value ? 'TRUE' : 'FALSE';
  if (x.k === 'ref') return x.sym.k === 'param' ? undefined : x.sym.name;
  return nameOf(x);
}

interface Names {
  readonly impliedInits: string[];
  readonly invariants: string[];
  readonly impliedActions: string[];
  readonly liveness: string[];
}

/**
 * The model with TLC's names for the parts of its properties.
 * @param properties as the configuration names them @throws Refused for one that is an action
 */
export function withTlcNames(read: Model, properties: readonly string[]): Model {
  const model = withUnopened(read, properties);
  const names: Names = { impliedInits: [], invariants: [], impliedActions: [], liveness: [] };
  for (const name of properties) {
    const op = model.module.lookup(name);
    const body = op?.k === 'op' ? (model.replaced.get(op) ?? op).body : undefined;
    if (body !== undefined) classify(name, name, body, model, names);
  }
  const renamed = <T extends { readonly name: string }>(parts: readonly T[], given: readonly string[]): readonly T[] => {
    const first = parts.length - given.length;
    return parts.map((part, i) => (i < first ? part : { ...part, name: given[i - first] ?? part.name }));
  };
  const fits = (['impliedInits', 'impliedActions', 'liveness'] as const).every((kind) => names[kind].length === model[kind].length);
  if (!fits || names.invariants.length > model.invariants.length) return model;
  return {
    ...model,
    invariants: renamed(model.invariants, names.invariants),
    impliedInits: renamed(model.impliedInits, names.impliedInits),
    impliedActions: renamed(model.impliedActions, names.impliedActions),
    liveness: renamed(model.liveness, names.liveness),
  };
}

/**
 * TLC does not look into a definition with parameters that is called within an instance. What such a property says of all states it judges as it does
 * temporal properties: on paths, when a state has been expanded.
 */
function withUnopened(model: Model, properties: readonly string[]): Model {
  const asked = properties.flatMap((name) => {
    const op = model.module.lookup(name);
    return op?.k === 'op' ? [{ name, x: { k: 'call', op: model.replaced.get(op) ?? op, args: [], loc: op.loc } as const }] : [];
  });
  const isOpen = asked.map(({ x }) => !isUnopened(x, false));
  if (asked.length < properties.length || !isOpen.includes(false)) return model;
  const parts = asked.map((one, i) => (isOpen[i] === true ? impliedBy(model, one) : { ...NOTHING, liveness: [one] }));
  const own = model.invariants.length - asked.reduce((sum, one) => sum + impliedBy(model, one).invariants.length, 0);
  return {
    ...model,
    invariants: [...model.invariants.slice(0, own), ...parts.flatMap(({ invariants }) => invariants)],
    impliedInits: parts.flatMap(({ impliedInits }) => impliedInits),
    impliedActions: parts.flatMap(({ impliedActions }) => impliedActions),
    liveness: parts.flatMap(({ liveness }) => liveness),
  };
}

const NOTHING = { invariants: [], impliedInits: [], impliedActions: [] } as const;

function isUnopened(x: X, isWithin: boolean): boolean {
  if (x.k !== 'call' || x.op.k !== 'op' || x.op.body === undefined || x.op.recursive) return false;
  if (x.args.length > 0 && isWithin) return levelOf(x) === 3;
  return isUnopened(x.op.body, isWithin || x.op.outside === true);
}

/** @param property the one that the configuration names */
function classify(name: string, property: string, x: X, model: Model, into: Names): void {
  if (x.k === 'let') return classify(name, property, x.body, model, into);
  if (x.k === 'call' && x.op.k === 'op' && x.args.length === 0 && levelOf(x) > 1) {
    const op = model.replaced.get(x.op) ?? x.op;
    if (op.body !== undefined) return classify(x.op.name, property, op.body, model, into);
  }
  // Without a name, a conjunct has its place for one.
  if (x.k === 'prim' && x.op === '/\\')
    return x.args.forEach((part) => classify(nameOf(part) ?? placeOf(part.loc), property, part, model, into));
  const box = x.k === 'prim' && x.op === '[]' ? x.args[0] : undefined;
  if (box?.k === 'boxAction') return void into.impliedActions.push(name);
  if (box !== undefined && levelOf(box) <= 1) return void into.invariants.push(nameOf(box) ?? name);
  if (levelOf(x) <= 1) return void into.impliedInits.push(name);
  if (levelOf(x) === 3) return void into.liveness.push(property);
  throw new Refused(actionLevel(name, x));
}

function nameOf(x: X): string | undefined {
  return x.k === 'call' && x.args.length === 0 ? x.op.name : undefined;
}

function actionLevel(name: string, x: X): Worded {
  const place = placeOf(x.loc);
  const head = `The formula ${name} at ${place} is an action-level formula (i.e., it contains no temporal operators).`;
  const allowed = 'Only temporal-level (or state-level) formulas are allowed under PROPERTY or PROPERTIES.';
  const every = `To check that action ${name} holds in *every* step of the behavior, define a temporal property`;
  if (x.k === 'boxAction') {
    const how = `${every} by applying the "always" temporal operator ([]) to the formula at ${place} (compare page 90 of ${BOOK}).`;
    return { code: SAYS.boxLevel, text: `${head} ${allowed} ${how}` };
  }
  if (x.k === 'angleAction') {
    const infinitely = `To check that infinitely many ${name} steps occur, define a temporal property by applying`;
    const how = `the "always eventually" temporal operator combination ([]<>) to the formula at ${place} (compare page 91 of ${BOOK}).`;
    return { code: SAYS.angleLevel, text: `${head} ${allowed} ${infinitely} ${how}` };
  }
  const how = `Let A be the formula at ${place}; rewrite A as [][A]_v, where v is a state function (typically the tuple of variables)`;
  return { code: SAYS.actionLevel, text: `${head} ${allowed} ${every}: ${how} (compare page 90 of ${BOOK}).` };
}
