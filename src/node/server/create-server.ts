import type { LoggedRequest, Reply } from '../../client/index.ts';
import { asGiven } from '../../core/assert.ts';
import { assert, type Tagged } from '../../core/index.ts';
import type { LeaseTimes, NewVoters, Runnable, View } from '../../replica/contract/runnable.ts';
import { openReplica } from '../../replica/replica.ts';
import type { Tracer } from '../../replica/trace/tracer.ts';
import { type Application, ApplyError, UnreadableError, whyNotSend } from './application.ts';
import { Cuts } from './consistent-cuts.ts';
import type { Withdraw } from './gateway.ts';
import { Group, type Parts } from './group.ts';
import { type Goal, Membership, type Progress } from './membership.ts';
import type { Result, Server, SessionRequest, Settings, Status, Change as Wanted } from './server.ts';
import { condenser, replicated } from './state-machine.ts';
import { isFormatRecord, Versions } from './versions.ts';
import type { Envelope } from './world/envelope.ts';
import type { Cancel, Change, World } from './world/world.ts';

/** What a server can say of all of its groups at once. */
export interface Cutting<V> {
  /** The value of each group, all as they were at one moment: with all that was acknowledged before it was asked for. */
  cut(done: (result: Result<readonly V[]>) => void): void;
  /** The value of one group, with all that was acknowledged before it was asked for. */
  look(group: number, done: (result: Result<V>) => void): void;
  /** Shows the value of a group as this server has it, now and whenever it has applied something. @returns what ends that */
  watch(group: number, see: (value: V) => void): () => void;
}

/** What the library (library/) needs of a server with one group, beyond what its clients do. */
export interface Embedded<V, O, R> extends Server<O, R>, Cutting<V> {
  /** As `submit`, for an operation that is known to be JSON, and without a time limit. */
  enqueue(op: O, done: (result: Result<R>) => void): Withdraw;
  /** See `Membership.pursue`. */
  pursue(goal: Goal, tell: (progress: Progress) => void): Cancel;
  /** See `Replica.meet`. */
  meet(server: string): void;
  /** Calls `see` now and after each turn, with the group's view and its state. It replaces the previous observer. */
  observe(see: (view: View, value: V) => void): void;
  /** Calls `tell` if the server has failed or fails, before the calls that wait are answered. */
  onFailure(tell: (error: Error) => void): void;
  /** Ends the server as after a failure. */
  fail(error: Error): void;
}

/**
 * A server with its groups, whose ticks, disk and connections they share. A turn takes all that has come in since the last one; what
 * changed is one write to the disk, and only when that is done does anything leave the server that relies on it. What comes in meanwhile waits for the next turn.
 */
class LockstepServer<V, O, R> implements Embedded<V, O, R> {
  private readonly settings: Settings;
  private readonly world: World;
  private readonly app: Application<V, O, R>;
  private readonly protocol: string;
  private readonly groups: readonly Group<V, O, R>[];
  private readonly cuts: Cuts<V>;
  private readonly membership: Membership;
  private observer: (view: View, value: V) => void = () => {};
  private readonly failureListeners: ((error: Error) => void)[] = [];
  private failure: Error | undefined;
  private readonly versions: Versions<V, O> | undefined;
  private readonly flush: () => void;
  private readonly outbox: Map<string, Envelope[]> = new Map();
  private state: 'running' | 'stopping' | 'stopped' = 'running';
  private onStopped: (() => void)[] = [];
  private phase: 'idle' | 'scheduled' | 'writing' = 'idle';
  /** What is sent now leaves at once, without another turn. */
  private isReleasing = false;
  private beatAt: number;
  private cancelTick: Cancel = () => {};
  private counts = { turns: 0, writes: 0, sent: 0, received: 0, dropped: 0 };

