/**
 * Raft's configuration, state, messages and inputs, with the names of spec/raft/Raft.tla. The table
 * maps the variables of the specification to an `ObservedRaft` called `s`. Sets are sorted arrays
 * without duplicates.
 *
 * | Raft.tla          | code                              | difference in representation                               |
 * |-------------------|-----------------------------------|------------------------------------------------------------|
 * | `currentTerm[i]`  | `s.processes[i].currentTerm`      |                                                            |
 * | `votedFor[i]`     | `s.processes[i].votedFor`         | `Nil` is `undefined`                                       |
 * | `log[i]`          | `s.processes[i].log`              | index `k` is at position `k - Base(i) - 1`                 |
 * | `snapshot[i]`     | `s.processes[i].snapshot`         |                                                            |
 * | `state[i]`        | `s.processes[i].state`            |                                                            |
 * | `leaderId[i]`     | `s.processes[i].leaderId`         | `Nil` is `undefined`                                       |
 * | `votesGranted[i]` | `s.processes[i].votesGranted`     |                                                            |
 * | `commitIndex[i]`  | `s.processes[i].commitIndex`      |                                                            |
 * | `lastApplied[i]`  | `s.processes[i].lastApplied`      |                                                            |
 * | `machine[i]`      | `s.processes[i].machine`          |                                                            |
 * | `nextIndex[i]`    | `s.processes[i].nextIndex`        |                                                            |
 * | `matchIndex[i]`   | `s.processes[i].matchIndex`       |                                                            |
 * | `transferee[i]`   | `s.processes[i].transferee`       | `Nil` is `undefined`                                       |
 * | `reading[i]`      | `s.processes[i].reading`          |                                                            |
 * | `msgs`            | `s.network`                       |                                                            |
 * | `elections`       | `s.history.elections`             |                                                            |
 * | `committed`       | `s.history.committed`             | positions start at 0                                       |
 * | `asked`           | `s.history.asked`                 |                                                            |
 *
 * With leases (spec/raft/RaftLease.tla), a server also has `promise` and `lease`, and `permitted`
 * is the set of messages in `s.network` that have that flag. The variables of
 * spec/raft/RaftExtended.tla are the fields of a server's `extended`.
 *
 * Messages have the same fields as in the specification. A `ReadResponse` goes to a client, so it
 * omits `to` instead of using `Nil`.
 */
import type { List, Observed, Outcome, System } from '../core/index.ts';

/** A term number. Servers start in term 0, which has no leader. */
export type Term = number;

/** A log index. The first entry has index 1. */
export type Index = number;

/** A command for the state machine. */
export type Value = string;

/**
 * The members of a cluster, as sorted lists. Voters elect and commit, and learners only receive the
 * log.
 */
export interface Configuration {
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /**
   * Only in a joint configuration: the previous voters, who decide together with the new ones
   * (thesis 4.3).
   */
  readonly outgoing?: readonly string[];
}

/** `ValueEntry(t, v)`: a client's command. */
export interface ValueEntry {
  readonly term: Term;
  readonly type: 'value';
  readonly value: Value;
}

/** `NoOpEntry(t)`: the entry that a leader appends at the start of its term. */
export interface NoopEntry {
  readonly term: Term;
  readonly type: 'noop';
}

/** `ConfigEntry(t, config)`: a membership change. */
export interface ConfigEntry {
  readonly term: Term;
  readonly type: 'config';
  readonly config: Configuration;
}

/** `Entries` of the specification. */
export type Entry = ValueEntry | NoopEntry | ConfigEntry;

/** A snapshot, which replaces the log up to `lastIncludedIndex` (Figure 13). */
export interface Snapshot {
  readonly lastIncludedIndex: Index;
  readonly lastIncludedTerm: Term;
  readonly config: Configuration;
  readonly machine: readonly Value[];
}

/** A read that waits for its answer. `index` is the leader's commitIndex when the read arrived. */
export interface WaitingRead {
  readonly read: string;
  readonly index: Index;
  /** Only on a leader, for a follower read: the follower that asked for the index. */
  readonly from?: string;
}

/** `reading[i]`: the reads that wait on a leader (thesis 6.4). */
export interface Reading {
  /** The reads that arrived after the current round started. */
  readonly queue: readonly WaitingRead[];
  /** The reads that the current round confirms. */
  readonly batch: readonly WaitingRead[];
  readonly round: number;
  /** The servers that have confirmed the leader in the current round. */
  readonly acks: readonly string[];
}

