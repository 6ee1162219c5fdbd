/**
 * Runs schedules, and keeps one short run for each broken rule. Like the checker's guided search, it returns to the rarest facts that it has seen.
 * A broken rule of the second level is the best lead, even if that level is not reported, because the harm is then only a few moves away.
 */
import { type AuditMode, Random } from '../../checker/index.ts';
import type { Waiting } from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';
import { Adversary } from './adversary.ts';
import type { Kit } from './binding.ts';
import { isRead } from './clients.ts';
import { Cluster, type Event } from './cluster.ts';
import { hasHandedOver, heal } from './heal.ts';
import { Judge } from './judge.ts';
import { Leads } from './leads.ts';
import type { Feature, Nodes } from './nodes.ts';
import { isLiveness, isStepRule, type RaftRule } from './rules.ts';
import { hasOverlap, namesOf, type Schedule, type Step, withoutOverlaps } from './schedule.ts';
import { eventsUpTo, shrink } from './shrink.ts';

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
const SHRINK_STEPS = 40_000;
const OBSERVATIONS_PER_JUDGE = 200_000;

export function scheduleOf(run: Cluster, rule: RaftRule): Schedule {
  return {
    size: run.setup.names.length,
    steps: eventsUpTo(run, rule).map(({ step }) => step),
    down: isLiveness(rule) ? run.down : undefined,
  };
}

/** A pause that the code no longer reaches counts as a step that was not taken. */
function sizeOf(steps: readonly Step[]): number {
  return steps.length + steps.filter(({ hold }) => hold !== undefined).length;
}

/** The most nodes that a cluster can do without. After a change of members, it may need any node. */
function minority({ setup: { names }, events }: Cluster, random: Random): readonly string[] {
  if (events.some(({ step }) => step.type === 'remove')) return [];
  const first = random.below(names.length);
  return [...names, ...names].slice(first, first + Math.floor((names.length - 1) / 2));
}

export class Search {
  readonly found: Map<RaftRule, Found> = new Map();
  /** The violations that were seen only with overlaps, if the binding does not say whether its handlers can overlap. */
  readonly foundWithOverlaps: Map<RaftRule, Found> = new Map();
  /** How often each kind of step and each milestone occurred. */
  readonly counts: Map<string, number> = new Map();
  readonly features: Set<Feature> = new Set();
  runs = 0;
  steps = 0;
  changes = 0;
  depth = 0;
  /** The steps of saved schedules that were not possible. */
  skipped = 0;
  isDeterministic = true;
  /** Whether any log has shown a submitted command. */
  showsCommands = false;
  hasOverlapped = false;
  private readonly kit: Kit;
  private readonly nodes: Nodes;
  private readonly budget: Budget;
  private readonly onStep: () => void;
  private readonly judges: Map<number, Judge> = new Map();
  private lastFinding = Number.POSITIVE_INFINITY;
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
      // A saved schedule runs to its end, because it may break another rule before the one that it was saved for.
      const run = yield* this.replay(schedule, true, 'NoExceptions');
      if (!run.isOver) this.skipped += sizeOf(schedule.steps) - sizeOf(run.events.slice(0, run.healedAt).map(({ step }) => step));
      yield* this.record(run);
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

  private *generate(): Waiting<void> {
    const { kit, budget } = this;
    const leads = new Leads(2 * budget.depth);
    for (let n = 0; n < budget.walks && this.runs < this.lastFinding + RUNS_AFTER_FINDING; n++) {
      const random = Random.forRun(budget.seed, n);
      const lead = leads.choose(random);
      const size = (n < kit.sizes.length ? kit.sizes[n] : random.pick(kit.sizes)) ?? 3;
      const run = yield* this.replay(lead ?? { size, steps: [] }, n === 0);
      yield* new Adversary(run, random).play(Math.ceil(lead === undefined ? budget.depth : budget.depth / 2));
      leads.learn(run);
      const isSuspect = this.isOpen('HandoverEnds') && hasHandedOver(run, run.leaders()[0]);
      if ((isSuspect || n % HEAL_EVERY === 0) && this.isOpen('Progress')) yield* heal(run, n % 2 === 0 ? [] : minority(run, random));
      if (n % REPEAT_EVERY === 0 && run.failure === undefined) this.isDeterministic &&= yield* this.repeats(run);
      yield* this.record(run);
      // A cluster that has never taken a command cannot show more.
      if (this.found.has('Progress') && !this.showsCommands) return;
    }
  }

  /** Whether no run has broken a rule yet. A run without progress is too long to try again and again. */
  private isOpen(rule: RaftRule): boolean {
    return !this.found.has(rule) && !this.foundWithOverlaps.has(rule) && !this.counts.has(`accepted ${rule}`);
  }

