/**
 * `lockstep check --engine apalache` and its options, with a fake Apalache that replays recorded
 * output.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Heap } from '../../../conformance/checker/published.ts';
import { readItfTrace } from '../../../conformance/traces/itf/index.ts';
import { unwrapped } from '../../unwrapped.ts';
import { type Call, fakeApalache } from './fake-apalache.ts';
import { Folder } from './support.ts';

let folder: Folder;
let calls: () => readonly Call[];
beforeEach(() => {
  folder = new Folder();
  folder.write({ 'Lift.tla': '---- MODULE Lift ----\nCONSTANT Top\n====\n' });
  calls = fakeApalache(folder.path, {
    check: { recorded: 'ok' },
    simulate: { recorded: 'simulate' },
  });
});
afterEach(() => {
  vi.unstubAllEnvs();
  folder.remove();
});

/** The module lacks the operators that these tests name, so Lockstep cannot run it. */
const APALACHE = ['check', 'Lift', '--engine', 'apalache', '--accept', 'unconfirmed=apalache'];
const COMMAND = [...APALACHE, '--length', '4'];

const check = (...flags: readonly string[]) =>
  folder.run([...COMMAND, '--accept', 'unchecked=deadlock', ...flags]);

/** The options of the last call that are about the model. */
function asked(): readonly string[] {
  return (calls().at(-1)?.args ?? []).filter((arg) =>
    /^--(cinit|init|next|inv|features|config|length|no-deadlock)=/.test(arg),
  );
}

it.for([
  ['0.52.2', true],
  ['0.58.3', true],
  ['0.59.0', false],
  ['1.2.0', false],
] as const)(
  'check warns of possibly wrong verdicts only for Apalache before 0.59 (version %s, warning: %s)',
  async ([version, isWarned]) => {
    vi.stubEnv('PLAYED_VERSION', version);
    const { code, err, out } = await check('--inv', 'Safe');
    expect(code).toBe(isWarned ? 21 : 0);
    expect(err.includes(`Warning: Apalache ${version} can give a wrong verdict`)).toBe(isWarned);
    expect(out.includes('this version of Apalache can miss violations')).toBe(isWarned);
  },
);

it("Apalache is started without the user's own settings, such as the environment variable SMT_SOLVER", async () => {
  const settings = ['SMT_ENCODING', 'SMT_SOLVER', 'APALACHE_JAR'];
  for (const name of settings) vi.stubEnv(name, 'other');
  vi.stubEnv('JVM_ARGS', '-Duser.home=elsewhere');
  await check('--inv', 'Safe');
  const env = calls().at(-1)?.env ?? {};
  expect(settings.filter((name) => name in env)).toEqual([]);
  expect(env.JVM_ARGS?.match(/-Duser\.home=\S*/g)?.at(-1)).toBe('-Duser.home=.');
});

it.for([
  ['', ['deadlock']],
  ['CHECK_DEADLOCK FALSE', undefined],
  [
    'PROPERTY P POSTCONDITION Q _POSSIBLE R CHECK_DEADLOCK FALSE',
    ['property P', 'postcondition Q', '_POSSIBLE R'],
  ],
] as const)(
  '`check --json` lists what Apalache did not check, such as deadlock or a PROPERTY (.cfg lines: "%s")',
  async ([more, expected]) => {
    folder.write({ 'Lift.cfg': `INIT A NEXT B INVARIANT I ${more}` });
    const { complete, unchecked } = JSON.parse((await check('--json')).out);
    expect([complete, unchecked]).toEqual([expected === undefined, expected]);
  },
);

it('with Apalache, `check` prints that assertions were not checked for a specification that calls Assert', async () => {
  folder.write({
    'Lift.tla': '---- MODULE Lift ----\nEXTENDS TLC\nNext == Assert(FALSE, "stuck")\n====\n',
  });
  const { code, out } = await check('--inv', 'Safe', '--no-deadlock');
  expect([code, out]).toEqual([21, expect.stringMatching(/^Gaps +assertions, which Apalache/m)]);
});

