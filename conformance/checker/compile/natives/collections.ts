/**
 * Operators of FiniteSetsExt, Functions, SequencesExt, Bags and BagsExt that the engine computes
 * itself, in TLC's order.
 */
import type { Loc } from '../../common/errors.ts';
import type { Arg, Expr } from '../../semantics/ir.ts';
import { Heap, K_LONG, TRUE } from '../../values/heap.ts';
import { fail } from '../../values/storage.ts';
import { parameterAt } from '../analysis/forms.ts';
import { forEach, type Round } from '../collections/sets.ts';
import { bool, type Code, type Ctx, id, int } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import {
  applyOperator,
  callNative,
  elementsOf,
  functionOf,
  library,
  type Native,
  type NativeTable,
  orders,
  passed,
  pushed,
  sequenceOf,
  setOf,
  value,
  wrongArgument,
} from './support.ts';

/** The maximum number of cached results. */
const MOST = 1 << 14;

export class Selection {
  private readonly known: Map<number, number> = new Map();

  /** The elements that pass the test. */
  of(heap: Heap, s: number, test: (element: number) => boolean): number {
    const known = this.known.get(s);
    if (known !== undefined) return known;
    // Walk back to a prefix that has a cached result or fits in one block.
    const longer: number[] = [];
    let at = s;
    for (; heap.kind(at) === K_LONG && !this.known.has(at); at = this.beginning(heap, at))
      longer.push(at);
    let selected = this.known.get(at) ?? this.keep(at, this.ofBlock(heap, at, test));
    for (const next of longer.reverse()) {
      for (let i = heap.len(at) + 1; i <= heap.len(next); i++) {
        const e = heap.at(next, i);
        if (test(e)) selected = heap.append(selected, e);
      }
      at = next;
      this.keep(at, selected);
    }
    return selected;
  }

  /** The next prefix to try. Most sequences have grown by one element since the last call. */
  private beginning(heap: Heap, s: number): number {
    const shorter = heap.subSeq(s, 1, heap.len(s) - 1);
    return this.known.has(shorter) ? shorter : heap.beginningOf(s);
  }

  private keep(s: number, selected: number): number {
    if (this.known.size >= MOST) this.known.clear();
    this.known.set(s, selected);
    return selected;
  }

  private ofBlock(heap: Heap, s: number, test: (element: number) => boolean): number {
    const base = heap.begin();
    const n = heap.len(s);
    for (let i = 1; i <= n; i++) {
      const e = heap.at(s, i);
      if (test(e)) heap.push(e);
    }
    return heap.seqFrom(base);
  }
}

/** Emits a loop, and compiles each of its rounds. */
type Walk = (scope: Ctx, round: Round) => void;

/**
 * Defines a fold whose first argument is the operator.
 * @param side the operand that gets the accumulator
 * @param start evaluates the other arguments in their order
 */
function folding(
  side: 'left' | 'right',
  start: (...call: Parameters<Native>) => { readonly base: string; readonly walk: Walk },
): Native {
  return (g, args, ctx, loc) => {
    const { base, walk } = start(g, args, ctx, loc);
    const acc = id(g.name('a'));
    walk(g.openBranch(ctx, `let ${acc.js} = ${base};`, ''), (e, inner) => {
      const next = applyOperator(g, args[0], side === 'left' ? [acc, e] : [e, acc], inner, loc);
      inner.block.out.line(`${acc.js} = ${g.toId(next)};`);
    });
    return acc;
  };
}

/** FoldSet(op, base, S), from the first element on. */
const foldSet = folding('right', (g, args, ctx) => ({
  base: g.computed(value(args, 1), ctx),
  walk: (scope, round) => forEach(g, value(args, 2), scope, round),
}));

