import { compare, mapOf, none, unreachable } from '../../core/index.ts';
import { type Storage, subsets } from '../disk/index.ts';
import {
  Acknowledge,
  AppendEntries,
  BecomeLeader,
  ClientRequest,
  Commit,
  CountItself,
  Crash,
  Reply,
  Sync,
  Timeout,
  UpdateTerm,
  Vote,
} from './actions.ts';
import {
  type Content,
  HasQuorum,
  PARTS,
  type RaftOnDiskAction,
  type RaftOnDiskConfig,
  type RaftOnDiskState,
  type Server,
  server,
  VotedFor,
} from './types.ts';

/** The initial state, the next-state relation and the properties of spec/storage/RaftOnDisk.tla. */

/**
 * RaftOnDisk!Init: every server is a follower in term 0, has voted for nobody, and has an empty
 * log.
 */
function init(c: RaftOnDiskConfig): RaftOnDiskState {
  const content: Content = { term: 0, vote: undefined, entry: 0 };
  const first: Server = { memory: content, disk: content, dirty: none(), role: 'Follower' };
  return { servers: mapOf(c.servers, () => first), votes: none(), acks: none(), committed: none() };
}

function actions(c: RaftOnDiskConfig): readonly RaftOnDiskAction[] {
  const { servers, contenders } = c;
  return [
    ...contenders.map((i) => ({ type: 'Timeout', i }) as const),
    ...servers.flatMap((i) => servers.map((j) => ({ type: 'UpdateTerm', i, j }) as const)),
    ...servers.flatMap((i) => contenders.map((j) => ({ type: 'Vote', i, j }) as const)),
    ...servers.map((i) => ({ type: 'Sync', i }) as const),
    ...servers.flatMap((i) => contenders.map((j) => ({ type: 'Reply', i, j }) as const)),
    ...contenders.map((i) => ({ type: 'BecomeLeader', i }) as const),
    ...contenders.map((i) => ({ type: 'ClientRequest', i }) as const),
    ...contenders.flatMap((i) => servers.map((j) => ({ type: 'AppendEntries', i, j }) as const)),
    ...servers.map((i) => ({ type: 'Acknowledge', i }) as const),
    ...contenders.map((i) => ({ type: 'CountItself', i }) as const),
    ...contenders.map((i) => ({ type: 'Commit', i }) as const),
    ...servers.flatMap((i) => subsets(PARTS).map((kept) => ({ type: 'Crash', i, kept }) as const)),
  ];
}

/**
 * Dispatches with `switch`, because every action is tried in every state and `match` would double
 * the time of a check.
 */
function step(
  c: RaftOnDiskConfig,
  s: RaftOnDiskState,
  a: RaftOnDiskAction,
): RaftOnDiskState | undefined {
  switch (a.type) {
    case 'Timeout':
      return Timeout(c, s, a.i);
    case 'UpdateTerm':
      return UpdateTerm(c, s, a.i, a.j);
    case 'Vote':
      return Vote(c, s, a.i, a.j);
    case 'Sync':
      return Sync(s, a.i);
    case 'Reply':
      return Reply(s, a.i, a.j);
    case 'BecomeLeader':
      return BecomeLeader(c, s, a.i);
    case 'ClientRequest':
      return ClientRequest(s, a.i);
    case 'AppendEntries':
      return AppendEntries(s, a.i, a.j);
    case 'Acknowledge':
      return Acknowledge(s, a.i);
    case 'CountItself':
      return CountItself(s, a.i);
    case 'Commit':
      return Commit(c, s, a.i);
    case 'Crash':
      return Crash(c, s, a.i, a.kept);
    default:
      return unreachable(a);
  }
}

/** The model of the servers and their disks. */
export const raftOnDisk: Storage<RaftOnDiskConfig, RaftOnDiskState, RaftOnDiskAction> = {
  init,
  actions,
  step,
};

/** An invariant of the specification. */

export type Invariant = (c: RaftOnDiskConfig, s: RaftOnDiskState) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (c: RaftOnDiskConfig, s: RaftOnDiskState, t: RaftOnDiskState) => boolean;

/** All terms are within the model's bounds, and all names belong to servers or contenders. */
export const TypeOK: Invariant = (c, s) => {
  const isTerm = (t: number): boolean => Number.isInteger(t) && t >= 0 && t <= c.maxTerm;
  const isContent = ({ term, vote, entry }: Content): boolean =>
    isTerm(term) && isTerm(entry) && (vote === undefined || c.contenders.includes(vote));
  const servers = c.servers.every(
    (i) => isContent(server(s, i).memory) && isContent(server(s, i).disk),
  );
  const votes = s.votes.every(
    (v) => c.servers.includes(v.voter) && isTerm(v.term) && c.contenders.includes(v.candidate),
  );
  return (
    servers &&
    votes &&
    s.acks.every((a) => c.servers.includes(a.server) && isTerm(a.term)) &&
    s.committed.every(isTerm)
  );
};

