import { expect, it } from 'vitest';
import {
  hasLostDirectory,
  isSameCluster,
  newClusterId,
  type Roster,
} from '../../../../../src/node/server/membership/cluster-identity.ts';

/**
 * In `a1 b2 / X`, the server a has data directory 1, knows b by data directory 2, and has the
 * cluster id X.
 */
function roster(text: string): Roster {
  const [folders = '', clusterId] = text.split(' / ');
  return {
    name: text.charAt(0),
    clusterId,
    folders: Object.fromEntries(folders.split(' ').map((word) => [word.charAt(0), word])),
  };
}

it.each([
  ['a server with a new folder may join', 'a1 b1 / X', 'c1', true],
  ['servers that have never met connect if their cluster ids match', 'd1 / X', 'e1 / X', true],
  [
    'servers with different cluster ids connect if they know the same folder of a member',
    'a1 b1 / X',
    'c1 b1 / Y',
    true,
  ],
  [
    'servers that knew each other before cluster ids existed still connect',
    'a1 b1 c1',
    'b1 a1 c2',
    true,
  ],
  [
    'servers connect even if they disagree on the folder of a member that joined later',
    'a1 b1 d1',
    'c1 b1 d2',
    true,
  ],
  ['a server of another cluster is refused', 'a1 b1 / X', 'c2 b2 / Y', false],
  [
    'a server of another cluster is refused even before either cluster has an id',
    'a1 b1',
    'c2 b2',
    false,
  ],
  [
    'a server of another cluster is refused even if it knows this server’s folder',
    'a1 b1 / X',
    'c2 b2 a1',
    false,
  ],
  [
    'a server with a different cluster id and no member in common is refused',
    'a1 b1 / X',
    'd2 e2 / Y',
    false,
  ],
])(
  'two servers connect only if their stored ids show that they belong to the same cluster (case: %s)',
  (_, one, other, expected) => {
    const a = roster(one);
    const b = roster(other);
    const first = [...'abc'];
    expect([isSameCluster(a, b, first), isSameCluster(b, a, first)]).toEqual([expected, expected]);
  },
);

it('a server detects that its data directory was replaced when a peer remembers a different data directory id for it', () => {
  const how = {
    isBootstrapNode: false,
    isOpen: true,
    isEdited: false,
    hasSameSettings: true,
    isNamed: false,
  };
  expect(
    ['b1', 'b1 c2', 'b1 a1', 'b2'].map((own) =>
      hasLostDirectory(roster(own), roster('c2 b2 a1'), how),
    ),
  ).toEqual([true, true, false, false]);
});

it('cluster ids generated in increasing terms sort in the order of those terms', () => {
  const ids = [9, 16, 2 ** 30, Number.MAX_SAFE_INTEGER].map(newClusterId);
  expect(ids.toSorted()).toEqual(ids);
});
