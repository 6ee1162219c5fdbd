/** How `lockstep check` reports properties that hold vacuously. */
import { afterAll, describe, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

const LIGHT = String.raw`Init == x = 0
Next == x' = (x + 1) % 3
Spec == Init /\ [][Next]_x /\ WF_x(Next)
Never == x = 7 => FALSE
Leads == (x = 7) ~> (x = 8)
Wraps == (x = 2) ~> (x = 0)
Low == x < 2
Same == x = x
Again == []<>(x = 0)`;

const folder = new Folder();
folder.write({
  ...spec('Light', LIGHT, 'SPECIFICATION Spec\nINVARIANT Never\nPROPERTY Leads\n'),
  'Tested.cfg': 'SPECIFICATION Spec\nPROPERTY Wraps\n',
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
  it.each([[[]], [['--coverage']]])(
    'check warns of vacuity if the left side of => or ~> is never true (options %j)',
    async (args) => {
      const { code, out } = await check(...args);
      expect(code).toBe(0);
      expect(out).toContain(`\nWarning ${NEVER}\nWarning ${LEADS}\n`);
      expect(out).toMatch(
        /\nWarning +Never, Leads may hold vacuously \(2 warnings\)\nAudited +\d+ states.* could not evaluate Leads \(a temporal property\)\n.*\nOK +Proved/s,
      );
    },
  );

  it('a vacuously true property fails the check under --fail-on-vacuity, and the cause is printed even with --quiet', async () => {
    const { code, out } = await check('--fail-on-vacuity', '--quiet');
    expect(code).toBe(21);
    expect(out).toContain(`Error ${NEVER}\nError ${LEADS}\n`);
    expect((await check('--fail-on-vacuity', '--config', 'Tested.cfg')).code).toBe(0);
  });

  it('`check --fail-on-vacuity` fails if a liveness property holds only because the CONSTRAINT excludes every fair behaviour', async () => {
    const { code, out } = await check('--fail-on-vacuity', '--config', 'Cut.cfg');
    expect(code).toBe(21);
    expect(out).toContain(
      'Error Light.tla:12:1: Again: no fair behaviour stays within the constraint',
    );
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
    expect(JSON.parse((await check('--json')).out).vacuity).toMatchObject([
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
