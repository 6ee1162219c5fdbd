/**
 * Runs schedules, and keeps one short run for each broken rule. Like the checker's guided search, it returns to the rarest facts that it has seen.
 * A broken rule of the second level is the best lead, even if that level is not reported, because the harm is then only a few moves away.
 *
 * Two kinds of schedules take turns: short planned ones (adversary.ts), and long ones on the shared clock (long-run.ts). monitor.ts checks
 * every step of both, and the specification confirms each finding and a sample of the other runs.
 */
import { type AuditMode, Random, usageError } from '../../checker/index.ts';
import type { Waiting } from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { Adversary } from './adversary.ts';
import type { Kit } from './binding.ts';
import { Cluster, type Event } from './cluster.ts';
import { hasHandedOver, heal } from './heal.ts';
import { Judge } from './judge.ts';
import { Leads } from './leads.ts';
import { LongRun } from './long-run.ts';
import { withFewerCopies } from './near-miss.ts';
import type { Feature, Nodes } from './nodes.ts';
import { isLiveness, isStepRule, isTimed, type RaftRule } from './rules.ts';
import { hasOverlap, namesOf, type Schedule, type Step, withoutOverlaps } from './schedule.ts';
import { eventsUpTo, repeat, shrink } from './shrink.ts';
import { Tally } from './tally.ts';
import { healOnClock, measureTimeout, USUAL_TIMEOUT } from './timing.ts';

export interface Budget {
  readonly walks: number;
  readonly depth: number;
  readonly seed: number;
  readonly audit?: AuditMode | undefined;
}

export interface Found {
  readonly run: Cluster;
  /** False if the same steps did not break the rule again. */
  readonly isRepeatable: boolean;
}

/** After a finding, the search looks for other rules in this many more runs. */
const RUNS_AFTER_FINDING = 300;
/** One run in this many ends with the check of progress. */
const HEAL_EVERY = 5;
/** One run in this many is repeated, to notice code that is not deterministic. */
const REPEAT_EVERY = 40;
/** A shrunk schedule counts as repeatable if it breaks its rule this many times in a row. A run without progress is long, so once is enough. */
const CONFIRMATIONS = 3;
/** One run in this many is judged by the specification too. */
const JUDGE_EVERY = 400;
/** One long run in this many goes on to the check that the leader stays. */
const WATCH_EVERY = 32;
/** At most one near miss is followed up for this many planned runs. */
const FOLLOW_UP_EVERY = 4;
/** A long run has this many times the steps of a planned one. */
const LONG_DEPTH = 6;
/** The steps for shrinking a finding. Faster nodes get a multiple. */
const SHRINK_STEPS = 40_000;
/** A finding with more steps is replaced if a later run breaks its rule much sooner. */
const READABLE_STEPS = 40;
/** The reference interpreter is too slow for longer runs. */
const MAX_AUDITED_STEPS = 400;
const OBSERVATIONS_PER_JUDGE = 200_000;

export function scheduleOf(run: Cluster, rule: RaftRule): Schedule {
  return {
    size: run.setup.names.length,
    steps: eventsUpTo(run, rule).map(({ step }) => step),
    down: isLiveness(rule) ? run.down : undefined,
    isOnClock: isTimed(rule),
  };
}

/** A pause that the code no longer reaches counts as a step that was not taken. */
function sizeOf(steps: readonly Step[]): number {
  return steps.length + steps.filter(({ hold }) => hold !== undefined).length;
}

/** After a removal, a cluster may need any node, and the removed node may disturb it for ever. */
function hasRemoval(run: Cluster): boolean {
  return run.supports('reconfigure') && run.events.some(({ step }) => step.type === 'remove');
}

/** The most nodes that a cluster can do without. */
function minority(run: Cluster, random: Random): readonly string[] {
  const { names } = run.setup;
  if (hasRemoval(run)) return [];
  const first = random.below(names.length);
  return [...names, ...names].slice(first, first + Math.floor((names.length - 1) / 2));
}

/** Each repetition of a stuck step would take another time limit. */
function isStuck({ failure }: Cluster): boolean {
  return failure !== undefined && / within [\d.]+ s/.test(failure.error);
}

function isSameEvent(a: Event, b: Event | undefined): boolean {
  const text = ({ before, after, sent, answers }: Event): string =>
    JSON.stringify([after !== before && after, sent.map(({ node }) => node).sort(), answers]);
  return b !== undefined && text(a) === text(b);
}