/** The bounds of a model. A real cluster has none. */
export interface RaftBounds {
  /** `Electable`: for each term from 1 on, the servers that may run for election. */
  readonly electable: readonly (readonly string[])[];
  readonly crashable: readonly string[];
  readonly applying: readonly string[];
  readonly compacting: readonly string[];
  readonly transferable: readonly string[];
  readonly removable: readonly string[];
  /** `NewVoters`: the sets of voters that `ChangeVoters` may switch to. Default: none. */
  readonly newVoters?: readonly (readonly string[])[];
  /** The highest index at which a client's command may be appended. */
  readonly maxIndex: Index;
  /** The largest number of configuration entries in a log. */
  readonly maxConfigs: number;
}

/**
 * The times of RaftLease.tla, in units of a server's own clock. In spite of clock drift,
 * `leaseTime` must run out on every clock no later than `electionTimeout` runs out on any other.
 */
export interface LeaseTimes {
  /** How long a server refuses to vote after it has heard from a leader. */
  readonly electionTimeout: number;
  /** How long a lease lasts. */
  readonly leaseTime: number;
}

/** The constants that the protocol itself uses. The defaults are the settings of servers. */
export interface RaftConfig {
  /** `Server`: every server that can ever be a member. */
  readonly servers: readonly string[];
  /** The first voters. The list must be the same on all servers, also on those that join later. */
  readonly initVoters: readonly string[];
  /** The servers that only receive the log at first. Default: none. */
  readonly initLearners?: readonly string[];
  /**
   * A server asks whether it would be elected before it raises its term (thesis 9.6). Default:
   * true.
   */
  readonly preVote?: boolean;
  /**
   * A leader appends a no-op at the start of its term (section 8). Reads and membership changes
   * wait for a commit in that term. Default: true.
   */
  readonly noOp?: boolean;
  /** A leader sends entries without waiting for replies (thesis 10.2.2). Default: true. */
  readonly pipelining?: boolean | undefined;
  /**
   * For a caller that batches entries and controls the flow itself. `step` then sends entries only
   * on a `HeartbeatTimeout`, within the limits of that event. Default: false.
   */
  readonly batching?: boolean;
  /**
   * A leader steps down when a `QuorumTimeout` says that it has heard from no quorum (thesis 6.2).
   * Default: true.
   */
  readonly checkQuorum?: boolean | undefined;
  /** `MaxEntries`: the largest number of entries in one AppendEntries request. Default: 64. */
  readonly maxEntries?: number;
  /**
   * Shortens the list of applied values when a snapshot is taken. It must be a pure function. It is
   * not called if the `TakeSnapshot` input has a `machine`, which is the preferred way to do this.
   */
  readonly condense?: (machine: readonly Value[]) => readonly Value[];
  /**
   * Turns on leases, during which a leader answers reads without a round of heartbeats (thesis
   * 6.4.1). Default: off.
   */
  readonly leases?: LeaseTimes;
  /**
   * For servers that share one configuration, but not their `leases`: the times of each server that
   * runs with leases (`Promising`, `TimeoutOf` and `LeaseTimeOf`).
   */
  readonly leasesOf?: Readonly<Record<string, LeaseTimes>>;
  /**
   * Followers and learners accept reads, and ask the leader only for a read index (thesis 6.4).
   * Default: false.
   */
  readonly followerReads?: boolean | undefined;
  /**
   * The largest number of values of a snapshot's `machine` in one message (Figure 13). Default: 0,
   * which sends a snapshot in one piece.
   */
  readonly chunkSize?: number | undefined;
  /**
   * How many entries a server keeps in memory behind its snapshot, for followers that are slightly
   * behind. Default: 0.
   */
  readonly maxRetained?: number | undefined;
}

/** All constants of a model, including the commands and reads that clients send. */
export interface RaftModelConfig extends RaftConfig {
  readonly bounds: RaftBounds;
  readonly values: readonly Value[];
  /** `Read`: the names of the reads. */
  readonly reads: readonly string[];
}

/** The state that must survive a crash: the persistent state of Figure 2, and the snapshot. */
export interface RaftDurable {
  readonly currentTerm: Term;
  readonly votedFor: string | undefined;
  readonly log: List<Entry>;
  readonly snapshot: Snapshot;
}

