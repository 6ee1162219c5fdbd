/**
 * Remembers evaluations as decision trees. A node asks a question about the state (reads.ts), an
 * edge is an answer, and a leaf is the result of every evaluation that got these answers. Keys are
 * compared exactly, so a cached result is never wrong.
 */
import { withRoom } from '../../values/storage.ts';
import type { Reads } from './reads.ts';

/** The state is not in the tree. No value has the id `MISS` or `UNCACHED`. */
export const MISS = -2;
/** The leaf of evaluations that read too much, and must be repeated each time. */
export const UNCACHED = -4;

/**
 * An edge has four words: its answer, and then the node that it leads to. That is a question, the
 * position of a hash table with the node's edges, and that table's size. Most tables hold one edge
 * and follow their parent, so a lookup touches little memory.
 */
const EDGE = 4;
const QUESTION = 1;
const TABLE = 2;
const SIZE = 3;
/**
 * Questions are stored with this offset, to make room for two marks. A leaf has its result in place
 * of a table.
 */
const FIRST_QUESTION = 2;
const UNUSED = 0;
const LEAF = 1;
/** The size of a table is the logarithm of its length, plus this much for each edge in it. */
const ONE_EDGE = 32;

/** The roots that are kept for code that is compiled during the search. */
const SPARE_ROOTS = 128;

/** All trees of a program. */
export class DecisionTrees {
  /**
   * After `find`: a bit for each slot that it read, modulo 32, and the `Reads.bitsOf` its other
   * questions.
   */
  slotsRead = 0;
  keysRead = 0;
  /** After `find`: the number of questions. */
  depth = 0;
  /** The number of edges at which the trees are full. */
  readonly most: number;
  readonly reads: Reads;
  /** The first edge stays unused. It is the table of every node without edges. */
  private edges: Int32Array = new Int32Array(EDGE);
  private top: number = EDGE;
  private rootsEnd: number = EDGE;
  /** The latest insertion that has each question on its path. */
  private asked: Int32Array = new Int32Array(0);
  private insertions = 0;
  private readonly spare: number[];

  constructor(reads: Reads, most: number) {
    this.reads = reads;
    this.most = most;
    this.spare = Array.from({ length: SPARE_ROOTS }, () => this.root());
  }

  get isFull(): boolean {
    return (
      this.top - this.rootsEnd >= this.most * EDGE ||
      this.reads.count >= this.most + this.reads.words.length
    );
  }

  /**
   * A root that outlives `clear`. Once something is inserted, only the spare roots are left, and
   * then the result is 0.
   */
  root(): number {
    if (this.top !== this.rootsEnd) return this.spare.pop() ?? 0;
    const root = this.node();
    this.rootsEnd = this.top;
    return root;
  }

  /** A root for a tree that belongs to a leaf. */
  node(): number {
    return this.allot(1);
  }

  clear(): void {
    this.edges.fill(0, 0, this.top);
    this.top = this.rootsEnd;
    this.reads.clear();
  }

  /**
   * Follows the edge `key` from a root, and then the answers of the state.
   * @returns the leaf, or `MISS`
   */
  find(root: number, key: number): number {
    const { edges, reads } = this;
    const { words, unlogged } = reads;
    let at = follow(edges, root, key);
    let slotsRead = 0;
    let depth = 0;
    let question = (edges[at + QUESTION] as number) - FIRST_QUESTION;
    // Most questions read a slot. The others are left to `findFrom`, because answering them may
    // replace `edges`.
    for (; question >= 0 && question < unlogged; depth++) {
      slotsRead |= 1 << question;
      at = follow(edges, at, words[question] as number);
      question = (edges[at + QUESTION] as number) - FIRST_QUESTION;
    }
    this.slotsRead = slotsRead;
    this.keysRead = 0;
    this.depth = depth;
    return question < 0 ? leafAt(edges, at) : this.findFrom(at);
  }

  /**
   * Continues `find` from a node whose answer must be computed or logged. Computing it may use
   * other trees.
   */
  private findFrom(node: number): number {
    const { reads } = this;
    let { slotsRead, depth } = this;
    let keysRead = 0;
    let at = node;
    for (; (this.edges[at + QUESTION] as number) >= FIRST_QUESTION; depth++) {
      const question = (this.edges[at + QUESTION] as number) - FIRST_QUESTION;
      const isSlot = question < reads.unlogged;
      const answer = isSlot ? (reads.words[question] as number) : reads.answer(question);
      if (isSlot) slotsRead |= 1 << question;
      else keysRead |= reads.bitsOf(question);
      at = follow(this.edges, at, answer);
    }
    this.slotsRead = slotsRead;
    this.keysRead = keysRead;
    this.depth = depth;
    return leafAt(this.edges, at);
  }