export class Search {
  readonly found: Map<RaftRule, Found> = new Map();
  /** The violations that were seen only with overlaps, if the binding does not say whether its handlers can overlap. */
  readonly foundWithOverlaps: Map<RaftRule, Found> = new Map();
  /** The violations of the rules about time, if the binding has not asked for these rules. */
  readonly foundOnClock: Map<RaftRule, Found> = new Map();
  readonly tally: Tally = new Tally();
  readonly features: Set<Feature> = new Set();
  /** The steps of saved schedules that were not possible. */
  skipped = 0;
  isDeterministic = true;
  private readonly kit: Kit;
  private readonly nodes: Nodes;
  private readonly budget: Budget;
  private readonly onStep: () => void;
  private readonly judges: Map<number, Judge> = new Map();
  private lastFinding = Number.POSITIVE_INFINITY;
  private followUps = 0;
  /** The length of each finding before it was shrunk. */
  private readonly fullLengths: Map<RaftRule, number> = new Map();
  /** The nodes' election timeout, once it has been measured. */
  private timeout: number | undefined;
  /** How the current part of the search treats overlaps. */
  private overlaps: 'as bound' | 'none' | 'excused' = 'as bound';

  /** @param onStep may throw to interrupt the search */
  constructor(kit: Kit, nodes: Nodes, budget: Budget, onStep: () => void) {
    this.kit = kit;
    this.nodes = nodes;
    this.budget = budget;
    this.onStep = onStep;
  }

  *run(): Waiting<void> {
    const { kit } = this;
    // An overlap in a saved schedule is never excused, because the user has asked for it.
    for (const schedule of kit.schedules) {
      if (schedule.isOnClock) yield* this.measure();
      // A saved schedule runs to its end, because it may break another rule before the one that it was saved for.
      const run = yield* this.replay(schedule, 'NoExceptions');
      this.confirmSample(run, true);
      if (!run.isOver) this.skipped += sizeOf(schedule.steps) - sizeOf(run.events.slice(0, run.healedAt).map(({ step }) => step));
      yield* this.record(run, 'saved');
    }
    // Overlaps may end most runs early, so the runs that decide the verdict get the whole budget without them.
    if (kit.warnsOfOverlaps) this.overlaps = 'none';
    yield* this.generate();
    if (!kit.warnsOfOverlaps || this.found.size > 0 || !this.features.has('overlap') || this.budget.walks === 0) return;
    this.overlaps = 'excused';
    // The known features steer the plans. Without them, this search repeats the search of `overlaps: true`.
    this.features.clear();
    yield* this.generate();
  }

  /**
   * How many steps of long runs come with each planned step. Cheaper steps get more, so that a check takes a similar time in all languages.
   * It is not measured, because the result must not depend on the host.
   */
  private get pace(): number {
    const { kit, features } = this;
    // Only Go's library can stall.
    if (kit.isChild) return features.has('stall') ? 4 : 1;
    return this.nodes.isAsync ? 2 : 12;
  }

  private *generate(): Waiting<void> {
    const { budget, tally } = this;
    const leads = new Leads(2 * budget.depth);
    let longRuns = 0;
    const goesOn = (): boolean => tally.runs < this.lastFinding + RUNS_AFTER_FINDING;
    for (let n = 0; n < budget.walks && goesOn(); n++) {
      yield* this.plannedRun(n, leads);
      // A cluster that has never taken a command cannot show more.
      if (this.found.has('Progress') && !tally.showsCommands) return;
      // Long runs have no overlaps of their own, so a second search would repeat them.
      if (this.overlaps === 'excused') continue;
      while (longRuns * LONG_DEPTH < (n + 1) * this.pace && goesOn()) yield* this.longRun(longRuns++, leads);
    }
  }

  private *plannedRun(n: number, leads: Leads): Waiting<void> {
    const { kit, budget } = this;
    const random = Random.forRun(budget.seed, n);
    const lead = leads.choose(random);
    const size = (n < kit.sizes.length ? kit.sizes[n] : random.pick(kit.sizes)) ?? 3;
    const run = yield* this.replay(lead ?? { size, steps: [] });
    const adversary = new Adversary(run, random);
    if (run.suspect !== undefined && adversary.chance(50)) yield* adversary.exploit();
    yield* adversary.play(Math.ceil(lead === undefined ? budget.depth : budget.depth / 2));
    leads.learn(run);

    const isSuspect = this.isOpen('HandoverEnds') && hasHandedOver(run, run.leaders()[0]);
    // With hidden logs, a lost entry shows only when the nodes apply another.
    const heals = isSuspect || n % HEAL_EVERY === 0 || run.supports('hiddenLog');
    const down = n % 2 === 0 ? [] : minority(run, random);
    if (n % HEAL_EVERY === 1 && !isSuspect && this.checksTime(run)) yield* healOnClock(run, down, false);
    else if (heals && this.isOpen('Progress')) yield* heal(run, down);

    if (n % REPEAT_EVERY === 0) yield* this.checkDeterminism(run);
    if (n % JUDGE_EVERY === 0 || budget.audit === 'all') this.confirmSample(run, n === 0);
    yield* this.record(run, 'planned');
    yield* this.followUp(run, random);
  }

