/** Compares the sides in single states, and keeps the counts of a property-based test. */
import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import { type Program, TlaError, usageError } from '../../checker/index.ts';
import type { OpenBinding } from '../compare/binding.ts';
import { BindingError } from '../compare/binding-problem.ts';
import { satisfiesConstraints } from '../compare/collector.ts';
import { divergenceAfter } from '../compare/divergence.ts';
import type { LockstepOptions, OnPair } from '../compare/exhaustive.ts';
import type { Divergence } from '../compare/findings.ts';
import { actionOf } from '../compare/mismatch.ts';
import type { Focus, PairCheck } from '../compare/pair.ts';
import type { Pair } from '../compare/paired-states.ts';
import { Tally } from '../compare/result.ts';
import type { Sides } from '../compare/sides.ts';
import { codeOf, sidesOf } from '../kinds.ts';
import { ActionInfos } from './action-info.ts';
import { Focuses } from './focus.ts';
import type { Run } from './long-walk.ts';
import { Sizes } from './reach.ts';

/** Progress is reported after this many comparisons. */
const PROGRESS_EVERY = 16;

/** `undefined` means that the specification or the binding cannot be evaluated in the state. */
export type Outcome = 'same' | 'different' | 'undefined';

export class Comparer<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  readonly tally: Tally<S, A>;
  readonly sizes: Sizes;
  readonly infos: ActionInfos = new ActionInfos();
  readonly focuses: Focuses<S, A>;
  /** The errors of the tested states that could not be compared. */
  readonly errors: TlaError[] = [];
  /** The number of tested states in which the sides agree. */
  states = 0;
  /** Returns a new copy of the code, which shares no caches with the others. */
  readonly freshCode: () => CodeModel<S, A>;
  private code: CodeModel<S, A>;
  private readonly comparison: PairCheck<S, A>;
  private readonly onProgress: LockstepOptions['onProgress'];
  private readonly onPair: OnPair<S, A> | undefined;
  private comparisons = 0;
  /** Finds the steps that are like the first one that differed. Shrinking compares only those. */
  private suspects: ((state: S) => Focus<A>) | undefined;
  /**
   * Whether that difference may be seen only while the code still offers an action that it refuses.
   */
  private mayBeRefusal = false;

  constructor(
    program: Program,
    binding: OpenBinding<S, A>,
    onProgress: LockstepOptions['onProgress'],
    onPair: OnPair<S, A> | undefined,
  ) {
    this.onProgress = onProgress;
    this.onPair = onPair;
    this.freshCode = () => codeOf(program, binding);
    this.code = this.freshCode();
    const replaceable: CodeModel<S, A> = {
      init: () => this.code.init(),
      actions: (state) => this.code.actions(state),
      next: (state, action) => this.code.next(state, action),
    };
    this.sides = sidesOf(program, binding, replaceable);
    this.comparison = this.sides.pairCheck();
    this.tally = new Tally(this.sides);
    this.focuses = new Focuses(this.sides, this.infos);
    this.sizes = new Sizes(program.model);
  }

  /** Compares all steps from a state or those in focus, and counts them. */
  test(state: S, focus?: Focus<A>): Outcome {
    const { sides, comparison, tally } = this;
    const found = this.compare(() => sides.pair(state), focus);
    if (found instanceof TlaError) {
      this.errors.push(found);
      return 'undefined';
    }
    if (!found.agrees) {
      this.suspects = this.likeMismatch();
      this.mayBeRefusal = ['left-out', 'broken'].includes(comparison.mismatches[0]?.kind ?? '');
      return 'different';
    }
    const { pair } = found;
    const { successors, transitions } = comparison;
    if (focus !== undefined) this.focuses.learn(focus, successors);
    this.states += 1;
    tally.transitions += transitions;
    for (const c of successors) tally.add(c);
    this.sizes.add(pair.values);
    // The assumptions are checked at the depth 1, so only the first state has it.
    this.onPair?.(pair, () => [pair], { sides, successors, depth: Math.min(this.states, 2) });
    return 'same';
  }

  /** Whether the last comparison has found a step to this state within the constraints. */
  mayReach(state: S): boolean {
    const key = this.sides.hash.keyOf(state);
    return this.comparison.within.some((c) => `${c.keyA},${c.keyB}` === key);
  }

  isWithin(state: S): boolean {
    const { program } = this.sides;
    return (
      program.constraints.length === 0 || satisfiesConstraints(program, this.sides.abstract(state))
    );
  }

  /** The name of the action in which the last comparison has found a difference. */
  differingAction(): string | undefined {
    const [first] = this.comparison.mismatches;
    if (first?.kind === 'spec-only') return this.sides.program.instances[first.instance]?.name;
    const step = first && 'successor' in first ? first.successor.claim.steps[0] : undefined;
    return step?.name ?? (first && actionOf(first)?.type);
  }

  private likeMismatch(): typeof this.suspects {
    const { focuses, infos, sides } = this;
    const [first] = this.comparison.mismatches;
    if (first?.kind === 'spec-only') {
      const name = sides.program.instances[first.instance]?.name ?? '';
      return (state) => focuses.onNames(state, [name]);
    }
    const action =
      first?.kind === 'broken' && first.rule === 'strangers' ? undefined : first && actionOf(first);
    return (
      action &&
      ((state) =>
        focuses.on(
          state,
          (other) => other.type === action.type && infos.of(other).kind === infos.of(action).kind,
        ))
    );
  }

  /** True if a state has a difference like the one that `test` has found. */
  differsIn(state: S): boolean {
    if (this.mayBeRefusal) this.renewCode();
    const found = this.compare(() => this.sides.pair(state), this.suspects?.(state));
    return !(found instanceof TlaError || found.agrees);
  }

  /** Reports the difference in a state to which no path is known. */
  differenceIn(state: S): Divergence {
    const found = this.compareAgain(() => this.sides.pair(state));
    if (found instanceof TlaError || found.agrees)
      throw usageError(
        'The code is not deterministic: a difference did not occur when the same state was compared again',
      );
    return {
      ...divergenceAfter(this.sides, found.pair, [found.pair], this.comparison),
      mayBeUnreachable: true,
    };
  }

  /**
   * Compares every state of a run, so that the specification confirms the path to the first
   * difference. A lost message breaks the path.
   */
  firstDifference({ states, actions }: Run<S, A>): Divergence | undefined {
    const { sides, comparison, infos } = this;
    const path: Pair<S>[] = [];
    let isBroken = false;
    for (const [at, state] of states.entries()) {
      const action = actions[at - 1];
      const key = sides.hash.keyOf(state);
      const step =
        action &&
        comparison.successors.find(
          (c) => `${c.keyA},${c.keyB}` === key && infos.of(c.action) === infos.of(action),
        );
      isBroken ||= at > 0 && step === undefined;
      const found = this.compareAgain(() => step ?? sides.pair(state));
      if (found instanceof TlaError) return undefined;
      path.push(found.pair);
      if (!found.agrees)
        return isBroken
          ? this.differenceIn(state)
          : divergenceAfter(sides, found.pair, path, comparison);
    }
    return undefined;
  }

  /**
   * A model may stop offering an action once it has refused it, and a wrong refusal would then not
   * be seen again.
   */
  private renewCode(): void {
    this.code = this.freshCode();
  }

  private compareAgain(pairOf: () => Pair<S>): ReturnType<typeof this.compare> {
    this.renewCode();
    return this.compare(pairOf);
  }

  private compare(
    pairOf: () => Pair<S>,
    focus?: Focus<A>,
  ): { readonly pair: Pair<S>; readonly agrees: boolean } | TlaError {
    const { states, tally } = this;
    if (++this.comparisons % PROGRESS_EVERY === 0)
      this.onProgress?.({
        states,
        transitions: tally.transitions,
        depth: 0,
        queue: 0,
        seconds: tally.seconds(),
      });
    try {
      const pair = pairOf();
      return { pair, agrees: this.comparison.compare(pair, focus) };
    } catch (error) {
      if (error instanceof TlaError && !(error instanceof BindingError)) return error;
      throw error;
    }
  }
}