  constructor(
    settings: Settings,
    app: Application<V, O, R>,
    world: World,
    protocol: string,
    flush: () => void,
    storedFormat: string | undefined,
    open: (parts: Omit<Parts<V, O, R>, 'replica' | 'machine' | 'group'>) => readonly Group<V, O, R>[],
  ) {
    [this.settings, this.app, this.world, this.protocol, this.flush] = [settings, app, world, protocol, flush];
    const send = (to: string, envelope: Envelope): void => this.send(to, envelope);
    const groups = (): readonly { readonly view: View; readonly value: V }[] => this.groups.map((g) => g.current());
    this.versions = app.formats && new Versions({ formats: app.formats, settings, world, stored: storedFormat, groups, send });
    this.groups = open({
      settings,
      app,
      world,
      send,
      admit: (kind, op, leader) => this.versions?.admit(kind, op, leader) ?? 'send',
      wake: () => this.wake(),
    });
    this.cuts = new Cuts({ self: settings.self, client: `${settings.gateway.client}.cuts`, groups: this.groups, world, send });
    this.membership = new Membership({ settings, group: this.first(), world, send, wake: () => this.wake() });
    this.flush();
    this.beatAt = world.now() + settings.heartbeat;
    this.tickLater();
    this.versions?.beat();
  }

  submit(op: O, done: (result: Result<R>) => void): void {
    const refusal = whyNotSend(op, this.app);
    if (refusal !== undefined) return this.refuse(refusal, done);
    this.group(this.groupOf(this.app.key(op)), done)?.submit(op, done);
  }

  enqueue(op: O, done: (result: Result<R>) => void): Withdraw {
    return this.group(0, done)?.submit(op, done, Number.POSITIVE_INFINITY) ?? (() => true);
  }

  pursue(goal: Goal, tell: (progress: Progress) => void): Cancel {
    return this.membership.pursue(goal, tell);
  }

  meet(server: string): void {
    for (const { replica } of this.groups) replica.meet(server);
  }

  observe(see: (view: View, value: V) => void): void {
    this.observer = see;
    this.show();
  }

  request(group: number, { client, command }: SessionRequest<O>, done: (result: Result<Reply<R>>) => void): void {
    const request: LoggedRequest<O> =
      command === undefined ? { type: 'RegisterRequest', client } : { type: 'CommandRequest', client, ...command };
    const refusal = command && this.whyNotAppend(command.op);
    if (refusal !== undefined) return this.refuse(refusal, done);
    this.group(group, done)?.relay(request, done);
  }

  cut(done: (result: Result<readonly V[]>) => void): void {
    const refusal = this.whyNoSurvey(this.groups);
    if (refusal !== undefined) this.refuse(refusal, done);
    else if (this.state === 'running') this.cuts.take(done);
    else this.world.soon(() => done({ type: 'stopped', message: 'the server is stopping' }));
  }

  look(group: number, done: (result: Result<V>) => void): void {
    const refusal = this.whyNoSurvey(this.groups.slice(group, group + 1));
    if (refusal !== undefined) this.refuse(refusal, done);
    else if (this.state === 'running') this.cuts.look(group, done);
    else this.world.soon(() => done({ type: 'stopped', message: 'the server is stopping' }));
  }

  watch(group: number, see: (value: V) => void): () => void {
    return this.groups[group]?.watch((_, value) => see(value)) ?? (() => {});
  }

  groupOf(key: string): number {
    const after = this.settings.boundaries.findIndex((from) => key < from);
    return after < 0 ? this.settings.boundaries.length : after;
  }

  change(group: number, wanted: Wanted | NewVoters, done: (refusal: string | undefined) => void): void {
    const found = this.groups[group];
    const unknown = ('j' in wanted ? [wanted.j] : wanted.voters).find((name) => !this.settings.servers.includes(name));
    // The first release knew only Raft's changes of one server. It would ignore any other change, and go on counting the old majorities.
    const isLater = wanted.type === 'ChangeVoters' || (wanted.type !== 'TransferLeadership' && this.protocol !== 'raft');
    const outdated = this.versions?.outdated().find((name) => isLater && !(wanted.type === 'RemoveServer' && wanted.j === name));
    if (this.state !== 'running' || found === undefined) {
      this.world.soon(() => done(found === undefined ? `there is no group ${group}` : 'the server is stopping'));
    } else if (unknown !== undefined && this.settings.acceptsUnlisted !== true)
      this.world.soon(() => done(`${unknown} is not a server that this one knows`));
    else if (outdated !== undefined) this.world.soon(() => done(`${outdated} is not known to support this change: upgrade it first`));
    else found.change(wanted, done);
  }

