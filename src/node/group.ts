import { answer, EntryOf, type LoggedRequest, type Reply, registerRequest } from '../client/index.ts';
import { assert } from '../core/index.ts';
import { type Application, encodeBatch, encodeEntry } from './application.ts';
import { electors, LeaseClock, Timers } from './elections.ts';
import type { ProtocolEnvelope, RefusalEnvelope, ReplyEnvelope, RequestEnvelope } from './envelope.ts';
import { Flow } from './flow.ts';
import { type Admit, Gateway, type Request } from './gateway.ts';
import { Commands, isMember, LogClock, Origins, Outsiders, Pace, Reads } from './leader.ts';
import { Mail } from './mail.ts';
import { type Handled, type Outgoing, type Replica, shorten } from './replica.ts';
import type { NewVoters, ReplicaEvent, View } from './runnable.ts';
import type { Result, Settings } from './server.ts';
import type { Replicated } from './state-machine.ts';
import type { Change, World } from './world.ts';

/**
 * One group on one server. A request goes through it one way, and on each server that has a part in it these are called one after another:
 *
 *     submit     a client of this server wants something: the gateway numbers it
 *     turn       What the gateway wants goes to the leader (`forward`), which queues it (`request`) and appends what is queued (`lead`). The replica says what
 *                has to be on the disk.
 *     hurry      what may leave while the disk writes leaves
 *     release    the disk has it: everything else leaves
 *     advance    What is committed is applied, and the answers go back to the servers that asked; there the gateway tells the clients (`reply`).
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
  readonly event: ReplicaEvent<never> | NewVoters;
  readonly done: (refusal: string | undefined) => void;
}

/** A turn applies entries up to this length. A server that comes back has a long log to apply, and must hear the others meanwhile. */
const MAX_APPLIED = 65_536;

/** A follower applies committed entries when a timer ticks, or when there are this many. */
const MAX_BEHIND = 64;

const NO_MEMBER = 'it was not executed: this server is no longer a member of the cluster';

export class Group<V, O, R> {
  private readonly gateway: Gateway<O, R>;
  private readonly p: Parts<V, O, R>;
  private events: ReplicaEvent<unknown>[] = [];
  private asked: Asked[] = [];
  /** What a leader was asked for. */
  private readonly commands: Commands = new Commands();
  private readonly pace: Pace;
  private readonly reads: Reads<Reader<O> | Surveyor> = new Reads();
  private readonly origins: Origins = new Origins();
  /** The messages of the last turn. They may leave the server once its changes are on the disk. */
  private outgoing: Outgoing[] = [];
  /** Is the disk behind what the replica has done? */
  private isAhead = false;
  private refused: (() => void)[] = [];
  private readonly mail: Mail;
  private readonly flow: Flow;
  private readonly clock: LogClock;
  private readonly leaseClock: LeaseClock;
  private view: View;
  private readonly outsiders: Outsiders;
  private readonly timers: Timers;
  /** A leader has said that this server is no member any more, and none has spoken to it since. */
  private outBy: string | undefined;
  private rounds = 0;
  /** A timer has ticked since everything was applied. */
  private isTicked = false;
  /** Until then nothing of clients is appended. */
  private heldUntil = 0;
  private readonly watchers: Set<(applied: number, value: V) => void> = new Set();

  constructor(p: Parts<V, O, R>) {
    this.p = p;
    const { settings, world } = p;
    const at = p.replica.machineAt();
    if (at !== undefined) p.machine.install(at);
    this.view = p.replica.view();
    this.mail = new Mail(settings.heartbeat);
    this.pace = new Pace(settings.pipeline, world, p.wake);
    this.flow = new Flow(settings.heartbeat);
    this.clock = new LogClock(world);
    this.leaseClock = new LeaseClock(settings, world);
    this.timers = new Timers(settings, world, this.view);
    this.gateway = new Gateway(settings.gateway, settings.sessionTimeout / 3, p.admit);
    this.outsiders = new Outsiders(
      () => this.view,
      (tell) => this.survey(tell),
      (to) => p.send(to, { kind: 'refusal', group: p.group, client: '', removed: true }),
    );
  }

