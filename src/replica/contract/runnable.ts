import type { List, Outcome, Tagged, Taken } from '../../core/index.ts';

/**
 * The interface between a protocol and the replica loop. The loop is the same for all protocols. It
 * treats messages as opaque, and makes no decision that a specification covers.
 */

/**
 * An input to a replica of any protocol. An event that the protocol refuses or does not support
 * changes nothing.
 */
export type ReplicaEvent<M> =
  | { readonly type: 'Receive'; readonly m: M }
  /**
   * `entries` limits how many entries a `HeartbeatTimeout` sends to each follower (see
   * `Runnable.followers`). Unlisted followers are sent nothing.
   */
  | {
      readonly type: 'ElectionTimeout' | 'HeartbeatTimeout';
      readonly entries?: Readonly<Record<string, number>>;
    }
  /** `machine` is the serialized state machine for `TakeSnapshot`. */
  | { readonly type: 'TakeSnapshot'; readonly machine?: readonly string[] }
  | { readonly type: 'AbortTransfer' }
  | { readonly type: 'ClientRequest'; readonly v: string }
  | { readonly type: 'ClientRead'; readonly r: string }
  | { readonly type: 'AddLearner' | 'AddServer' | 'RemoveServer'; readonly j: string }
  | { readonly type: 'TransferLeadership'; readonly j: string };

/**
 * An input for protocols with leases: `d` milliseconds have passed, or a read arrives that a leader
 * with a lease answers at once.
 */
export type TimedEvent =
  | { readonly type: 'Elapse'; readonly d: number }
  | { readonly type: 'LeaseRead'; readonly r: string };

/** The timing of leases, in milliseconds (src/raft/types.ts). */
export interface LeaseTimes {
  readonly electionTimeout: number;
  readonly leaseTime: number;
}

/** A request to replace several voters at once. `voters` is the complete new list. */
export interface NewVoters {
  readonly type: 'ChangeVoters';
  readonly voters: readonly string[];
}

/**
 * The size class of a message that a later one supersedes: `light` for a heartbeat, `heavy` for
 * entries, or `snapshot`.
 */
export type Weight = 'light' | 'heavy' | 'snapshot';

/** Identifies data that its sender may repeat, so that a link can drop needless copies. */
export interface Payload {
  readonly name: string;
  /**
   * Copies are dropped until the data has arrived, until the receiver has had time to handle it, or
   * until it has had time to commit it.
   */
  readonly heldUntil: 'arrived' | 'handled' | 'committed';
}

/** A replica's role in its group. */
export type Role = 'leader' | 'candidate' | 'follower' | 'learner';

/** The part of a replica's state that is visible outside its protocol. */
export interface View {
  readonly role: Role;
  /** The term of Raft, or the ballot of MultiPaxos. */
  readonly term: number;
  /** The leader, as far as the replica knows. */
  readonly leader: string | undefined;
  /** In pull-based Raft, the member from which the replica pulls entries. */
  readonly syncSource?: string;
  /** The highest index that the replica knows to be committed, or 0. */
  readonly commit: number;
  /**
   * The index of the log's first entry. `last` is the index of its last entry, or `first - 1` if
   * the log is empty.
   */
  readonly first: number;
  readonly last: number;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /**
   * The old voters, while several voters are being replaced. Decisions still need their agreement.
   */
  readonly outgoing?: readonly string[];
}

/**
 * A leader's record of a follower. `next` is the next index to send, and `match` is the last index
 * confirmed in this term, or 0.
 */
export interface Follower {
  readonly server: string;
  readonly next: number;
  readonly match: number;
}

/** A replica's durable state as plain data, split into parts that are written separately. */
export interface Stored {
  /** All durable variables except the log and the snapshot. */
  readonly meta: unknown;
  /** The snapshot's metadata. It is absent if the protocol has no snapshots. */
  readonly snapshot?: unknown;
  /** The snapshot's state machine. It must be the same array object until the snapshot changes. */
  readonly machine?: readonly string[];
  /** The index of the log's first entry. */
  readonly first: number;
  readonly log: List<unknown>;
}

/** A snapshot's serialized state machine, and the index of the last entry that it includes. */
export interface MachineAt {
  readonly index: number;
  readonly machine: readonly string[];
}

/** The confirmation of a `ClientRead`. The read may be answered once `index` is applied. */
export interface ReadAt {
  readonly read: string;
  readonly index: number;
}

