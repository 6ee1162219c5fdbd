/** Takes a step as TLC does, to see what fails in it and where, and which form the values of its states have. */
import { type Loc, type Model, TlaError } from '../../checker/index.ts';
import { type ActionInstance, aroundStep, forEachChild, levelOf, Steps, type X, type XOf } from '../../checker/internal.ts';
import { type Env, Evaluator, type Part, type State, type Step } from './evaluate.ts';
import { Applicable } from './functions.ts';
import { asValue, fingerprint, truthOf } from './operators.ts';
import { Elements, fail, subsets, Thrown, thrownBy, type Value } from './values.ts';
import { bodyIn, placeOf } from './wording.ts';

/** What is left to be evaluated of an action. */
interface Rest {
  readonly x: X;
  readonly env: Env;
  /** It is the argument of UNCHANGED, or the subscript of an angle action. */
  readonly as?: 'unchanged' | 'changed';
  readonly then: Rest | undefined;
}

/** The variables that an action has given a value. */
type Given = ReadonlyMap<number, Value>;

/** Goes through all states to which an action or an initial predicate leads. @throws Thrown where TLC fails */
export class Walk {
  readonly evaluator: Evaluator;
  private readonly now: State;
  private readonly isInitial: boolean;
  private readonly reached: (state: State) => void;

  /** @param now the state in which the step begins; undefined: it is about initial states */
  constructor(evaluator: Evaluator, now: State | undefined, reached: Walk['reached']) {
    this.evaluator = evaluator;
    this.isInitial = now === undefined;
    this.now = now ?? [];
    this.reached = reached;
  }

  take(x: X, env: Env = new Map()): void {
    this.part({ x, env, then: undefined }, new Map());
  }

  private get length(): number {
    return this.evaluator.model.module.variables.length;
  }

  private step(given: Given): Step {
    const state = Array.from({ length: this.length }, (_, i) => given.get(i));
    return this.isInitial ? { now: state, next: [] } : { now: this.now, next: state };
  }

  private get computing(): string {
    return this.isInitial ? 'initial states' : 'next states';
  }

  /** Evaluates what is left of an action. */
  private goOn(rest: Rest | undefined, given: Given): void {
    if (rest === undefined) return this.reached(Array.from({ length: this.length }, (_, i) => given.get(i)));
    if (rest.as !== undefined) return rest.as === 'unchanged' ? this.keep(rest, given) : this.change(rest, given);
    if (given.size < this.length) return this.part(rest, given);
    // With all variables known, TLC has only to ask whether the others are true.
    this.predicate(rest, given);
  }

  /** TLC keeps on its list what has led to the rest of the action. */
  private part(rest: Rest, given: Given): void {
    this.evaluator.within(rest.x, () => this.inside(rest, given));
  }

  private inside(rest: Rest, given: Given): void {
    const { x, env, then } = rest;
    const go = (part: X, within: Env = env): void => this.part({ x: part, env: within, then }, given);
    const step = this.step(given);
    switch (x.k) {
      case 'call': {
        const called = this.evaluator.called(x, env);
        return called === undefined ? this.predicate(rest, given) : go(called.body, called.env);
      }
      case 'ref': {
        const bound = x.sym.k === 'param' ? env.get(x.sym) : undefined;
        return bound?.k === 'later' ? go(bound.x, bound.env) : this.predicate(rest, given);
      }
      case 'let':
        return go(x.body);
      case 'if': {
        const wrong = (value: Value): string =>
          `In computing ${this.computing}, a non-boolean expression (${value.kind}) was used as the condition of an IF.${this.isInitial ? '\n' : ''}${placeOf(x.loc)}`;
        return go(this.evaluator.isTrue(x.cond, env, step, wrong) ? x.then : x.else);
      }
      case 'case':
        return go(this.arm(x, env, step));
      case 'quant':
        return this.quantified(x, rest, given);
      case 'boxAction':
        go(x.action);
        return this.keep({ x: x.sub, env, then }, given);
      case 'angleAction':
        return this.part({ x: x.action, env, then: { x: x.sub, env, as: 'changed', then } }, given);
      case 'fcnApply':
        return this.applied(x, rest, given);
      case 'prim':
        return this.primitive(x, rest, given);
      case 'num':
      case 'str':
        return fail(`The ${this.isInitial ? 'init' : 'next'} state relation is not a boolean expression.\n${placeOf(x.loc)}`);
      default:
        return this.predicate(rest, given);
    }
  }

