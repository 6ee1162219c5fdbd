/** A review fails without an option, unless it has only found a change. */
import { expect, test } from 'vitest';
import { Dial, type Edit } from './support.ts';

const BUG: Edit = ['stride.js', '1', '2'];
const HARMLESS: Edit = ['stride.js', '1', '2 - 1'];
const WEAKER: Edit = ['Dial.cfg', 'Safe Nested', 'Safe'];

function review(project: Dial, ...more: readonly string[]) {
  const mutants = more.includes('--quick') ? [] : ['--mutant-seconds', '0'];
  const reports = ['--json', '--reporter', 'junit=junit.xml'];
  return project.run(['review', 'HEAD', '--workers', '1', ...mutants, ...reports, ...more]);
}

test.each<[string, number, string, Edit, readonly string[]]>([
  ['unchanged', 0, 'exhaustive', HARMLESS, []],
  ['changed', 0, 'tested', WEAKER, []],
  ['changed', 20, 'failed', WEAKER, ['--exit-code']],
  ['refuted', 20, 'failed', BUG, []],
  ['refuted', 20, 'failed', BUG, ['--quick']],
  ['violated', 12, 'failed', ['Dial.tla', 'Top == 5', 'Top == 2'], []],
  ['incomplete', 21, 'incomplete', HARMLESS, ['--max-states', '1']],
  ['incomplete', 21, 'incomplete', WEAKER, ['--max-states', '1']],
])('%s exits with %i, and the reports agree', async (verdict, exit, outcome, edit, flags) => {
  const project = new Dial().commit().edit(edit);
  const { code, out } = await review(project, ...flags);
  expect(JSON.parse(out)).toMatchObject({ verdict, outcome });
  expect(code).toBe(exit);
  expect(/<(failure|error)\b/.test(project.read('junit.xml'))).toBe(exit !== 0);
});

test('no acceptance lets a review pass whose new version was cut short', async () => {
  const project = new Dial().commit().edit(HARMLESS);
  expect((await review(project, '--max-states', '1', '--accept', 'uncompared=dial')).code).toBe(21);
});

/** Pure code that counts up to `top`. */
function counter(config: string, top: number): Dial {
  return new Dial({
    'Dial.cfg': config,
    'binding.js': `import { anyBinding } from 'lockstep-consensus/conformance';
import { top } from './top.js';
export const dial = anyBinding({
  protocol: 'dial',
  spec: 'Dial.tla',
  models: [{ name: 'one', config: 'Dial.cfg', size: 'default' }],
  code: () => ({
    init: () => [0],
    actions: () => [{ type: 'Turn' }],
    next: (x) => (x + 1) % top,
  }),
  refinement: (t) => ({
    variables: { x: (x) => t.int(x) },
    actions: { Turn: () => [{ name: 'Turn', parameters: [] }] },
  }),
});`,
    'top.js': `export const top = ${top};`,
  }).commit();
}

test('a model that has grown much larger is still checked to its end', async () => {
  const project = counter('CONSTANT Size = 4\nINIT Init\nNEXT Turn', 4);
  project.edit(['Dial.tla', '% Size', '% 12000'], ['top.js', '4', '12000']);
  expect((await review(project)).code).toBe(0);
  project.edit(['top.js', '12000', '11999']);
  expect((await review(project)).code).toBe(20);
});

test('a difference beyond the constraints refutes the change, as in conform', async () => {
  const project = counter('CONSTANT Size = 50\nINIT Init\nNEXT Turn\nCONSTRAINT Safe', 50);
  const { code, out } = await review(project.edit(['top.js', '50', '20']));
  expect(JSON.parse(out).verdict).toBe('refuted');
  expect(code).toBe(20);
});
