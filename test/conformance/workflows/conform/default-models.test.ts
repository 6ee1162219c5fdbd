/** Default models that are random walks, or that start after a scripted run. */
import { afterAll, describe, expect, test } from 'vitest';
import { type Run, withDeepModels } from '../../../../conformance/bindings/common/deep.ts';
import type { BoundModel } from '../../../../conformance/runner/compare/binding.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder } from '../../cli/support.ts';
import { next, type Plant, TOY_CONFIG, TOY_SPEC, toyBinding } from '../../runner/compare/toy.ts';

const folder = new Folder();
afterAll(() => folder.remove());
folder.write({
  'spec/Toy.tla': TOY_SPEC,
  'spec/Toy.cfg': TOY_CONFIG,
  'spec/ToyDeep.tla': `---- MODULE ToyDeep ----
EXTENDS Toy
CONSTANTS Start, n1
DeepInit == count = [n \\in Node |-> IF n = n1 THEN 2 ELSE 0] /\\ msgs = {}
====`,
  'spec/Deep.cfg':
    'CONSTANTS Node = {n1, n2} Max = 2 n1 = n1 Start = "full"\nINIT DeepInit\nNEXT Next\n',
});
const root = folder.path;

/** The toy lists Tick only on request. */
const accept = { untaken: ['Tick'] };

describe('default walks', () => {
  const walked = (rare?: readonly string[]): BoundModel => ({
    name: 'w',
    config: 'Toy.cfg',
    size: 'walks',
    walks: { count: 5, depth: 60, rare },
  });
  const check = (models: readonly BoundModel[], plant?: Plant) =>
    expectLockstep({ ...toyBinding(plant), models, accept }, { root });

  test('`lockstep conform` says "exhaustive" after an exhaustive search, but only "tested" after random walks', async () => {
    const { claim } = await check([...toyBinding().models, walked()]);
    expect(claim).toMatch(
      /^TESTED .* 1 model checked exhaustively .* toy\/default: all 144 reachable states and 768 transitions\. Tested: toy\/w: 5 random walks/,
    );
    expect((await check([walked()])).claim).not.toMatch(/Checked every|IDENTICAL/);
  });

  test('a model that conform checks by random walks gives the same result in every run', async () => {
    expect(await check([walked()])).toEqual(await check([walked()]));
  });

  test('the random walks of `lockstep conform` find a bug that was planted in the code', async () => {
    const plant: Plant = {
      next: (s, a) => (a.type === 'Lose' && s.msgs.length === 2 ? undefined : next(s, a)),
    };
    await expect(check([walked()], plant)).rejects.toThrow(/The specification takes Lose/);
  });

  test("conform's random walks take an action much less often if the model marks it as rare", async () => {
    const statesWithMessages = async (rare?: readonly string[]): Promise<number> => {
      let seen = 0;
      const counting: Plant['next'] = (s, a) => {
        if (s.msgs.length > 0) seen += 1;
        return next(s, a);
      };
      const model = { ...walked(), walks: { count: 30, depth: 8, rare } };
      await expectLockstep(
        { ...toyBinding({ next: counting }), models: [model], accept },
        { root },
      );
      return seen;
    };
    expect(4 * (await statesWithMessages(['Announce']))).toBeLessThan(await statesWithMessages());
  });
});

describe('a deep model', () => {
  const check = (full: Run) =>
    expectLockstep(withDeepModels(toyBinding(), { full }, [{ name: 'deep', config: 'Deep.cfg' }]), {
      root,
      model: 'deep',
    });

  test("a conformance check can first run a list of actions on the code to bring it to the specification's initial state", async () => {
    expect((await check([[{ type: 'Increment', n: 'n1' }]])).states).toBe(144);
  });

  test("a conformance check fails if the actions listed to set up the code do not bring it to the specification's initial state", async () => {
    await expect(check([{ type: 'Increment', n: 'n1' }])).rejects.toThrow(
      /initial state that the specification lacks/,
    );
  });

  test('a model fails if one of its scripted setup steps is disabled or repeats for ever', async () => {
    await expect(check([{ type: 'Reset' }])).rejects.toThrow(/step 1 of the run is not enabled/);
    await expect(check([[{ type: 'Increment' }, { type: 'Reset' }]])).rejects.toThrow(
      /step 1 of the run does not end/,
    );
  });
});
