/** `--coverage` and `--require-coverage`: the table, the JSON output and the exit code. */
import { afterEach, beforeEach, describe, expect, it, test } from 'vitest';
import type { ActionCoverage } from '../../../conformance/checker/compile/actions/guards.ts';
import { protocolCoverage } from '../../../conformance/runner/report/coverage.ts';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

describe('check', () => {
  const ONE_SIDED = `Init == x = 0
Up == x < 2 /\\ x >= 0 /\\ x' = x + 1
Back == x = 2 /\\ x' = 0
Lost == x > 5 /\\ x' = 0
Next == Up \\/ Back \\/ Lost`;
  const FULL = ONE_SIDED.replace(' /\\ x >= 0', '').replace(' \\/ Lost', '');
  const CONFIG = 'INIT Init\nNEXT Next\n';

  it('--coverage marks actions that never fired and guards that were never true or never false', async () => {
    folder.write(spec('M', ONE_SIDED, CONFIG));
    const { code, out } = await folder.run([
      'check',
      'M.tla',
      '--coverage',
      '--accept',
      'untaken=Lost',
    ]);
    expect(code).toBe(0);
    const line = (text: string): string => out.split('\n').find((l) => l.includes(text)) ?? '';
    expect(line('x < 2')).toMatch(/^ {2}M\.tla:\d+:7 +x < 2 +2 +1$/);
    expect(line('x >= 0')).toMatch(/^ {2}M\.tla:\d+:16 +x >= 0 +2 +0 {2}never false$/);
    expect(line('x > 5')).toMatch(/x > 5 +0 +3 {2}never true$/);
    expect(line('Lost  fired')).toBe('Lost  fired 0  NEVER FIRED');
    expect(line('coverage: ')).toBe(
      'COVERAGE NOT FULL coverage: 2 actions fired of 3, 4 guards, 2 both true and false; 1 action never fired, 2 guards one-sided',
    );
    expect(out.trimEnd().split('\n').at(-1)).toMatch(/^OK +Checked every/);
  });

  it.each([
    ['a handler', 'Next == \\E m \\in {x} : Flip \\/ Pick', 'Pick'],
    [
      'a handler whose choice is an assignment',
      "Next == \\E m \\in {x} : Flip \\/ x' \\in Open",
      "x' \\in Open",
    ],
    ['an IF branch', 'Try == IF x = 0 THEN Flip ELSE Pick\nNext == Flip \\/ Try', 'Pick'],
    ['a CASE arm', 'Try == CASE x = 0 -> Pick [] OTHER -> Flip\nNext == Flip \\/ Try', 'Pick'],
    ['a disjunct without a name', "Next == x' = 1 - x \\/ \\E r \\in Open : x' = r", "x' = r"],
    [
      'a disjunct that a later conjunct always stops',
      "Next == (Flip \\/ x' = 2 - Cardinality(Open)) /\\ \\E r \\in {x} : x' < 2 /\\ x' # r",
      "x' = 2 - Cardinality(Open)",
    ],
  ])(
    '`check --require-coverage` fails if one branch of an action is never taken (branch: %s)',
    async (_, next, dead) => {
      const run = (open: string) => {
        folder.write(
          spec(
            'M',
            `Init == x = 0\nOpen == ${open}\nFlip == x' = 1 - x\nPick == \\E r \\in Open : x' = r\n${next}`,
            CONFIG,
          ),
        );
        return folder.run(['check', 'M.tla', '--require-coverage']);
      };
      expect(await run('{x} \\ {x}')).toMatchObject({
        code: 21,
        out: expect.stringContaining(`1 alternative never fired (${dead} at M.tla:`),
      });
      expect((await run('{x}')).code).toBe(0);
    },
  );

  it('the output includes coverage only with --coverage', async () => {
    folder.write(spec('M', FULL, CONFIG));
    const { out } = await folder.run(['check', 'M.tla', '--coverage', '--json']);
    const at = expect.stringMatching(/^M\.tla:\d+:\d+$/);
    expect(JSON.parse(out).coverage).toEqual({
      actions: [
        {
          name: 'Up',
          fired: 2,
          guards: [{ at, text: 'x < 2', kind: 'guard', decides: 'alone', true: 2, false: 1 }],
        },
        {
          name: 'Back',
          fired: 1,
          guards: [{ at, text: 'x = 2', kind: 'guard', decides: 'alone', true: 1, false: 2 }],
        },
      ],
    });
    const plain = await folder.run(['check', 'M.tla', '--json']);
    expect(JSON.parse(plain.out)).not.toHaveProperty('coverage');
    expect((await folder.run(['check', 'M.tla'])).out).not.toMatch(/coverage|x < 2/);
  });

  it('--require-coverage exits with 21 on partial coverage, and says so even with --quiet', async () => {
    folder.write(spec('M', FULL, CONFIG));
    const full = await folder.run(['check', 'M.tla', '--require-coverage']);
    expect([full.code, full.out]).toEqual([
      0,
      expect.stringContaining(
        '\ncoverage: 2 actions fired of 2, 2 guards, 2 both true and false\n',
      ),
    ]);
    folder.write(spec('M', ONE_SIDED, CONFIG));
    const quiet = await folder.run(['check', 'M.tla', '--require-coverage', '--quiet']);
    expect([quiet.code, quiet.out]).toEqual([21, expect.stringMatching(/^COVERAGE NOT FULL/m)]);
    expect(quiet.out).not.toContain('x >= 0');
    const simulated = await folder.run([
      'check',
      'M.tla',
      '--require-coverage',
      '--runs',
      '2',
      '--seed',
      '1',
      '--json',
    ]);
    expect([simulated.code, JSON.parse(simulated.out).coverage.actions.length]).toEqual([21, 3]);
  });

  it('--require-coverage fails on a specification with no actions', async () => {
    folder.write(spec('M', 'ASSUME 1 < 2', ''));
    const ran = await folder.run(['check', 'M.tla', '--require-coverage']);
    expect([ran.code, ran.out]).toEqual([21, expect.stringContaining('there is no action')]);
  });

  it('an invariant violation exits with its usual code 12, even if --require-coverage is not met either', async () => {
    folder.write(spec('M', `${ONE_SIDED}\nSmall == x < 2`, `${CONFIG}INVARIANT Small\n`));
    expect((await folder.run(['check', 'M.tla', '--require-coverage'])).code).toBe(12);
  });
});