  private arm(x: XOf<'case'>, env: Env, step: Step): X {
    for (const { guard, value } of x.arms) {
      const wrong = (found: Value): string =>
        `In computing ${this.computing}, a non-boolean expression (${found.kind}) was used as a guard condition of a CASE.\n${placeOf(value.loc)}`;
      if (this.evaluator.isTrue(guard, env, step, wrong)) return value;
    }
    return x.other ?? fail(`In computing ${this.computing}, TLC encountered a CASE with no conditions true.\n${placeOf(x.loc)}`);
  }

  private quantified(x: XOf<'quant'>, { env, then }: Rest, given: Given): void {
    const all = this.evaluator.environments({ env, step: this.step(given) }, x.bounds);
    if (x.q === 'E') {
      for (const one of all) this.part({ x: x.body, env: one, then }, given);
      return;
    }
    const [first, ...others] = all;
    if (first === undefined) return this.goOn(then, given);
    // The last one is first on TLC's list.
    const rest = others.reduce<Rest | undefined>((after, one) => ({ x: x.body, env: one, then: after }), then);
    this.part({ x: x.body, env: first, then: rest }, given);
  }

  private applied(x: XOf<'fcnApply'>, { env, then }: Rest, given: Given): void {
    const step = this.step(given);
    const fn = this.evaluator.kept(x.fn, env, step);
    if (!(fn instanceof Applicable))
      return fail(`In computing ${this.computing}, a non-function (${fn.kind}) was applied as a function.\n${placeOf(x.loc)}`);
    const is = fn.apply(this.evaluator.value(x.arg, env, step));
    const wrong = `In computing ${this.computing}, TLC expected a boolean expression,\nbut didn't find one.\n${placeOf(x.loc)}`;
    if (truthOf(is) ?? fail(wrong)) this.goOn(then, given);
  }

  private primitive(x: XOf<'prim'>, rest: Rest, given: Given): void {
    const [first, ...others] = x.args;
    const { env, then } = rest;
    if (first === undefined) return this.predicate(rest, given);
    switch (x.op) {
      case '/\\':
        return this.part(
          { x: first, env, then: others.reduceRight<Rest | undefined>((after, one) => ({ x: one, env, then: after }), then) },
          given,
        );
      case '\\/':
        for (const one of x.args) this.part({ x: one, env, then }, given);
        return;
      case '=>': {
        const wrong = (value: Value): string =>
          this.isInitial
            ? `In computing initial states of a predicate of form P => Q, P was ${value.kind}\n.${placeOf(x.loc)}`
            : `In computing next states of a predicate of the form P => Q, P was\n${value.kind}.\n${placeOf(x.loc)}`;
        const isTrue = this.evaluator.isTrue(first, env, this.step(given), wrong);
        return isTrue && others[0] !== undefined ? this.part({ x: others[0], env, then }, given) : this.goOn(then, given);
      }
      case 'UNCHANGED':
        return this.isInitial ? this.predicate(rest, given) : this.keep({ x: first, env, then }, given);
      case '=':
      case '\\in':
      case '\\subseteq':
        return this.assignment(x, first, rest, given);
      default:
        return this.predicate(rest, given);
    }
  }

  /** `x' = e`, `x' \in S`: gives a value to a variable that has none yet. */
  private assignment(x: XOf<'prim'>, left: X, rest: Rest, given: Given): void {
    const { env, then } = rest;
    const index = this.assigned(left, env);
    const [, right] = x.args;
    if (index === undefined || right === undefined) return this.predicate(rest, given);
    const value = this.evaluator.value(right, env, this.step(given));
    const known = given.get(index);
    const give = (one: Value): void => this.goOn(then, new Map([...given, [index, one]]));
    if (x.op === '=') {
      if (known === undefined) give(value);
      else if (known.equals(value)) this.goOn(then, given);
      return;
    }
    const set = x.op === '\\in' ? value : subsets(value);
    if (x.op !== '\\in') set.source = right.loc;
    if (known !== undefined) {
      if (set.has(known)) this.goOn(then, given);
      return;
    }
    if (!(set instanceof Elements))
      return fail(`In computing ${this.computing}, the right side of \\IN is not enumerable.\n${placeOf(x.loc)}`);
    for (const one of set.elements()) give(one);
  }

