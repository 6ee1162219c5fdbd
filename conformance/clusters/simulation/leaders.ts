import type { Random } from '../../../src/replica/random.ts';
import { anyOf, type Cluster, leadersOf } from './cluster.ts';
import { askLeaders, hasTransferEnded } from './operators.ts';

/**
 * The faults `depose` and `re-elect`, which keep terms short. Their timing follows the elections,
 * because faults at random times rarely hit a young term.
 */

/**
 * A leader is cut off for at most this many election timeouts, because the others may be unable to
 * elect one.
 */
const MAX_EXILE = 4;

export class LeaderFaults {
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly election: number;
  /** Identifies the one timer that is still wanted. */
  private turn = 0;
  private mend = (): void => {};
  /** The second half of a bridge, which waits for the next election. */
  private afterElection: ((leader: string) => void) | undefined;
  private isOver = false;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.random = cluster.random('leaders');
    this.election = cluster.settings.election;
  }

  elected(leader: string, group: number): void {
    const { cluster, random, election } = this;
    const delay = this.afterElection === undefined ? 0 : 1.5 * election;
    if (!this.isOver) this.afterElection?.(leader);
    this.afterElection = undefined;
    cluster.machines.after(delay + election * random.between(0, 1.5), this.mend);
    this.strikeAfter(
      group,
      delay + random.between(0, random.chance(0.15) ? 5 : cluster.mix.leaders.tenure),
    );
  }

  end(): void {
    this.isOver = true;
    this.mend();
  }

  private strikeAfter(group: number, milliseconds: number): void {
    const { cluster, random, election } = this;
    const turn = ++this.turn;
    cluster.machines.after(milliseconds, () => {
      const kind = anyOf(cluster.mix.leaders.kinds, random);
      const [leader] = leadersOf(cluster.machines, group);
      if (this.isOver || turn !== this.turn || kind === undefined || leader === undefined) return;
      this.mend();
      if (kind === 're-elect') this.reElect(group, leader.name, leader.voters);
      else if (cluster.options.protocol === 'pull-raft' && random.chance(0.5))
        this.bridge(leader.name, leader.voters);
      else this.depose(leader.name, leader.voters);
      this.strikeAfter(group, kind === 'depose' ? 2 * MAX_EXILE * election : election / 2);
    });
  }

  /** Cuts the leader off, with a minority, until some time after the next election. */
  private depose(leader: string, voters: readonly string[]): void {
    const { cluster, random, election } = this;
    const { machines, happened } = cluster;
    const companion = voters.length >= 5 && random.chance(0.5) ? anyOf(voters, random) : undefined;
    const side = machines.names.filter(
      (name) =>
        name === leader || name === companion || (!voters.includes(name) && random.chance(0.5)),
    );
    const rest = machines.names.filter((name) => !side.includes(name));
    this.mend = this.cut(side, rest);
    // A paused leader does not notice that it has lost its quorum.
    const pause = random.chance(0.5) ? Math.round(election * random.between(1, 2)) : 0;
    if (pause > 0) machines.pause(leader, pause);
    happened(
      'depose',
      `partition until another leader is elected: ${side.join(' ')} | ${rest.join(' ')}${pause > 0 ? `; ${leader} stands still for ${pause} ms` : ''}`,
      () => !rest.some((name) => machines.network.isCut(leader, name)),
    );
  }

  /**
   * Leaves the leader a single link, so that its entries reach the others only through a chain. If
   * those are a majority, they first elect another leader, which stands still while they pull the
   * old leader's entries. Only the term in their reports then prevents a commit.
   */
  private bridge(leader: string, voters: readonly string[]): void {
    const { cluster, random, election } = this;
    const { machines, happened } = cluster;
    const others = machines.names.filter((name) => name !== leader);
    const middle = anyOf(others, random) ?? leader;
    const rest = others.filter((name) => name !== middle);
    this.mend = this.cut([leader], rest);
    const isMended = (): boolean => !rest.some((name) => machines.network.isCut(leader, name));
    happened('depose', `${leader} reaches only ${middle}`, isMended);
    if (voters.length < 5) return;
    const join = this.cut([middle], rest);
    // Each short pause restarts the leader's wait for its quorum, so it stays in office.
    for (let n = 1; n < 2 * MAX_EXILE; n++)
      machines.after((n * election) / 2, () => machines.pause(leader, election / 3));
    this.afterElection = (next) => {
      happened('depose', `${next} stands still, and ${middle} reaches the others again`, isMended);
      machines.pause(next, election * random.between(0.8, 1.3));
      join();
    };
  }

  /**
   * Cuts all links between two sides for a limited time. Returns a function that mends them
   * earlier.
   */
  private cut(side: readonly string[], rest: readonly string[]): () => void {
    const { machines } = this.cluster;
    const mend = machines.network.separate(side, rest);
    machines.after(MAX_EXILE * this.election, mend);
    return mend;
  }

  private reElect(group: number, leader: string, voters: readonly string[]): void {
    const { cluster, random } = this;
    const others = voters.filter((name) => name !== leader);
    const j =
      cluster.watch
        .leadersOf(group)
        .findLast((name) => others.includes(name) && random.chance(0.8)) ?? anyOf(others, random);
    if (j === undefined) return;
    cluster.say(`${leader} is asked to transfer leadership to ${j}`);
    askLeaders(cluster, group, { type: 'TransferLeadership', j }, (name) =>
      cluster.happened(
        're-elect',
        `${name} begins to transfer leadership to ${j}`,
        hasTransferEnded(cluster),
      ),
    );
  }
}