/** FoldFunctionOnSet(op, base, f, S), the values of f in the order of S. */
const foldFunctionOnSet = folding('right', (g, args, ctx, loc) => {
  const base = g.computed(value(args, 1), ctx);
  const fn = value(args, 2);
  // A function literal is applied in place, because its domain may be infinite.
  const literal = unfold(g, fn, ctx, true).x.k === 'fcn';
  const f = literal ? '' : g.computed(fn, ctx);
  if (!literal)
    ctx.block.out.line(`${callNative(g, loc, foldedSize, [f, '"FoldFunctionOnSet"'])};`);
  const set = g.constantOf(value(args, 3));
  if (set !== undefined && !g.heap.isSet(set))
    g.fail(
      ctx,
      `FoldFunctionOnSet needs a set as its fourth argument, not ${g.heap.toText(set)}`,
      loc,
    );
  const imageOf = (e: Code, inner: Ctx): Code => {
    if (!literal) return id(g.at(loc, `H.apply(${f}, ${g.toId(e)})`));
    const sym = parameterAt(loc);
    return g.gen({ k: 'fcnApply', fn, arg: { k: 'ref', sym, loc }, loc }, g.bind(inner, sym, e));
  };
  return {
    base,
    walk: (scope, round) =>
      forEach(g, value(args, 3), scope, (e, inner) =>
        round(g.tmp(inner, imageOf(e, inner)), inner),
      ),
  };
});

/** FoldFunction(op, base, f): all values, in the order of the domain. */
const foldFunction = folding('right', (g, args, ctx, loc) => {
  const base = g.computed(value(args, 1), ctx);
  const f = g.computed(value(args, 2), ctx);
  const size = g.tmpJs(ctx, callNative(g, loc, foldedSize, [f, '"FoldFunction"']));
  const walk: Walk = (scope, round) => {
    const i = g.name('i');
    const inner = g.openLoop(scope, `for (let ${i} = 0; ${i} < ${size}; ${i}++) {`);
    round(g.tmp(inner, id(`H.fnValue(${f}, ${i})`)), inner);
  };
  return { base, walk };
});

function foldedSize(heap: Heap, f: number, name: string): number {
  return heap.isFn(f) ? heap.fnSize(f) : wrongArgument(heap, 'third', name, 'function', f);
}

/** Quantify(S, P): counts without building a set. */
function quantify(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const n = g.name('n');
  forEach(g, value(args, 0), g.openBranch(ctx, `let ${n} = 0;`, ''), (e, inner) => {
    const test = g.toBool(applyOperator(g, args[1], [e], inner, loc), loc);
    inner.block.out.line(`if (${test}) ${n}++;`);
  });
  return int(n);
}

/** The subsets with k elements, each once, without the other subsets. */
function kSubset(heap: Heap, k: number, set: number): number {
  if (!heap.isSet(set)) wrongArgument(heap, 'second', 'kSubset', 'set', set);
  if (!heap.isInt(k)) wrongArgument(heap, 'first', 'kSubset', 'natural number', k);
  const subsets = Heap.kSubsets(heap, set, k);
  return heap.isEnumerable(subsets) ? heap.norm(subsets) : subsets;
}

/** The largest (sign 1) or the smallest (sign -1) of a set of integers. */
function extreme(name: string, sign: 1 | -1): (heap: Heap, set: number) => number {
  return (heap, set) => {
    if (!heap.isSet(set) || heap.size(set) === 0)
      wrongArgument(heap, 'first', name, 'non-empty set', set);
    let best = heap.intVal(heap.elem(set, 0));
    for (let i = 1; i < heap.size(set); i++)
      best = sign * Math.max(sign * best, sign * heap.intVal(heap.elem(set, i)));
    return best;
  };
}

function isInjective(heap: Heap, f: number): boolean {
  if (!heap.isFn(f)) wrongArgument(heap, '', 'IsInjective', 'function', f);
  const values = Array.from({ length: heap.fnSize(f) }, (_, i) => heap.fnValue(f, i));
  return areDistinct(heap, values);
}

