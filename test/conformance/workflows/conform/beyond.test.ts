import { afterAll, expect, test } from 'vitest';
import { anyBinding } from '../../../../conformance/runner/compare/binding.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder, spec } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

function check(step: string, next: (x: number) => number, beyond: readonly string[] = []) {
  const body = `Init == x = 1
Add == x' = ${step}
Next == Add
Small == x < 4
Medium == x < 20
Slow == x' < 30`;
  const bounds = 'CONSTRAINT Small Medium\nACTION_CONSTRAINT Slow';
  folder.write(spec('M', body, `INIT Init\nNEXT Next\n${bounds}\n`));
  const binding = anyBinding<number, { type: 'Add' }>({
    protocol: 'M',
    spec: 'M.tla',
    models: [{ name: 'default', config: 'M.cfg', size: 'default' }],
    accept: { beyond },
    code: () => ({ init: () => [1], actions: () => [{ type: 'Add' }], next }),
    refinement: (t) => ({
      variables: { x: (x) => t.int(x) },
      actions: { Add: () => [{ name: 'Add', parameters: [] }] },
    }),
    source: (name) => ({ file: '', name }),
  });
  return expectLockstep(binding, { root: folder.path });
}

const wrongAt = (at: number) => (x: number) => (x === at ? x : x + 1);

test('a difference beyond the constraints fails, and names the line that keeps them', async () => {
  await expect(check('x + 1', wrongAt(40))).rejects.toThrow(
    /39 steps.*accept: \{ beyond: \['Small', 'Medium', 'Slow'\] \},.*DIVERGENT/s,
  );
});

test.each([
  ['Medium', 19],
  ['Slow', 29],
])('the runs keep the accepted constraint %s, and leave the others', async (name, last) => {
  await expect(check('x + 1', wrongAt(last), [name])).rejects.toThrow('DIVERGENT');
  expect((await check('x + 1', wrongAt(last + 1), [name])).gaps).toMatchObject([
    { kind: 'beyond', name, accepted: true },
  ]);
});

test('correct code whose numbers grow quickly needs no acceptance', async () => {
  const { proved, gaps } = await check('x * 10', (x) => x * 10);
  expect([proved, gaps]).toEqual([true, undefined]);
});
