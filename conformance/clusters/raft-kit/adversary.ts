/**
 * Chooses the steps of a run. Single random steps seldom finish an election, let alone the four of
 * Figure 8. So each tactic is a small plan, such as "elect this node with these voters, and hold
 * back its first entries". Plans read only the nodes' views, and never a message.
 */
import type { Random } from '../../checker/index.ts';
import type { Coroutine } from '../../runner/index.ts';
import type { Cluster } from './cluster.ts';
import type { Event, Message } from './events.ts';
import { Dice, FaultInjector } from './faults.ts';
import { HOOKS } from './nodes.ts';
import type { Step } from './schedule.ts';
import { isFork, isUpToDate } from './view.ts';

/**
 * Each run draws one of the weights of each tactic, as in swarm testing. A tactic with the name of
 * a hook needs that hook, and `pause` needs storage that pauses.
 */
const TACTICS = {
  elect: [3, 6],
  duel: [0, 0, 1, 4],
  replicate: [3, 6],
  submit: [2, 4],
  steady: [0, 0, 0, 2],
  timer: [0, 0, 1],
  restart: [0, 1, 2],
  late: [0, 1, 4],
  shuffle: [0, 0, 2],
  isolate: [0, 0, 0, 1],
  depose: [0, 1, 3],
  pause: [0, 0, 1, 3],
  query: [0, 1, 3],
  transfer: [0, 0, 1, 4],
  compact: [0, 1, 4],
  reconfigure: [0, 0, 2, 6],
} as const;

type Tactic = keyof typeof TACTICS;

/**
 * A leader that is cut off gets one of these numbers of timers to step down. Many Rafts never do,
 * so long waits are rare.
 */
const ISOLATIONS: readonly number[] = [6, 6, 12, 12, 45];

const hasWon = ({ before, after }: Event): boolean =>
  after.state === 'Leader' && before.state !== 'Leader';

const isMajority = (group: readonly string[], voters: readonly string[]): boolean =>
  2 * voters.filter((name) => group.includes(name)).length > voters.length;

export class Adversary extends Dice {
  private readonly cluster: Cluster;
  private readonly faults: FaultInjector;
  private readonly names: readonly string[];
  private readonly tactics: Tactic[];

  constructor(cluster: Cluster, random: Random) {
    super(random);
    this.cluster = cluster;
    this.names = cluster.setup.names;
    const missing: readonly string[] = [...HOOKS, 'pause' as const].filter(
      (hook) => !cluster.supports(hook),
    );
    this.tactics = this.weighted(TACTICS, (tactic) => !missing.includes(tactic));
    // A change of members is most dangerous while only some nodes know of the one before.
    const isChanging =
      new Set(this.names.map((name) => cluster.view(name).members.join())).size > 1;
    if (isChanging && cluster.supports('reconfigure'))
      this.tactics.push('reconfigure', 'depose', 'depose', 'depose');
    this.faults = new FaultInjector(cluster, random);
  }

  /** Takes about this many more steps. */
  *play(steps: number): Coroutine<void> {
    const { cluster } = this;
    const end = cluster.events.length + steps;
    // At the start, all nodes have the same term and can win.
    if (cluster.events.length === 0 && this.chance(30)) yield* this.duel();
    while (cluster.events.length < end && !cluster.isOver) {
      yield* this[this.pick(this.tactics)]();
      if (this.chance(70) || cluster.events.length >= end) yield* this.faults.endPauses();
      if (cluster.warnings.has('OnlyCompleteLogsCanWin') && this.chance(70))
        yield* this.electIncomplete();
    }
  }

  /**
   * A node that has just gone wrong may no longer keep the promises that it has sent, or refuse old
   * requests. So both arrive now.
   */
  *exploit(): Coroutine<void> {
    const { cluster } = this;
    const node = cluster.suspect ?? cluster.events.at(-1)?.step.node;
    const promises = cluster.messages.filter(
      ({ from, status }) => from === node && status === 'sent',
    );
    if (this.chance(70)) for (const message of promises.slice(-6)) yield* cluster.take(message);
    if (node !== undefined && this.chance(70)) yield* this.faults.stale(node);
    if (cluster.warnings.has('OnlyCompleteLogsCanWin')) yield* this.electIncomplete();
    cluster.suspect = undefined;
  }

