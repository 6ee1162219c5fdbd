import type { List, Observed, System } from '../core/index.ts';

/**
 * The data types of MultiPaxos, named as in spec/multi-paxos/MultiPaxos.tla. The table maps each
 * variable of the specification to the code, where `s` is an `ObservedMultiPaxos`. Sets are sorted
 * arrays without duplicates.
 *
 * | MultiPaxos.tla | code                      | difference in form                                 |
 * |----------------|---------------------------|----------------------------------------------------|
 * | `maxBal[i]`    | `s.processes[i].maxBal`   |                                                    |
 * | `votes[i]`     | `s.processes[i].votes`    | `None` is `undefined`, and a no-op has its own type |
 * | `commit[i]`    | `s.processes[i].commit`   |                                                    |
 * | `phase[i]`     | `s.processes[i].phase`    |                                                    |
 * | `promised[i]`  | `s.processes[i].promised` |                                                    |
 * | `best[i]`      | `s.processes[i].best`     | as for `votes[i]`                                  |
 * | `acks[i]`      | `s.processes[i].acks`     |                                                    |
 * | `reading[i]`   | `s.processes[i].reading`  |                                                    |
 * | `msgs`         | `s.network`               |                                                    |
 * | `cast`         | `s.history.cast`          |                                                    |
 * | `committed`    | `s.history.committed`     |                                                    |
 * | `asked`        | `s.history.asked`         |                                                    |
 *
 * Slots count from 1, as in the specification, so `votes[0]` is the vote in slot 1. Ballots also
 * count from 1, and 0 means no ballot.
 *
 * With snapshots (MultiPaxosSnapshots.tla), a state also contains `snapshot`, and `votes` and
 * `best` start after the snapshot's slot. The variable `copies` corresponds to the `Snapshot`
 * messages in `s.network`.
 *
 * With membership changes (MultiPaxosMembers.tla), `current[i]` and `heard[i]` are stored in
 * `s.processes[i].reading`, and each command in `Change` has a `members` field.
 *
 * The variables of MultiPaxosExtended.tla are optional fields of a state, except that `relayed[i]`
 * is the field `from` of the pending reads.
 */

/** A ballot number. It encodes a round and the server that owns the ballot. */
export type Ballot = number;

/** A position in the log, from 1. */
export type Slot = number;

/** A client's command. */
export type Value = string;

