import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Heap, TlaError } from '../../../../conformance/checker/published.ts';
import { readItfTrace, writeItfTrace } from '../../../../conformance/traces/itf/index.ts';
import { parseJson } from '../../../../conformance/traces/itf/json.ts';
import { KnownTexts } from '../../../../conformance/traces/itf/trace.ts';
import { decodeValue, encodeValue } from '../../../../conformance/traces/itf/values.ts';
import {
  anyTree,
  build,
  fnOf,
  messageOf,
  recOf,
  seqOf,
  setOf,
} from '../../checker/values/support.ts';

const MODEL_VALUES = new Set(['n1', 'n2', 'n3', 'v_1', 'v_2']);

function decode(h: Heap, text: string): number {
  return decodeValue({ heap: h, path: 't', text, modelValues: MODEL_VALUES }, parseJson(text, 't'));
}

describe('values', () => {
  test("a random TLA+ value is unchanged after it is encoded as ITF (Apalache's JSON trace format) and decoded again", () => {
    fc.assert(
      fc.property(anyTree, (tree) => {
        const h = new Heap();
        const other = new Heap();
        const id = build(h, tree);
        const text = JSON.stringify(encodeValue(h, id));
        expect(decode(h, text)).toBe(id);
        expect(decode(other, text)).toBe(build(other, tree));
      }),
      { numRuns: 300 },
    );
  });

  const forms: readonly [string, (h: Heap) => number][] = [
    ['true', () => 2],
    ['{"#bigint":"-12"}', (h) => h.int(-12)],
    ['"x"', (h) => h.str('x')],
    ['"n1"', (h) => h.model('n1')],
    ['[{"#bigint":"1"},"x"]', (h) => seqOf(h, h.int(1), h.str('x'))],
    ['[]', (h) => h.emptySeq],
    ['{"#set":[{"#bigint":"1"},{"#bigint":"2"}]}', (h) => setOf(h, h.int(2), h.int(1))],
    [
      '{"#map":[["n1",true],["n2",false]]}',
      (h) =>
        fnOf(h, [
          [h.model('n2'), 0],
          [h.model('n1'), 2],
        ]),
    ],
    ['{"a":true,"b":{"#set":[]}}', (h) => recOf(h, { a: 2, b: h.emptySet })],
    ['{"#map":[["#a",true]]}', (h) => recOf(h, { '#a': 2 })],
    ['{"__proto__":true}', (h) => fnOf(h, [[h.str('__proto__'), 2]])],
    [
      '{"tag":"Some","value":{"#bigint":"1"}}',
      (h) => recOf(h, { tag: h.str('Some'), value: h.int(1) }),
    ],
  ];
  test.each(forms)(
    "a TLA+ value is encoded as the JSON that Apalache's trace format prescribes, and decodes to the same value (%s)",
    (text, make) => {
      const h = new Heap();
      const mark = h.begin();
      h.model('n1');
      h.model('n2');
      h.str('a');
      expect(JSON.stringify(encodeValue(h, make(h)))).toBe(text);
      expect(decode(h, text)).toBe(make(h));
      expect(h.sp).toBe(mark);
    },
  );

  const alternatives: readonly [string, (h: Heap) => number][] = [
    ['5', (h) => h.int(5)],
    ['{"#bigint":5}', (h) => h.int(5)],
    ['{"#tup":[1,2]}', (h) => seqOf(h, h.int(1), h.int(2))],
    ['{"#map":[[2,"b"],[1,"a"]]}', (h) => seqOf(h, h.str('a'), h.str('b'))],
    ['{"#map":[]}', (h) => h.emptySeq],
    ['{}', (h) => h.emptySeq],
    ['{"#set":[1,1,0]}', (h) => setOf(h, h.int(0), h.int(1))],
    [' { "#map" : [ [ "k" , -2147483648 ] ] } ', (h) => recOf(h, { k: h.int(-(2 ** 31)) })],
    ['"\\u0041\\n\\/"', (h) => h.str('A\n/')],
  ];
  test.each(alternatives)(
    "the reader of Apalache's JSON traces also accepts value notations that Lockstep itself does not write (such as %s)",
    (text, make) => {
      const h = new Heap();
      expect(decode(h, text)).toBe(make(h));
    },
  );

  test('the infinite set Nat is written to an ITF trace as {"#unserializable": "Nat"}', () => {
    const h = new Heap();
    expect(encodeValue(h, h.subsetOf(h.interval(1, 1)))).toEqual({
      '#set': [{ '#set': [] }, { '#set': [{ '#bigint': '1' }] }],
    });
    expect(encodeValue(h, h.nat)).toEqual({ '#unserializable': 'Nat' });
  });
});