  /** Stops as soon as the node leads, so that nobody has its entries yet. */
  private *elect(): Coroutine<void> {
    const { cluster } = this;
    const [newest] = cluster.leaders();
    const others = this.names.filter((name) => name !== newest || this.chance(20));
    // A former leader whose entries were overwritten may be misled by what it remembers, and by
    // late replies.
    const overwritten = others.filter(
      (name) => cluster.view(name).log.length < cluster.replicated(name),
    );
    const node = this.pick(overwritten.length > 0 && this.chance(70) ? overwritten : others);
    yield* this.campaign(node, this.chance(70) ? this.majority(node) : this.group(node));
    // A new leader does not yet know what is committed.
    if (this.tactics.includes('reconfigure') && this.chance(50)) yield* this.reconfigure(node);
    if (this.tactics.includes('query') && this.chance(40)) yield* this.query(node);
    if (this.chance(60) && cluster.view(node).state === 'Leader') yield* this.submit(node);
    if (this.chance(overwritten.includes(node) ? 50 : this.faults.odds.late))
      yield* this.faults.flood(node);
  }

  /**
   * Turns a warning into harm: elects a node that lacks a committed entry, with the nodes that may
   * vote for it.
   */
  private *electIncomplete(): Coroutine<void> {
    const { cluster } = this;
    for (const node of this.names) {
      const view = cluster.view(node);
      const voters = this.names.filter(
        (name) => name !== node && isUpToDate(view, cluster.view(name)),
      );
      const canWin = view.members.every((members) => isMajority([node, ...voters], members));
      if (!canWin || cluster.committed.every(({ term }, at) => view.log[at]?.term === term))
        continue;
      if (view.state === 'Leader') yield* cluster.take({ type: 'restart', node });
      yield* this.campaign(node, [node, ...voters]);
      // If the logs are hidden, the loss shows only when the new leader applies something else.
      for (let rounds = cluster.supports('hiddenLog') ? 3 : 0; rounds > 0; rounds--)
        yield* this.round({ type: 'submit', node }, [node, ...voters]);
      return;
    }
  }

  private *campaign(node: string, voters: readonly string[]): Coroutine<void> {
    const { cluster } = this;
    for (let attempt = 0; attempt < 3; attempt++) {
      const since = cluster.messages.length;
      // Voters may ignore candidates until they have timed out themselves.
      if (attempt === 1 && this.chance(40))
        for (const voter of voters.slice(1)) yield* cluster.take({ type: 'timer', node: voter });
      const own = cluster.messages.length;
      yield* this.faults.take({ type: 'timer', node });
      if (this.chance(this.faults.odds.late)) yield* this.faults.late(node);
      if (yield* this.faults.exchange(voters, this.chance(90) ? own : since, hasWon)) break;
    }
  }

  /**
   * A majority elects another leader and commits entries, while the old leader goes on serving
   * clients.
   */
  private *depose(): Coroutine<void> {
    const { cluster } = this;
    const [old] = cluster.leaders();
    if (old === undefined) return yield* this.elect();
    if (cluster.supports('query') && this.chance(40)) yield* this.delayReplies(old);
    if (this.chance(50)) yield* this.submit(old);
    const changesMembers = this.tactics.includes('reconfigure') && this.chance(50);
    if (changesMembers) yield* this.change(old);
    const node = this.pick(this.names.filter((name) => name !== old));
    const voters = this.majority(node, old);
    yield* this.campaign(node, voters);
    if (cluster.view(node).state !== 'Leader') return;
    if (changesMembers) yield* this.change(node);
    yield* this.round({ type: 'submit', node }, changesMembers ? this.majority(node, old) : voters);
    if (this.tactics.includes('compact')) yield* cluster.take({ type: 'compact', node });
    if (cluster.supports('query'))
      yield* this.query(
        old,
        this.names.filter((name) => !voters.includes(name) || this.chance(20)),
      );
    if (this.chance(40)) yield* this.round({ type: 'timer', node }, [node, old]);
  }

