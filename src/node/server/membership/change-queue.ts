import type { ClusterChange, Loop } from '../../../replica/loop.ts';
import type { Settings } from '../contract/server.ts';
import type { World } from '../world/world.ts';

/**
 * A voter has this many election timeouts to answer, which is enough for one that has just
 * restarted.
 */
const PATIENCE = 2;

/** Why a change cannot be made yet. `isFinal`: the silent voters have had enough time. */
interface Objection {
  readonly reason: string;
  readonly isFinal: boolean;
}

/** An operator's change, with the callback for its outcome. */
interface Asked {
  readonly change: ClusterChange;
  readonly done: (refusal: string | undefined) => void;
}

/**
 * Holds the operators' changes of one group. A leader changes the voters only after a quorum of the
 * new voters has answered since the request. The replica loop alone would count a voter that died
 * less than an election timeout ago.
 */
export class ChangeQueue {
  private readonly loop: Pick<Loop<unknown>, 'view' | 'whyNoQuorum' | 'change' | 'refusal'>;
  private readonly settings: Settings;
  private readonly world: Pick<World, 'now'>;
  private readonly asked: Asked[] = [];
  /**
   * Whether the first change in `asked` waits for the roll call. Messages and ticks then cause the
   * next turn.
   */
  private awaitsVoters = false;
  /** Callbacks that answer operators once this turn's write is durable. */
  private readonly decided: (() => void)[] = [];
  /** When each change was first and last requested. */
  private readonly requests: Map<string, { readonly first: number; readonly last: number }> =
    new Map();

  constructor(loop: ChangeQueue['loop'], settings: Settings, world: Pick<World, 'now'>) {
    [this.loop, this.settings, this.world] = [loop, settings, world];
  }

  get hasWork(): boolean {
    return this.asked.length > 0 && !this.awaitsVoters;
  }

  add(change: ClusterChange, done: Asked['done']): void {
    this.asked.push({ change, done });
  }

  /** Makes or refuses the operators' changes, in order. */
  decide(): void {
    for (let next = this.asked[0]; next !== undefined; next = this.asked[0]) {
      const { change, done } = next;
      const objection = this.objection(change);
      this.awaitsVoters = objection?.isFinal === false;
      if (this.awaitsVoters) return;
      this.asked.shift();
      const outcome =
        objection === undefined ? this.loop.change(change) : this.loop.refusal(objection.reason);
      this.decided.push(() => done(outcome.accepted ? undefined : outcome.reason));
    }
  }

  /** Call it when the turn's write is durable. */
  answer(): void {
    for (const say of this.decided.splice(0)) say();
  }

  /** Refuses the changes that still wait. */
  end(refusal: string): void {
    this.answer();
    for (const { done } of this.asked.splice(0)) done(refusal);
  }

  /**
   * Calls the roll of the new voters. Call it again until there is no objection, or a final one.
   */
  objection(change: ClusterChange): Objection | undefined {
    const { heartbeat, election } = this.settings;
    const now = this.world.now();
    for (const [key, { last }] of this.requests)
      if (now - last > PATIENCE * election) this.requests.delete(key);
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
