/** The simulator finds planted bugs, each by the check that is meant for it. */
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
  ['a message leaves before its write is made', /^SentIsOnDisk/, earlyRelease, 'raft', CRASHES],
  ['a vote is not written', /^StateIsOnDisk.*votedFor/, forgetsItsVote, 'raft', CRASHES],
  ['a restart drops an entry', /^RestartRestores/, dropsLastEntry, 'pull-raft', CRASHES],
  ['a snapshot lacks its files', /^StateIsOnDisk.*lacks its file/, losesChunks, 'multi-paxos', CRASHES],
  ['a turn is written in two halves', /^StateIsOnDisk/, tornWrites, 'raft', CRASHES],
  ['a write ends twice', /^NoError.*a write has ended twice/, tellsTwice, 'pull-raft', CRASHES],
  ['a leader answers before the commit', /^AppliedIsCommitted/, answersBeforeCommit, 'multi-paxos', CRASHES],
  ['a retry is a new command', /^ExecutedOnce/, retriesAreNew, 'multi-paxos', ELECTIONS],
  ['a leader reads without asking whether it leads', /^ReadIsConfirmed/, readsWithoutRound, 'multi-paxos', CRASHES],
  ['a clock drifts more than leases allow for', /^(LeaseIsValid|Linearizable)/, leadersClockStands, 'raft', ELECTIONS],
  ['an old acknowledgement is counted', /^CountedWasGiven/, countsOld('AppendEntriesResponse', 'term'), 'raft', ELECTIONS],
];

it.each(PLANTED)('if %s, a run fails with %s', async (...planted) => {
  expect(await search(...planted)).toContainEqual(expect.stringMatching(planted[1]));
});