/** Every vote that was sent is on the voter's disk, unless that disk already has a later term. */
export const VoteDurableBeforeReply: Invariant = (_, s) =>
  s.votes.every(({ voter, term, candidate }) => {
    const { disk } = server(s, voter);
    return disk.term > term || (disk.term === term && disk.vote === candidate);
  });

/**
 * A follower's term is durable on some server, so its candidate cannot forget the term and request
 * votes in it again.
 */
export const TermDurableBeforeRequest: Invariant = (c, s) =>
  c.servers.every((i) => {
    const { role, memory } = server(s, i);
    return role !== 'Follower' || c.servers.some((j) => server(s, j).disk.term >= memory.term);
  });

/**
 * Every acknowledged entry is on the disk of the server that acknowledged it, unless a later
 * leader's entry has replaced it.
 */
export const AckDurableBeforeReply: Invariant = (_, s) =>
  s.acks.every((a) => server(s, a.server).disk.entry >= a.term);

/**
 * Figure 3: at most one server is elected in each term. Leaders that have since crashed count too.
 */
export const ElectionSafety: Invariant = (c, s) => {
  const terms = [...new Set(s.votes.map((v) => v.term))];
  return terms.every(
    (t) => c.contenders.filter((i) => HasQuorum(c, VotedFor(s, i, t))).length <= 1,
  );
};

/**
 * Section 5.3: only leaders create entries, so every stored or acknowledged entry is from a term in
 * which a leader was elected.
 */
export const EntriesAreOfLeaders: Invariant = (c, s) => {
  const wasLed = (t: number): boolean => c.contenders.some((j) => HasQuorum(c, VotedFor(s, j, t)));
  const entries = c.servers.map((i) => server(s, i).memory.entry);
  return (
    entries.every((entry) => entry === 0 || wasLed(entry)) && s.acks.every((a) => wasLed(a.term))
  );
};

/** Figure 3: a leader has every entry that was committed in its own term or earlier. */
export const LeaderCompleteness: Invariant = (c, s) =>
  c.servers.every((i) => {
    const { role, memory } = server(s, i);
    return role !== 'Leader' || s.committed.every((t) => t > memory.term || memory.entry === t);
  });

/** Every committed entry is on the disks of a quorum, so it survives any crash. */
export const AckedSurvivesCrash: Invariant = (c, s) =>
  s.committed.every((t) =>
    HasQuorum(
      c,
      c.servers.filter((j) => server(s, j).disk.entry === t),
    ),
  );

/** The term on a server's disk never decreases. */
export const MonotonicTerm: StepProperty = (c, s, t) =>
  c.servers.every((i) => server(t, i).disk.term >= server(s, i).disk.term);

/**
 * Section 5.2: a vote is sent only to a candidate whose disk has the vote's term, so the candidate
 * cannot reuse that term.
 */
export const VotesAnswerCandidates: StepProperty = (_, s, t) =>
  t.votes.every((v) => {
    const { role, disk } = server(s, v.candidate);
    return (
      (role === 'Candidate' && disk.term === v.term) || s.votes.some((old) => compare(old, v) === 0)
    );
  });

/**
 * Figure 4: only a candidate becomes leader. A leader can only become a follower, by entering a
 * later term or by crashing.
 */
export const StatesInOrder: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const before = server(s, i);
    const after = server(t, i);
    if (after.role === 'Leader') return before.role !== 'Follower';
    if (before.role !== 'Leader') return true;
    return (
      after.role === 'Follower' &&
      (after.memory.term > before.memory.term || after.dirty.length === 0)
    );
  });

/**
 * Section 5.3: only the leader of a term commits that term's entry. A server's log changes only if
 * its term has a leader or it crashes.
 */
export const OnlyLeadersLead: StepProperty = (c, s, t) => {
  const isLed = (term: number): boolean =>
    c.servers.some((i) => server(s, i).role === 'Leader' && server(s, i).memory.term === term);
  const isKept = (i: string): boolean => {
    const { memory, disk } = server(s, i);
    return [memory.entry, disk.entry].includes(server(t, i).memory.entry) || isLed(memory.term);
  };
  return (
    t.committed.every((term) => s.committed.includes(term) || isLed(term)) &&
    c.servers.every(isKept)
  );
};

/** The invariants by name, in the order of the specification. */
export const invariants: Readonly<Record<string, Invariant>> = {
  TypeOK,
  VoteDurableBeforeReply,
  TermDurableBeforeRequest,
  AckDurableBeforeReply,
  ElectionSafety,
  EntriesAreOfLeaders,
  LeaderCompleteness,
  AckedSurvivesCrash,
};

/** The step properties by name, in the order of the specification. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  MonotonicTerm,
  VotesAnswerCandidates,
  StatesInOrder,
  OnlyLeadersLead,
};
