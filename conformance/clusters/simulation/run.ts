import { asGiven } from '../../../src/core/assert.ts';
import { assert, type Tagged } from '../../../src/core/index.ts';
import type { GroupStatus } from '../../../src/node/server/server.ts';
import { FAULT_KINDS, type FaultKind, Faults, NOISES } from '../../../src/node/server/simulation/faults.ts';
import { DiskFault, Machines } from '../../../src/node/server/simulation/machines.ts';
import { realTimers, type World } from '../../../src/node/server/world/world.ts';
import { type ProtocolName, withProtocol } from '../../../src/replica/protocols/index.ts';
import { type Random, randomOf } from '../../../src/replica/random.ts';
import { Addresses } from './addresses.ts';
import { type Backup, Backups } from './backups.ts';
import { Findings, type Found, foundBy, type Situation, Violation } from './checks/findings.ts';
import { ReadRounds } from './checks/reads.ts';
import { type Call, Replay, type Subject, startingWith } from './checks/replay.ts';
import { PROPERTIES, Watch } from './checks/watch.ts';
import { Clients, storeSubject } from './clients.ts';
import { allMembers, type Cluster, type Happened, leadersOf, type Workload } from './cluster.ts';
import { Deployment } from './deployment.ts';
import { LeaderFaults } from './leaders.ts';
import { librarySubject, Members } from './members.ts';
import { type Mix, mixOf } from './mix.ts';
import { OldFolders } from './old-folders.ts';
import { OldMessages } from './old-messages.ts';
import { Operators } from './operators.ts';
import { FEATURES, type Feature, Overlaps } from './pairs.ts';
import { Progress } from './progress.ts';
import { type GroupChecks, type Node, type Plant, Servers } from './servers.ts';
import { loadMachine } from './user-machine.ts';

/** One simulated run. Its seed determines the settings, the clients, the operators and the faults. */

export interface RunOptions {
  readonly protocol: ProtocolName;
  readonly seed: number;
  /** `mixed` is three or five, depending on the seed. */
  readonly nodes: number | 'mixed';
  readonly groups: number;
  /** The number of events that the replicas handle before the faults end. */
  readonly steps: number;
  readonly without?: readonly FaultKind[];
  /** The absolute path of a user's state machine, for the library's members to run. */
  readonly machine?: string | undefined;
  /** Ends the run at the first violation of this property, even if it would otherwise go on. */
  readonly stopsAt?: string;
  /** Receives a line of text for everything that happens. */
  readonly say?: (text: string) => void;
  /** Receives each server's trace log, in whole lines. docs/trace-log.md describes the format. */
  readonly trace?: (server: string, text: string) => void;
  /** A bug to inject into the servers. */
  readonly plant?: Plant;
  /** Replaces some of the seed's choices. */
  readonly mix?: Partial<Mix>;
}

export interface RunReport {
  readonly seed: number;
  /** The number of events that the replicas handled. Each event is one or more actions of the specification. */
  readonly steps: number;
  /** Simulated milliseconds. */
  readonly time: number;
  readonly elections: number;
  /** The number of committed entries. */
  readonly committed: number;
  readonly answered: number;
  readonly unanswered: number;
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

/** Runs one seed. If its operator restores a backup, the new cluster runs after the old one, and writes no trace logs. */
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
    kind === 'upgrade' ? options.machine !== undefined : kind === 'mixed-leases' && protocol !== 'raft';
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
  const counts = ['steps', 'time', 'elections', 'committed', 'answered', 'unanswered'] as const;
  const summed = <K>(a: ReadonlyMap<K, number>, b: ReadonlyMap<K, number>): ReadonlyMap<K, number> =>
    new Map([...a, ...b].map(([key]) => [key, (a.get(key) ?? 0) + (b.get(key) ?? 0)]));
  return {
    ...second,
    ...Object.fromEntries(counts.map((name) => [name, first[name] + second[name]])),
    faults: summed(first.faults, second.faults),
    situations: summed(first.situations, second.situations),
    pairs: new Set([...first.pairs, ...second.pairs]),
  };
}

