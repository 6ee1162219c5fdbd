/**
 * The comparison of a pair whose steps are inferred. It has three rules:
 *
 * 1. Each step of the code is silent, or is one or a few steps of the specification.
 * 2. None of these is a further step that has an event of its own. Code that releases a lock twice
 *    would otherwise pass, as two steps.
 * 3. The code can take each step that the specification enables (compare/omissions.ts).
 *
 * The user may accept a breach of the last two for an action.
 *
 * Tests: test/conformance/runner/pure/inference.test.ts and omissions.test.ts.
 */
import { typedAs } from '../compare/cast.ts';
import { isSameState } from '../compare/collector.ts';
import { STUTTER } from '../compare/labels.ts';
import { Omissions } from '../compare/omissions.ts';
import { type Focus, PairCheck } from '../compare/pair.ts';
import type { Pair } from '../compare/paired-states.ts';
import { type Explanation, furtherSteps } from './explainer.ts';
import type { Inferring, Taken } from './inferring.ts';
import { FACTS, type Input } from './system.ts';

export class InferringCheck extends PairCheck<unknown, Input> {
  declare protected readonly sides: Inferring;
  private readonly omissions: Omissions<unknown, Input>;

  constructor(sides: Inferring) {
    super(sides);
    this.omissions = new Omissions(sides, (_, to) => typedAs<Taken>(to).explanation?.covers);
  }

  protected match(pair: Pair<unknown>, _: readonly Input[], focus: Focus<Input> | undefined): void {
    const taken = typedAs<readonly Taken[]>(this.successors);
    const { isStepLeft } = this.sides;
    for (const successor of taken) this.noteEvent(pair, successor, taken);
    for (const successor of taken) {
      const { explanation } = successor;
      if (explanation === undefined || !this.isAllowed(pair, successor, explanation))
        this.mismatches.push({ kind: 'code-only', successor });
      else this.confirm(pair, successor);
    }

    const { changes } = this.sides.experience;
    for (const { label, to } of this.sides.graph.stepsFrom(pair)) {
      const name = this.sides.nameOf(label);
      if (changes.get(name) !== true) changes.set(name, !isSameState(to, pair));
    }
    if (isStepLeft) this.findOmissions(this.omissions, pair, focus);
  }

  private confirm(from: Pair<unknown>, successor: Taken): void {
    const { sides } = this;
    this.transitions += 1;
    if (successor.label === STUTTER) return;

    const to = successor.explanation?.steps.at(-1)?.to;
    const isWithin = to?.isWithin ?? this.isWithin(from, successor);
    if (to !== undefined && sides.program.actionConstraints.length === 0) to.isWithin = isWithin;
    if (isWithin) this.within.push(successor);
  }

  private isWithin(from: Pair<unknown>, to: Taken): boolean {
    const { sides } = this;
    if (sides.constraints.length === 0) return true;

    sides.load(from);
    sides.project(to);
    return sides.constraints.every((constraint) => constraint.holds());
  }

  private noteEvent(from: Pair<unknown>, successor: Taken, all: readonly Taken[]): void {
    const { experience, explainer, graph } = this.sides;
    const { action, explanation } = successor;
    if (explanation === undefined) return;

    const { steps, covers } = explanation;
    const { kind, cause } = action[FACTS];
    if (
      steps.length === 1 &&
      covers.length === 1 &&
      !experience.isNew(kind, cause, steps[0]?.label)
    )
      return;

    const first = graph.stepsFrom(from);
    experience.types.add(action.type);
    experience.isOneToOne &&= steps.length === 1 || hasSameData(from, successor);
    experience.isGuessed ||= steps.length > 0 && !explainer.demandsOf(action[FACTS]).isCall;
    for (const { label } of steps) experience.noteTaken(this.sides.nameOf(label), kind);
    if (steps.length === 1 && covers.length > 1)
      for (const i of covers) experience.noteTaken(this.sides.nameOf(first[i]?.label ?? -1), kind);

    this.noteGuess(from, action, explanation);

    // A loss may look like a step by which the receiver drops the message.
    const isOwnStep =
      cause === 'event' ||
      (cause === 'fault' &&
        all.every((one) => one.action[FACTS].cause === 'fault' || !isSameState(one, successor)));
    if (!isOwnStep || (steps.length === 1 && covers.length > 1)) return;

    const further = steps.length > 1 ? furtherSteps(steps, explainer.demandsOf(action[FACTS])) : [];
    for (const step of steps)
      if (!further.includes(step)) experience.asked.add(this.sides.nameOf(step.label));
  }

  private noteGuess(from: Pair<unknown>, input: Input, { steps, covers }: Explanation): void {
    const { sides } = this;
    const { cause } = input[FACTS];
    // All steps of a message count as further steps if there are several.
    if (cause !== 'event' && (cause !== 'message' || steps.length > 1)) return;
    if (sides.explainer.demandsOf(input[FACTS]).isCall) return;

    const all = sides.graph.stepsFrom(from);
    // `isUnasked` judges the further steps.
    const first = steps.length === 1 ? covers.map((i) => all[i]) : steps.slice(0, 1);
    const [name, ...others] = new Set(first.map((step) => sides.nameOf(step?.label ?? STUTTER)));
    // If several actions have this effect, nothing tells which one was meant.
    if (name !== undefined && others.length === 0)
      sides.experience.noteGuess(input.type, name, cause === 'event' && steps.length === 1);
  }

  private isAllowed(from: Pair<unknown>, successor: Taken, explanation: Explanation): boolean {
    if (this.sides.relation === 'refines') return !this.isUnasked(successor, explanation);
    const isDiscard = successor.action[FACTS].cause === 'discard';
    return explanation.steps.length === 1 || isDiscard || hasSameData(from, successor);
  }

  private isUnasked(successor: Taken, { steps }: Explanation): boolean {
    const { experience, explainer } = this.sides;
    if (steps.length < 2) return false;

    const further = furtherSteps(steps, explainer.demandsOf(successor.action[FACTS]));
    const names = further.map(({ label }) => this.sides.nameOf(label));
    for (const name of names) experience.followers.add(name);
    return names.some(
      (name) => experience.asked.has(name) && !this.sides.departures.isAccepted('unasked', name),
    );
  }
}

/** A step may change only the order of fields or elements. */
function hasSameData(from: Pair<unknown>, to: Pair<unknown>): boolean {
  return from.keyA === to.keyA && from.keyB === to.keyB;
}
