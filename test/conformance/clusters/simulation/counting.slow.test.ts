/** The simulator counts only the faults and features that a run really had. */
import { expect, it } from 'vitest';
import { tallyOf } from '../../../../conformance/clusters/simulation/index.ts';
import type { Mix } from '../../../../conformance/clusters/simulation/mix.ts';
import {
  type RunOptions,
  type RunReport,
  simulate,
} from '../../../../conformance/clusters/simulation/run.ts';
import type { Plant } from '../../../../conformance/clusters/simulation/servers.ts';
import { FAULT_KINDS } from '../../../../src/node/server/simulation/faults.ts';
import { CRASHES, ELECTIONS } from './search.ts';

const CALM: Mix = { ...CRASHES, plan: { ...CRASHES.plan, kinds: [] } };

function run(mix: Partial<Mix>, more: Partial<RunOptions> = {}): Promise<RunReport> {
  return simulate({ protocol: 'raft', nodes: 3, groups: 1, steps: 300, seed: 1, mix, ...more });
}

it('a run with operations but without faults has tested nothing', async () => {
  const report = await run({ ...CALM, operations: ['settings'] }, { steps: 2000 });
  expect([...report.faults.keys()]).toEqual(['settings']);
  expect(tallyOf('raft', report).idle).toEqual([1]);
});

it('a run waits for its first fault, even after an operation', async () => {
  const { faults } = await run(
    {
      ...CRASHES,
      plan: { ...CRASHES.plan, gap: 20_000 },
      pause: 5000,
      operations: ['mixed-leases'],
    },
    { steps: 10 },
  );
  expect(faults.has('crash')).toBe(true);
});

it.each([
  ['no fault', FAULT_KINDS],
  ['only a fault that lasts for the whole run', FAULT_KINDS.filter((kind) => kind !== 'loss')],
])('a run ends after its steps if it can have %s', async (_, without) => {
  expect((await run({}, { without })).time).toBeLessThan(60_000);
});

const refusesHandovers: Plant = {
  protocol: (runnable) => ({
    ...runnable,
    step: (c, i, state, event) =>
      event.type === 'TransferLeadership'
        ? { state, send: [], taken: [] }
        : runnable.step(c, i, state, event),
  }),
};

it.each([
  ['accepts', {}, true],
  ['refuses', { plant: refusesHandovers }, false],
])(
  'a leadership transfer counts as a re-election only if the leader takes it (the leader %s)',
  async (_, options, isCounted) => {
    const said: string[] = [];
    const { faults, pairs } = await run(ELECTIONS, {
      ...options,
      steps: 1000,
      say: (text) => said.push(text),
    });
    expect(said).toContainEqual(expect.stringContaining('is asked to transfer leadership'));
    expect([faults.has('re-elect'), pairs.has('raft + re-elect')]).toEqual([isCounted, isCounted]);
  },
);

it.each([
  ['leases', 'mixed-leases', '"leaseReads":true'],
  ['pipelining', 'settings', '"pipeline":[28]'],
] as const)(
  '%s overlaps with a fault only if the running server has that setting',
  async (feature, operation, setting) => {
    const outcomes = new Set<boolean>();
    for (let seed = 1; seed <= 20; seed++) {
      // The first fault ends the run, so it meets only the settings of the last restart.
      const plan = { ...CRASHES.plan, kinds: ['clock-jump' as const], gap: 8000 };
      const said: string[] = [];
      const mix: Mix = { ...CALM, plan, pause: 1000, operations: ['settings', operation] };
      const { pairs } = await run(mix, {
        seed,
        nodes: 1,
        steps: 1,
        say: (text) => said.push(text),
      });
      const before = said.slice(
        0,
        said.findIndex((text) => text.includes('the date of')),
      );
      const restart = before.findLastIndex((text) => text.includes('restarts with'));
      if (restart < 0) continue;
      const isOn =
        new RegExp(setting).test(before[restart] ?? '') &&
        before.slice(restart).some((text) => text.endsWith('n1 starts'));
      expect([seed, pairs.has(`clock-jump + ${feature}`)]).toEqual([seed, isOn]);
      outcomes.add(isOn);
    }
    expect(outcomes.size).toBe(2);
  },
);
