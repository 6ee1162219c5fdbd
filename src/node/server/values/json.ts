import { isDeepStrictEqual } from 'node:util';
import { asGiven, asRecord } from '../../../core/assert.ts';
import { messageOf } from '../world/errors.ts';
import { isSortedMap, mapOf, rootOf, type SortedMap } from './sorted-map.ts';
import { childOf, type Tree, treeOf } from './sorted-tree.ts';

/**
 * Checks that a value survives a round trip through JSON, and locates the first part that does not.
 */

/**
 * The maximum nesting depth. A fixed limit is needed because `JSON.stringify` overflows the stack
 * at different depths on different machines.
 */
export const MAX_DEPTH = 500;

/** A part of a value that JSON cannot hold. */
export interface Fault {
  /** Such as `command.items[2].due`. */
  readonly path: string;
  readonly message: string;
}

/**
 * Thrown during a walk. Each level adds its key while the stack unwinds, so valid values need no
 * paths.
 */
class NotJson {
  readonly keys: (string | number)[] = [];
  readonly problem: string;

  constructor(problem: string) {
    this.problem = problem;
  }

  fault(root: string): Fault {
    const path = this.problem === TOO_DEEP ? root : this.keys.reduceRight<string>(step, root);
    return { path, message: `${path} ${this.problem}` };
  }
}

const TOO_DEEP = `contains itself, or is nested more than ${MAX_DEPTH} levels deep`;

/** Extends a path such as `state.items` by a key. */
export function step(path: string, key: string | number): string {
  return typeof key === 'string' && /^[A-Za-z_$][\w$]*$/.test(key)
    ? `${path}.${key}`
    : `${path}[${JSON.stringify(key)}]`;
}

/** Whether the object is no instance of a class. */
export function isPlain(x: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(x);
  // Test runners may load code in another context, which has its own Object.prototype.
  return (
    prototype === null ||
    prototype === Object.prototype ||
    (Object.getPrototypeOf(prototype) === null && x.constructor?.name === 'Object')
  );
}

function notJson(x: unknown): NotJson {
  const kind =
    typeof x === 'object' ? `an instance of ${x?.constructor?.name || 'a class'}` : `a ${typeof x}`;
  return new NotJson(
    `is ${x === undefined || typeof x === 'number' ? x : kind}, which JSON cannot hold`,
  );
}

/**
 * A getter or a revoked proxy may throw during a walk. A stack overflow is rethrown, because it
 * does not depend on the value alone.
 */
function caught(error: unknown, ...keys: readonly (string | number)[]): NotJson {
  if (error instanceof RangeError && error.message.includes('call stack')) throw error;
  const found =
    error instanceof NotJson
      ? error
      : new NotJson(`cannot be read: ${messageOf(error)}${draftAdvice(error)}`);
  found.keys.push(...keys);
  return found;
}

function draftAdvice(error: unknown): string {
  return messageOf(error).includes('revoked')
    ? '. If it is a draft of immer, take it from the finished state instead'
    : '';
}

/**
 * Its constructor returns the given object, so a subclass adds its private fields to that object.
 */
class Adopter {
  constructor(x: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is the only way to give a plain object a private field
    return x;
  }
}

const DEPTHS = MAX_DEPTH + 1;

/**
 * Marks a frozen copy with its depth. A new state shares most objects with the previous one, and
 * marked objects are not copied again. The mark is a private field, which users cannot see, because
 * a WeakMap with millions of keys stalls the process.
 */
export class Mark extends Adopter {
  /** The depth and the number share a field, so that the number needs no memory. */
  #bits: number;

  constructor(x: object, depth: number) {
    super(x);
    this.#bits = depth;
  }

  static depthOf(x: object): number | undefined {
    return #bits in x ? x.#bits % DEPTHS : undefined;
  }

  /** The number that `setNumber` has stored, or 0. */
  static numberOf(x: object): number | undefined {
    return #bits in x ? Math.floor(x.#bits / DEPTHS) : undefined;
  }

