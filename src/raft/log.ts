/**
 * The operators of Raft.tla that are not actions. Most of them read entries, terms and
 * configurations from a server's log and snapshot.
 */

import {
  compare,
  countIn,
  finder,
  insert,
  kept,
  type List,
  mapOf,
  none,
  spliced,
} from '../core/index.ts';
import { Pipelining } from './constants.ts';
import type {
  AppendEntriesRequest,
  Configuration,
  Entry,
  Index,
  RaftConfig,
  RaftDurable,
  RaftState,
  Reading,
  Snapshot,
  Term,
} from './types.ts';

/** Raft!Base: the last index that the snapshot covers. The log starts after it. */
export function Base(s: RaftDurable): Index {
  return s.snapshot.lastIncludedIndex;
}

/** Raft!LastIndex: the index of the last entry, or 0 if there is none. */
export function LastIndex(s: RaftDurable): Index {
  return Base(s) + s.log.length;
}

/**
 * Raft!EntryAt: the entry at index k, or `undefined` if k is in the snapshot or past the end of the
 * log.
 */
export function EntryAt(s: RaftDurable, k: Index): Entry | undefined {
  return k > Base(s) ? s.log.at(k - Base(s) - 1) : undefined;
}

/**
 * Raft!TermAt: the term at index k, or `undefined` if k is outside `Base .. LastIndex`. Index 0 has
 * term 0.
 */
export function TermAt(s: RaftDurable, k: Index): Term | undefined {
  return k === Base(s) ? s.snapshot.lastIncludedTerm : EntryAt(s, k)?.term;
}

/** Raft!LastTerm: the term of the last entry. */
export function LastTerm(s: RaftDurable): Term {
  return TermAt(s, LastIndex(s)) ?? 0;
}

/**
 * Raft!UpToDate, section 5.4.1. True if a candidate's log is at least as up to date as this
 * server's log. The later last term wins, and with equal terms the longer log wins.
 */
export function UpToDate(s: RaftDurable, lastLogIndex: Index, lastLogTerm: Term): boolean {
  if (lastLogTerm > LastTerm(s)) return true;
  return lastLogTerm === LastTerm(s) && lastLogIndex >= LastIndex(s);
}

/**
 * Raft!LogOk, section 5.3, the consistency check. True if the server has the entry that precedes
 * the new ones. Entries in the snapshot are committed, so they always match.
 */
export function LogOk(s: RaftDurable, m: AppendEntriesRequest): boolean {
  if (m.prevLogIndex < Base(s)) return true;
  return TermAt(s, m.prevLogIndex) === m.prevLogTerm;
}

/** Raft!Conflict. True if a new entry has a different term than the log has at the same index. */
export function Conflict(s: RaftDurable, m: AppendEntriesRequest): boolean {
  return m.entries.some((entry, k) => {
    const n = m.prevLogIndex + k + 1;
    return Base(s) < n && n <= LastIndex(s) && TermAt(s, n) !== entry.term;
  });
}

/**
 * Raft!Merged, Figure 2, AppendEntries, receiver, (3) and (4). The new entries replace the log
 * after prevLogIndex. If the log already contains all of them, it stays as it is, because the
 * request may be an old one.
 */
export function Merged(s: RaftDurable, m: AppendEntriesRequest): List<Entry> {
  if (!Conflict(s, m) && m.prevLogIndex + m.entries.length <= LastIndex(s)) return s.log;
  const added = m.entries.slice(Math.max(0, Base(s) - m.prevLogIndex));
  return spliced(s.log, Math.max(0, m.prevLogIndex - Base(s)), added);
}

// Configurations and quorums.

/**
 * Raft!NoSnapshot: the empty snapshot that every server starts with. It holds the initial
 * configuration.
 */
export function NoSnapshot(c: RaftConfig): Snapshot {
  return {
    lastIncludedIndex: 0,
    lastIncludedTerm: 0,
    config: initialConfiguration(c),
    machine: none(),
  };
}

/** The result is cached, so that all servers share one object. */
const initialConfiguration = kept(
  (c: RaftConfig): Configuration => ({
    voters: c.initVoters.toSorted(compare),
    learners: c.initLearners?.toSorted(compare) ?? none(),
  }),
);

/** Raft!IsQuorum. True if S contains a majority of the voters. Other servers in S do not count. */
export function IsQuorum(S: readonly string[], voters: readonly string[]): boolean {
  const count = countIn(voters, S);
  return 2 * count > voters.length;
}

/** Raft!IsJoint. True for a joint configuration, which has both old and new voters (thesis 4.3). */
export function IsJoint(config: Configuration): boolean {
  return config.outgoing !== undefined;
}

/** Raft!Electors: the voters of a configuration, including the outgoing voters of a joint one. */
export function Electors(config: Configuration): readonly string[] {
  return config.outgoing === undefined
    ? config.voters
    : config.outgoing.reduce<readonly string[]>(insert, config.voters);
}

/**
 * Raft!Decides, thesis 4.3. True if S is a quorum of the configuration. A joint configuration needs
 * a majority of the old voters and a majority of the new voters, so that neither group can decide
 * alone.
 */
export function Decides(S: readonly string[], config: Configuration): boolean {
  return (
    IsQuorum(S, config.voters) && (config.outgoing === undefined || IsQuorum(S, config.outgoing))
  );
}