/** For a record set, TLC's IsInjective compares the sets of its fields. */
const injective: Native = (g, args, ctx, loc) => {
  const { x, ctx: at } = unfold(g, value(args, 0), ctx);
  if (x.k !== 'recordSet') return library(isInjective, 'bool')(g, args, ctx, loc);
  const fields = x.fields.map((f) => g.id(f.value, at));
  return bool(callNative(g, loc, areDistinct, [`[${fields.join(', ')}]`]));
};

function areDistinct(heap: Heap, values: readonly number[]): boolean {
  return values.every((v, i) => values.slice(0, i).every((w) => !heap.eq(v, w)));
}

/** The inverse of a function. As in TLC, a repeated value is an error. */
function antiFunction(heap: Heap, f: number): number {
  if (!heap.isFn(f)) wrongArgument(heap, 'first', 'AntiFunction', 'function', f);
  const keys = elementsOf(heap, heap.domain(f));
  const back = new Map(keys.map((key, i) => [heap.fnValue(f, i), key] as const));
  if (back.size < keys.length)
    return fail(
      `AntiFunction cannot invert ${heap.toText(f)}, because two keys have the same value`,
    );
  return functionOf(heap, back);
}

/** TLC's Permutations(S): all bijections of a finite set onto itself, as functions. */
export function permutations(heap: Heap, set: number): number {
  if (!heap.isSet(set)) wrongArgument(heap, 'first', 'Permutations', 'finite set', set);
  const images = orders(heap, elementsOf(heap, set)).map((order) =>
    heap.fnFrom(set, pushed(heap, order)),
  );
  return setOf(heap, images);
}

/**
 * ChooseUnique(S, P): the only element with P. If there is none, TLC names the place in the
 * community's module.
 */
const chooseUnique: Native = (g, args, ctx, loc) => {
  const set = g.computed(value(args, 0), ctx);
  return id(
    callNative(g, loc, unique, [`SET(${set}, ${g.loc(loc)})`, passed(g, args[1], ctx, loc)]),
  );
};

function unique(heap: Heap, set: number, test: (e: number) => number): number {
  const [found, another] = elementsOf(heap, set).filter((e) => test(e) === TRUE);
  if (found !== undefined && another === undefined) return found;
  return fail(
    `ChooseUnique found ${found === undefined ? 'no' : 'more than one'} element that satisfies its condition`,
  );
}

/** The set that a fold of module Folds goes through. */
const folded: Native = (g, args, ctx, loc) => ({
  ...id(callNative(g, loc, foldedSet, [g.any(value(args, 0), ctx)])),
  lazy: true,
});

function foldedSet(heap: Heap, set: number): number {
  if (heap.isSet(set)) return set;
  return fail(`A fold needs a set, not ${heap.toText(set)}`);
}

export const FOLDS: NativeTable = { Folded: folded };

export const FINITE_SETS_EXT: NativeTable = {
  ChooseUnique: chooseUnique,
  FoldSet: foldSet,
  Quantify: quantify,
  kSubset: (g, args, ctx, loc) => ({ ...library(kSubset)(g, args, ctx, loc), lazy: true }),
  Max: library(extreme('Max', 1), 'int'),
  Min: library(extreme('Min', -1), 'int'),
};

export const FUNCTIONS_MODULE: NativeTable = {
  IsInjective: injective,
  AntiFunction: library(antiFunction),
  FoldFunction: foldFunction,
  FoldFunctionOnSet: foldFunctionOnSet,
};

// Bags and BagsExt. A function that is not a bag gets the same result as in TLC.

/** Pairs (element, copies), in the order of the elements. */
type Copies = Map<number, number>;

function isABag(heap: Heap, b: number): boolean {
  if (!heap.isFn(b)) return false;
  for (let i = 0; i < heap.fnSize(b); i++) {
    const n = heap.fnValue(b, i);
    if (!heap.isInt(n) || heap.intVal(n) <= 0) return false;
  }
  return true;
}

/**
 * The elements of a bag with their counts. `check` says whether the argument must be a valid bag or
 * only a function.
 */