it('is incomplete until the printed options accept what Apalache did not check', async () => {
  folder.write({ 'Lift.cfg': 'INIT A NEXT B INVARIANT I PROPERTY P' });
  const options = '--accept unchecked=P --accept unchecked=deadlock';
  const { code, out } = await folder.run(COMMAND);
  expect([code, out]).toEqual([21, expect.stringContaining(` ${options}\n`)]);
  expect((await check()).code).toBe(21);
  expect((await folder.run([...COMMAND, ...options.split(' ')])).code).toBe(0);
});

describe('model options on the command line', () => {
  it('check --engine apalache passes --cinit, --inv and --features to Apalache without needing a configuration file', async () => {
    const ran = await check(
      '--cinit',
      'ConstInit',
      '--inv',
      'TypeOK,V!Safe',
      '--features',
      'no-rows',
    );
    expect([ran.code, ran.err]).toEqual([0, '']);
    expect(asked()).toEqual([
      '--features=no-rows',
      '--cinit=ConstInit',
      '--inv=TypeOK,V!Safe',
      '--length=4',
    ]);
    expect(unwrapped(ran.out)).toMatch(
      /Lift, checked by Apalache\nChecked invariants TypeOK, V!Safe all .*\nNot checked longer behaviours\n.*\nAccepted deadlock, .*\nTESTED No violation within 4 steps\. This is not exhaustive\.\n$/s,
    );
  });

  it('with Apalache, `check --init` and `--inv` override INIT and INVARIANTS in the .cfg file', async () => {
    folder.write({ 'Lift.cfg': 'INIT A NEXT B CONSTANT Top = 3 INVARIANTS I J' });
    const ran = await check('--init', 'Start', '--inv', 'K');
    expect([ran.code, ran.err]).toEqual([0, '']);
    expect(calls().map(({ config }) => config)).toEqual(['INIT Start\nNEXT B\nCONSTANT Top = 3\n']);
    expect(asked()).toContain('--inv=K');
    expect(unwrapped(ran.out)).toMatch(
      /by Apalache\nChecked invariant K all .*\nAccepted deadlock/s,
    );
  });

  it("with Apalache, `check --constant` writes the constant's value into a generated .cfg file", async () => {
    const ran = await check('--constant', 'Top=3', '--invariant', 'K', '--inv', 'L');
    expect([ran.code, ran.err]).toEqual([0, '']);
    expect(calls().map(({ config }) => config)).toEqual([
      'INIT Init\nNEXT Next\nCONSTANT Top = 3\n',
    ]);
    expect(asked()).toContain('--inv=L,K');
  });

  it('check --engine apalache accepts --length 0, which checks only the initial states', async () => {
    folder.write({ 'Lift.cfg': 'INIT A NEXT B' });
    await folder.run(['check', 'Lift', '--engine', 'apalache', '--length', '0']);
    expect(asked()).toContain('--length=0');
  });

  it('check --engine apalache passes CHECK_DEADLOCK to Apalache, unless --no-deadlock overrides it', async () => {
    const cases = [
      ['INIT A NEXT B', [], []],
      ['INIT A NEXT B CHECK_DEADLOCK FALSE', [], ['--no-deadlock=true']],
      ['INIT A NEXT B CHECK_DEADLOCK TRUE', [], ['--no-deadlock=false']],
      ['INIT A NEXT B CHECK_DEADLOCK TRUE', ['--no-deadlock'], ['--no-deadlock=true']],
    ] as const;
    for (const [config, flags, expected] of cases) {
      folder.write({ 'Lift.cfg': config });
      expect((await check(...flags, '--accept', 'unchecked=properties')).code).toBe(0);
      expect(asked().filter((arg) => arg.startsWith('--no-deadlock'))).toEqual(expected);
    }
  });

  it('check --engine apalache rejects --init without --next if the configuration has a SPECIFICATION', async () => {
    folder.write({ 'Lift.cfg': 'SPECIFICATION Spec' });
    const ran = await check('--init', 'Start');
    expect([ran.code, calls()]).toEqual([151, []]);
    expect(ran.out).toMatch(
      /Lift\.cfg:1:15: Only one of the initial predicate and the next-state relation is named/,
    );
  });
});

