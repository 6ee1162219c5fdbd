import { asGiven } from '../../core/assert.ts';
import { MAX_DEPTH } from '../server/values/json.ts';
import type { Steps } from '../server/world/steps.ts';
import { hashOfNumber, hashOfText, LARGE, mix, STEP } from './checksum.ts';
import type { Codec } from './machine.ts';
import { type Form, formOf, isObject } from './parts.ts';

/**
 * Hashes the parts of a value that has a codec. The output of `encode` cannot serve for that,
 * because it does not show which of its lists are sets. Members store and exchange these hashes, so
 * the function must not change.
 */

export interface ValueChecksum {
  /** `undefined` if the value has a cycle, is too deep, or has parts that cannot be read. */
  readonly digest: number | undefined;
  /** Whether the value has functions or instances of a user's class, which all hash alike. */
  readonly hasCode: boolean;
  readonly cost: number;
}

const SEEDS = { object: 11, list: 12, set: 13, map: 14, key: 15, other: 16 } as const;

/** An object that is being hashed. Its items come first, and then its properties. */
interface Frame {
  readonly original: object;
  readonly source: object;
  readonly kind: Form['kind'];
  readonly items: readonly unknown[];
  readonly keys: readonly (string | symbol)[];
  readonly costBefore: number;
  next: number;
  hash: number;
}

class Hasher {
  cost = 0;
  hasCode = false;
  isUnreadable = false;
  result: number | undefined;
  private readonly contents: Codec<unknown>['contents'];
  private readonly frames: Frame[] = [];
  /** The hashes of large parts, which may occur many times. `null` while one is being hashed. */
  private readonly known: Map<object, number | null> = new Map();

  constructor(value: unknown, contents: Codec<unknown>['contents']) {
    this.contents = contents;
    this.visit(value);
  }

  get isDone(): boolean {
    return this.isUnreadable || this.frames.length === 0;
  }

  step(): void {
    const end = this.cost + STEP;
    while (!this.isDone && this.cost < end) this.advance(asGiven(this.frames.at(-1)));
  }

  private advance(frame: Frame): void {
    const { source, kind, items, keys, next } = frame;
    if (next < items.length) {
      const item = items[next];
      return kind === 'map' ? this.enterEntry(asGiven(item)) : this.visit(item);
    }
    const key = keys[next - items.length];
    if (key === undefined) return this.leave(frame);
    const part: unknown = Reflect.get(source, key);
    if (part === undefined) frame.next += 1;
    else this.visit(part);
  }

  private visit(original: unknown): void {
    this.cost += 1;
    if (!isObject(original)) return this.add(this.scalar(original));
    const hash = this.known.get(original);
    if (typeof hash === 'number') return this.add(hash);
    const source = this.contents?.(original) ?? original;
    this.hasCode ||= source !== original;
    if (!isObject(source)) return this.add(this.scalar(source));
    const { kind, items, keys, isCustom, hidden } = formOf(source);
    this.hasCode ||= isCustom === true;
    this.isUnreadable = hash === null || hidden !== undefined || this.frames.length > MAX_DEPTH;
    if (!this.isUnreadable) this.enter(original, source, kind, items(source), keys(source));
  }

  private enterEntry(pair: readonly unknown[]): void {
    this.enter(pair, pair, 'list', pair, []);
  }

  private enter(
    original: object,
    source: object,
    kind: Frame['kind'],
    items: Frame['items'],
    keys: Frame['keys'],
  ): void {
    if (items.length + keys.length >= LARGE) this.known.set(original, null);
    const costBefore = this.cost;
    this.frames.push({ original, source, kind, items, keys, costBefore, next: 0, hash: 0 });
  }

  private leave({ original, kind, items, keys, hash, costBefore }: Frame): void {
    const whole = mix(SEEDS[kind], hash);
    if (this.cost - costBefore >= LARGE || items.length + keys.length >= LARGE)
      this.known.set(original, whole);
    this.frames.pop();
    this.add(whole);
  }

  private add(hash: number): void {
    const frame = this.frames.at(-1);
    if (frame === undefined) {
      this.result = hash >>> 0;
      return;
    }
    const { kind, items, keys, next } = frame;
    const index = kind === 'list' ? next : 0;
    const place =
      next < items.length ? index : mix(SEEDS.key, this.scalar(keys[next - items.length]));
    frame.hash = (frame.hash + mix(place, hash)) | 0;
    frame.next += 1;
  }

  private scalar(x: unknown): number {
    if (typeof x === 'string') {
      this.cost += x.length >> 5;
      return hashOfText(x);
    }
    // NaN has many bit patterns.
    if (typeof x === 'number' && !Number.isNaN(x)) return hashOfNumber(x);
    this.hasCode ||= typeof x === 'function';
    return mix(SEEDS.other, hashOfText(typeof x === 'function' ? '' : String(x)));
  }
}

/** The value must not change until the last step. */
export function* valueChecksumOf(
  value: unknown,
  contents: Codec<unknown>['contents'],
): Steps<ValueChecksum> {
  const hasher = new Hasher(value, contents);
  for (hasher.step(); !hasher.isDone; hasher.step()) yield;
  return { digest: hasher.result, hasCode: hasher.hasCode, cost: hasher.cost };
}
