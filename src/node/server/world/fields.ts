import { asRead } from '../../../core/assert.ts';
import { read } from '../../../core/index.ts';

type Readers<T> = { readonly [K in keyof T]: read.Reader<T[K]> };

/**
 * Like `read.object`, but allows other fields, because later releases may add some. An invalid
 * optional field counts as missing.
 */
export function withFields<T, U = object>(
  required: Readers<T>,
  optional?: Readers<U>,
): read.Reader<NoInfer<T & Partial<U>>> {
  const readers = Object.entries<read.Reader<unknown>>({ ...required, ...optional });
  return (x) => {
    const found: Record<string, unknown> = {};
    for (const [name, reader] of readers) {
      const value = reader(read.peek(x, name));
      if (value !== undefined) found[name] = value;
      else if (name in required) return undefined;
    }
    return asRead(found);
  };
}

export function oneOf<T>(values: readonly T[]): read.Reader<T> {
  return (x) => values.find((known) => known === x);
}

/** Leaves out the fields that are `undefined`, so that they do not hide a default. */
export function defined<T extends object>(
  fields: T,
): { readonly [K in keyof T]?: Exclude<T[K], undefined> } {
  return asRead(
    Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)),
  );
}
