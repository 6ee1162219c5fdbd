/** `lockstep check`: exit codes, messages, JSON output and trace files. */
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Heap } from '../../../conformance/checker/published.ts';
import { type ProgressLine, progressLine } from '../../../conformance/cli/print/progress.ts';
import { readItfTrace } from '../../../conformance/traces/itf/index.ts';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const counter = "Init == x = 0\nNext == x < 3 /\\ x' = x + 1\nSmall == x < 2\n";

/** Expects a message with no stack trace or other internal details. */
function expectClean(text: string): void {
  expect(text).not.toMatch(/\n\s+at /);
  expect(text).not.toMatch(/\.ts:|\.js:|TlaError|internal/);
  expect(text.trim()).not.toBe('');
}

describe('a verdict', () => {
  const cases: readonly (readonly [
    name: string,
    body: string,
    config: string,
    code: number,
    verdict: string,
    out: RegExp,
  ])[] = [
    [
      'ok',
      "Init == x = 0\nNext == x' = 1 - x\nSmall == x < 2",
      'INIT Init\nNEXT Next\nINVARIANT Small\n',
      0,
      'ok',
      /Bounds +none\nChecked +invariant Small; no deadlock\n +all 2 reachable states, to depth 2\nAudited +2 states.*\nOK +Checked every/s,
    ],
    [
      'assumption',
      "ASSUME Wrong == 1 > 2\nInit == x = 0\nNext == x' = x",
      'INIT Init\nNEXT Next\n',
      10,
      'assumption',
      /Assumption Wrong is false\nM\.tla:4:.*\nVIOLATED/s,
    ],
    [
      'deadlock',
      counter,
      'INIT Init\nNEXT Next\n',
      11,
      'deadlock',
      /A deadlock is reached after 3 steps/,
    ],
    [
      'invariant',
      counter,
      'INIT Init\nNEXT Next\nINVARIANT Small\n',
      12,
      'safety',
      /Small does not hold after 2 steps, on a shortest path/,
    ],
    [
      'action property',
      `${counter}Still == [][x' = x]_x`,
      'INIT Init\nNEXT Next\nPROPERTY Still\n',
      12,
      'safety',
      /Action property Still is violated/,
    ],
  ];
  it.each(cases)(
    'check gives the same verdict and exit code in text and in JSON (outcome: %s)',
    async (_, body, config, code, verdict, out) => {
      folder.write(spec('M', body, config));
      const ran = await folder.run(['check', 'M.tla']);
      expect(ran.out.trimEnd()).toMatch(out);
      expect(ran.err).toBe('');
      expect(ran.code).toBe(code);
      const json = await folder.run(['check', 'M.tla', '--json']);
      expect(json.code).toBe(code);
      expect(JSON.parse(json.out)).toMatchObject({ verdict });
    },
  );

  it('`check` exits with code 21 instead of passing if --max-states or --max-depth cuts the search short', async () => {
    folder.write(spec('M', "Init == x = 0\nNext == x' = x + 1"));
    const states = await folder.run(['check', 'M.tla', '--max-states', '10']);
    expect(states.code).toBe(21);
    expect(states.out).toMatch(
      /\nINCOMPLETE +Inconclusive: the limit of 10 distinct states was reached/,
    );
    expect(states.out).toMatch(/\nReached +11 states .* without a violation/);
    const depth = await folder.run(['check', 'M.tla', '--max-depth', '5', '--json']);
    expect(depth.code).toBe(21);
    expect(JSON.parse(depth.out)).toMatchObject({
      verdict: 'incomplete',
      complete: false,
      depth: 5,
    });
  });

  it('`check` exits with code 21 instead of passing if no state satisfies Init or the .cfg file is empty', async () => {
    folder.write({
      ...spec('Empty', "Init == x = 0 /\\ x = 1\nNext == x' = x"),
      ...spec('None', "Init == x = 0\nNext == x' = x", '\n'),
    });
    const empty = await folder.run(['check', 'Empty.tla']);
    expect(empty.code).toBe(21);
    expect(empty.out).toMatch(/nothing was checked: the initial predicate has no solution/);
    const none = await folder.run(['check', 'None.tla', '--json']);
    expect(none.code).toBe(21);
    expect(JSON.parse(none.out)).toMatchObject({ verdict: 'incomplete' });
  });

  it('check explains a deadlock and suggests --no-deadlock', async () => {
    folder.write(spec('M', counter));
    const ran = await folder.run(['check', 'M.tla']);
    expect(ran.out).toMatch(
      /In a deadlock, no step of the specification is possible.*--no-deadlock, or CHECK_DEADLOCK FALSE/s,
    );
    const other = await folder.run(['check', 'M.tla', '--no-deadlock']);
    expect(other.out).not.toMatch(/A deadlock/);
  });

  it('--no-deadlock turns off the deadlock check', async () => {
    folder.write(spec('M', counter));
    const accept = ['--accept', 'unchecked=properties'];
    const ran = await folder.run(['check', 'M.tla', '--no-deadlock', ...accept]);
    expect(ran.code).toBe(0);
    expect(ran.out).not.toMatch(/no deadlock/);
  });
});

