import { expect, it } from 'vitest';
import { hasLostFolder, isSameCluster, newClusterId, type Roster } from '../../../../src/node/server/cluster-identity.ts';

/** In `a1 b2 / X`, the server a has folder 1, knows b by folder 2, and has the cluster id X. */
function roster(text: string): Roster {
  const [folders = '', clusterId] = text.split(' / ');
  return { name: text.charAt(0), clusterId, folders: Object.fromEntries(folders.split(' ').map((word) => [word.charAt(0), word])) };
}

it.each([
  ['a new folder joins', 'a1 b1 / X', 'c1', true],
  ['strangers with the same id connect', 'd1 / X', 'e1 / X', true],
  ['two ids that arose in one cluster do not split it', 'a1 b1 / X', 'c1 b1 / Y', true],
  ['acquaintances from before the upgrade stay together', 'a1 b1 c1', 'b1 a1 c2', true],
  ['a dispute about a later member does not split a cluster', 'a1 b1 d1', 'c1 b1 d2', true],
  ['another cluster is refused', 'a1 b1 / X', 'c2 b2 / Y', false],
  ['another cluster is refused before either has an id', 'a1 b1', 'c2 b2', false],
  ['a stranger is refused although it has heard of this server', 'a1 b1 / X', 'c2 b2 a1', false],
  ['another id is refused if no name is shared', 'a1 b1 / X', 'd2 e2 / Y', false],
])('%s', (_, one, other, expected) => {
  const [a, b, first] = [roster(one), roster(other), [...'abc']];
  expect([isSameCluster(a, b, first), isSameCluster(b, a, first)]).toEqual([expected, expected]);
});

it('a server believes that it has lost its folder only if it knows no third server', () => {
  expect(['b1', 'b1 c2', 'b1 a1', 'b2'].map((own) => hasLostFolder(roster(own), roster('c2 b2 a1')))).toEqual([true, true, false, false]);
});

it('the id from a later term is greater', () => {
  const ids = [9, 16, 2 ** 30, Number.MAX_SAFE_INTEGER].map(newClusterId);
  expect(ids.toSorted()).toEqual(ids);
});
