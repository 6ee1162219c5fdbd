import { setImmediate as yieldToCallers } from 'node:timers/promises';
import { asGiven } from '../../core/assert.ts';
import { type ProtocolName, withProtocol } from '../../replica/protocols/index.ts';
import { DivergenceError } from '../server/checksums/digester.ts';
import { OptionError, settingsFor } from '../server/contract/options.ts';
import { createEmbedded } from '../server/create-server.ts';
import { type Clients, prepareStop } from '../server/planned-stop.ts';
import { Machines } from '../server/simulation/machines.ts';
import type { World } from '../server/world/world.ts';
import type { Apply, Codec, Inferred, Machine, Next, ResultOf } from './machine.ts';
import { type Host, type Member, MemberHandle } from './member.ts';
import { prepare } from './prepare.ts';
import { checkCommon, checkKeys } from './replicate.ts';
import { stateDifference } from './same-state.ts';
import { checkedData } from './saving.ts';

/** Real members on a simulated clock, network and disks, for tests of a user's state machine. */

export interface TestClusterOptions {
  /** The names of the initial members. Default: a, b and c. */
  readonly members?: readonly string[];
  /** Default: `raft`. */
  readonly protocol?: ProtocolName;
  /** The same seed and the same calls give the same run. Default: 1. */
  readonly seed?: number;
  /** The default time limit of calls, in simulated milliseconds. Default: 10,000. */
  readonly timeout?: number;
}

/**
 * A cluster in memory. Its clock runs only while a call waits, and jumps from one event to the
 * next. It needs no cleaning up. Members take snapshots after a few dozen commands, so that short
 * tests use the state's codec. Unlike real servers, they stop if it loses data.
 */
export interface TestCluster<S, C, R = undefined> {
  /** Simulated milliseconds since the start. */
  readonly now: number;
  /** Returns a server. A restart creates a new object, so call this again afterwards. */
  member(name: string): Member<S, C, R>;
  /** Waits until there is a leader that a majority follows. */
  leader(): Promise<Member<S, C, R>>;
  /** Lets simulated time pass. */
  advance(milliseconds: number): Promise<void>;
  /** Cuts these members off from all others, until `heal`. They still reach one another. */
  partition(...names: readonly string[]): void;
  heal(): void;
  /** Kills a server, like `kill -9`. The data on its disk survives. */
  crash(name: string): void;
  /**
   * Starts a server from its disk. A new name starts with an empty disk, and waits for `addMember`,
   * which takes any address.
   */
  start(name: string): Member<S, C, R>;
  /**
   * Deploys other code: servers that start from now on run this state machine, and running servers
   * keep theirs. Returns this cluster with the new types.
   */
  deploy<T, D, F extends Apply<T, D>>(machine: Inferred<T, D, F>): TestCluster<T, D, ResultOf<F>>;
  /**
   * Waits until all running servers have applied all commands, and gives their state.
   * @throws Error if a server has failed, if their states differ, or if they do not catch up in a
   *   simulated minute
   * @throws InvalidValueError if the state would not survive its codec
   */
  settle(): Promise<S>;
}

type Options<S, C> = Machine<S, C> & TestClusterOptions;

const KNOWN = [
  'initial',
  'apply',
  'codec',
  'version',
  'previous',
  'migrate',
  'digests',
  'members',
  'protocol',
  'seed',
  'timeout',
];
const SNAPSHOT_SIZE = 2000;
/** How long `leader` and `settle` wait, and how often they poll, in simulated milliseconds. */
const MAX_WAIT = 60_000;
const POLL = 10;
/** The maximum number of events before the simulation yields to the test's own code. */
const SLICE = 10_000;
/**
 * A server that cannot save its state fails after this many heartbeats. The others need it to
 * commit the same entries, so that they find the fault and delete their checksums too.
 */
const LAST_BEATS = 3;

