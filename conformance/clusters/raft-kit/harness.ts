/** Starts the clusters of one check, and gets second opinions on their runs. */
import { type AuditMode, usageError } from '../../checker/index.ts';
import type { Coroutine } from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { Kit } from './binding.ts';
import { Cluster } from './cluster.ts';
import type { Event } from './events.ts';
import { heal } from './heal.ts';
import { Judge } from './judge.ts';
import type { Feature, Nodes } from './nodes.ts';
import { isStepRule, type RaftRule } from './rules.ts';
import { namesOf, type Schedule } from './schedule.ts';
import { healOnClock, USUAL_TIMEOUT } from './timing.ts';

/** The reference interpreter is too slow for longer runs. */
const MAX_AUDITED_STEPS = 400;
const OBSERVATIONS_PER_JUDGE = 200_000;

function isSameEvent(a: Event, b: Event | undefined): boolean {
  const text = ({ before, after, sent, answers }: Event): string =>
    JSON.stringify([after !== before && after, sent.map(({ node }) => node).sort(), answers]);
  return b !== undefined && text(a) === text(b);
}

export class Harness {
  readonly kit: Kit;
  readonly features: Set<Feature> = new Set();
  /** The nodes' election timeout, once it has been measured. */
  timeout: number | undefined;
  isDeterministic = true;
  private readonly nodes: Nodes;
  private readonly audit: AuditMode | undefined;
  private readonly onStep: () => void;
  private readonly judges: Map<number, Judge> = new Map();

  constructor(kit: Kit, nodes: Nodes, audit: AuditMode | undefined, onStep: () => void) {
    this.kit = kit;
    this.nodes = nodes;
    this.audit = audit;
    this.onStep = onStep;
  }

  /**
   * How many steps of long runs come with each planned step. Cheaper steps get more, so that a
   * check takes a similar time in all languages. It is not measured, because the result must not
   * depend on the host.
   */
  get pace(): number {
    const { kit, features } = this;
    // Only Go's library can stall.
    if (kit.isChild) return features.has('stall') ? 4 : 0.5;
    return this.nodes.isSlow ? 2 : 12;
  }

  isReported(rule: RaftRule): boolean {
    return !this.kit.accept.includes(rule) && (this.kit.level === 'steps' || !isStepRule(rule));
  }

  /**
   * @param goal the rule at which the run ends. By default, it ends at any reported rule of the
   *   first level
   * @param isTraced whether the run is for a report, which names the user's functions
   */
  *replay(
    { size, steps, down, isOnClock, lateTimers = true }: Schedule,
    goal?: RaftRule,
    isTraced: boolean = false,
  ): Coroutine<Cluster> {
    const { nodes, onStep, features, timeout = USUAL_TIMEOUT } = this;
    const endsAt = (rule: RaftRule): boolean =>
      goal === undefined ? this.isReported(rule) && !isStepRule(rule) : rule === goal;
    const splitsWaits = goal !== undefined && isStepRule(goal);
    const run = new Cluster({
      names: namesOf(size),
      nodes,
      features,
      faults: this.kit.faults,
      timeout,
      splitsWaits,
      lateTimers,
      electsOnly: this.kit.electsOnly === true,
      endsAt,
      onStep,
    });
    nodes.setTracing?.(isTraced);
    nodes.setLateTimers?.(lateTimers);
    yield* run.start();
    if (isOnClock && !run.supports('time'))
      throw usageError(
        'The shared clock needs nodes with their own timers: JavaScript without `tick`, or the current library for Go or Python',
      );
    yield* run.takeAll(steps);
    if (down !== undefined) yield* isOnClock ? healOnClock(run, down, true) : heal(run, down);
    return run;
  }

  /** Lets the specification judge a run. @throws Error if it disagrees with the monitor */
  confirm(run: Cluster, isAudited: boolean): void {
    const { judges } = this;
    const { names } = run.setup;
    if ((judges.get(names.length)?.observed ?? 0) > OBSERVATIONS_PER_JUDGE)
      judges.delete(names.length);
    const judge = getOrCompute(judges, names.length, () => new Judge(names, this.audit));
    judge.confirm(run, isAudited && run.events.length < MAX_AUDITED_STEPS);
  }

  /** Notices code that is not deterministic. */
  *checkDeterminism({ events, setup, failure }: Cluster): Coroutine<void> {
    if (failure !== undefined || !this.isDeterministic) return;
    const again = yield* this.replay({
      size: setup.names.length,
      steps: events.map(({ step }) => step),
    });
    this.isDeterministic = events.every((event, at) => isSameEvent(event, again.events[at]));
  }
}
