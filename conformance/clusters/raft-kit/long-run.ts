/**
 * Generates a long schedule on the shared clock. The plans of adversary.ts aim at known dangers,
 * and deliver a request together with its reply. A long run has no aim: the nodes' timers drive it,
 * clients keep it busy, and the faults change every timeout or so. Each direction of a link has its
 * own delay. So a leader may hear from a follower late or never, while both go on appending and
 * compacting.
 *
 * Each run draws its own rates, and leaves some faults out altogether, because a bug often needs
 * much of one fault and none of another.
 */
import type { Random } from '../../checker/index.ts';
import type { Coroutine } from '../../runner/index.ts';
import { Adversary } from './adversary.ts';
import type { Cluster } from './cluster.ts';
import type { Event, Message } from './events.ts';
import { Dice, FaultInjector } from './faults.ts';
import { positionOf, type Step } from './schedule.ts';
import { type Conditions, Timeline } from './timeline.ts';

/**
 * One direction of a link. A message takes `delay` and up to `jitter` more, in election timeouts.
 * `loss` is in percent.
 */
interface Link {
  readonly delay: number;
  readonly jitter: number;
  readonly loss: number;
}

const FAST: Link = { delay: 0, jitter: 0.04, loss: 0 };
const CUT: Link = { delay: 0, jitter: 0, loss: 100 };
const UNEVEN: Link = { delay: 0, jitter: 0.6, loss: 0 };
const LOSSY: Link = { delay: 0, jitter: 0.1, loss: 40 };
const FAULTY: readonly Link[] = [
  CUT,
  LOSSY,
  { delay: 0.3, jitter: 0, loss: 0 },
  { delay: 0.9, jitter: 0, loss: 0 },
  UNEVEN,
  { delay: 0, jitter: 1.5, loss: 30 },
  { delay: 1, jitter: 5, loss: 30 },
];

/** Each run draws one of the weights of each kind of episode. */
const EPISODES = {
  calm: [0, 1, 2],
  partition: [0, 1, 4],
  oneWay: [0, 1, 4],
  scramble: [1, 3],
  crash: [0, 1, 3],
  blackout: [0, 0, 0, 1],
  election: [0, 1, 3, 12],
  pivot: [0, 0, 2, 8],
} as const;

/** Each run draws one of the weights of each request. */
const REQUESTS = {
  submit: [8],
  compact: [0, 0, 2, 6],
  query: [0, 0, 4],
  transfer: [0, 0, 1],
  reconfigure: [0, 0, 0, 2],
} as const;

/** Longer logs make every step slower, and seldom show more. */
const MAX_COMMANDS = 60;
/** Each answered read starts a search of the whole history. */
const MAX_READS = 12;

export class LongRun extends Dice implements Conditions {
  readonly timeout: number;
  readonly grain: number;
  readonly slack: number;
  readonly isOrdered: boolean;
  private readonly cluster: Cluster;
  private readonly names: readonly string[];
  private readonly timeline: Timeline;
  private readonly faults: FaultInjector;
  /** `links[i][j]` carries the messages from node i to node j. */
  private readonly links: readonly Link[][];
  private readonly episodes: readonly (keyof typeof EPISODES)[];
  private readonly requests: readonly (keyof typeof REQUESTS)[];
  /** The longest time for each of these, in election timeouts. */
  private readonly spans: Readonly<Record<'episode' | 'request' | 'hold', number>>;
  /** Chances in percent. `strike`, `restart` and `compact` apply to each change of a node. */
  private readonly odds: Readonly<
    Record<'strike' | 'restart' | 'compact' | 'straggler' | 'duplicate' | 'hold', number>
  >;
  /** The node that is held until `nextResume`. */
  private slow: string | undefined;
  /**
   * A minority that is cut off, whatever the links are. Every node of the rest is then needed for
   * each decision.
   */
  private outside: readonly string[] = [];
  private nextEpisode = 0;
  private nextRequest = 0;
  private nextResume = Number.POSITIVE_INFINITY;
  private reads = 0;

  constructor(cluster: Cluster, random: Random) {
    super(random);
    const { names, timeout, faults } = cluster.setup;
    this.cluster = cluster;
    this.names = names;
    this.timeout = timeout;
    this.grain = Math.ceil(timeout / this.pick([7, 12, 25]));
    this.slack = Math.ceil(timeout / 3);
    this.isOrdered = faults.isOrdered;
    this.links = names.map(() => names.map(() => FAST));
    this.episodes = this.weighted(EPISODES, () => true);
    this.requests = this.weighted(REQUESTS, (type) => type === 'submit' || cluster.supports(type));
    this.spans = {
      episode: this.pick([1, 2, 5]),
      request: this.pick([0.3, 0.8, 2, 8]),
      hold: this.pick([0.2, 1, 2]),
    };
    this.odds = {
      strike: this.pick([0, 2, 6, 15]),
      restart: this.pick([0, 0, 0, 8, 30]),
      compact: cluster.supports('compact') ? this.pick([0, 0, 15, 70, 100]) : 0,
      straggler: this.pick([0, 3, 15]),
      duplicate: faults.duplicates ? this.pick([0, 0, 10]) : 0,
      hold: cluster.supports('pause') || cluster.supports('stall') ? this.pick([0, 10, 35]) : 0,
    };
    this.faults = new FaultInjector(cluster, random);
    this.timeline = new Timeline(cluster, this, random);
  }

