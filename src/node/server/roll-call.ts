import type { ClusterChange, Loop } from '../../replica/loop.ts';
import type { Settings } from './server.ts';
import type { World } from './world/world.ts';

/** A voter has this many election timeouts to answer, which is enough for one that has just restarted. */
const PATIENCE = 2;

/** Why a change cannot be made yet. `isFinal`: the silent voters have had enough time. */
interface Objection {
  readonly reason: string;
  readonly isFinal: boolean;
}

/**
 * Lets a leader change the voters only after a quorum of the new voters has answered since the request. The replica loop alone would count a voter that
 * died less than an election timeout ago.
 */
export class RollCall {
  private readonly loop: Pick<Loop<unknown>, 'view' | 'whyNoQuorum'>;
  private readonly settings: Settings;
  private readonly world: Pick<World, 'now'>;
  /** When each change was first and last requested. */
  private readonly requests: Map<string, { readonly first: number; readonly last: number }> = new Map();

  constructor(loop: RollCall['loop'], settings: Settings, world: Pick<World, 'now'>) {
    [this.loop, this.settings, this.world] = [loop, settings, world];
  }

  /** Call it again until there is no objection, or a final one. */
  objection(change: ClusterChange): Objection | undefined {
    const { heartbeat, election } = this.settings;
    const now = this.world.now();
    for (const [key, { last }] of this.requests) if (now - last > PATIENCE * election) this.requests.delete(key);
    const key = JSON.stringify([this.loop.view.term, this.loop.view.voters, change]);
    const { first = now } = this.requests.get(key) ?? {};
    this.requests.set(key, { first, last: now });
    // The margin excludes messages that were already on their way.
    const reason = this.loop.whyNoQuorum(change, first + heartbeat / 2);
    if (reason === undefined) return undefined;
    const isFinal = now - first >= PATIENCE * election;
    if (isFinal) this.requests.delete(key);
    return { reason, isFinal };
  }
}
