import { types } from 'node:util';
import { asGiven } from '../../core/assert.ts';
import { isSortedMap, SortedMap } from '../server/values/sorted-map.ts';
import { emptyCopy } from './deep-copy.ts';
import type { Codec } from './machine.ts';
import { isRecordOrList } from './object-fixes.ts';
import { formOf, isObject } from './parts.ts';
import { viewOf } from './repairs.ts';

/**
 * Changes the objects of a decoded copy. It changes them in place wherever it can, because private
 * fields and closures may refer to them. A change that is impossible has no effect.
 */

/** A subclass may iterate over other things than it stores. */
function storedItems(x: object): readonly unknown[] {
  if (types.isMap(x)) return [...Map.prototype.entries.call(x)];
  return types.isSet(x) ? [...Set.prototype.values.call(x)] : [];
}

/** Also works for the frozen collections of immer, which only hide their methods. */
function refill(x: object, items: readonly unknown[]): void {
  if (types.isMap(x)) {
    Map.prototype.clear.call(x);
    for (const [key, value] of asGiven<unknown[][]>(items)) Map.prototype.set.call(x, key, value);
  } else if (types.isSet(x)) {
    Set.prototype.clear.call(x);
    for (const item of items) Set.prototype.add.call(x, item);
  }
}

function thawed(x: object): object {
  const copy = Object.setPrototypeOf(emptyCopy(x) ?? {}, Object.getPrototypeOf(x));
  refill(copy, storedItems(x));
  for (const key of Reflect.ownKeys(x)) {
    const { enumerable = true, value } = Object.getOwnPropertyDescriptor(x, key) ?? {};
    Reflect.defineProperty(copy, key, { enumerable, value, writable: true, configurable: true });
  }
  return copy;
}

function lockLike(copy: object, x: object): object {
  if (Object.isFrozen(x)) return Object.freeze(copy);
  return Object.isSealed(x) ? Object.seal(copy) : Object.preventExtensions(copy);
}

/** A collection of Immutable.js. */
interface Persistent {
  clear(): Persistent;
  merge(items: readonly unknown[]): Persistent;
}

function itemsOf(x: object): readonly unknown[] {
  const { isPersistent, items } = formOf(x);
  return isPersistent === true ? items(x) : storedItems(x);
}

function keysOf(x: object): readonly PropertyKey[] {
  const keys = formOf(x).keys(x);
  return Array.isArray(x) ? [...x.keys(), ...keys] : keys;
}

const valueAt = (x: object, key: PropertyKey): unknown =>
  Object.getOwnPropertyDescriptor(x, key)?.value;

/** An object whose parts are being visited. */
interface Frame {
  readonly x: object;
  readonly parts: readonly object[];
  readonly standIn: object | undefined;
  next: number;
}

export class Editor {
  private readonly contents: Codec<unknown>['contents'];
  private readonly replacements: Map<unknown, object> = new Map();

  constructor(contents: Editor['contents']) {
    this.contents = contents;
  }

  /** Replaces every reference to an object, once `finish` is called. */
  replace(x: object, by: object): void {
    if (this.current(by) !== x) this.replacements.set(x, by);
  }

  /** Changes an object's properties. A frozen object is replaced by a changed one. */
  edit(x: object, change: (target: object) => void): void {
    const target = this.current(x);
    if (Object.isExtensible(target) || !isRecordOrList(target)) return change(target);
    const copy = thawed(target);
    change(copy);
    this.replace(target, lockLike(copy, target));
  }

  thaw(x: object): void {
    const target = this.current(x);
    // The view of a collection lacks the methods with which immer has frozen it.
    this.replace(target, thawed(isRecordOrList(target) ? target : viewOf(target)));
  }

  /** @param positions the present position of each item of a map or a set, in their new order */
  reorder(x: object, positions: readonly number[]): void {
    const items = itemsOf(x);
    const order = new Set([...positions.filter((n) => n < items.length), ...items.keys()]);
    this.setItems(
      x,
      Array.from(order, (n) => items[n]),
    );
  }

  /** Makes the replacements, from the leaves upwards, and returns the state. */
  finish(state: object): object {
    if (this.replacements.size === 0) return state;
    const seen = new Set([this.current(state)]);
    const frames = [this.frameOf(this.current(state), false)];
    for (let frame = frames.at(-1); frame !== undefined; frame = frames.at(-1)) {
      const part = this.current(frame.parts[frame.next++]);
      if (part === undefined) {
        frames.pop();
        if (frame.parts.some((one) => this.replacements.has(one))) this.replaceIn(frame.x);
      } else if (!seen.has(part)) {
        seen.add(part);
        frames.push(this.frameOf(part, part === frame.standIn));
      }
    }
    return this.current(state);
  }

  private current<T>(x: T): T {
    let latest: unknown = x;
    while (this.replacements.has(latest)) latest = this.replacements.get(latest);
    return asGiven(latest);
  }

  /** Lists the real parts, including those of caches, and the contents of private fields. */
  private frameOf(x: object, isStandIn: boolean): Frame {
    const { kind, hidden } = formOf(x);
    const standIn = (isStandIn ? undefined : this.contents?.(x)) ?? (hidden && viewOf(x));
    const items = kind === 'map' ? itemsOf(x).flat() : itemsOf(x);
    const parts = [...items, ...keysOf(x).map((key) => valueAt(x, key)), standIn].filter(isObject);
    return { x, parts, standIn: isObject(standIn) ? standIn : undefined, next: 0 };
  }

  private setItems(x: object, items: readonly unknown[]): void {
    if (isSortedMap(x)) this.replace(x, new SortedMap(asGiven<[string, unknown][]>(items)));
    else if (formOf(x).isPersistent === true)
      this.replace(x, asGiven<Persistent>(x).clear().merge(items));
    else if (items.length > 0) refill(x, items);
  }

  private replaceIn(x: object): void {
    const { kind } = formOf(x);
    const current = (part: unknown): unknown => this.current(part);
    const items = itemsOf(x).map((item) =>
      kind === 'map' ? asGiven<unknown[]>(item).map(current) : current(item),
    );
    this.setItems(x, items);
    const keys = keysOf(x).filter((key) => this.replacements.has(valueAt(x, key)));
    if (keys.length > 0)
      this.edit(x, (target) => {
        for (const key of keys)
          Reflect.defineProperty(target, key, { value: current(valueAt(x, key)) });
      });
  }
}
