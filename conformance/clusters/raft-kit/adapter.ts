/** The types with which users bind a JavaScript node. */
import type { RaftDisk } from './disk.ts';
import type { RaftChange } from './nodes.ts';

/** What the kit gives to a node that exchanges messages of type `M`. */
export interface RaftWorld<M = unknown> {
  /** The node's name: n1, n2 and so on. */
  readonly node: string;
  /** The names of the other nodes. */
  readonly peers: readonly string[];
  /** Sends a copy of a message. */
  readonly send: (to: string, message: M) => void;
  /**
   * Sends a request, and resolves to the result of the receiver's `deliver`. It rejects after a
   * second of virtual time without a reply.
   */
  readonly call: <R = unknown>(to: string, request: M) => Promise<R>;
  /**
   * Storage awaits this where real I/O takes time. Meanwhile, the node may get other messages, or
   * crash.
   */
  readonly pause: () => Promise<void>;
  /** Storage that keeps only the synced writes in a restart. */
  readonly disk: RaftDisk;
}

/** What `read` returns. Indexes count from 1. */
export interface RaftState {
  readonly term: number | bigint;
  /** `follower`, `precandidate`, `candidate` or `leader`, in any case. */
  readonly role: string;
  /**
   * The entries after the snapshot. `command` is the string that `submit` received, and anything
   * else for other entries.
   */
  readonly log: readonly { readonly term: number | bigint; readonly command?: unknown }[];
  readonly commitIndex: number | bigint;
  /** The number of entries that a snapshot has replaced. */
  readonly snapshotIndex?: number | bigint;
  /** The commands in the state machine, in order. Without it, a binding needs `applied: false`. */
  readonly applied?: readonly unknown[];
  /** The voters that this node counts now. `reconfigure` needs it. */
  readonly members?: readonly string[];
  /** In joint consensus, the voters before the change. */
  readonly oldMembers?: readonly string[] | undefined;
}

/** The functions that bind a node `N` with messages `M`. Each may be async. */
export interface RaftAdapter<N, M> {
  create(world: RaftWorld<M>): N | Promise<N>;
  /** If the message came from `world.call`, the result is the reply. */
  deliver(node: N, message: M, from: string): unknown;
  /**
   * Gives a leader a command. It may throw or reject with a plain Error, or never settle, and so
   * may `query`, `transfer`, `compact` and `reconfigure`. A `TypeError`, `ReferenceError`,
   * `RangeError`, `SyntaxError` or failed assertion fails the check.
   */
  submit(node: N, command: string): unknown;
  /**
   * Set it if `submit` resolves only once the command is committed, or else to `false`. Any node
   * may then get a command.
   */
  readonly acknowledges?: boolean | undefined;
  /**
   * A linearizable read on any node. It resolves to the last applied command, or to null if there
   * is none.
   */
  query?(node: N): string | null | undefined | Promise<string | null | undefined>;
  /** Asks a leader to transfer leadership to another node. */
  transfer?(node: N, to: string): unknown;
  /** Asks a node to take a snapshot and trim its log. */
  compact?(node: N): unknown;
  /** Asks a leader to add or remove a voter. */
  reconfigure?(node: N, change: RaftChange): unknown;
  read(node: N): RaftState | Promise<RaftState>;
  /**
   * Fires the node's next timer, or lets some time pass. Code that uses `setTimeout` or
   * `setInterval` needs no `tick`.
   */
  tick?(node: N): unknown;
  /**
   * Makes a new node from what a crashed one has stored. The old node's timers never fire, and its
   * messages are lost.
   */
  restart?(node: N, world: RaftWorld<M>): N | Promise<N>;
  /** Releases a node's resources at the end of a run. */
  teardown?(node: N): unknown;
}