  private isReported(rule: RaftRule): boolean {
    return !this.kit.accept.includes(rule) && (this.kit.level === 'steps' || !isStepRule(rule));
  }

  /** @param goal the rule at which the run ends. By default, it ends at any reported rule of the first level */
  private *replay({ size, steps, down }: Schedule, isAudited: boolean, goal?: RaftRule): Waiting<Cluster> {
    const { nodes, onStep, judges, features } = this;
    const names = namesOf(size);
    if ((judges.get(size)?.observed ?? 0) > OBSERVATIONS_PER_JUDGE) judges.delete(size);
    const judge = getOrCompute(judges, size, () => new Judge(names, this.budget.audit));
    const endsAt = (rule: RaftRule): boolean => (goal === undefined ? this.isReported(rule) && !isStepRule(rule) : rule === goal);
    const faults = this.overlaps === 'none' ? { ...this.kit.faults, overlaps: false } : this.kit.faults;
    const excusesOverlaps = this.overlaps === 'excused';
    const run = new Cluster({ names, nodes, judge, features, faults, isAudited, excusesOverlaps, endsAt, onStep });
    yield* run.start();
    for (const step of steps) yield* run.take(step);
    if (down !== undefined) yield* heal(run, down);
    return run;
  }

  private *repeats({ events, setup }: Cluster): Waiting<boolean> {
    const again = yield* this.replay({ size: setup.names.length, steps: events.map(({ step }) => step) }, false);
    const text = (all: readonly Event[]): string =>
      JSON.stringify(all.map(({ after, sent, answers }) => [after, sent.map(({ node }) => node).sort(), answers]));
    return text(again.events) === text(events);
  }

  private *record(run: Cluster): Waiting<void> {
    this.tally(run);
    for (const rule of run.broken.keys()) {
      if (this.kit.accept.includes(rule)) this.count(`accepted ${rule}`);
      else if (!this.isReported(rule)) this.count(`unreported ${rule}`);
      if (!this.isReported(rule) || this.found.has(rule)) continue;
      if (this.overlaps === 'excused' && hasOverlap(scheduleOf(run, rule).steps)) yield* this.excuse(run, rule);
      else yield* this.keep(this.found, run, rule);
    }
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
    yield* this.record(yield* this.replay(withoutOverlaps(scheduleOf(run, rule)), false));
  }

  private *keep(findings: Map<RaftRule, Found>, run: Cluster, rule: RaftRule): Waiting<Found> {
    const whole = { run, isRepeatable: true };
    // An interruption while shrinking must not lose the finding.
    findings.set(rule, whole);
    // Each repetition of a stuck step would take another time limit.
    const isStuck = run.failure !== undefined && / within [\d.]+ s/.test(run.failure.error);
    this.lastFinding = isStuck ? Number.NEGATIVE_INFINITY : this.runs;
    const short = isStuck ? whole : yield* this.shortened(run, rule);
    findings.set(rule, short);
    return short;
  }

  private *shortened(failed: Cluster, rule: RaftRule): Waiting<Found> {
    const empty = { size: failed.setup.names.length, steps: [] };
    const run = yield* shrink(failed, rule, () => this.replay(empty, false, rule), SHRINK_STEPS);
    let again = run;
    for (let n = 0; n < (isLiveness(rule) ? 1 : CONFIRMATIONS); n++) {
      again = yield* this.replay(scheduleOf(run, rule), n === 0 && !isLiveness(rule), rule);
      if (!again.broken.has(rule)) return { run, isRepeatable: false };
    }
    return { run: again, isRepeatable: true };
  }

  private tally({ events, committed, clients: { commands }, hasRace, hasUncheckedReads, healedAt, broken, isOver }: Cluster): void {
    this.runs += 1;
    this.steps += events.length;
    this.depth = Math.max(this.depth, events.length);
    this.count('schedules');
    if (hasRace) this.count('schedules with races');
    if (hasUncheckedReads) this.count('schedules with unchecked reads');
    for (const { step, before, after, answers } of events) {
      for (const { id } of answers) this.count(isRead(id) ? 'reads answered' : 'commands acknowledged');
      if (after.snapshotIndex > before.snapshotIndex) this.count('snapshots');
      if (after.state === 'Leader' && after.members[0].length !== before.members[0].length) this.count('changes of members');
      this.count(step.type);
      this.hasOverlapped ||= step.hold === 'overlap';
      if (after !== before) this.changes += 1;
      if (after.state === 'Leader' && before.state !== 'Leader') this.count('elections won');
      this.showsCommands ||= after.log.some(({ value }) => commands.includes(value));
    }
    for (const { value } of committed) if (commands.includes(value)) this.count('commands committed');
    if (healedAt !== undefined && !isOver && !broken.has('Progress')) this.count('recoveries');
  }

  private count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }
}
