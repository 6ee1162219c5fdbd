import { asGiven } from '../../core/assert.ts';
import { isPlain, keysOf, setField } from '../server/values/json.ts';
import { isSortedMap, mapOf, rootOf } from '../server/values/sorted-map.ts';
import type { Tree } from '../server/values/sorted-tree.ts';
import { Quotas, Schedule } from './schedule.ts';

/**
 * Detects writes to a frozen state, which JavaScript ignores outside strict mode. The user's
 * function runs a second time, on proxies that record writes. The result of that run is dropped, so
 * a proxy can never change a state.
 */

export const FROZEN = 'the state is frozen: return a changed copy';

/** A state with more keys is probably a table, whose changed keys show no branch. */
const MAX_KEYS = 50;
/** A run ends after this many values if only strict code has read them. */
const MAX_STRICT_READS = 1000;

/**
 * Creates a `get` trap that calls `found` if code outside strict mode triggers it. Only a function
 * that is not strict itself can see its caller, and it sees `null` for a strict one.
 */
type Spy = (get: (key: string | symbol) => unknown, found: () => void) => Guard['get'];

function newSpy(): Spy | undefined {
  const body = `return function trap(target, key) {
    if (trap.caller !== null) found();
    return get(key);
  }`;
  try {
    return asGiven(new Function('get', 'found', body));
  } catch {
    // Node's option --disallow-code-generation-from-strings forbids it, so every call is checked.
    return undefined;
  }
}

const spy: Spy | undefined = newSpy();

/** Arrow functions and methods throw here in either mode, so they need the spy. */
function isKnownToBeSloppy(f: object): boolean {
  try {
    return Reflect.get(f, 'caller') !== undefined;
  } catch {
    return false;
  }
}

/**
 * The traps for one frozen object. A proxy must return the very values of a frozen target. So the
 * target starts empty, and gets the views of all values only if an operation needs them.
 */
class Guard implements ProxyHandler<object> {
  private readonly original: object;
  private readonly run: Run;

  constructor(original: object, run: Run) {
    [this.original, this.run] = [original, run];
    if (spy === undefined || run.isSloppy) return;
    const found = (): void => {
      run.isSloppy = true;
    };
    this.get = spy((key) => this.viewAt(key), found);
  }

  get(_: object, key: string | symbol): unknown {
    return this.viewAt(key);
  }

  set(_: object, key: string | symbol, value: unknown): boolean {
    this.run.hasWritten ||= !Object.is(this.viewAt(key), value);
    return false;
  }

  deleteProperty(_: object, key: string | symbol): boolean {
    const exists = Object.hasOwn(this.original, key);
    this.run.hasWritten ||= exists;
    return !exists;
  }

  has(_: object, key: string | symbol): boolean {
    return key in this.original;
  }

  ownKeys(target: object): (string | symbol)[] {
    return Reflect.ownKeys(this.filled(target));
  }

  getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    if (!Object.hasOwn(this.original, key)) return undefined;
    return Reflect.getOwnPropertyDescriptor(this.filled(target), key);
  }

  defineProperty(target: object, key: string | symbol, property: PropertyDescriptor): boolean {
    return Reflect.defineProperty(this.filled(target), key, property);
  }

  isExtensible(target: object): boolean {
    return Reflect.isExtensible(this.filled(target));
  }

  preventExtensions(target: object): boolean {
    return Reflect.preventExtensions(this.filled(target));
  }

  private viewAt(key: string | symbol): unknown {
    const value: unknown = Reflect.get(this.original, key);
    return Object.hasOwn(this.original, key) ? this.run.viewOf(value) : value;
  }

  private filled(target: object): object {
    if (!Object.isExtensible(target)) return target;
    for (const key of keysOf(this.original)) setField(asGiven(target), key, this.viewAt(key));
    return Object.freeze(target);
  }
}

/** A node of a `SortedMap`, whose values are views. Users cannot reach it, so it needs no proxy. */
class TreeView implements Tree {
  readonly isLeaf: boolean;
  readonly keys: readonly string[];
  readonly depth: undefined = undefined;
  hash: undefined = undefined;
  private readonly original: Tree;
  private readonly run: Run;
  private views: readonly unknown[] | undefined;

  constructor(original: Tree, run: Run) {
    this.isLeaf = original.isLeaf;
    this.keys = original.keys;
    this.original = original;
    this.run = run;
  }

