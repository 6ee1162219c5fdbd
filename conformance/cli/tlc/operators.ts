/** What TLC computes of values: set operators, and the operators of the standard modules, with what it says where they fail. */
import type { Model } from '../../checker/index.ts';
import { K_BOOL, K_FN, K_INT, K_LONG, K_MODEL, K_REC, K_SEQ, K_SET, K_STR, TRUE } from '../../checker/internal.ts';
import { Fields, Mapping, Sequence, Written } from './functions.ts';
import { SAYS } from './messages.ts';
import { Atom, Elements, fail, Interval, isModel, Kept, Listed, sizeOf, Thrown, Value } from './values.ts';
import { overridden } from './wording.ts';

type Heap = Model['heap'];

// ---- What the engine has. ----

/** `Nat` and the like. */
export class Special extends Value {
  readonly kind = 'a special set constant';
  readonly id: number;
  private readonly heap: Heap;
  private readonly range: Value | undefined;

  /** @param range S of Seq(S) */
  constructor(heap: Heap, id: number, range?: Value) {
    super();
    [this.heap, this.id, this.range] = [heap, id, range];
  }

  toString(): string {
    return this.range === undefined ? this.heap.toText(this.id) : `Seq(${this.range})`;
  }

  protected same(other: Value): boolean {
    return this.order(other) === 0;
  }

  protected order(other: Value): number {
    if (other instanceof Special) return this.id === other.id ? 0 : 1;
    if (isModel(other)) return 1;
    return fail(`Attempted to compare overridden value ${this.shown} with non-overridden value:\n${other.shown}`);
  }

  protected holds(element: Value): boolean {
    const { heap, id, range } = this;
    const items = range && element.sequence()?.items;
    if (range !== undefined && items !== undefined) return items.every((one) => range.has(one));
    try {
      return heap.has(id, idOf(heap, element));
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      return fail(`Attempted to check if the value:\n${element.shown}\nis an element of ${this}.`);
    }
  }
}

/** A value of the engine as TLC has it in a state. */
export function asValue(heap: Heap, id: number): Value {
  const one = (part: number): Value => asValue(heap, part);
  switch (heap.kind(id)) {
    case K_INT:
      return new Atom(heap, 'integer', id);
    case K_BOOL:
      return new Atom(heap, 'boolean', id);
    case K_STR:
      return new Atom(heap, 'string', id);
    case K_MODEL:
      return new Atom(heap, 'model value', id);
    case K_SET:
      return new Listed(
        Array.from({ length: heap.size(id) }, (_, i) => one(heap.elem(id, i))),
        true,
      );
    case K_SEQ:
    case K_LONG:
      return new Sequence(
        heap,
        Array.from({ length: heap.len(id) }, (_, i) => one(heap.at(id, i + 1))),
      );
    case K_REC:
      return new Fields(heap, new Map(heap.shapeFields(heap.domain(id)).map((name, i) => [heap.strVal(name), one(heap.fnValue(id, i))])));
    case K_FN: {
      const keys = heap.shapeFields(heap.domain(id));
      return new Mapping(
        heap,
        intervalOf(heap, keys) ?? new Listed(keys.map(one), true),
        keys.map((_, i) => one(heap.fnValue(id, i))),
      );
    }
    default:
      return heap.isEnumerable(id) ? asValue(heap, heap.norm(id)) : new Special(heap, id);
  }
}

function intervalOf(heap: Heap, keys: readonly number[]): Interval | undefined {
  const [first = 0] = keys;
  if (!heap.isInt(first)) return undefined;
  const low = heap.intVal(first);
  return keys.every((key, i) => heap.isInt(key) && heap.intVal(key) === low + i)
    ? new Interval(heap, low, low + keys.length - 1)
    : undefined;
}

/** The engine's value. @throws where the value has no such thing */
export function idOf(heap: Heap, value: Value): number {
  if (value instanceof Atom || value instanceof Special) return value.id;
  const push = (values: readonly Value[]): number => {
    const ids = values.map((one) => idOf(heap, one));
    const base = heap.begin();
    for (const id of ids) heap.push(id);
    return base;
  };
  if (value instanceof Interval) return heap.interval(value.low, value.high);
  if (value instanceof Sequence) return heap.seqFrom(push(value.items));
  const [set, other] = value instanceof Kept ? value.form.parts : [];
  if (set !== undefined && other === undefined && value.kind.includes('SUBSET')) return heap.subsetOf(idOf(heap, set));
  if (value instanceof Elements) return heap.setFrom(push(value instanceof Listed ? value.members : [...value.elements()]));
  const mapping = value.mapping()?.inOrder() ?? fail(`${value}`);
  const domain = idOf(heap, mapping.domain());
  return heap.fnFrom(domain, push(mapping.values));
}

