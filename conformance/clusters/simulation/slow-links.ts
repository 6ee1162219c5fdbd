/**
 * The fault `slow-link`. Each direction of each link has its own bandwidth and a queue, the servers
 * use their flow control, and some commands need several election timeouts to cross a link. All
 * sizes are scaled down, so that a run stays cheap and still reaches the limits.
 *
 * Other faults justify resends and elections. So those are judged after the faults, while the links
 * stay slow and the clients go on.
 */
import { asGiven } from '../../../src/core/assert.ts';
import { framesOf } from '../../../src/node/server/tcp/frame-text.ts';
import { Traffic } from '../../../src/node/server/traffic.ts';
import { toMessage } from '../../../src/node/server/world/messages.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { Sizes } from '../../../src/replica/links/signals.ts';
import { isMember } from '../../../src/replica/outsiders.ts';
import type { Random } from '../../../src/replica/random.ts';
import { getOrCompute } from '../../support/index.ts';
import { Violation } from './checks/findings.ts';
import { allMembers, type Cluster, leadersOf, type Node } from './cluster.ts';
import { BLOCK, Copies, labelsIn, largePadding, smallPadding } from './copies.ts';

/** The characters that the slowest link carries in one election timeout. */
export const CAPACITY = 100_000;
/** The characters that the queue of a link holds. */
const QUEUE = 10 * CAPACITY;
/** A seed's fastest link may be one of these multiples of `CAPACITY`. */
const TOP_SPEEDS = [1.2, 3, 20] as const;
const SIZES: Sizes = { small: 1000, packet: 4000, window: 2 * CAPACITY, queue: 4 * CAPACITY };

/** The largest command takes this many election timeouts, as one of 4 MB does at 5 Mbit/s. */
const LARGEST = 6.7;
/** The share of a link's time that large commands take on average. */
const LOAD = 0.3;
/**
 * The most large commands in a row during the trial. A longer row may be a sustained overload,
 * which justifies an election.
 */
const MAX_ROW = 3;

/** The cluster at the start of a trial, and what was sent since. */
interface Trial {
  readonly outsiders: readonly string[];
  readonly circumstances: string;
  readonly leaders: string;
  readonly received: Map<string, Copies>;
  readonly earlierCommands: number;
  /** For each server and group, the higher of its own term and the leader's. */
  readonly terms: ReadonlyMap<string, readonly number[]>;
  /** The server that began the first later term. */
  challenger?: string;
}

/** Earlier faults can have late effects: a restart or a change of members. */
export function circumstancesOf({ machines, watch, groups }: Cluster): string {
  const runs = machines.names.map((name) => machines.process(name)?.server.settings.gateway.client);
  return `${runs} ${groups.map((_, g) => watch.configurationsOf(g).length)}`;
}

/** Draws a speed for each direction of each link, on a logarithmic scale. */
function drawSpeeds(random: Random): (from: string, to: string) => number {
  const top = random.pick(TOP_SPEEDS);
  const speeds = new Map<string, number>();
  return (from, to) => getOrCompute(speeds, `${from}>${to}`, () => top ** random.next());
}