  /**
   * A follower's write outlasts its leader. It ends while the next leader's entries are being
   * written, and then the follower crashes.
   */
  private *pause(): Coroutine<void> {
    const { cluster } = this;
    const [old] = cluster.leaders();
    // The next leader needs a majority without the two nodes that have the entry.
    if (old === undefined || this.names.length < 5) return;
    const [, slow = old, next = old] = this.group(old, 2);
    yield* this.round({ type: 'timer', node: old }, this.names);
    yield* this.holdWrite(old, slow, cluster.messages.length);
    const voters = this.names.filter(
      (name) => name !== slow && isUpToDate(cluster.view(next), cluster.view(name)),
    );
    const since = cluster.messages.length;
    yield* this.campaign(next, voters);
    if (cluster.view(next).state !== 'Leader') return;
    yield* this.holdWrite(next, slow, since);
    yield* cluster.take({ type: 'resume', node: slow, hold: this.chance(50) ? 1 : undefined });
    yield* cluster.take({ type: 'restart', node: slow });
    yield* this.faults.backlog(next);
    yield* this.faults.exchange(
      voters.filter((name) => name === next || this.chance(50)),
      since,
    );
  }

  /**
   * Submits a command, and gives a follower the leader's messages from a position on. Each of the
   * follower's writes stays unfinished.
   */
  private *holdWrite(leader: string, follower: string, since: number): Coroutine<void> {
    const { cluster } = this;
    yield* cluster.takeAndWait({ type: 'submit', node: leader });
    for (const message of cluster.messages.slice(since))
      if (message.from === leader && message.node === follower && message.sender.state === 'Leader')
        yield* cluster.take({ ...message, hold: 1 });
  }

  /** Lets a leader become ready for reads. The replies to its next requests stay in flight. */
  private *delayReplies(node: string): Coroutine<void> {
    const { cluster } = this;
    yield* this.round({ type: 'query', node }, this.names);
    const since = cluster.messages.length;
    yield* cluster.take({ type: this.pick(['query', 'timer'] as const), node });
    for (const request of cluster.messages.slice(since)) yield* cluster.take(request);
  }

  /** Cuts a leader off until it steps down, and then gives it the messages that it has missed. */
  private *isolate(node: string | undefined = this.leader()): Coroutine<void> {
    const { cluster } = this;
    if (node === undefined || cluster.view(node).state !== 'Leader') return;
    for (
      let left = this.pick(ISOLATIONS);
      left > 0 && cluster.view(node).state === 'Leader';
      left--
    )
      yield* cluster.take({ type: 'timer', node });
    if (cluster.view(node).state !== 'Leader') yield* this.faults.backlog(node);
  }

  /** Old replies must not confirm a new read. */
  private *query(
    node: string = this.anyNode(),
    group: readonly string[] = this.group(node),
  ): Coroutine<void> {
    const since = this.cluster.messages.length;
    yield* this.faults.take({ type: 'query', node });
    if (this.chance(60))
      yield* this.chance(50) ? this.faults.late(node) : this.faults.backlog(node);
    yield* this.spread(node, group, since);
  }

  /**
   * Transfers the leadership, and sometimes elects the old leader again, which must have forgotten
   * the transfer.
   */
  private *transfer(): Coroutine<void> {
    const node = this.leader();
    if (node === undefined) return;
    const [, other = node, ...rest] = this.group(node);
    if (this.chance(40)) yield* this.submit(node);
    yield* this.round(
      { type: 'transfer', node, other },
      this.chance(60) ? [node, other, ...rest] : [],
      hasWon,
    );
    if (this.chance(50)) return;
    yield* this.chance(50) ? this.isolate(node) : this.depose();
    if (this.cluster.view(node).state !== 'Leader') yield* this.campaign(node, this.names);
  }

