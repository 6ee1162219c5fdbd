/**
 * Evaluates as TLC does, expression by expression, to see what fails and where, and what a value looks like that a state has. Compiled code knows none of that: it
 * is slow, and there only for what has to be said.
 */
import { type Loc, type Model, TlaError } from '../../checker/index.ts';
import { type Callee, levelOf, type OpSym, type ParamSym, ValueIn, type X, type XOf } from '../../checker/internal.ts';
import { Applicable, Fields, functionsOf, products, recordsOf, replaced, Sequence, selected, selectedIn, Written } from './functions.ts';
import { SAYS } from './messages.ts';
import { asValue, cap, computed, cup, diff, idOf, type Operator, truth, truthOf, union } from './operators.ts';
import { Atom, Elements, fail, Interval, Kept, Listed, subsets, Thrown, thrownBy, type Value } from './values.ts';
import { bodyIn, isBulleted, notEnumerable, placeOf, saidOfFile, textOf } from './wording.ts';

/** What a name stands for: a value, an argument that nobody has evaluated yet, or an operator. */
export type Bound =
  | { readonly k: 'value'; readonly value: Value }
  | { readonly k: 'later'; readonly x: X; readonly env: Env }
  | { readonly k: 'operator'; readonly op: Callee; readonly env: Env };
export type Env = ReadonlyMap<Callee, Bound>;

/** The variables that have a value. */
export type State = readonly (Value | undefined)[];

export interface Step {
  readonly now: State;
  readonly next: State;
}

/** An expression where it stands. */
export interface Part {
  readonly x: X;
  readonly env: Env;
  readonly step: Step;
}

/** Evaluations, and expressions around one, after which nothing is looked for any longer: a definition may call itself without end. */
const [PATIENCE, DEEP] = [2_000_000, 2000];
/** More combinations of values are not looked at. */
const MANY = 200_000;

export class Evaluator {
  readonly model: Model;
  /** The expressions around what is being evaluated, from the outermost on; those around an error once there was one. */
  readonly places: Loc[] = [];
  /** Has an error left the expression in which it came up? */
  private isOver = false;
  private isKept = false;
  private effort = 0;
  private readonly engine: ValueIn;
  private readonly constants: Map<OpSym, Value | undefined> = new Map();

  constructor(model: Model) {
    this.model = model;
    this.engine = new ValueIn(model);
  }

  /** Runs what belongs to an expression. */
  within<T>({ loc }: X, body: () => T): T {
    const { length } = this.places;
    this.effort += 1;
    if (this.effort > PATIENCE || length > DEEP) throw new RangeError('too many evaluations');
    if (this.places.at(-1) !== loc) this.places.push(loc);
    try {
      const result = body();
      this.places.length = length;
      return result;
    } catch (error) {
      if (error instanceof Thrown && !this.isOver) {
        this.isOver = true;
        this.places.push(...error.through);
      }
      throw error;
    }
  }

  value(x: X, env: Env, step: Step): Value {
    return this.within(x, () => {
      const value = this.evaluated({ x, env, step });
      // TLC makes these values anew when it looks for the place of an error, and forgets who made them.
      if (value instanceof Written || (value instanceof Kept && x.k === 'setFilter')) value.source = undefined;
      return value;
    });
  }

  /** The value of an expression that has to be true or false. @param wrong what is said where it is neither */
  isTrue(x: X, env: Env, step: Step, wrong: (value: Value) => string): boolean {
    const value = this.value(x, env, step);
    return truthOf(value) ?? fail(wrong(value));
  }

  /** The same where a function is to be applied: TLC then leaves it as it is written. */
  kept(x: X, env: Env, step: Step): Value {
    const before = this.isKept;
    this.isKept = true;
    const value = this.value(x, env, step);
    this.isKept = before;
    return value;
  }

