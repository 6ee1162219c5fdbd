/**
 * `lockstep validate` checks the configuration's properties, and notices the fields that a line
 * leaves out.
 */
import { afterAll, describe, expect, it } from 'vitest';
import { Folder, type Ran } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

interface Case {
  /** Definitions, which must include `Init` and `TraceStep`. */
  readonly body: string;
  readonly config?: string;
  /** For each process, its lines. */
  readonly logs: Readonly<Record<string, readonly object[]>>;
}

function validate({ body, config = '', logs }: Case, ...options: readonly string[]): Promise<Ran> {
  const files = Object.entries(logs).map(([process, lines]) => {
    const header = { trace: 1, protocol: 'own', process, groups: [{}] };
    return [
      `${process}.ndjson`,
      [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join(''),
    ] as const;
  });
  const seen = body.includes('TraceSeen') ? '' : 'TraceSeen(i) == [x |-> x]';
  const text = `---- MODULE M ----\nEXTENDS Integers, Sequences, TLC\nCONSTANT Header\nVARIABLES x, y\n${body}\nNext == UNCHANGED <<x, y>>\n${seen}\n====\n`;
  folder.write({
    'M.tla': text,
    'M.cfg': `INIT Init NEXT Next ${config}`,
    ...Object.fromEntries(files),
  });
  return folder.run([
    'validate',
    ...files.map(([name]) => name),
    '--spec',
    'M.tla',
    '--workers',
    '1',
    ...options,
  ]);
}

describe('the properties of the configuration', () => {
  const COUNTER = "Init == x = 0 /\\ y = 0\nTraceStep(i, line) == x' = x + line.n /\\ y' = y + 1\n";
  const add = (...amounts: readonly number[]): readonly object[] =>
    amounts.map((n) => ({ action: 'Add', n }));
  const counter = (formula: string, config: string, ...options: readonly string[]): Promise<Ran> =>
    validate({ body: `${COUNTER}${formula}`, config, logs: { a: add(1, 1, -1) } }, ...options);

  it.each([
    ['P == x < 2', 'INVARIANT P', 12, 'a.ndjson:3, where invariant P'],
    ['P == y < 3', 'INVARIANT P', 12, 'a.ndjson:4, where invariant P'],
    ['P == x > 0', 'INVARIANT P', 12, 'a.ndjson:1, where invariant P'],
    [
      'P == x < 2\nSmall == x < 1',
      'INVARIANT P CONSTRAINT Small',
      12,
      'a.ndjson:3, where invariant P',
    ],
    ['P == [](x < 2)', 'PROPERTY P', 12, 'a.ndjson:3, where invariant P'],
    ["P == [][x' > x]_x", 'PROPERTY P', 12, 'a.ndjson:4, where property P'],
    ['P == x = 1 /\\ [][TRUE]_x', 'PROPERTY P', 12, 'a.ndjson:1, where property P'],
    ['ASSUME P == Header # <<>>', '', 10, 'The assumption P is false'],
    ['ASSUME P == (\\A n \\in Nat : n >= 0) /\\ FALSE', '', 10, 'The assumption P is false'],
    [
      'P == 1 \\div (2 - x) >= 0',
      'INVARIANT P',
      21,
      'at a.ndjson:3, invariant P could not be evaluated',
    ],
    ['P == x < 3', 'INVARIANT P', 0, 'invariant P in the states of the logs'],
    ['P == x >= 0 /\\ <>(x = 9)', 'PROPERTY P', 21, '--accept unchecked=P\n'],
    ['P == TLCGet("level") < 2', 'INVARIANT P', 21, '--accept unchecked=P\n'],
    ['ASSUME \\A n \\in Nat : n >= 0', '', 21, '--accept unchecked=assumption-1\n'],
    ['ASSUME P == \\A n \\in Nat : n >= 0', '\\* accept unchecked: Q', 21, 'unchecked=P\n'],
    ['ASSUME P == \\A n \\in Nat : n >= 0', '\\* accept unchecked: P', 0, 'Accepted'],
    ['ASSUME P == FALSE', '\\* accept unchecked: P', 10, 'The assumption P is false'],
  ])('%s with "%s" exits with %i', async (formula, config, code, claim) => {
    expect(await counter(formula, config)).toMatchObject({
      code,
      out: expect.stringContaining(claim),
    });
  });

  it('the JSON and the reporters name a violated invariant', async () => {
    const { out } = await counter(
      'P == x < 2',
      'INVARIANT P',
      '--json',
      '--reporter',
      'junit=out.xml',
    );
    expect(JSON.parse(out).at).toMatchObject({
      line: 3,
      violated: { kind: 'invariant', name: 'P' },
    });
    expect(folder.read('out.xml')).toContain('violates invariant P');
  });

  it.each([0, 1])(
    'a violation is found in each of the steps that match a line (y = %i)',
    async (bad) => {
      const body = `Init == x = 0 /\\ y = 2\nTraceStep(i, line) == x' = x /\\ y' \\in {0, 1}\nP == y # ${bad}\nQ == y < 3`;
      expect(await validate({ body, config: 'INVARIANT P', logs: { a: add(1) } })).toMatchObject({
        code: 12,
      });
      expect(await validate({ body, config: 'INVARIANT Q', logs: { a: add(1) } })).toMatchObject({
        code: 21,
        out: expect.stringContaining('--one-behaviour'),
      });
    },
  );

  it('a step that does not match the line is not checked', async () => {
    const body =
      "Init == x = 0 /\\ y = 0\nTraceStep(i, line) == x' \\in {1, 2} /\\ y' = y\nP == x < 2";
    const { out } = await validate({
      body,
      config: 'INVARIANT P',
      logs: { a: [{ action: 'Set', seen: { x: 1 } }] },
    });
    expect(out).toContain('invariant P in the states of the logs');
  });

  it('with several logs, an invariant is checked in one order of their lines, which the user must accept', async () => {
    const logs = { a: add(1), b: add(1) };
    expect(
      await validate({ body: `${COUNTER}P == x < 2`, config: 'INVARIANT P', logs }),
    ).toMatchObject({ code: 12 });
    const right = { body: `${COUNTER}P == x < 3`, config: 'INVARIANT P', logs };
    expect(await validate(right)).toMatchObject({ code: 21 });
    expect(await validate(right, '--one-behaviour')).toMatchObject({
      code: 0,
      out: expect.stringContaining('invariant P in one behaviour, but not in others that may'),
    });
  });

  it('an invariant is a gap if it reads a variable that TraceGiven overrides', async () => {
    const { code, out } = await counter(
      'TraceGiven(line) == [y |-> 0]\nP == y < 2\nQ == x < 3',
      'INVARIANTS P Q',
    );
    expect({ code, out }).toMatchObject({
      code: 21,
      out: expect.stringMatching(
        /invariant Q in the states of the logs\n.*--accept unchecked=P\n/s,
      ),
    });
  });
});

describe('the fields that a line leaves out', () => {
  /** Each wrapper puts a record into another value, in TLA+ and in JSON. */
  const WRAPPERS: readonly (readonly [(tla: string) => string, (json: unknown) => unknown])[] = [
    [(v) => v, (v) => v],
    [(v) => `[r |-> ${v}]`, (v) => ({ r: v })],
    [(v) => `("a" :> ${v}) @@ ("b" :> 7)`, (v) => ({ a: v, b: 7 })],
    [(v) => `<<7, ${v}>>`, (v) => [7, v]],
    [(v) => `{${v}}`, (v) => [v]],
  ];

  /**
   * The first line shows `first` for the value `from`, and the second shows `second` for the value
   * `to`.
   */
  function change(from: string, to: string, first: unknown, second: unknown): Promise<Ran> {
    const body = `Init == x = (${from}) /\\ y = 0\nTraceStep(i, line) == y' = y + 1 /\\ x' = IF y = 0 THEN x ELSE ${to}`;
    return validate({
      body,
      logs: { a: [first, second].map((x) => ({ action: 'Step', seen: { x } })) },
    });
  }

  it.each([
    ['both changed fields', { p: 0, q: 0 }, { p: 1, q: 1 }, 0],
    ['no field', { p: 0, q: 0 }, {}, 20],
    ['one of two changed fields', { p: 0, q: 0 }, { q: 1 }, 20],
    ['null for a field', { p: 0, q: 0 }, { p: null, q: 1 }, 20],
    ['null for the record', { p: 0, q: 0 }, null, 20],
    ['the only field that the log ever shows', { q: 0 }, { q: 1 }, 0],
  ])(
    'in every nesting, a line that shows %s of a record exits with the same code',
    async (_, first, second, code) => {
      for (const [outerTla, outerJson] of WRAPPERS)
        for (const [innerTla, innerJson] of WRAPPERS) {
          const tla = (n: number): string => outerTla(`(${innerTla(`[p |-> ${n}, q |-> ${n}]`)})`);
          const ran = await change(
            tla(0),
            tla(1),
            outerJson(innerJson(first)),
            outerJson(innerJson(second)),
          );
          expect([tla(0), ran.code]).toEqual([tla(0), code]);
        }
    },
  );

  it.each([
    ['an unchanged field', '[p |-> 0, q |-> 0]', '[p |-> 0, q |-> 1]', { p: 0, q: 0 }, { q: 1 }, 0],
    ['a removed key', '[p |-> 0, q |-> 0]', '[q |-> 0]', { p: 0, q: 0 }, { q: 0 }, 0],
    ['the first key of a function', '<<>>', '[p |-> 1]', {}, {}, 20],
    ['a further key', '[p |-> 1]', '[p |-> 1, q |-> 1]', { p: 1 }, { p: 1 }, 20],
    ['all fields of the first element', '<<>>', '<<[p |-> 1]>>', [], [{}], 20],
    [
      'a field of an appended element',
      '<<[p |-> 1, q |-> 1]>>',
      'x \\o x',
      [{ p: 1, q: 1 }],
      [{ p: 1, q: 1 }, { p: 1 }],
      20,
    ],
    [
      'what tells two elements of a set apart',
      '{}',
      '{[p |-> 1, q |-> 1], [p |-> 1, q |-> 2]}',
      [],
      [{ p: 1 }, { p: 1 }],
      20,
    ],
  ])('a line that leaves out %s', async (_, from, to, first, second, code) => {
    expect(await change(from, to, first, second)).toMatchObject({ code });
  });

  it.each([['{1}'], ['{1, 2}']])(
    'an array with a repeated element is not the set %s',
    async (set) => {
      expect(await change('{}', set, [], [1, 1])).toMatchObject({ code: 20 });
    },
  );

  it.each([
    [0, 0],
    [1, 20],
  ])('a declined action that shows x = %i exits with %i', async (x, code) => {
    const body = 'Init == x = 0 /\\ y = 0\nTraceStep(i, line) == line.n = 0 /\\ UNCHANGED <<x, y>>';
    const lines = [
      { action: 'Step', n: 0, seen: { x: 0 } },
      { action: 'Step', n: 1, taken: false, seen: { x } },
    ];
    expect(await validate({ body, logs: { a: lines } })).toMatchObject({ code });
  });

  it('the report names the path of the missing field', async () => {
    const { out } = await change(
      '[r |-> <<[p |-> 0]>>]',
      '[r |-> <<[p |-> 1]>>]',
      { r: [{ p: 0 }] },
      { r: [{}] },
    );
    expect(out).toMatch(/x\.r\[1\]\.p\n +log: +unchanged\n +specification: 1/);
  });
});
