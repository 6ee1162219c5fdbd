/**
 * Infinite state spaces are reported with the value that grows. Finite state spaces are searched to
 * the end.
 */
import { describe, expect, test } from 'vitest';
import { withProgram } from '../../../../conformance/checker/index.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import type { Binding } from '../../../../conformance/runner/compare/binding.ts';
import type { LockstepOptions } from '../../../../conformance/runner/compare/exhaustive.ts';
import type { LockstepResult } from '../../../../conformance/runner/compare/result.ts';
import { lockstep } from './at-once.ts';

interface State {
  readonly x: number;
  readonly memory: unknown;
}

/**
 * Checks a clock that wraps at 3, or never if `endless`. `remember` updates the code's hidden
 * state.
 */
function check(
  remember: (memory: unknown) => unknown,
  options: LockstepOptions = {},
  endless = false,
  config = '',
): LockstepResult {
  const text = `---- MODULE Clock ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nTick == x' = ${endless ? 'x + 1' : '(x + 1) % 3'}\nNext == Tick\nSmall == x < 9\n====\n`;
  const model = loadModel(
    { path: 'Clock.tla', text },
    { path: 'Clock.cfg', text: `INIT Init NEXT Next ${config}` },
    () => undefined,
  );
  const binding: Binding<State, { readonly type: 'Tick' }> = {
    protocol: 'clock',
    spec: 'Clock.tla',
    models: [],
    code: () => ({
      init: () => [{ x: 0, memory: remember(undefined) }],
      actions: () => [{ type: 'Tick' }],
      next: (s) => ({ x: endless ? s.x + 1 : (s.x + 1) % 3, memory: remember(s.memory) }),
    }),
    refinement: (t) => ({
      variables: { x: (s) => t.int(s.x) },
      actions: { Tick: () => [{ name: 'Tick', parameters: [] }] },
    }),
    source: (name) => ({ file: 'clock.ts', name }),
  };
  return withProgram(model, (program) => lockstep(program, binding, options));
}

const counting = (m: unknown): number => (typeof m === 'number' ? m + 1 : 0);
const listing = (m: unknown): readonly number[] => (Array.isArray(m) ? [...m, 1] : []);

describe('code with infinitely many states', () => {
  test.each([
    [
      'a list',
      listing,
      /: memory\.length is \d+, \d+, \d+, \.\.\. \d+ as Tick is taken repeatedly$/,
    ],
    ['a number', counting, /: memory is \d+, \d+, \d+, \.\.\. \d+ as Tick is taken repeatedly$/],
    [
      'a list in an object',
      (m: unknown) => ({
        log: listing(typeof m === 'object' && m !== null && 'log' in m ? m.log : 0),
      }),
      /: memory\.log\.length is /,
    ],
  ])(
    "the comparison stops as incomplete and names the field if the code's state grows without bound (growing: %s)",
    (_, remember, says) => {
      const { verdict, complete, message } = check(remember);
      expect([verdict, complete]).toEqual(['incomplete', false]);
      expect(message).toMatch(
        /^the code has infinitely many states, although the specification's states repeat: /,
      );
      expect(message).toMatch(says);
    },
  );

  test('if maxStates is set, code whose state grows for ever is explored up to that limit instead of being stopped early', () => {
    expect(check(listing, { maxStates: 5000 }).message).toBe(
      'the limit of 5000 states was reached',
    );
  });
});

describe('a specification with infinitely many states', () => {
  test('the conformance check suggests a constraint for an unbounded specification, and passes once it has a constraint', () => {
    expect(check(() => 0, {}, true).message).toMatch(
      /^the specification has infinitely many states: x is .* as Tick is taken repeatedly; to bound them, add Small == x <= 3 to the specification/,
    );
    expect(check(() => 0, {}, true, 'CONSTRAINT Small')).toMatchObject({
      verdict: 'identical',
      complete: true,
      states: 9,
    });
  });
});

test('a counter that wraps at 20,000 is not mistaken for unbounded growth', () => {
  expect(check((m) => counting(m) % 20_000)).toMatchObject({
    verdict: 'identical',
    complete: true,
    states: 60_000,
  });
});
