/**
 * The trial of one slow machine. All links become fast, except those of one voter, which is usually
 * the leader. Clients at the other voters then send more than the slow links can carry.
 */
import type { Random } from '../../../src/replica/random.ts';
import { Violation } from './checks/findings.ts';
import {
  anyOf,
  type Cluster,
  electionAt,
  type Leader,
  leadersOf,
  type Workload,
} from './cluster.ts';
import { CAPACITY, circumstancesOf } from './slow-links.ts';

/** The speeds of the links, as multiples of `CAPACITY`. */
const SPEED = { slow: 0.3, fast: 30 } as const;

/** The durations of the trial, in election timeouts of the slow machine. */
const TIMEOUTS = {
  /** The time in which a command crosses a slow link. */
  crossing: 3,
  /**
   * An answer is prompt if it comes within this time, which rules out a slow link. A client sends
   * one command at a time, and at most one in this time.
   */
  prompt: 2,
  /** The load lasts at least this long, so that a leader has time to step down without need. */
  least: 14,
  /** The healthy voters must work again after this time. */
  most: 80,
} as const;

/** A voter works if this many of its commands in a row were answered promptly. */
const PROMPT_ANSWERS = 2;

export class SlowMachine {
  private readonly cluster: Cluster;
  private readonly workload: Workload;
  private readonly leader: Leader;
  private readonly slow: string;
  private readonly election: number;
  private readonly began: number;
  private readonly circumstances: string;
  private readonly formerSpeed: (from: string, to: string) => number;
  /** For each healthy voter, its prompt answers in a row. */
  private readonly answers: Map<string, number> = new Map();
  private hasEnded = false;

  /** Begins the trial in the first group. Its leader must have at least three voters. */
  constructor(cluster: Cluster, workload: Workload, leader: Leader) {
    const { machines } = cluster;
    const random: Random = cluster.random('slow machine');
    const slow = (random.chance(0.7) ? undefined : anyOf(leader.voters, random)) ?? leader.name;
    const ways = random.pick(['from', 'from and to'] as const);
    [this.cluster, this.workload, this.leader, this.slow] = [cluster, workload, leader, slow];
    this.election = electionAt(cluster, slow);
    this.began = machines.now;
    this.circumstances = circumstancesOf(cluster);
    this.formerSpeed = machines.network.speed;
    cluster.say(`only the links ${ways} ${slow} are slow, and the load exceeds them`);
    machines.network.speed = (from, to) =>
      from === slow || (to === slow && ways !== 'from') ? SPEED.slow : SPEED.fast;
    for (const name of leader.voters.filter((voter) => voter !== slow)) {
      this.answers.set(name, 0);
      this.send(name);
    }
  }

  get isDecided(): boolean {
    const timeouts = (this.cluster.machines.now - this.began) / this.election;
    return timeouts >= (this.starved().length === 0 ? TIMEOUTS.least : TIMEOUTS.most);
  }

  /**
   * Ends the load, and judges the trial unless its circumstances have changed.
   * @throws Violation
   */
  end(): void {
    const { cluster, slow, leader } = this;
    this.hasEnded = true;
    cluster.machines.network.speed = this.formerSpeed;
    if (this.circumstances !== circumstancesOf(cluster)) return;
    const starved = this.starved();
    if (starved.length > 0)
      throw new Violation(
        'liveness',
        'MajorityWorks',
        `only the links of ${slow} are slow, but after ${TIMEOUTS.most} election timeouts the commands of ${starved.join(' ')} still get no prompt answers`,
      );
    if (slow !== leader.name && leadersOf(cluster.machines, 0)[0]?.term !== leader.term)
      throw new Violation(
        'liveness',
        'LeaderStays',
        `the slow links of the follower ${slow} ended the term ${leader.term} of ${leader.name}`,
      );
    if (slow === leader.name) cluster.findings.count('slow-leader-replaced');
  }

  private starved(): readonly string[] {
    return [...this.answers].flatMap(([name, count]) => (count < PROMPT_ANSWERS ? [name] : []));
  }

  private send(name: string): void {
    if (this.hasEnded) return;
    const { machines, settings } = this.cluster;
    const rate = (SPEED.slow * CAPACITY) / settings.election;
    const sentAt = machines.now;
    const padding = ' '.repeat(TIMEOUTS.crossing * this.election * rate);
    this.workload.writeLarge(name, padding, (isAnswered) => {
      const isPrompt = isAnswered && machines.now - sentAt <= TIMEOUTS.prompt * this.election;
      this.answers.set(name, isPrompt ? (this.answers.get(name) ?? 0) + 1 : 0);
      const next = Math.max(machines.now, sentAt + TIMEOUTS.prompt * this.election);
      machines.after(next - machines.now, () => this.send(name));
    });
  }
}