  /** The definition that is called, with what its parameters stand for; undefined where there is a value, or the engine computes it. */
  called(x: XOf<'call'>, env: Env): { readonly body: X; readonly env: Env } | undefined {
    const { op, env: around } = this.target(x.op, env);
    const body = op.k === 'op' ? bodyIn(op) : undefined;
    if (op.k !== 'op' || body === undefined || op.native !== undefined) return undefined;
    if (this.model.values.has(op) || env.has(op) || this.constant(op) !== undefined) return undefined;
    const bound = op.params.flatMap((sym, i): readonly (readonly [Callee, Bound])[] => {
      const arg = x.args[i];
      if (arg === undefined) return [];
      return [[sym, arg.k === 'opArg' ? { k: 'operator', op: arg.op, env } : { k: 'later', x: arg, env }]];
    });
    return { body, env: new Map([...(op.captures ? around : []), ...bound]) };
  }

  /** All that bound variables can stand for. The first one changes fastest. */
  environments({ env, step }: Omit<Part, 'x'>, bounds: XOf<'quant'>['bounds']): readonly Env[] {
    const sets = bounds.map(({ set }) => {
      const value = this.value(set, env, step);
      return value instanceof Elements ? [...value.elements()] : fail(notEnumerable(set, value.shown));
    });
    let all: readonly Env[] = [env];
    for (const [i, { syms, tuple }] of [...bounds.entries()].reverse()) {
      const elements = sets[i] ?? [];
      for (const sym of tuple ? [undefined] : [...syms].reverse()) {
        if (all.length * elements.length > MANY) throw new RangeError('too many values');
        all = all.flatMap((one) => elements.map((value) => new Map([...one, ...bind(sym === undefined ? syms : [sym], tuple, value)])));
      }
    }
    return all;
  }

  private target(op: Callee, env: Env): { readonly op: Callee; readonly env: Env } {
    if (op.k !== 'param') return { op: this.model.replaced.get(op) ?? op, env };
    const bound = env.get(op);
    return bound?.k === 'operator' ? this.target(bound.op, bound.env) : { op, env };
  }

  private evaluated(at: Part): Value {
    const { x, env, step } = at;
    const { heap } = this.model;
    const of = (part: X): Value => this.value(part, env, step);
    const made = (value: Value): Value => Object.assign(value, { source: x.loc });
    switch (x.k) {
      case 'num':
        return new Atom(heap, 'integer', heap.int(Number(x.value)));
      case 'str':
        return new Atom(heap, 'string', heap.str(x.value));
      case 'bool':
        return truth(heap, x.value);
      case 'ref':
        return this.reference(at, x);
      case 'call':
        return this.call(at, x);
      case 'prim':
        return this.primitive(at, x);
      case 'tuple':
        return made(new Sequence(heap, x.items.map(of)));
      case 'times':
        return made(products(heap, x.items.map(of)));
      case 'setEnum':
        return made(new Listed(x.items.map(of), false));
      case 'record':
        return made(new Fields(heap, new Map(x.fields.map(({ name, value }) => [name, of(value)]))));
      case 'recordSet':
        return made(
          recordsOf(
            heap,
            x.fields.map(({ name, value }) => [name, of(value)] as const),
          ),
        );
      case 'fcnSet':
        return made(functionsOf(heap, of(x.from), of(x.to)));
      case 'fcnApply':
        return this.applied(at, x);
      case 'dot':
        return selected(of(x.rec), new Atom(heap, 'string', heap.str(x.field)), placeOf(x.loc));
      case 'except':
        return this.except(at, x);
      case 'let':
        return of(x.body);
      default:
        return this.bound(at);
    }
  }

