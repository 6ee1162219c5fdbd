/** Long random walks and generated states, for a user's binding. */
import fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import {
  asNames,
  type Binding,
  type Wide,
  type WideModel,
} from '../../../../conformance/runner/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder } from '../../cli/support.ts';
import { type Action, type Bugs, FILES, lose, mail, type State, sorted, voters } from './mail.ts';

const folder = new Folder();
afterAll(() => folder.remove());
folder.write(FILES);
const root = folder.path;

const FAR = { count: 3, depth: 200 };
const NO_RUNS = { count: 0, depth: 0 };
const model = (more: Partial<WideModel> = {}): WideModel => ({
  name: 'wide',
  config: 'Mail.cfg',
  constants: [voters(7)],
  far: FAR,
  ...more,
});
const check = (bugs: Bugs, wide: Wide<State, Action>) =>
  expectLockstep(mail(bugs, wide), { root, model: 'wide' });
const report = (checked: Promise<unknown>): Promise<string> =>
  checked.then(() => 'passed').catch((error) => error.message);

const AT_MOST_THREE: Bugs = { isMajority: (count, of) => 2 * count > Math.min(of, 5) };
const AS_TEXT: Bugs = { isCurrent: (m, s) => String(m.round) >= String(s.round) };

describe('long random walks', () => {
  test('the verdict separates the exhaustive search from the test, and gives the sizes', async () => {
    const { claim, proved } = await expectLockstep(mail({}, { models: [model()] }), { root });
    expect(claim).toMatch(
      /^IDENTICAL Checked every .* Compared: mail\/default: .* Tested: mail\/wide: \d+ states of 3 long random walks/,
    );
    expect(claim).toMatch(/Sizes: sets of \d\d \(msgs\) and numbers up to \d+ \(\w+\)/);
    expect(claim).toMatch(
      /Checked: assumptions, invariant HasVoted, .*, not in property-based tests/,
    );
    expect(proved).toBe(true);
    expect(await check({}, { models: [model()] })).toMatchObject({
      proved: false,
      claim: expect.stringMatching(/^TESTED /),
    });
  });

  test.each([undefined, lose])(
    'a bug that needs seven voters comes with the shortest run (lose: %o)',
    async (losing) => {
      await expectLockstep(mail(AT_MOST_THREE), { root });
      const wide = { models: [model()], ...(losing && { lose: losing }) };
      expect(await report(check(AT_MOST_THREE, wide))).toMatch(
        /The code takes Close here.*The path there, 6 steps/s,
      );
    },
  );

  test("a test's seed applies to the property-based tests, and the others are still checked exhaustively", async () => {
    const { claim } = await expectLockstep(mail({}, { models: [model()] }), { root, seed: 7 });
    expect(claim).toMatch(/^IDENTICAL Checked every .*\(seed 7\)/);
  });

  test('a step that the code wrongly refuses is found', async () => {
    const bugs: Bugs = { isMajority: (count, of) => 2 * count > of + 2 * Number(of > 5) };
    expect(await report(check(bugs, { models: [model()] }))).toMatch(
      /The specification takes Close here.*The path there, 8 steps/s,
    );
  });

  test('runs leave the constraint behind', async () => {
    const wide = { models: [model({ constants: [voters(1)] })] };
    expect(await report(check(AS_TEXT, wide))).toMatch(/The path there, 2\d steps.*round += 10/s);
  });

  test('an exception in the code is a difference', async () => {
    const isMajority = (count: number, of: number) => (count > 3 ? JSON.parse('') : 2 * count > of);
    expect(await report(check({ isMajority }, { models: [model()] }))).toMatch(
      /The code raised an error in Close.*8 steps/s,
    );
  });

  test('a difference that needs a lost message has no path', async () => {
    const bugs: Bugs = {
      isMajority: (count, of, s) => 2 * count > of && s.msgs.some(({ round }) => round === 1),
    };
    expect(await report(check(bugs, { models: [model()], lose }))).toContain(
      'In this state, which may be unreachable',
    );
  });

  test('a binding with only a property-based test is incomplete if that never takes an action', async () => {
    const binding = mail({}, { models: [model({ far: { count: 1, depth: 2 } })] });
    expect(await report(expectLockstep({ ...binding, models: [] }, { root }))).toMatch(
      /untaken: .*Close/,
    );
  });

  test('code that changes its input is refused, and not blamed for a difference', async () => {
    const binding = mail({}, { models: [model()] });
    const impure: Binding<State, Action> = {
      ...binding,
      code(constant) {
        const code = binding.code(constant);
        return {
          ...code,
          next: (s, a) =>
            code.next(a.type === 'Close' ? Object.assign(s, { round: s.round + 1 }) : s, a),
        };
      },
    };
    expect(await report(expectLockstep(impure, { root, model: 'wide' }))).toContain(
      'next changed the state that it was given',
    );
  });
});

