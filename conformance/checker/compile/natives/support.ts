/** Helpers for the native operators in this folder. */

import { nth } from '../../common/cast.ts';
import { type Loc, TlaError } from '../../common/errors.ts';
import type { Arg, Expr } from '../../semantics/ir.ts';
import { tooMany } from '../../values/enumerate.ts';
import { Heap, K_SET } from '../../values/heap.ts';
import { elementsOf } from '../../values/sets.ts';
import { parameterAt } from '../analysis/forms.ts';
import { type Code, type Ctx, id } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';

export { elementsOf };

/** Compiles one application of an operator. */
export type Native = (g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc) => Code;
export type NativeTable = Readonly<Record<string, Native>>;

/** Prefixes the name of each operator in a table with its module. */
export function table(
  module: string,
  natives: NativeTable,
): readonly (readonly [string, Native])[] {
  return Object.entries(natives).map(([name, native]) => [`${module}!${name}`, native] as const);
}

/** Argument `i`, an expression. */
export function value(args: readonly Arg[], i: number): Expr {
  const a = args[i];
  if (a === undefined || a.k === 'opArg') throw new Error('internal: a value argument is missing');
  return a;
}

/** Evaluates all arguments in order. An operator of one parameter becomes a function. */
export function allEvaluated(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): readonly string[] {
  return args.map((arg) => (arg.k === 'opArg' ? passed(g, arg, ctx, loc) : g.computed(arg, ctx)));
}

/** JavaScript that calls `f` with the heap and these arguments. */
export function callNative(
  g: Gen,
  loc: Loc,
  f: (heap: Heap, ...args: never[]) => unknown,
  args: readonly string[],
): string {
  return g.at(loc, `${g.shared(f)}(${['H', ...args].join(', ')})`);
}

/** Like `callNative`, for a function that first takes a context, such as the run. */
export function callWith<C extends object>(
  g: Gen,
  loc: Loc,
  context: C,
  f: InContext<C>,
  args: readonly string[],
): string {
  return g.at(loc, `${g.shared(f)}(${[g.shared(context), 'H', ...args].join(', ')})`);
}

type InContext<C> = (context: C, heap: Heap, ...args: never[]) => unknown;

/** Applies an operator argument to values that have been computed. */
export function applyOperator(
  g: Gen,
  op: Arg | undefined,
  codes: readonly Code[],
  ctx: Ctx,
  loc: Loc,
): Code {
  if (op?.k !== 'opArg') throw new Error('internal: an operator argument is missing');
  const params = codes.map(() => parameterAt(loc));
  const inner = codes.reduce((c, code, i) => g.bind(c, nth(params, i), code), ctx);
  return g.gen(
    { k: 'call', op: op.op, args: params.map((sym): Expr => ({ k: 'ref', sym, loc })), loc },
    inner,
  );
}

/**
 * Emits a JavaScript function that applies an operator argument to a computed value, and returns
 * its name.
 */
export function passed(g: Gen, op: Arg | undefined, ctx: Ctx, loc: Loc): string {
  const v = g.name('v');
  return g.lambda(ctx, [v], (inner) => g.toId(applyOperator(g, op, [id(v)], inner, loc)));
}

/** Defines an operator that calls a method of the heap. */
export function method(name: string): Native {
  return (g, args, ctx, loc) => {
    const values = args.map((_, i) => g.part(value(args, i), ctx));
    return { js: g.at(loc, `H.${name}(${g.operands(ctx, values).join(', ')})`), rep: 'id' };
  };
}

/**
 * Defines an operator that a plain function computes. Lazy sets are enumerated before they are
 * passed to it.
 */
export function library(
  f: (heap: Heap, ...args: number[]) => number | boolean,
  result: Code['rep'] = 'id',
): Native {
  return (g, args, ctx, loc) => {
    // A part of another value, such as `r.field`, may be a lazy set too.
    const values = args.map((_, i) =>
      g.tmpJs(ctx, `NORM(${g.any(value(args, i), ctx)}, ${g.loc(value(args, i).loc)})`),
    );
    return { js: callNative(g, loc, f, values), rep: result };
  };
}

/** Like `library`, for `OpSym.host`. */
export function hosted(f: (...values: number[]) => number): Native {
  return (g, args, ctx, loc) => {
    const values = args.map((_, i) => g.tmpJs(ctx, g.any(value(args, i), ctx)));
    return { js: g.at(loc, `${g.shared(f)}(${values.join(', ')})`), rep: 'id', lazy: true };
  };
}

