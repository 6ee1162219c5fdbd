import type { LoggedRequest, Reply } from '../../client/index.ts';
import { asGiven } from '../../core/assert.ts';
import { assert, type Tagged } from '../../core/index.ts';
import type { Condense, LeaseTimes, NewVoters, Runnable, View } from '../../replica/contract/runnable.ts';
import { DivergedError } from '../../replica/diverged.ts';
import { membersOf } from '../../replica/elections.ts';
import type { Records } from '../../replica/records.ts';
import { openReplica } from '../../replica/replica.ts';
import type { Tracer } from '../../replica/trace/tracer.ts';
import { type Application, ApplyError, type EmbeddedApplication, UnreadableError, whyNotSend } from './application.ts';
import { ChunkError, DiskError } from './chunks/chunks.ts';
import { Cuts } from './consistent-cuts.ts';
import { Control } from './control.ts';
import { DivergenceError } from './digests/digester.ts';
import type { Digests } from './digests/digests.ts';
import { Journal } from './digests/journal.ts';
import { isDigestRecord } from './digests/track.ts';
import { STOPPING, type Withdraw } from './gateway.ts';
import { Group, type Parts } from './group.ts';
import { type Goal, Membership, type Progress } from './membership.ts';
import { type Position, Reports } from './reports.ts';
import { isLedgerRecord } from './rollback/ledger.ts';
import { Rollbacks } from './rollbacks.ts';
import type { Result, Server, SessionRequest, Settings, Status, Change as Wanted } from './server.ts';
import { condenser, replicated } from './state-machine.ts';
import { isFormatRecord, Versions } from './versions.ts';
import type { Envelope } from './world/envelope.ts';
import type { Cancel, Change, World } from './world/world.ts';

/** Access to the whole state of a server's groups. */
export interface Cutting<V> {
  /** Returns the states of all groups at one moment. They include every write that was acknowledged before the call. */
  cut(done: (result: Result<readonly V[]>) => void): void;
  /** Returns the state of one group. It includes every write that was acknowledged before the call. */
  look(group: number, done: (result: Result<V>) => void): void;
  /** Calls `see` with this server's copy of a group's state, now and after each applied entry. Returns a function that unsubscribes. */
  watch(group: number, see: (value: V) => void): () => void;
}

/** The extra methods that the library needs from a server with one group. */
export interface Embedded<V, O, R> extends Server<O, R>, Cutting<V> {
  readonly control: Control;
  readonly digests: Digests<V, R> | undefined;
  /** See `Versions.settled`. */
  readonly format: number | undefined;
  /** See `Snapshots.request`. */
  snapshot(done: (index: number) => void): Cancel;
  /** Like `submit`, but without a time limit and without the check that the operation is JSON. */
  enqueue(op: O, done: (result: Result<R>) => void): Withdraw;
  /** See `Membership.pursue`. */
  pursue(goal: Goal, tell: (progress: Progress) => void): Cancel;
  /** See `Replica.meet`. */
  meet(server: string): void;
  /** Calls `see` now and after each turn, with the group's view and its state. It replaces the previous observer. */
  observe(see: (view: View, value: V) => void): void;
  /** Calls `tell` when the server fails, before pending calls are answered. If it has already failed, `tell` is called at once. */
  onFailure(tell: (error: Error) => void): void;
  /** Stops the server with this error. */
  fail(error: Error): void;
}

/**
 * A server whose groups share one timer, one disk and one set of connections. It works in turns. A turn handles all pending input and writes the changes
 * in one disk write. Messages that depend on that write are sent after it completes. Input that arrives meanwhile waits for the next turn.
 */
