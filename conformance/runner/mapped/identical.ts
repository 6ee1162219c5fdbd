import type { Tagged } from '../../../src/core/index.ts';
import type { Sink } from '../../checker/index.ts';
import { evaluate, isSameState } from '../compare/collector.ts';
import { STUTTER } from '../compare/labels.ts';
import type { Mismatch } from '../compare/mismatch.ts';
import { type Focus, type IsKnown, PairCheck } from '../compare/pair.ts';
import type { CodeSuccessor, Pair } from '../compare/paired-states.ts';
import { brokenRules, type FitsArguments, type Mapped, wrongArguments } from './check.ts';

export type SpecOnly<S, A> = Extract<Mismatch<S, A>, { readonly kind: 'spec-only' }>;

/** The rules for code that gives only one result for each action. */
interface OneResult<S, A> {
  /** Whether the code need not take this step of the specification. */
  mayLeaveOut(from: Pair<S>, step: SpecOnly<S, A>, taken: readonly CodeSuccessor<S, A>[]): boolean;
  readonly fitsArguments: FitsArguments<S, A>;
}

/**
 * Checks the relation `identical`: both sides must have the same successors, with the same labels.
 */
export class Comparison<S, A extends Tagged> extends PairCheck<S, A> implements Sink {
  declare protected readonly sides: Mapped<S, A>;
  /** The program sets this to the action instance that it is evaluating. */
  action = -1;
  /** Action properties are left to the model checker. */
  readonly steps = false;
  private readonly constrained: boolean;
  private readonly isKnown: IsKnown<S> | undefined;
  private readonly oneResult: OneResult<S, A> | undefined;
  /**
   * `found` is true if the code takes the offered step. `pending` has its matches, until `take` has
   * checked the constraints.
   */
  private found = false;
  private pending: CodeSuccessor<S, A>[] = [];

  constructor(sides: Mapped<S, A>, isKnown?: IsKnown<S>, oneResult?: OneResult<S, A>) {
    super(sides);
    this.oneResult = oneResult;
    this.constrained = sides.constraints.length > 0;
    // An action constraint depends on the step, so it is evaluated for known pairs too.
    this.isKnown = sides.program.actionConstraints.length === 0 ? isKnown : undefined;
  }

  offer(fpA: number, fpB: number): boolean {
    const label = this.sides.labelOfInstance[this.action];
    this.found = false;
    for (const c of this.successors) {
      if (c.label !== label || c.fpA !== fpA || c.fpB !== fpB) continue;
      // The loop continues, because several actions of the code may match the same step and state
      // of the specification.
      this.found = true;
      if (c.matched) continue;
      c.matched = true;
      this.transitions += 1;
      if (!this.constrained || this.isKnown?.(c) === true) this.within.push(c);
      else this.pending.push(c);
    }

    // The full next state is needed only to report a mismatch or to evaluate constraints.
    return !this.found || this.pending.length > 0;
  }

  take(): void {
    if (!this.found)
      this.mismatches.push({
        kind: 'spec-only',
        instance: this.action,
        values: this.sides.program.readT(),
      });
    else if (this.sides.constraints.every((c) => c.holds()))
      for (const c of this.pending) this.within.push(c);
    this.pending = [];
  }

  protected match(pair: Pair<S>, refused: readonly A[], focus: Focus<A> | undefined): void {
    const { sides, oneResult, successors } = this;
    const { program } = sides;
    sides.load(pair);
    program.setSink(this);
    evaluate(program, () => {
      if (focus === undefined) program.next();
      else
        for (const [instance, label] of sides.labelOfInstance.entries())
          if (focus.hasLabel(label)) program.step(instance);
    });

    for (const c of this.successors) {
      if (c.label === STUTTER && !isSameState(c, pair))
        this.mismatches.push({ kind: 'not-a-stutter', successor: c });
      if (c.label !== STUTTER && !c.matched)
        this.mismatches.push({ kind: 'code-only', successor: c });
    }

    if (oneResult !== undefined) {
      this.mismatches = this.mismatches.filter(
        (m) => m.kind !== 'spec-only' || !oneResult.mayLeaveOut(pair, m, successors),
      );
      this.mismatches.push(...wrongArguments(pair, successors, oneResult.fitsArguments));
    }
    this.mismatches.push(...brokenRules(sides, pair, successors, refused, focus === undefined));
  }
}
