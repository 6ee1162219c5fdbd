/** What `lockstep check FOLDER` concludes from all its models together. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const check = (...args: readonly string[]): ReturnType<Folder['run']> =>
  folder.run(['check', ...args, '--workers', '1']);

/** Only a model with `Top` of at least 3 takes `Spill`. */
const TANK = String.raw`CONSTANT Top
Init == x = 0
Fill == x' = (x + 1) % (Top + 1)
Spill == x = 3 /\ x' = 0
Next == Fill \/ Spill
Low == x < 4
Small == x < 5
Empty == x = 0
Quiet == x = 3 => x > 0`;

const tank = (top: number, more = ''): string =>
  `INIT Init NEXT Next\nCONSTANT Top = ${top}\n${more}\n`;

function writeTanks(other: string): void {
  folder.write({ ...spec('Tank', TANK, tank(1)), 'Tank_other.cfg': other });
}

describe('an action that one model does not take', () => {
  it.each([
    ['another model takes it', tank(3)],
    [
      'a model with an expected violation takes it',
      tank(5, 'INVARIANT Small \\* expect: violates Small'),
    ],
    [
      'a model takes it only after its expected violation',
      tank(3, 'INVARIANT Empty \\* expect: violates Empty'),
    ],
    ['a simulated model takes it', tank(3, '\\* expect: holds (simulate 9)')],
    ['a slow model takes it, although the run leaves it out', tank(3, '\\* expect: holds (slow)')],
    ['another configuration accepts it', tank(2, '\\* accept untaken: Spill')],
  ])('is no gap if %s', async (_, other) => {
    writeTanks(other);
    const { code, out } = await check('.');
    expect(code, out).toBe(0);
  });

  it.each([
    ['no other model takes it', tank(2)],
    ['the model that takes it is skipped', tank(3, '\\* expect: skip, because it is old')],
  ])('is a gap if %s', async (_, other) => {
    writeTanks(other);
    const { code, out } = await check('.', '--json');
    expect([code, JSON.parse(out)]).toMatchObject([
      21,
      { verdict: 'incomplete', gaps: [{ name: 'Spill', where: 'Tank.cfg', accepted: false }] },
    ]);
  });

  it.each(['.', 'Tank.cfg'])(
    'is no gap of %s if it follows a violation in a model that is also searched for a property',
    async (target) => {
      folder.write({
        ...spec('Tank', TANK, tank(1, 'INVARIANT Quiet')),
        'Tank_other.cfg': tank(3, 'INVARIANTS Empty Quiet \\* expect: violates Empty'),
      });
      const { gaps } = JSON.parse((await check(target, '--json')).out);
      const names = gaps.map(({ name }: { name: string }) => name);
      expect(names).toContain('Quiet');
      expect(names).not.toContain('Spill');
    },
  );

  it('is a gap although another module takes or accepts an action of the same name', async () => {
    writeTanks(tank(2));
    for (const config of [tank(3), tank(2, '\\* accept untaken: Spill')]) {
      folder.write(spec('Vat', TANK, config));
      expect((await check('.')).code).toBe(21);
    }
  });

  it('is no gap if a module that extends its module takes it', async () => {
    writeTanks(tank(2));
    folder.write({ 'MC.tla': '---- MODULE MC ----\nEXTENDS Tank\n====\n', 'MC.cfg': tank(3) });
    expect((await check('.')).code).toBe(0);
  });

  it.each([
    [3, 0],
    [2, 21],
  ])(
    'is judged with the siblings of the models that the user names (Top = %i)',
    async (top, code) => {
      folder.write({
        ...spec('Tank', TANK, tank(top)),
        'Tank_a.cfg': tank(0),
        'Tank_b.cfg': tank(1),
      });
      expect((await check('Tank.tla', '--model', 'a,b')).code).toBe(code);
    },
  );

  it.each([
    [3, 0],
    [2, 21],
  ])('is judged by merge, and not by a shard (Top = %i)', async (top, code) => {
    writeTanks(tank(top));
    for (const shard of ['1/2', '2/2']) expect((await check('.', '--shard', shard)).code).toBe(0);
    expect((await folder.run(['merge'])).code).toBe(code);
  });

  it('is no gap if the only search stops at an expected violation', async () => {
    folder.write(spec('Tank', TANK, tank(3, 'INVARIANT Empty \\* expect: violates Empty')));
    expect((await check('.')).code).toBe(0);
  });

  it("is no gap if it is PlusCal's Terminating", async () => {
    const algorithm = '--algorithm A { variable x = 0; { a: while (x < 2) { x := 1 - x } } }';
    folder.write({ 'A.tla': `---- MODULE A ----\nEXTENDS Naturals\n(* ${algorithm} *)\n====\n` });
    await folder.run(['pcal', 'A.tla']);
    expect((await check('A.tla')).out).toMatch(/\nNever taken +Terminating\n/);
    expect((await check('.')).code).toBe(0);
  });
});