it('check reports all unknown names or misplaced primes in a module at once, instead of only the first', async () => {
  const init = 'Init == x = y\nF(a) == a + b\n';
  folder.write(spec('M', `${init}Next == x' = F(x, 1)\nBad == x''`));
  const { code, out, err } = await folder.run(['check', 'M.tla']);
  expect([code, out]).toEqual([150, '']);
  expect(err.match(/^M\.tla:.*/gm)).toEqual([
    "M.tla:4:13: Unknown operator: `y'",
    "M.tla:5:13: Unknown operator: `b'",
    'M.tla:6:14: The operator F requires 1 argument, but 2 are given',
  ]);
  const { error } = JSON.parse((await folder.run(['check', 'M.tla', '--json'])).out);
  expect([error.line, error.others]).toEqual([
    4,
    [expect.objectContaining({ line: 5 }), expect.objectContaining({ line: 6 })],
  ]);
  folder.write(spec('M', "Init == x = 0\nNext == x' = x''\nBad == []Next"));
  const levels = await folder.run(['check', 'M.tla']);
  expect(levels.err.match(/^M\.tla:\d+/gm)).toEqual(['M.tla:5', 'M.tla:6']);
});

describe('errors in the specification or configuration', () => {
  const init = 'Init == x = 0\n';
  const cases: readonly (readonly [
    name: string,
    body: string,
    config: string,
    code: number,
    message: RegExp,
  ])[] = [
    ['syntax', `${init}Next == x' = (x +`, '', 150, /^M\.tla:\d+:\d+: .*\n\d+ \| .*\n +\^/],
    [
      'unknown operator',
      `${init}Next == x' = Foo(x)`,
      '',
      150,
      /^M\.tla:5:14: Unknown operator: `Foo'\n5 \| Next == x' = Foo\(x\)\n {17}\^+/,
    ],
    [
      'wrong arity',
      `F(a, b) == a + b\n${init}Next == x' = F(x)`,
      '',
      150,
      /^M\.tla:6:14: The operator F requires 2 arguments, but 1 is given/,
    ],
    [
      'unknown module',
      `F == INSTANCE Nowhere\n${init}Next == x' = x`,
      '',
      150,
      /^M\.tla:4:\d+: Cannot find module Nowhere/,
    ],
    [
      'unknown invariant',
      `${init}Next == x' = x`,
      'INVARIANT Nope\n',
      151,
      /^M\.cfg:3:11: The invariant Nope is not defined in module M\n3 \| INVARIANT Nope\n {14}\^+/,
    ],
    [
      'unknown replacement',
      `${init}Next == x' = x`,
      'CONSTANT N <- Init\n',
      151,
      /^M\.cfg:3:10: .*\bN\b/,
    ],
    ['configuration syntax', `${init}Next == x' = x`, 'BOO Hoo\n', 151, /^M\.cfg:3:1: /],
    ['unbounded set', "Init == x \\in Nat\nNext == x' = x", '', 75, /\nM\.tla:4:15: .*\n?Nat/],
    [
      'overflow',
      "Init == x = 2147483646\nNext == x' = x + 1",
      '',
      75,
      /\nM\.tla:5:14: .*[Oo]verflow/,
    ],
    [
      'strings and integers',
      `${init}Next == x' = IF x = "a" THEN 1 ELSE 0`,
      '',
      75,
      /\nM\.tla:5:17: /,
    ],
    [
      'outside the domain',
      "Init == x = <<1>>\nNext == x' = <<x[2]>>",
      '',
      75,
      /\nM\.tla:5:\d+: 2 is outside the domain of <<1>>/,
    ],
  ];
  it.each(cases)(
    "check reports a faulty specification or configuration with the error's location and exit code (case: %s)",
    async (_, body, config, code, message) => {
      folder.write(spec('M', body, `INIT Init\nNEXT Next\n${config}`));
      const ran = await folder.run(['check', 'M.tla']);
      // An evaluation error is a search result with a trace, so it goes to stdout. Other errors go
      // to stderr.
      const text = code === 75 ? ran.out : ran.err;
      expectClean(text);
      expect(text).toMatch(message);
      if (code === 75) expect(text).toMatch(/\nERROR .*\n$/);
      expect(ran.code).toBe(code);
      const json = await folder.run(['check', 'M.tla', '--json']);
      expect(json.code).toBe(code);
      expect(JSON.parse(json.out)).toMatchObject({
        verdict: 'error',
        error: { file: /unknown inv|unknown rep|conf/.test(_) ? 'M.cfg' : 'M.tla' },
      });
    },
  );

  it('infinite recursion is an evaluation error without a stack trace', async () => {
    folder.write(spec('M', "RECURSIVE F(_)\nF(n) == F(n + 1)\nInit == x = F(0)\nNext == x' = x"));
    const ran = await folder.run(['check', 'M.tla']);
    expectClean(ran.out + ran.err);
    expect(ran.code).toBe(75);
  });

  it("check rejects a file whose name differs from its module's name", async () => {
    const files = spec('M', `${init}Next == x' = x`);
    folder.write({ 'Other.tla': files['M.tla'] ?? '', 'Other.cfg': files['M.cfg'] ?? '' });
    const ran = await folder.run(['check', 'Other.tla']);
    expect(ran.err).toMatch(/Other\.tla holds module M/);
    expect(ran.code).toBe(150);
  });
});

