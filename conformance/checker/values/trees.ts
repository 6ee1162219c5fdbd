/**
 * Stores long sequences as trees. A flat sequence is copied by each Append, which is too slow for a
 * real server's log of thousands of entries. With `lists` on, a sequence of more than
 * `flatSequence` elements consists of a tree of full blocks, their number, and a tail of 1 to
 * `width` elements. Append usually copies only the tail. Reading, replacing and taking a prefix
 * take logarithmic time, and similar logs share most blocks.
 *
 * Blocks and inner nodes are sequences themselves. Only the last node of each level may be partial,
 * and the tree has minimal height. Its shape therefore depends only on the number of blocks, and
 * equal sequences have equal ids.
 */
import { type Id, K_LONG, K_SEQ } from './kinds.ts';
import { HeapStore } from './store.ts';

/**
 * The words of a node: the tree, the number of its blocks (an integer of TLA+), and the elements
 * that follow.
 */
const TREE = 0;
const BLOCKS = 1;
const REST = 2;

export abstract class HeapTrees extends HeapStore {
  /** Whether long sequences are stored as trees. Set it before any is created. */
  lists = false;
  private readonly bits: number = this.thresholds.treeBits;
  /** The elements of a block, and the children of a node. */
  private readonly width: number = 1 << this.bits;

  /** The number of levels above the blocks. */
  private heightOf(blocks: number): number {
    let height = 1;
    while (blocks > 1 << (this.bits * height)) height += 1;
    return height;
  }

  private blocksOf(s: Id): number {
    return this.part(s, BLOCKS) >> 1;
  }

  /** The number of elements of a sequence in either form. */
  protected lengthOf(s: Id): number {
    return this.kindOf(s) === K_LONG
      ? this.blocksOf(s) * this.width + this.words(s) - REST
      : this.words(s);
  }

  /** Block `n` of a long sequence, or its ancestor `level` levels up. */
  private block(s: Id, n: number, level = 0): Id {
    let at = this.part(s, TREE);
    for (let k = this.heightOf(this.blocksOf(s)) - 1; k >= level; k--)
      at = this.part(at, (n >> (this.bits * k)) & (this.width - 1));
    return at;
  }

  /** Element `i`, from 0, of a sequence that has it. */
  protected itemOf(s: Id, i: number): Id {
    if (this.kindOf(s) !== K_LONG) return this.part(s, i);
    const n = i >> this.bits;
    const m = this.blocksOf(s);
    return n < m
      ? this.part(this.block(s, n), i & (this.width - 1))
      : this.part(s, REST + i - m * this.width);
  }

  /** Pushes the elements `from .. to - 1`. */
  protected pushItems(s: Id, from: number, to: number): void {
    if (this.kindOf(s) !== K_LONG) return this.pushParts(s, from, to);
    const blocks = this.blocksOf(s);
    let i = from;
    for (; i < to && i >> this.bits < blocks; i = ((i >> this.bits) + 1) << this.bits) {
      const first = i & (this.width - 1);
      this.pushParts(this.block(s, i >> this.bits), first, Math.min(first + to - i, this.width));
    }
    if (i < to) this.pushParts(s, REST + i - blocks * this.width, REST + to - blocks * this.width);
  }

  /** Builds a long sequence from a tree and the tail `st[base .. sp)`, which it pops. */
  private long(tree: Id, blocks: number, base: number): Id {
    const rest = this.sp - base;
    this.reserve(REST);
    this.st.copyWithin(base + REST, base, this.sp);
    this.st[base + TREE] = tree;
    this.st[base + BLOCKS] = (blocks << 1) | 1;
    this.sp = base + REST + rest;
    return this.intern(K_LONG, base);
  }

  /** The sequence of the values `st[base .. sp)`; pops them. */
  seqFrom(base: number): Id {
    const length = this.sp - base;
    if (!this.lists || length <= this.thresholds.flatSequence) return this.intern(K_SEQ, base);
    const blocks = (length - 1) >> this.bits;
    const rest = this.st.slice(base + blocks * this.width, this.sp);
    this.sp = base + blocks * this.width;
    for (let level = this.heightOf(blocks); level >= 0; level--) this.gather(base);
    const tree = this.st[base] as number;
    this.sp = base;
    for (const item of rest) this.push(item);
    return this.long(tree, blocks, base);
  }

  /** Puts a node in the place of each `width` values from `base` on. */
  private gather(base: number): void {
    const end = this.sp;
    let to = base;
    for (let from = base; from < end; from += this.width) {
      for (let i = from; i < Math.min(from + this.width, end); i++) this.push(this.st[i] as number);
      const node = this.intern(K_SEQ, end);
      this.st[to++] = node;
    }
    this.sp = to;
  }

