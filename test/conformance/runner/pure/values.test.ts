/** The specification's value decides how a plain value of pure code is read. */
import { describe, expect, test } from 'vitest';
import { module, project } from '../stateful/support.ts';
import { check } from './support.ts';

const folder = project();

/** The variable gets its value in the second step of one event, so no earlier state shows it. */
async function verdictFor(tla: string, value: unknown): Promise<string> {
  const files = module(
    'Value',
    String.raw`CONSTANTS A, B, Nil
VARIABLES n, v
Init == n = 0 /\ v = <<>>
Begin == n = 0 /\ n' = 1 /\ v' = v
Set == n = 1 /\ n' = 2 /\ v' = << ${tla} >>
Next == Begin \/ Set`,
    'A = a B = b Nil = Nil',
  );
  folder.write({
    ...files,
    'Value.tla': files['Value.tla']?.replace('Integers', 'TLC, Integers') ?? '',
  });
  const read = (n: number) => ({ n, v: n === 0 ? [] : [value] });
  const options = { spec: 'Value.tla', init: () => 0, events: ['Begin'], step: () => 2, read };
  return (await check(folder, options)).verdict;
}

test.each<[string, unknown]>([
  ['A', 'a'],
  ['"a"', 'a'],
  ['Nil', undefined],
  ['"none"', null],
  ['7', 7n],
  ['{2, 1}', [2, 1]],
  ['1..2', new Set([2, 1])],
  ['{[x |-> 1]}', new Set([{ x: 1 }, { x: 1 }])],
  ['<<2, 1>>', [2, 1]],
  ['{}', []],
  ['{}', null],
  ['<<>>', {}],
  ['<<>>', new Set()],
  ['[a |-> {A}, b |-> <<B>>]', { b: ['b'], a: ['a'] }],
  ['[a |-> 1]', new Map([['a', 1]])],
  ['[k \\in {A, B} |-> {k}]', { a: ['a'], b: ['b'] }],
  ['[k \\in {A} |-> 1]', [['a', 1]]],
  ['[i \\in 0..1 |-> i + 5]', [5, 6]],
  ['[i \\in 0..1 |-> i + 5]', { 0: 5, 1: 6 }],
  ['[i \\in 1..2 |-> i + 5]', { 1: 6, 2: 7 }],
  ['<<A, B>> :> 1', new Map([[['a', 'b'], 1]])],
  ['{{1}, {1, 2}}', [[2, 1], [1]]],
  ['<<{1}, <<1>>>>', [new Set([1]), [1]]],
])('%s may be %o', async (tla, value) => {
  expect(await verdictFor(tla, value)).toBe('identical');
});

test.each<[string, unknown]>([
  ['A', 'b'],
  ['1', '1'],
  ['1', 1.5],
  ['TRUE', 1],
  ['0', null],
  ['{1}', [1, 1]],
  ['{1}', [1, 'a']],
  ['{1}', [1, true]],
  ['<<1, 2>>', [2, 1]],
  ['[a |-> 1]', { a: 1, b: 2 }],
  ['[a |-> 1]', { a: 1, 2: 2 }],
  [
    '[k \\in {A} |-> 1]',
    [
      ['a', 1],
      ['a', 1],
    ],
  ],
  ['<<>>', new Error('lost')],
])('%s is not %o', async (tla, value) => {
  expect(await verdictFor(tla, value)).toBe('divergent');
});

describe('a variable whose value is a negative integer', () => {
  const lowering = (floor: number, step: (x: number) => number) => {
    const body = `VARIABLE x\nInit == x = 1\nLower == x > ${floor} /\\ x' = x - 1\nNext == Lower`;
    folder.write(module('Floor', body));
    const read = (x: number) => ({ x });
    return check(folder, { spec: 'Floor.tla', init: () => 1, events: ['Lower'], step, read });
  };

  test('passes if the specification has the same value', async () => {
    expect((await lowering(-2, (x) => Math.max(-2, x - 1))).claim).toMatch(/^IDENTICAL/);
  });

  test.each([-1, -2])('differs, and is shown, if only the code reaches %i', async (wrong) => {
    const { divergence } = await lowering(0, (x) => (x > 0 ? x - 1 : wrong));
    expect(divergence?.differences).toMatchObject([{ path: 'x', code: `${wrong}` }]);
  });
});

describe('a variable in `omit`', () => {
  const counting = (count: string) => {
    folder.write(
      module(
        'Flip',
        `VARIABLES on, flips\nInit == on = FALSE /\\ flips = 0\nFlip == on' = ~on /\\ flips' \\in ${count}\nNext == Flip\nFew == flips < 3`,
        '',
        'INVARIANT Few',
      ),
    );
    const Flip = ({ on }: { on: boolean }) => ({ on: !on });
    const options = { spec: 'Flip.tla', init: () => ({ on: false }), handlers: { Flip } };
    return check(folder, { ...options, omit: ['flips'] });
  };

  test('is tracked by the specification, and its invariants are checked', async () => {
    expect((await counting('{(flips + 1) % 3}')).claim).toMatch(/^IDENTICAL.*Not compared: flips/);
    expect((await counting('{(flips + 1) % 4}')).claim).toMatch(/^VIOLATED/);
  });

  test('is an error if the steps do not determine it', async () => {
    await expect(counting('{0, 1}')).rejects.toThrow('do not determine it');
  });
});
