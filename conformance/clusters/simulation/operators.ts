import type { Operation } from '../../../src/node/server/simulation/faults.ts';
import type { View } from '../../../src/replica/contract/runnable.ts';
import type { ClusterChange } from '../../../src/replica/loop.ts';
import type { Random } from '../../../src/replica/random.ts';
import { anyOf, type Cluster, leadersOf, type Workload } from './cluster.ts';
import type { Activity } from './pairs.ts';

/** The longest pause between two tasks of one kind, in election timeouts. */
const TASK_PAUSE = 16;
/** If these were followed by faults as often as the others, a cluster would make no progress. */
const FREQUENT: readonly Activity[] = ['replay', 'snapshot'];
const CHANGES = [
  'AddLearner',
  'AddServer',
  'RemoveServer',
  'TransferLeadership',
  'ChangeVoters',
] as const;
/**
 * A leader gives up a leadership transfer after its election timeout, which is at least this many
 * milliseconds.
 */
const TRANSFER_MS = 150;

/** Returns a test for the end of a leadership transfer that begins now. */
export function hasTransferEnded({ machines, watch }: Cluster): () => boolean {
  const { elections } = watch;
  const isLate = machines.hasPassed(TRANSFER_MS);
  return () => watch.elections > elections || isLate();
}

/**
 * Asks every server that considers itself the leader for a change.
 * @param onTaken called for each server that does not refuse
 */
export function askLeaders(
  cluster: Cluster,
  group: number,
  change: ClusterChange,
  onTaken?: (leader: string) => void,
): void {
  const { machines, say, overlaps } = cluster;
  for (const { name } of leadersOf(machines, group))
    machines.tell(name, ({ server }) =>
      server.change(group, change, (refusal) => {
        if (refusal !== undefined) return;
        if (change.type === 'TransferLeadership')
          overlaps.begin('handover', hasTransferEnded(cluster));
        say(
          `${name} takes the change ${change.type} ${'voters' in change ? change.voters.join(', ') : change.j}`,
        );
        onTaken?.(name);
      }),
    );
}

/**
 * Simulated operators. They change the members, transfer the leadership and do their other tasks at
 * any moment.
 */
export class Operators {
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly workload: Workload;
  private readonly tasks: readonly (() => void)[];
  private isOver = false;

  /** @param tasks the operations that this kind of cluster has */
  constructor(
    cluster: Cluster,
    workload: Workload,
    random: Random,
    tasks: { readonly [K in Operation]?: () => void },
  ) {
    this.cluster = cluster;
    this.random = random;
    this.workload = workload;
    const { operations, changes, server } = cluster.mix;
    // An upgrade needs one step for each server.
    const kinds = operations.flatMap((kind) => (kind === 'upgrade' ? [kind, kind, kind] : [kind]));
    this.tasks = kinds.flatMap((kind) => tasks[kind] ?? []);
    if (changes > 0) this.repeat(changes, () => this.ask());
    for (const task of this.tasks) this.repeat(TASK_PAUSE * server.election, task);
  }

  end(): void {
    this.isOver = true;
  }

  /** A change is most dangerous before the new leader has committed anything. */
  elected(group: number): void {
    if (this.random.chance(0.15)) this.ask(group);
  }

  /**
   * Most activities are so short that they would rarely meet by chance, so another one often
   * follows at once.
   */
  began(activity: Activity): void {
    const { cluster, random } = this;
    if (!random.chance(cluster.mix.haste * (FREQUENT.includes(activity) ? 0.1 : 1))) return;
    const task = random.pick([
      () => cluster.faults.strike(random),
      () => this.ask(),
      () => anyOf(this.tasks, random)?.(),
    ]);
    cluster.machines.after(3 * random.next() ** 3, () => void (this.isIdle || task()));
  }

  private get isIdle(): boolean {
    return this.isOver || this.cluster.isRestoring;
  }

  private repeat(pause: number, task: () => void): void {
    const { cluster, random } = this;
    // Some follow at once, while the previous one is still under way.
    cluster.machines.after(random.between(0, random.chance(0.25) ? 3 : pause), () => {
      if (!this.isIdle) task();
      if (!this.isOver) this.repeat(pause, task);
    });
  }

  private ask(group: number = this.random.below(this.cluster.groups.length)): void {
    const { cluster, workload, random } = this;
    const [leader] = leadersOf(cluster.machines, group);
    if (this.isIdle || cluster.mix.changes === 0 || leader === undefined) return;
    const change = { ...this.choose(leader), force: random.chance(0.5) };
    // This read is still open when the change begins.
    if (change.type === 'ChangeVoters') workload.probe(leader.name, group, 'read');
    if (workload.change?.(change) !== true) askLeaders(cluster, group, change);
  }

  /** Prefers to bring servers back, because purely random changes shrink a cluster to one voter. */
  private choose({ voters, learners }: View): ClusterChange {
    const { cluster, random } = this;
    const { names } = cluster.machines;
    const nonVoters = names.filter((name) => !voters.includes(name));
    const absent = anyOf(nonVoters, random);
    const chosen = [...voters, ...learners].filter(
      (name) => learners.includes(name) || random.chance(0.5),
    );
    if (voters.length > 1 && chosen.length > 0 && random.chance(0.3))
      return { type: 'ChangeVoters', voters: chosen.toSorted() };
    if (absent !== undefined && random.chance(0.6))
      return { type: learners.includes(absent) ? 'AddServer' : 'AddLearner', j: absent };
    const type = random.chance(0.2) ? 'RemoveServer' : random.pick(CHANGES);
    return type === 'ChangeVoters'
      ? { type, voters: names.filter(() => random.below(3) > 0) }
      : { type, j: anyOf(names, random) ?? '' };
  }
}