  private *longRun(n: number, leads: Leads): Waiting<void> {
    const { kit, budget } = this;
    yield* this.measure();
    const random = Random.forRun(~budget.seed, n);
    const run = yield* this.replay({ size: random.pick(kit.sizes) ?? 3, steps: [] });
    yield* new LongRun(run, random).play(LONG_DEPTH * budget.depth);
    leads.learnWarnings(run);

    const down = n % 2 === 0 ? [] : minority(run, random);
    const watches = n % WATCH_EVERY === 0 && this.isOpen('LeaderStays');
    if (n % HEAL_EVERY !== 1 && this.checksTime(run)) yield* healOnClock(run, down, watches);
    else if (this.isOpen('Progress')) yield* heal(run, down);

    if (n % JUDGE_EVERY === 1) yield* this.checkDeterminism(run);
    if (n % JUDGE_EVERY === 1 || budget.audit === 'all') this.confirmSample(run, false);
    yield* this.record(run, 'long');
    yield* this.followUp(run, random);
  }

  private *followUp(missed: Cluster, random: Random): Waiting<void> {
    // A correct node may lose entries in every run, if it shows them before they are stored.
    if (
      missed.isOver ||
      (missed.supports('hiddenLog') && !missed.supports('guessedLog')) ||
      this.followUps * FOLLOW_UP_EVERY > this.tally.runs
    )
      return;
    const events = withFewerCopies(missed, random);
    if (events === undefined) return;
    this.followUps += 1;
    const run = yield* this.replay({ size: missed.setup.names.length, steps: [] });
    yield* repeat(run, events, true);
    yield* new Adversary(run, random).exploit();
    yield* this.record(run, 'long');
  }

  private checksTime(run: Cluster): boolean {
    const isWanted =
      this.kit.sharedClock !== false && this.overlaps !== 'excused' && this.isOpen('RecoversInTime') && this.isOpen('Progress');
    return isWanted && run.supports('time') && !hasRemoval(run);
  }

  /** Learns the nodes' election timeout, which is the unit of all delays and deadlines. */
  private *measure(): Waiting<void> {
    if (this.timeout !== undefined) return;
    const { sizes } = this.kit;
    const run = yield* this.replay({ size: sizes.find((size) => size > 2) ?? 2, steps: [] });
    this.timeout = run.supports('time') ? yield* measureTimeout(run) : USUAL_TIMEOUT;
    if (run.broken.size > 0) yield* this.record(run, 'long');
  }

  /** Whether no run has broken a rule yet. A run without progress is too long to try again and again. */
  private isOpen(rule: RaftRule): boolean {
    const isFound = this.found.has(rule) || this.foundWithOverlaps.has(rule) || this.foundOnClock.has(rule);
    return !isFound && !this.tally.counts.has(`accepted ${rule}`);
  }

  private isReported(rule: RaftRule): boolean {
    return !this.kit.accept.includes(rule) && (this.kit.level === 'steps' || !isStepRule(rule));
  }

  /** @param goal the rule at which the run ends. By default, it ends at any reported rule of the first level */
  private *replay({ size, steps, down, isOnClock }: Schedule, goal?: RaftRule): Waiting<Cluster> {
    const { nodes, onStep, features, timeout = USUAL_TIMEOUT } = this;
    const endsAt = (rule: RaftRule): boolean => (goal === undefined ? this.isReported(rule) && !isStepRule(rule) : rule === goal);
    const faults = this.overlaps === 'none' ? { ...this.kit.faults, overlaps: false } : this.kit.faults;
    const excusesOverlaps = this.overlaps === 'excused';
    const run = new Cluster({ names: namesOf(size), nodes, features, faults, timeout, excusesOverlaps, endsAt, onStep });
    yield* run.start();
    if ((this.kit.sharedClock || isOnClock) && !run.supports('time'))
      throw usageError(
        'The shared clock needs nodes with their own timers: JavaScript without `tick`, or the current library for Go or Python',
      );
    for (const step of steps) yield* run.take(step);
    if (down !== undefined) yield* isOnClock ? healOnClock(run, down, true) : heal(run, down);
    return run;
  }

