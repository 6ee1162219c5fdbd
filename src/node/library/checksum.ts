import { crc32 } from 'node:zlib';
import { asRecord } from '../../core/assert.ts';
import type { Digest } from '../server/checksums/digester.ts';
import { isPlain, keysOf, MAX_DEPTH } from '../server/values/json.ts';
import { isSortedMap, rootOf } from '../server/values/sorted-map.ts';
import { childOf, type Tree } from '../server/values/sorted-tree.ts';
import type { Steps } from '../server/world/steps.ts';

/**
 * Hashes JSON data to 32 bits, regardless of the order of keys. Members store and exchange these
 * hashes, so the function must not change.
 */

/**
 * `frozen` data cannot change, so the hashes of its large parts are reused. In `encoded` data the
 * order of lists is ignored too, because a codec may list equal maps or sets in different orders.
 * `valueChecksumOf` covers the order that matters.
 */
export type Source = 'plain' | 'frozen' | 'encoded';

/** The cost of one step, and the least cost of a part whose hash is kept. */
export const STEP = 2000;
export const LARGE = 128;
/** Longer strings are hashed by native code. */
const SHORT_TEXT = 128;

const SEEDS = { list: 1, object: 2, string: 3, number: 4, boolean: 5, null: 6, map: 7 } as const;

const NOT_JSON = 'the data is not JSON';

const known: WeakMap<object, number> = new WeakMap();
const bits = new DataView(new ArrayBuffer(8));

/** Combines two hashes. */
export function mix(a: number, b: number): number {
  const x = Math.imul((Math.imul(a, 0x9e3779b1) + 0x7f4a7c15) ^ b, 0x85ebca6b);
  const y = Math.imul(x ^ (x >>> 15), 0xc2b2ae35);
  return y ^ (y >>> 16);
}

export function hashOfNumber(x: number): number {
  bits.setFloat64(0, x + 0);
  return mix(mix(SEEDS.number, bits.getInt32(0)), bits.getInt32(4));
}

export function hashOfText(x: string): number {
  if (x.length > SHORT_TEXT) return mix(SEEDS.string, crc32(x));
  let hash = mix(SEEDS.string, x.length);
  for (let n = 0; n < x.length; n++) hash = Math.imul(hash ^ x.charCodeAt(n), 0x01000193);
  return mix(SEEDS.string, hash);
}

/** A list or object that is being hashed. */
interface Frame {
  readonly source: Readonly<Record<string | number, unknown>>;
  /** `undefined` for a list. */
  readonly keys: readonly string[] | undefined;
  readonly length: number;
  readonly costBefore: number;
  next: number;
  hash: number;
}

/**
 * A node of a `SortedMap` that is being hashed. Its hash is the sum over its entries, so the shape
 * of the tree does not matter.
 */
interface TreeFrame {
  readonly tree: Tree;
  readonly isRoot: boolean;
  next: number;
  hash: number;
}

class Hasher {
  cost = 0;
  result: number | undefined;
  private readonly source: Source;
  private readonly frames: (Frame | TreeFrame)[] = [];
  /** The number of frames below the roots of maps. They do not count as nesting. */
  private inner = 0;

  constructor(data: unknown, source: Source) {
    this.source = source;
    this.visit(data);
  }

  step(): void {
    const end = this.cost + STEP;
    for (
      let frame = this.frames.at(-1);
      frame !== undefined && this.cost < end;
      frame = this.frames.at(-1)
    ) {
      if ('tree' in frame) this.advanceInTree(frame);
      else this.advance(frame);
    }
  }

  private advance(frame: Frame): void {
    const { source, keys, next, length } = frame;
    if (next === length) return this.leave(frame);
    const part = source[keys?.[next] ?? next];
    // JSON leaves out a property that is `undefined`.
    if (part === undefined) frame.next += 1;
    else this.visit(part);
  }

  private advanceInTree({ tree, isRoot, next, hash }: TreeFrame): void {
    if (next < tree.items.length)
      return tree.isLeaf ? this.visit(tree.items[next]) : this.enter(childOf(tree, next), false);
    if (this.source === 'frozen') tree.hash = hash;
    this.frames.pop();
    this.inner -= Number(!isRoot);
    this.add(isRoot ? mix(SEEDS.map, hash) : hash);
  }

  private enter(tree: Tree, isRoot: boolean): void {
    const hash = this.source === 'frozen' ? tree.hash : undefined;
    this.cost += 1;
    this.inner += Number(!isRoot);
    this.frames.push({
      tree,
      isRoot,
      next: hash === undefined ? 0 : tree.items.length,
      hash: hash ?? 0,
    });
  }

  private visit(x: unknown): void {
    this.cost += 1;
    if (typeof x !== 'object' || x === null) return this.add(this.scalar(x));
    const hash = this.source === 'frozen' ? known.get(x) : undefined;
    if (hash !== undefined) return this.add(hash);
    if (this.frames.length - this.inner > MAX_DEPTH) throw new TypeError(NOT_JSON);
    if (isSortedMap(x)) return this.enter(rootOf(x), true);
    if (!(Array.isArray(x) || isPlain(x))) throw new TypeError(NOT_JSON);
    const source = asRecord(x);
    const keys = Array.isArray(x) ? undefined : keysOf(x);
    this.frames.push({
      source,
      keys,
      length: keys?.length ?? Number(source.length),
      costBefore: this.cost,
      next: 0,
      hash: 0,
    });
  }

  private leave({ source, keys, hash, costBefore }: Frame): void {
    const whole = mix(keys === undefined ? SEEDS.list : SEEDS.object, hash);
    if (this.source === 'frozen' && this.cost - costBefore >= LARGE) known.set(source, whole);
    this.frames.pop();
    this.add(whole);
  }

  private add(hash: number): void {
    const frame = this.frames.at(-1);
    if (frame === undefined) this.result = hash;
    else {
      frame.hash = (frame.hash + this.placed(frame, hash)) | 0;
      frame.next += 1;
    }
  }

  /** Combines the hash of a frame's next item with its key or index. */
  private placed(frame: Frame | TreeFrame, hash: number): number {
    if ('tree' in frame && !frame.tree.isLeaf) return hash;
    const key = ('tree' in frame ? frame.tree : frame).keys?.[frame.next];
    const index = this.source === 'encoded' ? 0 : frame.next;
    return mix(key === undefined ? index : this.text(key), hash);
  }

  private scalar(x: unknown): number {
    if (typeof x === 'string') return this.text(x);
    if (typeof x === 'boolean') return mix(SEEDS.boolean, Number(x));
    if (x === null) return mix(SEEDS.null, 0);
    if (typeof x !== 'number' || !Number.isFinite(x)) throw new TypeError(NOT_JSON);
    return hashOfNumber(x);
  }

  private text(x: string): number {
    this.cost += x.length >> 5;
    return hashOfText(x);
  }
}

/** The data must not change until the last step. @throws TypeError if it is not JSON */
export function* checksumOf(data: unknown, source: Source): Steps<Digest> {
  const hasher = new Hasher(data, source);
  for (hasher.step(); hasher.result === undefined; hasher.step()) yield;
  return { digest: hasher.result >>> 0, cost: hasher.cost };
}