  /** The position of the variable that is meant, if it is one of the state that is being made. */
  private assigned(x: X, env: Env): number | undefined {
    const [inner] = x.k === 'prim' && x.op === "'" && !this.isInitial ? x.args : this.isInitial ? [x] : [];
    if (inner !== undefined) return this.variable(inner, env);
    const bound = x.k === 'ref' && x.sym.k === 'param' ? env.get(x.sym) : undefined;
    return bound?.k === 'later' ? this.assigned(bound.x, bound.env) : undefined;
  }

  private variable(x: X, env: Env): number | undefined {
    if (x.k !== 'ref') return undefined;
    const bound = x.sym.k === 'param' ? env.get(x.sym) : undefined;
    return x.sym.k === 'var' ? x.sym.index : bound?.k === 'later' ? this.variable(bound.x, bound.env) : undefined;
  }

  /** UNCHANGED. */
  private keep(rest: Rest, given: Given): void {
    this.evaluator.within(rest.x, () => this.kept(rest, given));
  }

  private kept({ x, env, then }: Rest, given: Given): void {
    if (x.k === 'ref' && x.sym.k === 'var') {
      const [old, known] = [this.now[x.sym.index], given.get(x.sym.index)];
      if (old !== undefined && known === undefined) this.goOn(then, new Map([...given, [x.sym.index, old]]));
      else if (old === undefined || known === undefined || old.equals(known)) this.goOn(then, given);
      return;
    }
    if (x.k === 'tuple') {
      const [first, ...others] = x.items;
      if (first === undefined) return this.goOn(then, given);
      const rest = others.reduceRight<Rest | undefined>((after, one) => ({ x: one, env, as: 'unchanged', then: after }), then);
      return this.keep({ x: first, env, then: rest }, given);
    }
    const called = x.k === 'call' && x.args.length === 0 ? this.evaluator.called(x, env) : undefined;
    if (called !== undefined) return this.keep({ x: called.body, env: called.env, then }, given);
    if (this.evaluator.isSame(x, env, this.step(given))) this.goOn(then, given);
  }

  private change({ x, env, then }: Rest, given: Given): void {
    if (!this.evaluator.isSame(x, env, this.step(given))) this.goOn(then, given);
  }

  /** What gives no value to any variable, and only has to be true. */
  private predicate({ x, env, then }: Rest, given: Given): void {
    const wrong = (value: Value): string =>
      `In computing ${this.computing}, TLC expected a boolean expression,\nbut instead found ${value}.\n${placeOf(x.loc)}`;
    if (this.evaluator.isTrue(x, env, this.step(given), wrong)) this.goOn(then, given);
  }
}

// ---- What fails. ----

/** The state that a step had come to. */
export interface FailedState {
  /** Undefined: an initial state. */
  readonly action: ActionInstance | undefined;
  readonly values: State;
}

export interface Failure {
  /** What was being evaluated. */
  readonly of: 'init' | 'next' | 'constraint' | 'fingerprint' | 'invariant' | 'action property' | 'temporal property';
  /** The invariant or the property. */
  readonly name?: string;
  /** Undefined: variables without a value. */
  readonly thrown: Thrown | undefined;
  /** From the outermost to the innermost expression. */
  readonly places: readonly Loc[];
  /** Where the behaviour does not have it. */
  readonly state?: FailedState;
}

type Formula = Pick<Failure, 'of' | 'name'> & { readonly x: X };

/**
 * Takes the last step of a behaviour once more, to see what fails.
 * @param states the behaviour up to the error: its last state, or a step from there, is what fails; none: the initial states are @returns undefined where nothing does
 */
export function failureIn(model: Model, states: readonly (readonly number[])[]): Failure | undefined {
  const [last, before] = [...states].reverse().map((values) => values.map((id) => asValue(model.heap, id)));
  if (last === undefined) return ofInitialStates(model);
  const found = ofFormulas(model, before === undefined ? initialFormulas(model) : formulas(model), before ?? last, last);
  if (found === undefined) return ofSteps(model, last);
  return before === undefined ? (ofInitialStates(model) ?? found) : found;
}

