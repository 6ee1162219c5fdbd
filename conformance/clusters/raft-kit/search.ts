/**
 * Chooses the schedules of a check. Like the checker's guided search, it returns to the rarest
 * facts that it has seen. A broken rule of the second level is the best lead, even if that level is
 * not reported, because the harm is then only a few steps away.
 *
 * Two kinds of schedules take turns: short planned ones (adversary.ts), and long ones on the shared
 * clock (long-run.ts). monitor.ts checks the specification's safety rules on every step of both.
 * The specification confirms these checks in each run with a finding, and in a sample of the
 * others. Deadlines, exceptions and reads are judged only by TypeScript code.
 */
import { type AuditMode, Random } from '../../checker/index.ts';
import type { Coroutine } from '../../runner/index.ts';
import { Adversary } from './adversary.ts';
import type { Kit } from './binding.ts';
import type { Cluster } from './cluster.ts';
import { Findings, type Found } from './findings.ts';
import { Harness } from './harness.ts';
import { hasHandedOver, heal } from './heal.ts';
import { Leads } from './leads.ts';
import { LongRun } from './long-run.ts';
import { withFewerCopies } from './near-miss.ts';
import type { Nodes } from './nodes.ts';
import type { RaftRule } from './rules.ts';
import type { Schedule, Step } from './schedule.ts';
import { repeat } from './shrink.ts';
import { Tally } from './tally.ts';
import { healOnClock, measureTimeout, USUAL_TIMEOUT } from './timing.ts';

export interface Budget {
  readonly walks: number;
  readonly depth: number;
  readonly seed: number;
  readonly audit?: AuditMode | undefined;
}

/** One run in this many ends with the check of progress. */
const HEAL_EVERY = 5;
/** One run in this many is repeated, to notice code that is not deterministic. */
const REPEAT_EVERY = 40;
/** One run in this many is judged by the specification too. */
const JUDGE_EVERY = 400;
/** One long run in this many goes on to the check that the leader stays. */
const WATCH_EVERY = 32;
/** At most one near miss is followed up for this many planned runs. */
const FOLLOW_UP_EVERY = 4;
/** A long run has this many times the steps of a planned one. */
const LONG_DEPTH = 6;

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

export class Search {
  readonly tally: Tally = new Tally();
  readonly harness: Harness;
  readonly findings: Findings;
  /** The steps of saved schedules that could not be taken as they are written. */
  readonly skipped: Set<Step> = new Set();
  private readonly kit: Kit;
  private readonly budget: Budget;
  private followUps = 0;

  /** @param onStep may throw to interrupt the search */
  constructor(kit: Kit, nodes: Nodes, budget: Budget, onStep: () => void) {
    this.kit = kit;
    this.budget = budget;
    this.harness = new Harness(kit, nodes, budget.audit, onStep);
    this.findings = new Findings(this.harness, this.tally);
  }

  /** The violations that fail the check. */
  get found(): ReadonlyMap<RaftRule, Found> {
    return this.findings.found;
  }

  *run(): Coroutine<void> {
    for (const schedule of this.kit.schedules) yield* this.savedRun(schedule);
    yield* this.generate();
  }

  private *savedRun(schedule: Schedule): Coroutine<void> {
    if (schedule.isOnClock) yield* this.measure();
    // A saved schedule runs to its end, because it may break another rule before the one that it
    // was saved for.
    const run = yield* this.harness.replay(schedule, 'NoExceptions');
    this.confirmSample(run, true);
    // An event has a copy of its step if the step has lost its pause, its overlap or its delay.
    const taken = new Set(run.events.map(({ step }) => step));
    for (const step of schedule.steps) if (!taken.has(step)) this.skipped.add(step);
    yield* this.findings.record(run, 'planned');
  }

  private *generate(): Coroutine<void> {
    const { budget, tally, findings } = this;
    const leads = new Leads(2 * budget.depth);
    let longRuns = 0;
    for (let n = 0; n < budget.walks && !findings.areEnough; n++) {
      yield* this.plannedRun(n, leads);
      // A cluster that has never taken a command cannot show more.
      if (this.found.has('Progress') && !tally.showsCommands) return;
      if (n === 0) yield* this.coldStarts();
      const ratio = this.kit.longRatio ?? this.harness.pace / LONG_DEPTH;
      while (longRuns < (n + 1) * ratio && !findings.areEnough)
        yield* this.longRun(longRuns++, leads);
    }
  }

  /** Nodes that start together are the likeliest to time out together. */
  private *coldStarts(): Coroutine<void> {
    for (const size of new Set(this.kit.sizes)) {
      if (this.findings.areEnough) return;
      yield* this.measure();
      const run = yield* this.harness.replay({ size, steps: [] });
      if (!this.hasClock(run) || !this.findings.isOpen('LeaderStays')) return;
      yield* healOnClock(run, [], true);
      if (this.budget.audit === 'all') this.confirmSample(run, false);
      yield* this.findings.record(run, 'long');
    }
  }

