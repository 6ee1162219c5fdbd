import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Operation, type SequentialModel, search } from '../../../../conformance/clusters/linearizability/index.ts';

/** A register that can also be added to: the smallest machine whose operations do and do not commute. */
type Op = { readonly type: 'read' } | { readonly type: 'write' | 'add'; readonly n: number };
type History = readonly Operation<Op, number>[];

/** `add` answers the sum, `write` what was there before. */
const register: SequentialModel<number, Op, number> = {
  init: 0,
  step: (state, op, response) => {
    const after = op.type === 'read' ? state : op.type === 'write' ? op.n : state + op.n;
    const said = op.type === 'add' ? after : state;
    return response === undefined || response === said ? after : undefined;
  },
  isRead: (op) => op.type === 'read',
  key: () => 'x',
};
const { isRead: _, ...plain } = register;

const precedes = (a: Operation<Op, number>, b: Operation<Op, number>): boolean => a.answer !== undefined && a.answer.at < b.asked;

/** The definition, word for word: some order of the answered operations and of some of the others, by the clock, that the machine explains. */
function isLinearizable(left: History, state: number): boolean {
  if (left.every((o) => o.answer === undefined)) return true;
  return left.some((o) => {
    const others = left.filter((other) => other !== o);
    if (others.some((other) => precedes(other, o))) return false;
    const after = register.step(state, o.op, o.answer?.response);
    return after !== undefined && isLinearizable(others, after);
  });
}

/** Does the order consist of all that was answered, perhaps more, by the clock, and does the machine explain it? */
function isWitness(history: History, order: History): boolean {
  const isComplete = history.every((o) => o.answer === undefined || order.includes(o));
  const isByClock = order.every((o, n) => order.slice(0, n).every((earlier) => !precedes(o, earlier)));
  let state: number | undefined = 0;
  for (const o of order) state = state === undefined ? undefined : register.step(state, o.op, o.answer?.response);
  return isComplete && isByClock && state !== undefined && new Set(order).size === order.length;
}

const op: fc.Arbitrary<Op> = fc.oneof(
  fc.constant<Op>({ type: 'read' }),
  fc.record({ type: fc.constantFrom('write' as const, 'add' as const), n: fc.integer({ min: 1, max: 2 }) }),
);

/** Any answers at all at any times: most of it is wrong, but not all. */
const anyHistory: fc.Arbitrary<History> = fc.array(
  fc
    .record({ op, asked: fc.nat(8), takes: fc.nat(5), response: fc.nat(3), isLost: fc.integer({ min: 0, max: 3 }) })
    .map(({ op: o, asked, takes, response, isLost }) => {
      const common = { client: 'c', op: o, asked };
      return isLost === 0 ? common : { ...common, answer: { at: asked + takes, response } };
    }),
  { maxLength: 7 },
);

/** What a machine would answer that does each operation at some moment while it is under way; of those without an answer some are done late. */
function history(
  steps: readonly { readonly op: Op; readonly at: number; readonly before: number; readonly after: number; readonly fate: number }[],
): History {
  let state = 0;
  const order = steps.map((s) => ({ ...s, at: s.fate === 1 ? s.at + 10 : s.at })).sort((a, b) => a.at - b.at);
  return order.map(({ op: o, at, before, after, fate }, n) => {
    const common = { client: `c${n}`, op: o, asked: at - before - (fate === 1 ? 10 : 0) };
    if (fate === 0) return common;
    const next = register.step(state, o, undefined) ?? 0;
    const response = o.type === 'add' ? next : state;
    state = next;
    return fate === 1 ? common : { ...common, answer: { at: at + after, response } };
  });
}

const soundHistory = (maxLength: number): fc.Arbitrary<History> =>
  fc.array(fc.record({ op, at: fc.nat(3 * maxLength), before: fc.nat(4), after: fc.nat(4), fate: fc.nat(12) }), { maxLength }).map(history);

describe('the search', () => {
  it('says what the definition says, and shows an order', () => {
    const seen = { linearizable: 0, violation: 0, incomplete: 0 };
    fc.assert(
      fc.property(fc.oneof(anyHistory, soundHistory(7)), fc.constantFrom(register, plain), (h, model) => {
        const found = search(model, h, 1e6);
        seen[found.verdict] += 1;
        expect(found.verdict).toBe(isLinearizable(h, 0) ? 'linearizable' : 'violation');
        if (found.verdict === 'linearizable') expect(isWitness(h, found.order)).toBe(true);
      }),
      { numRuns: 2000 },
    );
    expect(seen.incomplete).toBe(0);
    expect(Math.min(seen.linearizable, seen.violation)).toBeGreaterThan(200);
  });

  it('accepts what a machine did', () => {
    fc.assert(
      fc.property(soundHistory(60), (h) => {
        const found = search(register, h, 1e6);
        expect(found.verdict).toBe('linearizable');
        if (found.verdict === 'linearizable') expect(isWitness(h, found.order)).toBe(true);
      }),
      { numRuns: 300 },
    );
  });
});