  private confirm(run: Cluster, isAudited: boolean): void {
    const { judges } = this;
    const { names } = run.setup;
    if ((judges.get(names.length)?.observed ?? 0) > OBSERVATIONS_PER_JUDGE) judges.delete(names.length);
    getOrCompute(judges, names.length, () => new Judge(names, this.budget.audit)).confirm(
      run,
      isAudited && run.events.length < MAX_AUDITED_STEPS,
    );
  }

  private confirmSample(run: Cluster, isAudited: boolean): void {
    this.confirm(run, isAudited);
    this.tally.count('schedules judged by the specification');
  }

  /** Notices code that is not deterministic. */
  private *checkDeterminism({ events, setup, failure }: Cluster): Waiting<void> {
    if (failure !== undefined || !this.isDeterministic) return;
    const again = yield* this.replay({ size: setup.names.length, steps: events.map(({ step }) => step) });
    this.isDeterministic = events.every((event, at) => isSameEvent(event, again.events[at]));
  }

  private *record(run: Cluster, kind: 'saved' | 'planned' | 'long'): Waiting<void> {
    const { kit, tally } = this;
    tally.add(run, kind === 'long');
    for (const rule of run.broken.keys()) {
      if (kit.accept.includes(rule)) tally.count(`accepted ${rule}`);
      else if (!this.isReported(rule)) tally.count(`unreported ${rule}`);
      else if (this.found.has(rule)) yield* this.improve(run, rule);
      else if (isTimed(rule) && kit.sharedClock !== true && kind !== 'saved') yield* this.keep(this.foundOnClock, run, rule);
      else if (this.overlaps === 'excused' && hasOverlap(scheduleOf(run, rule).steps)) yield* this.excuse(run, rule);
      else yield* this.keep(this.found, run, rule);
    }
  }

  /** Long runs shrink badly, so a later run may give a much shorter report. */
  private *improve(run: Cluster, rule: RaftRule): Waiting<void> {
    const known = eventsUpTo(this.found.get(rule)?.run ?? run, rule).length;
    const { length } = eventsUpTo(run, rule);
    const isPromising = known > READABLE_STEPS && 1.5 * length < (this.fullLengths.get(rule) ?? 0);
    if (!isPromising || this.overlaps === 'excused' || isStuck(run)) return;
    const short = yield* this.shortened(run, rule);
    if (eventsUpTo(short.run, rule).length < known) this.found.set(rule, short);
  }

  /** Keeps a violation as a warning, unless it also occurs without the overlaps. Every run is tried, because two bugs may break one rule. */
  private *excuse(run: Cluster, rule: RaftRule): Waiting<void> {
    const { found, foundWithOverlaps } = this;
    yield* this.recordWithoutOverlaps(run, rule);
    if (!found.has(rule) && !foundWithOverlaps.has(rule)) {
      const short = yield* this.keep(foundWithOverlaps, run, rule);
      if (!hasOverlap(scheduleOf(short.run, rule).steps)) found.set(rule, short);
      else if (short.run !== run) yield* this.recordWithoutOverlaps(short.run, rule);
    }
  }

  private *recordWithoutOverlaps(run: Cluster, rule: RaftRule): Waiting<void> {
    yield* this.record(yield* this.replay(withoutOverlaps(scheduleOf(run, rule))), 'planned');
  }

  private *keep(findings: Map<RaftRule, Found>, run: Cluster, rule: RaftRule): Waiting<Found> {
    const whole = { run, isRepeatable: true };
    this.confirm(run, false);
    // An interruption while shrinking must not lose the finding.
    findings.set(rule, whole);
    // A warning about time must not cut short the search for violations.
    if (findings !== this.foundOnClock) this.lastFinding = isStuck(run) ? Number.NEGATIVE_INFINITY : this.tally.runs;
    const short = isStuck(run) ? whole : yield* this.shortened(run, rule);
    findings.set(rule, short);
    return short;
  }

  private *shortened(failed: Cluster, rule: RaftRule): Waiting<Found> {
    const empty = { size: failed.setup.names.length, steps: [] };
    const run = yield* shrink(failed, rule, () => this.replay(empty, rule), SHRINK_STEPS * Math.ceil(this.pace / 2));
    this.fullLengths.set(rule, eventsUpTo(failed, rule).length);
    this.confirm(run, !isLiveness(rule));
    let again = run;
    for (let n = 0; n < (isLiveness(rule) ? 1 : CONFIRMATIONS); n++) {
      again = yield* this.replay(scheduleOf(run, rule), rule);
      if (!again.broken.has(rule)) return { run, isRepeatable: false };
    }
    return { run: again, isRepeatable: true };
  }
}
