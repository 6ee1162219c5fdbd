import type { Box } from '../../../src/node/library/machine.ts';
import { type Prepared, prepare } from '../../../src/node/library/prepare.ts';
import { salvaging } from '../../../src/node/library/restore.ts';
import { salvageState } from '../../../src/node/server/recovery/salvage.ts';
import { Machines } from '../../../src/node/server/simulation/machines.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { Random } from '../../../src/replica/random.ts';
import { ensure } from './checks/findings.ts';
import { anyOf, type Cluster, groupAt } from './cluster.ts';
import { linesOf, type Members } from './members.ts';
import type { UserMachine } from './user-machine.ts';
import { inVersion, LAST_VERSION, type Ticketed } from './versions.ts';

/** An operator who reads exports and the data directories of single members, as `restore` does. */

/**
 * The state that a restored cluster begins with. Each call returns a new copy, because `apply` may
 * change it in place.
 */
export type Backup = () => Box<unknown>;

export class Backups {
  /** The latest state that was read. */
  latest: Backup | undefined;
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly prepared: Prepared<unknown, Ticketed>;

  constructor(cluster: Cluster, user: UserMachine, random: Random) {
    this.cluster = cluster;
    this.random = random;
    this.prepared = prepare(inVersion(user.machine, LAST_VERSION));
  }

  export(programs: Members): void {
    programs.export(anyOf(this.cluster.machines.names, this.random) ?? '', (lines) =>
      this.keep(lines),
    );
  }

  /**
   * Reads the data directory that a member would leave if it stopped now. It must give the state
   * after that member's whole log.
   * @throws Violation
   */
  salvage(): void {
    const { cluster, random } = this;
    const { machines } = cluster;
    const idle = machines.names.filter(
      (name) => !machines.isWriting(name) && (groupAt(cluster, name, 0)?.loop.view.last ?? 0) > 0,
    );
    const name = anyOf(idle, random) ?? '';
    const replica = groupAt(cluster, name, 0)?.replica;
    if (replica === undefined) return;
    cluster.happened('restore', `the data directory of ${name} is read for a restore`, () => true);
    const box = this.read(name);
    const { commit, last } = replica.view();
    const open = Array.from({ length: last - commit }, (_, n) => replica.value(commit + 1 + n));
    // A log of MultiPaxos may have gaps, which no replay describes.
    const isRight =
      (cluster.options.protocol === 'multi-paxos' && open.length > 0) ||
      cluster.replayOf(0).leadsTo(commit, open, box);
    ensure(
      isRight,
      'RestoreKeepsLog',
      () => `the data directory of ${name} gives another state than the ${last} entries of its log`,
    );
    this.keep(linesOf(this.prepared.app.save(box)));
  }

  private keep(lines: readonly string[]): Box<unknown> {
    const load = (): Box<unknown> => {
      const box = this.prepared.app.load(lines.map((line) => JSON.parse(line)));
      if (box === undefined) throw new Error('a backup cannot be loaded');
      return box;
    };
    if (lines.length > 0) this.latest = load;
    return load();
  }

  /** Reads a copy of the data directory on another machine. */
  private read(self: string): Box<unknown> {
    let outcome: Box<unknown> | Error = new Error(
      `the data directory of ${self} was never read to its end`,
    );
    const start = (_: string, world: World): { receive(): void } => {
      const { chunks, disk } = world;
      const fail = (cause: unknown): void => {
        outcome = new Error(`the data directory of ${self} cannot be read`, { cause });
      };
      const done = (box: Box<unknown>): void => {
        outcome = box;
      };
      const remains = {
        ...this.cluster.settings,
        protocol: this.cluster.options.protocol,
        self,
        records: disk.read(),
      };
      if (chunks !== undefined)
        salvageState({ ...remains, chunks }, salvaging(this.prepared), world, done, fail);
      return { receive: () => {} };
    };
    const other = new Machines(0, [self], start, { handled: () => {}, ended: () => {} });
    other.replaceDirectory(self, this.cluster.machines.directory(self));
    other.boot(self);
    while (other.step());
    if (outcome instanceof Error) throw outcome;
    return outcome;
  }
}