// ---- Sets. ----

/** TLC computes the result at once where it has the elements of one side. */
const isAtHand = (set: Value): set is Listed | Interval => set instanceof Listed || set instanceof Interval;

const only = (set: Elements, keeps: (element: Value) => boolean): Listed =>
  new Listed([...(set instanceof Listed ? set.members : set.elements())].filter(keeps), !(set instanceof Listed) || set.isNormal);

export function cup(a: Value, b: Value): Value {
  if (!isAtHand(a)) return isAtHand(b) ? cup(b, a) : kept('a set of the form S \\cup T', '\\cup', a, b, (x) => a.has(x) || b.has(x), both);
  if (a.size === 0) return b;
  if (isAtHand(b)) return new Listed([...(a instanceof Listed ? a.members : a.elements()), ...only(b, (x) => !a.has(x)).members], false);
  return kept('a set of the form S \\cup T', '\\cup', a, b, (x) => a.has(x) || b.has(x), both);
}

function* both(a: Value, b: Value): Iterable<Value> {
  if (!(a instanceof Elements) || !(b instanceof Elements))
    fail(`Attempted to enumerate S \\cup T when S:\n${a.shown}\nand T:\n${b.shown}\nare not both enumerable`);
  else {
    yield* a.elements();
    for (const one of b.elements()) if (!a.has(one)) yield one;
  }
}

export function cap(a: Value, b: Value): Value {
  if (isAtHand(a)) return a.own(() => only(a, (x) => b.has(x)));
  if (isAtHand(b)) return b.own(() => only(b, (x) => a.has(x)));
  return kept(
    'a set of the form S \\cap T',
    '\\cap',
    a,
    b,
    (x) => a.has(x) && b.has(x),
    function* (s, t) {
      const [through, other] = s instanceof Elements ? [s, t] : [t, s];
      if (through instanceof Elements) for (const one of through.elements()) if (other.has(one)) yield one;
      if (!(through instanceof Elements))
        fail(`Attempted to enumerate S \\cap T when neither S:\n${s.shown}\nnor T:\n${t.shown}\nis enumerable`);
    },
  );
}

export function diff(a: Value, b: Value): Value {
  if (isAtHand(a)) return a.own(() => only(a, (x) => !b.has(x)));
  return kept(
    'a set of the form S \\ T',
    '\\',
    a,
    b,
    (x) => a.has(x) && !b.has(x),
    function* (s, t) {
      if (!(s instanceof Elements)) fail(`Attempted to enumerate S \\ T when S:\n${s.shown}\nis not enumerable.`);
      else for (const one of s.elements()) if (!t.has(one)) yield one;
    },
  );
}

function kept(
  kind: string,
  sign: string,
  a: Value,
  b: Value,
  has: (x: Value) => boolean,
  elements: (a: Value, b: Value) => Iterable<Value>,
): Kept {
  return new Kept({ kind, parts: [], text: () => `${a} ${sign} ${b}`, has, elements: () => elements(a, b) });
}

export function union(sets: Value): Value {
  if (sets instanceof Listed && sets.members.every((one) => one instanceof Listed)) {
    const found: Value[] = [];
    for (const one of sets.members)
      for (const element of one instanceof Listed ? one.members : []) if (!found.some((old) => old.equals(element))) found.push(element);
    return new Listed(found, false);
  }
  const form = {
    kind: 'a set of the form UNION  S',
    parts: [],
    text: (): string => `UNION(${sets})`,
    *elements(): Iterable<Value> {
      if (!(sets instanceof Elements)) return fail(`Attempted to enumerate the nonenumerable set:\n${form.text()}`);
      for (const set of sets.elements()) {
        if (!(set instanceof Elements)) return fail('Attempted to enumerate UNION(s), but some element of s is nonenumerable.');
        yield* set.elements();
      }
    },
    has(element: Value): boolean {
      if (!(sets instanceof Elements))
        return fail(`Attempted to check if:\n ${element.shown}\nis an element of the non-enumerable set:\n ${form.text()}`);
      return [...sets.elements()].some((set) => set.has(element));
    },
  };
  return new Kept(form);
}

// ---- Operators of modules. ----

/** An operator that is given as an argument. */
export type Operator = (...args: readonly Value[]) => Value;

export interface Call {
  readonly heap: Heap;
  readonly args: readonly Value[];
  readonly operators: readonly Operator[];
}

/** Computes a value, or leaves it to the engine. */
type Compute = (call: Call) => Value | undefined;

