/** Keys whose hashes collide, in pairs. */
export const COLLIDING: readonly (readonly [string, string])[] = [
  ['c1ml7mq2', 'c14gcd1k'],
  ['c1wdc5cy', 'c1hpfcac'],
  ['ccmph42', 'cyya3qk'],
  ['cxnzk6h', 'c353hse'],
];

/**
 * Returns a seeded generator of integers in [0, limit). Trees only get deep with more steps than
 * fast-check can shrink.
 */
export function seeded(seed: number): (limit: number) => number {
  let state = seed;
  return (limit) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
}