/** The members of a cluster. Learners receive the log but do not vote. Both lists are sorted. */
export interface Members {
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

/** The content of a slot: a command, or a no-op that fills a gap. */
export type Entry =
  | {
      readonly type: 'value';
      readonly value: Value;
      /**
       * Present if the command is a membership change. The state machine does not execute such a
       * command.
       */
      readonly members?: Members;
    }
  | { readonly type: 'noop'; readonly members?: undefined };

/** The state machine after `slot`. It replaces all slots up to and including that one. */
export interface Snapshot {
  readonly slot: Slot;
  readonly machine: readonly Value[];
  /** The members as of `slot`. Absent if the membership has never changed. */
  readonly members?: Members;
}

/** The entry that a server accepted in a slot, with its ballot: `Vote(bal, val)` or `NoVote`. */
export interface Vote {
  readonly bal: Ballot;
  readonly val?: Entry;
}

/** A pending read. It can be answered once slot `index` is committed. */
export interface WaitingRead {
  readonly read: string;
  readonly index: Slot;
  /**
   * The follower that asked the leader for this read's index. Absent for the leader's own reads.
   */
  readonly from?: string;
}

/** The first commands of the snapshot that server `from` took after `slot`. */
export interface PartialSnapshot {
  readonly from: string;
  readonly slot: Slot;
  readonly machine: readonly Value[];
}

/** `reading[i]`: a leader's pending reads, and the heartbeat replies that it has received. */
export interface Reading {
  /** The reads that arrived after the current round started. */
  readonly queue: readonly WaitingRead[];
  /** The reads that the current round confirms. */
  readonly batch: readonly WaitingRead[];
  readonly round: number;
  /** The servers that confirmed in this round that they have seen no higher ballot. */
  readonly acks: readonly string[];
  /**
   * The servers that have recently reported that they are caught up. Absent if there are none, or
   * if `alpha` is not set.
   */
  readonly current?: readonly string[];
  /**
   * The servers in `current` that have reported since the leader's last commit. Absent if there
   * are none.
   */
  readonly heard?: readonly string[];
}

/** The bounds of a model. A real cluster has none. */
export interface MultiPaxosBounds {
  readonly maxBallot: Ballot;
  /** `Input`: the commands that clients submit to each server. */
  readonly input: Readonly<Record<string, readonly Value[]>>;
  /** The last slot in which a leader may propose. */
  readonly maxSlot: Slot;
  readonly crashable: readonly string[];
  /** `Compacting`: the servers that may take snapshots. Default: all. */
  readonly compacting?: readonly string[];
  /** `Successor`: the servers to which leadership may be transferred. Default: all. */
  readonly successors?: readonly string[];
}

/** The constants that the protocol itself uses. The defaults are the settings of servers. */
export interface MultiPaxosConfig {
  /** `Replica`: all known servers. */
  readonly replicas: readonly string[];
  /**
   * `Order`: the initial servers that may lead. They own the ballots in turn, so the list must be
   * the same everywhere and never change. Default: `voters`, or else `replicas`, sorted.
   */
  readonly order?: readonly string[];
  /**
   * `MaxEntries`: the most slots that a leader resends at once to a server that is behind.
   * Default: 16.
   */
  readonly maxEntries?: number;
  /**
   * `AcceptSize`: how many servers must accept a value before it is chosen. Default: a majority.
   */
  readonly acceptSize?: number;
  /**
   * `PrepareSize`: how many promises a leader needs. Default: `acceptSize`. The two sizes must add
   * up to more than the number of servers.
   */
  readonly prepareSize?: number;
  /**
   * `Alpha`: a membership change in slot s takes effect in slot s + alpha. It must be the same
   * everywhere and never change. Default: 32.
   */
  readonly alpha?: number;
  /**
   * `FirstVoters`: the initial voters, which must be the same everywhere. Without them and `alpha`,
   * all servers vote, and the membership is fixed.
   */
  readonly voters?: readonly string[];
  /**
   * `CheckQuorum`: a leader gives up its ballot when a `QuorumTimeout` says that it has heard from
   * no quorum. Default: true.
   */
  readonly checkQuorum?: boolean;
  /** `FollowerReads`: a server that follows a leader accepts reads. Default: false. */
  readonly followerReads?: boolean;
  /**
   * `ChunkSize`: the most commands of a snapshot in one message, at least 1. Default: a snapshot is
   * sent in one piece.
   */
  readonly chunkSize?: number;
  /** `MaxRetained`: how many slots a server keeps in memory behind its snapshot. Default: 0. */
  readonly maxRetained?: number;
}

/** All constants of a model, including the clients' requests. */
export interface MultiPaxosModelConfig extends MultiPaxosConfig {
  readonly order: readonly string[];
  readonly bounds: MultiPaxosBounds;
  readonly values: readonly Value[];
  /** `Change`: the commands that change the membership, each with its new voters. */
  readonly changes?: Readonly<Record<Value, readonly string[]>>;
  /** `Read`: the IDs of the reads. */
  readonly reads: readonly string[];
}

/**
 * The state that survives a crash. Without `maxBal` and `votes`, a server could break a promise,
 * reuse a ballot or lose a chosen value. Without `commit`, it would have to learn the whole log
 * again.
 */
export interface MultiPaxosDurable {
  readonly maxBal: Ballot;
  readonly votes: List<Vote>;
  readonly commit: Slot;
  /** Absent until the server takes or installs a snapshot. */
  readonly snapshot?: Snapshot;
}

export type Phase = 'idle' | 'prepare' | 'lead';

/** The state of one server, which acts as proposer, acceptor and learner. */
export interface MultiPaxosState extends MultiPaxosDurable {
  readonly phase: Phase;
  readonly promised: readonly string[];
  /** For each slot, the highest vote that the promises reported. */
  readonly best: List<Vote>;
  /** For each proposed slot after `commit`, the servers that accepted the proposal. */
  readonly acks: readonly (readonly string[])[];
  readonly reading: Reading;
  /**
   * The reads for which this follower has no read index yet. This list and the next three are
   * `undefined` while they are empty.
   */
  readonly asking?: readonly string[] | undefined;
  /** The reads that this server answers once it has committed their index. */
  readonly waiting?: readonly WaitingRead[] | undefined;
  /** The snapshots that this server has received in part, at most one from each sender. */
  readonly incoming?: readonly PartialSnapshot[] | undefined;
  /** The decided values of the last slots that the snapshot covers. */
  readonly retained?: readonly Entry[] | undefined;
  /**
   * Set if this non-voter has rejected a request of a lower ballot since its election timer last
   * restarted. It belongs to that timer, so the specification has no such variable.
   */
  readonly hasRejected?: true;
}

/** A "prepare request" (section 2.2) for all slots from `first` on (section 3). */
export interface Msg1a {
  readonly type: '1a';
  readonly to: string;
  readonly bal: Ballot;
  readonly first: Slot;
}

/** A promise, with the sender's votes in the slots from `first` on. */
export interface Msg1b {
  readonly type: '1b';
  readonly to: string;
  readonly from: string;
  readonly bal: Ballot;
  readonly first: Slot;
  readonly votes: readonly Vote[];
}

/** An "accept request" (section 2.2) for one slot. */
export interface Msg2a {
  readonly type: '2a';
  readonly to: string;
  readonly bal: Ballot;
  readonly slot: Slot;
  readonly val: Entry;
}

/** Tells the leader that the sender has accepted its proposal (section 2.3). */
export interface Msg2b {
  readonly type: '2b';
  readonly to: string;
  readonly from: string;
  readonly bal: Ballot;
  readonly slot: Slot;
}

/** A leader's heartbeat, with its last committed slot and its current round of reads. */
export interface HeartbeatMsg {
  readonly type: 'Heartbeat';
  readonly to: string;
  readonly bal: Ballot;
  readonly commit: Slot;
  readonly round: number;
}

/**
 * Confirms that the sender has seen no higher ballot. `missing` is the first committed slot that
 * the sender lacks, or 0 if it is caught up.
 */
export interface HeartbeatReply {
  readonly type: 'HeartbeatReply';
  readonly to: string;
  readonly from: string;
  readonly bal: Ballot;
  readonly round: number;
  readonly missing: Slot;
}

/** A snapshot sent to another server: an element of `copies` in MultiPaxosSnapshots.tla. */
export interface SnapshotMessage extends Snapshot {
  readonly type: 'Snapshot';
  readonly to: string;
  readonly from: string;
}

/** MultiPaxosMembers!HandOverMsg: a leader asks another server to start a ballot. */
export interface HandOverMessage {
  readonly type: 'HandOver';
  readonly to: string;
  readonly from: string;
  readonly bal: Ballot;
}

/** The commands of a snapshot after its first `offset` commands. `done` marks the last chunk. */
export interface SnapshotChunk {
  readonly type: 'SnapshotChunk';
  readonly to: string;
  readonly from: string;
  readonly slot: Slot;
  readonly offset: number;
  readonly data: readonly Value[];
  readonly done: boolean;
  /** The snapshot's `members`. */
  readonly members?: Members;
}

/** Asks for the next chunk of a snapshot, of which the sender has the first `offset` commands. */
export interface ChunkRequest {
  readonly type: 'ChunkRequest';
  readonly to: string;
  readonly from: string;
  readonly slot: Slot;
  readonly offset: number;
}

/** A follower asks the leader which slots a read must see. */
export interface ReadIndexRequest {
  readonly type: 'ReadIndexRequest';
  readonly to: string;
  readonly from: string;
  readonly read: string;
}

/** The follower may answer the read once it has committed slot `index`. */
export interface ReadIndexResponse {
  readonly type: 'ReadIndexResponse';
  readonly to: string;
  readonly from: string;
  readonly read: string;
  readonly index: Slot;
}

/** The answer to a client's read, which sees the log up to slot `index`. */
export interface ReadResponse {
  readonly type: 'ReadResponse';
  readonly to?: undefined;
  readonly bal: 0;
  readonly read: string;
  readonly index: Slot;
}

/** A message from one server to another. */
export type ReplicaMessage =
  | Msg1a
  | Msg1b
  | Msg2a
  | Msg2b
  | HeartbeatMsg
  | HeartbeatReply
  | SnapshotMessage
  | HandOverMessage
  | SnapshotChunk
  | ChunkRequest
  | ReadIndexRequest
  | ReadIndexResponse;

/** Any message that a server sends, to another server or to a client. */
export type MultiPaxosMessage = ReplicaMessage | ReadResponse;

/** A vote in the history. */
export interface Cast {
  readonly acc: string;
  readonly slot: Slot;
  readonly bal: Ballot;
  readonly val: Entry;
}

/** The history variables. Properties refer to them, but servers cannot read them. */
export interface MultiPaxosHistory {
  readonly cast: readonly Cast[];
  readonly committed: readonly Entry[];
  /**
   * For each read, the number of committed slots when it was requested, or -1 if it has not been
   * requested yet.
   */
  readonly asked: Readonly<Record<string, number>>;
}

export type MultiPaxosSystem = System<MultiPaxosState, MultiPaxosMessage>;

/** A whole system with its history. This corresponds to one state of the specification. */
export type ObservedMultiPaxos = Observed<MultiPaxosSystem, MultiPaxosHistory>;

/**
 * An input for one server. `type` names an action of the specification, and the other fields are
 * the action's parameters.
 */
export type MultiPaxosInput =
  | {
      readonly type:
        | 'Phase1a'
        | 'BecomeLeader'
        | 'Resend'
        | 'Commit'
        | 'Heartbeat'
        | 'StartReadRound'
        | 'AnswerReads';
    }
  | { readonly type: 'Propose'; readonly v: Value; readonly members?: Members }
  | { readonly type: 'ClientRead'; readonly r: string }
  /** `heard` lists the servers that the leader has heard from during the last election timeout. */
  | { readonly type: 'LoseQuorum'; readonly heard: readonly string[] }
  | Delivery
  | SnapshotInput
  | MembersInput
  | ExtendedInput;

/** The inputs that MultiPaxosSnapshots.tla adds. */
export type SnapshotInput =
  /**
   * A server passes `machine`, a shorter list of commands that has the same effect as all executed
   * commands.
   */
  | { readonly type: 'TakeSnapshot'; readonly machine?: readonly Value[] }
  | { readonly type: 'SendSnapshot'; readonly m: Msg1a | HeartbeatReply }
  | { readonly type: 'InstallSnapshot'; readonly m: SnapshotMessage };

/** The inputs that MultiPaxosMembers.tla adds. */
export type MembersInput =
  | { readonly type: 'GoOnProposing' | 'Retire' }
  | { readonly type: 'HandOver'; readonly j: string };

/** The inputs that MultiPaxosExtended.tla adds. */
export type ExtendedInput =
  | { readonly type: 'FollowerRead'; readonly r: string }
  | { readonly type: 'RequestReadIndexes' | 'AnswerFollowerReads' }
  | { readonly type: 'HandleReadIndexRequest'; readonly m: ReadIndexRequest }
  | { readonly type: 'HandleReadIndexResponse'; readonly m: ReadIndexResponse }
  | { readonly type: 'SendRetained'; readonly m: HeartbeatReply }
  | { readonly type: 'SendChunk'; readonly m: ChunkRequest }
  | { readonly type: 'ReceiveChunk'; readonly m: SnapshotChunk };

/** An input that delivers a message to the action that handles it. */
export type Delivery =
  | { readonly type: 'Phase1b'; readonly m: Msg1a }
  | { readonly type: 'ReceivePromise'; readonly m: Msg1b }
  | { readonly type: 'Phase2b'; readonly m: Msg2a }
  | { readonly type: 'ReceiveAccepted'; readonly m: Msg2b }
  | { readonly type: 'HandleHeartbeat'; readonly m: HeartbeatMsg }
  | { readonly type: 'HandleHeartbeatReply'; readonly m: HeartbeatReply }
  | Extract<SnapshotInput, { readonly type: 'InstallSnapshot' }>
  | { readonly type: 'Phase1a'; readonly m: HandOverMessage }
  | Extract<
      ExtendedInput,
      {
        readonly type:
          | 'HandleReadIndexRequest'
          | 'HandleReadIndexResponse'
          | 'SendChunk'
          | 'ReceiveChunk';
      }
    >;

/**
 * An action of the whole system: an input for server `i`, or a crash and restart of that server.
 */
export type MultiPaxosAction =
  | ({ readonly i: string } & MultiPaxosInput)
  | { readonly type: 'Restart'; readonly i: string };
