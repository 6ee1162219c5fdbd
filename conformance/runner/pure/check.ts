/**
 * The comparison of a pair of a pure binding. It has four rules:
 *
 * 1. Each step of the code is silent, or is one or a few steps of the specification, among them
 *    the steps that its event means.
 * 2. None of these is a further step that has an event of its own. Code that releases a lock twice
 *    would otherwise pass, as two steps.
 * 3. The code can take each step that the specification enables (compare/omissions.ts).
 * 4. It ignores no own event whose step it takes for another event. A lease that never expires
 *    would otherwise pass, because its holder can still release it.
 *
 * The user may accept a breach of the last three for an action, under a condition.
 *
 * Tests: test/conformance/runner/pure/inference.test.ts and omissions.test.ts.
 */
import { getOrCompute } from '../../support/index.ts';
import type { Step } from '../compare/actions.ts';
import { typedAs } from '../compare/cast.ts';
import { isSameState } from '../compare/collector.ts';
import { STUTTER } from '../compare/labels.ts';
import { Omissions } from '../compare/omissions.ts';
import { type Focus, PairCheck } from '../compare/pair.ts';
import type { Pair } from '../compare/paired-states.ts';
import type { SpecEdge } from '../compare/spec-graph.ts';
import type { Explanation } from './explainer.ts';
import type { Inferring, Taken } from './inferring.ts';
import type { Meaning } from './meanings.ts';
import type { Offers } from './offers.ts';
import { FACTS, type Facts, type Input, isAlwaysIgnored } from './system.ts';
import { furtherSteps, unaskedIn } from './unasked.ts';

export class InferringCheck extends PairCheck<unknown, Input> {
  declare protected readonly sides: Inferring;
  private readonly omissions: Omissions<unknown, Input>;
  /** For each label, the last comparison in which the code has taken such a step. */
  private readonly takenIn: Float64Array;
  private comparisons = 0;

  constructor(sides: Inferring) {
    super(sides);
    this.takenIn = new Float64Array(sides.instanceOfLabel.length);
    this.omissions = new Omissions(sides, (_, to) => typedAs<Taken>(to).explanation?.covers);
  }

  protected match(
    pair: Pair<unknown>,
    refused: readonly Input[],
    focus: Focus<Input> | undefined,
  ): void {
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
    if (isStepLeft) this.omissions.addTo(this, pair, focus);
    this.checkOwnEvents(pair, refused, taken, focus === undefined ? this.sides.offers : undefined);
  }

  /** @param offers undefined unless these are all events of the state, and their list may vary */
  private checkOwnEvents(
    from: Pair<unknown>,
    refused: readonly Input[],
    taken: readonly Taken[],
    offers: Offers | undefined,
  ): void {
    const { meanings, graph } = this.sides;
    const enabled = graph.stepsFrom(from);
    const isAgreed = this.mismatches.length === 0;
    const now = ++this.comparisons;
    for (const { action, meaning, label, explanation } of taken) {
      if (meaning.isOwn) offers?.note(action[FACTS], meaning, label !== STUTTER);
      for (const i of explanation?.covers ?? []) this.takenIn[enabled[i]?.label ?? 0] = now;
    }

    const isTaken = (label: number): boolean => this.takenIn[label] === now;
    for (const input of refused) {
      const facts = input[FACTS];
      if (facts.cause !== 'event') continue;
      const meaning = meanings.of(facts, from.state);
      offers?.note(facts, meaning, false);
      if (isAlwaysIgnored(facts)) this.noteIdle(from, facts, meaning, enabled);
      if (isAgreed && meaning.patterns[0]?.labels.some(isTaken))
        this.checkIgnored(from, input, this.stepOfAnother(from, facts, meaning, taken));
    }
    offers?.endState(enabled);
  }

  /** A step that only sends a message again changes nothing, so no omission shows it. */
  private noteIdle(
    from: Pair<unknown>,
    facts: Facts,
    { patterns: [pattern] }: Meaning,
    enabled: readonly SpecEdge[],
  ): void {
    const isPlain =
      pattern?.action?.assigns && !pattern.action.isInner && pattern.choices.length === 0;
    const step = isPlain ? enabled.find(({ label }) => pattern.labels.includes(label)) : undefined;
    if (step === undefined) return;

    const { experience, departures } = this.sides;
    const [, steps = new Map()] = experience.idle.get(facts.kind) ?? [];
    departures.keep(steps, 'declined', { from, ...step });
    experience.idle.set(facts.kind, [facts, steps]);
  }

  private checkIgnored(from: Pair<unknown>, ignored: Input, step: SpecEdge | undefined): void {
    const { sides } = this;
    if (step === undefined || sides.unmapped.has(ignored[FACTS])) return;

    const { instance, label, to } = step;
    const declined = { from, label, to };
    const mismatch = { kind: 'spec-only', instance, values: to.values, ignored } as const;
    if (sides.departures.acceptedAs('declined', declined) !== undefined)
      sides.departures.note('declined', declined);
    else this.mismatches.push({ ...mismatch, departure: 'declined' });
  }

