import type { Observed, System } from '../core/index.ts';

/**
 * The types of spec/client/ClientSessions.tla, with the same names. The table shows where each
 * variable of the specification is in a `ClientSystem` `s`. The process `CLUSTER` represents the
 * log and its servers.
 *
 * | ClientSessions.tla | code                                  | differences in form                                   |
 * |--------------------|---------------------------------------|-------------------------------------------------------|
 * | `log`              | `s.processes[CLUSTER].log`            |                                                       |
 * | `leader`           | `s.processes[CLUSTER].leader`         |                                                       |
 * | `suffix`           | `s.processes[CLUSTER].suffix`         |                                                       |
 * | `applied[s]`       | `s.processes[CLUSTER].applied[s]`     |                                                       |
 * | `machine[s]`       | `s.processes[CLUSTER].machine[s]`     | `sessions` omits clients without a session            |
 * | `session[c]`       | `s.processes[c].session`              |                                                       |
 * | `next[c]`          | `s.processes[c].next`                 |                                                       |
 * | `outstanding[c]`   | `s.processes[c].outstanding`          | sorted; includes each operation, for retries          |
 * | `msgs`             | `s.network`                           | a sorted list without duplicates                      |
 * | `asked`            | `s.history.asked`                     | a sorted list                                         |
 * | `answers`          | `s.history.answers`                   | a sorted list                                         |
 *
 * The application supplies three types, which must be plain data: `O` is an operation, `R` is a
 * response, and `V` is the value of the state machine.
 */

/** A position in the log, starting at 1. */
export type Index = number;

/** A client's sequence number for an operation, starting at 1. */
export type Serial = number;

/** A clock reading, in the same unit as the session timeout. */
export type Time = number;

/** The session id that means "no session". No entry has this index. */
export const NO_SESSION: Index = 0;

/** The name of the process that represents the log and its servers. */
export const CLUSTER = 'cluster';

/** The application's state machine, which the session layer wraps. It must be deterministic. */
export interface StateMachine<V, O, R> {
  readonly init: V;
  /**
   * Executes a command. `time` is the latest time of any entry so far, so it never decreases and is
   * the same on all servers.
   */
  execute(value: V, op: O, time?: Time): { readonly value: V; readonly response: R };
  /** Answers a read without changing the value. */
  query(value: V, op: O, time?: Time): R;
}

/** A client asks for a session. */
export interface RegisterRequest {
  readonly type: 'RegisterRequest';
  readonly client: string;
}

/**
 * A client submits a command. `lowest` confirms that it no longer waits for answers to lower serial
 * numbers.
 */
export interface CommandRequest<O> {
  readonly type: 'CommandRequest';
  readonly client: string;
  readonly session: Index;
  readonly serial: Serial;
  readonly lowest: Serial;
  readonly op: O;
}

/** A client asks for a read. */
export interface ReadRequest<O> {
  readonly type: 'ReadRequest';
  readonly client: string;
  readonly serial: Serial;
  readonly op: O;
}

/** The requests that go through the log. */
export type LoggedRequest<O> = RegisterRequest | CommandRequest<O>;

/** Tells a client its session id. */
export interface RegisterReply {
  readonly type: 'RegisterReply';
  readonly client: string;
  readonly session: Index;
}

/** The state machine's response to one operation. */
export interface Answer<R> {
  readonly type: 'Answer';
  readonly client: string;
  readonly serial: Serial;
  readonly response: R;
}

/** The session no longer exists. Its unanswered commands may or may not have been executed. */
export interface SessionExpired {
  readonly type: 'SessionExpired';
  readonly client: string;
  readonly session: Index;
}

export type Reply<R> = RegisterReply | Answer<R> | SessionExpired;

export type ClientMessage<O, R> = LoggedRequest<O> | ReadRequest<O> | Reply<R>;

/** An entry that registers a session. */
export interface RegisterEntry {
  readonly type: 'register';
  readonly client: string;
  /** The leader's time when it appended the entry. */
  readonly time: Time;
}

/** An entry that is a command. */
export interface CommandEntry<O> {
  readonly type: 'command';
  readonly client: string;
  readonly time: Time;
  readonly session: Index;
  readonly serial: Serial;
  readonly lowest: Serial;
  readonly op: O;
}

export type Entry<O> = RegisterEntry | CommandEntry<O>;

/** A stored response to the command with this serial number. */
export interface Response<R> {
  readonly serial: Serial;
  readonly response: R;
}

/** The state machine's record of one client. */
export interface Session<R> {
  /** The index of the entry that registered the session, which makes the id unique. */
  readonly id: Index;
  /** The client no longer waits for answers to serial numbers below this. */
  readonly lowest: Serial;
  /** Sorted by serial number. */
  readonly responses: readonly Response<R>[];
  /** The time of the session's last command. */
  readonly active: Time;
}

/** A state machine with its sessions. It is plain data, and a snapshot must contain all of it. */
export interface Machine<V, R> {
  /** The latest time of any entry. */
  readonly time: Time;
  readonly sessions: Readonly<Record<string, Session<R>>>;
  readonly value: V;
}

/** The settings of the session layer. They must be the same on all servers. */
export interface SessionConfig<V, O, R> {
  readonly machine: StateMachine<V, O, R>;
  /** A session expires after this much time without a command. */
  readonly timeout: Time;
  /**
   * If true, the state machine skips commands that it has already executed. Turn it off only to
   * demonstrate the resulting bug.
   */
  readonly filters: boolean;
}

