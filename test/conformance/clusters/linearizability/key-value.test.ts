import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  judgeHistory,
  type Operation,
  violationText,
} from '../../../../conformance/clusters/linearizability/index.ts';
import {
  type KeyValueState,
  keyValueModel,
} from '../../../../conformance/clusters/linearizability/key-value.ts';
import { keyStore } from '../../../../src/node/store/kv/key-store.ts';
import type { KeyOp, KeyResponse } from '../../../../src/node/store/kv/operations.ts';

type Kv = Operation<KeyOp, KeyResponse>;

const value = (v: string | null): KeyResponse => ({ type: 'value', value: v });
const done = (changed = true): KeyResponse => ({ type: 'done', changed });
const integer = (n: number): KeyResponse => ({ type: 'integer', value: n });
const get: KeyOp = { type: 'get', key: 'x' };
const set = (v: string): KeyOp => ({ type: 'set', key: 'x', value: v });
const add: KeyOp = { type: 'increment', key: 'x', by: 1 };

/** An operation that starts at `asked` and is answered at `at`. */
const from = (asked: number, at: number, op: KeyOp, response: KeyResponse, client = 'c'): Kv => ({
  client,
  op,
  asked,
  answer: { at, response },
});
/** An operation with an unknown outcome. */
const lost = (asked: number, op: KeyOp): Kv => ({ client: 'lost', op, asked });

const verdict = (...h: readonly Kv[]): string => judgeHistory(keyValueModel, h).verdict;

describe('histories that are not linearizable', () => {
  it.each<readonly [name: string, history: readonly Kv[]]>([
    [
      'a stale read',
      [from(1, 2, set('a'), done()), from(3, 4, set('b'), done()), from(5, 6, get, value('a'))],
    ],
    [
      'a read that is older than an earlier read',
      [from(1, 9, set('a'), done()), from(2, 3, get, value('a')), from(4, 5, get, value(null))],
    ],
    [
      'a lost update',
      [from(1, 4, add, integer(1)), from(2, 5, add, integer(1)), from(6, 7, get, value('1'))],
    ],
    ['an increment applied twice', [from(1, 2, add, integer(1)), from(3, 4, get, value('2'))]],
    ['an unanswered increment applied twice', [lost(1, add), from(3, 4, get, value('2'))]],
    ['a read of a value that was never written', [from(1, 2, get, value('a'))]],
    ['a read of a value before its write began', [from(1, 2, get, value('a')), lost(3, set('a'))]],
    ['a lost acknowledged write', [from(1, 2, set('a'), done()), from(3, 4, get, value(null))]],
    [
      'two successful set-if-absent operations',
      [
        from(1, 4, { type: 'set', key: 'x', value: 'a', when: 'absent' }, done()),
        from(2, 3, { type: 'set', key: 'x', value: 'b', when: 'absent' }, done()),
      ],
    ],
    [
      'two successful compare-and-sets of the same old value',
      [
        from(1, 2, set('a'), done()),
        from(3, 6, { type: 'compareAndSet', key: 'x', expected: 'a', value: 'b' }, done()),
        from(4, 5, { type: 'compareAndSet', key: 'x', expected: 'a', value: 'c' }, done()),
      ],
    ],
  ])(
    'the checker reports a key-value history with a consistency anomaly as not linearizable (anomaly: %s)',
    (_, h) => {
      expect(verdict(...h)).toBe('violation');
    },
  );
});

