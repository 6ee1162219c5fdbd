/** The wrappers of `world.wrap`, which pass each call of a function or method to the scheduler. */
import { inspect } from 'node:util';

/** A function whose result must be awaited, or an object with such methods. */
export type Awaitable<T> = T extends (...args: infer P) => infer R
  ? (...args: P) => Promise<Awaited<R>>
  : T extends Iterable<unknown> | Date
    ? T
    : { [K in keyof T]: Awaitable<T[K]> };

/** Decides when to `perform` a call. `text` describes it, as in `db.set(1)`. */
type Intercept = (text: () => string, perform: () => unknown) => Promise<unknown>;

/** The target of each wrapper, which stands for it in a key. */
export const wrapperTargets: WeakMap<object, object> = new WeakMap();

/** Also wraps nested objects, for clients such as `db.account.get()`. */
export function wrapped(name: string, x: unknown, intercept: Intercept, self?: unknown): unknown {
  if (typeof x === 'function') {
    const wrapper = (...args: readonly unknown[]): unknown =>
      intercept(
        () => `${name}(${args.map(valueText).join(', ')})`,
        () => Reflect.apply(x, self, args),
      );
    wrapperTargets.set(wrapper, x);
    return wrapper;
  }
  if (typeof x !== 'object' || x === null || (self !== undefined && Object.prototype.toString.call(x) !== '[object Object]')) return x;
  // A proxy of the target itself could not replace the methods of a frozen object.
  const wrapper = new Proxy({}, { get: (_, field) => wrapped(`${name}.${String(field)}`, Reflect.get(x, field), intercept, x) });
  wrapperTargets.set(wrapper, x);
  return wrapper;
}

export function valueText(value: unknown): string {
  return inspect(value, { breakLength: Infinity, compact: true, depth: 6 });
}