/** The bounds of a model. Without them, no action is restricted. */
export interface Bounds {
  readonly writes: Readonly<Record<string, readonly Serial[]>>;
  readonly reads: Readonly<Record<string, readonly Serial[]>>;
  readonly maxLog: number;
  readonly electable: readonly string[];
  readonly crashable: readonly string[];
}

/** The settings of a client. */
export interface ClientConfig {
  /** The maximum number of outstanding operations per client. */
  readonly window: number;
  /**
   * If true, a client resends unanswered requests. Turn it off only to demonstrate the resulting
   * bug.
   */
  readonly retries: boolean;
  readonly bounds?: Bounds;
}

/** The settings of the cluster. */
export interface ClusterConfig<V, O, R> extends SessionConfig<V, O, R> {
  readonly servers: readonly string[];
  /** The initial leader. */
  readonly first: string;
  /** If true, the leader refuses to append a request that is already in the log. */
  readonly refuses: boolean;
  readonly bounds?: Bounds;
}

/** An unanswered operation, with everything needed to resend it. */
export interface Outstanding<O> {
  readonly serial: Serial;
  readonly kind: 'command' | 'read';
  readonly op: O;
}

/** The state of a client. */
export interface ClientState<O> {
  readonly role: 'client';
  /** The client's session id. The session may already have expired on the servers. */
  readonly session: Index;
  /** The serial number of the next operation. It is durable, so that no number is used twice. */
  readonly next: Serial;
  /** Sorted by serial number. */
  readonly outstanding: readonly Outstanding<O>[];
}

/**
 * The state that a client must keep on disk. A client without a disk needs a new name after every
 * restart.
 */
export interface ClientDurable {
  readonly role: 'client';
  readonly next: Serial;
}

/** An abstract replicated log, and the state machine of each server. */
export interface ClusterState<V, O, R> {
  readonly role: 'cluster';
  /** The committed entries. */
  readonly log: readonly Entry<O>[];
  readonly leader: string;
  /** The leader's uncommitted entries. */
  readonly suffix: readonly Entry<O>[];
  /** The number of entries that each server has applied. */
  readonly applied: Readonly<Record<string, Index>>;
  readonly machine: Readonly<Record<string, Machine<V, R>>>;
}

/** An operation in the checked system, identified by its client and a number. */
export interface Op {
  readonly client: string;
  readonly number: number;
}

/** The constants and bounds of a model. */
export interface ClientModelConfig extends ClientConfig, ClusterConfig<readonly Op[], Op, number> {
  readonly clients: readonly string[];
  readonly time: readonly Time[];
  /** The clients that may restart. */
  readonly forgetful: readonly string[];
  readonly bounds: Bounds;
}

export type Message = ClientMessage<Op, number>;
export type Cluster = ClusterState<readonly Op[], Op, number>;
export type Client = ClientState<Op>;
export type ProcessState = Cluster | Client;
export type ProcessDurable = Cluster | ClientDurable;
export type ClientSystem = System<ProcessState, Message>;

/**
 * An operation that a client started. `after` is the highest response that any client had received
 * at that time.
 */
export interface Asked {
  readonly client: string;
  readonly serial: Serial;
  readonly after: number;
}

/** A response that a client received. */
export interface Answered {
  readonly client: string;
  readonly serial: Serial;
  readonly response: number;
}

/** The history variables, which only properties read. */
export interface ClientHistory {
  readonly asked: readonly Asked[];
  readonly answers: readonly Answered[];
}

export type ObservedClients = Observed<ClientSystem, ClientHistory>;

/** The inputs of a client. */
export type ClientInput =
  | { readonly type: 'Register' }
  | { readonly type: 'SendCommand' }
  | { readonly type: 'SendRead' }
  | { readonly type: 'Retry'; readonly n: Serial }
  | { readonly type: 'ReceiveSession'; readonly m: RegisterReply }
  | { readonly type: 'ReceiveAnswer'; readonly m: Answer<number> }
  | { readonly type: 'ReceiveExpired'; readonly m: SessionExpired };

/** The inputs of the cluster. */
export type ClusterInput =
  | { readonly type: 'AppendEntry'; readonly t: Time; readonly m: LoggedRequest<Op> }
  | { readonly type: 'AnswerDuplicate'; readonly m: LoggedRequest<Op> }
  | { readonly type: 'DropDuplicate'; readonly m: LoggedRequest<Op> }
  | { readonly type: 'AnswerRead'; readonly s: string; readonly m: ReadRequest<Op> }
  | { readonly type: 'Commit' }
  | { readonly type: 'Apply'; readonly s: string }
  | { readonly type: 'InstallSnapshot'; readonly s: string; readonly r: string }
  | { readonly type: 'Elect'; readonly s: string; readonly k: number }
  | { readonly type: 'RestartServer'; readonly s: string };

export type ProcessInput = ClientInput | ClusterInput;

/**
 * The actions of the whole system. `c` names the client, and `m` is the message that is received or
 * lost.
 */
export type ClientAction =
  | (ClientInput & { readonly c: string })
  | (Extract<ClusterInput, { readonly m: unknown }> & { readonly c: string })
  | Exclude<ClusterInput, { readonly m: unknown }>
  | { readonly type: 'RestartClient'; readonly c: string }
  | { readonly type: 'Lose'; readonly m: Message };
