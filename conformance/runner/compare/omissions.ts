/**
 * Finds the steps that the specification enables and pure code cannot take.
 *
 * The code may need silent steps first, as a leader counts votes before it decides. Silent steps
 * leave the specification's state as it is, so the search below has one list of steps to tick off,
 * and names them by their positions in it.
 *
 * Tests: test/conformance/runner/pure/omissions.test.ts.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { grouped } from '../../support/index.ts';
import type { Step } from './actions.ts';
import { isSameState } from './collector.ts';
import { STUTTER } from './labels.ts';
import type { Mismatch } from './mismatch.ts';
import type { Focus, PairCheck } from './pair.ts';
import type { CodeSuccessor, Pair } from './paired-states.ts';
import { pairKey } from './reached.ts';
import type { Sides } from './sides.ts';
import type { SpecEdge } from './spec-graph.ts';

/** The most states that silent steps may lead to, in the search for one step. */
const MAX_SILENT = 5000;
const CACHE_SIZE = 1 << 15;

type Omission = 'declined' | 'narrowed';

/** What the code can do next in one of its states. */
interface Outlook<S> {
  /** The positions of the specification's steps that it takes. */
  readonly covers: readonly number[];
  readonly silent: readonly (readonly [key: string, to: Pair<S>])[];
  /** True if one of its steps is wrong, which the check of that state will report. */
  readonly isWrong: boolean;
}

/** The positions of the steps that a step of the code takes, or undefined if it is wrong. */
type Covers<S, A> = (from: Pair<S>, to: CodeSuccessor<S, A>) => readonly number[] | undefined;

export class Omissions<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;
  private readonly covers: Covers<S, A>;
  private readonly outlooks: Map<string, Outlook<S>> = new Map();

  constructor(sides: Sides<S, A>, covers: Covers<S, A>) {
    this.sides = sides;
    this.covers = covers;
  }

  /** Adds the omissions at the pair of a check, unless it has found a wrong step. */
  addTo(check: PairCheck<S, A>, pair: Pair<S>, focus: Focus<A> | undefined): void {
    // A wrong step may be the missing one with a fault.
    if (check.mismatches.length > 0) return;
    const isWanted = focus && ((label: number): boolean => focus.hasLabel(label));
    check.mismatches.push(...this.at(pair, check.successors, isWanted));
  }

  /**
   * @param successors steps of the code from this pair
   * @param isWanted tells whether to look for the steps with a label, if the steps are not all
   */
  private at(
    pair: Pair<S>,
    successors: readonly CodeSuccessor<S, A>[],
    isWanted: ((label: number) => boolean) | undefined,
  ): readonly Mismatch<S, A>[] {
    const { sides } = this;
    const { departures } = sides;
    const own = this.outlookOf(pair, successors);
    const all = sides.graph.stepsFrom(pair);
    const covered = new Set(own.covers);
    const stepOf = ({ label, to }: SpecEdge): Step => ({ from: pair, label, to });
    const isSameAction = (step: Step, other: SpecEdge | undefined): boolean =>
      other?.label === step.label && departures.nameOf(stepOf(other)) === departures.nameOf(step);
    const kindOf = (step: Step): Omission =>
      [...covered].some((i) => isSameAction(step, all[i])) ? 'narrowed' : 'declined';
    // The result that the code has chosen may change nothing, and then looks like a refusal.
    const mayBeNarrowed = (step: Step): boolean =>
      kindOf(step) === 'narrowed' ||
      all.some((other) => isSameState(other.to, pair) && isSameAction(step, other));
    // Code that may decline a step may also give only some of its results.
    const acceptedKind = (step: Step): Omission | undefined =>
      (['narrowed', 'declined'] as const).find(
        (of) =>
          departures.acceptedAs(of, step) !== undefined &&
          (of === 'declined' || mayBeNarrowed(step)),
      );
    // An accepted departure is sought only until there is an example.
    const isRequired = (edge: SpecEdge, i: number): boolean => {
      if (covered.has(i) || isSameState(edge.to, pair) || isWanted?.(edge.label) === false)
        return false;
      const step = stepOf(edge);
      return !departures.isKnown(acceptedKind(step) ?? 'declined', step);
    };
    if (!all.some(isRequired)) return [];

    // With one step for each event, a focus has all events that could take its steps.
    const isWhole = isWanted === undefined || sides.relation === 'identical';
    const whole = isWhole ? own : this.outlookAt(pairKey(pair), pair);
    const end = this.takeSilentSteps(pair, whole, covered, () => all.some(isRequired));
    if (end === 'wrong') return [];

    const found = all.filter(isRequired).flatMap((edge) => {
      const { instance, to } = edge;
      const step = stepOf(edge);
      const accepted = acceptedKind(step);
      if (end === 'limit') departures.note(accepted ?? 'declined', step, tooManyText);
      else if (accepted !== undefined) departures.note(accepted, step);
      else
        return { kind: 'spec-only', instance, values: to.values, departure: kindOf(step) } as const;
      return [];
    });
    return found.sort((a, b) => a.departure.localeCompare(b.departure));
  }

  /** Adds the steps that the code takes after silent ones, for as long as any is required. */
  private takeSilentSteps(
    pair: Pair<S>,
    own: Outlook<S>,
    covered: Set<number>,
    isAnyRequired: () => boolean,
  ): 'done' | 'wrong' | 'limit' {
    const reached = new Map([[pairKey(pair), pair]]);
    // The loop also visits the states that it adds.
    for (const [key, at] of reached) {
      const { covers, silent, isWrong } = at === pair ? own : this.outlookAt(key, at);
      if (isWrong) return 'wrong';

      const { size } = covered;
      for (const position of covers) covered.add(position);
      if (covered.size > size && !isAnyRequired()) break;

      for (const [next, to] of silent) if (!reached.has(next)) reached.set(next, to);
      if (reached.size > MAX_SILENT) return 'limit';
    }
    return 'done';
  }

  private outlookAt(key: string, pair: Pair<S>): Outlook<S> {
    const { outlooks } = this;
    const known = outlooks.get(key);
    if (known !== undefined) return known;

    const successors: CodeSuccessor<S, A>[] = [];
    const failures: Mismatch<S, A>[] = [];
    this.sides.codeSuccessors(pair, successors, failures);
    const outlook = this.outlookOf(pair, successors, failures.length > 0);
    if (outlooks.size >= CACHE_SIZE) outlooks.clear();
    outlooks.set(key, outlook);
    return outlook;
  }

  private outlookOf(
    from: Pair<S>,
    successors: readonly CodeSuccessor<S, A>[],
    hasFailed: boolean = false,
  ): Outlook<S> {
    const covers = successors.map((to) => this.covers(from, to));
    const silent = successors.filter((to) => to.label === STUTTER && isSameState(to, from));
    return {
      covers: covers.flatMap((positions) => positions ?? []),
      silent: silent.map((to) => [pairKey(to), to]),
      isWrong: hasFailed || covers.includes(undefined),
    };
  }
}

function tooManyText(name: string): string {
  return `whether the code can take ${name}, because its silent steps lead to more than ${grouped(MAX_SILENT)} states`;
}
