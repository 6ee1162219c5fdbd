import { expect, it } from 'vitest';
import { emptyTally } from '../../../../conformance/clusters/simulation/index.ts';
import { storyOf } from '../../../../conformance/clusters/simulation/seeds.ts';

it('the command that repeats a failed simulation has the failed seed, and every option that decides the run', async () => {
  const options = {
    protocol: 'raft',
    seed: 1,
    steps: 20,
    nodes: 1,
    groups: 2,
    without: ['loss', 'crash'],
  } as const;
  const failure = { seed: 7, steps: 5, kind: 'safety', property: 'NoError', message: '' } as const;
  const story = await storyOf([options], [{ ...emptyTally('raft'), failures: [failure] }], false);
  expect(story?.command).toBe(
    'lockstep simulate raft --seed 7 --steps 20 --nodes 1 --groups 2 --validate 0 --without loss,crash',
  );
});
