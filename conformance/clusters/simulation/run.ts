import { asGiven } from '../../../src/core/assert.ts';
import type { Tagged } from '../../../src/core/index.ts';
import { InvalidValueError } from '../../../src/node/library/errors.ts';
import type { GroupStatus } from '../../../src/node/server/contract/server.ts';
import { DiskFault } from '../../../src/node/server/simulation/disk.ts';
import {
  FAULT_KINDS,
  type FaultKind,
  isSuddenFault,
  NOISES,
} from '../../../src/node/server/simulation/faults.ts';
import type { Machines } from '../../../src/node/server/simulation/machines.ts';
import { realTimers, type World } from '../../../src/node/server/world/world.ts';
import { withProtocol } from '../../../src/replica/protocols/index.ts';
import type { Random } from '../../../src/replica/random.ts';
import { sumOf } from '../../support/index.ts';
import { Addresses } from './addresses.ts';
import { type Backup, Backups } from './backups.ts';
import { type Found, foundBy, type Situation, Violation } from './checks/findings.ts';
import { type Subject, startingWith } from './checks/replay.ts';
import { Clients, storeSubject } from './clients.ts';
import {
  allMembers,
  Cluster,
  type ClusterOptions,
  type Driver,
  electionAt,
  keysByGroup,
  leadersOf,
  type Node,
  type Workload,
} from './cluster.ts';
import { Deployment } from './deployment.ts';
import { EmptyDirectories } from './empty-directories.ts';
import { LateRestart } from './late-restart.ts';
import { LeaderFaults } from './leaders.ts';
import { librarySubject, Members } from './members.ts';
import { hasSuddenFaults, type Mix, mixOf } from './mix.ts';
import { OldDirectories } from './old-directories.ts';
import { OldMessages } from './old-messages.ts';
import { Operators } from './operators.ts';
import { type Activity, FEATURES, type Feature } from './pairs.ts';
import { Progress } from './progress.ts';
import { type ServerHooks, Servers } from './servers.ts';
import { SlowLinks } from './slow-links.ts';
import { SlowMachine } from './slow-machine.ts';
import { loadMachine } from './user-machine.ts';
import { WrongClock } from './wrong-clock.ts';

/**
 * One simulated run. Its seed determines the settings, the clients, the operators and the faults.
 */

export interface RunOptions extends ClusterOptions, ServerHooks {
  /** `mixed` is three or five, depending on the seed. */
  readonly nodes: number | 'mixed';
  /** The number of events that the replicas handle before the faults end. */
  readonly steps: number;
  readonly without?: readonly FaultKind[];
  /** The absolute path of a user's state machine, for the library's members to run. */
  readonly machine?: string | undefined;
  /** Replaces some of the seed's choices. */
  readonly mix?: Partial<Mix>;
}

/** The counters that add up over several runs. */
export interface Counts {
  /**
   * The number of events that the replicas handled. Each event is one or more actions of the
   * specification.
   */
  readonly steps: number;
  /** Simulated milliseconds. */
  readonly time: number;
  readonly elections: number;
  /** The number of committed entries. */
  readonly committed: number;
  readonly answered: number;
  readonly unanswered: number;
}

const COUNTS = ['steps', 'time', 'elections', 'committed', 'answered', 'unanswered'] as const;

export function totalCounts(...runs: readonly Counts[]): Counts {
  return asGiven(Object.fromEntries(COUNTS.map((name) => [name, sumOf(runs, (run) => run[name])])));
}

/** Adds up the counts that have the same key. */
export function totalsByKey<K>(counts: readonly (readonly [K, number])[]): ReadonlyMap<K, number> {
  const totals = new Map<K, number>();
  for (const [key, count] of counts) totals.set(key, (totals.get(key) ?? 0) + count);
  return totals;
}

export interface RunReport extends Counts {
  readonly seed: number;
  readonly faults: ReadonlyMap<FaultKind, number>;
  readonly situations: ReadonlyMap<Situation, number>;
  /** The pairs of features, operations and faults that overlapped. */
  readonly pairs: ReadonlySet<string>;
  /** True if the linearizability check reached its limit on some key. */
  readonly isUnjudged: boolean;
  readonly violation: Found | undefined;
}

/** The faults end after this much simulated time, even if there were fewer steps than requested. */
const MAX_FAULT_MS = 120_000;
/** The cluster must recover within this much simulated time after the faults end. */
const MAX_RECOVERY_MS = 60_000;
/** The simulated time between two checks for recovery. */
const POLL_MS = 10;
/** The clients stop after this many more operations have been answered. */
const ANSWERS_AFTER_FAULTS = 8;
/**
 * Slow links are judged for `length` election timeouts, once the cluster has been calm for `after`
 * of them.
 */
