/**
 * MongoDB's pull-based Raft. Each function with a capital letter is the definition of that name in
 * spec/basic/BasicPullRaft.tla, which explains the rules at more length, and names the papers.
 *
 * An action takes the state of one server, and returns its next state and the messages to send,
 * or `undefined` if a guard is false. Save the fields of `Disk` before you send.
 */
import { at, type Draft, insert, match, type Outcome, produce } from '../core/index.ts';

export type Entry = { readonly term: number; readonly value: string };
type Indexes = Readonly<Record<string, number>>;

/** Figure 2, State: what is on disk. Indexes start at 1, so entry n is `log[n - 1]`. */
export interface Disk {
  readonly id: string;
  readonly servers: readonly string[];
  readonly currentTerm: number;
  readonly votedFor: string | undefined;
  readonly log: readonly Entry[];
}

export interface State extends Disk {
  readonly state: 'Follower' | 'Candidate' | 'Leader';
  readonly votesGranted: readonly string[];
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly matchIndex: Indexes;
}

type Last = { readonly lastLogIndex: number; readonly lastLogTerm: number };
type Batch = {
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
};

/** The body of each type of message. */
interface Bodies {
  readonly RequestVote: Last;
  readonly RequestVoteResponse: { readonly voteGranted: boolean };
  readonly PullEntries: { readonly lastLogIndex: number };
  readonly PullEntriesResponse: Batch & Readonly<Record<'lastLogTerm' | 'sourceCommit', number>>;
  readonly UpdatePosition: Last;
}

export type Message<T extends keyof Bodies = keyof Bodies> = {
  [K in T]: {
    readonly type: K;
    readonly from: string;
    readonly to: string;
    readonly term: number;
    readonly body: Bodies[K];
  };
}[T];

type Result = Outcome<State, Message>;

/** The fields of every message. Its term exposes a stale sender or receiver (5.1). */
const header = (s: State, to: string) => ({ from: s.id, to, term: s.currentTerm });

/** A step that sends nothing. Each assignment in `recipe` is an EXCEPT of the specification. */
function change(s: State, recipe: (next: Draft<State>) => void): Result {
  return { state: produce(s, recipe), send: [] };
}

const forAll = (servers: readonly string[], n: number): Indexes =>
  Object.fromEntries(servers.map((j) => [j, n]));

/** Any two majorities share a server, so an election hears of earlier elections and commits. */
function IsMajority(s: State, some: readonly string[]): boolean {
  return 2 * some.length > s.servers.length;
}

const TermAt = (s: State, n: number): number => s.log[n - 1]?.term ?? 0;
const LastTerm = (s: State): number => TermAt(s, s.log.length);

/**
 * Figure 2, State: every server starts as a follower in term 0, with an empty log.
 * @example
 * console.log(Init('a', ['a', 'b', 'c']).state); // => Follower
 */
export function Init(id: string, servers: readonly string[]): State {
  return Restart({ id, servers, currentTerm: 0, votedFor: undefined, log: [] });
}

/** Figure 2, State: the term, vote and log survive a crash, or promises would be broken. */
export function Restart({ id, servers, currentTerm, votedFor, log }: Disk): State {
  const volatile = { votesGranted: [], commitIndex: 0, lastApplied: 0 };
  const leader = { matchIndex: forAll(servers, 0) };
  return { id, servers, currentTerm, votedFor, log, state: 'Follower', ...volatile, ...leader };
}

/** Figure 2, All Servers (5.1): a newer term means that this server is out of date. */
function UpdateTerm(s: State, m: Message): Result {
  if (m.term <= s.currentTerm) return undefined;
  return change(s, (next) => {
    next.currentTerm = m.term;
    next.votedFor = undefined;
    next.state = 'Follower';
  });
}

/** Figure 2, All Servers (5.3): only committed entries are applied, since others may be lost. */
function Apply(s: State): Result {
  if (s.commitIndex <= s.lastApplied) return undefined;
  return change(s, (next) => {
    next.lastApplied += 1;
  });
}

/** Figure 2, Followers and Candidates (5.2): without a leader, a server starts an election. */
function Timeout(s: State): Result {
  if (s.state === 'Leader') return undefined;
  const state = produce(s, (next) => {
    next.state = 'Candidate';
    next.currentTerm += 1;
    next.votedFor = s.id;
    next.votesGranted = [s.id];
  });
  const body = { lastLogIndex: s.log.length, lastLogTerm: LastTerm(s) };
  const others = s.servers.filter((j) => j !== s.id);
  return { state, send: others.map((j) => ({ type: 'RequestVote', ...header(state, j), body })) };
}

