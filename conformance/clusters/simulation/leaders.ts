import type { Random } from '../../../src/replica/random.ts';
import { anyOf, type Cluster, leadersOf } from './cluster.ts';
import { askLeaders } from './operators.ts';

/** The faults `depose` and `re-elect`, which keep terms short. Their timing follows the elections, because faults at random times rarely hit a young term. */

export type LeaderFault = 'depose' | 're-elect';

interface Parts {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly kinds: readonly LeaderFault[];
  /** The election timeout, and the longest time that a leader is left alone, in milliseconds. */
  readonly election: number;
  readonly tenure: number;
  readonly happened: (kind: LeaderFault, text: string) => void;
}

/** A leader is cut off for at most this many election timeouts, because the others may be unable to elect one. */
const MAX_EXILE = 4;

export class LeaderFaults {
  private readonly p: Parts;
  /** Identifies the one timer that is still wanted. */
  private turn = 0;
  private mend = (): void => {};
  private isOver = false;

  constructor(p: Parts) {
    this.p = p;
  }

  elected(group: number): void {
    const { cluster, random, election, tenure } = this.p;
    cluster.machines.after(election * random.between(0, 1.5), this.mend);
    this.strikeAfter(group, random.between(0, random.chance(0.15) ? 5 : tenure));
  }

  end(): void {
    this.isOver = true;
    this.mend();
  }

  private strikeAfter(group: number, milliseconds: number): void {
    const { cluster, random, kinds, election } = this.p;
    const turn = ++this.turn;
    cluster.machines.after(milliseconds, () => {
      const [kind, [leader]] = [anyOf(kinds, random), leadersOf(cluster.machines, group)];
      if (this.isOver || turn !== this.turn || kind === undefined || leader === undefined) return;
      this.mend();
      if (kind === 'depose') this.depose(leader.name, leader.voters);
      else this.reElect(group, leader.name, leader.voters);
      this.strikeAfter(group, kind === 'depose' ? 2 * MAX_EXILE * election : election / 2);
    });
  }

  /** Cuts the leader off, with a minority, until some time after the next election. */
  private depose(leader: string, voters: readonly string[]): void {
    const { cluster, random, election, happened } = this.p;
    const { machines } = cluster;
    const companion = voters.length >= 5 && random.chance(0.5) ? anyOf(voters, random) : undefined;
    const side = machines.names.filter((name) => name === leader || name === companion || (!voters.includes(name) && random.chance(0.5)));
    const rest = machines.names.filter((name) => !side.includes(name));
    this.mend = machines.network.cut(side.flatMap((a) => rest.flatMap((b) => [[a, b] as const, [b, a] as const])));
    machines.after(MAX_EXILE * election, this.mend);
    // A paused leader does not notice that it has lost its quorum.
    const pause = random.chance(0.5) ? Math.round(election * random.between(1, 2)) : 0;
    if (pause > 0) machines.pause(leader, pause);
    happened(
      'depose',
      `partition until another leader is elected: ${side.join(' ')} | ${rest.join(' ')}${pause > 0 ? `; ${leader} stands still for ${pause} ms` : ''}`,
    );
  }

  private reElect(group: number, leader: string, voters: readonly string[]): void {
    const { cluster, random, happened } = this.p;
    const others = voters.filter((name) => name !== leader);
    const j = cluster.watch.leadersOf(group).findLast((name) => others.includes(name) && random.chance(0.8)) ?? anyOf(others, random);
    if (j === undefined) return;
    happened('re-elect', `${leader} is asked to hand over to ${j}`);
    askLeaders(cluster, group, { type: 'TransferLeadership', j });
  }
}
