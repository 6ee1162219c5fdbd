/** A review pairs the code of a pure binding with its rules, even without a `source`. */
import { expect, test } from 'vitest';
import { Dial, type Edit, reviewArgs } from './support.ts';

const SPEC = String.raw`---- MODULE Gauge ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Raise == x < 3 /\ x' = x + 1
Drop == x > 0 /\ x' = 0
Next == Raise \/ Drop
====`;

const CODE = `export function raise({ x }) {
  return x < 3 ? { x: x + 1 } : undefined;
}
export function reduce({ x }, { type }) {
  if (type === 'tick') return x <= 2 ? { x: x + 1 } : undefined;
  return { x: 0 };
}`;

const HANDLERS = 'handlers: { Raise: (s) => raise(s), Drop: (s) => (s.x > 0 ? { x: 0 } : s) }';
const REDUCER = `step: reduce, events: [{ type: 'tick' }, { type: 'clear' }],
  steps: { tick: [{ type: 'Raise' }], clear: [{ type: 'Drop' }] }`;

async function review(options: string, ...edits: readonly Edit[]): Promise<string> {
  const project = new Dial({
    'Gauge.tla': SPEC,
    'Gauge.cfg': 'INIT Init NEXT Next',
    'gauge.js': CODE,
    'binding.js': `import { pureBinding } from 'lockstep-consensus/conformance';
import { raise, reduce } from './gauge.js';
export const gauge = pureBinding({ spec: 'Gauge.tla', init: () => ({ x: 0 }), ${options} });`,
  });
  const { out } = await project
    .commit()
    .edit(...edits)
    .run(reviewArgs('HEAD'));
  return out;
}

test.each([
  ['a handler', HANDLERS, 'x < 3', 'raise'],
  ['a reducer', REDUCER, 'x <= 2', 'reduce'],
])('a weakened guard in %s is shown beside its rule', async (_, options, guard, name) => {
  const out = await review(options, ['gauge.js', guard, 'x < 4']);
  const [section] = out.split('\n\n');
  expect(section).toMatch(/^Raise is possible where it was not before/);
  expect(section).toMatch(new RegExp(`Raise == .*function ${name}\\(`, 's'));
  expect(section).toContain('false in the specification: x < 3\n');
  expect(out.match(/code: gauge.js/g)).toHaveLength(1);
});

test('an event and its action count as one change', async () => {
  const out = await review(
    REDUCER,
    ['gauge.js', 'x <= 2', 'x < 2'],
    ['Gauge.tla', 'x < 3', 'x < 2'],
  );
  expect(out).toMatch(/^Raise is no longer possible.*, in code and specification/);
  expect(out).toMatch(/^CHANGED +The steps of 1 action differ.*agree within the bounds\.$/m);
});
