/**
 * Keys and iteration orders: decides which states of the code a breadth-first search expands.
 *
 * A search ends only because it skips states that it has seen. But code can tell equal data apart:
 *
 *     Join(a), Join(b)  ->  waiting = new Set(['a', 'b'])
 *     Join(b), Join(a)  ->  waiting = new Set(['b', 'a'])
 *
 * Both are the TLA+ set {a, b}, yet code that takes the first element may be wrong in only one of
 * them. Counting every order as a state would give a set of 12 elements over a billion states. So a
 * pure state has two fingerprints (code-hash.ts). Its key covers all its data, including fields
 * that the specification does not see. Its iteration order covers the order of sets, maps and
 * fields, and also details such as `-0`. The search counts keys, and expands:
 *
 * - the first state with each key;
 * - every other order that the code produces, up to `ALL_ORDERS`. After that, each key still gets
 *   `ORDERS_PER_KEY` further orders, and the rest are sampled;
 * - a sample of copies, which have a known key and order. They test what neither fingerprint
 *   covers, such as the identity of an object or an outer variable.
 *
 * Each entry is compared with the specification, and its successors are offered in turn, so an
 * order is carried to the step that depends on it. `differs` also compares the entry's steps with
 * those of the earlier entry that it should behave like.
 *
 * Invariant: a complete search has expanded every key that it reached, and `Sameness` records what
 * it left out. `hasAllForms` becomes false as soon as one order is dropped. The verdict then states
 * that assumption (`assumedBy`), or is only a test if an order has mattered (`doubtBy`). A copy
 * that takes other steps makes the search invalid (`invalidBy`).
 *
 * Stateful systems need no second fingerprint, because their default key includes the order
 * (stateful/keys/key.ts).
 *
 * Tests: test/conformance/runner/compare/sameness.test.ts plants bugs that show only in one order,
 * or only in one of two equal objects, and checks what each verdict claims.
 */

import { Random, Visited } from '../../checker/index.ts';
import { type Limit, limits } from '../notes/caveats.ts';
import { type CodeKey, mix } from './code-hash.ts';
import type { SpecState } from './collector.ts';
import type { Rigour } from './rigour.ts';

/** A pair, or a state of the specification alone. */
export type Keyed = SpecState & Partial<CodeKey> & { readonly state?: unknown };

/** A state to expand. */
export interface Entry<N> {
  readonly node: N;
  /**
   * `first` is the first object with its key. `mirror` and `order` have a new order, and `copy` has
   * a known key and order.
   */
  readonly kind: 'first' | 'mirror' | 'order' | 'copy';
  /** The number of the entry that must behave like this one. */
  readonly like: number;
  readonly parent: number;
  /** Identifies the step from the parent. */
  readonly choice: number;
  /** It is -1 until the entry is chosen. */
  number: number;
}

/** How far a search has tested that equal states of pure code behave alike. */
export interface Sameness {
  /** The number of states that were expanded in a further order. */
  readonly forms: number;
  /** False if some reachable orders were not expanded. */
  readonly hasAllForms: boolean;
  /** The number of states that were expanded again as another object with the same order. */
  readonly copies: number;
  /** True if two orders of a state took different steps. */
  readonly formMatters: boolean;
  /** True if a copy of a state took different steps. */
  readonly copyDiffers: boolean;
}

/**
 * All orders are expanded while there are at most this many in one level, and in all levels. That
 * covers the orders of seven elements.
 */
const ALL_ORDERS = { level: 8192, total: 60_000 } as const;
/** Otherwise each level spends a twelfth of what is left of this budget on random orders. */
const SAMPLED_ORDERS = 16_384;
/** Beyond the budget, every key still gets this many further orders. */
const ORDERS_PER_KEY = 2;
/** With this many orders waiting, a key may add only one more, because they take memory. */
const MAX_WAITING = 1 << 15;
/**
 * Each level spends an eighth of what is left of this budget on copies, and adds one copy for every
 * `STATES_PER_COPY` states.
 */
const COPIES = 1024;
/**
 * The budget for Lockstep's own protocols, which have hundreds of small models of the same code.
 */
const FEW_COPIES = 64;
const STATES_PER_COPY = 128;
/**
 * A difference may show late, so this many copies are followed after the last new state, for a
 * quarter of the budget.
 */
const LAST_COPIES = 8;

/**
 * The words that are stored for each entry. `ORDERS` counts the further orders of a key, and
 * `OFFERED` is the last level to offer one.
 */
const ORDER_A = 0;
const ORDER_B = 1;
const STEPS = 2;
const CHOICE = 3;
const ORDERS = 4;
const OFFERED = 5;
const WORDS = 6;

/** A uniform sample of the items that it is offered. */
class Reservoir<T> {
  readonly items: T[] = [];
  private offers = 0;

  /** Returns the index at which to store the next item, or -1 to drop it. */
  place(size: number, random: Random): number {
    const at = this.offers < size ? this.offers : random.below(this.offers + 1);
    this.offers += 1;
    return at < size ? at : -1;
  }
}

