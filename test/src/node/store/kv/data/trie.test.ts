import fc from 'fast-check';
import { expect, it } from 'vitest';
import { firstItem, itemAt, itemsOf, type Trie, withItem, withoutItem } from '../../../../../../src/node/store/kv/data/trie.ts';

/** Numbers that differ in their highest bits, in their lowest, or in few. */
const number = fc.oneof(
  fc.integer({ min: 0, max: 2 ** 32 - 1 }),
  fc.integer({ min: 0, max: 40 }),
  fc.integer({ min: 0, max: 40 }).map((n) => 2 ** 32 - 1 - n),
);

it('a trie does what a Map does, in the order of numbers, and never changes', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(number, fc.option(fc.nat(9))), { maxLength: 60 }), number, (changes, from) => {
      const map = new Map<number, number>();
      let trie: Trie<number>;
      for (const [at, item] of changes) {
        const before = [...itemsOf(trie)];
        const next: Trie<number> = item === null ? withoutItem(trie, at) : withItem(trie, at, item);
        expect([...itemsOf(trie)]).toEqual(before);
        trie = next;
        if (item === null) map.delete(at);
        else map.set(at, item);
        expect(itemAt(trie, at)).toBe(map.get(at));
      }
      const sorted = [...map].sort(([a], [b]) => a - b);
      expect([...itemsOf(trie)]).toEqual(sorted);
      expect([...itemsOf(trie, from)]).toEqual(sorted.filter(([at]) => at >= from));
      expect(firstItem(trie)).toEqual(sorted[0]);
    }),
  );
});