  get items(): readonly unknown[] {
    this.views ??= this.original.items.map((item) =>
      this.isLeaf ? this.run.viewOf(item) : new TreeView(asGiven(item), this.run),
    );
    return this.views;
  }
}

/** One run on proxies. */
class Run {
  isSloppy: boolean;
  hasWritten = false;
  private reads = 0;
  private readonly views: Map<object, object> = new Map();
  private readonly originals: Map<unknown, object> = new Map();
  private readonly maps: object[] = [];

  constructor(isSloppy: boolean) {
    this.isSloppy = isSloppy;
  }

  /** Returns whether `use` writes to the state. */
  writes<S>(state: S, use: (view: S) => void): boolean {
    // `structuredClone` refuses proxies, which would end the run before a later write.
    const clone = globalThis.structuredClone;
    globalThis.structuredClone = (x) => clone(this.withoutViews(x));
    try {
      use(this.viewOf(state));
    } catch {
      // The real run has succeeded, so the proxies have caused this exception.
    } finally {
      globalThis.structuredClone = clone;
    }
    // The only property of a map is `contents`.
    return this.hasWritten || this.maps.some((map) => Object.keys(map).length > 1);
  }

  viewOf<T>(x: T): T {
    if (!this.isSloppy && ++this.reads > MAX_STRICT_READS) throw new Error('the run has ended');
    if (typeof x !== 'object' || x === null) return x;
    let view = this.views.get(x);
    if (view === undefined) {
      view = isSortedMap(x)
        ? mapOf(new TreeView(rootOf(x), this), x.size, false)
        : new Proxy(Array.isArray(x) ? [] : {}, new Guard(x, this));
      if (isSortedMap(x)) this.maps.push(view);
      this.views.set(x, view);
      this.originals.set(view, x);
    }
    return asGiven(view);
  }

  private withoutViews<T>(x: T): T {
    if (typeof x !== 'object' || x === null) return x;
    if (this.originals.has(x)) return asGiven(this.originals.get(x));
    if (Array.isArray(x)) return asGiven(x.map((item) => this.withoutViews(item)));
    if (Object.getPrototypeOf(x) !== Object.prototype) return x;
    const entries = Object.entries(x).map(([key, part]) => [key, this.withoutViews(part)]);
    return Object.fromEntries(entries);
  }
}

function isRecord(x: unknown): x is Readonly<Record<string, unknown>> {
  return typeof x === 'object' && x !== null && isPlain(x);
}

/**
 * Checks the calls of one function of the user. Strict code throws by itself, so only some calls
 * are checked until code outside strict mode reads the state. From then on, every call is checked.
 */
export class WriteCheck {
  private readonly name: string;
  private readonly schedule: Schedule;
  private readonly patterns: Quotas = new Quotas();
  private isSloppy: boolean;
  private hasManyKeys = false;

  constructor(name: string, f: object, schedule: Schedule = new Schedule(true)) {
    [this.name, this.schedule] = [name, schedule];
    this.isSloppy = spy === undefined || isKnownToBeSloppy(f);
  }

  /** Counts a call, and returns whether it must be checked whatever it returns. */
  isDue(state: unknown, kind: string): boolean {
    if (typeof state !== 'object' || state === null) return false;
    return this.isSloppy || this.schedule.isDue(kind);
  }

  /**
   * Whether a call must be checked because of the state that it has returned. Code that changes the
   * state in place usually returns that same state, and a rare branch often replaces other
   * properties than the common branch does.
   */
  isUnusual(before: unknown, after: unknown, kind: string): boolean {
    if (before === after) return true;
    if (this.hasManyKeys || !isRecord(before) || !isRecord(after)) return false;
    const keys = Object.keys(after);
    this.hasManyKeys = keys.length > MAX_KEYS;
    let pattern = kind;
    for (const key of keys) if (after[key] !== before[key]) pattern += ` ${key}`;
    return this.patterns.take(pattern);
  }

  /**
   * @param call repeats the call with another state
   * @throws TypeError if the call writes to that state
   */
  repeat<S>(state: S, call: (view: S) => void): void {
    if (typeof state !== 'object' || state === null) return;
    const run = new Run(this.isSloppy);
    if (run.writes(state, call))
      throw new TypeError(`${this.name} changes its argument (${FROZEN})`);
    this.isSloppy = run.isSloppy;
  }
}