  /** What binds variables, and what decides. */
  private bound(at: Part): Value {
    const { x, env, step } = at;
    const made = (value: Value): Value => Object.assign(value, { source: x.loc });
    switch (x.k) {
      case 'setMap':
        return made(
          new Listed(
            this.environments(at, x.bounds).map((one) => this.value(x.body, one, step)),
            false,
          ),
        );
      case 'setFilter':
        return made(this.filtered(at, x));
      case 'fcn':
        return this.written(at, x);
      case 'quant': {
        const wrong = (): string => `TLC expected a boolean value, but did not find one. ${placeOf(x.loc)}`;
        const decides = x.q === 'E';
        return truth(
          this.model.heap,
          this.environments(at, x.bounds).some((one) => this.isTrue(x.body, one, step, wrong) === decides) === decides,
        );
      }
      case 'choose':
        return this.chosen(at, x);
      case 'unboundedQuant':
        return fail(
          `TLC attempted to evaluate an unbounded \\${x.q}.\nMake sure that the expression is of form \\${x.q} x \\in S: P(x).\n${placeOf(x.loc)}`,
        );
      case 'if': {
        const wrong = (value: Value): string =>
          `A non-boolean expression (${value.kind}) was used as the condition of an IF.\n${placeOf(x.loc)}`;
        return this.value(this.isTrue(x.cond, env, step, wrong) ? x.then : x.else, env, step);
      }
      case 'case': {
        const wrong = (guard: X) => (value: Value) =>
          `A non-boolean expression (${value.kind}) was used as a condition of a CASE. ${textOf(guard)}`;
        const arm = x.arms.find(({ guard }) => this.isTrue(guard, env, step, wrong(guard)))?.value ?? x.other;
        return arm === undefined
          ? fail(`Attempted to evaluate a CASE with no conditions true.\n${placeOf(x.loc)}`)
          : this.value(arm, env, step);
      }
      case 'boxAction':
      case 'angleAction': {
        const [sign, ends] = x.k === 'boxAction' ? (['[A]_e', true] as const) : (['<A>_e', false] as const);
        const wrong = (): string => `Attempted to evaluate an expression of form ${sign}, but A was not a boolean.\n${placeOf(x.loc)}`;
        return truth(this.model.heap, this.isTrue(x.action, env, step, wrong) === ends ? ends : this.isSame(x.sub, env, step) === ends);
      }
      default:
        return this.byEngine(at);
    }
  }

  /** Has it the same value in both states? */
  isSame(x: X, env: Env, { now, next }: Step): boolean {
    return this.value(x, env, { now, next: [] }).equals(this.value(x, env, { now: next, next: [] }));
  }

  private reference({ x, env, step }: Part, { sym }: XOf<'ref'>): Value {
    if (sym.k === 'var') {
      const value = step.now[sym.index];
      return value ?? fail(`In evaluation, the identifier ${sym.name} is either undefined or not an operator.\n${placeOf(x.loc)}`);
    }
    const bound = env.get(sym);
    if (bound?.k === 'value') return bound.value;
    if (bound?.k === 'later') return this.value(bound.x, bound.env, step);
    const id = this.model.values.get(sym);
    if (id !== undefined) return asValue(this.model.heap, id);
    const body = this.model.replaced.get(sym)?.body;
    return body === undefined ? this.byEngine({ x, env, step }) : this.value(body, new Map(), step);
  }

  private call(at: Part, x: XOf<'call'>): Value {
    const { env, step } = at;
    const { op } = this.target(x.op, env);
    const known = env.get(op);
    if (known?.k === 'value') return known.value;
    const id = this.model.values.get(op);
    if (id !== undefined) return asValue(this.model.heap, id);
    const constant = op.k === 'op' ? this.constant(op) : undefined;
    // What is left to be evaluated of it belongs to what is evaluated now.
    if ((constant instanceof Written || constant instanceof Kept) && op.k === 'op' && op.body !== undefined)
      return this.evaluated({ x: op.body, env: new Map(), step });
    if (constant !== undefined) return constant;
    const called = this.called(x, env);
    if (called !== undefined) return this.value(called.body, called.env, step);
    if (op.k !== 'op' || op.native === undefined) return this.byEngine(at);
    if (op.native === 'TLCExt!AssertError') return truth(this.model.heap, this.failsAsSaid(x.args, env, step));
    const args = x.args.flatMap((arg) => (arg.k === 'opArg' ? [] : [this.value(arg, env, step)]));
    const operators = x.args.flatMap((arg): readonly Operator[] => (arg.k === 'opArg' ? [this.operator(arg.op, at)] : []));
    return computed(op.native, { heap: this.model.heap, args, operators }, this.model.module.has('Integers'), () => this.byEngine(at));
  }