  /** The sequence with one more element. */
  protected extended(s: Id, word: Id): Id {
    if (!this.lists || this.lengthOf(s) < this.thresholds.flatSequence)
      return this.internAppended(s, word);
    const isLong = this.kindOf(s) === K_LONG;
    if (isLong && this.words(s) < REST + this.width) return this.internAppended(s, word);
    const base = this.begin();
    if (!isLong) {
      this.pushItems(s, 0, this.thresholds.flatSequence);
      this.push(word);
      return this.seqFrom(base);
    }
    const blocks = this.blocksOf(s);
    this.pushItems(s, blocks * this.width, (blocks + 1) * this.width);
    const tree = this.grown(this.part(s, TREE), blocks, this.intern(K_SEQ, base));
    this.push(word);
    return this.long(tree, blocks + 1, base);
  }

  /** Appends a block to a tree of `blocks` blocks. */
  private grown(tree: Id, blocks: number, block: Id): Id {
    const height = this.heightOf(blocks);
    if (blocks < 1 << (this.bits * height)) return this.withBlock(tree, height, blocks, block);
    return this.made(K_SEQ, tree, this.tower(height, block));
  }

  /** Adds block number `n` below a node of this height. */
  private withBlock(node: Id, height: number, n: number, block: Id): Id {
    const at = (n >> (this.bits * (height - 1))) & (this.width - 1);
    if (at === this.words(node)) return this.internAppended(node, this.tower(height - 1, block));
    return this.internReplaced(node, at, this.withBlock(this.part(node, at), height - 1, n, block));
  }

  /** A node of this height that contains only one block. */
  private tower(height: number, block: Id): Id {
    return height === 0 ? block : this.made(K_SEQ, this.tower(height - 1, block));
  }

  /** The prefix of length `n`, which must not exceed the sequence's length. */
  private beginning(s: Id, n: number): Id {
    if (n === this.lengthOf(s)) return s;
    const base = this.begin();
    if (n <= this.thresholds.flatSequence || this.kindOf(s) !== K_LONG) {
      this.pushItems(s, 0, n);
      return this.intern(K_SEQ, base);
    }
    const blocks = (n - 1) >> this.bits;
    const height = this.heightOf(blocks);
    const tree = this.cut(this.block(s, 0, height), height, blocks);
    this.pushItems(s, blocks * this.width, n);
    return this.long(tree, blocks, base);
  }

  /** Keeps the first `blocks` blocks below a node of this height. */
  private cut(node: Id, height: number, blocks: number): Id {
    if (height === 0) return node;
    const bits = this.bits * (height - 1);
    const last = (blocks - 1) >> bits;
    const part = this.cut(this.part(node, last), height - 1, blocks - (last << bits));
    if (last === this.words(node) - 1 && part === this.part(node, last)) return node;
    const base = this.begin();
    for (let i = 0; i < last; i++) this.push(this.part(node, i));
    this.push(part);
    return this.intern(K_SEQ, base);
  }

  /**
   * A long sequence up to its last full block. Successive versions of a growing sequence share that
   * prefix.
   */
  beginningOf(s: Id): Id {
    return this.beginning(s, this.blocksOf(s) * this.width);
  }

  /** The elements `from .. to - 1` of a sequence. */
  protected between(s: Id, from: number, to: number): Id {
    if (from === 0) return this.beginning(s, to);
    const base = this.begin();
    this.pushItems(s, from, to);
    return this.seqFrom(base);
  }

  /** The concatenation of two sequences. */
  protected joined(s: Id, t: Id): Id {
    const n = this.lengthOf(t);
    if (this.kindOf(s) === K_LONG && n < this.lengthOf(s)) {
      let all = s;
      for (let i = 0; i < n; i++) all = this.extended(all, this.itemOf(t, i));
      return all;
    }
    const base = this.begin();
    this.pushItems(s, 0, this.lengthOf(s));
    this.pushItems(t, 0, n);
    return this.seqFrom(base);
  }

  /** A long sequence with the element at index `i`, from 0, replaced. */
  protected replacedIn(s: Id, i: number, word: Id): Id {
    const blocks = this.blocksOf(s);
    if (i >= blocks * this.width)
      return this.internReplaced(s, REST + i - blocks * this.width, word);
    return this.internReplaced(
      s,
      TREE,
      this.replacedBelow(this.part(s, TREE), this.heightOf(blocks), i, word),
    );
  }

  private replacedBelow(node: Id, height: number, i: number, word: Id): Id {
    const at = (i >> (this.bits * height)) & (this.width - 1);
    return this.internReplaced(
      node,
      at,
      height === 0 ? word : this.replacedBelow(this.part(node, at), height - 1, i, word),
    );
  }

  /**
   * The position, from 0, of the first element in which two different long sequences of the same
   * length differ.
   */
  protected firstDifference(a: Id, b: Id): number {
    const blocks = this.blocksOf(a);
    let x = this.part(a, TREE);
    let y = this.part(b, TREE);
    if (x === y) return blocks * this.width + this.firstOther(a, b) - REST;
    let at = 0;
    for (let level = this.heightOf(blocks); level >= 0; level--) {
      const i = this.firstOther(x, y);
      at = at * this.width + i;
      [x, y] = [this.part(x, i), this.part(y, i)];
    }
    return at;
  }

  /** The first word in which two values differ. */
  private firstOther(a: Id, b: Id): number {
    let i = 0;
    while (this.part(a, i) === this.part(b, i)) i += 1;
    return i;
  }
}