describe('wrong usage', () => {
  const cases: readonly (readonly [argv: readonly string[], message: RegExp])[] = [
    [
      ['check', 'Missing.tla'],
      /^error: The specification Missing\.tla cannot be read: there is no such file/,
    ],
    [
      ['check', 'Lonely.tla'],
      /^error: The configuration Lonely\.cfg cannot be read: there is no such file; name another one with --config/,
    ],
    [
      ['check', 'M.tla', '--config', 'Other.cfg'],
      /^error: The configuration Other\.cfg cannot be read/,
    ],
    [
      ['check', 'M.tla', '--library', 'nowhere'],
      /^error: The library folder nowhere cannot be read/,
    ],
    [
      ['check', 'M.tla', '--trace-out', 'M.tla/t.itf.json'],
      /^error: The folder M\.tla cannot be made: it is a file/,
    ],
    [
      ['check', 'M.tla', '--max-states', 'many'],
      /^error: --max-states needs a positive whole number, not "many"/,
    ],
    [['check', 'M.tla', '--engine', 'oracle'], /engine/],
    [['check', 'M.tla', '--colour'], /^error: unknown option '--colour'/],
    [['check'], /^error: missing required argument 'spec'/],
    [['chekc', 'M.tla'], /^error: unknown command 'chekc'\n\(Did you mean check\?\)/],
    [[], /Usage: lockstep/],
  ];
  it.each(cases)(
    'the invalid command-line arguments %j give a usage error with exit code 1',
    async (argv, message) => {
      folder.write({
        ...spec('M', "Init == x = 0\nNext == x' = x"),
        'Lonely.tla': '---- MODULE Lonely ----\n====\n',
      });
      const ran = await folder.run(argv);
      expect(ran.err).toMatch(message);
      expectClean(ran.err);
      expect(ran.out).toBe('');
      expect(ran.code).toBe(1);
      const json = await folder.run([...argv, '--json']);
      if (argv.length > 0)
        expect(JSON.parse(json.out)).toMatchObject({ verdict: 'error', error: { class: 'usage' } });
    },
  );

  it('--help and --version exit with 0', async () => {
    const help = await folder.run(['check', '--help']);
    expect([help.code, help.err]).toEqual([0, '']);
    expect(help.out).toMatch(/--trace-out/);
    const version = await folder.run(['--version']);
    expect(version.code).toBe(0);
    expect(version.out).toMatch(/^\d+\.\d+\.\d+\n$/);
  });
});