  private *compact(node: string = this.anyNode()): Coroutine<void> {
    yield* this.faults.take({ type: 'compact', node });
    if (this.chance(20)) yield* this.faults.restart(node);
  }

  /**
   * Asks for a change or two, which reach nobody, a bare majority of the new voters, or everybody.
   */
  private *reconfigure(node: string | undefined = this.leader()): Coroutine<void> {
    const { cluster } = this;
    if (node === undefined) return;
    const since = cluster.messages.length;
    for (let left = this.pick([1, 1, 2]); left > 0; left--) yield* this.change(node);
    if (this.chance(70))
      yield* this.spread(node, this.chance(70) ? this.majority(node) : this.names, since);
  }

  private *change(node: string): Coroutine<void> {
    const removed = this.names.filter((name) => !this.cluster.view(node).members[0].includes(name));
    const other = this.pick(removed.length > 0 && this.chance(30) ? removed : this.names);
    yield* this.faults.take({ type: removed.includes(other) ? 'add' : 'remove', node, other });
  }

  private *round(
    step: Step,
    group: readonly string[],
    isEnd?: (event: Event) => boolean,
  ): Coroutine<void> {
    const since = this.cluster.messages.length;
    yield* this.faults.take(step);
    yield* this.spread(step.node, group, since, isEnd);
  }

  /**
   * Exchanges messages after a request. A leader that has stayed silent may be waiting for its next
   * heartbeat.
   */
  private *spread(
    node: string,
    group: readonly string[],
    since: number,
    isEnd?: (event: Event) => boolean,
  ): Coroutine<void> {
    const { cluster } = this;
    if (cluster.messages.length === since && cluster.view(node).state === 'Leader')
      yield* cluster.takeAndWait({ type: 'timer', node });
    yield* this.faults.exchange(group, since, isEnd);
  }

  /** Two nodes time out together, and ask for votes one after the other. */
  private *duel(): Coroutine<void> {
    const { cluster } = this;
    // Only two nodes that reach the same term compete for the same votes.
    const termOf = (name: string): number =>
      cluster.view(name).state === 'Leader' ? Number.NaN : cluster.view(name).term;
    const pairs = this.names.flatMap((a) =>
      this.names.filter((b) => a !== b && termOf(a) === termOf(b)).map((b) => [a, b]),
    );
    const rivals =
      this.random.pick(this.chance(80) ? pairs : []) ?? this.group(this.pick(this.names), 1);
    const since = cluster.messages.length;
    for (const node of rivals) yield* cluster.take({ type: 'timer', node });
    // With PreVote, both rivals need a first round to become candidates.
    for (const node of rivals)
      if (cluster.view(node).state === 'Follower')
        yield* this.faults.exchange(
          this.names.filter((name) => name === node || !rivals.includes(name)),
          since,
          ({ after }) => after.state === 'Candidate',
        );
    if (this.chance(this.faults.odds.race > 0 ? 80 : 20)) yield* this.askAtOnce(rivals);
    const isBrief = this.chance(60);
    for (const node of rivals) {
      const voters = this.names.filter(
        (name) => name === node || (!rivals.includes(name) && this.chance(80)),
      );
      yield* this.faults.exchange(
        voters,
        since,
        ({ after }) => isBrief && after.state === 'Leader',
      );
      if (this.chance(25)) yield* cluster.take({ type: 'restart', node: this.pick(voters) });
      else if (node === rivals[0] && this.chance(15)) yield* this.isolate(node);
    }
  }

  /** Each voter gets the second rival's request before it has finished with the first. */
  private *askAtOnce(rivals: readonly string[]): Coroutine<void> {
    const { cluster } = this;
    const since = cluster.messages.length;
    for (const voter of this.names) {
      const [first, second] = rivals.map((node) => cluster.link(node, voter).at(-1));
      if (first?.status === 'sent' && second?.status === 'sent')
        yield* this.faults.race(first, second);
    }
    for (const reply of cluster.messages.slice(since))
      if (reply.status === 'sent') yield* cluster.take(reply);
  }

