/** A review of a bug ends with the new version's check, and runs the old code along one path. */
import { expect, onTestFinished, test } from 'vitest';
import { Folder } from '../../cli/support.ts';
import { Dial, type Edit, reviewArgs } from './support.ts';

const LIVE = `import { liveBinding } from 'lockstep-consensus/live';
import { turn } from './turn.js';
export const dial = liveBinding({
  spec: 'Dial.tla',
  models: [{ name: 'small', config: 'Dial.cfg' }, { name: 'large', config: 'Large.cfg' }],
  create: ({ Size }) => ({ x: 0, Size }),
  handlers: { Turn(dial) { dial.x = turn(dial.x, dial.Size); } },
  read: ({ x }) => ({ x }),
});`;

const PURE = `import { pureBinding } from 'lockstep-consensus/conformance';
import { turn } from './turn.js';
export const dial = pureBinding({
  spec: 'Dial.tla',
  models: [{ name: 'small', config: 'Dial.cfg' }, { name: 'large', config: 'Large.cfg' }],
  init: () => ({ x: 0 }),
  handlers: { Turn: ({ x }, _, { Size }) => ({ x: turn(x, Size) }) },
});`;

/** The small model has only the positions 0 to 3. */
const BUG: Edit = ['turn.js', 'return (x + 1)', 'return (x + (x === 5 ? 2 : 1))'];

/** Reviews the bug. The old code logs the size of the model in each of its calls. */
async function review(binding: string, size: number) {
  const logs = new Folder();
  onTestFinished(() => logs.remove());
  logs.write({ calls: '' });
  const log = `appendFileSync(${JSON.stringify(`${logs.path}/calls`)}, size + ' ');`;
  const project = new Dial({
    'binding.js': binding,
    'Dial.cfg': 'CONSTANT Size = 4 INIT Init NEXT Turn',
    'Large.cfg': `CONSTANT Size = ${size} INIT Init NEXT Turn`,
    'turn.js': `import { appendFileSync } from 'node:fs';
export function turn(x, size) {
  ${log}
  return (x + 1) % size;
}`,
  });
  project.commit().edit(BUG, ['turn.js', log, '']);

  const ran = await project.run(reviewArgs('HEAD'), { columns: 1000 });
  return { ...ran, oldCalls: logs.read('calls').trim().split(' ').map(Number) };
}

test.each([
  ['a stateful binding', LIVE],
  ['pure code', PURE],
])('with %s, the old code only follows the counterexample', async (_, binding) => {
  const { code, out, oldCalls } = await review(binding, 30);
  expect(code).toBe(20);
  expect(out).toMatch(/- before: x: 5 -> 6\n +\+ now: x: 5 -> 7/);
  expect(out).toMatch(/^Not checked +other changes and faults/m);
  expect(out).not.toMatch(/Partly|INCOMPLETE/);
  expect(new Set(oldCalls)).toEqual(new Set([30]));

  expect((await review(binding, 300)).oldCalls).toHaveLength(oldCalls.length);
});

test('a wrong state is blamed on the code, although the specification is undefined there', async () => {
  const project = new Dial({
    'Bag.tla': String.raw`---- MODULE Bag ----
VARIABLE held
Init == held = {}
Put == held' = held \cup {1}
====`,
    'Bag.cfg': 'INIT Init NEXT Put',
    'binding.js': `import { pureBinding } from 'lockstep-consensus/conformance';
export const bag = pureBinding({
  spec: 'Bag.tla',
  init: () => ({ held: new Set() }),
  handlers: { Put: ({ held }) => ({ held: new Set([...held, 1]) }) },
});`,
  });
  project
    .commit()
    .edit(['binding.js', 'new Set([...held, 1])', 'held.size > 0 ? 7 : new Set([1])']);
  expect((await project.run(reviewArgs('HEAD'))).code).toBe(20);
});

test('an edit that only the check reaches, beyond a constraint, counts as reached', async () => {
  const project = new Dial({
    'binding.js': PURE.replace(/models: .*/, ''),
    'Dial.cfg': 'CONSTANT Size = 20 INIT Init NEXT Turn CONSTRAINT Safe',
    'turn.js': 'export const turn = (x, size) => (x + 1) % size;',
  }).commit();
  const shortcut = (at: number) =>
    project.write({
      'turn.js': `export const turn = (x, size) => (x === ${at} ? x + 1 : (x + 1) % size);`,
    });

  shortcut(10);
  expect((await project.run(reviewArgs('HEAD'))).out).toMatch(/^UNCHANGED/m);
  shortcut(30);
  expect((await project.run(reviewArgs('HEAD'))).out).toMatch(/^UNREACHED/m);
});

test('a version that has passed its check is compared whole, however much it has grown', async () => {
  const project = new Dial({
    'binding.js': PURE.replace(/models: .*/, ''),
    'Dial.cfg': 'CONSTANT Size = 12000 INIT Init NEXT Turn',
    'turn.js': 'export const turn = (x, size) => (x + 1) % 4;',
  });
  project.edit(['Dial.tla', '% Size', '% 4']).commit();
  project.edit(['Dial.tla', '% 4', '% Size'], ['turn.js', '% 4', '% size']);

  const { out } = await project.run(reviewArgs('HEAD'));
  expect(out).toMatch(/^CHANGED/m);
  expect(out).not.toContain('Partly explored');
});
