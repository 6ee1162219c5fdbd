import type { GroupStatus, Server } from '../../server/server.ts';
import type { KvResponse, StoreOp } from '../kv/operations.ts';
import type { Answer } from './requests.ts';

/** Milliseconds in which a read must be answered. An election usually takes less. */
const TIMEOUT = 2000;

/** A read of a group that every release can decode. */
export function probeOf({ from }: GroupStatus): StoreOp {
  return { type: 'exists', key: from };
}

/** Checks whether a node can serve, by reading a key of each group. Knowing a leader is not enough, because that leader may have lost its majority. */
export class Health {
  private readonly server: Server<StoreOp, KvResponse>;
  /** The pending read of each group. Requests share it, because `/health` needs no authentication and could be flooded. */
  private readonly reads: Map<number, Promise<boolean>> = new Map();

  constructor(server: Server<StoreOp, KvResponse>) {
    this.server = server;
  }

  async check(): Promise<Answer> {
    const without = await this.failedGroups();
    if (without.length === 0) return { status: 200, body: { ready: true } };
    return { status: 503, body: { ready: false, groupsWithoutLeader: without } };
  }

  /** Lists the groups that do not answer a read. */
  async failedGroups(): Promise<readonly number[]> {
    const { groups } = this.server.status();
    const serves = await Promise.all(groups.map((group) => group.leader !== undefined && this.read(group)));
    return groups.filter((_, n) => !serves[n]).map(({ group }) => group);
  }

  private read(status: GroupStatus): Promise<boolean> {
    const { group } = status;
    const read =
      this.reads.get(group) ??
      new Promise<boolean>((resolve) => {
        const timer = setTimeout(() => resolve(false), TIMEOUT).unref();
        this.server.submit(probeOf(status), ({ type }) => {
          clearTimeout(timer);
          this.reads.delete(group);
          resolve(type === 'done');
        });
      });
    this.reads.set(group, read);
    return read;
  }
}