describe('random walks', () => {
  const simulate = (...flags: readonly string[]) =>
    folder.run([...APALACHE, '--cinit', 'ConstInit', '--runs', '2', '--depth', '3', ...flags]);

  it('the JSON result of a random simulation with Apalache does not claim an exhaustive search to any depth', async () => {
    expect((await simulate()).out).toMatch(
      /\nTESTED +No violation in .*random walks?\. This is not exhaustive/,
    );
    expect(JSON.parse((await simulate('--json')).out)).not.toHaveProperty('bound');
    const { complete, unchecked } = JSON.parse((await simulate('--json', '--no-deadlock')).out);
    expect([complete, unchecked]).toEqual([false, undefined]);
  });

  it('an Apalache simulation with --trace-out writes one JSON trace file for each random run', async () => {
    const ran = await simulate('--trace-out', 'traces');
    expect([ran.code, ran.err]).toEqual([0, '']);
    expect(calls().at(-1)?.args).toEqual(
      expect.arrayContaining(['--max-run=2', '--output-traces=true']),
    );
    expect(ran.out).toContain(
      '2 behaviours written to traces; to replay them in the code: lockstep conform --mode replay --traces traces',
    );
    const names = readdirSync(join(folder.path, 'traces')).sort();
    expect(names).toEqual(['behaviour-1.itf.json', 'behaviour-2.itf.json']);
    const heap = new Heap();
    for (const name of names) {
      const { vars, states } = readItfTrace(
        readFileSync(join(folder.path, 'traces', name), 'utf8'),
        heap,
        { path: name },
      );
      expect([vars, states.length]).toEqual([['seen', 'floor'], 4]);
    }
  });

  it('an Apalache simulation writes no trace files without --trace-out', async () => {
    await simulate();
    expect(calls().at(-1)?.args).toContain('--output-traces=false');
    expect(folder.list()).not.toContain('traces');
  });
});

describe('usage errors', () => {
  const refused: readonly (readonly [flags: readonly string[], message: RegExp])[] = [
    [[], /^error: The configuration Lift\.cfg cannot be read/],
    [['--cinit', 'C', '--config', 'No.cfg'], /^error: The configuration No\.cfg cannot be read/],
    [['--inv', 'A,,B'], /^error: --inv needs names of operators, separated by commas, not "A,,B"/],
    [['--init', 'A B'], /^error: --init needs the name of an operator, not "A B"/],
    [['--features', ''], /^error: --features needs names of features/],
    [
      ['--length', '-1', '--cinit', 'C'],
      /^error: --length needs a whole number, 0 or more, not "-1"/,
    ],
  ];
  it.each(refused)(
    'check rejects the invalid options %j without starting Apalache',
    async (flags, message) => {
      const ran = await check(...flags);
      expect([ran.code, ran.out, calls()]).toEqual([1, '', []]);
      expect(ran.err).toMatch(message);
      expect(folder.list()).not.toContain('traces');
    },
  );

  it.each(['embedded', 'tlc'])(
    '`check` rejects --cinit and --features unless the engine is Apalache (engine: %s)',
    async (engine) => {
      folder.write({ 'Lift.cfg': 'INIT Init NEXT Next' });
      for (const option of ['cinit', 'features']) {
        const ran = await folder.run(['check', 'Lift', '--engine', engine, `--${option}`, 'A']);
        expect([ran.code, ran.err]).toEqual([
          1,
          expect.stringMatching(`^error: --${option} needs --engine apalache`),
        ]);
      }
    },
  );
});