class Run implements Cluster {
  readonly machines: Machines<Node>;
  readonly watch: Watch;
  readonly findings: Findings;
  readonly overlaps: Overlaps = new Overlaps((activity) => this.operators.began(activity));
  readonly backups: Backups | undefined;
  /** The state that the founder of a restored cluster has not saved yet. */
  private unsaved: Backup | undefined;
  private readonly options: RunOptions;
  private readonly mix: Mix;
  private readonly random: Random;
  private readonly deployment: Deployment;
  private readonly addresses: Addresses | undefined;
  private readonly progress = new Progress(this, (leader) => this.workload.probe(leader, 0, 'read'));
  private readonly groups: readonly GroupChecks[];
  private readonly servers: Pick<Servers<unknown, unknown, unknown, Tagged, unknown>, 'start' | 'look' | 'rolledBack'>;
  private readonly workload: Workload;
  private readonly operators: Operators;
  private readonly faults: Faults<Node>;
  private readonly oldFolders: OldFolders;
  private readonly oldMessages: OldMessages;
  private readonly leaderFaults: LeaderFaults;

  constructor(options: RunOptions, mix: Mix, backup?: Backup) {
    const { protocol, seed, groups, plant, trace } = options;
    const { nodes, machine: user, operations } = mix;
    const { election, sessionTimeout, gateway } = mix.server;
    const names = Array.from({ length: nodes }, (_, n) => `n${n + 1}`);
    const members = names.slice(0, Math.max(1, nodes - mix.spares));
    // Each group has only two keys, because contention finds more bugs.
    const keys = Array.from({ length: groups }, (_, g) => [0, 1].map((n) => String.fromCharCode(97 + 2 * g + n)));
    const boundaries = keys.slice(1).map(([first = '']) => first);
    const findings = new Findings(options.stopsAt);
    const watch = new Watch(groups, members, PROPERTIES[protocol], findings, (name, group) => this.elected(name, group));
    const machines = new Machines(seed, names, (name, world) => this.start(name, world), this);
    [this.options, this.mix, this.findings, this.watch, this.machines] = [options, mix, findings, watch, machines];
    this.random = randomOf(seed, 'probes');
    this.unsaved = backup;
    const subject = asGiven<Subject<unknown, unknown, unknown>>(user === undefined ? storeSubject(keys.flat()) : librarySubject(user));
    this.groups = keys.map(() => {
      const rounds = new ReadRounds(findings);
      return { rounds, replay: new Replay({ subject, restored: backup, sessionTimeout, rounds, findings, now: () => machines.now }) };
    });
    const version = user === undefined && !operations.includes('upgrade') ? subject.lastVersion : (backup?.().version ?? 1);
    this.deployment = new Deployment(this, mix, subject, version, randomOf(seed, 'deployment'));
    this.addresses = user !== undefined && operations.includes('move') ? new Addresses(this, members) : undefined;
    const common = {
      ...mix.server,
      members,
      servers: names,
      boundaries,
      acceptsUnlisted: user !== undefined,
      followerReads: user !== undefined,
    };
    const sources = randomOf(seed, 'sources');
    // These preferences often form cycles, and they change at each restart.
    const syncFrom = (self: string): readonly string[] => names.filter((name) => name !== self && sources.chance(mix.preference));
    const parts = {
      protocol,
      common,
      syncFrom,
      machines,
      watch,
      findings,
      groups: this.groups,
      plant,
      trace,
      say: options.say && this.say,
    };
    this.servers = withProtocol<Run['servers']>(protocol, (runnable, traced) => new Servers(runnable, traced, parts));
    const { addresses, deployment } = this;
    const programs = user && new Members(this, { user, addresses, pause: mix.pause, timeout: gateway.patience }, randomOf(seed, 'clients'));
    const workload = programs ?? new Clients(this, { ...mix, count: nodes + groups, keys }, randomOf(seed, 'clients'));
    const [random, replay] = [randomOf(seed, 'operators'), this.replayOf(0)];
    const backups = programs && new Backups({ cluster: this, programs, user, replay, random, members, protocol, sessionTimeout });
    [this.workload, this.backups] = [workload, backups];
    const tasks = {
      settings: () => deployment.retune(),
      upgrade: () => deployment.upgrade(),
      ...(backups && { move: () => programs.move(), export: () => backups.export(), restore: () => backups.salvage() }),
    };
    this.operators = new Operators({ cluster: this, workload, mix, groups, random, tasks, strike: () => this.faults.strike(random) });
    this.faults = new Faults(mix.plan, machines, () => leadersOf(machines, 0)[0]?.name, this.say);
    this.faults.onEpisode = (kind, isOver) => this.overlaps.begin(kind, isOver);
    const { happened, restored } = this;
    this.oldFolders = new OldFolders({ machines, watch, election, random: randomOf(seed, 'old folders'), restored });
    this.oldMessages = new OldMessages({ ...mix.messages, machines, election, random: randomOf(seed, 'old messages'), happened });
    this.leaderFaults = new LeaderFaults({
      ...mix.leaders,
      hasChains: protocol === 'pull-raft',
      cluster: this,
      election,
      random: randomOf(seed, 'leaders'),
    });
  }

