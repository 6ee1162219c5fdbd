/** The plain explanations of each built-in protocol's properties. */
import { itemsOf, numberOf } from '../scenes/table.ts';
import {
  committedWithoutVoters,
  twoChosenByVoters,
  unreadyVoterProposed,
  valueNotRequested,
  voteAbovePromise,
  voteForgotten,
  voteNotProposed,
  voterNotCaughtUp,
} from './choices.ts';
import {
  arbiterHoldsData,
  configFell,
  configFromNowhere,
  configNotConfirmed,
  firstConfigSent,
  formerMemberMayStand,
  primaryTookConfig,
  twoConfigsWithOneId,
  versionSkipped,
  voterWasNoLearner,
} from './configs.ts';
import { duel } from './duel.ts';
import { leaseOutlived, matchIndexFell, resendsConfirmed, termFell, twoLeaders, voteChanged } from './leaders.ts';
import {
  commitIndexFell,
  commitPointOutsideLog,
  committedTwice,
  entryNotDurable,
  leaderLacksEntry,
  leaderRemovedEntry,
  logsConflict,
  primaryCopiedEntry,
  rolledBackCommitted,
  termsOutOfOrder,
  wrongCommit,
} from './logs.ts';
import type { Explain, Explanations } from './moment.ts';
import {
  committedUnchosen,
  learnedAnother,
  learnedUnchosen,
  promiseBroken,
  promiseBrokenInSlot,
  twoChosen,
  twoChosenInSlot,
  twoProposals,
  twoProposalsInSlot,
} from './paxos.ts';
import {
  ballotTooHigh,
  foreignBallot,
  leadsWithoutVoters,
  promiseNotAsked,
  proposedTooFarAhead,
  proposedWithoutLeading,
  proposedWithoutPromises,
} from './proposals.ts';
import { answeredReadKept, readDropped, readTakenTooEarly, readTakenTwice, staleRead, staleReadIndex } from './reads.ts';
import {
  committedTooEarly,
  confirmedTooMuch,
  copiedFromOldLeader,
  electedByMinority,
  logNeverWritten,
  removedWithoutConflict,
  votedForStaleLog,
} from './replication.ts';
import { badHandOver, messageToItself, nextIndexFell, oldPromiseKept, replyWithoutRequest, voteNotGiven } from './replies.ts';
import {
  actsAsLeader,
  followerCommitted,
  leaseKept,
  leftovers,
  nonVoterStands,
  primaryStillCopies,
  progressKept,
  repliedWithoutPromise,
  resignedWithoutReason,
  roleSkipped,
  rollbackUncounted,
  termRaisedAlone,
  voterLacksEntries,
  writesDuringHandOver,
} from './roles.ts';
import {
  chunksSkipped,
  snapshotAheadOfCommit,
  votesInSnapshot,
  wrongChunks,
  wrongMachine,
  wrongRetained,
  wrongSnapshot,
  wrongSnapshotHeader,
} from './snapshots.ts';
import {
  commandBeforeNoOp,
  copiedFromWrongSource,
  countedReportWithoutTerm,
  ownPositionStored,
  positionFell,
  reportFromLaterTerm,
  rolledBackForOlderLog,
} from './sources.ts';
import { either } from './state.ts';
import { withSent } from './step.ts';

const disagreeOnCommit: Explain = (now) => committedTwice(now) ?? wrongCommit(now);

const forbiddenStep: Explain = either(
  termFell,
  voteChanged,
  leaderRemovedEntry,
  electedByMinority,
  votedForStaleLog,
  committedTooEarly,
  removedWithoutConflict,
  logsConflict,
  copiedFromOldLeader,
  confirmedTooMuch,
);