  *play(steps: number): Coroutine<void> {
    const { cluster, timeline } = this;
    // Nodes that do nothing would never reach the number of steps.
    for (
      let instants = 0;
      cluster.events.length < steps && instants < 4 * steps && !cluster.isOver;
      instants++
    ) {
      if (timeline.now >= this.nextEpisode)
        yield* this.startEpisode(this.pick(this.episodes), this.victim());
      if (timeline.now >= this.nextRequest) yield* this.request();
      if (timeline.now >= this.nextResume) yield* this.resume();
      for (const event of yield* timeline.advance(
        Math.min(this.nextEpisode, this.nextRequest, this.nextResume),
      )) {
        if (this.chance(this.odds.duplicate)) timeline.post(event.received);
        if (event.step.hold !== undefined && this.slow === undefined)
          yield* this.fallBehind(event.step.node);
        if (event.after !== event.before) yield* this.react(event);
      }
      if (cluster.suspect !== undefined) yield* new Adversary(cluster, this.random).exploit();
    }
    yield* this.faults.endPauses();
  }

  delayOf({ from, node }: Message): number | undefined {
    const { delay, jitter, loss } = this.links[positionOf(from)]?.[positionOf(node)] ?? CUT;
    if (this.chance(loss) || this.outside.includes(from) !== this.outside.includes(node))
      return undefined;
    const spread =
      !this.isOrdered && this.chance(this.odds.straggler) ? this.pick([1, 3, 8]) : jitter;
    return Math.ceil(delay * this.timeout) + this.random.below(spread * this.timeout);
  }

  /**
   * Most messages are heartbeats, so a step that has entries to store or to apply is far likelier
   * to be held.
   */
  holdOf(node: string, message?: Message): Step['hold'] {
    const { cluster, odds } = this;
    if (odds.hold === 0) return undefined;
    if (this.slow !== undefined)
      return node === this.slow && this.chance(odds.hold / 10) ? this.faults.anyHold() : undefined;
    const view = cluster.view(node);
    const { log, commitIndex } = message?.sender ?? view;
    const work =
      Math.max(0, commitIndex - view.commitIndex) + (log.length > view.log.length ? 0.2 : 0.05);
    return this.chance(odds.hold * work) ? this.faults.anyHold() : undefined;
  }

  /**
   * A node with a slow disk or slow threads often has slow links too, and the others move on
   * without it.
   */
  private *fallBehind(node: string): Coroutine<void> {
    this.slow = node;
    this.nextResume = this.within(this.spans.hold);
    if (this.chance(40)) return;
    const outward = this.pick([CUT, this.pick(FAULTY)]);
    const inward = this.pick([FAST, LOSSY]);
    this.setLinks((from, to) => (from === node ? outward : to === node ? inward : FAST));
    this.outside = [];
    this.nextEpisode = this.nextResume;
    for (const leader of this.cluster.leaders()) yield* this.submit(leader);
  }

  /** A random time within the next so many election timeouts. */
  private within(timeouts: number): number {
    return this.timeline.now + 1 + this.random.below(timeouts * this.timeout);
  }

  private victim(): string {
    return (this.chance(55) ? this.cluster.leaders()[0] : undefined) ?? this.pick(this.names);
  }

  private setLinks(linkOf: (from: string, to: string) => Link): void {
    const { names } = this;
    for (const [i, from] of names.entries())
      this.links[i]?.splice(0, names.length, ...names.map((to) => linkOf(from, to)));
  }

