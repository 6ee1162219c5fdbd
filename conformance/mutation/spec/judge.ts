/**
 * Decides the mutants of a specification. All mutants get a short search before any gets a longer
 * one, so that a time limit leaves as few as possible undecided. The remaining time goes into
 * finding the other properties that each killed mutant violates.
 */

import { counted, sumOf } from '../../support/index.ts';
import type { JobContext } from '../../support/index-node.ts';
import { untriedReport } from '../verdict.ts';
import type { SpecMutant } from './mutants.ts';
import { type CheckedModel, Original, type Outcome } from './original.ts';
import { ASSERTION, EVALUATION_ERROR, type Path, type SpecReport } from './report.ts';
import { TooCostly } from './watch.ts';

export interface Job {
  readonly models: readonly CheckedModel[];
  readonly mutants: readonly SpecMutant[];
  /** Overrides the limit on the states of one mutant. */
  readonly maxStates: number | undefined;
  /** Stop at the first property that kills a mutant. */
  readonly verdictsOnly: boolean;
}

/** Most mutants fail within the first search. Each further search is `GROWTH` times as long. */
const FIRST_STATES = 1000;
const GROWTH = 8;
/**
 * A smaller model is searched whole at once, because a shorter search would save less than starting
 * again costs.
 */
const FEW_STATES = 3000;
/**
 * A search for a verdict ends at ten times the original's states. A search for further properties
 * ends at twice that number.
 */
const VERDICT_LIMIT = { factor: 10, least: 20_000 };
const TABLE_LIMIT = { factor: 2, least: 4000 };
/** A search that takes a second plus this many times its expected time is stopped. */
const SLOWDOWN = 5;

/** One search of each open mutant in one model. */
interface Round {
  readonly model: number;
  readonly checked: CheckedModel;
  readonly states: number;
  readonly isLast: boolean;
}

/** What is known about one mutant in one model. */
interface Trial {
  verdict: 'open' | 'absent' | 'killed' | 'survived' | 'equivalent' | 'undecidable';
  /**
   * The mutant takes the original's steps in the states before this one. `isChanged` says that it
   * does not in this one.
   */
  compared: number;
  isChanged: boolean;
  states: number;
  /**
   * `ended` if no further search can find another violated property, although not all states were
   * searched.
   */
  search: 'partial' | 'ended' | 'exhaustive';
  path?: Path | undefined;
  message?: string | undefined;
}

/** What is known about one mutant. */
interface Entry {
  readonly mutant: SpecMutant;
  readonly trials: readonly Trial[];
  /** The first entry is the property that killed the mutant. */
  readonly noticedBy: Map<string, number>;
  seconds: number;
}

/**
 * The entry point of a thread. It reports a mutant after each search, so the thread may be
 * terminated at any time.
 */
export function work(job: Job, { send }: Pick<JobContext<SpecReport>, 'send'>): true {
  new Judge(job, send).run();
  return true;
}

class Judge {
  private readonly job: Job;
  private readonly onReport: (report: SpecReport) => void;
  private readonly entries: readonly Entry[];
  private readonly originals: (Original | undefined)[] = [];
  /** Multiplies the time that a search may take. */
  private patience = 1;

  constructor(job: Job, onReport: (report: SpecReport) => void) {
    this.job = job;
    this.onReport = onReport;
    const trialsOf = ({ id }: SpecMutant): readonly Trial[] =>
      job.models.map(({ mutants }) => ({
        verdict: mutants.has(id) ? 'open' : 'absent',
        compared: -1,
        isChanged: false,
        states: 0,
        search: 'partial',
      }));
    this.entries = job.mutants.map((mutant) => ({
      mutant,
      trials: trialsOf(mutant),
      noticedBy: new Map(),
      seconds: 0,
    }));
  }

  run(): void {
    const rounds = this.rounds(VERDICT_LIMIT);
    const isOpen = ({ noticedBy }: Entry, { verdict }: Trial): boolean =>
      noticedBy.size === 0 && verdict === 'open';
    // The searches that were stopped early get more time.
    for (const patience of [1, GROWTH, GROWTH ** 2]) {
      this.patience = patience;
      const due = rounds.filter(({ isLast }) => isLast || patience === 1);
      this.each(due, isOpen, (entry, trial, round) => this.decide(entry, trial, round));
    }
    this.patience = 1;
    if (this.job.verdictsOnly) return;
    this.each(
      this.rounds(TABLE_LIMIT),
      ({ noticedBy }, { verdict, search }) =>
        noticedBy.size > 0 && verdict !== 'absent' && search === 'partial',
      (entry, trial, round) => this.findOtherProperties(entry, trial, round),
    );
  }

