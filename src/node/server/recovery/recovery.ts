import { compare, countIn } from '../../../core/index.ts';
import type { Rank } from '../../../replica/contract/runnable.ts';
import type { Limits } from '../../../replica/limits.ts';

/**
 * Decides what a server with an old data directory may do in one group. The rules are those of
 * spec/recovery/RecoveryRules.tla.
 */

/** A server's state in one group. */
export interface Standing {
  /**
   * Whether the server has noticed that its data directory is old, and has not caught up in this
   * group.
   */
  readonly isOld: boolean;
  readonly term: number;
  readonly rank: Rank;
  /**
   * The rank with which the server started. Old data directories are ordered by it, because it
   * cannot change unnoticed.
   */
  readonly firstRank: Rank;
  /** A decision needs a quorum of each set. There are two during a change of voters. */
  readonly voters: readonly (readonly string[])[];
  readonly learners: readonly string[];
  /** See `Recoverable.promised`. */
  readonly promised?: readonly string[] | undefined;
  /** See `Recoverable.configId`. */
  readonly configId?: Rank | undefined;
  /** See `Runnable.electorates`. Default: `voters`. */
  readonly electorates?: readonly (readonly string[])[];
  /** The last index of a leader whose log includes all committed entries. Other servers omit it. */
  readonly last?: number;
}

/** The latest standing of another server. */
export interface Answer extends Standing {
  readonly server: string;
  /** The term in the first answer of the server's current run. */
  readonly firstTerm: number;
}

/** What a recovering server knows about one group. */
export interface Survey {
  readonly self: string;
  readonly own: Standing;
  readonly commit: number;
  /**
   * The floor of an earlier recovery, or the server's term when it noticed this rollback, whichever
   * is higher.
   */
  readonly floor: number;
  readonly answers: readonly Answer[];
  /** The server that found the data directory to be old. */
  readonly witness: string;
  /** The servers that the operator has declared gone. */
  readonly gone: readonly string[];
  readonly acceptQuorum: number | undefined;
}

export interface Recovery {
  /** The servers whose answers are missing. The server takes no part until there are none. */
  readonly waitingFor: readonly string[];
  /**
   * A server without a vote that has the newest list of voters, while no voter that has this list
   * can be elected. Then this server can support no winner.
   */
  readonly blockedBy: string | undefined;
  /** Whether the recovery goes on without a voter that is gone. */
  readonly isForced: boolean;
  readonly limits: Limits;
  readonly hasCaughtUp: boolean;
}

/**
 * Adds a new standing to what the same run of a server has answered before. A leader's first `last`
 * stays, so that a follower can reach it under load.
 */
export function answerOf(server: string, standing: Standing, before: Answer | undefined): Answer {
  const last = before?.term === standing.term ? before.last : undefined;
  return {
    ...standing,
    ...(last !== undefined && { last }),
    server,
    firstTerm: before?.firstTerm ?? standing.term,
  };
}

export function recoveryOf(unsorted: Survey): Recovery {
  const survey = {
    ...unsorted,
    answers: unsorted.answers.toSorted((a, b) => compare(a.server, b.server)),
  };
  const { self, own, answers, commit, witness, gone } = survey;

  // The server's own list of members may be out of date.
  const order = own.configId === undefined ? 'rank' : 'configId';
  const newest = answers.reduce<Standing>(
    (best, answer) => (compare(answer[order], best[order]) >= 0 ? answer : best),
    own,
  );
  const voters = [...newest.voters, ...electoratesOf(newest)].flat();
  const heard = answers.filter(({ server }) => voters.includes(server));

  // The only voter has no other voter to ask, but its witness may know of voters that were added
  // later.
  const asked = new Set(voters.every((name) => name === self) ? [witness] : voters);
  // RecoveryRules!PossibleVoters. Voters that are no quorum may all have missed the promotion of a
  // learner.
  if (setsInNeed(survey, newest).length > 0) for (const name of newest.learners) asked.add(name);
  const silent = [...asked].filter(
    (name) => name !== self && !answers.some(({ server }) => server === name),
  );
  const waitingFor = silent.filter((name) => !gone.includes(name));
  const floor = Math.max(survey.floor, ...heard.map(({ firstTerm }) => firstTerm));

  const hasLeadersLog = (leader: Standing): boolean =>
    leader.term >= floor && leader.last !== undefined && leader.last <= commit;
  const hasLeadersVoters = (leader: Standing): boolean =>
    own.configId === undefined || hasConfigOf(own, leader);
  const isComplete =
    own.term >= floor &&
    [own, ...answers].some((leader) => hasLeadersLog(leader) && hasLeadersVoters(leader));

  const takesPart = waitingFor.length === 0;
  return {
    waitingFor,
    blockedBy: takesPart ? blockerOf(survey, newest) : undefined,
    isForced: takesPart && silent.length > 0,
    limits: { takesPart, floor, ...electionLimits(survey, newest, heard) },
    hasCaughtUp: takesPart && isComplete,
  };
}

/** See `Recovery.blockedBy`. */
function blockerOf(survey: Survey, newest: Standing): string | undefined {
  const { self, own, answers } = survey;
  const all = [{ ...own, server: self }, ...answers];
  const informed = all.filter((one) => knowsVoters(survey, one, newest));
  const isVoter = (one: (typeof all)[number]): boolean =>
    electoratesOf(one).flat().includes(one.server);

  // In the Rafts, a voter refuses an older log, and old data directories vote only to complete a
  // quorum.
  const intact = answers.filter(({ isOld }) => !isOld);
  const isRefused = (candidate: Standing): boolean =>
    own.promised === undefined &&
    electoratesOf(candidate).some((set) => {
      const voters = intact.filter(({ server }) => set.includes(server));
      const areAllNeeded = voters.length <= votesToWin(survey, set);
      return areAllNeeded && voters.some(({ rank }) => compare(rank, candidate.rank) > 0);
    });

  if (informed.some((one) => isVoter(one) && !isRefused(one))) return undefined;
  return informed.find((one) => one.server !== self && !isVoter(one))?.server;
}

