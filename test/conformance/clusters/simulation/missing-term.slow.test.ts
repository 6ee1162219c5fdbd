/** MongoDB's SERVER-22136, on the servers' own code. */
import { expect, it } from 'vitest';
import type { Mix } from '../../../../conformance/clusters/simulation/mix.ts';
import { simulate } from '../../../../conformance/clusters/simulation/run.ts';
import { reportsWithoutTerm } from './plants.ts';
import { ELECTIONS } from './search.ts';

const mix: Mix = {
  ...ELECTIONS,
  pause: 200,
  server: { ...ELECTIONS.server, heartbeat: 50 },
  preference: 0,
  messages: { hold: 0, replay: 0 },
  leaders: { kinds: ['depose'], tenure: 300 },
};
const options = { protocol: 'pull-raft', nodes: 5, groups: 1, steps: 1500, mix } as const;

async function seedThatLosesAnEntry(): Promise<number> {
  for (let seed = 1; seed <= 200; seed++) {
    const { violation } = await simulate({ ...options, seed, plant: reportsWithoutTerm });
    if (/has committed another entry|do not have it on their disks/.test(violation?.message ?? ''))
      return seed;
  }
  throw new Error('no seed has lost a committed entry');
}

it('pull-raft survives a simulated run that would lose a committed entry if acknowledgements carried no term', async () => {
  const { violation, situations } = await simulate({
    ...options,
    seed: await seedThatLosesAnEntry(),
  });
  expect(violation).toBeUndefined();
  expect(situations.get('entries-from-follower')).toBeGreaterThan(0);
});
