import { afterEach, beforeEach, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

const MODULE = `Init == x = 0
Start == x = 0 /\\ x' \\in {1, 2}
Next == Start \\/ (x \\in 2..4 /\\ x' = x + 1)
Endless == Start \\/ (x > 1 /\\ x' = x + 1)
Doubling == Start \\/ (x > 1 /\\ x' = x * 2)
Asserting == Next /\\ Assert(x < 4, "too large")
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Natural == x >= 0
Idle == x > 9 => x = 0
Tiny == x < 2
Small == x < 5
SmallSteps == [][x' < 5]_x
Settles == <>[](x = 1)`;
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
  ['PROPERTY', 'Settles'],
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

it('an expected deadlock does not hide a false assertion', async () => {
  const { code, out } = await check(`${EXPECTED}INIT Init NEXT Asserting`);
  expect(out).toContain('too large');
  expect(code).not.toBe(0);
});

it('a manifest that expects a deadlock keeps its counts, and hides no violation', async () => {
  folder.write({
    'manifest.json': JSON.stringify({
      models: [{ config: 'M.cfg', result: 'deadlock', distinct: 3, trace: 2 }],
    }),
  });
  const passed = await check('SPECIFICATION Spec INVARIANT Natural Idle', '--fail-on-vacuity');
  expect(passed).toMatchObject({ code: 0, out: expect.not.stringMatching(/Not checked|Warning/) });
  expect(await check('SPECIFICATION Spec INVARIANT Small')).toMatchObject({ code: 20 });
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

it('an expected violation names the checks that it cuts short', async () => {
  const { out } = await check(
    '\\* expect: violates Tiny\nSPECIFICATION Spec INVARIANT Tiny Small PROPERTY Settles',
    '--json',
  );
  expect(JSON.parse(out)).toMatchObject({
    verdict: 'ok',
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
