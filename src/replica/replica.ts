import { asGiven } from '../core/assert.ts';
import type { Tagged, Taken } from '../core/index.ts';
import type {
  Follower,
  MachineAt,
  NewVoters,
  Payload,
  Rank,
  ReadAt,
  ReplicaEvent,
  Runnable,
  Stored,
  Terms,
  TimedEvent,
  View,
  Weight,
} from './contract/runnable.ts';
import { whyNoName } from './names.ts';
import { type StoredPromise, storedPromise } from './promises.ts';
import { type Change, difference, Pieces, type Records, recordsOf, storedOf } from './records.ts';
import type { Tracer } from './trace/tracer.ts';

/**
 * A running replica. It holds its protocol's state, and tracks which part of that state is on the
 * disk.
 */

/** A message for another server, as plain data. */
export interface Outgoing {
  readonly to: string;
  readonly m: unknown;
  /** See `Runnable.replaceable`, and `isQuestion`. */
  readonly replaceable: Weight | 'question' | undefined;
  /** See `Runnable.leavesEarly`. */
  readonly isEarly: boolean;
  /** See `Runnable.missed`. */
  readonly missed?: number | undefined;
  /** See `Runnable.invitesElection`. */
  readonly invitesElection?: boolean | undefined;
}

/** The effects of an event. Only early messages may be sent before the changes are durable. */
export interface Handled {
  /** Whether any action was taken. */
  readonly taken: boolean;
  readonly send: readonly Outgoing[];
  readonly reads: readonly ReadAt[];
  /** See `Runnable.restartsTimer`. */
  readonly restartsTimer: boolean;
}

/**
 * A replica of any protocol: the public members of the class, which mention none of the protocol's
 * types.
 */
export type Replica = Omit<ProtocolReplica<never, never, never, never, never>, never>;

const NOTHING: Handled = { taken: false, send: [], reads: [], restartsTimer: false };

/** The inputs of `openReplica`. */
export interface ReplicaParts<C, S, M, I extends Tagged, D> {
  readonly runnable: Runnable<C, S, M, I, D>;
  readonly self: string;
  readonly group: number;
  /** The servers that are known from the start, sorted. */
  readonly servers: readonly string[];
  /** May other servers take part later? */
  readonly acceptsUnlisted: boolean;
  /** The constants of the protocol, for these servers. */
  readonly config: (servers: readonly string[]) => C;
  /** The records on the disk. There are none at the first start. */
  readonly records: Records;
  readonly tracer: Tracer<S, M, I> | undefined;
}

class ProtocolReplica<C, S, M, I extends Tagged, D> implements Replica {
  readonly storedPromise: StoredPromise;
  /** See `Runnable.hasPreVote`. */
  readonly hasPreVote: boolean;
  readonly hasSnapshots: boolean;
  /** Whether the protocol has `Runnable.acknowledges`. */
  readonly repeatsEntries: boolean;
  /** Whether the protocol has `Runnable.heartbeatKind`. */
  readonly marksHeartbeats: boolean;
  /** See `Runnable.snapshotPath`. */
  readonly snapshotPath: readonly string[];
  private readonly p: Omit<ReplicaParts<C, S, M, I, D>, 'records'>;
  private readonly pieces: Pieces;
  private servers: readonly string[];
  private config: C;
  private state: S;
  private onDisk: Stored | undefined;
  /**
   * The state that is on the disk. Comparing it by identity skips the diff after events that change
   * nothing.
   */
  private writtenState: S | undefined;
  /** The state that will be on the disk when the pending write completes. */
  private writingState: S | undefined;
  private viewed: { readonly state: S; readonly view: View };

  constructor({ records, ...p }: ReplicaParts<C, S, M, I, D>) {
    const { runnable, self, group } = p;
    const config = p.config(p.servers);
    [this.p, this.servers, this.config] = [p, p.servers, config];
    this.pieces = new Pieces(group, recordsOf('machine', records));
    const stored = records.length === 0 ? undefined : storedOf(group, records);
    const durable = stored === undefined ? undefined : runnable.restored(config, stored);
    if (stored !== undefined && durable === undefined)
      throw new Error(`what is on the disk for group ${group} is no state of ${runnable.name}`);
    const state =
      durable === undefined ? runnable.init(config, self) : runnable.restart(config, self, durable);
    this.state = state;
    const own = this.stored(state);
    // The replica's own objects are used, because `difference` compares by identity. `meta` is the
    // stored one, because a restart may change it.
    this.onDisk = stored && { ...own, meta: stored.meta };
    this.viewed = { state, view: runnable.view(config, self, state) };
    this.storedPromise = storedPromise(group, records);
    this.hasPreVote = runnable.hasPreVote === true;
    this.hasSnapshots = own.machine !== undefined;
    this.repeatsEntries = runnable.acknowledges !== undefined;
    this.marksHeartbeats = runnable.heartbeatKind !== undefined;
    this.snapshotPath = runnable.snapshotPath;
    p.tracer?.restarted(group, state);
    if (p.acceptsUnlisted) p.tracer?.knows?.(group, p.servers);
  }

