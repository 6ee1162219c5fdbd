/**
 * Recognises built-in objects of any realm. Jest runs tests in a realm with its own `Map`,
 * `Promise` and `Error`, so `instanceof` fails there for what Node makes, such as the result of
 * `structuredClone`.
 */

function isForeign(x: unknown, tag: string): x is object {
  return (
    typeof x === 'object' && !(x instanceof Object) && Object.prototype.toString.call(x) === tag
  );
}

export function isAnyMap(x: unknown): x is Map<unknown, unknown> {
  return x instanceof Map || isForeign(x, '[object Map]');
}

export function isAnySet(x: unknown): x is Set<unknown> {
  return x instanceof Set || isForeign(x, '[object Set]');
}

export function isAnyPromise(x: unknown): x is Promise<unknown> {
  return x instanceof Promise || isForeign(x, '[object Promise]');
}

export function isAnyError(x: unknown, kind: new () => Error = Error): x is Error {
  return (
    x instanceof kind ||
    (isForeign(x, '[object Error]') && (kind === Error || Reflect.get(x, 'name') === kind.name))
  );
}

/** Whether this is the prototype of a built-in class itself, and not of a subclass. */
export function isPrototypeFor(
  prototype: unknown,
  kind: { readonly name: string; readonly prototype: unknown },
): boolean {
  if (prototype === kind.prototype) return true;
  if (prototype instanceof Object) return false;
  const maker: unknown = prototype?.constructor;
  return typeof maker === 'function' && maker.prototype === prototype && maker.name === kind.name;
}
