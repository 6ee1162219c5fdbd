/** What a check has learned so far about the events of the code and the steps that they take. */
import { getOrCompute } from '../../support/index.ts';
import { type Cause, type Facts, typeOf } from './system.ts';

export class Experience {
  /** The types of the inputs that have had an effect. */
  readonly types: Set<string> = new Set();
  /** The actions that an event of their own asks for, such as a request, a timeout or a loss. */
  readonly asked: Set<string>;
  /** The actions that were inferred as further steps of an event. */
  readonly followers: Set<string> = new Set();
  /** For each action, the kinds of events that have taken it. */
  readonly takers: Map<string, Set<string>> = new Map();
  /** For each action that was enabled, whether any of its steps has changed a variable. */
  readonly changes: Map<string, boolean> = new Map();
  /** False once an event was silent, or has taken several steps. */
  isOneToOne = true;
  /** True once an event has taken a step that nothing has named. */
  isGuessed = false;
  /** For each type of the code's own events, the actions that it was inferred to take alone. */
  private readonly guessed: Map<string, Set<string>> = new Map();
  /** The same for messages, and for events with several steps. The verdict does not list these. */
  private readonly otherGuesses: Map<string, Set<string>> = new Map();
  /** The type of the event that names an action, by the action's name in lower case. */
  private readonly owners: Map<string, string> = new Map();
  private readonly alone: Map<string, Set<unknown>> = new Map();
  private readonly offered: Set<string> = new Set();

  /** @param handled the actions that have a handler */
  constructor(handled: readonly string[]) {
    this.asked = new Set(handled);
  }

  /** An event asks for the actions that it names, even if the code never lets it take them. */
  noteOffered({ kind, cause, event, steps }: Facts): void {
    if (this.offered.has(kind)) return;
    this.offered.add(kind);
    for (const { type } of steps ?? []) this.asked.add(type);
    if (cause !== 'event') return;

    const own = typeOf(event, '');
    if (steps === undefined) this.asked.add(own);
    for (const { type } of steps ?? [{ type: own }]) this.owners.set(type.toLowerCase(), own);
  }

  /** False if such an event has taken this step alone before, so that there is nothing to note. */
  isNew(kind: string, cause: Cause, label: number | undefined): boolean {
    const labels = getOrCompute(this.alone, kind, () => new Set());
    return cause === 'fault' || labels.size < labels.add(label).size;
  }

  noteTaken(name: string, kindOfEvent: string): void {
    getOrCompute(this.takers, name, () => new Set()).add(kindOfEvent);
  }

  noteGuess(type: string, name: string, isListed: boolean): void {
    const guessed = isListed ? this.guessed : this.otherGuesses;
    getOrCompute(guessed, type, () => new Set()).add(name);
  }

  get meanings(): readonly string[] {
    return [...this.guessed].map(([type, names]) => `${type} takes ${[...names].join(' or ')}`);
  }

  /**
   * An event or a message that does the job of another event is what a misplaced branch looks like.
   * An event that names the action owns it. Otherwise an event owns it if it takes nothing else,
   * whereas the suspect has another job too.
   */
  get ambiguities(): readonly (readonly [action: string, text: string])[] {
    const events = [...this.guessed];
    const onlyTaker = (name: string): string | undefined =>
      events.find(([, own]) => own.size === 1 && own.has(name))?.[0];
    return [...events, ...this.otherGuesses].flatMap(([type, names]) =>
      [...names].flatMap((name) => {
        if (name.toLowerCase() === type.toLowerCase()) return [];

        const other =
          this.owners.get(name.toLowerCase()) ?? (names.size > 1 ? onlyTaker(name) : undefined);
        const text = `that ${type} is meant to take ${name} too, as ${other} does. To check that, name its steps with \`steps\``;
        return other === undefined || other === type ? [] : [[name, text] as const];
      }),
    );
  }

  /** An action that never changes anything counts, because it looks like an ignored event. */
  get taken(): readonly string[] {
    const idle = [...this.changes].flatMap(([name, hasChanged]) => (hasChanged ? [] : name));
    return [...this.takers.keys(), ...idle];
  }
}
