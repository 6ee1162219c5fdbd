import type { LoggedRequest, Reply } from '../../client/index.ts';
import { assert, type Tagged } from '../../core/index.ts';
import type { Condense, LeaseTimes, NewVoters, Runnable } from '../../replica/contract/runnable.ts';
import { membersOf } from '../../replica/elections.ts';
import type { Records } from '../../replica/records.ts';
import { openReplica, type Replica } from '../../replica/replica.ts';
import type { Tracer } from '../../replica/trace/tracer.ts';
import { Journal } from './checksums/journal.ts';
import { isChecksumRecord } from './checksums/track.ts';
import { type Application, type EmbeddedApplication, whyNotSend } from './contract/application.ts';
import type {
  Result,
  Server,
  SessionRequest,
  Settings,
  Status,
  Change as Wanted,
} from './contract/server.ts';
import { Membership } from './membership/membership.ts';
import { Control } from './monitoring/control.ts';
import { Reports } from './monitoring/reports.ts';
import { isLedgerRecord } from './recovery/ledger.ts';
import { Rollbacks } from './recovery/rollbacks.ts';
import { Cuts } from './requests/consistent-cuts.ts';
import { STOPPING, type Withdraw } from './requests/gateway.ts';
import { Group, type GroupParts } from './requests/group.ts';
import { type Components, Router } from './router.ts';
import { condenser, Replicated } from './state/state-machine.ts';
import { Dates } from './time/dates.ts';
import { Turns } from './turns.ts';
import { isFormatRecord, Versions } from './upgrades/versions.ts';
import type { Envelope } from './world/envelope.ts';
import type { Send } from './world/messages.ts';
import type { World } from './world/world.ts';

/** Access to the whole state of a server's groups. */
export interface Cutting<V> {
  /**
   * Returns the states of all groups at one moment. They include every write that was acknowledged
   * before the call.
   */
  cut(done: (result: Result<readonly V[]>) => void): void;
  /**
   * Returns the state of one group. It includes every write that was acknowledged before the call.
   */
  look(group: number, done: (result: Result<V>) => void): void;
  /**
   * Calls `see` with this server's copy of a group's state, now and after each applied entry.
   * Returns a function that unsubscribes.
   */
  watch(group: number, see: (value: V) => void): () => void;
}

/** A protocol, without its types. */
interface ProtocolBinding {
  readonly name: string;
  readonly open: (group: number, records: Records) => Replica;
  readonly flushTrace: () => void;
}

type SharedByGroups<V, O, R> = Omit<GroupParts<V, O, R>, 'replica' | 'machine' | 'group'>;

function openGroups<V, O, R>(
  shared: SharedByGroups<V, O, R>,
  protocol: ProtocolBinding,
  records: Records,
): readonly Group<V, O, R>[] {
  const { settings, app, world } = shared;
  const own = Array.from({ length: settings.boundaries.length + 1 }, (): Records[number][] => []);
  for (const record of records)
    if (!isFormatRecord(record[0]) && !isLedgerRecord(record[0]) && !isChecksumRecord(record[0]))
      own[record[0].group]?.push(record);
  return own.map((recordsOfGroup, group) => {
    const journal = app.digester && new Journal(app.digester, records, world);
    const machine = new Replicated(app, settings.sessionTimeout, journal);
    return new Group({
      ...shared,
      group,
      machine,
      replica: protocol.open(group, recordsOfGroup),
      journal,
    });
  });
}

/**
 * A server whose groups share one timer, one disk and one set of connections. This class builds its
 * components, and accepts the calls of its users.
 */
export class LockstepServer<V, O, R> implements Server<O, R>, Cutting<V>, Components<V, O, R> {
  readonly settings: Settings;
  readonly world: World;
  readonly app: Application<V, O, R>;
  readonly turns: Turns<V, O, R>;
  readonly groups: readonly Group<V, O, R>[];
  readonly firstGroup: Group<V, O, R>;
  readonly versions: Versions<V, O> | undefined;
  readonly reports: Reports;
  readonly dates: Dates;
  readonly rollbacks: Rollbacks;
  readonly cuts: Cuts<V>;
  readonly membership: Membership;
  readonly control: Control;
  private readonly router: Router<V, O, R> = new Router(this);
  private readonly protocol: string;