class LockstepServer<V, O, R> implements Embedded<V, O, R> {
  readonly control: Control;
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
  private readonly reports: Reports;
  private readonly rollbacks: Rollbacks;
  private readonly flush: () => void;
  private outbox: Map<string, Envelope[]> = new Map();
  private state: 'running' | 'stopping' | 'stopped' = 'running';
  private onStopped: (() => void)[] = [];
  private phase: 'idle' | 'scheduled' | 'writing' = 'idle';
  /** While this is set, sending a message does not schedule another turn, because the outbox is about to be flushed. */
  private isReleasing = false;
  /** Set from a stall of the disk until the next turn, because the groups' roles are out of date. */
  private isOutdated = false;
  private beatAt: number;
  private cancelTick: Cancel = () => {};
  private counts = { turns: 0, writes: 0, sent: 0, received: 0, dropped: 0 };

  constructor(
    settings: Settings,
    app: Application<V, O, R>,
    world: World,
    protocol: string,
    flush: () => void,
    records: Records,
    open: (parts: Omit<Parts<V, O, R>, 'replica' | 'machine' | 'group'>) => readonly Group<V, O, R>[],
  ) {
    [this.settings, this.app, this.world, this.protocol, this.flush] = [settings, app, world, protocol, flush];
    const send = (to: string, envelope: Envelope): void => this.send(to, envelope);
    const groups = (): readonly Group<V, O, R>[] => this.groups;
    const stored = records.find(([key]) => isFormatRecord(key))?.[1];
    this.versions = app.formats && new Versions({ formats: app.formats, settings, world, stored, groups, send });
    const positions = (): readonly Position[] => this.groups.map((g) => g.position());
    this.reports = new Reports({ world, others: () => this.others(), positions, send });
    this.groups = open({
      settings,
      app,
      world,
      send,
      admit: (kind, op, leader) => this.versions?.admit(kind, op, leader) ?? 'send',
      wake: () => this.wake(),
      guard: (f) => (this.state === 'stopped' ? undefined : this.guard(f)),
      sendAtOnce: (to, envelope) => this.transmit(to, [envelope]),
      transfers: new Set(),
      knowsChunks: (server) => this.reports.of(server) !== undefined,
    });
    const [others, wake] = [(): readonly string[] => this.others(), (): void => this.wake()];
    this.rollbacks = new Rollbacks({ settings, world, records, groups: this.groups, others, send, wake });
    this.cuts = new Cuts({ self: settings.self, client: `${settings.gateway.client}.cuts`, groups: this.groups, world, send });
    this.membership = new Membership({ settings, group: this.first(), world, send, wake: () => this.wake() });
    this.control = new Control({
      settings,
      world,
      groups: this.groups,
      reports: this.reports,
      rollbacks: this.rollbacks,
      isCutting: () => !this.cuts.isIdle,
      send,
    });
    this.flush();
    this.beatAt = world.now() + settings.heartbeat;
    this.tickLater();
    this.versions?.beat();
  }

  get digests(): Digests<V, R> | undefined {
    return this.first().digests;
  }

  get format(): number | undefined {
    return this.versions?.settled;
  }

  snapshot(done: (index: number) => void): Cancel {
    return this.first().snapshots.request(done);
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
    if (this.maySurvey(this.groups, done)) this.cuts.take(this.blamingDisk(done));
  }

  look(group: number, done: (result: Result<V>) => void): void {
    if (this.maySurvey(this.groups.slice(group, group + 1), done)) this.cuts.look(group, this.blamingDisk(done));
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
    // The first release supports only Raft's single-server changes. It would ignore any other change, and keep counting the old majorities.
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
    const groups = this.groups.map((g, n) => ({
      group: n,
      from: n === 0 ? '' : (boundaries[n - 1] ?? ''),
      ...this.shown(g.status()),
      ...this.rollbacks.status(n),
    }));
    const clusterId = this.world.clusterId?.();
    const optional = { ...(clusterId !== undefined && { clusterId }), ...(this.versions && { format: this.versions.status() }) };
    return { self, protocol: this.protocol, members, groups, ...optional, ...this.counts };
  }