  /**
   * The step that an event means, if its node takes that step for another input. Without such an
   * input, the code may still need silent steps first.
   */
  private stepOfAnother(
    from: Pair<unknown>,
    { node }: Facts,
    meaning: Meaning,
    taken: readonly Taken[],
  ): SpecEdge | undefined {
    const { patterns, graph } = this.sides;
    const [pattern] = meaning.patterns;
    if (pattern === undefined) return undefined;

    // One label shows neither a step's choices nor whether the next step is possible.
    const needsSameMeaning =
      meaning.patterns.length > 1 || (pattern.action?.isLabel && pattern.choices.length > 0);
    const enabled = graph.stepsFrom(from);
    const isMeant = (step: SpecEdge): boolean =>
      patterns.allows(pattern, from, step, true) && !isSameState(step.to, from);
    return taken
      .filter((one) => !needsSameMeaning || one.meaning === meaning)
      .filter(({ action }) => action[FACTS].node === node)
      .flatMap(({ explanation }) => explanation?.covers.flatMap((i) => enabled[i] ?? []) ?? [])
      .find(isMeant);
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
    const { experience, graph, departures } = this.sides;
    const { action, meaning, explanation } = successor;
    if (explanation === undefined) return;
    if (meaning.isOwn) this.noteEffect(from, successor, explanation);

    const { steps, covers } = explanation;
    const { kind, cause } = action[FACTS];
    const isKnown =
      steps.length === 1 && covers.length === 1 && !experience.isNew(kind, cause, steps[0]?.label);
    // An acceptance may cover only some steps with the same label.
    if (isKnown && !departures.hasAny('unasked')) return;

    const first = graph.stepsFrom(from);
    experience.types.add(action.type);
    experience.isOneToOne &&= steps.length === 1 || hasSameData(from, successor);
    experience.isGuessed ||= steps.length > 0 && cause === 'message' && !meaning.isNamed;
    for (const { label } of steps) experience.noteTaken(this.sides.nameOf(label), kind);
    if (steps.length === 1 && covers.length > 1)
      for (const i of covers) experience.noteTaken(this.sides.nameOf(first[i]?.label ?? -1), kind);

    if (cause === 'message' && !meaning.isNamed && steps.length === 1)
      this.noteGuess(
        action,
        covers.flatMap((i) => first[i] ?? []).map(({ label, to }) => ({ from, label, to })),
      );

    // A loss may look like a step by which the receiver drops the message.
    const isOwnStep =
      cause === 'fault' &&
      covers.length === 1 &&
      all.every((one) => one.action[FACTS].cause === 'fault' || !isSameState(one, successor));
    if (isOwnStep) for (const { label } of steps) experience.asked.add(this.sides.nameOf(label));
  }

  private noteGuess({ type }: Input, steps: readonly Step[]): void {
    const { sides } = this;
    const [name, ...others] = new Set(steps.map((step) => sides.nameOf(step.label)));
    // If several actions have this effect, nothing tells which one was meant.
    if (name === undefined || others.length > 0) return;

    // Each of the steps explains the effect, so one that is accepted is enough.
    const { departures, experience } = sides;
    const step = steps.find((one) => departures.acceptedAs('unasked', one)) ?? steps[0];
    if (step !== undefined) departures.keep(experience.guessesOf(type, name), 'unasked', step);
  }

  /** Collects the evidence from which the missing entry of an event is proposed. */
  private noteEffect(
    from: Pair<unknown>,
    { action, meaning }: Taken,
    { steps, covers }: Explanation,
  ): void {
    const { unmapped, graph } = this.sides;
    if (!unmapped.has(action[FACTS])) return;

    const possible =
      steps.length === 1
        ? covers.flatMap((i) => graph.stepsFrom(from)[i] ?? []).map((step) => [from, step] as const)
        : steps.map((step, i) => [steps[i - 1]?.to ?? from, step] as const);
    unmapped.noteEffect(action[FACTS], meaning, possible);
  }

  private isAllowed(from: Pair<unknown>, successor: Taken, explanation: Explanation): boolean {
    if (this.sides.relation === 'refines') return !this.isUnasked(from, successor, explanation);
    const isDiscard = successor.action[FACTS].cause === 'discard';
    return explanation.steps.length === 1 || isDiscard || hasSameData(from, successor);
  }

  private isUnasked(from: Pair<unknown>, { meaning }: Taken, explanation: Explanation): boolean {
    const { sides } = this;
    // An own event without a meaning leaves the check incomplete anyway.
    if (explanation.steps.length < 2 || (meaning.isOwn && !meaning.isNamed)) return false;

    for (const step of furtherSteps(from, explanation)) {
      const name = sides.nameOf(step.label);
      const steps = getOrCompute(sides.experience.followers, name, () => new Map());
      sides.departures.keep(steps, 'unasked', step);
    }
    return unaskedIn(sides, from, explanation) !== undefined;
  }
}

/** A step may change only the order of fields or elements. */
function hasSameData(from: Pair<unknown>, to: Pair<unknown>): boolean {
  return from.keyA === to.keyA && from.keyB === to.keyB;
}