export class Reached<N extends Keyed> {
  /** The number of different keys. */
  states = 0;
  /** The entries for the next level that have a new key. */
  queue: Entry<N>[] = [];
  private readonly visited: Visited = new Visited();
  private words: Int32Array = new Int32Array(64 * WORDS);
  /** The seed is fixed, so that a verdict depends only on the code and the specification. */
  private readonly random: Random = new Random(1);
  private readonly found: { -readonly [K in keyof Sameness]: Sameness[K] } = {
    forms: 0,
    hasAllForms: true,
    copies: 0,
    formMatters: false,
    copyDiffers: false,
  };
  private level = 1;
  private waiting: Entry<N>[] = [];
  private waitingOrders: Visited = new Visited();
  /**
   * For each key, the last order that the search has met. If the first order is sorted, this one
   * is reversed.
   */
  private mirrors: Map<number, Entry<N>> = new Map();
  /**
   * The successors of copies are sampled apart from other copies, so that they carry a hidden
   * difference on.
   */
  private copies: readonly [Reservoir<Entry<N>>, Reservoir<Entry<N>>] = [
    new Reservoir(),
    new Reservoir(),
  ];
  private copiesPerSample: number;
  private readonly lastLevels: number;
  private readonly left: Record<'orders' | 'copies' | 'levels', number>;

  constructor(rigour: Rigour = 'full') {
    const copies = rigour === 'light' ? FEW_COPIES : COPIES;
    this.copiesPerSample = copies / 16;
    this.lastLevels = copies / 4 / LAST_COPIES;
    this.left = { orders: ALL_ORDERS.total, copies, levels: this.lastLevels };
  }

  /** The number of entries. */
  get count(): number {
    return this.visited.count;
  }

  get sameness(): Sameness {
    return { ...this.found };
  }

  /** Returns the number of the first entry with this key, or -1. */
  find(node: N): number {
    return this.visited.find(pairA(node), pairB(node));
  }

  /**
   * Records a state with a new key, and returns its number.
   * @param isQueued false if the state is not to be expanded
   */
  add(node: N, from: Entry<N> | undefined, choice: number, isQueued: boolean = true): number {
    const entry: Entry<N> = {
      node,
      kind: 'first',
      like: this.count,
      parent: from?.number ?? -1,
      choice,
      number: -1,
    };
    this.record(entry, pairA(node), pairB(node));
    this.states += 1;
    if (isQueued) this.queue.push(entry);
    return entry.number;
  }

  /** Considers a state for expansion although the entry `first` has the same key. */
  meet(node: N, first: number, from: Entry<N> | undefined, choice: number): void {
    if (typeof node.state !== 'object') return;

    const { words } = this;
    const at = first * WORDS;
    const parent = from?.number ?? -1;
    const hasFirstOrder =
      words[at + ORDER_A] === node.orderA && words[at + ORDER_B] === node.orderB;
    const same = hasFirstOrder ? first : this.findOrder(this.visited, node);
    if (same >= 0) {
      const sample = this.copies[from?.kind === 'copy' ? 1 : 0];
      const place = sample.place(this.copiesPerSample, this.random);
      if (place >= 0)
        sample.items[place] = { node, kind: 'copy', like: same, parent, choice, number: -1 };
      return;
    }

    const entry: Entry<N> = { node, kind: 'order', like: first, parent, choice, number: -1 };
    if (from === undefined || from.kind === 'first' || from.kind === 'mirror')
      this.mirrors.set(first, entry);

    if (this.findOrder(this.waitingOrders, node) >= 0) return;
    if (this.waiting.length >= MAX_WAITING && words[at + OFFERED] === this.level) {
      this.found.hasAllForms = false;
      return;
    }

    words[at + OFFERED] = this.level;
    this.waitingOrders.add(orderA(node), orderB(node), -1);
    this.waiting.push(entry);
  }

  /** Returns the entries to expand next. Each comes after the entry that it must behave like. */
  nextLevel(): readonly Entry<N>[] {
    const { queue, left } = this;
    const orders = this.chosenOrders();
    const copies = this.copies.flatMap(({ items }) => items);
    for (const copy of copies)
      this.record(copy, mix(orderA(copy.node), this.count), mix(orderB(copy.node), ~this.count));
    this.found.forms += orders.length;
    this.found.copies += copies.length;

    left.copies = Math.max(0, left.copies - copies.length);
    left.levels = queue.length > 0 ? this.lastLevels : left.levels - 1;
    const atEnd = left.levels > 0 ? LAST_COPIES : 0;
    const wanted = queue.length > 0 ? left.copies / 8 + queue.length / STATES_PER_COPY : atEnd;
    this.copiesPerSample = Math.ceil(wanted / 2);

    this.copies = [new Reservoir(), new Reservoir()];
    this.queue = [];
    this.level += 1;
    return queue.concat(orders, copies);
  }