  receive(from: string, envelopes: readonly Envelope[]): void {
    // During a stall, messages would pile up without a limit.
    if (this.state === 'stopped' || this.control.disk.isStalled) return;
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
    // During a write, the ticks go on to notice a stall.
    if (this.phase === 'writing') return;
    this.cancelTick();
    this.world.soon(() => this.stopped());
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

  /** All other servers that are listed, or are members of a group. */
  private others(): readonly string[] {
    const members = this.groups.flatMap(({ loop: { view } }) => membersOf(view));
    return [...new Set([...this.settings.servers, ...members])].filter((name) => name !== this.settings.self);
  }

  private show(): void {
    const group = this.first();
    this.observer(this.shown(group.loop.status()), group.current().value);
  }

  private shown<T extends View>(view: T): T | Omit<T, 'syncSource'> {
    return this.isOutdated || this.state === 'stopped' ? leaderless(view) : view;
  }

  private blamingDisk<T>(done: (result: Result<T>) => void): (result: Result<T>) => void {
    return (result) => done(result.type === 'timeout' ? { ...result, message: this.control.disk.stall ?? result.message } : result);
  }

  private answerAll(message: string): void {
    for (const g of this.groups) g.stop(message);
    this.cuts.stop(message);
  }

  private refuse(message: string, done: (result: Result<never>) => void): void {
    this.world.soon(() => done({ type: 'timeout', message }));
  }

  /** Checks a command that bypasses this server's gateway. */
  private whyNotAppend(op: O): string | undefined {
    const refusal = whyNotSend(op, { decode: this.app.decode, isRead: () => false });
    if (refusal !== undefined) return refusal;
    const admission = this.versions?.admit('command', op, this.settings.self) ?? 'send';
    if (admission === 'wait') return 'it was not executed: the versions of the other members are not known yet';
    return admission === 'send' ? undefined : admission.refusal;
  }

  /** Answers `done` and returns false if the leaders cannot be surveyed. A leader that cannot decode the probe also drops surveys. */
  private maySurvey(groups: readonly Group<V, O, R>[], done: (result: Result<never>) => void): boolean {
    const { formats } = this.app;
    for (const group of groups) {
      const { leader } = group.current().view;
      const admission = formats && leader !== undefined ? this.versions?.admit('read', formats.probe, leader) : undefined;
      if (typeof admission !== 'object') continue;
      this.refuse(admission.refusal, done);
      return false;
    }
    return this.group(0, done) !== undefined;
  }

  /** Returns the group if the server still accepts requests. Otherwise it answers `done`. */
  private group(n: number, done: (result: Result<never>) => void): Group<V, O, R> | undefined {
    if (this.control.isRefusing) return void this.refuse(STOPPING, done);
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
      this.cancelTick();
      this.answerAll(this.control.disk.explain('the server was stopped'));
      this.world.disk.close();
    }
    for (const done of this.onStopped.splice(0)) done();
  }