  /** Lets a leader, which may be a deposed one, reach some of the nodes. */
  private *replicate(): Coroutine<void> {
    const { cluster } = this;
    const node = this.leader();
    if (node === undefined) return yield* this.elect();
    // Repairing a log that has diverged is the hardest part of replication.
    const forked = this.names.filter((name) => isFork(cluster.view(name), cluster.view(node)));
    const group =
      forked.length > 0 && this.chance(50) ? [node, this.pick(forked)] : this.group(node);
    const ending = this.pick(['quiet', 'quiet', 'commit', 'append']);
    const isEnd = ({ before, after }: Event): boolean =>
      ending === 'commit'
        ? after.commitIndex > before.commitIndex
        : ending === 'append' && after.log.length !== before.log.length;
    const isOfTerm = ({ from, sender }: Message): boolean =>
      from === node && sender.state === 'Leader' && sender.term === cluster.view(node).term;
    const since = this.chance(35)
      ? Math.max(0, cluster.messages.findIndex(isOfTerm))
      : cluster.messages.length;
    for (
      let beats = this.pick([1, 1, 2, 3]);
      beats > 0 && cluster.view(node).state === 'Leader';
      beats--
    ) {
      yield* this.faults.take({ type: this.chance(20) ? 'submit' : 'timer', node });
      if (yield* this.faults.exchange(group, since, isEnd)) return;
    }
  }

  /** Gives all nodes many entries, because batches and snapshots need long logs. */
  private *steady(): Coroutine<void> {
    const { cluster } = this;
    const [node] = cluster.leaders();
    if (node === undefined) return;
    for (let left = 2 + this.random.below(8); left > 0; left--)
      yield* cluster.take({ type: 'submit', node });
    const since = cluster.messages.length;
    yield* cluster.takeAndWait({ type: 'timer', node });
    yield* this.faults.exchange(this.names, since);
    yield* this.submit(node);
  }

  private *submit(node: string | undefined = this.leader()): Coroutine<void> {
    for (let left = this.pick([1, 1, 1, 2, 4]); node !== undefined && left > 0; left--)
      yield* this.cluster.take({ type: 'submit', node });
  }

  private *timer(): Coroutine<void> {
    yield* this.cluster.take({ type: 'timer', node: this.pick(this.names) });
  }

  private *restart(): Coroutine<void> {
    yield* this.faults.restart(this.recentNode());
  }

  private *late(): Coroutine<void> {
    yield* this.faults.late(this.recentNode());
  }

  /** Delivers recent messages in any order. */
  private *shuffle(): Coroutine<void> {
    for (let left = 1 + this.random.below(8); left > 0; left--) {
      const message = this.random.pick(
        this.cluster.messages.slice(-12).filter(({ status }) => status === 'sent'),
      );
      if (message !== undefined) yield* this.cluster.take(message);
    }
  }

  private leader(): string | undefined {
    const leaders = this.cluster.leaders();
    return this.chance(70) ? leaders[0] : this.random.pick(leaders);
  }

  private recentNode(): string {
    return (
      this.random.pick(this.chance(60) ? this.cluster.events.slice(-2) : [])?.step.node ??
      this.pick(this.names)
    );
  }

  /**
   * A node, followed by some others. Small groups are likelier, because they let the logs diverge.
   */
  private group(
    node: string,
    others: number = 1 + this.random.below(1 + this.random.below(this.names.length - 1)),
  ): readonly string[] {
    const group = [node];
    while (group.length <= others)
      group.push(this.pick(this.names.filter((name) => !group.includes(name))));
    return group;
  }

  /** A node, followed by just enough others for a majority of the voters that it counts. */
  private majority(node: string, without?: string): readonly string[] {
    const group = [node];
    for (const voters of this.cluster.view(node).members) {
      const others = voters.filter((name) => name !== without && !group.includes(name));
      while (others.length > 0 && !isMajority(group, voters))
        group.push(...others.splice(this.random.below(others.length), 1));
    }
    return group;
  }

  private anyNode(): string {
    return this.random.pick(this.chance(65) ? this.cluster.leaders() : []) ?? this.pick(this.names);
  }
}