  /** Does an operation of a client of this server. */
  submit(op: O, done: (result: Result<R>) => void): void {
    const { app, world, wake, settings } = this.p;
    const { leader, last } = this.view;
    // Nobody tells it who leads any more. One that has no log yet may be about to be added.
    if (leader === undefined && (this.outBy !== undefined || (last > 0 && !isMember(this.view, settings.self))))
      return world.soon(() => done({ type: 'timeout', message: NO_MEMBER }));
    this.gateway.submit(app.isRead(op) ? 'read' : 'command', op, done, world.now());
    wake();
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
    if (request.type === 'ReadRequest') this.reads.add({ from, client, serial: request.serial, op: request.op });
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

  /** A message of the protocol has come. */
  receive(from: string, m: unknown): void {
    this.mail.heard(from);
    this.flow.heard(from);
    this.timers.heard(from);
    this.outsiders.heard(from);
    this.events.push({ type: 'Receive', m });
    this.p.wake();
  }

  /** The leader has answered this server. What could not be asked for before may be asked for now. */
  reply(reply: Reply<R>): void {
    this.gateway.answered(reply);
    this.forward();
  }

  /** Another server does not lead, although this one thought so. */
  refusal(from: string, { removed = false, deaf = false, leader }: RefusalEnvelope): void {
    if (removed) this.outBy = from;
    else this.gateway.refused(from, leader === this.p.settings.self ? undefined : leader, this.p.world.now());
    // Where leaders have leases, whoever heard this one has promised to wait.
    if (deaf && this.view.leader === from && this.p.settings.leaseReads !== true) this.timers.hurry(this.view);
  }

  /** Tells how far the log is applied, which is at least as far as it is committed now. Nobody is told where this server does not lead. */
  survey(tell: (applied: number) => void): void {
    this.reads.add({ from: this.p.settings.self, client: '', tell });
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

  change(event: ReplicaEvent<never> | NewVoters, done: (refusal: string | undefined) => void): void {
    this.asked.push({ event, done });
    this.p.wake();
  }

  /** Time has passed. See `Timers.due`. */
  tick(beat: boolean, period: number): void {
    this.isTicked = true;
    this.events.push(...this.timers.due(beat, period, this.view));
    this.p.wake();
  }

  /** Milliseconds until this server stands for election, if nothing happens before that. */
  standsIn(): number {
    return this.timers.standsIn(this.view);
  }

  /** Takes all that has come in, and says what has to be on the disk before `release`. After that comes `advance`. */
  turn(): readonly Change[] {
    const { replica, machine, settings } = this.p;
    assert(!this.isAhead && this.outgoing.length === 0, 'a turn begins before the disk has the last one, or before its messages have left');
    this.isAhead = true;
    const passed = this.leaseClock.passed();
    if (passed > 0) replica.timed({ type: 'Elapse', d: passed });
    // It would vote for another leader, and tells nobody yet: whoever waits for the shortest time is to be the first to stand.
    if (replica.hasPreVote && this.timers.missesLeader(this.view)) replica.handle({ type: 'ElectionTimeout' });
    this.forward();
    if (replica.hasSnapshots && machine.isLong(settings)) shorten(replica, machine, this.view.commit);
    const { events } = this;
    this.events = [];
    for (const event of events) {
      if (event.type !== 'HeartbeatTimeout') this.handle(event);
      else {
        this.renewLease();
        this.flow.beat();
      }
    }
    for (const { event, done } of this.asked.splice(0)) {
      const { taken } = this.handle(event);
      const whyRefused = taken ? undefined : this.whyRefused(event);
      if (taken && event.type === 'TransferLeadership') this.timers.handsOver();
      this.refused.push(() => done(whyRefused));
    }
    this.look();
    if (this.view.leader !== undefined) this.outBy = undefined;
    if (this.view.role === 'leader') this.lead();
    else this.giveUpLeading();
    this.replicate();
    return replica.changes();
  }

  /** Sends the messages that may leave while the disk writes. */
  hurry(): void {
    const { outgoing } = this;
    this.outgoing = outgoing.filter(({ isEarly }) => !isEarly);
    if (this.outgoing.length < outgoing.length) this.post(outgoing.filter(({ isEarly }) => isEarly));
  }

  /** The disk has what changed: sends all other messages. */
  release(): void {
    assert(this.isAhead, 'the disk has what no turn has changed');
    this.isAhead = false;
    this.p.replica.written();
    this.pace.written();
    this.look();
    this.post(this.outgoing.splice(0));
  }

  /** Applies what is committed, and answers clients. */
  advance(): void {
    assert(!this.isAhead, 'clients would be answered before the disk has what that rests on');
    for (const say of this.refused.splice(0)) say();
    if (this.isApplying()) this.applyCommitted();
    this.answerReads();
    this.forward();
    this.isTicked &&= this.p.machine.applied() < this.view.commit;
    if (this.hasWork()) this.p.wake();
  }

  current(): { readonly view: View; readonly value: V } {
    return { view: this.view, value: this.p.machine.value() };
  }

  /** The server ends: nobody who waits here gets another answer. */
  stop(): void {
    this.gateway.stop();
  }

  status(): View & { readonly applied: number; readonly commands: number; readonly sessions: number } {
    const { machine, settings } = this.p;
    const others = (names: readonly string[]): readonly string[] => names.filter((name) => name !== settings.self);
    const { voters, learners, outgoing } = this.view;
    const rest = { voters: others(voters), learners: others(learners), ...(outgoing && { outgoing: others(outgoing) }) };
    // Its own protocol still takes it for a candidate.
    const view: View = this.outBy !== undefined ? { ...this.view, role: 'learner', ...rest } : this.view;
    return { ...view, applied: machine.applied(), commands: machine.commands(), sessions: machine.sessions() };
  }

  private post(messages: readonly Outgoing[]): void {
    const { group, send, settings, world } = this.p;
    const speech = this.timers.speech(this.view);
    if (speech === 'falls silent')
      for (const to of electors(this.view)) if (to !== settings.self) send(to, { kind: 'refusal', group, client: '', deaf: true });
    if (speech !== 'speaks') return;
    for (const { to, m, isEarly, missed } of this.mail.sorted(messages, world.now(), this.view.term)) {
      assert(isEarly || !this.isAhead, 'a message leaves before the disk has what it rests on');
      send(to, { kind: 'protocol', group, m, ...(missed !== undefined && { isPatient: true }) });
    }
  }

  /** Sees what the replica is now. */
  private look(): void {
    const [before, after] = [this.view, this.p.replica.view()];
    if (after === before) return;
    assert(after.term >= before.term, 'the term of a replica has gone back');
    assert(after.commit >= before.commit, 'fewer entries are committed than before');
    assert(after.commit <= after.last, 'an entry is committed that the replica does not have');
    if (after.role === 'leader' && before.role !== 'leader') {
      this.timers.leads();
      this.flow.begin();
    }
    if (after.commit > before.commit) this.pace.committed(after.commit);
    if (after.role !== 'leader') this.pace.end();
    // A leader of MultiPaxos may go on with another ballot, and forgets the round of the one before.
    if (after.term > before.term) this.reads.refused();
    this.view = after;
  }

  private handle(event: ReplicaEvent<unknown> | NewVoters): Handled {
    const handled = this.p.replica.handle(event);
    this.outgoing.push(...handled.send);
    // Who stands gives its vote to itself.
    if (handled.restartsTimer && this.p.replica.view().role !== 'candidate') this.timers.restart();
    for (const { read, index } of handled.reads) this.reads.confirmed(read, index);
    return handled;
  }

  /** The leader appends a batch, as soon as its pace allows that, and begins a round for the reads that wait. */
  private lead(): void {
    const { settings } = this.p;
    if (this.mayAppend()) {
      const batch = this.commands.next(settings.batchSize);
      const { taken } = this.handle({ type: 'ClientRequest', v: encodeBatch(batch.map(({ text }) => text)) });
      if (taken) this.pace.appended(this.p.replica.view().last);
      else for (const { client } of batch) this.refuse(this.origins.get(client), client);
    }
    if (!this.reads.isEmpty && settings.leaseReads === true) this.readByLease();
    // A round may be over at once. Otherwise it begins with a heartbeat, and need not wait for the next.
    if (!this.reads.isEmpty && !this.reads.isAsking && this.askWhoLeads() && this.reads.isAsking) this.flow.beat();
    this.look();
  }

  /** Begins a round for the reads that wait. @returns false where the replica refuses it */
  private askWhoLeads(): boolean {
    const name = this.nextRead();
    this.reads.begin(name);
    const { taken } = this.handle({ type: 'ClientRead', r: name });
    if (!taken) this.reads.refused();
    return taken;
  }

  private nextRead(): string {
    this.rounds += 1;
    return `${this.p.settings.gateway.client}.${this.rounds}`;
  }

  /** A heartbeat goes to all others in any case. With a round in it, their replies renew the lease. */
  private renewLease(): void {
    if (this.p.settings.leaseReads === true && this.view.role === 'leader' && !this.reads.isAsking) this.askWhoLeads();
  }

  /** Answers the reads that wait, if the leader has a lease. */
  private readByLease(): void {
    const [answer] = this.p.replica.timed({ type: 'LeaseRead', r: this.nextRead() }).reads;
    if (answer !== undefined) this.reads.answerWaiting(answer.index);
  }

  /** Tells the others that this server leads, and what is new: once a turn. */
  private replicate(): void {
    const event = this.flow.due(this.p.replica, this.view, this.p.world.now());
    if (event !== undefined) this.handle(event);
    this.look();
  }

  /** Refuses all requests that this server took as a leader: their senders ask the next leader. */
  private giveUpLeading(): void {
    for (const { client } of this.commands.clear()) this.refuse(this.origins.get(client), client);
    for (const { from, client } of this.reads.clear()) this.refuse(from, client);
    this.origins.clear();
  }

  private applyCommitted(): void {
    const { machine, replica } = this.p;
    const at = replica.machineAt();
    if (at !== undefined && at.index > machine.applied()) {
      machine.install(at);
      this.show();
    }
    const { role, first, commit } = this.view;
    const leads = role === 'leader';
    assert(machine.applied() + 1 >= first, 'the log lacks entries that were not applied');
    for (let length = 0; machine.applied() < commit && length < MAX_APPLIED; ) {
      const value = replica.value(machine.applied() + 1);
      length += 1 + (value?.length ?? 0);
      for (const reply of machine.apply(value)) if (leads) this.answer(this.origins.get(reply.client), reply);
      this.show();
    }
  }

  private show(): void {
    const { machine } = this.p;
    for (const see of this.watchers) see(machine.applied(), machine.value());
  }

  private answerReads(): void {
    const { machine } = this.p;
    const due = this.reads.due(machine.applied());
    if (due.length === 0) return;
    const time = this.clock.time(machine.time());
    const early: Reader<O>[] = [];
    for (const reader of due) {
      if ('tell' in reader) {
        reader.tell(machine.applied());
        continue;
      }
      const response = machine.query(reader.op, time);
      if (response === undefined) early.push(reader);
      else this.answer(reader.from, answer(reader.client, reader.serial, response));
    }
    if (early.length > 0) this.bringTime(early);
  }

  /** These reads are answered when the log knows what time it is. An entry that asks for this server's own session again says that, and nothing else. */
  private bringTime(readers: readonly Reader<O>[]): void {
    const { machine, settings } = this.p;
    this.reads.answerAt(machine.applied() + 1, readers);
    if (this.commands.isEmpty && this.view.last === this.view.commit) this.request(settings.self, registerRequest(settings.gateway.client));
  }

  /** Is it time to apply what is committed? Clients wait for the leader alone. To apply several entries at once is less work. */
  private isApplying(): boolean {
    const behind = this.view.commit - this.p.machine.applied();
    return behind > 0 && (this.view.role === 'leader' || this.isTicked || this.watchers.size > 0 || behind >= MAX_BEHIND);
  }

  private hasWork(): boolean {
    if (this.isApplying() || this.events.length > 0 || this.asked.length > 0 || this.p.machine.isPreparing()) return true;
    if (this.view.role !== 'leader') return !this.commands.isEmpty || !this.reads.isEmpty;
    return this.mayAppend();
  }

  private mayAppend(): boolean {
    return !this.commands.isEmpty && this.p.world.now() >= this.heldUntil && this.pace.mayAppend(this.view.last - this.view.commit);
  }

  private whyRefused(event: ReplicaEvent<never> | NewVoters): string {
    const { role, leader } = this.p.replica.view();
    if (role === 'leader')
      return `the leader cannot do that now: ${this.p.replica.whyRefused(event) ?? 'its protocol does not support this change'}`;
    return leader === undefined ? 'no leader is known' : `${leader} leads`;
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
    else if (to !== undefined) send(to, { kind: 'reply', group, reply });
  }

  /** Tells the sender of a request to ask somebody else. Clients of this server ask again once it knows the leader. */
  private refuse(to: string | undefined, client: string): void {
    const { settings, group, send } = this.p;
    const { leader = this.outBy } = this.view;
    if (to === undefined || to === settings.self) return;
    send(to, { kind: 'refusal', group, client, ...(leader === undefined ? {} : { leader }) });
  }
}
