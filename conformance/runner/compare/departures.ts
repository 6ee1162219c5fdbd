/**
 * The ways in which correct code may differ from its specification, although a bug looks alike.
 * Each is a difference until the binding accepts it, so the user sees an example.
 *
 * Invariant: a step counts as accepted only if the named action takes it, and the condition of that
 * acceptance holds for it.
 *
 * Tests: test/conformance/runner/pure/conditions.test.ts.
 */
import { nearest } from '../../checker/index.ts';
import { groupBy, once } from '../../support/index.ts';
import {
  type Accepted,
  ALWAYS,
  acceptingLines,
  type Departure,
  isDeparture,
  listedAcceptances,
} from '../notes/gaps.ts';
import type { Unchecked } from '../notes/notes.ts';
import { Actions, type Step } from './actions.ts';
import { didYouMean } from './binding-problem.ts';
import { AcceptedAction, usableIn } from './conditions.ts';
import type { SpecSteps } from './spec-steps.ts';

const TEXTS: Readonly<Record<Departure, (name: string) => string>> = {
  declined: (name) => `that the code can take ${name} whenever the specification can`,
  narrowed: (name) => `that the code can give each result of ${name}`,
  unasked: (name) => `that other events are meant to take ${name} too, which has its own event`,
};

const REASONS: Readonly<Record<Departure, (name: string) => string>> = {
  declined: (name) => `correct code may decline ${name}`,
  narrowed: (name) => `the code may choose among the results of ${name}`,
  unasked: () => 'the event is meant to take all these steps',
};

/** Steps that may prove to be departures: one for each acceptance, and one that none covers. */
export type Examples = Map<string | undefined, Step>;

export class Departures {
  private readonly accepted: Accepted;
  private readonly labels: SpecSteps;
  private readonly actions: () => Actions;
  private readonly entries: ReadonlyMap<Departure, readonly AcceptedAction[]>;
  private readonly seen: Map<string, Unchecked> = new Map();

  /** @param binding the title of the binding @throws BindingError if a condition is invalid */
  constructor(labels: SpecSteps, binding: string = '', accepted: Accepted = {}) {
    this.accepted = accepted;
    this.labels = labels;
    this.actions = once(() => new Actions(labels, labels.witnesses));

    // Another model of the binding may have the action.
    const entries = listedAcceptances(accepted).flatMap(({ of, name, condition }) => {
      if (!isDeparture(of)) return [];
      const action = this.actions().get(name);
      const entry = { binding, of, name, condition };
      return action ? new AcceptedAction(entry, action, this.actions(), labels.program.model) : [];
    });
    this.entries = groupBy(entries, ({ entry }) => entry.of);
  }

  hasAny(of: Departure): boolean {
    return this.entries.has(of);
  }

  /** The name of the acceptance that covers a step. @throws BindingError */
  acceptedAs(of: Departure, step: Step): string | undefined {
    return this.entries.get(of)?.find((one) => this.mayName(one, step) && one.covers(step))?.entry
      .name;
  }

  /** A caller of several actions, such as Next, would accept the steps of all of them. */
  private mayName({ entry: { name } }: AcceptedAction, step: Step): boolean {
    const actions = this.actions();
    const place = actions.get(name)?.places.find(({ label }) => label === step.label);
    if (place?.kind !== 'own') return place?.kind === 'inner';
    return actions.namesOf(step.from, step).includes(name);
  }

  /** The innermost action of a step that has only the label Next, or else the name of its label. */
  nameOf(step: Step): string {
    return this.actions().namesOf(step.from, step)[0] ?? this.labels.nameOf(step.label);
  }

  /** Whether a further example would add nothing to the gaps. */
  isKnown(of: Departure, step: Step): boolean {
    if (this.seen.size === 0) return false;
    const accepted = this.acceptedAs(of, step);
    return this.seen.has(keyOf(of, accepted ?? this.nameOf(step), accepted !== undefined));
  }

  keep(examples: Examples, of: Departure, step: Step): void {
    const accepted = this.acceptedAs(of, step);
    if (!examples.has(accepted)) examples.set(accepted, step);
  }

  /** Notes a gap, which is open unless an acceptance covers the step. */
  note(of: Departure, step: Step, textOf: (name: string) => string = TEXTS[of]): void {
    const accepted = this.acceptedAs(of, step);
    const name = accepted ?? this.nameOf(step);
    const key = keyOf(of, name, accepted !== undefined);
    if (this.seen.has(key)) return;

    const text = textOf(name);
    if (accepted !== undefined) {
      const { condition = ALWAYS } = this.entryNamed(of, name)?.entry ?? {};
      const limit = condition === ALWAYS ? '' : ` (only if ${condition})`;
      this.seen.set(key, { of, name, text: text + limit });
      return;
    }

    const refusal = this.refusal([of], step);
    const outside = { text: `${text}. ${refusal} in some step`, isOutside: true } as const;
    this.seen.set(key, { of, name, text, ...(refusal !== undefined && outside) });
  }

  private entryNamed(of: Departure, name: string): AcceptedAction | undefined {
    return this.entries.get(of)?.find(({ entry }) => entry.name === name);
  }

  /** Undefined if no acceptance of these kinds is about the action of the step. */
  private refusal(kinds: readonly Departure[], step: Step): string | undefined {
    return kinds
      .flatMap((of) => this.entries.get(of) ?? [])
      .find((one) => this.mayName(one, step) && one.takes(step))
      ?.refusal(step);
  }

  unchecked(): readonly Unchecked[] {
    return [...this.seen.values()].sort((a, b) => a.of.localeCompare(b.of));
  }

  /** The note that tells how to accept a difference, or why its acceptance does not apply. */
  advice(of: Departure, step: Step): string {
    const refusal = this.refusal(of === 'narrowed' ? [of, 'declined'] : [of], step);
    if (refusal !== undefined) return `${refusal} here`;

    const name = this.nameOf(step);
    const misspelt = listedAcceptances(this.accepted).find(
      (one) => one.of === of && !this.actions().get(one.name) && nearest(one.name, [name]),
    );
    if (misspelt !== undefined)
      return `\`${of}\` lists ${misspelt.name}, which this model does not have${didYouMean(name)}`;

    const acceptance = { syntax: 'binding', where: '', accepted: this.accepted } as const;
    const lines = acceptingLines([{ of, name, acceptance }]).flatMap((place) => place.lines);
    const names = usableIn(this.actions().get(name), this.actions());
    return [
      `if ${REASONS[of](name)}, add this to the binding:`,
      `  ${lines.join()}`,
      `Replace ${ALWAYS} with the TLA+ condition for that. It may use ${names}`,
    ].join('\n');
  }
}

function keyOf(of: Departure, name: string, isAccepted: boolean): string {
  return `${of} ${name} ${isAccepted}`;
}
