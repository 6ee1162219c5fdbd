import {
  answer,
  EntryOf,
  type LoggedRequest,
  type Reply,
  registerRequest,
} from '../../../client/index.ts';
import { assert } from '../../../core/index.ts';
import type { View } from '../../../replica/contract/runnable.ts';
import {
  type Body,
  type ClusterChange,
  Loop,
  type Message,
  type Turn,
} from '../../../replica/loop.ts';
import { isMember } from '../../../replica/outsiders.ts';
import type { Replica } from '../../../replica/replica.ts';
import { Checksums } from '../checksums/checksums.ts';
import { Disputes } from '../checksums/disputes.ts';
import type { Journal } from '../checksums/journal.ts';
import type { GroupStatus, Result } from '../contract/server.ts';
import { ChangeQueue } from '../membership/change-queue.ts';
import { type SnapshotParts, Snapshots } from '../snapshots/snapshots.ts';
import { encodeBatch, encodeEntry } from '../state/batch.ts';
import type { Replicated } from '../state/state-machine.ts';
import type { Dates } from '../time/dates.ts';
import { GroupClock } from '../time/group-clock.ts';
import { LogClock } from '../time/log-clock.ts';
import type { Send } from '../world/messages.ts';
import { runSlice, type Steps } from '../world/steps.ts';
import type { Change } from '../world/world.ts';
import { type Admit, Gateway, type Request, type Withdraw } from './gateway.ts';
import { Commands, Pace } from './leader.ts';

/**
 * One group on one server. It connects the replica loop (src/replica/loop.ts) to the clients and
 * the state machine. A request passes through these methods:
 *
 *     submit     A local client submits an operation, and the gateway numbers it.
 *     turn       `forward` sends it to the leader, where `request` queues it and `lead` proposes it.
 *                The loop returns the changes to write. Messages that need not wait for the write are sent.
 *     release    The write is durable, and the remaining messages are sent.
 *     advance    Committed entries are applied. Replies go to the submitting servers, where `reply` answers the clients.
 */

/** The dependencies of a group. */
export interface GroupParts<V, O, R> extends SnapshotParts<V, O, R> {
  readonly send: Send;
  readonly admit: Admit<O>;
  readonly dates: Dates;
}

/** A client's read that waits for its answer, and the server that it came from. */
interface Reader<O> {
  readonly from: string;
  readonly client: string;
  readonly serial: number;
  readonly op: O;
}

/**
 * A request for the applied index. The answer covers every entry that was committed at the time of
 * the request.
 */
interface Surveyor {
  readonly from: string;
  readonly client: '';
  readonly tell: (applied: number) => void;
}

/** A follower applies committed entries when a timer ticks, or when there are this many. */
const MAX_BEHIND = 64;
const MAX_ORIGINS = 100_000;

const NO_MEMBER = 'it was not executed: this server is no longer a member of the cluster';

export class Group<V, O, R> {
  readonly loop: Loop<Reader<O> | Surveyor>;
  readonly replica: Replica;
  readonly machine: Replicated<V, O, R>;
  readonly changes: ChangeQueue;
  readonly snapshots: Snapshots<V, O, R>;
  readonly gateway: Gateway<O, R>;
  readonly checksums: Checksums<V, R> | undefined;
  readonly clock: GroupClock;
  private readonly p: GroupParts<V, O, R>;
  private readonly commands: Commands = new Commands();
  private readonly pace: Pace;
  /**
   * Which server forwarded each client's request, to route the reply. The table is cleared when it
   * is full, and clients then retry.
   */
  private readonly origins: Map<string, string> = new Map();
  private readonly logClock: LogClock;
  /** The work of the turn that is under way. */
  private work: Turn<Reader<O> | Surveyor> | undefined;
  /** The state machine's unfinished work. The loop hands out no more entries until it is done. */
  private backlog: Steps | undefined;
  /** The confirmed reads that wait for the backlog. */
  private readers: readonly (Reader<O> | Surveyor)[] = [];
  /** Whether a timer has ticked since the state machine last caught up. */
  private isTicked = false;
  /** Client commands are not appended before this time. */
  private heldUntil = 0;
  private readonly watchers: Set<(applied: number, value: V) => void> = new Set();

