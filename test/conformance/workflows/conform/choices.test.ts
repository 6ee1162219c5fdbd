import { afterAll, expect, onTestFinished, test } from 'vitest';
import { anyBinding } from '../../../../conformance/runner/compare/binding.ts';
import type { Accepted } from '../../../../conformance/runner/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder, spec } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());
folder.write(
  spec(
    'M',
    `Init == x = 0
Add == \\E n \\in {1, 2}, m \\in {0, 10} : x < 2 /\\ x' = x + n + m
Next == Add`,
    'INIT Init\nNEXT Next\n',
  ),
);

/** @param fields makes the fields of a call, which adds `add(n, m)` */
function check(
  fields: (n: number, m: number) => object,
  add: (n: number, m: number) => number,
  accept?: Accepted,
  amounts = [1, 2],
) {
  const calls = amounts.flatMap((n) =>
    [0, 10].map((m) => ({ type: 'Add' as const, ...fields(n, m), amount: add(n, m) })),
  );
  const binding = anyBinding<number, (typeof calls)[number]>({
    protocol: 'M',
    spec: 'M.tla',
    models: [{ name: 'default', config: 'M.cfg', size: 'default' }],
    accept,
    code: () => ({
      init: () => [0],
      actions: () => calls,
      next: (x, { amount }) => (x < 2 ? x + amount : undefined),
    }),
    refinement: (t) => ({
      variables: { x: (x) => t.int(x) },
      actions: { Add: () => [{ name: 'Add', parameters: [] }] },
    }),
    source: (name) => ({ file: '', name }),
  });
  return expectLockstep(binding, { root: folder.path });
}

const right = (n: number, m: number) => n + m;
const swapped = (n: number, m: number) => 3 - n + m;
const named = (n: number, m: number) => ({ n, m });

test('calls whose fields name their choices are checked exhaustively without a gap', async () => {
  const { proved, gaps } = await check(named, right);
  expect([proved, gaps]).toEqual([true, undefined]);
});

test('a call that has the result of another choice is a difference', async () => {
  await expect(check(named, swapped)).rejects.toThrow(
    /DIVERGENT +Add\(1, 0, 2\) has the result that the specification gives for another n and m/,
  );
});

test('a call that the specification refuses is a difference, even if its result is allowed', async () => {
  const clamped = (n: number, m: number) => Math.min(n, 2) + m;
  await expect(check(named, clamped, undefined, [1, 2, 3])).rejects.toThrow(
    /DIVERGENT +The code takes Add\(3, 0, 2\), but the specification does not/,
  );
});

test.each([
  ['have other names', (a: number, b: number) => ({ a, b }), 'no field tells the calls apart'],
  ['name only one choice', (a: number, m: number) => ({ a, m }), 'no field tells the calls apart'],
  ['have another form', (n: number, m: number) => ({ n: { n }, m }), 'has no choice with'],
])('a swap is a gap if the fields %s', async (_, fields, reason) => {
  const message = await check(fields, swapped).catch((error: Error) => error.message);
  expect(String(message).replace(/\s+/g, ' ')).toContain(reason);
  expect(message).toMatch(/accept: \{ unmatched: \['Add'\] \},\s+INCOMPLETE/);
});

test('a field of another form is no difference, even if a branch of the action lacks that choice', async () => {
  const other = new Folder();
  onTestFinished(() => other.remove());
  const body = `Init == x = 0
Add == x = 0 /\\ (x' = 3 \\/ \\E m \\in {1, 2} : x' = m)
Next == Add`;
  other.write(spec('M', body, 'INIT Init\nNEXT Next\n'));
  const binding = anyBinding<number, { type: 'Add'; m: { value: number } }>({
    protocol: 'M',
    spec: 'M.tla',
    models: [{ name: 'default', config: 'M.cfg', size: 'default' }],
    code: () => ({
      init: () => [0],
      actions: () => [1, 2, 3].map((value) => ({ type: 'Add', m: { value } })),
      next: (x, { m }) => (x === 0 ? m.value : undefined),
    }),
    refinement: (t) => ({
      variables: { x: (x) => t.int(x) },
      actions: { Add: () => [{ name: 'Add', parameters: [] }] },
    }),
    source: (name) => ({ file: '', name }),
  });
  await expect(expectLockstep(binding, { root: other.path })).rejects.toThrow('INCOMPLETE');
});

test('only the name of the action accepts its gap', async () => {
  const unnamed = () => ({});
  await expect(check(unnamed, right, { unmatched: ['Remove'] })).rejects.toThrow('INCOMPLETE');
  expect((await check(unnamed, right, { unmatched: ['Add'] })).gaps).toMatchObject([
    { kind: 'unmatched', name: 'Add', accepted: true },
  ]);
});
