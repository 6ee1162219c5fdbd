import { afterEach, beforeEach, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

const MODULE = `Init == x = 0
Start == x = 0 /\\ x' \\in {1, 2}
Next == Start \\/ (x \\in 2..4 /\\ x' = x + 1)
Endless == Start \\/ (x > 1 /\\ x' = x + 1)
Doubling == Start \\/ (x > 1 /\\ x' = x * 2)
Asserting == Next /\\ Assert(x < 4, "Overflow: too large")
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Natural == x >= 0
Idle == x > 9 => x = 0
Tiny == x < 2
Small == x < 5
SmallSteps == [][x' < 5]_x
Settles == <>[](x = 1)
Finishes == <>(x = 5)
Stops == <>(x \\in {1, 5})
StaysLow == [](x = 2 => [](x < 5))
Both == [](<>(x = 5) /\\ (x = 2 => [](x < 5)))
Fair(A) == Init /\\ [][A]_x /\\ WF_x(A)
Unfair == Init /\\ [][Next]_x /\\ WF_x(Start)
Looping == Fair(Next \\/ (x = 4 /\\ x' = 3))
Spinning == Fair(Next \\/ (x = 5 /\\ x' = 5))
Growing == Fair(Start \\/ (x > 1 /\\ x' \\in {2 * x - 1, 2 * x}))
Bounded == x < 250000
Itself == x`;
const EXPECTED = '\\* expect: deadlock\n';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

function check(config: string, ...options: readonly string[]): ReturnType<Folder['run']> {
  folder.write(spec('M', MODULE, config));
  return folder.run(['check', '.', '--workers', '1', ...options]);
}

it.each([
  ['INVARIANT', 'Small'],
  ['PROPERTY', 'SmallSteps'],
  ['PROPERTY', 'StaysLow'],
])(
  'an expected deadlock does not hide a violation of %s %s, even with a cache',
  async (keyword, name) => {
    for (const _ of ['cold', 'warm']) {
      const { code, out } = await check(
        `${EXPECTED}SPECIFICATION Spec ${keyword} ${name}`,
        '--cache',
        '.cache',
      );
      expect(out).toContain(`the deadlock is expected, but the model also violates ${name}\n`);
      expect(out).toContain('Check it alone: lockstep check M.tla --config M.cfg --no-deadlock\n');
      expect(code).toBe(20);
    }
  },
);

it.each([
  ['Spec PROPERTY Finishes', 'Finishes'],
  ['Spec PROPERTY Stops Settles INVARIANT Natural', 'Settles'],
  ['Spec PROPERTY Finishes VIEW Itself', 'Finishes'],
  ['Spinning PROPERTY Finishes', 'Finishes'],
])('%s passes, because only a deadlock violates %s', async (config, name) => {
  for (const _ of ['cold', 'warm']) {
    const { code, out } = await check(`${EXPECTED}SPECIFICATION ${config}`, '--cache', '.cache');
    expect(out).toContain(`an expected deadlock violates ${name},`);
    expect(out).toMatch(new RegExp(`^Not checked .*${name}`, 'm'));
    expect(code).toBe(0);
  }
});

it.each([
  ['a cycle', 'Looping PROPERTY Finishes', 'Finishes'],
  ['a cycle under a view', 'Looping PROPERTY Finishes VIEW Itself', 'Finishes'],
  ['missing fairness', 'Unfair PROPERTY Finishes', 'Finishes'],
  ['a step that changes nothing', 'Spinning PROPERTY Finishes Settles', 'Settles'],
  ['a finite path', 'Spec PROPERTY Finishes StaysLow', 'StaysLow'],
  ['another conjunct', 'Spec PROPERTY Both', 'Both'],
])('a deadlock that violates liveness does not hide a violation by %s', async (_, config, name) => {
  const { code, out } = await check(`${EXPECTED}SPECIFICATION ${config}`);
  expect(out).toContain(`the deadlock is expected, but the model also violates ${name}\n`);
  expect(code).toBe(20);
});

// The first check for cycles comes after 100,000 expanded states, and ends the second search.
it.each([
  ['', 0, /deadlock is incomplete.*an expected deadlock violates Finishes/s],
  ['INVARIANT Bounded', 20, /the model also violates Bounded/],
])('an infinite model is searched beyond its liveness violation (%s)', async (more, code, text) => {
  const config = `${EXPECTED}SPECIFICATION Growing PROPERTY Finishes ${more}`;
  const ran = await check(config, '--max-states', '260000', '--time-limit', '3600');
  expect(ran).toMatchObject({ code, out: expect.stringMatching(text) });
});

it('an expected deadlock does not hide a false assertion, even if its text resembles a limit', async () => {
  const { code, out } = await check(`${EXPECTED}INIT Init NEXT Asserting`);
  expect(out).toContain('too large');
  expect(code).not.toBe(0);
});

it('an expected deadlock keeps the counts of its manifest, and hides no violation', async () => {
  folder.write({
    'manifest.json': JSON.stringify({
      models: [{ config: 'M.cfg', distinct: 3, trace: 2 }],
    }),
  });
  const passed = await check(
    `${EXPECTED}SPECIFICATION Spec INVARIANT Natural`,
    '--fail-on-vacuity',
  );
  expect(passed).toMatchObject({ code: 0, out: expect.not.stringMatching(/Not checked|Warning/) });
  expect(await check(`${EXPECTED}SPECIFICATION Spec INVARIANT Small`)).toMatchObject({ code: 20 });
});

it.each([
  ['Endless', []],
  ['Endless', ['--max-depth', '5']],
  ['Doubling', []],
])(
  'the infinite model %s passes with the options %j, and the verdict names the loss',
  async (next, options) => {
    const { code, out } = await check(
      `${EXPECTED}INIT Init NEXT ${next} INVARIANT Natural`,
      ...options,
    );
    expect(out).toMatch(
      /^Warning M.cfg: .*past the expected deadlock is incomplete.*Not checked +past an expected violation: Natural in M.cfg$/ms,
    );
    expect(code).toBe(0);
  },
);

it('stops the search past an expected deadlock at the states of its comment', async () => {
  const config = (states: number): string =>
    `\\* expect: deadlock (states ${states})\nINIT Init NEXT Endless INVARIANT Small`;
  expect(await check(config(3))).toMatchObject({
    code: 0,
    out: expect.stringContaining('cut short'),
  });
  expect((await check(config(99))).code).toBe(20);
});

it('is incomplete if time runs out in the search past an expected deadlock', async () => {
  const config = `\\* expect: deadlock (states 9999999999)\nINIT Init NEXT Endless INVARIANT Natural`;
  const { code, out } = await check(config, '--time-limit', '2');
  expect([code, out]).toEqual([21, expect.stringContaining('stopped at the time limit')]);
});

it('an expected violation names the checks that it cuts short', async () => {
  const { out } = await check(
    '\\* expect: violates Tiny\nSPECIFICATION Spec INVARIANT Tiny Small PROPERTY Settles',
    '--json',
  );
  expect(JSON.parse(out)).toMatchObject({
    verdict: 'incomplete',
    gaps: [{ name: 'Small' }, { name: 'Settles' }],
    models: [{ unchecked: ['Small', 'Settles', 'deadlock'] }],
  });
});

it('the check of a single model says what its expected deadlock leaves unchecked', async () => {
  folder.write(spec('M', MODULE, `${EXPECTED}SPECIFICATION Spec INVARIANT Small`));
  const { code, out } = await folder.run(['check', 'M.tla']);
  expect(out).toContain(
    'Not checked past that point: Small. To check the remaining states, add --no-deadlock.',
  );
  expect(code).toBe(11);
});
