/** The things to try at one vertex: a single call with all of its choices, or a race. */
import { type Random, usageError } from '../../../checker/index.ts';
import { type Action, CHOICES, MAX_CHOICES } from '../contract/contract.ts';
import { MAX_TICKS } from '../scheduler/steps.ts';
import { Decisions } from './decisions.ts';
import { decided, interrupted, type Pause, type Schedule, together } from './schedules.ts';
import type { Offer, Segment } from './state-graph.ts';

export interface Job {
  readonly offers: readonly [Offer, Offer?];
  /** The schedule of the next attempt. */
  schedule(): Schedule;
  /**
   * Takes note of what that attempt did.
   * @param hasTime true if time could have passed in it
   */
  learn(segment: Segment, hasTime: boolean): void;
  /** True if an attempt must be the first thing that a sequence does after entering the vertex. */
  readonly needsArrival?: boolean;
  /** Set if its vertex could not be reached again with these calls on offer. */
  isMissed?: true;
}

/** A call that runs alone. */
export class Single implements Job {
  readonly offers: readonly [Offer];
  isMissed?: true;
  private readonly decisions: Decisions = new Decisions();
  private attempts = 0;

  constructor(offer: Offer) {
    this.offers = [offer];
  }

  get isDone(): boolean {
    return this.decisions.isDone;
  }

  schedule(): Schedule {
    const [{ action }] = this.offers;
    if (++this.attempts > MAX_CHOICES)
      throw usageError(`${action.type} has more than ${MAX_CHOICES} combinations of choices`);
    return { steps: () => [action], choose: this.decisions.decide };
  }

  learn(): void {
    this.decisions.end();
  }
}

/** The amounts of time that pass in a pause, as numbers of ticks or timers. */
const TIMES: readonly number[] = [0, 1, MAX_TICKS];
/** A call that polls would have pauses without end. */
const MAX_PAUSE = 40;

/**
 * Two calls, or one call with its own wrapped calls and timers. The attempts come in this order:
 *
 * 1. The calls start together, and take turns.
 * 2. The first call is interrupted, once at each of its scheduler steps.
 * 3. Random schedules, none of them twice.
 */
export class Race implements Job {
  readonly offers: readonly [Offer, Offer?];
  readonly needsArrival: boolean;
  isMissed?: true;
  attempts = 0;
  randomAttempts = 0;
  /** The next interruption, if any is left. */
  private pause: Pause | undefined;
  private hasDecisions = true;
  private decisions: Decisions | undefined;
  private readonly random: Random;

  constructor(offers: readonly [Offer, Offer?], random: Random, needsArrival: boolean = false) {
    this.offers = offers;
    this.needsArrival = needsArrival;
    this.random = random;
  }

  /** True once only random schedules are left. */
  get isInterrupted(): boolean {
    return this.attempts > 0 && this.pause === undefined;
  }

  get isDone(): boolean {
    return this.isInterrupted && (!this.hasDecisions || this.decisions?.isDone === true);
  }

  schedule(): Schedule {
    const [first, second] = this.offers;
    const calls: readonly [Action, Action?] = second
      ? [first.action, second.action]
      : [first.action];
    if (this.attempts === 0) return together(calls);
    if (this.pause !== undefined) return interrupted(calls, this.pause);
    this.decisions ??= new Decisions(this.random);
    return decided(calls, this.decisions.decide);
  }

  learn(segment: Segment, hasTime: boolean): void {
    const { pause } = this;
    const isFirst = this.attempts === 0;
    this.attempts += 1;
    if (isFirst) {
      this.hasDecisions = segment.length > 1 || segment.some(({ action }) => CHOICES in action);
      if (segment.length > 1 && (this.offers[1] !== undefined || hasTime))
        this.pause = this.firstPauseAfter(0);
    } else if (pause !== undefined) this.pause = this.nextPause(pause);
    else {
      this.randomAttempts += 1;
      this.decisions?.end();
    }
  }

  /** Pausing a single call makes a difference only if time passes. */
  private firstPauseAfter(after: number): Pause {
    return { after, time: this.offers[1] === undefined ? 1 : 0 };
  }

  private nextPause({ after, time, possibleTime }: Pause): Pause | undefined {
    // The first call has ended before the pause.
    if (possibleTime === undefined || after >= MAX_PAUSE) return undefined;
    const longer = TIMES.find((one) => one > time);
    if (longer !== undefined && possibleTime > time) return { after, time: longer };
    return this.firstPauseAfter(after + 1);
  }
}