const APALACHE = `{
  "#meta": { "format": "ITF", "varTypes": { "x": "Int" }, "description": "Created by Apalache" },
  "params": ["N"],
  "vars": ["msgs", "x"],
  "states": [
    { "#meta": { "index": 0 }, "N": { "#bigint": "3" }, "x": 0, "msgs": { "#set": [] } },
    { "#meta": { "index": 1 }, "x": { "#bigint": "1" }, "msgs": { "#set": [{ "type": "1a", "bal": 0 }] } }
  ]
}`;

describe('traces', () => {
  test('the ITF codec reads an ITF trace written by Apalache', () => {
    const h = new Heap();
    const trace = readItfTrace(APALACHE, h);
    expect(trace.vars).toEqual(['msgs', 'x']);
    expect(trace.description).toBe('Created by Apalache');
    expect(trace.loop).toBeUndefined();
    expect(trace.states.map((state) => state.values.map((id) => h.toText(id)))).toEqual([
      ['{}', '0'],
      ['{[type |-> "1a", bal |-> 0]}', '1'],
    ]);
  });

  test('a random trace keeps its states, actions and loop when it is written as ITF and read back', () => {
    fc.assert(
      fc.property(
        fc.array(fc.tuple(anyTree, anyTree, fc.array(anyTree, { maxLength: 2 })), {
          minLength: 1,
          maxLength: 4,
        }),
        fc.nat(),
        (rows, n) => {
          const h = new Heap();
          const states = rows.map(([x, y, parameters], index) => ({
            index,
            action:
              index === 0
                ? undefined
                : { name: 'Next', parameters: parameters.map((p) => build(h, p)) },
            values: [build(h, x), build(h, y)],
          }));
          const trace = {
            vars: ['x', 'y'],
            states,
            loop: n % 2 === 0 ? undefined : n % rows.length,
            description: 'a test',
          };
          const text = writeItfTrace(trace, h);
          expect(readItfTrace(text, h, { modelValues: MODEL_VALUES })).toEqual(trace);
          expect(text.endsWith('}\n')).toBe(true);
        },
      ),
    );
  });

  test('the ITF codec writes one line per state, with the action in #meta', () => {
    const h = new Heap();
    const states = [
      { index: 0, action: undefined, values: [h.int(0)] },
      { index: 1, action: { name: 'Timeout', parameters: [h.model('n1')] }, values: [h.int(1)] },
    ];
    expect(writeItfTrace({ vars: ['x'], states, loop: 0, description: undefined }, h)).toBe(
      `{
  "#meta": {"format":"ITF","format-description":"https://apalache-mc.org/docs/adr/015adr-trace.html"},
  "vars": ["x"],
  "states": [
    {"#meta":{"index":0},"x":{"#bigint":"0"}},
    {"#meta":{"index":1,"action":{"name":"Timeout","parameters":["n1"]}},"x":{"#bigint":"1"}}
  ],
  "loop": 0
}
`,
    );
  });

  const states = (text: string): string => `{"vars":["x"],\n "states":[${text}]}`;
  const wrong: readonly [string, string][] = [
    ['', 'f:1:1: the file is empty'],
    [
      '{"vars":["x"],\n "states":[{"x":',
      'f:2:17: the file ends where a value is expected; it may be truncated',
    ],
    [
      '{"vars":["x"],\n "states":[{"x":"a',
      'f:2:17: this string is not closed; the file may be truncated',
    ],
    ['{"vars":["x"]', 'f:1:14: the file ends where "," or "}" is expected; it may be truncated'],
    ['{"vars":["x"] "states"}', 'f:1:15: unexpected "\\"" where "," is expected'],
    ['{vars}', 'f:1:2: "vars" is not valid JSON'],
    ['{1:2}', 'f:1:2: unexpected "1" where a quoted key is expected'],
    ['{"vars":["x",]}', 'f:1:14: unexpected "]" where a value is expected'],
    ['{"vars":["x"],}', 'f:1:15: unexpected "}" where a quoted key is expected'],
    ['{"vars": // names\n["x"]}', 'f:1:10: JSON does not allow comments'],
    [states('{"x":{"a":1,"a":2}}'), 'f:2:24: the key "a" occurs twice in this object'],
    ['{} 1', 'f:1:4: unexpected "1" after the end of the JSON document'],
    ['{"a":1,"a":2}', 'f:1:8: the key "a" occurs twice in this object'],
    ['[1]', 'f:1:1: a trace is a JSON object with "vars" and "states"'],
    ['{"states":[]}', 'f:1:1: "vars" is missing'],
    ['{"vars":["x"]}', 'f:1:1: "states" is missing'],
    ['{"vars":["x","x"],"states":[]}', 'f:1:14: "vars" names x twice'],
    [states(''), 'f:2:11: the trace has no state'],
    [states('5'), 'f:2:12: state 1 must be an object'],
    [states('{}'), 'f:2:12: state 1 lacks the variable x'],
    [states('{"x":1,"y":2}'), 'f:2:23: state 1 has the variable y, which "vars" does not name'],
    [states('{"x":null}'), 'f:2:17: null is not a TLA+ value'],
    [states('{"x":1.5}'), 'f:2:17: 1.5 is not an integer'],
    [states('{"x":{"#bigint":"12a"}}'), 'f:2:28: 12a is not an integer'],
    [
      states('{"x":4294967296}'),
      "f:2:17: the integer 4294967296 does not fit into 32 bits, TLC's range",
    ],
    [
      states('{"x":{"#unserializable":"Nat"}}'),
      'f:2:36: a value that the writer of the trace could not serialize ("#unserializable")',
    ],
    [states('{"x":{"#foo":1}}'), 'f:2:25: "#foo" is not a form of the Informal Trace Format'],
    [states('{"x":{"#set":[],"a":1}}'), 'f:2:17: "#set" must be the only key of its object'],
    [states('{"x":{"#set":1}}'), 'f:2:25: "#set" needs an array'],
    [states('{"x":{"#map":[[1]]}}'), 'f:2:26: "#map" needs an array of pairs [key, value]'],
    [states('{"x":{"#map":[[1,2],[1,3]]}}'), 'f:2:33: the key 1 occurs twice in this "#map"'],
    [states('{"x":{"#set":[1,"a"]}}'), 'f:2:17: state 1, variable x: Cannot compare "a" with 1'],
    [states('{"#meta":1,"x":1}'), 'f:2:21: "#meta" of state 1 must be an object'],
    [states('{"#meta":{"action":{}},"x":1}'), 'f:2:31: "name" is missing'],
    [
      '{"vars":["x"],"states":[{"x":1}],"loop":1}',
      'f:1:41: "loop" must be the index of a state, 0 to 0',
    ],
    [`{"vars":["x"],"states":[{"x":${'['.repeat(600)}`, 'f:1:530: nested deeper than 500 levels'],
    ['{"vars":["\\q"]}', 'f:1:10: invalid escape in a string'],
  ];
  test.each(wrong)(
    'the ITF codec rejects invalid ITF with its line and column: %s',
    (text, message) => {
      const h = new Heap();
      expect(messageOf(() => readItfTrace(text, h, { path: 'f' }))).toBe(message);
      try {
        readItfTrace(text, h);
      } catch (error) {
        expect(error).toBeInstanceOf(TlaError);
        expect(error).toMatchObject({ errorClass: 'usage' });
      }
      expect(h.sp).toBe(0);
    },
  );

  test('an ITF trace that is cut off at any position is rejected', () => {
    for (let end = 0; end < APALACHE.length; end++) {
      expect(() => readItfTrace(APALACHE.slice(0, end), new Heap(), { path: 'f' })).toThrow(
        /^f:\d+:\d+: /,
      );
    }
  });

  test('writing an ITF trace throws an error if a state has no value for one of the variables', () => {
    const trace = {
      vars: ['x'],
      states: [{ index: 0, action: undefined, values: [] }],
      loop: undefined,
      description: undefined,
    };
    expect(() => writeItfTrace(trace, new Heap())).toThrow(
      'State 0 of the trace has no value for x.',
    );
  });

  test('parseJson keeps every digit of a number', () => {
    expect(parseJson(' 9007199254740993', 'f')).toMatchObject({ at: 1, text: '9007199254740993' });
  });

  test('parseJson rejects nesting that would overflow the stack', () => {
    expect(() => parseJson('['.repeat(1e6), 'f')).toThrow('f:1:501: nested deeper than 500 levels');
  });

  test('parseJson accepts the same inputs as JSON.parse', () => {
    fc.assert(
      fc.property(fc.json(), (text) => {
        expect(() => parseJson(text, 'f')).not.toThrow();
      }),
    );
    fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom(...'{}[]",:1-.e0 \\utrue') }), (text) => {
        expect(messageOf(() => parseJson(text, 'f')) === undefined).toBe(
          messageOf(() => JSON.parse(text)) === undefined,
        );
      }),
      { numRuns: 1000 },
    );
  });

  test.each<readonly [type: string, written: string, value: string]>([
    ['Some(Int) | None(Str)', '{"tag":"Some","value":{"#bigint":"1"}}', '[Some |-> 1]'],
    [
      'Set(Some(Int) | rest)',
      '{"#set":[{"tag":"Other","value":{"tag":"a","value":1}}]}',
      '{[Other |-> [tag |-> "a", value |-> 1]]}',
    ],
    [
      'Seq(A(<<Int, B(Bool)>>))',
      '[{"tag":"A","value":{"#tup":[1,{"tag":"B","value":true}]}}]',
      '<<[A |-> <<1, [B |-> TRUE]>>]>>',
    ],
    [
      'A(Int) -> A(Int)',
      '{"#map":[[{"tag":"A","value":0},{"tag":"A","value":1}]]}',
      '([A |-> 0] :> [A |-> 1])',
    ],
    ['Str -> { x: A(Int) }', '{"k":{"x":{"tag":"A","value":0}}}', '[k |-> [x |-> [A |-> 0]]]'],
    // A record that only looks like a variant.
    ['{ tag: Str, value: Int }', '{"tag":"Some","value":1}', '[tag |-> "Some", value |-> 1]'],
    ['what is this?', '{"tag":"Some","value":1}', '[tag |-> "Some", value |-> 1]'],
  ])(
    'a {"tag", "value"} object in an Apalache trace is read as a plain record unless the trace declares a variant type for it (%s)',
    (type, written, value) => {
      const h = new Heap();
      const meta = JSON.stringify({ varTypes: { x: type } });
      const texts = new KnownTexts();
      const plain = readItfTrace(`{"vars":["x"],"states":[{"x":${written}}]}`, h, { texts });
      const typed = readItfTrace(`{"#meta":${meta},"vars":["x"],"states":[{"x":${written}}]}`, h, {
        texts,
      });
      expect(h.toText(typed.states[0]?.values[0] ?? 0)).toBe(value);
      expect(typed.states[0]?.values[0] === plain.states[0]?.values[0]).toBe(
        value.includes('tag |-> "Some"'),
      );
    },
  );
});