/** What the configuration names is the definition. */
function named(x: X): X {
  const op = x.k === 'call' && x.args.length === 0 && x.op.k === 'op' && x.op.native === undefined ? x.op : undefined;
  return (op && bodyIn(op)) ?? x;
}

function withoutLet(x: X): X {
  return x.k === 'let' ? withoutLet(x.body) : x;
}

/** What is evaluated of a new state, in TLC's order. */
function formulas(model: Model): readonly Formula[] {
  return [
    ...model.constraints.map((one) => ({ of: 'constraint', ...one }) as const),
    ...model.actionConstraints.map((one) => ({ of: 'constraint', ...one }) as const),
    ...model.invariants.map((one) => ({ of: 'invariant', ...one }) as const),
    ...model.impliedActions.map(({ name, action, sub }) => {
      const x: X = { k: 'boxAction', action, sub, loc: aroundStep(action.loc, sub.loc) };
      return { of: 'action property', name, x } as const;
    }),
  ];
}

/** The same of an initial state. */
function initialFormulas(model: Model): readonly Formula[] {
  const inits = model.impliedInits.map(({ x }) => ({ of: 'init', x }) as const);
  return [...formulas(model).filter(({ of }) => of !== 'action property'), ...inits];
}

/** @param evaluator what is being evaluated already */
function ofFormulas(model: Model, all: readonly Formula[], now: State, next: State, evaluator?: Evaluator): Failure | undefined {
  const isBound = ({ of }: Formula): boolean => of === 'constraint';
  const found = (some: readonly Formula[]): Failure | undefined => {
    for (const { of, name, x } of some) {
      const isOfStep = of === 'action property' || model.actionConstraints.some((one) => one.x === x);
      const own = evaluator ?? new Evaluator(model);
      const step = isOfStep ? { now, next } : { now: next, next: [] };
      const thrown = thrownBy(() => own.isTrue(named(x), new Map(), step, notBoolean(x)));
      if (thrown !== undefined) return { of, ...(name === undefined ? {} : { name }), thrown, places: own.places };
    }
    return undefined;
  };
  const ofNew = (): Failure | undefined => {
    const { view } = model;
    // What TLC evaluates for a fingerprint is not on its list.
    const thrown = thrownBy(() => next.forEach((value) => value && fingerprint(value))) ?? (view && failureOf(model, view.x, next));
    return thrown && { of: 'fingerprint', thrown, places: [] };
  };
  return found(all.filter(isBound)) ?? ofNew() ?? found(all.filter((one) => !isBound(one)));
}

const notBoolean = (x: X) => (): string => `TLC expected a boolean value, but did not find one. ${placeOf(named(x).loc)}`;

const isWhole = (state: State): boolean => state.every((value) => value !== undefined);

/** Runs what may find something, and ends it there. */
function foundBy<T>(look: (found: (what: T) => never) => void): T | undefined {
  const all: T[] = [];
  const end = new Error('found');
  try {
    look((what) => {
      all.push(what);
      throw end;
    });
  } catch (error) {
    if (error !== end) throw error;
  }
  return all[0];
}

function ofInitialStates(model: Model): Failure | undefined {
  const { init } = model;
  if (init === undefined) return undefined;
  const evaluator = new Evaluator(model);
  return foundBy<Failure>((end) => {
    const walk = new Walk(evaluator, undefined, (values) => {
      const state = { action: undefined, values };
      if (!isWhole(values)) end({ of: 'init', thrown: undefined, places: [...evaluator.places], state });
      // The initial predicate is still being evaluated when a state of it is looked at.
      const found = ofFormulas(model, initialFormulas(model), values, values, evaluator);
      if (found !== undefined) end({ ...found, state });
    });
    const thrown = thrownBy(() => walk.take(named(init.x)));
    if (thrown !== undefined) end({ of: 'init', thrown, places: evaluator.places });
  });
}

const bindingsOf = ({ heap }: Model, { bindings }: ActionInstance): Env =>
  new Map(bindings.map(({ sym, value }) => [sym, { k: 'value', value: asValue(heap, value) }] as const));

