/**
 * A stateful system needs to take only one of the results that the specification allows for a step.
 * This records the others.
 */
import type { Program } from '../../checker/index.ts';
import { truncate } from '../../support/index.ts';

/**
 * Results that the specification allows for an action, and that a stateful system does not produce.
 */
export interface UntakenChoice {
  readonly action: string;
  readonly count: number;
  readonly example: string;
}

export class Choices {
  private readonly program: Program;
  private readonly found: Map<string, UntakenChoice> = new Map();

  constructor(program: Program) {
    this.program = program;
  }

  list(): readonly UntakenChoice[] {
    return [...this.found.values()];
  }

  /** Records that an action, or Init, could have led to `values` but led to `taken`. */
  record(action: string, step: string, values: readonly number[], taken: readonly number[]): void {
    const known = this.found.get(action);
    if (known !== undefined)
      return void this.found.set(action, { ...known, count: known.count + 1 });
    const { heap, module } = this.program.model;
    const parts = module.variables.flatMap(({ name }, i) =>
      values[i] === taken[i] ? [] : [`${name} = ${heap.toText(values[i] ?? -1)}`],
    );
    this.found.set(action, {
      action,
      count: 1,
      example: truncate(`${step} with ${parts.join(', ')}`, 200),
    });
  }
}
