import { EPOCH } from '../../../src/node/server/simulation/machines.ts';
import type { Random } from '../../../src/replica/random.ts';
import { ensure } from './checks/findings.ts';
import type { Cluster } from './cluster.ts';

/**
 * Part of the fault `clock-jump`: the date of one machine is now and then wrong by a year, which
 * must not reach the log. The other jumps are far shorter, but hit any number of machines.
 */

const YEAR = 365 * 86_400_000;
/** The other jumps and the drift keep every other clock within this many milliseconds. */
const SLACK = 3_600_000;

export class WrongClock {
  private readonly cluster: Cluster;
  private readonly random: Random;
  private victim: string | undefined;
  private wasAlone = false;
  private isOver = false;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.random = cluster.random('wrong clock');
  }

  /** The first leader is the victim, because only a leader writes its time into the log. */
  elected(name: string): void {
    if (this.victim !== undefined || !this.cluster.mix.plan.kinds.includes('clock-jump')) return;
    this.victim = name;
    this.jumpLater(name);
  }

  /** @throws Violation */
  handled(name: string): void {
    const { victim, cluster } = this;
    if (victim === undefined) return;
    for (const { loop, machine } of cluster.machines.process(name)?.server.groups ?? []) {
      // A single voter has no other clock to ask.
      this.wasAlone ||= loop.view.voters.length === 1 && loop.view.voters[0] === victim;
      const ahead = machine.time() - EPOCH - cluster.machines.now;
      ensure(
        this.wasAlone || ahead < SLACK,
        'TimeIsBounded',
        () =>
          `the log's time at ${name} is ${Math.round(ahead)} ms ahead, as only ${victim} can say`,
      );
    }
  }

  end(): void {
    this.isOver = true;
  }

  private jumpLater(victim: string): void {
    const { machines, settings, happened } = this.cluster;
    machines.after(settings.election * this.random.between(0, 4), () => {
      if (this.isOver) return;
      const ahead = this.wasAlone ? 0 : this.random.pick([YEAR, YEAR, -YEAR, 0]);
      happened('clock-jump', `the date of ${victim} is ${ahead} ms ahead`, () => false);
      machines.setClock(victim, { ahead });
      this.jumpLater(victim);
    });
  }
}
