import { answer, EntryOf, type LoggedRequest, type Reply, registerRequest } from '../../client/index.ts';
import { assert } from '../../core/index.ts';
import type { View } from '../../replica/contract/runnable.ts';
import { type Body, type ClusterChange, Loop, type Message, type Turn } from '../../replica/loop.ts';
import { isMember } from '../../replica/outsiders.ts';
import type { Replica } from '../../replica/replica.ts';
import type { Application } from './application.ts';
import { encodeBatch, encodeEntry } from './batch.ts';
import { type Admit, Gateway, type Request, type Withdraw } from './gateway.ts';
import { Commands, LogClock, Origins, Pace } from './leader.ts';
import type { Result, Settings } from './server.ts';
import type { Replicated } from './state-machine.ts';
import type { ProtocolEnvelope, RefusalEnvelope, ReplyEnvelope, RequestEnvelope } from './world/envelope.ts';
import type { Change, World } from './world/world.ts';

/**
 * One group on one server: the loop of a replica (src/replica/loop.ts), with clients on one side and the state machine on the other. A request passes
 * through these calls, on each server that has a part in it:
 *
 *     submit     A client of this server wants something. The gateway numbers it.
 *     turn       The gateway's requests go to the leader (`forward`), which queues them (`request`) and proposes what is queued (`lead`). The loop says
 *                what has to be written, and the messages that need not wait for that are sent.
 *     release    The disk has it. All other messages are sent.
 *     advance    Committed entries are applied. The answers go back to the servers that asked, whose gateways tell the clients (`reply`).
 */

/** Sends an envelope of this group to another server. */
type Send = (to: string, envelope: ProtocolEnvelope | RequestEnvelope | ReplyEnvelope | RefusalEnvelope) => void;

/** What a group is made of. */
export interface Parts<V, O, R> {
  readonly group: number;
  readonly settings: Settings;
  readonly app: Application<V, O, R>;
  readonly world: World;
  readonly replica: Replica;
  readonly machine: Replicated<O, R, V>;
  readonly send: Send;
  readonly admit: Admit<O>;
  /** There is something to do at the next turn. */
  readonly wake: () => void;
}

/** A client's read that waits for its answer, and the server that it came from. */
interface Reader<O> {
  readonly from: string;
  readonly client: string;
  readonly serial: number;
  readonly op: O;
}

/** Somebody who asks how far the log is applied. The answer covers all that was committed when they asked. */
interface Surveyor {
  readonly from: string;
  readonly client: '';
  readonly tell: (applied: number) => void;
}

/** An operator's change, and whom to tell whether it was taken. */
interface Asked {
  readonly change: ClusterChange;
  readonly done: (refusal: string | undefined) => void;
}

/** A follower applies committed entries when a timer ticks, or when there are this many. */
const MAX_BEHIND = 64;

const NO_MEMBER = 'it was not executed: this server is no longer a member of the cluster';

export class Group<V, O, R> {
  readonly loop: Loop<Reader<O> | Surveyor>;
  readonly replica: Replica;
  private readonly gateway: Gateway<O, R>;
  private readonly p: Parts<V, O, R>;
  private asked: Asked[] = [];
  /** What to tell operators once the write of this turn has ended. */
  private decided: (() => void)[] = [];
  /** What a leader was asked for. */
  private readonly commands: Commands = new Commands();
  private readonly pace: Pace;
  private readonly origins: Origins = new Origins();
  private readonly clock: LogClock;
  /** The work of the turn that is under way. */
  private work: Turn<Reader<O> | Surveyor> | undefined;
  /** A timer has ticked since everything was applied. */
  private isTicked = false;
  /** Until then nothing of clients is appended. */
  private heldUntil = 0;
  private readonly watchers: Set<(applied: number, value: V) => void> = new Set();

  constructor(p: Parts<V, O, R>) {
    this.p = p;
    const { settings, world, replica } = p;
    const at = replica.machineAt();
    if (at !== undefined) p.machine.install(at);
    this.replica = replica;
    this.loop = new Loop(replica, settings, world);
    this.pace = new Pace(settings.pipeline, world, p.wake);
    this.clock = new LogClock(world);
    this.gateway = new Gateway(settings.gateway, settings.sessionTimeout / 3, p.admit);
  }

  private get view(): View {
    return this.loop.view;
  }

  /** Does an operation of a client of this server. @param patience milliseconds until it is given up */
  submit(op: O, done: (result: Result<R>) => void, patience: number = this.p.settings.gateway.patience): Withdraw {
    const { app, world, wake, settings } = this.p;
    const { leader, last } = this.view;
    // Nobody tells it who leads any more. One that has no log yet may be about to be added.
    if (leader === undefined && (this.loop.removedBy !== undefined || (last > 0 && !isMember(this.view, settings.self)))) {
      world.soon(() => done({ type: 'timeout', message: NO_MEMBER }));
      return () => true;
    }
    wake();
    return this.gateway.submit(app.isRead(op) ? 'read' : 'command', op, done, world.now() + patience);
  }

