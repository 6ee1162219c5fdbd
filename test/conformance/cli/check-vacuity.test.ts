/** How `lockstep check` reports properties that hold vacuously. */
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { Folder, spec } from './support.ts';

const LIGHT = String.raw`Init == x = 0
Next == x' = (x + 1) % 3
Spec == Init /\ [][Next]_x /\ WF_x(Next)
Never == x = 7 => FALSE
Leads == (x = 7) ~> (x = 8)
Wraps == (x = 2) ~> (x = 0)
Low == x < 2
Same == x = x
Again == []<>(x = 0)
Half == x < 3 /\ Never
Sum == 1 + 1 = 2
Moves == []<><<Next>>_x
Halves == Half /\ (x = 8 => x > 9)
Big == FALSE
Off == x < 3 /\ (Big => x > 9)`;

const folder = new Folder();
folder.write({
  ...spec('Light', LIGHT, 'SPECIFICATION Spec\nINVARIANT Never\nPROPERTY Leads\n'),
  'Tested.cfg': 'SPECIFICATION Spec\nPROPERTY Wraps\n',
  'Expected.cfg': 'SPECIFICATION Spec\nINVARIANT Never\n\\* expect vacuous: Never\n',
  'Cut.cfg': 'SPECIFICATION Spec\nPROPERTY Again\nCONSTRAINT Low\n',
});
afterAll(() => folder.remove());

const check = (...args: readonly string[]): ReturnType<Folder['run']> =>
  folder.run(['check', 'Light.tla', ...args]);
const NEVER =
  'Light.tla:7:10: Never: `x = 7` is false in every checked state, so the right side of => was never tested';
const LEADS =
  'Light.tla:8:11: Leads: `x = 7` is false in every checked state, so the right side of ~> was never tested';

describe('check', () => {
  it.each([[[]], [['--coverage']], [['--quiet']], [['--workers', '2']]])(
    'is incomplete if the left side of => or ~> is never true, and says why (options %j)',
    async (args) => {
      const { code, out } = await check(...args);
      expect(code).toBe(21);
      expect(out).toContain(`Warning ${NEVER}\nWarning ${LEADS}\n`);
      expect(out).toMatch(/\nChecked +no deadlock\n/);
      expect(out).toMatch(
        /Light.cfg:\n +\\\* expect vacuous: Never\n +\\\* expect vacuous: Leads\n/,
      );
    },
  );

  it('is incomplete if the constraint excludes every fair behaviour', async () => {
    const { code, out } = await check('--config', 'Cut.cfg');
    expect(code).toBe(21);
    expect(out).toContain('Light.tla:12:1: Again: no fair behaviour stays within the constraint');
  });

  it('accepts only the properties that the comment names, even if options replace the line above it', async () => {
    const expected = ['--config', 'Expected.cfg'];
    const { code, out } = await check(...expected, '--invariant', 'Never');
    expect([code, out]).toEqual([0, expect.stringMatching(/\nAccepted +Never, which/)]);
    expect((await check(...expected, '--inv', 'Never,Same')).code).toBe(21);
  });

  it('has a gap for each untested conjunct, and an acceptance covers only the one that it names', async () => {
    const accepting = (names: string): ReturnType<typeof check> => {
      folder.write({
        'Halves.cfg': `SPECIFICATION Spec\nINVARIANT Halves\n\\* expect vacuous: ${names}\n`,
      });
      return check('--config', 'Halves.cfg');
    };
    const { code, out } = await accepting('Halves, Halves.Half.Never');
    expect([code, out.match(/(?<=expect vacuous: )\S+/g)]).toEqual([151, ['Halves.2']]);
    expect(out).toContain('Delete Halves from `vacuous`');
    expect(out).toContain('Halves.2 (`x = 8 => x > 9`), which Halves.cfg never tests');
    expect((await accepting('Halves.2, Halves.Half.Never')).code).toBe(0);
  });

  it.each([
    ['has a conjunct that a constant switches off', '--invariant', 'Off'],
    ['mentions no variable', '--invariant', 'Sum'],
    ['follows from the fairness', '--property', 'Moves'],
  ])('fails only with --fail-on-vacuity if the property %s', async (_, ...args) => {
    const passed = await check('--config', 'Tested.cfg', ...args);
    expect([passed.code, passed.out]).toEqual([0, expect.stringContaining('\nWarning Light.tla')]);

    const strict = await check('--config', 'Tested.cfg', ...args, '--fail-on-vacuity', '--quiet');
    expect([strict.code, strict.out]).toEqual([21, expect.stringContaining('Error Light.tla')]);
  });

  it('passes --fail-on-vacuity if every part was tested', async () => {
    expect((await check('--fail-on-vacuity', '--config', 'Tested.cfg')).code).toBe(0);
  });

  it('a vacuity warning points into the PlusCal algorithm, not into its translation', async () => {
    const algorithm =
      '(* --algorithm A { variable n = 0;\ndefine { Never == n = 7 => FALSE }\n{ a: n := 1 } } *)';
    folder.write({ 'A.tla': `---- MODULE A ----\n${algorithm}\n====\n` });
    await folder.run(['pcal', 'A.tla']);
    expect((await folder.run(['check', 'A.tla', '--invariant', 'Never'])).out).toContain(
      'Warning A.tla:3:19: Never: `n = 7`',
    );
  });

  it('--json lists the vacuity warnings with their locations', async () => {
    const { verdict, vacuity } = JSON.parse((await check('--json')).out);
    expect(verdict).toBe('incomplete');
    expect(vacuity).toMatchObject([
      { kind: 'premise', property: 'Never', file: 'Light.tla', line: 7, col: 10 },
      { kind: 'premise', property: 'Leads', file: 'Light.tla', line: 8, col: 11 },
    ]);
  });

  it.each([
    [[], 'warning', 0],
    [['--fail-on-vacuity'], 'error', 2],
  ])(
    'SARIF and JUnit reports show vacuous properties as warnings, or as errors under --fail-on-vacuity (options %j)',
    async (args, level, failures) => {
      await check(...args, '--reporter', 'sarif=out.sarif', '--reporter', 'junit=out.xml');
      const result = { ruleId: 'vacuity', level };
      expect(JSON.parse(folder.read('out.sarif')).runs[0].results).toMatchObject([result, result]);
      expect(folder.read('out.xml')).toContain('vacuity of Never');
      expect(folder.read('out.xml')).toMatch(/name="invariant Never"[^>]*>\s*<skipped/);
      expect(folder.read('out.xml').split('<failure').length - 1).toBe(failures);
    },
  );

  it('`check --runs` warns about a trivially true invariant such as x = x', async () => {
    const { out } = await check('--runs', '2', '--inv', 'Never,Same', '--json');
    expect(JSON.parse(out).vacuity).toMatchObject([{ kind: 'constant', property: 'Same' }]);
    const refused = await check('--runs', '2', '--fail-on-vacuity');
    expect([refused.code, refused.err]).toEqual([
      1,
      expect.stringContaining('--fail-on-vacuity needs a search'),
    ]);
  });
});