  /** AssertError(words, expression). */
  private failsAsSaid([words, x]: XOf<'call'>['args'], env: Env, step: Step): boolean {
    if (words?.k !== 'str' || x === undefined || x.k === 'opArg') return false;
    const thrown = thrownBy(() => this.value(x, env, step));
    this.isOver = false;
    return thrown?.message === words.value;
  }

  /** TLC evaluates definitions that are constant before it begins, and remembers nothing of how they were made. */
  private constant(op: OpSym): Value | undefined {
    if (op.params.length > 0 || op.captures || op.body === undefined || op.native !== undefined || levelOf(op.body) > 0) return undefined;
    if (this.constants.has(op)) return this.constants.get(op);
    this.constants.set(op, undefined);
    try {
      const value = new Evaluator(this.model).value(op.body, new Map(), { now: [], next: [] });
      value.source = undefined;
      if (value instanceof Listed) value.normal();
      this.constants.set(op, value);
      return value;
    } catch (error) {
      if (!(error instanceof Thrown) && !(error instanceof RangeError)) throw error;
      return undefined;
    }
  }

  private operator(op: Callee, { env, step, x }: Part): Operator {
    return (...values) => {
      const params = values.map((_, i): ParamSym => ({ k: 'param', name: `_${i}`, arity: 0, loc: x.loc }));
      const args = params.map((sym): X => ({ k: 'ref', sym, loc: x.loc }));
      const inner = new Map([...env, ...params.map((sym, i) => [sym, { k: 'value', value: values[i] ?? fail('') }] as const)]);
      const call: XOf<'call'> = { k: 'call', op, args, loc: x.loc };
      const called = this.called(call, inner);
      return called === undefined ? this.call({ x: call, env: inner, step }, call) : this.value(called.body, called.env, step);
    };
  }

  private applied({ env, step }: Part, x: XOf<'fcnApply'>): Value {
    const fn = this.kept(x.fn, env, step);
    if (!(fn instanceof Applicable)) return fail(`A non-function (${fn.kind}) was applied as a function.\n${placeOf(x.loc)}`);
    return fn.apply(this.value(x.arg, env, step));
  }

  private except({ env, step }: Part, x: XOf<'except'>): Value {
    const { heap } = this.model;
    let result = this.value(x.fn, env, step);
    for (const { path, at, value } of x.updates) {
      const places = path.map((one) => (one.k === 'field' ? new Atom(heap, 'string', heap.str(one.name)) : this.value(one.arg, env, step)));
      const old = result.own(() => places.reduce<Value | undefined>((from, place) => from && selectedIn(from, place), result));
      if (old === undefined) continue;
      const inner = new Map([...env, [at, { k: 'value', value: old }] as const]);
      result = replaced(result, places, this.value(value, inner, step));
    }
    return result;
  }

  private filtered({ env, step }: Part, { bound, body }: XOf<'setFilter'>): Value {
    const set = this.value(bound.set, env, step);
    const isIn = (value: Value, wrong: (found: Value) => string): boolean =>
      this.isTrue(body, new Map([...env, ...bind(bound.syms, bound.tuple, value)]), step, wrong);
    const wrong = (found: Value): string =>
      `Attempted to evaluate an expression of form {x \\in S : P(x)} when P was ${found.kind}.\n${placeOf(body.loc)}`;
    if (set instanceof Listed || set instanceof Interval)
      return new Listed(
        [...set.elements()].filter((one) => isIn(one, wrong)),
        true,
      );
    const names = bound.syms.map(({ name }) => name).join(', ');
    const place = placeOf(body.loc);
    return new Kept({
      kind: 'a set of the form {x \\in S : expr}',
      parts: [],
      text: () => `{${names} \\in ${set} : <expression ${place}> }`,
      *elements() {
        if (!(set instanceof Elements)) return fail(`Attempted to enumerate { x \\in S : p(x) } when S:\n${set.shown}\nis not enumerable`);
        for (const one of set.elements()) if (isIn(one, () => `Evaluating predicate ${place} yielded non-Boolean value.`)) yield one;
      },
      has(element) {
        if (!set.has(element)) return false;
        try {
          return isIn(element, () => `The evaluation of predicate ${place} yielded non-Boolean value.`);
        } catch (error) {
          if (!(error instanceof Thrown) || error.code === SAYS.general) throw error;
          const what = `element:\n${element.shown}\n is element of:\n${set.shown}\nand satisfies the predicate ${place}`;
          return fail(`Cannot decide if ${what}`);
        }
      },
    });
  }

