import { isDeepStrictEqual } from 'node:util';
import { asRecord } from '../../core/assert.ts';

/** Finds what JSON would lose of a value, and where. */

/** Data may be nested so deep. `JSON.stringify` overflows the stack at a depth that differs between machines. */
export const MAX_DEPTH = 500;

/** A part of a value that JSON cannot hold. */
export interface Fault {
  /** Such as `command.items[2].due`. */
  readonly path: string;
  readonly message: string;
}

/** Thrown inside a walk, which adds the keys on its way out: no path is built for values that are fine. */
class Unfit {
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

function step(path: string, key: string | number): string {
  return typeof key === 'string' && /^[A-Za-z_$][\w$]*$/.test(key) ? `${path}.${key}` : `${path}[${JSON.stringify(key)}]`;
}

function isPlain(x: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(x);
  // Test runners may load code in another context, which has its own Object.prototype.
  return (
    prototype === null || prototype === Object.prototype || (Object.getPrototypeOf(prototype) === null && x.constructor?.name === 'Object')
  );
}

function unfit(x: unknown): Unfit {
  const kind = typeof x === 'object' ? `an instance of ${Object(x).constructor?.name || 'a class'}` : `a ${typeof x}`;
  return new Unfit(`is ${x === undefined || typeof x === 'number' ? x : kind}, which JSON cannot hold`);
}

/** The depths of the frozen copies. A new state shares most of the last one, which need not be copied again. */
const depths: WeakMap<object, number> = new WeakMap();

/** Copies a value as JSON would: without properties that are `undefined`, and with 0 for -0. */
class Copier {
  private readonly freezes: boolean;
  /** The depth of the value that was copied last. */
  private depth = 0;

  constructor(freezes: boolean) {
    this.freezes = freezes;
  }

  copy(x: unknown, level: number): unknown {
    this.depth = 0;
    if (typeof x === 'string' || typeof x === 'boolean' || x === null) return x;
    if (typeof x === 'number' && Number.isFinite(x)) return x + 0;
    if (typeof x !== 'object') throw unfit(x);
    const known = this.freezes ? depths.get(x) : undefined;
    if (level + (known ?? 1) > MAX_DEPTH) throw new Unfit(TOO_DEEP);
    if (known !== undefined) {
      this.depth = known;
      return x;
    }
    if (!Array.isArray(x) && !isPlain(x)) throw unfit(x);
    const copy = Array.isArray(x) ? this.copyList(x, level) : this.copyObject(asRecord(x), level);
    if (this.freezes) depths.set(Object.freeze(copy), this.depth);
    return copy;
  }

  private copyList(x: readonly unknown[], level: number): object {
    const copy: unknown[] = [];
    let deepest = 0;
    try {
      for (let n = 0; n < x.length; n++) {
        copy.push(this.copy(x[n], level + 1));
        if (this.depth > deepest) deepest = this.depth;
      }
    } catch (error) {
      if (error instanceof Unfit) error.keys.push(copy.length);
      throw error;
    }
    this.depth = deepest + 1;
    return copy;
  }

  private copyObject(x: Readonly<Record<string, unknown>>, level: number): object {
    const copy: Record<string, unknown> = {};
    let deepest = 0;
    for (const key of Object.keys(x)) {
      const part = x[key];
      if (part === undefined) continue;
      try {
        const value = this.copy(part, level + 1);
        // An assignment to this key would set the prototype.
        if (key === '__proto__') Object.defineProperty(copy, key, { value, enumerable: true, writable: true, configurable: true });
        else copy[key] = value;
      } catch (error) {
        if (error instanceof Unfit) error.keys.push(key);
        throw error;
      }
      if (this.depth > deepest) deepest = this.depth;
    }
    this.depth = deepest + 1;
    return copy;
  }
}

/** A copy, or why there is none. */
export type Copied = { readonly copy: unknown; readonly fault?: undefined } | { readonly fault: Fault };

function copied(x: unknown, root: string, freezes: boolean): Copied {
  try {
    return { copy: new Copier(freezes).copy(x, 0) };
  } catch (error) {
    if (error instanceof Unfit) return { fault: error.fault(root) };
    throw error;
  }
}

/** The value as it would come back from JSON. @param root what to call the value in a path */
export function jsonCopy(x: unknown, root: string): Copied {
  return copied(x, root, false);
}

/** The same, deeply frozen. Parts of earlier frozen copies are shared, so the time depends on what is new. */
export function frozenCopy(x: unknown, root: string): Copied {
  return copied(x, root, true);
}

export function jsonFault(x: unknown, root: string): Fault | undefined {
  return jsonCopy(x, root).fault;
}

/** The parts of a container by their keys; `undefined` for any other value. */
function partsOf(x: object): ReadonlyMap<unknown, unknown> | undefined {
  if (ArrayBuffer.isView(x)) return undefined;
  const { get, entries } = asRecord(x);
  if (typeof get === 'function' && typeof entries === 'function') return new Map(entries.call(x));
  if (Symbol.iterator in x) return new Map(Array.from<unknown>(Object(x)).entries());
  const fields = Object.entries(x);
  return fields.length > 0 || isPlain(x) ? new Map(fields) : undefined;
}

/** The path of the first part of `before` that `after` lacks, or has in another form. Objects may gain properties, such as defaults. */
export function firstDifference(before: unknown, after: unknown, path: string, level = 0): string | undefined {
  if (before === after || isDeepStrictEqual(before, after)) return undefined;
  if (typeof before !== 'object' || typeof after !== 'object' || before === null || after === null || level > MAX_DEPTH) return path;
  // Persistent collections may have equal contents, and differ inside.
  const { equals } = asRecord(before);
  if (typeof equals === 'function' && equals.call(before, after) === true) return undefined;
  const [ours, theirs] = [partsOf(before), partsOf(after)];
  const isSameKind = isPlain(before) ? isPlain(after) : before.constructor?.name === after.constructor?.name;
  if (!isSameKind || ours === undefined || theirs === undefined || (Symbol.iterator in before && ours.size !== theirs.size)) return path;
  for (const [key, part] of ours) {
    const inner = step(path, typeof key === 'number' ? key : String(key));
    const found = firstDifference(part, theirs.get(key), inner, level + 1);
    if (found !== undefined && (part !== undefined || Array.isArray(before))) return found;
  }
  return undefined;
}