/** Raft and pull-based Raft, with their variants. */
const RAFT: Explanations = {
  ElectionSafety: twoLeaders,
  ReadsAreLinearizable: staleRead,
  RefinesReplicatedLog: committedTwice,
  CommitsAgree: committedTwice,
  NoRollbackBehindCommitPoint: rolledBackCommitted,
  LeaderCompleteness: leaderLacksEntry,
  CommittedIsDurable: entryNotDurable,
  StateMachineSafety: either(disagreeOnCommit, wrongMachine),
  CommitPointInLog: commitPointOutsideLog,
  CommitPointIsCommitted: disagreeOnCommit,
  LogMatching: logsConflict,
  LeaseIsAlone: leaseOutlived,
  LeaderAppendOnly: leaderRemovedEntry,
  PrimaryAppendOnly: (now) => leaderRemovedEntry(now) ?? primaryCopiedEntry(now),
  MonotonicTerm: termFell,
  VoteIsFinal: voteChanged,
  MonotonicCommitIndex: commitIndexFell,
  MonotonicCommitPoint: commitIndexFell,
  NextIndexAboveMatchIndex: resendsConfirmed,
  MonotonicMatchIndex: matchIndexFell,
  CommittedOnlyGrows: committedTwice,
  EtcdMonotonicCommitIndex: commitIndexFell,
  LogsAreWritten: logNeverWritten,
  SnapshotsAreCommitted: wrongSnapshotHeader,
  SnapshotsStay: removedWithoutConflict,
  RollbacksAreCounted: rollbackUncounted,
  TermNeedsMajority: termRaisedAlone,
  StatesInOrder: roleSkipped,
  StateHasItsOwn: either(leftovers, progressKept, primaryStillCopies),
  OnlyVotersStand: nonVoterStands,
  OnlyLeadersCommit: followerCommitted,
  OnlyLeadersHaveLeases: leaseKept,
  MajoritiesDecide: electedByMinority,
  VotersHaveCaughtUp: voterLacksEntries,
  TransferIsToEqual: withSent(badHandOver),
  HandsOverToVoter: withSent(badHandOver),
  CountedHaveAnswered: voteNotGiven,
  ResponsesHaveRequests: withSent(replyWithoutRequest),
  ConfigsAreTold: withSent(either(messageToItself, replyWithoutRequest, firstConfigSent)),
  NextIndexBackOnRefusal: nextIndexFell,
  NoReadIsLost: readDropped,
  ReadsAreKept: readDropped,
  ReadsWaitOnce: readTakenTwice,
  ReadersKnowCommitted: readTakenTooEarly,
  TermsGrow: termsOutOfOrder,
  TermsBeginWithNoOp: commandBeforeNoOp,
  OnlyLeadersLead: withSent(actsAsLeader),
  EtcdStatesInOrder: either(roleSkipped, resignedWithoutReason),
  TransferStopsRequests: writesDuringHandOver,
  RepliesArePromises: withSent(repliedWithoutPromise),
  RetainedAreCommitted: wrongRetained,
  OffsetsAreAcknowledged: chunksSkipped,
  EntriesAreFromSource: copiedFromWrongSource,
  SyncEntriesAreFromSource: copiedFromWrongSource,
  RollbackIsForNewer: rolledBackForOlderLog,
  MonotonicLastPosition: positionFell,
  PositionsAreReported: reportFromLaterTerm,
  OneChangeAtATime: voterWasNoLearner,
  MonotonicConfig: configFell,
  ConfigsHaveMakers: configFromNowhere,
  PrimaryMakesConfigs: primaryTookConfig,
  OneConfigPerId: twoConfigsWithOneId,
  ConfirmedHaveAnswered: configNotConfirmed,
  ArbitersHoldNothing: arbiterHoldsData,
  RefinesRaftLog: forbiddenStep,
  RefinesPullLog: countedReportWithoutTerm,
  // Only PullLog.tla, which has the variable `standing`, limits the candidates in its type invariant.
  TypeOK: either(termsOutOfOrder, versionSkipped, ownPositionStored, (now) =>
    itemsOf(now.variable('standing')).length > 0 ? nonVoterStands(now) : undefined,
  ),
  ExtendedTypeOK: wrongRetained,
  ReconfigTypeOK: versionSkipped,
  ArbitersTypeOK: formerMemberMayStand,
};

