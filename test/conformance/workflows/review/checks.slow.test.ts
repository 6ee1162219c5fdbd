import { expect, test } from 'vitest';
import { liveBinding } from '../../../../conformance/runner/stateful/binding/binding.ts';
import {
  type Checks,
  changedChecks,
  checksOf,
} from '../../../../conformance/workflows/review/checks.ts';
import { Dial, type Edit, reviewArgs } from './support.ts';

function checksIn({ path }: Dial, options: object = {}): Checks {
  return checksOf(
    [
      liveBinding({
        spec: 'Dial.tla',
        create: () => 0,
        handlers: { Turn() {} },
        read: () => ({}),
        ...options,
      }),
    ],
    path,
  );
}

function weakened(before: Checks, after: Checks): readonly string[] {
  return changedChecks(before, after).flatMap(({ subject, change, mayWeaken }) =>
    mayWeaken ? `${subject} ${change}` : [],
  );
}

test.each<[Edit, readonly string[]]>([
  [['Dial.cfg', 'Safe ', ''], ['INVARIANT Safe removed']],
  [['Dial.cfg', 'PROPERTY', '\\*'], ['PROPERTY Returns removed']],
  [['Dial.cfg', '4', '3'], ['CONSTANT Size changed']],
  [['Dial.cfg', '4', '4 Safe = TRUE'], ['CONSTANT Safe added']],
  [['Dial.cfg', '4', '4 Safe <- Nested'], ['CONSTANT Safe added']],
  [['Dial.cfg', '4', '4 CONSTRAINT Safe'], ['CONSTRAINT Safe added']],
  [['Dial.cfg', '4', '4 ACTION_CONSTRAINT Rest'], ['ACTION_CONSTRAINT Rest added']],
  [['Dial.cfg', '4', '4 VIEW Top'], ['VIEW Top added']],
  [['Dial.cfg', '4', '4 CHECK_DEADLOCK FALSE'], ['CHECK_DEADLOCK changed']],
  [['Dial.cfg', '4', '4 (* expect: holds (simulate 5) *)'], ['expect changed']],
  [['Dial.tla', 'Top == 5', 'Top == 6'], ['INVARIANT Safe changed']],
  [['Dial.tla', '/\\ x < 9', '        /\\ x < 9'], ['INVARIANT Nested changed']],
  [['Dial.tla', 'WF_x(Turn)', 'SF_x(Turn)'], ['fairness changed']],
  [['Dial.tla', 'VARIABLE x', 'VARIABLE y, x'], ['VARIABLE y added']],
  [['Dial.tla', 'Top == 5', ''], ['model changed']],
  [['Dial.tla', 'Top == 5', '\n\nTop == (* five *) 5'], []],
  [['Dial.tla', 'x + 1', '1 + x'], []],
  [['Dial.cfg', 'Safe Nested', 'Nested Init Safe'], []],
])(
  '`lockstep review` flags only those TLA+ or .cfg edits that may weaken checking, such as removing an invariant (%j gives %j)',
  (edit, expected) => {
    const dial = new Dial();
    expect(weakened(checksIn(dial), checksIn(dial.edit(edit)))).toEqual(expected);
  },
);

test('`lockstep review` flags an edit of the definition that replaces a constant', () => {
  const dial = new Dial().edit(
    ['Dial.tla', 'Top == 5', 'Top == 5\nFour == 4'],
    ['Dial.cfg', '= 4', '<- Four'],
  );
  expect(
    weakened(checksIn(dial), checksIn(dial.edit(['Dial.tla', 'Four == 4', 'Four == 2']))),
  ).toEqual(['CONSTANT Size changed']);
});

test.each([
  [{ concurrency: 3 }, { concurrency: 2 }, 'concurrency changed'],
  [{}, { relation: 'refines' }, 'relation changed'],
  [{}, { protocol: 'other' }, 'model removed'],
  [{}, { models: [{ name: 'default', config: 'Dial.cfg', size: 'large' }] }, 'size changed'],
])(
  '`lockstep review` flags a change to a binding\'s options that may weaken checking (for example, %j to %j: "%s")',
  (before, after, expected) => {
    const dial = new Dial();
    expect(weakened(checksIn(dial, before), checksIn(dial, after))).toEqual([expected]);
  },
);

test('review reports a lowered CONSTANT in a .cfg file under "Changed checks" in text, JSON, Markdown and JUnit', async () => {
  const dial = new Dial().commit().edit(['Dial.cfg', '4', '2']);
  const { code, out } = await dial.run([
    ...reviewArgs(),
    'HEAD',
    '--json',
    '--markdown',
    'out.md',
    '--reporter',
    'junit=out.xml',
  ]);
  expect(code).toBe(20);
  expect(JSON.parse(out)).toMatchObject({
    verdict: 'changed',
    checks: [{ subject: 'CONSTANT Size', before: '4', after: '2', models: ['Dial/one'] }],
  });
  expect(dial.read('out.md')).toMatch(
    /### CHANGED .*the checks: CONSTANT Size.*\n- CONSTANT Size was changed/s,
  );
  expect(dial.read('out.xml')).toMatch(/<failure.*CONSTANT Size was changed/);
  expect((await dial.run(reviewArgs('HEAD'))).out).toContain(
    'Changed checks\n  CONSTANT Size was changed (4 -> 2) in Dial/one\n',
  );
});

test.each<[string, readonly Edit[], string]>([
  ['a removed invariant', [['Dial.cfg', 'Safe ', '']], 'Dial.cfg:1'],
  ['a changed constant', [['Dial.cfg', '4', '2']], 'Dial.cfg:1'],
  ['a changed invariant', [['Dial.tla', 'Top == 5', 'Top == 6']], 'Dial.tla:11'],
  ['a violated invariant', [['Dial.cfg', 'Safe ', 'Init Safe ']], 'Dial.tla:5'],
  [
    'a setting of the binding',
    [['binding.js', "spec: 'Dial.tla',", "spec: 'Dial.tla', relation: 'refines',"]],
    'binding.js:1',
  ],
  ['an action that changed through a helper', [['stride.js', '1', '2']], 'Dial.tla:6'],
])('the SARIF result for %s has a location', async (_, edits, expected) => {
  const dial = new Dial().commit().edit(...edits);
  await dial.run(reviewArgs('HEAD', '--reporter', 'sarif=out.sarif'));
  const [{ results }] = JSON.parse(dial.read('out.sarif')).runs;
  const { artifactLocation, region } = results[0].locations[0].physicalLocation;
  expect(`${artifactLocation.uri}:${region.startLine}`).toBe(expected);
  for (const { locations } of results) expect(locations).toHaveLength(1);
});