/**
 * The environment of a server on a simulated machine. `lockstep simulate` uses it too. Unlike a
 * real server, this one fails if it cannot save its state, so that no test overlooks the fault.
 */
export function simulatedHost<S>(
  server: Host<S>['server'],
  world: World,
  track: () => () => void,
  stop: Host<S>['stop'],
): Host<S> {
  server.firstGroup.snapshots.onFailure = (error) =>
    void world.after(LAST_BEATS * server.settings.heartbeat, () => server.fail(error));
  return {
    server,
    after: world.after,
    soon: world.soon,
    afterCallers: world.soon,
    track,
    whyNotAt: () => undefined,
    stop,
  };
}

class SimulatedCluster<S, C, R> implements TestCluster<S, C, R> {
  private readonly options: Options<S, C>;
  /** The state machine of the members that start next. */
  private deployed: Machine<S, C>;
  /** Each server's latest run, even if it has ended. */
  private readonly runs: Map<
    string,
    { readonly machine: Machine<S, C>; readonly server: Host<S>['server'] }
  > = new Map();
  private readonly members: readonly string[];
  private readonly machines: Machines<Host<S>['server']>;
  private readonly handles: Map<string, MemberHandle<S, C, R>> = new Map();
  private readonly failures: Map<string, Error> = new Map();
  private readonly cuts: { readonly names: readonly string[]; mend: () => void }[] = [];
  /** For each server in a planned stop, a function to call when its process has ended. */
  private readonly stopping: Map<string, () => void> = new Map();
  private starts = 0;
  private calls = 0;
  private settled = 0;
  private isRunning = false;

  constructor(options: Options<S, C>) {
    const { members = ['a', 'b', 'c'], seed = 1 } = options;
    if (!Array.isArray(members))
      throw new OptionError("members must be a list of names, such as ['a', 'b', 'c']");
    checkKeys(options, KNOWN);
    checkCommon(members, options);
    [this.options, this.members] = [options, [...new Set(members)].toSorted()];
    this.deployed = options;
    this.machines = new Machines(seed, [], (name, world) => this.boot(name, world), {
      handled: () => {},
      ended: (name) => {
        this.handles.get(name)?.halt(`${name} has crashed`);
        this.stopping.get(name)?.();
      },
    });
    for (const name of this.members) this.start(name);
  }

  get now(): number {
    return this.machines.now;
  }

  member(name: string): Member<S, C, R> {
    const handle = this.handles.get(name);
    if (handle === undefined)
      throw new OptionError(`there is no member ${name}, only ${this.machines.names.join(', ')}`);
    return handle;
  }

  leader(): Promise<Member<S, C, R>> {
    return this.until('no leader was elected', () => this.findLeader());
  }

  advance(milliseconds: number): Promise<void> {
    if (!Number.isFinite(milliseconds) || milliseconds < 0)
      throw new OptionError('advance takes a number of milliseconds');
    const untrack = this.track();
    return new Promise((resolve) =>
      this.machines.after(milliseconds, () => {
        untrack();
        resolve();
      }),
    );
  }

  partition(...names: readonly string[]): void {
    for (const name of names) this.member(name);
    this.cuts.push({ names, mend: this.cutOff(names) });
  }

  heal(): void {
    for (const { mend } of this.cuts.splice(0)) mend();
  }

  crash(name: string): void {
    this.member(name);
    this.machines.crash(name);
  }

  start(name: string): Member<S, C, R> {
    checkCommon([name], {});
    if (!this.handles.has(name)) {
      this.machines.add(name);
      // A new machine is outside of all partitions.
      for (const cut of this.cuts) {
        cut.mend();
        cut.mend = this.cutOff(cut.names);
      }
    }
    this.failures.delete(name);
    try {
      this.machines.boot(name);
    } catch (error) {
      this.machines.crash(name);
      throw error;
    }
    return this.member(name);
  }