/** What TLC computes in Java: the type, the name and the types of the arguments of the method. */
type Native = readonly [type: string, method: string, compute: Compute | undefined, ...args: readonly string[]];

const integerIn = (heap: Heap, value: Value | undefined): number | undefined =>
  value instanceof Atom && value.noun === 'integer' ? heap.intVal(value.id) : undefined;

const textIn = (heap: Heap, value: Value | undefined): string | undefined =>
  value instanceof Atom && value.noun === 'string' ? heap.strVal(value.id) : undefined;

function integer(heap: Heap, n: number, what: string): Atom {
  if (n !== (n | 0)) fail(`Overflow when computing ${what}`);
  return new Atom(heap, 'integer', heap.int(n));
}

const wrong = (which: string, of: string, what: string, value: string | undefined): never =>
  fail(`The ${which} argument of ${of} should be a ${what}, but instead it is:\n${value}`);

function arithmetic(sign: string, method: string, compute: (a: number, b: number) => number): Native {
  const of: Compute = ({ heap, args }) => {
    const [a = 0, b = 0] = args.map((one) => integerIn(heap, one));
    return integer(heap, compute(a, b), `${a}${sign}${b}`);
  };
  return ['IntValue', method, of, 'IntValue', 'IntValue'];
}

function comparison(sign: string, method: string, isTrue: (a: number, b: number) => boolean): Native {
  const of: Compute = ({ heap, args }) => {
    const [a = 0, b = 0] = args.map((one, i) => {
      const which = i === 0 ? 'first' : 'second';
      const n = integerIn(heap, one);
      return n ?? fail(`The ${which} argument of ${sign} should be an integer, but instead it is:\n${one.shown}`);
    });
    return truth(heap, isTrue(a, b));
  };
  return ['IBoolValue', method, of, 'Value', 'Value'];
}

function power(a: number, b: number): number {
  if (b < 0) wrong('second', '^', 'natural number', String(b));
  if (a === 0 && b === 0) fail('0^0 is undefined.');
  return a ** b;
}

function modulo(a: number, b: number): number {
  if (b <= 0) wrong('second', '%', 'positive number', String(b));
  return ((a % b) + b) % b;
}

/** The elements of the only argument, which is to be a sequence. */
function itemsOf(name: string, value: Value | undefined, isEmptyWrong = true): readonly Value[] {
  const items = value?.sequence()?.items;
  if (items === undefined) return fail(`The argument of ${name} should be a sequence, but instead it is:\n${value?.shown}`);
  if (items.length === 0 && isEmptyWrong) fail(`Attempted to apply ${name} to the empty sequence.`);
  return items;
}

/** One side of `\o` and the like. */
const sideOf = (form: string, value: Value | undefined): readonly Value[] =>
  value?.sequence()?.items ?? fail(`Evaluating an expression of the form ${form} when s is not a sequence:\n${value?.shown}`);

/** The values of which another one is made, as far as it has them. */
function partsOf(value: Value): readonly Value[] {
  if (value instanceof Listed) return value.members;
  if (value instanceof Sequence) return value.items;
  if (value instanceof Fields) return [...value.fields.values()];
  return value instanceof Mapping ? value.values : [];
}

/** Is it a set that TLC keeps as it is written, or has it one? */
export function hasForm(value: Value): boolean {
  return value instanceof Interval || value instanceof Kept || value instanceof Written || partsOf(value).some(hasForm);
}

/** TLC needs all of its values to print a function or a set. */
function complete(value: Value): void {
  if (value instanceof Written) value.mapping();
  else if (value instanceof Kept && value.form.count === undefined) value.listed();
  for (const part of partsOf(value)) complete(part);
}

/** It needs them, too, to see whether a state is new. */
export function fingerprint(value: Value): void {
  value.own(() => {
    if (value instanceof Written) return fingerprint(value.mapping());
    if (value instanceof Kept && value.size > 0) fingerprint(value.listed());
    if (value instanceof Listed) value.normal();
    if (value instanceof Mapping) value.inOrder();
    for (const part of partsOf(value)) fingerprint(part);
  });
}

const printed: Compute = ({ args }) => {
  args.forEach(complete);
  return undefined;
};

export const truth = (heap: Heap, is: boolean): Atom => new Atom(heap, 'boolean', is ? TRUE : 0);

export const truthOf = (value: Value | undefined): boolean | undefined =>
  value instanceof Atom && value.noun === 'boolean' ? value.id === TRUE : undefined;

