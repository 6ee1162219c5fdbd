/**
 * An array with a repeated element is not a set, in pure code, in a stateful system and in a trace.
 */
import { expect, test } from 'vitest';
import { withProgram } from '../../../../conformance/checker/index.ts';
import { anyBinding } from '../../../../conformance/runner/compare/binding.ts';
import type { Tla, TlaValue } from '../../../../conformance/runner/compare/tla.ts';
import { loadSpec } from '../../../../conformance/runner/project/spec-files.ts';
import { differences } from '../../../../conformance/runner/replay/plain-values.ts';
import { check, module, project } from '../stateful/support.ts';
import { lockstep } from './at-once.ts';

const folder = project();

function specify(value: string): void {
  folder.write(
    module(
      'Fill',
      `VARIABLES x, done\nInit == x = {} /\\ done = FALSE\nFill == x' = ${value} /\\ done' = TRUE\nNext == Fill`,
    ),
  );
}

/** Returns the code's value of x if the sides differ. */
async function pure<T>(
  value: string,
  data: T,
  read: (t: Tla, data: T) => TlaValue,
): Promise<string | undefined> {
  specify(value);
  const { model } = await loadSpec(folder.path, 'Fill.tla', { config: 'Fill.cfg' });
  const binding = anyBinding<{ readonly data?: T }, { readonly type: 'Fill' }>({
    protocol: 'fill',
    spec: 'Fill.tla',
    models: [],
    code: () => ({ init: () => [{}], actions: () => [{ type: 'Fill' }], next: () => ({ data }) }),
    refinement: (t) => ({
      variables: {
        x: (s) => (s.data === undefined ? t.set([]) : read(t, s.data)),
        done: (s) => t.bool('data' in s),
      },
      actions: { Fill: () => [{ name: 'Fill', parameters: [] }] },
    }),
    source: (name) => ({ file: '', name }),
  });
  const { divergence } = withProgram(model, (program) =>
    binding.open((typed) => lockstep(program, typed)),
  );
  return divergence && model.heap.toText(divergence.code[0]?.[0] ?? 0);
}

const ints = (t: Tla, all: readonly number[]) => t.set(all.map(t.int));
const records = (t: Tla, all: Iterable<{ n: number }>) =>
  t.set([...all].map(({ n }) => t.record({ n: t.int(n) })));
const pairs = (t: Tla, all: readonly number[]) =>
  all.map((key, i) => [t.int(key), t.int(i)] as const);

test('pure code differs if its state repeats an element of a set or a key of a function', async () => {
  expect(await pure('{1, 2}', [2, 1, 2], ints)).toBe('[2, 1, 2] with the duplicate element 2');
  expect(
    await pure('{{1}}', [[1, 1]], (t, all) => t.set(all.map((one) => ints(t, one)))),
  ).toContain('duplicate element 1');
  expect(
    await pure('[a |-> {1}]', { a: [1, 1] }, (t, { a }) => t.record({ a: ints(t, a) })),
  ).toContain('duplicate element 1');
  expect(await pure('{[n |-> 1]}', new Set([{ n: 1 }, { n: 1 }]), records)).toContain(
    'duplicate element [n |-> 1]',
  );
  expect(await pure('[k \\in {5} |-> 1]', [5, 5], (t, all) => t.map(pairs(t, all)))).toContain(
    'duplicate key 5',
  );
  expect(await pure('{1}', [0, 1, 1], (t, all) => ints(t, all.filter(Boolean)))).toContain(
    'duplicate element 1',
  );
});

test('a pure binding may merge duplicates that it makes itself, or that it passes as a Set or Map', async () => {
  expect(
    await pure('{1, 2}', [2, 1, 2], (t, all) => t.set([...new Set(all.map(t.int))])),
  ).toBeUndefined();
  expect(
    await pure('[k \\in {5} |-> 1]', [5, 5], (t, all) => t.map([...new Map(pairs(t, all))])),
  ).toBeUndefined();
  expect(
    await pure('{1, 2}', { a: [1], b: [1, 2], ones: [1, 1, 1] }, (t, { a, b }) =>
      ints(t, [...a, ...b]),
    ),
  ).toBeUndefined();
  const log = [1, 2].map((index) => ({ index, n: 1 }));
  expect(await pure('{[n |-> 1]}', log, records)).toBeUndefined();
});

test.each<[string, unknown, unknown, string]>([
  ['{1, 2}', new Set([2, 1, 2]), [2, 1, 2], 'element 2'],
  ['{{1, 2}}', [[2, 1]], [[1, 2], new Set([2, 1])], 'element {1, 2}'],
  ['<<[a |-> {1}]>>', [{ a: [1] }], [{ a: [1, 1] }], 'element 1'],
  ['{[n |-> 1]}', [{ n: 1 }], new Set([{ n: 1 }, { n: 1 }]), 'element [n |-> 1]'],
  [
    '[k \\in {<<1>>} |-> 0]',
    new Map([[[1], 0]]),
    new Map([1, 1].map((k) => [[k], 0])),
    'key <<1>>',
  ],
])(
  'a stateful system differs if it repeats a part of %s',
  async (value, right, wrong, duplicate) => {
    specify(value);
    const run = (x: unknown) =>
      check(folder, {
        spec: 'Fill.tla',
        create: () => ({ done: false }),
        handlers: { Fill: (system) => void Object.assign(system, { done: true }) },
        read: ({ done }) => ({ done, x: done ? x : [] }),
      });
    expect((await run(right)).verdict).toBe('identical');
    expect((await run(wrong)).details).toContain(`duplicate ${duplicate}`);
  },
);

const PAIR = { '#set': [{ '#set': [1] }, 0] };

test.each<[string, unknown, unknown]>([
  ['{{1}, {2}}', [1, 1], { '#set': [1, 1] }],
  [
    '{[k \\in {<<1>>} |-> n] : n \\in 0 .. 1}',
    new Map([1, 1].map((k) => [[k], 0])),
    { '#set': [PAIR, PAIR] },
  ],
  ['{{1}, {2}}', [1, 'a'], { '#set': [1, 'a'] }],
  ['{1, 2}', 1.5, 1.5],
])(
  'an exported counterexample forbids what the code returned, even if that is no TLA+ value (%s, %j)',
  async (choices, wrong, pattern) => {
    const set = `Set == ~done /\\ done' = TRUE /\\ x' \\in ${choices}`;
    folder.write(
      module('Choose', `VARIABLES done, x\nInit == done = FALSE /\\ x = {}\n${set}\nNext == Set`),
    );
    const { paths } = await check(folder, {
      spec: 'Choose.tla',
      relation: 'refines',
      create: () => ({ done: false }),
      handlers: { Set: (system) => void Object.assign(system, { done: true }) },
      read: ({ done }) => ({ done, x: done ? wrong : [] }),
    });
    expect(paths?.[0].steps).toEqual([
      { action: { type: 'Set' }, changes: { done: true, x: { '#oneOf': [pattern] } }, wrong: true },
    ]);
  },
);

test('a replay without a specification names a duplicate', () => {
  const expected = { members: new Set(['a', 'b']) };
  expect(differences(expected, { members: ['b', 'a'] }, 'x')).toEqual([]);
  expect(differences(expected, { members: ['a', 'b', 'a'] }, 'x')).toEqual([
    { path: 'a duplicate element of x.members', trace: null, nearest: '"a"' },
  ]);
});
