import type { Box } from '../../../src/node/library/machine.ts';
import { type Prepared, prepare } from '../../../src/node/library/prepare.ts';
import { salvaging } from '../../../src/node/library/restore.ts';
import { type Remains, salvageState } from '../../../src/node/server/salvage.ts';
import { Machines } from '../../../src/node/server/simulation/machines.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { Random } from '../../../src/replica/random.ts';
import { ensure } from './checks/findings.ts';
import type { Replay } from './checks/replay.ts';
import { anyOf, type Cluster, groupAt } from './cluster.ts';
import { linesOf, type Members } from './members.ts';
import type { UserMachine } from './user-machine.ts';
import { inVersion, LAST_VERSION, type Ticketed } from './versions.ts';

/** An operator who reads exports and the folders of single members, as `restore` does. */

interface Parts extends Pick<Remains, 'members' | 'protocol' | 'sessionTimeout'> {
  readonly cluster: Cluster;
  readonly programs: Members;
  readonly user: UserMachine;
  readonly replay: Replay<unknown, unknown, unknown>;
  readonly random: Random;
}

/** The state that a restored cluster begins with. Each call returns a new copy, because `apply` may change it in place. */
export type Backup = () => Box<unknown>;

export class Backups {
  /** The latest state that was read. */
  latest: Backup | undefined;
  private readonly p: Parts;
  private readonly prepared: Prepared<unknown, Ticketed>;

  constructor(p: Parts) {
    this.p = p;
    this.prepared = prepare(inVersion(p.user.machine, LAST_VERSION));
  }

  export(): void {
    const { cluster, programs, random } = this.p;
    programs.export(anyOf(cluster.machines.names, random) ?? '', (lines) => this.keep(lines));
  }

  /** Reads the folder that a member would leave if it stopped now. It must give the state after that member's whole log. @throws Violation */
  salvage(): void {
    const { cluster, replay, random, protocol } = this.p;
    const { machines } = cluster;
    const idle = machines.names.filter((name) => !machines.isWriting(name) && (groupAt(cluster, name, 0)?.loop.view.last ?? 0) > 0);
    const name = anyOf(idle, random) ?? '';
    const replica = groupAt(cluster, name, 0)?.replica;
    if (replica === undefined) return;
    cluster.happened('restore', `the folder of ${name} is read for a restore`, () => true);
    const box = this.read(name);
    const { commit, last } = replica.view();
    const open = Array.from({ length: last - commit }, (_, n) => replica.value(commit + 1 + n));
    // A log of MultiPaxos may have gaps, which no replay describes.
    const isRight = (protocol === 'multi-paxos' && open.length > 0) || replay.leadsTo(commit, open, box);
    ensure(isRight, 'RestoreKeepsLog', () => `the folder of ${name} gives another state than the ${last} entries of its log`);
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

  /** Reads a copy of the folder on another machine. */
  private read(self: string): Box<unknown> {
    let outcome: Box<unknown> | Error = new Error(`the folder of ${self} was never read to its end`);
    const start = (_: string, world: World): { receive(): void } => {
      const { chunks, disk } = world;
      const fail = (cause: unknown): void => {
        outcome = new Error(`the folder of ${self} cannot be read`, { cause });
      };
      const done = (box: Box<unknown>): void => {
        outcome = box;
      };
      if (chunks !== undefined)
        salvageState({ ...this.p, self, records: disk.read(), chunks }, salvaging(this.prepared), world, done, fail);
      return { receive: () => {} };
    };
    const other = new Machines(0, [self], start, { handled: () => {}, ended: () => {} });
    other.replaceFolder(self, this.p.cluster.machines.folder(self));
    other.boot(self);
    while (other.step());
    if (outcome instanceof Error) throw outcome;
    return outcome;
  }
}
