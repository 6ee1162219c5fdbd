/**
 * The built-in operators of the reference interpreter. It gives up on the others, most of which
 * depend on the run, on files or on chance.
 */
import { nth } from '../common/cast.ts';
import { filter, infinite, interval, sequences, subsets } from './sets.ts';
import {
  asBoolean,
  asFunction,
  asNumber,
  asSet,
  domainOf,
  fail,
  giveUp,
  int32,
  isFiniteSet,
  kindOf,
  once,
  sequence,
  type Table,
  type Universe,
  type Value,
} from './values.ts';

/** An argument. A value is an operator without parameters. */
export type Argument = (...values: readonly Value[]) => Value;
type BuiltIn = (u: Universe, a: Argument, b: Argument, c: Argument, d: Argument) => Value;

const arithmetic =
  (f: (a: number, b: number) => number): BuiltIn =>
  (_, a, b) =>
    int32(f(asNumber(a()), asNumber(b())));
const comparison =
  (f: (a: number, b: number) => boolean): BuiltIn =>
  (_, a, b) =>
    f(asNumber(a()), asNumber(b()));
const bitwise = (f: (a: number, b: number) => number): BuiltIn =>
  arithmetic((a, b) => (a < 0 || b < 0 ? giveUp('negative bits') : f(a, b)));
const sum = (numbers: readonly Value[]): number =>
  int32(numbers.reduce<number>((total, n) => total + asNumber(n), 0));

const NAT = infinite((value) => asNumber(value) >= 0);
const INT = infinite((value) => Number.isInteger(asNumber(value)));
export const STRING: Value = infinite(
  (value) => typeof value === 'string' || fail('a string is needed'),
);

/** TLC treats a string as a sequence in some operators. */
const lengthOf = (u: Universe, s: Value): number => (typeof s === 'string' ? s : u.items(s)).length;

function subSeq(u: Universe, s: Value, from: number, to: number): Value {
  const length = lengthOf(u, s);
  if (from <= to && (from < 1 || to > length)) fail('a part of a sequence lies outside it');
  const [start, end] = from <= to ? [from - 1, to] : [0, 0];
  return typeof s === 'string' ? s.slice(start, end) : sequence(u.items(s).slice(start, end));
}

function concat(u: Universe, s: Value, t: Value): Value {
  return typeof s === 'string' && typeof t === 'string'
    ? s + t
    : sequence([...u.items(s), ...u.items(t)]);
}

function orders(u: Universe, items: readonly Value[]): readonly (readonly Value[])[] {
  u.spend(items.length + 1);
  if (items.length === 0) return [[]];
  return items.flatMap((first, i) =>
    orders(u, items.toSpliced(i, 1)).map((rest) => [first, ...rest]),
  );
}

/**
 * An insertion sort, as in TLC. That decides the result if `before` is not a strict total order.
 */
function sort(items: readonly Value[], before: Argument): Table {
  const sorted: Value[] = [];
  for (const item of items) {
    let at = sorted.length;
    while (at > 0 && asBoolean(before(item, nth(sorted, at - 1)))) at--;
    sorted.splice(at, 0, item);
  }
  return sequence(sorted);
}

const fold = (items: readonly Value[], op: Argument, base: Argument): Value =>
  items.reduce((result, item) => op(item, result), base());
const foldLeft = (items: readonly Value[], op: Argument, base: Argument): Value =>
  items.reduce((result, item) => op(result, item), base());
const keysOf = (u: Universe, all: readonly Value[]): Value =>
  u.set(all.flatMap((f) => u.list(domainOf(asFunction(f)))));
const only = (items: readonly Value[]): Value =>
  items.length === 1 ? nth(items, 0) : fail('exactly one element must fit');

const isBag = (u: Universe, b: Value): boolean =>
  kindOf(b) === 'function' && u.table(b).values.every((n) => typeof n === 'number' && n > 0);
const asBag = (u: Universe, b: Value): Table =>
  isBag(u, b) ? u.table(b) : fail('a bag is needed');
const copies = (u: Universe, item: Value, bag: Value): number => asNumber(u.find(bag, item) ?? 0);
const bagSum = (u: Universe, bags: readonly Value[]): Table =>
  u.tabulate(keysOf(u, bags), (item) => sum(bags.map((bag) => copies(u, item, bag))));

