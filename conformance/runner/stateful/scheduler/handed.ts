/**
 * Wraps what a wrapped call hands to the code: its result, as in `await pool.connect()`, and the
 * arguments of its callbacks, as in `db.transaction((tx) => ...)`. Otherwise all queries of such a
 * connection would run within one step, and hide their races.
 *
 * These objects may be a driver's connections, or the user's own entities. So they keep their
 * identity, and only their methods are replaced, until the system is torn down. A method that is
 * declared `async` is held. Any other method runs at once, and so a synchronous one works as
 * before. If it returns a promise, the scheduler holds the result. That allows the same orders as
 * holding the call if the code awaits it, because it starts only when the code has got the previous
 * result.
 */
import { EventEmitter } from 'node:events';
import { types } from 'node:util';
import { getOrCompute } from '../../../support/index.ts';
import { typedAs } from '../../compare/cast.ts';
import { isBuilder, isHandle, isOpaque, isPlainPromise, isPublic, methodsOf } from './handles.ts';
import type { Interceptor } from './interceptor.ts';
import { wrapperTargets } from './targets.ts';
import { callText } from './value-text.ts';

/** Fields are followed this deep, as in `{ connection: { users: { find } } }`. */
const MAX_DEPTH = 3;
/** A longer name keeps only its end, because a chain of calls may have no bound. */
const MAX_NAME = 60;

export class Handed {
  /** The targets of `world.wrap`. */
  readonly targets: WeakSet<object> = new WeakSet();
  private readonly scheduler: Interceptor;
  /** The objects whose methods have been replaced. */
  private readonly known: WeakSet<object> = new WeakSet();
  /** Functions and proxies cannot be changed in place. Each always gets the same wrapper. */
  private readonly proxies: WeakMap<object, object> = new WeakMap();
  private readonly callbacks: WeakMap<object, Callback> = new WeakMap();
  private readonly restorers: (() => void)[] = [];

  constructor(scheduler: Interceptor) {
    this.scheduler = scheduler;
  }

  /** Returns what the code is to get in place of a value. That is mostly the value itself. */
  wrap(name: string, x: unknown): unknown {
    if (this.scheduler.settings.overlap === undefined) return x;
    if (typeof x !== 'function' && (typeof x !== 'object' || x === null)) return x;
    if (wrapperTargets.has(x)) return x;
    if (typeof x === 'function') return getOrCompute(this.proxies, x, () => this.method(name, x));
    if (types.isProxy(x))
      return getOrCompute(this.proxies, x, () =>
        this.own(new Proxy(x, { get: this.fieldsOf(name) })),
      );
    const own = isFrozenClient(x) ? { ...x } : x;
    this.replaceMethods(name, own, 1);
    return own;
  }

  /** The arguments of a wrapped call, with wrappers for its callbacks. */
  callbacksIn(name: string, args: readonly unknown[]): readonly unknown[] {
    if (this.scheduler.settings.overlap === undefined) return args;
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

  private replaceMethods(name: string, x: unknown, depth: number): void {
    if (typeof x !== 'object' || x === null || isOpaque(x) || this.known.has(x)) return;
    if (wrapperTargets.has(x) || this.proxies.get(x) === x) return;
    if (types.isProxy(x)) return void this.scheduler.seen.unheld.add(shortened(name));

    const methods = methodsOf(x);
    // Plain data may gain clients later, so it is looked at each time.
    if (methods.size > 0) this.known.add(x);
    for (const [field, method] of methods) this.replace(x, field, `${name}.${field}`, method);
    if (depth >= MAX_DEPTH) return;

    for (const [field, value] of partsOf(x)) {
      // The emitters inside a client are its own machinery, and so is a link back to the target.
      const isInternal =
        (x instanceof EventEmitter && value instanceof EventEmitter) ||
        (methods.size > 0 && this.targets.has(typedAs(value)));
      if (!isInternal) this.replaceMethods(`${name}.${field}`, value, depth + 1);
    }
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
        if (isPlainPromise(value)) return this.resultOf(name, value);
        const handed = this.wrap(isBuilder(value) ? callText(name, args) : `${name}()`, value);
        const hasResult = value !== undefined || args.some((x) => typeof x === 'function');
        if (isOfCode && hasResult && !isHandle(handed)) scheduler.seen.unheld.add(name);
        return handed;
      };
      const text = (): string => callText(name, args);
      if (!isOfCode || !types.isAsyncFunction(method)) return scheduler.holdResult(text, perform);
      if (!scheduler.admit(text)) return new Promise(() => {});
      // The object may be a connection, so its calls keep their order.
      const queue = typeof self === 'object' && self !== null ? self : method;
      return scheduler.hold(text, perform, { queue, isOpen: true })?.promise;
    };
    return this.own(new Proxy(method, { apply, get: this.fieldsOf(name) }));
  }

  /** Wraps the fields of a function or a proxy as they are read. */
  private fieldsOf(name: string): (x: object, field: string | symbol) => unknown {
    return (x, field) => {
      const value: unknown = Reflect.get(x, field);
      // A proxy must give the real value of a field that cannot change.
      const isFixed = Object.getOwnPropertyDescriptor(x, field)?.writable === false;
      const isOwn = typeof field === 'string' && isPublic(field) && !(field in Function.prototype);
      if (isFixed || !isOwn || field === 'prototype') return value;
      if (field === 'then' && typeof value === 'function') return this.then(name, value.bind(x));
      return this.wrap(`${name}.${field}`, value);
    };
  }

  private own(wrapper: object): object {
    this.proxies.set(wrapper, wrapper);
    return wrapper;
  }

  private async resultOf(name: string, promise: Promise<unknown>): Promise<unknown> {
    const { isInStep, seen } = this.scheduler;
    try {
      return this.wrap(`${name}()`, await promise);
    } catch (error) {
      seen.hasFailedCall ||= isInStep;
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
      return Promise.resolve(this.scheduler.holdResult(() => name, perform, true)).then(
        ...handlers,
      );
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

/** The public fields of an object, and the items of a collection. */
function partsOf(x: object): readonly (readonly [string, unknown])[] {
  if (types.isMap(x) || types.isSet(x))
    return [...x.entries()].map(([key, value], i) => [
      String(typeof key === 'string' ? key : i),
      value,
    ]);
  return Object.entries(Object.getOwnPropertyDescriptors(x)).flatMap(([field, { value }]) =>
    isPublic(field) ? [[field, value] as const] : [],
  );
}

function isFrozenClient(x: unknown): x is object {
  if (typeof x !== 'object' || x === null || !Object.isFrozen(x)) return false;
  return Object.getPrototypeOf(x) === Object.prototype && methodsOf(x).size > 0;
}
