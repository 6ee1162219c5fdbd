import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { packageRoot } from '../../../conformance/runner/project/folder.ts';
import { unwrapped } from '../../unwrapped.ts';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  folder.write(
    spec(
      'M',
      `CONSTANT N
ASSUME Positive == 6 \\div N > 0
RECURSIVE Deep(_)
Deep(n) == 1 + Deep(n + 1)
Init == x = 0
Next == x < N /\\ x' = x + 1
Endless == x' = (x + 1) % 2000000000
Overflow == x' = Deep(0)
Small == x < 3
Tiny == x < 2
Idle == x > 9 => x = 0
From(n) == x >= n => x <= N
Only(n) == N = n => x <= n
Either == Only(2) /\\ Only(3)
Late == From(3)
Parts == x <= N /\\ From(3) /\\ From(4)
Spec == Init /\\ [][Next]_x
Ends == <>(x = N)`,
      config('', 'INVARIANT Small', 2),
    ),
  );
});
afterEach(() => folder.remove());

function config(expected: string, rest = 'INVARIANT Small', n = 3): string {
  const behaviour = rest.includes('NEXT') ? 'INIT Init' : 'SPECIFICATION Spec';
  const deadlock = rest.includes('DEADLOCK') ? '' : 'CHECK_DEADLOCK FALSE';
  return `${expected && `\\* expect: ${expected}`}\n${behaviour}\nCONSTANT N = ${n}\n${rest}\n${deadlock}\n`;
}

interface Model {
  readonly config: string;
  readonly status: string;
  readonly message?: string;
}

/** The exit code, and the status and message of each configuration. */
async function check(
  ...options: readonly string[]
): Promise<readonly [number, Readonly<Record<string, string>>]> {
  const { code, out } = await folder.run(['check', '.', '--json', '--workers', '1', ...options]);
  const { models }: { readonly models: readonly Model[] } = JSON.parse(out);
  return [
    code,
    Object.fromEntries(
      models.map((m) => [
        m.config,
        m.message === undefined ? m.status : `${m.status}: ${m.message}`,
      ]),
    ),
  ];
}

const matching = (pattern: RegExp): unknown => expect.stringMatching(pattern);

