/** The ways in which correct code may differ from its specification, although a bug looks alike. */
import { type Accepted, acceptingLines } from '../notes/gaps.ts';
import type { Unchecked } from '../notes/notes.ts';

/**
 * - `declined`: the code does not take a step that the specification enables.
 * - `narrowed`: it takes the step, but not with each of its results.
 * - `unasked`: an event takes a further step, which has an event of its own.
 *
 * Each is a difference until the binding accepts it for the action, so the user sees an example.
 */
export type Departure = 'declined' | 'narrowed' | 'unasked';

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

export class Departures {
  private readonly accepted: Accepted;
  private readonly seen: Record<Departure, Map<string, string>> = {
    declined: new Map(),
    narrowed: new Map(),
    unasked: new Map(),
  };

  constructor(accepted: Accepted = {}) {
    this.accepted = accepted;
  }

  isAccepted(of: Departure, name: string): boolean {
    return this.accepted[of]?.includes(name) === true;
  }

  hasSeen(of: Departure, name: string): boolean {
    return this.seen[of].has(name);
  }

  note(of: Departure, name: string, text: string = TEXTS[of](name)): void {
    if (!this.hasSeen(of, name)) this.seen[of].set(name, text);
  }

  unchecked(): readonly Unchecked[] {
    return (['declined', 'narrowed', 'unasked'] as const).flatMap((of) =>
      [...this.seen[of]].map(([name, text]) => ({ of, name, text })),
    );
  }

  /** The note that tells how to accept a difference. */
  advice(of: Departure, name: string): string {
    const acceptance = { syntax: 'binding', where: '', accepted: this.accepted } as const;
    const lines = acceptingLines([{ of, name, acceptance }]).flatMap((place) => place.lines);
    return `if ${REASONS[of](name)}, add this to the binding:\n  ${lines.join()}`;
  }
}