  status(): Status {
    const { self, members, boundaries } = this.settings;
    const groups = this.groups.map((g, n) => ({ group: n, from: n === 0 ? '' : (boundaries[n - 1] ?? ''), ...g.status() }));
    return { self, protocol: this.protocol, members, groups, ...(this.versions && { format: this.versions.status() }), ...this.counts };
  }

  receive(from: string, envelopes: readonly Envelope[]): void {
    if (this.state === 'stopped') return;
    this.counts.received += envelopes.length;
    this.guard(() => {
      for (const envelope of envelopes) this.take(from, envelope);
    });
  }

  stop(done: () => void): void {
    this.onStopped.push(done);
    if (this.state === 'stopped') return this.world.soon(() => this.stopped());
    if (this.state === 'stopping') return;
    this.state = 'stopping';
    this.cancelTick();
    if (this.phase !== 'writing') this.world.soon(() => this.stopped());
  }

  onFailure(tell: (error: Error) => void): void {
    if (this.failure === undefined) this.failureListeners.push(tell);
    else tell(this.failure);
  }

  fail(error: Error): void {
    if (this.state === 'stopped') return;
    this.state = 'stopped';
    this.failure = error;
    this.cancelTick();
    try {
      for (const tell of this.failureListeners) tell(error);
      this.answerAll(`the server has failed: ${error.message.split('\n', 1).join('')}`);
    } finally {
      this.world.fail(error);
      for (const done of this.onStopped.splice(0)) done();
    }
  }

  private first(): Group<V, O, R> {
    const [group] = this.groups;
    assert(group !== undefined, 'a server has no group');
    return group;
  }

  private show(): void {
    const group = this.first();
    this.observer(group.loop.status(), group.current().value);
  }

  private answerAll(message: string): void {
    for (const g of this.groups) g.stop(message);
    this.cuts.stop(message);
  }

  private refuse(message: string, done: (result: Result<never>) => void): void {
    this.world.soon(() => done({ type: 'timeout', message }));
  }

  /** Checks a command that does not pass this server's gateway. */
  private whyNotAppend(op: O): string | undefined {
    const refusal = whyNotSend(op, { decode: this.app.decode, isRead: () => false });
    if (refusal !== undefined) return refusal;
    const admission = this.versions?.admit('command', op, this.settings.self) ?? 'send';
    if (admission === 'wait') return 'it was not executed: the versions of the other members are not known yet';
    return admission === 'send' ? undefined : admission.refusal;
  }

  /** A leader that cannot decode the probe drops surveys, too. */
  private whyNoSurvey(groups: readonly Group<V, O, R>[]): string | undefined {
    const { formats } = this.app;
    for (const group of groups) {
      const { leader } = group.current().view;
      const admission = formats && leader !== undefined ? this.versions?.admit('read', formats.probe, leader) : undefined;
      if (typeof admission === 'object') return admission.refusal;
    }
    return undefined;
  }

  /** The group, if the server still takes requests. */
  private group(n: number, done: (result: { readonly type: 'stopped'; readonly message: string }) => void): Group<V, O, R> | undefined {
    const found = this.state === 'running' ? this.groups[n] : undefined;
    if (found === undefined) {
      const message = this.state === 'running' ? `there is no group ${n}` : 'the server is stopping';
      this.world.soon(() => done({ type: 'stopped', message }));
    }
    return found;
  }

