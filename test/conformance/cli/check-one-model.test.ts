/** The gaps and the expected verdict of a single model, and the siblings that close its gaps. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

/** The counter wraps after `Top`. Only a model that reaches `Rim` spills, and tests `Rare`. */
const TANK = String.raw`CONSTANTS Top, Rim
Init == x = 0
Fill == x' = (x + 1) % (Top + 1)
Spill == x = Rim /\ x' = Top + 1
Next == Fill \/ Spill
Natural == x >= 0
Empty == x = 0
Rare == x = Rim => x > 0
Both == Natural /\ (x = Rim => x > 0)
Nested == Natural /\ (x = Rim => (x < 0 => FALSE))
Within == x <= Top
Short == x' <= Top`;

const tank = (top: number, more = '', rim = 3): string =>
  `INIT Init NEXT Next\nCONSTANTS Top = ${top} Rim = ${rim}\n${more}\n`;

function write(own: string, others: Readonly<Record<string, string>> = {}): void {
  folder.write({ ...spec('Tank', TANK, own), ...others });
}

interface Document {
  readonly gaps?: readonly {
    readonly kind: string;
    readonly name: string;
    readonly accepted: boolean;
  }[];
}

/** The exit code, and the open gaps. */
async function check(...args: readonly string[]): Promise<readonly [number, ...string[]]> {
  const { code, out } = await folder.run(['check', ...args, '--json']);
  const { gaps = [] }: Document = JSON.parse(out);
  return [code, ...gaps.flatMap(({ kind, name, accepted }) => (accepted ? [] : `${kind} ${name}`))];
}

const SPILL = [21, 'untaken Spill'];

describe('an action whose steps all leave the constraints', () => {
  it.each([
    ['CONSTRAINT Within', []],
    ['ACTION_CONSTRAINT Short', []],
    ['CONSTRAINT Within', ['--memory', '4GB']],
    ['CONSTRAINT Within', ['--runs', '3']],
  ])('is a gap with %s %j', async (constraint, options) => {
    write(tank(3));
    expect(await check('Tank.tla', ...options)).toEqual([0]);
    write(tank(3, constraint));
    const { code, out } = await folder.run(['check', 'Tank.tla', ...options]);
    expect([code, out]).toEqual([21, expect.stringMatching(/Gaps +Spill .* all leave the constr/)]);
  });

  it('does not include an action that only leads to known states', async () => {
    const body =
      "Init == x = 0\nUp == x' = x + 1\nBack == x' = 0\nNext == Up \\/ Back\nLow == x < 3";
    folder.write(spec('M', body, 'INIT Init NEXT Next CONSTRAINT Low'));
    expect(await check('M.tla')).toEqual([0]);
  });
});

describe('an action that the model does not take', () => {
  it.each([
    ['takes it', tank(3)],
    ['takes it after thousands of states, and is far larger', tank(2_000_000_000, '', 3000)],
    ['is slow, and takes it', tank(3, '\\* expect: holds (slow)')],
    ['is simulated, and takes it', tank(3, '\\* expect: holds (simulate 50)')],
    ['has an unexpected violation', tank(3, 'INVARIANT Within')],
    ['has lost its expected violation', tank(3, 'INVARIANT Natural \\* expect: violates Natural')],
    ['accepts it', tank(2, '\\* accept untaken: Spill')],
  ])('is no gap if a sibling %s', async (_, other) => {
    write(tank(1), { 'Tank_a.cfg': 'INIT Wrong', 'Tank_other.cfg': other });
    expect(await check('Tank.tla')).toEqual([0]);
  });

  it.each([
    ['does not take it', tank(2)],
    ['only takes it out of its constraint', tank(3, 'CONSTRAINT Within')],
    ['is skipped', tank(3, '\\* expect: skip, because it is broken')],
    ['stops before it', tank(500, '\\* expect: holds (states 10)', 400)],
  ])('is a gap if the sibling %s', async (_, other) => {
    write(tank(1), { 'Tank_other.cfg': other });
    expect(await check('Tank.tla')).toEqual(SPILL);
  });

  it('is a gap although another module, or a model in another folder, takes it', async () => {
    write(tank(1), { ...spec('Vat', TANK, tank(3)), 'more/Tank.cfg': tank(3) });
    expect(await check('Tank.tla')).toEqual(SPILL);
  });

  it.each(['Tank.tla', './Tank.tla', 'Tank.cfg'])(
    'names the model of an extending module that takes it (%s)',
    async (name) => {
      write(tank(1), { 'MC.tla': '---- MODULE MC ----\nEXTENDS Tank\n====\n', 'MC.cfg': tank(3) });
      const { code, out } = await folder.run(['check', name]);
      expect([code, out]).toEqual([0, expect.stringMatching(/\nElsewhere +Spill, in MC.cfg\n/)]);
    },
  );

  it('names the sibling whose search it has given up', async () => {
    write(tank(1), { 'Tank_far.cfg': tank(2_000_000_000, '', 1_000_000_000) });
    const { code, out } = await folder.run(['check', 'Tank.tla']);
    expect([code, out]).toEqual([21, expect.stringMatching(/later states of Tank_far.cfg/)]);
  });

  it('is no gap of a sample or a changed model, if the configuration itself takes it', async () => {
    write(tank(3));
    expect(await check('Tank.tla', '--runs', '1', '--depth', '1')).toEqual([0]);
    expect(await check('Tank.tla', '--constant', 'Top=1')).toEqual([0]);
    write(tank(2));
    expect(await check('Tank.tla', '--runs', '1', '--depth', '1')).toEqual(SPILL);
  });
});

