/**
 * The wrappers of `world.wrap`, which pass each call of a function or method to the scheduler.
 *
 * The target's own methods always become async, because fakes are usually written as synchronous
 * functions. If the code uses a handle without awaiting it, the call runs at once
 * (unawaited.ts). Whatever a call hands to the code is wrapped in turn (handed.ts).
 */
import { EventEmitter } from 'node:events';
import { types } from 'node:util';
import { once } from '../../../support/index.ts';
import { typedAs } from '../../compare/cast.ts';
import { isPromise } from '../pending-work/waiter.ts';
import { Handed } from './handed.ts';
import { isBuilder, isHandle } from './handles.ts';
import type { Interceptor } from './interceptor.ts';
import { wrapperTargets } from './targets.ts';
import { asArgument, usableAtOnce } from './unawaited.ts';
import { callText } from './value-text.ts';

/**
 * A function whose result must be awaited, or an object with such methods. A method that already
 * returns a promise keeps its overloads and type parameters.
 */
export type Awaitable<T> = T extends (...args: infer P) => infer R
  ? 0 extends 1 & R
    ? (...args: P) => Promise<R>
    : [R] extends [Promise<unknown>]
      ? T
      : (...args: P) => Promise<Awaited<R>>
  : T extends Iterable<unknown> | Date
    ? T
    : { [K in keyof T]: Awaitable<T[K]> };

export interface WrapOptions {
  /** The names of the methods that stay synchronous, such as `['escape', 'on']`. */
  readonly sync?: readonly string[] | undefined;
  /** True if calls run as they are made, as on a single connection. Only their results wait. */
  readonly ordered?: boolean | undefined;
}

interface Callee {
  readonly target: object;
  readonly self: unknown;
  /** The same object for all methods of one `world.wrap`. */
  readonly options: WrapOptions;
}

type Outcome = { readonly value: unknown } | { readonly error: unknown };

/** Makes the wrappers of one system. */
export class Wrappers {
  private readonly scheduler: Interceptor;
  private readonly handed: Handed;

  constructor(scheduler: Interceptor) {
    this.scheduler = scheduler;
    this.handed = new Handed(scheduler);
  }

  /** Also wraps nested objects, for clients such as `db.account.get()`. */
  wrap(name: string, x: unknown, options: WrapOptions, self?: object): unknown {
    const isNested = self !== undefined;
    if (typeof x === 'function') {
      const isNamed = isNested && options.sync?.includes(name.slice(name.lastIndexOf('.') + 1));
      const isSync = isNamed || types.isGeneratorFunction(x);
      const call = (...args: unknown[]): unknown =>
        isSync
          ? this.handed.wrap(`${name}()`, Reflect.apply(x, self, args))
          : this.call(name, args.map(asArgument), { target: x, self, options });
      return this.proxy(name, x, options, call);
    }
    if (typeof x !== 'object' || x === null) return x;
    // An array or a map may have clients in it, or the fake's own data.
    if (isNested && Object.prototype.toString.call(x) !== '[object Object]')
      return this.handed.wrap(name, x);
    return this.proxy(name, x, options, {});
  }

  /** Undoes the changes to objects that may outlive the system. */
  restore(): void {
    this.handed.restore();
  }

  /**
   * @param base stands in for the target, whose methods a proxy could not replace if it is frozen
   */
  private proxy(name: string, target: object, options: WrapOptions, base: object): object {
    const wrapper = new Proxy(base, {
      get: (_, field) => {
        if (typeof base === 'function' && field in base) return Reflect.get(base, field);
        const value = Reflect.get(target, field);
        if (field === 'constructor') return value;
        return this.wrap(`${name}.${String(field)}`, value, options, target);
      },
      set: (_, field, value) => Reflect.set(target, field, value),
      has: (_, field) => field in target,
      getPrototypeOf: () => Object.getPrototypeOf(target),
    });
    wrapperTargets.set(wrapper, target);
    this.handed.targets.add(target);
    return wrapper;
  }

  private call(name: string, args: readonly unknown[], { target, self, options }: Callee): unknown {
    const { scheduler, handed } = this;
    const { seen } = scheduler;
    // The call may run early, if the code uses its result at once.
    const run = once((): Outcome => {
      try {
        const given = handed.callbacksIn(name, args);
        const value: unknown = Reflect.apply(typedAs<() => unknown>(target), self, given);
        if (!isPromise(value)) seen.synchronous.add(name);
        return { value };
      } catch (error) {
        return { error };
      }
    });
    const isInStep = scheduler.isInStep;
    const perform = async (): Promise<unknown> => {
      try {
        const outcome = run();
        if ('error' in outcome) throw outcome.error;
        return handed.wrap(`${name}()`, await outcome.value);
      } catch (error) {
        seen.hasFailedCall ||= isInStep;
        throw error;
      }
    };

    const text = (): string => callText(name, args);
    if (!scheduler.admit(text)) return new Promise(() => {});
    const held = scheduler.hold(text, perform, { queue: options.ordered ? options : undefined });
    // A connection sends each command at once, and so do its handles.
    if (held === undefined || options.ordered) {
      // Awaiting a query builder would run its query before the code has finished it.
      const outcome = held === undefined ? run() : scheduler.inside(held, run);
      if ('value' in outcome && isBuilder(outcome.value)) {
        if (held !== undefined) scheduler.release(held);
        return handed.wrap(`${name}()`, outcome.value);
      }
      if (held !== undefined) scheduler.runNow(held);
    }
    const promise = held?.promise ?? perform();
    if (types.isAsyncFunction(target)) return promise;

    return usableAtOnce(promise, {
      onAwait: () => seen.awaited.add(name),
      handle: () => {
        const outcome = held === undefined ? run() : scheduler.inside(held, run);
        if ('error' in outcome) throw outcome.error;
        return isHandle(outcome.value) || outcome.value instanceof EventEmitter
          ? typedAs(handed.wrap(`${name}()`, outcome.value))
          : undefined;
      },
      release: (value) => {
        seen.awaited.add(name);
        if (isInStep) seen.usedAtOnce.add(name);
        if (held === undefined) return;
        scheduler.release(held);
        if (!isBuilder(value)) held.resolve(value);
      },
    });
  }
}
