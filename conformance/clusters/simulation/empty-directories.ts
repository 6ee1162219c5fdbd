import type { Random } from '../../../src/replica/random.ts';
import { anyOf, type Cluster, groupAt, leadersOf } from './cluster.ts';
import type { OldDirectories } from './old-directories.ts';
import { askLeaders } from './operators.ts';

/**
 * The fault `empty-folder`. An operator removes a member, empties its data directory, and adds it
 * again under the same name, within the assumptions of spec/raft/members.md. Real connections
 * refuse such a member. The simulated network has no handshake, so the servers take the empty data
 * directory for a very old copy.
 */
export class EmptyDirectories {
  private readonly cluster: Cluster;
  private readonly oldDirectories: OldDirectories;
  private readonly random: Random;
  /** The member that was emptied, until it has recovered and votes in every group. */
  private returning: string | undefined;
  private isOver = false;

  constructor(cluster: Cluster, oldDirectories: OldDirectories) {
    [this.cluster, this.oldDirectories] = [cluster, oldDirectories];
    this.random = cluster.random('empty folders');
  }

  get haveReturned(): boolean {
    return this.returning === undefined;
  }

  begin(): void {
    const { machines, settings } = this.cluster;
    machines.after(settings.election * this.random.between(0, 0.5), () => {
      if (this.returning !== undefined) this.bringBack(this.returning);
      else if (this.isOver) return;
      else this.removeOrEmpty();
      this.begin();
    });
  }

  /** Empties no more data directories. A member that is on its way back is still added. */
  end(): void {
    this.isOver = true;
  }

  private removeOrEmpty(): void {
    const { cluster, random } = this;
    const { names } = cluster.machines;
    const isSettled = cluster.groups.every((_, group) => {
      const [leader] = leadersOf(cluster.machines, group);
      return leader && groupAt(cluster, leader.name, group)?.replica.whyUnsettled() === undefined;
    });
    if (!isSettled) return;
    const removed = names.find((name) => cluster.watch.mayReturnEmpty(name));
    if (removed !== undefined) return this.empty(removed);
    // A second absent server would miss the removal.
    const isComplete = names.every((name) => this.isVoter(name));
    if (!isComplete || !random.chance(0.3)) return;
    const j = anyOf(names, random) ?? '';
    for (const group of cluster.groups.keys())
      askLeaders(cluster, group, { type: 'RemoveServer', j });
  }

  private empty(name: string): void {
    if (!this.oldDirectories.empty(name)) return;
    this.returning = name;
    this.cluster.happened(
      'empty-folder',
      `the data directory of ${name} is emptied`,
      () => this.returning !== name,
    );
  }

  private bringBack(j: string): void {
    const { cluster } = this;
    if (this.isVoter(j) && this.oldDirectories.hasRecovered(j)) {
      cluster.findings.count('empty-member-votes-again');
      this.returning = undefined;
      return;
    }
    for (const group of cluster.groups.keys()) {
      const [leader] = leadersOf(cluster.machines, group);
      if (leader === undefined || leader.voters.includes(j)) continue;
      const type = leader.learners.includes(j) ? 'AddServer' : 'AddLearner';
      askLeaders(cluster, group, { type, j });
    }
  }

  private isVoter(name: string): boolean {
    const { groups, watch } = this.cluster;
    return groups.every((_, group) => watch.configurationsOf(group).at(-1)?.includes(name));
  }
}
