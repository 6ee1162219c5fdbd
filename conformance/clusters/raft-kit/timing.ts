/**
 * The rules about time. They hold a cluster without faults to its own timers, on one shared clock.
 */
import { Random } from '../../checker/index.ts';
import type { Coroutine } from '../../runner/index.ts';
import type { Cluster } from './cluster.ts';
import { endFaults, hasRecovered } from './heal.ts';
import { type Conditions, Timeline } from './timeline.ts';

/** The election timeout of nodes that have no timers, or that never elect a leader. */
export const USUAL_TIMEOUT = 300;
const MIN_TIMEOUT = 10;
const SAMPLES = 4;
const HOUR = 3_600_000;

/** A call from before the end of the faults may take this long to fail. */
const AFTERMATH = 15_000;
/**
 * After that, a cluster has this many election timeouts to recover, and two more for each entry
 * that it may have to repair.
 */
const RECOVERY_TIMEOUTS = 60;
/** A leader must last for this many election timeouts. */
const STABLE_TIMEOUTS = 30;
const MIN_STABLE_TIME = 5000;
/**
 * This many leaders in a row must fail to last, because one late election may be an effect of the
 * faults.
 */
const LOST_LEADERS = 3;
/**
 * Code that polls or chatters may need more steps than this to reach a deadline. The result is then
 * undecided.
 */
const MAX_STEPS = 60_000;
const MAX_MEASURING_STEPS = 20_000;

/** A network on which messages take about a hundredth of the election timeout, and under 10 ms. */
function healthy(timeout: number, random: Random): Conditions {
  const longest = Math.min(5, Math.ceil(timeout / 100));
  return {
    timeout,
    grain: longest,
    slack: Math.min(20, Math.floor(timeout / 20)),
    isOrdered: true,
    delayOf: () => 1 + random.below(longest),
  };
}

/**
 * Lets a new cluster elect a leader, stops that leader, and returns the milliseconds until another
 * node starts a term.
 */
export function* measureTimeout(cluster: Cluster): Coroutine<number> {
  const random = new Random(1);
  const timeline = new Timeline(cluster, healthy(MIN_TIMEOUT, random), random);

  function* timeUntil(isDone: () => boolean): Coroutine<number | undefined> {
    const start = timeline.now;
    while (!isDone()) {
      if (cluster.isOver || cluster.events.length > MAX_MEASURING_STEPS || timeline.now >= HOUR)
        return undefined;
      yield* timeline.advance(HOUR);
    }
    return timeline.now - start;
  }

  const firstElection = yield* timeUntil(() => cluster.leaders().length > 0);
  let longest = 0;
  // If heartbeats fail to reset a timer, one sample may be only the last milliseconds of a timeout.
  for (let sample = 0; sample < SAMPLES; sample++) {
    // The first timeout is often special, so every follower must have heard from the leader.
    const enough = cluster.messages.length + (6 + sample) * cluster.setup.names.length;
    yield* timeUntil(() => cluster.messages.length >= enough && hasLeader(cluster));
    const leaders = cluster.leaders();
    const term = newestTerm(cluster);
    for (const leader of leaders) timeline.setDown(leader, true);
    longest = Math.max(longest, (yield* timeUntil(() => newestTerm(cluster) > term)) ?? 0);
    for (const leader of leaders) timeline.setDown(leader, false);
  }
  return Math.max(MIN_TIMEOUT, longest || (firstElection ?? USUAL_TIMEOUT));
}

/** Whether the newest term has a leader. */
function hasLeader(cluster: Cluster): boolean {
  return cluster.leaders().some((name) => cluster.view(name).term === newestTerm(cluster));
}

function newestTerm(cluster: Cluster): number {
  return cluster.setup.names.reduce((newest, name) => Math.max(newest, cluster.view(name).term), 0);
}

/**
 * Ends the faults, and checks RecoversInTime.
 * @param watches whether to check LeaderStays too, which takes many more steps
 */
export function* healOnClock(
  cluster: Cluster,
  down: readonly string[],
  watches: boolean,
): Coroutine<void> {
  if (cluster.isOver) return;
  const up = yield* endFaults(cluster, down);
  cluster.setup.nodes.setLateTimers?.(true);
  const run = new HealthyRun(cluster, up);
  yield* run.recover();
  if (cluster.hasRecovered) cluster.timely.push('RecoversInTime');
  if (watches && down.length === 0 && cluster.hasRecovered) yield* run.keepLeader();
}

