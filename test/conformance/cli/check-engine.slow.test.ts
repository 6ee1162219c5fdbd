/**
 * `lockstep check --engine tlc`, with a fake Java that replays recorded output. The adapter's tests
 * run the real TLC.
 */

import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { linesOf, RECORDED, SPECS } from '../engines/tlc/recorded.ts';
import { elements, readXml } from '../runner/report/xml.ts';
import { Folder, type Ran, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => {
  vi.unstubAllEnvs();
  folder.remove();
});

/**
 * Installs a fake Java that prints its version, TLC's help or these lines, depending on its
 * arguments.
 */
function pretend(lines: readonly string[], exit: number, help = '-suppressMessages'): void {
  const home = join(folder.path, 'java');
  const program = join(home, 'bin', 'java');
  mkdirSync(join(home, 'bin'), { recursive: true });
  writeFileSync(join(home, 'output'), lines.map((line) => `${line}\n`).join(''));
  // A shell script, because each run starts Java three times and Node.js starts slowly.
  const text = `#!/bin/sh
case " $* " in
  *' -version '*) echo 'openjdk version "17.0.1"' >&2 ;;
  *' -h '*) echo 'TLC - Version 2.20 of Day Month 2026 -noGenerateSpecTE ${help}' ;;
  *) printf '"%s",' "$@" >> '${join(home, 'args')}'; cat '${join(home, 'output')}'; exit ${exit} ;;
esac
`;
  writeFileSync(program, text);
  chmodSync(program, 0o755);
  vi.stubEnv('JAVA_HOME', home);
  vi.stubEnv('TLA2TOOLS_JAR', join(home, 'tla2tools.jar'));
  writeFileSync(join(home, 'tla2tools.jar'), '');
}

/** Runs `check` with a fake TLC that replays the named recording. */
async function check(name: string, ...flags: readonly string[]): Promise<Ran> {
  const found = RECORDED.find((r) => r.name === name);
  if (found === undefined) throw new Error(`there is no recording ${name}`);
  pretend(linesOf(found), found.exit);
  const spec = join(SPECS, found.module);
  return folder.run([
    'check',
    spec,
    '--config',
    join(SPECS, `${found.config}.cfg`),
    '--engine',
    'tlc',
    ...flags,
  ]);
}

