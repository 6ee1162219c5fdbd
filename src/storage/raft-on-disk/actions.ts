import { insert, none } from '../../core/index.ts';
import {
  Acknowledged,
  CanBeLeft,
  changed,
  dirtied,
  HasQuorum,
  LogIsDurable,
  MayVote,
  MayWriteVote,
  type Part,
  Partly,
  type RaftOnDiskConfig,
  type RaftOnDiskState,
  type Role,
  server,
  TermParts,
  VotedFor,
  VoteIsDurable,
  VoteParts,
} from './types.ts';

/**
 * The actions of spec/storage/RaftOnDisk.tla, one function each, with the same names and in the
 * same order. Each guard is an early `return undefined`, in the order of the conjuncts.
 *
 * Section numbers refer to Diego Ongaro and John Ousterhout, "In Search of an Understandable
 * Consensus Algorithm" (2014).
 */

type After = RaftOnDiskState | undefined;

/**
 * RaftOnDisk!NewTerm. The server enters a new term, clears its vote, and starts writing the change
 * to disk.
 */
function NewTerm(
  c: RaftOnDiskConfig,
  s: RaftOnDiskState,
  i: string,
  term: number,
  role: Role,
): RaftOnDiskState {
  const p = server(s, i);
  return changed(s, i, {
    memory: { ...p.memory, term, vote: undefined },
    dirty: dirtied(p, TermParts(c)),
    role,
  });
}

/**
 * RaftOnDisk!Timeout, section 5.2. The server runs for election in the next term. It votes for
 * itself later, with `Vote`.
 */
export function Timeout(c: RaftOnDiskConfig, s: RaftOnDiskState, i: string): After {
  const { memory, role } = server(s, i);
  if (role === 'Leader') return undefined;
  if (memory.term >= c.maxTerm) return undefined;
  return NewTerm(c, s, i, memory.term + 1, 'Candidate');
}

/** RaftOnDisk!UpdateTerm, section 5.1. Server i learns the higher term of server j. */
export function UpdateTerm(c: RaftOnDiskConfig, s: RaftOnDiskState, i: string, j: string): After {
  const { memory, dirty } = server(s, j);
  if (memory.term <= server(s, i).memory.term) return undefined;
  if (dirty.includes('term')) return undefined;
  return NewTerm(c, s, i, memory.term, 'Follower');
}

/**
 * RaftOnDisk!Vote, sections 5.2 and 5.4.1. Server i records a vote for candidate j, but does not
 * reply yet.
 */
export function Vote(c: RaftOnDiskConfig, s: RaftOnDiskState, i: string, j: string): After {
  const p = server(s, i);
  if (!MayVote(p, server(s, j))) return undefined;
  if (p.memory.vote !== undefined) return undefined;
  if (!MayWriteVote(c, p)) return undefined;
  return changed(s, i, { memory: { ...p.memory, vote: j }, dirty: dirtied(p, VoteParts(c)) });
}

/** RaftOnDisk!Sync. All of the server's pending writes reach its disk. */
export function Sync(s: RaftOnDiskState, i: string): After {
  const p = server(s, i);
  if (p.dirty.length === 0) return undefined;
  return changed(s, i, { disk: Partly(p, p.dirty), dirty: none() });
}

/**
 * RaftOnDisk!Reply, section 5.2. Server i sends its vote to candidate j. The vote must be durable,
 * or a crash could undo it.
 */
export function Reply(s: RaftOnDiskState, i: string, j: string): After {
  const p = server(s, i);
  if (!MayVote(p, server(s, j))) return undefined;
  if (p.memory.vote !== j) return undefined;
  if (!VoteIsDurable(p)) return undefined;
  return { ...s, votes: insert(s.votes, { voter: i, term: p.memory.term, candidate: j }) };
}

/** RaftOnDisk!BecomeLeader, section 5.2. The candidate has the votes of a quorum. */
export function BecomeLeader(c: RaftOnDiskConfig, s: RaftOnDiskState, i: string): After {
  const { role, memory } = server(s, i);
  if (role !== 'Candidate') return undefined;
  if (!HasQuorum(c, VotedFor(s, i, memory.term))) return undefined;
  return changed(s, i, { role: 'Leader' });
}

/** RaftOnDisk!Appended. The server stores the entry in memory and starts writing it to disk. */
function Appended(s: RaftOnDiskState, i: string, entry: number): RaftOnDiskState {
  const p = server(s, i);
  return changed(s, i, { memory: { ...p.memory, entry }, dirty: dirtied(p, ['entry']) });
}

/**
 * RaftOnDisk!ClientRequest, section 5.3. The leader gets a command from a client and appends it to
 * its log.
 */
export function ClientRequest(s: RaftOnDiskState, i: string): After {
  const { role, memory } = server(s, i);
  if (role !== 'Leader') return undefined;
  if (memory.entry !== 0) return undefined;
  return Appended(s, i, memory.term);
}

/**
 * RaftOnDisk!AppendEntries, section 5.3. Follower j copies the entry of leader i, even if the
 * leader's copy is not yet durable.
 */
export function AppendEntries(s: RaftOnDiskState, i: string, j: string): After {
  const leader = server(s, i);
  const follower = server(s, j);
  if (leader.role !== 'Leader') return undefined;
  if (follower.memory.term !== leader.memory.term) return undefined;
  if (leader.memory.entry === 0) return undefined;
  if (follower.memory.entry === leader.memory.entry) return undefined;
  return changed(Appended(s, j, leader.memory.entry), j, { role: 'Follower' });
}

/** RaftOnDisk!Acknowledges. Records that the server has the entry of its current term. */
function Acknowledges(s: RaftOnDiskState, i: string): After {
  const { memory } = server(s, i);
  if (memory.entry === 0) return undefined;
  if (memory.entry !== memory.term) return undefined;
  return { ...s, acks: insert(s.acks, { server: i, term: memory.term }) };
}

/** RaftOnDisk!Acknowledge, section 5.3. The follower acknowledges the entry once it is durable. */
export function Acknowledge(s: RaftOnDiskState, i: string): After {
  const p = server(s, i);
  if (p.role === 'Leader') return undefined;
  if (!LogIsDurable(p)) return undefined;
  return Acknowledges(s, i);
}

/**
 * RaftOnDisk!CountItself, section 5.3. The leader counts itself toward the quorum once its own copy
 * is durable.
 */
export function CountItself(s: RaftOnDiskState, i: string): After {
  const leader = server(s, i);
  if (leader.role !== 'Leader') return undefined;
  if (!LogIsDurable(leader)) return undefined;
  return Acknowledges(s, i);
}

/**
 * RaftOnDisk!Commit, section 5.4.2. The leader commits the entry of its term once a quorum has it,
 * and replies to the client.
 */
export function Commit(c: RaftOnDiskConfig, s: RaftOnDiskState, i: string): After {
  const { role, memory } = server(s, i);
  if (role !== 'Leader') return undefined;
  if (!HasQuorum(c, Acknowledged(s, memory.term))) return undefined;
  return { ...s, committed: insert(s.committed, memory.term) };
}

/**
 * RaftOnDisk!Crash, section 5.1. The server crashes and restarts. Any subset of its pending writes
 * may have reached the disk.
 */
export function Crash(
  c: RaftOnDiskConfig,
  s: RaftOnDiskState,
  i: string,
  kept: readonly Part[],
): After {
  const p = server(s, i);
  if (!CanBeLeft(c, p, kept)) return undefined;
  const disk = Partly(p, kept);
  return changed(s, i, { memory: disk, disk, dirty: none(), role: 'Follower' });
}
