import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type Operation,
  type SequentialModel,
  search,
} from '../../../../conformance/clusters/linearizability/index.ts';

/** A register with addition, so that some operations commute and others do not. */
type Op = { readonly type: 'read' } | { readonly type: 'write' | 'add'; readonly n: number };
type History = readonly Operation<Op, number>[];

/** `add` returns the sum, and `write` returns the previous value. */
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

const precedes = (a: Operation<Op, number>, b: Operation<Op, number>): boolean =>
  a.answer !== undefined && a.answer.at < b.asked;

/** Checks linearizability by brute force. Unanswered operations may be left out of the order. */
function isLinearizable(left: History, state: number): boolean {
  if (left.every((o) => o.answer === undefined)) return true;
  return left.some((o) => {
    const others = left.filter((other) => other !== o);
    if (others.some((other) => precedes(other, o))) return false;
    const after = register.step(state, o.op, o.answer?.response);
    return after !== undefined && isLinearizable(others, after);
  });
}

/**
 * Whether `order` contains every answered operation, respects real time and is valid for the
 * register.
 */
function isWitness(history: History, order: History): boolean {
  const isComplete = history.every((o) => o.answer === undefined || order.includes(o));
  const isByClock = order.every((o, n) =>
    order.slice(0, n).every((earlier) => !precedes(o, earlier)),
  );
  let state: number | undefined = 0;
  for (const o of order)
    state = state === undefined ? undefined : register.step(state, o.op, o.answer?.response);
  return isComplete && isByClock && state !== undefined && new Set(order).size === order.length;
}

const op: fc.Arbitrary<Op> = fc.oneof(
  fc.constant<Op>({ type: 'read' }),
  fc.record({
    type: fc.constantFrom('write' as const, 'add' as const),
    n: fc.integer({ min: 1, max: 2 }),
  }),
);

/** Random responses at random times. Most of these histories are not linearizable. */
const anyHistory: fc.Arbitrary<History> = fc.array(
  fc
    .record({
      op,
      asked: fc.nat(8),
      takes: fc.nat(5),
      response: fc.nat(3),
      isLost: fc.integer({ min: 0, max: 3 }),
    })
    .map(({ op: o, asked, takes, response, isLost }) => {
      const common = { client: 'c', op: o, asked };
      return isLost === 0 ? common : { ...common, answer: { at: asked + takes, response } };
    }),
  { maxLength: 7 },
);

/** Builds a linearizable history. Unanswered operations take effect late or never. */
function history(
  steps: readonly {
    readonly op: Op;
    readonly at: number;
    readonly before: number;
    readonly after: number;
    readonly fate: number;
  }[],
): History {
  let state = 0;
  const order = steps
    .map((s) => ({ ...s, at: s.fate === 1 ? s.at + 10 : s.at }))
    .sort((a, b) => a.at - b.at);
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
  fc
    .array(
      fc.record({
        op,
        at: fc.nat(3 * maxLength),
        before: fc.nat(4),
        after: fc.nat(4),
        fate: fc.nat(12),
      }),
      { maxLength },
    )
    .map(history);

describe('the search', () => {
  it('the linearizability check gives the same verdict as a brute-force search on random histories', () => {
    const seen = { linearizable: 0, violation: 0, incomplete: 0 };
    fc.assert(
      fc.property(
        fc.oneof(anyHistory, soundHistory(7)),
        fc.constantFrom(register, plain),
        (h, model) => {
          const found = search(model, h, 1e6);
          seen[found.verdict] += 1;
          expect(found.verdict).toBe(isLinearizable(h, 0) ? 'linearizable' : 'violation');
          if (found.verdict === 'linearizable') expect(isWitness(h, found.order)).toBe(true);
        },
      ),
      { numRuns: 2000 },
    );
    expect(seen.incomplete).toBe(0);
    expect(Math.min(seen.linearizable, seen.violation)).toBeGreaterThan(200);
  });

  it('the linearizability check accepts random histories of a correct read/write register', () => {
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
