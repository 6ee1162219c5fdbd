/**
 * A long computation in parts. Between two of them whoever runs it may do something else, such as hear a signal; it must then go on where it was. Each
 * part takes a moment, unless one evaluation takes longer.
 */
export type InParts<T> = Generator<undefined, T, undefined>;

/** Runs all parts without a pause. */
export function whole<T>(parts: InParts<T>): T {
  for (;;) {
    const part = parts.next();
    if (part.done === true) return part.value;
  }
}
