import type { List, Observed, Outcome, System } from '../core/index.ts';

/**
 * The data of pull-based Raft, under the names of spec/pull-raft/PullRaft.tla. In an
 * `ObservedPullRaft` named `s`, the variable `x[i]` of the specification is `s.processes[i].x`,
 * `msgs` is `s.network`, and the history variables are in `s.history`. The constants are in
 * `PullRaftConfig`. The code represents some values differently:
 *
 * - A set is a sorted array without duplicates.
 * - `Nil` is `undefined`. In a message the field is omitted, as with the `value` of a no-op.
 * - Arrays count from 0, so the entry with index `k` is `log[k - 1]`, or `log[k - 1 - base]` after
 *   a snapshot.
 * - `base[i]` of PullRaftInitialSync.tla is the index of the snapshot's position, or 0 without a
 *   snapshot.
 * - `config` and `heldBy` of PullRaftReconfig.tla are omitted while the server has the first
 *   configuration.
 */

/** A term number. Term 0 precedes the first election. */
export type Term = number;

/** A log index. The first entry has index 1. */
export type Index = number;

/** A client's command. */
export type Value = string;

/**
 * `Entry(t, value)`: a client's command. An entry without a value is the no-op of a new primary.
 */
export interface Entry {
  readonly term: Term;
  readonly value?: Value;
}

/** `Position(t, index)`: the term and index of an entry. MongoDB calls this an OpTime. */
export interface Position {
  readonly term: Term;
  readonly index: Index;
}

/** The last known position of each server. */
export type PositionMap = Readonly<Record<string, Position>>;

/**
 * The last entries that a snapshot covers. They are kept so that a slightly slow server needs no
 * initial sync.
 */
export interface RetainedEntries {
  /** The position before the first of these entries. */
  readonly after: Position;
  readonly entries: readonly Entry[];
}

/** Replaces a server's log entries up to a position (PullRaftInitialSync.tla). */
export interface PullRaftSnapshot {
  /** The position of the last entry that the snapshot covers. */
  readonly position: Position;
  /** The state machine at that position, serialized as strings. */
  readonly machine: readonly string[];
  /** Is omitted if `maxRetained` is 0. It is stored and sent together with the snapshot. */
  readonly retained?: RetainedEntries;
}

/** Identifies a configuration. Configurations are ordered by term, and then by version. */
export interface ConfigId {
  readonly version: number;
  readonly term: Term;
}

/** The members of a configuration. Both lists are sorted. */
export interface Members {
  readonly voters: readonly string[];
  /** Learners replicate the log but do not vote. */
  readonly learners: readonly string[];
}

/**
 * A configuration, which is stored outside the log. Its term is the term of the primary that made
 * it (PullRaftReconfig.tla).
 */
export interface MemberConfig extends ConfigId, Members {}

/** `reading[i]`: the reads that wait on a primary. */
export interface Reading {
  /** The reads that arrived since the current round began. */
  readonly queue: readonly string[];
  /** The reads that the current round confirms. */
  readonly batch: readonly string[];
  readonly round: number;
  /** The members that have confirmed in this round that the primary still leads. */
  readonly acks: readonly string[];
}

/** The bounds that make a model finite. A real server has none. */
export interface PullRaftBounds {
  /** `Electable`: the members that may run for election in each term, starting with term 1. */
  readonly electable: readonly (readonly string[])[];
  /** `SyncFrom`: the members from which each may pull. */
  readonly syncFrom: Readonly<Record<string, readonly string[]>>;
  readonly heartbeating: readonly string[];
  readonly crashable: readonly string[];
  /** `Successor`: the members to which a primary may transfer leadership. */
  readonly successor: readonly string[];
  /** The last index that a client's request may get. */
  readonly maxIndex: Index;
  /** `Compacting`: the members that may take snapshots. The default is all members. */
  readonly compacting?: readonly string[];
  /** `Wanted`: the memberships that an operator may request. The default is none. */
  readonly wanted?: readonly Members[];
  /**
   * `MaxVersion`: the highest version of a configuration. The first configuration has version 1.
   */
  readonly maxVersion?: number;
}

