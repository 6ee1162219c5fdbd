/** Numbers the steps and the paths of a model. All versions share one numbering. */
import type { ActionLabel, Heap } from '../../checker/index.ts';
import { callText } from '../../runner/index.ts';
import { getOrCompute, oneLine } from '../../support/index.ts';

/** An action, with its parameters as they are printed. */
export interface Call {
  readonly action: string;
  readonly parameters: readonly string[];
}

export function callOf(heap: Heap, { name, parameters }: ActionLabel): Call {
  return { action: name, parameters: parameters.map(({ value }) => heap.toText(value)) };
}

export class Labels {
  readonly texts: string[] = [];
  private readonly calls: Call[] = [];
  private readonly numbers: Map<string, number> = new Map();
  private readonly steps: Map<number, number> = new Map();
  /** For each type of a pure binding's events, the actions that it takes in any version. */
  private readonly taken: Map<string, Set<string>> = new Map();

  /** @param text identifies the step, if it is more than the call */
  of(call: Call, text: string = callText(call.action, call.parameters)): number {
    return getOrCompute(this.numbers, text, () => {
      this.calls.push(call);
      return this.texts.push(text) - 1;
    });
  }

  /** The label of one of several actions of the code that have the label `step`. */
  ofAction(step: number, fields: string): number {
    const label = this.of(this.callOf(step), oneLine(`${this.texts[step]} with ${fields}`));
    this.steps.set(label, step);
    return label;
  }

  noteTaken(event: string, action: string): void {
    getOrCompute(this.taken, event, () => new Set()).add(action);
  }

  /** The action of the specification that an event takes, unless it takes none or several. */
  actionOf(event: string): string | undefined {
    const [only, ...others] = this.taken.get(event) ?? [];
    return others.length === 0 ? only : undefined;
  }

  /** The text of a label, without the fields that `ofAction` adds. */
  stepText(label: number): string {
    return this.texts[this.steps.get(label) ?? label] ?? '';
  }

  callOf(label: number): Call {
    const call = this.calls[label];
    if (call === undefined) throw new Error(`internal: no step has the label ${label}`);
    return call;
  }
}

export class PathNumbers {
  private readonly numbers: Map<string, number> = new Map();

  /** Numbers a path by its last step. The path of an initial state has no label, and follows -1. */
  of(before: number, label: number | undefined, state: number): number {
    return getOrCompute(this.numbers, `${before} ${label} ${state}`, () => this.numbers.size);
  }
}