describe('models that need a single thread', () => {
  it.each([
    [
      'RandomElement(0..1)',
      [],
      'one thread checks the model in memory, because the specification makes random choices',
    ],
    [
      'RandomElement(0..1)',
      ['--runs', '3'],
      'one thread runs the behaviours, because the specification makes random choices',
    ],
    [
      'TLCGet("distinct")',
      ['--runs', '3'],
      'one thread runs the behaviours, because the specification uses registers',
    ],
    ['TLCGet("level")', ['--runs', '3'], undefined],
  ])(
    '`check` warns that --workers has no effect exactly when the specification needs a single thread (it uses %s, options %j)',
    async (value, argv, why) => {
      folder.write(spec('M', `Init == x = 0\nNext == x' = x % 2 \\/ x' = ${value} % 2`));
      const { err } = await folder.run(['check', 'M.tla', '--workers', '2', ...argv]);
      if (why === undefined) expect(err).not.toContain('Warning');
      else expect(err).toMatch(new RegExp(`^Warning: --workers.* no effect: ${why}`));
    },
  );
});

describe('module lookup', () => {
  const user =
    "---- MODULE User ----\nEXTENDS Lib\nVARIABLE x\nInit == x = Zero\nNext == x' = x\n====\n";
  const lib = '---- MODULE Lib ----\nZero == 0\n====\n';
  const cfg = 'INIT Init\nNEXT Next\n';

  it("check finds an extended module in the specification's folder", async () => {
    folder.write({ 'a/User.tla': user, 'a/User.cfg': cfg, 'a/Lib.tla': lib });
    expect((await folder.run(['check', 'a/User.tla'])).code).toBe(0);
  });

  it('check finds an extended module in one of several --library folders', async () => {
    folder.write({ 'a/User.tla': user, 'a/User.cfg': cfg, 'b/None.tla': '', 'c/Lib.tla': lib });
    expect((await folder.run(['check', 'a/User.tla'])).code).toBe(150);
    expect(
      (await folder.run(['check', 'a/User.tla', '--library', 'b', '--library', 'c'])).code,
    ).toBe(0);
  });

  it('`check` finds an extended module in a folder that manifest.json lists by a relative path', async () => {
    folder.write({
      'a/User.tla': user,
      'a/User.cfg': cfg,
      'c/Lib.tla': lib,
      'a/manifest.json': '{"library": ["../c"]}',
    });
    expect((await folder.run(['check', 'a/User.tla'])).code).toBe(0);
  });

  it('check reports an invalid manifest.json with its line and column', async () => {
    folder.write({
      'a/User.tla': user,
      'a/User.cfg': cfg,
      'a/manifest.json': '{\n  "library": ["../d"]}',
    });
    const gone = await folder.run(['check', 'a/User.tla']);
    expect(gone.err).toMatch(/a\/manifest\.json:2:15: the library folder d is not there/);
    expect(gone.code).toBe(1);
    folder.write({ 'a/manifest.json': '{"library": ["../c"' });
    const cut = await folder.run(['check', 'a/User.tla']);
    expect(cut.err).toMatch(/a\/manifest\.json:1:\d+: /);
    expect(cut.code).toBe(1);
  });
});

