import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Heap, K_LONG, K_SEQ } from '../../../../conformance/checker/values/heap.ts';
import { unpackValues, ValuePacker } from '../../../../conformance/checker/values/transfer.ts';

function treeHeap(): Heap {
  const heap = new Heap();
  heap.lists = true;
  return heap;
}

function sequence(heap: Heap, items: readonly number[]): number {
  const base = heap.begin();
  for (const n of items) heap.push(heap.int(n));
  return heap.seqFrom(base);
}

function itemsOf(heap: Heap, s: number): readonly number[] {
  return Array.from({ length: heap.len(s) }, (_, i) => heap.intVal(heap.at(s, i + 1)));
}

/** An operation on a sequence. `at` is a fraction of its length. */
const change = fc.record({
  kind: fc.constantFrom('append', 'subSeq', 'concat', 'tail', 'except'),
  at: fc.double({ min: 0, max: 0.999, noNaN: true }),
  to: fc.double({ min: 0, max: 0.999, noNaN: true }),
  n: fc.nat(3),
});

function changed(
  heap: Heap,
  s: number,
  items: readonly number[],
  c: typeof change extends fc.Arbitrary<infer T> ? T : never,
): [number, readonly number[]] {
  const i = Math.floor(c.at * items.length);
  const j = Math.floor(c.to * items.length);
  if (c.kind === 'append') return [heap.append(s, heap.int(c.n)), [...items, c.n]];
  if (c.kind === 'concat') {
    const more = items.slice(i, i + 80);
    return [heap.concat(s, sequence(heap, more)), [...items, ...more]];
  }
  if (items.length === 0) return [s, items];
  if (c.kind === 'tail') return [heap.tail(s), items.slice(1)];
  if (c.kind === 'except')
    return [
      heap.except(s, heap.int(i + 1), heap.int(c.n)),
      items.map((x, k) => (k === i ? c.n : x)),
    ];
  return i > j ? [s, items] : [heap.subSeq(s, i + 1, j + 1), items.slice(i, j + 1)];
}

describe('long sequences as trees', () => {
  test('a long sequence that is stored as a tree has the same elements as a JavaScript array after the same random operations', () => {
    fc.assert(
      fc.property(
        fc.array(fc.nat(3), { maxLength: 300, size: 'max' }),
        fc.array(change, { maxLength: 12 }),
        (first, changes) => {
          const heap = treeHeap();
          let s: number = sequence(heap, first);
          let items: readonly number[] = first;
          for (const c of changes) [s, items] = changed(heap, s, items, c);
          expect(itemsOf(heap, s)).toEqual(items);
          expect(heap.kind(s)).toBe(items.length > 32 ? K_LONG : K_SEQ);
          expect(sequence(heap, items)).toBe(s);
          expect(heap.toText(s)).toBe(`<<${items.join(', ')}>>`);
          expect(heap.size(heap.norm(heap.domain(s)))).toBe(items.length);
        },
      ),
    );
  });

  // At these lengths a tree gets another level, or its last block is full.
  test.each([32, 72, 520, 4104, 32_776])(
    'equal sequences of about %i elements are interned as one value, whether built directly or with Append, SubSeq and EXCEPT',
    (length) => {
      const around = fc.integer({ min: length - 2, max: length + 2 });
      const places = fc.array(
        fc.tuple(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), fc.nat(3)),
        { maxLength: 6 },
      );
      const heap = treeHeap();
      const all = Array.from({ length: length + 60 }, (_, i) => i % 11);
      const longer = sequence(heap, all);
      fc.assert(
        fc.property(around, around, places, (n, m, replaced) => {
          const items = all.slice(0, m);
          let s = heap.subSeq(longer, 1, n);
          for (let i = n; i < m; i++) s = heap.append(s, heap.int(all[i] ?? -1));
          s = heap.subSeq(s, 1, Math.min(n, m));
          s = heap.concat(s, sequence(heap, all.slice(n, m)));
          for (const [part, x] of replaced) {
            const i = Math.floor(part * m);
            items[i] = x;
            s = heap.except(s, heap.int(i + 1), heap.int(x));
          }
          expect(s).toBe(sequence(heap, items));
          for (const i of [0, m >> 1, m - 17, m - 1])
            expect(heap.at(s, i + 1)).toBe(heap.int(items[i] ?? -1));
        }),
        { numRuns: 25 },
      );
    },
  );

  test('two sequences compare in the same order whether they are stored as trees or as arrays', () => {
    const near = fc.tuple(
      fc.integer({ min: 0, max: 200 }),
      fc.integer({ min: 30, max: 200 }),
      fc.nat(2),
    );
    fc.assert(
      fc.property(near, near, (a, b) => {
        const items = ([at, length, n]: readonly [number, number, number]): readonly number[] =>
          Array.from({ length }, (_, i) => (i === at ? n : 1));
        const trees = treeHeap();
        const blocks = new Heap();
        const order = (heap: Heap): number =>
          Math.sign(heap.cmp(sequence(heap, items(a)), sequence(heap, items(b))));
        expect(order(trees)).toBe(order(blocks));
        expect(trees.eq(sequence(trees, items(a)), sequence(trees, items(b)))).toBe(
          order(blocks) === 0,
        );
      }),
    );
  });

  test('a sequence of 30,000 elements keeps all its elements when it is serialized and deserialized', () => {
    const from = treeHeap();
    const to = treeHeap();
    const items = Array.from({ length: 30_000 }, (_, i) => i % 7);
    const packer = new ValuePacker(from);
    const reference = packer.add(sequence(from, items));
    expect(itemsOf(to, unpackValues(to, packer.packed())(reference))).toEqual(items);
  });

  test('Append, EXCEPT and SubSeq on a sequence of 200,000 elements allocate little memory', () => {
    const heap = treeHeap();
    let s = heap.emptySeq;
    for (let i = 0; i < 200_000; i++) s = heap.append(s, heap.int(i));
    expect(heap.len(s)).toBe(200_000);
    // A block for each length would take 80 GB.
    expect(heap.bytes()).toBeLessThan(100_000_000);
    const before = heap.count;
    for (let i = 1; i <= 1000; i++) s = heap.except(s, heap.int(i * 199), heap.int(-i));
    for (let i = 1; i <= 1000; i++) expect(heap.len(heap.subSeq(s, 1, i * 199))).toBe(i * 199);
    // Each operation allocates only the nodes on one path to the root.
    expect(heap.count - before).toBeLessThan(14_000);
  });
});
