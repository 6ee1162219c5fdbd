import type { View } from '../../../src/replica/contract/runnable.ts';
import { electors, membersOf } from '../../../src/replica/elections.ts';
import { allMembers, type Cluster, groupAt, type Node } from './cluster.ts';

/**
 * Notices in the servers' views when an election, a snapshot or a change of members begins, and
 * says when it is over.
 */
export class Progress {
  private readonly cluster: Cluster;
  private readonly onChange: (leader: string) => void;
  private readonly views: WeakMap<Node, View> = new WeakMap();
  private readonly removed: Set<string> = new Set();

  /** @param onChange called when a leader has changed its voters */
  constructor(cluster: Cluster, onChange: (leader: string) => void) {
    [this.cluster, this.onChange] = [cluster, onChange];
  }

  /** Call it after each event of a server. Only the first group is observed. */
  handled(name: string): void {
    const { machines, overlaps, watch } = this.cluster;
    const node = machines.process(name);
    const group = groupAt(this.cluster, name, 0);
    if (node === undefined || group === undefined) return;
    const before = this.views.get(node);
    const after = group.loop.view;
    if (before === after) return;
    this.views.set(node, after);
    if (before === undefined) return;
    const hasEnded = (): boolean => machines.process(name) !== node;
    if (after.role === 'candidate' && before.role !== 'candidate' && watch.elections > 0)
      overlaps.begin('election', () => hasEnded() || group.loop.view.role !== 'candidate');
    if (after.first > before.first) {
      const isStored = (): boolean =>
        hasEnded() || !(machines.isWriting(name) || group.snapshots.isLoading);
      overlaps.begin(after.first - 1 > before.commit ? 'install-snapshot' : 'snapshot', isStored);
    }
    if (before.role !== 'leader' || before.term !== after.term) return;
    if (`${before.voters} ${before.outgoing}` !== `${after.voters} ${after.outgoing}`)
      this.onChange(name);
    this.compareMembers(before, after);
  }

  /**
   * A change lasts until all members have the leader's configuration, and know that it is
   * committed.
   */
  private compareMembers(before: View, after: View): void {
    if (before.voters === after.voters && before.learners === after.learners) return;
    const { cluster, removed } = this;
    const gained = (a: View, b: View): readonly string[] =>
      membersOf(b).filter(
        (name) => !(b.voters.includes(name) ? a.voters : membersOf(a)).includes(name),
      );
    const added = gained(before, after);
    const gone = gained(after, before);
    const hasSpread = (): boolean =>
      allMembers(
        cluster,
        0,
        ({ loop: { view } }, _, { voters }) =>
          view.commit >= after.last && `${electors(view)}` === `${voters}`,
      );
    if (added.length + gone.length > 1) cluster.overlaps.begin('replace', hasSpread);
    if (added.length > 0) cluster.overlaps.begin('add', hasSpread);
    if (added.some((name) => removed.has(name))) cluster.overlaps.begin('add-again', hasSpread);
    if (gone.length > 0) cluster.overlaps.begin('remove', hasSpread);
    for (const name of gone) removed.add(name);
  }
}