  /** The rounds of all models, shortest first. */
  private rounds({ factor, least }: typeof VERDICT_LIMIT): readonly Round[] {
    const all = this.job.models.flatMap((checked, model) => {
      const { distinct } = checked;
      const last = this.job.maxStates ?? Math.max(least, factor * distinct);
      const sizes = distinct > FEW_STATES ? [FIRST_STATES] : [];
      for (let states = GROWTH * FIRST_STATES; states < distinct / 2; states *= GROWTH)
        sizes.push(states);
      // Most survivors have about as many states as the original.
      sizes.push(Math.max(FIRST_STATES, 2 * distinct));
      return [...sizes.filter((states) => states < last), last].map((states) => ({
        model,
        checked,
        states,
        isLast: states === last,
      }));
    });
    return all.sort((a, b) => a.states - b.states);
  }

  private each(
    rounds: readonly Round[],
    isWanted: (entry: Entry, trial: Trial) => boolean,
    search: (entry: Entry, trial: Trial, round: Round) => void,
  ): void {
    for (const round of rounds) {
      for (const entry of this.entries) {
        const trial = entry.trials[round.model];
        if (trial === undefined || !isWanted(entry, trial)) continue;
        const started = performance.now();
        try {
          search(entry, trial, round);
        } catch (error) {
          if (!(error instanceof TooCostly)) throw error;
        }
        entry.seconds += (performance.now() - started) / 1000;
        this.onReport(reportOf(entry, this.job.models));
      }
    }
  }

  private decide(entry: Entry, trial: Trial, round: Round): void {
    const { id, kind } = entry.mutant;
    const original = this.original(round);
    const { distinct } = round.checked;
    // A mutant cannot fail before it differs from the original, and comparing the two costs less
    // than a search.
    if (kind !== 'fairness' && !trial.isChanged && trial.compared < distinct) {
      const to = round.isLast || kind === 'init' ? distinct : Math.min(round.states, distinct);
      const change = original.firstChange(
        id,
        trial.compared,
        to,
        this.seconds({ ...round, states: to }),
      );
      trial.compared = change ?? to;
      trial.isChanged = change !== undefined;
      if (!trial.isChanged && to < distinct) return;
    }
    const isSame = trial.compared === distinct;
    if (isSame && !original.needsCheck(id)) return settle(trial, 'same', true);
    // A mutant with the original's states needs no limit.
    const hasSameStates = round.isLast && (kind === 'fairness' || isSame);
    const outcome = this.search(
      entry,
      trial,
      hasSameStates ? { ...round, states: Infinity } : round,
    );
    if (outcome.k === 'fails') trial.verdict = 'killed';
    if (outcome.k === 'unsupported') trial.verdict = 'undecidable';
    // More time would seldom help a search that slows down after it has passed the size of the
    // original.
    if (outcome.k === 'costly' && outcome.states > distinct && !hasSameStates) {
      trial.verdict = 'undecidable';
      trial.search = 'ended';
      trial.message = `no property noticed it in the first ${counted(outcome.states, 'state')}, and then the search became too slow. A lower --max-states ends it in time`;
    }
    if (outcome.k !== 'holds' && !(outcome.k === 'limit' && round.isLast)) return;
    const found = isSame
      ? 'same'
      : this.original(round).explain(
          id,
          trial.compared,
          this.seconds({ ...round, states: Infinity }),
        );
    // A different number of states also shows that the mutant is not equivalent.
    const hasOtherSize =
      outcome.k === 'holds' ? outcome.states !== distinct : outcome.states > distinct;
    settle(trial, found === 'unknown' && hasOtherSize ? undefined : found, outcome.k === 'holds');
  }

  private findOtherProperties(entry: Entry, trial: Trial, round: Round): void {
    const isLeft = (name: string): boolean => !entry.noticedBy.has(name);
    while (trial.search === 'partial') {
      if (!this.original(round).properties.some(isLeft)) trial.search = 'exhaustive';
      else if (this.search(entry, trial, round).k !== 'fails') return;
    }
  }

