/**
 * What the compiler cannot know. Assertions say what must hold for the code to mean anything: a failed one is a defect of the program, never of its
 * input. All casts of src/ are here, each with its reason.
 */

/** Stops where a condition does not hold that every caller has to ensure. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`);
}

/** Ends an exhaustive switch: that this compiles proves that no case is forgotten. */
export function unreachable(value: never): never {
  throw new Error(`unreachable: ${JSON.stringify(value)}`);
}

/** Every object can be read by key; the values are unknown, so that reading one proves nothing about it. */
export function asRecord(value: object): Readonly<Record<string, unknown>> {
  return value as Readonly<Record<string, unknown>>;
}

/** A reader has given each field of `T` its value, one after another. */
export function asRead<T>(value: object): T {
  return value as T;
}

/** An application gave this value as a `T`, before JSON or the library lost that type. Only the application could check it. */
export function asGiven<T>(value: unknown): T {
  return value as T;
}
