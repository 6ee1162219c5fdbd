import { ensure } from './findings.ts';

/** Sets of voters. A decision needs a majority of each. */
export type Electorate = readonly (readonly string[])[];

/** Written anew, so that a mistake in a protocol's own arithmetic does not reach the checks. */
export function isQuorum(electorate: Electorate, agrees: (server: string) => boolean): boolean {
  return electorate.every((voters) => 2 * voters.filter(agrees).length > voters.length);
}

/** Whether every majority of `a` shares a server with every majority of `b`. */
export function majoritiesOverlap(a: readonly string[], b: readonly string[]): boolean {
  const shared = a.filter((name) => b.includes(name)).length;
  const needed = ({ length }: readonly string[]): number =>
    Math.max(0, Math.floor(length / 2) + 1 - (length - shared));
  return needed(a) + needed(b) > shared;
}

/**
 * The votes and acknowledgements that the servers of one group have really given. Leaders may count
 * only these.
 */
export class Evidence {
  /**
   * For each subject, the highest index that each server has acknowledged. A vote has the index 0.
   */
  private readonly given: Map<string, Map<string, number>> = new Map();

  give(subject: string, server: string, index = 0): void {
    const givers = this.given.get(subject) ?? new Map<string, number>();
    this.given.set(subject, givers.set(server, Math.max(index, givers.get(server) ?? 0)));
  }

  /** @throws Violation if `self` counts a server that has not given this */
  counted(self: string, subject: string, servers: readonly string[], index = 0): void {
    for (const server of servers)
      ensure(
        this.has(subject, server, index),
        'CountedWasGiven',
        () => `${self} counts ${subjectText(subject, index)}, which ${server} never gave`,
      );
  }

  /**
   * @param electorates a quorum of any of them is enough, because a step may change the voters
   * @throws Violation
   */
  decided(self: string, subject: string, electorates: readonly Electorate[], index = 0): void {
    const has = (server: string): boolean => this.has(subject, server, index);
    const describe = (): string => {
      const voters = [...new Set(electorates.flat(2))];
      return `${self} needs ${subjectText(subject, index)} from a quorum of ${voters.join(' ')}, but got it from ${voters.filter(has).join(' ') || 'none'}`;
    };
    ensure(
      electorates.some((electorate) => isQuorum(electorate, has)),
      'DecidedByQuorum',
      describe,
    );
  }

  private has(subject: string, server: string, index: number): boolean {
    return (this.given.get(subject)?.get(server) ?? -1) >= index;
  }
}

function subjectText(subject: string, index: number): string {
  return index === 0 ? subject : `${subject} up to index ${index}`;
}

/** One event of a replica. Its effects may not be on disk yet. */
export interface Step<S, M> {
  readonly self: string;
  readonly before: S;
  readonly after: S;
  readonly received: M | undefined;
  readonly send: readonly M[];
  /** The server's own clock. */
  readonly now: number;
  /**
   * For how long the server promises not to vote after it has heard from a leader, or 0 without
   * leases.
   */
  readonly promise: number;
}

/**
 * The rules of one protocol, for one group. They fail at the step that breaks the protocol's
 * argument for safety, even if no harm follows.
 */
export interface Rules<S, M> {
  /**
   * The variables that must survive a restart, besides the log and the snapshot. The term comes
   * first. The list is a second opinion on `durable`.
   */
  readonly kept: readonly string[];
  electorate(state: S): Electorate;
  /**
   * If the message may be sent during its turn's write, returns the last index that must be on disk
   * already.
   */
  early(m: M): number | undefined;
  /** @throws Violation */
  step(step: Step<S, M>): void;
  /** A message has left its server. */
  sent?(self: string, m: M): void;
  /** The server's data directory was replaced with an old copy. */
  rolledBack?(self: string): void;
}

/** The term and the index of a log's last entry. */
export interface LogEnd {
  readonly term: number;
  readonly index: number;
}

export const voteFor = (candidate: string, term: number): string =>
  `a vote for ${candidate} in term ${term}`;
export const entriesOf = (term: number): string => `an acknowledgement in term ${term}`;

/** The election restriction of Raft, section 5.4.1. @throws Violation */
export function checkVote(
  voter: string,
  own: LogEnd,
  candidate: string,
  other: LogEnd = own,
): void {
  const isUpToDate = other.term > own.term || (other.term === own.term && other.index >= own.index);
  ensure(
    isUpToDate,
    'CandidateIsUpToDate',
    () => `${voter} votes for ${candidate}, whose log is behind its own`,
  );
}