const PAXOS: Explanations = {
  Agreement: twoChosen,
  RefinesConsensus: twoChosen,
  LearnedIsChosen: learnedUnchosen,
  LearnedStable: learnedAnother,
  OneValuePerBallot: twoProposals,
  PromisesKept: promiseBroken,
  MonotonicBal: termFell,
  MonotonicMaxBal: termFell,
  Nontriviality: valueNotRequested,
  AcceptedWasProposed: voteNotProposed,
  VotedBelowSeen: voteAbovePromise,
  LastVoteRemembered: voteForgotten,
  MonotonicMaxVBal: voteForgotten,
  PromisesAreForBallot: oldPromiseKept,
  PreparedIsUnused: withSent(foreignBallot),
  PromisedWasPrepared: withSent(promiseNotAsked),
  RefinesVoting: proposedWithoutPromises,
  TypeOK: ballotTooHigh,
};

const MULTI_PAXOS: Explanations = {
  Agreement: twoChosenInSlot,
  ReadsAreLinearizable: staleRead,
  RefinesReplicatedLog: committedTwice,
  LogsAgree: disagreeOnCommit,
  CommittedIsDurable: entryNotDurable,
  LearnedIsChosen: (now) => committedUnchosen(now) ?? wrongCommit(now),
  OneValuePerBallot: twoProposalsInSlot,
  PromisesKept: promiseBrokenInSlot,
  MonotonicMaxBal: termFell,
  MonotonicCommit: commitIndexFell,
  VotersAgree: twoChosenByVoters,
  LearnedWasChosen: committedWithoutVoters,
  Nontriviality: valueNotRequested,
  AcceptedWasProposed: voteNotProposed,
  VotedBelowSeen: voteAbovePromise,
  LastVoteRemembered: voteForgotten,
  SnapshotsAreTrue: wrongSnapshot,
  IncomingIsPrefix: wrongChunks,
  VotersHaveLearned: either(voterNotCaughtUp, unreadyVoterProposed),
  CountedHaveAnswered: voteNotGiven,
  PhaseHasItsOwn: leftovers,
  LeadersHaveTheirOwn: leftovers,
  LeaderKeepsBallot: roleSkipped,
  NobodyAnswersItself: withSent(messageToItself),
  NoReadIsLost: readDropped,
  NoReadIsDropped: readDropped,
  ReadIndexesAreRecent: staleReadIndex,
  OnlyLeadersPropose: withSent(proposedWithoutLeading),
  ProposedInWindow: proposedTooFarAhead,
  PromisesCoverWindow: leadsWithoutVoters,
  RetainedAreDecided: wrongRetained,
  ForgottenIsInSnapshot: snapshotAheadOfCommit,
  RefinesVoting: proposedWithoutPromises,
  ExtendedTypeOK: answeredReadKept,
  SnapshotsTypeOK: votesInSnapshot,
  TypeOK: ballotTooHigh,
};

const PAGE_STORE: Explanations = {
  AckedSurvivesCrash: ({ variable }) => {
    const [acked, txn] = [numberOf(variable('acked')), numberOf(variable('txn'))];
    return {
      sentence: `Transaction ${acked} was acknowledged, but the store has lost it`,
      detail: `A client was told that transaction ${acked} is durable. The store now has ${txn === 0 ? 'no transaction' : `only transactions up to ${txn}`}.`,
      servers: [],
    };
  },
};

const EXPLANATIONS: Readonly<Record<string, Explanations>> = {
  raft: RAFT,
  'pull-raft': RAFT,
  paxos: PAXOS,
  'multi-paxos': MULTI_PAXOS,
  'storage/raft-on-disk': RAFT,
  'storage/page-store': PAGE_STORE,
};

/** A variant such as `raft/lease` shares the explanations of its protocol. */
export function explanationsOf(protocol: string): Explanations {
  return EXPLANATIONS[protocol] ?? EXPLANATIONS[protocol.replace(/\/.*/, '')] ?? {};
}

/** The liveness property of a protocol, with an explanation that looks for a cycle without progress at the end of the path. */
export function livenessOf(protocol: string): Explanations {
  return protocol === 'paxos' ? { Decided: duel } : {};
}
