import { afterAll, expect, test } from 'vitest';
import { liveBinding } from '../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder, spec } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());
const root = folder.path;
const config = (max: number) => `CONSTANT Max = ${max}\nINIT Init\nNEXT Next\n`;
folder.write({
  ...spec(
    'M',
    `CONSTANT Max
Init == x = 0
Add == x < Max /\\ x' = x + 1
Reset == x = 2 /\\ x' = 0
Next == Add \\/ Reset`,
    config(1),
  ),
  'Two.cfg': config(2),
});

function binding(size: 'default' | 'large') {
  return liveBinding({
    spec: 'M.tla',
    models: [
      { name: 'one', config: 'M.cfg' },
      { name: 'two', config: 'Two.cfg', size },
    ],
    create: ({ Max }) => ({ x: 0, max: Number(Max) }),
    handlers: {
      Add: (s) => void (s.x < s.max && s.x++),
      Reset: (s) => void (s.x === 2 && Object.assign(s, { x: 0 })),
    },
    read: ({ x }) => ({ x }),
  });
}

test('an action is no gap if another model takes it', async () => {
  expect((await expectLockstep(binding('default'), { root })).gaps).toBeUndefined();
});

test('an untaken action is only stated if the user has left out a default model', async () => {
  const { claim } = await expectLockstep(binding('default'), { root, model: 'one' });
  expect(claim).toContain('Never taken: Reset');
});

test('naming all default models leaves the gap', async () => {
  await expect(expectLockstep(binding('large'), { root, model: 'one' })).rejects.toThrow(
    "accept: { untaken: ['Reset'] },",
  );
});

test("coverage: 'none' is an error that says what replaces it", async () => {
  const options = JSON.parse('{ "coverage": "none" }');
  await expect(expectLockstep(binding('default'), options)).rejects.toThrow('accept: { untaken:');
});