  /** Routes an envelope to its handler. The application decodes operations and responses. */
  private take(from: string, envelope: Envelope): void {
    const group = this.groups[envelope.group];
    const drop = (): void => {
      this.counts.dropped += 1;
    };
    const isProbe = this.versions?.heard(from, envelope) === true;
    const isDigests = this.digests?.disputes.heard(from, envelope) === true;
    if (this.rollbacks.heard(from, envelope) || isProbe || isDigests || this.reports.heard(from, envelope)) return;
    if (group === undefined) return drop();
    if (this.control.heard(from, envelope)) return;
    switch (envelope.kind) {
      case 'protocol':
        return group.receive(from, envelope);
      case 'offer':
      case 'fetch':
      case 'chunk':
        return group.snapshots.receive(from, envelope) ? undefined : drop();
      case 'request': {
        if (this.cuts.surveys.request(from, envelope) || this.membership.request(from, envelope)) return;
        const { request } = envelope;
        if (request.type === 'RegisterRequest') return group.request(from, request);
        const op = this.app.decode(request.op);
        // Older releases send commands unchecked. The sender gets no refusal, because another leader may have accepted the same command.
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
    if (this.control.disk.isStalled) return;
    this.control.sent(to, envelope);
    const waiting = this.outbox.get(to);
    if (waiting === undefined) this.outbox.set(to, [envelope]);
    else waiting.push(envelope);
    if (!this.isReleasing) this.wake();
  }

  private post(): void {
    if (this.outbox.size === 0) return;
    const mail = this.outbox;
    this.outbox = new Map();
    for (const [to, all] of mail) this.transmit(to, all);
  }

  private transmit(to: string, all: readonly Envelope[]): void {
    const envelopes = this.versions?.outgoing(to, all) ?? all;
    if (envelopes.length === 0) return;
    this.counts.sent += envelopes.length;
    const { stamp } = this.rollbacks;
    const announcement = this.versions?.announcement;
    const marked = envelopes.map((envelope) => ({ stamp, ...announcement, ...envelope }));
    this.world.send(to, marked);
  }

  private wake(): void {
    if (this.phase !== 'idle' || this.state !== 'running') return;
    this.phase = 'scheduled';
    this.world.soon(() => this.guard(() => this.turn()));
  }

  /** Stops the server if `f` throws, because a server with a broken invariant could harm the others. */
  private guard(f: () => void): void {
    try {
      f();
    } catch (error) {
      if (error instanceof UnreadableError || error instanceof ApplyError || error instanceof ChunkError) return this.fail(error);
      if (error instanceof DivergedError || error instanceof DivergenceError) return this.fail(error);
      if (error instanceof DiskError) return this.fail(error.cause);
      // The message includes the stack, because the operator has no other way to locate the bug.
      this.fail(new Error(error instanceof Error ? error.stack : String(error), { cause: error }));
    }
  }

  private turn(): void {
    const { role, term, voters } = this.first().loop.view;
    if (role === 'leader' && this.state === 'running') this.world.leads?.(term, voters);
    if (this.state !== 'running') return;
    assert(this.phase === 'scheduled', 'two turns at once');
    this.counts.turns += 1;
    this.isOutdated = false;
    let changes: Change[] = [];
    for (const group of this.groups) changes = changes.concat(group.turn());
    changes.push(...(this.versions?.changes() ?? []));
    changes.push(...this.rollbacks.changes(changes.length > 0));
    this.flush();
    if (changes.length === 0) return this.release();
    this.phase = 'writing';
    this.counts.writes += 1;
    this.post();
    this.control.writing();
    this.world.disk.write(changes, (error) => {
      this.control.written();
      // After a failed write the disk's contents are unknown, so the server cannot keep any further promise.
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
    this.rollbacks.written();
    for (const g of this.groups) g.release();
    // Messages go out before entries are applied, because other servers wait for them.
    this.post();
    for (const g of this.groups) g.advance();
    this.versions?.update();
    this.isReleasing = false;
    this.post();
    this.show();
    this.control.turned();
    if (this.state === 'stopping') this.stopped();
  }

  /** Schedules the next tick, no later than the next heartbeat or election timeout. Rounding election timeouts to ticks would make servers collide. */
  private tickLater(): void {
    const { heartbeat, election } = this.settings;
    const now = this.world.now();
    const due = Math.min(election / 10, this.beatAt - now, ...this.groups.map((g) => g.loop.untilElection()));
    const period = Math.max(1, this.control.disk.isStalled ? heartbeat : due);
    this.cancelTick = this.world.after(period, () => {
      const beat = this.world.now() >= this.beatAt;
      // Missed heartbeats are skipped.
      if (beat) this.beatAt += heartbeat * Math.ceil((this.world.now() - this.beatAt + 1) / heartbeat);
      this.guard(() => this.tick(beat, period));
      if (this.state !== 'stopped') this.tickLater();
    });
  }

  private tick(beat: boolean, period: number): void {
    if (this.phase === 'writing') this.control.disk.waiting(period);
    const { stall } = this.control.disk;
    if (stall !== undefined) return this.stalled(stall);
    if (this.state !== 'running') return;
    for (const g of this.groups) g.tick(beat, period);
    if (!beat) return;
    this.versions?.beat();
    this.reports.beat();
    this.rollbacks.beat();
  }

  /** The protocols can step down only in the turn after the write, so the status anticipates that. */
  private stalled(cause: string): void {
    if (!this.isOutdated) {
      this.isOutdated = true;
      for (const { loop } of this.groups) loop.resign();
      this.show();
    }
    for (const g of this.groups) g.stalled(cause);
    if (this.state === 'stopping') this.stopped();
  }
}

/** The view to show for a server that takes no turns, and so neither leads nor follows anybody. */
export function leaderless<T extends View>({ syncSource: _, ...view }: T): Omit<T, 'syncSource'> {
  return { ...view, role: view.role === 'learner' ? 'learner' : 'follower', leader: undefined };
}

/** The default bound on clock drift, in percent. Real clocks drift by about 0.01 percent. */
const CLOCK_DRIFT = 20;

/**
 * Computes a lease time that ends on a slow clock before an election timeout ends on a fast one (RaftLease!DriftAssumption). One millisecond is
 * subtracted for each clock, because both are rounded down.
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

/** Returns the protocol's constants, as a function of the servers that are known. */
export function configFor<C, S, M, I extends Tagged, D>(
  runnable: Runnable<C, S, M, I, D>,
  settings: Omit<Settings, 'self' | 'gateway'>,
  condense: Condense = (machine) => machine,
): (known?: readonly string[]) => C {
  return (known = settings.servers) => {
    const plain = runnable.config(settings.members, condense, known, leaseTimesFor(settings), settings.acceptQuorum);
    const c = runnable.withSyncSources?.(plain, settings.syncFrom ?? [], settings.election / settings.heartbeat) ?? plain;
    return settings.followerReads === true ? (runnable.withFollowerReads?.(c) ?? c) : c;
  };
}

/**
 * Starts a server from the data on its disk, or as a new server if the disk is empty.
 * @throws Error if the data is damaged or does not match the settings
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

/** Like `createServer`, with the extra methods that the library needs. */
export function createEmbedded<C, S, M, I extends Tagged, D, V, O, R>(
  given: Settings,
  runnable: Runnable<C, S, M, I, D>,
  app: EmbeddedApplication<V, O, R>,
  world: World,
  tracer?: Tracer<S, M, I>,
): Embedded<V, O, R> {
  const followerReads = given.followerReads === true && runnable.withFollowerReads !== undefined;
  const settings = { ...given, followerReads, pipeline: Math.min(given.pipeline, runnable.mostOpen ?? given.pipeline) };
  const { self, servers, boundaries, sessionTimeout, acceptsUnlisted = false } = settings;
  const records = world.disk.read();
  const count = boundaries.length + 1;
  const stray = records.find(([key]) => key.group >= count);
  if (stray !== undefined) throw new Error(`the disk has records of group ${stray[0].group}, but there are only ${count} groups`);
  const own = Array.from({ length: count }, (): (typeof records)[number][] => []);
  for (const record of records)
    if (!isFormatRecord(record[0]) && !isLedgerRecord(record[0]) && !isDigestRecord(record[0])) own[record[0].group]?.push(record);
  return new LockstepServer(
    settings,
    app,
    world,
    runnable.name,
    () => tracer?.flush(),
    records,
    (parts) =>
      own.map((recordsOfGroup, group) => {
        const journal = app.digester && new Journal(app.digester, records, world);
        const machine = replicated(app, sessionTimeout, journal);
        const config = configFor(runnable, settings, condenser(app, sessionTimeout));
        const replica = openReplica({ runnable, self, group, servers, acceptsUnlisted, config, records: recordsOfGroup, tracer });
        return new Group({ ...parts, group, machine, replica, journal });
      }),
  );
}