/** How a running server chooses among the secondaries. */
export interface SourceChoice {
  /**
   * The members to pull from instead of the primary, best first. A server ignores the names from
   * its own name on.
   */
  readonly preferred: readonly string[];
  /** The number of heartbeat timeouts between two reviews of the source. */
  readonly interval: number;
}

/** The constants that the protocol itself uses. The defaults are the settings of servers. */
export interface PullRaftConfig {
  /** `Server`: the members of the replica set. */
  readonly servers: readonly string[];
  /**
   * `Voter`: the voters of the first configuration, which must be the same on all members. The
   * other servers replicate the log, but do not count towards a quorum.
   */
  readonly voters: readonly string[];
  /** The members that receive a running primary's heartbeats. The default is all servers. */
  readonly members?: readonly string[];
  /**
   * UpdatePosition carries the sender's term (SERVER-22136). The default is true. Turn this off
   * only to see how committed entries get lost.
   */
  readonly positionTerm?: boolean;
  /**
   * The rules for a server that is removed, and returns with an empty disk. The default is true.
   * Turn this off only to see how committed entries get lost.
   */
  readonly returningMembers?: boolean;
  /**
   * A server ignores responses from a sync source in an older term. The paper does not require
   * this, and the default is false.
   */
  readonly sourceTermChecked?: boolean;
  /** A server may pull from a secondary. The default is true. */
  readonly chaining?: boolean;
  /**
   * By default, a running server pulls from a secondary only if it does not hear the primary. With
   * `false`, or without `chaining` or `cursor`, it chooses only the primary.
   */
  readonly sources?: SourceChoice | false;
  /** A server asks whether it would be elected before it raises its term. The default is true. */
  readonly dryRun?: boolean;
  /**
   * A server may continue a query after the last entry that it received, without comparing the logs
   * again. The default is true.
   */
  readonly cursor?: boolean;
  /**
   * A primary steps down when a `QuorumTimeout` says that it has heard from no majority. The
   * default is true.
   */
  readonly checkQuorum?: boolean;
  /** `MaxEntries`: the maximum number of new entries in one response. The default is 16. */
  readonly maxEntries?: number;
  /**
   * `MaxRetained`: how many of the entries that a snapshot covers are kept with it. The default is
   * 0, which servers use.
   */
  readonly maxRetained?: number;
}

/** The constants of a model, which include the clients' requests. */
export interface PullRaftModelConfig extends PullRaftConfig {
  readonly bounds: PullRaftBounds;
  readonly values: readonly Value[];
  /** `Read`: the names of the reads. */
  readonly reads: readonly string[];
}

/** `durableVars`: the state that must survive a crash. */
export interface PullRaftDurable {
  readonly currentTerm: Term;
  readonly votedFor: string | undefined;
  readonly log: List<Entry>;
  /** How many entries the server has ever rolled back. */
  readonly rollbackId: number;
  /** Covers the entries that precede `log`. */
  readonly snapshot?: PullRaftSnapshot;
  /** The current configuration. It is omitted while the server has the first one. */
  readonly config?: MemberConfig;
}

export type Role = 'Secondary' | 'DryRunCandidate' | 'Candidate' | 'Primary';

/** The state of one server. */
export interface PullRaftState extends PullRaftDurable {
  readonly state: Role;
  readonly votesGranted: readonly string[];
  /** The server from which this one pulls, and to which it reports. */
  readonly syncSource: string | undefined;
  /**
   * The source's `rollbackId` when the logs were last compared, or -1 if there is no query to
   * continue.
   */
  readonly cursor: number;
  readonly commitPoint: Position;
  readonly lastPosition: PositionMap;
  readonly reading: Reading;
  /**
   * The members that have confirmed, in the term of `config`, that they have `config`. It is
   * present whenever `config` is.
   */
  readonly heldBy?: readonly string[];
}

