/** A `next` that is not a pure function is reported as a mistake in the binding. */
import { expect, expectTypeOf, test } from 'vitest';
import { withProgram } from '../../../../conformance/checker/index.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import { anyBinding } from '../../../../conformance/runner/compare/binding.ts';
import type { Refinement } from '../../../../conformance/runner/compare/refinement.ts';
import { lockstep } from './at-once.ts';

interface State {
  x: number;
  readonly hidden: { readonly queue: number[]; readonly seen: Set<number> };
}
type Action = { readonly type: 'Add' | 'Reset' | 'Never' };
type Next = (s: State, a: Action) => State | undefined;

const LAST = 9000;
const SPEC = `---- MODULE Count ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Add == x < ${LAST} /\\ x' = x + 1
Reset == x = ${LAST} /\\ x' = 0
Never == x > ${LAST} /\\ x' = 0
Next == Add \\/ Reset \\/ Never
====`;

const pure: Next = (s, { type }) => {
  if (type === 'Add') return s.x < LAST ? { ...s, x: s.x + 1 } : undefined;
  return type === 'Reset' && s.x === LAST ? { ...s, x: 0 } : undefined;
};

function verdictOf(next: Next): string {
  const model = loadModel(
    { path: 'Count.tla', text: SPEC },
    { path: 'Count.cfg', text: 'INIT Init NEXT Next' },
    () => undefined,
  );
  const step = (name: string) => () => [{ name, parameters: [] }];
  const binding = anyBinding<State, Action>({
    protocol: 'count',
    spec: 'Count.tla',
    models: [],
    code: () => ({
      init: () => [{ x: 0, hidden: { queue: [], seen: new Set() } }],
      actions: () => [{ type: 'Add' }, { type: 'Reset' }, { type: 'Never' }],
      next,
    }),
    refinement: (t) => ({
      variables: { x: (s) => t.int(s.x) },
      actions: { Add: step('Add'), Reset: step('Reset'), Never: step('Never') },
    }),
    source: (name) => ({ file: '', name }),
  });
  return binding.open(
    (typed) =>
      withProgram(model, (program) => lockstep(program, typed, { maxStates: 2 * LAST })).verdict,
  );
}

test('code without side effects gets an ordinary verdict: it passes if it is correct, and diverges if it refuses an enabled action', () => {
  expect(verdictOf(pure)).toBe('identical');
  expect(verdictOf((s, a) => (s.x === 3 ? undefined : pure(s, a)))).toBe('divergent');
});

test.each<[string, string, (s: State, a: Action) => unknown]>([
  ['in the first step', 'x', (s) => s.x++],
  [
    'in a part that the specification lacks',
    'hidden.queue',
    (s) => s.x === 100 && s.hidden.queue.push(1),
  ],
  ['in a set', 'hidden.seen', (s) => s.x === 100 && s.hidden.seen.add(1)],
  ['once, late', 'hidden.queue', (s) => s.x === LAST - 201 && s.hidden.queue.push(1)],
  [
    'in an action that is taken late',
    'hidden.queue',
    (s, a) => a.type === 'Reset' && s.x === LAST && s.hidden.queue.push(1),
  ],
  ['that causes a late divergence', 'x', (s, a) => a.type === 'Add' && s.x === LAST - 1 && s.x++],
  [
    'that a later action undoes',
    'x',
    (s, a) =>
      (a.type === 'Add' && s.x === LAST - 1 && Object.assign(s, { x: s.x + 5 })) ||
      (a.type === 'Never' && s.x > LAST && Object.assign(s, { x: s.x - 5 })),
  ],
])(
  "if the code's `next` mutates its input state, the error names the mutated field (mutation %s)",
  (_, field, change) => {
    const next: Next = (s, a) => {
      change(s, a);
      return pure(s, a);
    };
    expect(() => verdictOf(next)).toThrow(`next changed the state that it was given: ${field}. `);
  },
);

test.each([
  ['resolves', () => Promise.resolve()],
  ['rejects', () => Promise.reject(new Error('no'))],
])(
  'a next-state function that returns a promise is rejected with advice to use the API for async code (the promise %s)',
  (_, promise) => {
    // JavaScript has no compiler to reject this result.
    const next: Next = (s, a) =>
      a.type === 'Reset' && s.x === 50 ? Object.assign(promise(), s) : pure(s, a);
    expect(() => verdictOf(next)).toThrow(
      /next returned a promise for Reset.*liveBinding.*docs\/reference\/bindings\.md/,
    );
  },
);

test('a binding\'s callback for an action gets the right argument type even if the action is declared as `{ type: "A" | "B" }`', () => {
  type Order = { readonly type: 'Place' | 'Ship'; readonly o: string };
  type Table = Refinement<State, Order | { readonly type: 'Start' }, 'x'>['actions'];
  expectTypeOf<Parameters<Table['Place']>[0]>().toEqualTypeOf<Order>();
  expectTypeOf<Parameters<Table['Start']>[0]>().toEqualTypeOf<{ readonly type: 'Start' }>();
});