  deploy<T, D, F extends Apply<T, D>>(machine: Inferred<T, D, F>): TestCluster<T, D, ResultOf<F>> {
    checkKeys(machine, KNOWN);
    prepare(asGiven<Machine<T, D>>(machine));
    this.deployed = asGiven(machine);
    return asGiven(this);
  }

  async settle(): Promise<S> {
    const { leader, members } = await this.until('the servers did not catch up', () => {
      const [failure] = this.failures.values();
      // The states show where the members differ, which checksums cannot.
      if (failure instanceof DivergenceError)
        this.compare([...this.handles.values()], { cause: failure });
      if (failure !== undefined) throw failure;
      return this.findCaughtUp();
    });
    this.compare([leader, ...members]);
    const newest = members.reduce(
      (best, member) => (this.versionOf(member) > this.versionOf(best) ? member : best),
      leader,
    );
    const codec = this.codecOf(newest);
    if (codec !== undefined) checkedData(newest.state, codec, 'state');
    return newest.state;
  }

  private codecOf({ name }: Member<S, C, R>): Codec<S> | undefined {
    return this.runs.get(name)?.machine.codec?.state;
  }

  private versionOf({ name }: Member<S, C, R>): number {
    return this.runs.get(name)?.machine.version ?? 1;
  }

  /**
   * @throws Error if members with the same version of the code have different states after the same
   *   entry
   */
  private compare(members: readonly Member<S, C, R>[], options?: ErrorOptions): void {
    const progressKey = (member: Member<S, C, R>): string =>
      `${this.versionOf(member)} ${this.runs.get(member.name)?.server.status().groups[0]?.applied}`;
    for (const member of members) {
      const first = members.find((other) => progressKey(other) === progressKey(member)) ?? member;
      const difference = stateDifference(
        { state: first.state, codec: this.codecOf(first) },
        { state: member.state, codec: this.codecOf(member) },
        'state',
      );
      // `checkedData` explains a part that cannot be compared.
      if (difference?.isHidden === false)
        throw new Error(
          `${first.name} and ${member.name} differ at ${difference.path}: apply depends on more than its arguments, or a codec loses data`,
          options,
        );
    }
  }

  private boot(name: string, world: World): Host<S>['server'] {
    const { options } = this;
    const { protocol = 'raft' } = options;
    const peers = Object.fromEntries([...this.members, name].map((server) => [server, '']));
    const given = { self: name, peers, protocol, tuning: { snapshotSize: SNAPSHOT_SIZE } };
    const listed = settingsFor(
      given,
      { members: this.members.join(',') },
      `${name}.${++this.starts}`,
    );
    const settings = { ...listed, acceptsUnlisted: true, followerReads: true };
    const prepared = prepare(this.deployed, undefined, true);
    const server = withProtocol(protocol, (runnable) =>
      createEmbedded(settings, runnable, prepared.app, world),
    );
    const host = simulatedHost(
      server,
      world,
      () => this.track(),
      (halt, isIdle) => this.stop(name, server, { halt, isIdle }),
    );
    const handle = new MemberHandle<S, C, R>(name, prepared, host, options.timeout);
    // `settle` reports failures, so they need not end the process.
    handle.on('error', () => {});
    server.turns.onFailure((error) => this.failures.set(name, error));
    this.handles.set(name, handle);
    this.runs.set(name, { machine: this.deployed, server });
    return server;
  }

  /** Takes the steps of a real server's planned stop, unless the process ends first. */
  private async stop(name: string, server: Host<S>['server'], clients: Clients): Promise<void> {
    const { machines } = this;
    if (machines.process(name) !== server) return clients.halt();
    const untrack = this.track();
    const ended = new Promise<void>((resolve) =>
      this.stopping.set(name, () => {
        this.stopping.delete(name);
        untrack();
        resolve();
      }),
    );
    const parts = {
      server,
      control: server.control,
      isConnected: (other: string) =>
        machines.process(other) !== undefined && !machines.network.isCut(name, other),
      hasFailed: () => server.turns.failure !== undefined,
      emit: () => {},
    };
    const close = (): void => server.stop(() => machines.crash(name));
    await Promise.race([ended, prepareStop(parts, clients).then(close)]);
    await ended;
  }