/** A candidate asks for a vote, or, in a dry run, whether it would get it. */
export interface RequestVoteRequest {
  readonly type: 'RequestVoteRequest';
  readonly to: string;
  readonly from: string;
  readonly term: Term;
  readonly dryRun: boolean;
  readonly position: Position;
  /** The candidate's configuration. It is omitted for the first configuration. */
  readonly config?: ConfigId;
}

export interface RequestVoteResponse {
  readonly type: 'RequestVoteResponse';
  readonly to: string;
  readonly from: string;
  readonly term: Term;
  readonly dryRun: boolean;
  readonly voteGranted: boolean;
}

/**
 * Asks for the entries from `index` on, or after `index` if `exclusive` is set. It carries no term.
 */
export interface PullEntriesRequest {
  readonly type: 'PullEntriesRequest';
  readonly to: string;
  readonly from: string;
  readonly term: 0;
  readonly index: Index;
  readonly exclusive: boolean;
}

/** The requested entries and the source's metadata. `index` and `exclusive` repeat the request. */
export interface PullEntriesResponse {
  readonly type: 'PullEntriesResponse';
  readonly to: string;
  readonly from: string;
  readonly term: Term;
  readonly index: Index;
  readonly exclusive: boolean;
  readonly entries: readonly Entry[];
  readonly position: Position;
  readonly commitPoint: Position;
  readonly rollbackId: number;
  readonly primary: boolean;
  readonly syncSource?: string;
  /** Is sent instead of entries if the source has compacted the requested ones. */
  readonly snapshot?: PullRaftSnapshot;
}

/** Reports the last known position of every server. Its term is 0 if `positionTerm` is off. */
export interface UpdatePositionRequest {
  readonly type: 'UpdatePositionRequest';
  readonly to: string;
  readonly from: string;
  readonly term: Term;
  readonly positions: PositionMap;
}

/** A heartbeat or its response. `round` is the round of reads that the primary is confirming. */
export interface HeartbeatMessage<T extends 'HeartbeatRequest' | 'HeartbeatResponse'> {
  readonly type: T;
  readonly to: string;
  readonly from: string;
  readonly term: Term;
  readonly position: Position;
  readonly commitPoint: Position;
  readonly round: number;
}

export type HeartbeatRequest = HeartbeatMessage<'HeartbeatRequest'>;

export type HeartbeatResponse = HeartbeatMessage<'HeartbeatResponse'>;

/** A primary that has stepped down asks its successor to run for election immediately. */
export interface StepUpRequest {
  readonly type: 'StepUpRequest';
  readonly to: string;
  readonly from: string;
  readonly term: Term;
}

/**
 * Carries the sender's configuration (PullRaftReconfig.tla). The first configuration is never sent.
 */
export interface ConfigRequest {
  readonly type: 'ConfigRequest';
  readonly to: string;
  readonly from: string;
  readonly term: Term;
  readonly config: MemberConfig;
}

/** Names the configuration that a server has after it has handled a `ConfigRequest`. */
export interface ConfigResponse {
  readonly type: 'ConfigResponse';
  readonly to: string;
  readonly from: string;
  readonly term: Term;
  readonly config: ConfigId;
}

/** Tells a client that its read may be served from the entries up to `index`. */
export interface ReadResponse {
  readonly type: 'ReadResponse';
  readonly to?: undefined;
  readonly from: string;
  readonly term: 0;
  readonly read: string;
  readonly index: Index;
}

/** A message from one server to another. */
export type MemberMessage =
  | RequestVoteRequest
  | RequestVoteResponse
  | PullEntriesRequest
  | PullEntriesResponse
  | UpdatePositionRequest
  | HeartbeatRequest
  | HeartbeatResponse
  | StepUpRequest
  | ConfigRequest
  | ConfigResponse;

/** Every message of the protocol. */
export type PullRaftMessage = MemberMessage | ReadResponse;

/** Records that a server was elected in a term. */
export interface Election {
  readonly term: Term;
  readonly primary: string;
}

/** Records a committed entry, with the term of the primary that committed it. */
export interface CommittedEntry {
  readonly entry: Entry;
  readonly term: Term;
}