describe('conform', () => {
  const LIVE = new URL('../../../conformance/runner/stateful/index.ts', import.meta.url);
  const DIAL = String.raw`Init == x = 0
Turn == x' = (x + 1) % 3
Next == Turn
Never == x = 7 => FALSE
NeverSteps == [][x' = 7 => FALSE]_x
Last == x = 2 => x > 0
Half == Last /\ Never
LastStep == [][x' = 0 => x = 2]_x`;

  it('has a gap for each property that no state or step tests, and lists only the others as checked', async () => {
    const project = new Folder();
    onTestFinished(() => project.remove());
    project.write({
      ...spec(
        'Dial',
        DIAL,
        'INIT Init NEXT Next INVARIANTS Never Last Half PROPERTIES NeverSteps LastStep',
      ),
      'binding.mjs': `import { liveBinding } from ${JSON.stringify(LIVE.href)};
        export const dial = liveBinding({
          spec: 'Dial.tla',
          create: () => ({ x: 0 }),
          handlers: { Turn(dial) { dial.x = (dial.x + 1) % 3; } },
          read: ({ x }) => ({ x }),
        });`,
    });
    const { code, out } = await project.run(['conform', '--workers', '1']);
    expect(code).toBe(21);
    expect(out.match(/(?<=expect vacuous: )\S+/g)).toEqual(['Never', 'Half.Never', 'NeverSteps']);
    expect(out).toMatch(
      /\nChecked +invariant Last, invariant Half, property LastStep, in the compared/,
    );
  });

  it('lets the binding accept a property that only a result which the code leaves out would test', async () => {
    const project = new Folder();
    onTestFinished(() => project.remove());
    const binding = (accept: string) => `import { liveBinding } from ${JSON.stringify(LIVE.href)};
      export const die = liveBinding({
        spec: 'Die.tla',
        create: () => ({ x: 0 }),
        handlers: { Roll(die) { die.x = 1; } },
        read: ({ x }) => ({ x }),
        ${accept}
      });`;
    const die = String.raw`Init == x = 0
Roll == x' \in {1, 2}
Next == Roll
High == x = 2 => x > 0`;
    project.write({
      ...spec('Die', die, 'INIT Init NEXT Next INVARIANT High'),
      'binding.mjs': binding(''),
    });
    const open = await project.run(['conform', '--workers', '1']);
    const [line = ''] = /accept: \{ vacuous.*/.exec(open.out) ?? [];
    expect([open.code, line]).toEqual([21, "accept: { vacuous: ['High'] },"]);

    project.write({ 'accepting.mjs': binding(line) });
    expect((await project.run(['conform', 'accepting.mjs', '--workers', '1'])).code).toBe(0);
    expect((await project.run(['check', 'Die.tla'])).code).toBe(0);
  });

  it.each([
    ['x = 2 => UNCHANGED x', '', 0],
    ['x = 3 => UNCHANGED x', '', 21],
    ['x = 2 => UNCHANGED x', 'CONSTRAINT Low', 21],
  ])('judges [][%s]_x by the explored states, with %j', async (action, constraint, exit) => {
    const project = new Folder();
    onTestFinished(() => project.remove());
    const body = `Init == x = 0\nTurn == x < 2 /\\ x' = x + 1\nNext == Turn\nLow == x < 2\nStays == [][${action}]_x`;
    project.write({
      ...spec('Dial', body, `INIT Init NEXT Next PROPERTY Stays ${constraint}`),
      'binding.mjs': `import { liveBinding } from ${JSON.stringify(LIVE.href)};
        export const dial = liveBinding({
          spec: 'Dial.tla',
          create: () => ({ x: 0 }),
          handlers: { Turn(dial) { dial.x = Math.min(dial.x + 1, 2); } },
          read: ({ x }) => ({ x }),
        });`,
    });
    const { code, out } = await project.run(['conform', '--workers', '1']);
    expect([code, out.includes('expect vacuous: Stays')], out).toEqual([exit, exit === 21]);
  });
});