  /** Does a request of a client with a session of its own. */
  relay(request: LoggedRequest<O>, done: (result: Result<Reply<R>>) => void): void {
    this.gateway.relay(request, done, this.p.world.now());
    this.p.wake();
  }

  /** A client's request has come, by another server or this one. */
  request(from: string, request: Request<O>): void {
    const { machine, wake } = this.p;
    const { client } = request;
    if (this.view.role !== 'leader') return this.refuse(from, client);
    this.origins.remember(client, from);
    if (request.type === 'ReadRequest') this.loop.read({ from, client, serial: request.serial, op: request.op });
    else {
      // It was executed, and that is committed: the same answer again, without another entry. To ask for a session again renews it.
      const known = request.type === 'CommandRequest' ? machine.tableReply(request) : undefined;
      const key = request.type === 'CommandRequest' ? `${client} ${request.session} ${request.serial}` : client;
      if (known !== undefined) this.answer(from, known);
      else if (!this.commands.has(key, this.view.last <= this.view.commit))
        this.commands.add({ client, key, text: encodeEntry(EntryOf(request, this.clock.time(machine.time()))) });
    }
    wake();
  }

  /** A message of another replica has come. */
  receive(from: string, body: Body): void {
    this.loop.receive(from, body);
    this.p.wake();
  }

  /** The leader has answered this server. What could not be asked for before may be asked for now. */
  reply(reply: Reply<R>): void {
    this.gateway.answered(reply);
    this.forward();
  }

  /** The leader could not answer a read of this server. */
  failure(client: string, serial: number, message: string): void {
    this.gateway.failed(client, serial, message);
  }

  /** Another server does not lead, although this one thought so. */
  refusal(from: string, { removed = false, deaf = false, leader }: RefusalEnvelope): void {
    if (removed) this.loop.receive(from, { kind: 'removed' });
    else this.gateway.refused(from, leader === this.p.settings.self ? undefined : leader, this.p.world.now());
    if (deaf) this.loop.receive(from, { kind: 'deaf' });
  }

  /** Tells how far the log is applied, which is at least as far as it is committed now. Nobody is told where this server does not lead. */
  survey(tell: (applied: number) => void): void {
    this.loop.read({ from: this.p.settings.self, client: '', tell });
    this.p.wake();
  }

  /**
   * Shows the state of the application, with the index of the last entry in it, now and after each entry that is applied.
   * @returns what ends that
   */
  watch(see: (applied: number, value: V) => void): () => void {
    const { machine } = this.p;
    this.watchers.add(see);
    this.p.wake();
    see(machine.applied(), machine.value());
    return () => void this.watchers.delete(see);
  }

  /** A leader appends nothing of clients for so many milliseconds from now on. */
  hold(milliseconds: number): void {
    this.heldUntil = this.p.world.now() + milliseconds;
    this.p.wake();
  }

  change(change: ClusterChange, done: (refusal: string | undefined) => void): void {
    this.asked.push({ change, done });
    this.p.wake();
  }

  /** Time has passed. See `Timers.due`. */
  tick(beat: boolean, period: number): void {
    this.isTicked = true;
    this.loop.tick(beat, period);
    this.p.wake();
  }

  /** Takes all that has come in, and says what has to be on the disk before `release`. After that comes `advance`. */
  turn(): readonly Change[] {
    const { loop } = this;
    const { replica, machine, settings } = this.p;
    assert(this.work === undefined, 'a turn begins before the last one has ended');
    this.forward();
    if (replica.hasSnapshots && machine.isLong(settings)) this.shorten();
    loop.takeEvents();
    for (const { change, done } of this.asked.splice(0)) {
      const outcome = loop.change(change);
      this.decided.push(() => done(outcome.accepted ? undefined : outcome.reason));
    }
    if (this.view.role === 'leader') this.lead();
    else this.giveUpLeading();
    this.work = loop.ready(this.isApplying());
    for (const { from, client } of this.work.refusedReads) this.refuse(from, client);
    this.post(this.work.sendNow);
    return this.work.write;
  }

  /** The disk has what changed: sends all other messages. */
  release(): void {
    this.loop.advance();
    this.pace.written();
    this.post(this.work?.sendAfterWrite ?? []);
  }

  /** Applies what is committed, and answers clients. */
  advance(): void {
    const { work } = this;
    assert(work !== undefined && !this.loop.isWriting, 'clients would be answered before the disk has what that rests on');
    this.work = undefined;
    for (const say of this.decided.splice(0)) say();
    this.apply(work);
    if (work.reads.length > 0) this.answerReads(work.reads);
    this.forward();
    this.isTicked &&= this.loop.applied < this.view.commit;
    if (this.hasWork()) this.p.wake();
  }

  current(): { readonly view: View; readonly value: V } {
    return { view: this.view, value: this.p.machine.value() };
  }

  /** The server ends. Everybody who waits gets a last answer. */
  stop(message: string): void {
    for (const say of this.decided.splice(0)) say();
    for (const { done } of this.asked.splice(0)) done(message);
    this.gateway.stop(message);
  }