describe('a property that the model never tests', () => {
  const listing = (top: number, name: string): string =>
    tank(top, `INVARIANT ${name}\n\\* accept untaken: Spill`);

  it.each([
    ['Rare', 'Rare'],
    ['Both', 'Both.2'],
  ])('is a gap until a sibling lists and tests it (%s)', async (name, gap) => {
    write(listing(1, name), { 'Tank_a.cfg': listing(2, name), 'Tank_b.cfg': tank(3) });
    expect(await check('Tank.tla')).toEqual([21, `vacuous ${gap}`]);

    folder.write({ 'Tank_c.cfg': listing(2_000_000_000, name) });
    const { code, out } = await folder.run(['check', 'Tank.tla']);
    expect([code, out]).toEqual([0, expect.stringContaining(`${gap}, Spill, in Tank_c.cfg`)]);
    expect(out).not.toContain('Warning');
  });

  it('stays a gap if the sibling meets its outer premise, but never its inner one', async () => {
    write(listing(1, 'Nested'), { 'Tank_other.cfg': listing(3, 'Nested') });
    expect(await check('Tank.tla')).toEqual([21, 'vacuous Nested.2']);
  });
});

describe('a model without a property', () => {
  it('is a gap only if it allows deadlocks too, whatever its siblings check', async () => {
    write(tank(3), { 'Tank_other.cfg': tank(3, 'INVARIANT Natural') });
    expect(await check('Tank.tla')).toEqual([0]);
    expect(await check('Tank.tla', '--no-deadlock')).toEqual([21, 'unchecked properties']);
  });

  it('is no gap if the specification has an assertion', async () => {
    const text = `---- MODULE M ----\nEXTENDS TLC\nVARIABLE x\nInit == x = 0
Next == x = 0 /\\ x' = 1 /\\ Assert(x' = 1, "one")\n====`;
    folder.write({ 'M.tla': text, 'M.cfg': 'INIT Init NEXT Next CHECK_DEADLOCK FALSE' });
    expect(await check('M.tla')).toEqual([0]);
  });
});

describe('the expected verdict', () => {
  it.each([
    ['expect: violates Natural', 'Natural', [], 20],
    ['expect: violates Natural', 'Natural', ['--no-deadlock'], 20],
    ['expect: violates Natural', 'Natural Empty', [], 20],
    ['expect: violates Empty', 'Natural Empty', [], 12],
    ['expect: holds', 'Empty', [], 12],
    ['expect: deadlock', 'Natural', [], 20],
    ['expect: deadlock', 'Natural', ['--no-deadlock'], 0],
    ['expect: violates Natural', 'Natural', ['--constant', 'Top=4'], 0],
    ['expect: violates Natural', 'Natural', ['--runs', '5'], 0],
    ['expect: violates Natural (simulate 5)', 'Natural', ['--runs', '5'], 20],
    ['expect: voilates Natural', 'Natural', [], 151],
    ['expect: violates Unlisted', 'Natural', [], 151],
    ['Expected: HOLDS, because x only wraps', 'Natural', [], 0],
    ['Expect: no errors', 'Natural', [], 0],
    ['expected: violation', 'Empty', [], 12],
    ['Expected: violates Empty', 'Empty', [], 12],
    ['Expected: violates Natural', 'Natural', [], 20],
    ['Expected: deadlock\n\\* expect: holds', 'Natural', [], 0],
  ])('"%s" with the invariants %s and %j gives %i', async (comment, names, options, code) => {
    write(tank(3, `INVARIANTS ${names}\n\\* ${comment}`));
    expect(await check('Tank.tla', ...options)).toEqual([code]);
  });

  it('fails in a report too, but not in `lockstep tlc`', async () => {
    write(tank(1, 'INVARIANT Natural \\* expect: violates Natural'));
    const { out } = await folder.run(['check', 'Tank.tla', '--json', '--reporter', 'junit=r.xml']);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'unexpected', outcome: 'failed' });
    expect(folder.read('r.xml')).toMatch(/name="the expected verdict"[^>]*>\s*<failure/);
    expect((await folder.run(['tlc', 'Tank.tla'])).code).toBe(0);
  });
});
