/** The simulator detects each planted bug with the check that is meant for it. */
import { expect, it } from 'vitest';
import {
  answersBeforeCommit,
  countsOld,
  dropsLastEntry,
  earlyRelease,
  forgetsItsVote,
  leadersClockStands,
  losesChunks,
  readsWithoutRound,
  retriesAreNew,
  tellsTwice,
  tornWrites,
} from './plants.ts';
import { CRASHES, ELECTIONS, type Planted, search } from './search.ts';

const PLANTED: readonly Planted[] = [
  ['a message is sent before its disk write', /^SentIsOnDisk/, earlyRelease, 'raft', CRASHES],
  ['a vote is not written', /^StateIsOnDisk.*votedFor/, forgetsItsVote, 'raft', CRASHES],
  ['a restart drops an entry', /^RestartRestores/, dropsLastEntry, 'pull-raft', CRASHES],
  [
    'a snapshot lacks its files',
    /^StateIsOnDisk.*lacks its file/,
    losesChunks,
    'multi-paxos',
    CRASHES,
  ],
  ['one atomic write is split in two', /^StateIsOnDisk/, tornWrites, 'raft', CRASHES],
  [
    'a write reports completion twice',
    /^NoError.*a write has ended twice/,
    tellsTwice,
    'pull-raft',
    CRASHES,
  ],
  [
    'a leader answers before the commit',
    /^AppliedIsCommitted/,
    answersBeforeCommit,
    'multi-paxos',
    CRASHES,
  ],
  ['a retry is a new command', /^ExecutedOnce/, retriesAreNew, 'multi-paxos', ELECTIONS],
  [
    'a leader reads without confirming its leadership',
    /^ReadIsConfirmed/,
    readsWithoutRound,
    'multi-paxos',
    CRASHES,
  ],
  [
    'a clock drifts more than leases allow for',
    /^(LeaseIsValid|Linearizable)/,
    leadersClockStands,
    'raft',
    ELECTIONS,
  ],
  [
    'an old acknowledgement is counted',
    /^CountedWasGiven/,
    countsOld('AppendEntriesResponse', 'term'),
    'raft',
    ELECTIONS,
  ],
];

it.each(PLANTED)(
  'the fault simulator finds a bug that was planted in the server (bug: "%s", expected failure: %s)',
  async (...planted) => {
    expect(await search(...planted)).toContainEqual(expect.stringMatching(planted[1]));
  },
);
