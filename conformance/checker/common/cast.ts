/** The engine's unchecked casts. Each function explains why it is safe. */

/** Reads an element without a bounds check, because the caller has already checked the index. */
export function nth<T>(xs: ArrayLike<T>, i: number): T {
  return xs[i] as T;
}

/**
 * The same for hot loops over arrays of objects. V8 specializes a function for the arrays that it
 * has seen, and `nth` sees all kinds.
 */
export function objectAt<T extends object>(xs: readonly T[], i: number): T {
  return xs[i] as T;
}

/**
 * Gives a type to generated code from `new Function`. The compiler cannot check that type, so tests
 * compare the code's results with TLC's.
 */
export function linked<T>(f: unknown): T {
  return f as T;
}

/** Looks up the handler for a node in a table that has one handler for each kind of node. */
export function handlerFor<X extends { readonly k: string }, F>(
  table: { readonly [K in X['k']]: unknown },
  x: X,
): F {
  return table[x.k as X['k']] as F;
}