const TRIAL = { after: 4, length: 15 } as const;
/** The election timeouts for which a successor may keep its office (docs/operating.md). */
const PROBATION = 30;

/**
 * Runs one seed. If its operator restores a backup, the new cluster runs after the old one, and
 * writes no trace logs.
 */
export async function simulate(options: RunOptions): Promise<RunReport> {
  const mix = await mixFor(options);
  const run = new Run(options, mix);
  const report = await run.report();
  const backup = mix.operations.includes('restore') ? run.backups?.latest : undefined;
  if (report.violation !== undefined || backup === undefined) return report;
  const { trace: _, ...untraced } = options;
  options.say?.('a new cluster starts from the last backup');
  const growing = { ...mix, spares: mix.nodes - 1, changes: mix.server.election };
  return joined(report, await new Run(untraced, growing, backup).report());
}

/** The seed's choices, without those that the options rule out. */
async function mixFor(options: RunOptions): Promise<Mix> {
  const { protocol, nodes, groups } = options;
  const mix = { ...mixOf(options.seed, options.without ?? []), ...options.mix };
  // The library has only one group.
  const sample = groups === 1 ? mix.machine : undefined;
  const machine = options.machine === undefined ? sample : await loadMachine(options.machine);
  // Derived versions would change the paths in the errors of a user's machine.
  const isRuledOut = (kind: FaultKind): boolean =>
    kind === 'upgrade'
      ? options.machine !== undefined
      : kind === 'mixed-leases' && protocol !== 'raft';
  return {
    ...mix,
    machine,
    nodes: nodes === 'mixed' ? mix.nodes : nodes,
    leaseReads: mix.leaseReads && protocol === 'raft',
    preference: protocol === 'pull-raft' ? mix.preference : 0,
    hasExpiry: mix.hasExpiry && machine === undefined,
    operations: mix.operations.filter((kind) => !isRuledOut(kind)),
  };
}

function joined(first: RunReport, second: RunReport): RunReport {
  return {
    ...second,
    ...totalCounts(first, second),
    faults: totalsByKey([...first.faults, ...second.faults]),
    situations: totalsByKey([...first.situations, ...second.situations]),
    pairs: new Set([...first.pairs, ...second.pairs]),
  };
}

class Run implements Driver {
  readonly backups: Backups | undefined;
  private readonly cluster: Cluster;
  private readonly options: RunOptions;
  /** The state that the bootstrap node of a restored cluster starts with. */
  private readonly backup: Backup | undefined;
  private readonly random: Random;
  private readonly deployment: Deployment;
  private readonly addresses: Addresses | undefined;
  private readonly slowLinks: SlowLinks | undefined;
  private readonly progress: Progress;
  private readonly servers: Pick<
    Servers<unknown, unknown, unknown, Tagged, unknown>,
    'start' | 'look' | 'rolledBack'
  >;
  private readonly workload: Workload;
  private readonly operators: Operators;
  private readonly oldDirectories: OldDirectories;
  private readonly emptyDirectories: EmptyDirectories;
  private readonly oldMessages: OldMessages;
  private readonly leaderFaults: LeaderFaults;
  private readonly wrongClock: WrongClock;
  /** The simulated time of the last check after the faults, and how long the recovery has taken. */
  private polledAt = 0;
  private recoveryTime = 0;