/** A state to which an action leads, with its values as TLC has them. @param now undefined: an initial state @returns undefined where it cannot be found */
export function reachedBy(
  evaluator: Evaluator,
  now: State | undefined,
  action: ActionInstance | undefined,
  isIt: (state: State) => boolean,
): State | undefined {
  const { model } = evaluator;
  const x = action === undefined ? model.init && named(model.init.x) : withoutLet(action.x);
  if (x === undefined) return undefined;
  try {
    return foundBy<State>((end) => {
      const walk = new Walk(evaluator, action === undefined ? undefined : now, (state) => {
        if (isWhole(state) && isIt(state)) end(state);
      });
      walk.take(x, action && bindingsOf(model, action));
    });
  } catch (error) {
    if (error instanceof Thrown || error instanceof RangeError || error instanceof TlaError) return undefined;
    throw error;
  }
}

function ofSteps(model: Model, now: State): Failure | undefined {
  for (const action of new Steps(model).actions) {
    const states: State[] = [];
    const evaluator = new Evaluator(model);
    const walk = new Walk(evaluator, now, (values) => void states.push(values));
    const thrown = thrownBy(() => walk.take(withoutLet(action.x), bindingsOf(model, action)));
    if (thrown !== undefined) return { of: 'next', thrown, places: evaluator.places };
    for (const values of states) {
      const state = { action, values };
      if (!isWhole(values)) return { of: 'next', thrown: undefined, places: [], state };
      const found = ofFormulas(model, formulas(model), now, values);
      if (found !== undefined) return { ...found, state };
    }
  }
  return undefined;
}

/** What fails in a state of what temporal properties and fairness ask of it: predicates, and whether actions are enabled. */
export function failureInProperties(model: Model, values: readonly number[] | undefined): Failure | undefined {
  const step = { now: values?.map((id) => asValue(model.heap, id)) ?? [], next: [] };
  const asked = [...model.liveness.map((one) => one.x), ...model.fairness];
  for (const { x, env } of asked.flatMap((one) => askedIn(model, { x: one, env: new Map(), step }))) {
    const evaluator = new Evaluator(model);
    const thrown = thrownBy(() => {
      if (x.k !== 'fairness') return evaluator.value(x, env, step);
      const enabled: X = { k: 'angleAction', action: x.action, sub: x.sub, loc: x.action.loc };
      return foundBy<State>((end) => new Walk(evaluator, step.now, end).take(enabled, env));
    });
    if (thrown !== undefined) return { of: 'temporal property', thrown, places: evaluator.places };
  }
  return undefined;
}

/** The state predicates of a temporal formula, and its WF and SF, for all that the variables around them stand for. */
function askedIn(model: Model, { x, env, step }: Part): readonly Part[] {
  if (x.k === 'fairness' || levelOf(x) <= 1) return [{ x, env, step }];
  const within = (part: X, inner: Env = env): readonly Part[] => askedIn(model, { x: part, env: inner, step });
  if (x.k === 'quant') return new Evaluator(model).environments({ env, step }, x.bounds).flatMap((one) => within(x.body, one));
  const called = x.k === 'call' ? new Evaluator(model).called(x, env) : undefined;
  if (called !== undefined) return within(called.body, called.env);
  if (x.k === 'let') return within(x.body);
  const found: Part[] = [];
  forEachChild(x, (part) => found.push(...within(part)));
  return found;
}

/** What TLC says where an expression has no value, and it looks for no place: in VIEW or ALIAS, and in a formula that is about no state. */
export function failureOf(model: Model, x: X, now?: State, next: State = []): Thrown | undefined {
  const thrown = thrownBy(() => {
    const value = new Evaluator(model).value(named(x), new Map(), { now: now ?? [], next });
    if (now === undefined && truthOf(value) === undefined) fail(notBoolean(x)());
  });
  thrown?.through.splice(0);
  return thrown;
}

/** Without the assumptions that the engine cannot judge, as they ask for TLC's words: they are judged here. */
export function withoutWords(model: Model): Model {
  const asks = (x: X, seen: Set<X>): boolean => {
    if (seen.has(x)) return false;
    seen.add(x);
    let does =
      x.k === 'call' && x.op.k === 'op' && (x.op.native === 'TLCExt!AssertError' || (x.op.body !== undefined && asks(x.op.body, seen)));
    forEachChild(x, (part) => {
      does ||= asks(part, seen);
    });
    return does;
  };
  const holds = (x: X): boolean => truthOf(new Evaluator(model).value(x, new Map(), { now: [], next: [] })) === true;
  return { ...model, assumes: model.assumes.filter(({ x }) => !asks(x, new Set()) || !holds(x)) };
}
