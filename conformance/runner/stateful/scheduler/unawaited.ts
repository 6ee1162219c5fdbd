/**
 * Lets the promise of a wrapped call stand for a handle, as in `db.collection('a').find()`. Only
 * running a method shows that it is synchronous, and running it is what the scheduler delays. But
 * code that reads a field of the promise has shown that it expects a result at once.
 *
 * That applies only to a result with methods. If plain data could be used in this way, the
 * synchronous fake of an async method would hide a missing `await`.
 *
 * The promise stays a native one. Its prototype is a proxy, which sees every field that the promise
 * lacks.
 */
import { isPromise } from '../pending-work/waiter.ts';

export interface UnawaitedCall {
  /** Called if the code awaits the promise. */
  onAwait(): void;
  /** Runs the call unless it has run. @returns its result, if that is a handle */
  handle(): object | undefined;
  /** Called if the code has used that handle. */
  release(handle: object): void;
}

const calls: WeakMap<object, UnawaitedCall & { used?: object }> = new WeakMap();

const prototype: object = new Proxy(Object.create(Promise.prototype), {
  get(base, field, promise) {
    const call = calls.get(promise);
    // Node keeps its own data under other symbols.
    const isOfNode = typeof field === 'symbol' && field !== Symbol.asyncIterator;
    if (call === undefined || isOfNode) return Reflect.get(base, field, promise);
    // A handle that can be awaited, such as a query builder, takes the place of the promise.
    if (field in base && !isPromise(call.used)) {
      call.onAwait();
      return Reflect.get(base, field, promise);
    }

    const handle = call.handle();
    if (handle === undefined || !(field in handle)) return undefined;
    use(call, handle);
    const value: unknown = Reflect.get(handle, field);
    return typeof value === 'function' && field !== 'constructor' ? value.bind(handle) : value;
  },
});

function use(call: UnawaitedCall & { used?: object }, handle: object): object {
  if (call.used === undefined) call.release(handle);
  call.used = handle;
  return handle;
}

export function usableAtOnce(promise: Promise<unknown>, call: UnawaitedCall): Promise<unknown> {
  calls.set(promise, call);
  return Object.setPrototypeOf(promise, prototype);
}

/** A handle may also be passed to another wrapped call, as the part of a query is. */
export function asArgument(x: unknown): unknown {
  const call = typeof x === 'object' && x !== null ? calls.get(x) : undefined;
  const handle = call?.handle();
  return call === undefined || handle === undefined ? x : use(call, handle);
}
