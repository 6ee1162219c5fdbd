import type { GroupStatus, Server } from '../../server/server.ts';
import type { KvResponse, StoreOp } from '../kv/operations.ts';
import type { Answer } from './requests.ts';

/** Milliseconds in which a read must be answered. An election usually takes less. */
const TIMEOUT = 2000;

/** Checks whether a node can serve, by reading a key of each group. Knowing a leader is not enough, because that leader may have lost its majority. */
export class Health {
  private readonly server: Server<StoreOp, KvResponse>;
  /** The pending read of each group. Requests share it, because `/health` needs no authentication and could be flooded. */
  private readonly reads: Map<number, Promise<boolean>> = new Map();

  constructor(server: Server<StoreOp, KvResponse>) {
    this.server = server;
  }

  async check(): Promise<Answer> {
    const { groups } = this.server.status();
    const serves = await Promise.all(groups.map((group) => group.leader !== undefined && this.read(group)));
    const without = groups.filter((_, n) => !serves[n]).map(({ group }) => group);
    if (without.length === 0) return { status: 200, body: { ready: true } };
    return { status: 503, body: { ready: false, groupsWithoutLeader: without } };
  }

  private read({ group, from }: GroupStatus): Promise<boolean> {
    const read =
      this.reads.get(group) ??
      new Promise<boolean>((resolve) => {
        const timer = setTimeout(() => resolve(false), TIMEOUT).unref();
        // Leaders of every version know this operation.
        this.server.submit({ type: 'exists', key: from }, ({ type }) => {
          clearTimeout(timer);
          this.reads.delete(group);
          resolve(type === 'done');
        });
      });
    this.reads.set(group, read);
    return read;
  }
}