/** The terms or ballots of a message. */
export interface Terms {
  /** The sender's term, if the message carries it. */
  readonly term: number | undefined;
  /** If the message requests or grants a vote, the term of that election. */
  readonly election: number | undefined;
  /**
   * A leadership transfer counts as a vote in the next term, because an only voter needs
   * nothing more to win.
   */
  readonly isGrant: boolean;
}

/** How far a replica's log has come. Ranks are compared like words in a dictionary. */
export type Rank = readonly [major: number, minor: number];

/** What a protocol must provide so that a replica can recover from an old copy of its disk. */
export interface Recoverable<S> {
  /** Reads the terms of a message that is not validated yet. */
  terms(m: unknown): Terms;
  /** Of several old copies, those with the highest ranks are the first to vote. */
  rank(state: S): Rank;
  /** Orders the lists of voters, if the protocol keeps them outside its log. */
  configId?(state: S): Rank;
  /**
   * The servers whose promises a candidate holds, if the protocol's candidates learn entries from
   * promises.
   */
  promised?(state: S): readonly string[];
  /** Forgets what another server has confirmed, because that server has lost it. */
  forget(state: S, server: string): S;
}

/**
 * A protocol, as the replica loop runs it. `C` is its configuration, `S` a replica's state, `M` its
 * messages, `I` its actions, and `D` the durable part of the state.
 */
