/**
 * Assertions and casts. A failed assertion is always a bug in the program, never bad input. Every
 * cast in src/ is in this file, with the reason why it is safe.
 */

/** Throws if a condition that callers must guarantee is false. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`);
}

/** Call this in the default case of a switch. It compiles only if the switch handles every case. */
export function unreachable(value: never): never {
  throw new Error(`unreachable: ${JSON.stringify(value)}`);
}

/** Lets any object be read by key. This is safe because the values have the type `unknown`. */
export function asRecord(value: object): Readonly<Record<string, unknown>> {
  return value as Readonly<Record<string, unknown>>;
}

/**
 * Like `asRecord`, for a value of any type. `null` and `undefined` have no properties. A primitive
 * stays one, so do not use `in` on the result.
 */
export function propertiesOf(value: unknown): Readonly<Record<string, unknown>> {
  return asRecord(value ?? {});
}

/** Casts the object that a reader built. The reader has already checked every field of `T`. */
export function asRead<T>(value: object): T {
  return value as T;
}

/**
 * Restores the type of an application's value after it passed through JSON or the library. Only the
 * application could check that type.
 */
export function asGiven<T>(value: unknown): T {
  return value as T;
}
