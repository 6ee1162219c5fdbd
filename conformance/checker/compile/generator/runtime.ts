/**
 * The helpers that generated code calls (checked arithmetic, conversions, errors), and the linker
 * that turns its text into a function.
 */
import { linked, nth } from '../../common/cast.ts';
import { assertionError, type Loc, overflowError, TlaError } from '../../common/errors.ts';
import type { Model } from '../../semantics/model.ts';
import { FALSE, Heap, K_STR, TRUE } from '../../values/heap.ts';
import { LayoutMismatch } from '../runtime/layout.ts';
import { listing } from '../runtime/listing.ts';
import { outsideDomain } from '../runtime/outside-domain.ts';
import type { Gen } from './gen.ts';

const MIN = -2147483648;
const MAX = 2147483647;

/**
 * The functions that generated code sees, by the names that it uses. It refers to `locs` by index.
 */
function createRuntime(
  model: Model,
  locs: readonly Loc[],
  onPrint: (text: string) => void,
): object {
  const { heap, run } = model;
  const fail = (message: string, loc: number): never => {
    throw new TlaError('evaluation', message, locs[loc]);
  };
  return {
    ...arithmetic(heap, fail, locs),
    ...sequences(heap, fail),
    ...listing(heap, locs),
    LAZY: (f: () => number) => {
      let value: number | undefined;
      return () => (value ??= f());
    },
    FORCE: (p: number | (() => number)) => (typeof p === 'number' ? p : p()),
    RESULT: resultOf,
    UPDATED: (f: number, changes: ReadonlyMap<number, number>) => updated(heap, f, changes),
    inConst: (cache: { bits: Uint8Array }, set: number, id: number) => {
      if ((id & 1) === 1) return heap.has(set, id);
      const i = id >> 1;
      if (i >= cache.bits.length) {
        const bits = new Uint8Array(Math.max(cache.bits.length * 2, i + 1024));
        bits.set(cache.bits);
        cache.bits = bits;
      }
      const known = cache.bits[i] as number;
      if (known !== 0) return known === 1;
      const answer = heap.has(set, id);
      cache.bits[i] = answer ? 1 : 2;
      return answer;
    },
    // Stores a value in a memo table, where -2 marks an empty entry.
    KEEP: (table: { of: Int32Array }, at: number, id: number) => {
      if (at < 0 || Heap.isDeferred(heap, id)) return;
      if (at >= table.of.length) {
        const larger = new Int32Array(at * 2 + 64).fill(-2);
        larger.set(table.of);
        table.of = larger;
      }
      table.of[at] = id;
    },
    among: (elements: Int32Array, id: number) => elements.some((one) => heap.eq(one, id)),
    pos: (dom: number, id: number, loc: number) => {
      const i = heap.posIn(dom, id);
      if (i < 0)
        fail(`${heap.toText(id)} is outside the function's domain ${heap.toText(dom)}`, loc);
      return i;
    },
    outside: (id: number, loc: number) =>
      fail(`${heap.toText(id)} is outside the function's domain`, loc),
    mismatch: (variable: number) => {
      throw new LayoutMismatch(variable);
    },
    fail,
    unchanged: outsideDomain(model, locs),
    assertFailed: (message: number, loc: number) => {
      throw assertionError(heap.toText(message), locs[loc]);
    },
    print: (text: string) => {
      if (!run.isQuiet) onPrint(text);
    },
  };
}

/** A function with new values for some elements of its domain. */
function updated(heap: Heap, f: number, changes: ReadonlyMap<number, number>): number {
  if (!heap.isFn(f))
    return [...changes].reduce((result, [key, value]) => heap.except(result, key, value), f);
  const domain = heap.norm(heap.domain(f));
  const base = heap.begin();
  for (let i = 0, n = heap.size(domain); i < n; i++)
    heap.push(changes.get(heap.elem(domain, i)) ?? heap.fnValue(f, i));
  return heap.fnFrom(domain, base);
}

/** The results of a large definition, by its first argument, then by the second, and so on. */
type Results = Map<unknown, Result>;

interface Result {
  value: number | boolean | undefined;
  more: Results | undefined;
}

/** A larger table is cleared, so that a long loop cannot exhaust memory. */
const MAX_RESULTS = 1 << 12;

/** The entry for these arguments; it is made if there is none. */
function resultOf(results: Results, args: readonly unknown[]): Result {
  let result: Result = { value: undefined, more: results };
  for (const arg of args) {
    result.more ??= new Map();
    const table = result.more;
    if (table.size > MAX_RESULTS) table.clear();
    result = table.get(arg) ?? { value: undefined, more: undefined };
    table.set(arg, result);
  }
  return result;
}

type Fail = (message: string, loc: number) => never;