/** States whose messages are from about their round. */
function states(all: readonly string[]): fc.Arbitrary<State> {
  const message = fc.record({ from: fc.constantFrom(...all), age: fc.nat(2) });
  return fc
    .tuple(fc.integer({ min: 1, max: 1000 }), fc.subarray([...all]), fc.array(message))
    .map(([round, counted, sent]) => ({
      round,
      counted,
      msgs: sorted(
        sent.map(({ from, age }) => ({ type: 'vote', from, round: round - age }) as const),
      ),
    }));
}

describe('generated states', () => {
  const generated = (): Wide<State, Action> => ({
    models: [model({ far: NO_RUNS, generated: 200 })],
    states: ({ constant }) => states(asNames(constant('Voter'))),
    lose,
  });

  test('correct code passes, although the states violate an invariant, and the result repeats', async () => {
    const first = await check({}, generated());
    expect(first.claim).toMatch(/: 200 generated states/);
    expect(await check({}, generated())).toEqual(first);
  });

  test("a user's arbitrary is shrunk to a small state and one step", async () => {
    const text = await report(check(AT_MOST_THREE, generated()));
    expect(text).toMatch(
      /In this state, which may be unreachable:\n +round += 1\n +counted = \{v\d, v\d, v\d\}\n +msgs += \{\}/,
    );
  });

  test('a function of choices is shrunk too', async () => {
    const wide: Wide<State, Action> = {
      ...generated(),
      states: ({ constant, drawn }) =>
        drawn((draw) => ({
          round: 1 + draw.below(500),
          counted: asNames(constant('Voter')).filter(() => draw.oneIn(2)),
          msgs: [],
        })),
    };
    expect(await report(check(AT_MOST_THREE, wide))).toMatch(
      /round += 1\n +counted = \{v\d, v\d, v\d\}/,
    );
  });

  test('a state in which the specification is undefined is never skipped in silence', async () => {
    const wide: Wide<State, Action> = {
      ...generated(),
      states: ({ constant }) => states(asNames(constant('Voter'))).map(zeroSometimes),
    };
    const zeroSometimes = (s: State): State => (s.round % 5 === 0 ? { ...s, round: 0 } : s);
    expect(await report(check({}, wide))).toMatch(/\d+ states could not be compared: .*Mail.tla:9/);
    expect(await report(check(AT_MOST_THREE, wide))).toContain('The code takes Close here');
  });

  test('an exception in the generator is not a pass', async () => {
    const wide: Wide<State, Action> = {
      ...generated(),
      states: ({ drawn }) => drawn((draw) => draw.pick([])),
    };
    expect(await report(check({}, wide))).toMatch(
      /wide.states failed: pick needs at least one item/,
    );
  });
});

