/** `lockstep tlc` reports no success that it has not shown, and ignores no option in silence. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Folder, type Ran, spec } from './support.ts';

const SUCCESS = 'No error has been found';

const CLOCK = `Init == x \\in {0, 1}
Next == x' = (x + 1) % 6
Stuck == x < 5 /\\ x' = x + 1
Endless == x' \\in {(2 * x) % 999999937, (2 * x + 1) % 999999937}
Quit == Next /\\ (x = 3 => TLCSet("exit", TRUE))
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
NotFour == x # 4
NotOne == x # 1
Grows == [][x' > x]_x
Late == x = 7 /\\ [][TRUE]_x
Settles == <>[](x = 2)
Never == FALSE
Deep == TLCGet("stats").diameter = 5
Given == TLCGet("-Dsize") = "large"`;

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => {
  folder.remove();
  vi.unstubAllEnvs();
});

function tlc(config: string, line: string): Promise<Ran> {
  folder.write(spec('Clock', CLOCK, config));
  return folder.run(['tlc', ...line.split(' ').filter((word) => word !== ''), '-noTE', 'Clock']);
}

describe('-continue', () => {
  it.each([
    ['INVARIANT NotFour', '', 12],
    ['INVARIANT NotFour', '-tool', 12],
    ['INVARIANT NotFour', '-workers 2', 12],
    ['INVARIANT NotFour', '-simulate num=3', 12],
    ['INVARIANT NotFour', '-dfid 9', 12],
    ['INVARIANT NotOne', '', 12],
    ['PROPERTY Grows', '', 13],
    ['PROPERTY Late', '', 13],
    ['INVARIANT NotFour PROPERTY Settles', '', 13],
  ])(
    '`lockstep tlc -continue` prints no success message after a violation (violated: %s, options "%s", exit code %i)',
    async (wanted, more, exit) => {
      const { code, out } = await tlc(`SPECIFICATION Spec ${wanted}`, `-continue ${more}`);
      expect([code, out.includes(SUCCESS)]).toEqual([exit, false]);
    },
  );

  it('`lockstep tlc -continue` still exits with code 11 at a deadlock', async () => {
    expect((await tlc('INIT Init NEXT Stuck INVARIANT NotFour', '-continue')).code).toBe(11);
    expect(await tlc('SPECIFICATION Spec', '-continue')).toMatchObject({
      code: 0,
      out: expect.stringContaining(SUCCESS),
    });
  });
});

describe('tlc2.TLC.stopAfter', () => {
  const soon = '-Dtlc2.TLC.stopAfter=0.05 tlc2.TLC';

  it.each(['', '-workers 2', '-continue', '-dfid 99'])(
    'when the time limit -Dtlc2.TLC.stopAfter ends an infinite search, `lockstep tlc` prints no success message (options "%s")',
    async (more) => {
      const { code, out } = await tlc('INIT Init NEXT Endless', `${soon} ${more}`);
      expect([code, out.includes(SUCCESS)]).toEqual([0, false]);
      expect(out).toMatch(/The search is incomplete.*\n\d+ states generated/s);
    },
  );

  it("TLC's stopAfter time limit, set in JAVA_TOOL_OPTIONS, ends a simulation of unlimited depth", async () => {
    vi.stubEnv('JAVA_TOOL_OPTIONS', '-Xmx1g -Dtlc2.TLC.stopAfter=0.05');
    expect((await tlc('INIT Init NEXT Endless', '-simulate -depth -1')).code).toBe(0);
  });

  it("postconditions and liveness are still checked after TLC's stopAfter time limit ends the search", async () => {
    expect((await tlc('INIT Init NEXT Endless POSTCONDITION Never', soon)).code).toBe(10);
    expect(
      (await tlc('INIT Init NEXT Endless PROPERTY Settles', `${soon} -lncheck final`)).code,
    ).toBe(13);
    expect(
      (await tlc('INIT Init NEXT Endless PROPERTY Settles', `${soon} -lncheck final -workers 2`))
        .code,
    ).toBe(13);
  });
});

describe('checks in the configuration', () => {
  it('`lockstep tlc` still checks the POSTCONDITION after TLCSet("exit", TRUE) ends the search early', async () => {
    expect((await tlc('INIT Init NEXT Quit POSTCONDITION Never', '')).code).toBe(10);
    expect((await tlc('SPECIFICATION Spec POSTCONDITION Never', '-dfid 9')).code).toBe(10);
    expect((await tlc('SPECIFICATION Spec POSTCONDITION Deep', '-workers 2')).code).toBe(0);
    expect((await tlc('SPECIFICATION Spec PROPERTY Late', '-simulate num=1')).code).toBe(13);
  });
});

describe('an option', () => {
  it.each([
    ['-terse', '-terse'],
    ['-view', '-view'],
    ['-maxSetSize 5', '-maxSetSize 5'],
    ['-simulate num=1,stats=full', 'stats=full'],
    ['-simulate num=1 -coverage 1', '-coverage'],
    ['-dfid 9 -dump all', '-dump'],
    ['-continue -recover old', '-recover'],
    ['-messagesAsErrors 2143', '-messagesAsErrors 2143'],
    [
      '-Dtlc2.tool.queue.IStateQueue=StateDeque tlc2.TLC',
      '-Dtlc2.tool.queue.IStateQueue=StateDeque',
    ],
    ['-Dtlc2.TLC.stopAfter=1h tlc2.TLC', '-Dtlc2.TLC.stopAfter=1h'],
    [
      '-Dtlc2.tool.impl.Tool.probabilistic=true tlc2.TLC',
      '-Dtlc2.tool.impl.Tool.probabilistic=true',
    ],
  ])('lockstep tlc warns that it ignores the option %s', async (line, named) => {
    expect(await tlc('SPECIFICATION Spec', line)).toMatchObject({
      code: 0,
      out: expect.stringContaining(`Warning: ${named} has no effect`),
    });
  });

  it('options that only tune Java or storage cause no warning', async () => {
    const line =
      '-Xmx1g -Dfile.encoding=UTF-8 -Dtlc2.TLC.ide=vscode -Dtlc2.tool.fp.FPSet.impl=X tlc2.TLC -fpmem 0.5 -maxSetSize 1000000';
    expect((await tlc('SPECIFICATION Spec', line)).out).not.toContain('Warning');
  });

  it.each([
    ['-dump missing/all', 'missing/all.dump of -dump cannot be written'],
    ['-userFile missing/log', 'missing/log of -userFile cannot be written'],
    ['-Dtlc2.overrides.TLCOverrides=my.Overrides tlc2.TLC', 'needs Java'],
  ])(
    'lockstep tlc exits with 1 and says why if an option needs Java or names an unwritable file: %s',
    async (line, why) => {
      expect(await tlc('SPECIFICATION Spec', line)).toMatchObject({
        code: 1,
        out: expect.stringContaining(why),
      });
    },
  );

  it("`lockstep tlc` obeys TLC's Java system properties, such as the property that turns warnings into errors", async () => {
    expect(
      (await tlc('SPECIFICATION Spec POSTCONDITION Given', '-Dsize=small -Dsize=large tlc2.TLC'))
        .code,
    ).toBe(0);
    expect(
      (await tlc('SPECIFICATION Spec', '-Dtlc2.output.MP.warning2error=true tlc2.TLC -view')).code,
    ).toBe(255);
    expect(
      (
        await tlc(
          'SPECIFICATION Spec SYMMETRY Never',
          '-Dtlc2.tool.impl.ModelConfig.nosymmetry=true tlc2.TLC',
        )
      ).code,
    ).toBe(0);
    folder.write(spec('Clash', "Init == x = 0\nNext == x' = [Init |-> 0].Init"));
    expect((await folder.run(['tlc', 'Clash'])).code).toBe(0);
    expect((await folder.run(['tlc', '-messagesAsErrors', '4802', 'Clash'])).code).toBe(150);
  });
});

describe('modules in a cycle', () => {
  it.each([
    [{ A: 'EXTENDS A' }, 'A -> A'],
    [{ A: 'EXTENDS B', B: 'EXTENDS C', C: 'EXTENDS B' }, 'B -> C -> B'],
    [{ A: 'INSTANCE B', B: 'Inner == INSTANCE A' }, 'A -> B -> A'],
    [
      { A: 'EXTENDS Functions', Functions: 'EXTENDS SequencesExt' },
      'Functions -> SequencesExt -> ',
    ],
  ])(
    'lockstep tlc rejects the circular imports %j and prints the cycle',
    async (modules, cycle) => {
      for (const [name, body] of Object.entries(modules))
        folder.write({ [`${name}.tla`]: `---- MODULE ${name} ----\n${body}\n====\n` });
      folder.write({ 'A.cfg': '' });
      expect(await folder.run(['tlc', 'A'])).toMatchObject({
        code: 150,
        out: expect.stringContaining(cycle),
      });
    },
  );
});

describe('Print', () => {
  // The expected strings are TLC's output.
  it.each([
    ['3..9000', '3..9000'],
    ['<<1..2, {1, 2}, [a |-> Up(3), b |-> {1}]>>', '<<1..2, {1, 2}, [a |-> 1..3, b |-> {1}]>>'],
    ['{Up(i) : i \\in 0..2}', '{{}, 1..1, 1..2}'],
    ['[i \\in 0..1 |-> 0..i]', '(0 :> 0..0 @@ 1 :> 0..1)'],
    ['<<DOMAIN Append(<<5>>, 6), DOMAIN [i \\in {1, 2} |-> 0]>>', '<<1..2, {1, 2}>>'],
    ['<<Up(2) \\cup {3}, {i \\in Up(3) : i > 1}>>', '<<{1, 2, 3}, {2, 3}>>'],
    ['ToString(<<DOMAIN <<5, 6>>>>)', '"<<1..2>>"'],
    ['x', '4..6'],
  ])("PrintT prints the expression %s in TLC's notation, as %s", async (expression, text) => {
    folder.write(
      spec(
        'Shown',
        `Up(n) == 1..n\nShow(v) == PrintT(v)\nInit == x = 4..6\nNext == x' = x /\\ Show(${expression})`,
      ),
    );
    expect((await folder.run(['tlc', 'Shown'])).out.split('\n')).toContain(text);
  });
});

describe('a JSON number that is not a 32-bit integer', () => {
  it('is truncated with a warning by lockstep tlc, and is an error for check', async () => {
    folder.write({
      'log.json': '{"at": 4294967298}\n',
      'Log.tla':
        '---- MODULE Log ----\nEXTENDS Json\nASSUME ndJsonDeserialize("log.json")[1].at = 2\n====\n',
      'Log.cfg': '',
    });
    const warning = 'Warning: The JSON number 4294967298 is read as 2';
    expect((await folder.run(['tlc', 'Log'])).out).toContain(warning);
    const { code, out, err } = await folder.run(['check', 'Log.tla']);
    expect(code).toBe(10);
    expect(out + err).toContain('The JSON number 4294967298 is not a 32-bit integer');
  });
});

describe('a file with several modules and a configuration, as TLC writes for a trace', () => {
  // The loop passes through 0 twice, so only the level tells these states apart.
  const TRACE = `---- MODULE Loop ----
EXTENDS Naturals, TLC, Values
VARIABLE x
Init == x = Steps[1]
Next == \\E i \\in 1..4 : (i = TLCGet("level") \\/ i = 4) /\\ x = Steps[i] /\\ x' = Steps[(i % 4) + 1]
View == <<x, IF TLCGet("level") = 5 THEN 1 ELSE TLCGet("level")>>
Stops == ~([]<>(x = 1) /\\ []<>(x = 2))
====
\\*---- MODULE Values ----
\\*Steps == unused
\\*====
---- MODULE Values ----
Steps == <<0, 1, 0, 2>>
====
---- CONFIG Loop ----
INIT Init NEXT Next VIEW View PROPERTY Stops
====
\\* The end.`;

  it.each([
    'tlc Loop',
    'tlc -config Loop.tla Loop.tla',
    'check Loop.tla',
    'check Loop.tla --config Loop.tla',
  ])(
    'a violation is found even if the modules and their configuration are all in one .tla file (command: %s)',
    async (line) => {
      folder.write({ 'Loop.tla': TRACE });
      expect((await folder.run(line.split(' '))).code).toBe(13);
    },
  );

  it('`check` rejects a .tla file given as --config if the file has no `---- CONFIG` section', async () => {
    folder.write(spec('Clock', CLOCK));
    const { code, err } = await folder.run(['check', 'Clock.tla', '--config', 'Clock.tla']);
    expect([code, err]).toEqual([1, expect.stringContaining('no line ---- CONFIG Clock ----')]);
  });
});
