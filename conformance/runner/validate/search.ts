/**
 * Searches for the behaviours that explain ordinary logs. A line need not determine its step, and
 * the lines of several streams need not have one order. So after n lines, the search has
 * candidates: the cuts and states in which a behaviour that explains n lines can end.
 *
 * The full search keeps all candidates. A beam search keeps only the most likely ones, so it can
 * find a behaviour but never rule one out.
 */
import { groupBy, grouped } from '../../support/index.ts';
import { propertyTitle } from '../project/properties.ts';
import { Archive } from './archive.ts';
import type { Violated } from './checks.ts';
import { type Entry, unknownAt } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import type { Pass } from './pass.ts';
import { rejection, unexplained } from './rejection.ts';
import type { State } from './specification.ts';
import { Stuck, Undecided } from './stops.ts';
import type { Advance, Cursor, Cut } from './timeline.ts';

export interface Beam {
  readonly width: number;
  /** Takes only the oldest line that fits, which leaves the whole width to different states. */
  readonly keepsOrder: boolean;
}

type Place = Pick<Entry, 'file' | 'line'>;

interface Candidate {
  readonly cut: Cut;
  readonly state: State;
  /** The stream of each missing step that was taken before its restart, in ascending order. */
  readonly early: readonly number[];
  /** True if some behaviour that ends here satisfies all properties. */
  readonly isClean: boolean;
  /**
   * Set if some behaviour that ends here violates a property. `at` is the line that was being
   * explained then, unless it was the start.
   */
  readonly violation: { readonly property: Violated; readonly at: Entry | undefined } | undefined;
}

/** Candidates by their cuts and states, with the most likely first. */
type Candidates = Map<string, Candidate>;

export class Search {
  private readonly pass: Pass;
  private readonly evaluator: Evaluator;
  private readonly beam: Beam | undefined;
  private readonly firstLine: Place;
  private candidates: readonly Candidate[] = [];
  private archive: Archive | undefined;

  constructor(pass: Pass, beam?: Beam) {
    this.pass = pass;
    this.evaluator = pass.evaluator;
    this.beam = beam;
    this.firstLine = { file: pass.timeline.logs[0]?.name ?? '', line: 1 };
  }

  /** Returns if the logs are explained. @throws Stuck, Unknown, Undecided, OutOfBounds */
  run(): void {
    this.start();
    while (this.takeLine()) {
      this.pass.events += 1;
      this.pass.reportProgress();
      this.tidy();
    }
    const violation = this.candidates.find((one) => one.violation !== undefined)?.violation;
    if (violation === undefined || this.pass.events === 0) return;
    const advice = this.pass.isMerged
      ? 'log more variables, or make the order of these lines certain'
      : 'log more variables';
    const why = `violates ${propertyTitle(violation.property)} in some of the behaviours that explain the log, but not in all; ${advice}`;
    throw unknownAt(violation.at ?? this.firstLine, why);
  }

  private start(): void {
    const { evaluator, pass } = this;
    const cut = pass.timeline.start();
    const all: Candidates = new Map();
    const initial = evaluator.initialStates(pass.maxStates);
    if (this.beam !== undefined) this.archive = new Archive(evaluator, initial);
    for (const state of initial) {
      const property = evaluator.checks.atStart(state);
      this.add(
        all,
        {
          cut,
          state,
          early: [],
          isClean: property === undefined,
          violation: property && { property, at: undefined },
        },
        this.firstLine,
      );
    }
    this.candidates = [...all.values()];
  }

  /** Sets old messages aside, and frees unused values. */
  private tidy(): void {
    const { archive, evaluator, pass } = this;
    const states = (): readonly State[] => this.candidates.map(({ state }) => state);
    if (archive !== undefined && pass.events % pass.messageAge === 0)
      this.candidates = mapStates(this.candidates, archive.age(states()));
    if (!evaluator.hasGarbage) return;
    const copyOf = evaluator.renew([...states(), ...(archive?.values ?? [])]);
    this.candidates = mapStates(this.candidates, copyOf);
    archive?.renew(copyOf);
  }

  /** @returns false at the end of the logs */
  private takeLine(): boolean {
    const { beam, pass } = this;
    const [oldest] = pass.timeline.advances(this.candidates[0]?.cut ?? []);
    if (oldest === undefined) return false;
    const all = this.withOldMessages(oldest.entry);
    const [first] = all;
    if (first === undefined && beam !== undefined)
      throw new Undecided({ ...fileAndLine(oldest.entry), event: undefined }, 'ends the beam');
    if (first === undefined) throw this.stuck(this.afterUnlogged(this.candidates, oldest.entry));
    if (first.violation !== undefined && !all.some(({ isClean }) => isClean)) {
      const { property: violated, at = oldest.entry } = first.violation;
      const message = `${propertyTitle(violated)} is violated at or before this line, and no behaviour explains the log without a violation`;
      throw new Stuck(
        unexplained(pass.isMerged ? at : oldest.entry, message, { violated }),
        'violation',
      );
    }
    pass.widest = Math.max(pass.widest, all.length);
    this.candidates = all.slice(0, beam?.width);
    return true;
  }