  /**
   * The root for one more key, such as an argument. It is made if there is none, or is 0 if the
   * trees are full.
   */
  below(root: number, key: number): number {
    const at = follow(this.edges, root, key);
    if (this.edges[at + QUESTION] !== UNUSED) return at;
    return this.isFull ? 0 : this.add(root, key, FIRST_QUESTION);
  }

  /**
   * Adds the evaluation whose reads are at these positions of the log. The state must still be the
   * one that it read.
   */
  insert(root: number, key: number, from: number, to: number, leaf: number): void {
    const { reads } = this;
    this.asked = withRoom(this.asked, reads.count);
    const { asked } = this;
    const insertion = ++this.insertions;
    let node = root;
    let answer = key;
    // The tree may ask in another order than the log has, because other caches hide repeated reads.
    for (
      let at = follow(this.edges, node, answer);
      this.edges[at + QUESTION] !== UNUSED;
      at = follow(this.edges, node, answer)
    ) {
      if (this.edges[at + QUESTION] === LEAF) return;
      const question = (this.edges[at + QUESTION] as number) - FIRST_QUESTION;
      asked[question] = insertion;
      node = at;
      answer = reads.answer(question);
    }
    for (let at = from; at < to; at++) {
      const question = reads.questions[at] as number;
      if (asked[question] === insertion) continue;
      asked[question] = insertion;
      node = this.add(node, answer, question + FIRST_QUESTION);
      answer = reads.answers[at] as number;
    }
    const last = this.add(node, answer, LEAF);
    this.edges[last + TABLE] = leaf;
  }

  /** Adds an edge that the node does not have. @returns its position */
  private add(node: number, answer: number, question: number): number {
    const size = (this.edges[node + SIZE] as number) + ONE_EDGE;
    this.edges[node + SIZE] = size;
    if (size === ONE_EDGE) this.move(node, 0);
    // Small tables are kept emptier, because a collision costs a mispredicted branch.
    else if ((size < 32 * ONE_EDGE ? 4 : 2) * Math.floor(size / ONE_EDGE) > 1 << size)
      this.move(node, Math.max(3, (size % ONE_EDGE) + 1));
    const at = follow(this.edges, node, answer);
    this.edges[at] = answer;
    this.edges[at + QUESTION] = question;
    return at;
  }

  /** Gives a node a new table of `2 ** bits` edges. */
  private move(node: number, bits: number): void {
    const table = this.allot(1 << bits);
    const { edges } = this;
    const old = edges[node + TABLE] as number;
    const size = edges[node + SIZE] as number;
    edges[node + TABLE] = table;
    edges[node + SIZE] = size - (size % ONE_EDGE) + bits;
    for (let from = old; from < old + (EDGE << size); from += EDGE) {
      if (edges[from + QUESTION] === UNUSED) continue;
      const to = follow(edges, node, edges[from] as number);
      for (let i = 0; i < EDGE; i++) edges[to + i] = edges[from + i] as number;
    }
  }

  private allot(edges: number): number {
    const at = this.top;
    this.top += edges * EDGE;
    this.edges = withRoom(this.edges, this.top);
    return at;
  }
}

function leafAt(edges: Int32Array, at: number): number {
  return edges[at + QUESTION] === LEAF ? (edges[at + TABLE] as number) : MISS;
}

/** The edge of a node for an answer. If there is none, the result is an unused edge. */
function follow(edges: Int32Array, node: number, answer: number): number {
  const table = edges[node + TABLE] as number;
  // A shift takes only the lowest five bits of the size.
  const mask = (EDGE << (edges[node + SIZE] as number)) - EDGE;
  let offset = (Math.imul(answer, 0x9e3779b1) >>> 9) & mask;
  while (edges[table + offset] !== answer && edges[table + offset + QUESTION] !== UNUSED) {
    if (mask === 0) return 0;
    offset = (offset + EDGE) & mask;
  }
  return table + offset;
}
