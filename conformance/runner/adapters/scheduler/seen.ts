/**
 * What the schedulers of one search have seen the code do, and what the verdict must therefore name
 * as not tried.
 */
import type { Scheduling } from '../contract.ts';

const FIRED_TIMERS =
  "Lockstep fired the timers, because no action called `world.advance`. To stop the time instead, set `clock: 'virtual'`";
const UNFIRED_TIMERS =
  'the code starts timers that no call awaits. If their work belongs to the action, return a promise for it. Otherwise add an action that calls `world.advance`';

/** The start of the text about calls that did not return in their own step. */
export const WAITING_CALLS = 'comparing when the waiting calls of';

/** The end of the text about a timer that has never fired. */
export const IDLE_TIMER = 'because no call waited for it';

export class Seen {
  /** Set once a call has left something to run later, so that calls could overlap. */
  isAsync = false;
  usesClock = false;
  usesTimers = false;
  /**
   * The longest delay of a timer that the scheduler has fired, and of one that was pending in a
   * quiet system.
   */
  longestFired = -1;
  longestLeft = -1;
  /** Without overlapping calls, the longest delay of a timer that was pending after a call. */
  longestIdle = -1;
  /**
   * The types of the actions that have moved the time, that have returned a value, and that have
   * waited for a later action.
   */
  readonly ticks: Set<string> = new Set();
  readonly returning: Set<string> = new Set();
  readonly waiting: Set<string> = new Set();
  /** The types of the actions whose handler has called `world.skip`. */
  readonly heldBack: Set<string> = new Set();

  /** @param hasOverlap true if this search or another one lets calls overlap */
  notTried(
    { firesTimers, lateness, neverOverlap }: Scheduling,
    hasOverlap: boolean,
  ): readonly string[] {
    const { isAsync, usesTimers, ticks, longestLeft, heldBack } = this;
    const isTimeFrozen = !firesTimers && ticks.size === 0;
    return [
      isAsync && !hasOverlap && 'overlapping calls, although the code is async',
      ...neverOverlap.map(([a, b]) => `${a} overlapping ${b} (\`neverOverlap\`)`),
      ticks.size > 0 && `other calls while the time moves in ${namesIn(ticks)}`,
      usesTimers && isTimeFrozen && 'timers with a delay, because no action moved the time',
      firesTimers &&
        longestLeft > this.longestFired &&
        `a timer of ${longestLeft} ms, because shorter timers always came first`,
      firesTimers &&
        !hasOverlap &&
        this.longestIdle > this.longestFired &&
        `a timer of ${this.longestIdle} ms, ${IDLE_TIMER}`,
      usesTimers && !isTimeFrozen && lateness === undefined && 'late timers (`lateTimers`)',
      heldBack.size > 0 &&
        `the calls of ${namesIn(heldBack)} that the binding holds back (\`world.skip\`)`,
    ].filter((text) => text !== false);
  }

  /** The outcomes of calls that the runner has seen, but could not compare. */
  notCompared(): readonly string[] {
    const { returning, waiting } = this;
    return [
      returning.size > 0 && `comparing the results of ${namesIn(returning)} (\`returns\`)`,
      waiting.size > 0 && `${WAITING_CALLS} ${namesIn(waiting)} return, unless \`read\` shows it`,
    ].filter((text) => text !== false);
  }

  /**
   * Tells the reader of a difference what happened to the timers, if the binding does not move the
   * time.
   */
  timerNote({ isVirtual, firesTimers }: Scheduling): string | undefined {
    if (!isVirtual || !firesTimers || !this.usesTimers) return undefined;
    return this.longestFired < 0 ? UNFIRED_TIMERS : FIRED_TIMERS;
  }
}

function namesIn(types: ReadonlySet<string>): string {
  return [...types].sort().join(', ');
}