const selectSeq: Compute = ({ heap, args: [value], operators: [test] }) => {
  const items = value?.sequence()?.items ?? wrong('first', 'SelectSeq', 'sequence', value?.shown);
  return new Sequence(
    heap,
    items.filter((one) => truthOf(test?.(one)) ?? wrong('second', 'SelectSeq', 'boolean-valued operator', '<Operator LAMBDA>')),
  );
};

const sortSeq: Compute = ({ args: [value], operators: [before] }) => {
  const items = value?.sequence()?.items ?? wrong('first', 'SortSeq', 'natural number', value?.shown);
  for (const [i, one] of items.entries())
    for (const other of items.slice(0, i)) {
      const is = before?.(one, other);
      if (truthOf(is) === undefined) wrong('second', 'SortSeq', 'boolean function', is?.shown);
    }
  return undefined;
};

const subSeq: Compute = ({ heap, args: [value, from, to] }) => {
  if (textIn(heap, value) === undefined && value?.sequence() === undefined) wrong('first', 'SubSeq', 'sequence', value?.shown);
  if (integerIn(heap, from) === undefined) wrong('second', 'SubSeq', 'natural number', from?.shown);
  if (integerIn(heap, to) === undefined) wrong('third', 'SubSeq', 'natural number', to?.shown);
  return undefined;
};

const combined: Compute = ({ heap, args }) => {
  const [f, g] = args.map((one, i) => one.mapping() ?? wrong(i === 0 ? 'first' : 'second', '@@', 'function', one.shown));
  if (f === undefined || g === undefined) return undefined;
  const [mine, others] = [f.arguments, g.arguments];
  const added = others.flatMap((one, i) => (mine.some((old) => old.equals(one)) ? [] : [i]));
  const pick = (from: readonly Value[]): readonly Value[] => added.flatMap((i) => from[i] ?? []);
  return new Mapping(heap, new Listed([...mine, ...pick(others)], false), [...f.values, ...pick(g.values)]);
};

const NATIVES: Readonly<Record<string, Native>> = {
  'Naturals!+': arithmetic('+', 'Plus', (a, b) => a + b),
  'Naturals!-': arithmetic('-', 'Minus', (a, b) => a - b),
  'Naturals!*': arithmetic('*', 'Times', (a, b) => a * b),
  'Naturals!^': arithmetic('^', 'Expt', power),
  'Naturals!%': arithmetic('%', 'Mod', modulo),
  'Naturals!\\div': arithmetic(' \\div ', 'Divide', (a, b) => (b === 0 ? fail('The second argument of \\div is 0.') : Math.floor(a / b))),
  'Naturals!..': [
    'IntervalValue',
    'DotDot',
    ({ heap, args }) => new Interval(heap, integerIn(heap, args[0]) ?? 0, integerIn(heap, args[1]) ?? 0),
    'IntValue',
    'IntValue',
  ],
  'Integers!-.': ['IntValue', 'Neg', ({ heap, args }) => integer(heap, -(integerIn(heap, args[0]) ?? 0), '--2147483648'), 'IntValue'],
  'Naturals!<': comparison('<', 'LT', (a, b) => a < b),
  'Naturals!>': comparison('>', 'GT', (a, b) => a > b),
  'Naturals!<=': comparison('<=', 'LE', (a, b) => a <= b),
  'Naturals!>=': comparison('>=', 'GEQ', (a, b) => a >= b),
  'Sequences!Len': [
    'IntValue',
    'Len',
    ({ heap, args: [s] }) => integer(heap, textIn(heap, s)?.length ?? itemsOf('Len', s, false).length, ''),
    'Value',
  ],
  'Sequences!Head': ['Value', 'Head', ({ args: [s] }) => itemsOf('Head', s)[0], 'Value'],
  'Sequences!Tail': [
    'Value',
    'Tail',
    ({ heap, args: [s] }) => (textIn(heap, s) ? undefined : new Sequence(heap, itemsOf('Tail', s).slice(1))),
    'Value',
  ],
  'Sequences!Append': [
    'Value',
    'Append',
    ({ heap, args: [s, value] }) => new Sequence(heap, [...sideOf('Append(s, v)', s), ...(value === undefined ? [] : [value])]),
    'Value',
    'Value',
  ],
  'Sequences!\\o': [
    'Value',
    'Concat',
    ({ heap, args: [s, t] }) => {
      if (textIn(heap, s) === undefined) return new Sequence(heap, [...sideOf('s \\o t', s), ...sideOf('t \\o s', t)]);
      if (textIn(heap, t) === undefined) fail(`Evaluating an expression of the form t \\o s when s is not a string:\n${t?.shown}`);
      return undefined;
    },
    'Value',
    'Value',
  ],
  'Sequences!Seq': [
    'Value',
    'Seq',
    ({ heap, args: [set] }) => set && new Special(heap, heap.seqSet(set instanceof Atom ? heap.emptySet : idOf(heap, set)), set),
    'Value',
  ],
  'Sequences!SubSeq': ['Value', 'SubSeq', subSeq, 'Value', 'Value', 'Value'],
  'Sequences!SelectSeq': ['Value', 'SelectSeq', selectSeq, 'Value', 'Value'],
  'FiniteSets!Cardinality': [
    'IntValue',
    'Cardinality',
    ({ heap, args: [set] }) =>
      set instanceof Elements ? integer(heap, sizeOf(set), '') : fail(`Attempted to compute cardinality of the value\n${set?.shown}`),
    'Value',
  ],
  'FiniteSets!IsFiniteSet': ['IBoolValue', 'IsFiniteSet', undefined, 'Value'],
  'TLC!Print': ['Value', 'Print', printed, 'Value', 'Value'],
  'TLC!PrintT': ['Value', 'PrintT', printed, 'Value'],
  'TLC!ToString': ['Value', 'ToString', printed, 'Value'],
  'TLC!Assert': [
    'Value',
    'Assert',
    ({ args: [is, message] }) => {
      if (truthOf(is) !== true) fail(`The first argument of Assert evaluated to FALSE; the second argument was:\n${message?.shown}`);
      return is;
    },
    'Value',
    'Value',
  ],
  'TLC!SortSeq': ['Value', 'SortSeq', sortSeq, 'Value', 'Value'],
  'TLC!:>': ['Value', 'MakeFcn', ({ heap, args: [a, b] }) => a && b && new Mapping(heap, new Listed([a], true), [b]), 'Value', 'Value'],
  'TLC!@@': ['Value', 'CombineFcn', combined, 'Value', 'Value'],
  'TLC!RandomElement': [
    'Value',
    'RandomElement',
    ({ args: [set] }) => (set instanceof Elements && set.size === 0 ? fail('Index 0 out of bounds for length 0') : undefined),
    'Value',
  ],
  'TLC!Permutations': [
    'Value',
    'Permutations',
    ({ args: [set] }) =>
      set instanceof Elements
        ? undefined
        : fail(`Applying Permutations to the following value,\nwhich is not a finite set:\n${set?.shown}`),
    'Value',
  ],
  'TLC!TLCGet': ['Value', 'TLCGetSet.TLCGetEval', undefined],
};

