/** The models that every command but `lockstep tlc` refuses, because a pass would mislead. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const CLOCK = String.raw`Top == 3
Init == x = 0
Tick == x' = (x + 1) % Top
Next == Tick
Low == x < 1
AlwaysLow == []Low
Late == x > 5`;

function writeClock(settings: string): void {
  folder.write({
    ...spec('Clock', CLOCK, `INIT Init\nNEXT Next\n${settings}\n`),
    'ticks.ndjson': '{"action":"Tick"}\n',
  });
}

describe.each([
  ['a state predicate under PROPERTY', 'PROPERTY Low', 'Write INVARIANT Low in its place'],
  ['a value for an unknown constant', 'CONSTANT Max = 9', 'Delete this setting of Max.'],
  ['a value for a variable', 'CONSTANT x = x', 'Delete this setting of x.'],
])('%s', (_, settings, hint) => {
  it.each([
    [['check', 'Clock.tla']],
    [['check', 'Clock.tla', '--runs', '1']],
    [['check', 'Clock.tla', '--engine', 'tlc']],
    [['crosscheck', 'Clock.tla']],
    [['mutate', 'Clock.tla']],
    [['validate', 'ticks.ndjson', '--spec', 'Clock.tla']],
  ])('is an error in %j', async (command) => {
    writeClock(settings);
    const { code, out, err } = await folder.run(command);
    expect([code, out + err]).toEqual([151, expect.stringContaining(hint)]);
  });

  it('passes in lockstep tlc, as in TLC', async () => {
    writeClock(settings);
    expect((await folder.run(['tlc', 'Clock.tla'])).code).toBe(0);
  });
});

describe('a configuration', () => {
  it('may list an invariant with [] under PROPERTY', async () => {
    writeClock('PROPERTY AlwaysLow');
    expect((await folder.run(['check', 'Clock.tla'])).code).toBe(12);
  });

  it('may repeat the value of a constant, but not give it another one', async () => {
    const check = async (second: number) => {
      const config = `CONSTANT Top = 3 Top = ${second}\nINIT Init\nNEXT Next`;
      folder.write(spec('Clock', CLOCK.replace('Top == 3', 'CONSTANT Top'), config));
      return (await folder.run(['check', 'Clock.tla'])).code;
    };
    expect([await check(3), await check(4)]).toEqual([0, 151]);
  });

  it('may declare a model value that the module does not know', async () => {
    writeClock('CONSTANT a1 = a1');
    expect((await folder.run(['check', 'Clock.tla'])).code).toBe(0);
  });

  it('must not both set and replace a constant', async () => {
    const config = 'INIT Init NEXT Next CONSTANTS N = 9 N <- Top';
    folder.write(spec('Clock', `CONSTANT N\n${CLOCK}`, config));
    const { code, err } = await folder.run(['check', 'Clock.tla']);
    expect([code, err]).toEqual([151, expect.stringContaining('replaces N, so the value')]);
  });

  it.each([[[]], [['--workers', '2']], [['--runs', '2']]])(
    'checks nothing if its constraint excludes every initial state (options %j)',
    async (options) => {
      writeClock('CONSTRAINT Late');
      const { code, out } = await folder.run(['check', 'Clock.tla', ...options]);
      expect([code, out]).toEqual([21, expect.stringContaining('no initial state satisfies the')]);
    },
  );
});

describe('a name with two definitions', () => {
  const WEAK = 'Ok(v) == v < 9';
  const STRONG = 'Ok(v) == v < 1';
  const USE = 'Safe == Ok(x)';

  function writeBoth(a: string, b: string, root: string, settings = ''): void {
    const module = (name: string, body: string) => ({
      [`${name}.tla`]: `---- MODULE ${name} ----\n${body}\n====\n`,
    });
    folder.write({
      ...spec('Clock', CLOCK),
      ...module('A', `EXTENDS Clock\n${a}`),
      ...module('B', `EXTENDS Clock\n${b}`),
      ...module('Test', 'CONSTANTS P(_), v\nHolds == P(v)'),
      ...module('Both', `EXTENDS A, B\n${root}`),
      'Both.cfg': `INIT Init NEXT Next INVARIANT Safe ${settings}`,
    });
  }

  it.each([
    ['is an invariant', 'Safe == x < 9', 'Safe == x < 1', '', ''],
    ['is part of an invariant', WEAK, STRONG, 'Inner == Ok(x)\nSafe == Inner', ''],
    ['is an argument', WEAK, STRONG, 'With(P(_)) == P(x)\nSafe == With(Ok)', ''],
    ['is part of an assumption', WEAK, STRONG, 'ASSUME Ok(2)\nSafe == x < 9', ''],
    ['is a constraint', 'C == x < 1', 'C == x < 9', 'Safe == x < 2', 'CONSTRAINT C'],
    ['is a replacement', 'N == 1', 'N == 3', 'Safe == x < 1', 'CONSTANT Top <- N'],
    [
      'is a substitute',
      WEAK,
      STRONG,
      'I == INSTANCE Test WITH P <- Ok, v <- 2\nSafe == I!Holds',
      '',
    ],
    [
      'differs in the order of parameters',
      'Ok(a, b) == a < b',
      'Ok(b, a) == a < b',
      'Safe == Ok(x, 9)',
      '',
    ],
    [
      'differs only in a helper',
      'LOCAL N == 9\nOk(v) == v < N',
      'LOCAL N == 1\nOk(v) == v < N',
      USE,
      '',
    ],
  ])('is refused if it %s, but not by lockstep tlc', async (_, a, b, root, settings) => {
    writeBoth(a, b, root, settings);
    const { code, err } = await folder.run(['check', 'Both.tla']);
    expect([code, err]).toEqual([151, expect.stringContaining('a second time, but only')]);
    expect((await folder.run(['tlc', 'Both.tla'])).code).toBe(0);
  });

  const recursive = (n: string): string =>
    `RECURSIVE Ok(_)\nOk(${n}) == IF ${n} = 0 THEN TRUE ELSE Ok(${n} - 1)`;

  it.each([
    ['both are the same', WEAK, 'Ok(w) == (w < 9)', USE, ''],
    ['both are the same recursion', recursive('m'), recursive('n'), USE, ''],
    ['the model does not use it', WEAK, STRONG, 'Other == Ok(x)\nSafe == x < 9', ''],
    ['only its own module uses it', `${WEAK}\n${USE}`, STRONG, '', ''],
    [
      'the configuration replaces it',
      WEAK,
      STRONG,
      `${USE}\nMine(v) == v < 5`,
      'CONSTANT Ok <- Mine',
    ],
  ])('is allowed if %s', async (_, a, b, root, settings) => {
    writeBoth(a, b, root, settings);
    expect((await folder.run(['check', 'Both.tla'])).code).toBe(0);
  });
});

describe('a PlusCal translation', () => {
  const COUNT = String.raw`---- MODULE Count ----
EXTENDS Naturals
(* --algorithm Count
variable x = 0;
fair process p = 1
begin A: x := x + 1;
end process;
end algorithm *)
====
`;
  const FAIR = COUNT.replace('--algorithm', '--fair algorithm');
  const unsigned = (text: string): string => text.replace(/ \(chksum.*/, '');
  const edited = (text: string): string => text.replace('x := x + 1', 'x := x + 2');

  /** As translators before 2019 wrote it. */
  const older = (text: string): string =>
    unsigned(text)
      .replace(/^Terminating ==.*\n.*\n/m, '')
      .replace(
        '\\/ Terminating',
        '\\/ ((\\A self \\in ProcSet: pc[self] = "Done") /\\ UNCHANGED vars)',
      );

  async function translate(
    text: string,
    edit: (text: string) => string,
    ...options: readonly string[]
  ): Promise<void> {
    folder.write({ 'Count.tla': text });
    expect((await folder.run(['pcal', 'Count.tla', ...options])).code).toBe(0);
    folder.write({ 'Count.tla': edit(folder.read('Count.tla')) });
  }

  it.each<[string, string, (text: string) => string]>([
    ['the algorithm', COUNT, edited],
    ['a fair algorithm', FAIR, edited],
    ['an algorithm without checksums', COUNT, (text) => edited(unsigned(text))],
    ['an algorithm with an older translation', COUNT, (text) => edited(older(text))],
    ['fairness, without checksums', COUNT, (text) => unsigned(text).replace('fair pro', 'pro')],
    ['the translation', COUNT, (text) => text.replace("x' = x + 1", "x' = x + 2")],
  ])('is refused after an edit of %s, until pcal has run again', async (_, text, edit) => {
    await translate(text, edit);
    const { code, err } = await folder.run(['check', 'Count.tla']);
    expect([code, err]).toEqual([150, expect.stringContaining('lockstep pcal Count.tla\n')]);
    expect((await folder.run(['tlc', 'Count.tla'])).code).toBe(0);

    await folder.run(['pcal', 'Count.tla']);
    expect((await folder.run(['check', 'Count.tla'])).code).toBe(0);
  });

  it.each([
    'EXTENDS Count',
    'VARIABLES pc, x\nINSTANCE Count',
    'VARIABLES pc, x\nC == INSTANCE Count\nSpec == C!Spec',
  ])('is refused in a module that another imports with %j', async (line) => {
    await translate(COUNT, edited);
    folder.write({
      'Root.tla': `---- MODULE Root ----\n${line}\n====\n`,
      'Root.cfg': 'SPECIFICATION Spec\n',
    });
    const { code, err } = await folder.run(['check', 'Root.tla']);
    expect([code, err]).toEqual([150, expect.stringContaining('lockstep pcal Count.tla\n')]);
  });

  it.each<[string, string, (text: string) => string, readonly string[]]>([
    ['other white space', COUNT, (text) => text.replace("x' = x + 1", "x' = x + 1  "), []],
    ['no checksums', COUNT, unsigned, []],
    ['the last step inside Next', COUNT, older, []],
    ['options on the command line', FAIR.replace('fair pro', 'pro'), String, ['--sf']],
    ['labels that pcal has added', COUNT.replace('A: ', ''), String, ['--label']],
    [
      'no markers, after an edit',
      COUNT,
      (text) => edited(text).replace(/.*TRANSLATION.*/g, ''),
      [],
    ],
  ])('is accepted with %s', async (_, text, edit, options) => {
    await translate(text, edit, ...options);
    expect(await folder.run(['check', 'Count.tla'])).toMatchObject({ code: 0, err: '' });
  });
});
