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

/** RaftOnDisk!Init and RaftOnDisk!Next: where the servers start, the domains of the quantifiers, and which function each action is. */

/** RaftOnDisk!Init: every server is a follower in term 0, has voted for nobody, and has an empty log. */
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

function step(c: RaftOnDiskConfig, s: RaftOnDiskState, a: RaftOnDiskAction): RaftOnDiskState | undefined {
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

/** The servers and their disks as a whole system. */
export const raftOnDisk: Storage<RaftOnDiskConfig, RaftOnDiskState, RaftOnDiskAction> = { init, actions, step };

/** The invariants and the action properties of spec/storage/RaftOnDisk.tla, with its names. */

export type Invariant = (c: RaftOnDiskConfig, s: RaftOnDiskState) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (c: RaftOnDiskConfig, s: RaftOnDiskState, t: RaftOnDiskState) => boolean;

/** Terms are those that the model has, and names those of servers and contenders. */
export const TypeOK: Invariant = (c, s) => {
  const isTerm = (t: number): boolean => Number.isInteger(t) && t >= 0 && t <= c.maxTerm;
  const isContent = ({ term, vote, entry }: Content): boolean =>
    isTerm(term) && isTerm(entry) && (vote === undefined || c.contenders.includes(vote));
  const servers = c.servers.every((i) => isContent(server(s, i).memory) && isContent(server(s, i).disk));
  const votes = s.votes.every((v) => c.servers.includes(v.voter) && isTerm(v.term) && c.contenders.includes(v.candidate));
  return servers && votes && s.acks.every((a) => c.servers.includes(a.server) && isTerm(a.term)) && s.committed.every(isTerm);
};

/** What a voter has told a candidate is on its disk: in that term it has voted for this one, or it has left the term. */
export const VoteDurableBeforeReply: Invariant = (_, s) =>
  s.votes.every(({ voter, term, candidate }) => {
    const { disk } = server(s, voter);
    return disk.term > term || (disk.term === term && disk.vote === candidate);
  });

/** Who follows in a term has heard of it from one whose disk has it: nobody stands in that term again, and asks for other votes. */
export const TermDurableBeforeRequest: Invariant = (c, s) =>
  c.servers.every((i) => {
    const { role, memory } = server(s, i);
    return role !== 'Follower' || c.servers.some((j) => server(s, j).disk.term >= memory.term);
  });

/** What was acknowledged is on the disk of who said so, or an entry of a later leader in its place. */
export const AckDurableBeforeReply: Invariant = (_, s) => s.acks.every((a) => server(s, a.server).disk.entry >= a.term);

/** Figure 3: nobody else is elected in a term in which somebody was. A leader that has crashed counts, too. */
export const ElectionSafety: Invariant = (c, s) => {
  const terms = [...new Set(s.votes.map((v) => v.term))];
  return terms.every((t) => c.contenders.filter((i) => HasQuorum(c, VotedFor(s, i, t))).length <= 1);
};

/**
 * Section 5.3: only a leader gets entries from clients, so that the term of each entry, and of each that is acknowledged, is one in which
 * somebody was elected.
 */
export const EntriesAreOfLeaders: Invariant = (c, s) => {
  const wasLed = (t: number): boolean => c.contenders.some((j) => HasQuorum(c, VotedFor(s, j, t)));
  const entries = c.servers.map((i) => server(s, i).memory.entry);
  return entries.every((entry) => entry === 0 || wasLed(entry)) && s.acks.every((a) => wasLed(a.term));
};

/** Figure 3: a leader of a later term has what was committed. A client was told of it. */
export const LeaderCompleteness: Invariant = (c, s) =>
  c.servers.every((i) => {
    const { role, memory } = server(s, i);
    return role !== 'Leader' || s.committed.every((t) => t > memory.term || memory.entry === t);
  });

/** What a client was told of is on the disks of a quorum, whatever crashes. */
export const AckedSurvivesCrash: Invariant = (c, s) =>
  s.committed.every((t) =>
    HasQuorum(
      c,
      c.servers.filter((j) => server(s, j).disk.entry === t),
    ),
  );

/** The term that a server remembers never falls. */
export const MonotonicTerm: StepProperty = (c, s, t) => c.servers.every((i) => server(t, i).disk.term >= server(s, i).disk.term);

/** Section 5.2: a vote goes to a candidate of its term, which has that term on its disk and so cannot come back and ask for it again. */
export const VotesAnswerCandidates: StepProperty = (_, s, t) =>
  t.votes.every((v) => {
    const { role, disk } = server(s, v.candidate);
    return (role === 'Candidate' && disk.term === v.term) || s.votes.some((old) => compare(old, v) === 0);
  });

/**
 * Figure 4: nobody but a candidate becomes a leader, and a leader becomes nothing but a follower: in a later term, or by a crash, after which
 * nothing waits to be written.
 */
export const StatesInOrder: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const [before, after] = [server(s, i), server(t, i)];
    if (after.role === 'Leader') return before.role !== 'Follower';
    if (before.role !== 'Leader') return true;
    return after.role === 'Follower' && (after.memory.term > before.memory.term || after.dirty.length === 0);
  });

/** Section 5.3: an entry is committed by the leader of its term, and a log changes by the leader of its server's term, or by a crash. */
export const OnlyLeadersLead: StepProperty = (c, s, t) => {
  const isLed = (term: number): boolean => c.servers.some((i) => server(s, i).role === 'Leader' && server(s, i).memory.term === term);
  const isKept = (i: string): boolean => {
    const { memory, disk } = server(s, i);
    return [memory.entry, disk.entry].includes(server(t, i).memory.entry) || isLed(memory.term);
  };
  return t.committed.every((term) => s.committed.includes(term) || isLed(term)) && c.servers.every(isKept);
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

/** The properties of steps by name, in the order of the specification. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  MonotonicTerm,
  VotesAnswerCandidates,
  StatesInOrder,
  OnlyLeadersLead,
};
