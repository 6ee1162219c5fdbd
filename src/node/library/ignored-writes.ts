import { asGiven } from '../../core/assert.ts';
import { isSortedMap, mapOf, rootOf } from '../server/values/sorted-map.ts';

/**
 * Detects writes to a frozen state, which JavaScript ignores outside strict mode. The user's
 * function runs a second time, on proxies that record writes. The result of that run is dropped, so
 * a proxy can never change a state.
 */

export const FROZEN = 'the state is frozen: return a changed copy';

/**
 * Strict code throws by itself. So the first calls are checked, and a few later ones, until code
 * outside strict mode reads the state. From then on, every call is checked.
 */
const FIRST_CALLS = 100;
const INTERVAL = 1000;
/** A run ends after this many values if only strict code has read them. */
const MAX_STRICT_READS = 1000;

type Get = (target: object, key: string | symbol) => unknown;

/**
 * Wraps a trap, and calls `found` if code outside strict mode triggers it. Only a function that is
 * not strict itself can see its caller, and it sees `null` for a strict one.
 */
type Spy = (get: Get, isNeeded: () => boolean, found: () => void) => Get;

function newSpy(): Spy | undefined {
  const body = `return function trap(target, key) {
    if (isNeeded() && trap.caller !== null) found();
    return get(target, key);
  }`;
  try {
    return asGiven(new Function('get', 'isNeeded', 'found', body));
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

/** One run on proxies. */
class Run {
  isSloppy: boolean;
  private hasWritten = false;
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

  private withoutViews<T>(x: T): T {
    if (typeof x !== 'object' || x === null) return x;
    if (this.originals.has(x)) return asGiven(this.originals.get(x));
    if (Array.isArray(x)) return asGiven(x.map((item) => this.withoutViews(item)));
    if (Object.getPrototypeOf(x) !== Object.prototype) return x;
    const entries = Object.entries(x).map(([key, part]) => [key, this.withoutViews(part)]);
    return Object.fromEntries(entries);
  }

  private viewOf<T>(x: T): T {
    if (!this.isSloppy && ++this.reads > MAX_STRICT_READS) throw new Error('the run has ended');
    if (typeof x !== 'object' || x === null) return x;
    let view = this.views.get(x);
    if (view === undefined) {
      view = isSortedMap(x) ? mapOf(this.viewOf(rootOf(x)), x.size, false) : this.proxyOf(x);
      if (isSortedMap(x)) this.maps.push(view);
      this.views.set(x, view);
      this.originals.set(view, x);
    }
    return asGiven(view);
  }

  /**
   * A proxy must return the very values of a frozen target. So the target starts empty, and gets
   * the views of all values only if an operation needs more than one of them.
   */
  private proxyOf(x: object): object {
    const target: object = Array.isArray(x) ? [] : {};
    const filled = (): object => {
      if (!Object.isExtensible(target)) return target;
      for (const key of Object.keys(x))
        Object.defineProperty(target, key, { value: get(x, key), enumerable: true });
      return Object.freeze(target);
    };
    const get: Get = (_, key) =>
      Object.hasOwn(x, key) ? this.viewOf(Reflect.get(x, key)) : Reflect.get(x, key);
    const found = (): void => {
      this.isSloppy = true;
    };
    return new Proxy(target, {
      get: spy === undefined || this.isSloppy ? get : spy(get, () => !this.isSloppy, found),
      set: (_, key, value) => {
        this.hasWritten ||= !Object.is(get(x, key), value);
        return false;
      },
      deleteProperty: (_, key) => {
        this.hasWritten ||= Object.hasOwn(x, key);
        return !Object.hasOwn(x, key);
      },
      has: (_, key) => key in x,
      ownKeys: () => Reflect.ownKeys(filled()),
      getOwnPropertyDescriptor: (_, key) =>
        Object.hasOwn(x, key) ? Reflect.getOwnPropertyDescriptor(filled(), key) : undefined,
      defineProperty: (_, key, property) => Reflect.defineProperty(filled(), key, property),
      isExtensible: () => Reflect.isExtensible(filled()),
      preventExtensions: () => Reflect.preventExtensions(filled()),
    });
  }
}

/** Checks the calls of one function of the user. */
export class WriteCheck {
  private readonly name: string;
  private isSloppy: boolean;
  private calls = 0;

  constructor(name: string, f: object) {
    this.name = name;
    this.isSloppy = spy === undefined || isKnownToBeSloppy(f);
  }

  /** Counts a call, and returns whether it must be checked. */
  isDue(state: unknown): boolean {
    if (typeof state !== 'object' || state === null) return false;
    this.calls += 1;
    return this.isSloppy || this.calls <= FIRST_CALLS || this.calls % INTERVAL === 0;
  }

  /**
   * @param call repeats the call with another state
   * @throws TypeError if the call writes to that state
   */
  repeat<S>(state: S, call: (view: S) => void): void {
    const run = new Run(this.isSloppy);
    if (run.writes(state, call))
      throw new TypeError(`${this.name} changes its argument (${FROZEN})`);
    this.isSloppy = run.isSloppy;
  }
}