describe('surprising histories that are linearizable', () => {
  it.each<readonly [name: string, history: readonly Kv[]]>([
    [
      'reads during a write see the old value and then the new value',
      [from(1, 9, set('a'), done()), from(2, 3, get, value(null)), from(4, 5, get, value('a'))],
    ],
    [
      'an unanswered write takes effect late',
      [lost(1, set('a')), from(2, 3, get, value(null)), from(9, 10, get, value('a'))],
    ],
    [
      'an unanswered write never takes effect',
      [lost(1, set('a')), from(2, 3, get, value(null)), from(9, 10, get, value(null))],
    ],
    [
      'a read sees a write that begins at the instant the read ends',
      [from(2, 3, get, value('a')), from(3, 4, set('a'), done())],
    ],
    [
      'a slow write brings back an earlier value',
      [
        from(1, 9, set('a'), done()),
        from(2, 3, set('a'), done()),
        from(4, 5, set('b'), done()),
        from(9, 10, get, value('a')),
      ],
    ],
    [
      'an increment of a non-numeric value fails',
      [from(1, 2, set('a'), done()), from(3, 4, add, { type: 'error', message: 'no number' })],
    ],
    [
      'a deleted key is reported as missing',
      [
        from(1, 2, set('a'), done()),
        from(3, 4, { type: 'delete', key: 'x' }, done()),
        from(5, 6, { type: 'exists', key: 'x' }, done(false)),
      ],
    ],
  ])('the checker accepts a valid history as linearizable (case: %s)', (_, h) => {
    expect(verdict(...h)).toBe('linearizable');
  });
});

describe('the model of a key', () => {
  const text = fc.constantFrom(
    'a',
    '0',
    '-0',
    '07',
    '-7',
    '1e3',
    '',
    String(Number.MAX_SAFE_INTEGER),
  );
  const any = fc.oneof(
    fc.record({ type: fc.constantFrom('get' as const, 'exists' as const, 'delete' as const) }),
    fc.record({ type: fc.constant('delete' as const), old: fc.constant(true as const) }),
    fc.record({ type: fc.constant('set' as const), value: text, old: fc.constant(true as const) }),
    fc.record({ type: fc.constant('set' as const), value: text }),
    fc.record({
      type: fc.constant('set' as const),
      value: text,
      when: fc.constantFrom('absent' as const, 'present' as const),
    }),
    fc.record({
      type: fc.constant('increment' as const),
      by: fc.constantFrom(1, -1, 0, -0, 7, Number.MAX_SAFE_INTEGER),
    }),
    fc.record({
      type: fc.constant('compareAndSet' as const),
      expected: fc.option(text),
      value: text,
    }),
  );
  const said: fc.Arbitrary<KeyResponse> = fc.oneof(
    fc.option(text).map(value),
    fc.boolean().map(done),
    fc.integer({ min: -8, max: 8 }).map(integer),
    fc.constant<KeyResponse>({ type: 'error', message: 'no' }),
  );

  it("the linearizability checker's model of a key accepts exactly the responses that the real key-value store gives", () => {
    fc.assert(
      fc.property(fc.array(any, { maxLength: 12 }), said, (ops, other) => {
        let store = keyStore.machine.init;
        let state: KeyValueState = null;
        for (const o of ops) {
          const op: KeyOp = { ...o, key: 'x' };
          const { value: after, response } = keyStore.machine.execute(store, op);
          if ('responses' in response) throw new Error('an operation on one key has one response');
          const expected = after.get('x') ?? null;
          expect(keyValueModel.step(state, op, response)).toBe(expected);
          expect(keyValueModel.step(state, op, undefined)).toBe(expected);
          if (keyValueModel.isRead?.(op, response)) expect(expected).toBe(state);
          const isSaid =
            JSON.stringify({ ...other, message: '' }) ===
            JSON.stringify({ ...response, message: '' });
          expect(keyValueModel.step(state, op, other) !== undefined).toBe(isSaid);
          [store, state] = [after, expected];
        }
      }),
      { numRuns: 1000 },
    );
  });
});

