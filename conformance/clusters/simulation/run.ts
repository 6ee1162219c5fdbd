import { asGiven } from '../../../src/core/assert.ts';
import { assert, type Tagged } from '../../../src/core/index.ts';
import type { GroupStatus } from '../../../src/node/server/server.ts';
import { FAULT_KINDS, type FaultKind, Faults, NOISES } from '../../../src/node/server/simulation/faults.ts';
import { DiskFault, Machines } from '../../../src/node/server/simulation/machines.ts';
import { realTimers, type World } from '../../../src/node/server/world/world.ts';
import { membersOf } from '../../../src/replica/elections.ts';
import { type ProtocolName, withProtocol } from '../../../src/replica/protocols/index.ts';
import { type Random, randomOf } from '../../../src/replica/random.ts';
import { Findings, type Found, foundBy, type Situation, Violation } from './checks/findings.ts';
import { ReadRounds } from './checks/reads.ts';
import { type Call, Replay, type Subject } from './checks/replay.ts';
import { PROPERTIES, Watch } from './checks/watch.ts';
import { Clients, storeSubject } from './clients.ts';
import { type Cluster, leadersOf, type Workload } from './cluster.ts';
import { LeaderFaults } from './leaders.ts';
import { librarySubject, Members } from './members.ts';
import { type Mix, mixOf } from './mix.ts';
import { OldFolders } from './old-folders.ts';
import { OldMessages } from './old-messages.ts';
import { Operators } from './operators.ts';
import { type GroupChecks, type Node, type Plant, Servers } from './servers.ts';
import { loadMachine, type UserMachine } from './user-machine.ts';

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
  /** True if the linearizability check reached its limit on some key. */
  readonly isUnjudged: boolean;
  readonly violation: Found | undefined;
}

/** The faults end after this much simulated time, even if there were fewer steps than requested. */
const MAX_FAULT_MS = 120_000;
/** The cluster must recover within this much simulated time after the faults end. */
const MAX_RECOVERY_MS = 60_000;
/** The maximum clock drift, in percent (src/node/server/simulation/faults.ts). */
const CLOCK_DRIFT = 15;
/** The simulated time between two checks for recovery. */
const POLL_MS = 10;
/** The clients stop after this many more operations have been answered. */
const ANSWERS_AFTER_FAULTS = 8;

/** Runs one seed. */
export async function simulate(options: RunOptions): Promise<RunReport> {
  const mix = { ...mixOf(options.seed, options.without ?? []), ...options.mix };
  // The library has only one group.
  const sample = options.groups === 1 ? mix.machine : undefined;
  return new Run(options, mix, options.machine === undefined ? sample : await loadMachine(options.machine)).report();
}

class Run implements Cluster {
  readonly machines: Machines<Node>;
  readonly watch: Watch;
  readonly findings: Findings;
  private readonly options: RunOptions;
  private readonly mix: Mix;
  private readonly random: Random;
  private readonly subject: Subject<unknown, unknown, unknown>;
  private readonly groups: readonly GroupChecks[];
  private readonly servers: Pick<Servers<unknown, unknown, unknown, Tagged, unknown>, 'start' | 'look' | 'rolledBack'>;
  private readonly workload: Workload;
  private readonly operators: Operators;
  private readonly faults: Faults<Node>;
  private readonly oldFolders: OldFolders;
  private readonly oldMessages: OldMessages;
  private readonly leaderFaults: LeaderFaults;