describe('--json', () => {
  it('--json prints one line of JSON with the verdict, counts and action statistics', async () => {
    folder.write(
      spec(
        'M',
        "Init == x = 0\nStep(n) == x < 3 /\\ x' = x + n\nNever == x > 9 /\\ x' = x\nNext == (\\E n \\in {1} : Step(n)) \\/ Never\nSmall == x < 4",
        'INIT Init\nNEXT Next\nINVARIANT Small\nCHECK_DEADLOCK FALSE\n\\* accept untaken: Never\n',
      ),
    );
    const ran = await folder.run(['check', 'M.tla', '--json']);
    expect(ran.err).toBe('');
    expect(ran.out.endsWith('\n') && ran.out.indexOf('\n') === ran.out.length - 1).toBe(true);
    const document = JSON.parse(ran.out);
    expect(document).toMatchObject({
      verdict: 'ok',
      generated: 4,
      distinct: 4,
      depth: 4,
      complete: true,
      queue: 0,
      initial: 1,
      actions: { Step: { generated: 3, distinct: 3 }, Never: { generated: 0, distinct: 0 } },
      command: 'lockstep check M.tla --json',
    });
    expect(typeof document.seconds).toBe('number');
    expect(Object.keys(document.memory).sort()).toEqual(['disk', 'frontier', 'values', 'visited']);
    expect(document).not.toHaveProperty('trace');
    expect(document).not.toHaveProperty('error');
  });

  it('--json includes the counterexample in the Informal Trace Format', async () => {
    folder.write(spec('M', counter, 'INIT Init\nNEXT Next\nINVARIANT Small\n'));
    const document = JSON.parse((await folder.run(['check', 'M.tla', '--json'])).out);
    expect(document.property).toBe('Small');
    const heap = new Heap();
    const trace = readItfTrace(JSON.stringify(document.trace), heap);
    expect(trace.vars).toEqual(['x']);
    expect(trace.states.map((s) => [s.action?.name, heap.intVal(s.values[0] ?? 0)])).toEqual([
      [undefined, 0],
      ['Next', 1],
      ['Next', 2],
    ]);
  });

  it('--json sends the output of PrintT to stderr', async () => {
    folder.write(spec('M', 'Init == x = 0 /\\ PrintT("hello")\nNext == x\' = x'));
    const json = await folder.run(['check', 'M.tla', '--json']);
    expect(JSON.parse(json.out)).toMatchObject({ verdict: 'ok' });
    expect(json.err).toMatch(/hello/);
    expect((await folder.run(['check', 'M.tla'])).out).toMatch(/hello/);
  });
});

describe('--trace-out', () => {
  it('--trace-out writes a valid ITF trace and prints its path', async () => {
    folder.write(spec('M', counter, 'INIT Init\nNEXT Next\nINVARIANT Small\n'));
    const ran = await folder.run(['check', 'M.tla', '--trace-out', 't.itf.json']);
    expect(ran.out).toMatch(/The trace of 3 states was written to t\.itf\.json/);
    expect(readItfTrace(folder.read('t.itf.json'), new Heap()).states).toHaveLength(3);
    expect(folder.list()).toEqual(['M.cfg', 'M.tla', 't.itf.json']);
  });

  it('--trace-out creates the missing folders, but only for a counterexample', async () => {
    const argv = ['check', 'M.tla', '--trace-out', 'a/b/t.itf.json'];
    folder.write(spec('M', "Init == x = 0\nNext == x' = x"));
    expect((await folder.run(argv)).code).toBe(0);
    expect(folder.list()).toEqual(['M.cfg', 'M.tla']);

    folder.write(spec('M', counter, 'INIT Init\nNEXT Next\nINVARIANT Small\n'));
    expect((await folder.run(argv)).code).toBe(12);
    expect(readItfTrace(folder.read('a/b/t.itf.json'), new Heap()).states).toHaveLength(3);
  });

  it('--trace-out leaves an existing file unchanged if there is no counterexample', async () => {
    folder.write({ ...spec('M', "Init == x = 0\nNext == x' = x"), 't.itf.json': 'old' });
    const ran = await folder.run(['check', 'M.tla', '--trace-out', 't.itf.json']);
    expect(ran.out).toMatch(/No trace was written to t\.itf\.json/);
    expect(folder.read('t.itf.json')).toBe('old');
  });

  it('--trace-out leaves no partial file if the write fails', async () => {
    folder.write({ ...spec('M', counter), 'a/b.txt': '' });
    const ran = await folder.run(['check', 'M.tla', '--trace-out', 'a']);
    expect(ran.code).toBe(1);
    expect(folder.list()).toEqual(['M.cfg', 'M.tla', 'a', join('a', 'b.txt')]);
  });
});

