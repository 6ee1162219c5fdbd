import type { List, Outcome, Tagged, Taken } from '../../core/index.ts';

/**
 * A protocol as the shell runs it. The shell is the same for all of them: it knows events, messages without their meaning, what of a
 * replica has to be on disk, and the few things that it has to see of a state. It decides nothing that a specification decides.
 */

/** What can happen to a replica, whatever its protocol. An event that the protocol does not have, or refuses, changes nothing. */
export type ReplicaEvent<M> =
  | { readonly type: 'Receive'; readonly m: M }
  /** `entries` is for `HeartbeatTimeout` of a protocol that has `followers`: how many entries each server is sent at most; who is not in it is sent nothing. */
  | { readonly type: 'ElectionTimeout' | 'HeartbeatTimeout'; readonly entries?: Readonly<Record<string, number>> }
  /** `machine` is for `TakeSnapshot`: the texts that stand for the state machine in the snapshot. A server passes them. */
  | { readonly type: 'TakeSnapshot' | 'AbortTransfer'; readonly machine?: readonly string[] }
  | { readonly type: 'ClientRequest'; readonly v: string }
  | { readonly type: 'ClientRead'; readonly r: string }
  | { readonly type: 'AddLearner' | 'AddServer' | 'RemoveServer'; readonly j: string }
  | { readonly type: 'TransferLeadership'; readonly j: string };

/** What happens to a replica of a protocol that looks at a clock: so many milliseconds have passed, or a read comes that a leader with a lease answers at once. */
export type TimedEvent = { readonly type: 'Elapse'; readonly d: number } | { readonly type: 'LeaseRead'; readonly r: string };

/** The times of leases, in milliseconds (src/raft/types.ts). */
export interface LeaseTimes {
  readonly electionTimeout: number;
  readonly leaseTime: number;
}

/** Several voters change at once: who votes from then on. It is no `ReplicaEvent`, of which programs name all kinds. */
export interface NewVoters {
  readonly type: 'ChangeVoters';
  readonly voters: readonly string[];
}

/** How much a message is that the next one to the same server makes needless: nothing but a heartbeat, entries, or a snapshot. */
export type Weight = 'light' | 'heavy' | 'snapshot';

/** What a replica is to the group. */
export type Role = 'leader' | 'candidate' | 'follower' | 'learner';

/** What the shell, its clients and its operators see of a replica. */
export interface View {
  readonly role: Role;
  /** The term, or the ballot. */
  readonly term: number;
  /** Who leads, as far as the replica knows. */
  readonly leader: string | undefined;
  /** The index up to which it knows what is committed; 0: nothing. */
  readonly commit: number;
  /** The index of the first entry that its log has, and of the last; `last = first - 1` where it has none. */
  readonly first: number;
  readonly last: number;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /** While several voters change at once: those before, without whom nothing is decided yet. */
  readonly outgoing?: readonly string[];
}

/** Another server, as its leader sees it: the index of the entry to send next, and of the last one that it has confirmed in this term; 0: none. */
export interface Follower {
  readonly server: string;
  readonly next: number;
  readonly match: number;
}

/** What is on disk of a replica, in parts that are written by themselves: all plain data. */
export interface Stored {
  /** All durable variables but the log and the snapshot. */
  readonly meta: unknown;
  /** What stands for the entries before the log, but for the state machine in it; absent where the protocol has no snapshots. */
  readonly snapshot?: unknown;
  /** The state machine in the snapshot: the same array as long as it is the same snapshot. */
  readonly machine?: readonly string[];
  /** The index of the log's first entry. */
  readonly first: number;
  readonly log: List<unknown>;
}

/** The state machine as a snapshot has it, and the index of the last entry that is in it. */
export interface MachineAt {
  readonly index: number;
  readonly machine: readonly string[];
}

/** The answer to a `ClientRead`: it may be answered from a state machine that has applied this index. */
export interface ReadAt {
  readonly read: string;
  readonly index: number;
}

/**
 * A protocol with what the shell needs of it. `C`: its configuration, `S`: the state of a replica, `M`: its messages, `I`: its actions, `D`:
 * what is durable of a state.
 */
