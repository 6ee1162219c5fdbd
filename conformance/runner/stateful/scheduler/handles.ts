/** Tells the objects with methods from plain data and from promises. */
import { EventEmitter } from 'node:events';
import { Stream } from 'node:stream';
import { types } from 'node:util';
import { isNative } from '../keys/key.ts';
import { isPromise } from '../pending-work/waiter.ts';

/** False for a subclass, which may begin its work only when it is awaited. */
export function isPlainPromise(x: unknown): x is Promise<unknown> {
  return types.isPromise(x) && isNative(Object.getPrototypeOf(x).constructor);
}

/** True for an object that begins its work only when it is awaited. */
export function isBuilder(x: unknown): boolean {
  return isPromise(x) && !isPlainPromise(x);
}

/** True for a function, a proxy, or an object with methods of its own or of its class. */
export function isHandle(x: unknown): x is object {
  if (typeof x !== 'object' || x === null) return typeof x === 'function';
  return !isOpaque(x) && (types.isProxy(x) || methodsOf(x).size > 0);
}

/** By convention, other fields are private, or classes. */
export function isPublic(field: string): boolean {
  return !/^[_A-Z]|^constructor$/.test(field);
}

/** True for objects whose methods must stay as they are. */
export function isOpaque(x: object): boolean {
  return (
    ArrayBuffer.isView(x) || x instanceof Stream || isPlainPromise(x) || types.isNativeError(x)
  );
}

/** The public methods, except for those of built-in classes. A builder always has `then`. */
export function methodsOf(x: object): ReadonlyMap<string, object> {
  const methods = new Map<string, object>();
  const hidden = new Set<string>();
  for (let at = x; at !== null && !isBuiltIn(at); at = Object.getPrototypeOf(at))
    for (const field of Object.getOwnPropertyNames(at)) {
      const value: unknown = Object.getOwnPropertyDescriptor(at, field)?.value;
      if (typeof value === 'function' && isPublic(field) && !hidden.has(field))
        methods.set(field, value);
      hidden.add(field);
    }
  if (types.isPromise(x)) methods.set('then', x.then);
  return methods;
}

function isBuiltIn(prototype: object): boolean {
  const maker: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  // The classes of an addon are native too.
  const isGlobal = typeof maker === 'function' && isNative(maker) && maker.name in globalThis;
  return isGlobal || maker === EventEmitter;
}