const SPEC = `---- MODULE Count ----
EXTENDS Integers
CONSTANT Max
VARIABLE n
Init == n = 1
Up == Max > 0 /\\ n < Max /\\ n' = n + 1
Down == n > 0 /\\ n' = n - 1
Next == Up \\/ Down
====
`;

const BINDING = `
const binding = {
  protocol: 'count', spec: 'Count.tla',
  models: [
    { name: 'two', config: 'Two.cfg', size: 'default' },
    { name: 'none', config: 'None.cfg', size: 'default' },
  ],
  code: (constant) => ({
    init: () => [{ n: 1 }],
    actions: () => [{ type: 'Up' }, { type: 'Down' }],
    next: (s, a) => (a.type === 'Up' ? (s.n < constant('Max') ? { n: s.n + 1 } : undefined) : s.n > 0 ? { n: s.n - 1 } : undefined),
  }),
  refinement: (t) => ({
    variables: { n: (s) => t.int(s.n) },
    actions: { Up: () => [{ name: 'Up', parameters: [] }], Down: () => [{ name: 'Down', parameters: [] }] },
  }),
  source: (name) => ({ file: 'binding.mjs', name }),
};
export const count = { ...binding, open: (use) => use(binding) };
`;

describe('conform', () => {
  beforeEach(() => {
    folder.write({
      'binding.mjs': BINDING,
      'Count.tla': SPEC,
      'Two.cfg': 'CONSTANT Max = 2\nINIT Init\nNEXT Next\n',
      'None.cfg': 'CONSTANT Max = 0\nINIT Init\nNEXT Next\n',
    });
  });
  const run = (...argv: readonly string[]): ReturnType<Folder['run']> =>
    folder.run(['conform', 'binding.mjs', ...argv]);
  const guard = (
    at: string,
    text: string,
    yes: number,
    no: number,
    decides = 'alone',
  ): unknown => ({
    at,
    text,
    kind: 'guard',
    true: yes,
    false: no,
    decides,
  });

  test.each([['1'], ['2']])(
    '`conform --coverage` sums over all models how often each action was taken (--workers %s)',
    async (workers) => {
      const { code, out } = await run(
        '--coverage',
        '--require-coverage',
        '--json',
        '--workers',
        workers,
      );
      expect(code).toBe(0);
      expect(JSON.parse(out).coverage).toEqual([
        {
          protocol: 'count',
          full: true,
          actions: [
            {
              name: 'Up',
              fired: 2,
              guards: [
                guard('Count.tla:6:7', 'Max > 0', 3, 2, 'never'),
                guard('Count.tla:6:18', 'n < Max', 2, 1),
              ],
            },
            { name: 'Down', fired: 3, guards: [guard('Count.tla:7:9', 'n > 0', 3, 2)] },
          ],
        },
      ]);
    },
  );

  it('`conform --require-decisive` fails on a redundant guard, which is false only when another guard of its action is false too', async () => {
    const { code, out } = await run('--require-decisive', '--coverage');
    expect(code).toBe(21);
    expect(out).toMatch(/Max > 0 +3 +2 {2}never the only false guard\n/);
    expect(out).toContain('3 guards, 3 both true and false, 1 never the only false guard\n');
    folder.write({ 'Count.tla': SPEC.replace('Max > 0 /\\ ', '') });
    expect((await run('--require-decisive')).code).toBe(0);
  });

  it('a guard that is true in every state makes `conform` fail only with --require-coverage', async () => {
    const { code, out } = await run('--coverage', '--model', 'two');
    expect(code).toBe(0);
    expect(out).toMatch(/Count\.tla:6:7 +Max > 0 +3 +0 {2}never false\n/);
    expect(out).toContain(
      '\nCOVERAGE NOT FULL coverage count: 2 actions fired of 2, 3 guards, 2 both true and false; 1 guard one-sided\n',
    );
    expect((await run('--require-coverage', '--model', 'two')).code).toBe(21);
  });

  it('`conform --require-coverage` says that its counts are lower bounds, unless another option makes them exact', async () => {
    const required = ['--require-coverage', '--model', 'two'];
    expect((await run(...required)).out).toMatch(
      /Max > 0 +1 +0 {2}never false\n.*Counts above 0 are only lower bounds/s,
    );
    for (const exact of [['--coverage'], ['--require-decisive'], ['--report', 'report']]) {
      const { out } = await run(...required, ...exact);
      expect(out).toMatch(/Max > 0 +3 +0 {2}never false\n/);
      expect(out).not.toContain('lower bounds');
    }
  });

  it('the JSON of `conform --require-coverage` has exact counts, even after a run that cached lower bounds', async () => {
    const required = ['--require-coverage', '--model', 'two', '--cache', 'results'];
    await run(...required);
    const [up] = JSON.parse((await run(...required, '--json')).out).coverage[0].actions;
    expect([up.lowerBounds, up.guards[0].true]).toEqual([undefined, 3]);
  });

  it('`merge --json` has exact counts, although the shards of `conform --require-coverage` ran without --json', async () => {
    for (const shard of ['1/2', '2/2']) await run('--require-coverage', '--shard', shard);
    const [up] = JSON.parse((await folder.run(['merge', '--json'])).out).coverage[0].actions;
    expect([up.lowerBounds, up.guards[0].true]).toEqual([undefined, 3]);
  });

  it('`conform --mode simulate --coverage` includes the coverage of its random runs in the JSON output', async () => {
    const walked = await run(
      '--coverage',
      '--mode',
      'simulate',
      '--runs',
      '3',
      '--seed',
      '1',
      '--json',
      '--model',
      'two',
    );
    expect(JSON.parse(walked.out).coverage[0].full).toBe(false);
    const plain = await run('--json', '--model', 'two');
    expect(JSON.parse(plain.out)).not.toHaveProperty('coverage');
  });
});