  /**
   * The next candidates. Messages that were set aside are lent back only if no line fits without
   * them, or if a line shows them.
   */
  private withOldMessages(oldest: Entry): readonly Candidate[] {
    const { archive, candidates } = this;
    if (archive === undefined || archive.size === 0) return this.successors(candidates, oldest);
    const showsMessages = ({ here }: Cursor): boolean =>
      here.entry?.seen.some(({ variable }) => archive.holds(variable)) === true;
    const needsAll = candidates.some(({ cut }) => cut.some(showsMessages));
    let found = needsAll ? [] : this.successors(candidates, oldest);
    for (
      let count = needsAll ? archive.size : 1;
      found.length === 0 && count < 2 * archive.size;
      count *= 2
    ) {
      const batch = archive.newest(count);
      const lent = mapStates(candidates, (state) => archive.with(state, batch));
      found = mapStates(this.successors(lent, oldest), (state) => archive.without(state, batch));
    }
    return found;
  }

  private successors(candidates: readonly Candidate[], oldest: Entry): readonly Candidate[] {
    const after: Candidates = new Map();
    const before = this.afterUnlogged(candidates, oldest);
    let fits = false;
    for (const from of before) {
      if (this.extendByAny(from, after)) fits = true;
      if (this.beam !== undefined && after.size >= this.beam.width) break;
    }
    if (!fits) this.extendAfterEarlySteps(before, oldest, after);
    return [...after.values()];
  }

  /** Adds the candidates to which the next lines lead. @returns false if none fits */
  private extendByAny(from: Candidate, after: Candidates): boolean {
    let fits = false;
    for (const advance of this.pass.timeline.advances(from.cut)) {
      if (!this.extend(from, advance, after)) continue;
      fits = true;
      if (this.beam?.keepsOrder) break;
    }
    return fits;
  }

  /** A restart may need the steps whose lines the crash has lost. */
  private extend(from: Candidate, advance: Advance, after: Candidates): boolean {
    const { entry } = advance;
    if (this.extendAtOnce(from, advance, after)) return true;
    const paths = this.pass.missingSteps.pathsBefore(
      entry,
      from.state,
      this.stepsLeft(from, entry),
    );
    const fitsAfter = (path: readonly State[]): boolean => {
      const last = path.reduce((one, state) => this.moved(one, state, entry, one.cut), from);
      return this.extendAtOnce(last, advance, after) && last.isClean === from.isClean;
    };
    return paths.filter(fitsAfter).length > 0;
  }

  /**
   * A line that does not fit may have seen the missing steps of servers that are down. This takes
   * as few of them as possible.
   */
  private extendAfterEarlySteps(
    from: readonly Candidate[],
    oldest: Entry,
    after: Candidates,
  ): void {
    const tried: Candidates = new Map();
    let level = from;
    while (level.length > 0) {
      const next: Candidate[] = [];
      for (const one of level) {
        if (tried.size > this.pass.maxStates) return;
        next.push(...this.afterEarlyStep(one, oldest).filter((to) => this.add(tried, to, oldest)));
      }
      if (next.filter((one) => this.extendByAny(one, after)).length > 0) return;
      level = next;
    }
  }

  private afterEarlyStep(from: Candidate, at: Entry): readonly Candidate[] {
    const restarts = from.cut.flatMap(({ here: { entry } }) =>
      entry !== undefined && this.stepsLeft(from, entry) > 0 ? entry : [],
    );
    // If only the restart itself can depend on its missing steps, `extend` has tried them.
    const involved = [
      ...restarts,
      ...this.pass.timeline.advances(from.cut).map(({ entry }) => entry),
    ];
    if (new Set(involved).size < 2) return [];

    return restarts.flatMap((next) => {
      const early = [...from.early, next.stream].sort((a, b) => a - b);
      return this.pass.missingSteps
        .anyStepBefore(next, from.state)
        .map((state) => ({ ...this.moved(from, state, at, from.cut), early }));
    });
  }

  /** The number of steps that may still be missing before a line. */
  private stepsLeft({ early }: Candidate, { action, stream }: Entry): number {
    const limit = this.evaluator.restarts.limitBefore(action);
    return limit === 0 ? 0 : limit - early.filter((one) => one === stream).length;
  }