function arithmetic(heap: Heap, fail: Fail, locs: readonly Loc[]): object {
  const overflow = (loc: number): never => {
    throw overflowError('the result is not an integer of 32 bits', locs[loc]);
  };
  const OV = (n: number, loc: number): number => (n >= MIN && n <= MAX ? n : overflow(loc));
  // V8 inlines only so much code into a function, so the rare cases stay out of `N`.
  const largeInteger = (id: number, loc: number, operator: string | undefined): number => {
    if (heap.isInt(id)) return heap.intVal(id);
    const expected =
      operator === undefined ? 'An integer is expected here' : `${operator} needs integers`;
    return fail(`${expected}, but the value is ${heap.toText(id)}`, loc);
  };
  return {
    I: (n: number) => (n >= -1073741824 && n <= 1073741823 ? (n << 1) | 1 : heap.int(n)),
    N: (id: number, loc: number, operator?: string) =>
      (id & 1) === 1 ? id >> 1 : largeInteger(id, loc, operator),
    B: (id: number, loc: number) => {
      if (id === TRUE) return true;
      return id === FALSE
        ? false
        : fail(`A boolean is expected here, but the value is ${heap.toText(id)}`, loc);
    },
    OV,
    MUL: (a: number, b: number, loc: number) => {
      const n = a * b;
      return OV(n === 0 ? 0 : n, loc);
    },
    DIV: (a: number, b: number, loc: number) =>
      b === 0 ? fail('Division by zero', loc) : OV(Math.floor(a / b) + 0, loc),
    MOD: (a: number, b: number, loc: number) => {
      if (b <= 0) fail(`% needs a positive number as its second argument, not ${b}`, loc);
      const r = a % b;
      return r < 0 ? r + b : r + 0;
    },
    POW: (a: number, b: number, loc: number) => {
      if (b < 0) fail(`^ needs a natural number as its second argument, not ${b}`, loc);
      if (a === 0 && b === 0) fail('0^0 is undefined', loc);
      if (a === 0 || a === 1) return a;
      if (a === -1) return b % 2 === 0 ? 1 : -1;
      let n = 1;
      for (let i = 0; i < b; i++) n = OV(n * a, loc);
      return n;
    },
  };
}

/** A longer sequence is merged, because insertion takes quadratic time. */
const MAX_INSERTED = 1000;

/**
 * TLC uses insertion sort. Another algorithm could give a different result if `before` is not a
 * total order.
 */
function insertionSort(items: number[], before: (a: number, b: number) => boolean): void {
  items.forEach((item, i) => {
    let at = i;
    for (; at > 0 && before(item, nth(items, at - 1)); at--) items[at] = nth(items, at - 1);
    items[at] = item;
  });
}

function sequences(heap: Heap, fail: Fail): object {
  const I = (n: number): number =>
    n >= -1073741824 && n <= 1073741823 ? (n << 1) | 1 : heap.int(n);
  return {
    AT: (f: number, n: number) => heap.apply(f, I(n)),
    CAT: (a: number, b: number) =>
      heap.kind(a) === K_STR && heap.kind(b) === K_STR
        ? heap.str(heap.strVal(a) + heap.strVal(b))
        : heap.concat(a, b),
    TUPLE: (id: number, n: number, loc: number) => {
      if (!heap.isSeq(id) || heap.len(id) !== n)
        fail(
          `A tuple of ${n} components is expected here, but the value is ${heap.toText(id)}`,
          loc,
        );
    },
    SORT: (s: number, before: (a: number, b: number) => boolean) => {
      const items = Array.from({ length: heap.len(s) }, (_, i) => heap.at(s, i + 1));
      if (items.length <= MAX_INSERTED) insertionSort(items, before);
      else items.sort((a, b) => (before(a, b) ? -1 : before(b, a) ? 1 : 0));
      const base = heap.begin();
      for (const i of items) heap.push(i);
      return heap.seqFrom(base);
    },
  };
}

/**
 * One runtime per table of locations, shared by all constants that are evaluated while a program is
 * compiled.
 */
const runtimes = new WeakMap<readonly Loc[], { readonly onPrint: OnPrint; readonly rt: object }>();

type OnPrint = (text: string) => void;

function runtimeFor(g: Gen, onPrint: OnPrint): object {
  const { locs } = g.link;
  const known = runtimes.get(locs);
  if (known?.onPrint === onPrint) return known.rt;
  const rt = createRuntime(g.model, locs, onPrint);
  runtimes.set(locs, { onPrint, rt });
  return rt;
}

/** Stands in for `Buffers` while constants are evaluated. */
const NO_STATE = { currentVersion: 1, nextVersion: 0 };

/** A call has a limited number of arguments, and each of them takes room on the stack. */
const MAX_PARAMETERS = 1000;

/**
 * Turns the text of a function body, with the globals of its generator, into a function.
 *
 * The values that it refers to become parameters, because V8 compiles a parameter that is never
 * assigned as a constant. It would load a `var` at each use, and check that a `const` is
 * initialized.
 */
export function link(
  g: Gen,
  body: string,
  onPrint: OnPrint,
): { readonly run: unknown; readonly text: string } {
  const named: readonly (readonly [string, unknown])[] = [
    ['H', g.heap],
    ['Z', g.buffers ?? NO_STATE],
    ...Object.entries(runtimeFor(g, onPrint)),
    ...g.link.refs,
  ];
  const names = named.map(([name]) => name);
  const values = named.map(([, value]) => value);
  const text = [
    '"use strict";',
    `const [${names.slice(MAX_PARAMETERS).join(', ')}] = REST;`,
    // P: the place of the expression under evaluation.
    'var P = -1, EPOCH = 0;',
    String(g.link.globals),
    `return function () {\n${body}\n};`,
  ].join('\n');
  const factory = linked<(rest: readonly unknown[], ...first: readonly unknown[]) => unknown>(
    new Function('REST', ...names.slice(0, MAX_PARAMETERS), text),
  );
  return { run: factory(values.slice(MAX_PARAMETERS), ...values.slice(0, MAX_PARAMETERS)), text };
}
