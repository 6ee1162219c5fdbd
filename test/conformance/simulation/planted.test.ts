/** What the simulation is for: bugs of shells, and a server that forgets its vote, are found, each by the property that it breaks. */
import { expect, it } from 'vitest';
import { type RunOptions, simulate } from '../../../conformance/simulation/run.ts';
import type { Plant } from '../../../conformance/simulation/servers.ts';
import {
  answersBeforeCommit,
  earlyRelease,
  forgetsItsVote,
  leadersClockStands,
  nobodyObjects,
  oldFoldersVote,
  readsWithoutRound,
  retriesAreNew,
  tellsTwice,
  tornWrites,
} from './plants.ts';

/** So many seeds are tried for each, from one on that is known to show it: whatever changes the order of events changes which ones do. */
const SEEDS = 60;

interface Planted {
  readonly name: string;
  readonly plant: Plant;
  readonly protocol: RunOptions['protocol'];
  readonly seed: number;
  /** The seeds that are tried, in place of those from `seed` on, and how long a run of them is. */
  readonly rare?: { readonly seeds: readonly number[]; readonly steps: number };
  readonly property: string;
  /** Whether old folders come back. They are left out where they would only hide the bug. */
  readonly oldFolders?: boolean;
  /** What the run says of it, beside other things. */
  readonly says?: string;
}

/** Few partitions last as long as it takes to elect another leader, and to write something that the first one does not know of. */
const LONG_PARTITIONS = [1333, 297, 1629, 1821, 1928, 2544, 2610, 3446];

const PLANTED: readonly Planted[] = [
  { name: 'messages leave before the disk write is made', plant: earlyRelease, protocol: 'raft', seed: 1, property: 'CommittedIsDurable' },
  { name: 'a leader answers before the commit', plant: answersBeforeCommit, protocol: 'multi-paxos', seed: 116, property: 'MachinesAgree' },
  { name: 'a retry is a new command', plant: retriesAreNew, protocol: 'multi-paxos', seed: 2, property: 'Linearizable' },
  {
    name: 'a leader reads without asking whether it leads',
    plant: readsWithoutRound,
    protocol: 'multi-paxos',
    seed: 43,
    property: 'Linearizable',
  },
  {
    name: 'a clock drifts more than leases allow for',
    plant: leadersClockStands,
    protocol: 'raft',
    seed: 1333,
    rare: { seeds: LONG_PARTITIONS, steps: 3000 },
    property: 'Linearizable',
  },
  {
    name: 'an old folder is not checked',
    plant: nobodyObjects,
    protocol: 'raft',
    seed: 22,
    property: 'LeaderCompleteness',
    oldFolders: true,
  },
  {
    name: 'a server with an old folder votes at once',
    plant: oldFoldersVote,
    protocol: 'multi-paxos',
    seed: 54,
    property: 'MachinesAgree',
    oldFolders: true,
  },
  { name: 'a vote is not written', plant: forgetsItsVote, protocol: 'raft', seed: 3, property: 'VoteIsFinal' },
  { name: 'half of what belongs together is written', plant: tornWrites, protocol: 'raft', seed: 111, property: 'NoError' },
  {
    name: 'a write ends twice',
    plant: tellsTwice,
    protocol: 'pull-raft',
    seed: 1,
    property: 'NoError',
    says: 'assertion failed: a write has ended twice',
  },
];

it.each(PLANTED)('$name: $property', ({ plant, protocol, seed: first, rare, property, says = '', oldFolders = false }) => {
  const found = new Set<string>();
  const { seeds, steps } = rare ?? { seeds: Array.from({ length: SEEDS }, (_, n) => first + n), steps: 500 };
  for (const seed of seeds) {
    if (found.has(property)) break;
    const { violation } = simulate({ protocol, nodes: 3, groups: 1, steps, seed, plant, without: oldFolders ? [] : ['old-folder'] });
    if (violation?.message.includes(says) === true) found.add(violation.property);
  }
  expect([...found]).toContain(property);
});