  readonly say = (text: string): void => this.options.say?.(`${this.machines.now.toFixed(2).padStart(10)} ${text}`);

  get isRestoring(): boolean {
    return this.unsaved !== undefined;
  }

  readonly happened: Happened = (kind, text, isOver) => {
    this.say(text);
    this.faults.count(kind);
    this.overlaps.begin(kind, isOver);
  };

  private readonly restored = (name: string, hasRecovered: () => boolean): void => {
    this.servers.rolledBack(name);
    this.happened('old-folder', `an old folder of ${name} comes back`, hasRecovered);
  };

  async report(): Promise<RunReport> {
    const { watch, findings, workload } = this;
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
    const counts = { steps, time: this.machines.now, elections, committed, answered, unanswered };
    const reached = { faults: this.faults.counts, situations: findings.situations, pairs: this.overlaps.pairs };
    return { seed: this.options.seed, ...counts, ...reached, isUnjudged, violation };
  }

  begin(group: number, client: string, caller?: object): Call {
    return this.replayOf(group).begin(client, caller);
  }

  private replayOf(group: number): GroupChecks['replay'] {
    const checks = this.groups[group];
    assert(checks !== undefined, 'a client uses an unknown group');
    return checks.replay;
  }

  handled(name: string): void {
    this.servers.look(name);
    this.oldFolders.handled(name);
    this.deployment.handled(name);
    this.progress.handled(name);
    this.overlaps.look();
  }

  ended(name: string, error: Error | undefined): void {
    // Only a disk fault or an outdated version may make a server stop itself.
    if (error !== undefined && !(error instanceof DiskFault) && !this.deployment.excuses(name, error)) throw error;
    this.say(`${name} has ended${error === undefined ? '' : `: ${error.message}`}`);
    this.workload.ended(name);
    this.faults.bootLater(name);
  }

  private start(name: string, { chunks, ...given }: World): Node {
    const faulty = { ...given, ...(this.mix.hasChunks && chunks && { chunks }), send: this.oldMessages.sender(name, given.send) };
    const { app, world } = this.deployment.program(name, faulty);
    const { settings, version } = this.deployment.of(name);
    const backup = name === this.machines.names[0] ? this.unsaved : undefined;
    this.oldFolders.started(name);
    const start = (own: World): Node => this.servers.start(name, own, startingWith(app, backup?.()), settings);
    const node = this.addresses?.start(name, world, start) ?? start(world);
    this.workload.started?.(name, node, world, version);
    if (backup !== undefined) this.workload.snapshot?.(name, () => this.open());
    return node;
  }

  /** Opens the cluster to its users. */
  private open(): void {
    const { mix, overlaps } = this;
    const features: Record<Feature, boolean> = {
      library: mix.machine !== undefined,
      store: mix.machine === undefined,
      expiry: mix.hasExpiry,
      leases: this.machines.names.some((name) => this.deployment.of(name).settings.leaseReads),
      pipelining: this.machines.names.some((name) => this.deployment.of(name).settings.pipeline > 1),
      'whole-snapshots': !mix.hasChunks,
      'sync-preferences': mix.preference > 0,
      'restored-cluster': this.isRestoring,
    };
    this.unsaved = undefined;
    overlaps.last([
      this.options.protocol,
      ...FEATURES.filter((name) => features[name]),
      ...NOISES.filter((kind) => mix.plan.kinds.includes(kind)),
    ]);
    if (mix.operations.includes('mixed-leases')) this.happened('mixed-leases', 'each server has its own settings for leases', () => false);
    if (mix.hasOldFolders) this.oldFolders.begin();
  }