  /** Handles an event. Messages are validated, and invalid ones are ignored. */
  handle(event: ReplicaEvent<unknown> | NewVoters, from?: string): Handled {
    const { runnable, self, group, tracer } = this.p;
    if (event.type === 'ChangeVoters')
      return this.take(
        runnable.newVoters?.step(this.config, self, this.state, event),
        (before, result) => tracer?.newVoters?.(group, before, event, result),
      );
    if (event.type === 'AddLearner' && this.isNew(event.j)) {
      // MultiPaxos refuses a name whose ballots belong to another one. Such a name must stay
      // unknown.
      if (runnable.step(this.configWith(event.j), self, this.state, event).taken.length === 0)
        return NOTHING;
      this.meet(event.j);
    }
    if (event.type !== 'Receive') return this.step(event);
    const m = runnable.decode(event.m);
    if (m === undefined) return NOTHING;
    if (from !== undefined && (runnable.impliedSender?.(this.config, m) ?? from) !== from)
      return NOTHING;
    for (const name of runnable.mentioned?.(m) ?? []) this.meet(name);
    return this.step({ type: 'Receive', m });
  }

  /** Handles a time-related event. It does nothing if the protocol has no leases. */
  timed(event: TimedEvent): Handled {
    const { runnable, self, group, tracer } = this.p;
    return this.take(runnable.timed?.(this.config, self, this.state, event), (before, result) =>
      tracer?.timed?.(group, before, result),
    );
  }

  /** See `Runnable.checkQuorum`. It does nothing if the protocol lacks that method. */
  checkQuorum(heard: readonly string[]): Handled {
    const { runnable, self, group, tracer } = this.p;
    return this.take(
      runnable.checkQuorum?.(this.config, self, this.state, heard),
      (before, result) => tracer?.timed?.(group, before, result),
    );
  }

  /** See `Runnable.whyRefused`. */
  whyRefused(event: ReplicaEvent<never> | NewVoters): string | undefined {
    const { runnable, self } = this.p;
    if (event.type === 'ChangeVoters')
      return runnable.newVoters?.whyRefused(this.state, event, this.config, self);
    const config =
      event.type === 'AddLearner' && this.isNew(event.j) ? this.configWith(event.j) : this.config;
    return runnable.whyRefused?.(self, this.state, event, config);
  }

  /**
   * The sets of voters through which a change leads to the voters `to`. There are none if the
   * protocol refuses the change.
   */
  stages(
    change: ReplicaEvent<never> | NewVoters,
    to: readonly string[],
  ): readonly (readonly string[])[] {
    const { runnable, self } = this.p;
    const { config, state } = this;
    const trial =
      change.type === 'ChangeVoters'
        ? runnable.newVoters?.step(config, self, state, change)
        : runnable.step(config, self, state, change);
    if (trial === undefined || trial.taken.length === 0) return [];
    return runnable.newVoters?.stages?.(this.view().voters, to) ?? [to];
  }

  /** See `Runnable.whyUnsettled`. */
  whyUnsettled(): string | undefined {
    return this.p.runnable.whyUnsettled?.(this.config, this.p.self, this.state);
  }

  /**
   * From now on the replica exchanges messages with this server, if it accepts servers that were
   * not listed. This is no step of the specification, which knows all servers from the start and
   * may lose their messages.
   */
  meet(server: string): void {
    if (!this.isNew(server)) return;
    this.config = this.configWith(server);
    this.servers = [...this.servers, server].toSorted();
    // The view is refreshed because MultiPaxos derives the leader from the ballot and the known
    // names.
    this.viewed = {
      state: this.state,
      view: this.p.runnable.view(this.config, this.p.self, this.state),
    };
    this.p.tracer?.unlisted?.(this.p.group, server);
    this.p.tracer?.knows?.(this.p.group, this.servers);
  }

  /**
   * The servers to poll before an election. Returns `undefined` if the protocol needs no poll, or
   * the replica may not run.
   */
  toPoll(): readonly string[] | undefined {
    const { runnable, self } = this.p;
    return runnable.poll?.mayRun(this.config, self, this.state) === true
      ? this.servers.filter((name) => name !== self)
      : undefined;
  }

  /** See `Runnable.poll`. */
  wouldElect(supporters: readonly string[]): boolean {
    return this.p.runnable.poll?.wouldElect(this.config, this.state, supporters) === true;
  }

  /** Whether the next heartbeat would start a round of reads, if the protocol tells. */
  awaitsRound(): boolean | undefined {
    const reading = this.p.runnable.reading?.(this.state);
    return reading && reading.queue.length > 0 && reading.batch.length === 0;
  }