describe('a verdict of TLC', () => {
  const cases: readonly (readonly [name: string, code: number, out: RegExp])[] = [
    [
      'ok',
      0,
      /^states {5}79 distinct, 137 generated\ndepth {6}7\n.*\nTESTED +No property was checked/s,
    ],
    [
      'live',
      0,
      /by TLC\nChecked +property Empties\n +all 79 reachable states, to depth 7\nNot checked +deadlock\n.*\nOK +Checked every/s,
    ],
    ['none', 21, /\nINCOMPLETE .* nothing was checked: the initial predicate has no solution/],
    [
      'safety',
      12,
      /State 1 {2}initial state\n[\s\S]*State 2 {2}Step\(p1, 2\)\n[\s\S]*\nInvariant Few is violated\n\S*MCSmall\.tla:4:24: this part is false,\s+for\s+p = p1\n4 \| .*count\[p\] < 2\n +\^{12}\n\nModel/,
    ],
    ['action', 12, /\nVIOLATED +Never does not hold after 2 steps\.$/],
    ['deadlock', 11, /\nVIOLATED +A deadlock is reached/],
    ['lasso', 13, /\nBack to state 1 {2}FlipNext\n/],
    ['stuttering', 13, /\nState 1 repeats for ever \(stuttering\)\n/],
    ['Assumes', 10, /\nVIOLATED +Assumption Wrong does not hold/],
    [
      'evaluation',
      75,
      /MCSmall\.tla:16:23: Attempted to access index 3 of tuple\n[\s\S]*\n {27}\^{6}\n/,
    ],
    ['Syntax', 150, /Syntax\.tla:4:15: Was expecting/],
    ['config', 151, /\nERROR +No result: The name Nothing specified in the configuration file/],
    ['coverage', 0, /\nStep +70 +32\nDrop +66 +46\n/],
    [
      'simulate',
      0,
      /up to 2 steps \(seed 1\)\nNot checked +deadlock\n +the states that .*\nTESTED +No violation in 5 random walks\. This is not exhaustive\.$/s,
    ],
  ];
  it.each(cases)(
    "`check --engine tlc` derives its verdict and exit code from TLC's output (case: %s)",
    async (name, code, out) => {
      const flags =
        name === 'simulate'
          ? ['--runs', '5', '--depth', '2', '--seed', '1']
          : name === 'coverage'
            ? ['--coverage']
            : [];
      // Some of the recorded models have no property.
      const ran = await check(name, ...flags, '--accept', 'unchecked=properties');
      expect(ran.out.trimEnd()).toMatch(out);
      expect(ran.code).toBe(code);
    },
  );

  it("--json reports TLC's violations and evaluation errors", async () => {
    const violated = await check('action', '--json');
    expect(violated.code).toBe(12);
    expect(JSON.parse(violated.out)).toMatchObject({
      verdict: 'safety',
      engine: 'tlc',
      property: 'Never',
      generated: 9,
      distinct: 9,
      depth: 3,
      exit: 13,
      trace: { vars: ['count', 'log', 'owner'] },
    });
    const failed = await check('evaluation', '--json');
    expect(failed.code).toBe(75);
    expect(JSON.parse(failed.out)).toMatchObject({
      verdict: 'error',
      error: { class: 'evaluation', line: 16, col: 23 },
    });
  });

  it("a violation that TLC's random walks miss is reported, but as no disagreement", async () => {
    const { code, out } = await check('simulate', '--runs', '5', '--depth', '6');
    expect(out).toMatch(/^Audited +the sample, .*\nVIOLATED +Short does not hold after 3 steps/ms);
    expect(code).toBe(12);
  });

  it('--json has null for the counts that TLC does not print', async () => {
    expect(JSON.parse((await check('initial', '--json')).out)).toMatchObject({
      generated: null,
      distinct: null,
      depth: null,
    });
    expect(
      JSON.parse((await check('simulate', '--json', '--runs', '5', '--seed', '1')).out),
    ).toMatchObject({
      generated: expect.any(Number),
      distinct: null,
      simulation: { runs: 5, depth: 100, seed: 1 },
    });
  });

  it('`check --quiet --trace-out FILE` writes the counterexample to FILE without printing it', async () => {
    const ran = await check('lasso', '--quiet', '--trace-out', 'lasso.itf.json');
    expect(ran.out).toMatch(
      /^Temporal property Settles was violated\n\nThe trace of 2 states was written to lasso.itf.json\n\nModel .*\nAudited .*\n\nVIOLATED/,
    );
    expect(JSON.parse(folder.read('lasso.itf.json'))).toMatchObject({
      vars: ['count', 'log', 'owner'],
      loop: 0,
    });
  });

  it("check --engine tlc translates --workers, --seed, --no-deadlock and --library into TLC's options", async () => {
    await check('ok', '--workers', '2', '--no-deadlock', '--library', folder.path, '--seed', '5');
    const text = readFileSync(join(folder.path, 'java', 'args'), 'utf8');
    expect(text).toMatch(/"-workers","2","-fp","0","-seed","5","-deadlock","-config"/);
    expect(text).toContain(`"-DTLA-Library=${folder.path}"`);
    expect(text).toContain('"-noGenerateSpecTE"');
  });

  it('check --engine tlc gives TLC a temporary configuration for --invariant, then deletes it', async () => {
    const ran = await check('safety', '--invariant', 'Few', '--json');
    expect(ran.code, ran.err).toBe(12);
    const [, config = ''] =
      /"-config","([^"]*)"/.exec(readFileSync(join(folder.path, 'java', 'args'), 'utf8')) ?? [];
    expect(config).toMatch(/MCSmall\.cfg$/);
    expect(existsSync(config)).toBe(false);
  });
});

