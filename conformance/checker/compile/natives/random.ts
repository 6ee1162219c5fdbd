/**
 * RandomElement and the module Randomization. On intervals and enumerated sets, a seed gives the
 * same values as in TLC.
 */
import { TlaError } from '../../common/errors.ts';
import { someOf, type TlcRandom } from '../../values/chance.ts';
import {
  Heap,
  type Id,
  K_SET,
  L_CAP,
  L_CUP,
  L_FCNSET,
  L_INTERVAL,
  L_KSUBSET,
  L_PROD,
  L_RECSET,
  L_SUBSET,
} from '../../values/heap.ts';
import { elementsOf, pushed, sequenceOf, setOf, wrongArgument } from './support.ts';

/** RandomSubset lists a set with at most this many elements. */
const LISTED = 1 << 16;
/** After this many draws in a row without a new element, the set is listed instead. */
const ATTEMPTS = 10_000;

/** RandomElement(S). As in TLC, the parts of a function, record or tuple are drawn one by one. */
export function randomElement(heap: Heap, chance: TlcRandom, set: Id): Id {
  if (heap.sizeBound(set) === Infinity)
    throw new TlaError('evaluation', `RandomElement needs a finite set, not ${heap.toText(set)}`);

  const [first = set, ...others] = heap.kind(set) === K_SET ? [] : heap.parts(set);
  const draw = (sets: readonly Id[]): Id[] => sets.map((s) => randomElement(heap, chance, s));
  const over = (values: readonly Id[]): Id => heap.fnFrom(heap.norm(first), pushed(heap, values));

  switch (heap.kind(set)) {
    case L_FCNSET:
      return over(draw(new Array<Id>(heap.size(heap.norm(first))).fill(others[0] ?? set)));
    case L_RECSET:
      return over(draw(others));
    case L_PROD:
      return sequenceOf(heap, draw([first, ...others]));
    case L_INTERVAL:
      return heap.int(heap.intVal(first) + Math.floor(chance.double() * heap.sizeBound(set)));
    default:
      return (
        (heap.isEnumerable(set) ? undefined : withoutListing(heap, chance, set)) ??
        fromList(heap, chance, heap.norm(set))
      );
  }
}

function fromList(heap: Heap, chance: TlcRandom, set: Id): Id {
  if (heap.size(set) === 0)
    throw new TlaError('evaluation', 'RandomElement cannot choose from the empty set');
  return heap.elem(set, Math.floor(chance.double() * heap.size(set)));
}

/**
 * An element of a large set, drawn from its operands. Undefined if too few of their elements belong
 * to the set.
 */
function withoutListing(heap: Heap, chance: TlcRandom, set: Id): Id | undefined {
  const kind = heap.kind(set);
  if (kind === K_SET) return undefined;

  const [a = set, b = set] = heap.parts(set);
  switch (kind) {
    case L_SUBSET: {
      const elements = elementsOf(heap, heap.norm(a)).filter(() => chance.double() < 0.5);
      return setOf(heap, elements);
    }
    case L_KSUBSET: {
      const elements = new Set<Id>();
      while (elements.size < heap.intVal(b)) elements.add(fromList(heap, chance, a));
      return setOf(heap, [...elements]);
    }
    case L_CUP:
      return fromUnion(heap, chance, a, b);
    case L_CAP: {
      const smaller = Heap.closeSize(heap, a) <= Heap.closeSize(heap, b) ? a : b;
      return fromSuperset(heap, chance, set, smaller);
    }
    default:
      return fromSuperset(heap, chance, set, a);
  }
}

/** Chooses an operand in proportion to its size, and draws from it. */
function fromUnion(heap: Heap, chance: TlcRandom, a: Id, b: Id): Id | undefined {
  const sizeA = Heap.closeSize(heap, a);
  const sizeB = Heap.closeSize(heap, b);

  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const isFromA = chance.double() < 1 / (1 + sizeB / sizeA);
    if (isFromA) return randomElement(heap, chance, a);
    if (sizeB === 0) return undefined;

    // An element of both operands must not be twice as likely.
    const x = randomElement(heap, chance, b);
    if (!heap.has(a, x)) return x;
  }
  return undefined;
}

/** Draws from a superset until the element is in the set. */
function fromSuperset(heap: Heap, chance: TlcRandom, set: Id, superset: Id): Id | undefined {
  if (Heap.closeSize(heap, superset) === 0) return undefined;

  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const x = randomElement(heap, chance, superset);
    if (heap.has(set, x)) return x;
  }
  return undefined;
}

/** RandomSubset(k, S): k elements, or all of S if it has no more. */
export function randomSubset(heap: Heap, chance: TlcRandom, k: Id, set: Id): Id {
  const size = natural(heap, k, 'first', 'RandomSubset');
  const n = heap.sizeBound(set);
  if (n === Infinity) return wrongArgument(heap, 'second', 'RandomSubset', 'finite set', set);

  if (heap.kind(set) === L_INTERVAL) {
    const [low = set] = heap.parts(set);
    return setOf(
      heap,
      someOf(chance, size, n).map((i) => heap.int(heap.intVal(low) + i)),
    );
  }

  const isLarge = n > Math.max(LISTED, 2 * size) && Heap.closeSize(heap, set) > 2 * size;
  const some = isLarge ? drawn(heap, chance, size, set) : undefined;
  if (some !== undefined) return some;

  const all = heap.norm(set);
  return setOf(
    heap,
    someOf(chance, size, heap.size(all)).map((i) => heap.elem(all, i)),
  );
}

/** Draws until there are k different elements. Undefined if the set seems to have fewer. */
function drawn(heap: Heap, chance: TlcRandom, k: number, set: Id): Id | undefined {
  const found = new Set<Id>();
  for (let repeats = 0; found.size < k; ) {
    const x = randomElement(heap, chance, set);
    repeats = found.has(x) ? repeats + 1 : 0;
    if (repeats > ATTEMPTS) return undefined;
    found.add(x);
  }
  return setOf(heap, [...found]);
}

/**
 * RandomSetOfSubsets(k, n, S): draws k subsets, each of which contains an element with probability
 * n / |S|. Duplicates count once.
 */
export function randomSetOfSubsets(heap: Heap, chance: TlcRandom, k: Id, n: Id, set: Id): Id {
  const times = natural(heap, k, 'first', 'RandomSetOfSubsets');
  const mean = natural(heap, n, 'second', 'RandomSetOfSubsets');
  if (heap.sizeBound(set) === Infinity)
    return wrongArgument(heap, 'third', 'RandomSetOfSubsets', 'finite set', set);

  const s = heap.norm(set);
  const size = heap.size(s);
  if (times > 2 ** size)
    return wrongArgument(
      heap,
      'first',
      'RandomSetOfSubsets',
      `natural number of at most 2^${size}`,
      k,
    );
  if (mean > size)
    return wrongArgument(
      heap,
      'second',
      'RandomSetOfSubsets',
      `natural number of at most ${size}`,
      n,
    );

  const subset = (): Id => {
    const chosen: Id[] = [];
    for (let i = 0; i < size; i++) if (chance.double() < mean / size) chosen.push(heap.elem(s, i));
    return setOf(heap, chosen);
  };
  return setOf(heap, Array.from({ length: times }, subset));
}

function natural(heap: Heap, v: Id, which: string, name: string): number {
  return heap.isInt(v) && heap.intVal(v) >= 0
    ? heap.intVal(v)
    : wrongArgument(heap, which, name, 'natural number', v);
}
