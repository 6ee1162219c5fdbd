/**
 * Remembers evaluations as decision trees. A node asks a question about the state (reads.ts), an edge is an answer, and a leaf is the result
 * of every evaluation that got these answers. Keys are compared exactly, so a cached result is never wrong.
 */
import type { Reads } from './reads.ts';

/** The state is not in the tree. Like `UNCACHED`, it is no value's id. */
export const MISS = -2;
/** The leaf of evaluations that read too much, and must be repeated each time. */
export const UNCACHED = -4;

/** An edge has four words: its parent, its answer, its child, and the child's question. For a leaf they end with the result and `LEAF`. */
const EDGE = 4;
const LEAF = -1;
const FIRST_BITS = 10;

/** All trees of a program, in one hash table of edges. */
export class DecisionTrees {
  /** After `find`: a bit for each slot that it read, modulo 32, or -1 if it asked other questions. */
  slotsRead = 0;
  private readonly reads: Reads;
  readonly most: number;
  private table: Int32Array = new Int32Array(0);
  private shift: number = 32 - FIRST_BITS;
  private edges = 0;
  private roots = 0;
  private nodes = 0;
  /** The latest insertion that has each question on its path. */
  private asked: Int32Array = new Int32Array(0);
  private insertions = 0;

  /** @param most the number of edges at which the trees are full */
  constructor(reads: Reads, most: number) {
    this.reads = reads;
    this.most = most;
  }

  get isFull(): boolean {
    return this.edges >= this.most || this.reads.count >= this.most + this.reads.words.length;
  }

  /** A root that outlives `clear`. */
  root(): number {
    if (this.table.length === 0) this.table = new Int32Array(EDGE << FIRST_BITS);
    return --this.roots;
  }

  /** A root for a tree that belongs to a leaf. */
  node(): number {
    return ++this.nodes;
  }

  clear(): void {
    this.table.fill(0);
    this.edges = 0;
    this.nodes = 0;
    this.reads.clear();
  }

  bytes(): number {
    return this.table.byteLength;
  }

  /** Follows the edge `key` from a root, and then the answers of the state. @returns the leaf, or `MISS` */
  find(root: number, key: number): number {
    const { reads } = this;
    const { words, isOn } = reads;
    let node = root;
    let answer = key;
    let slotsRead = 0;
    for (;;) {
      const { table } = this;
      const at = this.place(node, answer);
      if (table[at] === 0) return MISS;
      node = table[at + 2] as number;
      const question = table[at + 3] as number;
      if (question === LEAF) break;
      if (question < words.length && !isOn) {
        answer = words[question] as number;
        slotsRead |= 1 << question;
      } else {
        answer = reads.answer(question);
        slotsRead = -1;
      }
    }
    this.slotsRead = slotsRead;
    return node;
  }

  /** The root for one more key, such as an argument. It is made if there is none, or is 0 if the trees are full. */
  below(root: number, key: number): number {
    const at = this.place(root, key);
    if (this.table[at] !== 0) return this.table[at + 2] as number;
    return this.isFull ? 0 : this.add(root, key, this.node(), LEAF);
  }

  /** Adds the evaluation whose reads are at these positions of the log. The state must still be the one that it read. */
  insert(root: number, key: number, from: number, to: number, leaf: number): void {
    const { reads } = this;
    if (this.asked.length < reads.count) this.asked = new Int32Array(reads.count * 2);
    const { asked } = this;
    const insertion = ++this.insertions;
    let node = root;
    let answer = key;
    // The tree may ask in another order than the log has, because other caches hide repeated reads.
    for (let at = this.place(node, answer); this.table[at] !== 0; at = this.place(node, answer)) {
      const question = this.table[at + 3] as number;
      if (question === LEAF) return;
      asked[question] = insertion;
      node = this.table[at + 2] as number;
      answer = reads.answer(question);
    }
    for (let at = from; at < to; at++) {
      const question = reads.questions[at] as number;
      if (asked[question] === insertion) continue;
      asked[question] = insertion;
      node = this.add(node, answer, this.node(), question);
      answer = reads.answers[at] as number;
    }
    this.add(node, answer, leaf, LEAF);
  }

  /** Where an edge is, or where it would be added. */
  private place(node: number, answer: number): number {
    const { table } = this;
    let at = (Math.imul(Math.imul(node, 0x2c1b3c6d) + answer, 0x9e3779b1) >>> this.shift) << 2;
    while ((table[at] !== node || table[at + 1] !== answer) && table[at] !== 0) at = (at + EDGE) & (table.length - 1);
    return at;
  }

  /** @returns `child` */
  private add(node: number, answer: number, child: number, question: number): number {
    if (++this.edges * 2 * EDGE > this.table.length) this.grow();
    this.write(node, answer, child, question);
    return child;
  }

  private write(node: number, answer: number, child: number, question: number): void {
    const { table } = this;
    const at = this.place(node, answer);
    table[at] = node;
    table[at + 1] = answer;
    table[at + 2] = child;
    table[at + 3] = question;
  }

  private grow(): void {
    const old = this.table;
    this.table = new Int32Array(old.length * 2);
    this.shift -= 1;
    for (let at = 0; at < old.length; at += EDGE)
      if (old[at] !== 0) this.write(old[at] as number, old[at + 1] as number, old[at + 2] as number, old[at + 3] as number);
  }
}

/** What a miss costs, in units of the smallest gain from a hit. */
export const MISS_COST = 4;
/** Past hits pay for at most this many times the first misses. */
const MAX_SAVINGS = 8;

/** Decides whether a cache is worth using. A cache that misses too often is bypassed for a while, and each time for twice as long. */
export class Credit {
  private readonly first: number;
  private balance: number;
  private pause = 0;
  private nextPause: number;

  /** @param misses the misses that a cache may have before its first hit */
  constructor(misses: number) {
    this.first = misses * MISS_COST;
    this.balance = this.first;
    this.nextPause = this.first;
  }

  /** Counts an evaluation. @returns whether it should bypass the cache */
  isPaused(): boolean {
    if (this.pause === 0) return false;
    this.pause -= 1;
    return true;
  }

  earn(gain: number): void {
    if (this.balance < MAX_SAVINGS * this.first) this.balance += gain;
  }

  spend(cost: number): void {
    this.balance -= cost;
    if (this.balance >= 0) return;
    this.balance = this.first >> 1;
    this.pause = this.nextPause;
    this.nextPause = Math.min(2 * this.nextPause, 2 ** 29);
  }
}