describe('Ctrl-C', () => {
  const endless = spec('M', "Init == x = 0\nNext == x' = x + 1");

  it('Ctrl-C stops the search and reports the counts so far', async () => {
    folder.write(endless);
    let asked = 0;
    const interrupted = (): boolean => ++asked > 5;
    const ran = await folder.run(['check', 'M.tla', '--json'], { interrupted });
    expect(ran.code).toBe(21);
    expect(JSON.parse(ran.out)).toMatchObject({
      verdict: 'incomplete',
      message: 'interrupted',
      complete: false,
    });
    expect(JSON.parse(ran.out).distinct).toBeGreaterThan(0);
  });

  it('`check` prepares an "interrupted" result to print in case Ctrl-C has to end the process by force', async () => {
    folder.write(endless);
    const json = await folder.run(['check', 'M.tla', '--json'], { interrupted: () => true });
    expect(json.setOutputOnAbort?.exitCode).toBe(21);
    expect(JSON.parse(json.setOutputOnAbort?.stdout ?? '')).toMatchObject({
      verdict: 'incomplete',
      message: 'interrupted',
    });
    const text = await folder.run(['check', 'M.tla'], { interrupted: () => true });
    expect(text.setOutputOnAbort?.stdout).toMatch(/\nINCOMPLETE +Inconclusive: interrupted/);
  });
});

describe('internal errors', () => {
  it('an internal error exits with 70 and explains how to report the bug', async () => {
    folder.write(spec('M', "Init == x = 0\nNext == x' = x + 1"));
    const broken = (): boolean => {
      throw new Error('a bolt is loose');
    };
    const ran = await folder.run(['check', 'M.tla', '--json'], { interrupted: broken });
    expect(ran.code).toBe(70);
    expect(ran.err).toMatch(
      /^internal error: Error: a bolt is loose\nThis is a bug in lockstep \d/,
    );
    expect(ran.err).toMatch(/with the files and this command: lockstep check M\.tla --json\n/);
    expect(ran.err).not.toMatch(/\n\s+at /);
    expect(JSON.parse(ran.out)).toEqual({
      verdict: 'error',
      outcome: 'incomplete',
      conclusion: { label: 'ERROR', summary: 'No result: Error: a bolt is loose.', facts: [] },
      error: { class: 'internal', message: 'Error: a bolt is loose' },
    });
  });
});

describe('progress', () => {
  const one = { generated: 5_000_000, distinct: 1_234_567, depth: 12, queue: 4321, seconds: 10 };

  /** Returns the text written to stderr. */
  function shown(live: boolean, use: (line: ProgressLine) => void): string {
    const texts: string[] = [];
    const err = (text: string): void => {
      texts.push(text);
    };
    use(
      progressLine(
        {
          cwd: '',
          columns: 120,
          colors: false,
          live,
          out: () => {},
          err,
          interrupted: () => false,
          setOutputOnAbort: () => {},
        },
        true,
      ),
    );
    return texts.join('');
  }

  it('the progress line is rewritten in place, and cleared at the end', () => {
    const clear = '\r\u001b[2K';
    const text = shown(true, (line) => {
      line.update(one);
      line.update({ ...one, seconds: 10.1 });
      line.update({ ...one, distinct: 1_334_567, seconds: 11 });
      line.clear();
    });
    expect(text.split(clear)).toEqual([
      '',
      '1,234,567 distinct states · 123,457/s · 4,321 waiting · depth 12 · 10.0 s',
      '1,334,567 distinct states · 100,000/s · 4,321 waiting · depth 12 · 11.0 s',
      '',
    ]);
  });

  it('no progress is shown without a terminal', () => {
    const text = shown(false, (line) => {
      line.update(one);
      line.clear();
    });
    expect(text).toBe('');
  });
});

it('`check --audit all` double-checks every state with a second evaluator, while the default double-checks only a sample', async () => {
  folder.write(spec('M', "Init == x = 0\nNext == x' = (x + 1) % 500", 'INIT Init\nNEXT Next\n'));
  const out = async (...flags: readonly string[]) =>
    (await folder.run(['check', 'M.tla', ...flags])).out;
  expect(JSON.parse(await out('--json')).audit.states).toBeLessThan(300);
  expect(JSON.parse(await out('--json', '--audit', 'all', '--workers', '2')).audit).toEqual({
    states: 500,
    unevaluated: [],
  });
  expect(await out('--runs', '2', '--depth', '100', '--audit', 'all')).toMatch(
    /\nAudited +200 states,/,
  );
  expect(await out('--audit', 'off')).toMatch(/\nAudited +nothing\n/);
});