function copiesOf(
  heap: Heap,
  b: number,
  which: string,
  name: string,
  check: 'function' | 'bag',
): Copies {
  if (!heap.isFn(b) || (check === 'bag' && !isABag(heap, b)))
    wrongArgument(heap, which, name, check, b);
  const keys = heap.domain(b);
  const out: Copies = new Map();
  for (let i = 0; i < heap.size(keys); i++)
    out.set(heap.elem(keys, i), heap.intVal(heap.fnValue(b, i)));
  return out;
}

function bagOf(heap: Heap, copies: Copies): number {
  const domain = setOf(heap, [...copies.keys()]);
  const base = heap.begin();
  for (let i = 0; i < heap.size(domain); i++)
    heap.push(heap.int(copies.get(heap.elem(domain, i)) ?? 0));
  return heap.fnFrom(domain, base);
}

function bagCup(heap: Heap, a: number, b: number): number {
  const sum = copiesOf(heap, a, 'first', '(+)', 'bag');
  for (const [e, n] of copiesOf(heap, b, 'second', '(+)', 'bag')) sum.set(e, n + (sum.get(e) ?? 0));
  return bagOf(heap, sum);
}

function bagDiff(heap: Heap, a: number, b: number): number {
  copiesOf(heap, b, 'second', '(-)', 'function');
  const rest = [...copiesOf(heap, a, 'first', '(-)', 'function')].map(
    ([e, n]) => [e, n - copiesIn(heap, e, b)] as const,
  );
  return bagOf(heap, new Map(rest.filter(([, n]) => n > 0)));
}

function sqSubseteq(heap: Heap, a: number, b: number): boolean {
  copiesOf(heap, b, 'second', '\\sqsubseteq', 'function');
  return [...copiesOf(heap, a, 'first', '\\sqsubseteq', 'function')].every(
    ([e, n]) => n <= copiesIn(heap, e, b),
  );
}

/** The sum of a set of bags. A single element is returned as it is, whatever it may be. */
function bagUnion(heap: Heap, set: number): number {
  if (!heap.isSet(set)) wrongArgument(heap, 'first', 'BagUnion', 'finite enumerable set', set);
  if (heap.size(set) === 1) return heap.elem(set, 0);
  const sum: Copies = new Map();
  for (let i = 0; i < heap.size(set); i++) {
    for (const [e, n] of copiesOf(heap, heap.elem(set, i), 'first', 'BagUnion', 'function'))
      sum.set(e, n + (sum.get(e) ?? 0));
  }
  return bagOf(heap, sum);
}

function bagCardinality(heap: Heap, b: number): number {
  let n = 0;
  for (const copies of copiesOf(heap, b, 'first', 'BagCardinality', 'bag').values()) n += copies;
  return n;
}

function copiesIn(heap: Heap, e: number, b: number): number {
  if (!heap.isFn(b)) wrongArgument(heap, 'second', 'CopiesIn', 'bag', b);
  const i = heap.posIn(heap.domain(b), e);
  if (i < 0) return 0;
  const n = heap.fnValue(b, i);
  return heap.isInt(n) ? heap.intVal(n) : wrongArgument(heap, 'second', 'CopiesIn', 'bag', b);
}

/** BagOfAll(F, b) adds up the counts of elements that F maps to the same value. */
function bagOfAll(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const b = g.computed(value(args, 1), ctx);
  return id(callNative(g, loc, bagImage, [b, passed(g, args[0], ctx, loc)]));
}

function bagImage(heap: Heap, b: number, f: (e: number) => number): number {
  const sum: Copies = new Map();
  for (const [e, n] of copiesOf(heap, b, 'second', 'BagOfAll', 'function')) {
    const v = f(e);
    sum.set(v, n + (sum.get(v) ?? 0));
  }
  return bagOf(heap, sum);
}

/**
 * FoldBag(op, base, b) visits every copy. Unlike in FoldSet, the accumulator is the left argument.
 */