  constructor(
    settings: Settings,
    app: EmbeddedApplication<V, O, R>,
    world: World,
    protocol: ProtocolBinding,
  ) {
    this.settings = settings;
    this.app = app;
    this.world = world;
    this.protocol = protocol.name;
    const turns = new Turns(this, this.router, protocol.flushTrace);
    this.turns = turns;
    const records = world.disk.read();
    const stray = records.find(([key]) => key.group > settings.boundaries.length);
    if (stray !== undefined)
      throw new Error(
        `the disk has records of group ${stray[0].group}, but there are only ${settings.boundaries.length + 1} groups`,
      );
    const send: Send = (to, envelope) => turns.send(to, envelope);
    const shared = { settings, world, send, wake: () => turns.wake(), others: () => this.others() };
    const stored = records.find(([key]) => isFormatRecord(key))?.[1];
    this.versions =
      app.formats &&
      new Versions({ ...shared, formats: app.formats, stored, groups: () => this.groups });
    this.reports = new Reports({
      ...shared,
      positions: () => this.groups.map((g) => g.position()),
      clockAhead: () => this.firstGroup.clock.ahead,
    });
    this.dates = new Dates(world);
    const forGroups: SharedByGroups<V, O, R> = {
      ...shared,
      app,
      dates: this.dates,
      admit: (kind, op, leader) => this.versions?.admit(kind, op, leader) ?? 'send',
      guard: (f) => (turns.state === 'stopped' ? undefined : turns.guard(f)),
      sendAtOnce: (to, message) => this.router.transmit(to, [message]),
      transfers: new Set(),
    };
    const groups = openGroups(forGroups, protocol, records);
    assert(groups[0] !== undefined, 'a server has no group');
    this.groups = groups;
    this.firstGroup = groups[0];
    this.rollbacks = new Rollbacks({ ...shared, records, groups });
    this.cuts = new Cuts({
      self: settings.self,
      client: `${settings.gateway.client}.cuts`,
      groups,
      world,
      send,
    });
    this.membership = new Membership({ ...shared, group: this.firstGroup });
    this.control = new Control({
      ...shared,
      groups,
      reports: this.reports,
      rollbacks: this.rollbacks,
      cuts: this.cuts,
    });
    turns.begin();
  }

  /** See `Versions.settled`. */
  get format(): number | undefined {
    return this.versions?.settled;
  }

  submit(op: O, done: (result: Result<R>) => void): void {
    const refusal = whyNotSend(op, this.app);
    if (refusal !== undefined) return this.failAsRetryable(refusal, done);
    this.group(this.groupOf(this.app.key(op)), done)?.submit(op, done);
  }

  /** Like `submit`, but without a time limit and without the check that the operation is JSON. */
  enqueue(op: O, done: (result: Result<R>) => void): Withdraw {
    return this.group(0, done)?.submit(op, done, Number.POSITIVE_INFINITY) ?? (() => true);
  }

  /** See `Replica.meet`. */
  meet(server: string): void {
    for (const { replica } of this.groups) replica.meet(server);
  }

  request(
    group: number,
    { client, command }: SessionRequest<O>,
    done: (result: Result<Reply<R>>) => void,
  ): void {
    const request: LoggedRequest<O> =
      command === undefined
        ? { type: 'RegisterRequest', client }
        : { type: 'CommandRequest', client, ...command };
    const refusal = command && this.router.whyNotAppend(command.op);
    if (refusal !== undefined) return this.failAsRetryable(refusal, done);
    this.group(group, done)?.relay(request, done);
  }

  cut(done: (result: Result<readonly V[]>) => void): void {
    if (this.group(0, done) !== undefined) this.cuts.take(this.blamingDisk(done));
  }

  look(group: number, done: (result: Result<V>) => void): void {
    if (this.group(0, done) !== undefined) this.cuts.look(group, this.blamingDisk(done));
  }

  watch(group: number, see: (value: V) => void): () => void {
    return this.groups[group]?.watch((_, value) => see(value)) ?? (() => {});
  }

  groupOf(key: string): number {
    const after = this.settings.boundaries.findIndex((from) => key < from);
    return after < 0 ? this.settings.boundaries.length : after;
  }

  change(
    group: number,
    wanted: Wanted | NewVoters,
    done: (refusal: string | undefined) => void,
  ): void {
    const refusal = this.whyNoChange(group, wanted);
    if (refusal === undefined) this.groups[group]?.change(wanted, done);
    else this.world.soon(() => done(refusal));
  }

  status(): Status {
    const { self, members, boundaries } = this.settings;
    const groups = this.groups.map((g, n) => ({
      group: n,
      from: n === 0 ? '' : (boundaries[n - 1] ?? ''),
      ...this.turns.shown(g.status()),
      ...this.rollbacks.status(n),
    }));
    const clusterId = this.world.clusterId?.();
    const optional = {
      ...(clusterId !== undefined && { clusterId }),
      ...(this.versions && { format: this.versions.status() }),
    };
    return {
      self,
      protocol: this.protocol,
      members,
      groups,
      ...optional,
      ...this.turns.counts,
      ...this.router.counts,
    };
  }