  status(): View & { readonly applied: number; readonly commands: number; readonly sessions: number } {
    const { machine } = this.p;
    return { ...this.loop.status(), applied: machine.applied(), commands: machine.commands(), sessions: machine.sessions() };
  }

  private post(messages: readonly Message[]): void {
    const { group, send } = this.p;
    for (const { to, body } of messages)
      send(to, body.kind === 'protocol' ? { ...body, group } : { kind: 'refusal', group, client: '', [body.kind]: true });
  }

  /** The log becomes a snapshot. A long state is written before that, a piece at each turn, so that the server does not stand still. */
  private shorten(): void {
    const { replica, machine } = this.p;
    const piece = machine.prepare();
    if (piece !== undefined) return replica.keep(piece);
    const at = this.loop.takeSnapshot(() => machine.shorter());
    if (at !== undefined) machine.install(at);
  }

  /** The leader appends a batch, as soon as its pace allows that. */
  private lead(): void {
    this.pace.committed(this.view.commit);
    if (!this.mayAppend()) return;
    const batch = this.commands.next(this.p.settings.batchSize);
    const outcome = this.loop.propose(encodeBatch(batch.map(({ text }) => text)));
    if (outcome.accepted) this.pace.appended(outcome.index);
    else for (const { client } of batch) this.refuse(this.origins.get(client), client);
    // A leader that is a majority by itself has committed it already.
    this.pace.committed(this.view.commit);
  }

  /** Refuses all commands that this server took as a leader: their senders ask the next leader. */
  private giveUpLeading(): void {
    this.pace.end();
    for (const { client } of this.commands.clear()) this.refuse(this.origins.get(client), client);
    this.origins.clear();
  }

  private apply({ snapshot, apply }: Turn<unknown>): void {
    const { machine } = this.p;
    if (snapshot !== undefined && snapshot.index > machine.applied()) {
      machine.install(snapshot);
      this.show();
    }
    const leads = this.view.role === 'leader';
    for (const { index, value } of apply) {
      assert(index === machine.applied() + 1, 'an entry is applied out of order');
      for (const reply of machine.apply(value)) if (leads) this.answer(this.origins.get(reply.client), reply);
      this.show();
    }
  }

  private show(): void {
    const { machine } = this.p;
    for (const see of this.watchers) see(machine.applied(), machine.value());
  }

  private answerReads(readers: readonly (Reader<O> | Surveyor)[]): void {
    const { machine } = this.p;
    const time = this.clock.time(machine.time());
    const early: Reader<O>[] = [];
    for (const reader of readers) {
      if ('tell' in reader) reader.tell(machine.applied());
      else if (!this.answerRead(reader, time)) early.push(reader);
    }
    if (early.length > 0) this.bringTime(early);
  }

  /** A query changes nothing, so one that throws fails alone. @returns false if the log has to know the time first */
  private answerRead({ from, client, serial, op }: Reader<O>, time: number): boolean {
    const { machine, settings, group, send } = this.p;
    let response: R;
    try {
      if (machine.isEarly(op, time)) return false;
      response = machine.query(op, time);
    } catch (error) {
      const failure = `the query threw ${String(error)}`;
      if (from === settings.self) this.failure(client, serial, failure);
      else send(from, { kind: 'reply', group, reply: answer(client, serial, null), failure });
      return true;
    }
    this.answer(from, answer(client, serial, response));
    return true;
  }

  /** These reads are answered when the log knows what time it is. An entry that asks for this server's own session again says that, and nothing else. */
  private bringTime(readers: readonly Reader<O>[]): void {
    const { machine, settings } = this.p;
    this.loop.readAgainAt(machine.applied() + 1, readers);
    if (this.commands.isEmpty && this.view.last === this.view.commit) this.request(settings.self, registerRequest(settings.gateway.client));
  }

  /** Is it time to apply what is committed? Clients wait for the leader alone. To apply several entries at once is less work. */
  private isApplying(): boolean {
    const behind = this.view.commit - this.loop.applied;
    return behind > 0 && (this.view.role === 'leader' || this.isTicked || this.watchers.size > 0 || behind >= MAX_BEHIND);
  }

  private hasWork(): boolean {
    if (this.isApplying() || this.loop.hasWork() || this.asked.length > 0 || this.p.machine.isPreparing()) return true;
    return this.view.role === 'leader' ? this.mayAppend() : !this.commands.isEmpty;
  }

  private mayAppend(): boolean {
    return !this.commands.isEmpty && this.p.world.now() >= this.heldUntil && this.pace.mayAppend(this.view.last - this.view.commit);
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
    else if (reply.type !== 'Answer' || reply.response !== undefined) send(to, { kind: 'reply', group, reply });
    else send(to, { kind: 'reply', group, reply: { ...reply, response: null }, isVoid: true });
  }

  /** Tells the sender of a request to ask somebody else. Clients of this server ask again once it knows the leader. */
  private refuse(to: string | undefined, client: string): void {
    const { settings, group, send } = this.p;
    const { leader = this.loop.removedBy } = this.view;
    if (to === undefined || to === settings.self) return;
    send(to, { kind: 'refusal', group, client, ...(leader === undefined ? {} : { leader }) });
  }
}
