/**
 * Wraps what a wrapped call hands to the code: its result, as in `await pool.connect()`, and the
 * arguments of its callbacks, as in `db.transaction((tx) => ...)`. Otherwise all queries of such a
 * connection would run within one move, and hide their races.
 *
 * These objects may be a driver's connections, or the user's own entities. So they keep their
 * identity, and only their methods are replaced, until the system is torn down. A method runs at
 * once, and so a synchronous one works as before. If it returns a promise, the scheduler holds the
 * result. That allows the same orders as holding the call, because the call starts only when the
 * code has got the previous result.
 */
import { EventEmitter } from 'node:events';
import { Stream } from 'node:stream';
import { types } from 'node:util';
import { getOrCompute } from '../../../support/index.ts';
import { typedAs } from '../../compare/cast.ts';
import { isNative } from '../keys/key.ts';
import type { Interceptor } from './interceptor.ts';
import { callText } from './value-text.ts';

/** Fields are followed this deep, as in `{ connection: { users: { find } } }`. */
const MAX_DEPTH = 3;
/** A longer name keeps only its end, because a chain of calls may have no bound. */
const MAX_NAME = 60;

export class Handed {
  private readonly scheduler: Interceptor;
  /** For each object that has been looked at, whether it has methods. */
  private readonly known: WeakMap<object, boolean> = new WeakMap();
  /** A function always gets the same wrapper, so that a target can remove a listener. */
  private readonly functions: WeakMap<object, object> = new WeakMap();
  private readonly callbacks: WeakMap<object, Callback> = new WeakMap();
  private readonly restorers: (() => void)[] = [];

  constructor(scheduler: Interceptor) {
    this.scheduler = scheduler;
  }

  /** Returns what the code is to get in place of a value. That is mostly the value itself. */
  wrap(name: string, x: unknown): unknown {
    if (this.scheduler.settings.overlap === undefined) return x;
    if (typeof x === 'function')
      return types.isAsyncFunction(x)
        ? getOrCompute(this.functions, x, () => this.method(name, x))
        : x;
    const own = isFrozenClient(x) ? { ...x } : x;
    this.replaceMethods(name, own, 1);
    return own;
  }

  /** The arguments of a wrapped call, with wrappers for its callbacks. */
  callbacksIn(name: string, args: readonly unknown[]): readonly unknown[] {
    const { isVirtual, overlap } = this.scheduler.settings;
    if (!isVirtual || overlap === undefined) return args;
    return args.map((argument) => {
      if (typeof argument !== 'function') return argument;
      const callback = getOrCompute(this.callbacks, argument, () => {
        const apply = (_: unknown, self: unknown, given: unknown[]): unknown => {
          const wrapped = given.map((x) => this.wrap(`${name}()`, x));
          return made.run(() => Reflect.apply(argument, self, wrapped));
        };
        const made: Callback = { wrapper: new Proxy(argument, { apply }), run: (f) => f() };
        return made;
      });
      callback.run = this.scheduler.caller();
      return callback.wrapper;
    });
  }

  restore(): void {
    for (const restore of this.restorers.splice(0)) restore();
  }

  /** @returns true if the value has methods */
  private replaceMethods(name: string, x: unknown, depth: number): boolean {
    if (typeof x !== 'object' || x === null || isOpaque(x)) return false;
    const known = this.known.get(x);
    if (known !== undefined) return known;

    const methods = methodsOf(x);
    this.known.set(x, methods.size > 0);
    for (const [field, method] of methods) this.replace(x, field, `${name}.${field}`, method);
    if (depth < MAX_DEPTH)
      for (const [field, { value }] of Object.entries(Object.getOwnPropertyDescriptors(x))) {
        // The emitters inside a client are its own machinery.
        const isInternal = x instanceof EventEmitter && value instanceof EventEmitter;
        if (isPublic(field) && !isInternal)
          this.replaceMethods(`${name}.${field}`, value, depth + 1);
      }
    return methods.size > 0;
  }