  private *plannedRun(n: number, leads: Leads): Coroutine<void> {
    const { kit, budget } = this;
    const random = Random.forRun(budget.seed, n);
    const lead = leads.choose(random);
    const size = (n < kit.sizes.length ? kit.sizes[n] : random.pick(kit.sizes)) ?? 3;
    const run = yield* this.harness.replay(lead ?? { size, steps: [] });
    const adversary = new Adversary(run, random);
    if (run.suspect !== undefined && adversary.chance(50)) yield* adversary.exploit();
    yield* adversary.play(Math.ceil(lead === undefined ? budget.depth : budget.depth / 2));
    leads.learn(run);

    const isSuspect = this.findings.isOpen('HandoverEnds') && hasHandedOver(run, run.leaders()[0]);
    // With hidden logs, a lost entry shows only when the nodes apply another.
    const heals = isSuspect || n % HEAL_EVERY === 0 || run.supports('hiddenLog');
    const down = n % 2 === 0 ? [] : minority(run, random);
    if (n % HEAL_EVERY === 1 && !isSuspect && this.checksRecovery(run))
      yield* healOnClock(run, down, false);
    else if (heals && this.findings.isOpen('Progress')) yield* heal(run, down);

    if (n % REPEAT_EVERY === 0) yield* this.harness.checkDeterminism(run);
    if (n % JUDGE_EVERY === 0 || budget.audit === 'all') this.confirmSample(run, n === 0);
    yield* this.findings.record(run, 'planned');
    yield* this.followUp(run, random);
  }

  private *longRun(n: number, leads: Leads): Coroutine<void> {
    const { kit, budget } = this;
    const random = Random.forRun(~budget.seed, n);
    const run = yield* this.harness.replay({ size: random.pick(kit.sizes) ?? 3, steps: [] });
    yield* new LongRun(run, random).play(LONG_DEPTH * budget.depth);
    leads.learnWarnings(run);

    const down = n % 2 === 0 ? [] : minority(run, random);
    const watches =
      n % WATCH_EVERY === 2 && this.findings.isOpen('LeaderStays') && this.hasClock(run);
    if (watches || (n % HEAL_EVERY !== 1 && this.checksRecovery(run)))
      yield* healOnClock(run, down, watches);
    else if (this.findings.isOpen('Progress')) yield* heal(run, down);

    if (n % JUDGE_EVERY === 1) yield* this.harness.checkDeterminism(run);
    if (n % JUDGE_EVERY === 1 || budget.audit === 'all') this.confirmSample(run, false);
    yield* this.findings.record(run, 'long');
    yield* this.followUp(run, random);
  }

  private *followUp(missed: Cluster, random: Random): Coroutine<void> {
    if (missed.isOver || (missed.supports('hiddenLog') && !missed.supports('guessedLog'))) return;
    // A correct node may lose entries in every run, if it shows them before they are stored.
    if (this.followUps * FOLLOW_UP_EVERY > this.tally.runs) return;
    const events = withFewerCopies(missed, random);
    if (events === undefined) return;
    this.followUps += 1;
    const run = yield* this.harness.replay({ size: missed.setup.names.length, steps: [] });
    yield* repeat(run, events, true);
    yield* new Adversary(run, random).exploit();
    if (this.budget.audit === 'all') this.confirmSample(run, false);
    yield* this.findings.record(run, 'long');
  }

  /**
   * Whether the rules about time apply to a run. They add nothing if the cluster is stuck even
   * without a clock.
   */
  private hasClock(run: Cluster): boolean {
    const isWanted = this.kit.sharedClock !== false && !this.found.has('Progress');
    return isWanted && run.supports('time') && !hasRemoval(run);
  }

  private checksRecovery(run: Cluster): boolean {
    return (
      this.hasClock(run) &&
      this.findings.isOpen('RecoversInTime') &&
      this.findings.isOpen('Progress')
    );
  }

  /** Learns the nodes' election timeout, which is the unit of all delays and deadlines. */
  private *measure(): Coroutine<void> {
    if (this.harness.timeout !== undefined) return;
    const { sizes } = this.kit;
    const run = yield* this.harness.replay({
      size: sizes.find((size) => size > 2) ?? 2,
      steps: [],
    });
    this.harness.timeout = run.supports('time') ? yield* measureTimeout(run) : USUAL_TIMEOUT;
    if (run.broken.size > 0) yield* this.findings.record(run, 'long');
  }

  private confirmSample(run: Cluster, isAudited: boolean): void {
    this.harness.confirm(run, isAudited);
    this.tally.count('schedules judged by the specification');
  }
}