describe('lockstep check FOLDER', () => {
  it('checking a folder passes if every .cfg file gives the verdict that its "expect:" comment states', async () => {
    folder.write({
      'M_bug.cfg': `\ufeff${config('violates Small').replaceAll('\n', '\r\n')}`,
      'more/stuck.cfg': config('deadlock', 'CHECK_DEADLOCK TRUE'),
      'more/M-live.cfg': config('violates Ends', 'PROPERTY Ends'),
      'more/MAssumed.cfg': config('violates assumption Positive', '', 7),
      'M_slow.cfg': config('holds (slow)'),
      'M_walks.cfg': config('skip'),
      'setup.cfg': '[metadata]\nname = a\nINIT = 1\n',
      'node_modules/a/M.cfg': 'INIT Nope',
      '.git/M.cfg': 'INIT Nope',
    });
    symlinkSync('..', join(folder.path, 'more/loop'));
    symlinkSync('more', join(folder.path, 'also'));
    const { code, out } = await folder.run([
      'check',
      '.',
      '--reporter',
      'junit=r.xml',
      '--report',
      'report',
    ]);
    expect(out).toMatch(/^ok +more\/M-live.cfg +M +violates Ends +4 /m);
    expect(out).toContain('Not TLC configurations: setup.cfg\n');
    expect(unwrapped(out)).toMatch(
      /Checked 5 of 5 configurations in \. ended as expected .* 1 slow \(add --include slow\): M_slow.cfg 1 skipped \(add --include all\): M_walks.cfg\nAudited \d+ states/s,
    );
    expect(code).toBe(0);
    expect(folder.read('r.xml')).toContain('tests="7" failures="0" errors="0" skipped="2"');
    expect(folder.read('report/index.html')).toContain('more/stuck.cfg');
    const [, slow] = await check('--include', 'slow');
    expect([slow['M_slow.cfg'], slow['M_walks.cfg']]).toEqual([matching(/^unexpected/), undefined]);
  });

  it('checking a folder reports each unexpected verdict and invalid configuration, and still checks the others', async () => {
    const listed = (name: string, more: object): object => ({ config: `M_${name}.cfg`, ...more });
    folder.write({
      'Other.tla': '',
      'M_fixed.cfg': config('violates Small', 'INVARIANT Small', 2),
      'M_other.cfg': config('violates Small', 'INVARIANT Small Tiny'),
      'M_kind.cfg': config('violates safety property Ends', 'PROPERTY Ends'),
      'M_typo.cfg': config('violates Smal'),
      'M_stuck.cfg': config('deadlock'),
      'M_zero.cfg': config('violates Positive', '', 0),
      'M_deep.cfg': config('', 'NEXT Overflow'),
      'M_count.cfg': config('violates Small'),
      'M_both.cfg': config('violates Small'),
      'M_misfit.cfg': config('', 'INVARIANT Nope'),
      'lost.cfg': config(''),
      'manifest.json': JSON.stringify({
        models: [
          listed('count', { generated: 4, distinct: 5, trace: 3 }),
          listed('both', { result: 'ok' }),
          listed('gone', {}),
        ],
      }),
    });
    expect(await check()).toEqual([
      20,
      {
        'M.cfg': 'passed',
        'M_fixed.cfg': 'unexpected: expected "violates Small", but found "holds"',
        'M_other.cfg': 'unexpected: expected "violates Small", but found "violates Tiny"',
        'M_kind.cfg':
          'unexpected: expected "violates safety property Ends", but found "violates liveness property Ends"',
        'M_count.cfg':
          'unexpected: distinct is 4, but the manifest has 5; trace is 4, but the manifest has 3',
        'M_typo.cfg': matching(/^error: .*does not check it; did you mean Small\?$/),
        'M_stuck.cfg': matching(/^error: A deadlock is expected, but/),
        'M_zero.cfg': matching(/^error: assumption Positive could not be evaluated/),
        'M_deep.cfg': matching(/^error: .*nested too deeply/),
        'M_both.cfg': matching(/^error: "result" does not belong in manifest.json/),
        'M_gone.cfg': matching(/^error: .*there is no such file/),
        'M_misfit.cfg': matching(/^error: .*Nope.*The module M is a guess/),
        'lost.cfg': matching(/^error: The module is unclear/),
      },
    ]);
  });

  it('checking a folder prints an unexpected counterexample, with the command that checks that model alone', async () => {
    folder.write({ 'M.cfg': config('') });
    const { out } = await folder.run([
      'check',
      '.',
      '--max-states',
      '50',
      '--reporter',
      'sarif=r.sarif',
    ]);
    expect(out).toMatch(
      /UNEXPECTED M.cfg: expected "holds", but found "violates Small". The counterexample .* expect: violates Small\n.*x = 0.*\nCheck it alone: lockstep check M.tla --config M.cfg --max-states 50\n/s,
    );
    expect(JSON.parse(folder.read('r.sarif')).runs[0].results).toMatchObject([
      { ruleId: matching(/safety/), codeFlows: [{}] },
    ]);
  });

  it('a vacuously true invariant makes a folder incomplete, and a warning says why', async () => {
    folder.write({ 'M.cfg': config('', 'INVARIANT Idle') });
    expect(await folder.run(['check', '.'])).toMatchObject({
      code: 21,
      out: matching(/^Warning M.cfg: M.tla:\d+: Idle: .*Idle, which M.cfg never tests/ms),
    });
    expect(await check('--fail-on-vacuity')).toEqual([
      21,
      { 'M.cfg': matching(/^vacuous: Idle: /) },
    ]);
  });

  it('an untested part of a property passes only if another model of the folder tests it', async () => {
    folder.write({
      'M.cfg': config('', 'INVARIANT Parts', 2),
      'M_more.cfg': config('', 'INVARIANT Parts', 3),
    });
    const vacuous = matching(/^vacuous: Parts\.\d: /);
    expect(await check('--fail-on-vacuity')).toEqual([
      21,
      { 'M.cfg': vacuous, 'M_more.cfg': vacuous },
    ]);
    folder.write({ 'M_more.cfg': config('', 'INVARIANT Parts', 4) });
    const { code, out } = await folder.run(['check', '.', '--fail-on-vacuity', '--json']);
    expect([code, JSON.parse(out).models[0]]).toMatchObject([
      0,
      { warnings: [], testedElsewhere: Array(2).fill({ by: ['M_more.cfg'] }) },
    ]);
    expect((await folder.run(['check', 'M.tla', '--fail-on-vacuity'])).code).toBe(0);
  });

  it.each(['IsHigh <- IsLow', 'IsHigh = TRUE'])(
    'a model with %s does not test the original premise for another model',
    async (override) => {
      const definitions =
        'IsHigh == x > 9\nIsLow == x < 9\nInv == (IsLow => x >= 0) /\\ (IsHigh => x < 20)';
      const text = 'INIT Init\nNEXT Next\nINVARIANT Inv\n';
      folder.write(spec('M', `Init == x = 0\nNext == x' = 1 - x\n${definitions}`, text));
      folder.write({ 'M_other.cfg': `${text}CONSTANT ${override}` });
      expect(await check('--fail-on-vacuity')).toEqual([
        21,
        { 'M.cfg': matching(/^vacuous: Inv\.2: /), 'M_other.cfg': 'passed' },
      ]);
    },
  );

  it('two models may each test another call of the same helper', async () => {
    folder.write({
      'M.cfg': config('', 'INVARIANT Either', 2),
      'M_more.cfg': config('', 'INVARIANT Either', 3),
    });
    expect(await check('--fail-on-vacuity')).toEqual([
      0,
      { 'M.cfg': 'passed', 'M_more.cfg': 'passed' },
    ]);
  });

  it('`lockstep merge` judges the properties and parts of all shards', async () => {
    folder.write({
      'M.cfg': config('', 'INVARIANT Parts', 2),
      'M_late.cfg': config('', 'INVARIANT Late', 2),
      'M_more.cfg': config('', 'INVARIANT Parts', 4),
    });
    for (const shard of ['1/3', '2/3', '3/3'])
      await folder.run(['check', '.', '--fail-on-vacuity', '--shard', shard]);
    const out = matching(/^VACUOUS M_late.cfg: Late: .*^In 1 model, a property .*; 1 vacuous/ms);
    expect(await folder.run(['merge'])).toMatchObject({ code: 21, out });
  });

  it('`expect vacuous` accepts only the named properties, and only if they are vacuous here and tested by another model', async () => {
    const expecting = (names: string, n: number): string =>
      config('', `INVARIANT ${names}\n\\* expect vacuous: Late`, n);
    const result = async (text: string): Promise<string | undefined> => {
      folder.write({ 'M.cfg': text });
      return (await check('--fail-on-vacuity'))[1]['M.cfg'];
    };
    expect(await result(expecting('Late', 2))).toMatch(/^vacuous: Late: .* never tested/);
    folder.write({ 'M_more.cfg': config('', 'INVARIANT Late') });
    expect(await result(expecting('Late', 2))).toBe('passed');
    expect(await result(expecting('Late Idle', 2))).toMatch(/^vacuous: Idle: /);
    expect(await result(expecting('Late', 3))).toMatch(/^error: Delete Late from `vacuous`/);
    expect(await result(expecting('Small', 2))).toMatch(/^error: Delete Late from `vacuous`/);
  });

  it('checking a folder gives up on an infinite model with exit code 21 at the time limit, at the memory limit or on Ctrl-C', async () => {
    folder.write({ 'A.cfg': config('', 'NEXT Endless') });
    rmSync(join(folder.path, 'M.cfg'));
    expect(await check('--time-limit', '1')).toEqual([
      21,
      { 'A.cfg': matching(/^incomplete: stopped at the time limit of 1 s/) },
    ]);
    expect(await check('--memory', '1MB')).toEqual([
      21,
      { 'A.cfg': 'incomplete: stopped because the memory ran out' },
    ]);
    folder.write({ 'M.cfg': config('violates Small') });
    const until = performance.now() + 200;
    const { code, out } = await folder.run(['check', '.', '--workers', '1'], {
      interrupted: () => performance.now() > until,
    });
    expect([code, out]).toEqual([
      21,
      matching(/ 0 of 2 .*; 2 incomplete.*\nINCOMPLETE .*interrupted/s),
    ]);
  });

  it('`lockstep merge` refuses to combine the results of `check --shard` runs if one shard is missing', async () => {
    folder.write({ 'M_bug.cfg': config('holds') });
    const shard = async (i: number): Promise<number> =>
      (await folder.run(['check', '.', '--shard', `${i}/3`])).code;
    expect([await shard(1), await shard(3)]).toEqual([0, 0]);
    expect(await folder.run(['merge'])).toMatchObject({
      code: 1,
      err: matching(/lacks share 2 of 3/),
    });
    expect(await shard(2)).toBe(20);
    const { code, out } = await folder.run(['merge']);
    expect([code, out]).toEqual([20, matching(/ 1 of 2 .*; 1 unexpected.*\nUNEXPECTED/s)]);
    rmSync(join(folder.path, 'M_bug.cfg'));
    await shard(2);
    expect(await folder.run(['merge'])).toMatchObject({
      code: 1,
      err: matching(/different inputs: the list of configurations/),
    });
  });

  it.each(['a', 'b'])(
    '`lockstep merge` of several runs fails if any of them failed (the run in folder %s)',
    async (failing) => {
      for (const name of ['a', 'b']) {
        folder.write({
          [`${name}/M.tla`]: folder.read('M.tla'),
          [`${name}/M.cfg`]: config('holds', 'INVARIANT Small', name === failing ? 3 : 2),
        });
        expect((await folder.run(['check', name, '--shard', '1/1'])).code).toBe(
          name === failing ? 20 : 0,
        );
      }
      expect((await folder.run(['merge'])).code).toBe(20);
    },
  );

  it('checking a folder exits with 21 if it has no model or all its models are skipped', async () => {
    folder.write({ 'M/readme.txt': '', 'M.cfg': config('skip', 'INVARIANT Small', 2) });
    expect(await folder.run(['check', 'M/'])).toMatchObject({
      code: 21,
      out: matching(/INCOMPLETE .* there is no configuration/),
    });
    expect(await check()).toEqual([21, {}]);
    expect(await folder.run(['check', 'M'])).toMatchObject({
      code: 0,
      out: matching(/Checked every state within these bounds/),
    });
    expect(await folder.run(['check', '.', '--runs', '5'])).toMatchObject({
      code: 1,
      err: matching(/--runs needs a single/),
    });
    expect(await folder.run(['check', 'M', '--include', 'all'])).toMatchObject({
      code: 1,
      err: matching(/--include needs a folder/),
    });
  });

  it('every model in the `lockstep init` templates gives the verdict that its configuration declares', async () => {
    const { code, out } = await folder.run([
      'check',
      join(packageRoot(), 'conformance/workflows/init/templates'),
      '--quiet',
      '--workers',
      '1',
    ]);
    expect([code, out]).toEqual([0, matching(/^Checked +(\d\d) of \1 configurations/)]);
  });
});

describe('lockstep check SPEC.tla', () => {
  it.each([
    ['violates Small', true, /^As the configuration expects: violates Small$/m],
    [
      'holds',
      false,
      /^Not as the configuration expects: expected "holds", but found "violates Small"$/m,
    ],
    ['violate Small', null, /^Warning: M.cfg:1:4: .*did you mean violates/m],
  ])(
    '`check` says whether its verdict is the one that a comment in the .cfg file predicts ("expect: %s")',
    async (comment, met, line) => {
      folder.write({ 'M.cfg': config(comment) });
      expect(await folder.run(['check', 'M'])).toMatchObject({ code: 12, out: matching(line) });
      expect(JSON.parse((await folder.run(['check', 'M', '--json'])).out).expected).toMatchObject({
        met,
      });
      expect((await folder.run(['check', 'M', '--constant', 'N=2'])).out).not.toMatch(/expect/);
    },
  );
});