export class SlowLinks {
  /** Whether any leader has told the others that it has stepped down. */
  hasLeaderResigned = false;
  private readonly cluster: Cluster;
  private readonly random: Random;
  private commands = 0;
  private nextLargeAt = 0;
  /** The large commands since the last pause, and the election timeouts that they take. */
  private row = { commands: 0, timeouts: 0 };
  /** Set while the links are judged. */
  private trial: Trial | undefined;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.random = cluster.random('slow links');
    cluster.machines.network.capacity = {
      rate: CAPACITY / cluster.settings.election,
      queue: QUEUE,
    };
    cluster.machines.network.speed = drawSpeeds(cluster.random('link speeds'));
  }

  /** Starts a server behind its flow control. */
  start(world: World, start: (world: World) => Node): Node {
    const send: World['send'] = (to, envelopes) => {
      this.noteChallenger(settings.self);
      if (envelopes.some((envelope) => toMessage(envelope).kind === 'deaf'))
        this.hasLeaderResigned = true;
      traffic.send(to, envelopes);
    };
    const node = start({ ...world, send });
    const { settings, groups } = node.server;
    const traffic: Traffic = new Traffic({
      sizes: SIZES,
      election: settings.election,
      run: settings.gateway.client,
      world,
      groups,
      isConnected: () => true,
      transmit: (to, items) => {
        this.count(settings.self, to, items);
        for (const frame of framesOf(items)) world.send(to, asGiven(frame));
      },
      deliver: node.receive,
    });
    return { ...node, receive: (from, items) => traffic.receive(from, items) };
  }

  /**
   * The padding of the next command. Most commands get only a label, because small messages bypass
   * flow control. Large commands sometimes come in a row.
   */
  padding(): string {
    const { machines } = this.cluster;
    this.commands += 1;
    if (machines.now < this.nextLargeAt) return smallPadding(this.commands);
    const timeouts = LARGEST * this.random.next() ** 2;
    this.pace(timeouts);
    const length = Math.ceil((timeouts * CAPACITY) / BLOCK);
    return largePadding(this.commands, length);
  }

  /** Ends the large commands until a trial begins, so that the links can drain. */
  stopLargeCommands(): void {
    this.nextLargeAt = Number.POSITIVE_INFINITY;
  }

  /**
   * Whether all members follow their leaders, and nothing that the faults began is still under way.
   * That includes a backlog on any link, because it may contain messages of a former leader.
   */
  isCalm(): boolean {
    const { cluster } = this;
    const isSettled = (_: unknown, g: number): boolean =>
      allMembers(cluster, g, ({ loop: { view } }, { server }, { name, term, outgoing }) => {
        const isRecovered = server.rollbacks.status(g).recovery === undefined;
        return view.leader === name && view.term === term && outgoing === undefined && isRecovered;
      });
    const backlog = cluster.machines.network.busyUntil - cluster.machines.now;
    return backlog < cluster.settings.election / 2 && cluster.groups.every(isSettled);
  }

  beginTrial(): void {
    this.cluster.say('the links are still slow, but nothing justifies a resend or an election');
    const { machines, groups } = this.cluster;
    const views = groups.flatMap((_, g) => leadersOf(machines, g).slice(0, 1));
    const outsiders = machines.names.filter((name) => !views.every((view) => isMember(view, name)));
    const terms = new Map(
      machines.names.map((name) => [
        name,
        this.termsOf(name).map((term, g) => Math.max(term, views[g]?.term ?? 0)),
      ]),
    );
    this.nextLargeAt = 0;
    this.trial = {
      outsiders,
      terms,
      circumstances: circumstancesOf(this.cluster),
      leaders: this.leaders(),
      received: new Map(),
      earlierCommands: this.commands,
    };
  }

  /**
   * Judges the time since `beginTrial`, unless its circumstances have changed.
   * @throws Violation
   */
  endTrial(): void {
    const { trial, cluster } = this;
    this.trial = undefined;
    if (trial === undefined || trial.circumstances !== circumstancesOf(cluster)) return;
    // A server that has missed its removal may begin an election. One that only learns of a
    // member's election excuses nothing.
    if (trial.challenger !== undefined && trial.outsiders.includes(trial.challenger)) return;
    if (trial.leaders !== this.leaders())
      throw new Violation(
        'liveness',
        'LeaderStays',
        `slow links alone changed the leaders from ${trial.leaders} to ${this.leaders()}`,
      );
    // A member with preferences asks several sources on purpose.
    if (cluster.mix.preference > 0) return;
    for (const [name, received] of trial.received) {
      const what = received.excess();
      if (what === undefined) continue;
      throw new Violation(
        'liveness',
        'SentOnce',
        `${name} was sent ${what} over links without loss`,
      );
    }
    if (trial.received.size > 0) cluster.findings.count('slow-links-judged');
  }

  /** Decides when the next large command may follow one that takes this many election timeouts. */
  private pace(timeouts: number): void {
    const { machines, settings } = this.cluster;
    const isJudged = this.trial !== undefined;
    const before = isJudged ? this.row : { commands: 0, timeouts: 0 };
    this.row = { commands: before.commands + 1, timeouts: before.timeouts + timeouts };
    if (this.row.commands < MAX_ROW && !this.random.chance(0.7)) return;
    this.nextLargeAt = machines.now + (this.row.timeouts * settings.election) / LOAD;
    this.row = { commands: 0, timeouts: 0 };
  }

  private count(from: string, to: string, items: readonly unknown[]): void {
    if (this.trial === undefined) return;
    // A removed server can only guess where to send its clients' commands.
    if (this.trial.outsiders.includes(from)) return;
    // A removed server may never finish its recovery, and then it drops the entries that it gets.
    if (this.trial.outsiders.includes(to) && this.isRecovering(to)) return;
    const labels = labelsIn(items, this.trial.earlierCommands);
    if (labels.length > 0) getOrCompute(this.trial.received, to, () => new Copies()).add(labels);
  }

  private isRecovering(name: string): boolean {
    const { machines, groups } = this.cluster;
    const rollbacks = machines.process(name)?.server.rollbacks;
    return groups.some((_, g) => rollbacks?.status(g).recovery !== undefined);
  }

  private noteChallenger(name: string): void {
    const { trial } = this;
    if (trial === undefined || trial.challenger !== undefined) return;
    for (const [g, term] of this.termsOf(name).entries()) {
      if (term <= (trial.terms.get(name)?.[g] ?? 0)) continue;
      // A removed server may have begun this term before the trial.
      trial.challenger ??=
        trial.outsiders.find((outsider) => trial.terms.get(outsider)?.[g] === term) ?? name;
    }
  }

  private termsOf(name: string): readonly number[] {
    return (
      this.cluster.machines.process(name)?.server.groups.map(({ loop }) => loop.view.term) ?? []
    );
  }

  private leaders(): string {
    const leaders = this.cluster.groups.map((_, g) => leadersOf(this.cluster.machines, g)[0]);
    return leaders
      .map((leader) => (leader === undefined ? 'none' : `${leader.name} in term ${leader.term}`))
      .join(', ');
  }
}
