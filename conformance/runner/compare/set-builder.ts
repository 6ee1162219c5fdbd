/**
 * Builds sets faster than the heap alone, because a binding converts many sets of nearly the same
 * messages.
 */
import { type Heap, pushed, setOf, TlaError } from '../../checker/index.ts';

/**
 * The cache has 2^ORDER_BITS entries of three words: two values, and the result of comparing them.
 */
const ORDER_BITS = 14;
/** A larger set is sorted by the heap, because insertion takes quadratic time. */
const MAX_INSERTED = 256;

/**
 * Returns a function like `setOf` that caches the comparisons of elements. The function throws a
 * TlaError if they are not comparable.
 */
export function setBuilder(heap: Heap): (elements: readonly number[]) => number {
  const orders = new Int32Array(3 << ORDER_BITS);
  const order = (a: number, b: number): number => {
    const at = 3 * (Math.imul(Math.imul(a, 0x2c1b3c6d) + b, 0x9e3779b1) >>> (32 - ORDER_BITS));
    if (orders[at] !== a || orders[at + 1] !== b) {
      orders[at + 2] = Math.sign(heap.cmp(a, b));
      orders[at] = a;
      orders[at + 1] = b;
    }
    return orders[at + 2] ?? 0;
  };
  return (elements) => {
    if (elements.length < 3 || elements.length > MAX_INSERTED) return setOf(heap, elements);
    const sorted: number[] = [];
    try {
      // A binding in JavaScript may pass anything, which the heap also coerces to an integer.
      for (const element of elements) insert(sorted, element | 0, order);
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      // The heap may name other elements in its error, because it compares them in another order.
      return setOf(heap, elements);
    }
    return heap.setFromSorted(pushed(heap, sorted));
  };
}

function insert(sorted: number[], element: number, order: (a: number, b: number) => number): void {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const sign = order(element, sorted[middle] ?? element);
    if (sign === 0) return;
    if (sign < 0) high = middle;
    else low = middle + 1;
  }
  sorted.push(element);
  for (let i = sorted.length - 1; i > low; i--) sorted[i] = sorted[i - 1] ?? element;
  sorted[low] = element;
}