  private replace(x: object, field: string, name: string, method: object): void {
    const before = Object.getOwnPropertyDescriptor(x, field);
    const value = field === 'then' ? this.then(name, method) : this.method(name, method);
    const isReplaced = Reflect.defineProperty(x, field, {
      configurable: true,
      writable: true,
      ...before,
      value,
    });
    if (!isReplaced) return void this.scheduler.seen.unheld.add(shortened(name));
    this.restorers.push(() => {
      if (Object.getOwnPropertyDescriptor(x, field)?.value !== value) return;
      if (before === undefined) Reflect.deleteProperty(x, field);
      else Reflect.defineProperty(x, field, before);
    });
  }

  private method(fullName: string, method: object): object {
    const { scheduler } = this;
    const name = shortened(fullName);
    const apply = (_: unknown, self: unknown, args: unknown[]): unknown => {
      const isOfCode = scheduler.holdsCalls;
      const perform = (): unknown => {
        const given = isOfCode ? this.callbacksIn(name, args) : args;
        const value: unknown = Reflect.apply(typedAs<() => unknown>(method), self, given);
        if (types.isPromise(value)) return this.resultOf(name, value);
        const hasMethods = this.replaceMethods(`${name}()`, value, 1);
        const hasResult = value !== undefined || args.some((x) => typeof x === 'function');
        if (isOfCode && hasResult && !hasMethods) scheduler.seen.unheld.add(name);
        return value;
      };
      return scheduler.holdResult(() => callText(name, args), perform);
    };
    return new Proxy(method, { apply });
  }

  private async resultOf(name: string, promise: Promise<unknown>): Promise<unknown> {
    const { isInMove, seen } = this.scheduler;
    try {
      return this.wrap(`${name}()`, await promise);
    } catch (error) {
      seen.hasFailedCall ||= isInMove;
      throw error;
    }
  }

  /** Awaiting a query builder is what runs its query. */
  private then(fullName: string, then: object): object {
    const name = shortened(fullName.replace(/\.then$/, ''));
    const apply = (_: unknown, self: unknown, handlers: []): unknown => {
      const perform = (): Promise<unknown> =>
        this.resultOf(
          name,
          new Promise((...ends) => Reflect.apply(typedAs<() => unknown>(then), self, ends)),
        );
      return Promise.resolve(this.scheduler.holdResult(() => name, perform)).then(...handlers);
    };
    return new Proxy(then, { apply });
  }
}

interface Callback {
  readonly wrapper: object;
  /** Runs it on behalf of the last call that it was passed to. */
  run: (callback: () => unknown) => unknown;
}

function shortened(name: string): string {
  return name.length > MAX_NAME ? `...${name.slice(-MAX_NAME)}` : name;
}

/** By convention, other fields are private, or classes. */
function isPublic(field: string): boolean {
  return !/^[_A-Z]|^constructor$/.test(field);
}

function isOpaque(x: object): boolean {
  return (
    ArrayBuffer.isView(x) || x instanceof Stream || types.isPromise(x) || types.isNativeError(x)
  );
}

function isFrozenClient(x: unknown): x is object {
  if (typeof x !== 'object' || x === null || !Object.isFrozen(x)) return false;
  return Object.getPrototypeOf(x) === Object.prototype && methodsOf(x).size > 0;
}

/** The public methods, except for those of built-in classes. */
function methodsOf(x: object): ReadonlyMap<string, object> {
  const methods = new Map<string, object>();
  const hidden = new Set<string>();
  for (let at = x; at !== null && !isBuiltIn(at); at = Object.getPrototypeOf(at))
    for (const field of Object.getOwnPropertyNames(at)) {
      const value: unknown = Object.getOwnPropertyDescriptor(at, field)?.value;
      if (typeof value === 'function' && isPublic(field) && !hidden.has(field))
        methods.set(field, value);
      hidden.add(field);
    }
  return methods;
}

function isBuiltIn(prototype: object): boolean {
  const maker: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  return maker === EventEmitter || (typeof maker === 'function' && isNative(maker));
}