describe('the result of a check', () => {
  const other = (o: Kv): Kv => ({ ...o, op: { ...o.op, key: 'y' } });

  it('the report of a stale read names the key, the writes that could be linearized, and the read that could not', () => {
    const h = [
      from(1, 2, set('a'), done()),
      from(3, 4, set('b'), done()),
      from(5, 6, get, value('a'), 'reader'),
      other(from(1, 2, set('a'), done())),
    ];
    const { violations, keys, operations } = judgeHistory(keyValueModel, h);
    expect([keys, operations, violations.length]).toEqual([2, 4, 1]);
    expect(violations[0]).toEqual({
      key: 'x',
      operations: 3,
      order: h.slice(0, 2),
      state: 'b',
      blocked: [h[2]],
    });
    expect(violations.map(violationText).join()).toContain(
      '5..6 reader: {"type":"get","key":"x"} -> {"type":"value","value":"a"}',
    );
  });

  it('the linearizability check is inconclusive if no operation got a response or its search limit is reached', () => {
    expect(verdict()).toBe('incomplete');
    expect(verdict(lost(1, set('a')))).toBe('incomplete');
    // Each subset of these increments has a different sum, so the search space is exponential.
    const sums = Array.from({ length: 20 }, (_, n) => lost(n, { ...add, by: 2 ** n }));
    const hard = [...sums, from(30, 31, get, value('-1'))];
    const judged = judgeHistory(keyValueModel, hard, { limit: 1000 });
    expect(judged).toMatchObject({ verdict: 'incomplete', incomplete: ['x'], violations: [] });
    const stale = [other(from(1, 2, get, value('a')))];
    expect(judgeHistory(keyValueModel, [...hard, ...stale], { limit: 1000 }).verdict).toBe(
      'violation',
    );
  });

  it('the linearizability check throws if an operation’s response is earlier than its request', () => {
    expect(() => verdict(from(2, 1, get, value(null)))).toThrow(
      /c was answered at 1, before it was asked for at 2/,
    );
  });
});

/**
 * Generates a linearizable history. About one operation in 50 gets no answer, and takes effect late
 * or never.
 */
function run(length: number, keys: number, clients: number): readonly Kv[] {
  let seed = 1;
  const chance = (n: number): number => {
    seed = (seed * 48271) % 2147483647;
    return seed % n;
  };
  const state = new Map<string, KeyValueState>();
  const late: KeyOp[] = [];
  const apply = (op: KeyOp): KeyResponse => {
    const before = state.get(op.key) ?? null;
    state.set(op.key, keyValueModel.step(before, op, undefined) ?? null);
    if (op.type === 'increment') return integer(Number(state.get(op.key)));
    return op.type === 'get' ? value(before) : done();
  };
  return Array.from({ length }, (_, n) => {
    const key = `k${chance(keys)}`;
    const op: KeyOp =
      key < 'k3'
        ? { type: 'increment', key, by: 1 }
        : chance(2) === 0
          ? { type: 'get', key }
          : { type: 'set', key, value: `v${n}` };
    const asked = 10 * n - chance(10 * clients);
    const client = `c${n}`;
    if (chance(50) === 0) {
      if (chance(2) === 0) late.push(op);
      return { client, op, asked };
    }
    const first = chance(20) === 0 ? late.shift() : undefined;
    if (first !== undefined) apply(first);
    return {
      client,
      op,
      asked,
      answer: { at: 10 * n + chance(10 * clients), response: apply(op) },
    };
  });
}

describe('a long history', () => {
  it('checking 100,000 operations visits fewer than 110,000 search states', () => {
    const judged = judgeHistory(keyValueModel, run(100_000, 300, 50));
    expect(judged).toMatchObject({ verdict: 'linearizable', operations: 100_000, keys: 300 });
    expect(judged.configurations).toBeLessThan(110_000);
  });

  it('one wrong response among 10,000 operations is found', () => {
    const history = run(10_000, 30, 50);
    const wrong = history.findLastIndex((o) => o.answer?.response.type === 'value');
    const h = history.map((o, n) =>
      n === wrong && o.answer ? { ...o, answer: { ...o.answer, response: value('v0') } } : o,
    );
    expect(judgeHistory(keyValueModel, h).violations.map((v) => v.key)).toEqual([
      history[wrong]?.op.key,
    ]);
  });
});