/** How Java calls the class of a value. */
function classOf(value: Value | undefined): string {
  if (value instanceof Atom) return { integer: 'Int', string: 'String', boolean: 'Bool', 'model value': 'Model' }[value.noun];
  if (value instanceof Listed) return 'SetEnum';
  if (value instanceof Interval) return 'Interval';
  if (value instanceof Sequence) return 'Tuple';
  if (value instanceof Fields) return 'Record';
  if (value instanceof Mapping) return 'FcnRcd';
  return value instanceof Written ? 'FcnLambda' : 'User';
}

const JAVA = 'tlc2.value.impl.';
/** The parameters of operators that evaluate their arguments themselves. */
const OF_TOOL =
  'tlc2.tool.impl.Tool,tla2sany.semantic.ExprOrOpArgNode[],tlc2.util.Context,tlc2.tool.TLCState,tlc2.tool.TLCState,int,tlc2.tool.coverage.CostModel';

/** Computes an operator of a module as TLC does in Java. @param engine what the engine makes of it @throws Thrown */
export function computed(native: string, call: Call, hasIntegers: boolean, engine: () => Value): Value {
  const [type = '', method = '', compute, ...types] = NATIVES[native] ?? [];
  if (method === '') return engine();
  const [module = ''] = native.split('!');
  const holder = module === 'Naturals' && hasIntegers ? 'Integers' : module;
  const name = method.includes('.') ? method : `${holder}.${method}`;
  const parameters = types.length === 0 ? OF_TOOL : types.map((one) => JAVA + one).join(',');
  const signature = `public static ${type === 'IBoolValue' ? 'tlc2.value.' : JAVA}${type} tlc2.module.${name}(${parameters})`;
  const failed = (text: string): never => fail(overridden(signature, text));
  // Java looks at the last argument first.
  const other = call.args.findLast((one, i) => types[i] === 'IntValue' && integerIn(call.heap, one) === undefined);
  if (other !== undefined) failed(`Cannot cast ${JAVA}${classOf(other)}Value to ${JAVA}IntValue`);
  try {
    return compute?.(call) ?? engine();
  } catch (error) {
    if (!(error instanceof Thrown) || (error.code !== SAYS.general && types.length > 0)) throw error;
    return failed(error.message);
  }
}
