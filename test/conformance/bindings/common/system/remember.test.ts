/** The memoised model of a system takes exactly the same steps as the plain `perform`. */
import { describe, expect, it } from 'vitest';
import { rememberingModel } from '../../../../../conformance/bindings/common/system/model.ts';
import { Random } from '../../../../../conformance/checker/index.ts';
import { client } from '../../../../../src/client/index.ts';
import type { Assembly, System, Tagged } from '../../../../../src/core/index.ts';
import { paxos } from '../../../../../src/paxos/index.ts';
import { raft } from '../../../../../src/raft/index.ts';
import { initial, perform } from '../../../../../src/system/index.ts';
import { config as clientConfig } from '../../../../src/client/models.ts';
import { deepFreeze } from '../../../../src/freeze.ts';
import { config as paxosConfig } from '../../../../src/paxos/models.ts';
import { config as raftConfig } from '../../../../src/raft/models.ts';
import { type ToyAction, toy } from '../../../../src/system/toy.ts';

/** Walks randomly and compares all steps of each state. Returns the number of steps compared. */
function compare<C, S extends object, I extends Tagged, M extends object, D, A extends Tagged>(
  assembly: Assembly<C, S, I, M, D, A>,
  c: C,
  seed: number,
): number {
  const model = rememberingModel(assembly, c);
  const random = new Random(seed);
  let plain: System<S, M> = initial(assembly, c);
  let state = model.init()[0];
  let steps = 0;
  for (let n = 0; n < 60; n++) {
    if (state === undefined) throw new Error('no initial state');
    const here: System<S, M> = state;
    expect(here).toEqual(plain);
    const all = [
      ...assembly.actions(c),
      ...plain.network.flatMap((m) => assembly.deliveries?.(c, m) ?? []),
    ];
    const expected = all.flatMap(
      (action) => perform(assembly, c, deepFreeze(plain), assembly.move(c, action)) ?? [],
    );
    // The first pass computes the steps, and the second reads them from the cache.
    const found = [...model.actions(here)].flatMap(
      (action) => model.next(deepFreeze(here), action) ?? [],
    );
    const again = [...model.actions(here)].flatMap((action) => model.next(here, action) ?? []);
    expect(again).toEqual(found);
    // Sets are compared, because the memoised model merges equal actions of different messages.
    expect(new Set(found.map((t) => JSON.stringify(t)))).toEqual(
      new Set(expected.map((t) => JSON.stringify(t))),
    );
    steps += found.length;
    state = found[random.below(found.length)];
    const same = expected.find((t) => JSON.stringify(t) === JSON.stringify(state));
    if (same === undefined) throw new Error('a step that is no step');
    plain = same;
  }
  return steps;
}

describe('the memoised model of a system', () => {
  it.each([1, 2, 3])(
    'the Paxos code reaches the same next states with and without memoization (seed %i)',
    (seed) => {
      expect(compare(paxos, paxosConfig(2), seed)).toBeGreaterThan(100);
    },
  );

  it.each([1, 2, 3])(
    'the client-session code reaches the same next states with and without memoization (seed %i)',
    (seed) => {
      expect(
        compare(
          client,
          clientConfig({ refuses: seed === 3, time: [0, 1], forgetful: ['c1'] }),
          seed,
        ),
      ).toBeGreaterThan(100);
    },
  );

  it.each([1, 2, 3])(
    'the Raft code reaches the same next states with and without memoization (seed %i)',
    (seed) => {
      expect(compare(raft, raftConfig({ preVote: seed === 3 }), seed)).toBeGreaterThan(100);
    },
  );
});

describe('sharing between equal states', () => {
  it('two states share one network object in memory if the same messages were sent in a different order', () => {
    const model = rememberingModel(toy('set'), { names: ['a', 'b'] });
    const pings: readonly ToyAction[] = [
      { type: 'Ping', from: 'a', to: 'b' },
      { type: 'Ping', from: 'b', to: 'a' },
    ];
    const reached = (actions: readonly ToyAction[]) =>
      actions.reduce((s, action) => s && model.next(deepFreeze(s), action), model.init()[0]);
    const one = reached(pings);
    expect(one?.network).toHaveLength(2);
    const other = reached([...pings].reverse());
    expect(other?.network).toBe(one?.network);
    expect(other?.processes).toBe(one?.processes);
  });
});