  private stopped(): void {
    if (this.state !== 'stopped') {
      this.state = 'stopped';
      this.answerAll('the server was stopped');
      this.world.disk.close();
    }
    for (const done of this.onStopped.splice(0)) done();
  }

  /** What clients' operations and their responses are is known to the application alone. */
  private take(from: string, envelope: Envelope): void {
    const group = this.groups[envelope.group];
    const drop = (): void => {
      this.counts.dropped += 1;
    };
    if (this.versions?.heard(from, envelope) === true) return;
    if (group === undefined) return drop();
    switch (envelope.kind) {
      case 'protocol':
        return group.receive(from, envelope);
      case 'request': {
        if (this.cuts.surveys.request(from, envelope) || this.membership.request(from, envelope)) return;
        const { request } = envelope;
        if (request.type === 'RegisterRequest') return group.request(from, request);
        const op = this.app.decode(request.op);
        // The sender may be of a release that checks nothing. It is not told, because another leader may have taken the same command.
        if (op === undefined || (request.type === 'CommandRequest' && this.whyNotAppend(op) !== undefined)) return drop();
        return group.request(from, { ...request, op });
      }
      case 'reply': {
        if (this.cuts.surveys.reply(envelope) || this.membership.reply(envelope)) return;
        const { reply } = envelope;
        if (reply.type !== 'Answer') return group.reply(reply);
        if (envelope.failure !== undefined) return group.failure(reply.client, reply.serial, envelope.failure);
        if (envelope.isVoid === true) return group.reply({ ...reply, response: asGiven(undefined) });
        const response = this.app.decodeResponse(reply.response);
        return response === undefined ? drop() : group.reply({ ...reply, response });
      }
      case 'refusal':
        return group.refusal(from, envelope);
    }
  }

  private send(to: string, envelope: Envelope): void {
    const waiting = this.outbox.get(to);
    if (waiting === undefined) this.outbox.set(to, [envelope]);
    else waiting.push(envelope);
    if (!this.isReleasing) this.wake();
  }

  private post(): void {
    if (this.outbox.size === 0) return;
    const mail = [...this.outbox];
    this.outbox.clear();
    for (const [to, all] of mail) {
      const envelopes = this.versions?.outgoing(to, all) ?? all;
      if (envelopes.length === 0) continue;
      this.counts.sent += envelopes.length;
      this.world.send(to, envelopes);
    }
  }

  private wake(): void {
    if (this.phase !== 'idle' || this.state !== 'running') return;
    this.phase = 'scheduled';
    this.world.soon(() => this.guard(() => this.turn()));
  }

  /** Ends the server where something in it is broken, as an assertion says: what it would do next could harm the others. */
  private guard(f: () => void): void {
    try {
      f();
    } catch (error) {
      if (error instanceof UnreadableError || error instanceof ApplyError) return this.fail(error);
      // Whoever reads this has nothing else to find the place by.
      this.fail(new Error(error instanceof Error ? error.stack : String(error), { cause: error }));
    }
  }

  private turn(): void {
    if (this.state !== 'running') return;
    assert(this.phase === 'scheduled', 'two turns at once');
    this.counts.turns += 1;
    const changes: readonly Change[] = [...this.groups.flatMap((g) => g.turn()), ...(this.versions?.changes() ?? [])];
    this.flush();
    if (changes.length === 0) return this.release();
    this.phase = 'writing';
    this.counts.writes += 1;
    this.post();
    this.world.disk.write(changes, (error) => {
      // What is on the disk is not known any more: whatever was promised from here on might not be kept.
      if (error !== undefined) return this.fail(error);
      if (this.state === 'stopped') return;
      this.guard(() => {
        assert(this.phase === 'writing', 'a write has ended twice');
        this.release();
      });
    });
  }

  private release(): void {
    this.phase = 'idle';
    this.isReleasing = true;
    for (const g of this.groups) g.release();
    // Others wait for what this server says, and not for what it does with its own state.
    this.post();
    for (const g of this.groups) g.advance();
    this.isReleasing = false;
    this.post();
    this.show();
    if (this.state === 'stopping') this.stopped();
  }

