/**
 * A bounded queue in a ring of cells: the oldest item is at `first`, the others follow, and the first cell follows the last one.
 * `size` tells a full ring from an empty one, in both of which the next free cell is at `first`.
 */
export interface Ring<T> {
  readonly cells: readonly (T | undefined)[];
  readonly first: number;
  readonly size: number;
}

export function emptyRing<T>(capacity: number): Ring<T> {
  return { cells: Array.from({ length: capacity }, () => undefined), first: 0, size: 0 };
}

/** The ring with one more item, or undefined if it is full. */
export function put<T>({ cells, first, size }: Ring<T>, item: T): Ring<T> | undefined {
  if (size === cells.length) return undefined;
  return { cells: cells.with((first + size) % cells.length, item), first, size: size + 1 };
}

/** The oldest item, and the ring without it, or undefined if it is empty. */
export function take<T>({ cells, first, size }: Ring<T>): { readonly item: T; readonly rest: Ring<T> } | undefined {
  const item = cells[first];
  if (size === 0 || item === undefined) return undefined;
  return { item, rest: { cells: cells.with(first, undefined), first: (first + 1) % cells.length, size: size - 1 } };
}

/** The items in the ring, oldest first. */
export function itemsOf<T>({ cells, first, size }: Ring<T>): readonly T[] {
  return [...cells.slice(first), ...cells.slice(0, first)].slice(0, size).filter((x) => x !== undefined);
}
