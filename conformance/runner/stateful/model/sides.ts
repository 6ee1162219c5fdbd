/** The two sides of a stateful binding. Its model runs the system, and derives the mapping. */

import type { Tagged } from '../../../../src/core/index.ts';
import type { ActionLabel, Program } from '../../../checker/index.ts';
import { oneLine } from '../../../support/index.ts';
import type { BindingProblem } from '../../compare/binding-problem.ts';
import { Choices } from '../../compare/choices.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import { Departures } from '../../compare/departures.ts';
import { Duplicates } from '../../compare/duplicates.ts';
import type { Described, PathStep } from '../../compare/findings.ts';
import { STUTTER } from '../../compare/labels.ts';
import { actionOf, type Mismatch } from '../../compare/mismatch.ts';
import type { IsKnown, PairCheck } from '../../compare/pair.ts';
import type { CodeSuccessor, Pair } from '../../compare/paired-states.ts';
import type { ActionFacts, Dispute, Sides, Traits } from '../../compare/sides.ts';
import { isOfOneStep, type StepMismatch, stepReport } from '../../compare/step-report.ts';
import { Comparison, type SpecOnly } from '../../mapped/identical.ts';
import { RefinementCheck } from '../../mapped/refines.ts';
import { sequenceReport } from '../../mapped/reports.ts';
import { MappedSides } from '../../mapped/sides.ts';
import type { Caveat } from '../../notes/caveats.ts';
import { ownFields } from '../contract/contract.ts';
import type { Edge } from './graph.ts';
import type { StatefulModel } from './model.ts';

type Successor = CodeSuccessor<number, Edge>;

export class StatefulSides extends MappedSides<number, Edge> implements Sides<number, Edge> {
  readonly traits: Traits = {
    hasOpaqueStates: true,
    hasPlainActions: false,
    listsActions: true,
    omitsIdleSteps: false,
    mayHideCounters: false,
    mayChoose: true,
    mayChooseStart: true,
    countsActions: false,
  };
  readonly model: StatefulModel;
  readonly choices: Choices;
  readonly departures: Departures = new Departures(this);
  readonly told: undefined = undefined;

  constructor(program: Program, title: string, model: StatefulModel) {
    const { code, refinement, labels } = model;
    const { relation } = model.description;
    super(program, { title, relation, code, refinement, labels, duplicates: new Duplicates() });
    this.model = model;
    this.choices = new Choices(program);
  }

  prepare(states: readonly number[]): Coroutine<void> {
    return this.model.prepare(states);
  }

  isPrepared(state: number): boolean {
    return this.model.isPrepared(state);
  }

  factsOf(edge: Edge): ActionFacts {
    const { action, to } = edge;
    return {
      fields: () => Object.fromEntries(ownFields(action).map((name) => [name, action[name]])),
      isInexact: to !== undefined && this.model.merger.dropped.has(to),
      mayRepeat: () => this.model.mayRepeat(edge),
    };
  }

  pairCheck(isKnown?: IsKnown<number>): PairCheck<number, Edge> {
    const fitsArguments = (from: number, edge: Edge): boolean =>
      this.model.allowed(from, edge) === undefined;
    if (this.relation === 'refines') return new RefinementCheck(this, { fitsArguments });
    return new Comparison(this, isKnown, {
      fitsArguments,
      mayLeaveOut: (from, step, taken) => this.isChoice(from, step, taken),
    });
  }

  /**
   * A stateful system may take another result of the same step. It may also skip a step that
   * changes nothing, which looks like a refusal.
   */
  private isChoice(
    from: Pair<number>,
    { instance, values }: SpecOnly<number, Edge>,
    successors: readonly Successor[],
  ): boolean {
    const label = this.labelOfInstance[instance] ?? STUTTER;
    const taken = successors.find((c) => c.matched && c.label === label);
    if (taken === undefined)
      return (
        from.values.every((value, i) => value === values[i]) ||
        !this.model.hasTried(from.state, instance)
      );

    this.choices.record(this.nameOf(label), this.labelText(label), values, taken.values);
    return true;
  }

  aliasesOf(label: number): readonly ActionLabel[] {
    return this.callersOf(label);
  }

  actionText(edge: Edge): string {
    return oneLine(this.model.text(edge));
  }

  describe({ action, label, claim, state }: Successor): Pick<PathStep, 'label' | 'isBusy'> {
    const { model } = this;
    if (label === STUTTER)
      return { label: this.actionText(action), ...(model.isBusy(state) && { isBusy: true }) };
    // An edge has its own text if the step does not say enough, as for a tick with a late timer.
    if (this.relation === 'identical') return { label: action.text ?? this.labelText(label) };
    const text = this.actionText(action);
    return { label: text === claim.text ? text : `${text} = ${claim.text}` };
  }

  explain(dispute: Dispute<number, Edge>, m: Mismatch<number, Edge>): Described {
    const { pair } = dispute;
    const report = isOfOneStep(m) ? this.stepReport(dispute, m) : sequenceReport(this, pair, m);
    const edge = actionOf(m);
    return edge === undefined
      ? report
      : { ...report, message: this.model.reworded(report.message, pair.state, edge) };
  }

  private stepReport(dispute: Dispute<number, Edge>, m: StepMismatch<number, Edge>): Described {
    const from = dispute.pair.state;
    const report = stepReport(this, dispute, m, {
      allowed: m.kind === 'code-only' ? this.model.allowed(from, m.successor.action) : undefined,
      namesAction: this.relation === 'refines',
    });
    // The error of a child process goes on with its output.
    const [message = '', output] = report.message.split(/\n(.*)/s);
    return { ...report, message, ...(output !== undefined && { output }) };
  }

  /** The model has its own gaps, which the stage that has run it reports. */
  caveats(): readonly Caveat[] {
    return [];
  }

  /** The system has no table of its own that could be wrong. */
  warnings(): readonly BindingProblem[] {
    return [];
  }
}

/** The model behind these sides, for the checks that only stateful code has. */
export function statefulModelOf<S, A extends Tagged>(
  sides: Sides<S, A>,
): StatefulModel | undefined {
  return sides instanceof StatefulSides ? sides.model : undefined;
}