  /** @returns false if the line does not fit, or only by violating a property */
  private extendAtOnce(from: Candidate, { entry, cut }: Advance, after: Candidates): boolean {
    const states = this.pass.after(entry, from.state);
    const early = from.early.filter((stream) => stream !== entry.stream);
    let fits = false;
    for (const state of this.beam === undefined ? states : likelyFirst(entry, states, from.state)) {
      const candidate = this.moved(from, state, entry, cut);
      if (this.beam !== undefined && !candidate.isClean) continue;
      this.add(after, { ...candidate, early }, entry);
      fits ||= candidate.isClean === from.isClean;
    }
    return fits;
  }

  /** Returns the candidates together with all states that unlogged steps reach from them. */
  private afterUnlogged(candidates: readonly Candidate[], next: Entry): readonly Candidate[] {
    const { unlogged, maxStates } = this.pass;
    if (unlogged === 0 || next.isStart) return candidates;
    const anyStep: Entry = { ...next, action: undefined, parameters: {}, chosen: {} };
    const all: Candidates = new Map();
    let level = candidates.filter((one) => this.add(all, one, next));
    for (let depth = 0; depth < unlogged && level.length > 0; depth++) {
      level = level.flatMap((from) => {
        const steps =
          all.size > maxStates
            ? []
            : this.evaluator.steps(anyStep, from.state).filter(({ state }) => state !== from.state);
        return steps
          .map(({ state }) => this.moved(from, state, next, from.cut))
          .filter((one) => this.add(all, one, next));
      });
    }
    return [...all.values()];
  }

  private moved(
    { state: before, early, isClean, violation }: Candidate,
    state: State,
    at: Entry,
    cut: Cut,
  ): Candidate {
    const property =
      isClean && state !== before ? this.evaluator.violated(before, state) : undefined;
    return {
      cut,
      state,
      early,
      isClean: isClean && property === undefined,
      violation: violation ?? (property && { property, at }),
    };
  }

  /** Merges a candidate into a set. Returns true if it adds anything. @throws Unknown, Undecided */
  private add(all: Candidates, candidate: Candidate, at: Place): boolean {
    const { cut, state, early } = candidate;
    const { error } = this.evaluator.checks;
    const key = `${keyOf(cut)} ${state} ${early}`;
    const known = all.get(key);
    const isClean = candidate.isClean || known?.isClean === true;
    const violation = known?.violation ?? candidate.violation;
    all.set(key, { cut, state, early, isClean, violation });
    if (error !== undefined) throw unknownAt(at, `cannot be checked, because ${error}`);
    if (all.size > this.pass.maxStates && this.beam === undefined)
      throw new Undecided(
        { ...fileAndLine(at), event: undefined },
        this.tooMany([...all.values()]),
      );
    return known === undefined || isClean !== known.isClean || violation !== known.violation;
  }

  /** Names what the candidates differ in, because that is what the log should show. */
  private tooMany(all: readonly Candidate[]): string {
    const groups = [...groupBy(all, ({ cut }) => keyOf(cut)).values()];
    const open = this.evaluator.variables.filter((_, i) =>
      groups.some((same) => same.some(({ state }) => state[i] !== same[0].state[i])),
    );
    const causes = [
      ...open,
      ...(groups.length > 1 ? ['the order of the lines within --skew'] : []),
    ];
    const advice =
      open.length > 0
        ? 'log these variables or the arguments and choices that set them, or raise'
        : 'raise';
    return `leaves more than ${grouped(this.pass.maxStates)} possible states, which differ in ${causes.join(', ')}; ${advice} --max-states`;
  }

  /**
   * No order gets further, so the report describes the order that is closest to the logged times.
   */
  private stuck(before: readonly Candidate[]): Stuck {
    const cut = before[0]?.cut ?? [];
    const states = before.filter((one) => keyOf(one.cut) === keyOf(cut)).map(({ state }) => state);
    const blocked = this.pass.timeline.advances(cut).map(({ entry }) => ({ entry, states }));
    return rejection(this.pass, blocked);
  }
}

function mapStates(
  candidates: readonly Candidate[],
  f: (state: State) => State,
): readonly Candidate[] {
  return candidates.map((one) => ({ ...one, state: f(one.state) }));
}

function keyOf(cut: Cut): string {
  return cut.map(({ index }) => index).join();
}

function fileAndLine({ file, line }: Place): Place {
  return { file, line };
}

/**
 * A named action has mostly changed something, while a line with only variables mostly shows all
 * that has changed. Among equals, programs mostly handle the newest entry or message, which tends
 * to be listed last.
 */
function likelyFirst({ action }: Entry, states: readonly State[], from: State): readonly State[] {
  const changes = (state: State): number => state.filter((value, i) => value !== from[i]).length;
  return states
    .toReversed()
    .sort((a, b) => (action === undefined ? changes(a) - changes(b) : changes(b) - changes(a)));
}
