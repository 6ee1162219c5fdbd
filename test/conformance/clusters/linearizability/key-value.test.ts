import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judgeHistory, type Operation, violationText } from '../../../../conformance/clusters/linearizability/index.ts';
import { type KeyValueState, keyValueModel } from '../../../../conformance/clusters/linearizability/key-value.ts';
import { keyValue } from '../../../../src/node/store/kv/key-value.ts';
import type { KeyOp, KeyResponse } from '../../../../src/node/store/kv/operations.ts';

type Kv = Operation<KeyOp, KeyResponse>;

const value = (v: string | null): KeyResponse => ({ type: 'value', value: v });
const done = (changed = true): KeyResponse => ({ type: 'done', changed });
const integer = (n: number): KeyResponse => ({ type: 'integer', value: n });
const get: KeyOp = { type: 'get', key: 'x' };
const set = (v: string): KeyOp => ({ type: 'set', key: 'x', value: v });
const add: KeyOp = { type: 'increment', key: 'x', by: 1 };

/** An operation that was answered, from one moment to another. */
const from = (asked: number, at: number, op: KeyOp, response: KeyResponse, client = 'c'): Kv => ({
  client,
  op,
  asked,
  answer: { at, response },
});
/** One of which nobody knows what became of it. */
const lost = (asked: number, op: KeyOp): Kv => ({ client: 'lost', op, asked });

const verdict = (...h: readonly Kv[]): string => judgeHistory(keyValueModel, h).verdict;

describe('histories that no store with one copy has', () => {
  it.each<readonly [name: string, history: readonly Kv[]]>([
    ['a stale read', [from(1, 2, set('a'), done()), from(3, 4, set('b'), done()), from(5, 6, get, value('a'))]],
    ['a read that goes back', [from(1, 9, set('a'), done()), from(2, 3, get, value('a')), from(4, 5, get, value(null))]],
    ['a lost update', [from(1, 4, add, integer(1)), from(2, 5, add, integer(1)), from(6, 7, get, value('1'))]],
    ['an increment that was done twice', [from(1, 2, add, integer(1)), from(3, 4, get, value('2'))]],
    ['an unanswered increment that was done twice', [lost(1, add), from(3, 4, get, value('2'))]],
    ['a write from nowhere', [from(1, 2, get, value('a'))]],
    ['a write before it was asked for', [from(1, 2, get, value('a')), lost(3, set('a'))]],
    ['a write that was acknowledged and is gone', [from(1, 2, set('a'), done()), from(3, 4, get, value(null))]],
    [
      'two that both were first',
      [
        from(1, 4, { type: 'set', key: 'x', value: 'a', when: 'absent' }, done()),
        from(2, 3, { type: 'set', key: 'x', value: 'b', when: 'absent' }, done()),
      ],
    ],
    [
      'two that both exchanged the same value',
      [
        from(1, 2, set('a'), done()),
        from(3, 6, { type: 'compareAndSet', key: 'x', expected: 'a', value: 'b' }, done()),
        from(4, 5, { type: 'compareAndSet', key: 'x', expected: 'a', value: 'c' }, done()),
      ],
    ],
  ])('%s', (_, h) => {
    expect(verdict(...h)).toBe('violation');
  });
});

describe('histories that look odd and are right', () => {
  it.each<readonly [name: string, history: readonly Kv[]]>([
    ['a read that is under way sees either', [from(1, 9, set('a'), done()), from(2, 3, get, value(null)), from(4, 5, get, value('a'))]],
    ['an unanswered write comes late', [lost(1, set('a')), from(2, 3, get, value(null)), from(9, 10, get, value('a'))]],
    ['an unanswered write never comes', [lost(1, set('a')), from(2, 3, get, value(null)), from(9, 10, get, value(null))]],
    ['answered at the moment when another one is asked for', [from(2, 3, get, value('a')), from(3, 4, set('a'), done())]],
    [
      'the same value again',
      [from(1, 9, set('a'), done()), from(2, 3, set('a'), done()), from(4, 5, set('b'), done()), from(9, 10, get, value('a'))],
    ],
    ['a value that is no number', [from(1, 2, set('a'), done()), from(3, 4, add, { type: 'error', message: 'no number' })]],
    [
      'a key that is gone',
      [
        from(1, 2, set('a'), done()),
        from(3, 4, { type: 'delete', key: 'x' }, done()),
        from(5, 6, { type: 'exists', key: 'x' }, done(false)),
      ],
    ],
  ])('%s', (_, h) => {
    expect(verdict(...h)).toBe('linearizable');
  });
});

