/**
 * The headlines of the main safety properties, and of those that a story or a real bug's page
 * shows. fallback.ts words all others.
 */
import type { Failure } from '../api/types.ts';
import { numberOf } from '../scenes/table.ts';
import { withRestart } from './events.ts';
import { twoLeaders } from './leaders.ts';
import * as logs from './logs.ts';
import { type Explain, type Finding, firstOf, type Moment } from './moment.ts';
import * as paxos from './paxos.ts';
import { staleRead } from './reads.ts';

/**
 * The explanations by property. If several properties are violated, the first one here makes the
 * headline.
 */
type Explanations = Readonly<Record<string, Explain>>;

const disagreeOnCommit: Explain = (now) => logs.committedTwice(now) ?? logs.wrongCommit(now);

const transactionLost: Explain = ({ variable }) => {
  const acked = numberOf(variable('acked'));
  const stored = numberOf(variable('txn'));
  const left = stored === 0 ? 'no transaction' : `only transactions up to ${stored}`;
  return {
    sentence: `Transaction ${acked} was acknowledged, but the store has lost it`,
    detail: `A client was told that transaction ${acked} is durable. The store now has ${left}.`,
    servers: [],
  };
};

/** Raft and pull-based Raft, with their variants. */
const RAFT: Explanations = {
  ElectionSafety: twoLeaders,
  ReadsAreLinearizable: staleRead,
  RefinesReplicatedLog: logs.committedTwice,
  CommitsAgree: logs.committedTwice,
  NoRollbackBehindCommitPoint: logs.rolledBackCommitted,
  CommittedStays: logs.rolledBackCommitted,
  LeaderCompleteness: logs.leaderLacksEntry,
  CommittedIsDurable: logs.entryNotDurable,
  StateMachineSafety: disagreeOnCommit,
  CommitPointInLog: logs.commitPointOutsideLog,
  CommitPointIsCommitted: disagreeOnCommit,
  LogMatching: logs.logsConflict,
  LeaderAppendOnly: logs.leaderRemovedEntry,
  PrimaryAppendOnly: logs.leaderRemovedEntry,
  CommittedOnlyGrows: logs.committedTwice,
};

const PAXOS: Explanations = {
  Agreement: paxos.twoChosen,
  RefinesConsensus: paxos.twoChosen,
  LearnedIsChosen: paxos.learnedUnchosen,
  LearnedStable: paxos.learnedAnother,
};

const MULTI_PAXOS: Explanations = {
  Agreement: paxos.twoChosenInSlot,
  ReadsAreLinearizable: staleRead,
  RefinesReplicatedLog: logs.committedTwice,
  LogsAgree: disagreeOnCommit,
  CommittedIsDurable: logs.entryNotDurable,
  VotersAgree: paxos.twoChosenByVoters,
};

function explanationsOf(protocol: string): Explanations {
  if (protocol.includes('raft')) return RAFT;
  if (protocol.startsWith('multi-paxos')) return MULTI_PAXOS;
  if (protocol === 'paxos') return PAXOS;
  return protocol === 'storage/page-store' ? { AckedSurvivesCrash: transactionLost } : {};
}

/**
 * Explains the most telling of the violated properties in the protocol's own terms. Undefined if
 * none of them has an explanation.
 */
export function protocolFailure(
  protocol: string,
  violated: readonly string[],
  now: Moment,
): (Finding & Pick<Failure, 'property'>) | undefined {
  const known = Object.entries(explanationsOf(protocol)).filter(([property]) =>
    violated.includes(property),
  );
  return firstOf(known, ([property, explain]) => {
    const finding = explain(now);
    return finding && { messages: [], ...withRestart(now, finding), property };
  });
}
