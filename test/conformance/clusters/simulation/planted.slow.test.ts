/**
 * Planted bugs that need more seeds, mostly because they are detected only when they cause damage.
 */
import { expect, it } from 'vitest';
import { confirmsOldRounds, countsOld, nobodyObjects, oldFoldersVote } from './plants.ts';
import { ELECTIONS, OLD_FOLDERS, type Planted, search } from './search.ts';

const PLANTED: readonly Planted[] = [
  [
    'a round of an old term confirms a read',
    /^Linearizable/,
    confirmsOldRounds,
    'pull-raft',
    ELECTIONS,
  ],
  [
    'an old promise is counted',
    /^DecidedByQuorum/,
    countsOld('1b', 'bal'),
    'multi-paxos',
    ELECTIONS,
  ],
  [
    'an old folder is not checked',
    /^(LeaderCompleteness|ElectionSafety|CommittedIsDurable)/,
    nobodyObjects,
    'raft',
    OLD_FOLDERS,
  ],
  [
    'a server with an old folder votes at once',
    /^(LogsAgree|Agreement|CommittedIsDurable)/,
    oldFoldersVote,
    'multi-paxos',
    OLD_FOLDERS,
  ],
];

it.each(PLANTED)(
  'the fault simulator finds a bug that was planted in the server (bug: "%s", expected failure: %s)',
  async (...planted) => {
    expect(await search(...planted)).toContainEqual(expect.stringMatching(planted[1]));
  },
);