describe('a TLC whose version is recent, but whose help is that of an older source', () => {
  function checkOld(name: string, ...flags: readonly string[]): Promise<Ran> {
    const found = RECORDED.find((r) => r.name === name);
    if (found === undefined) throw new Error(`there is no recording ${name}`);
    pretend(linesOf(found), found.exit, '');
    return folder.run([
      'check',
      join(SPECS, found.module),
      '--config',
      join(SPECS, `${found.config}.cfg`),
      '--engine',
      'tlc',
      ...flags,
    ]);
  }
  const warning = 'TLC 2.20 of Day Month 2026 -noGenerateSpecTE can give a wrong verdict';
  const doubt = 'this version of TLC can miss violations';

  it.each([
    ['live'],
    ['live', '--quiet'],
    ['Constant'],
    ['simulate', '--runs', '5', '--depth', '2'],
  ])(
    'is incomplete until the printed option accepts it, and is never called exhaustive (%s %s)',
    async (name, ...flags) => {
      const open = await checkOld(name, ...flags);
      expect([open.code, open.out]).toEqual([
        21,
        expect.stringContaining(' --accept unsound=tlc\n'),
      ]);

      const { code, out, err } = await checkOld(name, ...flags, '--accept', 'unsound=tlc');
      expect(code).toBe(0);
      expect(err).toContain(`Warning: ${warning}`);
      expect(out).toMatch(/\nTESTED .* This is not exhaustive/);
      expect(out).toContain(doubt);
      expect(out).not.toContain('Checked every');
    },
  );

  it('the JSON and every report have the warning', async () => {
    const reporters = ['junit', 'sarif', 'github'].flatMap((name) => [
      '--reporter',
      `${name}=${name}.txt`,
    ]);
    vi.stubEnv('GITHUB_STEP_SUMMARY', join(folder.path, 'summary.txt'));
    const { out } = await checkOld('live', '--json', ...reporters);
    expect(JSON.parse(out)).toMatchObject({
      unsound: expect.stringContaining(warning),
      warnings: [expect.stringContaining(warning)],
    });
    for (const name of ['junit', 'sarif', 'github', 'summary']) {
      expect(folder.read(`${name}.txt`).replaceAll('\\', ''), name).toContain(warning);
      expect(folder.read(`${name}.txt`), name).not.toContain('Checked every');
    }
  });
});

describe('a report', () => {
  const cases = (document: string): readonly string[] =>
    elements(readXml(document), 'testcase').map(
      ({ attributes, children }) => `${attributes.name}: ${children[0]?.attributes.type}`,
    );
  const argv = [
    'check',
    join(SPECS, 'MCSmall'),
    '--config',
    join(SPECS, 'ok.cfg'),
    '--engine',
    'tlc',
  ];

  it('GitHub and SARIF reports locate the violated invariant and the steps of the trace', async () => {
    const ran = await check('safety', '--reporter', 'github', '--reporter', 'sarif=out.json');
    expect(ran.code).toBe(12);
    expect(ran.err).toMatch(/\nVIOLATED +Few does not hold/);
    expect(ran.out).toMatch(
      /^::error file=\S*MCSmall\.tla,line=4,col=1,title=.*::Invariant Few is violated: count\[p\] < 2 is false for p = p1%0A {3}1 {2}initial state%0A {3}2 {2}Step\(p1, 2\)%0A/,
    );
    const [flow] = JSON.parse(folder.read('out.json')).runs[0].results[0].codeFlows[0].threadFlows;
    const [first, second] = flow.locations;
    // The configuration names a specification, not an initial predicate.
    expect(first.location.physicalLocation).toMatchObject({
      artifactLocation: { uri: expect.stringMatching(/\/MCSmall\.tla$/) },
      region: { startLine: 1 },
    });
    expect(second.location.physicalLocation).toMatchObject({
      artifactLocation: { uri: expect.stringMatching(/\/Small\.tla$/) },
      region: { startLine: 10 },
    });
  });

  it('the GitHub annotation for a violation that TLC found points to line 1 if Lockstep itself cannot load the module', async () => {
    const found = RECORDED.find((r) => r.name === 'safety');
    folder.write({
      'MCSmall.tla': '---- MODULE MCSmall ----\nEXTENDS NobodyHasThis\n====\n',
      'MCSmall.cfg': 'SPECIFICATION Spec\nINVARIANT Few\n',
    });
    pretend(found === undefined ? [] : linesOf(found), 12);
    const ran = await folder.run([
      'check',
      'MCSmall.tla',
      '--engine',
      'tlc',
      '--reporter',
      'github',
    ]);
    expect(ran.code).toBe(12);
    expect(ran.out).toMatch(/^::error file=MCSmall\.tla,line=1,title=/);
  });

  it("JUnit and SARIF reports show an error if TLC's output is truncated", async () => {
    pretend(['@!@!@STARTMSG 2193:0 @!@!@', 'All is well.', '@!@!@ENDMSG 2193 @!@!@'], 0);
    const ran = await folder.run([...argv, '--reporter', 'junit', '--reporter', 'sarif=out.json']);
    expect([ran.code, cases(ran.out)]).toEqual([255, ['the run: engine']]);
    const [one] = JSON.parse(folder.read('out.json')).runs;
    expect([one.results, one.invocations[0].executionSuccessful]).toEqual([[], false]);
  });

  it("the JUnit report shows a usage error if TLC's jar is missing", async () => {
    vi.stubEnv('TLA2TOOLS_JAR', join(folder.path, 'gone.jar'));
    const ran = await folder.run([...argv, '--reporter', 'junit']);
    expect([ran.code, cases(ran.out)]).toEqual([1, ['the run: usage']]);
  });
});

