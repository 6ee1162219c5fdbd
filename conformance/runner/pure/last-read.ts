/**
 * Finds the place in the user's reducer that has decided its result, without a `source` in the
 * binding. The reducer runs again on proxies, and the last access to its state or its event is
 * usually in the guard that ignores the event, or in the code that builds the result.
 */
import { attempt } from '../../support/index.ts';
import { type Input, isObject, type System } from './system.ts';

/** Libraries such as ts-pattern put many frames above the user's. */
const FRAMES = 40;

/** @returns an error that serves only for its stack, or undefined if nothing was read */
export function lastRead(system: System, state: unknown, input: Input): Error | undefined {
  let last: Error | undefined;
  const proxies = new Map<object, object>();
  const wrap = (x: unknown): unknown => {
    if (!isObject(x) || !(Array.isArray(x) || Object.getPrototypeOf(x) === Object.prototype))
      return x;

    // A proxy of a frozen object could not return proxies of its parts.
    const proxy =
      proxies.get(x) ??
      new Proxy(Array.isArray(x) ? [...x] : { ...x }, {
        get(copy, name) {
          last = new Error('the last read');
          return wrap(Reflect.get(copy, name));
        },
      });
    proxies.set(x, proxy);
    return proxy;
  };

  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', FRAMES);
  // Some functions, such as structuredClone, refuse a proxy. The place is then still a good one.
  attempt(() => system.repeat(state, input, wrap));
  Reflect.set(Error, 'stackTraceLimit', limit);
  return last;
}
