/**
 * Operators that depend on the run: TLCGet, TLCSet, random operators and postconditions. The
 * expected output comes from TLC, with one worker and the same seed.
 */
import { describe, expect, it } from 'vitest';
import {
  usesChance,
  usesRegisters,
} from '../../../../conformance/checker/compile/analysis/analysis.ts';
import { simulateModel } from '../../../../conformance/checker/explore/simulate.ts';
import {
  type CheckResult,
  checkModel,
  loadModel,
  type Model,
  TlaError,
} from '../../../../conformance/checker/published.ts';

function load(body: string, cfg: string): Model {
  return loadModel(
    { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` },
    { path: 'M.cfg', text: cfg },
    () => undefined,
  );
}

function check(
  body: string,
  cfg: string,
  seed = 0,
): { readonly result: CheckResult; readonly printed: readonly string[] } {
  const printed: string[] = [];
  const result = checkModel(load(body, cfg), { seed, onPrint: (text) => printed.push(text) });
  return { result, printed };
}

const SEARCH = `EXTENDS TLC, Naturals
VARIABLE x
Counts == <<TLCGet("level"), TLCGet("generated"), TLCGet("distinct"), TLCGet("queue"), TLCGet("diameter")>>
Init == x = 0 /\\ PrintT(<<"init", TLCGet("level"), TLCGet("generated"), TLCGet("distinct")>>)
Next == x' = x + 1 /\\ PrintT(<<"next", x, Counts, TLCGet("action").name>>)
Con == x < 3 /\\ PrintT(<<"con", x, TLCGet("level")>>)
ACon == PrintT(<<"acon", x, TLCGet("level"), x', TLCGet("level")'>>)
Inv == PrintT(<<"inv", x, Counts>>)
Prop == [][PrintT(<<"prop", x, TLCGet("level"), x'>>)]_x
Stats == [f \\in DOMAIN TLCGet("stats") \\ {"duration"} |-> TLCGet("stats")[f]]
Post == PrintT(<<"post", TLCGet("level"), Stats.generated, Stats.distinct, Stats.queue, Stats.diameter, Stats.initial, TLCGet(1)>>)
PostFalse == TLCGet(1) = 4
PostUndefined == TLCGet(7) = 4
ASSUME TLCSet(1, 3) /\\ PrintT(TLCGet("level")) /\\ PrintT(TLCGet("config").mode) /\\ PrintT(TLCGet("all"))
ASSUME PrintT(TLCGet("-Dfoo.bar")) /\\ TLCSet("-Dfoo.bar", 1) /\\ PrintT(TLCGet("-Dfoo.bar"))
ASSUME TLCSet("s:name", {1}) /\\ PrintT(TLCGet("s:name"))
ASSUME TLCGet("-Dtlc2.tool.impl.Tool.cdot") = "true"
`;
const SEARCH_CFG =
  'INIT Init\nNEXT Next\nCONSTRAINT Con\nACTION_CONSTRAINT ACon\nINVARIANT Inv\nPROPERTY Prop\n';

describe('TLCGet and TLCSet in a search', () => {
  it('during a search, TLCGet returns the same values as in TLC, such as the current depth and the state counts', () => {
    const { result, printed } = check(SEARCH, `${SEARCH_CFG}POSTCONDITION Post\n`);
    expect(result).toMatchObject({
      verdict: 'ok',
      generated: 4,
      distinct: 3,
      depth: 3,
      complete: true,
    });
    expect(printed).toEqual([
      '0',
      '"bfs"',
      '<<<<3>>>>',
      '"-Dfoo.bar"',
      '"1"',
      '{1}',
      '<<"init", 0, 0, 0>>',
      '<<"con", 0, 1>>',
      '<<"inv", 0, <<1, 1, 1, 1, 1>>>>',
      '<<"next", 0, <<1, 1, 1, 0, 1>>, "UnnamedAction">>',
      '<<"con", 1, 2>>',
      '<<"acon", 0, 1, 1, 2>>',
      '<<"inv", 1, <<2, 2, 2, 0, 2>>>>',
      '<<"prop", 0, 1, 1>>',
      '<<"next", 1, <<2, 2, 2, 0, 2>>, "UnnamedAction">>',
      '<<"con", 2, 3>>',
      '<<"acon", 1, 2, 2, 3>>',
      '<<"inv", 2, <<3, 3, 3, 0, 3>>>>',
      '<<"prop", 1, 2, 2>>',
      '<<"next", 2, <<3, 3, 3, 0, 3>>, "UnnamedAction">>',
      '<<"inv", 3, <<4, 4, 3, 0, 3>>>>',
      '<<"prop", 2, 3, 3>>',
      '<<"post", 0, 4, 3, 0, 3, 1, 3>>',
    ]);
  });

  it('an invariant with TLCGet is re-evaluated even if its variables have not changed', () => {
    const body =
      'EXTENDS TLC, Naturals\nVARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x < 5 /\\ x\' = x + 1 /\\ y\' = y\nInv == TLCGet("level") > 3 => y > 0\n';
    expect(check(body, 'INIT Init\nNEXT Next\nINVARIANT Inv\n').result).toMatchObject({
      verdict: 'safety',
      distinct: 4,
      depth: 4,
    });
  });

  it('a definition that uses TLCGet is not cached across states', () => {
    const body =
      'EXTENDS TLC, Naturals\nVARIABLES x, y\nLarge == {n \\in 1 .. 9 : n > y /\\ n < TLCGet("level")}\nInit == x = 0 /\\ y = 0\nNext == x < 5 /\\ x\' = x + 1 /\\ y\' = y\nInv == Large = 1 .. x\n';
    expect(
      check(body, 'INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n').result,
    ).toMatchObject({ verdict: 'ok', distinct: 6 });
  });

  it('a counter that Next increments with TLCSet is exactly 3 after a search of three steps', () => {
    const body =
      "EXTENDS TLC, Naturals\nVARIABLE x\nASSUME TLCSet(1, 0)\nInit == x = 0\nNext == x < 3 /\\ x' = x + 1 /\\ TLCSet(1, TLCGet(1) + 1)\nPost == TLCGet(1) = 3\n";
    expect(
      check(body, 'INIT Init\nNEXT Next\nPOSTCONDITION Post\nCHECK_DEADLOCK FALSE\n').result
        .verdict,
    ).toBe('ok');
  });

  it('a trace-validation specification can use TLCGet("queue") to fail when no step matches the next event of the trace', () => {
    const trace = `EXTENDS Naturals, Sequences, TLC
VARIABLES x, l
CONSTANT Log
Good == <<1, 2, 3>>
Bad == <<1, 2, 5, 6>>
Init == x = 0 /\\ l = 1
Next == l <= Len(Log) /\\ x' = x + 1 /\\ x' = Log[l] /\\ l' = l + 1
Matched == [](l <= Len(Log) => [](TLCGet("queue") = 1 \\/ l > Len(Log)))`;
    const cfg = 'INIT Init\nNEXT Next\nPROPERTY Matched\nCHECK_DEADLOCK FALSE\n';
    expect(check(trace, `${cfg}CONSTANT Log <- Good\n`).result).toMatchObject({
      verdict: 'ok',
      distinct: 4,
    });
    expect(check(trace, `${cfg}CONSTANT Log <- Bad\n`).result).toMatchObject({
      verdict: 'safety',
      distinct: 3,
    });
  });

  it('TLCSet("exit", TRUE) stops the search and marks it as not complete', () => {
    const body =
      'EXTENDS TLC, Naturals\nVARIABLE x\nInit == x = 0\nNext == x\' = x + 1 \\/ x\' = x + 2\nCon == TLCSet("exit", x > 5)\nPost == PrintT(<<TLCGet("stats").diameter, TLCGet("stats").queue>>)\n';
    const { result, printed } = check(
      body,
      'INIT Init\nNEXT Next\nCONSTRAINT Con\nPOSTCONDITION Post\n',
    );
    expect(result).toMatchObject({
      verdict: 'ok',
      complete: false,
      generated: 11,
      distinct: 7,
      depth: 4,
      queue: 2,
    });
    expect(printed).toEqual(['<<4, 2>>']);
  });

  it('TLCGet("spec") describes the configured initial predicate, actions and properties', () => {
    const body = `EXTENDS TLC, Naturals
VARIABLE x
Init == x = 0
Up(n) == x < 2 /\\ x' = x + n
Next == \\E n \\in 1..2 : Up(n)
Small == x < 9
Bound == x < 5
Grows == [][x' > x]_x
At(name, line, from, to) ==
  [name |-> name, location |-> [beginLine |-> line, beginColumn |-> from, endLine |-> line, endColumn |-> to, module |-> "M"]]
Of(n) == [context |-> [n |-> n], parameters |-> <<"n">>]
ASSUME TLCGet("spec") =
  [inits |-> {At("Init", 4, 9, 13)}, actions |-> {At("Up", 5, 10, 28) @@ Of(n) : n \\in 1..2}, temporals |-> {},
   invariants |-> {At("Small", 7, 10, 14)}, impliedinits |-> {}, impliedactions |-> {At("Grows", 9, 12, 21)},
   impliedtemporals |-> {}, variables |-> {At("x", 3, 10, 10)}, constraints |-> {At("Bound", 8, 1, 14)},
   actionconstraints |-> {}]
ASSUME TLCGet("config").fingerprint = "-7992595565342442794"
`;
    const cfg =
      'INIT Init\nNEXT Next\nINVARIANT Small\nCONSTRAINT Bound\nPROPERTY Grows\nCHECK_DEADLOCK FALSE\n';
    expect(check(body, cfg).result).toMatchObject({ verdict: 'ok', distinct: 4 });
  });
});

it('PrintT prints an infinite set symbolically', () => {
  const { printed } = check(
    'EXTENDS TLC, Naturals, Sequences\nASSUME PrintT(Seq({1})) /\\ PrintT({n \\in 1..3 : n > 1}) /\\ PrintT(Nat)\n',
    '',
  );
  expect(printed).toEqual(['Seq({1})', '{2, 3}', 'Nat']);
});

describe('POSTCONDITION', () => {
  it('a false POSTCONDITION is reported by name, with the same verdict as a false ASSUME', () => {
    const { result } = check(SEARCH, `${SEARCH_CFG}POSTCONDITION PostFalse\n`);
    expect(result).toMatchObject({
      verdict: 'assumption',
      property: 'PostFalse',
      distinct: 3,
      generated: 4,
    });
    expect(result.message).toBe('Postcondition PostFalse is false');
  });

  it('a postcondition with an evaluation error fails and reports the error', () => {
    const { result } = check(SEARCH, `${SEARCH_CFG}POSTCONDITIONS Post PostUndefined\n`);
    expect(result).toMatchObject({ verdict: 'assumption', property: 'PostUndefined' });
    expect(result.message).toContain('TLCGet(7) has no value');
  });

  it('an invariant violation is still the verdict if the POSTCONDITION is false too', () => {
    const body =
      'EXTENDS TLC, Naturals\nVARIABLE x\nInit == x = 0\nNext == x\' = x + 1\nInv == x < 3\nPost == FALSE\nSpec == TLCGet("spec") = 1\n';
    for (const name of ['Post', 'Spec'])
      expect(
        check(body, `INIT Init\nNEXT Next\nINVARIANT Inv\nPOSTCONDITION ${name}\n`).result.verdict,
      ).toBe('safety');
  });

  it('a postcondition is evaluated even without a behaviour specification', () => {
    expect(check('Post == 1 = 2\n', 'POSTCONDITION Post\n').result.verdict).toBe('assumption');
  });

  it('the checker rejects a postcondition that reads a variable', () => {
    const body = "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x\nPost == x = 0\n";
    expect(() => check(body, 'INIT Init\nNEXT Next\nPOSTCONDITION Post\n')).toThrow(
      /The postcondition must be a constant/,
    );
  });
});

const CHANCE = `EXTENDS TLC, Naturals, Randomization
CONSTANT C
R1 == RandomElement(1..100)
Use == R1
F(y) == <<y, y>>
ASSUME PrintT(<<R1, R1, Use>>)
ASSUME PrintT(<<C, C>>)
ASSUME PrintT([i \\in 1..8 |-> RandomElement(1..1000)])
ASSUME PrintT([i \\in 1..3 |-> RandomElement(SUBSET (1..4))])
ASSUME PrintT(<<RandomElement([1..4 -> 1..10]), RandomElement([a : 1..10, b : 1..10]), RandomElement((1..10) \\X (1..10))>>)
ASSUME PrintT(RandomSetOfSubsets(3, 2, 1..5))
ASSUME PrintT(LET x == RandomElement(1..1000) IN <<x, x, x>>)
ASSUME PrintT(F(RandomElement(1..1000)))
ASSUME PrintT(<<RandomSubset(3, 1..2), RandomSubset(0, 1..2)>>)
`;

describe('random operators', () => {
  it.each([
    [
      42,
      [
        '<<73, 73, 73>>',
        '<<69, 31>>',
        '<<278, 666, 904, 369, 276, 464, 783, 920>>',
        '<<{1, 3}, {1, 2, 3}, {1, 3}>>',
        '<<<<2, 6, 3, 9>>, [a |-> 2, b |-> 6], <<8, 6>>>>',
        '{{5}, {3, 4}, {4, 5}}',
        '<<435, 435, 435>>',
        '<<458, 458>>',
        '<<{1, 2}, {}>>',
      ],
    ],
    [
      7,
      [
        '<<74, 74, 74>>',
        '<<75, 35>>',
        '<<898, 709, 352, 121, 850, 84, 929, 642>>',
        '<<{1, 2, 4}, {2, 4}, {1, 4}>>',
        '<<<<3, 4, 8, 3>>, [a |-> 4, b |-> 9], <<2, 5>>>>',
        '{{2}, {5}, {2, 5}}',
        '<<40, 40, 40>>',
        '<<507, 507>>',
        '<<{1, 2}, {}>>',
      ],
    ],
  ] as const)(
    'with seed %i, random operators return the same values as in TLC',
    (seed, expected) => {
      expect(check(CHANCE, 'CONSTANT C <- R1\n', seed).printed).toEqual(expected);
    },
  );

  it('a counterexample with random steps is the same for the same seed', () => {
    const body =
      "EXTENDS TLC, Naturals\nVARIABLES x, n\nInit == x = 0 /\\ n = 0\nNext == n < 8 /\\ n' = n + 1 /\\ x' = RandomElement(0..999)\nInv == n < 8\n";
    const cfg = 'INIT Init\nNEXT Next\nINVARIANT Inv\n';
    const values = (seed: number): unknown =>
      check(body, cfg, seed).result.trace?.states.map((s) => s.values);
    expect(check(body, cfg, 5).result).toMatchObject({ verdict: 'safety', depth: 9 });
    expect(values(5)).toEqual(values(5));
    // As in Java, close seeds start with close numbers, so this seed is far away.
    expect(values(5)).not.toEqual(values(5_000_000));
  });

  it('the checker returns a complete counterexample even if Init calls RandomElement', () => {
    const body =
      "EXTENDS TLC, Naturals\nVARIABLES x, n\nInit == x = RandomElement(1..100000000) /\\ n = 0\nNext == n' = n + 1 /\\ x' \\in {x, RandomElement(1..9)}\nInv == n < 3\n";
    const { result } = check(body, 'INIT Init\nNEXT Next\nINVARIANT Inv\n', 7);
    expect(result).toMatchObject({ verdict: 'safety', depth: 4 });
    expect(result.trace?.states).toHaveLength(4);
  });

  it('two RandomElement calls in one action draw different numbers', () => {
    const body =
      "EXTENDS TLC, Naturals\nVARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x' = RandomElement(0..9999) /\\ y' = RandomElement(0..9999)\nCon == TLCGet(\"level\") < 3\nDiffer == [][x' # y']_<<x, y>>\n";
    expect(
      check(body, 'INIT Init\nNEXT Next\nCONSTRAINT Con\nPROPERTY Differ\n').result.verdict,
    ).toBe('ok');
  });

  it.each([
    ['TLCEval({RandomElement(1..99999)})', 'ok'],
    ['LET n == TLCEval(RandomElement(1..99999)) IN {n}', 'ok'],
    // A constant that the configuration replaces is evaluated at each use.
    ['{RandomElement(1..99999)}', 'safety'],
  ])(
    'a CONSTANT defined with RandomElement gets a new value at each use, unless TLCEval wraps the call (%s gives "%s")',
    (drawn, verdict) => {
      const body = `EXTENDS TLC, Naturals\nCONSTANT C\nVARIABLE x\nDrawn == ${drawn}\nInit == x \\in C\nNext == x' \\in C\nSame == C = Drawn\n`;
      const { result } = check(body, 'INIT Init\nNEXT Next\nINVARIANT Same\nCONSTANT C <- Drawn\n');
      expect(result).toMatchObject({ verdict });
      if (verdict === 'ok') expect(result.distinct).toBe(1);
    },
  );

  it('in LET r == RandomElement(S) IN A \\/ B, both disjuncts see the same value of r', () => {
    const body =
      "EXTENDS TLC, Naturals\nVARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x = 0 /\\ LET r == RandomElement(1..99999) IN ((x' = r /\\ y' = r) \\/ (x' = r /\\ y' = r + 0))\n";
    expect(check(body, 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n').result).toMatchObject({
      verdict: 'ok',
      generated: 3,
      distinct: 2,
    });
  });

  it('RandomSubset picks the same subsets as TLC for the same seed', () => {
    const body = `EXTENDS TLC, Naturals, Randomization
VARIABLE x
ASSUME PrintT(RandomSubset(3, 1..1000)) /\\ PrintT(RandomSubset(4, {i * i : i \\in 1..10})) /\\ PrintT(RandomSubset(2, {5, 7}))
ASSUME PrintT(RandomSubset(5, SUBSET (1..4)))
Init == x = 0
Next == x < 2 /\\ x' = x + 1 /\\ PrintT(RandomSubset(2, 1..64))
`;
    const { printed } = check(body, 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n', 1);
    const sets = [
      '{85, 389, 900}',
      '{1, 9, 25, 64}',
      '{5, 7}',
      '{{1, 2}, {2, 3}, {1, 2, 4}, {1, 3, 4}, {1, 2, 3, 4}}',
    ];
    expect(printed).toEqual([...sets, '{4, 18}', '{18, 19}']);
  });

  it('RandomSubset returns the requested number of elements, even from a huge set', () => {
    const body =
      'EXTENDS Randomization, FiniteSets, Naturals\nASSUME \\A k \\in 0..20 : LET s == RandomSubset(k, [1..30 -> 1..9]) IN Cardinality(s) = k /\\ s \\subseteq [1..30 -> 1..9]\nASSUME \\A k \\in 0..20 : LET s == RandomSubset(k, 1..20) IN Cardinality(s) = k /\\ s \\subseteq 1..20\n';
    expect(check(body, '').result.verdict).toBe('ok');
  });

  it.each([
    ['RandomElement({})', /empty set/],
    ['RandomElement(Nat)', /needs a finite set/],
    ['RandomSubset(0-1, {1})', /RandomSubset needs a natural number as its first argument/],
    ['RandomSubset(1, Nat)', /RandomSubset needs a finite set as its second argument/],
    ['RandomSetOfSubsets(9, 1, {1, 2})', /RandomSetOfSubsets needs .* as its first argument/],
    ['RandomSetOfSubsets(1, 3, {1, 2})', /at most 2 as its second argument/],
  ])(
    'calling a random operator with an invalid argument is an evaluation error: %s',
    (expression, message) => {
      const body = `EXTENDS TLC, Naturals, Randomization\nASSUME ${expression} = 1\n`;
      const { result } = check(body, '');
      expect(result).toMatchObject({ verdict: 'assumption', error: { errorClass: 'evaluation' } });
      expect(result.message).toMatch(message);
    },
  );
});

describe('TLCGet in a simulation', () => {
  it('in a simulation, TLCGet returns the last action and the number of behaviours', () => {
    const body = `EXTENDS TLC, Naturals
VARIABLE x
Init == x = 0
Add(n, m) == x < 1 /\\ x' = x + n
Next == \\E n \\in {1} : Add(n, 5)
Inv == PrintT(<<x, TLCGet("level"), TLCGet("action"), TLCGet("config").mode, TLCGet("config").depth, TLCGet("config").traces>>)
Post == PrintT(<<TLCGet("stats").traces, TLCGet("diameter")>>)
`;
    const printed: string[] = [];
    const model = load(
      body,
      'INIT Init\nNEXT Next\nINVARIANT Inv\nPOSTCONDITION Post\nCHECK_DEADLOCK FALSE\n',
    );
    const result = simulateModel(model, {
      runs: 2,
      depth: 5,
      seed: 1,
      onPrint: (text) => printed.push(text),
    });
    expect(result.verdict).toBe('ok');
    const place = (line: number, from: number, to: number): string =>
      `[beginLine |-> ${line}, beginColumn |-> ${from}, endLine |-> ${line}, endColumn |-> ${to}, module |-> "M"]`;
    const first = `<<0, 1, [name |-> "Init", location |-> ${place(4, 9, 13)}], "simulate", 5, 2>>`;
    const second = `<<1, 2, [name |-> "Add", location |-> ${place(5, 14, 32)}, context |-> [n |-> 1, m |-> 5], parameters |-> <<"n", "m">>], "simulate", 5, 2>>`;
    // As with TLC, the initial state is made and checked once, for both behaviours.
    expect(printed).toEqual([first, second, second, '<<2, 2>>']);
  });
});

describe('files and environment variables', () => {
  const files: Readonly<Record<string, string>> = {
    'one.json': '{"a": [1, -2.0, true], "0": {"b": "text"}}',
    'fraction.json': '{"a": [1.9]}',
    'large.ndjson': '1\n2147483648',
    'lines.ndjson': '{"n": 1}\n\n{"n": 2}\r\n',
    'bad.json': '{"a": null}',
    'broken.json': '{',
    'table.csv': 'x;a\r\n"y" ;b;c\n',
    'short.csv': 'x;a\ny;\n',
    'bars.csv': 'x|a\n',
  };
  const judge = (formula: string): CheckResult => {
    const model = load(`EXTENDS Json, CSV, IOUtils, TLC, Naturals\nASSUME ${formula}\n`, '');
    model.run.outside = {
      environment: { HOME: '/here' },
      read: (path) => {
        const text = files[path];
        if (text === undefined) throw new TlaError('evaluation', `The file ${path} cannot be read`);
        return text;
      },
      exists: (path) => files[path] !== undefined,
    };
    return checkModel(model);
  };

  it.each([
    [
      'CSVRead(<<"n", "k">>, ";", "table.csv") = <<[n |-> "x", k |-> "a"], [n |-> "\\"y\\" ", k |-> "b"]>>',
      'ok',
    ],
    ['CSVRead(<<"n", "k">>, "|", "bars.csv") = <<[n |-> "x", k |-> "|"]>>', 'ok'],
    ['CSVRead(<<"n", "k">>, "\\\\|", "bars.csv") = <<[n |-> "x", k |-> "a"]>>', 'ok'],
    [
      'CSVRead(<<"n">>, ";", "none.csv") = <<>> /\\ CSVRecords("none.csv") = 0 /\\ CSVRecords("table.csv") = 2',
      'ok',
    ],
    [
      'CSVRead(<<"n", "k">>, ";", "short.csv") = <<>>',
      'Line 2 of the file short.csv has 1 of 2 columns',
    ],
    ['CSVRead(<<"n">>, "(", "bars.csv") = <<>>', 'no regular expression'],
    ['JsonDeserialize("one.json") = [a |-> <<1, 0 - 2, TRUE>>] @@ ("0" :> [b |-> "text"])', 'ok'],
    ['ndJsonDeserialize("lines.ndjson") = <<[n |-> 1], [n |-> 2]>>', 'ok'],
    ['IOEnv.HOME = "/here" /\\ "PATH" \\notin DOMAIN IOEnv', 'ok'],
    ['JsonDeserialize("bad.json") = 1', 'The JSON value null has no counterpart'],
    ['JsonDeserialize("fraction.json") = 1', 'The JSON number 1.9 is not a 32-bit integer'],
    ['ndJsonDeserialize("large.ndjson") = 1', 'The JSON number 2147483648 is not a 32-bit'],
    ['JsonDeserialize("broken.json") = 1', 'This is no JSON'],
    ['JsonDeserialize("none.json") = 1', 'none.json cannot be read'],
    ['JsonDeserialize(1) = 1', 'needs a string'],
  ])(
    'input operators such as CSVRead and JsonDeserialize return the parsed data, or an error for bad input: %s',
    (formula, expected) => {
      const { verdict, message = '' } = judge(formula);
      expect(verdict === 'ok' ? verdict : `${verdict}: ${message}`).toContain(expected);
    },
  );
});

describe('usesRegisters and usesChance', () => {
  const uses = (conjunct: string): readonly [boolean, boolean] => {
    const body = `EXTENDS TLC, Naturals\nVARIABLE x\nInit == x = 0\nDeep(n) == ${conjunct}\nNext == x' = 1 /\\ Deep(1)\n`;
    const model = load(body, 'INIT Init\nNEXT Next\n');
    return [usesRegisters(model), usesChance(model)];
  };

  it.each([
    ['TLCGet("level") < 3', false, false],
    ['TLCGet("distinct") < 3', true, false],
    ['TLCGet(n) < 3', true, false],
    ['TLCSet(1, x)', true, false],
    ['RandomElement({n}) = 1', false, true],
    ['n = 1', false, false],
  ])(
    'static analysis tells whether an expression has side effects or hidden inputs, like TLCSet or RandomElement: %s',
    (conjunct, registers, chance) => {
      expect(uses(conjunct)).toEqual([registers, chance]);
    },
  );
});