/** The history variables. Properties refer to them, but no server can read them. */
export interface PullRaftHistory {
  readonly elections: readonly Election[];
  /** The longest log of each term's primary, starting with term 1. */
  readonly written: readonly (readonly Entry[])[];
  readonly committed: readonly CommittedEntry[];
  /**
   * The number of committed entries when each read was requested, or -1 if it has not been
   * requested yet.
   */
  readonly asked: Readonly<Record<string, number>>;
}

export type PullRaftSystem = System<PullRaftState, PullRaftMessage>;

/** A whole system with its history, which corresponds to a state of the specification. */
export type ObservedPullRaft = Observed<PullRaftSystem, PullRaftHistory>;

/**
 * An input that is not a message: a timeout, a request, or a step that the server takes by itself.
 */
type LocalInput =
  | { readonly type: 'Timeout' | 'BecomeCandidate' | 'BecomePrimary' }
  | { readonly type: 'UpdateTerm'; readonly t: Term }
  | {
      readonly type:
        | 'WriteFirstEntry'
        | 'PullEntries'
        | 'GetMore'
        | 'UpdatePosition'
        | 'AdvanceCommitPoint';
    }
  | { readonly type: 'ClientRequest'; readonly v: Value }
  | { readonly type: 'ChooseSyncSource' | 'Heartbeat' | 'StepDown'; readonly j: string }
  | { readonly type: 'ClientRead'; readonly r: string }
  | { readonly type: 'StartReadRound' | 'AnswerReads' }
  /** `heard` lists the members that the primary has heard from during the last election timeout. */
  | { readonly type: 'LoseQuorum'; readonly heard: readonly string[] }
  /**
   * A server passes its serialized state machine as `machine`. Without it, the snapshot contains
   * the entries themselves.
   */
  | { readonly type: 'TakeSnapshot'; readonly machine?: readonly string[] }
  | { readonly type: 'BringConfig' }
  | { readonly type: 'Reconfigure'; readonly wanted: Members }
  | { readonly type: 'SendConfig'; readonly j: string };

/** An input that delivers a message to an action that handles it. */
export type Delivery =
  | { readonly type: 'HandleRequestVoteRequest'; readonly m: RequestVoteRequest }
  | { readonly type: 'HandleRequestVoteResponse'; readonly m: RequestVoteResponse }
  | { readonly type: 'HandlePullEntriesRequest'; readonly m: PullEntriesRequest }
  | {
      readonly type: 'HandlePullEntriesResponse' | 'Rollback' | 'LeaveSyncSource';
      readonly m: PullEntriesResponse;
    }
  | { readonly type: 'HandleUpdatePositionRequest'; readonly m: UpdatePositionRequest }
  | { readonly type: 'HandleHeartbeatRequest'; readonly m: HeartbeatRequest }
  | { readonly type: 'ReturnToSecondary'; readonly m: HeartbeatRequest }
  | { readonly type: 'HandleHeartbeatResponse'; readonly m: HeartbeatResponse }
  | { readonly type: 'HandleStepUpRequest'; readonly m: StepUpRequest }
  | { readonly type: 'InitialSync'; readonly m: PullEntriesResponse }
  | { readonly type: 'HandleConfigRequest'; readonly m: ConfigRequest }
  | { readonly type: 'HandleConfigResponse'; readonly m: ConfigResponse };

/**
 * Every input of one server. `type` names an action of the specification, and the other fields are
 * its parameters.
 */
export type PullRaftInput = LocalInput | Delivery;

/**
 * An action of the whole system, in which server `i` acts. An action that handles a message from
 * `j` also carries the message, because several may be in flight and each gives a different step.
 */
export type PullRaftAction =
  | ({ readonly i: string } & LocalInput)
  | ({ readonly i: string; readonly j: string } & Delivery)
  | { readonly type: 'Restart'; readonly i: string };

/**
 * The result of an action: the server's next state and the messages to send, or `undefined` if the
 * action is not enabled.
 */
export type PullRaftOutcome = Outcome<PullRaftState, PullRaftMessage>;
