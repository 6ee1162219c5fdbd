import type { View } from '../../../src/replica/contract/runnable.ts';
import type { ClusterChange } from '../../../src/replica/loop.ts';
import type { Random } from '../../../src/replica/random.ts';
import { anyOf, type Cluster, leadersOf, type Workload } from './cluster.ts';

const CHANGES = ['AddLearner', 'AddServer', 'RemoveServer', 'TransferLeadership', 'ChangeVoters'] as const;

/** Asks every server that considers itself the leader for a change. */
export function askLeaders({ machines, say }: Cluster, group: number, change: ClusterChange): void {
  for (const { name } of leadersOf(machines, group))
    machines.tell(name, ({ server }) =>
      server.change(group, change, (refusal) => {
        if (refusal === undefined)
          say(`${name} takes the change ${change.type} ${'voters' in change ? change.voters.join(', ') : change.j}`);
      }),
    );
}

/** Simulated operators, who change the members and transfer the leadership. */
export class Operators {
  private readonly cluster: Cluster;
  private readonly workload: Workload;
  private readonly pause: number;
  private readonly groups: number;
  private readonly random: Random;
  private isOver: boolean;

  /** @param pause the maximum time between two changes, in milliseconds; 0 disables changes */
  constructor(cluster: Cluster, workload: Workload, pause: number, groups: number, random: Random) {
    [this.cluster, this.workload, this.pause, this.groups, this.random] = [cluster, workload, pause, groups, random];
    this.isOver = pause === 0;
    this.next();
  }

  end(): void {
    this.isOver = true;
  }

  /** A change is most dangerous before the new leader has committed anything. */
  elected(group: number): void {
    if (this.random.chance(0.15)) this.ask(group);
  }

  private next(): void {
    const { random } = this;
    if (this.isOver) return;
    // Some changes follow at once, while the previous one is still under way.
    this.cluster.machines.after(random.between(0, random.chance(0.25) ? 3 : this.pause), () => {
      this.ask(random.below(this.groups));
      this.next();
    });
  }

  private ask(group: number): void {
    const [leader] = leadersOf(this.cluster.machines, group);
    if (this.isOver || leader === undefined) return;
    const change = { ...this.choose(leader), force: this.random.chance(0.5) };
    if (this.workload.change?.(change) !== true) askLeaders(this.cluster, group, change);
  }

  /** Prefers to bring servers back, because purely random changes shrink a cluster to one voter. */
  private choose({ voters, learners }: View): ClusterChange {
    const { random } = this;
    const { names } = this.cluster.machines;
    const absent = anyOf(
      names.filter((name) => !voters.includes(name)),
      random,
    );
    if (absent !== undefined && random.chance(0.6)) return { type: learners.includes(absent) ? 'AddServer' : 'AddLearner', j: absent };
    const type = random.chance(0.2) ? 'RemoveServer' : random.pick(CHANGES);
    return type === 'ChangeVoters' ? { type, voters: names.filter(() => random.below(3) > 0) } : { type, j: anyOf(names, random) ?? '' };
  }
}
