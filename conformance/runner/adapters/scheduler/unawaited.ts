/**
 * Lets the promise of a wrapped call stand for its result, as in `db.collection('a').find()`. Only
 * running a method shows that it is synchronous, and running it is what the scheduler delays. But
 * code that reads a field of the promise has shown that it expects a result at once.
 *
 * The promise stays a native one. Its prototype is a proxy, which sees every field that the promise
 * lacks.
 */
import { isPromise } from '../pending-work/waiter.ts';

export interface UnawaitedCall {
  /** Called if the code awaits the promise, or reads a field of it. */
  onUse(): void;
  /** Runs the call unless it has run. The result is undefined if the call is async after all. */
  result(): unknown;
  /** Called if the code has read a field of the result. */
  release(result: unknown): void;
}

const calls: WeakMap<object, UnawaitedCall & { isReleased?: true }> = new WeakMap();

/** Node keeps its own data under other symbols. */
const USES: ReadonlySet<symbol> = new Set([
  Symbol.toPrimitive,
  Symbol.iterator,
  Symbol.asyncIterator,
]);

const prototype: object = new Proxy(Object.create(Promise.prototype), {
  get(base, field, promise) {
    const call = calls.get(promise);
    const inherited = Reflect.get(base, field, promise);
    if (call === undefined || (typeof field === 'symbol' && !USES.has(field))) return inherited;
    call.onUse();
    // A released result that can be awaited takes the place of the promise.
    if (field in base && !(call.isReleased && isPromise(call.result()))) return inherited;

    const result = call.result();
    const value = fieldOf(result, field);
    if (value === MISSING) return undefined;
    call.isReleased = true;
    call.release(result);
    return typeof value === 'function' && field !== 'constructor' ? value.bind(result) : value;
  },
});

const MISSING: unique symbol = Symbol('missing');

/** A number or a string has fields too, and stands for itself in arithmetic and in texts. */
function fieldOf(result: unknown, field: string | symbol): unknown {
  if (result === undefined || result === null) return MISSING;
  const object: object = Object.prototype.valueOf.call(result);
  if (field === Symbol.toPrimitive && object !== result) return () => result;
  return field in object ? Reflect.get(object, field) : MISSING;
}

export function usableAtOnce(promise: Promise<unknown>, call: UnawaitedCall): Promise<unknown> {
  calls.set(promise, call);
  return Object.setPrototypeOf(promise, prototype);
}