  constructor(p: GroupParts<V, O, R>) {
    this.p = p;
    const { settings, world, replica } = p;
    this.replica = replica;
    this.machine = p.machine;
    this.loop = new Loop(
      replica,
      settings,
      world,
      settings.followerReads === true ? settings.gateway.client : settings.self,
    );
    this.changes = new ChangeQueue(this.loop, settings, world);
    this.pace = new Pace(settings.pipeline, world, p.wake);
    this.clock = new GroupClock({
      logTime: () => this.machine.time(),
      self: settings.self,
      world,
      dates: p.dates,
      voters: () => this.view.voters,
    });
    this.logClock = new LogClock(
      () => world.now(),
      () => this.clock.date(),
    );
    this.gateway = new Gateway(settings.gateway, settings.sessionTimeout / 3, p.admit);
    this.checksums = p.journal && this.checksumsOf(p.journal);
    const isConfirmed = (position: number): boolean =>
      this.checksums?.disputes.isConfirmed(position) !== false;
    this.snapshots = new Snapshots(p, {
      loop: this.loop,
      isBusy: () => this.isBusy,
      isConfirmed,
      received: () => p.journal?.dropQuick(),
      loaded: () => this.show(),
      touchLog: () => this.touchLog(),
    });
  }

  private touchLog(): void {
    this.relay(registerRequest(`${this.p.settings.gateway.client}.snapshots`), () => {});
  }

  private checksumsOf(journal: Journal<V, R>): Checksums<V, R> {
    const { settings, world, machine, app, send } = this.p;
    const since = Math.max(0, Math.floor(world.time()));
    const warn = (reason: string): void => app.digester?.warn(reason);
    return new Checksums(
      journal,
      new Disputes({ settings, journal, since, voters: () => this.view.voters, send, warn }),
      machine,
    );
  }

  private get isBusy(): boolean {
    return this.backlog !== undefined;
  }

  private get view(): View {
    return this.loop.view;
  }

  /** Submits an operation for a local client. @param patience the timeout in milliseconds */
  submit(
    op: O,
    done: (result: Result<R>) => void,
    patience: number = this.p.settings.gateway.patience,
  ): Withdraw {
    const { app, world, wake, settings } = this.p;
    const { leader, last } = this.view;
    // A removed server never learns of a leader again. A server with an empty log may be about to
    // be added, so it waits.
    if (
      leader === undefined &&
      (this.loop.removedBy !== undefined || (last > 0 && !isMember(this.view, settings.self)))
    ) {
      world.soon(() => done({ type: 'timeout', message: NO_MEMBER }));
      return () => true;
    }
    wake();
    return this.gateway.submit(
      app.isRead(op) ? 'read' : 'command',
      op,
      done,
      world.now() + patience,
    );
  }

  /** Forwards a request for a client that has its own session. */
  relay(request: LoggedRequest<O>, done: (result: Result<Reply<R>>) => void): void {
    this.gateway.relay(request, done, this.p.world.now());
    this.p.wake();
  }

  /** Handles a client's request, which the server `from` has forwarded. That may be this server. */
  request(from: string, request: Request<O>): void {
    const { machine, wake } = this.p;
    const { client } = request;
    if (this.view.role !== 'leader') return this.refuse(from, client);
    if (this.origins.size >= MAX_ORIGINS) this.origins.clear();
    this.origins.set(client, from);
    if (request.type === 'ReadRequest')
      this.loop.read({ from, client, serial: request.serial, op: request.op });
    else {
      // A command that was already executed gets its stored reply, without a new entry. A repeated
      // registration is appended, to renew the session.
      const known = request.type === 'CommandRequest' ? machine.tableReply(request) : undefined;
      const key =
        request.type === 'CommandRequest'
          ? `${client} ${request.session} ${request.serial}`
          : client;
      if (known !== undefined) this.answer(from, known);
      else if (!this.commands.has(key, machine.applied(), this.view.last)) this.queue(key, request);
    }
    wake();
  }

