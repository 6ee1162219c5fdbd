/**
 * Chooses the steps of a run. Single random steps seldom finish an election, let alone the four of Figure 8. So each move is a small plan, such
 * as "elect this node with these voters, and hold back its first entries". Plans read only the nodes' views, and never a message.
 */
import type { Random } from '../../checker/index.ts';
import type { Waiting } from '../../runner/index.ts';
import type { Cluster, Event, Message } from './cluster.ts';
import { isFork } from './nodes.ts';

/** Each run draws one of the weights of each move, as in swarm testing. */
const MOVES = {
  elect: [3, 6],
  duel: [0, 0, 1, 4],
  replicate: [3, 6],
  submit: [2, 4],
  steady: [0, 0, 0, 2],
  timer: [0, 0, 1],
  restart: [0, 1, 2],
  late: [0, 1, 4],
  shuffle: [0, 0, 2],
} as const;

type Move = keyof typeof MOVES;

/** The most deliveries in one exchange. */
const EXCHANGE = 30;

export class Adversary {
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly names: readonly string[];
  private readonly moves: Move[] = [];
  /** The chances, in percent, of a fault after a delivery within a plan. */
  private readonly odds: Readonly<Record<'restart' | 'late' | 'loss' | 'duplicate', number>>;

  constructor(cluster: Cluster, random: Random) {
    this.cluster = cluster;
    this.random = random;
    this.names = cluster.setup.names;
    let move: Move;
    for (move in MOVES) this.moves.push(...Array<Move>(this.pick(MOVES[move])).fill(move));
    this.odds = {
      restart: this.pick([0, 0, 0, 3, 15]),
      late: this.pick([0, 0, 5, 25]),
      loss: this.pick([0, 0, 5, 20]),
      duplicate: this.pick([0, 0, 0, 30]),
    };
  }

  /** Takes about this many more steps. */
  *play(steps: number): Waiting<void> {
    const { cluster } = this;
    const end = cluster.events.length + steps;
    while (cluster.events.length < end && !cluster.isOver) yield* this[this.pick(this.moves)]();
  }

  /** Stops as soon as the node leads, so that nobody has its entries yet. */
  private *elect(): Waiting<void> {
    const { cluster } = this;
    const [newest] = cluster.leaders();
    const others = this.names.filter((name) => name !== newest || this.chance(20));
    // A former leader whose entries were overwritten may be misled by what it remembers, and by late replies.
    const overwritten = others.filter((name) => cluster.view(name).log.length < cluster.replicated(name));
    const node = this.pick(overwritten.length > 0 && this.chance(70) ? overwritten : others);
    const voters = this.group(node, this.chance(70) ? Math.floor(this.names.length / 2) : undefined);
    const hasWon = ({ before, after }: Event): boolean => after.state === 'Leader' && before.state !== 'Leader';
    for (let attempt = 0; attempt < 3; attempt++) {
      const since = cluster.messages.length;
      // Voters may ignore candidates until they have timed out themselves.
      if (attempt === 1 && this.chance(40)) for (const voter of voters.slice(1)) yield* cluster.take({ type: 'timer', node: voter });
      const own = cluster.messages.length;
      yield* cluster.takeAndWait({ type: 'timer', node });
      if (this.chance(this.odds.late)) yield* this.late(node);
      if (yield* this.exchange(voters, this.chance(90) ? own : since, hasWon)) break;
    }
    if (this.chance(60)) yield* this.submit(node);
    if (this.chance(overwritten.includes(node) ? 50 : this.odds.late)) yield* this.flood(node);
  }

  /** Two nodes time out together, and ask for votes one after the other. */
  private *duel(): Waiting<void> {
    const { cluster } = this;
    const rivals = this.group(this.pick(this.names), 1);
    const since = cluster.messages.length;
    for (const node of rivals) yield* cluster.take({ type: 'timer', node });
    const isBrief = this.chance(60);
    for (const node of rivals) {
      const voters = this.names.filter((name) => name === node || (!rivals.includes(name) && this.chance(80)));
      yield* this.exchange(voters, since, ({ after }) => isBrief && after.state === 'Leader');
      if (this.chance(25)) yield* cluster.take({ type: 'restart', node: this.pick(voters) });
    }
  }

