/**
 * The verdicts of a trial, on servers that only send what the test says. `a` leads `b`, and
 * `removed` is no member.
 */
import { expect, it } from 'vitest';
import { largePadding, smallPadding } from '../../../../conformance/clusters/simulation/copies.ts';
import { SlowLinks } from '../../../../conformance/clusters/simulation/slow-links.ts';
import { Network } from '../../../../src/node/server/simulation/network.ts';
import type { World } from '../../../../src/node/server/world/world.ts';
import { randomOf } from '../../../../src/replica/random.ts';

function serverOf(self: string) {
  const view = {
    leader: 'a',
    role: self === 'a' ? 'leader' : 'follower',
    term: self === 'removed' ? 1 : 2,
    voters: ['a', 'b'],
    learners: [],
  };
  const group = { loop: { view }, replica: { payloadOf() {} } };
  return {
    view,
    server: {
      settings: { self, election: 1000, gateway: { client: self } },
      groups: [group],
      rollbacks: { status: () => ({}) },
    },
  };
}

function trial() {
  const nodes = { a: serverOf('a'), b: serverOf('b'), removed: serverOf('removed') };
  type Name = keyof typeof nodes;
  const network = new Network(randomOf(1, 'network'));
  const links = new SlowLinks({
    machines: {
      now: 0,
      network,
      names: Object.keys(nodes),
      process: (name: Name) => nodes[name],
    },
    random: () => ({ next: () => 0.05, chance: () => false, pick: () => 1 }),
    settings: { election: 1000 },
    groups: [0],
    watch: { configurationsOf: () => [] },
    mix: { preference: 0 },
    findings: { count() {} },
    say() {},
  } as never);
  const worlds = new Map<string, World>();
  for (const [name, node] of Object.entries(nodes))
    links.start({ now: () => 0, after() {}, send() {} } as never, (world) => {
      worlds.set(name, world);
      return node as never;
    });
  links.beginTrial();
  function send(from: Name, term: number, m = ''): void {
    nodes[from].view.term = term;
    worlds.get(from)?.send('b', [{ kind: 'protocol', group: 0, m }]);
  }
  return { links, send, network };
}

it.each([
  [[2, 1], true],
  [[2, 2], false],
  [[3], false],
])('SentOnce for large commands with %j copies is %s', (counts, holds) => {
  const { links, send } = trial();
  let commands = 0;
  for (const copies of counts) {
    const command = largePadding(++commands, 2);
    for (let n = 0; n < copies; n++) send('a', 2, command);
  }
  if (holds) expect(() => links.endTrial()).not.toThrow();
  else expect(() => links.endTrial()).toThrow('over links without loss');
});

it.each([
  ['allows one repeated message', [[1, 2], [1, 2], [3]], true],
  ['rejects two repeated messages', [[1], [1], [2], [2]], false],
  ['rejects three copies', [[1], [1, 1]], false],
])('SentOnce for small commands %s', (_, messages, holds) => {
  const { links, send } = trial();
  for (const commands of messages) send('a', 2, commands.map(smallPadding).join());
  if (holds) expect(() => links.endTrial()).not.toThrow();
  else expect(() => links.endTrial()).toThrow('over links without loss');
});

it('the cluster is not calm while old messages wait on a link', () => {
  const { links, network } = trial();
  network.delays('b', 'a', 100, 0);
  expect(links.isCalm()).toBe(true);
  network.delays('b', 'a', 500_000, 0);
  expect(links.isCalm()).toBe(false);
});

it('an election that a removed server begins is not judged', () => {
  const { links, send } = trial();
  send('removed', 3);
  send('a', 4);
  expect(() => links.endTrial()).not.toThrow();
});

it('an election that a removed server began before the trial is not judged', () => {
  const { links, send } = trial();
  send('removed', 3);
  links.beginTrial();
  send('a', 3);
  expect(() => links.endTrial()).not.toThrow();
});

it('a removed server that only learns of terms does not excuse an election', () => {
  const { links, send } = trial();
  send('removed', 2);
  send('a', 3);
  send('removed', 3);
  expect(() => links.endTrial()).toThrow('changed the leaders');
});
