/**
 * What the schedulers of one search have seen the code do, and what the verdict must therefore name
 * as not tried.
 */

import { type Limit, limits, NAMES } from '../../notes/caveats.ts';
import type { Unchecked } from '../../notes/notes.ts';
import type { Scheduling } from '../contract/contract.ts';
import type { Clock } from '../time/clock.ts';
import type { Held } from './held-calls.ts';

const FIRED_TIMERS =
  "Lockstep fired the timers, because no action called `world.advance`. To stop the time instead, set `clock: 'virtual'`";
const UNFIRED_TIMERS =
  'the code starts timers that no call awaits. If their work belongs to the action, return a promise for it. Otherwise add an action that calls `world.advance`';

const NO_FAILURES = 'failures of wrapped calls (let a fake throw, after `world.choose`)';
const FROZEN_TIME = 'timers with a delay, because no action moved the time';
const MAX_NAMES = 4;

const IDLE_TIMER = 'because no call waited for it';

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
  /** Whether the code has made a wrapped call in a step, and whether one of them has failed. */
  hasWrappedCalls = false;
  hasFailedCall = false;
  /**
   * The wrapped methods that have returned no promise, and those whose result has ever reached the
   * code.
   */
  readonly synchronous: Set<string> = new Set();
  readonly awaited: Set<string> = new Set();
  /** The wrapped methods that have run at once, and that the code has not awaited. */
  readonly usedAtOnce: Set<string> = new Set();
  /** The methods that were held in the order of their object, and that the code has not awaited. */
  readonly keptInOrder: Set<string> = new Set();
  /** The methods of handed objects that gave the code a result, but could not be held. */
  readonly unheld: Set<string> = new Set();
  /** See `Patience`. */
  readonly outlasting: Set<string> = new Set();
  /**
   * The types of the actions that have moved the time, that have returned a value, and that have
   * waited for a later action.
   */
  readonly ticks: Set<string> = new Set();
  readonly returning: Set<string> = new Set();
  readonly waiting: Set<string> = new Set();
  /** Whether a call of `world.calls` has given a value or an error. */
  hasTrackedResult = false;
  /** The types of the actions whose handler has called `world.skip`. */
  readonly heldBack: Set<string> = new Set();

  noteUnfired({ timers }: Clock): void {
    for (const { delay } of timers.values()) this.longestLeft = Math.max(this.longestLeft, delay);
  }

  /** Notes a call that returns after its task has ended, if it could not be freely delayed. */
  noteUnawaited({ text, hasRunAtOnce, isOpen }: Held): void {
    const method = text.replace(/\([^)].*|\(\)$/s, '');
    if (hasRunAtOnce) this.usedAtOnce.add(method);
    else if (isOpen) this.keptInOrder.add(method);
  }

  /** @param hasOverlap true if this search or another one lets calls overlap */
  notTried(
    { overlap, firesTimers, lateness, neverOverlap }: Scheduling,
    hasOverlap: boolean,
  ): readonly Limit[] {
    const { isAsync, usesTimers, ticks, longestLeft } = this;
    const isTimeFrozen = !firesTimers && ticks.size === 0;
    const hasIdleTimer =
      firesTimers && overlap === undefined && !hasOverlap && longestLeft > this.longestFired;
    const idleTimer = `a timer of ${longestLeft} ms, ${IDLE_TIMER}`;
    return [
      ...limits(
        'untried',
        isAsync && !hasOverlap && 'overlapping calls, although the code is async',
        ...neverOverlap.map(([a, b]) => `${a} overlapping ${b} (\`neverOverlap\`)`),
      ),
      ...about(ticks, `other calls while the time moves in ${NAMES}`),
      ...untilTried(usesTimers && !firesTimers, ticks.size > 0, FROZEN_TIME),
      ...(hasIdleTimer ? [{ kind: 'untried', id: 'idleTimer', text: idleTimer } as const] : []),
      ...limits(
        'untried',
        usesTimers && !isTimeFrozen && lateness === undefined && 'late timers (`lateTimers`)',
      ),
      ...untilTried(this.hasWrappedCalls, this.hasFailedCall, NO_FAILURES),
      ...about(this.usedAtOnce, `a delay of ${NAMES}, which the code does not await`, MAX_NAMES),
      ...about(
        this.keptInOrder,
        `later calls of the same object overtaking ${NAMES}, which the code does not await`,
        MAX_NAMES,
      ),
      ...about(
        this.unheld,
        `other calls right before ${NAMES}, because only methods that return a promise are held there`,
        MAX_NAMES,
      ),
      ...about(this.heldBack, `the calls of ${NAMES} that the binding holds back (\`world.skip\`)`),
    ];
  }

  /** The gap for a timer that the scheduler should have fired, and never has. */
  unfired({ overlap, firesTimers }: Scheduling): readonly Unchecked[] {
    if (!firesTimers || this.longestLeft <= this.longestFired) return [];
    const reason = overlap === undefined ? IDLE_TIMER : 'because shorter timers always came first';
    const text = `a timer of ${this.longestLeft} ms, ${reason}. An action that calls \`world.advance\` can fire it`;
    return [{ of: 'unawaited', name: 'timers', text }];
  }

  /** The outcomes of calls that the runner has seen, but could not compare. */
  notCompared(): readonly Limit[] {
    const { returning, waiting } = this;
    return [
      ...about(returning, `comparing the results of ${NAMES} with the specification (\`returns\`)`),
      ...about(
        waiting,
        `comparing when the waiting calls of ${NAMES} return, unless \`read\` shows it`,
      ),
    ];
  }

  /** Tells the reader of a difference what Lockstep has done to the code. */
  notes({ firesTimers }: Scheduling): readonly string[] {
    const unused = new Set([...this.synchronous].filter((name) => !this.awaited.has(name)));
    return [
      firesTimers && this.usesTimers && (this.longestFired < 0 ? UNFIRED_TIMERS : FIRED_TIMERS),
      unused.size > 0 &&
        `the code never awaits ${someOf(unused)}, which \`world.wrap\` makes async. If the real method is synchronous, name it in the option \`sync\` of \`world.wrap\``,
    ].filter((text) => text !== false);
  }
}

/** The limit about these calls or methods, if there are any. */
function about(names: ReadonlySet<string>, text: string, maxNames?: number): readonly Limit[] {
  if (names.size === 0) return [];
  return [{ kind: 'untried', text, names: [...names].sort(), ...(maxNames && { maxNames }) }];
}

/** The traces of a replay share one driver, so a later trace may lift an earlier one's limit. */
function untilTried(isPossible: boolean, isTried: boolean, text: string): readonly Limit[] {
  if (isTried) return [{ kind: 'untried', text, isLifted: true }];
  return limits('untried', isPossible && text);
}

function someOf(names: ReadonlySet<string>): string {
  const shown = [...names].slice(0, MAX_NAMES).sort().join(', ');
  return names.size > MAX_NAMES ? `${shown} and others` : shown;
}
