/** The long schedules, the shared clock, and nodes that show less than their whole state. */
import { describe, expect, it } from 'vitest';
import { withSchedule } from '../../../../conformance/clusters/index.ts';
import type { RaftBinding } from '../../../../conformance/clusters/raft-kit/index.ts';
import type { Feature, Nodes } from '../../../../conformance/clusters/raft-kit/nodes.ts';
import { gapsIn } from '../../../../conformance/runner/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { fullBinding } from './full-planted.ts';
import { BUGS, bindingOf, edited, type Options, reportOf, stateOf } from './planted.ts';

const IGNORES_HEARTBEATS = BUGS['ignores empty heartbeats when it resets its timer'];

describe('the rules about time', () => {
  it.each([
    [undefined, ['LeaderStays']],
    [false, []],
  ])('with sharedClock: %s, fail with %j', async (sharedClock, failed) => {
    const { rules } = await reportOf(
      bindingOf(IGNORES_HEARTBEATS, { runs: 2, nodes: [3], sharedClock }),
    );
    expect(rules).toEqual(failed);
  });

  it.each([
    ['heartbeats that are slower than the shortest timeout', { ', 50)': ', 190)' }, 'LeaderStays'],
    ['the same fixed timeout on all nodes', { '150 * Math.random()': '0' }, 'RecoversInTime'],
  ])('notice %s', async (_, edits, rule) => {
    expect(
      (await reportOf(withSchedule(bindingOf(edits), 'nodes 3; heal on one clock'))).rules,
    ).toEqual([rule]);
  });

  it.each([310, 400, 470, 2000])(
    'notice ignored heartbeats with timeouts from %i ms',
    async (least) => {
      const edits = { ...IGNORES_HEARTBEATS, ', 50)': ', 100)', '150 + 150 *': `${least} + 100 *` };
      expect(
        (await reportOf(bindingOf(edits, { runs: 1, longRatio: 0, nodes: [3] }))).rules,
      ).toEqual(['LeaderStays']);
    },
  );

  it('are counted in the verdict', async () => {
    const { claim } = await expectLockstep(bindingOf({}), {
      schedule: 'nodes 3; heal on one clock',
    });
    expect(claim).toContain('RecoversInTime in 1 schedule and LeaderStays in 1.');
  });

  it('are refused in a saved schedule for nodes without timers of their own', async () => {
    await expect(
      expectLockstep(bindingOf({}, { tick() {} }), { schedule: 'nodes 3; heal on one clock' }),
    ).rejects.toThrow('needs nodes with their own timers');
  });
});

it('a follower that drops acknowledged entries for a late snapshot loses a committed entry', async () => {
  const edits = {
    'this.commitIndex) this.adopt(snapshot);':
      'this.commitIndex) { this.log = []; this.adopt(snapshot); }',
  };
  const without = Object.fromEntries(
    ['query', 'transfer', 'reconfigure', 'acknowledges'].map((hook) => [hook, undefined]),
  );
  const { findings } = await reportOf(fullBinding(edits, { ...without, nodes: [3], runs: 150 }));
  expect(
    findings.find(({ rule }) => rule === 'LeaderCompleteness')?.schedule.split(';').length,
  ).toBeLessThan(40);
});

it('a wait that fires several timers is not taken for one wrong step', async () => {
  const queued: Options['deliver'] = (node, message, from) =>
    setTimeout(() => node.receive(from, message), message.type === 'RequestVote' ? 6 : 3);
  const elects =
    'nodes 3; timer n1; deliver n1>n2 1; deliver n1>n3 1; wait n2; wait n3; deliver n2>n1 1; wait n1';
  const schedule = `${elects}; submit n1; timer n3; deliver n1>n2 3; deliver n3>n2 1; wait n2 for 8`;
  const { rules, result } = await reportOf(
    withSchedule(bindingOf({}, { deliver: queued, level: 'steps' }), schedule),
  );
  expect([rules, gapsIn(result.caveats)]).toEqual([[], []]);
});

it('a wrong step is reported even if the code does not repeat it', async () => {
  let restarts = 0;
  const Node = edited({});
  const restart: Options['restart'] = (old, { node, peers, send }) =>
    new Node(node, peers, send, restarts++ === 0 ? undefined : old.disk);
  const schedule = 'nodes 3; wait n2 for 8; timer n1; restart n1';
  const { rules } = await reportOf(
    withSchedule(bindingOf({}, { restart, level: 'steps' }), schedule),
  );
  expect(rules).not.toEqual([]);
});

it('a message that cannot be copied is an error of the binding, even if the node catches it', async () => {
  const edits = {
    'this.send = send;':
      'this.send = (to, message) => { try { send(to, { ...message, reply() {} }); } catch {} };',
  };
  await expect(expectLockstep(bindingOf(edits))).rejects.toThrow('A message must be data');
});

/**
 * Only adapters in other languages announce these features, so the test adds them to the first
 * reply.
 */
function announcing(features: readonly Feature[], binding: RaftBinding): RaftBinding {
  const start = (root: string): Nodes => {
    const nodes = binding.kit.start(root);
    const create = nodes.create.bind(nodes);
    nodes.create = function* (name, names) {
      const output = yield* create(name, names);
      return 'error' in output
        ? output
        : {
            ...output,
            status: { ...output.status, supports: [...output.status.supports, ...features] },
          };
    };
    return nodes;
  };
  return { ...binding, kit: { ...binding.kit, start } };
}

describe.each<Feature[]>([['hiddenLog'], ['hiddenLog', 'guessedLog']])(
  'with hidden logs (%#)',
  (...features) => {
    it('a lost entry shows in the applied commands, and the report shows a log only as a guess', async () => {
      const binding = bindingOf(BUGS['loses its last entry in a restart'], {
        nodes: [3],
        runs: 10,
      });
      const { rules, details } = await reportOf(announcing(features, binding));
      expect(rules).toContain('StateMachineSafety');
      expect(rules).not.toContain('LeaderCompleteness');
      for (const shown of [/c\d@\d/, /drops c\d/, /guessed log/])
        expect(shown.test(details)).toBe(features.includes('guessedLog'));
    });

    it('a wrong log causes no report', async () => {
      const read: Options['read'] = (node) => ({
        ...stateOf(node),
        log: node.disk.log.toReversed(),
        commitIndex: node.disk.log.length,
      });
      const { claim } = await expectLockstep(
        announcing(features, bindingOf({}, { read, level: 'steps', runs: 10 })),
      );
      expect(claim).toContain('the rules about logs were not checked');
      expect(claim).not.toContain('Figure 3');
    });
  },
);
