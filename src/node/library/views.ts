import { types } from 'node:util';
import { asGiven } from '../../core/assert.ts';
import { type Bytes, bytesOf } from './parts.ts';

/** Views that overlap in one buffer see each other's writes, so their copies must overlap too. */

/** The place of a view, or of a whole buffer, in a block of bytes that it shares with others. */
export interface Overlap {
  readonly block: number;
  readonly size: number;
  readonly offset: number;
}

interface Pair {
  readonly id: number;
  readonly ours: Uint8Array;
  readonly theirs: Uint8Array;
}

/** A block begins at a multiple of this, so that each typed array in it stays aligned. */
const ALIGNMENT = 8;

const endOf = ({ ours }: Pair): number => ours.byteOffset + ours.length;

/** Node puts small buffers side by side in one pool, so only views that overlap form a block. */
function blocksOf(pairs: readonly Pair[]): readonly (readonly Pair[])[] {
  const blocks: Pair[][] = [];
  let end = 0;
  for (const pair of pairs.toSorted((a, b) => a.ours.byteOffset - b.ours.byteOffset)) {
    if (pair.ours.byteOffset >= end) blocks.push([]);
    blocks.at(-1)?.push(pair);
    end = Math.max(end, endOf(pair));
  }
  return blocks;
}

function overlapsAlike(a: Pair, b: Pair): boolean {
  const shiftOf = ({ ours, theirs }: Pair): number => theirs.byteOffset - ours.byteOffset;
  return a.theirs.buffer === b.theirs.buffer && shiftOf(a) === shiftOf(b);
}

/** Collects the views of a state with their copies. */
export class Views {
  private readonly byBuffer: Map<ArrayBufferLike, Pair[]> = new Map();

  add(id: number, a: Bytes, b: Bytes): void {
    const pair = { id, ours: bytesOf(a), theirs: bytesOf(b) };
    const others = this.byBuffer.get(pair.ours.buffer);
    if (others === undefined) this.byBuffer.set(pair.ours.buffer, [pair]);
    else others.push(pair);
  }

  /** Lists the views whose copies do not overlap as they do. */
  *lostOverlaps(): Generator<readonly [id: number, Overlap]> {
    for (const pairs of [...this.byBuffer.values()].flatMap(blocksOf)) {
      const first = asGiven<Pair>(pairs[0]);
      if (pairs.every((pair) => overlapsAlike(first, pair))) continue;
      const start = first.ours.byteOffset - (first.ours.byteOffset % ALIGNMENT);
      const size = pairs.reduce((end, pair) => Math.max(end, endOf(pair)), 0) - start;
      for (const { id, ours } of pairs)
        yield [id, { block: first.id, size, offset: ours.byteOffset - start }];
    }
  }
}

/** Copies a view's bytes into its block, and returns a view of the same class on them. */
export function movedInto(blocks: Map<number, ArrayBuffer>, x: Bytes, overlap: Overlap): object {
  const { block, size, offset } = overlap;
  const buffer = blocks.get(block) ?? new ArrayBuffer(size);
  blocks.set(block, buffer);
  new Uint8Array(buffer).set(bytesOf(x), offset);
  if (!ArrayBuffer.isView(x)) return buffer;
  if (Buffer.isBuffer(x)) return Buffer.from(buffer, offset, x.length);
  const length = types.isTypedArray(x) ? x.length : x.byteLength;
  return Reflect.construct(x.constructor, [buffer, offset, length]);
}