  constructor(options: RunOptions, mix: Mix, backup?: Backup) {
    const { machine: user, operations } = mix;
    const keys = keysByGroup(options.groups);
    const subject = asGiven<Subject<unknown, unknown, unknown>>(
      user === undefined ? storeSubject(keys.flat()) : librarySubject(user),
    );
    const cluster = new Cluster(options, mix, subject, this, backup);
    this.cluster = cluster;
    this.options = options;
    this.backup = backup;
    this.random = cluster.random('probes');
    this.progress = new Progress(cluster, (leader) => this.workload.probe(leader, 0, 'read'));

    const version =
      user === undefined && !operations.includes('upgrade')
        ? subject.lastVersion
        : (backup?.().version ?? 1);
    this.deployment = new Deployment(cluster, subject, version);
    this.addresses =
      user !== undefined && operations.includes('move') ? new Addresses(cluster) : undefined;
    const slowLinks = mix.plan.kinds.includes('slow-link') ? new SlowLinks(cluster) : undefined;
    this.slowLinks = slowLinks;
    cluster.padding = slowLinks && (() => slowLinks.padding());
    this.servers = withProtocol<Run['servers']>(
      options.protocol,
      (runnable, traced) => new Servers(runnable, traced, cluster, options),
    );

    const programs = user && new Members(cluster, user, this.addresses);
    this.workload = programs ?? new Clients(cluster, keys);
    const random = cluster.random('operators');
    const backups = programs && new Backups(cluster, user, random);
    this.backups = backups;
    this.operators = new Operators(cluster, this.workload, random, {
      settings: () => this.deployment.retune(),
      upgrade: () => this.deployment.upgrade(),
      ...(backups && {
        move: () => programs.move(),
        export: () => backups.export(programs),
        restore: () => backups.salvage(),
      }),
    });

    this.oldDirectories = new OldDirectories(cluster, (name, isEmpty) =>
      this.servers.rolledBack(name, isEmpty),
    );
    this.emptyDirectories = new EmptyDirectories(cluster, this.oldDirectories);
    this.oldMessages = new OldMessages(cluster);
    this.leaderFaults = new LeaderFaults(cluster);
    this.wrongClock = new WrongClock(cluster);
  }

  async report(): Promise<RunReport> {
    const { workload } = this;
    const { watch, findings } = this.cluster;
    let violation: Found | undefined;
    let isUnjudged = false;
    try {
      await this.injectFaults();
      await this.recover();
      isUnjudged = workload.judge?.() === false;
    } catch (error) {
      violation = foundBy(error);
    }
    if (violation?.kind !== 'safety') violation = findings.deferred ?? violation;
    const { answered, unanswered } = workload;
    const { steps, elections, committed } = watch;
    const counts = {
      steps,
      time: this.cluster.machines.now,
      elections,
      committed,
      answered,
      unanswered,
    };
    const reached = {
      faults: this.cluster.faults.counts,
      situations: findings.situations,
      pairs: this.cluster.overlaps.pairs,
    };
    return { seed: this.options.seed, ...counts, ...reached, isUnjudged, violation };
  }

  began(activity: Activity): void {
    this.operators.began(activity);
  }

  handled(name: string): void {
    this.servers.look(name);
    this.oldDirectories.handled(name);
    this.deployment.handled(name);
    this.progress.handled(name);
    this.wrongClock.handled(name);
    this.cluster.overlaps.look();
  }

  ended(name: string, error: Error | undefined): void {
    if (error instanceof InvalidValueError)
      throw new Violation('safety', 'CodecRestores', error.message);
    // Only a disk fault or an outdated version may make a server stop itself.
    if (
      error !== undefined &&
      !(error instanceof DiskFault || error.cause instanceof DiskFault) &&
      !this.deployment.excuses(name, error)
    )
      throw error;
    this.cluster.say(`${name} has ended${error === undefined ? '' : `: ${error.message}`}`);
    this.deployment.ended(name);
    this.workload.ended(name);
    this.cluster.faults.bootLater(name);
  }

  start(name: string, world: World): Node {
    return (
      this.slowLinks?.start(world, (own) => this.startServer(name, own)) ??
      this.startServer(name, world)
    );
  }

  private startServer(name: string, given: World): Node {
    const faulty = { ...given, send: this.oldMessages.sender(name, given.send) };
    const { app, world } = this.deployment.program(name, faulty);
    const { settings, version } = this.deployment.of(name);
    const backup =
      this.cluster.isRestoring && name === this.cluster.machines.names[0] ? this.backup : undefined;
    this.deployment.started(name);
    this.oldDirectories.started(name);
    const start = (own: World): Node =>
      this.servers.start(name, own, startingWith(app, backup?.()), settings);
    const node = this.addresses?.start(name, world, start) ?? start(world);
    this.workload.started?.(name, node, world, version);
    if (backup !== undefined) this.workload.snapshot?.(name, () => this.open());
    return node;
  }

  /** Opens the cluster to its users. */
  private open(): void {
    const { mix, overlaps, happened } = this.cluster;
    const features: Record<Feature, boolean> = {
      library: mix.machine !== undefined,
      store: mix.machine === undefined,
      expiry: mix.hasExpiry,
      'sync-preferences': mix.preference > 0,
      'restored-cluster': this.cluster.isRestoring,
    };
    this.cluster.isRestoring = false;
    overlaps.last([
      this.options.protocol,
      ...FEATURES.filter((name) => features[name]),
      ...NOISES.filter((kind) => mix.plan.kinds.includes(kind)),
    ]);
    if (mix.operations.includes('mixed-leases'))
      happened('mixed-leases', 'each server has its own settings for leases', () => false);
    if (mix.hasOldDirectories) this.oldDirectories.begin();
    if (mix.hasEmptyDirectories && mix.changes > 0) this.emptyDirectories.begin();
  }

