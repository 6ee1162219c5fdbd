/**
 * A bounded queue in a ring buffer. The oldest item is at `first`, and the other items follow it,
 * wrapping around at the end.
 */
export class Ring<T> {
  private readonly cells: (T | undefined)[];
  private first = 0;
  private size = 0;

  constructor(capacity: number) {
    this.cells = Array.from({ length: capacity }, () => undefined);
  }

  /** Adds an item. Returns false if the ring is full. */
  put(item: T): boolean {
    if (this.size === this.cells.length) return false;
    this.cells[(this.first + this.size) % this.cells.length] = item;
    this.size++;
    return true;
  }

  /** Removes and returns the oldest item. Returns undefined if the ring is empty. */
  take(): T | undefined {
    if (this.size === 0) return undefined;
    const item = this.cells[this.first];
    this.cells[this.first] = undefined;
    this.first = (this.first + 1) % this.cells.length;
    this.size--;
    return item;
  }

  /** The items, oldest first. */
  items(): readonly T[] {
    const { cells, first, size } = this;
    return [...cells.slice(first), ...cells.slice(0, first)]
      .slice(0, size)
      .filter((item) => item !== undefined);
  }
}