  private written({ env, step }: Part, x: XOf<'fcn'>): Value {
    const sets = x.bounds.flatMap(({ syms, tuple, set }) => {
      const value = this.value(set, env, step);
      return tuple ? [value] : syms.map(() => value);
    });
    const of = (argument: Value): Value => {
      const values = sets.length === 1 ? [argument] : (argument.sequence()?.items ?? []);
      const names = x.bounds.flatMap((one) => (one.tuple ? [one.syms] : one.syms.map((sym) => [sym])));
      const bound = names.flatMap((syms, i) => {
        const value = values[i];
        return value === undefined ? [] : bind(syms, syms.length > 1, value);
      });
      const itself = x.self === undefined ? [] : [[x.self, { k: 'value', value: fn }] as const];
      return this.value(x.body, new Map([...env, ...itself, ...bound]), step);
    };
    const names = x.bounds.map(({ syms, set }) => `${syms[0]?.name} \\in ${this.value(set, env, step)}`);
    const text = (): string => `[${names.join(', ')} |-> <expression ${placeOf(x.body.loc)}>]`;
    const fn: Written = new Written(this.model.heap, sets, of, text);
    fn.source = x.loc;
    const isAtHand = x.self === undefined && sets.every((set) => set instanceof Listed || set instanceof Interval);
    return isAtHand && !this.isKept ? fn.mapping() : fn;
  }

  private chosen(at: Part, x: XOf<'choose'>): Value {
    const { env, step } = at;
    const place = placeOf(x.loc);
    const head = 'Attempted to compute the value of an expression of';
    if (x.set === undefined)
      return fail(
        `TLC attempted to evaluate an unbounded CHOOSE.\nMake sure that the expression is of form CHOOSE x \\in S: P(x).\n${place}`,
      );
    const set = this.value(x.set, env, step);
    if (!(set instanceof Elements)) return fail(`${head}\nform CHOOSE x \\in S: P, but S was not enumerable.\n${place}`);
    const wrong = (): string => `TLC expected a boolean value, but did not find one. ${place}`;
    for (const value of set.elements())
      if (this.isTrue(x.body, new Map([...env, ...bind(x.syms, x.tuple, value)]), step, wrong)) return value;
    return fail(`${head} form\nCHOOSE x \\in S: P, but no element of S satisfied P.\n${place}`);
  }

  private primitive(at: Part, x: XOf<'prim'>): Value {
    const { env, step } = at;
    const made = (value: Value): Value => Object.assign(value, { source: x.loc });
    if (JOINED.has(x.op)) return this.joined(at, x);
    if (x.op === "'") return x.args[0] === undefined ? this.byEngine(at) : this.value(x.args[0], env, { now: step.next, next: [] });
    if (x.op === 'UNCHANGED' && x.args[0] !== undefined) return truth(this.model.heap, this.isSame(x.args[0], env, step));
    if (!EVALUATED.has(x.op)) return this.byEngine(at);
    const [a, b = a] = x.args.map((arg) => this.value(arg, env, step));
    if (a === undefined || b === undefined) return this.byEngine(at);
    switch (x.op) {
      case '=':
        return truth(this.model.heap, a.equals(b));
      case '/=':
        return truth(this.model.heap, !a.equals(b));
      case '\\in':
        return truth(this.model.heap, b.has(a));
      case '\\notin':
        return truth(this.model.heap, !b.has(a));
      case '\\subseteq':
        if (a instanceof Elements) return truth(this.model.heap, a.isWithin(b));
        return fail(`Attempted to evaluate an expression of form S \\subseteq T, but S was not enumerable.\n${placeOf(x.loc)}`);
      case '\\cup':
        return made(cup(a, b));
      case '\\cap':
        return made(cap(a, b));
      case '\\':
        return made(diff(a, b));
      case 'SUBSET':
        return made(subsets(a));
      case 'UNION':
        return made(union(a));
      default:
        if (a instanceof Applicable) return made(a.domain());
        return fail(`Attempted to apply the operator DOMAIN to a non-function\n(${a.kind})\n${placeOf(x.loc)}`);
    }
  }

