/** Changes that show only in random walks or in property-based tests, through the command line. */
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Dial, type Edit, reviewArgs } from './support.ts';

/** `Drain` leaves the code a choice, which only the relation `refines` permits it to make. */
const SPEC = String.raw`---- MODULE Tank ----
EXTENDS Naturals
CONSTANTS Size, Free
VARIABLE level
Init == level = 0
Fill == level < Size /\ level' = level + 1
Drain == level > 2 /\ level' \in IF Free THEN {level - 1, level - 2} ELSE {level - 1}
Next == Fill \/ Drain
Low == level <= Size
====`;

const CODE = `export const start = { level: 0 };
export const levelOf = (s) => s.level;
export const at = (level) => ({ level });
export const actions = [{ type: 'Fill' }, { type: 'Drain' }];
export const Fill = (s, size) => (levelOf(s) < size ? at(levelOf(s) + 1) : undefined);
export const Drain = (s) => (levelOf(s) > 2 ? at(levelOf(s) - 1) : undefined);`;

/**
 * The searched model stops at the level 4, the runs get beyond 6, and only generated states get
 * beyond 500.
 */
const TESTS = {
  walks: `models: [small, { name: 'far', config: 'Large.cfg', size: 'walks', walks: { count: 4, depth: 60, rare: ['Drain'] } }],`,
  runs: `models: [small], wide: { models: [{ ...wide, far: { count: 4, depth: 60, rare: ['Drain'] } }] },`,
  generated: `models: [small], wide: {
    models: [{ ...wide, far: { count: 1, depth: 3 }, generated: 40 }],
    states: ({ drawn }) => drawn((draw) => code.at(draw.below(1000))),
  },`,
  steps: `models: [small], wide: {
    models: [{ ...wide, far: { count: 0, depth: 0 }, generated: 20, steps: 1 }],
    states: ({ drawn }) => drawn(() => code.at(500)),
  },`,
  none: 'models: [small],',
};
type Kind = keyof typeof TESTS;

function tank(kind: Kind, isFree: boolean = false): Dial {
  const config = (size: number): string =>
    `CONSTANTS Size = ${size} Free = ${String(isFree).toUpperCase()} INIT Init NEXT Next INVARIANT Low`;
  const files = {
    'Tank.tla': SPEC,
    'Small.cfg': config(4),
    'Large.cfg': config(1000),
    'tank.js': CODE,
    'binding.js': `import { anyBinding } from 'lockstep-consensus/conformance';
import * as code from './tank.js';
const small = { name: 'small', config: 'Small.cfg', size: 'default' };
const wide = { name: 'far', config: 'Small.cfg', constants: ['Size = 1000'] };
export const tank = anyBinding({
  protocol: 'tank',
  spec: 'Tank.tla',
  relation: '${isFree ? 'refines' : 'identical'}',
  accept: { narrowed: ['Drain'] },
  ${TESTS[kind]}
  code: (constant) => ({
    init: () => [code.start],
    actions: () => code.actions,
    next: (s, { type }) => code[type](s, constant('Size')),
  }),
  refinement: (t) => ({
    variables: { level: (s) => t.int(code.levelOf(s)) },
    actions: { Fill: () => [{ name: 'Fill', parameters: [] }], Drain: () => [{ name: 'Drain', parameters: [] }] },
  }),
});`,
  };
  return new Dial(files, {
    'node_modules/lockstep-consensus': fileURLToPath(new URL('../../../..', import.meta.url)),
  });
}

function review(project: Dial, ...more: readonly string[]): ReturnType<Dial['run']> {
  return project.run(reviewArgs('HEAD', '--verbose', ...more), { columns: 1000 });
}