function bagDifference(u: Universe, a: Value, b: Value): Table {
  u.table(b).values.forEach(asNumber);
  const left = (item: Value): number => copies(u, item, a) - copies(u, item, b);
  return u.tabulate(u.set(u.table(a).keys.filter((item) => left(item) > 0)), left);
}

/** The function from each image under `f` to a summary of the keys that have that image. */
function grouped(
  u: Universe,
  keys: readonly Value[],
  f: Argument,
  summary: (group: readonly Value[]) => Value,
): Table {
  return u.tabulate(u.set(keys.map((key) => f(key))), (image) =>
    summary(keys.filter((key) => u.equal(f(key), image))),
  );
}

export const LIBRARY: Readonly<Record<string, BuiltIn>> = {
  'Naturals!+': arithmetic((a, b) => a + b),
  'Naturals!-': arithmetic((a, b) => a - b),
  'Naturals!*': arithmetic((a, b) => a * b),
  'Naturals!^': arithmetic((a, b) =>
    b < 0 || (a === 0 && b === 0) ? fail('a power is undefined') : Math.round(a ** b),
  ),
  'Naturals!\\div': arithmetic((a, b) => (b === 0 ? fail('a divisor is 0') : Math.floor(a / b))),
  'Naturals!%': arithmetic((a, b) =>
    b <= 0 ? fail('a divisor is not positive') : a - b * Math.floor(a / b),
  ),
  'Naturals!<': comparison((a, b) => a < b),
  'Naturals!>': comparison((a, b) => a > b),
  'Naturals!<=': comparison((a, b) => a <= b),
  'Naturals!>=': comparison((a, b) => a >= b),
  'Naturals!..': (u, a, b) => interval(u, asNumber(a()), asNumber(b())),
  'Naturals!Nat': () => NAT,
  'Integers!Int': () => INT,
  'Integers!-.': (_, a) => int32(-asNumber(a())),

  'Sequences!Seq': (u, set) => sequences(u, set()),
  'Sequences!Len': (u, s) => lengthOf(u, s()),
  'Sequences!Head': (u, s) => u.items(s())[0] ?? fail('an empty sequence has no head'),
  'Sequences!Tail': (u, s) =>
    subSeq(u, s(), 2, lengthOf(u, s()) || fail('an empty sequence has no tail')),
  'Sequences!Append': (u, s, item) =>
    typeof s() === 'string' ? giveUp('Append to a string') : sequence([...u.items(s()), item()]),
  'Sequences!\\o': (u, s, t) => concat(u, s(), t()),
  'Sequences!SubSeq': (u, s, from, to) => subSeq(u, s(), asNumber(from()), asNumber(to())),
  'Sequences!SelectSeq': (u, s, test) =>
    sequence(u.items(s()).filter((item) => asBoolean(test(item)))),
  'FiniteSets!Cardinality': (u, set) => u.list(set()).length,
  // TLC also calls a function finite.
  'FiniteSets!IsFiniteSet': (u, set) =>
    kindOf(set()) === 'function'
      ? isFiniteSet(domainOf(u.table(set())))
      : isFiniteSet(asSet(set())) || (set() !== NAT && set() !== INT && giveUp('an infinite set')),

  'TLC!:>': (_, key, value) => ({ k: 'table', keys: [key()], values: [value()] }),
  'TLC!@@': (u, f, g) =>
    u.tabulate(keysOf(u, [f(), g()]), (key) => u.find(f(), key) ?? u.apply(g(), key)),
  'TLC!Permutations': (u, set) =>
    u.set(orders(u, u.list(set())).map((values) => ({ k: 'table', keys: u.list(set()), values }))),
  'TLC!SortSeq': (u, s, before) => sort(u.items(s()), before),
  // How TLC prints a collection depends on how it was written.
  'TLC!ToString': (u, value) =>
    /^[\w" ,<>-]*$/.test(u.show(value())) ? u.show(value()) : giveUp('ToString'),
  'TLC!TLCEval': (_, value) => value(),
  'TLC!Assert': (_, condition) => asBoolean(condition()) || fail('an assertion is false'),
  'TLC!Print': (_, _text, value) => value(),
  'TLC!PrintT': () => true,

  'Bags!IsABag': (u, b) => isBag(u, b()),
  'Bags!BagIn': (u, item, b) => copies(u, item(), b()) > 0,
  'Bags!CopiesIn': (u, item, b) => copies(u, item(), b()),
  'Bags!(+)': (u, a, b) => bagSum(u, [asBag(u, a()), asBag(u, b())]),
  'Bags!(-)': (u, a, b) => bagDifference(u, a(), b()),
  'Bags!\\sqsubseteq': (u, a, b) =>
    u.isEager
      ? bagDifference(u, a(), b()).keys.length === 0
      : u.table(a()).keys.every((item) => copies(u, item, a()) <= copies(u, item, b())),
  'Bags!BagUnion': (u, set) =>
    u.list(set()).length === 1 ? only(u.list(set())) : bagSum(u, u.list(set())),
  'Bags!BagCardinality': (u, b) => sum(asBag(u, b()).values),
  'Bags!BagOfAll': (u, f, b) =>
    grouped(u, u.table(b()).keys, f, (group) => sum(group.map((item) => copies(u, item, b())))),
  'BagsExt!FoldBag': (u, op, base, b) =>
    foldLeft(
      asBag(u, b()).keys.flatMap((item) =>
        u.list(interval(u, 1, copies(u, item, b()))).map(() => item),
      ),
      op,
      base,
    ),

  'Bitwise!&': bitwise((a, b) => a & b),
  'Bitwise!|': bitwise((a, b) => a | b),
  'Bitwise!^^': bitwise((a, b) => a ^ b),
  'Bitwise!shiftR': bitwise((a, b) => a >>> b),

  'Folds!Folded': (_, set) => asSet(set()),
  'FiniteSetsExt!FoldSet': (u, op, base, set) => fold(u.list(set()), op, base),
  'FiniteSetsExt!Quantify': (u, set, test) =>
    u.list(set()).filter((item) => asBoolean(test(item))).length,
  'FiniteSetsExt!ChooseUnique': (u, set, test) =>
    only(u.list(set()).filter((item) => asBoolean(test(item)))),
  'FiniteSetsExt!kSubset': (u, k, set) =>
    filter(
      u,
      subsets(
        u,
        once(() => asSet(set())),
      ),
      (part) => u.list(part).length === asNumber(k()),
    ),
  'FiniteSetsExt!Max': (u, set) =>
    u.list(set()).map(asNumber).at(-1) ?? fail('an empty set has no maximum'),
  'FiniteSetsExt!Min': (u, set) =>
    u.list(set()).map(asNumber).at(0) ?? fail('an empty set has no minimum'),
  'Functions!IsInjective': (u, f) =>
    kindOf(f()) === 'set'
      ? giveUp('IsInjective of a set')
      : u.table(f()).values.every((a, i, all) => all.slice(0, i).every((b) => !u.equal(a, b))),
  'Functions!AntiFunction': (u, f) =>
    grouped(u, u.table(f()).keys, (key) => u.apply(f(), key), only),
  'Functions!FoldFunction': (u, op, base, f) => fold(u.table(f()).values, op, base),
  'Functions!FoldFunctionOnSet': (u, op, base, f, set) =>
    fold(
      u.list(set()).map((key) => u.apply(f(), key)),
      op,
      base,
    ),
  'SequencesExt!SetToSeq': (u, set) => sequence(u.list(set())),
  'SequencesExt!SetToSeqs': (u, set) => u.set(orders(u, u.list(set())).map(sequence)),
  'SequencesExt!FoldLeft': (u, op, base, s) => foldLeft(u.items(s()), op, base),
  'SequencesExt!FoldRight': (u, op, s, base) => fold([...u.items(s())].reverse(), op, base),
  'SequencesExt!FoldLeftDomain': (u, op, base, s) =>
    foldLeft(sequence(u.items(s())).keys, op, base),
  'SequencesExt!FoldRightDomain': (u, op, s, base) =>
    fold([...sequence(u.items(s())).keys].reverse(), op, base),
};
