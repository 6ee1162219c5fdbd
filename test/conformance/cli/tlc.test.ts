/**
 * The options of `lockstep tlc`, and the lines that tools parse. The expected lines are those that
 * TLC printed for the same models.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MessageReader, Transcript } from '../../../conformance/engines/tlc/transcript.ts';
import { Folder } from './support.ts';

const GATE = `---- MODULE Gate ----
EXTENDS Naturals, Sequences
CONSTANT Cars
VARIABLES open, queue
Init == open = FALSE /\\ queue = <<>>
Arrive(c) == Len(queue) < 3 /\\ queue' = Append(queue, [car |-> c, wants |-> {"in", "out"}]) /\\ UNCHANGED open
Pass == open /\\ queue # <<>> /\\ queue' = Tail(queue) /\\ open' = FALSE
Open == ~open /\\ open' = TRUE /\\ UNCHANGED queue
Next == Open \\/ Pass \\/ \\E c \\in Cars : Arrive(c)
Spec == Init /\\ [][Next]_<<open, queue>> /\\ WF_<<open, queue>>(Open)
Short == Len(queue) < 3
Few == Len(queue) < 4
Grows == [][Len(queue') >= Len(queue)]_queue
Shut == []<>~open
====
`;

/** TLC's output for the invariant `Short`, without the lines about times and the machine. */
const SHORT = `Computing initial states...
Finished computing initial states: 1 distinct state generated at TIME.
Error: Invariant Short is violated.
Error: The behavior up to this point is:
State 1: <Initial predicate>
/\\ open = FALSE
/\\ queue = <<>>

State 2: <Arrive(red) line 6, col 14 to line 6, col 109 of module Gate>
/\\ open = FALSE
/\\ queue = <<[car |-> red, wants |-> {"out", "in"}]>>

State 3: <Arrive(red) line 6, col 14 to line 6, col 109 of module Gate>
/\\ open = FALSE
/\\ queue = << [car |-> red, wants |-> {"out", "in"}],
   [car |-> red, wants |-> {"out", "in"}] >>

State 4: <Arrive(red) line 6, col 14 to line 6, col 109 of module Gate>
/\\ open = FALSE
/\\ queue = << [car |-> red, wants |-> {"out", "in"}],
   [car |-> red, wants |-> {"out", "in"}],
   [car |-> red, wants |-> {"out", "in"}] >>

`;

let folder: Folder;
beforeAll(() => {
  folder = new Folder();
  const config = (kind: string, name: string): string =>
    `SPECIFICATION Spec\nCONSTANT Cars = {red, blue}\n${kind} ${name}\n`;
  folder.write({
    'Gate.tla': GATE,
    'Gate.cfg': config('INVARIANT', 'Few'),
    'Short.cfg': config('INVARIANT', 'Short'),
    'Grows.cfg': config('PROPERTY', 'Grows'),
    'Shut.cfg': config('PROPERTY', 'Shut'),
    'Wrong.cfg': 'INIT Init\nNEXT Nothing\nCONSTANT Cars = {}\n',
    'Broken.tla': '---- MODULE Broken ----\nInit == x = 0\n====\n',
    'Broken.cfg': 'INIT Init\nNEXT Init\n',
  });
});
afterAll(() => folder.remove());

const tlc = (...words: readonly string[]) => folder.run(['tlc', ...words]);

/** Parses -tool output with the reader that we use for the real TLC. */
function read(out: string): Transcript {
  const transcript = new Transcript();
  const reader = new MessageReader(transcript);
  for (const line of out.split('\n').slice(0, -1)) reader.read(line);
  return transcript;
}