export interface Runnable<C, S, M, I extends Tagged, D> {
  readonly name: string;
  /**
   * Builds the constants of a group, without the bounds of model checking.
   * @param members the initial members, sorted
   * @param condense compacts a snapshot, for protocols that do not take its state machine from the
   *   event
   * @param servers all servers that can ever take part, sorted
   * @param leases omit it to disable leases
   * @param acceptQuorum how many members must accept a command, if the protocol offers a choice.
   *   Default: a majority.
   */
  config(
    members: readonly string[],
    condense: Condense,
    servers: readonly string[],
    leases?: LeaseTimes,
    acceptQuorum?: number,
  ): C;
  /** Lets followers accept `ClientRead`. It is absent if the protocol has no follower reads. */
  withFollowerReads?(c: C): C;
  /**
   * Tells a follower how to choose its sync source. It is absent if the protocol's followers do not
   * pull.
   */
  withSyncSources?(c: C, preferred: readonly string[], beatsPerElection: number): C;
  init(c: C, self: string): S;
  restart(c: C, self: string, durable: D): S;
  durable(state: S): D;
  /**
   * Takes one action of the specification. The tracer uses it to compute the intermediate states of
   * a step.
   */
  act(c: C, self: string, state: S, action: I): Outcome<S, M>;
  /**
   * Handles an event with all the actions that follow from it. `taken` is empty if the event was
   * refused.
   */
  step(c: C, self: string, state: S, event: ReplicaEvent<M>): Taken<S, M, I>;
  /** Like `step`, for time-related events. It is absent if the protocol has no leases. */
  timed?(c: C, self: string, state: S, event: TimedEvent): Taken<S, M, I>;
  /**
   * CheckQuorum (Ongaro's dissertation, 6.2): a leader steps down unless it forms a quorum with the
   * servers in `heard`. The loop calls this before a leader's heartbeats. `taken` must be empty if
   * the leader stays. Without this method, a leader that can send but not receive is never
   * replaced.
   * @param heard the other voters that sent a message during the last election timeout, sorted
   */
  checkQuorum?(c: C, self: string, state: S, heard: readonly string[]): Taken<S, M, I>;
  /** Validates untrusted data as a message. */
  decode(x: unknown): M | undefined;
  /**
   * The server that gets the reply to a message, if the message does not name it. The message
   * counts only if it came from there.
   */
  impliedSender?(c: C, m: M): string | undefined;
  /**
   * The servers about which a message reports. The replica meets them first, so that it handles the
   * whole report.
   */
  mentioned?(m: M): readonly string[];
  /** Returns the server that a message is for, or `undefined` for a reply to a client. */
  receiver(m: M): string | undefined;
  readAt(m: M): ReadAt | undefined;
  /**
   * A leader's reads that wait for a round, and the reads of its current round. Without it, the
   * loop starts one read at a time.
   */
  reading?(state: S): { readonly queue: readonly unknown[]; readonly batch: readonly unknown[] };
  /**
   * Returns a weight if the next message of the same kind to the same server supersedes this one.
   * The loop then sends only the last of them, and limits heavy messages to a server that does not
   * answer.
   */
  replaceable(m: M): Weight | undefined;
  /**
   * Whether a message may be sent before this turn's write is durable. By default, none may.
   * @param written the state on the disk, or `undefined` if the disk is empty
   */
  leavesEarly?(m: M, written: S | undefined, state: S): boolean;
  /**
   * Whether the changes since `written` may wait for a later write, at the risk of losing them in a
   * crash. By default, every change is written at once.
   */
  maySkip?(written: S, state: S): boolean;
  /**
   * If the message resends a committed entry to a server that missed it, returns the entry's index.
   * Such messages have low priority and are rate-limited.
   */
  missed?(m: M, state: S): number | undefined;
  /** Identifies the entries or the snapshot in a message. Without it, every copy is sent. */
  payload?(m: M): Payload | undefined;
  /**
   * The name of the payload that a reply acknowledges, for a protocol that would still repeat it.
   * The reply is not validated yet.
   */
  acknowledges?(m: unknown): string | undefined;
  /**
   * Tells whether a message is a heartbeat or the reply to one. With this and `acknowledges`, an
   * entry is repeated only if the replies show that it is missing. A heartbeat must not leave
   * early. The message is not validated yet.
   */
  heartbeatKind?(m: unknown): 'request' | 'reply' | undefined;
  /**
   * The maximum number of uncommitted entries of a leader. By default, only the settings limit it.
   */
  readonly mostOpen?: number;
  /** Explains why a leader has refused an operator's change. */
  whyRefused?(self: string, state: S, event: ReplicaEvent<M>, c: C): string;
  /**
   * Explains why a leader cannot yet confirm that its members are final. Returns `undefined` if it
   * can.
   */
  whyUnsettled?(c: C, self: string, state: S): string | undefined;
  /**
   * `step` and `whyRefused` for changes of several voters at once. It is absent if the protocol
   * does not support them.
   */
  readonly newVoters?: {
    step(c: C, self: string, state: S, change: NewVoters): Taken<S, M, I>;
    whyRefused(state: S, change: NewVoters, c: C, self: string): string;
    /**
     * The sets of voters on the way, including the last. It is absent if the protocol goes there
     * directly.
     */
    stages?(from: readonly string[], to: readonly string[]): readonly (readonly string[])[];
  };
  /**
   * Whether the message requests entries. Identical requests are rate-limited, because each may
   * cause the same large reply.
   */
  isQuestion?(m: M): boolean;
  /**
   * Lists a leader's followers. A protocol with this method sends entries only on
   * `HeartbeatTimeout`, within the limits that the event gives. A protocol without it sends new
   * entries by itself.
   */
  followers?(self: string, state: S): readonly Follower[];
  view(c: C, self: string, state: S): View;
  /**
   * Returns the client value at index `k`, or `undefined` for a no-op, a configuration or a missing
   * entry.
   */
  value(state: S, k: number): string | undefined;
  /** Returns the snapshot, if there is one. */
  machineAt(state: S): MachineAt | undefined;
  /**
   * The fields that lead from a message to its snapshot's state machine. With them, a server
   * sends the state outside the message.
   */
  readonly snapshotPath: readonly string[];
  stored(durable: D): Stored;
  /** The inverse of `stored`, for untrusted data. Returns `undefined` if the data is invalid. */
  restored(c: C, x: Stored): D | undefined;
  /**
   * Whether `ElectionTimeout` only starts a pre-vote and makes the replica forget its leader
   * (Ongaro's dissertation, 9.6). If so, the loop may take a timeout without sending its messages,
   * so that the replica supports the first candidate.
   */
  readonly hasPreVote?: boolean;
  /** Whether the message grants a pre-vote. The loop drops it while the replica hears a leader. */
  invitesElection?(m: M): boolean;
  /**
   * For a protocol without a pre-vote: the loop polls the other servers before each
   * `ElectionTimeout` (../poll.ts).
   */
  readonly poll?: {
    mayRun(c: C, self: string, state: S): boolean;
    wouldElect(c: C, state: S, supporters: readonly string[]): boolean;
  };
  /**
   * Without this, a replica whose disk is old still waits for the other voters, but then votes
   * before it has caught up.
   */
  readonly recovery?: Recoverable<S>;
  /**
   * The sets of voters that would elect this replica, for a protocol in which the view's newest
   * voters do not count until they are committed.
   */
  electorates?(c: C, state: S): readonly (readonly string[])[];
  /**
   * Whether the step resets the election timer, because the replica heard from a leader, voted, or
   * ran for election (Raft, section 5.2).
   */
  restartsTimer(before: S, after: S, taken: readonly I[]): boolean;
}

/** Compacts a state machine, given as a sequence of values, into an equivalent shorter sequence. */
export type Condense = (machine: readonly string[]) => readonly string[];