describe.each<[Kind, number]>([
  ['walks', 6],
  ['runs', 6],
  ['generated', 500],
])('a change that only the %s show', (kind, above) => {
  const inCode: Edit = [
    'tank.js',
    'levelOf(s) - 1',
    `levelOf(s) - (levelOf(s) > ${above} ? 2 : 1)`,
  ];
  const inSpec: Edit = [
    'Tank.tla',
    'ELSE {level - 1}',
    `ELSE {level - (IF level > ${above} THEN 2 ELSE 1)}`,
  ];
  const where =
    kind === 'generated'
      ? /In this state, which may be unreachable:\n +level = \d+/
      : /(The path|A run|The end of a run) there/;

  test('is refuted with the difference that conform reports, in text, JSON and Markdown', async () => {
    const project = tank(kind).commit().edit(inCode);
    const conform = JSON.parse(
      (await project.run(['conform', '--workers', '1', '--json', '--model', 'far'])).out,
    );
    const { path, state, step, mayBeUnreachable } = conform.models[0].divergence;
    expect(mayBeUnreachable === true).toBe(kind === 'generated');
    const { code, out } = await review(project, '--json', '--markdown', 'review.md');
    expect(code).toBe(20);
    const { verdict, models } = JSON.parse(out);
    expect(verdict).toBe('refuted');
    expect(models.find(({ refuted }: { refuted: number }) => refuted > 0)).toMatchObject({
      name: 'tank/far',
      difference: { path, state, step },
    });
    expect(project.read('review.md')).toMatch(where);
    expect((await review(project, '--model', 'far')).out).toMatch(where);
  });

  test('is a change if code and specification make it alike', async () => {
    const { out } = await review(tank(kind).commit().edit(inCode, inSpec));
    expect(out).toMatch(/^Drain leads to different states, in code and specification/m);
    expect(out).toMatch(where);
    expect(out).toMatch(/^Changed +Drain$.*^CHANGED/ms);
  });

  test('is a change if it mends the code', async () => {
    const [file, right, wrong] = inCode;
    const { out } = await review(tank(kind).edit(inCode).commit().edit([file, wrong, right]));
    expect(out).toMatch(/^Drain leads to different states, in the code$/m);
    expect(out).toMatch(/^CHANGED/m);
  });

  test('is a change if both versions refine the specification', async () => {
    expect((await review(tank(kind, true).commit().edit(inCode))).out).toMatch(
      /^Changed +Drain$.*^CHANGED/ms,
    );
  });

  test('is a change if only the specification permits more', async () => {
    const more: Edit = [
      'Tank.tla',
      'level - 2}',
      `level - 2, IF level > ${above} THEN 0 ELSE level - 1}`,
    ];
    expect((await review(tank(kind, true).commit().edit(more))).out).toMatch(
      /^Drain leads to different states, in the specification$/m,
    );
  });

  test('is not found in a new representation, and the verdict says what was only tested', async () => {
    const edits: readonly Edit[] = [
      ['tank.js', '{ level: 0 }', '{ drops: 0 }'],
      ['tank.js', 's.level', 's.drops / 10'],
      ['tank.js', '({ level })', '({ drops: 10 * level })'],
      ['tank.js', "'Drain' }]", "'Drain' }].reverse()"],
      ['Tank.tla', 'level + 1', '1 + level'],
    ];
    const { code, out } = await review(
      tank(kind, true)
        .commit()
        .edit(...edits),
    );
    expect(out).toMatch(
      /^Compared +1 model, 5 states, .*^Tested .*1 (property-based test|model).*^UNCHANGED .* 1 model checked exhaustively within bounds, and 1 only tested/ms,
    );
    expect(code).toBe(0);
  });
});

const REFACTORING: Edit = ['tank.js', 'levelOf(s) + 1', '1 + levelOf(s)'];

test('the old code follows the runs of the new code, although it lists its actions in another order', async () => {
  const edits: readonly Edit[] = [
    ['tank.js', "'Drain' }]", "'Drain' }].reverse()"],
    ['tank.js', 'levelOf(s) - 1', 'levelOf(s) - (levelOf(s) > 20 ? 2 : 1)'],
  ];
  expect(
    (
      await review(
        tank('runs', true)
          .commit()
          .edit(...edits),
      )
    ).out,
  ).toMatch(/^Changed +Drain$.*^CHANGED/ms);
});

test('a first property-based test is no change, and its constants and counts are checks', async () => {
  const project = tank('none')
    .commit()
    .edit(['binding.js', TESTS.none, TESTS.generated], REFACTORING);
  expect((await review(project)).out).toMatch(/A model was added: tank\/far\n.*^UNCHANGED/ms);
  project
    .commit()
    .edit(
      ['binding.js', 'Size = 1000', 'Size = 999'],
      ['binding.js', 'generated: 40', 'generated: 4'],
    );
  const { out } = await review(project);
  expect(out).toContain('CONSTANT Size was changed (1000 -> 999) in tank/far');
  expect(out).toContain('generated was changed (40 -> 4) in tank/far');
  expect(out).toMatch(/^CHANGED/m);
});

