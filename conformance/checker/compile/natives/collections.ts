/** Operators of FiniteSetsExt, Functions, SequencesExt, Bags and BagsExt that the engine computes itself, in TLC's order. */
import { type Loc, TlaError } from '../../common/errors.ts';
import type { Arg } from '../../semantics/ir.ts';
import { Heap, K_LONG, TRUE } from '../../values/heap.ts';
import { forEach } from '../collections/sets.ts';
import { bool, type Code, type Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import {
  accumulate,
  applyOperator,
  elementsOf,
  id,
  int,
  library,
  type Native,
  type NativeTable,
  operator,
  orders,
  overSequence,
  passed,
  pushed,
  sequence,
  sequenceOf,
  setOf,
  shared,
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
    for (; heap.kind(at) === K_LONG && !this.known.has(at); at = this.beginning(heap, at)) longer.push(at);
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

/** FoldSet(op, base, S): from the first element on, the accumulator on the right. */
function foldSet(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const base = g.tmpJs(ctx, g.id(value(args, 1), ctx));
  return accumulate(g, base, ctx, (scope, body) => {
    forEach(g, value(args, 2), scope, (e, inner) => body(inner, (acc) => applyOperator(g, operator(args, 0), [e, acc], inner, loc)));
  });
}

/** FoldFunctionOnSet(op, base, f, S), the values of f in the order of S. */
function foldFunctionOnSet(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const base = g.tmpJs(ctx, g.id(value(args, 1), ctx));
  const fn = value(args, 2);
  // A function literal is applied in place, because its domain may be infinite.
  const literal = unfold(g, fn, ctx, true).x.k === 'fcn';
  const f = literal ? '' : g.tmpJs(ctx, g.id(fn, ctx));
  if (!literal) ctx.block.out.line(`${g.at(loc, `${shared(g, 'foldedFunction', foldedFunction)}(H, ${f})`)};`);
  const set = g.constantOf(value(args, 3));
  if (set !== undefined && !g.heap.isSet(set))
    return g.fail(ctx, `FoldFunctionOnSet needs a set as its fourth argument, not ${g.heap.toText(set)}`, loc);
  return accumulate(g, base, ctx, (scope, body) => {
    forEach(g, value(args, 3), scope, (e, inner) => {
      body(inner, (acc) => {
        const sym = { k: 'param', name: 'i', arity: 0, loc } as const;
        const v = literal
          ? g.gen({ k: 'fcnApply', fn, arg: { k: 'ref', sym, loc }, loc }, g.bind(inner, sym, e))
          : id(g.at(loc, `H.apply(${f}, ${g.toId(e)})`));
        return applyOperator(g, operator(args, 0), [g.tmp(inner, v), acc], inner, loc);
      });
    });
  });
}

function foldedFunction(heap: Heap, f: number): void {
  if (!heap.isFn(f)) wrongArgument(heap, 'third', 'FoldFunctionOnSet', 'function', f);
}

/** FoldFunction(op, base, f): all values, in the order of the domain. */
function foldFunction(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const base = g.tmpJs(ctx, g.id(value(args, 1), ctx));
  const f = g.tmpJs(ctx, g.id(value(args, 2), ctx));
  const size = shared(g, 'functionSize', functionSize);
  return accumulate(g, base, ctx, (scope, body) => {
    const i = g.name('i');
    const inner = g.loop(scope);
    const e = g.tmp(inner, id(`H.fnValue(${f}, ${i})`));
    body(inner, (acc) => applyOperator(g, operator(args, 0), [e, acc], inner, loc));
    scope.block.out.enclose(`for (let ${i} = 0, ${i}n = ${g.at(loc, `${size}(H, ${f})`)}; ${i} < ${i}n; ${i}++) {`, inner);
  });
}

function functionSize(heap: Heap, f: number): number {
  return heap.isFn(f) ? heap.fnSize(f) : wrongArgument(heap, 'third', 'FoldFunction', 'function', f);
}

/** Quantify(S, P): counts without building a set. */
function quantify(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const n = g.name('n');
  const scope = g.branch(ctx);
  forEach(g, value(args, 0), scope, (e, inner) => {
    const test = g.toBool(applyOperator(g, operator(args, 1), [e], inner, loc), loc);
    inner.block.out.line(`if (${test}) ${n}++;`);
  });
  ctx.block.out.line(`let ${n} = 0;`);
  ctx.block.out.parts.push(scope.block.out);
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
    if (!heap.isSet(set) || heap.size(set) === 0) wrongArgument(heap, 'first', name, 'non-empty set', set);
    let best = heap.intVal(heap.elem(set, 0));
    for (let i = 1; i < heap.size(set); i++) best = sign * Math.max(sign * best, sign * heap.intVal(heap.elem(set, i)));
    return best;
  };
}

function isInjective(heap: Heap, f: number): boolean {
  if (!heap.isFn(f)) wrongArgument(heap, '', 'IsInjective', 'function', f);
  return areDistinct(
    heap,
    Array.from({ length: heap.fnSize(f) }, (_, i) => heap.fnValue(f, i)),
  );
}

/** For a record set, TLC's IsInjective compares the sets of its fields. */
const injective: Native = (g, args, ctx, loc) => {
  const { x, ctx: at } = unfold(g, value(args, 0), ctx);
  if (x.k !== 'recordSet') return library('IsInjective', isInjective, 'bool')(g, args, ctx, loc);
  const fields = x.fields.map((f) => g.id(f.value, { ...at, block: ctx.block }));
  return bool(g.at(loc, `${shared(g, 'areDistinct', areDistinct)}(H, [${fields.join(', ')}])`));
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
    throw new TlaError('evaluation', `AntiFunction cannot invert ${heap.toText(f)}, because two keys have the same value`);
  const domain = setOf(heap, [...back.keys()]);
  const base = heap.begin();
  for (const v of elementsOf(heap, domain)) heap.push(back.get(v) ?? 0);
  return heap.fnFrom(domain, base);
}

/** TLC's Permutations(S): all bijections of a finite set onto itself, as functions. */
export function permutations(heap: Heap, set: number): number {
  if (!heap.isSet(set)) wrongArgument(heap, 'first', 'Permutations', 'finite set', set);
  const images = orders(heap, elementsOf(heap, set)).map((order) => heap.fnFrom(set, pushed(heap, order)));
  return setOf(heap, images);
}

/** ChooseUnique(S, P): the only element with P. If there is none, TLC names the place in the community's module. */
const chooseUnique: Native = (g, args, ctx, loc) => {
  const set = g.tmpJs(ctx, g.id(value(args, 0), ctx));
  const test = passed(g, operator(args, 1), 1, ctx, loc);
  return id(g.at(loc, `${shared(g, 'ChooseUnique', unique)}(H, SET(${set}, ${g.loc(loc)}), ${test})`));
};

function unique(heap: Heap, set: number, test: (e: number) => number): number {
  const [found, another] = elementsOf(heap, set).filter((e) => test(e) === TRUE);
  if (found !== undefined && another === undefined) return found;
  throw new TlaError(
    'evaluation',
    `ChooseUnique found ${found === undefined ? 'no' : 'more than one'} element that satisfies its condition`,
  );
}

/** The set that a fold of module Folds goes through. */
const folded: Native = (g, args, ctx, loc) => {
  const js = g.any(value(args, 0), ctx);
  return { js: g.at(loc, `${shared(g, 'folded', foldedSet)}(H, ${js})`), rep: 'id', lazy: true };
};

function foldedSet(heap: Heap, set: number): number {
  if (heap.isSet(set)) return set;
  throw new TlaError('evaluation', `A fold needs a set, not ${heap.toText(set)}`);
}

export const FOLDS: NativeTable = { Folded: folded };

export const FINITE_SETS_EXT: NativeTable = {
  ChooseUnique: chooseUnique,
  FoldSet: foldSet,
  Quantify: quantify,
  kSubset: (g, args, ctx, loc) => ({ ...library('kSubset', kSubset)(g, args, ctx, loc), lazy: true }),
  Max: library('Max', extreme('Max', 1), 'int'),
  Min: library('Min', extreme('Min', -1), 'int'),
};

export const FUNCTIONS_MODULE: NativeTable = {
  IsInjective: injective,
  AntiFunction: library('AntiFunction', antiFunction),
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

/** The elements of a bag with their counts. `check` says whether the argument must be a valid bag or only a function. */
function copiesOf(heap: Heap, b: number, which: string, name: string, check: 'function' | 'bag'): Copies {
  if (!heap.isFn(b) || (check === 'bag' && !isABag(heap, b))) wrongArgument(heap, which, name, check, b);
  const keys = heap.domain(b);
  const out: Copies = new Map();
  for (let i = 0; i < heap.size(keys); i++) out.set(heap.elem(keys, i), heap.intVal(heap.fnValue(b, i)));
  return out;
}

function bagOf(heap: Heap, copies: Copies): number {
  const domain = setOf(heap, [...copies.keys()]);
  const base = heap.begin();
  for (let i = 0; i < heap.size(domain); i++) heap.push(heap.int(copies.get(heap.elem(domain, i)) ?? 0));
  return heap.fnFrom(domain, base);
}

function bagCup(heap: Heap, a: number, b: number): number {
  const sum = copiesOf(heap, a, 'first', '(+)', 'bag');
  for (const [e, n] of copiesOf(heap, b, 'second', '(+)', 'bag')) sum.set(e, n + (sum.get(e) ?? 0));
  return bagOf(heap, sum);
}

function bagDiff(heap: Heap, a: number, b: number): number {
  copiesOf(heap, b, 'second', '(-)', 'function');
  const rest = [...copiesOf(heap, a, 'first', '(-)', 'function')].map(([e, n]) => [e, n - copiesIn(heap, e, b)] as const);
  return bagOf(heap, new Map(rest.filter(([, n]) => n > 0)));
}

function sqSubseteq(heap: Heap, a: number, b: number): boolean {
  copiesOf(heap, b, 'second', '\\sqsubseteq', 'function');
  return [...copiesOf(heap, a, 'first', '\\sqsubseteq', 'function')].every(([e, n]) => n <= copiesIn(heap, e, b));
}

/** The sum of a set of bags. A single element is returned as it is, whatever it may be. */
function bagUnion(heap: Heap, set: number): number {
  if (!heap.isSet(set)) wrongArgument(heap, 'first', 'BagUnion', 'finite enumerable set', set);
  if (heap.size(set) === 1) return heap.elem(set, 0);
  const sum: Copies = new Map();
  for (let i = 0; i < heap.size(set); i++) {
    for (const [e, n] of copiesOf(heap, heap.elem(set, i), 'first', 'BagUnion', 'function')) sum.set(e, n + (sum.get(e) ?? 0));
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
  const b = g.tmpJs(ctx, g.id(value(args, 1), ctx));
  const f = passed(g, operator(args, 0), 1, ctx, loc);
  return id(g.at(loc, `${shared(g, 'bagImage', bagImage)}(H, ${b}, ${f})`));
}

function bagImage(heap: Heap, b: number, f: (e: number) => number): number {
  const sum: Copies = new Map();
  for (const [e, n] of copiesOf(heap, b, 'second', 'BagOfAll', 'function')) {
    const v = f(e);
    sum.set(v, n + (sum.get(v) ?? 0));
  }
  return bagOf(heap, sum);
}

/** FoldBag(op, base, b) visits every copy. Unlike in FoldSet, the accumulator is the left argument. */
function foldBag(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const base = g.tmpJs(ctx, g.id(value(args, 1), ctx));
  const b = g.tmpJs(ctx, g.id(value(args, 2), ctx));
  const list = shared(g, 'bagList', bagList);
  return accumulate(g, base, ctx, (scope, body) => {
    const e = g.name('e');
    const inner = g.loop(scope);
    body(inner, (acc) => applyOperator(g, operator(args, 0), [acc, id(e)], inner, loc));
    scope.block.out.enclose(`for (const ${e} of ${g.at(loc, `${list}(H, ${b})`)}) {`, inner);
  });
}

function bagList(heap: Heap, b: number): readonly number[] {
  if (!heap.isFn(b)) wrongArgument(heap, 'third', 'FoldBag', 'bag', b);
  return elementsOf(heap, heap.domain(b)).flatMap((e, i) => {
    const n = heap.fnValue(b, i);
    if (heap.isInt(n) && heap.intVal(n) > 0) return Array.from({ length: heap.intVal(n) }, () => e);
    throw new TlaError('evaluation', `FoldBag needs positive counts, but ${heap.toText(e)} has the count ${heap.toText(n)}`);
  });
}

export const BAGS: NativeTable = {
  IsABag: library('IsABag', isABag, 'bool'),
  BagIn: library('BagIn', (heap, e, b) => copiesIn(heap, e, b) > 0, 'bool'),
  CopiesIn: library('CopiesIn', copiesIn, 'int'),
  '(+)': library('(+)', bagCup),
  '(-)': library('(-)', bagDiff),
  '\\sqsubseteq': library('\\sqsubseteq', sqSubseteq, 'bool'),
  BagUnion: library('BagUnion', bagUnion),
  BagOfAll: bagOfAll,
  BagCardinality: library('BagCardinality', bagCardinality, 'int'),
};

export const BAGS_EXT: NativeTable = { FoldBag: foldBag };

// SequencesExt.

interface Fold {
  readonly name: string;
  readonly from: 'first' | 'last';
  readonly what: 'elements' | 'indices';
}

/** FoldLeft(op, base, s), FoldRight(op, s, base) and their forms over the indices. The arguments are evaluated in their order. */
function fold({ name, from, what }: Fold): Native {
  return (g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code => {
    const left = from === 'first';
    const s = left ? '' : sequence(g, value(args, 1), 'second', name, ctx);
    const base = g.tmpJs(ctx, g.id(value(args, left ? 1 : 2), ctx));
    const over = left ? sequence(g, value(args, 2), 'third', name, ctx) : s;
    return accumulate(g, base, ctx, (scope, body) => {
      overSequence(g, over, from, what, scope, (e, inner) =>
        body(inner, (acc) => applyOperator(g, operator(args, 0), left ? [acc, e] : [e, acc], inner, loc)),
      );
    });
  };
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
  SetToSeq: library('SetToSeq', setToSeq),
  SetToSeqs: library('SetToSeqs', setToSeqs),
  FoldLeft: fold({ name: 'FoldLeft', from: 'first', what: 'elements' }),
  FoldRight: fold({ name: 'FoldRight', from: 'last', what: 'elements' }),
  FoldLeftDomain: fold({ name: 'FoldLeftDomain', from: 'first', what: 'indices' }),
  FoldRightDomain: fold({ name: 'FoldRightDomain', from: 'last', what: 'indices' }),
};