/** All permutations of a list of values. */
export function orders(heap: Heap, values: readonly number[]): number[][] {
  const { maxPowerSet } = Heap.thresholdsOf(heap);
  if (values.reduce((count, _, i) => count * (i + 1), 1) > maxPowerSet) tooMany(maxPowerSet);
  const out: number[][] = [];
  const go = (chosen: readonly number[]): void => {
    if (chosen.length === values.length) out.push([...chosen]);
    else for (const v of values) if (!chosen.includes(v)) go([...chosen, v]);
  };
  go([]);
  return out;
}

/** Pushes the parts of a value onto the heap's stack, and returns the position of the first one. */
export function pushed(heap: Heap, values: readonly number[]): number {
  const base = heap.begin();
  for (const v of values) heap.push(v);
  return base;
}

/** @throws TlaError if the elements are not comparable */
export function setOf(heap: Heap, values: readonly number[]): number {
  return heap.setFrom(pushed(heap, values));
}

export function sequenceOf(heap: Heap, values: readonly number[]): number {
  return heap.seqFrom(pushed(heap, values));
}

/** Builds a function from its entries. @throws TlaError if the keys are not comparable */
export function functionOf(heap: Heap, values: ReadonlyMap<number, number>): number {
  const domain = setOf(heap, [...values.keys()]);
  const base = heap.begin();
  for (let i = 0; i < heap.size(domain); i++) {
    const image = values.get(heap.elem(domain, i));
    if (image === undefined)
      throw new Error('internal: a function has no value for an element of its domain');
    heap.push(image);
  }
  return heap.fnFrom(domain, base);
}

export function recordOf(heap: Heap, fields: Readonly<Record<string, number>>): number {
  const shape = heap.shape(Object.keys(fields));
  const values = new Map(Object.entries(fields).map(([name, v]) => [heap.str(name), v]));
  const base = heap.begin();
  for (const name of heap.shapeFields(shape)) heap.push(values.get(name) ?? 0);
  return heap.recFrom(shape, base);
}

/**
 * Formats a value exactly as TLC would. TLC prints a set as 1..3 if it was written so, but this
 * engine's values do not remember that.
 * @throws TlaError if the value contains a set that could have been written as an interval
 */
export function certainText(heap: Heap, v: number): string {
  if (!hasNeighbours(heap, v)) return heap.toText(v);
  const message = `The text of ${heap.toText(v)}, where it may be of the form a..b, is not supported`;
  throw new TlaError('unsupported', message, undefined, 'text of an interval');
}

/** Whether a value contains a set of integers that could have been written as an interval. */
export function hasNeighbours(heap: Heap, v: number): boolean {
  const set = heap.kind(v) === K_SET;
  if (!set && !heap.isFn(v)) return false;
  const parts = set
    ? elementsOf(heap, v)
    : Array.from({ length: heap.fnSize(v) }, (_, i) => heap.fnValue(v, i));
  const [first] = parts;
  if (set && first !== undefined && heap.isInt(first))
    return parts.every((n, i) => heap.intVal(n) === heap.intVal(first) + i);
  return (
    parts.some((part) => hasNeighbours(heap, part)) ||
    (!set &&
      !heap.isSeq(v) &&
      elementsOf(heap, heap.domain(v)).some((key) => hasNeighbours(heap, key)))
  );
}

/** The elements of a sequence or of an explicit set. */
export function items(heap: Heap, v: number): number[] {
  if (heap.isSeq(v)) return Array.from({ length: heap.len(v) }, (_, i) => heap.at(v, i + 1));
  return elementsOf(heap, v);
}

/** The arguments and values of a function. */
export function entries(heap: Heap, f: number): (readonly [key: number, value: number])[] {
  return items(heap, heap.domain(f)).map((key, i) => [key, heap.fnValue(f, i)] as const);
}

/**
 * Throws the error for an argument of the wrong type. `which` is empty if the operator has only one
 * argument.
 */
export function wrongArgument(
  heap: Heap,
  which: string,
  operatorName: string,
  expected: string,
  given: number,
): never {
  const argument = which === '' ? 'argument' : `${which} argument`;
  throw new TlaError(
    'evaluation',
    `${operatorName} needs a ${expected} as its ${argument}, not ${heap.toText(given)}`,
  );
}

/** Emits a statement for an operator that has a side effect and evaluates to TRUE. */
export function statement(ctx: Ctx, js: string): Code {
  ctx.block.out.line(`${js};`);
  return { js: 'true', rep: 'bool' };
}