/** Section 5.4.1: a winner that is behind none of its voters holds every committed entry. */
function UpToDate(last: Last, s: State): boolean {
  if (last.lastLogTerm > LastTerm(s)) return true;
  return last.lastLogTerm === LastTerm(s) && last.lastLogIndex >= s.log.length;
}

/** Figure 2, RequestVote RPC (5.1, 5.2): one vote in each term, so a term has only one leader. */
function Grants(s: State, m: Message<'RequestVote'>): boolean {
  if (m.term !== s.currentTerm) return false;
  if (s.votedFor !== undefined && s.votedFor !== m.from) return false;
  return UpToDate(m.body, s);
}

function HandleRequestVote(s: State, m: Message<'RequestVote'>): Result {
  if (m.term > s.currentTerm) return undefined;
  const body = { voteGranted: Grants(s, m) };
  const state = body.voteGranted ? { ...s, votedFor: m.from } : s;
  return { state, send: [{ type: 'RequestVoteResponse', ...header(s, m.from), body }] };
}

/** Section 5.2: only votes of this term count, since an older voter may have voted again. */
function HandleRequestVoteResponse(s: State, m: Message<'RequestVoteResponse'>): Result {
  if (s.state !== 'Candidate') return undefined;
  if (m.term !== s.currentTerm) return undefined;
  if (!m.body.voteGranted) return undefined;
  return change(s, (next) => {
    next.votesGranted = [...insert(s.votesGranted, m.from)];
  });
}

/** Figure 2, Candidates (5.2): a majority wins. What it knew of other logs may be out of date. */
function BecomeLeader(s: State): Result {
  if (s.state !== 'Candidate') return undefined;
  if (!IsMajority(s, s.votesGranted)) return undefined;
  return change(s, (next) => {
    next.state = 'Leader';
    next.matchIndex = forAll(s.servers, 0);
  });
}

/** Figure 2, Leaders (5.3): only the leader writes, so an index and a term identify one entry. */
function ClientRequest(s: State, value: string): Result {
  if (s.state !== 'Leader') return undefined;
  return change(s, (next) => {
    next.log = [...s.log, { term: s.currentTerm, value }];
  });
}

/** Zhou and Mu, PullEntries: any server may be the source, so entries take the cheapest path. */
function PullEntries(s: State, j: string): Result {
  if (s.state === 'Leader') return undefined;
  if (j === s.id) return undefined;
  const state = produce(s, (next) => {
    next.state = 'Follower';
  });
  const body = { lastLogIndex: s.log.length };
  return { state, send: [{ type: 'PullEntries', ...header(s, j), body }] };
}

/** Zhou and Mu, PullEntries: any server answers, with a term by which to compare the logs. */
function HandlePullEntries(s: State, m: Message<'PullEntries'>): Result {
  if (m.term > s.currentTerm) return undefined;
  const prev = m.body.lastLogIndex;
  const batch = { prevLogIndex: prev, prevLogTerm: TermAt(s, prev), entries: s.log.slice(prev) };
  const body = { ...batch, lastLogTerm: LastTerm(s), sourceCommit: s.commitIndex };
  return { state: s, send: [{ type: 'PullEntriesResponse', ...header(s, m.from), body }] };
}

/** Zhou and Mu, PullEntries: unlike Raft's leader, the source may be in an older term. */
function Fits(s: State, m: Message<'PullEntriesResponse'>): boolean {
  if (s.state !== 'Follower') return false;
  if (m.term > s.currentTerm) return false;
  return m.body.prevLogIndex === s.log.length;
}

/** Section 5.3: the logs agree if they have the same term at the follower's last index. */
function AcceptEntries(s: State, m: Message<'PullEntriesResponse'>): Result {
  if (!Fits(s, m)) return undefined;
  if (m.body.prevLogTerm !== LastTerm(s)) return undefined;
  return change(s, (next) => {
    next.log = [...s.log, ...m.body.entries];
    next.commitIndex = Math.max(s.commitIndex, m.body.sourceCommit);
  });
}

/** Zhou and Mu, rollback: only a newer log shows that the last entry is not committed. */
function Rollback(s: State, m: Message<'PullEntriesResponse'>): Result {
  if (!Fits(s, m)) return undefined;
  if (m.body.prevLogTerm === LastTerm(s)) return undefined;
  if (m.body.lastLogTerm <= LastTerm(s)) return undefined;
  return change(s, (next) => {
    next.log = s.log.slice(0, -1);
  });
}