describe('steps from generated states', () => {
  /** No generated state has counted anybody, and a few steps never get to Close. */
  const fresh = (steps: number, more: Partial<Wide<State, Action>> = {}): Wide<State, Action> => ({
    models: [model({ far: NO_RUNS, generated: 20, steps })],
    states: ({ drawn }) => drawn((draw) => ({ round: 1 + draw.below(500), counted: [], msgs: [] })),
    ...more,
  });
  const REFUSES_REPEAT: Bugs = {
    isCurrent: (m, s) => m.round === s.round && !s.counted.includes(m.from),
  };

  test('a bug that needs a repeated message is found only with enough steps', async () => {
    expect(await report(check(REFUSES_REPEAT, fresh(1)))).toBe('passed');
    expect(await report(check(REFUSES_REPEAT, fresh(2)))).toMatch(
      /The specification takes Count.*which may be unreachable.*generated state, after: .*; Count\(/s,
    );
  });

  test('correct code passes, and the states are counted', async () => {
    expect((await check({}, fresh(3))).states).toBe(80);
  });

  test('no step leads to a state that the binding calls impossible', async () => {
    const isPossible = (s: State): boolean => s.counted.length === 0;
    expect(await report(check(REFUSES_REPEAT, fresh(3, { isPossible })))).toBe('passed');
  });

  test.each([
    [false, 'wide.isPossible refused every step'],
    [undefined, 'must return true or false, not undefined'],
    [Promise.resolve(false), 'must return true or false'],
  ])('an isPossible that always returns %s gives no pass', async (answer, message) => {
    const text = await report(check({}, fresh(3, { isPossible: () => answer as never })));
    expect(text).toContain(message);
  });
});

describe('other names', () => {
  const names = { v1: '10', v2: 'node-1', v3: 'b', v4: '', v5: 'a\\"b', v6: 'v7', v7: 'v6' };
  const named = { models: [model({ names })] };

  test('the code gets each name as it is, and correct code passes', async () => {
    const seen = new Set<string>();
    const isCurrent: Bugs['isCurrent'] = (m, s) => seen.add(m.from) && m.round === s.round;
    await check({ isCurrent }, named);
    expect(seen).toEqual(new Set(Object.values(names)));
  });

  test('a bug that tame names hide is found', async () => {
    const bugs: Bugs = { isCurrent: (m, s) => Boolean(m.from) && m.round === s.round };
    expect(await report(check(bugs, { models: [model()] }))).toBe('passed');
    expect(await report(check(bugs, named))).toContain('The specification takes Count("")');
  });
});

test.each([
  [{ models: [model({ names: { v1: 'v2' } })] }, 'gives v1 and v2 the same name, "v2"'],
  [{ models: [model({ names: { v1: 'a"b' } })] }, 'a backslash before each quote'],
  [{ models: [model({ names: { v1: 'dom\\host' } })] }, 'a backslash before each quote'],
  [
    { models: [model({ names: { v1: 'a_1', v2: '7' } })] },
    'a_1, which is a model value of the type a',
  ],
  [{ models: [model({ names: { v1: 'TRUE' } })] }, 'not TRUE or FALSE'],
  [{ models: [model({ names: { v1: 'b', V2: 'B' } })] }, 'renames V2, but'],
  [{ models: [model({ names: { v99: 'a' } })] }, 'has none of these model values'],
  [{ models: [model({ steps: 3 })] }, 'steps from generated states, but the binding has no'],
  [{ models: [] }, 'wide.models must be an array with at least one model'],
  [
    { models: [model()], state: () => undefined },
    'wide.state is not a field of this binding; did you mean states?',
  ],
  [
    { models: [{ ...model(), constant: [] }] },
    'constant is not a field of this binding; did you mean constants?',
  ],
  [{ models: [model(), model({ name: 'default' })] }, 'two models are named default'],
  [{ models: [{ ...model(), far: { runs: 3, depth: 5 } }] }, 'far.count is missing'],
  [
    { models: [model({ constants: ['Voters = {a}'] })] },
    'A property-based test sets Voters, but module Mail has no such constant; did you mean Voter?',
  ],
  [
    { models: [model({ constants: ['Voter'] })] },
    'A constant of a property-based test needs NAME=VALUE',
  ],
  [
    { models: [model({ constants: ['Voter = {}'], far: { count: 1, depth: 1 } })] },
    'does not hold',
  ],
  [{ models: [model({ generated: 5 })] }, 'the binding has no wide.states'],
  [{ models: [model()], states: () => [] }, 'wide.states must return a fast-check arbitrary'],
  [{ models: [model({ far: NO_RUNS })] }, 'no step was compared'],
])('a mistake in `wide` is named: %j', async (wide, message) => {
  expect(await report(check({}, wide as never))).toContain(message);
});
