/**
 * Formulas without definitions, modules or overrides, about two variables whose values are below
 * `SIZE`.
 */

export const SIZE = 4;

/**
 * How each operator is written, given the text of its operands. A quantifier's bound name comes
 * last.
 */
const FORMATS = {
  sum: (a, b) => `((${a} + ${b}) % ${SIZE})`,
  if: (a, b, c) => `(IF ${a} THEN ${b} ELSE ${c})`,
  set: (...items) => `{${items.join(', ')}}`,
  tuple: (...items) => `<<${items.join(', ')}>>`,
  '=': (a, b) => `(${a} = ${b})`,
  '#': (a, b) => `(${a} # ${b})`,
  '<': (a, b) => `(${a} < ${b})`,
  '<=': (a, b) => `(${a} <= ${b})`,
  in: (a, b) => `(${a} \\in ${b})`,
  not: (a) => `(~${a})`,
  and: (...parts) => `(${parts.join(' /\\ ')})`,
  or: (...parts) => `(${parts.join(' \\/ ')})`,
  '=>': (a, b) => `(${a} => ${b})`,
  '<=>': (a, b) => `(${a} <=> ${b})`,
  all: (set, body, name) => `(\\A ${name} \\in ${set} : ${body})`,
  some: (set, body, name) => `(\\E ${name} \\in ${set} : ${body})`,
  prime: (a) => `(${a}')`,
  becomes: (a, b) => `(${a}' = ${b})`,
  becomesOneOf: (a, b) => `(${a}' \\in ${b})`,
  unchanged: (a) => `(UNCHANGED ${a})`,
  enabled: (a) => `(ENABLED ${a})`,
  box: (a, v) => `[${a}]_${subscript(v)}`,
  angle: (a, v) => `<<${a}>>_${subscript(v)}`,
  always: (a) => `([]${a})`,
  eventually: (a) => `(<>${a})`,
  '~>': (a, b) => `(${a} ~> ${b})`,
  WF: (a, v) => `WF_${subscript(v)}(${a})`,
  SF: (a, v) => `SF_${subscript(v)}(${a})`,
} satisfies Record<string, (...texts: string[]) => string>;

function subscript(text = ''): string {
  return /^(\w+|<<[\w, ]*>>)$/.test(text) ? text : `(${text})`;
}

export type Operator = keyof typeof FORMATS;

export interface Term {
  readonly op: Operator | 'literal' | 'variable' | 'bound';
  readonly args: readonly Term[];
  /** The formula in TLA+. It also identifies the term. */
  readonly text: string;
  readonly type: 'number' | 'boolean' | 'set' | 'tuple';
  /** 0 for a constant, 1 for a state function, 2 for an action and 3 for a temporal formula. */
  readonly level: number;
  /** The name that a quantifier binds. */
  readonly binds?: Term | undefined;
  /** The bound names that are free in the term. */
  readonly free: readonly Term[];
}

const LEVELS: Partial<Record<Operator, number>> = {
  ...{ enabled: 1, prime: 2, becomes: 2, becomesOneOf: 2, unchanged: 2, box: 2, angle: 2 },
  ...{ always: 3, eventually: 3, '~>': 3, WF: 3, SF: 3 },
};

export function format(op: Term['op'], texts: readonly string[]): string {
  return (FORMATS[op as Operator] as (...texts: string[]) => string)(...texts);
}

export function term(op: Operator, args: readonly Term[], binds?: Term): Term {
  const types = {
    sum: 'number',
    prime: args[0]?.type,
    if: args[1]?.type,
    set: 'set',
    tuple: 'tuple',
  } as const;
  return {
    op,
    args,
    binds,
    text: format(
      op,
      [...args, ...(binds ? [binds] : [])].map(({ text }) => text),
    ),
    type: types[op as keyof typeof types] ?? 'boolean',
    level: LEVELS[op] ?? Math.max(0, ...args.map(({ level }) => level)),
    free: [...new Set(args.flatMap(({ free }) => free))].filter((name) => name !== binds),
  };
}

export const make = (op: Operator, ...args: readonly Term[]): Term => term(op, args);

/** A conjunction or disjunction of any number of parts. */
export function joined(op: 'and' | 'or', parts: readonly Term[]): Term {
  return parts.length > 1 ? term(op, parts) : (parts[0] ?? literal(op === 'and'));
}

export function literal(value: number | boolean): Term {
  const type = typeof value === 'number' ? 'number' : 'boolean';
  return { op: 'literal', args: [], text: String(value).toUpperCase(), type, level: 0, free: [] };
}

export function boundName(text: string): Term {
  const free: Term[] = [];
  const name: Term = { op: 'bound', args: [], text, type: 'number', level: 0, free };
  free.push(name);
  return name;
}

const variable = (text: string): Term => ({
  op: 'variable',
  args: [],
  text,
  type: 'number',
  level: 1,
  free: [],
});
export const X: Term = variable('x');
export const Y: Term = variable('y');
export const VARIABLES: Term = make('tuple', X, Y);

export function operand(of: Term, index: number): Term {
  const found = of.args[index];
  if (found === undefined) throw new Error(`${of.text} has no operand ${index}`);
  return found;
}

/** Replaces the outermost terms for which `by` gives something. */
export function replaced(within: Term, by: (part: Term) => Term | undefined): Term {
  const found = by(within);
  if (found !== undefined) return found;
  const args = within.args.map((arg) => replaced(arg, by));
  return args.every((arg, i) => arg === within.args[i])
    ? within
    : term(within.op as Operator, args, within.binds);
}

/** The term and all terms in it, without looking into those that are closed. */
export function partsOf(
  whole: Term,
  isClosed: (part: Term) => boolean = () => false,
): readonly Term[] {
  return [whole, ...(isClosed(whole) ? [] : whole.args.flatMap((arg) => partsOf(arg, isClosed)))];
}