  /** See `Runnable.followers`. Returns `undefined` if the protocol sends entries by itself. */
  followers(): readonly Follower[] | undefined {
    return this.p.runnable.followers?.(this.p.self, this.state);
  }

  /** See `Runnable.payload`. @param m a message that this replica has sent */
  payloadOf(m: unknown): Payload | undefined {
    return this.p.runnable.payload?.(asGiven(m));
  }

  /** See `Runnable.acknowledges`. */
  acknowledgedBy(m: unknown): string | undefined {
    return this.p.runnable.acknowledges?.(m);
  }

  /** See `Runnable.heartbeatKind`. */
  heartbeatKind(m: unknown): 'request' | 'reply' | undefined {
    return this.p.runnable.heartbeatKind?.(m);
  }

  /** See `Recoverable` for this method and the next two. */
  terms(m: unknown): Terms {
    return (
      this.p.runnable.recovery?.terms(m) ?? { term: undefined, election: undefined, isGrant: false }
    );
  }

  rank(): Rank {
    return this.p.runnable.recovery?.rank(this.state) ?? [0, this.view().last];
  }

  configId(): Rank | undefined {
    return this.p.runnable.recovery?.configId?.(this.state);
  }

  /** See `Runnable.electorates`. */
  electorates(): readonly (readonly string[])[] | undefined {
    return this.p.runnable.electorates?.(this.config, this.state);
  }

  /** See `Recoverable.promised`. */
  promised(): readonly string[] | undefined {
    return this.p.runnable.recovery?.promised?.(this.state);
  }

  forget(server: string): void {
    this.state = this.p.runnable.recovery?.forget(this.state, server) ?? this.state;
  }

  /** Returns the changes to write. They must be written before the next call. */
  changes(): readonly Change[] {
    const { state, writtenState: written, pieces } = this;
    const isWritten =
      state === written ||
      (written !== undefined && this.p.runnable.maySkip?.(written, state) === true);
    this.writingState = isWritten ? written : state;
    const changes = isWritten
      ? []
      : difference(this.p.group, this.onDisk, this.stored(state), pieces);
    return [...changes, ...pieces.changes()];
  }

  /** The changes are on the disk. */
  written(): void {
    const { writingState } = this;
    if (writingState !== undefined && writingState !== this.writtenState)
      this.onDisk = this.stored(writingState);
    this.writtenState = writingState;
  }

  view(): View {
    const { state } = this;
    if (this.viewed.state !== state)
      this.viewed = { state, view: this.p.runnable.view(this.config, this.p.self, state) };
    return this.viewed.view;
  }

  value(k: number): string | undefined {
    return this.p.runnable.value(this.state, k);
  }

  machineAt(): MachineAt | undefined {
    return this.p.runnable.machineAt(this.state);
  }

  private isNew(server: string): boolean {
    return (
      this.p.acceptsUnlisted && !this.servers.includes(server) && whyNoName(server) === undefined
    );
  }

  private configWith(server: string): C {
    return this.p.config([...this.servers, server].toSorted());
  }

  private stored(state: S): Stored {
    const { runnable } = this.p;
    return runnable.stored(runnable.durable(state));
  }

  private step(event: ReplicaEvent<M>): Handled {
    const { runnable, self, group, tracer } = this.p;
    return this.take(runnable.step(this.config, self, this.state, event), (before, result) =>
      tracer?.event(group, before, event, result),
    );
  }

  private take(
    result: Taken<S, M, I> | undefined,
    trace: (before: S, result: Taken<S, M, I>) => void,
  ): Handled {
    if (result === undefined) return NOTHING;
    const before = this.state;
    trace(before, result);
    this.state = result.state;
    const { runnable } = this.p;
    const { state, send, taken } = result;
    if (taken.length === 0) return NOTHING;
    return {
      taken: true,
      send: send.map((m) => this.outgoing(m)).filter((m) => m !== undefined),
      reads: send.map((m) => runnable.readAt(m)).filter((read) => read !== undefined),
      restartsTimer: runnable.restartsTimer(before, state, taken),
    };
  }

  /** Returns `undefined` for a message to a client. */
  private outgoing(m: M): Outgoing | undefined {
    const { runnable } = this.p;
    const to = runnable.receiver(m);
    if (to === undefined) return undefined;
    const replaceable = runnable.isQuestion?.(m) === true ? 'question' : runnable.replaceable(m);
    const isEarly = runnable.leavesEarly?.(m, this.writtenState, this.state) === true;
    return {
      to,
      m,
      replaceable,
      isEarly,
      missed: runnable.missed?.(m, this.state),
      invitesElection: runnable.invitesElection?.(m),
    };
  }
}

/**
 * Starts a replica from its records, or as a new replica if there are none.
 * @throws Error if the records are invalid, because a replica that has lost its vote or its log
 *   must not take part
 */
export function openReplica<C, S, M, I extends Tagged, D>(
  parts: ReplicaParts<C, S, M, I, D>,
): Replica {
  return new ProtocolReplica(parts);
}