  elected(name: string, group: number): void {
    this.wrongClock.elected(name);
    this.oldMessages.elected(name);
    this.leaderFaults.elected(name, group);
    this.operators.elected(group);
    // A new leader may not know yet what is committed, and its first write makes the state of the
    // old leader stale.
    for (const kind of ['read', 'write'] as const)
      if (this.random.chance(0.6)) this.workload.probe(name, group, kind);
  }

  /** Runs events until the condition holds or the simulated time reaches `end`. */
  private async advance(end: number, isDone: () => boolean = () => false): Promise<void> {
    while (!isDone() && this.cluster.machines.step(end))
      if (this.workload.takeSettled?.() === true) await new Promise<void>(realTimers.soon);
  }

  private async injectFaults(): Promise<void> {
    const { machines, faults, watch, happened } = this.cluster;
    if (!this.cluster.isRestoring) this.open();
    const skew = this.cluster.mix.hasExpiry ? 2 * this.cluster.mix.pause : 0;
    if (skew > 0)
      for (const name of machines.names)
        machines.setClock(name, { ahead: this.random.between(-skew, skew) });
    for (const name of machines.names) machines.boot(name);
    // A busy cluster can use up its steps before the first fault, so the run waits for that fault
    // if one can come.
    const awaitsFault = (): boolean =>
      hasSuddenFaults(this.cluster.mix) && ![...faults.counts.keys()].some(isSuddenFault);
    await this.advance(MAX_FAULT_MS, () => watch.steps >= this.options.steps && !awaitsFault());
    this.cluster.overlaps.end();
    if (this.cluster.mix.hasBlackout) {
      happened('crash', 'all machines lose their power', () => true);
      for (const name of machines.names) machines.crash(name);
    }
    for (const source of [
      this.deployment,
      faults,
      this.operators,
      this.oldDirectories,
      this.emptyDirectories,
      this.oldMessages,
      this.leaderFaults,
      this.wrongClock,
    ])
      source.end();
  }

  /**
   * Waits after the faults until every client is answered and all members have caught up with the
   * leader.
   * @throws Violation
   */
  private async recover(): Promise<void> {
    const { workload, slowLinks } = this;
    this.polledAt = this.cluster.machines.now;
    const answered = workload.answered + ANSWERS_AFTER_FAULTS;
    await this.wait('hardly any client gets an answer', () => workload.answered >= answered);
    if (!this.emptyDirectories.haveReturned)
      await this.wait('an emptied server has no vote', () => this.emptyDirectories.haveReturned);
    if (slowLinks !== undefined) {
      await this.judgeSlowLinks(slowLinks);
      if (this.cluster.mix.hasSlowMachine) await this.judgeSlowMachine(slowLinks);
    } else await this.judgeLateRestart();
    workload.end();
    await this.wait('clients wait', () => workload.waiting === 0);
    // The target is fixed, because the renewals of short sessions keep the log growing.
    const committed = this.cluster.groups.map((_, g) => this.cluster.watch.committedIn(g));
    await this.wait('some servers do not know everything that is committed', () =>
      committed.every((index, g) => agree(this.cluster, g, index)),
    );
    await this.wait('the servers have not migrated', () => this.deployment.hasMigrated());
    workload.readAll();
    await this.wait('clients wait for reads', () => workload.waiting === 0);
    for (const { replay } of this.cluster.groups) replay.checkAnswers();
  }

  /** @throws Violation */
  private async judgeLateRestart(): Promise<void> {
    const { cluster, workload } = this;
    if (!cluster.mix.plan.kinds.includes('clock-jump')) return;
    if (this.options.without?.includes('crash') === true) return;
    const [leader] = leadersOf(cluster.machines, 0);
    if (leader === undefined || leader.voters.length < 3) return;
    // No message survives a long outage, but the simulated one takes only a millisecond.
    const { names, network } = cluster.machines;
    const reconnect = network.separate(names, names);
    await this.poll(cluster.machines.hasPassed(10 * cluster.settings.election));
    reconnect();
    const trial = new LateRestart(cluster, leader);
    await this.poll(() => {
      trial.check();
      return trial.haveAllArrived();
    });
    const answered = workload.answered + ANSWERS_AFTER_FAULTS;
    await this.wait('hardly any client gets an answer after the late restart', () => {
      trial.check();
      return workload.answered >= answered;
    });
  }

