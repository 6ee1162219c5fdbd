import { sortedSet } from '../core/collections.ts';
import { countIn, except, kept, type List, mapOf, none, spliced } from '../core/index.ts';
import { Chaining, ReturningMembers, SourceTermChecked } from './constants.ts';
import type {
  ConfigId,
  Entry,
  Index,
  MemberConfig,
  Position,
  PositionMap,
  PullEntriesResponse,
  PullRaftConfig,
  PullRaftDurable,
  PullRaftState,
  RetainedEntries,
  Term,
} from './types.ts';

/** The operators that the actions share: positions, logs, quorums and configurations. */

/** PullRaft!NoPosition: the position of an empty log. */
export const NoPosition: Position = { term: 0, index: 0 };

const noPositionsOf = kept(
  (servers: readonly string[]): PositionMap => mapOf(servers, () => NoPosition),
);

/**
 * PullRaft!NoPositions: no server's position is known. The result is cached, so all members share
 * one object.
 */
export function NoPositions(c: PullRaftConfig): PositionMap {
  return noPositionsOf(c.servers);
}

/** PullRaft!Newer: positions are compared by term first, then by index. */
export function Newer(p: Position, q: Position): boolean {
  return p.term > q.term || (p.term === q.term && p.index > q.index);
}

/**
 * PullRaft!MaxPosition. It returns `p` if both are equal, so that an unchanged state keeps its
 * identity.
 */
export function MaxPosition(p: Position, q: Position): Position {
  return Newer(q, p) ? q : p;
}

/** PullRaft!MinPosition. */
export function MinPosition(p: Position, q: Position): Position {
  return Newer(p, q) ? q : p;
}

/** PullRaft!IsQuorum: true if S contains a majority of the voters. */
export function IsQuorum(c: PullRaftConfig, S: readonly string[]): boolean {
  return 2 * countIn(c.voters, S) > c.voters.length;
}

/** PullRaft!LastOf: the position of the last of these entries. */
export function LastOf(entries: List<Entry>): Position {
  const last = entries.at(-1);
  return last === undefined ? NoPosition : { term: last.term, index: entries.length };
}

/**
 * PullRaftInitialSync!base: the last index that the server's snapshot covers, or 0 without a
 * snapshot.
 */
export function Base(s: PullRaftDurable): Index {
  return s.snapshot?.position.index ?? 0;
}

/**
 * The entries that a server has kept behind its snapshot. `after.index` is
 * PullRaftInitialSync!Oldest.
 */
export function Retained({ snapshot }: PullRaftDurable): RetainedEntries {
  return snapshot?.retained ?? { after: snapshot?.position ?? NoPosition, entries: none() };
}

/** `log[i][k]`, for an index after the snapshot. */
export function EntryAt(s: PullRaftDurable, k: Index): Entry | undefined {
  return k > Base(s) ? s.log.at(k - Base(s) - 1) : undefined;
}

/** PullRaft!LastIndex: the index of the last entry, or 0 if there is none. */
export function LastIndex(s: PullRaftDurable): Index {
  return Base(s) + s.log.length;
}

/** PullRaft!LastTerm: the term of the last entry, or 0 if there is none. */
export function LastTerm(s: PullRaftDurable): Term {
  return LastPosition(s).term;
}

/** PullRaft!LastPosition: the position of the last entry. */
export function LastPosition(s: PullRaftDurable): Position {
  const last = s.log.at(-1);
  return last === undefined
    ? (s.snapshot?.position ?? NoPosition)
    : { term: last.term, index: LastIndex(s) };
}

/**
 * PullRaft!Positions: the last known position of every server. Server i takes its own position from
 * its log.
 */
export function Positions(i: string, s: PullRaftState): PositionMap {
  return except(s.lastPosition, i, LastPosition(s));
}

/**
 * PullRaft!Reported: the members that have reported a position in the primary's term, at index n or
 * later.
 */
export function Reported(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  n: Index,
): readonly string[] {
  const positions = Positions(i, s);
  return c.servers.filter((j) => {
    const p = positions[j] ?? NoPosition;
    return p.term === s.currentTerm && p.index >= n;
  });
}

/**
 * PullRaft!Writable: a primary accepts writes once it has written the first entry of its term.
 * Until then it may catch up.
 */
export function Writable(s: PullRaftState): boolean {
  return s.state === 'Primary' && LastTerm(s) === s.currentTerm;
}

/**
 * PullRaft!HasCommittedInTerm: a primary knows all committed entries only after it has committed an
 * entry of its own term.
 */
export function HasCommittedInTerm(s: PullRaftState): boolean {
  return s.commitPoint.term === s.currentTerm;
}

/**
 * PullRaft!Current: true if m carries entries and answers the query that the server would send now.
 */
export function Current(c: PullRaftConfig, s: PullRaftState, m: PullEntriesResponse): boolean {
  return m.snapshot === undefined && IsAnswer(c, s, m);
}

/**
 * True if m comes from the server's sync source and answers the query that the server would send
 * now.
 */
