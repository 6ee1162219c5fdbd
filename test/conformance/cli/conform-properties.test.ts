/** How `lockstep conform` judges temporal properties, and several models together. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { Folder, spec } from './support.ts';

const LIVE = new URL('../../../conformance/runner/stateful/index.ts', import.meta.url);
const DIAL = String.raw`CONSTANT Top
Init == x = 0
Turn == x' = (x + 1) % 3
Next == Turn
Spec == Init /\ [][Next]_x
Fair == Spec /\ WF_x(Next)
Wraps == x = 2 ~> x = 0
Rests == <>[](x = 0)
Never == x = 7 ~> x = 0
Safe == x < 3 /\ (x = Top => x > 0)`;

function conform(
  configs: readonly string[],
  ...args: readonly string[]
): ReturnType<Folder['run']> {
  const project = new Folder();
  onTestFinished(() => project.remove());
  const models = configs.map((_, i) => ({ name: `m${i}`, config: `Dial${i}.cfg` }));
  project.write({
    ...spec('Dial', DIAL, configs[0]),
    ...Object.fromEntries(configs.map((text, i) => [`Dial${i}.cfg`, text])),
    'binding.mjs': `import { liveBinding } from ${JSON.stringify(LIVE.href)};
      export const dial = liveBinding({
        spec: 'Dial.tla',
        models: ${JSON.stringify(models)},
        create: () => ({ x: 0 }),
        handlers: { Turn(dial) { dial.x = (dial.x + 1) % 3; } },
        read: ({ x }) => ({ x }),
      });`,
  });
  return project.run(['conform', '--workers', '1', ...args]);
}

const temporal = (formula: string, property: string): readonly string[] => [
  `SPECIFICATION ${formula} PROPERTY ${property} CONSTANT Top = 2`,
];

describe('a temporal property', () => {
  it.each([
    ['Spec', 'Wraps', [], 'stays in its last state forever'],
    ['Fair', 'Rests', [], 'returns to its initial state and repeats forever'],
    ['Fair', 'Rests', ['--runs', '1', '--depth', '1'], 'repeats forever'],
  ])('fails the check if %s violates %s (options %j)', async (formula, property, args, end) => {
    const { code, out } = await conform(temporal(formula, property), ...args);
    expect(code, out).toBe(13);
    expect(out.replaceAll(/\s+/g, ' ')).toMatch(new RegExp(`VIOLATED .*${property} .*${end}`));
  });

  it('is a gap if the model never tests it', async () => {
    const { code, out } = await conform(temporal('Fair', 'Never'));
    expect([code, out]).toEqual([21, expect.stringContaining('expect vacuous: Never')]);
  });
});

it.each([
  [2, 0],
  [4, 21],
])('an untested conjunct is no gap if another model tests it (Top = %i)', async (top, exit) => {
  const configs = [3, top].map((n) => `SPECIFICATION Spec INVARIANT Safe CONSTANT Top = ${n}`);
  const { code, out } = await conform(configs);
  expect([code, out.includes('expect vacuous: Safe.2')], out).toEqual([exit, exit === 21]);
});