export interface Runnable<C, S, M, I extends Tagged, D> {
  readonly name: string;
  /**
   * The constants of a group, without bounds.
   * @param members those that it begins with, sorted
   * @param condense for protocols that do not take the machine of a snapshot from the event
   * @param servers all that can ever take part, sorted; of use where members change
   * @param leases absent: a leader has none
   * @param acceptQuorum how many members have to accept a command, where the protocol lets one choose; absent: a majority
   */
  config(members: readonly string[], condense: Condense, servers: readonly string[], leases?: LeaseTimes, acceptQuorum?: number): C;
  init(c: C, self: string): S;
  restart(c: C, self: string, durable: D): S;
  durable(state: S): D;
  /** One action of the specification: what a trace is told of a step in between. */
  act(c: C, self: string, state: S, action: I): Outcome<S, M>;
  /** An event with all that follows from it at once; nothing in `taken` where it was refused. */
  step(c: C, self: string, state: S, event: ReplicaEvent<M>): Taken<S, M, I>;
  /** The same for what has to do with time. Absent: the protocol has no leases. */
  timed?(c: C, self: string, state: S, event: TimedEvent): Taken<S, M, I>;
  /** From data of unknown origin. */
  decode(x: unknown): M | undefined;
  /** To whom a message goes; `undefined` where it is an answer to a client. */
  receiver(m: M): string | undefined;
  readAt(m: M): ReadAt | undefined;
  /**
   * Does the next message of its kind to the same server say all that this one says? Then of several only the last is worth sending; and of
   * those that carry something not many more to a server that does not answer. Every protocol bears that a message is lost.
   */
  replaceable(m: M): Weight | undefined;
  /**
   * May a message leave before the disk has what the same turn has changed? Absent: none may.
   * @param written the state whose records are on the disk; `undefined`: nothing is
   */
  leavesEarly?(m: M, written: S | undefined, state: S): boolean;
  /**
   * May what has changed since `written` be written with the next changes, and not now? A crash forgets it then. Absent: all is written at
   * once.
   */
  maySkip?(written: S, state: S): boolean;
  /**
   * The index of the entry in a message that repeats one long since committed, for a server that lacks it. Nobody waits for those: they leave after all else, and
   * only as many at once as that server takes. Absent: no message does.
   */
  missed?(m: M, state: S): number | undefined;
  /** So many entries of a leader may be on their way, and not committed. Absent: as many as the settings allow. */
  readonly mostOpen?: number;
  /** Why a leader has refused what an operator asked for. Absent: the protocol does not say. */
  whyRefused?(self: string, state: S, event: ReplicaEvent<M>, c: C): string;
  /** Why a leader cannot say yet that its members are final; `undefined`: it can. */
  whyUnsettled?(c: C, self: string, state: S): string | undefined;
  /** Several voters change at once: as `step`, and as `whyRefused`. Absent: the protocol has no such change. */
  readonly newVoters?: {
    step(c: C, self: string, state: S, change: NewVoters): Taken<S, M, I>;
    whyRefused(state: S, change: NewVoters, c: C, self: string): string;
  };
  /** Does it ask for entries? Its answer may be long, and the same question again brings the same answer again. Absent: none does. */
  isQuestion?(m: M): boolean;
  /**
   * Those to whom the replica sends its log, where it leads. A protocol that has them sends nothing by itself: with each `HeartbeatTimeout` it is told how many entries go to
   * whom. Absent: it sends what there is, whenever something has changed.
   */
  followers?(self: string, state: S): readonly Follower[];
  view(c: C, self: string, state: S): View;
  /** The client's value at index k; `undefined` where there is none: a no-op, a configuration, nothing. */
  value(state: S, k: number): string | undefined;
  /** What stands for the entries before the log; `undefined` where nothing does. */
  machineAt(state: S): MachineAt | undefined;
  stored(durable: D): Stored;
  /** From data of unknown origin: what was stored, if that is what it is. */
  restored(c: C, x: Stored): D | undefined;
  /**
   * Does an `ElectionTimeout` promise nothing yet, and make the replica forget its leader (Ongaro's dissertation, 9.6)? Then it may be given one of which nobody is told,
   * so that the replica agrees to whoever stands first.
   */
  readonly hasPreVote?: boolean;
  /** Has the replica heard from a leader, or given its vote, or stood itself? Then it waits anew before it stands (Raft, section 5.2). */
  restartsTimer(before: S, after: S, taken: readonly I[]): boolean;
}

/** Makes a state machine shorter, which is a sequence of values: fewer values that stand for all of them. */
export type Condense = (machine: readonly string[]) => readonly string[];