describe('lockstep tlc', () => {
  it.each([
    ['final', 13, 'for the complete state space with 30 total distinct states'],
    ['off', 0, 'No error has been found'],
  ])(
    'lockstep tlc checks liveness with -lncheck final and skips it with -lncheck off (case: %s)',
    async (when, code, says) => {
      const answer = await tlc('-lncheck', when, '-config', 'Shut.cfg', 'Gate.tla');
      expect([answer.code, answer.out]).toEqual([code, expect.stringContaining(says)]);
      expect(answer.out.includes('Checking temporal properties')).toBe(when === 'final');
    },
  );

  it('lockstep tlc prints an invariant violation exactly as TLC does', async () => {
    const { code, out } = await tlc('-config', 'Short.cfg', '-workers', '1', 'Gate.tla');
    const said = out.replaceAll(/at 20[\d: -]+/g, 'at TIME');
    expect(
      said.slice(
        said.indexOf('Computing'),
        said.indexOf('State 4') + SHORT.length - SHORT.indexOf('State 4'),
      ),
    ).toBe(SHORT);
    expect(code).toBe(12);
  });

  it("lockstep tlc prints variables in TLC's order, and the same statistics as TLC", async () => {
    const order = [
      [
        'EXTENDS Naturals, FiniteSets, TLC',
        'VARIABLES zeta, moved, rstate, alpha, snap, mem',
        'vars == <<zeta, moved, rstate, alpha, snap, mem>>',
      ],
      ['Init == zeta = 1 /\\ moved = 2 /\\ rstate = 3 /\\ alpha = 4 /\\ snap = 5 /\\ mem = 6'],
      [
        "Next == mem < 7 /\\ mem' = mem + 1 /\\ UNCHANGED <<zeta, moved, rstate, alpha, snap>>",
        'Spec == Init /\\ [][Next]_vars',
      ],
      ['Live == (mem = 6 ~> mem = 9) /\\ [](mem = 6 => <>[](alpha = 4))'],
    ];
    const text = `---- MODULE Order ----\n${order.flat().join('\n')}\n====\n`;
    folder.write({ 'Order.tla': text, 'Order.cfg': 'SPECIFICATION Spec PROPERTY Live' });
    const { out } = await tlc('Order.tla');
    const [, first = ''] = out.split('State 1: <Initial predicate>\n');
    expect(
      [...(first.split('\n\n')[0]?.matchAll(/(\w+) =/g) ?? [])].map(([, name]) => name),
    ).toEqual(['rstate', 'moved', 'zeta', 'alpha', 'mem', 'snap']);
    expect(out).toContain('satisfiability problem has 2 branches.\n');
    const degrees =
      'The average outdegree of the complete state graph is 1 (minimum is 0, the maximum 3 and the 95th percentile is 2).\n';
    expect((await tlc('Gate.tla')).out).toContain(degrees);
    expect((await tlc('-config', 'Short.cfg', 'Gate.tla')).out).toContain(
      '20 states generated, 15 distinct states found, 7 states left on queue.\n',
    );
  });

  it("lockstep tlc returns TLC's exit codes for success, a violation, a bad configuration and a bad module", async () => {
    const codes = await Promise.all(
      [
        ['-generateSpecTE', 'nomonolith', '-fpmem', '.5', 'Gate'],
        ['-config', 'Grows', 'Gate'],
        ['-config', 'Wrong', 'Gate'],
        ['Broken.tla'],
      ].map(async (words) => (await tlc(...words)).code),
    );
    expect(codes).toEqual([0, 13, 151, 150]);
  });

  it("-tool output can be parsed like the real TLC's", async () => {
    const ok = read((await tlc('-tool', '-deadlock', 'Gate.tla')).out);
    expect([ok.wrong, ok.success, ok.finished, ok.stats, ok.depth, ok.initial]).toEqual([
      undefined,
      true,
      true,
      { generated: 58, distinct: 30, queue: 0 },
      5,
      1,
    ]);
    const violated = read(
      (await tlc('-tool', '-difftrace', '-config', 'Short.cfg', 'Gate.tla')).out,
    );
    expect([violated.wrong, violated.success, violated.problems.map(({ code }) => code)]).toEqual([
      undefined,
      false,
      [2110],
    ]);
    expect(violated.states.map(({ text }) => text.trim().split('\n').length)).toEqual([2, 1, 2, 4]);
  });

  it('`lockstep tlc` prints a liveness counterexample with all variables, even if -difftrace asks for only the changed variables', async () => {
    const states = async (...more: readonly string[]) =>
      read((await tlc('-tool', ...more, '-config', 'Shut.cfg', 'Gate.tla')).out).states;
    expect(await states('-difftrace')).toEqual(await states());
  });

  it.each(['tla', 'tlcplain', 'tlcTESpec', 'tlcaction'])(
    'the TLA+ module that -dumpTrace writes in format %s is named after its output file',
    async (format) => {
      await tlc('-dumpTrace', format, 'out/Jam.tla', '-config', 'Short.cfg', 'Gate.tla');
      expect(readFileSync(join(folder.path, 'out', 'Jam.tla'), 'utf8')).toMatch(
        /^---- MODULE Jam ----\n/,
      );
    },
  );

  it('TLCGet("config") returns the mode, depth and trace count of a simulation', async () => {
    const asks = 'ASSUME PrintT([c \\in {"mode", "depth", "traces"} |-> TLCGet("config")[c]])';
    const body = `---- MODULE Once ----\nEXTENDS TLC, Naturals\nVARIABLE x\n${asks}\nInit == x = 0\nNext == x = 0 /\\ x' = 1\n====\n`;
    folder.write({ 'Once.tla': body, 'Once.cfg': 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n' });
    const { out } = await tlc('-simulate', 'num=2', '-depth', '-1', 'Once.tla');
    expect(out).toContain('[mode |-> "simulate", depth |-> -1, traces |-> 2]');
  });

  it('`lockstep tlc -fp 1` changes the hash value that the operator TLCFP returns', async () => {
    folder.write({
      'Shown.tla': '---- MODULE Shown ----\nEXTENDS TLC, TLCExt\nASSUME PrintT(TLCFP(1))\n====\n',
      'Shown.cfg': '',
    });
    expect((await tlc('-fp', '1', 'Shown.tla')).out).toContain('with fp 1 ');
    expect((await tlc('-fp', '1', 'Shown.tla')).out).toContain('\n1690612248\n');
    expect((await tlc('Shown.tla')).out).toContain('\n-1504394061\n');
  });

  it('lockstep tlc rejects unsupported options and invalid arguments with an explanation', async () => {
    for (const [words, why] of [
      [
        ['-loadTrace', 'tlc', 'x.tlc', 'Gate.tla'],
        '-loadTrace is not supported: lockstep conform --mode replay',
      ],
      [['-nonsense', 'Gate.tla'], 'Error: Unknown option -nonsense\n'],
      [['-fp', '131', 'Gate.tla'], '-fp needs an integer from 0 to 130, not 131'],
      [['-deadlock'], 'Give the specification to check'],
      [['-workers', 'many', 'Gate.tla'], '-workers needs a positive integer or auto, not many'],
      [['Gate.tla', 'Broken.tla'], 'not both Gate and Broken.tla'],
    ] as const) {
      const { code, out } = await tlc(...words);
      expect([code, out]).toEqual([1, expect.stringContaining(why)]);
    }
  });

  it('-continue reports every violation, and exits with 12', async () => {
    const { code, out } = await tlc('-continue', '-config', 'Short.cfg', 'Gate.tla');
    // One violation for each state with three cars in the queue.
    expect([code, out.match(/Invariant Short is violated/g)?.length]).toEqual([12, 16]);
    expect(out).toContain('58 states generated, 30 distinct states found, 0 states left on queue.');
  });

  it('-simulate writes random traces to files and finds violations', async () => {
    const { code, out } = await tlc(
      '-simulate',
      'num=4,file=walk',
      '-depth',
      '3',
      '-seed',
      '7',
      'Gate.tla',
    );
    expect([code, out]).toEqual([
      0,
      expect.stringContaining('4 traces generated (trace length: mean=3, var(x)=0, sd=0)'),
    ]);
    expect(folder.read('walk_0_3')).toMatch(
      /^-+ MODULE walk_0_3 -+\n\\\* <Init line 5, [^\n]*\nSTATE_1 == \n\/\\ open = FALSE\n/,
    );
    expect((await tlc('-simulate', '-config', 'Short.cfg', 'Gate.tla')).code).toBe(12);
  });

  it('-depth limits simulated behaviours to the same length as in TLC', async () => {
    const text =
      "EXTENDS Naturals\nVARIABLE x\nNext == x' = x + 1\nSpec == x = 0 /\\ [][Next]_x\nLow == x < 5\n";
    folder.write({
      'Walk.tla': `---- MODULE Walk ----\n${text}====\n`,
      'Walk.cfg': 'SPECIFICATION Spec INVARIANT Low',
    });
    const { code, out } = await tlc('-simulate', 'num=2', '-depth', '4', 'Walk.tla');
    expect([code, out]).toEqual([
      0,
      expect.stringContaining('9 states checked, 2 traces generated'),
    ]);
    expect((await tlc('-simulate', 'num=2', '-depth', '5', 'Walk.tla')).code).toBe(12);
  });

  it.each([
    ['x = 0', 'Assert(x < 2, "no")', 'TRUE', 255],
    ['x = 0', '1 \\div (2 - x) < 5', 'TRUE', 255],
    ['x = <<1>>[2]', 'TRUE', 'TRUE', 255],
    ['x = 0', 'TRUE', '1 \\div x > 3', 255],
    ['x = 0', 'TRUE', '1 \\div (2 - x) < 5', 76],
    ['x = 0', 'x < 2', 'TRUE', 11],
  ])(
    '`lockstep tlc -simulate` exits with the same code as TLC on an error or deadlock (Init %s, guard %s, invariant %s)',
    async (init, step, invariant, exit) => {
      const text = `EXTENDS Naturals, TLC\nVARIABLE x\nInit == ${init}\nNext == ${step} /\\ x' = x + 1\nInv == ${invariant}\n`;
      folder.write({
        'Ends.tla': `---- MODULE Ends ----\n${text}====\n`,
        'Ends.cfg': 'INIT Init NEXT Next INVARIANT Inv',
      });
      expect((await tlc('-simulate', 'num=2', '-depth', '4', 'Ends.tla')).code).toBe(exit);
    },
  );

  it("-dumpTrace writes TLC's json and tlcaction formats", async () => {
    const { out } = await tlc(
      '-config',
      'Grows.cfg',
      '-dumpTrace',
      'json',
      'grows.json',
      '-dumpTrace',
      'tlcaction',
      'Steps',
      'Gate.tla',
    );
    expect(out).toContain(
      '"CounterExample written: grows.json"\n"CounterExample written: Steps"\n',
    );
    const { counterexample, vars } = JSON.parse(folder.read('grows.json'));
    expect([vars, counterexample.state[0], counterexample.action[0][1]]).toEqual([
      ['open', 'queue'],
      [1, { open: false, queue: [] }],
      {
        name: 'Open',
        location: { beginLine: 8, beginColumn: 9, endLine: 8, endColumn: 48, module: 'Gate' },
      },
    ]);
    expect(folder.read('Steps')).toContain(
      '_next(_idx) ==\n\\/ 1 = _idx /\\ Open\n\\/ 2 = _idx /\\ Arrive(red)\n\\/ 3 = _idx /\\ Pass\n',
    );
  });

  it('-dump writes all states, and -dump dot also writes the transitions', async () => {
    await tlc('-dump', 'states', 'Gate.tla');
    const states = folder.read('states.dump').split(/^State \d+:\n/m);
    expect([states.length - 1, new Set(states).size, states[1]]).toEqual([
      30,
      31,
      '/\\ open = FALSE\n/\\ queue = <<>>\n\n',
    ]);
    await tlc('-dump', 'dot,actionlabels', 'graph', 'Gate.tla');
    const graph = folder.read('graph.dot');
    // One edge for each generated state except the initial state.
    expect([graph.match(/^\d+ -> /gm)?.length, graph.match(/^\d+ \[label/gm)?.length]).toEqual([
      57, 30,
    ]);
  });

  it('-coverage reports the same counts per action as TLC', async () => {
    const { out } = await tlc('-coverage', '1', 'Gate.tla');
    const counted = [...out.matchAll(/^(<.*) of module Gate>: (\d+):(\d+)$/gm)].map(
      ([, ...parts]) => parts.join(' '),
    );
    expect(counted).toEqual([
      '<Init line 5, col 1 to line 5, col 4 1 1',
      '<Arrive line 6, col 1 to line 6, col 9 28 28',
      '<Pass line 7, col 1 to line 7, col 4 0 14',
      '<Open line 8, col 1 to line 8, col 4 1 15',
    ]);
  });

  it('-recover resumes an interrupted search from its checkpoint', async () => {
    const counter =
      "---- MODULE Long ----\nEXTENDS Naturals\nVARIABLES a, b\nInit == a = 0 /\\ b = 0\nNext == \\/ a < 300 /\\ a' = a + 1 /\\ b' = b\n";
    folder.write({
      'Long.tla': `${counter}        \\/ b < 300 /\\ b' = b + 1 /\\ a' = a\n====\n`,
      'Long.cfg': 'INIT Init NEXT Next CHECK_DEADLOCK FALSE',
    });
    const first = await folder.run(['tlc', '-checkpoint', '1', '-metadir', 'saved', 'Long.tla'], {
      interrupted: () => true,
    });
    const run = /^Checkpointing of run (.*)$/m.exec(first.out)?.[1] ?? '';
    expect([first.code, first.out]).toEqual([
      21,
      expect.not.stringContaining('No error has been found'),
    ]);
    const { code, out } = await tlc('-recover', run, 'Long.tla');
    expect([code, out]).toEqual([
      0,
      expect.stringContaining(`Starting recovery from checkpoint ${run}/\nRecovery completed.`),
    ]);
    expect(out).toContain(
      '180601 states generated, 90601 distinct states found, 0 states left on queue.',
    );
  });

  it('-inv checks an expression from the command line as an invariant', async () => {
    const { code, out } = await tlc('-inv', 'Len(queue) < 1', 'Gate.tla');
    expect([code, out]).toEqual([
      12,
      expect.stringMatching(/Invariant __DebuggerExpr__\d+ is violated/),
    ]);
  });

  it("-dumpTrace tlc writes TLC's binary format", async () => {
    folder.write({
      'Two.tla':
        "---- MODULE Two ----\nEXTENDS TLC\nCONSTANT a\nVARIABLE x\nInit == x = <<{a}, 7 :> TRUE>>\nNext == x # <<>> /\\ x' = <<>>\n====\n",
    });
    folder.write({ 'Two.cfg': 'INIT Init NEXT Next CONSTANT a = a' });
    await tlc('-dumpTrace', 'tlc', 'two.tlc', 'Two.tla');
    // TLC has read these bytes as [vars |-> {"x"}, counterexample |-> [state |-> ..., action |->
    // ...]].
    const stored = gunzipSync(readFileSync(join(folder.path, 'two.tlc')));
    expect(stored.toString('hex')).toBe(
      '04fffffffe0300000000ffffffff000000047661727305ffffffff0300000000ffffffff00000001780300000000ffffffff0000000e636f756e7465726578616d706c6504fffffffe0300000000ffffffff00000005737461746505fffffffe070002010000000104ffffffff0300000000ffffffff000000017807000205ffffffff1500000900010201000000070001070002010000000204ffffffff0300000000ffffffff00000001780700000300000000ffffffff00000006616374696f6e05ffffffff070003070002010000000104ffffffff0300000000ffffffff000000017807000205ffffffff150000090001020100000007000104fffffffe0300000000ffffffff000000046e616d650300000000ffffffff000000044e6578740300000000ffffffff000000086c6f636174696f6e04fffffffb0300000000ffffffff00000009626567696e4c696e6501000000060300000000ffffffff0000000b626567696e436f6c756d6e01000000090300000000ffffffff00000007656e644c696e6501000000060300000000ffffffff00000009656e64436f6c756d6e010000001d0300000000ffffffff000000066d6f64756c650300000000ffffffff0000000354776f070002010000000204ffffffff0300000000ffffffff0000000178070000',
    );
  });

  it("lockstep tlc accepts Java's arguments, and finds modules through -DTLA-Library", async () => {
    folder.write({ 'lib/Far.tla': '---- MODULE Far ----\nFew == 3\n====\n', 'lib/.keep': '' });
    folder.write({
      'Near.tla':
        "---- MODULE Near ----\nEXTENDS Far\nVARIABLE x\nInit == x = Few\nNext == x' = x\n====\n",
    });
    folder.write({ 'Near.cfg': 'INIT Init NEXT Next' });
    const java = ['-cp', 'tla2tools.jar', '-XX:+UseParallelGC', '-DTLA-Library=lib:none'];
    const { code, out } = await tlc(
      ...java,
      'tlc2.TLC',
      'Near.tla',
      '-config',
      'Near.cfg',
      '-modelcheck',
    );
    expect([code, out]).toEqual([
      0,
      expect.stringContaining('2 states generated, 1 distinct states found'),
    ]);
  });

  it('the time limit -Dtlc2.TLC.stopAfter ends an otherwise endless simulation', async () => {
    const { code, out } = await tlc('-Dtlc2.TLC.stopAfter=1', 'tlc2.TLC', '-simulate', 'Gate.tla');
    expect([code, out]).toEqual([0, expect.stringContaining('The number of states generated: ')]);
  });
});