describe('a property that a model never tests', () => {
  it('is a gap of that model after merge, unless another shard tests it', async () => {
    const merged = async (other: string): ReturnType<Folder['run']> => {
      folder.write({ ...spec('Tank', TANK, tank(1, 'INVARIANT Quiet')), 'Tank_3.cfg': other });
      for (const shard of ['1/2', '2/2']) expect((await check('.', '--shard', shard)).code).toBe(0);
      return folder.run(['merge']);
    };
    expect(await merged(tank(3))).toMatchObject({
      code: 21,
      out: expect.stringMatching(/VACUOUS +Tank.cfg +Tank +no violation/),
    });
    expect((await merged(tank(3, 'INVARIANT Quiet'))).code).toBe(0);
  });

  it('is a gap in the search past an expected deadlock', async () => {
    const body = "Init == x = 0\nNext == x < 2 /\\ x' = x + 1\nNever == x = 7 => FALSE";
    folder.write(spec('M', body, 'INIT Init NEXT Next INVARIANT Never \\* expect: deadlock'));
    const { code, out } = await check('.');
    expect([code, out]).toEqual([
      21,
      expect.stringMatching(/`x = 7` is false.*expect vacuous: Never/s),
    ]);
  });
});

describe('a property beside an expected violation', () => {
  const BUG = tank(4, 'INVARIANTS Low Small\n\\* expect: violates Low');

  it.each([
    ['no other model lists it', tank(3, 'INVARIANT Low'), 21],
    ['another model lists it beside its own violation', BUG, 21],
    ['it holds in another model', tank(3, 'INVARIANT Small'), 0],
    [
      'another model expects its violation',
      tank(5, 'INVARIANT Small \\* expect: violates Small'),
      0,
    ],
  ])('if %s', async (_, other, code) => {
    folder.write({ ...spec('Tank', TANK, BUG), 'Tank_other.cfg': other });
    const ran = await check('.');
    expect([ran.code, ran.out.includes('accept unchecked: Small')]).toEqual([code, code === 21]);
  });

  it('is no gap yet while the model that lists it is unfinished', async () => {
    const large = tank(900, 'INVARIANT Quiet');
    folder.write({ ...spec('Tank', TANK, BUG.replace('Small', 'Quiet')), 'Tank_other.cfg': large });
    const { code, out } = await check('.', '--max-states', '50', '--json');
    expect([code, JSON.parse(out).gaps]).toEqual([21, undefined]);
  });
});

it.each([
  [['.'], 'Expected: violates Low'],
  [['Tank.tla', '--model', 'a,b'], 'expect: violates Low'],
])('%j fails if a model holds despite "%s"', async (args, comment) => {
  folder.write({
    ...spec('Tank', TANK, tank(3)),
    'Tank_a.cfg': tank(3, '\\* Expected: HOLDS'),
    'Tank_b.cfg': tank(3, `INVARIANT Low \\* ${comment}`),
  });
  const { code, out } = await check(...args);
  expect([code, out]).toEqual([20, expect.stringMatching(/ok +Tank_a.*UNEXPECTED +Tank_b/s)]);
});

it('a violation outranks changed counts in the verdict, the details and the reports', async () => {
  const counted = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => `Tank_${name}.cfg`);
  folder.write({
    ...spec('Tank', TANK, tank(3)),
    ...Object.fromEntries(counted.map((config) => [config, tank(1)])),
    'Tank_z.cfg': tank(4, 'INVARIANT Low'),
    'manifest.json': JSON.stringify({ models: counted.map((config) => ({ config, distinct: 9 })) }),
  });
  const { code, out } = await check('.', '--reporter', 'sarif=out.sarif');
  expect(code).toBe(20);
  expect(/^UNEXPECTED (\S+): /m.exec(out)?.[1]).toBe('Tank_z.cfg');
  expect(out).toContain('State 5');
  expect(out).toMatch(
    /\nViolated +Low: Tank_z.cfg\n.*\nUNEXPECTED +Tank_z.cfg: .*violates Low"\.\n$/s,
  );
  expect(JSON.parse(folder.read('out.sarif')).runs[0].results[0].ruleId).toBe('safety');
});
