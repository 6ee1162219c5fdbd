import type { Terms } from './contract/runnable.ts';

/**
 * What a replica may do while its disk may be older than what it has confirmed
 * (spec/recovery/README.md). The loop enforces the limits by dropping or delaying messages and
 * timeouts, which every protocol tolerates.
 */
export interface Limits {
  /** If false, the replica handles no messages and no election timeouts. */
  readonly takesPart: boolean;
  /**
   * The replica may have voted in any term up to this one. It votes only in later terms, and
   * follows no leader of an earlier term.
   */
  readonly floor: number;
  /** The servers that it may vote for. */
  readonly candidates: readonly string[] | 'all';
  /**
   * If set, it handles only these requests for votes and grants of votes now. Others wait until
   * they are expected.
   */
  readonly expected?: readonly {
    readonly from: string;
    readonly election: number;
    readonly isGrant: boolean;
  }[];
  /** Whether it may count the votes that it gets. */
  readonly mayWin: boolean;
  readonly mayCampaign: boolean;
}

export const NO_LIMITS: Limits = {
  takesPart: true,
  floor: -1,
  candidates: 'all',
  mayWin: true,
  mayCampaign: true,
};

export function mayVoteFor({ takesPart, candidates }: Limits, candidate: string): boolean {
  return takesPart && (candidates === 'all' || candidates.includes(candidate));
}

/**
 * RecoveryRules!Admits: whether a replica in term `own` may handle a message with these terms. The
 * protocol itself rejects a message from a term before `own`.
 */
export function admits(
  limits: Limits,
  own: number,
  from: string,
  { term, election, isGrant }: Terms,
): boolean {
  const { takesPart, floor, mayWin } = limits;
  if (!takesPart) return false;
  if (term === undefined) return true;
  if (election === undefined) return Math.max(own, term) >= floor;
  const isAllowed = isGrant ? mayWin : mayVoteFor(limits, from);
  const isExpected =
    limits.expected?.some(
      (one) => one.from === from && one.election === election && one.isGrant === isGrant,
    ) ?? true;
  return term < own || (isAllowed && isExpected && election > floor);
}
