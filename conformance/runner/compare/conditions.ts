/** Decides whether the acceptance of an action covers one step of the specification. */
import { type Condition, compileCondition, type Model, TlaError } from '../../checker/index.ts';
import { oneLine } from '../../support/index.ts';
import { ALWAYS, type Departure } from '../notes/gaps.ts';
import type { Action, Actions, Arguments, Step } from './actions.ts';
import { BindingError } from './binding-problem.ts';
import { fieldName } from './witnesses.ts';

/** One entry of `accept`. */
export interface Entry {
  /** The title of the binding. */
  readonly binding: string;
  readonly of: Departure;
  readonly name: string;
  readonly condition: string;
}

export class AcceptedAction {
  readonly entry: Entry;
  private readonly action: Action;
  private readonly actions: Actions;
  private readonly model: Model;
  private readonly condition: Condition | undefined;
  /** The fields whose values a step's label lacks. */
  private readonly choices: readonly string[];

  /** @throws BindingError if the condition is no formula about this action */
  constructor(entry: Entry, action: Action, actions: Actions, model: Model) {
    this.entry = entry;
    this.action = action;
    this.actions = actions;
    this.model = model;
    const isParameter = (name: string): boolean =>
      action.parameters.includes(fieldName(name)) || actions.hasChoice(action, fieldName(name));
    this.condition =
      entry.condition === ALWAYS
        ? undefined
        : this.reporting('is invalid', () => compileCondition(model, entry.condition, isParameter));
    this.choices = this.fields().filter((field) => actions.hasChoice(action, field));
  }

  /** Whether the action takes this step, whatever the condition says. */
  takes(step: Step): boolean {
    return this.argumentsIn(step).length > 0;
  }

  /**
   * Several choices may give the same step. Code that omits the step omits all of them, and code
   * that takes it needs only one.
   * @throws BindingError if the condition cannot be evaluated
   */
  covers(step: Step): boolean {
    const all = this.argumentsIn(step);
    const holds = (args: Arguments): boolean => this.holds(step, args);
    return this.entry.of === 'unasked' ? all.some(holds) : all.length > 0 && all.every(holds);
  }

  /** Explains why the acceptance does not cover a step of its action. */
  refusal(step: Step): string {
    const args = this.argumentsIn(step).find((one) => !this.holds(step, one));
    const values = (this.condition?.parameters ?? []).map((name) => {
      const value = args?.get(fieldName(name));
      return value === undefined ? `no ${name}` : `${name} = ${this.model.heap.toText(value)}`;
    });
    const { of, name, condition } = this.entry;
    const place = values.length === 0 ? '' : ` with ${values.join(', ')}`;
    return `\`${of}\` accepts ${name} only if ${oneLine(condition)}, which is false${place}`;
  }

  private fields(): readonly string[] {
    return this.condition?.parameters.map(fieldName) ?? [];
  }

  private argumentsIn({ from, ...edge }: Step): readonly Arguments[] {
    return this.actions.argumentsIn(this.action, this.choices, from, edge);
  }

  /** A branch of the action may lack a choice. A condition on that choice says nothing about it. */
  private holds({ from, to }: Step, args: Arguments): boolean {
    const { condition } = this;
    if (condition === undefined) return true;

    const values = this.fields().flatMap((field) => args.get(field) ?? []);
    return (
      values.length === condition.parameters.length &&
      this.reporting('cannot be evaluated', () => condition.holds(from.values, to.values, values))
    );
  }

  private reporting<T>(problem: string, run: () => T): T {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      const { binding, of, name, condition } = this.entry;
      const advice = error.errorClass === 'parse' ? this.syntaxAdvice() : '';
      const text = `the condition of ${name} in \`${of}\`, ${JSON.stringify(condition)}, ${problem}. ${error.message.replace(/\.$/, '')}${advice}`;
      throw new BindingError(binding, [{ at: ['accept', of, name], text }]);
    }
  }

  private syntaxAdvice(): string {
    const names = usableIn(this.action, this.actions);
    return `. It may use ${names}. In a string, write each backslash twice, as in 'x \\\\in S'`;
  }
}

/** Describes the names that the condition for an action may use. */
export function usableIn(action: Action | undefined, actions: Actions): string {
  const fields = new Set(action && [...action.parameters, ...actions.choicesOf(action)]);
  const names = [...fields].map((field) => (field === fieldName('type') ? 'type' : field));
  return `${names.length === 0 ? '' : `${names.join(', ')} and `}the names of the specification`;
}