test('a property that only a walk violates is reported', async () => {
  const project = tank('walks').commit().edit(['Tank.tla', 'level <= Size', 'level <= 6']);
  expect(await review(project)).toMatchObject({
    code: 12,
    out: expect.stringContaining('The specification violates Low'),
  });
});

test('the walks of a stateful system are reviewed', async () => {
  const walks = `config: 'Dial.cfg' }, { name: 'far', config: 'Far.cfg', size: 'walks', walks: { count: 1, depth: 20 } }`;
  const project = new Dial({ 'Far.cfg': 'CONSTANT Size = 9\nSPECIFICATION Spec\n' })
    .edit(['binding.js', "config: 'Dial.cfg' }", walks])
    .commit();
  project.edit(['binding.js', 'dial.x + stride', 'stride + dial.x']);
  expect((await review(project)).out).toMatch(/^Tested +the walks of 1 model.*^UNCHANGED/ms);
  project.edit(['binding.js', 'stride + dial.x', 'stride + dial.x + Number(dial.x > 6)']);
  expect((await review(project)).out).toMatch(/^REFUTED/m);
  project.edit(['Dial.tla', '(x + 1)', '(x + IF x > 6 THEN 2 ELSE 1)']);
  expect((await review(project)).out).toMatch(
    /^Turn leads to different states, in code and specification.*^CHANGED/ms,
  );
});

test('after a refutation, review runs only searches that may give a shortest path, and lists the other models', async () => {
  const project = tank('runs')
    .edit(['binding.js', 'models: [{ ...wide,', "models: [{ ...wide, name: 'first' }, { ...wide,"])
    .commit()
    .edit(['tank.js', '> 2', '> 3']);
  const { out } = await review(project);
  expect(out).toContain('A shortest path there, 3 steps');
  expect(out).not.toContain('The path there');
  expect(out).toMatch(/^Changed +Drain$.*^Not run +tank\/far$.*^REFUTED .* in 2 of 2 models/ms);
});

test('review looks at the changed action in generated states before it runs a property-based test in full', async () => {
  const project = tank('generated')
    .edit([
      'binding.js',
      'models: [{ ...wide,',
      "models: [{ ...wide, name: 'first', generated: 0 }, { ...wide,",
    ])
    .commit()
    .edit(['tank.js', '> 2', '> 2 && levelOf(s) < 500']);
  expect((await review(project)).out).toMatch(/^Not run +tank\/first$.*^REFUTED/ms);
});

describe('the time limit', () => {
  /** The project's code moves the clock of its thread, which may be this one. */
  const LATER =
    'const later = () => { const now = Date.now; Date.now = () => now() + 3_600_000; };\n';
  const withClock = (project: Dial): Dial => {
    const { now } = Date;
    onTestFinished(() => void Object.assign(Date, { now }));
    return project.edit(['tank.js', 'export const start', `${LATER}export const start`]);
  };

  test('does not count the loading of the versions', async () => {
    const project = withClock(tank('runs')).edit([
      'tank.js',
      'export const start',
      'later();\nexport const start',
    ]);
    expect((await review(project.commit().edit(REFACTORING))).out).toMatch(/^UNCHANGED/m);
  });

  test.each<Kind>(['walks', 'runs'])(
    'makes the review incomplete if it cuts the %s',
    async (kind) => {
      const project = withClock(tank(kind)).edit([
        'tank.js',
        '(level) => (',
        '(level) => (level === 9 && later(), ',
      ]);
      const { code, out } = await review(project.commit().edit(REFACTORING));
      expect(out).toMatch(/^Partly explored: tank\/far .* --time-limit/m);
      expect(code).toBe(21);
    },
  );
});

test('a quick review finds a bug outside the actions, beside a harmless edit of one action', async () => {
  const project = tank('generated')
    .commit()
    .edit(
      ['tank.js', "{ type: 'Fill' }, { type: 'Drain' }", "{ type: 'Drain' }"],
      ['tank.js', 'levelOf(s) - 1', '-1 + levelOf(s)'],
    );
  expect((await review(project, '--quick')).out).toMatch(/disagree on Fill.*^REFUTED/ms);
});

test('the short form names the steps after a generated state', async () => {
  const project = tank('steps')
    .commit()
    .edit(['tank.js', 'levelOf(s) - 1', 'levelOf(s) - (levelOf(s) > 500 ? 2 : 1)']);
  const { out } = await project.run(reviewArgs('HEAD'), { columns: 1000 });
  expect(out).toContain('Example from tank/far, after Fill, in a state that may be unreachable');
});