  private *startEpisode(kind: keyof typeof EPISODES, node: string): Coroutine<void> {
    const { cluster, names, timeline } = this;
    this.nextEpisode = this.within(this.spans.episode);
    for (const name of names) timeline.setDown(name, false);
    if (kind === 'calm' || kind === 'partition' || (kind !== 'pivot' && this.chance(25)))
      this.outside = [];

    switch (kind) {
      case 'calm':
        return this.setLinks(() => FAST);
      case 'partition': {
        const side = [node, ...(names.length > 3 && this.chance(50) ? [this.pick(names)] : [])];
        const across = this.chance(70) ? CUT : this.pick(FAULTY);
        this.setLinks((from, to) => (side.includes(from) === side.includes(to) ? FAST : across));
        if (this.chance(50)) yield* this.submit(node);
        if (cluster.view(node).state === 'Leader' && this.chance(60))
          yield* this.hurry(names.filter((name) => !side.includes(name)));
        return;
      }
      case 'oneWay': {
        const outward = this.pick(FAULTY);
        const inward = this.chance(50) ? FAST : this.pick(FAULTY);
        return this.setLinks((from, to) => (from === node ? outward : to === node ? inward : FAST));
      }
      case 'scramble':
        return this.setLinks(() => (this.chance(55) ? FAST : this.pick(FAULTY)));
      case 'crash':
        yield* this.faults.restart(node);
        return timeline.setDown(node, this.chance(40));
      case 'blackout':
        for (const name of names)
          if (this.chance(80)) yield* cluster.take({ type: 'restart', node: name });
        return;
      case 'election':
        return yield* this.compete();
      case 'pivot':
        return yield* this.pivot(node);
    }
  }

  /** Several nodes time out at once, and their requests arrive in any order. */
  private *compete(): Coroutine<void> {
    const { cluster } = this;
    if (this.chance(60)) this.setLinks(() => this.pick([FAST, FAST, UNEVEN]));
    for (const node of this.names)
      if (cluster.view(node).state !== 'Leader' && this.chance(60))
        yield* cluster.take({ type: 'timer', node });
  }

  /**
   * Moves to a bare majority that shares only this node with the last one. Raft's safety then rests
   * on what this node remembers.
   */
  private *pivot(node: string): Coroutine<void> {
    const { names, outside: returning } = this;
    const leaving = names.filter((name) => name !== node && !returning.includes(name));
    while (2 * leaving.length >= names.length) leaving.splice(this.random.below(leaving.length), 1);
    this.outside = leaving;
    if (this.chance(70)) this.setLinks(() => FAST);
    for (const name of leaving) if (this.chance(40)) yield* this.submit(name);
    if (returning.length > 0 && this.chance(70)) yield* this.hurry(returning);
  }

  /**
   * Lets one node's clock jump to its next timer. Safety must not depend on clocks, and the run
   * gets more elections for its steps.
   */
  private *hurry(names: readonly string[]): Coroutine<void> {
    yield* this.cluster.take({ type: 'timer', node: this.pick(names) });
  }

  /**
   * Most bugs need a fault just after a change, such as a crash after a vote, or a partition before
   * a commit is announced.
   */
  private *react({ step: { node }, before, after }: Event): Coroutine<void> {
    const { cluster, odds } = this;
    if (after.commitIndex > before.commitIndex && this.chance(odds.compact))
      yield* cluster.take({ type: 'compact', node });
    const isElected = after.state === 'Leader' && before.state !== 'Leader';
    if (isElected && this.chance(50)) yield* this.submit(node);
    if (isElected && this.chance(odds.straggler)) yield* this.faults.flood(node);

    const isRare =
      after.state !== before.state ||
      after.log.at(-1)?.term !== before.log.at(-1)?.term ||
      after.snapshotIndex > before.snapshotIndex;
    // A cluster whose leaders and candidates crash this often would commit nothing.
    const crashes =
      after.state === 'Follower' && this.chance(isRare ? 2 * odds.restart : odds.restart);
    if (crashes) yield* cluster.take({ type: 'restart', node });
    if (!this.chance(isRare ? 3 * odds.strike : odds.strike)) return;
    if (this.chance(25)) yield* this.chance(50) ? this.faults.late(node) : this.faults.stale(node);
    else yield* this.startEpisode(this.pick(this.episodes), node);
  }

  private *request(): Coroutine<void> {
    const { cluster } = this;
    this.nextRequest = this.within(this.spans.request);
    const type = this.pick(this.requests);
    const other = this.pick(this.names);
    const node = this.random.pick(this.chance(85) ? cluster.leaders() : []) ?? other;
    if (type === 'submit') yield* this.submit(node);
    else if (type === 'transfer') yield* cluster.take({ type, node, other });
    else if (type === 'reconfigure')
      yield* cluster.take({
        type: cluster.view(node).members[0].includes(other) ? 'remove' : 'add',
        node,
        other,
      });
    else if (type === 'compact' || this.reads++ < MAX_READS)
      yield* cluster.take({ type, node: this.chance(50) ? node : other });
  }

  private *submit(node: string): Coroutine<void> {
    const { cluster } = this;
    for (
      let left = this.pick([1, 1, 1, 2, 3]);
      left > 0 && cluster.clients.commands.length < MAX_COMMANDS;
      left--
    )
      yield* cluster.take({ type: 'submit', node });
  }

  private *resume(): Coroutine<void> {
    this.nextResume = Number.POSITIVE_INFINITY;
    if (this.chance(20)) yield* this.faults.endPauses();
    else if (this.slow !== undefined) yield* this.cluster.finish(this.slow);
    this.slow = undefined;
  }
}
