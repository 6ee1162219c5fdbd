/**
 * A long computation that pauses regularly, so that the caller can do other work, such as handling
 * a signal, and then resume it. Each part is short unless a single evaluation is slow.
 */
export type InParts<T> = Generator<undefined, T, undefined>;

/** Runs all parts without a pause. */
export function whole<T>(parts: InParts<T>): T {
  for (;;) {
    const part = parts.next();
    if (part.done === true) return part.value;
  }
}