  private queue(key: string, request: LoggedRequest<O>): void {
    const time = this.logClock.time(this.machine.time());
    // The sender repeats its request until the clocks of the voters have settled a date.
    if (time === undefined) return;
    this.commands.add({
      client: request.client,
      key,
      text: encodeEntry(EntryOf(request, time)),
      arrivedAt: this.p.world.now(),
    });
  }

  /** The time that this server would write into the log now. */
  private time(): number {
    const known = this.machine.time();
    return this.logClock.time(known) ?? known;
  }

  /** Handles a message from another replica. */
  receive(from: string, body: Body): void {
    this.loop.receive(from, body);
    this.p.wake();
  }

  /** Handles the leader's reply, which may unblock queued requests. */
  reply(reply: Reply<R>): void {
    this.gateway.answered(reply);
    this.forward();
  }

  /** Handles a server's refusal of a request. It may name the leader that it knows of. */
  refusal(from: string, leader: string | undefined): void {
    const other = leader === this.p.settings.self ? undefined : leader;
    this.gateway.refused(from, other, this.p.world.now());
  }

  /** Handles a leader's notice. A deaf leader has stepped down, so it takes no more requests. */
  notice(from: string, kind: 'removed' | 'deaf'): void {
    if (kind === 'deaf') this.refusal(from, undefined);
    this.loop.receive(from, { kind });
  }

  /**
   * Calls `tell` with an applied index that covers all entries committed so far. It never calls
   * `tell` unless this server is the leader.
   */
  survey(tell: (applied: number) => void): void {
    this.loop.read({ from: this.p.settings.self, client: '', tell });
    this.p.wake();
  }

  /**
   * Like `survey`, but also on a follower. Returns a function that withdraws the request, or
   * `undefined` if follower reads are off.
   */
  surveyHere(tell: (applied: number) => void): (() => void) | undefined {
    if (this.p.settings.followerReads !== true) return undefined;
    const surveyor: Surveyor = { from: this.p.settings.self, client: '', tell };
    this.loop.read(surveyor, true);
    this.p.wake();
    return () => this.loop.withdraw(surveyor);
  }

  /**
   * Calls `see` with the applied index and the state, now and after each applied entry. Returns a
   * function that unsubscribes.
   */
  watch(see: (applied: number, value: V) => void): () => void {
    const { machine } = this.p;
    this.watchers.add(see);
    this.p.wake();
    see(machine.applied(), machine.value());
    return () => void this.watchers.delete(see);
  }

  /** Pauses the appending of client commands for this many milliseconds. */
  hold(milliseconds: number): void {
    this.heldUntil = this.p.world.now() + milliseconds;
    this.p.wake();
  }

  change(change: ClusterChange, done: (refusal: string | undefined) => void): void {
    this.changes.add(change, done);
    this.p.wake();
  }

  /** Time has passed. See `Timers.due`. */
  tick(beat: boolean, period: number): void {
    this.isTicked = true;
    // A jump of the date is noticed only against an earlier reading.
    if (beat) this.clock.date();
    const { whyDisputed } = this.clock;
    if (whyDisputed !== undefined) this.gateway.blocked(this.p.world.now(), whyDisputed);
    this.snapshots.tick();
    this.checksums?.tick(beat);
    if (this.checksums?.needsEntry === true) this.touchLog();
    this.loop.tick(beat, period);
    this.p.wake();
  }

  /**
   * Handles all pending input, and returns the changes to write. Call `release` when they are
   * durable, and then `advance`.
   */
  turn(): readonly Change[] {
    const { loop, snapshots } = this;
    assert(this.work === undefined, 'a turn begins before the last one has ended');
    this.forward();
    if (this.checksums?.isInDoubt !== true) snapshots.shorten();
    loop.takeEvents();
    snapshots.follow();
    this.changes.decide();
    if (this.view.role === 'leader') this.lead();
    else this.giveUpLeading();
    this.work = loop.ready(this.isApplying());
    for (const { from, client } of this.work.refusedReads) this.refuse(from, client);
    this.post(this.work.sendNow);
    const { write } = this.work;
    return this.checksums === undefined
      ? write
      : [...write, ...this.checksums.changes(write.length > 0, snapshots.base)];
  }