/** Zhou and Mu, UpdatePosition: the leader does not see who pulls, so followers report. */
function UpdatePosition(s: State, j: string): Result {
  if (s.state !== 'Follower') return undefined;
  if (j === s.id) return undefined;
  const body = { lastLogIndex: s.log.length, lastLogTerm: LastTerm(s) };
  return { state: s, send: [{ type: 'UpdatePosition', ...header(s, j), body }] };
}

/** Zhou and Mu, UpdatePosition: a follower in a newer term may have elected another leader. */
function HandleUpdatePosition(s: State, m: Message<'UpdatePosition'>): Result {
  if (s.state !== 'Leader') return undefined;
  if (m.term > s.currentTerm) return undefined;
  if (m.body.lastLogTerm !== s.currentTerm) return undefined;
  return change(s, (next) => {
    next.matchIndex[m.from] = Math.max(at(s.matchIndex, m.from), m.body.lastLogIndex);
  });
}

/** Figure 2, Leaders (5.3, 5.4.2): an older entry on a majority may still be lost (Figure 8). */
function AdvanceCommitIndex(s: State, n: number): Result {
  const holders = s.servers.filter((j) => j === s.id || at(s.matchIndex, j) >= n);
  if (s.state !== 'Leader') return undefined;
  if (n <= s.commitIndex) return undefined;
  if (!IsMajority(s, holders)) return undefined;
  if (TermAt(s, n) !== s.currentTerm) return undefined;
  return change(s, (next) => {
    next.commitIndex = n;
  });
}

/** An action with its arguments. `j` is a server, `n` an index of the log, and `m` a message. */
export type Input =
  | { readonly type: 'Apply' | 'Timeout' | 'BecomeLeader' }
  | { readonly type: 'UpdateTerm'; readonly m: Message }
  | { readonly type: 'HandleRequestVote'; readonly m: Message<'RequestVote'> }
  | { readonly type: 'HandleRequestVoteResponse'; readonly m: Message<'RequestVoteResponse'> }
  | { readonly type: 'ClientRequest'; readonly v: string }
  | { readonly type: 'PullEntries' | 'UpdatePosition'; readonly j: string }
  | { readonly type: 'HandlePullEntries'; readonly m: Message<'PullEntries'> }
  | { readonly type: 'AcceptEntries' | 'Rollback'; readonly m: Message<'PullEntriesResponse'> }
  | { readonly type: 'HandleUpdatePosition'; readonly m: Message<'UpdatePosition'> }
  | { readonly type: 'AdvanceCommitIndex'; readonly n: number };

/**
 * Takes one step of a server. The caller chooses which, so the code has no clock and no I/O.
 * @example
 * console.log(Next(Init('a', ['a', 'b']), { type: 'Timeout' })?.state.currentTerm); // => 1
 */
export function Next(s: State, input: Input): Result {
  return match(input)
    .with({ type: 'UpdateTerm' }, ({ m }) => UpdateTerm(s, m))
    .with({ type: 'Apply' }, () => Apply(s))
    .with({ type: 'Timeout' }, () => Timeout(s))
    .with({ type: 'HandleRequestVote' }, ({ m }) => HandleRequestVote(s, m))
    .with({ type: 'HandleRequestVoteResponse' }, ({ m }) => HandleRequestVoteResponse(s, m))
    .with({ type: 'BecomeLeader' }, () => BecomeLeader(s))
    .with({ type: 'ClientRequest' }, ({ v }) => ClientRequest(s, v))
    .with({ type: 'PullEntries' }, ({ j }) => PullEntries(s, j))
    .with({ type: 'HandlePullEntries' }, ({ m }) => HandlePullEntries(s, m))
    .with({ type: 'AcceptEntries' }, ({ m }) => AcceptEntries(s, m))
    .with({ type: 'Rollback' }, ({ m }) => Rollback(s, m))
    .with({ type: 'UpdatePosition' }, ({ j }) => UpdatePosition(s, j))
    .with({ type: 'HandleUpdatePosition' }, ({ m }) => HandleUpdatePosition(s, m))
    .with({ type: 'AdvanceCommitIndex' }, ({ n }) => AdvanceCommitIndex(s, n))
    .exhaustive();
}
