/** A slow host can make a call reach the binding's `timeout`, so that never kills a mutant. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../../../conformance/runner/project/folder.ts';
import { project } from '../../runner/stateful/support.ts';

const folder = project();
mkdirSync(join(folder.path, 'node_modules'));
symlinkSync(packageRoot(), join(folder.path, 'node_modules/lockstep-consensus'), 'junction');

test.each([
  ['a handler', 'stall(s) ?? (s.x < 3 && s.x++)', 's'],
  ['`read`', 's.x < 3 && s.x++', 'stall(s) ?? s'],
])('a mutant that stalls %s is undecided', async (_, add, read) => {
  const name = `stall${add.length}`;
  folder.write({
    [`${name}.mjs`]: `export function stall(s) {
  if (s.isStalled) return new Promise(() => {});
}`,
    [`${name}-binding.mjs`]: `import { liveBinding } from 'lockstep-consensus/live';
import { stall } from './${name}.mjs';
export const counter = liveBinding({
  spec: 'Counter.tla',
  timeout: 1,
  create: () => ({ x: 0 }),
  copy: (s) => ({ ...s }),
  handlers: { Add: (s) => ${add}, Reset(s) { if (s.x === 3) s.x = 0; } },
  read: (s) => ${read},
});`,
  });
  const { out } = await folder.run(['mutate', `${name}-binding.mjs`, '--json', '--workers', '1']);
  expect(JSON.parse(out).mutants).toContainEqual(
    expect.objectContaining({
      verdict: 'incomplete',
      message: expect.stringContaining('`timeout` of 1 s'),
    }),
  );
});