describe('runs that end without a verdict', () => {
  it("`check --engine tlc` exits with code 255 if TLC's output breaks off before the end", async () => {
    pretend(['@!@!@STARTMSG 2193:0 @!@!@', 'All is well.', '@!@!@ENDMSG 2193 @!@!@'], 0);
    const argv = [
      'check',
      join(SPECS, 'MCSmall'),
      '--config',
      join(SPECS, 'ok.cfg'),
      '--engine',
      'tlc',
    ];
    const ran = await folder.run(argv);
    expect([ran.code, ran.out]).toEqual([255, '']);
    expect(ran.err).toMatch(
      /^error: TLC did not do its work: its output ends before it is finished\nThe last output of TLC:\n {2}@!@!@STARTMSG/,
    );
    const json = await folder.run([...argv, '--json']);
    expect(JSON.parse(json.out)).toMatchObject({ verdict: 'error', error: { class: 'engine' } });
  });

  it('check --engine tlc explains what to install if TLC or Java is missing', async () => {
    const argv = [
      'check',
      join(SPECS, 'MCSmall'),
      '--config',
      join(SPECS, 'ok.cfg'),
      '--engine',
      'tlc',
    ];
    vi.stubEnv('TLA2TOOLS_JAR', '');
    vi.stubEnv('LOCKSTEP_ENGINES', folder.path);
    vi.stubEnv('PATH', folder.path);
    const without = await folder.run(argv);
    expect([without.code, without.err]).toEqual([
      1,
      expect.stringMatching(/lockstep engines install tlc.*TLA2TOOLS_JAR/),
    ]);
    pretend([], 0);
    vi.stubEnv('JAVA_HOME', '');
    const lame = await folder.run(argv);
    expect([lame.code, lame.err]).toEqual([
      1,
      expect.stringMatching(/TLC is not available: it needs Java/),
    ]);
  });

  const refused: readonly (readonly [flags: readonly string[], message: RegExp])[] = [
    [['--memory', '1GB'], /--memory works only with the embedded engine, not with --engine tlc/],
    [['--checkpoint', 'c'], /--checkpoint works only with the embedded engine/],
    [['--max-states', '5'], /--max-states works only with the embedded engine/],
    [['--require-coverage'], /--require-coverage works only with the embedded engine/],
    [['--max-depth', '5'], /--max-depth: TLC cannot stop at a depth/],
    [['--depth', '5'], /--depth needs --runs/],
  ];
  it.each(refused)(
    'check --engine tlc rejects the unsupported options %s',
    async (flags, message) => {
      const ran = await check('ok', ...flags);
      expect([ran.code, ran.err]).toEqual([1, expect.stringMatching(message)]);
    },
  );

  it('check rejects the option --length when it uses the built-in checker', async () => {
    const ran = await folder.run([
      'check',
      join(SPECS, 'MCSmall'),
      '--config',
      join(SPECS, 'ok.cfg'),
      '--length',
      '3',
    ]);
    expect([ran.code, ran.err]).toEqual([
      1,
      expect.stringMatching(/--length is for --engine apalache/),
    ]);
  });

  it('`check --time-limit` on a single model is a usage error unless the engine is TLC or Apalache', async () => {
    const ran = await folder.run([
      'check',
      join(SPECS, 'MCSmall'),
      '--config',
      join(SPECS, 'ok.cfg'),
      '--time-limit',
      '5',
    ]);
    expect([ran.code, ran.err]).toEqual([
      1,
      expect.stringMatching(/--time-limit needs another engine \(--engine tlc, apalache\)/),
    ]);
  });
});

it.each([
  ['1', 'exhaustive', 'all 79 reachable states'],
  ['RandomElement({1, 2})', 'tested', 'uses random choices'],
  ['OnlyTlcKnowsThis', 'tested', 'cannot rule out random choices'],
])("TLC's complete search from x = %s counts as %s", async (value, outcome, fact) => {
  folder.write(spec('M', `Init == x = ${value}\nNext == x' = x`));
  pretend(RECORDED.filter(({ name }) => name === 'ok').flatMap(linesOf), 0);
  const { code, out } = await folder.run([
    'check',
    'M.tla',
    '--engine',
    'tlc',
    '--json',
    '--accept',
    'unconfirmed=tlc',
  ]);
  expect([code, JSON.parse(out).outcome]).toEqual([0, outcome]);
  expect(out).toContain(fact);
});
