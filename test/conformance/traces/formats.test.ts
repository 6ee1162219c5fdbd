/** Reads the trace formats of TLC and Apalache, and rejects damaged traces. */
import { describe, expect, test } from 'vitest';
import { Heap } from '../../../conformance/checker/published.ts';
import { whyNoTrace } from '../../../conformance/traces/open.ts';
import { only, read, recorded, shown, statesOf } from './support.ts';

function text(name: string): readonly string[] {
  return statesOf(recorded(name));
}

const LASSO = [
  'f = (a :> {} @@ b :> {}) r = [t |-> "on\\"e", e |-> {}] s = <<>> x = 0',
  'Up() f = (a :> {<<0, "s">>} @@ b :> {}) r = [t |-> "on\\"e", e |-> {}] s = <<{a, b}>> x = 1',
  'Up() f = (a :> {<<0, "s">>, <<1, "s">>} @@ b :> {}) r = [t |-> "on\\"e", e |-> {}] s = <<{a, b}, {a, b}>> x = 2',
  'Up() f = (a :> {<<0, "s">>, <<1, "s">>, <<2, "s">>} @@ b :> {}) r = [t |-> "on\\"e", e |-> {}] s = <<{a, b}, {a, b}, {a, b}>> x = 3',
  'Back(a) f = (a :> {<<0, "s">>} @@ b :> {}) r = [t |-> "on\\"e", e |-> {}] s = <<{a, b}>> x = 1',
];