  /** Sends the messages that waited for the write. */
  release(): void {
    this.loop.advance();
    this.pace.written();
    this.post(this.work?.sendAfterWrite ?? []);
  }

  /** Applies committed entries, and answers clients. */
  advance(): void {
    const { work } = this;
    assert(
      work !== undefined && !this.loop.isWriting,
      'clients would be answered before the disk has what that rests on',
    );
    this.work = undefined;
    this.changes.answer();
    this.snapshots.collect();
    this.checksums?.advance();
    this.runMachine(work);
    this.forward();
    this.isTicked &&= this.loop.applied < this.view.commit;
    if (this.hasWork()) this.p.wake();
  }

  position(): Pick<GroupStatus, 'commit' | 'applied'> {
    return { commit: this.view.commit, applied: this.machine.applied() };
  }

  /** Answers all pending calls, because the server is stopping. */
  stop(message: string): void {
    this.changes.end(message);
    this.gateway.stop(message);
  }

  /** Replaces `tick` while the disk is stalled. */
  stalled(cause: string): void {
    this.changes.end(cause);
    this.gateway.blocked(this.p.world.now(), cause);
  }

  status(): Omit<GroupStatus, 'group' | 'from'> {
    const { machine } = this.p;
    return {
      ...this.loop.status(),
      applied: machine.applied(),
      time: this.time(),
      commands: machine.commands(),
      sessions: machine.sessions(),
      snapshot: this.snapshots.status(),
    };
  }

  private post(messages: readonly Message[]): void {
    const { group, send } = this.p;
    for (const { to, body } of messages) {
      if (body.kind !== 'protocol') send(to, { kind: body.kind, group });
      else send(to, { kind: this.snapshots.kindOf(body.m), group, m: body.m });
    }
  }

  /** The leader appends a batch, as soon as its pace allows that. */
  private lead(): void {
    this.pace.committed(this.view.commit);
    if (!this.mayAppend()) return;
    const batch = this.commands.next(this.p.settings.batchSize);
    const value = encodeBatch(batch.map(({ text }) => text));
    const outcome = this.loop.propose(value, batch[0]?.arrivedAt);
    if (outcome.accepted) {
      this.pace.appended(outcome.index);
      this.commands.appended(batch, outcome.index, this.machine.applied());
    } else for (const { client } of batch) this.refuse(this.origins.get(client), client);
    // A leader that is the only voter has already committed the batch.
    this.pace.committed(this.view.commit);
  }

  /**
   * Refuses the commands that this server queued as leader, so that their senders retry with the
   * next leader.
   */
  private giveUpLeading(): void {
    this.pace.end();
    for (const { client } of this.commands.clear()) this.refuse(this.origins.get(client), client);
    if (this.origins.size > 0) this.origins.clear();
  }

  /**
   * Gives the state machine a slice of time, so that a burst of commands does not delay heartbeats.
   */
  private runMachine(work: Turn<Reader<O> | Surveyor>): void {
    if (work.apply.length > 0) this.backlog = this.apply(work);
    else if (!this.snapshots.isLoading) this.backlog ??= this.checksums?.whenIdle();
    if (this.backlog !== undefined && runSlice(this.backlog, this.p.world))
      this.backlog = undefined;
    if (this.readers.length === 0 && work.reads.length === 0) return;
    const readers = this.readers.concat(work.reads);
    this.readers = this.isBusy ? readers : [];
    if (!this.isBusy) this.answerReads(readers);
  }

  private *apply({ apply }: Turn<unknown>): Steps {
    const { machine } = this.p;
    for (const { index, value } of apply) {
      assert(index === machine.applied() + 1, 'an entry is applied out of order');
      const before = machine.commands();
      const replies = yield* machine.applyInSteps(value);
      if (this.view.role === 'leader')
        for (const reply of replies) this.answer(this.origins.get(reply.client), reply);
      if (value !== undefined) this.snapshots.applied(value, before);
      this.show();
    }
  }

  private show(): void {
    const { machine } = this.p;
    this.checksums?.disputes.judge();
    for (const see of this.watchers) see(machine.applied(), machine.value());
  }