  /** Returns false if the object has no mark. Freezing does not protect a private field. */
  static setNumber(x: object, number: number): boolean {
    if (!(#bits in x)) return false;
    x.#bits = number * DEPTHS + (x.#bits % DEPTHS);
    return true;
  }
}

/**
 * The frozen copies with more than `WIDE` keys. They have no `Mark`, which would make `{ ...x }`
 * slower. Their keys are kept, because `Object.keys` sorts them on every call, which would pause a
 * snapshot.
 */
const wide: WeakMap<object, { readonly depth: number; readonly keys: readonly string[] }> =
  new WeakMap();
const WIDE = 48;

/**
 * Freezes a new list or object whose items are frozen, so that `frozenCopy` reuses it.
 * @param keys all keys of an object, in order
 */
export function freezeJson(x: object, depth: number, keys: readonly string[] | undefined): void {
  if (keys !== undefined && keys.length > WIDE) wide.set(Object.freeze(x), { depth, keys });
  else Object.freeze(new Mark(x, depth));
}

/** Like `Object.keys`, but in constant time for a wide frozen copy. */
export function keysOf(x: object): readonly string[] {
  return wide.get(x)?.keys ?? Object.keys(x);
}

/** Adds a property as `JSON.parse` does. */
export function setField(target: Record<string, unknown>, key: string, value: unknown): void {
  // An assignment to this key would set the prototype.
  if (key === '__proto__')
    Object.defineProperty(target, key, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    });
  else target[key] = value;
}

/**
 * `check` walks a value without copying its contents. Only `clone` and `freeze` accept a
 * `SortedMap`, because only states may contain one.
 */
type Mode = 'check' | 'copy' | 'clone' | 'freeze';

/** Copies a value as JSON would: without properties that are `undefined`, and with 0 for -0. */
class Copier {
  private readonly copies: boolean;
  private readonly freezes: boolean;
  private readonly acceptsMaps: boolean;
  /** The depth of the value that was copied last. */
  private depth = 0;

  constructor(mode: Mode) {
    [this.copies, this.freezes] = [mode !== 'check', mode === 'freeze'];
    this.acceptsMaps = mode === 'clone' || mode === 'freeze';
  }

  copy(x: unknown, level: number): unknown {
    this.depth = 0;
    if (typeof x === 'string' || typeof x === 'boolean' || x === null) return x;
    if (typeof x === 'number' && Number.isFinite(x)) return x + 0;
    if (typeof x !== 'object') throw notJson(x);
    const known = this.freezes ? (Mark.depthOf(x) ?? wide.get(x)?.depth) : undefined;
    if (level + (known ?? 1) > MAX_DEPTH) throw new NotJson(TOO_DEEP);
    if (known !== undefined) {
      this.depth = known;
      return x;
    }
    if (Array.isArray(x)) return this.copyList(x, level);
    return isPlain(x) ? this.copyObject(asRecord(x), level) : this.copyMap(x, level);
  }

  private copyMap(x: object, level: number): SortedMap<unknown> {
    if (!this.acceptsMaps || !isSortedMap(x)) throw notJson(x);
    const root = this.copyTree(rootOf(x), level + 1);
    this.depth += 1;
    return root === rootOf(x) ? x : mapOf(root, x.size);
  }

  /** @param level the level of the tree's values */
  private copyTree(tree: Tree, level: number): Tree {
    if (this.freezes && tree.depth !== undefined) {
      if (level + tree.depth > MAX_DEPTH) throw new NotJson(TOO_DEEP);
      this.depth = tree.depth;
      return tree;
    }
    const { isLeaf, keys } = tree;
    const items = tree.items.slice();
    let n = 0;
    let deepest = 0;
    try {
      for (; n < items.length; n++) {
        items[n] = isLeaf ? this.copy(items[n], level) : this.copyTree(childOf(tree, n), level);
        if (this.depth > deepest) deepest = this.depth;
      }
    } catch (error) {
      throw isLeaf ? caught(error, keys[n] ?? '') : error;
    }
    this.depth = deepest;
    return treeOf(isLeaf, keys, items, this.freezes ? deepest : undefined);
  }

  private copyList(x: readonly unknown[], level: number): object {
    const copy: unknown[] = [];
    let n = 0;
    let deepest = 0;
    try {
      for (; n < x.length; n++) {
        const value = this.copy(x[n], level + 1);
        if (this.copies) copy.push(value);
        if (this.depth > deepest) deepest = this.depth;
      }
    } catch (error) {
      throw caught(error, n);
    }
    this.depth = deepest + 1;
    if (this.freezes) freezeJson(copy, this.depth, undefined);
    return copy;
  }