  /**
   * Searches for a violation of the properties that have not noticed the mutant yet, and records
   * the outcome.
   */
  private search({ mutant, noticedBy }: Entry, trial: Trial, round: Round): Outcome {
    const outcome = this.original(round).search(
      mutant.id,
      new Set(noticedBy.keys()),
      round.states,
      this.seconds(round),
    );
    const isFirst = noticedBy.size === 0;
    if (isFirst) trial.states = Math.max(trial.states, outcome.states);
    if (isFirst && 'message' in outcome) trial.message = outcome.message;
    if (outcome.k === 'holds') trial.search = 'exhaustive';
    const isError =
      outcome.k === 'fails' && (outcome.by === EVALUATION_ERROR || outcome.by === ASSERTION);
    if (isError || outcome.k === 'unsupported' || (outcome.k === 'costly' && !isFirst))
      trial.search = 'ended';
    // After another property has failed, an error is usually its consequence.
    if (outcome.k === 'fails' && (isFirst || outcome.by !== EVALUATION_ERROR))
      noticedBy.set(outcome.by, noticedBy.get(outcome.by) ?? outcome.steps);
    return outcome;
  }

  private seconds(round: Round): number {
    const { seconds, distinct } = round.checked;
    return (
      this.patience *
      (1 + SLOWDOWN * seconds * Math.min(round.states / distinct, VERDICT_LIMIT.factor))
    );
  }

  private original(round: Round): Original {
    const known = this.originals[round.model];
    const original = known === undefined || known.isFull ? new Original(round.checked) : known;
    this.originals[round.model] = original;
    return original;
  }
}

/** Records the verdict on a mutant that no property noticed. */
function settle(
  trial: Trial,
  found: Path | 'same' | 'unknown' | undefined,
  isExhaustive: boolean,
): void {
  trial.search = isExhaustive ? 'exhaustive' : 'ended';
  if (found === 'unknown') {
    trial.verdict = 'undecidable';
    trial.message =
      'no property notices it, but its state graph cannot be compared with that of the original';
  } else trial.verdict = found === 'same' ? 'equivalent' : 'survived';
  if (typeof found === 'object') trial.path = found;
}

/**
 * Combines the trials of a mutant. One model is enough to kill it, and it is equivalent only if it
 * is so in all of them.
 */
function reportOf(
  { mutant, trials, noticedBy, seconds }: Entry,
  models: readonly CheckedModel[],
): SpecReport {
  const having = (...verdicts: readonly Trial['verdict'][]): readonly Trial[] =>
    trials.filter(({ verdict }) => verdicts.includes(verdict));
  const present = trials.filter(({ verdict }) => verdict !== 'absent');
  const named = (some: readonly Trial[]): readonly string[] =>
    some.map((trial) => models[trials.indexOf(trial)]?.name ?? '');
  const isExhaustive = present.every(({ search }) => search === 'exhaustive');
  const states = sumOf(present, (trial) => trial.states);
  const common = {
    ...undecided(mutant),
    models: named(present),
    states,
    seconds,
    noticedBy: Object.fromEntries(noticedBy),
    isExhaustive,
  };
  const [first] = noticedBy;
  if (first !== undefined) {
    const [by, depth] = first;
    const violation = by === EVALUATION_ERROR ? undefined : { property: by, depth };
    return {
      ...common,
      verdict: 'killed',
      by,
      depth,
      violation,
      models: named(having('killed')),
      message: having('killed')[0]?.message,
    };
  }
  const [open] = having('undecidable', 'open');
  const soFar =
    states === 0
      ? common.message
      : `no property noticed it in the first ${counted(states, 'state')}`;
  if (open !== undefined) return { ...common, message: open.message ?? soFar };
  const survived = having('survived');
  const equivalence =
    mutant.kind === 'fairness'
      ? 'the other conditions imply this one'
      : 'it has the same state graph';
  if (survived.length === 0)
    return { ...common, verdict: 'equivalent', by: equivalence, message: undefined };
  const by = isExhaustive
    ? 'no property notices it'
    : `no property notices it in the first ${counted(states, 'state')}`;
  const path = survived.map((trial) => trial.path).sort((a, b) => rankOf(a) - rankOf(b))[0];
  return { ...common, verdict: 'survived', by, message: undefined, path };
}

/** A short path to a new state explains a survivor best. */
function rankOf(path: Path | undefined): number {
  if (path === undefined) return Number.MAX_SAFE_INTEGER;
  return path.steps.length + (path.shows === 'state' ? 0 : 2 ** 32);
}

/** The report of a mutant before any search. */
export function undecided(mutant: SpecMutant): SpecReport {
  return {
    ...untriedReport(mutant, { message: 'it was not tried' }),
    noticedBy: {},
    isExhaustive: false,
  };
}