  /** The next tick is due with the next heartbeat, or sooner: a server stands for election at the moment that it has chosen, or several would stand at once. */
  private tickLater(): void {
    const { heartbeat, election } = this.settings;
    const now = this.world.now();
    const due = Math.min(election / 10, this.beatAt - now, ...this.groups.map((g) => g.loop.standsIn()));
    const period = Math.max(1, due);
    this.cancelTick = this.world.after(period, () => {
      const beat = this.world.now() >= this.beatAt;
      // Those that were missed are not made up for.
      if (beat) this.beatAt += heartbeat * Math.ceil((this.world.now() - this.beatAt + 1) / heartbeat);
      this.guard(() => {
        for (const g of this.groups) g.tick(beat, period);
        if (beat) this.versions?.beat();
      });
      if (this.state === 'running') this.tickLater();
    });
  }
}

/** So many percent a clock may be wrong by where nobody says more. Real clocks drift by a hundredth of one. */
const CLOCK_DRIFT = 20;

/**
 * How long leases last: so long by a slow clock that a fast one has not shown an election timeout meanwhile (RaftLease!DriftAssumption). Both show whole
 * milliseconds, so that each may be wrong by one more.
 */
export function leaseTimesFor({
  election,
  leaseReads,
  clockDrift = CLOCK_DRIFT,
}: Pick<Settings, 'election' | 'leaseReads' | 'clockDrift'>): LeaseTimes | undefined {
  if (leaseReads !== true) return undefined;
  const electionTimeout = Math.ceil(election);
  const leaseTime = Math.floor(((electionTimeout - 1) * (100 - clockDrift)) / (100 + clockDrift)) - 1;
  return { electionTimeout, leaseTime: Math.max(0, leaseTime) };
}

/**
 * Starts a server, from what is on its disk, or anew where that is empty.
 * @throws Error where what is on the disk is not what a server of these settings has left there
 */
export function createServer<C, S, M, I extends Tagged, D, V, O, R>(
  given: Settings,
  runnable: Runnable<C, S, M, I, D>,
  app: Application<V, O, R>,
  world: World,
  tracer?: Tracer<S, M, I>,
): Server<O, R> & Cutting<V> {
  return createEmbedded(given, runnable, app, world, tracer);
}

/** As `createServer`. */
export function createEmbedded<C, S, M, I extends Tagged, D, V, O, R>(
  given: Settings,
  runnable: Runnable<C, S, M, I, D>,
  app: Application<V, O, R>,
  world: World,
  tracer?: Tracer<S, M, I>,
): Embedded<V, O, R> {
  const settings = { ...given, pipeline: Math.min(given.pipeline, runnable.mostOpen ?? given.pipeline) };
  const { self, members, servers, boundaries, sessionTimeout, acceptsUnlisted = false } = settings;
  const leases = leaseTimesFor(settings);
  const records = world.disk.read();
  const count = boundaries.length + 1;
  const stray = records.find(([key]) => key.group >= count);
  if (stray !== undefined) throw new Error(`the disk has records of group ${stray[0].group}, but there are only ${count} groups`);
  const own = Array.from({ length: count }, (): (typeof records)[number][] => []);
  for (const record of records) if (!isFormatRecord(record[0])) own[record[0].group]?.push(record);
  return new LockstepServer(
    settings,
    app,
    world,
    runnable.name,
    () => tracer?.flush(),
    records.find(([key]) => isFormatRecord(key))?.[1],
    (parts) =>
      own.map((recordsOfGroup, group) => {
        const machine = replicated(app, sessionTimeout);
        const condense = condenser(app, sessionTimeout);
        const config = (known: readonly string[]): C => runnable.config(members, condense, known, leases, settings.acceptQuorum);
        const replica = openReplica({ runnable, self, group, servers, acceptsUnlisted, config, records: recordsOfGroup, tracer });
        return new Group({ ...parts, group, machine, replica });
      }),
  );
}
