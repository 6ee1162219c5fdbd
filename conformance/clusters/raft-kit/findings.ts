/** Keeps one short run for each broken rule. */

import type { Coroutine } from '../../runner/index.ts';
import type { Cluster } from './cluster.ts';
import type { Event } from './events.ts';
import type { Harness } from './harness.ts';
import { isLiveness, isStepRule, isTimed, type RaftRule } from './rules.ts';
import type { Schedule } from './schedule.ts';
import { eventsUpTo, shrink } from './shrink.ts';
import type { Tally } from './tally.ts';

export interface Found {
  readonly run: Cluster;
  /** False if the same steps did not break the rule again. */
  readonly isRepeatable: boolean;
}

/** After a finding, the search looks for other rules in this many more runs. */
const RUNS_AFTER_FINDING = 300;
/**
 * A shrunk schedule counts as repeatable if it breaks its rule this many times in a row. A run
 * without progress is long, so once is enough.
 */
const CONFIRMATIONS = 3;
/** The steps for shrinking a finding. Faster nodes get a multiple. */
const SHRINK_STEPS = 40_000;
/** A finding with more steps is replaced if a later run breaks its rule much sooner. */
const READABLE_STEPS = 40;

export function scheduleOf(run: Cluster, rule: RaftRule): Schedule {
  return {
    size: run.setup.names.length,
    steps: eventsUpTo(run, rule).map(({ step }) => step),
    down: isLiveness(rule) ? run.down : undefined,
    isOnClock: isTimed(rule),
    lateTimers: run.setup.lateTimers === true && run.setup.nodes.hasLateTimers === true,
  };
}

/** Whether a step has reached the time limit. Each repetition would take that time again. */
export function isStuck({ failure }: Cluster): boolean {
  return failure !== undefined && / within [\d.]+ s/.test(failure.error);
}

/** Whether a run has left each node as these events of another run did. */
function endAlike(events: readonly Event[], run: Cluster): boolean {
  const views = new Map(events.map(({ step, after }) => [step.node, after]));
  return [...views].every(
    ([node, view]) => JSON.stringify(view) === JSON.stringify(run.view(node)),
  );
}

export class Findings {
  readonly found: Map<RaftRule, Found> = new Map();
  /** The broken rules that are accepted, or are above the binding's level. */
  readonly unreported: Set<RaftRule> = new Set();
  private readonly harness: Harness;
  private readonly tally: Tally;
  private lastFinding = Number.POSITIVE_INFINITY;
  /** The length of each finding before it was shrunk. */
  private readonly fullLengths: Map<RaftRule, number> = new Map();

  constructor(harness: Harness, tally: Tally) {
    this.harness = harness;
    this.tally = tally;
  }

  /** Whether the search should stop, because it has long found nothing new after a violation. */
  get areEnough(): boolean {
    return this.tally.runs >= this.lastFinding + RUNS_AFTER_FINDING;
  }

  /**
   * Whether no run has broken a rule yet. A run without progress is too long to try again and
   * again.
   */
  isOpen(rule: RaftRule): boolean {
    return !this.found.has(rule) && !this.unreported.has(rule);
  }

  *record(whole: Cluster, kind: 'planned' | 'long'): Coroutine<void> {
    this.tally.add(whole, kind === 'long');
    for (const rule of whole.broken.keys()) {
      const run = this.needsCloserLook(whole, rule) ? yield* this.lookCloser(whole, rule) : whole;
      if (!run.broken.has(rule)) continue;
      if (!this.harness.isReported(rule)) this.unreported.add(rule);
      else if (this.found.has(rule)) yield* this.improve(run, rule);
      else yield* this.keep(run, rule);
    }
  }

  /**
   * One wait may fire several timers, whose effects together can look like a wrong step. So a first
   * violation is repeated timer by timer.
   */
  private needsCloserLook(run: Cluster, rule: RaftRule): boolean {
    return (
      this.isOpen(rule) &&
      isStepRule(rule) &&
      this.harness.isDeterministic &&
      eventsUpTo(run, rule).some(({ step }) => step.after !== undefined)
    );
  }

  /**
   * Repeats a run timer by timer, up to its first race, and returns the run to believe. The
   * repetition clears the code only if it reaches the same states. Otherwise the code has behaved
   * differently this time, which says nothing about the first time.
   */
  private *lookCloser(whole: Cluster, rule: RaftRule): Coroutine<Cluster> {
    const { names, lateTimers } = whole.setup;
    const race = whole.events.findIndex(({ step }) => step.hold !== undefined);
    const events = race < 0 ? whole.events : whole.events.slice(0, race);
    const violation = eventsUpTo(whole, rule).length;
    const steps = events.map(({ step }) => step);

    const split = yield* this.harness.replay(
      { size: names.length, steps: steps.slice(0, violation), lateTimers },
      rule,
    );
    if (split.broken.has(rule)) return split;
    if (!endAlike(events.slice(0, violation), split)) return whole;

    // A run records only the first violation of a rule, so a false one may hide a real one.
    yield* split.takeAll(steps.slice(violation));
    return split;
  }

  /** Long runs shrink badly, so a later run may give a much shorter report. */
  private *improve(run: Cluster, rule: RaftRule): Coroutine<void> {
    const known = eventsUpTo(this.found.get(rule)?.run ?? run, rule).length;
    const { length } = eventsUpTo(run, rule);
    const isPromising = known > READABLE_STEPS && 1.5 * length < (this.fullLengths.get(rule) ?? 0);
    if (!isPromising || isStuck(run)) return;
    const short = yield* this.shortened(run, rule);
    if (short.isRepeatable && eventsUpTo(short.run, rule).length < known)
      this.found.set(rule, short);
  }

  private *keep(run: Cluster, rule: RaftRule): Coroutine<void> {
    this.harness.confirm(run, false);
    // An interruption while shrinking must not lose the finding.
    this.found.set(rule, { run, isRepeatable: true });
    this.lastFinding = isStuck(run) ? Number.NEGATIVE_INFINITY : this.tally.runs;
    if (!isStuck(run)) this.found.set(rule, yield* this.shortened(run, rule));
  }

  /** A schedule mentions late timers only if it needs them. */
  private *withExactTimers(run: Cluster, rule: RaftRule): Coroutine<Cluster> {
    const schedule = scheduleOf(run, rule);
    if (!schedule.lateTimers) return run;
    const exact = yield* this.harness.replay({ ...schedule, lateTimers: false }, rule);
    return exact.broken.has(rule) ? exact : run;
  }

  private *shortened(failed: Cluster, rule: RaftRule): Coroutine<Found> {
    const { names, lateTimers } = failed.setup;
    const empty = { size: names.length, steps: [], lateTimers };
    const shrunk = yield* shrink(
      failed,
      rule,
      () => this.harness.replay(empty, rule),
      SHRINK_STEPS * Math.ceil(this.harness.pace / 2),
    );
    const run = yield* this.withExactTimers(shrunk, rule);
    this.fullLengths.set(rule, eventsUpTo(failed, rule).length);
    this.harness.confirm(run, !isLiveness(rule));
    let again = run;
    for (let n = 0; n < (isLiveness(rule) ? 1 : CONFIRMATIONS); n++) {
      again = yield* this.harness.replay(scheduleOf(run, rule), rule, true);
      if (!again.broken.has(rule)) return { run, isRepeatable: false };
    }
    return { run: again, isRepeatable: true };
  }
}
