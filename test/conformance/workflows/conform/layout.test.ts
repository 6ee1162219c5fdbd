/**
 * `conform` guesses the layout of states, and caches fingerprints by value. Neither may change a
 * count or hide a bug.
 */
import { describe, expect, test } from 'vitest';
import { initialLayout, KeptProgram, type Model } from '../../../../conformance/checker/index.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import {
  anyBinding,
  type Binding,
  type LockstepResult,
  type Relation,
} from '../../../../conformance/runner/index.ts';
import { type Budget, checkBinding } from '../../../../conformance/runner/index-node.ts';

const INIT = 'x = 0 /\\ y = 4 /\\ sent = {} /\\ grows = [k \\in {0} |-> 0] /\\ fixed = grows';

function modelOf(init = INIT): Model {
  const text = `---- MODULE M ----
EXTENDS Naturals
VARIABLES x, y, sent, grows, fixed
Init == ${init}
Next == /\\ x < 4 /\\ x' = x + 1 /\\ y' = y - 1 /\\ sent' = sent \\cup {[n |-> x]}
        /\\ grows' = [k \\in 0 .. (x \\div 2) |-> 0] /\\ UNCHANGED fixed
====`;
  return loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init NEXT Next' },
    () => undefined,
  );
}

type State = Readonly<Record<'x' | 'y', number> & Record<'sent' | 'grows' | 'fixed', number[]>>;
type Change = (to: State, from: State) => State;

/** Checks correct code, except that `change` replaces the result of its last step. */
async function resultOf(
  relation: Relation,
  budget: Budget,
  change: Change,
): Promise<LockstepResult> {
  const next = (s: State): State | undefined => {
    const to = {
      ...s,
      x: s.x + 1,
      y: s.y - 1,
      sent: [...s.sent, s.x],
      grows: s.x < 2 ? [0] : [0, 1],
    };
    return s.x < 3 ? to : s.x === 3 ? change(to, s) : undefined;
  };
  const binding: Binding<State, { readonly type: 'Next' }> = {
    protocol: 'M',
    spec: 'M.tla',
    relation,
    models: [],
    code: () => ({
      init: () => [{ x: 0, y: 4, sent: [], grows: [0], fixed: [0] }],
      actions: () => [{ type: 'Next' }],
      next,
    }),
    refinement: (t) => ({
      variables: {
        x: (s) => t.int(s.x),
        y: (s) => t.int(s.y),
        sent: (s) => t.set(s.sent.map((n) => t.record({ n: t.int(n) }))),
        grows: (s) => t.map(s.grows.map((k) => [t.int(k), t.int(0)])),
        fixed: (s) => t.map(s.fixed.map((k) => [t.int(k), t.int(0)])),
      },
      actions: { Next: () => [{ name: 'Next', parameters: [] }] },
    }),
    source: (name) => ({ file: '', name }),
  };
  const model = modelOf();
  const bound = { name: 'M', config: 'M.cfg', size: 'default' } as const;
  const { result } = await checkBinding(
    {
      selected: { binding: anyBinding(binding), model: bound },
      model,
      program: () => new KeptProgram(model, {}, initialLayout(model)),
      root: '',
      rigour: 'full',
    },
    { ...budget, audit: 'all' },
    { onProgress() {} },
  );
  return result;
}

test('the guess splits sets and functions, unless Init fails', () => {
  const kinds = (init: string): string =>
    String(initialLayout(modelOf(init)).shapes.map(({ k }) => k));
  expect(kinds(INIT)).toBe('atom,atom,set,fn,fn');
  expect(kinds(`${INIT} /\\ fixed[1] = 0`)).toBe('atom,atom,atom,atom,atom');
});

describe.each<[Relation, Budget]>([
  ['identical', {}],
  ['refines', {}],
  ['identical', { walks: { count: 1, depth: 9 } }],
  ['refines', { walks: { count: 1, depth: 9 } }],
])('%s, %j', (relation, budget) => {
  test('correct code passes, although a function outgrows the guess', async () => {
    expect(await resultOf(relation, budget, (to) => to)).toMatchObject({
      verdict: 'identical',
      states: 5,
      transitions: 4,
    });
  });

  test.each<[string, Change]>([
    ['swaps two variables', (to) => ({ ...to, x: to.y, y: to.x })],
    ['loses a message', (to) => ({ ...to, sent: to.sent.slice(1) })],
    ['changes nothing', (_, from) => from],
    ['gives a function another domain', (to) => ({ ...to, fixed: [0, 1] })],
  ])('code that %s diverges', async (_, change) => {
    expect((await resultOf(relation, budget, change)).verdict).toBe('divergent');
  });

  test('a change in place is reported', async () => {
    const change: Change = (to, from) => {
      from.sent.push(from.x);
      return { ...to, sent: from.sent };
    };
    await expect(resultOf(relation, budget, change)).rejects.toThrow(
      'next changed the state that it was given: sent',
    );
  });

  test('a wrong value that occurs only once is not forgotten when the run starts again', async () => {
    const domains = [[0, 1]];
    const result = await resultOf(relation, budget, (to) => ({
      ...to,
      fixed: domains.pop() ?? to.fixed,
    }));
    expect(result).toMatchObject({
      verdict: 'incomplete',
      message: expect.stringContaining('not deterministic: it gave fixed'),
    });
  });
});
