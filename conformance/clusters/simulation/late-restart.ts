import { EPOCH } from '../../../src/node/server/simulation/machines.ts';
import { TOLERANCE } from '../../../src/node/server/time/group-clock.ts';
import { ensure } from './checks/findings.ts';
import { type Cluster, groupAt, type Leader } from './cluster.ts';

/**
 * Part of the fault `clock-jump`, after the other faults: all machines restart, one with a slow
 * clock. At first only a bare majority is connected, which includes that machine. Commands may wait
 * for the other voters, but none may get the slow clock's time.
 */

/**
 * All dates advance by this many milliseconds during the restart, as after an outage. That puts the
 * right clocks ahead of every earlier jump.
 */
const OUTAGE = 1_800_000;
/** The other voters arrive after this many election timeouts. A start waits three for them. */
const DELAY = 10;

/** How far a server has applied the first group's log. */
interface Applied {
  readonly index: number;
  readonly commands: number;
}

export class LateRestart {
  private readonly cluster: Cluster;
  private readonly slow: string;
  private readonly voters: readonly string[];
  /** Every entry after this index is written after the restart. */
  private readonly lastIndex: number;
  private readonly restartDate: number;
  private readonly applied: Map<string, Applied> = new Map();
  /** Among other voters, the slow clock may be no minority. */
  private haveVotersChanged = false;
  readonly haveAllArrived: () => boolean;

  /** @param leader has at least three voters, so that one clock is a minority */
  constructor(cluster: Cluster, { voters }: Leader) {
    const { machines, settings, happened } = cluster;
    const random = cluster.random('late restart');
    const first = random.below(voters.length);
    const rotated = [...voters.slice(first), ...voters.slice(0, first)];
    const early = rotated.slice(0, Math.floor(voters.length / 2) + 1);
    const late = machines.names.filter((name) => !early.includes(name));
    const behind = Math.round(10 ** random.between(4, 6.5));
    this.cluster = cluster;
    this.slow = early[0] ?? '';
    this.voters = voters;
    this.lastIndex = Math.max(
      ...machines.names.map((name) => groupAt(cluster, name, 0)?.loop.view.last ?? 0),
    );
    this.restartDate = EPOCH + machines.now + OUTAGE;
    this.haveAllArrived = machines.hasPassed(DELAY * settings.election);

    const text = `all machines restart, ${late.join(' ')} late, and the date of ${this.slow} is ${behind} ms behind`;
    happened('clock-jump', text, () => true);
    for (const name of machines.names) {
      machines.crash(name);
      machines.setDate(name, this.restartDate - (name === this.slow ? behind : 0));
    }
    const links = early.flatMap((a) => late.flatMap((b) => [[a, b] as const, [b, a] as const]));
    machines.after(DELAY * settings.election, machines.network.cut(links));
  }

  /** Call it regularly. @throws Violation */
  check(): void {
    for (const name of this.voters) {
      const group = groupAt(this.cluster, name, 0);
      if (group === undefined) continue;
      this.haveVotersChanged ||= `${group.loop.view.voters}` !== `${this.voters}`;
      if (this.haveVotersChanged) return;
      const { machine } = group;
      const before = this.applied.get(name);
      this.applied.set(name, { index: machine.applied(), commands: machine.commands() });
      const hasNewCommand =
        before !== undefined &&
        before.index >= this.lastIndex &&
        machine.commands() > before.commands;
      const behind = this.restartDate - machine.time();
      ensure(
        !hasNewCommand || behind <= TOLERANCE,
        'TimeIsCurrent',
        () =>
          `a new command at ${name} has a time ${Math.round(behind)} ms before the restart, although only the clock of ${this.slow} is slow`,
      );
    }
  }
}