const foldBag = folding('left', (g, args, ctx, loc) => {
  const base = g.computed(value(args, 1), ctx);
  const copies = callNative(g, loc, bagList, [g.computed(value(args, 2), ctx)]);
  const e = g.name('e');
  return {
    base,
    walk: (scope, round) => round(id(e), g.openLoop(scope, `for (const ${e} of ${copies}) {`)),
  };
});

function bagList(heap: Heap, b: number): readonly number[] {
  if (!heap.isFn(b)) wrongArgument(heap, 'third', 'FoldBag', 'bag', b);
  return elementsOf(heap, heap.domain(b)).flatMap((e, i) => {
    const n = heap.fnValue(b, i);
    if (heap.isInt(n) && heap.intVal(n) > 0) return Array.from({ length: heap.intVal(n) }, () => e);
    return fail(
      `FoldBag needs positive counts, but ${heap.toText(e)} has the count ${heap.toText(n)}`,
    );
  });
}

export const BAGS: NativeTable = {
  IsABag: library(isABag, 'bool'),
  BagIn: library((heap, e, b) => copiesIn(heap, e, b) > 0, 'bool'),
  CopiesIn: library(copiesIn, 'int'),
  '(+)': library(bagCup),
  '(-)': library(bagDiff),
  '\\sqsubseteq': library(sqSubseteq, 'bool'),
  BagUnion: library(bagUnion),
  BagOfAll: bagOfAll,
  BagCardinality: library(bagCardinality, 'int'),
};

export const BAGS_EXT: NativeTable = { FoldBag: foldBag };

// SequencesExt.

/**
 * FoldLeft(op, base, s), FoldRight(op, s, base) and their forms over the indices. The arguments are
 * evaluated in their order.
 */
function foldSequence(name: string, side: 'left' | 'right', what: 'elements' | 'indices'): Native {
  const isLeft = side === 'left';
  const check = (heap: Heap, s: number): number =>
    heap.isSeq(s) ? s : wrongArgument(heap, isLeft ? 'third' : 'second', name, 'sequence', s);
  return folding(side, (g, args, ctx) => {
    const sequence = (x: Expr): string =>
      g.tmpJs(ctx, callNative(g, x.loc, check, [g.computed(x, ctx)]));
    const before = isLeft ? undefined : sequence(value(args, 1));
    const base = g.computed(value(args, isLeft ? 1 : 2), ctx);
    const s = before ?? sequence(value(args, 2));
    const walk: Walk = (scope, round) => {
      const i = g.name('i');
      const range = isLeft
        ? `${i} = 1, ${i}n = H.len(${s}); ${i} <= ${i}n; ${i}++`
        : `${i} = H.len(${s}); ${i} > 0; ${i}--`;
      const inner = g.openLoop(scope, `for (let ${range}) {`);
      round(what === 'indices' ? int(i) : g.tmp(inner, id(`H.at(${s}, ${i})`)), inner);
    };
    return { base, walk };
  });
}

/** The elements of a set as a sequence, in the order in which TLC enumerates them. */
function setToSeq(heap: Heap, set: number): number {
  if (!heap.isSet(set)) wrongArgument(heap, 'first', 'SetToSeq', 'finite set', set);
  return sequenceOf(heap, elementsOf(heap, set));
}

/** All orders of the elements of a set. */
function setToSeqs(heap: Heap, set: number): number {
  if (!heap.isSet(set)) wrongArgument(heap, 'first', 'SetToSeqs', 'finite set', set);
  return setOf(
    heap,
    orders(heap, elementsOf(heap, set)).map((s) => sequenceOf(heap, s)),
  );
}

export const SEQUENCES_EXT: NativeTable = {
  SetToSeq: library(setToSeq),
  SetToSeqs: library(setToSeqs),
  FoldLeft: foldSequence('FoldLeft', 'left', 'elements'),
  FoldRight: foldSequence('FoldRight', 'right', 'elements'),
  FoldLeftDomain: foldSequence('FoldLeftDomain', 'left', 'indices'),
  FoldRightDomain: foldSequence('FoldRightDomain', 'right', 'indices'),
};
