import type { GroupStatus } from '../../server/contract/server.ts';
import type { StoreServer } from '../kv/key-store.ts';
import type { Answer } from './requests.ts';

/** Milliseconds in which a read must be answered. An election usually takes less. */
const TIMEOUT = 2000;

/**
 * Checks whether a server can serve, by reading a key of each group. Knowing a leader is not
 * enough, because that leader may have lost its majority.
 */
export class Health {
  private readonly server: StoreServer;
  /**
   * The pending read of each group. Requests share it, because `/health` needs no authentication
   * and could be flooded.
   */
  private readonly reads: Map<number, Promise<boolean>> = new Map();
  private runningCheck: Promise<unknown> = Promise.resolve();
  /**
   * Requests share a check, because `/ready` needs no authentication. They share only one that has
   * not begun, so its answer is never stale.
   */
  private nextCheck: Promise<Answer> | undefined;

  constructor(server: StoreServer) {
    this.server = server;
  }

  async check(): Promise<Answer> {
    const without = await this.failedGroups();
    if (without.length === 0) return { status: 200, body: { ready: true } };
    return { status: 503, body: { ready: false, groupsWithoutLeader: without } };
  }

  /** Answers `/ready`: may the next server be restarted? */
  checkReady(checkVoters: () => Promise<readonly string[]>): Promise<Answer> {
    if (this.nextCheck !== undefined) return this.nextCheck;
    const next = this.runningCheck.then(() => {
      this.nextCheck = undefined;
      return this.readiness(checkVoters);
    });
    this.nextCheck = next;
    this.runningCheck = next.catch(() => {});
    return next;
  }

  private async readiness(checkVoters: () => Promise<readonly string[]>): Promise<Answer> {
    // The reads come first, because a new leader's commit index is current only after it has
    // answered one.
    const failed = await this.failedGroups();
    const voters = await checkVoters();
    const reasons = [
      ...(failed.length === 0
        ? []
        : [`no leader with a quorum answers for group ${failed.join(', ')}`]),
      ...voters,
    ];
    if (reasons.length > 0) return { status: 503, body: { ready: false, reasons } };
    return { status: 200, body: { ready: true } };
  }

  /** Lists the groups that do not answer a read. */
  private async failedGroups(): Promise<readonly number[]> {
    const { groups } = this.server.status();
    const serves = await Promise.all(
      groups.map((group) => group.leader !== undefined && this.read(group)),
    );
    return groups.filter((_, n) => !serves[n]).map(({ group }) => group);
  }

  private read({ group, from }: GroupStatus): Promise<boolean> {
    const read =
      this.reads.get(group) ??
      new Promise<boolean>((resolve) => {
        const timer = setTimeout(() => resolve(false), TIMEOUT).unref();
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
