/**
 * Runs the code alone. A step costs far less than a comparison, so a run gets to large clusters
 * with long logs, which random walks never reach. It tries actions in a random order, and takes the
 * first that changes the state.
 *
 * With equal odds, timeouts and repeated messages would undo all progress. So a run has phases, as
 * in swarm testing. Each phase draws a weight for each kind of action, and pauses or cuts off some
 * processes. New messages come before old ones, and some actions come in bursts.
 */
import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import type { Random } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { LongWalks, Wide } from '../compare/wide.ts';
import { type ActionInfo, type ActionInfos, hasChanged } from './action-info.ts';

/**
 * A run has one more state than actions. It ends early if no action changes the state, or if the
 * code throws.
 */
export interface Run<S, A> {
  readonly states: readonly S[];
  readonly actions: readonly A[];
}

export interface RunOptions<S> extends Omit<LongWalks, 'count'> {
  readonly lose: Wide<S, Tagged>['lose'] | undefined;
}

const WEIGHTS: readonly number[] = [256, 256, 256, 16];
const RARE_WEIGHTS: readonly number[] = [1, 2, 8];
/**
 * The weight of a kind of message is multiplied by the first factor if one of them is new, and
 * otherwise by the second.
 */
const NEW_MESSAGE = 4;
const OLD_MESSAGE = 1 / 8;
/**
 * Each run draws the number of steps for which a message stays in flight. A phase lasts as long, on
 * average.
 */
const LIFETIMES: readonly number[] = [30, 60, 120];
const BURSTS: readonly number[] = [2, 2, 4, 10];
const BURST_ONE_IN = 12;

/**
 * A paused process takes no step. One that is cut off takes only the steps that need no message.
 */
type Health = 'up' | 'paused' | 'cut off';
const HEALTHS: readonly Health[] = ['up', 'up', 'up', 'up', 'up', 'up', 'paused', 'cut off'];

/**
 * The actions of one kind that a state offers. `fresh` are those that the run has not taken lately.
 */
interface Offer<A> {
  readonly info: ActionInfo;
  readonly fresh: A[];
  readonly stale: A[];
}

export class LongWalk<S, A extends Tagged> {
  private readonly code: CodeModel<S, A>;
  private readonly infos: ActionInfos;
  private readonly random: Random;
  private readonly options: RunOptions<S>;
  private readonly lifetime: number;
  private readonly weights: Map<string, number> = new Map();
  private readonly healths: Map<string, Health> = new Map();
  private readonly blocked: Map<ActionInfo, boolean> = new Map();
  private readonly takenAt: Map<ActionInfo, number> = new Map();
  private readonly sentAt: Map<object, number> = new Map();
  private step = 0;
  private last: ActionInfo | undefined;
  private burst = 0;

  constructor(code: CodeModel<S, A>, infos: ActionInfos, random: Random, options: RunOptions<S>) {
    this.code = code;
    this.infos = infos;
    this.random = random;
    this.options = options;
    this.lifetime = random.pick(LIFETIMES) ?? 0;
  }

  /**
   * Yields each step. An exception in the code ends the run, and the comparison of its last state
   * reports it.
   */
  *from(start: S): Generator<{ readonly action: A; readonly state: S }> {
    let state = start;
    for (; this.step < this.options.depth; this.step++) {
      if (this.random.below(this.lifetime) === 0) this.beginPhase();
      let taken: ReturnType<typeof this.choose>;
      try {
        taken = this.choose(state, true) ?? this.choose(state, false);
      } catch {
        return;
      }
      if (taken === undefined) return;
      this.record(taken.action);
      state = this.options.lose?.(taken.state, this.isOld) ?? taken.state;
      yield { action: taken.action, state };
    }
  }

  private beginPhase(): void {
    for (const drawn of [this.weights, this.healths, this.blocked]) drawn.clear();
  }

  private record(action: A): void {
    this.last = this.infos.of(action);
    this.takenAt.set(this.last, this.step);
    if (this.burst > 0) this.burst -= 1;
    else if (this.random.below(BURST_ONE_IN) === 0 && !this.isRare(this.last))
      this.burst = this.random.pick(BURSTS) ?? 0;
  }

  /** A lost message is forgotten, so that it counts as new if it is sent again. */
  private readonly isOld = (message: object): boolean =>
    this.step - getOrCompute(this.sentAt, message, () => this.step) >= this.lifetime &&
    this.sentAt.delete(message);

  /**
   * @param withFaults false if the faults of this phase have left no step, which also ends the
   *   phase
   */
  private choose(
    state: S,
    withFaults: boolean,
  ): { readonly action: A; readonly state: S } | undefined {
    if (!withFaults) this.beginPhase();
    // Sorting by an exponential waiting time gives each kind a chance to come first that is
    // proportional to its weight.
    const offers = this.offers(state, withFaults).map((offer) => ({
      offer,
      wait: this.waitingTime() / this.weightOf(offer),
    }));
    const bursting = offers.find(
      ({ offer }) => this.burst > 0 && offer.info.kind === this.last?.kind,
    );
    if (bursting !== undefined) bursting.wait = 0;
    for (const { offer } of offers.sort((a, b) => a.wait - b.wait)) {
      const { fresh, stale, info } = offer;
      for (const actions of info.hasMessage && this.random.below(8) > 0
        ? [fresh, stale]
        : [[...fresh, ...stale]]) {
        while (actions.length > 0) {
          const [action] = actions.splice(this.random.below(actions.length), 1);
          const next = action && this.code.next(state, action);
          if (action !== undefined && next !== undefined && hasChanged(state, next))
            return { action, state: next };
        }
      }
    }
    return undefined;
  }

  private offers(state: S, withFaults: boolean): readonly Offer<A>[] {
    const byKind = new Map<string, Offer<A>>();
    for (const action of this.code.actions(state)) {
      const info = this.infos.of(action);
      if (withFaults && this.isBlocked(info)) continue;
      let offer = byKind.get(info.kind);
      if (offer === undefined) {
        offer = { info, fresh: [], stale: [] };
        byKind.set(info.kind, offer);
      }
      const isStale =
        info.hasMessage &&
        this.step - (this.takenAt.get(info) ?? Number.NEGATIVE_INFINITY) < this.lifetime;
      (isStale ? offer.stale : offer.fresh).push(action);
    }
    return [...byKind.values()];
  }

  private isBlocked(info: ActionInfo): boolean {
    let isBlocked = this.blocked.get(info);
    if (isBlocked === undefined) {
      const healths = info.names.map((name) =>
        getOrCompute(this.healths, name, () => this.random.pick(HEALTHS) ?? 'up'),
      );
      isBlocked = healths.includes('paused') || (info.hasMessage && healths.includes('cut off'));
      this.blocked.set(info, isBlocked);
    }
    return isBlocked;
  }

  private isRare({ types }: ActionInfo): boolean {
    return this.options.rare?.some((type) => types.includes(type)) === true;
  }

  private weightOf({ info, fresh }: Offer<A>): number {
    const weight = getOrCompute(
      this.weights,
      info.kind,
      () => this.random.pick(this.isRare(info) ? RARE_WEIGHTS : WEIGHTS) ?? 1,
    );
    if (!info.hasMessage) return weight;
    return weight * (fresh.length > 0 ? NEW_MESSAGE : OLD_MESSAGE);
  }

  private waitingTime(): number {
    const steps = 2 ** 20;
    return -Math.log((1 + this.random.below(steps)) / steps);
  }
}
