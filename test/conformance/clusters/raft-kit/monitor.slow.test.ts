/**
 * The monitor repeats the specification's rules in TypeScript, so the two are compared on many
 * histories.
 */
import { expect, it } from 'vitest';
import { Random } from '../../../../conformance/checker/index.ts';
import { Clients } from '../../../../conformance/clusters/raft-kit/clients.ts';
import { Dice } from '../../../../conformance/clusters/raft-kit/faults.ts';
import { Judge } from '../../../../conformance/clusters/raft-kit/judge.ts';
import { Monitor } from '../../../../conformance/clusters/raft-kit/monitor.ts';
import { PROPERTIES } from '../../../../conformance/clusters/raft-kit/rules.ts';
import { namesOf } from '../../../../conformance/clusters/raft-kit/schedule.ts';
import { UNSTARTED, ViewReader } from '../../../../conformance/clusters/raft-kit/view.ts';

const SEED = Number(process.env.SEED ?? 1);

/**
 * Nodes that make Raft's moves without its guards. Each history leaves out some moves, so that its
 * rules break late or never.
 */
function historyOf(names: readonly string[], seed: number) {
  const dice = new Dice(Random.forRun(SEED, seed));
  const clients = new Clients();
  const monitor = new Monitor(names, clients.commands);
  const reader = new ViewReader(names, new Set(), monitor.committed);
  const nodes = names.map((name) => ({
    name,
    view: UNSTARTED,
    shown: {
      term: 0,
      role: 'follower',
      log: [] as { term: number; command: string }[],
      commitIndex: 0,
      applied: [] as string[],
      members: names,
      oldMembers: names.slice(0, 0),
    },
  }));
  type Shown = (typeof nodes)[number]['shown'];
  const upTo = (most: number) => dice.random.below(most + 1);
  const anyCommand = () => `c${1 + upTo(clients.commands.length)}`;
  const usual: ((own: Shown, other: Shown) => Partial<Shown>)[] = [
    ({ term }) => ({ term: term + 1, role: 'candidate' }),
    ({ role }) => (role === 'candidate' ? { role: 'leader' } : {}),
    (own, { term }) => (term > own.term ? { term, role: 'follower' } : {}),
    ({ role, term, log }) =>
      role === 'leader'
        ? { log: [...log, { term, command: dice.chance(80) ? clients.ask('submit', 0) : '' }] }
        : {},
    (own, { role, term, log, members }) =>
      role === 'leader' && term >= own.term ? { role: 'follower', term, log, members } : {},
    ({ role, log }, other) => ({
      commitIndex: role === 'leader' ? log.length : Math.min(log.length, other.commitIndex),
    }),
    ({ log, commitIndex }) => ({
      applied: log.slice(0, commitIndex).map(({ command }) => command),
    }),
  ];
  const wild: typeof usual = [
    ({ term }) => ({ term: upTo(term + 1) }),
    () => ({ role: dice.pick(['follower', 'candidate', 'leader']) }),
    ({ log }) => ({ log: log.slice(0, upTo(log.length)) }),
    ({ log, term }) => ({
      log: log.toSpliced(upTo(log.length), 1, { term: upTo(term), command: anyCommand() }),
    }),
    ({ log }) => ({ commitIndex: upTo(log.length + 1) }),
    ({ applied }) => ({ applied: [...applied, anyCommand()] }),
    ({ applied }) => ({ applied: applied.toSpliced(upTo(applied.length), 1) }),
    ({ members }) => ({
      members: names.filter(() => dice.chance(75)),
      oldMembers: dice.chance(30) ? [...members] : [],
    }),
  ];
  const moves = [
    ...usual,
    ...usual.slice(1),
    ...usual.slice(1),
    ...wild.filter(() => dice.chance(25)),
  ];

  for (let step = 0; step < 60; step++) {
    const node = nodes[step] ?? dice.pick(nodes);
    const others = nodes.filter((other) => other !== node);
    for (let left = dice.pick([1, 1, 2, 3]); left > 0; left--)
      Object.assign(node.shown, dice.pick(moves)(node.shown, dice.pick(others).shown));
    node.view = reader.read(node.shown, node.view, []);
    // Sharing with the last view must never hide a change.
    expect(node.view).toEqual(new ViewReader(names, new Set(), []).read(node.shown, UNSTARTED, []));
    const event = step < names.length ? 'start' : dice.chance(4) ? 'restart' : 'step';
    monitor.observe({
      node: node.name,
      event,
      view: node.view,
      submitted: clients.commands.length,
      confirmed: dice.chance(3) ? [anyCommand()] : [],
    });
  }
  return { monitor, clients, goals: new Map() };
}

it.each([2, 3, 4])(
  'with %i nodes, the monitor and the specification name the same first step for every broken rule',
  (size) => {
    const judge = new Judge(namesOf(size), undefined);
    const histories = Array.from({ length: 400 }, (_, seed) => historyOf(namesOf(size), seed));
    for (const history of histories) judge.confirm(history, false);
    for (const rule of PROPERTIES)
      expect(new Set(histories.map(({ monitor }) => monitor.firstBroken.has(rule))), rule).toEqual(
        new Set([true, false]),
      );
  },
);

it('the specification notices a missed violation, an invented one, and a wrong claim of progress', () => {
  const names = namesOf(3);
  const judge = new Judge(names, undefined);
  for (const rule of PROPERTIES) {
    const history = historyOf(names, 0);
    const { firstBroken, observations } = history.monitor;
    if (!firstBroken.delete(rule)) firstBroken.set(rule, observations[5] ?? expect.fail());
    expect(() => judge.confirm(history, false)).toThrow(`disagree about ${rule}`);
  }
  const history = historyOf(names, 0);
  history.goals.set('AllHaveApplied', {
    name: 'AllHaveApplied',
    nodes: names,
    commands: ['c99'],
    holds: true,
    observed: 10,
  });
  expect(() => judge.confirm(history, false)).toThrow('disagree about AllHaveApplied');
});
