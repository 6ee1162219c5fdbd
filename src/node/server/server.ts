import type { Reply, Serial } from '../../client/index.ts';
import type { NewVoters, View } from '../../replica/contract/runnable.ts';
import type { Envelope } from './world/envelope.ts';

/** Settings of the client that a server is itself. */
export interface GatewaySettings {
  /** A name that no client had before: what it has asked for it forgets when the server stops. */
  readonly client: string;
  /** The most operations outstanding; the others wait. */
  readonly window: number;
  /** Milliseconds after which an operation is given up. */
  readonly patience: number;
  /** Milliseconds without an answer after which something is asked for again. */
  readonly retry: number;
}

/** Settings of a server. Times are in milliseconds, sizes in characters. */
export interface Settings {
  readonly self: string;
  /** Those that every group begins with, sorted. */
  readonly members: readonly string[];
  /** All that can ever take part, sorted: more than the members where more are to be added. */
  readonly servers: readonly string[];
  /** Servers that `servers` does not list may become members, too. */
  readonly acceptsUnlisted?: boolean;
  /** The first keys of the ranges of all groups but the first, ascending: one group more than there are keys here. */
  readonly boundaries: readonly string[];
  readonly heartbeat: number;
  /** The least time without a leader after which a replica stands for election; the most is half as much again. */
  readonly election: number;
  /** A leader that a majority has just confirmed answers reads without asking again, where the protocol has leases. It rests on clocks. */
  readonly leaseReads?: boolean;
  /** The most that a clock runs too fast or too slow, in percent. */
  readonly clockDrift?: number;
  /** How many members have to accept a command, with MultiPaxos; absent: a majority. */
  readonly acceptQuorum?: number;
  /** A leader appends no more than so many entries (batches) beyond those that it knows to be committed. */
  readonly pipeline: number;
  /** No more commands are put into a batch once it has this length. */
  readonly batchSize: number;
  /** A snapshot is taken once so much was applied since the last one. */
  readonly snapshotSize: number;
  /** The same where the state is small: then a snapshot costs little, and a server that starts again has less to read. Absent: no less. */
  readonly leastSnapshotSize?: number;
  /** A session without a command for so long expires; the same on all servers. */
  readonly sessionTimeout: number;
  readonly gateway: GatewaySettings;
}

/**
 * What became of an operation. `timeout`: it was not executed, for the reason in the message. `unknown` and `stopped`: it may be executed, at most
 * once.
 */
export type Result<R> =
  | { readonly type: 'done'; readonly response: R }
  | { readonly type: 'timeout' | 'unknown' | 'stopped'; readonly message: string };

/** A request of a client that keeps a session of its own, and may ask again under the same serial number. */
export interface SessionRequest<O> {
  readonly client: string;
  /** `undefined`: to register. */
  readonly command?: { readonly session: number; readonly serial: Serial; readonly lowest: Serial; readonly op: O };
}

/** One group, as this server sees it. */
export interface GroupStatus extends View {
  readonly group: number;
  /** The first key of its range; '' is the least. */
  readonly from: string;
  readonly applied: number;
  /** Commands (not entries) that the state machine has executed or answered. */
  readonly commands: number;
  readonly sessions: number;
}

/** How far an upgrade has come. */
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
  readonly members: readonly string[];
  readonly groups: readonly GroupStatus[];
  /** Absent if the application has no log formats. */
  readonly format?: FormatStatus;
  /** Since the start. */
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

/** A running server: many groups, one disk, one set of sockets. Calls back later, never before it returns. */
export interface Server<O, R> {
  /** Does an operation of a client that has no session of its own: exactly once, or `unknown`. Reads are linearizable. */
  submit(op: O, done: (result: Result<R>) => void): void;
  /** Does a request of a client with its own session, in the group of `op`'s key, or of group `group` to register. */
  request(group: number, request: SessionRequest<O>, done: (result: Result<Reply<R>>) => void): void;
  groupOf(key: string): number;
  /** Only the leader takes it; `undefined`: taken, otherwise why not. */
  change(group: number, change: Change | NewVoters, done: (refusal: string | undefined) => void): void;
  status(): Status;
  /** What has come from another server. */
  receive(from: string, envelopes: readonly Envelope[]): void;
  /** Takes no more, finishes the write that is on its way, and lets go of the disk. */
  stop(done: () => void): void;
}
