import { at, except } from '../../core/index.ts';

/**
 * The types and operators of spec/storage/RaftOnDisk.tla, with the same names. For a
 * `RaftOnDiskState` `s`, the variables `memory`, `disk`, `dirty` and `role` are fields of
 * `s.servers[i]`, and the others are fields of `s`. `None` is `undefined`, and sets are sorted
 * lists.
 */

/** A part of a server's persistent state. Each part can reach the disk separately. */
export type Part = 'term' | 'vote' | 'entry';

export const PARTS: readonly Part[] = ['term', 'vote', 'entry'];

/** A server's persistent state. */
export interface Content {
  readonly term: number;
  readonly vote: string | undefined;
  /** The term of the log's only entry, or 0 if the log is empty. */
  readonly entry: number;
}

export type Role = 'Follower' | 'Candidate' | 'Leader';

/** The state of one server. */
export interface Server {
  /** The values that the server works with. Volatile. */
  readonly memory: Content;
  /** The values on its disk. Durable. */
  readonly disk: Content;
  /** The parts that were written but not yet synced, in the order of `PARTS`. Volatile. */
  readonly dirty: readonly Part[];
  readonly role: Role;
}

/** A vote that was sent. */
export interface SentVote {
  readonly voter: string;
  readonly term: number;
  readonly candidate: string;
}

/** An acknowledgement that was sent: the server has the entry of this term. */
export interface SentAck {
  readonly server: string;
  readonly term: number;
}

export interface RaftOnDiskState {
  readonly servers: Readonly<Record<string, Server>>;
  readonly votes: readonly SentVote[];
  readonly acks: readonly SentAck[];
  /** The terms of the committed entries. */
  readonly committed: readonly number[];
}

/** The constants of the specification. */
export interface RaftOnDiskConfig {
  readonly servers: readonly string[];
  /** `Contender`: the servers that may run for election. */
  readonly contenders: readonly string[];
  /** `Quorum`: the sets of servers that can elect a leader or commit an entry. */
  readonly quorums: readonly (readonly string[])[];
  readonly maxTerm: number;
  /** `OneRecord`: if true, term and vote are written atomically, as one record. */
  readonly oneRecord: boolean;
}

/** An action, with the same name and parameter names as in the specification. */
export type RaftOnDiskAction =
  | { readonly type: 'Timeout'; readonly i: string }
  | { readonly type: 'UpdateTerm'; readonly i: string; readonly j: string }
  | { readonly type: 'Vote'; readonly i: string; readonly j: string }
  | { readonly type: 'Sync'; readonly i: string }
  | { readonly type: 'Reply'; readonly i: string; readonly j: string }
  | { readonly type: 'BecomeLeader'; readonly i: string }
  | { readonly type: 'ClientRequest'; readonly i: string }
  | { readonly type: 'AppendEntries'; readonly i: string; readonly j: string }
  | { readonly type: 'Acknowledge'; readonly i: string }
  | { readonly type: 'CountItself'; readonly i: string }
  | { readonly type: 'Commit'; readonly i: string }
  | { readonly type: 'Crash'; readonly i: string; readonly kept: readonly Part[] };

/** Returns the state of server i. */
export function server(s: RaftOnDiskState, i: string): Server {
  return at(s.servers, i);
}

/** Returns the state with some fields of server i replaced. */
export function changed(s: RaftOnDiskState, i: string, changes: Partial<Server>): RaftOnDiskState {
  return { ...s, servers: except(s.servers, i, { ...server(s, i), ...changes }) };
}

/** `dirty[i] \cup parts`. */
export function dirtied(p: Server, parts: readonly Part[]): readonly Part[] {
  return PARTS.filter((part) => p.dirty.includes(part) || parts.includes(part));
}

/** RaftOnDisk!Partly: the server's disk after the dirty parts in `kept` have been written. */
export function Partly(p: Server, kept: readonly Part[]): Content {
  return {
    term: kept.includes('term') ? p.memory.term : p.disk.term,
    vote: kept.includes('vote') ? p.memory.vote : p.disk.vote,
    entry: kept.includes('entry') ? p.memory.entry : p.disk.entry,
  };
}

/**
 * RaftOnDisk!CanBeLeft: a crash can keep exactly these parts. With `oneRecord`, it keeps both term
 * and vote or neither.
 */
export function CanBeLeft(c: RaftOnDiskConfig, p: Server, kept: readonly Part[]): boolean {
  if (!kept.every((part) => p.dirty.includes(part))) return false;
  return !c.oneRecord || kept.includes('term') === kept.includes('vote');
}

/** RaftOnDisk!TermParts: the parts that are written when the term changes. */
export function TermParts(c: RaftOnDiskConfig): readonly Part[] {
  return c.oneRecord ? ['term', 'vote'] : ['term'];
}

/** RaftOnDisk!VoteParts: the parts that are written when the vote changes. */
export function VoteParts(c: RaftOnDiskConfig): readonly Part[] {
  return c.oneRecord ? ['term', 'vote'] : ['vote'];
}

/**
 * RaftOnDisk!MayWriteVote. A separately written vote must wait for the term, or a crash could pair
 * it with an older term.
 */
export function MayWriteVote(c: RaftOnDiskConfig, p: Server): boolean {
  return c.oneRecord || !p.dirty.includes('term');
}

/** RaftOnDisk!VoteIsDurable. */
export function VoteIsDurable(p: Server): boolean {
  return !p.dirty.includes('vote');
}

/** RaftOnDisk!LogIsDurable. */
export function LogIsDurable(p: Server): boolean {
  return p.dirty.length === 0;
}

/** RaftOnDisk!UpToDate, section 5.4.1, for one entry. */
function UpToDate(p: Server, q: Server): boolean {
  return p.memory.entry >= q.memory.entry;
}

/**
 * RaftOnDisk!MayVote: the candidate is in the server's term, has that term on disk, and has an
 * up-to-date log.
 */
export function MayVote(p: Server, candidate: Server): boolean {
  if (candidate.role !== 'Candidate') return false;
  if (candidate.memory.term !== p.memory.term) return false;
  return !candidate.dirty.includes('term') && UpToDate(candidate, p);
}

/** Returns true if `found` contains a quorum. */
export function HasQuorum(c: RaftOnDiskConfig, found: readonly string[]): boolean {
  return c.quorums.some((Q) => Q.every((i) => found.includes(i)));
}

/** RaftOnDisk!VotedFor: the servers that have sent a vote for i in this term. */
export function VotedFor(s: RaftOnDiskState, i: string, term: number): readonly string[] {
  return s.votes.filter((v) => v.term === term && v.candidate === i).map((v) => v.voter);
}

/** RaftOnDisk!Acknowledged: the servers that have acknowledged the entry of this term. */
export function Acknowledged(s: RaftOnDiskState, term: number): readonly string[] {
  return s.acks.filter((a) => a.term === term).map((a) => a.server);
}