  private chosenOrders(): readonly Entry<N>[] {
    const { waiting, mirrors, left, found, random } = this;
    if (waiting.length === 0) return [];

    const takesAll = found.hasAllForms && waiting.length <= Math.min(ALL_ORDERS.level, left.orders);
    if (!takesAll) left.orders = Math.min(left.orders, SAMPLED_ORDERS);
    const room = takesAll ? waiting.length : Math.floor(left.orders / 12);

    const reversed = [...mirrors.values()]
      .sort((a, b) => a.like - b.like)
      .map((entry): Entry<N> => ({ ...entry, kind: 'mirror' }));
    const shuffled = waiting
      .map((entry) => ({ entry, rank: random.below(2 ** 30) }))
      .sort((a, b) => a.rank - b.rank);

    const chosen: Entry<N>[] = [];
    let spent = 0;
    for (const entry of [...reversed, ...shuffled.map((one) => one.entry)]) {
      if (this.findOrder(this.visited, entry.node) >= 0) continue;
      const at = entry.like * WORDS + ORDERS;
      const orders = this.words[at] ?? 0;
      if (orders >= ORDERS_PER_KEY && spent >= room) {
        found.hasAllForms = false;
        continue;
      }

      if (orders >= ORDERS_PER_KEY) spent += 1;
      this.words[at] = orders + 1;
      this.record(entry, orderA(entry.node), orderB(entry.node));
      chosen.push(entry);
    }

    left.orders -= spent;
    this.waiting = [];
    this.waitingOrders = new Visited();
    this.mirrors = new Map();
    return chosen;
  }

  /**
   * Compares an entry's steps with those of the entry that it must behave like.
   * @param steps the sum of their `stepHash`
   * @returns true if they differ
   */
  differs({ number, like, kind }: Entry<N>, steps: number): boolean {
    this.words[number * WORDS + STEPS] = steps;
    if (this.words[like * WORDS + STEPS] === (steps | 0)) return false;
    this.found[kind === 'copy' ? 'copyDiffers' : 'formMatters'] = true;
    return true;
  }

  /** The numbers of the entries on the path from an initial state to entry `n`. */
  path(n: number): readonly number[] {
    return this.visited.path(n);
  }

  parentOf(n: number): number {
    return this.visited.parent[n] ?? -1;
  }

  choiceOf(n: number): number {
    return this.words[n * WORDS + CHOICE] ?? -1;
  }

  private findOrder(among: Visited, node: N): number {
    return among.find(orderA(node), orderB(node));
  }

  private record(entry: Entry<N>, a: number, b: number): void {
    entry.number = this.visited.add(a, b, entry.parent);
    const at = entry.number * WORDS;
    if (at >= this.words.length) {
      const larger = new Int32Array(2 * at);
      larger.set(this.words);
      this.words = larger;
    }

    this.words[at + ORDER_A] = entry.node.orderA ?? 0;
    this.words[at + ORDER_B] = entry.node.orderB ?? 0;
    this.words[at + CHOICE] = entry.choice;
  }
}

/**
 * Hashes a step by its label and the key of its target. A step that changes no data counts as a
 * refusal.
 */
export function stepHash(from: Keyed, label: number, to: Keyed): number {
  const a = pairA(to);
  const b = pairB(to);
  return a === pairA(from) && b === pairB(from) ? 0 : mix(a + label, b);
}

/**
 * The first half of a pair's fingerprint. It covers both sides, because different code states may
 * map to one specification state.
 */
export function pairA({ fpA, keyA = 0 }: Keyed): number {
  return (fpA + keyA) | 0;
}

export function pairB({ fpB, keyB = 0 }: Keyed): number {
  return (fpB + keyB) | 0;
}

/** A string that two pairs share only if they have the same key and the same order. */
export function pairKey(pair: Keyed): string {
  return `${pairA(pair)},${pairB(pair)},${pair.orderA},${pair.orderB}`;
}

function orderA(node: Keyed): number {
  return mix(pairA(node), node.orderA ?? 0);
}

function orderB(node: Keyed): number {
  return mix(pairB(node), node.orderB ?? 0);
}

const ORDER = 'the order of sets, maps and object keys';

/** The reason why a search is not valid. */
export function invalidBy({ copyDiffers }: Sameness): string | undefined {
  return copyDiffers
    ? 'the code took different steps from two equal states, so it depends on more than their data, such as the identity of an object or an outer variable'
    : undefined;
}

/** The limits of a search that has found no difference. */
export function limitsBy({ formMatters, hasAllForms }: Sameness): readonly Limit[] {
  const doubt = `the code's steps depend on ${ORDER} or on hidden fields, and there are too many orders to try them all`;
  if (formMatters && !hasAllForms) return [{ kind: 'unproved', id: 'someOrders', text: doubt }];

  const text = `${ORDER} does not matter, because only a sample of the orders was tried`;
  return [
    ...(hasAllForms ? [] : [{ kind: 'premise', id: 'someOrders', text } as const]),
    ...limits(
      'premise',
      "only a state's data matters, not object identity, hidden fields or outer variables",
    ),
  ];
}
