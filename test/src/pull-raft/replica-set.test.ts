import { expect, test } from 'vitest';
import { arbiters, reconfig } from '../../../src/pull-raft/index.ts';

const constants = (names: string[]) => ({
  servers: names,
  initMembers: names,
  electable: [names],
  arbiters: ['10'],
  maxIndex: 1,
  maxVersion: 3,
});

// The actions compare sets as sorted lists, so another order would look like another set.
test.each([
  ['without arbiters', reconfig],
  ['with arbiters', arbiters],
])('a replica set %s starts alike in any order of its names', (_, { replicaSet }) => {
  const [shuffled] = replicaSet(constants(['b', '10', 'ab', 'B'])).init();
  const [sorted] = replicaSet(constants(['10', 'B', 'ab', 'b'])).init();
  expect(shuffled).toEqual(sorted);
});