export function IsAnswer(c: PullRaftConfig, s: PullRaftState, m: PullEntriesResponse): boolean {
  if (m.term > s.currentTerm) return false;
  if (s.syncSource !== m.from) return false;
  if (m.index !== LastIndex(s)) return false;
  if (SourceTermChecked(c) && m.term !== s.currentTerm) return false;
  return true;
}

/** PullRaft!Allowed: without chaining, a server may pull only from a primary. */
export function Allowed(c: PullRaftConfig, m: PullEntriesResponse): boolean {
  return Chaining(c) || m.primary;
}

/**
 * PullRaft!StaysInTerm. A source that has returned with an empty disk counts its rollbacks from 0
 * again, so its `rollbackId` proves nothing. A new entry in the term of the server's last entry
 * does, because one primary wrote both.
 */
function StaysInTerm(c: PullRaftConfig, s: PullRaftState, m: PullEntriesResponse): boolean {
  const [first] = m.entries;
  return !ReturningMembers(c) || first === undefined || first.term === LastTerm(s);
}

/**
 * PullRaft!Agrees: true if the source has the server's last entry. A new query compares the first
 * entry of m. A continued query only checks that the source has not rolled back since that
 * comparison.
 */
export function Agrees(c: PullRaftConfig, s: PullRaftState, m: PullEntriesResponse): boolean {
  if (m.exclusive) return m.rollbackId === s.cursor && StaysInTerm(c, s, m);
  return m.index === 0 || m.entries[0]?.term === LastTerm(s);
}

/** PullRaft!Appended: the server's log, followed by the new entries in m. */
export function Appended(s: PullRaftState, m: PullEntriesResponse): List<Entry> {
  return spliced(s.log, s.log.length, m.entries.slice(m.exclusive || m.index === 0 ? 0 : 1));
}

/**
 * PullRaft!LearnedFrom: the commit point that a server learns from its source. `last` is the end of
 * the server's log, which is a prefix of the source's log. The result never exceeds `last`
 * (SERVER-39831). The server learns nothing while its last term is older than the commit point's
 * term, because a log that forked between those terms would look newer and could still cause a
 * rollback.
 */
export function LearnedFrom(m: PullEntriesResponse, last: Position): Position {
  return m.commitPoint.term <= last.term ? MinPosition(m.commitPoint, last) : NoPosition;
}

/**
 * PullRaft!Useless: true if the server should leave its sync source, for one of these reasons.
 * - The server may not pull from that source.
 * - The source's log may have changed during the query.
 * - The logs diverge, but the server cannot roll back, because it is primary or the source is not
 *   ahead (SERVER-27403).
 * - The source is not ahead and will not get ahead, because it is not primary and pulls from nobody
 *   or from this server.
 */
export function Useless(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  m: PullEntriesResponse,
): boolean {
  const ahead = Newer(m.position, LastPosition(s));
  if (!Allowed(c, m)) return true;
  if (m.exclusive && !Agrees(c, s, m)) return true;
  if (!Agrees(c, s, m) && (s.state === 'Primary' || !ahead)) return true;
  return !ahead && (m.syncSource === undefined || m.syncSource === i) && !m.primary;
}

// Configurations: spec/pull-raft/Configurations.tla and PullRaftReconfig.tla.

/** Configurations!NewerConfig: configurations are compared by term first, then by version. */
export function NewerConfig(c: ConfigId, d: ConfigId): boolean {
  return c.term > d.term || (c.term === d.term && c.version > d.version);
}

/** Configurations!IsMajority: true if S contains a majority of these members. */
export function IsMajority(S: readonly string[], members: readonly string[]): boolean {
  return 2 * countIn(members, S) > members.length;
}

/**
 * Configurations!Overlap: true if every majority of `before` intersects every majority of `after`.
 * `needed` is the smallest number of common members that a majority contains. Two majorities must
 * intersect if together they need more common members than exist.
 */
export function Overlap(before: readonly string[], after: readonly string[]): boolean {
  const common = countIn(before, after);
  const needed = (members: readonly string[]): number =>
    Math.max(0, Math.floor(members.length / 2) + 1 - (members.length - common));
  return needed(before) + needed(after) > common;
}

const FIRST: ConfigId = { version: 1, term: 0 };

/**
 * PullRaftReconfig!Id: the version and term of a configuration. `undefined` means the first
 * configuration.
 */
export function Id(c: ConfigId | undefined): ConfigId {
  return c === undefined ? FIRST : { version: c.version, term: c.term };
}

/** `config[i]`: the server's configuration, which may be the first one. */
export function ConfigOf(c: PullRaftConfig, s: PullRaftState): MemberConfig {
  return s.config ?? { voters: sortedSet(c.voters), learners: none(), ...FIRST };
}

const withMembers = kept((c: PullRaftConfig) =>
  kept(
    ({ voters, learners }: MemberConfig): PullRaftConfig => ({
      ...c,
      voters,
      members: [...voters, ...learners],
    }),
  ),
);

/**
 * PullRaftReconfig!Voters: the constants, with the voters of the server's current configuration in
 * place of the first voters.
 */
export function among(c: PullRaftConfig, { config }: PullRaftState): PullRaftConfig {
  return config === undefined ? c : withMembers(c)(config);
}
