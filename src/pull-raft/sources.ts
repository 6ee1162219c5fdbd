/**
 * Decides which sync source a running server wants (spec/pull-raft/chaining.md). These decisions
 * affect only progress and traffic, because PullRaft!ChooseSyncSource allows any source at any
 * time. step.ts takes the actions.
 */

import { compare, none } from '../core/index.ts';
import { sourcesOf } from './constants.ts';
import { LastIndex, LastPosition, Newer, NoPosition } from './log.ts';
import type { Position, PullEntriesResponse, PullRaftConfig, PullRaftState } from './types.ts';

/**
 * A server reviews its source at regular intervals. It remembers these facts between reviews, until
 * its term changes.
 */
export interface Review {
  readonly term: number;
  /** The number of heartbeat timeouts, which starts again when every server has had its turn. */
  readonly beats: number;
  /**
   * The number of heartbeat timeouts for which the primary's last heartbeat still counts as recent.
   */
  readonly contact: number;
  /** The server's own position at the last review. */
  readonly own: Position;
  /** The primary's position at the last review. */
  readonly announced: Position;
  /**
   * The primary's position at the review before that. A healthy chain has delivered it to every
   * server.
   */
  readonly due: Position;
}

interface Member extends PullRaftState {
  readonly primary: string | undefined;
  readonly review?: Review;
}

function reviewOf(s: Member): Review {
  if (s.review?.term === s.currentTerm) return s.review;
  return {
    term: s.currentTerm,
    beats: 0,
    contact: 0,
    own: LastPosition(s),
    announced: NoPosition,
    due: NoPosition,
  };
}

/** Records a heartbeat from the primary. */
export function afterHeartbeat<S extends Member>(c: PullRaftConfig, s: S): S {
  const sources = sourcesOf(c);
  return sources === undefined
    ? s
    : { ...s, review: { ...reviewOf(s), contact: sources.interval + 1 } };
}

/** The other servers. A server that is not a member itself looks for no source. */
function peers(c: PullRaftConfig, i: string): readonly string[] {
  const members = c.members ?? c.servers;
  return members.includes(i) ? c.servers.filter((j) => j !== i && members.includes(j)) : none();
}

/** The preferred sources that are listed before the server itself, the primary and `limit`. */
function preferred(c: PullRaftConfig, i: string, s: Member, limit?: string): readonly string[] {
  const names = sourcesOf(c)?.preferred ?? none<string>();
  const end = names.findIndex((j) => j === i || j === s.primary || j === limit);
  return names.slice(0, end === -1 ? undefined : end).filter((j) => peers(c, i).includes(j));
}

/**
 * True if secondary j pulls through this server. Only reports, which travel towards the primary,
 * can have brought its position here.
 */
function isDownstream(s: Member, j: string): boolean {
  const position = s.lastPosition[j] ?? NoPosition;
  return position.term === s.currentTerm && !Newer(reviewOf(s).due, position);
}

function isLagging(s: Member): boolean {
  return Newer(reviewOf(s).due, LastPosition(s));
}

/**
 * The sources that a server would rather have than its current one. It catches up from the primary
 * first.
 */
function betterSources(c: PullRaftConfig, i: string, s: Member): readonly string[] {
  return isLagging(s)
    ? none()
    : preferred(c, i, s, s.syncSource).filter((j) => !isDownstream(s, j));
}

/**
 * Counts a heartbeat timeout. If a review is due, `candidates` are the members to ask for entries.
 */
export function afterTimeout<S extends Member>(
  c: PullRaftConfig,
  i: string,
  s: S,
): { readonly state: S; readonly candidates: readonly string[] } {
  const interval = sourcesOf(c)?.interval;
  if (interval === undefined) return { state: s, candidates: none() };
  const last = reviewOf(s);
  const counted = {
    ...last,
    beats: (last.beats + 1) % (interval * c.servers.length),
    contact: Math.max(0, last.contact - 1),
  };
  if (counted.beats % interval > 0) return { state: { ...s, review: counted }, candidates: none() };
  const announced = s.lastPosition[s.primary ?? i] ?? NoPosition;
  const state = {
    ...s,
    review: { ...counted, own: LastPosition(s), announced, due: last.announced },
  };
  // Members that switch at the same moment can close a cycle. Every cycle has a link to a later
  // name, so members take turns to add those.
  const hasTurn = c.servers[counted.beats / interval] === i;
  if (counted.contact > 0)
    return { state, candidates: betterSources(c, i, state).filter((j) => j < i || hasTurn) };
  const isStuck = compare(last.own, LastPosition(s)) === 0;
  return { state, candidates: isStuck ? peers(c, i).filter((j) => j !== s.syncSource) : none() };
}

/**
 * True if the sender may be a primary that has removed itself. It tells the new voters only to a
 * server that pulls from it and has its whole log (`handsDownConfig` in step.ts).
 */
function mayHaveRetired(s: PullRaftState, m: PullEntriesResponse): boolean {
  return (
    s.config !== undefined &&
    m.syncSource === undefined &&
    compare(m.position, LastPosition(s)) === 0
  );
}

/** True if a candidate's response shows that the server should pull from that candidate. */
export function shouldSwitch(
  c: PullRaftConfig,
  i: string,
  s: Member,
  m: PullEntriesResponse,
): boolean {
  if (sourcesOf(c) === undefined || m.exclusive || m.from === s.syncSource) return false;
  // A server that is ahead cannot have got its last entry through this server.
  if (reviewOf(s).contact === 0)
    return m.index === LastIndex(s) && (Newer(m.position, LastPosition(s)) || mayHaveRetired(s, m));
  const keepsUp = m.position.term === s.currentTerm && m.position.index >= m.index;
  return (
    keepsUp &&
    m.syncSource !== undefined &&
    m.syncSource !== i &&
    betterSources(c, i, s).includes(m.from)
  );
}

/** True if a server that hears the primary stays with another source. */
export function keepsSource(c: PullRaftConfig, i: string, s: Member): boolean {
  const j = s.syncSource;
  if (j === undefined || !preferred(c, i, s).includes(j)) return false;
  // If all members of a cycle left it, they would close it again.
  const breaksCycle = isDownstream(s, j) && i < j;
  return !breaksCycle && !isLagging(s);
}