class HealthyRun {
  private readonly cluster: Cluster;
  private readonly up: readonly string[];
  private readonly timeline: Timeline;
  private readonly timeout: number;
  private nextCommand = 0;

  constructor(cluster: Cluster, up: readonly string[]) {
    const random = new Random(1);
    this.cluster = cluster;
    this.up = up;
    this.timeout = cluster.setup.timeout;
    this.timeline = new Timeline(cluster, healthy(this.timeout, random), random);
    for (const name of cluster.down) this.timeline.setDown(name, true);
  }

  *recover(): Coroutine<void> {
    const { cluster, up, timeline } = this;
    const { electsOnly = false } = cluster.setup;
    const entries = Math.max(
      cluster.clients.commands.length,
      ...up.map((name) => cluster.view(name).log.length),
    );
    // A node may have backed off during the faults.
    const backoff = Math.max(
      0,
      ...up.map((name) => cluster.nextTimer(name)).filter((time) => time < HOUR),
    );
    const deadline = AFTERMATH + 4 * backoff + (RECOVERY_TIMEOUTS + 2 * entries) * this.timeout;

    while (timeline.now < deadline) {
      if (this.mustStop()) return;
      yield* this.submit();
      const events = yield* timeline.advance(Math.min(deadline, timeline.now + this.timeout));
      const mayHaveRecovered =
        electsOnly || events.some(({ observation }) => observation !== undefined);
      cluster.hasRecovered = mayHaveRecovered && hasRecovered(cluster);
      if (cluster.hasRecovered) return;
    }
    if (cluster.isOver || hasRecovered(cluster)) return;
    const lack = electsOnly
      ? 'the nodes still have no common leader'
      : 'some node has still not applied a new command';
    cluster.breaks('RecoversInTime', `After ${secondsText(timeline.now)} on one clock, ${lack}.`);
  }

  *keepLeader(): Coroutine<void> {
    const { cluster, timeline } = this;
    const firstTerm = newestTerm(cluster);
    const start = timeline.now;

    for (let lost = 0; lost < LOST_LEADERS; lost += timeline.now > AFTERMATH ? 1 : 0) {
      const lasts = yield* this.leaderLasts();
      if (lasts) cluster.timely.push('LeaderStays');
      if (lasts || this.mustStop()) return;
    }
    const rise = `from ${firstTerm} to ${newestTerm(cluster)} in ${secondsText(timeline.now - start)}`;
    cluster.breaks(
      'LeaderStays',
      `The cluster recovers, but no leader lasts. Without any fault, its term goes ${rise}.`,
    );
  }

  /** Waits for a leader, and then until it has led for long enough or has lost its term. */
  private *leaderLasts(): Coroutine<boolean> {
    const { cluster, timeline } = this;
    const span = Math.max(MIN_STABLE_TIME, STABLE_TIMEOUTS * this.timeout);
    for (
      const end = timeline.now + span;
      !hasLeader(cluster) && timeline.now < end && !this.mustStop();
    )
      yield* timeline.advance(end);

    const term = newestTerm(cluster);
    for (
      const end = timeline.now + span;
      hasLeader(cluster) && newestTerm(cluster) === term && !this.mustStop();
    ) {
      if (timeline.now >= end) return true;
      // The cluster is idle at first, because commands can hide missing heartbeats.
      if (timeline.now > end - span / 3) yield* this.submit();
      yield* timeline.advance(end);
    }
    return false;
  }

  private mustStop(): boolean {
    const { cluster } = this;
    cluster.isTimingUndecided = cluster.events.length > (cluster.healedAt ?? 0) + MAX_STEPS;
    return cluster.isOver || cluster.isTimingUndecided;
  }

  /**
   * A leader gets a command now and then, because it may drop one, or announce a commit only with
   * the next.
   */
  private *submit(): Coroutine<void> {
    const { cluster, timeline } = this;
    const node =
      timeline.now < this.nextCommand
        ? undefined
        : cluster.leaders().find((name) => this.up.includes(name));
    if (node === undefined) return;
    // The pauses grow, so that a cluster that is stuck keeps short logs.
    this.nextCommand = timeline.now + Math.max(this.timeout, timeline.now / 8);
    yield* timeline.catchUp(node);
    yield* cluster.take({ type: 'submit', node });
  }
}

function secondsText(milliseconds: number): string {
  return `${(milliseconds / 1000).toFixed(1)} s`;
}