  private answerReads(readers: readonly (Reader<O> | Surveyor)[]): void {
    const { machine } = this.p;
    const time = this.logClock.time(machine.time());
    const early: Reader<O>[] = [];
    for (const reader of readers) {
      if ('tell' in reader) reader.tell(machine.applied());
      else if (!this.answerRead(reader, time)) early.push(reader);
    }
    if (early.length > 0) this.bringTime(early);
  }

  /**
   * Answers a read. A query that throws fails only that read. Returns false if the current time
   * must be written to the log first.
   * @param time is `undefined` while the date is unknown. A read that depends on the time then gets
   *   no answer, and its sender repeats it.
   */
  private answerRead({ from, client, serial, op }: Reader<O>, time: number | undefined): boolean {
    const { machine, settings, group, send } = this.p;
    let response: R;
    try {
      if (time === undefined && machine.dependsOnTime(op)) return true;
      if (time !== undefined && machine.isEarly(op, time)) return false;
      response = machine.query(op, time);
    } catch (error) {
      const failure = `the query threw ${String(error)}`;
      if (from === settings.self) this.gateway.failed(client, serial, failure);
      else send(from, { kind: 'reply', group, reply: answer(client, serial, null), failure });
      return true;
    }
    this.answer(from, answer(client, serial, response));
    return true;
  }

  /**
   * Postpones reads until the log contains the current time. If the log is idle, the gateway renews
   * its session, which appends an entry with the time.
   */
  private bringTime(readers: readonly Reader<O>[]): void {
    const { machine, settings } = this.p;
    this.loop.readAgainAt(machine.applied() + 1, readers);
    if (this.commands.isEmpty && this.view.last === this.view.commit)
      this.request(settings.self, registerRequest(settings.gateway.client));
  }

  /**
   * Whether to apply committed entries in this turn. Followers apply them in bulk, which is
   * cheaper, because clients wait only for the leader.
   */
  private isApplying(): boolean {
    const behind =
      this.snapshots.isLoading || this.isBusy ? 0 : this.view.commit - this.loop.applied;
    return (
      behind > 0 &&
      (this.view.role === 'leader' ||
        this.isTicked ||
        this.watchers.size > 0 ||
        behind >= MAX_BEHIND)
    );
  }

  private hasWork(): boolean {
    if (this.checksums?.journal.hasWork === true) return true;
    if (this.isBusy || this.isApplying() || this.loop.hasWork() || this.changes.hasWork)
      return true;
    return this.view.role === 'leader' ? this.mayAppend() : !this.commands.isEmpty;
  }

  private mayAppend(): boolean {
    // A snapshot needs a moment at which every committed entry is applied.
    if (this.isBusy || this.checksums?.disputes.holdsClients === true) return false;
    return (
      !this.commands.isEmpty &&
      this.p.world.now() >= this.heldUntil &&
      this.pace.mayAppend(this.view.last - this.view.commit)
    );
  }

  /** Sends the requests of this server's own clients to the leader, which may be this server. */
  private forward(): void {
    const { settings, group, send, world } = this.p;
    const leader = this.gateway.whom(this.view.leader, world.now());
    for (const request of this.gateway.requests(leader, world.now())) {
      if (leader === settings.self) this.request(leader, request);
      else if (leader !== undefined) send(leader, { kind: 'request', group, request });
    }
  }

  /** Sends an answer back to the server that the request came from. */
  private answer(to: string | undefined, reply: Reply<R>): void {
    const { settings, group, send } = this.p;
    if (to === settings.self) this.gateway.answered(reply);
    else if (to === undefined) return;
    else if (reply.type !== 'Answer' || reply.response !== undefined)
      send(to, { kind: 'reply', group, reply });
    else send(to, { kind: 'reply', group, reply: { ...reply, response: null }, isVoid: true });
  }

  /**
   * Tells the sender of a request to try another server. The local gateway needs no refusal,
   * because it resends when the leader changes.
   */
  private refuse(to: string | undefined, client: string): void {
    const { settings, group, send } = this.p;
    const { leader = this.loop.removedBy } = this.view;
    if (to === undefined || to === settings.self) return;
    send(to, { kind: 'refusal', group, client, ...(leader === undefined ? {} : { leader }) });
  }
}
