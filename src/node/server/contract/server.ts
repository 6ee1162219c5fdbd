import type { Reply, Serial } from '../../../client/index.ts';
import type { NewVoters, View } from '../../../replica/contract/runnable.ts';
import type { Envelope } from '../world/envelope.ts';

/** The settings of the server's built-in client. */
export interface GatewaySettings {
  /**
   * A client name that was never used before, because the gateway forgets its requests when the
   * server stops.
   */
  readonly client: string;
  /** The maximum number of outstanding operations. Further operations wait. */
  readonly window: number;
  /** Milliseconds until an operation times out. */
  readonly patience: number;
  /** Milliseconds until an unanswered request is sent again. */
  readonly retry: number;
}

/** Settings of a server. Times are in milliseconds, sizes in characters. */
export interface Settings {
  readonly self: string;
  /** The initial members of every group, sorted. */
  readonly members: readonly string[];
  /**
   * All servers that can ever take part, sorted. This includes servers that will be added later.
   */
  readonly servers: readonly string[];
  /** Servers that `servers` does not list may become members, too. */
  readonly acceptsUnlisted?: boolean;
  /** The first key of every group but the first, in ascending order. */
  readonly boundaries: readonly string[];
  readonly heartbeat: number;
  /**
   * The election timeout. A replica that hears no leader runs for election after 1 to 1.5 times
   * this time.
   */
  readonly election: number;
  /**
   * Lets a recently confirmed leader answer reads without another round, if the protocol has
   * leases. This relies on bounded clock drift.
   */
  readonly leaseReads?: boolean;
  /** Lets `look` use the protocol's follower reads, if it has them. */
  readonly followerReads?: boolean;
  /** The maximum clock drift, in percent. */
  readonly clockDrift?: number;
  /** For MultiPaxos: how many members must accept a command. Default: a majority. */
  readonly acceptQuorum?: number;
  /**
   * Servers that are gone for ever. A server whose data directory is an old copy recovers without
   * them, so writes that only they had are lost.
   */
  readonly recoverWithout?: readonly string[];
  /**
   * For pull-based Raft: the members to pull from instead of the leader, best first
   * (spec/pull-raft/chaining.md).
   */
  readonly syncFrom?: readonly string[];
  /** The maximum number of uncommitted entries (batches) that a leader appends. */
  readonly pipeline: number;
  /** No more commands are put into a batch once it has this length. */
  readonly batchSize: number;
  /** A snapshot is taken once the entries applied since the last one reach this size. */
  readonly snapshotSize: number;
  /** A session expires after this time without a command. It must be the same on all servers. */
  readonly sessionTimeout: number;
  readonly gateway: GatewaySettings;
}

/**
 * The outcome of an operation. After `timeout` it was not executed, and the message says why. After
 * `unknown` or `stopped` it may be executed, at most once.
 */
export type Result<R> =
  | { readonly type: 'done'; readonly response: R }
  | { readonly type: 'timeout' | 'unknown' | 'stopped'; readonly message: string };

/**
 * A request from a client that manages its own session, and may retry with the same serial number.
 */
export interface SessionRequest<O> {
  readonly client: string;
  /** Omit it to register a session. */
  readonly command?: {
    readonly session: number;
    readonly serial: Serial;
    readonly lowest: Serial;
    readonly op: O;
  };
}

/** The progress of a transfer. */
export interface Receiving {
  readonly from: string;
  /** How many bytes of the snapshot are on this server's disk, out of `total`. */
  readonly bytes: number;
  readonly total: number;
}

/** The snapshot of one group on this server. */
export interface SnapshotStatus {
  /** The index of its last entry, or 0 if there is none. */
  readonly index: number;
  /** Its size on the disk. */
  readonly bytes: number;
  /** False without a snapshot, and for a snapshot in one piece, which earlier releases wrote. */
  readonly isChunked: boolean;
  /** Whether the state machine is still loading it. */
  readonly isLoading: boolean;
  /** Set while a newer snapshot arrives from another server. */
  readonly receiving?: Receiving;
  /** Why the state cannot be saved. The server keeps all commands meanwhile, and tries again. */
  readonly failure?: string;
  /** How many of its files another program has deleted since the start. They are written again. */
  readonly lostChunks?: number;
}

/** One group, as this server sees it. */
export interface GroupStatus extends View {
  readonly group: number;
  /** The first key of the group's range. It is '' for the first group. */
  readonly from: string;
  readonly applied: number;
  /** The time that this server would write into the log now, in milliseconds since 1970. */
  readonly time: number;
  /** Commands (not entries) that the state machine has executed or answered. */
  readonly commands: number;
  readonly sessions: number;
  readonly snapshot: SnapshotStatus;
  /** Set while this server may not vote, because its data directory is or may be an old copy. */
  readonly recovery?: {
    readonly state: 'checking' | 'waiting' | 'catching-up';
    readonly waitingFor: readonly string[];
    readonly noticedBy?: string;
    /**
     * A server without a vote that has a newer list of voters than any voter that could win. That
     * may prevent an election.
     */
    readonly blockedBy?: string;
  };
}

/** The progress of a rolling upgrade. */
export interface FormatStatus {
  /** The newest log format that this server supports. */
  readonly supported: number;
  /** Commands of this format and earlier ones are accepted. */
  readonly enabled: number;
  /** The members that are not known to support the format `supported`. */
  readonly lacking: readonly string[];
}

export interface Status {
  readonly self: string;
  readonly protocol: string;
  /** The cluster's unique id. It is absent until this server has learned it from a leader. */
  readonly clusterId?: string;
  readonly members: readonly string[];
  readonly groups: readonly GroupStatus[];
  /** Absent if the application has no log formats. */
  readonly format?: FormatStatus;
  /** This and the following counters start at 0 when the server starts. */
  readonly turns: number;
  readonly writes: number;
  readonly sent: number;
  readonly received: number;
  readonly dropped: number;
}

/** A change that an operator asks for. */
export interface Change {
  readonly type: 'AddLearner' | 'AddServer' | 'RemoveServer' | 'TransferLeadership';
  readonly j: string;
}

/**
 * A running server, whose groups share one disk and one set of sockets. Callbacks are never called
 * before the method returns.
 */
export interface Server<O, R> {
  /**
   * Executes an operation for a client without a session. A command is executed exactly once if the
   * result is `done`. Reads are linearizable.
   */
  submit(op: O, done: (result: Result<R>) => void): void;
  /**
   * Handles a request from a client with its own session. For a command, `group` must be the group
   * of the operation's key.
   */
  request(
    group: number,
    request: SessionRequest<O>,
    done: (result: Result<Reply<R>>) => void,
  ): void;
  groupOf(key: string): number;
  /**
   * Changes the members or the leader. Only the leader accepts it. Without `force`, a quorum of the
   * new voters must first answer the leader. `done` receives `undefined` on acceptance, and
   * otherwise the reason.
   */
  change(
    group: number,
    change: (Change | NewVoters) & { readonly force?: boolean },
    done: (refusal: string | undefined) => void,
  ): void;
  status(): Status;
  /** Delivers envelopes from another server. */
  receive(from: string, envelopes: readonly Envelope[]): void;
  /**
   * Stops accepting requests, finishes the pending write unless the disk is stalled, and closes the
   * disk.
   */
  stop(done: () => void): void;
}
