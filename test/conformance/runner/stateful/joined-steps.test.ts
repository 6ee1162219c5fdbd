/** Steps that the code takes only within other calls. */
import { expect, test } from 'vitest';
import type { World } from '../../../../conformance/runner/stateful/index.ts';
import { check, module, project } from './support.ts';

const folder = project();
folder.write(
  module(
    'Buffer',
    `VARIABLE size
Init == size = 0
Write == size < 2 /\\ size' = size + 1
Flush == size = 2 /\\ size' = 0
Next == Write \\/ Flush`,
  ),
);

function buffer(flushes: boolean) {
  function Write(s: { size: number }, _: unknown, world: World): void {
    if (s.size === 2) return;
    s.size += 1;
    world.took({ type: 'Write' });
    if (s.size < 2 || !flushes) return;
    s.size = 0;
    world.took({ type: 'Flush' });
    world.owes({ type: 'Flush' });
  }
  return {
    spec: 'Buffer.tla',
    relation: 'refines' as const,
    create: () => ({ size: 0 }),
    handlers: { Write },
    read: ({ size }: { size: number }) => ({ size }),
  };
}

test('a step that a call reports counts as taken, with an empty handler or with none', async () => {
  const options = buffer(true);
  expect((await check(folder, options)).claim).toMatch(/^REFINES/);
  const handlers = { ...options.handlers, Flush() {} };
  expect((await check(folder, { ...options, handlers })).claim).toMatch(/^REFINES/);
});

test('a step that no call reports and that has no handler is untaken', async () => {
  expect((await check(folder, buffer(false))).gaps).toContain('untaken Flush');
});

test('without the relation `refines`, every action needs a handler', async () => {
  await expect(check(folder, { ...buffer(true), relation: 'identical' })).rejects.toThrow(
    'handlers.Flush is missing',
  );
});
