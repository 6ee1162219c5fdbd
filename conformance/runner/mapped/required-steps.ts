/**
 * Finds steps that the binding lists as `owed` and that the specification can still take after the
 * code's action.
 */
import { none, type Tagged } from '../../../src/core/index.ts';
import { isSameState, type SpecState } from '../compare/collector.ts';
import type { StepLabel } from '../compare/labels.ts';
import type { LeftOut } from '../compare/mismatch.ts';
import type { Pair } from '../compare/paired-states.ts';
import { Recent } from '../compare/recent.ts';
import type { RequiredStep } from '../compare/refinement.ts';
import type { Skippable } from '../compare/skippable.ts';
import type { MappedSides } from './sides.ts';

/** Returns the states that the specification reaches by the steps with this label. */
type After = (from: SpecState, label: number) => readonly SpecState[];

/** A required step that the model has, and that is not waived. */
interface Due<S> {
  readonly step: StepLabel;
  readonly in: S | undefined;
  readonly replacing: Partial<S> | undefined;
  /** See `MappedSides.deciderOf`. */
  readonly decider: number | undefined;
}

const CACHE_SIZE = 1 << 14;
const KEPT_LISTS = 1 << 12;

export class RequiredSteps<S, A extends Tagged> {
  private readonly sides: MappedSides<S, A>;
  private readonly after: After;
  private readonly skippable: Skippable | undefined;
  /**
   * For each part of a state, the labels that this part alone disables. The cache answers most
   * queries.
   */
  private readonly impossible: Recent<Set<number>> = new Recent(CACHE_SIZE);
  private readonly lists: Recent<{
    readonly taken: readonly StepLabel[];
    readonly due: readonly Due<S>[];
  }> = new Recent(KEPT_LISTS);

  constructor(sides: MappedSides<S, A>, after: After, skippable: Skippable | undefined) {
    this.skippable = skippable;
    this.sides = sides;
    this.after = after;
  }

  /**
   * Returns the first required step that the code skipped. For a refused action, `to` equals
   * `from`.
   */
  leftOut(
    action: A,
    from: Pair<S>,
    to: Pair<S>,
    taken: readonly StepLabel[],
  ): LeftOut<S, A> | undefined {
    const { sides } = this;
    // Consecutive steps are often tested in the same state, so its pair is reused.
    let judged = to;
    let last: Due<S> | undefined;
    const required = sides.refinement.owed?.(action, to.state, from.state) ?? none();
    if (required.length > 0) this.skippable?.requiring.add(action.type);
    for (const due of this.due(required, taken)) {
      if (due.in !== last?.in || due.replacing !== last?.replacing) {
        const state = due.in ?? to.state;
        const wanted = due.replacing === undefined ? state : { ...state, ...due.replacing };
        judged = wanted === to.state ? to : sides.specState(wanted, to);
      }
      last = due;
      const leads = this.leads(judged, due);
      if (leads.length > 0)
        return { kind: 'left-out', action, taken, step: due.step, reached: to, judged, leads };
    }
    return undefined;
  }

  private due(list: readonly RequiredStep<S>[], taken: readonly StepLabel[]): readonly Due<S>[] {
    const { sides } = this;
    const known = this.lists.get(list);
    if (known?.taken === taken) return known.due;
    const due: Due<S>[] = [];
    for (const required of list) {
      const step = sides.requiredLabel(required);
      if (step.label >= 0 && !this.isWaived(required, taken))
        due.push({
          step,
          in: required.in,
          replacing: required.replacing,
          decider: sides.deciderOf(step.label),
        });
    }
    if (Object.isFrozen(list)) this.lists.set(list, { taken, due });
    return due;
  }

  /** Returns the states that a step leads to, other than the state it starts from. */
  private leads(judged: Pair<S>, { step: { label }, decider }: Due<S>): readonly SpecState[] {
    const part = decider === undefined ? undefined : judged.parts[decider];
    const impossible = part && this.impossible.get(part);
    if (impossible?.has(label) === true) return none();
    const after = this.after(judged, label);
    if (after.length > 0) return after.filter((s) => !isSameState(s, judged));
    if (impossible !== undefined) impossible.add(label);
    else if (part !== undefined) this.impossible.set(part, new Set([label]));
    return after;
  }

  private isWaived({ unless = none() }: RequiredStep<S>, taken: readonly StepLabel[]): boolean {
    for (const step of unless) {
      const { label } = this.sides.requiredLabel(step);
      for (const t of taken) if (t.label === label) return true;
    }
    return false;
  }
}