  private cutOff(names: readonly string[]): () => void {
    const others = this.machines.names.filter((name) => !names.includes(name));
    return this.machines.network.separate(names, others);
  }

  private running(): readonly Member<S, C, R>[] {
    return [...this.handles.values()].filter(
      ({ name }) => this.machines.process(name) !== undefined,
    );
  }

  private findLeader(): Member<S, C, R> | undefined {
    const running = this.running();
    return running.find(({ name, status: { role, term, voters } }) => {
      const follows = (other: Member<S, C, R>): boolean =>
        voters.includes(other.name) &&
        other.status.leader === name &&
        other.status.term === term &&
        !this.machines.network.isCut(name, other.name);
      return role === 'leader' && 2 * running.filter(follows).length > voters.length;
    });
  }

  private findCaughtUp():
    | { readonly leader: Member<S, C, R>; readonly members: readonly Member<S, C, R>[] }
    | undefined {
    const leader = this.findLeader();
    if (leader === undefined) return undefined;
    const logOf = ({ name }: Member<S, C, R>) => this.machines.process(name)?.status().groups[0];
    const { voters, learners } = leader.status;
    const members = this.running().filter(
      ({ name }) => voters.includes(name) || learners.includes(name),
    );
    const isIdle = members.every(({ name }) => this.handles.get(name)?.hasCommands === false);
    const isMigrated = members.every(
      ({ name, version }) =>
        version >= (this.machines.process(name)?.format ?? Number.POSITIVE_INFINITY),
    );
    return isIdle &&
      isMigrated &&
      members.every((member) => logOf(member)?.applied === logOf(leader)?.last)
      ? { leader, members }
      : undefined;
  }

  private async until<T>(failure: string, find: () => T | undefined): Promise<T> {
    for (const end = this.now + MAX_WAIT; this.now < end; await this.advance(POLL)) {
      const found = find();
      if (found !== undefined) return found;
    }
    const running = this.running().map(({ name }) => name);
    const cut = this.cuts.map(({ names }) => `; cut off: ${names.join(', ')}`).join('');
    throw new Error(
      `${failure} in ${MAX_WAIT / 1000} simulated seconds (running: ${running.join(', ') || 'none'}${cut})`,
    );
  }

  private track(): () => void {
    this.calls += 1;
    if (!this.isRunning) void this.run();
    return () => {
      this.settled += 1;
    };
  }

  /**
   * Runs the simulation, and pauses whenever a call settles, so that the test continues at that
   * simulated time.
   */
  private async run(): Promise<void> {
    this.isRunning = true;
    for (await yieldToCallers(); this.settled < this.calls; await yieldToCallers()) {
      const { settled } = this;
      // A planned stop waits with promises, which continue only between slices.
      const slice = this.stopping.size > 0 ? 1 : SLICE;
      for (let n = 0; n < slice && this.settled === settled; n++) this.machines.step();
    }
    this.isRunning = false;
  }
}

/**
 * Starts a cluster in memory.
 * @throws OptionError, InvalidValueError
 * @example
 * const cluster = createTestCluster({
 *   initial: 0,
 *   apply: (sum: number, n: number) => ({ state: sum + n }),
 * });
 * await cluster.member('a').submit(5);
 * cluster.crash('a');
 * console.log(await cluster.member('b').read((sum) => sum)); // => 5
 */
export function createTestCluster<
  S,
  C,
  R = unknown,
  F extends Apply<S, C> = Apply<S, C, Next<S, R>>,
>(options: Inferred<S, C, F> & TestClusterOptions): TestCluster<S, C, ResultOf<F>> {
  return new SimulatedCluster(asGiven<Options<S, C>>(options));
}