  constructor(options: RunOptions, mix: Mix, user: UserMachine | undefined) {
    const { protocol, seed, groups, plant, trace } = options;
    const nodes = options.nodes === 'mixed' ? mix.nodes : options.nodes;
    const { election, sessionTimeout, gateway } = mix.server;
    const names = Array.from({ length: nodes }, (_, n) => `n${n + 1}`);
    const members = names.slice(0, Math.max(1, nodes - mix.spares));
    // Each group has only two keys, because contention finds more bugs.
    const keys = Array.from({ length: groups }, (_, g) => [0, 1].map((n) => String.fromCharCode(97 + 2 * g + n)));
    const boundaries = keys.slice(1).map(([first = '']) => first);
    const leaseReads = protocol === 'raft' && mix.leaseReads;
    const findings = new Findings(options.stopsAt);
    const watch = new Watch(groups, members, PROPERTIES[protocol], findings, (name, group) => this.elected(name, group));
    const machines = new Machines(seed, names, (name, world) => this.start(name, world), this);
    [this.options, this.mix, this.findings, this.watch, this.machines] = [options, mix, findings, watch, machines];
    this.random = randomOf(seed, 'probes');
    this.subject = asGiven(user === undefined ? storeSubject(keys.flat()) : librarySubject(user));
    this.groups = keys.map(() => {
      const rounds = new ReadRounds(findings, leaseReads ? (election * (100 - CLOCK_DRIFT)) / (100 + CLOCK_DRIFT) : 0);
      return { rounds, replay: new Replay({ subject: this.subject, sessionTimeout, rounds, findings, now: () => machines.now }) };
    });
    const common = {
      ...mix.server,
      leaseReads,
      clockDrift: CLOCK_DRIFT,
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
    this.workload =
      user === undefined
        ? new Clients(this, { count: nodes + groups, keys, pause: mix.pause, padding: mix.padding }, randomOf(seed, 'clients'))
        : new Members(this, { user, pause: mix.pause, timeout: gateway.patience }, randomOf(seed, 'clients'));
    this.operators = new Operators(this, this.workload, mix.changes, groups, randomOf(seed, 'operators'));
    this.faults = new Faults(mix.plan, machines, () => leadersOf(machines, 0)[0]?.name, this.say);
    const { happened, restored } = this;
    this.oldFolders = new OldFolders({ machines, watch, election, random: randomOf(seed, 'old folders'), restored });
    this.oldMessages = new OldMessages({ ...mix.messages, machines, election, random: randomOf(seed, 'old messages'), happened });
    this.leaderFaults = new LeaderFaults({
      ...mix.leaders,
      hasChains: protocol === 'pull-raft',
      cluster: this,
      election,
      random: randomOf(seed, 'leaders'),
      happened,
    });
  }

  readonly say = (text: string): void => this.options.say?.(`${this.machines.now.toFixed(2).padStart(10)} ${text}`);

  private readonly happened = (kind: FaultKind, text: string): void => {
    this.say(text);
    this.faults.count(kind);
  };

  private readonly restored = (name: string): void => {
    this.servers.rolledBack(name);
    this.happened('old-folder', `an old folder of ${name} comes back`);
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
    return { seed: this.options.seed, ...counts, faults: this.faults.counts, situations: findings.situations, isUnjudged, violation };
  }

  begin(group: number, client: string, caller?: object): Call {
    const checks = this.groups[group];
    assert(checks !== undefined, 'a client uses an unknown group');
    return checks.replay.begin(client, caller);
  }

  handled(name: string): void {
    this.servers.look(name);
    this.oldFolders.handled(name);
  }

  ended(name: string, error: Error | undefined): void {
    // Only a disk fault may make a server stop itself.
    if (error !== undefined && !(error instanceof DiskFault)) throw error;
    this.say(`${name} has ended${error === undefined ? '' : `: ${error.message}`}`);
    this.workload.ended(name);
    this.faults.bootLater(name);
  }

  private start(name: string, { chunks, ...given }: World): Node {
    const world = { ...given, ...(this.mix.hasChunks && chunks && { chunks }), send: this.oldMessages.sender(name, given.send) };
    this.oldFolders.started(name);
    const node = this.servers.start(name, world, this.subject.app());
    this.workload.started?.(name, node, world);
    return node;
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
    if (this.mix.hasOldFolders) this.oldFolders.begin();
    for (const name of machines.names) machines.boot(name);
    const hasFaults = (): boolean => [...faults.counts.keys()].some((kind) => !NOISES.some((noise) => noise === kind));
    await this.advance(MAX_FAULT_MS, () => watch.steps >= this.options.steps && hasFaults());
    if (this.mix.hasBlackout) {
      this.happened('crash', 'all machines lose their power');
      for (const name of machines.names) machines.crash(name);
    }
    for (const source of [faults, this.operators, this.oldFolders, this.oldMessages, this.leaderFaults]) source.end();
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
    await wait('some servers do not know everything that is committed', () => committed.every((index, g) => agree(machines, g, index)));
    workload.readAll();
    await wait('clients wait for reads', () => workload.waiting === 0);
    for (const { replay } of this.groups) replay.checkAnswers();
  }
}

/** Returns true if all members of a group agree on the leader and have applied this index. */
function agree(machines: Machines<Node>, group: number, index: number): boolean {
  const statusOf = (name: string): GroupStatus | undefined => machines.process(name)?.server.status().groups[group];
  const [leader] = leadersOf(machines, group);
  if (leader === undefined) return false;
  return membersOf(leader)
    .map(statusOf)
    .every((status) => status?.leader === leader.name && status.applied >= index && status.recovery === undefined);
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
