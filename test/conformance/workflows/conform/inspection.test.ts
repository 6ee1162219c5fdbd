import { afterAll, describe, expect, test } from 'vitest';
import { anyBinding } from '../../../../conformance/runner/compare/binding.ts';
import { liveBinding } from '../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder, spec } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());
const root = folder.path;

function write(config: string, more = '') {
  const body = `Init == x = 0
Add == \\E n \\in {1, 2} : x < 2 /\\ x' = x + n
Next == Add
Natural == x >= 0
Positive == x > 0
Small == x < 3
Always == []Small
Slow == [][x' = x + 1]_x
Rising == [][x' > x]_x
Ends == <>(x > 1)
Stays == [](x > 1 => [](x > 1))
Broken == <<1>>[x] = 1`;
  folder.write(spec('M', `${body}\n${more}`, `INIT Init\nNEXT Next\n${config}`));
}

const actions = () => [1, 2].map((n) => ({ type: 'Add' as const, n }));
const pure = (add: (x: number, n: number) => number) =>
  anyBinding<number, ReturnType<typeof actions>[number]>({
    protocol: 'M',
    spec: 'M.tla',
    models: [{ name: 'default', config: 'M.cfg', size: 'default' }],
    code: () => ({ init: () => [0], actions, next: (x, { n }) => (x < 2 ? add(x, n) : undefined) }),
    refinement: (t) => ({
      variables: { x: (x) => t.int(x) },
      actions: { Add: () => [{ name: 'Add', parameters: [] }] },
    }),
    source: (name) => ({ file: '', name }),
  });
const live = liveBinding({
  spec: 'M.tla',
  create: () => ({ x: 0 }),
  actions,
  handlers: { Add: (s, { n }) => s.x < 2 && Object.assign(s, { x: s.x + n }) },
  read: (s) => s,
});

describe.each([
  ['pure code', pure((x, n) => x + n), {}],
  ['a stateful system', live, {}],
  ['walks', live, { walks: 20, seed: 1 }],
])('%s', (_, binding, options) => {
  test.each([
    ['INVARIANT Natural Small', /Invariant Small does not hold.*2 steps.*x = 3.*M.tla:9/s],
    ['INVARIANT Small CONSTRAINT Small', /Invariant Small does not hold/],
    ['INVARIANT Positive', /Invariant Positive does not hold.*In the initial state/s],
    ['PROPERTY Always', /Always does not hold/],
    ['PROPERTY Slow', /Property Slow does not hold.*1 step.*x = 2/s],
    ['PROPERTY Ends', /Property Ends does not hold if the path stays in its last state/],
    ['INVARIANT Broken', /invariant Broken could not be evaluated/],
  ])(
    'a conformance test fails if an invariant or property in the .cfg file is violated or cannot be evaluated (%s)',
    async (config, message) => {
      write(config);
      await expect(expectLockstep(binding, { root, ...options })).rejects.toThrow(message);
    },
  );

  test("conform's result says which of the configured properties it checked and which it did not", async () => {
    write('INVARIANT Natural PROPERTY Rising Stays');
    const { claim, proved } = await expectLockstep(binding, { root, ...options });
    expect(claim).toContain('Checked: invariant Natural, property Rising, in the compared states');
    expect(claim).toContain('property Stays, in all behaviours of the specification');
    expect(claim).toMatch(/Not checked: .*deadlock/);
    expect(proved).toBe(!('walks' in options));
  });
});

test('a conformance test reports that code and specification differ, even if an invariant is violated in an earlier state', async () => {
  write('INVARIANT Positive');
  await expect(
    expectLockstep(
      pure((x, n) => 2 * x + n),
      { root },
    ),
  ).rejects.toThrow('Add leads to different states');
});

test('an action property must hold for each step of the specification within a step of the code', async () => {
  const twice = anyBinding<number, { type: 'Add' }>({
    protocol: 'M',
    spec: 'M.tla',
    relation: 'refines',
    models: [{ name: 'default', config: 'M.cfg', size: 'default' }],
    code: () => ({
      init: () => [0],
      actions: () => [{ type: 'Add' }],
      next: (x) => (x === 0 ? 2 : undefined),
    }),
    refinement: (t) => ({
      variables: { x: (x) => t.int(x) },
      actions: { Add: () => ['Add', 'Add'].map((name) => ({ name, parameters: [] })) },
    }),
    source: (name) => ({ file: '', name }),
  });
  // Neither the code's whole step nor the specification's other steps count.
  write('PROPERTY Slow');
  expect((await expectLockstep(twice, { root })).claim).toContain('Checked: property Slow');
  write('PROPERTY SkipsOne', 'SkipsOne == [][x # 1]_x');
  await expect(expectLockstep(twice, { root })).rejects.toThrow('Property SkipsOne does not hold');
});

test('`lockstep conform` exits with 12 for a violated invariant and with 10 for a false ASSUME', async () => {
  folder.write({
    'binding.mjs': `import { liveBinding } from '${new URL('../../../../conformance/runner/stateful/index.ts', import.meta.url)}';
export const m = liveBinding({ spec: 'M.tla', create: () => ({ x: 0 }), handlers: { Add: (s) => s.x < 2 && (s.x += s.x + 1) }, read: (s) => s });`,
  });
  write('INVARIANT Small');
  expect(await folder.run(['conform'])).toMatchObject({
    code: 12,
    out: expect.stringContaining('VIOLATED  Invariant Small'),
  });
  expect(JSON.parse((await folder.run(['conform', '--json'])).out)).toMatchObject({
    verdict: 'incomplete',
    models: [
      { complete: false, violation: { kind: 'invariant', name: 'Small', path: ['Add', 'Add'] } },
    ],
  });
  write('INVARIANT Natural');
  expect((await folder.run(['conform'])).out).toContain(
    'the properties in states that only the specification reaches',
  );
  write('', 'ASSUME 1 > 2');
  expect((await folder.run(['conform'])).code).toBe(10);
});