/** `lease[i]`, in units of the leader's clock. */
export interface Lease {
  /** The remaining time of the lease. */
  readonly left: number;
  /** The time that the lease will last if a majority confirms the current round of reads now. */
  readonly claim: number;
  /** The leader has sent TimeoutNow, so it gets no more leases in this term. */
  readonly yielded: boolean;
}

/** The volatile state of follower reads, chunks and retained entries. */
export interface Extended {
  /** On a follower: the reads that have no read index yet. */
  readonly asking: readonly string[];
  /** On a follower: the reads that it answers once it has applied their index. */
  readonly waiting: readonly WaitingRead[];
  /**
   * On a follower: the last index of the snapshot that it is receiving, or 0, and the data so far.
   */
  readonly incoming: { readonly index: Index; readonly data: List<Value> };
  /** On a leader: how many values of its snapshot each follower has reported to have. */
  readonly offsets: Readonly<Record<string, number>>;
  /** The entries that end at the snapshot's last index, and the term of the entry before them. */
  readonly retained: { readonly prevTerm: Term; readonly entries: readonly Entry[] };
}

export type Role = 'Follower' | 'PreCandidate' | 'Candidate' | 'Leader';

/** One server, with the names of Figure 2. */
export interface RaftState extends RaftDurable {
  readonly state: Role;
  readonly leaderId: string | undefined;
  readonly votesGranted: readonly string[];
  readonly commitIndex: Index;
  readonly lastApplied: Index;
  readonly machine: List<Value>;
  readonly nextIndex: Readonly<Record<string, Index>>;
  readonly matchIndex: Readonly<Record<string, Index>>;
  readonly transferee: string | undefined;
  readonly reading: Reading;
  /** Only with leases: how much longer the server refuses to vote, by its own clock. */
  readonly promise?: number;
  /** Only with leases. */
  readonly lease?: Lease;
  /** Only with `followerReads`, `chunkSize` or `maxRetained`. */
  readonly extended?: Extended;
}

/** The arguments of the RequestVote RPC (Figure 2), or of a PreVote (thesis 9.6). */
export interface VoteRequest<T extends 'RequestVoteRequest' | 'RequestPreVoteRequest'> {
  readonly type: T;
  readonly to: string;
  readonly term: Term;
  readonly candidateId: string;
  readonly lastLogIndex: Index;
  readonly lastLogTerm: Term;
  /**
   * Only with leases: the leader chose this candidate as its successor, so promises do not block
   * the vote (thesis 4.2.3).
   */
  readonly permitted?: true;
}

/** The results of the RequestVote RPC, or of a PreVote. */
export interface VoteResponse<T extends 'RequestVoteResponse' | 'RequestPreVoteResponse'> {
  readonly type: T;
  readonly to: string;
  readonly term: Term;
  readonly from: string;
  readonly voteGranted: boolean;
}

/**
 * The arguments of the AppendEntries RPC. `round` is the leader's current round of reads (thesis
 * 6.4).
 */
export interface AppendEntriesRequest {
  readonly type: 'AppendEntriesRequest';
  readonly to: string;
  readonly term: Term;
  readonly leaderId: string;
  readonly prevLogIndex: Index;
  readonly prevLogTerm: Term;
  readonly entries: readonly Entry[];
  readonly leaderCommit: Index;
  readonly round: number;
}

/**
 * The results of the AppendEntries RPC. On success, `matchIndex` is the last index at which the
 * logs match. On a rejection, it is a hint where they may match, and `prevLogIndex` identifies the
 * rejected request.
 */
export interface AppendEntriesResponse {
  readonly type: 'AppendEntriesResponse';
  readonly to: string;
  readonly term: Term;
  readonly from: string;
  readonly success: boolean;
  readonly prevLogIndex: Index;
  readonly matchIndex: Index;
  readonly round: number;
  /**
   * Only with leases: how long the sender refuses to vote after it has heard from its leader, by
   * its own clock.
   */
  readonly promise?: number;
}

/** The arguments of the InstallSnapshot RPC (Figure 13). The snapshot is sent in one piece. */
export interface InstallSnapshotRequest {
  readonly type: 'InstallSnapshotRequest';
  readonly to: string;
  readonly term: Term;
  readonly leaderId: string;
  readonly lastIncludedIndex: Index;
  readonly lastIncludedTerm: Term;
  readonly data: { readonly config: Configuration; readonly machine: readonly Value[] };
}

