import { assert } from '../../../src/core/index.ts';
import type { Settings } from '../../../src/node/server/contract/server.ts';
import type { LockstepServer } from '../../../src/node/server/create-server.ts';
import type { Directory } from '../../../src/node/server/membership/directory.ts';
import { type FaultKind, Faults } from '../../../src/node/server/simulation/faults.ts';
import {
  type Listener,
  Machines,
  type Process,
} from '../../../src/node/server/simulation/machines.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { View } from '../../../src/replica/contract/runnable.ts';
import { membersOf } from '../../../src/replica/elections.ts';
import type { ClusterChange } from '../../../src/replica/loop.ts';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import { type Random, randomOf } from '../../../src/replica/random.ts';
import { Findings } from './checks/findings.ts';
import { ReadRounds } from './checks/reads.ts';
import { Replay, type Subject } from './checks/replay.ts';
import { PROPERTIES, Watch } from './checks/watch.ts';
import type { Mix } from './mix.ts';
import { type Activity, Overlaps } from './pairs.ts';

/** The process on a simulated machine. */
export interface Node extends Process {
  readonly server: LockstepServer<unknown, unknown, unknown>;
  readonly directory?: Directory;
}

/** The checks of one group that are the same for all protocols. */
export interface GroupChecks {
  readonly rounds: ReadRounds;
  readonly replay: Replay<unknown, unknown, unknown>;
}

export interface ClusterOptions {
  readonly protocol: ProtocolName;
  readonly seed: number;
  readonly groups: number;
  /** Ends the run at the first violation of this property, even if it would otherwise go on. */
  readonly stopsAt?: string;
  /** Receives a line of text for everything that happens. */
  readonly say?: (text: string) => void;
}

/** Starts a cluster's servers, and reacts to its events. */
export interface Driver extends Listener {
  start(name: string, world: World): Node;
  elected(name: string, group: number): void;
  began(activity: Activity): void;
}

/** The store's keys in each group. There are only two, because contention finds more bugs. */
export function keysByGroup(groups: number): readonly (readonly string[])[] {
  return Array.from({ length: groups }, (_, g) =>
    [0, 1].map((n) => String.fromCharCode(97 + 2 * g + n)),
  );
}

/** A simulated cluster, as its clients, operators and faults see it. */
export class Cluster {
  readonly options: ClusterOptions;
  readonly mix: Mix;
  /** A server's own settings replace some of these. */
  readonly settings: Omit<Settings, 'self' | 'gateway'>;
  readonly machines: Machines<Node>;
  readonly faults: Faults<Node>;
  readonly watch: Watch;
  readonly findings: Findings;
  readonly overlaps: Overlaps;
  readonly groups: readonly GroupChecks[];
  /**
   * Set until the bootstrap node of a restored cluster has saved its state. Nobody can call it
   * before.
   */
  isRestoring: boolean;
  /** With slow links, returns the padding of the next command. */
  padding: (() => string) | undefined;

  /** @param restored returns the first state of a restored cluster */
  constructor(
    options: ClusterOptions,
    mix: Mix,
    subject: Subject<unknown, unknown, unknown>,
    driver: Driver,
    restored?: () => unknown,
  ) {
    const { protocol, seed, groups } = options;
    const servers = Array.from({ length: mix.nodes }, (_, n) => `n${n + 1}`);
    const members = servers.slice(0, Math.max(1, mix.nodes - mix.spares));
    const [, ...boundaries] = keysByGroup(groups).map(([first = '']) => first);
    const isLibrary = mix.machine !== undefined;
    this.options = options;
    this.mix = mix;
    this.settings = {
      ...mix.server,
      members,
      servers,
      boundaries,
      acceptsUnlisted: isLibrary,
      followerReads: isLibrary,
    };
    this.isRestoring = restored !== undefined;
    this.findings = new Findings(options.stopsAt);
    this.overlaps = new Overlaps((activity) => driver.began(activity));
    this.watch = new Watch(groups, members, PROPERTIES[protocol], this.findings, (name, group) =>
      driver.elected(name, group),
    );
    this.machines = new Machines(
      seed,
      servers,
      (name, world) => driver.start(name, world),
      driver,
      mix.logSize,
    );
    this.faults = new Faults(
      mix.plan,
      this.machines,
      () => leadersOf(this.machines, 0)[0]?.name,
      this.say,
    );
    this.faults.onEpisode = (kind, isOver) => this.overlaps.begin(kind, isOver);
    const shared = {
      subject,
      restored,
      sessionTimeout: mix.server.sessionTimeout,
      findings: this.findings,
      now: () => this.machines.now,
    };
    this.groups = Array.from({ length: groups }, () => {
      const rounds = new ReadRounds(this.findings);
      return { rounds, replay: new Replay({ ...shared, rounds }) };
    });
  }