  private copyObject(x: Readonly<Record<string, unknown>>, level: number): object {
    const copy: Record<string, unknown> = {};
    const keys = Object.keys(x);
    let deepest = 0;
    let hasAllKeys = true;
    for (const key of keys) {
      try {
        const part = x[key];
        hasAllKeys &&= part !== undefined;
        if (part === undefined) continue;
        const value = this.copy(part, level + 1);
        if (this.copies) setField(copy, key, value);
      } catch (error) {
        throw caught(error, key);
      }
      if (this.depth > deepest) deepest = this.depth;
    }
    this.depth = deepest + 1;
    if (this.freezes)
      freezeJson(
        copy,
        this.depth,
        hasAllKeys ? keys : keys.filter((key) => Object.hasOwn(copy, key)),
      );
    return copy;
  }
}

/** A copy, or the fault that prevented it. */
export type Copied =
  | { readonly copy: unknown; readonly fault?: undefined }
  | { readonly fault: Fault };

function copied(x: unknown, root: string, mode: Mode): Copied {
  try {
    return { copy: new Copier(mode).copy(x, 0) };
  } catch (error) {
    return { fault: caught(error).fault(root) };
  }
}

/**
 * Copies a value as a round trip through JSON would.
 * @param root the value's name in error paths
 */
export function jsonCopy(x: unknown, root: string): Copied {
  return copied(x, root, 'copy');
}

/**
 * Like `jsonCopy`, but deeply frozen. Objects from earlier frozen copies are reused, so only new
 * objects cost time.
 */
export function frozenCopy(x: unknown, root: string): Copied {
  return copied(x, root, 'freeze');
}

/** Copies data that is known to be JSON, a frozen copy or `undefined`. */
export function cloneJson(data: unknown): unknown {
  return typeof data === 'object' ? new Copier('clone').copy(data, 0) : data;
}

/** Returns the first part of a value that JSON cannot hold, without copying the value. */
export function jsonFault(x: unknown, root: string): Fault | undefined {
  return copied(x, root, 'check').fault;
}

/** The parts of a container by their keys; `undefined` for any other value. */
function childrenByKey(x: object): ReadonlyMap<unknown, unknown> | undefined {
  if (ArrayBuffer.isView(x)) return undefined;
  const { get, entries } = asRecord(x);
  if (typeof get === 'function' && typeof entries === 'function') return new Map(entries.call(x));
  if (Symbol.iterator in x) return new Map(Array.from(asGiven<Iterable<unknown>>(x)).entries());
  const fields = Object.entries(x);
  return fields.length > 0 || isPlain(x) ? new Map(fields) : undefined;
}

/**
 * Returns the path of the first part of `before` that is missing or different in `after`. Extra
 * properties in `after`, such as defaults, are allowed.
 */
export function firstDifference(
  before: unknown,
  after: unknown,
  path: string,
  level = 0,
): string | undefined {
  if (before === after || isDeepStrictEqual(before, after)) return undefined;
  if (
    typeof before !== 'object' ||
    typeof after !== 'object' ||
    before === null ||
    after === null ||
    level > MAX_DEPTH
  )
    return path;
  // Persistent collections may have equal contents, and differ inside.
  const { equals } = asRecord(before);
  if (typeof equals === 'function' && equals.call(before, after) === true) return undefined;
  const ours = childrenByKey(before);
  const theirs = childrenByKey(after);
  const isSameKind = isPlain(before)
    ? isPlain(after)
    : before.constructor?.name === after.constructor?.name;
  if (
    !isSameKind ||
    ours === undefined ||
    theirs === undefined ||
    (Symbol.iterator in before && ours.size !== theirs.size)
  )
    return path;
  for (const [key, part] of ours) {
    const inner = step(path, typeof key === 'number' ? key : String(key));
    const found = firstDifference(part, theirs.get(key), inner, level + 1);
    if (found !== undefined && (part !== undefined || Array.isArray(before))) return found;
  }
  return undefined;
}

/** Like `firstDifference`, in both directions. */
export function anyDifference(a: unknown, b: unknown, path: string): string | undefined {
  return firstDifference(a, b, path) ?? firstDifference(b, a, path);
}