describe('the coverage of a protocol', () => {
  const action = (fired: number): ActionCoverage => ({ name: 'Crash', fired, guards: [] });
  const model = (binding: string, spec: string, fired: number) => ({
    binding,
    spec,
    result: { coverage: [action(fired)] },
  });

  it('coverage adds up the action counts of two models only if both use the same .tla file', () => {
    const parts = [
      model('disk/log', 'Log.tla', 1),
      model('disk/log', 'Log.tla', 2),
      model('disk/pages', 'Pages.tla', 0),
    ];
    const steps = [model('raft', 'Raft.tla', 0), model('raft/step', 'Raft.tla', 4)];
    const found = protocolCoverage([...parts, ...steps]).map((c) => [
      c.protocol,
      c.full,
      c.actions.map((a) => a.fired),
    ]);
    expect(found.map(([name, , fired]) => [name, fired])).toEqual([
      ['disk/log', [3]],
      ['disk/pages', [0]],
      ['raft', [4]],
    ]);
    expect(found.map(([, full]) => full)).toEqual([true, false, true]);
  });
});

test.each([
  ['Base.tla:2:1', true],
  ['Other.tla:2:1', false],
])(
  'an action taken in one model counts as covered in another only if both use the same definition, not just the same name (%s)',
  (at, full) => {
    const guard = { at: 'Base.tla:2:1', text: 'x > 0', kind: 'guard', true: 1, false: 1 } as const;
    const call = { at: 'More.tla:5:1', text: 'Down(i)', fired: 0 };
    const caller = {
      name: 'Rest',
      fired: 1,
      guards: [{ ...guard, via: [call.at] }],
      alternatives: [call],
    };
    const [more] = protocolCoverage([
      { binding: 'p/more', spec: 'More.tla', result: { coverage: [caller] } },
      {
        binding: 'p',
        spec: 'Base.tla',
        result: { coverage: [{ name: 'Down', fired: 1, guards: [{ ...guard, at }] }] },
      },
    ]);
    expect(more?.full).toBe(full);
  },
);