  receive(from: string, envelopes: readonly Envelope[]): void {
    // During a stall, messages would pile up without a limit.
    if (this.turns.state === 'stopped' || this.control.disk.isStalled) return;
    this.turns.guard(() => this.router.receive(from, envelopes));
  }

  stop(done: () => void): void {
    this.turns.stop(done);
  }

  fail(error: Error): void {
    this.turns.fail(error);
  }

  /** All other servers that are listed, or are members of a group. */
  private others(): readonly string[] {
    const members = this.groups.flatMap(({ loop: { view } }) => membersOf(view));
    return [...new Set([...this.settings.servers, ...members])].filter(
      (name) => name !== this.settings.self,
    );
  }

  private whyNoChange(group: number, wanted: Wanted | NewVoters): string | undefined {
    if (this.groups[group] === undefined) return `there is no group ${group}`;
    if (this.turns.state !== 'running') return 'the server is stopping';
    const unknown = ('j' in wanted ? [wanted.j] : wanted.voters).find(
      (name) => !this.settings.servers.includes(name),
    );
    return unknown !== undefined && this.settings.acceptsUnlisted !== true
      ? `${unknown} is not a server that this one knows`
      : undefined;
  }

  private blamingDisk<T>(done: (result: Result<T>) => void): (result: Result<T>) => void {
    return (result) =>
      done(
        result.type === 'timeout'
          ? { ...result, message: this.control.disk.stall ?? result.message }
          : result,
      );
  }

  /**
   * `timeout` is the result that tells a caller that its operation was not executed, so a refusal
   * has that type too.
   */
  private failAsRetryable(message: string, done: (result: Result<never>) => void): void {
    this.world.soon(() => done({ type: 'timeout', message }));
  }

  /** Returns the group if the server still accepts requests. Otherwise it answers `done`. */
  private group(n: number, done: (result: Result<never>) => void): Group<V, O, R> | undefined {
    if (this.control.isRefusing) return void this.failAsRetryable(STOPPING, done);
    const found = this.turns.state === 'running' ? this.groups[n] : undefined;
    if (found === undefined) {
      const message =
        this.turns.state === 'running' ? `there is no group ${n}` : 'the server is stopping';
      this.world.soon(() => done({ type: 'stopped', message }));
    }
    return found;
  }
}

/** The default bound on clock drift, in percent. Real clocks drift by about 0.01 percent. */
const CLOCK_DRIFT = 20;

/**
 * Computes a lease time that ends on a slow clock before an election timeout ends on a fast one
 * (RaftLease!DriftAssumption). One millisecond is subtracted for each clock, because both are
 * rounded down.
 */
export function leaseTimesFor({
  election,
  leaseReads,
  clockDrift = CLOCK_DRIFT,
}: Pick<Settings, 'election' | 'leaseReads' | 'clockDrift'>): LeaseTimes | undefined {
  if (leaseReads !== true) return undefined;
  const electionTimeout = Math.ceil(election);
  const leaseTime =
    Math.floor(((electionTimeout - 1) * (100 - clockDrift)) / (100 + clockDrift)) - 1;
  return { electionTimeout, leaseTime: Math.max(0, leaseTime) };
}

/** Returns the protocol's constants, as a function of the servers that are known. */
export function configFor<C, S, M, I extends Tagged, D>(
  runnable: Runnable<C, S, M, I, D>,
  settings: Omit<Settings, 'self' | 'gateway'>,
  condense: Condense = (machine) => machine,
): (known?: readonly string[]) => C {
  return (known = settings.servers) => {
    const plain = runnable.config(
      settings.members,
      condense,
      known,
      leaseTimesFor(settings),
      settings.acceptQuorum,
    );
    const c =
      runnable.withSyncSources?.(
        plain,
        settings.syncFrom ?? [],
        settings.election / settings.heartbeat,
      ) ?? plain;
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
): LockstepServer<V, O, R> {
  const followerReads = given.followerReads === true && runnable.withFollowerReads !== undefined;
  const settings = {
    ...given,
    followerReads,
    pipeline: Math.min(given.pipeline, runnable.mostOpen ?? given.pipeline),
  };
  const { self, servers, sessionTimeout, acceptsUnlisted = false } = settings;
  const config = configFor(runnable, settings, condenser(app, sessionTimeout));
  return new LockstepServer(settings, app, world, {
    name: runnable.name,
    open: (group, records) =>
      openReplica({ runnable, self, group, servers, acceptsUnlisted, config, records, tracer }),
    flushTrace: () => tracer?.flush(),
  });
}