/**
 * The results of the InstallSnapshot RPC. `matchIndex` is the last index of the snapshot, or 0 on a
 * rejection.
 */
export interface InstallSnapshotResponse {
  readonly type: 'InstallSnapshotResponse';
  readonly to: string;
  readonly term: Term;
  readonly from: string;
  readonly matchIndex: Index;
}

/** The leader tells its successor to start an election at once (thesis 3.10). */
export interface TimeoutNowRequest {
  readonly type: 'TimeoutNowRequest';
  readonly to: string;
  readonly term: Term;
  readonly leaderId: string;
}

/** The answer to a client's read. The client may read the state machine as of `index`. */
export interface ReadResponse {
  readonly type: 'ReadResponse';
  readonly to?: undefined;
  readonly term: 0;
  readonly read: string;
  readonly index: Index;
}

/**
 * A follower asks its leader for the index that it must apply before it answers a read (thesis
 * 6.4).
 */
export interface ReadIndexRequest {
  readonly type: 'ReadIndexRequest';
  readonly to: string;
  readonly term: Term;
  readonly from: string;
  readonly read: string;
}

/** The read index: the leader's commitIndex when the request arrived. */
export interface ReadIndexResponse {
  readonly type: 'ReadIndexResponse';
  readonly to: string;
  readonly term: Term;
  readonly from: string;
  readonly read: string;
  readonly index: Index;
}

/**
 * The arguments of the InstallSnapshot RPC for one chunk (Figure 13). `data` follows the first
 * `offset` values of the snapshot's `machine`.
 */
export interface SnapshotChunkRequest {
  readonly type: 'SnapshotChunkRequest';
  readonly to: string;
  readonly term: Term;
  readonly leaderId: string;
  readonly lastIncludedIndex: Index;
  readonly lastIncludedTerm: Term;
  readonly config: Configuration;
  readonly offset: number;
  readonly data: readonly Value[];
  readonly done: boolean;
}

/**
 * The follower has `offset` values of this snapshot. A complete snapshot is acknowledged by an
 * `InstallSnapshotResponse` instead.
 */
export interface SnapshotChunkResponse {
  readonly type: 'SnapshotChunkResponse';
  readonly to: string;
  readonly term: Term;
  readonly from: string;
  readonly lastIncludedIndex: Index;
  readonly offset: number;
}

/** A message from one server to another. */
export type ServerMessage =
  | VoteRequest<'RequestPreVoteRequest'>
  | VoteResponse<'RequestPreVoteResponse'>
  | VoteRequest<'RequestVoteRequest'>
  | VoteResponse<'RequestVoteResponse'>
  | AppendEntriesRequest
  | AppendEntriesResponse
  | InstallSnapshotRequest
  | InstallSnapshotResponse
  | TimeoutNowRequest
  | ReadIndexRequest
  | ReadIndexResponse
  | SnapshotChunkRequest
  | SnapshotChunkResponse;

/** `Messages` of the specification. */
export type RaftMessage = ServerMessage | ReadResponse;

/** History: the leader that was elected in a term. */
export interface Election {
  readonly term: Term;
  readonly leader: string;
}

/** History: an entry that was committed, with the term of the leader that committed it. */
export interface CommittedEntry {
  readonly entry: Entry;
  readonly term: Term;
}

/** The history variables. The properties read them, but no server stores them. */
export interface RaftHistory {
  readonly elections: readonly Election[];
  readonly committed: readonly CommittedEntry[];
  /**
   * For each read, the number of committed entries when the client sent it, or -1 if it was not
   * sent yet.
   */
  readonly asked: Readonly<Record<string, number>>;
}

export type RaftSystem = System<RaftState, RaftMessage>;

/** A whole system with its history. This corresponds to one state of the specification. */
export type ObservedRaft = Observed<RaftSystem, RaftHistory>;

/**
 * The next state of a server and the messages to send, or `undefined` if the action is not enabled.
 */
export type RaftOutcome = Outcome<RaftState, RaftMessage>;

/**
 * An input of one server. `type` names an action of the specification, and the other fields are its
 * parameters.
 */