describe('TLC, as TLA+ text', () => {
  test.each(['lasso.txt', 'lasso-tool.txt', 'lasso.tla'])(
    'parsing the liveness counterexample in %s includes the final step back to the start of its loop',
    (name) => {
      expect(text(name)).toEqual(LASSO);
    },
  );

  test('a trace that ends in stuttering is read without an extra loop-closing step', () => {
    expect(text('stuttering.txt')).toEqual(LASSO.slice(0, 3));
  });

  test("the same counterexample is read from TLC's console output, its machine-readable (-tool) output and its TLA+ trace dump", () => {
    const expected = text('output.txt');
    expect(expected).toHaveLength(10);
    expect(expected[9]).toMatch(
      /^Learn\(l1,1,v1\) bal = \(p1 :> 1 @@ p2 :> -1\) learned = \(l1 :> v1\)/,
    );
    expect(text('output-tool.txt')).toEqual(expected);
    expect(text('counterexample.tla')).toEqual(expected);
  });

  test('the trace parser reads several single-variable counterexamples from one output', () => {
    const heap = new Heap();
    const traces = read(recorded('several.txt'), heap);
    expect(traces.map((t) => t.states.length)).toEqual([3, 4, 4, 5, 5]);
    expect(traces[0] && shown(traces[0], heap)).toEqual([
      'x = (a :> 0 @@ b :> 0)',
      'Next() x = (a :> 1 @@ b :> 0)',
      'Next() x = (a :> 1 @@ b :> 1)',
    ]);
  });

  test("the trace parser reads a trace file written by TLC's simulation mode", () => {
    const found = text('simulation');
    expect(found.length).toBeGreaterThan(5);
    expect(found[1]).toMatch(/^Phase1a\(/);
  });

  const unnamed = LASSO.map((state) => state.replace(/^\w+\(\w*\) /, ''));

  test('the trace parser reads the states and the loop from a trace module (*_TTrace.tla) that TLC generated', () => {
    expect(text('lasso-ttrace.tla')).toEqual(unnamed);
  });

  test.each(['lasso-tlcplain.tla', 'lasso-tlcTESpec.tla'])(
    'the trace file %s, whose format has no action names or loop, is read as a plain list of states',
    (name) => {
      expect(text(name)).toEqual(unnamed.slice(0, 4));
    },
  );

  test("the trace parser reads a counterexample from TLC's depth-first search (-dfid), which prints no action names", () => {
    expect(text('dfid.txt')).toEqual(unnamed.slice(0, 3));
    expect(text('initial.txt')).toEqual(unnamed.slice(0, 1));
  });

  test("when reading TLC's -difftrace output, a variable that a state omits keeps its previous value", () => {
    expect(recorded('difftrace.txt').match(/ r = /g)).toHaveLength(1);
    expect(text('difftrace.txt')).toEqual(LASSO.slice(0, 3));
  });

  /** An output whose states set these variables. */
  const changes = (banner: string, ...states: readonly string[]): string => {
    const printed = states.map(
      (state, i) => `State ${i + 1}: <Step>\n${state.replace(/(\w)=(\d) ?/g, '/\\ $1 = $2\n')}\n`,
    );
    return `TLC2 Version ${banner}\n${printed.join('')}Finished in 1s\n`;
  };

  test("the trace parser reads TLC's -difftrace output correctly even if a state is printed as a diff from two states earlier", () => {
    const states = statesOf(changes('2026.04', 'x=0 y=0 z=0', 'x=1 z=1', 'x=1 y=1', 'x=2 y=1 z=0'));
    expect(states[2]).toBe('Step() x = 1 y = 1 z = 0');
  });

  test("-difftrace output of a newer TLC is rejected if it leaves a variable's value in some state ambiguous", () => {
    const states = ['x=0 y=0', 'x=1', 'y=1', 'x=2 y=1'];
    expect(statesOf(changes('2.19 of 08 August 2024', ...states))[2]).toBe('Step() x = 1 y = 1');
    expect(() => read(changes('2026.04', ...states))).toThrow(
      /^f:9:1: .* the value of x in state 3; run it without that option/,
    );
  });

  test('a state with a missing variable is an error, and is not mistaken for -difftrace output', () => {
    expect(() => read(recorded('lasso.txt').replace('/\\ x = 2\n', ''))).toThrow(/state 3 lacks x/);
  });

  test.each([
    'lasso.txt',
    'lasso-tool.txt',
    'lasso.tla',
    'lasso-ttrace.tla',
    'lasso-tlcplain.tla',
    'simulation',
  ])('a file that contains the trace %s twice is read as two traces', (name) => {
    const heap = new Heap();
    expect(
      read(`${recorded(name)}\n${recorded(name)}`, heap).map((trace) => shown(trace, heap)),
    ).toEqual([text(name), text(name)]);
  });

  test.each([
    ['lasso.txt', /^State \d|^Back to/],
    ['lasso-tool.txt', /^\d: /],
    ['simulation', /^STATE_/],
    ['lasso-ttrace.tla', /^ +\(\[r|^_TTraceLassoStart/],
  ])('reading the trace file %s records the line number of each state', (name, heading) => {
    const lines = recorded(name).split('\n');
    expect(only(recorded(name)).lines).toEqual(
      lines.flatMap((line, i) => (heading.test(line) ? [i + 1] : [])),
    );
  });

  test('the trace parser reads intervals, sets, tuples, escaped strings, functions and records in a state', () => {
    const values =
      '1..3, {TRUE, FALSE}, <<>>, <<"\\\\\\"\\n", -7>>, (<<1, a>> :> {} @@ <<2, b>> :> {{}}), [q |-> (1 :> "x" @@ 2 :> "y")]';
    const heap = new Heap();
    const { states } = only(`State 1: <Initial predicate>\nx = <<${values}>>\n`, heap);
    expect(heap.toText(states[0]?.values[0] ?? -1)).toBe(
      '<<{1, 2, 3}, {FALSE, TRUE}, <<>>, <<"\\\\\\"\\n", -7>>, (<<1, a>> :> {} @@ <<2, b>> :> {{}}), [q |-> <<"x", "y">>]>>',
    );
  });
});

describe('TLC, as JSON', () => {
  test.each(['counterexample', 'lasso'])(
    'TLC\'s JSON dump and TLA+ dump of the same trace ("%s") are read as matching values and actions',
    (name) => {
      const heap = new Heap();
      const exact = only(recorded(`${name}.tla`), heap);
      const lossy = only(recorded(`${name}.json.txt`), heap);
      expect(lossy.states).toHaveLength(exact.states.length);
      exact.vars.forEach((variable, v) => {
        const w = lossy.vars.indexOf(variable);
        const all = exact.states.map((s) => s.values[v] ?? -1);
        lossy.states.forEach((state, i) => {
          const told = state.values[w] ?? -1;
          expect(all.filter((x) => lossy.notation?.matches(told, x))).toEqual(
            all.filter((x) => x === all[i]),
          );
          expect(lossy.notation?.valueLike(told, all.at(-1) ?? -1)).toBe(all[i]);
        });
      });
      expect(lossy.states.map((s) => s.action?.name)).toEqual(
        exact.states.map((s) => s.action?.name),
      );
      expect(
        lossy.states.map((s) => s.action?.parameters.map((p) => lossy.notation?.toText(p))),
      ).toEqual(
        exact.states.map((s) =>
          s.action?.parameters.map((p) => heap.toText(p).replace(/^[a-z]\w*$/, '"$&"')),
        ),
      );
    },
  );

  test('a final self-loop in a JSON dump is read as stuttering, with no action', () => {
    const { states } = only(recorded('stuttering.json.txt'));
    expect(states.map((s) => s.action?.name)).toEqual([undefined, 'Up', 'Up', undefined]);
    expect(states[3]?.values).toEqual(states[2]?.values);
  });

  test.each([
    ['[]', ['{}', '<<>>'], ['{1}', '""', '{{}}']],
    [
      '[1,2]',
      ['{1, 2}', '<<1, 2>>', '(1 :> 1 @@ 2 :> 2)', '1..2'],
      ['<<2, 1>>', '{1, 2, 3}', '{1}'],
    ],
    ['[2,1]', ['{1, 2}', '<<2, 1>>'], ['<<1, 2>>', '{2}']],
    ['"a"', ['a', '"a"'], ['b', '"b"', '{a}']],
    [
      '{"a":[[1],[2]]}',
      ['[a |-> {{1}, {2}}]', '(a :> <<{1}, <<2>>>>)'],
      ['[a |-> {{1}}]', '[b |-> {{1}, {2}}]'],
    ],
    [
      '{"<<1, {b, a}>>":3}',
      ['(<<1, {a, b}>> :> 3)'],
      ['(<<1, {a}>> :> 3)', '(<<1, {a, b}>> :> 4)'],
    ],
    ['[[1],[2],[2]]', ['<<{1}, {2}, {2}>>'], ['{{1}, {2}}']],
    ['["a","b"]', ['{a, b}', '{a, "b"}', '<<"a", b>>'], ['{a, "a"}', '<<b, a>>']],
    ['true', ['TRUE'], ['FALSE', '"true"']],
  ])(
    'a JSON value in a trace matches only the TLA+ values that it could encode (%s matches %j, but not %j)',
    (json, could, couldNot) => {
      const heap = new Heap();
      const { states, notation } = only(`{"x":${json}}\n{"x":0}\n`, heap);
      const fits = (x: string): boolean => {
        const value =
          only(`State 1: <Initial predicate>\nx = ${x}\n`, heap).states[0]?.values[0] ?? -1;
        return notation?.matches(states[0]?.values[0] ?? -1, value) ?? false;
      };
      expect(could.filter((x) => !fits(x))).toEqual([]);
      expect(couldNot.filter(fits)).toEqual([]);
    },
  );

  test('the trace parser reads JSON lines with the action name in `_action`', () => {
    const { states, vars } = only(
      '{"x":0,"_action":"Init"}\n{"_action":"Up","x":1}\n{"x":2,"_action":{"name":"Up"}}\n',
    );
    expect(vars).toEqual(['x']);
    expect(states.map((s) => s.action?.name)).toEqual([undefined, 'Up', 'Up']);
  });
});

describe('other JSON', () => {
  const values = (json: string): readonly string[] => {
    const { states, notation } = only(json);
    return states.map((state) => state.values.map((told) => notation?.toText(told)).join());
  };

  test('the states of a JSON trace may list their variables in any order', () => {
    expect(values('{"x":1,"y":2}\n{"y":3,"x":4}\n')).toEqual(['1,2', '4,3']);
  });

  test('the trace parser reads a trace from a JSON array of states', () => {
    expect(values('[{"x":1,"y":2},\n{"x":4,"y":3}]')).toEqual(['1,2', '4,3']);
  });

  test('TLC\'s JSON trace is read the same with or without its outer {"counterexample": ...} object', () => {
    const whole = recorded('lasso.json.txt');
    expect(values(JSON.stringify(JSON.parse(whole).counterexample))).toEqual(values(whole));
  });
});

describe('Apalache', () => {
  const variables = ['f', 'r', 's', 'v', 'x'];

  test.each(['kinds.tla', 'kinds.out', 'kinds.json.txt'])(
    "Apalache's trace file %s is read as the same states as its ITF (JSON) version",
    (name) => {
      const expected = statesOf(recorded('kinds.itf.json.txt', 'apalache'), variables);
      expect(expected[1]).toBe(
        'f = (a :> {<<-1, "s">>} @@ b :> {}) r = [e |-> <<FALSE, FALSE>>, t |-> "one"] s = <<{a, b}>> v = [Some |-> -1] x = 0',
      );
      expect(statesOf(recorded(name, 'apalache'), variables)).toEqual(expected);
    },
  );

  test('the trace parser drops the constants that Apalache lists in each state, but keeps all variables', () => {
    const output = recorded('constants.out', 'apalache');
    expect(statesOf(output, ['x'])).toEqual(['x = 0', 'x = 1', 'x = 2']);
    expect(statesOf(output, ['N'])).toEqual(['N = 2 x = 0', 'N = 2 x = 1', 'N = 2 x = 2']);
  });

  test('the trace parser rejects an Apalache module that is truncated between two states', () => {
    const module = recorded('kinds.tla', 'apalache');
    expect(() => read(module.slice(0, module.indexOf('(* State2')))).toThrow(
      /^f:\d+:1: the module has no end/,
    );
  });
});

describe('unsupported formats', () => {
  test.each([
    ['lasso.bin', '-dumpTrace tlc ', true],
    ['lasso-tlcaction.tla', '-dumpTrace tlcaction', true],
    ['lasso.dot', '-dumpTrace dot', true],
    ['graph.dot', 'state graph of -dump dot', false],
    ['states.dump', 'all states of -dump,', false],
  ])(
    'a trace file in an unsupported format (%s) is rejected with the advice to use -dumpTrace json',
    (name, format, holdsTrace) => {
      expect(() => read(recorded(name))).toThrow(
        new RegExp(`${format}.*; use -dumpTrace json or tla`),
      );
      expect(whyNoTrace(recorded(name))?.holdsTrace).toBe(holdsTrace);
    },
  );

  test.each([
    '{"name":"ApalacheIR"}',
    '---- MODULE M ----\nTrace == <<[x |-> 1]>>\n====\n',
    'SPECIFICATION Spec\n',
    '# Title\n',
  ])(
    'text that is not a trace, such as a .cfg file or Markdown, is reported as "not a trace" (%j)',
    (other) => {
      expect(whyNoTrace(other)).toEqual({
        reason: expect.stringMatching(/^this is not a trace/),
        holdsTrace: false,
      });
    },
  );
});

describe('ITF of other tools', () => {
  const itf = (vars: readonly string[], ...states: readonly object[]): string =>
    JSON.stringify({
      vars,
      params: ['N'],
      states: states.map((s) => ({ ...s, N: { '#bigint': '3' } })),
    });

  test("the trace parser drops Apalache's internal variables, such as __InLoop, from a JSON (ITF) trace", () => {
    const heap = new Heap();
    const state = {
      __InLoop: false,
      __saved_x: 'p1_OF_P',
      x: { '#set': ['p1_OF_P', 'q_OF_P', 'v1'] },
    };
    const trace = only(itf(['__InLoop', '__saved_x', 'x'], state), heap);
    expect(shown(trace, heap)).toEqual(['x = {p1, v1, "q_OF_P"}']);
    expect(only(itf(['__InLoop', '__saved_x', 'x'], state), heap, ['x', '__saved_x']).vars).toEqual(
      ['__saved_x', 'x'],
    );
  });

  test("the trace parser reads Quint's ITF, with plain numbers and the action in mbt::actionTaken", () => {
    const heap = new Heap();
    const state = (taken: string, x: number): object => ({
      x,
      'mbt::actionTaken': taken,
      'mbt::nondetPicks': { n: { tag: 'None', value: {} } },
    });
    const trace = only(
      itf(['x', 'mbt::actionTaken', 'mbt::nondetPicks'], state('init', 0), state('Up', 1)),
      heap,
    );
    expect(shown(trace, heap)).toEqual(['x = 0', 'Up() x = 1']);
  });
});

describe('malformed traces', () => {
  const header = 'State 1: <Initial predicate>\n/\\ x = 0\n/\\ y = 1\n\n';
  test.each<[string, string | RegExp]>([
    ['', 'f:1:1: the file is empty'],
    ['```json\n{"vars":[]}', /^f:1:1: this JSON trace has other text before it/],
    ['hello', /^f:1:1: this is not a trace/],
    ['{"counterexample":{"state":[]', /^f:1:30: the file ends where/],
    [
      '{"counterexample":{"state":[]}}',
      'f:1:19: a counterexample of TLC is a record with the field action',
    ],
    ['{"counterexample":{"state":[],"action":[]}}', 'f:1:1: the trace has no state'],
    [
      `${header}State 2: <Up line 1>\n/\\ x = 1\n`,
      /^f:5:1: state 2 lacks y; the file may be truncated/,
    ],
    [
      `${header}State 3: <Up line 1>\n/\\ x = 1\n/\\ y = 1\n`,
      'f:5:1: this is state 3, where state 2 is expected',
    ],
    [
      `${header}State 2: <Up line 1>\n/\\ x = {1,\n`,
      'f:7:1: the text ends where a value is expected; it may be truncated',
    ],
    [
      `${header}State 2: <Up line 1>\n/\\ x = c\n/\\ y = 1\n`,
      'f:6:8: c is not a model value of this model',
    ],
    [`${header}State 2: <Up line 1>\n/\\ x = {1, "a"}\n/\\ y = 1\n`, /^f:6:8: Cannot compare/],
    [
      `${header}State 2: <Up line 1>\n/\\ x = 99999999999\n/\\ y = 1\n`,
      /^f:6:8: the integer 99999999999 does not fit/,
    ],
    [
      `${header}Back to state 3: <Up>\n`,
      'f:5:1: the trace goes back to state 3, which it does not have',
    ],
    [
      '@!@!@STARTMSG 2217:4 @!@!@\n1: <Initial predicate>\nx = 1\n',
      /^f:4:1: the text ends where "@!@!@ENDMSG" is expected/,
    ],
    [`TLC2 Version 2\n${header}`, /^f:6:1: TLC's output ends before TLC did/],
    ['TLC2 Version 2\nFinished in 1s\n', /^f:1:1: TLC's output shows no behaviour; use/],
    [
      `TLC2 Version 2\n${header}TLC2 Version 2\nFinished in 1s\n`,
      /^f:6:1: TLC's output ends before TLC did/,
    ],
    [
      'TLC2 Version 2\nThe behavior up to this point is:\nFinished in 1s\n',
      /^f:1:1: the output lacks the states/,
    ],
    [
      'State 1: <Initial predicate>\nx = 1 + 1\n',
      'f:2:7: unexpected "+" where the end of the line is expected',
    ],
    [
      'State 1: <Initial predicate>\nx = SUBSET (1..9)\n',
      /^f:2:5: this large set is printed as a formula; use -dumpTrace json/,
    ],
    ['{"x":1}\n{"x":1.5}\n', 'f:2:6: 1.5 is not an integer'],
    ['{"x":1}\n{"y":1}\n', /^f:2:1: state 2 lacks x/],
    ['{"x":1}\n{"x":', /^f:2:6: the file ends where a value is expected/],
  ])(
    'the trace parser rejects the malformed trace %j with its line and column',
    (input, message) => {
      const failed = (): unknown => read(input);
      expect(failed).toThrow(expect.objectContaining({ errorClass: 'usage' }));
      expect(failed).toThrow(
        message instanceof RegExp
          ? message
          : new RegExp(`^${message.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}$`),
      );
    },
  );

  test.each([
    'counterexample.json.txt',
    'counterexample.tla',
    'output.txt',
    'output-tool.txt',
    'simulation',
    'lasso-tlcplain.tla',
  ])(
    'the trace file %s is rejected with a line and column if it is truncated (59 different lengths are tried)',
    (name) => {
      const whole = recorded(name).trimEnd();
      for (let i = 1; i < 60; i++)
        expect(() => read(whole.slice(0, Math.floor((whole.length * i) / 60)))).toThrow(
          /^f:\d+:\d+: /,
        );
    },
  );

  test('the trace parser rejects a JSON counterexample whose actions disagree with its list of states', () => {
    const json = recorded('lasso.json.txt');
    const at = json.indexOf('"x":2');
    expect(() => read(`${json.slice(0, at)}"x":9${json.slice(at + 5)}`)).toThrow(
      /this state 3 is not the one in the list of states/,
    );
  });
});