  /** Formulas that are joined. */
  private joined({ env, step }: Part, x: XOf<'prim'>): Value {
    const place = placeOf(x.loc);
    const isTrue = (arg: X, wrong: (value: Value) => string): boolean => this.isTrue(arg, env, step, wrong);
    const [first, second] = x.args;
    if (first === undefined) return truth(this.model.heap, true);
    if (x.op === '~')
      return truth(
        this.model.heap,
        !isTrue(first, (value) => `Attempted to apply the operator ~ to a non-boolean\n(${value.kind})\n${place}`),
      );
    if (x.op === '<=>' && second !== undefined) {
      const [a, b] = [this.value(first, env, step), this.value(second, env, step)].map((one) => (one instanceof Atom ? one : undefined));
      if (a?.noun === 'boolean' && b?.noun === 'boolean') return truth(this.model.heap, a.id === b.id);
      return fail(`Attempted to evaluate an expression of form P <=> Q when P or Q was not a boolean.\n${place}`);
    }
    const decides = x.op === '\\/';
    const isList = isBulleted(x);
    const wrong = (arg: X, n: number) => (value: Value) =>
      isList
        ? `A non-boolean expression (${value.kind}) was used as a formula in a ${decides ? 'disjunction' : 'conjunction'}.\n${textOf(arg)}`
        : `Attempted to evaluate an expression of form P ${x.op} Q when ${n === 0 ? 'P' : 'Q'} was\n${value.kind}.\n${place}`;
    if (x.op === '=>')
      return truth(this.model.heap, !isTrue(first, wrong(first, 0)) || second === undefined || isTrue(second, wrong(second, 1)));
    return truth(this.model.heap, x.args.some((arg, n) => isTrue(arg, wrong(arg, n)) === decides) === decides);
  }

  /** What TLC does not evaluate in a way of its own. */
  private byEngine({ x, env, step }: Part): Value {
    const { heap } = this.model;
    const ids = ({ now }: Pick<Step, 'now'>): readonly number[] => now.map((value) => (value === undefined ? 0 : idOf(heap, value)));
    try {
      return asValue(heap, this.engine.of(x, engineEnv(heap, env), { now: ids(step), next: ids({ now: step.next }) }));
    } catch (error) {
      if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
      return fail(saidOfFile(x, error.message));
    }
  }
}

const JOINED: ReadonlySet<string> = new Set(['/\\', '\\/', '=>', '<=>', '~']);
const EVALUATED: ReadonlySet<string> = new Set([
  ...['=', '/=', '\\in', '\\notin', '\\subseteq', '\\cup', '\\cap', '\\', 'SUBSET', 'UNION', 'DOMAIN'],
]);

function bind(syms: readonly ParamSym[], isTuple: boolean, value: Value): readonly (readonly [Callee, Bound])[] {
  const items = isTuple ? (value.sequence()?.items ?? []) : syms.map(() => value);
  return syms.flatMap((sym, i) => (items[i] === undefined ? [] : [[sym, { k: 'value', value: items[i] }] as const]));
}

/** What the engine needs to know of the names that stand for something. */
function engineEnv(heap: Model['heap'], env: Env): Parameters<ValueIn['of']>[1] {
  const own = (bound: Bound) =>
    bound.k === 'value' ? ({ k: 'value', id: idOf(heap, bound.value) } as const) : { ...bound, env: engineEnv(heap, bound.env) };
  return new Map([...env].flatMap(([sym, bound]) => (sym.k === 'param' ? [[sym, own(bound)] as const] : [])));
}