export type RaftInput =
  // Elections.
  | { readonly type: 'Timeout' | 'ForgetLeader' | 'BecomeCandidate' | 'BecomeLeader' }
  | { readonly type: 'UpdateTerm'; readonly t: Term }
  | {
      readonly type: 'HandleRequestPreVoteRequest';
      readonly m: VoteRequest<'RequestPreVoteRequest'>;
    }
  | {
      readonly type: 'HandleRequestPreVoteResponse';
      readonly m: VoteResponse<'RequestPreVoteResponse'>;
    }
  | { readonly type: 'HandleRequestVoteRequest'; readonly m: VoteRequest<'RequestVoteRequest'> }
  | { readonly type: 'HandleRequestVoteResponse'; readonly m: VoteResponse<'RequestVoteResponse'> }
  // Replication. `n` is the number of entries to send; the default is as many as fit.
  | { readonly type: 'ClientRequest'; readonly v: Value }
  | { readonly type: 'AppendEntries'; readonly j: string; readonly n?: number }
  | { readonly type: 'HandleAppendEntriesRequest'; readonly m: AppendEntriesRequest }
  | { readonly type: 'HandleAppendEntriesResponse'; readonly m: AppendEntriesResponse }
  | { readonly type: 'AdvanceCommitIndex' | 'Apply' }
  // Reads.
  | { readonly type: 'ClientRead'; readonly r: string }
  | { readonly type: 'StartReadRound' | 'AnswerReads' }
  // Snapshots. `machine` is a shorter list of values that replaces the applied values.
  | { readonly type: 'TakeSnapshot'; readonly machine?: readonly Value[] }
  | { readonly type: 'InstallSnapshot'; readonly j: string }
  | { readonly type: 'HandleInstallSnapshotRequest'; readonly m: InstallSnapshotRequest }
  | { readonly type: 'HandleInstallSnapshotResponse'; readonly m: InstallSnapshotResponse }
  // Membership changes.
  | { readonly type: 'AddLearner' | 'AddServer' | 'RemoveServer'; readonly j: string }
  | { readonly type: 'ChangeVoters'; readonly voters: readonly string[] }
  | { readonly type: 'LeaveJoint' }
  | { readonly type: 'Retire' }
  | { readonly type: 'ForgetProgress'; readonly m: AppendEntriesResponse }
  // Leadership transfer.
  | { readonly type: 'TransferLeadership' | 'SendTimeoutNow'; readonly j: string }
  | { readonly type: 'AbortTransfer' }
  | { readonly type: 'HandleTimeoutNowRequest'; readonly m: TimeoutNowRequest }
  // CheckQuorum. `heard` lists the servers that the leader has heard from during the last election
  // timeout.
  | { readonly type: 'LoseQuorum'; readonly heard: readonly string[] }
  // Leases.
  | TimedInput
  | ExtendedInput;

/** The actions that RaftExtended.tla adds. */
export type ExtendedInput =
  // Follower reads.
  | { readonly type: 'FollowerRead' | 'RequestReadIndex'; readonly r: string }
  | { readonly type: 'HandleReadIndexRequest'; readonly m: ReadIndexRequest }
  | { readonly type: 'SendReadIndexes' | 'AnswerFollowerReads' }
  | { readonly type: 'HandleReadIndexResponse'; readonly m: ReadIndexResponse }
  // Retained entries. `n` is the same as for `AppendEntries`.
  | { readonly type: 'AppendRetained'; readonly j: string; readonly n?: number }
  // Snapshots in chunks.
  | { readonly type: 'SendSnapshotChunk'; readonly j: string }
  | { readonly type: 'HandleSnapshotChunkRequest'; readonly m: SnapshotChunkRequest }
  | { readonly type: 'HandleSnapshotChunkResponse'; readonly m: SnapshotChunkResponse };

/**
 * The inputs that only a server with leases needs: a read by lease, and the time `d` that has
 * passed on its clock.
 */
export type TimedInput =
  | { readonly type: 'LeaseRead'; readonly r: string }
  | { readonly type: 'Elapse'; readonly d: number };

/** An input that hands a message to the action that handles it. */
export type Delivery = Extract<RaftInput, { readonly m: object }>;

/**
 * An action of Raft.tla, with the parameter names of the specification. An action that handles a
 * message also carries that message, because several messages may fit the same parameters, and each
 * of them is a different step.
 */
export type RaftAction =
  | ({ readonly i: string } & Exclude<RaftInput, Delivery | TimedInput | ExtendedInput>)
  | ({ readonly i: string; readonly j: string } & Delivery)
  | { readonly type: 'Restart'; readonly i: string };