  readonly say = (text: string): void =>
    this.options.say?.(`${this.machines.now.toFixed(2).padStart(10)} ${text}`);

  /** Reports a fault or an operator's action, with a test for its end. */
  readonly happened = (kind: FaultKind, text: string, isOver: () => boolean): void => {
    this.say(text);
    this.faults.count(kind);
    this.overlaps.begin(kind, isOver);
  };

  /** Begins the seed's random stream with this name. */
  random(name: string): Random {
    return randomOf(this.options.seed, name);
  }

  replayOf(group: number): GroupChecks['replay'] {
    const checks = this.groups[group];
    assert(checks !== undefined, 'a client uses an unknown group');
    return checks.replay;
  }
}

/** The users of a cluster: clients of the store, or programs that call the library. */
export interface Workload {
  readonly answered: number;
  readonly unanswered: number;
  /** The number of calls that wait for an answer. */
  readonly waiting: number;
  /**
   * Whether promises have settled since the last call. Their callbacks must run before the next
   * event.
   */
  takeSettled?(): boolean;
  started?(name: string, node: Node, world: World, version: number): void;
  ended(name: string): void;
  /** Makes one additional call at this server. */
  probe(name: string, group: number, kind: 'read' | 'write'): void;
  /** Makes one additional write in the first group at this server, and reports how it ended. */
  writeLarge(name: string, padding: string, done: (isAnswered: boolean) => void): void;
  /** Asks for a change in the workload's own way. Returns false if it has none for this change. */
  change?(change: ClusterChange): boolean;
  /** Saves a server's state, and calls `done` unless the server crashes first. */
  snapshot?(name: string, done: () => void): void;
  /** Starts no more calls. */
  end(): void;
  /** Reads the whole state, so that a lost write shows. */
  readAll(): void;
  /** Checks the whole history. Returns false if the search reached its limit. @throws Violation */
  judge?(): boolean;
}

export interface Leader extends View {
  readonly name: string;
}

/** The running servers that consider themselves leaders of a group, with the highest term first. */
export function leadersOf(machines: Machines<Node>, group: number): readonly Leader[] {
  const leaders = machines.names.flatMap((name) => {
    const view = machines.process(name)?.server.groups[group]?.loop.view;
    return view?.role === 'leader' ? [{ ...view, name }] : [];
  });
  return leaders.sort((a, b) => b.term - a.term);
}

type Group = Node['server']['firstGroup'];

export function groupAt({ machines }: Cluster, name: string, group: number): Group | undefined {
  return machines.process(name)?.server.groups[group];
}

/** The election timeout of a server, which may differ from the cluster's. */
export function electionAt(cluster: Cluster, name: string): number {
  return (cluster.machines.process(name)?.server ?? cluster).settings.election;
}

/** Whether a group has a leader, and all of that leader's members run and pass the test. */
export function allMembers(
  cluster: Cluster,
  group: number,
  test: (group: Group, node: Node, leader: Leader) => boolean,
): boolean {
  const [leader] = leadersOf(cluster.machines, group);
  if (leader === undefined) return false;
  return membersOf(leader).every((name) => {
    const own = groupAt(cluster, name, group);
    const node = cluster.machines.process(name);
    return own !== undefined && node !== undefined && test(own, node, leader);
  });
}

/**
 * The servers that still consider themselves leaders, although another one was elected in a later
 * term.
 */
export function deposedIn({ machines, watch }: Cluster, group: number): readonly string[] {
  return leadersOf(machines, group).flatMap(({ name, term }) =>
    term < watch.termOf(group) ? [name] : [],
  );
}

/** Call it when a read reaches a server. */
export function countRead(cluster: Cluster, group: number, name: string): void {
  if (deposedIn(cluster, group).includes(name)) cluster.findings.count('read-at-deposed-leader');
}

export function anyOf<T>(list: readonly T[], random: Random): T | undefined {
  return list[random.below(list.length)];
}