  /** @throws Violation */
  private async judgeSlowLinks(slowLinks: SlowLinks): Promise<void> {
    await this.calmDown(slowLinks);
    slowLinks.beginTrial();
    const end = this.polledAt + TRIAL.length * this.cluster.settings.election;
    await this.poll(() => this.polledAt >= end);
    slowLinks.endTrial();
  }

  /** @throws Violation */
  private async judgeSlowMachine(slowLinks: SlowLinks): Promise<void> {
    const { cluster } = this;
    await this.calmDown(slowLinks);
    const [leader] = leadersOf(cluster.machines, 0);
    // Without the slow machine, two voters would be no majority.
    if (leader === undefined || leader.voters.length < 3) return;
    // The successor of a leader that has stepped down does not make way for some time.
    if (slowLinks.hasLeaderResigned) {
      const end = this.polledAt + PROBATION * electionAt(cluster, leader.name);
      await this.poll(() => this.polledAt >= end);
    }
    const trial = new SlowMachine(cluster, this.workload, leader);
    await this.poll(() => trial.isDecided);
    trial.end();
  }

  /**
   * Calm must last, because a timeout that a fault has caused may still be on its way, and because
   * a leader remembers late commits for three of its own election timeouts.
   */
  private async calmDown(slowLinks: SlowLinks): Promise<void> {
    slowLinks.stopLargeCommands();
    const { machines } = this.cluster;
    const election = Math.max(...machines.names.map((name) => electionAt(this.cluster, name)));
    let calmSince = this.polledAt;
    await this.wait('the slow links still keep a server from its leader', () => {
      if (!slowLinks.isCalm()) calmSince = this.polledAt;
      return this.polledAt - calmSince >= TRIAL.after * election;
    });
  }

  /**
   * Waits for a step of the recovery. All steps share one time limit, which leaves out the trials.
   * @throws Violation
   */
  private async wait(what: string, isDone: () => boolean): Promise<void> {
    await this.poll(() => {
      this.recoveryTime += POLL_MS;
      if (isDone()) return true;
      if (this.recoveryTime < MAX_RECOVERY_MS) return false;
      throw new Violation(
        'liveness',
        'Recovers',
        `${MAX_RECOVERY_MS / 1000} s after the faults ${what}: ${stateOf(this.cluster.machines)}`,
      );
    });
  }

  private async poll(isDone: () => boolean): Promise<void> {
    do {
      this.polledAt += POLL_MS;
      await this.advance(this.polledAt);
    } while (!isDone());
  }
}

/** Returns true if all members of a group agree on the leader and have applied this index. */
function agree(cluster: Cluster, group: number, index: number): boolean {
  return allMembers(cluster, group, (_, { server }, leader) => {
    const status = server.status().groups[group];
    return (
      status?.leader === leader.name && status.applied >= index && status.recovery === undefined
    );
  });
}

function stateOf(machines: Machines<Node>): string {
  const statusText = ({ role, term, leader, applied, voters, recovery }: GroupStatus): string =>
    `${role} of term ${term}, leader ${leader ?? 'unknown'}, applied ${applied}, voters ${voters.join(' ')}${recovery ? `, ${recovery.state}` : ''}`;
  const texts = machines.names.map(
    (name) =>
      `${name}: ${machines.process(name)?.server.status().groups.map(statusText).join('; ')}`,
  );
  return texts.join('. ');
}

/**
 * Shrinks a failing run. It drops each kind of fault in turn and then halves the steps, as long as
 * the same property still fails.
 * @param run runs one seed
 * @returns the options of the smallest failing run, or the given options if nothing can be removed
 */
export async function minimized(
  options: RunOptions,
  run: (options: RunOptions) => Promise<RunReport>,
): Promise<RunOptions> {
  const property = (await run(options)).violation?.property;
  if (property === undefined) return options;
  const fails = async (tried: RunOptions): Promise<boolean> =>
    (await run(tried)).violation?.property === property;
  let best = options;
  for (const kind of FAULT_KINDS) {
    if (best.without?.includes(kind) === true) continue;
    const tried = { ...best, without: [...(best.without ?? []), kind] };
    if (await fails(tried)) best = tried;
  }
  for (let steps = Math.floor(best.steps / 2); steps > 0; steps = Math.floor(steps / 2)) {
    if (!(await fails({ ...best, steps }))) break;
    best = { ...best, steps };
  }
  return best;
}