  /** Lets a leader, which may be a deposed one, reach some of the nodes. */
  private *replicate(): Waiting<void> {
    const { cluster } = this;
    const node = this.leader();
    if (node === undefined) return yield* this.elect();
    // Repairing a log that has diverged is the hardest part of replication.
    const forked = this.names.filter((name) => isFork(cluster.view(name), cluster.view(node)));
    const group = forked.length > 0 && this.chance(50) ? [node, this.pick(forked)] : this.group(node);
    const ending = this.pick(['quiet', 'quiet', 'commit', 'append']);
    const isEnd = ({ before, after }: Event): boolean =>
      ending === 'commit' ? after.commitIndex > before.commitIndex : ending === 'append' && after.log.length !== before.log.length;
    const isOfTerm = ({ from, sender }: Message): boolean =>
      from === node && sender.state === 'Leader' && sender.term === cluster.view(node).term;
    const since = this.chance(35) ? Math.max(0, cluster.messages.findIndex(isOfTerm)) : cluster.messages.length;
    for (let beats = this.pick([1, 1, 2, 3]); beats > 0 && cluster.view(node).state === 'Leader'; beats--) {
      yield* cluster.takeAndWait({ type: this.chance(20) ? 'submit' : 'timer', node });
      if (yield* this.exchange(group, since, isEnd)) return;
    }
  }

  /** Gives all nodes many entries, because batches and snapshots need long logs. */
  private *steady(): Waiting<void> {
    const { cluster } = this;
    const [node] = cluster.leaders();
    if (node === undefined) return;
    for (let left = 2 + this.random.below(8); left > 0; left--) yield* cluster.take({ type: 'submit', node });
    const since = cluster.messages.length;
    yield* cluster.takeAndWait({ type: 'timer', node });
    yield* this.exchange(this.names, since, () => false);
    yield* this.submit(node);
  }

  private *submit(node: string | undefined = this.leader()): Waiting<void> {
    for (let left = this.pick([1, 1, 1, 2, 4]); node !== undefined && left > 0; left--) yield* this.cluster.take({ type: 'submit', node });
  }

  private *timer(): Waiting<void> {
    yield* this.cluster.take({ type: 'timer', node: this.pick(this.names) });
  }

  private *restart(): Waiting<void> {
    yield* this.cluster.take({ type: 'restart', node: this.recentNode() });
  }

  /** Delivers some delayed or duplicated messages to one node. */
  private *late(node: string = this.recentNode()): Waiting<void> {
    const { cluster } = this;
    const all = cluster.messages.filter((message) => message.node === node && cluster.canDeliver(message));
    const some = this.chance(40) ? all.slice(-4) : all;
    for (let left = Math.min(some.length, this.pick([1, 1, 3, 6])); left > 0; left--) yield* cluster.take(this.pick(some));
  }

  /** Delivers the messages of earlier terms to one node. */
  private *flood(node: string): Waiting<void> {
    const { cluster } = this;
    const old = cluster.messages.filter((m) => m.node === node && m.sender.term < cluster.view(node).term && cluster.canDeliver(m));
    for (const message of old.slice(-EXCHANGE)) yield* cluster.take(message);
  }

  /** Delivers recent messages in any order. */
  private *shuffle(): Waiting<void> {
    for (let left = 1 + this.random.below(8); left > 0; left--) {
      const message = this.random.pick(this.cluster.messages.slice(-12).filter(({ status }) => status === 'sent'));
      if (message !== undefined) yield* this.cluster.take(message);
    }
  }

  /** Delivers the messages within a group in order, from a position in the list of all messages. @returns whether `isEnd` has ended it */
  private *exchange(group: readonly string[], since: number, isEnd: (event: Event) => boolean): Waiting<boolean> {
    const { cluster, odds } = this;
    for (let [at, left] = [since, EXCHANGE]; at < cluster.messages.length && left > 0; at++) {
      const message = cluster.messages[at];
      if (message?.status !== 'sent' || !group.includes(message.from) || !group.includes(message.node) || this.chance(odds.loss)) continue;
      left -= 1;
      const event = yield* this.chance(90) ? cluster.takeAndWait(message) : cluster.take(message);
      if (this.chance(odds.duplicate)) yield* cluster.take(message);
      if (this.chance(odds.restart)) yield* cluster.take({ type: 'restart', node: message.node });
      if (this.chance(odds.late)) yield* this.late(message.node);
      if (event === undefined || isEnd(event)) return true;
    }
    return false;
  }

  private leader(): string | undefined {
    const leaders = this.cluster.leaders();
    return this.chance(70) ? leaders[0] : this.random.pick(leaders);
  }

  private recentNode(): string {
    return this.random.pick(this.chance(60) ? this.cluster.events.slice(-2) : [])?.step.node ?? this.pick(this.names);
  }

  /** A node, followed by some others. Small groups are likelier, because they let the logs diverge. */
  private group(node: string, others: number = 1 + this.random.below(1 + this.random.below(this.names.length - 1))): readonly string[] {
    const group = [node];
    while (group.length <= others) group.push(this.pick(this.names.filter((name) => !group.includes(name))));
    return group;
  }

  private pick<T>(items: readonly T[]): T {
    const item = this.random.pick(items);
    if (item === undefined) throw new Error('internal: there is nothing to choose from');
    return item;
  }

  private chance(percent: number): boolean {
    return this.random.below(100) < percent;
  }
}
