/** What a check has learned so far about the events of the code and the steps that they take. */
import { getOrCompute } from '../../support/index.ts';
import type { Examples } from '../compare/departures.ts';
import type { Labels } from '../compare/labels.ts';
import { kindOf } from './events.ts';
import type { Meaning } from './meanings.ts';
import type { Cause, Facts } from './system.ts';

/** A type of message that takes the action of another event. */
interface Ambiguity {
  readonly type: string;
  readonly other: string;
  readonly steps: Examples;
}

export class Experience {
  /** The types of the inputs that have had an effect. */
  readonly types: Set<string> = new Set();
  /** The actions that an event of their own asks for, such as a request, a timeout or a loss. */
  readonly asked: Set<string>;
  /** The actions that were inferred as further steps of an event. */
  readonly followers: Map<string, Examples> = new Map();
  /** For each action, the kinds of events that have taken it. */
  readonly takers: Map<string, Set<string>> = new Map();
  /** For each action that was enabled, whether any of its steps has changed a variable. */
  readonly changes: Map<string, boolean> = new Map();
  /** For each kind of own event that was ignored although its step was enabled, such steps. */
  readonly idle: Map<string, readonly [event: Facts, steps: Examples]> = new Map();
  /** False once an event was silent, or has taken several steps. */
  isOneToOne = true;
  /** True once a delivery has taken a step that nothing has named. */
  isGuessed = false;
  private readonly labels: Labels;
  /** For each type of message, the actions that it was inferred to take alone. */
  private readonly guessed: Map<string, Map<string, Examples>> = new Map();
  /** For each action that an own event means, the kind of that event. */
  private readonly owners: Map<string, string> = new Map();
  private readonly alone: Map<string, Set<unknown>> = new Map();
  private readonly offered: Set<Meaning['patterns']> = new Set();

  /** @param handled the actions that have a handler */
  constructor(labels: Labels, handled: readonly string[]) {
    this.labels = labels;
    this.asked = new Set(handled);
  }

  /** An event asks for the actions that it means, even if the code never lets it take them. */
  noteOffered({ event }: Facts, meaning: Meaning): void {
    if (!meaning.isNamed || this.offered.has(meaning.patterns)) return;
    this.offered.add(meaning.patterns);
    for (const { labels, action } of meaning.patterns)
      for (const name of labels.map((label) => this.labels.nameOf(label))) {
        this.asked.add(name);
        // The label of an inner action also has the steps of others.
        if (meaning.isOwn && action?.isInner === false) this.owners.set(name, kindOf(event));
      }
  }

  hasOwnEvent(label: number): boolean {
    return this.owners.has(this.labels.nameOf(label));
  }

  /** False if such an event has taken this step alone before, so that there is nothing to note. */
  isNew(kind: string, cause: Cause, label: number | undefined): boolean {
    const labels = getOrCompute(this.alone, kind, () => new Set());
    return cause === 'fault' || labels.size < labels.add(label).size;
  }

  noteTaken(name: string, kindOfEvent: string): void {
    getOrCompute(this.takers, name, () => new Set()).add(kindOfEvent);
  }

  /** The steps of an action that a type of message was inferred to take. */
  guessesOf(type: string, name: string): Examples {
    const byName = getOrCompute(this.guessed, type, () => new Map<string, Examples>());
    return getOrCompute(byName, name, () => new Map());
  }

  /** A message that does the job of an own event is what a misplaced branch looks like. */
  get ambiguities(): readonly Ambiguity[] {
    return [...this.guessed].flatMap(([type, names]) =>
      [...names].flatMap(([name, steps]): Ambiguity | [] => {
        const other = this.owners.get(name);
        const isLikeOwn = other === type || name.toLowerCase() === type.toLowerCase();
        return other === undefined || isLikeOwn ? [] : { type, other, steps };
      }),
    );
  }

  /** An action that never changes anything counts, because it looks like an ignored event. */
  get taken(): readonly string[] {
    const idle = [...this.changes].flatMap(([name, hasChanged]) => (hasChanged ? [] : name));
    return [...this.takers.keys(), ...idle];
  }
}
