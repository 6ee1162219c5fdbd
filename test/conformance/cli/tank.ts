/** A project with a listed, an unlisted and an extending model. Its code is wrong above level 6. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { packageRoot } from '../../../conformance/runner/index-node.ts';
import { Folder, spec } from './support.ts';

const config = (size: string) => `INIT Init NEXT Next INVARIANT Fits CONSTANT Size ${size}\n`;

const TANK = `CONSTANT Size
Init == x = 0
Fill == x < Size /\\ x' = x + 1
Drain == x > 0 /\\ x' = x - 1
Next == Fill \\/ Drain
Fits == x \\in 0..Size`;

export const tankBinding = (models: readonly object[], protocol = 'tank') => `anyBinding({
  protocol: '${protocol}',
  spec: 'Tank.tla',
  models: ${JSON.stringify(models)},
  code(constant) {
    const size = constant('Size');
    return {
      init: () => [0],
      actions: () => [{ type: 'Fill' }, { type: 'Drain' }],
      next: (x, { type }) => step(x, type, size),
    };
  },
  refinement: (t) => ({
    variables: { x: (x) => t.int(x) },
    actions: { Fill: () => [{ name: 'Fill', parameters: [] }], Drain: () => [{ name: 'Drain', parameters: [] }] },
  }),
})`;

export const IMPORTS = `import { anyBinding } from 'lockstep-consensus/conformance';
import { step } from './tank.mjs';
`;

export function tankProject() {
  const project = new Folder();
  mkdirSync(join(project.path, 'node_modules'));
  symlinkSync(packageRoot(), join(project.path, 'node_modules/lockstep-consensus'));
  project.write({
    ...spec('Tank', TANK, config('= 2')),
    'Three.cfg': config('= 3'),
    'models/Tank_four.cfg': config('= 4'),
    'MCTank.tla': '---- MODULE MCTank ----\nEXTENDS Tank\nFive == 5\n====\n',
    'MCTank.cfg': config('<- Five'),
    'tank.mjs': `export function step(x, type, size) {
  if (type === 'Drain') return x > 0 ? x - 1 : undefined;
  return x < Math.min(size, 6) ? x + 1 : undefined;
}`,
    'binding.mjs': `${IMPORTS}export const tank = ${tankBinding([
      { name: 'default', config: 'Tank.cfg', size: 'default' },
      { name: 'listed', config: 'Three.cfg', size: 'large' },
    ])};`,
  });
  return project;
}

/** The arguments of the command that follows a label. */
export function suggested(text: string, label: string) {
  return new RegExp(`${label}\\s+lockstep (.*)`).exec(text)?.[1] ?? expect.fail(text);
}
