/** The option `returns` in a binding with a specification. */
import { expect, test } from 'vitest';
import { UNCHANGED } from '../../../../conformance/runner/stateful/index.ts';
import { check, module, project } from './support.ts';

const folder = project();
folder.write(
  module(
    'Stack',
    `CONSTANT Item
VARIABLES items, last
Init == items = <<>> /\\ last = [reply |-> "none"]
Push(x) == Len(items) < 2 /\\ items' = <<x>> \\o items /\\ UNCHANGED last
Pop == items # <<>> /\\ items' = Tail(items) /\\ last' = [reply |-> Head(items)]
Next == Pop \\/ \\E x \\in Item : Push(x)`,
    'Item = {a, b}',
  ),
);

function stack(pop: (items: unknown[]) => unknown = (items) => items.shift()) {
  return {
    spec: 'Stack.tla',
    returns: { variable: 'last.reply', initial: 'none' },
    create: (): unknown[] => [],
    handlers: {
      Pop: (items: unknown[]): unknown => (items.length > 0 ? pop(items) : UNCHANGED),
      Push(items: unknown[], { x }: Record<string, string>): unknown {
        if (items.length < 2) items.unshift(x);
        return UNCHANGED;
      },
    },
    read: (items: unknown[]): object => ({ items }),
  };
}

test.each([
  ['a synchronous result', stack()],
  ['a result with copy', { ...stack(), copy: (items: unknown[]) => [...items] }],
])('%s is compared in every state', async (_, binding) => {
  expect((await check(folder, binding)).claim).toMatch(
    /^IDENTICAL Checked every.* all 21 reachable states.*Variables: items, last\./,
  );
});

test('the result of a promise is compared in every state', async () => {
  const { claim } = await check(
    folder,
    stack(async (items) => items.shift()),
  );
  expect(claim).toMatch(/^TESTED No difference in 21 states.*Variables: items, last\./);
});

test.each([
  ['the wrong element', (items: unknown[]) => [items.at(-1), items.shift()][0]],
  ['nothing', (items: unknown[]) => void items.shift()],
])('code that changes its state correctly but returns %s differs', async (_, pop) => {
  expect(await check(folder, stack(pop))).toMatchObject({
    verdict: 'divergent',
    details: expect.stringContaining('last.reply'),
  });
});

test.each<[string, object, string]>([
  [
    'read also returns the field',
    { read: (items: unknown) => ({ items, last: { reply: 'none' } }) },
    'must leave out last.reply',
  ],
  [
    'read returns no record above the field',
    { read: (items: unknown) => ({ items, last: 1 }) },
    'must leave out last.reply',
  ],
  ['the variable is misspelled', { returns: { variable: 'lats', initial: 0 } }, 'not a variable'],
  ['the initial value is missing', { returns: { variable: 'last' } }, 'returns must be an object'],
])('a binding is rejected if %s', async (_, more, message) => {
  await expect(check(folder, { ...stack(), ...more })).rejects.toThrow(message);
});
