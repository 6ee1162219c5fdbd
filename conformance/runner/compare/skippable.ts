/**
 * With the relation `refines`, an action passes even if it mostly does nothing. This finds the
 * actions that take steps and never require one.
 */
import type { Unchecked } from '../notes/notes.ts';

export class Skippable {
  /** The types of the actions that have chosen their own steps. */
  readonly stepping: Set<string> = new Set();
  /** The types of the actions that have required a step. */
  readonly requiring: Set<string> = new Set();
  /** Each step that was reported without any change and not required, with the action's type. */
  readonly unverified: Map<string, string> = new Map();
  private readonly setting: string;

  /** @param setting the name under which the binding lists its required steps */
  constructor(setting: string) {
    this.setting = setting;
  }

  unchecked(): readonly Unchecked[] {
    const { stepping, requiring, unverified, setting } = this;
    const actions = [...stepping].filter((type) => !requiring.has(type));
    // The gap of an action includes its steps.
    const steps = [...unverified].flatMap(([step, type]) => (actions.includes(type) ? [] : step));
    return [...new Set([...actions, ...steps])].map((name) => ({
      of: 'skippable',
      name,
      text: `that the code never skips ${name}, because \`${setting}\` requires no step for it`,
    }));
  }
}
