/** The replay's comparisons of states, with a codec that adds a default. */
import { describe, expect, it } from 'vitest';
import { Replay } from '../../../../conformance/clusters/simulation/checks/replay.ts';
import { librarySubject } from '../../../../conformance/clusters/simulation/members.ts';
import { asGiven } from '../../../../src/core/assert.ts';

type Jobs = readonly { readonly id: number; readonly retries?: number }[];

const initial: Jobs = [{ id: 1 }, { id: 2, retries: 3 }];
const machine = {
  initial,
  apply: (jobs: Jobs) => ({ state: jobs }),
  codec: {
    state: {
      encode: (jobs: Jobs) => jobs,
      decode: (jobs: Jobs) => jobs.map((job) => ({ retries: 0, ...job })),
    },
  },
};

/** A replay whose state lacks the default. */
function replayed() {
  const replay = new Replay({
    subject: librarySubject(asGiven({ machine, command: () => null })),
    restored: () => ({ state: initial }),
    sessionTimeout: 1000,
    rounds: asGiven({}),
    findings: asGiven({}),
    now: () => 0,
  });
  replay.commit(undefined);
  const current = Reflect.get(replay, 'machine').current();
  const compare = (state: Jobs, changes = {}): void =>
    replay.compare('a', 1, {
      ...current,
      machine: { ...current.machine, value: { state }, ...changes },
    });
  return { replay, compare };
}

const loaded = machine.codec.state.decode(initial);

it("a server's state and a restored state agree with the replay although they have more defaults", () => {
  const { replay, compare } = replayed();
  expect(() => compare(loaded)).not.toThrow();
  expect(replay.leadsTo(1, [], { state: loaded })).toBe(true);
});

describe('the replay reports a snapshot', () => {
  it.each<[string, Jobs, string]>([
    ['has lost an item', loaded.slice(0, 1), 'state'],
    ['has lost a property that has a default', [{ id: 1 }, { id: 2 }], 'state[1].retries'],
    ['has changed the order of a list', loaded.toReversed(), 'state[0].retries'],
    [
      'has a value other than the default',
      loaded.with(0, { id: 1, retries: 1 }),
      'state[0].retries',
    ],
  ])('that %s', (_, state, path) => {
    const { replay, compare } = replayed();
    expect(() => compare(state)).toThrow(`at ${path}:`);
    expect(replay.leadsTo(1, [], { state })).toBe(false);
  });

  it('that has the right state, but another time', () => {
    expect(() => replayed().compare(loaded, { time: 5 })).toThrow('at time:');
  });
});