  private elected(name: string, group: number): void {
    this.oldMessages.elected(name);
    this.leaderFaults.elected(name, group);
    this.operators.elected(group);
    // A new leader may not know yet what is committed, and its first write makes the state of the old leader stale.
    for (const kind of ['read', 'write'] as const) if (this.random.chance(0.6)) this.workload.probe(name, group, kind);
  }

  /** Runs events until the condition holds or the simulated time reaches `end`. */
  private async advance(end: number, isDone: () => boolean = () => false): Promise<void> {
    while (!isDone() && this.machines.step(end)) if (this.workload.takeSettled?.() === true) await new Promise<void>(realTimers.soon);
  }

  private async injectFaults(): Promise<void> {
    const { machines, faults, watch } = this;
    if (!this.isRestoring) this.open();
    const skew = this.mix.hasExpiry ? 2 * this.mix.pause : 0;
    if (skew > 0) for (const name of machines.names) machines.setClock(name, { ahead: this.random.between(-skew, skew) });
    for (const name of machines.names) machines.boot(name);
    const hasFaults = (): boolean => [...faults.counts.keys()].some((kind) => !NOISES.some((noise) => noise === kind));
    await this.advance(MAX_FAULT_MS, () => watch.steps >= this.options.steps && hasFaults());
    this.overlaps.end();
    if (this.mix.hasBlackout) {
      this.happened('crash', 'all machines lose their power', () => true);
      for (const name of machines.names) machines.crash(name);
    }
    for (const source of [this.deployment, faults, this.operators, this.oldFolders, this.oldMessages, this.leaderFaults]) source.end();
  }

  /** Waits after the faults until every client is answered and all members have caught up with the leader. @throws Violation */
  private async recover(): Promise<void> {
    const { machines, workload } = this;
    let time = machines.now;
    const end = time + MAX_RECOVERY_MS;
    const wait = async (what: string, isDone: () => boolean): Promise<void> => {
      do {
        if (time >= end)
          throw new Violation('liveness', 'Recovers', `${MAX_RECOVERY_MS / 1000} s after the faults ${what}: ${stateOf(machines)}`);
        time += POLL_MS;
        await this.advance(time);
      } while (!isDone());
    };
    const answered = workload.answered + ANSWERS_AFTER_FAULTS;
    await wait('hardly any client gets an answer', () => workload.answered >= answered);
    workload.end();
    await wait('clients wait', () => workload.waiting === 0);
    // The target is fixed, because the renewals of short sessions keep the log growing.
    const committed = this.groups.map((_, g) => this.watch.committedIn(g));
    await wait('some servers do not know everything that is committed', () => committed.every((index, g) => agree(this, g, index)));
    await wait('the members have not migrated', () => this.deployment.hasMigrated());
    workload.readAll();
    await wait('clients wait for reads', () => workload.waiting === 0);
    for (const { replay } of this.groups) replay.checkAnswers();
  }
}

/** Returns true if all members of a group agree on the leader and have applied this index. */
function agree(cluster: Cluster, group: number, index: number): boolean {
  return allMembers(cluster, group, (_, { server }, leader) => {
    const status = server.status().groups[group];
    return status?.leader === leader.name && status.applied >= index && status.recovery === undefined;
  });
}

function stateOf(machines: Machines<Node>): string {
  const textOf = ({ role, term, leader, applied, voters, recovery }: GroupStatus): string =>
    `${role} of term ${term}, leader ${leader ?? 'unknown'}, applied ${applied}, voters ${voters.join(' ')}${recovery ? `, ${recovery.state}` : ''}`;
  const texts = machines.names.map((name) => `${name}: ${machines.process(name)?.server.status().groups.map(textOf).join('; ')}`);
  return texts.join('. ');
}

/**
 * Shrinks a failing run. It drops each kind of fault in turn and then halves the steps, as long as the same property still fails.
 * @param run runs one seed
 * @returns the options of the smallest failing run, or the given options if nothing can be removed
 */
export async function minimized(options: RunOptions, run: (options: RunOptions) => Promise<RunReport>): Promise<RunOptions> {
  const property = (await run(options)).violation?.property;
  if (property === undefined) return options;
  const fails = async (tried: RunOptions): Promise<boolean> => (await run(tried)).violation?.property === property;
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