/** The positions of the configuration entries in a log, counted from 0. */
const configPlaces = finder((entry: Entry) => entry.type === 'config');

/** Raft!ConfigIndexes: the indexes of the configuration entries in the log. */
export function ConfigIndexes(s: RaftState): readonly Index[] {
  const found = configPlaces(s.log);
  return found.length === 0 ? found : found.map((n) => Base(s) + n + 1);
}

/** Raft!ConfigAt: the configuration that is in effect at index k. */
export function ConfigAt(s: RaftState, k: Index): Configuration {
  const last = ConfigIndexes(s).findLast((n) => n <= k);
  const entry = last === undefined ? undefined : EntryAt(s, last);
  return entry?.type === 'config' ? entry.config : s.snapshot.config;
}

/** Raft!Config, thesis 4.1: a server uses the latest configuration in its log, committed or not. */
export function Config(s: RaftState): Configuration {
  return ConfigAt(s, LastIndex(s));
}

/** Raft!Voters: the voters of the latest configuration, without the outgoing ones. */
export function Voters(s: RaftState): readonly string[] {
  return Config(s).voters;
}

/** Raft!Members: all voters and learners of the latest configuration. */
export function Members(s: RaftState): readonly string[] {
  const config = Config(s);
  return config.learners.reduce<readonly string[]>(insert, Electors(config));
}

/** Raft!ConfigIsCommitted. True if the latest configuration in the log is committed. */
export function ConfigIsCommitted(s: RaftState): boolean {
  return ConfigIndexes(s).every((n) => n <= s.commitIndex);
}

/**
 * Raft!MayBeNeeded, thesis 4.2.2 and Figure 4.6. True if the server is a voter, or if its removal
 * is not committed yet. A removed server must still run for election until then, because its log
 * may be the only one that a majority would vote for.
 */
export function MayBeNeeded(i: string, s: RaftState): boolean {
  if (Electors(Config(s)).includes(i)) return true;
  if (ConfigIsCommitted(s)) return false;
  return Electors(ConfigAt(s, Math.max(...ConfigIndexes(s)) - 1)).includes(i);
}

/**
 * Raft!HasCommittedInTerm, section 8. True if the leader has committed an entry of its own term.
 * Only then does its commitIndex cover every committed entry.
 */
export function HasCommittedInTerm(s: RaftState): boolean {
  return TermAt(s, s.commitIndex) === s.currentTerm;
}

// The leader's view of the other logs.

/**
 * `nextIndex[i][j]`. A server that was added to `c.servers` after the election has the initial
 * value, which the leader's own entry keeps.
 */
export function nextIndexOf(s: RaftState, j: string): Index {
  return s.nextIndex[j] ?? s.nextIndex[s.leaderId ?? j] ?? 1;
}

/** `matchIndex[i][j]`. */
export function matchIndexOf(s: RaftState, j: string): Index {
  return s.matchIndex[j] ?? 0;
}

/**
 * Raft!IsPipelined, thesis 10.2.2. True if the leader sends entries to j without waiting for
 * replies. Pipelining starts only after j has acknowledged an entry, because until then the leader
 * does not know where their logs match.
 */
export function IsPipelined(c: Pick<RaftConfig, 'pipelining'>, s: RaftState, j: string): boolean {
  return Pipelining(c) && matchIndexOf(s, j) > 0;
}

/** Raft!Agree: the voters that the leader knows to have its entry at index n. */
function Agree(i: string, s: RaftState, n: Index): readonly string[] {
  return Electors(Config(s)).filter((j) => j === i || matchIndexOf(s, j) >= n);
}

/**
 * The highest index in Raft!Committable, section 5.4.2, or `undefined` if that set is empty. A
 * leader counts replicas only for entries of its own term (Figure 8 shows why). Earlier entries are
 * committed together with them.
 */
export function Committable(i: string, s: RaftState): Index | undefined {
  for (let n = LastIndex(s); n > Math.max(s.commitIndex, Base(s)); n--) {
    if (TermAt(s, n) === s.currentTerm && Decides(Agree(i, s, n), Config(s))) return n;
  }
  return undefined;
}

const constantMaps = kept(
  (_: readonly string[]) => new Map<Index, Readonly<Record<string, Index>>>(),
);

/** `[j \in Server |-> n]`. The result is cached, because most servers hold the same values. */
export function forEveryServer(c: RaftConfig, n: Index): Readonly<Record<string, Index>> {
  const cache = constantMaps(c.servers);
  const map = cache.get(n) ?? mapOf(c.servers, () => n);
  // A server may be called `__proto__`, and immer can assign to that key only in an object without
  // a prototype.
  if (c.servers.includes('__proto__')) Object.setPrototypeOf(map, null);
  cache.set(n, map);
  return map;
}

/** Raft!NoReading: the `reading` of a new leader, and of every server that is not a leader. */
const NoReading: Reading = { queue: none(), batch: none(), round: 0, acks: none() };

/**
 * Raft!StopLeading, Figure 2, "reinitialized after election": the initial values of the variables
 * that only a leader uses.
 */
export function StopLeading(
  c: RaftConfig,
): Pick<RaftState, 'nextIndex' | 'matchIndex' | 'transferee' | 'reading'> {
  return {
    nextIndex: forEveryServer(c, 1),
    matchIndex: forEveryServer(c, 0),
    transferee: undefined,
    reading: NoReading,
  };
}
