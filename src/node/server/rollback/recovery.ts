import { compare } from '../../../core/index.ts';
import type { Rank } from '../../../replica/contract/runnable.ts';
import type { Limits } from '../../../replica/limits.ts';

/** Decides what a server with an old folder may do in one group. The rules are those of spec/recovery/RecoveryRules.tla. */

/** A server's state in one group. */
export interface Standing {
  /** Whether the server has noticed that its folder is old, and has not caught up in this group. */
  readonly isOld: boolean;
  readonly term: number;
  readonly rank: Rank;
  /** The rank with which the server started. Old folders are ordered by it, because it cannot change unnoticed. */
  readonly firstRank: Rank;
  /** A decision needs a quorum of each set. There are two during a change of voters. */
  readonly voters: readonly (readonly string[])[];
  /** See `Recoverable.configId`. Release 0.2.0 omits it. */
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
  /** The floor of an earlier recovery, or the server's term when it noticed this rollback, whichever is higher. */
  readonly floor: number;
  readonly answers: readonly Answer[];
  /** The server that found the folder to be old. */
  readonly witness: string;
  /** The servers that the operator has declared gone. */
  readonly gone: readonly string[];
  readonly acceptQuorum: number | undefined;
}

export interface Recovery {
  /** The voters that have not answered. The server takes no part until there are none. */
  readonly waitingFor: readonly string[];
  /** Whether the recovery goes on without a voter that is gone. */
  readonly isForced: boolean;
  readonly limits: Limits;
  readonly hasCaughtUp: boolean;
}

/** Adds a new standing to what the same run of a server has answered before. A leader's first `last` stays, so that a follower can reach it under load. */
export function answerOf(server: string, standing: Standing, before: Answer | undefined): Answer {
  const last = before?.term === standing.term ? before.last : undefined;
  return { ...standing, ...(last !== undefined && { last }), server, firstTerm: before?.firstTerm ?? standing.term };
}

export function recoveryOf(survey: Survey): Recovery {
  const { self, own, commit, witness, gone, acceptQuorum } = survey;
  const answers = survey.answers.toSorted((a, b) => compare(a.server, b.server));
  // The server's own list of members may be out of date.
  const order = [own, ...answers].every(({ configId }) => configId !== undefined) ? 'configId' : 'rank';
  const newest = answers.reduce<Standing>((best, answer) => (compare(answer[order], best[order]) >= 0 ? answer : best), own);
  const voters = [...new Set(newest.voters.flat())];
  const heard = answers.filter(({ server }) => voters.includes(server));
  // The only voter has no other voter to ask, but its witness may know of voters that were added later.
  const asked = voters.every((name) => name === self) ? [witness] : voters;
  const silent = asked.filter((name) => name !== self && !answers.some(({ server }) => server === name));
  const waitingFor = silent.filter((name) => !gone.includes(name));
  const floor = Math.max(survey.floor, ...heard.map(({ firstTerm }) => firstTerm));

  const quorum = ({ length }: readonly string[]): number => length + 1 - (acceptQuorum ?? Math.ceil(length / 2));
  const before = answers.filter((answer) => !answer.isOld || outranks(answer, self, own.firstRank));
  // RecoveryRules!IsNeededBy. Those that may vote are exactly one quorum, so every intact server must take part in the election.
  const isNeededIn = (set: readonly string[]): boolean =>
    set.includes(self) && before.filter(({ server }) => set.includes(server)).length < quorum(set);
  // A candidate counts votes by its own list of voters. If that list is out of date, a quorum of it may leave out the intact servers.
  const isCurrent = (candidate: Standing): boolean =>
    compare(candidate.voters, newest.voters) === 0 ||
    (own.configId === undefined ? compare(candidate.rank, newest.rank) >= 0 : hasConfigOf(candidate, newest));
  // RecoveryRules!SkipsNobody. In MultiPaxos, a promise that one set needs could replace that of an intact server in the other set.
  const electable = answers.filter((answer) => !answer.isOld && isCurrent(answer) && electoratesOf(answer).flat().includes(answer.server));
  const skipsNobody = (candidate: Standing): boolean => {
    const sets = candidate.electorates?.concat(candidate.voters).filter((set) => set.includes(self)) ?? [];
    const required = sets.filter(isNeededIn).flat();
    const rivals: readonly Standing[] = electable.filter(({ server }) => sets.flat().includes(server) && !required.includes(server));
    return rivals.every(({ rank }) => rivals.includes(candidate) && compare(candidate.rank, rank) >= 0);
  };
  const isEligible = (candidate: Standing): boolean => isCurrent(candidate) && skipsNobody(candidate);
  const candidates = answers.filter((answer) => isEligible(answer) && electoratesOf(answer).some(isNeededIn)).map(({ server }) => server);
  // A removed server has no vote of its own, and may be the only one that knows the new voters.
  const mayWin = isEligible(own) && (electoratesOf(own).some(isNeededIn) || !electoratesOf(own).flat().includes(self));
  // A replica of MultiPaxos ignores leaders below its own ballot. Running for election tells them about it, and it cannot win without votes.
  const isAhead = before.every(({ server, term }) => term < own.term || !voters.includes(server));
  const mustRevealTerm = isAhead && own.voters.every((set) => quorum(set) > 1 || !set.includes(self));

  const hasLeadersLog = (leader: Standing): boolean => leader.term >= floor && leader.last !== undefined && leader.last <= commit;
  const hasLeadersVoters = (leader: Standing): boolean => own.configId === undefined || hasConfigOf(own, leader);
  const isComplete = own.term >= floor && [own, ...answers].some((leader) => hasLeadersLog(leader) && hasLeadersVoters(leader));
  const takesPart = waitingFor.length === 0;
  return {
    waitingFor,
    isForced: takesPart && silent.length > 0,
    limits: { takesPart, floor, candidates, mayWin, mayCampaign: mayWin || mustRevealTerm },
    hasCaughtUp: takesPart && isComplete,
  };
}

/** A server is needed only in a set whose votes count. Otherwise old folders could elect a leader without the intact server. */
function electoratesOf({ electorates, voters }: Standing): Standing['voters'] {
  return electorates ?? voters;
}

/** RecoveryRules!HasConfigOf. */
function hasConfigOf(a: Standing, b: Standing): boolean {
  return a.configId && b.configId ? compare(a.configId, b.configId) >= 0 : compare(a.voters, b.voters) === 0;
}

/** RecoveryRules!Outranks. */
function outranks({ server, firstRank }: Answer, self: string, rank: Rank): boolean {
  return (compare(firstRank, rank) || compare(self, server)) > 0;
}