/** @param voters the answers of the newest voters */
function electionLimits(
  survey: Survey,
  newest: Standing,
  voters: readonly Answer[],
): Omit<Limits, 'takesPart' | 'floor'> {
  const { self, own, answers } = survey;
  const perSlot = own.promised !== undefined;
  const isCurrent = (candidate: Standing): boolean => knowsVoters(survey, candidate, newest);

  // RecoveryRules!Bypassed. During a change, a vote that one set needs could replace the vote of an
  // intact server in the other set.
  const bypassed = (candidate: Standing): readonly Answer[] => {
    const required = setsInNeed(survey, candidate).flat();
    const optional = voters.filter(
      (voter) => voter !== candidate && !voter.isOld && !required.includes(voter.server),
    );
    return optional.filter(({ server, rank }) =>
      perSlot ? !candidate.promised?.includes(server) : compare(rank, candidate.rank) > 0,
    );
  };
  const complete = answers.filter((answer) => bypassed(answer).length === 0);
  const candidates = (perSlot ? answers : complete).filter(
    (answer) => isCurrent(answer) && setsInNeed(survey, answer).length > 0,
  );

  const awaited = bypassed(own);
  const ownSets = setsInNeed(survey, own);
  // RecoveryRules!Expected. In MultiPaxos, the promises of the bypassed voters come first.
  const granters = awaited.length > 0 ? awaited : answers;
  // A leadership transfer counts as a grant for the next term. A candidate expects none, because
  // the promises for its next ballot could then overtake those of the bypassed voters.
  const elections = own.promised?.length === 0 ? [own.term, own.term + 1] : [own.term];
  const expected = [
    ...complete.map(({ server, term }) => ({ from: server, election: term, isGrant: false })),
    ...granters.flatMap(({ server }) =>
      elections.map((election) => ({ from: server, election, isGrant: true })),
    ),
  ];

  const canWait = perSlot && ownSets.every((set) => votesToWin(survey, set) > 1);
  // A removed server has no vote of its own, and may be the only one that knows the new voters.
  const mayWin =
    isCurrent(own) &&
    (awaited.length === 0 || canWait) &&
    (ownSets.length > 0 || !electoratesOf(own).flat().includes(self));

  // A replica of MultiPaxos ignores leaders below its own ballot. Running for election tells them
  // about it, and it cannot win without votes.
  const isAhead = voters.every((voter) => voter.term < own.term || !isPreferred(survey, voter));
  const mustRevealTerm =
    isAhead && own.voters.every((set) => votesToWin(survey, set) > 1 || !set.includes(self));
  return {
    candidates: candidates.map(({ server }) => server),
    ...(perSlot && { expected }),
    mayWin,
    mayCampaign: mayWin || mustRevealTerm,
  };
}

/**
 * RecoveryRules!KnowsVoters. A candidate counts votes by its own list of voters. A quorum of an
 * outdated list may leave out the intact servers.
 */
function knowsVoters(survey: Survey, candidate: Standing, newest: Standing): boolean {
  if (compare(candidate.voters, newest.voters) === 0) return true;
  if (learnsFromRemoved(survey, candidate, newest)) return true;
  return survey.own.configId === undefined
    ? compare(candidate.rank, newest.rank) >= 0
    : hasConfigOf(candidate, newest);
}

/**
 * RecoveryRules!LearnsFromRemoved. A server that has seen its removal take effect does not run for
 * election. If no other has seen that, a candidate must learn it from that server's promise. This
 * is safe if each outdated set needs all of its voters, including that server.
 */
function learnsFromRemoved(survey: Survey, candidate: Standing, newest: Standing): boolean {
  const removed = survey.answers.find((answer) => answer === newest);
  if (survey.own.promised === undefined || removed === undefined || removed.isOld) return false;
  const current = electoratesOf(removed);
  if (current.flat().includes(removed.server)) return false;

  const outdated = electoratesOf(candidate).filter(
    (set) => !current.some((other) => compare(set, other) === 0),
  );
  return (
    outdated.length > 0 &&
    outdated.every((set) => set.includes(removed.server) && votesToWin(survey, set) === set.length)
  );
}

function votesToWin({ acceptQuorum }: Survey, { length }: readonly string[]): number {
  return length + 1 - (acceptQuorum ?? Math.ceil(length / 2));
}

/**
 * RecoveryRules!SetsInNeed. The servers that may vote in such a set are exactly one quorum, so all
 * its intact servers must vote.
 */
function setsInNeed(survey: Survey, candidate: Standing): Standing['voters'] {
  const preferred = survey.answers
    .filter((answer) => isPreferred(survey, answer))
    .map(({ server }) => server);
  return electoratesOf(candidate).filter(
    (set) => set.includes(survey.self) && countIn(preferred, set) < votesToWin(survey, set),
  );
}

/**
 * A server is needed only in a set whose votes count. Otherwise old data directories could elect a
 * leader without the intact server.
 */
function electoratesOf({ electorates, voters }: Standing): Standing['voters'] {
  return electorates ?? voters;
}

/** RecoveryRules!HasConfigOf. */
function hasConfigOf(a: Standing, b: Standing): boolean {
  return compare(a.configId, b.configId) >= 0;
}

/** RecoveryRules!Preferred: the intact servers and the better copies. */
function isPreferred({ self, own }: Survey, { server, isOld, firstRank }: Answer): boolean {
  return !isOld || (compare(firstRank, own.firstRank) || compare(self, server)) > 0;
}
