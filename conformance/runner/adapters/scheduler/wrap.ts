/** The wrappers of `world.wrap`, which pass each call of a function or method to the scheduler. */
import { inspect } from 'node:util';
import { getOrCompute } from '../../../support/index.ts';
import type { Scheduling } from '../contract.ts';

/** A function whose result must be awaited, or an object with such methods. */
export type Awaitable<T> = T extends (...args: infer P) => infer R
  ? (...args: P) => Promise<Awaited<R>>
  : T extends Iterable<unknown> | Date
    ? T
    : { [K in keyof T]: Awaitable<T[K]> };

/** The scheduler, as a wrapper sees it. */
interface Interceptor {
  readonly settings: Scheduling;
  /** Decides when to `perform` a call. `text` describes it, as in `db.set(1)`. */
  intercept(text: () => string, perform: () => unknown): Promise<unknown>;
  callBack(call: () => unknown): unknown;
}

/**
 * A callback always gets the same wrapper, so that a target can remove a listener that it has
 * added.
 */
const callbacks: WeakMap<Interceptor, WeakMap<object, object>> = new WeakMap();

function passed(argument: unknown, scheduler: Interceptor): unknown {
  const { isVirtual, overlap } = scheduler.settings;
  if (typeof argument !== 'function' || !isVirtual || overlap === undefined) return argument;
  const own = getOrCompute(callbacks, scheduler, () => new WeakMap());
  const apply = (_: unknown, self: unknown, args: unknown[]): unknown =>
    scheduler.callBack(() => Reflect.apply(argument, self, args));
  return getOrCompute(own, argument, () => new Proxy(argument, { apply }));
}

/** The target of each wrapper, which stands for it in a key. */
export const wrapperTargets: WeakMap<object, object> = new WeakMap();

/** Also wraps nested objects, for clients such as `db.account.get()`. */
export function wrapped(name: string, x: unknown, scheduler: Interceptor, self?: unknown): unknown {
  if (typeof x === 'function') {
    const wrapper = (...args: readonly unknown[]): unknown =>
      scheduler.intercept(
        () => `${name}(${args.map(valueText).join(', ')})`,
        () =>
          Reflect.apply(
            x,
            self,
            args.map((argument) => passed(argument, scheduler)),
          ),
      );
    wrapperTargets.set(wrapper, x);
    return wrapper;
  }
  if (
    typeof x !== 'object' ||
    x === null ||
    (self !== undefined && Object.prototype.toString.call(x) !== '[object Object]')
  )
    return x;
  // A proxy of the target itself could not replace the methods of a frozen object.
  const wrapper = new Proxy(
    {},
    { get: (_, field) => wrapped(`${name}.${String(field)}`, Reflect.get(x, field), scheduler, x) },
  );
  wrapperTargets.set(wrapper, x);
  return wrapper;
}

export function valueText(value: unknown): string {
  return inspect(value, { breakLength: Infinity, compact: true, depth: 6 });
}