describe('the model of a key', () => {
  const text = fc.constantFrom('a', '0', '-0', '07', '-7', '1e3', '', String(Number.MAX_SAFE_INTEGER));
  const any = fc.oneof(
    fc.record({ type: fc.constantFrom('get' as const, 'exists' as const, 'delete' as const) }),
    fc.record({ type: fc.constant('delete' as const), old: fc.constant(true as const) }),
    fc.record({ type: fc.constant('set' as const), value: text, old: fc.constant(true as const) }),
    fc.record({ type: fc.constant('set' as const), value: text }),
    fc.record({ type: fc.constant('set' as const), value: text, when: fc.constantFrom('absent' as const, 'present' as const) }),
    fc.record({ type: fc.constant('increment' as const), by: fc.constantFrom(1, -1, 0, -0, 7, Number.MAX_SAFE_INTEGER) }),
    fc.record({ type: fc.constant('compareAndSet' as const), expected: fc.option(text), value: text }),
  );
  const said: fc.Arbitrary<KeyResponse> = fc.oneof(
    fc.option(text).map(value),
    fc.boolean().map(done),
    fc.integer({ min: -8, max: 8 }).map(integer),
    fc.constant<KeyResponse>({ type: 'error', message: 'no' }),
  );

  it('expects what the application does, and nothing else', () => {
    fc.assert(
      fc.property(fc.array(any, { maxLength: 12 }), said, (ops, other) => {
        let [store, state]: [typeof keyValue.machine.init, KeyValueState] = [keyValue.machine.init, null];
        for (const o of ops) {
          const op: KeyOp = { ...o, key: 'x' };
          const { value: after, response } = keyValue.machine.execute(store, op);
          if ('responses' in response) throw new Error('an operation on one key has one response');
          const expected = after.get('x') ?? null;
          expect(keyValueModel.step(state, op, response)).toBe(expected);
          expect(keyValueModel.step(state, op, undefined)).toBe(expected);
          if (keyValueModel.isRead?.(op, response)) expect(expected).toBe(state);
          const isSaid = JSON.stringify({ ...other, message: '' }) === JSON.stringify({ ...response, message: '' });
          expect(keyValueModel.step(state, op, other) !== undefined).toBe(isSaid);
          [store, state] = [after, expected];
        }
      }),
      { numRuns: 1000 },
    );
  });
});

describe('a judgement', () => {
  const other = (o: Kv): Kv => ({ ...o, op: { ...o.op, key: 'y' } });

  it('names the key, the order as far as it goes, and what it cannot place', () => {
    const h = [
      from(1, 2, set('a'), done()),
      from(3, 4, set('b'), done()),
      from(5, 6, get, value('a'), 'reader'),
      other(from(1, 2, set('a'), done())),
    ];
    const { violations, keys, operations } = judgeHistory(keyValueModel, h);
    expect([keys, operations, violations.length]).toEqual([2, 4, 1]);
    expect(violations[0]).toEqual({ key: 'x', operations: 3, order: h.slice(0, 2), state: 'b', blocked: [h[2]] });
    expect(violations.map(violationText).join()).toContain('5..6 reader: {"type":"get","key":"x"} -> {"type":"value","value":"a"}');
  });

  it('does not call anything linearizable that it has not looked at', () => {
    expect(verdict()).toBe('incomplete');
    expect(verdict(lost(1, set('a')))).toBe('incomplete');
    // Sums of different numbers: each set of them is a state of its own.
    const sums = Array.from({ length: 20 }, (_, n) => lost(n, { ...add, by: 2 ** n }));
    const hard = [...sums, from(30, 31, get, value('-1'))];
    const judged = judgeHistory(keyValueModel, hard, { limit: 1000 });
    expect(judged).toMatchObject({ verdict: 'incomplete', incomplete: ['x'], violations: [] });
    const stale = [other(from(1, 2, get, value('a')))];
    expect(judgeHistory(keyValueModel, [...hard, ...stale], { limit: 1000 }).verdict).toBe('violation');
  });

  it('refuses an answer from before the question', () => {
    expect(() => verdict(from(2, 1, get, value(null)))).toThrow(/c was answered at 1, before it was asked for at 2/);
  });
});

/** What clients see of a store that does each operation at some moment while it is under way; every 50th is not answered, and done late or never. */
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
      key < 'k3' ? { type: 'increment', key, by: 1 } : chance(2) === 0 ? { type: 'get', key } : { type: 'set', key, value: `v${n}` };
    const [asked, client] = [10 * n - chance(10 * clients), `c${n}`];
    if (chance(50) === 0) {
      if (chance(2) === 0) late.push(op);
      return { client, op, asked };
    }
    const first = chance(20) === 0 ? late.shift() : undefined;
    if (first !== undefined) apply(first);
    return { client, op, asked, answer: { at: 10 * n + chance(10 * clients), response: apply(op) } };
  });
}

describe('a long history', () => {
  it('needs hardly more configurations than it has answers', () => {
    const judged = judgeHistory(keyValueModel, run(100_000, 300, 50));
    expect(judged).toMatchObject({ verdict: 'linearizable', operations: 100_000, keys: 300 });
    expect(judged.configurations).toBeLessThan(110_000);
  });

  it('is wrong where one answer is', () => {
    const history = run(10_000, 30, 50);
    const wrong = history.findLastIndex((o) => o.answer?.response.type === 'value');
    const h = history.map((o, n) => (n === wrong && o.answer ? { ...o, answer: { ...o.answer, response: value('v0') } } : o));
    expect(judgeHistory(keyValueModel, h).violations.map((v) => v.key)).toEqual([history[wrong]?.op.key]);
  });
});
